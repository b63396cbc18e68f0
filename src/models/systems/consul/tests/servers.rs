//! Elections, Autopilot, operator commands and configuration.

use sim::Completion::Failed;
use sim::{CrashKind, Fault, NodeId, Protocol, Settings, Span};

use super::*;

fn is_voter(run: &Run, id: u16) -> bool {
    server(run, leader(run).expect("a leader")).raft.members.is_voter(NodeId(id))
}

/// Measured without pre-vote: a median of 16.1 s, and the dead leader is removed 10.0 s later. Computed with pre-vote:
/// 10.0 s.
#[test]
fn election_and_cleanup_after_the_leader_is_killed() {
    for (pre_vote, range) in [("off", 13_000..=19_000), ("on", 8_000..=12_000)] {
        let mut times: Vec<u64> = Vec::new();
        for seed in 1..=15 {
            let mut run = cluster(seed, &[("pre_vote", pre_vote)]);
            let old = leader(&run).expect("a leader");
            run.crash(old, CrashKind::Process);
            times.push(run_until(&mut run, |run| leader(run).is_some()));
            assert_within(run_until(&mut run, |run| !is_voter(run, old)), 9_990..=10_020);
        }
        times.sort_unstable();
        assert_within(times[7], range);
    }
}

/// Measured: 20.0 s for a server that restarts just after Autopilot has run.
#[test]
fn returned_server_is_promoted_at_an_autopilot_interval() {
    let mut run = cluster(1, &[]);
    let follower = followers(&run)[0];
    run.crash(follower, CrashKind::Process);
    run_until(&mut run, |run| !is_voter(run, follower));
    run.restart(follower);
    assert_within(run_until(&mut run, |run| is_voter(run, follower)), 19_900..=20_100);
}

#[test]
fn min_quorum_limits_the_cleanup() {
    for (min_quorum, voters) in [("0", 3), ("4", 4), ("5", 5)] {
        let mut run = cluster(1, &[FAST, ("servers", "5"), ("min_quorum", min_quorum)]);
        let leader = leader(&run).expect("a leader");
        (1..=2).for_each(|offset| run.crash((leader + offset) % 5, CrashKind::Process));
        run.run_for(Span::seconds(40));
        assert_eq!(server(&run, leader).raft.members.voters.len(), voters);
    }
}

#[test]
fn removed_peer_that_is_alive_returns_at_the_next_reconciliation() {
    let mut run = cluster(1, &[FAST]);
    let follower = followers(&run)[0];
    let unknown = Failed("id was not found in the Raft configuration");
    assert_eq!(call(&mut run, C1, "operator raft remove-peer n7").0, unknown);
    assert_eq!(call(&mut run, C1, &format!("operator raft remove-peer n{}", follower + 1)).0, ok("ok"));
    assert_within(run_until(&mut run, |run| is_voter(run, follower)), 55_000..=80_000);
    run.assert_invariants();
}

#[test]
fn only_a_leaving_leader_transfers_its_leadership() {
    for (leaves, range) in [("on", 0..=20), ("clients", 5_000..=25_000)] {
        let mut run = cluster(1, &[("leave_on_terminate", leaves)]);
        let old = leader(&run).expect("a leader");
        run.fault(Fault::Stop { node: NodeId(old) });
        assert_within(run_until(&mut run, |run| leader(run).is_some_and(|new| new != old)), range);
    }
}

#[test]
fn invalid_settings_and_start_flags_are_rejected() {
    let invalid = [("raft_multiplier", "0"), ("raft_multiplier", "11"), ("sync_interval", "0s"), ("session_ttl", "9s")];
    for (name, value) in invalid {
        let spec = Consul::OPTIONS.iter().find(|spec| spec.name == name).expect(name);
        assert!(Settings::defaults(Consul::OPTIONS).set(spec, value).is_err(), "{name} {value}");
    }
    for flags in ["--force-new-cluster", "--peers", "--peers c1"] {
        assert!(Consul::parse_start_flags(flags).is_err(), "{flags}");
    }
}
