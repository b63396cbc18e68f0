//! Fuzzing with commands and options that the standard workloads do not reach.

use lab::testing::{fuzz_with, fuzz_with_commands, play};

use super::SYSTEM;

#[test]
fn properties_hold_with_locks_watches_and_health_checks_together() {
    let commands = [
        "c1 register web",
        "c1 check web critical",
        "c1 deregister web",
        "c2 watch health web",
        "c3 watch y",
        "c1 put y 1",
        "c2 get y --consistent",
        "c2 del y",
        "c1 lock printer",
        "c2 lock printer",
        "c1 write printer page",
        "c2 write printer page",
        "c1 unlock printer",
        "c3 catalog register db c3",
    ];
    fuzz_with_commands(SYSTEM, &[("clients", "3")], &commands, 1..15, |_, _| {});
}

#[test]
fn properties_hold_with_instances_and_callers() {
    fuzz_with(SYSTEM, services::testing::FUZZ_OPTIONS, 1..21);
}

#[test]
fn a_restarted_resource_rejects_a_lower_token() {
    play(SYSTEM, include_str!("restarted_resource.txt"));
}

#[test]
fn a_watch_that_waits_for_its_query_timeout_is_a_known_problem() {
    play(SYSTEM, include_str!("watch_after_restore.txt"));
    play(SYSTEM, include_str!("watch_on_removed_server.txt"));
}
