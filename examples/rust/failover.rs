//! Tests an application's lock handling through a failover of etcd. See docs/tasks/examples.md.

mod cluster;
mod http;
mod worker;

use std::io;

use cluster::Cluster;
use worker::Worker;

#[test]
fn the_holder_keeps_the_lock_through_a_leader_crash() -> io::Result<()> {
    let cluster = Cluster::start();
    let [mut holder, mut rival] = ["c1", "c2"].map(|client| Worker::new(cluster.endpoints(client)));
    assert!(holder.try_lock(600)?);

    cluster.execute("crash leader\nuntil elected");

    assert!(!rival.try_lock(600)?);
    assert!(holder.publish("from the holder")?);
    assert!(!rival.publish("from the rival")?);
    assert_eq!(rival.report()?, "from the holder");
    Ok(())
}

#[test]
fn a_holder_that_was_cut_off_cannot_overwrite_its_successor() -> io::Result<()> {
    let cluster = Cluster::start();
    let [mut holder, mut successor] = ["c1", "c2"].map(|client| Worker::new(cluster.endpoints(client)));
    assert!(holder.try_lock(5)?);

    cluster.execute("isolate c1\nuntil lease expired");
    assert!(successor.try_lock(600)?);
    assert!(successor.publish("new")?);
    cluster.execute("rejoin c1");

    assert!(!holder.publish("stale")?);
    assert_eq!(holder.report()?, "new");
    Ok(())
}
