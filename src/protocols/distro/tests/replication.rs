//! Tests of single behaviours, and of random fault schedules.

use sim::rng::Rng;
use sim::{CrashKind, Fault, NodeId, PropertyResult, Span};

use super::Run;
use crate::members::NodeState;

/// A server's clients and their data.
fn clients_of(run: &Run, server: u16) -> Vec<(u64, String)> {
    let replica = run.world.node(NodeId(server)).expect("it is up");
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
        assert_eq!(run.violations.is_empty(), stays == "both", "{:?}", run.violations);
    }
}

/// The replicas of a crashed server's client expire after three minutes.
#[test]
fn a_client_without_a_responsible_server_expires() {
    let mut run = Run::new(1, &[], &[]);
    run.input(0, "open 1");
    run.input(0, "publish 1 a");
    run.run_for(Span::seconds(2));
    run.crash(0, CrashKind::PowerLoss);
    run.run_for(Span::seconds(175));
    assert_eq!(clients_of(&run, 1), owned(&[(1, "a")]));
    run.run_for(Span::seconds(15));
    assert_eq!(clients_of(&run, 1), []);
}

#[test]
fn a_crashed_peer_is_down_within_twelve_seconds_and_gets_no_syncs() {
    for phase in 0..20 {
        let mut run = Run::new(1, &[], &[]);
        run.run_for(Span::millis(10_100 + phase * 1_000));
        run.crash(2, CrashKind::Process);
        let state = |run: &Run| run.world.node(NodeId(0)).expect("it is up").members.state(NodeId(2));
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

/// Clients connect, publish and disconnect under random faults, which then heal.
fn run_with_faults(seed: u64, bugs: &[&str]) -> Run {
    let mut run = Run::new(seed, &[("jitter", "on"), ("latency", "50ms")], bugs);
    let mut rng = Rng::new(seed);
    let mut clients = Vec::new();
    for turn in 1..60_u64 {
        if rng.below(3) == 0 {
            run.disturb(&mut rng, 3);
        }
        if rng.below(3) == 0 {
            let server = rng.below(3) as u16;
            clients.push((server, turn));
            run.input(server, &format!("open {turn}"));
        } else if !clients.is_empty() {
            let at = rng.below(clients.len() as u64) as usize;
            let (server, client) = clients[at];
            if rng.below(5) == 0 {
                clients.remove(at);
                run.input(server, &format!("close {client}"));
            } else {
                run.input(server, &format!("publish {client} {turn}"));
            }
        }
        run.run_for(Span::millis(rng.below(2_500)));
    }
    run.heal_all();
    // A server that loads late gets replicas that are about to expire, and keeps them for another expiry time.
    run.run_for(Span::seconds(240));
    run
}

#[test]
fn servers_converge_after_random_faults() {
    for seed in 0..60 {
        let run = run_with_faults(seed, &[]);
        run.assert_invariants();
        for property in ["servers_agree_on_clients", "the_gone_are_forgotten"] {
            let verdict = run.check_property(property);
            assert!(!matches!(verdict, PropertyResult::Violated { .. }), "{verdict:?}\n{run}");
        }
    }
}

#[test]
fn each_seeded_bug_violates_its_property() {
    for bug in crate::config::SEEDED_BUGS {
        let breaks = |seed| {
            let run = run_with_faults(seed, &[bug.name]);
            let is_it = |(name, _): &(&str, String)| *name == bug.violates;
            run.violations.iter().any(is_it)
                || matches!(run.check_property(bug.violates), PropertyResult::Violated { .. })
        };
        assert!((0..200).any(breaks), "{}", bug.name);
    }
}
