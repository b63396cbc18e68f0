//! Syncs, verification, snapshots and expiry. The fuzzer covers Distro as a part of Nacos.

use sim::{CrashKind, Fault, NodeId, PropertyResult, Span};

use super::Run;
use crate::members::NodeState;

/// A server's clients and their data.
fn clients_of(run: &Run, server: u16) -> Vec<(u64, String)> {
    let replica = run.world.node(NodeId(server)).expect("a running server");
    replica.clients.iter().map(|(id, client)| (id.number, client.data.clone())).collect()
}

fn owned(pairs: &[(u64, &str)]) -> Vec<(u64, String)> {
    pairs.iter().map(|(client, data)| (*client, (*data).to_owned())).collect()
}

fn slow(run: &mut Run, by: Span) {
    run.fault(Fault::Delay { from: NodeId(0), to: NodeId(1), by });
}

#[test]
fn changes_are_merged_into_one_sync() {
    let mut run = Run::new(1, &[], &[]);
    run.run_for(Span::millis(100));
    run.input(0, "open 1");
    for data in ["a", "b", "c"] {
        run.input(0, &format!("publish 1 {data}"));
        run.run_for(Span::millis(300));
    }
    assert_eq!(clients_of(&run, 1), []);
    run.run_for(Span::millis(200));
    assert_eq!((clients_of(&run, 1), clients_of(&run, 2)), (owned(&[(1, "c")]), owned(&[(1, "c")])));
    assert_eq!(run.trace.sent["Change"], 2, "{run}");
    run.assert_invariants();
}

/// A delayed sync overwrites a newer one until the next verification.
#[test]
fn a_late_sync_wins_until_the_next_verification() {
    for (bugs, stays) in [(&[][..], false), (&["no_verify"][..], true)] {
        let mut run = Run::new(1, &[], bugs);
        run.input(0, "open 1");
        run.input(0, "publish 1 old");
        slow(&mut run, Span::millis(2_000));
        run.run_for(Span::millis(1_100));
        slow(&mut run, Span::ZERO);
        run.input(0, "publish 1 new");
        run.run_for(Span::millis(1_500));
        assert_eq!(clients_of(&run, 1), owned(&[(1, "new")]));
        run.run_for(Span::millis(1_000));
        assert_eq!(clients_of(&run, 1), owned(&[(1, "old")]));
        run.run_for(Span::seconds(4));
        assert_eq!(clients_of(&run, 1), owned(&[(1, if stays { "old" } else { "new" })]), "{run}");
        let agree = run.check_property("servers_agree_on_clients");
        assert_eq!(matches!(agree, PropertyResult::Violated { .. }), stays, "{agree:?}");
    }
}

/// Nacos #15857, step by step.
#[test]
fn a_snapshot_does_not_overwrite_own_clients() {
    for (bugs, stays) in [(&[][..], "both"), (&["snapshot_over_own"][..], "one")] {
        let mut run = Run::new(1, &[("servers", "2"), ("load_retry", "10s")], bugs);
        run.crash(0, CrashKind::Process);
        run.crash(1, CrashKind::Process);
        run.restart(0);
        run.run_for(Span::seconds(2));
        run.input(0, "open 1");
        run.input(0, "publish 1 one");
        run.run_for(Span::seconds(5));
        run.restart(1);
        run.run_for(Span::millis(5_500));
        run.input(0, "publish 1 both");
        run.run_for(Span::seconds(20));
        assert_eq!((clients_of(&run, 0), clients_of(&run, 1)), (owned(&[(1, stays)]), owned(&[(1, stays)])), "{run}");
        let violated: Vec<&str> = run.violations.iter().map(|violation| violation.property).collect();
        assert_eq!(violated, if bugs.is_empty() { &[][..] } else { &["single_writer_per_client"] });
    }
}

/// The replicas of a crashed server's client expire after three minutes.
#[test]
fn a_client_without_a_responsible_server_expires() {
    for (bugs, expires) in [(&[][..], true), (&["no_expiry"][..], false)] {
        let mut run = Run::new(1, &[], bugs);
        run.input(0, "open 1");
        run.input(0, "publish 1 a");
        run.run_for(Span::seconds(2));
        run.crash(0, CrashKind::PowerLoss);
        run.run_for(Span::seconds(175));
        assert_eq!(clients_of(&run, 1), owned(&[(1, "a")]));
        run.run_for(Span::seconds(15));
        assert_eq!(clients_of(&run, 1).is_empty(), expires);
        let result = run.check_property("orphaned_clients_expire");
        assert_eq!(matches!(result, PropertyResult::Violated { .. }), !expires, "{result:?}");
    }
}

#[test]
fn a_closed_client_is_deleted_on_every_server() {
    let mut run = Run::new(1, &[], &[]);
    run.input(0, "open 1");
    run.input(0, "publish 1 a");
    run.run_for(Span::seconds(2));
    assert_eq!(clients_of(&run, 2), owned(&[(1, "a")]));
    run.input(0, "close 1");
    run.run_for(Span::seconds(2));
    assert!((0..3).all(|server| clients_of(&run, server).is_empty()), "{run}");
    run.assert_invariants();
}

#[test]
fn a_crashed_peer_is_down_within_twelve_seconds_and_gets_no_syncs() {
    for phase in 0..20 {
        let mut run = Run::new(1, &[], &[]);
        run.run_for(Span::millis(10_100 + phase * 1_000));
        run.crash(2, CrashKind::Process);
        let state = |run: &Run| run.world.node(NodeId(0)).expect("a running server").members.state(NodeId(2));
        run.run_for(Span::seconds(5));
        assert_ne!(state(&run), NodeState::Down);
        run.run_for(Span::seconds(7));
        assert_eq!(state(&run), NodeState::Down);
        run.input(0, "open 1");
        run.input(0, "publish 1 a");
        run.run_for(Span::seconds(10));
        assert_eq!(run.trace.sent["Change"], 1, "only n2 gets the sync");
    }
}
