//! Plays the scenarios, and checks that locks are granted again after fuzzing.

#[path = "../../../protocols/lock_queue/tests/recovery.rs"]
mod recovery;

lab::system_tests!(lock_service::LockService);

#[test]
fn every_client_can_lock_again_after_faults() {
    // A lost packet delays its connection by 200 ms, and Zab's limits must tolerate several of them.
    let options = [("lease", "1s"), ("margin", "0s"), ("tick_time", "500ms"), ("sync_limit", "4")];
    let stats = recovery::fuzz_and_recover(SYSTEM, &options, 1..201);
    let takeovers = stats.milestones["leases restarted"];
    assert!(takeovers > 100, "a leader took over in only {takeovers} runs");
}
