//! The lock, as a script sees it. c1, c2 and c3 are connected to n1, n2 and n3, and n1 is the leader.

use lab::testing::{fuzz_with_commands, play};

use super::SYSTEM;

/// Plays `lines`, separated by semicolons, after c1 has acquired the lock.
#[track_caller]
fn while_c1_holds(lines: &str) {
    let start = "system nacos; fire n1 election; until elected; run 1s; c1 lock printer; until c1 ok; expect c1 ok ok";
    play(SYSTEM, &format!("{start}; {lines}").replace("; ", "\n"));
}

#[test]
fn renewals_keep_a_lock_and_a_waiter_stays_queued() {
    while_c1_holds("c2 lock printer; run 130s; expect c2 pending; c1 unlock printer; until c2 ok within 1s");
}

#[test]
fn one_failed_renewal_costs_the_lock_and_only_the_unlock_tells() {
    while_c1_holds(
        "crash n2; crash n3; run 11s; expect watchdog stopped; restart n2; restart n3; run 15s; c2 lock printer; \
         run 3s; expect c2 pending; until c2 ok within 3s; expect c1 is holder; \
         c1 unlock printer; until c1 failed lock not held; expect lock lost; expect c2 is holder",
    );
}

#[test]
fn the_deadline_survives_an_election() {
    while_c1_holds(
        "c2 lock printer; run 1s; crash n1 power; crash c1 power; run 28s; expect c2 pending; until c2 ok within 3s",
    );
}

#[test]
fn only_the_leaders_clock_decides_what_clients_are_told() {
    while_c1_holds(
        "clock n3 +60s; run 2s; c2 lock printer; run 2s; expect c2 pending; expect state_machine_safety holds",
    );
    while_c1_holds("clock n1 +60s; until lock expired within 2s; c2 lock printer; until c2 ok within 1s");
}

#[test]
fn a_crashed_waiter_leaves_the_queue() {
    while_c1_holds(
        "c2 lock printer; run 1s; c3 lock printer; run 1s; crash c2; run 1s; c1 unlock printer; until c3 ok within 1s",
    );
}

#[test]
fn a_waiter_that_changes_servers_is_not_queued_again() {
    while_c1_holds("c2 lock printer; run 1s; c2 use n3; run 1s; c1 unlock printer; run 130s; expect c2 pending");
}

#[test]
fn a_restarted_client_is_another_owner() {
    while_c1_holds("crash c1 power; restart c1; c1 use n2; c1 lock printer; run 10s; expect c1 pending; until c1 ok");
}

#[test]
fn released_message_names_still_select_messages() {
    while_c1_holds(
        "crash c2 before Given; crash c2 before LockGranted; crash c1 before Renew; until c1 is down within 11s",
    );
    while_c1_holds("crash n1 before Renewed; until n1 is down within 11s");
}

#[test]
fn clock_steps_and_contention_violate_no_property() {
    let commands =
        ["c1 lock a", "c2 lock a", "c3 lock a", "c1 unlock a", "c2 unlock a", "clock n1 +40s", "clock n2 -40s"];
    fuzz_with_commands(SYSTEM, &[("instances", "0"), ("callers", "0")], &commands, 1..9, |_, _| {});
}
