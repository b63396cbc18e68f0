//! Interactive transactions and heuristic decisions.

use describe::Describe;
use sim::rng::Rng;
use sim::{CrashKind, NodeId, PropertyResult, Span};

use super::{Run, seeds};
use crate::TwoPhaseCommit;

const SECOND: Span = Span::seconds(1);
const COORDINATOR: u16 = 0;
const CLIENT: u16 = 4;

/// Returns a run in which `transfer a b 30` is executed and open. Account a is on n1, b on n2.
fn open_transaction() -> Run {
    let mut run = Run::new(1, &[("jitter", "off")], &[]);
    run.input(CLIENT, "begin transfer a b 30");
    run.run_for(SECOND.times(20));
    run.saw("transaction open");
    assert_eq!(run.count("abort"), 0, "{run}");
    run
}

fn prepared_transaction() -> Run {
    let mut run = open_transaction();
    run.input(CLIENT, "prepare");
    run.run_for(SECOND.times(20));
    assert_eq!((run.count("#1 prepared"), run.count("#2 prepared"), run.count("decided")), (1, 1, 0), "{run}");
    run
}

/// Returns the labels of a node's buttons.
fn action_labels(run: &Run, node: u16) -> Vec<&'static str> {
    TwoPhaseCommit::node_actions(&run.world, NodeId(node)).iter().map(|verb| verb.label).collect()
}

#[test]
fn an_open_transaction_aborts_when_its_client_crashes() {
    let mut run = open_transaction();
    run.crash(CLIENT, CrashKind::Process);
    run.run_for(SECOND);
    run.saw("#0 abort decided");
    run.input(CLIENT + 1, "read a b");
    run.run_for(SECOND);
    run.saw("Done(Read([(Account(0), 100), (Account(1), 100)]))");
    run.assert_invariants();
    assert_eq!(run.check_property("every_transaction_ends"), PropertyResult::Holds);
}

#[test]
fn a_prepared_transaction_outlives_its_client() {
    for (verb, end) in [("commit", "committed"), ("rollback", "aborted")] {
        let mut run = prepared_transaction();
        run.crash(CLIENT, CrashKind::Process);
        run.run_for(SECOND.times(20));
        assert_eq!(run.count("decided"), 0, "{run}");
        run.input(COORDINATOR, &format!("{verb} prepared T1"));
        run.run_for(SECOND);
        assert_eq!((run.count(&format!("#1 {end}")), run.count(&format!("#2 {end}"))), (1, 1), "{run}");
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
    run.saw("#4 Done(Committed)");
    run.saw("has no open transaction");
    run.input(CLIENT, "begin transfer a b 30");
    run.run_for(SECOND);
    run.input(CLIENT, "rollback");
    run.input(CLIENT, "commit");
    run.run_for(SECOND);
    run.saw("#4 Refused(\"rolled back\")");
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
    run.saw("#2 heuristic decision");
    run.set_partitioned(&[2], &[0, 1, 3, 4], false);
    run.run_for(SECOND.times(30));
    run.saw("#0 forgotten");
    run.crash(2, CrashKind::PowerLoss);
    run.restart(2);
    run.run_for(SECOND.times(30));
    assert_eq!(run.count("heuristic outcome"), 0, "{run}");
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
    run.saw("#0 heuristic outcome");
    run.saw("mixed outcome");
    assert!(matches!(run.check_property("all_or_nothing"), PropertyResult::Violated { .. }));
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

/// Runs random faults, transactions and heuristic decisions, then heals. Returns whether atomicity was violated.
fn run_with_random_heuristics(seed: u64) -> bool {
    let mut rng = Rng::new(seed);
    let chosen = seeds::options(&mut rng);
    let mut run = Run::new(seed, &chosen, &[]);
    for _ in 0..60 {
        match rng.below(6) {
            0 | 1 => seeds::disturb(&mut run, &mut rng),
            2 => {
                let node = rng.below(u64::from(run.world.config().participants) + 1) as u16;
                let verbs = TwoPhaseCommit::node_actions(&run.world, NodeId(node)).into_iter();
                let inputs: Vec<String> =
                    verbs.map(|verb| verb.input).filter(|input| input.contains(" prepared ")).collect();
                if !inputs.is_empty() {
                    let input: &String = rng.choose(&inputs);
                    run.input(node, input);
                }
            }
            _ => seeds::ask(&mut run, &mut rng),
        }
        run.run_for(Span(rng.below(60_000)));
    }
    run.heal_all();
    run.run_for(Span::seconds(120));
    let ends = run.check_property("every_transaction_ends");
    assert!(!matches!(ends, PropertyResult::Violated { .. }), "{ends:?}\n{run}");
    assert!(run.trace.failed_assertions.is_empty(), "{:?}\n{run}", run.trace.failed_assertions);
    let is_mixed = run.violations.iter().any(|(property, _)| *property == "all_or_nothing");
    assert!(!is_mixed || run.count("heuristic outcome") > 0, "half done, and nobody says so\n{run}");
    assert!(run.violations.is_empty() || run.count("heuristic decision") > 0, "{:?}\n{run}", run.violations);
    is_mixed
}

#[test]
fn every_mixed_outcome_is_reported() {
    let mixed = (1..=200).filter(|seed| run_with_random_heuristics(*seed)).count();
    assert!(mixed > 5, "{mixed}");
}
