//! Plays the scenarios, and fuzzes with participants as coordinators.

use lab::testing::{fuzz_with_commands, play};

lab::system_tests!(two_phase_commit::TwoPhaseCommit);

/// The workloads use only the dedicated coordinator.
const COMMANDS: &[&str] = &[
    "c1 transfer a b 5 via n1",
    "c2 transfer b c 5 via n2",
    "c1 transfer c a 5 via n2",
    "c2 write a 1 b 2 via n1",
    "c1 write b 3 read c via n3",
    "c2 read a b via n3",
];

#[test]
fn any_server_can_coordinate_under_faults() {
    let mut commits = 0;
    let stats = fuzz_with_commands(SYSTEM, &[], COMMANDS, 1..201, |_, engine| {
        commits += u64::from(engine.milestone_counts().count("commit decided"));
    });
    assert!(commits > stats.runs, "only {commits} commits in {} runs", stats.runs);
}

/// Found by the fuzzer: the ghost dropped the record of a transaction between its vote and its decision.
#[test]
fn a_dropped_ghost_record_is_not_a_missing_vote() {
    play(SYSTEM, include_str!("many_transactions.txt"));
}
