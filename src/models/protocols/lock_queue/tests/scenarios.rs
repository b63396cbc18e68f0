//! Plays the scenarios, and checks that locks are granted again after fuzzing.

mod recovery;

lab::system_tests!(lock_queue::LockQueue);

#[test]
fn every_client_can_lock_again_after_faults() {
    recovery::fuzz_and_recover(SYSTEM, &[("lease", "3s")], 1..151);
}

/// The fuzzer samples near the defaults, at which the broker's limits are rarely reached.
#[test]
fn every_client_can_lock_again_with_tight_broker_limits() {
    let options = [
        ("lease", "1s"),
        ("margin", "0s"),
        ("heartbeat", "2s"),
        ("consumer_timeout", "1s"),
        ("delivery_limit", "1"),
        ("loss", "20"),
    ];
    recovery::fuzz_and_recover(SYSTEM, &options, 151..301);
}
