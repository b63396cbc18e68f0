//! Transactions that people begin, end and settle.

use describe::Describe;
use sim::rng::Rng;
use sim::{CrashKind, NodeId, PropertyResult, Span};

use super::{Run, seeds};
use crate::TwoPhaseCommit;

const SECOND: Span = Span::seconds(1);
const COORDINATOR: u16 = 0;
const CLIENT: u16 = 4;

/// `transfer a b 30`, begun and with its work done: n1 has a, n2 has b.
fn begun() -> Run {
    let mut run = Run::new(1, &[("jitter", "off")], &[]);
    run.input(CLIENT, "begin transfer a b 30");
    run.run_for(SECOND.times(20));
    run.saw("transaction open");
    assert_eq!(run.count("abort"), 0, "{run}");
    run
}

fn prepared() -> Run {
    let mut run = begun();
    run.input(CLIENT, "prepare");
    run.run_for(SECOND.times(20));
    assert_eq!((run.count("#1 prepared"), run.count("#2 prepared"), run.count("decided")), (1, 1, 0), "{run}");
    run
}

/// The words on the buttons of a node.
fn offered(run: &Run, node: u16) -> Vec<&'static str> {
    TwoPhaseCommit::node_actions(&run.world, NodeId(node)).iter().map(|verb| verb.label).collect()
}

#[test]
fn what_is_open_ends_with_its_client() {
    let mut run = begun();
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
fn what_is_prepared_outlives_its_client_and_anybody_ends_it() {
    for (verb, end) in [("commit", "committed"), ("rollback", "aborted")] {
        let mut run = prepared();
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
fn a_commit_is_not_taken_back_and_a_rollback_does_not_happen() {
    let mut run = begun();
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
fn whoever_settles_as_the_others_end_is_not_told_otherwise_later() {
    let mut run = prepared();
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
fn a_rollback_by_hand_of_what_is_committed_is_told() {
    let mut run = prepared();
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
fn what_can_be_done_by_hand_is_offered_where_it_can() {
    let fresh = Run::new(1, &[], &[]);
    assert_eq!(offered(&fresh, CLIENT), ["Transfer", "Write", "Read", "Begin"]);
    assert_eq!(offered(&fresh, 1), ["Vote no", "Abort"]);
    assert_eq!(offered(&begun(), CLIENT), ["Transfer", "Write", "Read", "Prepare", "Commit", "Roll back"]);
    let run = prepared();
    assert_eq!(offered(&run, COORDINATOR), ["Abort", "Commit", "Roll back"]);
    assert_eq!(offered(&run, 1), ["Vote no", "Abort", "Force commit", "Force rollback"]);
    assert_eq!(offered(&run, 3), ["Vote no", "Abort"]);
}

/// Faults, transactions, and people who settle at random; then all heals. Whether something is half done by it.
fn settle_at_random(seed: u64) -> bool {
    let mut dice = Rng::new(seed);
    let chosen = seeds::options(&mut dice);
    let mut run = Run::new(seed, &chosen, &[]);
    for _ in 0..60 {
        match dice.below(6) {
            0 | 1 => seeds::disturb(&mut run, &mut dice),
            2 => {
                let node = dice.below(u64::from(run.world.config().participants) + 1) as u16;
                let verbs = TwoPhaseCommit::node_actions(&run.world, NodeId(node)).into_iter();
                let inputs: Vec<String> = verbs.map(|verb| verb.input).filter(|it| it.contains(" prepared ")).collect();
                if !inputs.is_empty() {
                    let input: &String = dice.choose(&inputs);
                    run.input(node, input);
                }
            }
            _ => seeds::ask(&mut run, &mut dice),
        }
        run.run_for(Span(dice.below(60_000)));
    }
    run.heal_all();
    run.run_for(Span::seconds(120));
    let ends = run.check_property("every_transaction_ends");
    assert!(!matches!(ends, PropertyResult::Violated { .. }), "{ends:?}\n{run}");
    assert!(run.trace.failed_assertions.is_empty(), "{:?}\n{run}", run.trace.failed_assertions);
    let is_half_done = run.violations.iter().any(|(claim, _)| *claim == "all_or_nothing");
    assert!(!is_half_done || run.count("heuristic outcome") > 0, "half done, and nobody says so\n{run}");
    assert!(run.violations.is_empty() || run.count("heuristic decision") > 0, "{:?}\n{run}", run.violations);
    is_half_done
}

#[test]
fn whatever_is_half_done_by_hand_is_told() {
    let half_done = (1..=200).filter(|seed| settle_at_random(*seed)).count();
    assert!(half_done > 5, "{half_done}");
}
