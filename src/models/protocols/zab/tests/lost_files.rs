//! A server that restarts with files missing, as in `FileTxnSnapLog.restore` and `QuorumPeer.loadDataBase`.

use sim::{CrashKind, Fault, NodeId, PropertyResult, Span};

use super::Run;
use crate::storage::{ACCEPTED_EPOCH_FILE, CURRENT_EPOCH_FILE, LOG_FILE, SNAPSHOT_FILE};

const SECOND: Span = Span::seconds(1);
const CLIENT: u16 = 3;

/// Three servers in epoch 2, led by n2, whose only transaction is from epoch 1.
fn ensemble() -> Run {
    let mut run = Run::new(1, &[("voters", "3")], &[]);
    run.run_for(SECOND);
    run.input(CLIENT, "put x 1");
    run.run_for(SECOND);
    run.crash(2, CrashKind::Process);
    run.run_for(SECOND);
    run.restart(2);
    run.run_for(SECOND);
    run
}

fn restart_without(run: &mut Run, server: u16, files: &[Option<u8>]) {
    run.crash(server, CrashKind::Process);
    for file in files {
        run.fault(Fault::Wipe { node: NodeId(server), file: *file });
    }
    run.restart(server);
    run.run_for(SECOND.times(2));
}

#[track_caller]
fn assert_caught_up(run: &Run, server: u16) {
    let zab = crate::properties::server(&run.world, NodeId(server)).unwrap_or_else(|| panic!("it is down:\n{run}"));
    assert!(zab.is_serving() && zab.applied.index == 1, "{run}");
    assert_eq!(run.check_property("all_servers_catch_up"), PropertyResult::Holds, "{run}");
}

#[test]
fn a_follower_or_leader_with_an_empty_or_older_disk_catches_up() {
    let cases: [&[Option<u8>]; 5] = [
        &[None],
        &[Some(LOG_FILE)],
        &[Some(CURRENT_EPOCH_FILE)],
        &[Some(ACCEPTED_EPOCH_FILE), Some(CURRENT_EPOCH_FILE)],
        &[Some(SNAPSHOT_FILE), Some(LOG_FILE)],
    ];
    for files in cases {
        for server in [0, 1] {
            let mut run = ensemble();
            restart_without(&mut run, server, files);
            assert_caught_up(&run, server);
            restart_without(&mut run, server, &[]);
            assert_caught_up(&run, server);
        }
    }
}

#[test]
fn a_server_with_inconsistent_files_exits_until_its_disk_is_wiped() {
    for (file, error) in [
        (SNAPSHOT_FILE, "No snapshot found, but there are log entries. Something is broken!"),
        (ACCEPTED_EPOCH_FILE, "The accepted epoch, 1 is less than the current epoch, 2"),
    ] {
        let mut run = ensemble();
        for files in [&[Some(file)][..], &[]] {
            restart_without(&mut run, 0, files);
            let host = run.world.host(NodeId(0));
            assert!(!host.is_up(), "{run}");
            assert_eq!(host.disk.stable().startup_error().as_deref(), Some(error));
        }
        restart_without(&mut run, 0, &[None]);
        assert_caught_up(&run, 0);
    }
}

#[test]
fn a_missing_accepted_epoch_is_that_of_the_last_transaction() {
    let mut run = ensemble();
    run.input(CLIENT, "put x 2");
    run.run_for(SECOND.times(2));
    run.set_partitioned(&[0], &[1, 2], true);
    restart_without(&mut run, 0, &[Some(ACCEPTED_EPOCH_FILE)]);
    let host = run.world.host(NodeId(0));
    assert!(host.is_up() && host.disk.stable().accepted_epoch == 2, "{run}");
}
