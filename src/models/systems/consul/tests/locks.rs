//! Locks and sessions.

use sim::Completion::Failed;
use sim::{CrashKind, Fault, NodeId, Span};

use super::*;

fn holds_lock(run: &Run, agent: u16) -> bool {
    client(run, agent).locks.iter().any(|lock| lock.is_held())
}

fn locked_cluster(seed: u64, options: &[(&str, &str)]) -> Run {
    let mut run = cluster(seed, options);
    call(&mut run, C1, "lock printer");
    run.run_for(Span::seconds(1));
    run
}

/// Measured: 20.2 to 22.0 s.
#[test]
fn next_holder_waits_for_failure_detection_and_lock_delay() {
    for seed in 1..=10 {
        let mut run = locked_cluster(seed, &[FAST]);
        run.crash(C1, CrashKind::Process);
        assert_within(call(&mut run, C2, "lock printer").1, 20_000..=24_000);
        run.assert_invariants();
    }
}

/// Measured: a holder whose servers are paused keeps the lock for 20 to 32 s.
#[test]
fn holder_has_no_clock_unless_the_application_adds_one() {
    for (watchdog, range) in [("off", 20_000..=35_000), ("on", 7_500..=15_000)] {
        let mut run = locked_cluster(1, &[FAST, LINUX_TCP, ("lock_watchdog", watchdog)]);
        (0..3).for_each(|id| run.fault(Fault::Pause { node: NodeId(id) }));
        assert_within(run_until(&mut run, |run| !holds_lock(run, C1)), range);
    }
}

/// Measured: 0.02 s with the library's defaults, and 3.0 s with those of `consul lock`.
#[test]
fn leader_crash_loses_the_lock_after_the_monitor_retries() {
    for (retries, range) in [("0", 0..=900), ("3", 3_000..=3_900)] {
        for seed in 1..=10 {
            let mut run = locked_cluster(seed, &[("monitor_retries", retries), ("monitor_retry_time", "1s")]);
            run.crash(leader(&run).expect("a leader"), CrashKind::Process);
            assert_within(run_until(&mut run, |run| !holds_lock(run, C1)), range.clone());
        }
    }
}

#[test]
fn holder_keeps_its_lock_when_its_server_crashes() {
    let mut run = cluster(1, &[FAST]);
    let follower = followers(&run)[0];
    call(&mut run, C1 + follower, "lock printer");
    run.crash(follower, CrashKind::Process);
    run.run_for(Span::seconds(60));
    assert!(holds_lock(&run, C1 + follower), "{run}");
    assert_eq!(run.check_property("healthy_clients_keep_sessions"), sim::PropertyResult::Holds);
}

/// Measured: 20.06 s.
#[test]
fn unrenewed_session_expires_after_twice_its_ttl() {
    let mut run = cluster(1, &[FAST, ("session_ttl", "10s")]);
    call(&mut run, C1, "lock printer");
    run.crash(C1, CrashKind::Process);
    run.restart(C1);
    assert_within(run_until(&mut run, |run| server(run, 0).raft.machine.sessions.is_empty()), 19_900..=20_100);
}

#[test]
fn unlock_hands_over_at_once_and_destroys_the_session() {
    let mut run = locked_cluster(1, &[FAST]);
    run.input(C2, "lock printer");
    run.run_for(Span::seconds(1));
    assert_eq!(call(&mut run, C1, "unlock printer").0, ok("ok"));
    assert_within(run_until(&mut run, |run| holds_lock(run, C2)), 0..=20);
    run.run_for(Span::seconds(1));
    assert_eq!(server(&run, 0).raft.machine.sessions.len(), 1);
    assert_eq!(call(&mut run, C1, "unlock printer").0, Failed("Lock not held"));
}

#[test]
fn plain_key_is_not_a_lock() {
    let mut run = cluster(1, &[FAST]);
    call(&mut run, C1, "put printer 1");
    assert_eq!(call(&mut run, C1, "lock printer").0, Failed("Existing key does not match lock use"));
}
