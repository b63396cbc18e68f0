//! Fuzzing with commands and options that the standard workloads do not reach.

use lab::testing::{fuzz_with, fuzz_with_commands, play};

use super::SYSTEM;

#[test]
fn properties_hold_with_all_recipes_and_watch_types() {
    let commands = [
        "c1 lock printer",
        "c1 write printer page",
        "c1 leave printer",
        "c2 lock printer",
        "c2 write printer page",
        "c2 share book",
        "c3 share book",
        "c3 leave book",
        "c3 join web",
        "c3 leave web",
        "c1 follow /web",
        "c2 track /x",
        "c3 get -w /x",
        "c1 ls -w /x",
        "c2 stat -w /x/a",
        "c1 create -e /x 1",
        "c2 create -s /x-",
        "c3 set /x 2",
        "c1 multi set /x 3, set -v 1 /x 0",
        "c2 delete /x",
        "c3 take jobs",
        "c1 create -s /jobs/job- it",
        "c2 close",
    ];
    let mut totals = ["lock acquired", "write accepted", "watch fired", "expired", "suspended", "session ended"]
        .map(|milestone| (milestone, 0));
    let options = [("clients", "3"), ("tick_time", "500ms"), ("session_timeout", "2s")];
    fuzz_with_commands(SYSTEM, &options, &commands, 1..120, |_, engine| {
        let counts = engine.milestone_counts();
        totals.iter_mut().for_each(|(milestone, total)| *total += counts.count(milestone));
    });
    assert!(totals.iter().all(|(_, total)| *total > 20), "a milestone is rarely reached: {totals:?}");
}

#[test]
fn properties_hold_with_barriers_and_latches() {
    let commands = [
        "c1 meet 2 start",
        "c2 meet 2 start",
        "c3 meet 2 start",
        "c1 leave start",
        "c2 leave start",
        "c3 leave start",
        "c1 lead app",
        "c2 lead app",
        "c1 leave app",
    ];
    fuzz_with_commands(SYSTEM, &[("clients", "3")], &commands, 1..30, |_, _| {});
}

#[test]
fn properties_hold_with_instances_and_callers() {
    fuzz_with(SYSTEM, services::testing::FUZZ_OPTIONS, 1..21);
}

#[test]
fn a_restarted_resource_rejects_a_lower_token() {
    play(SYSTEM, include_str!("restarted_resource.txt"));
}

/// Found by the fuzzer: the first of a failed attempt's two znodes expires between the listing and the delete.
#[test]
fn a_background_delete_continues_after_no_node() {
    play(SYSTEM, include_str!("expired_before_delete.txt"));
}

/// Found by the fuzzer: n3 revalidates c2's old session after c2 has reconnected to open a new one.
#[test]
fn a_late_revalidation_does_not_reach_a_new_connection() {
    play(SYSTEM, include_str!("late_revalidation.txt"));
}

/// Found by the fuzzer: c1 releases its lock while it is deleting the znode of its expired session.
#[test]
fn a_release_deletes_its_znode_after_a_duplicate() {
    play(SYSTEM, include_str!("release_during_cleanup.txt"));
}

/// Found by the fuzzer: c2 moves from a read-only server that has changed the root to one that has not.
#[test]
fn a_watch_on_the_root_fires_after_leaving_a_read_only_server() {
    play(SYSTEM, include_str!("older_read_only_server.txt"));
}

/// Found by the fuzzer: the only remaining leader is paused, and still has the znode that c2 has deleted.
#[test]
fn a_deposed_leaders_znode_blocks_no_client() {
    play(SYSTEM, include_str!("deposed_leader.txt"));
}
