//! The RPC path: errors and their times, blocking queries, and forwarding between datacenters.

use sim::Completion::{Failed, Indeterminate};
use sim::{CrashKind, Fault, NodeId, Span};

use super::*;

const EOF: &str = "rpc error making call: EOF";

#[test]
fn requests_fail_at_once_after_the_leader_is_killed() {
    for seed in 1..=10 {
        let mut run = cluster(seed, &[]);
        run.crash(leader(&run).expect("a leader"), CrashKind::Process);
        run.run_for(Span::millis(100));
        for (agent, command) in [(C1, "put x 1"), (C2, "put x 1"), (C3, "get x")] {
            assert_eq!(call(&mut run, agent, command), (Failed("rpc error getting client: connection refused"), 10));
        }
    }
}

/// Measured: `leadership lost` after 2.47 s, and `No cluster leader` after 7.0 to 7.4 s.
#[test]
fn errors_without_a_quorum() {
    let lost = "leadership lost while committing log";
    for (command, expected) in [("put x 2", Indeterminate(lost)), ("get x --consistent", Failed(lost))] {
        let mut run = cluster(1, &[]);
        call(&mut run, C1, "put x 1");
        let agent = C1 + leader(&run).expect("a leader");
        followers(&run).into_iter().for_each(|id| run.crash(id, CrashKind::Process));
        assert_eq!(call(&mut run, agent, "get x").0, ok("1"));
        let (result, millis) = call(&mut run, agent, command);
        assert_eq!(result, expected);
        assert_within(millis, 2_000..=2_600);
        run.run_for(Span::seconds(30));
        assert_eq!(call(&mut run, agent, "get x --stale").0, ok("1"));
        for command in ["get x", command] {
            let (result, millis) = call(&mut run, agent, command);
            assert_eq!(result, Failed("No cluster leader"));
            assert_within(millis, 7_000..=7_450);
        }
    }
}

/// Measured: an error after 31 to 37 s. The phase of the keep-alive allows 10 to 40 s.
#[test]
fn request_to_a_silent_server_hangs_until_the_keep_alive_fails() {
    for (command, expected) in [("get x", Failed(EOF)), ("put x 1", Indeterminate(EOF))] {
        let mut run = cluster(1, &[FAST]);
        let follower = followers(&run)[0];
        run.fault(Fault::Pause { node: NodeId(follower) });
        let (result, millis) = call(&mut run, C1 + follower, command);
        assert_eq!(result, expected);
        assert_within(millis, 31_000..=37_000);
        assert_eq!(call(&mut run, C1 + follower, "put x 2").0, ok("ok"));
    }
}

#[test]
fn restarted_server_rejects_stale_reads_until_it_has_leader_contact() {
    let mut run = cluster(1, &[FAST]);
    (0..3).for_each(|id| run.crash(id, CrashKind::Process));
    run.restart(0);
    run.run_for(Span::seconds(30));
    let (result, millis) = call(&mut run, C1, "get x --stale");
    assert_eq!(result, Failed("No cluster leader"));
    assert_within(millis, 7_000..=7_450);
}

#[test]
fn blocking_query_on_a_missing_key_ignores_other_keys() {
    let mut run = cluster(1, &[FAST]);
    run.input(C1, "get x --consistent --index=1");
    run.run_for(Span::seconds(1));
    call(&mut run, C2, "put y 1");
    run.run_for(Span::seconds(1));
    assert_eq!(last_completion(&run, C1), None);
    call(&mut run, C2, "put x 1");
    assert_within(run_until(&mut run, |run| last_completion(run, C1).is_some()), 0..=10);
    assert_within(call(&mut run, C1, "get x --index=99 --wait=16s").1, 16_000..=17_010);
}

#[test]
fn compare_and_set_needs_the_current_index() {
    let mut run = cluster(1, &[FAST]);
    let results = ["put x 1 --cas=0", "put x 2 --cas=0", "del x --cas=1"].map(|command| call(&mut run, C1, command).0);
    assert_eq!(results, [ok("ok"), Failed("CAS index mismatch"), Failed("CAS index mismatch")]);
}

#[test]
fn other_datacenter_is_reached_around_a_failed_server() {
    assert_eq!(call(&mut cluster(1, &[FAST]), C1, "get x --dc=dc2").0, Failed("No path to datacenter"));
    for failed in 0..3 {
        let (mut run, in_dc2) = (cluster(1, &[FAST, ("datacenters", "2")]), 8);
        assert_eq!(call(&mut run, in_dc2, "put x 1 --dc=dc1").0, ok("ok"));
        run.crash(failed, CrashKind::PowerLoss);
        run.run_for(Span::seconds(70));
        for _ in 0..3 {
            assert_eq!(call(&mut run, in_dc2, "get x --consistent --dc=dc1").0, ok("1"));
        }
        run.assert_invariants();
    }
}
