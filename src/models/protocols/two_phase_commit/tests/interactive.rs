//! Interactive transactions and heuristic decisions.

use describe::Controls;
use machines::bank::Account;
use sim::{Completion, CrashKind, NodeId, PropertyResult, Span};

use super::Run;
use crate::{Response, TwoPhaseCommit, config};

const SECOND: Span = Span::seconds(1);
const COORDINATOR: u16 = 0;
const CLIENT: u16 = 4;

/// Returns a run in which `transfer a b 30` is executed and open. Account a is on n1, b on n2.
fn open_transaction() -> Run {
    let mut run = Run::new(1, &[("jitter", "off")], &[]);
    run.input(CLIENT, "begin transfer a b 30");
    run.run_for(SECOND.times(20));
    run.assert_milestone(config::OPEN);
    assert_eq!((decisions(&run), run.milestone_count(config::ABORTED)), (0, 0), "{run}");
    run
}

fn prepared_transaction() -> Run {
    let mut run = open_transaction();
    run.input(CLIENT, "prepare");
    run.run_for(SECOND.times(20));
    assert_eq!(
        (run.milestone_count_at(1, config::PREPARED), run.milestone_count_at(2, config::PREPARED), decisions(&run)),
        (1, 1, 0),
        "{run}"
    );
    run
}

fn decisions(run: &Run) -> usize {
    run.milestone_count(config::DECIDED_COMMIT) + run.milestone_count(config::DECIDED_ABORT)
}

/// Returns the labels of a node's buttons.
fn action_labels(run: &Run, node: u16) -> Vec<&'static str> {
    TwoPhaseCommit::node_actions(&run.world, NodeId(node)).iter().map(|action| action.label).collect()
}

#[test]
fn an_open_transaction_aborts_when_its_client_crashes() {
    let mut run = open_transaction();
    run.crash(CLIENT, CrashKind::Process);
    run.run_for(SECOND);
    run.assert_milestone_at(COORDINATOR, config::DECIDED_ABORT);
    run.input(CLIENT + 1, "read a b");
    run.run_for(SECOND);
    run.assert_completed(CLIENT + 1, Completion::Ok(Response::Read(vec![(Account(0), 100), (Account(1), 100)])));
    run.assert_invariants();
    assert_eq!(run.check_property("every_transaction_ends"), PropertyResult::Holds);
}

#[test]
fn a_prepared_transaction_outlives_its_client() {
    for (verb, end) in [("commit", config::COMMITTED), ("rollback", config::ABORTED)] {
        let mut run = prepared_transaction();
        run.crash(CLIENT, CrashKind::Process);
        run.run_for(SECOND.times(20));
        assert_eq!(decisions(&run), 0, "{run}");
        run.input(COORDINATOR, &format!("{verb} prepared T1"));
        run.run_for(SECOND);
        assert_eq!((run.milestone_count_at(1, end), run.milestone_count_at(2, end)), (1, 1), "{run}");
        run.assert_invariants();
        assert_eq!(run.check_property("every_transaction_ends"), PropertyResult::Holds);
    }
}

#[test]
fn the_first_of_commit_and_rollback_wins() {
    let mut run = open_transaction();
    run.input(CLIENT, "commit");
    run.input(CLIENT, "rollback");
    run.run_for(SECOND);
    run.assert_completed(CLIENT, Completion::Ok(Response::Committed));
    assert_eq!(run.note_count_at(CLIENT, "{0} has no open transaction"), 1, "{run}");
    run.input(CLIENT, "begin transfer a b 30");
    run.run_for(SECOND);
    run.input(CLIENT, "rollback");
    run.input(CLIENT, "commit");
    run.run_for(SECOND);
    run.assert_completed(CLIENT, Completion::Failed("rolled back"));
    run.assert_invariants();
}

#[test]
fn a_matching_heuristic_decision_is_never_reported_as_damage() {
    let mut run = prepared_transaction();
    run.set_partitioned(&[2], &[0, 1, 3, 4], true);
    run.input(CLIENT, "commit");
    run.run_for(SECOND);
    run.input(2, "commit prepared tx1");
    run.run_for(SECOND);
    run.assert_milestone_at(2, config::HEURISTIC_DECISION);
    run.set_partitioned(&[2], &[0, 1, 3, 4], false);
    run.run_for(SECOND.times(30));
    run.assert_milestone_at(COORDINATOR, config::FORGOTTEN);
    run.crash(2, CrashKind::PowerLoss);
    run.restart(2);
    run.run_for(SECOND.times(30));
    assert_eq!(run.milestone_count(config::HEURISTIC_OUTCOME), 0, "{run}");
    run.assert_invariants();
    assert_eq!(run.check_property("every_transaction_ends"), PropertyResult::Holds);
}

#[test]
fn a_heuristic_rollback_of_a_committed_transaction_is_reported() {
    let mut run = prepared_transaction();
    run.set_partitioned(&[2], &[0, 1, 3, 4], true);
    run.input(2, "rollback prepared T1");
    run.input(CLIENT, "commit");
    run.run_for(SECOND);
    run.set_partitioned(&[2], &[0, 1, 3, 4], false);
    run.run_for(SECOND.times(30));
    run.assert_milestone_at(COORDINATOR, config::HEURISTIC_OUTCOME);
    let mixed = "{0} ends {1} with a heuristic mixed outcome: only some participants committed";
    assert_eq!(run.note_count_at(COORDINATOR, mixed), 1, "{run}");
    assert!(matches!(run.check_property("atomicity"), PropertyResult::Violated { .. }));
    assert_eq!(run.check_property("every_transaction_ends"), PropertyResult::Holds);
}

#[test]
fn actions_depend_on_the_transaction_state() {
    let fresh = Run::new(1, &[], &[]);
    assert_eq!(action_labels(&fresh, CLIENT), ["Transfer", "Write", "Read", "Begin"]);
    assert_eq!(action_labels(&fresh, 1), ["Vote no", "Abort"]);
    assert_eq!(
        action_labels(&open_transaction(), CLIENT),
        ["Transfer", "Write", "Read", "Prepare", "Commit", "Roll back"]
    );
    let run = prepared_transaction();
    assert_eq!(action_labels(&run, COORDINATOR), ["Abort", "Commit", "Roll back"]);
    assert_eq!(action_labels(&run, 1), ["Vote no", "Abort", "Force commit", "Force rollback"]);
    assert_eq!(action_labels(&run, 3), ["Vote no", "Abort"]);
}
