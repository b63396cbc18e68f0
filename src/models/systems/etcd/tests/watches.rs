//! Watches: resumption and `WithRequireLeader`.

use sim::{CrashKind, Fault, NodeId, Span};

use super::{N2, N3, assert_between, call_ok, client, cluster, run_until, send};

#[test]
fn a_watch_that_has_had_no_event_resumes_from_its_creation() {
    let mut run = cluster(1, &[("failover", "off")]);
    send(&mut run, 2, "watch x");
    run.run_for(Span::millis(100));
    run.crash(N2, CrashKind::Process);
    call_ok(&mut run, 1, "put x 1");
    run.restart(N2);
    run.run_for(Span::seconds(3));
    assert_eq!(client(&run, 2).watches[0].next_revision, 3, "the put at revision 2 was delivered");
    run.assert_invariants();
}

#[test]
fn a_watch_stays_at_a_member_that_was_briefly_paused() {
    let mut run = cluster(1, &[]);
    send(&mut run, 2, "watch x");
    run.run_for(Span::seconds(3));
    run.fault(Fault::Pause { node: NodeId(N2) });
    run.run_for(Span::seconds(5));
    run.fault(Fault::Resume { node: NodeId(N2) });
    for _ in 0..40 {
        run.run_for(Span::seconds(1));
        assert_eq!(client(&run, 2).watches[0].member(), Some(NodeId(N2)));
    }
}

/// Real etcd: 2.9 to 4.0 s.
#[test]
fn only_a_watch_that_requires_a_leader_ends_after_quorum_loss() {
    for seed in 1..=10 {
        let mut run = cluster(seed, &[("failover", "off")]);
        send(&mut run, 1, "watch plain");
        send(&mut run, 1, "watch x --require-leader");
        run.run_for(Span::millis(seed * 100));
        run.crash(N2, CrashKind::Process);
        run.crash(N3, CrashKind::Process);
        assert_between(run_until(&mut run, |run| client(run, 1).watches.len() == 1), 2_900, 5_000);
        assert_eq!(&*client(&run, 1).watches[0].keys.key, b"plain");
    }
}
