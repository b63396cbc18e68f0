//! Random heuristic decisions. They violate atomicity by design, so the fuzzer, which stops at the first violation,
//! cannot test that the damage is reported afterwards.

use describe::Controls;
use sim::rng::Rng;
use sim::{Action, CrashKind, Fault, NodeId, PropertyResult, Protocol, Span};

use super::Run;
use crate::{Input, TwoPhaseCommit, config};

fn sample_node(count: u64, rng: &mut Rng) -> NodeId {
    NodeId(rng.below(count) as u16)
}

fn server_count(run: &Run) -> u64 {
    u64::from(run.world.config().participants) + 1
}

fn inject_fault(run: &mut Run, rng: &mut Rng) {
    let nodes = run.world.roster().len() as u64;
    let node = sample_node(server_count(run), rng);
    let (from, to) = (sample_node(nodes, rng), sample_node(nodes, rng));
    run.fault(match rng.below(16) {
        0 => Fault::Crash { node, kind: CrashKind::Process },
        1 | 2 => Fault::Crash { node, kind: CrashKind::PowerLoss },
        3 => Fault::Crash { node, kind: CrashKind::TornWrite },
        4..=7 => Fault::Restart { node },
        8 => Fault::Pause { node },
        9 | 10 => Fault::Resume { node },
        11 if from != to => Fault::Cut { from, to },
        12 | 13 if from != to => Fault::Heal { from, to },
        14 if from != to => Fault::Reset { a: from, b: to },
        _ => Fault::SlowDisk { node, by: Span::millis(rng.below(200)) },
    });
}

/// Submits a transaction, one time in three to a random coordinator.
fn submit_transaction(run: &mut Run, rng: &mut Rng) {
    let config = *run.world.config();
    let client = NodeId(config.first_client() + rng.below(u64::from(config.clients)) as u16);
    let input = TwoPhaseCommit::workload("mixed", client, rng.position(), rng.next_u64());
    let Some(Input::Execute { order, mut via }) = input else { return };
    if rng.below(3) == 0 {
        via = sample_node(server_count(run), rng);
    }
    run.apply(Action::Input { node: client, input: Input::Execute { order, via } });
}

/// Commits or rolls back a prepared transaction on a random server, if it has one.
fn resolve_prepared(run: &mut Run, rng: &mut Rng) {
    let node = sample_node(server_count(run), rng);
    let inputs = TwoPhaseCommit::node_actions(&run.world, node).into_iter().map(|action| action.input);
    let inputs: Vec<String> = inputs.filter(|input| matches!(Input::parse(input), Ok(Input::Resolve { .. }))).collect();
    if !inputs.is_empty() {
        let input: &String = rng.choose(&inputs);
        run.input(node.0, input);
    }
}

/// Runs random faults, transactions and heuristic decisions, then heals. Returns whether atomicity was violated.
fn run_with_random_heuristics(seed: u64) -> bool {
    let mut rng = Rng::new(seed);
    let options = [
        ("participants", *rng.choose(&["2", "3", "3", "5"])),
        ("clients", *rng.choose(&["2", "3"])),
        ("termination", *rng.choose(&["cooperative", "cooperative", "coordinator"])),
        ("transport_timeout", "3s"),
        ("jitter", "on"),
    ];
    let mut run = Run::new(seed, &options, &[]);
    for _ in 0..60 {
        match rng.below(6) {
            0 | 1 => inject_fault(&mut run, &mut rng),
            2 => resolve_prepared(&mut run, &mut rng),
            _ => submit_transaction(&mut run, &mut rng),
        }
        run.run_for(Span(rng.below(60_000)));
    }
    run.heal_all();
    run.run_for(Span::seconds(120));
    let ends = run.check_property("every_transaction_ends");
    assert!(!matches!(ends, PropertyResult::Violated { .. }), "{ends:?}\n{run}");
    assert!(run.trace.failed_assertions.is_empty(), "{:?}\n{run}", run.trace.failed_assertions);
    let is_mixed = run.violations.iter().any(|violation| violation.property == "atomicity");
    assert!(!is_mixed || run.milestone_count(config::HEURISTIC_OUTCOME) > 0, "unreported mixed outcome\n{run}");
    assert!(
        run.violations.is_empty() || run.milestone_count(config::HEURISTIC_DECISION) > 0,
        "{:?}\n{run}",
        run.violations
    );
    is_mixed
}

#[test]
fn every_mixed_outcome_is_reported() {
    let mixed = (1..=200).filter(|seed| run_with_random_heuristics(*seed)).count();
    assert!(mixed > 5, "{mixed}");
}
