//! Seeds: a phase of faults in which nothing may go wrong, then healing, then every transaction must end.

use sim::rng::Rng;
use sim::{Action, CrashKind, Fault, NodeId, PropertyResult, Protocol, Span};

use super::Run;
use crate::{Input, TwoPhaseCommit};

pub fn options(dice: &mut Rng) -> Vec<(&'static str, &'static str)> {
    vec![
        ("participants", *dice.choose(&["2", "3", "3", "5"])),
        ("clients", *dice.choose(&["2", "3"])),
        ("termination", *dice.choose(&["cooperative", "cooperative", "coordinator"])),
        ("transport_timeout", "3s"),
        ("jitter", "on"),
    ]
}

fn one_of(nodes: u64, dice: &mut Rng) -> NodeId {
    NodeId(dice.below(nodes) as u16)
}

pub fn disturb(run: &mut Run, dice: &mut Rng) {
    let all = run.world.roster().len() as u64;
    let servers = u64::from(run.world.config().participants) + 1;
    let node = one_of(servers, dice);
    let (from, to) = (one_of(all, dice), one_of(all, dice));
    run.fault(match dice.below(16) {
        0 => Fault::Crash { node, kind: CrashKind::Process },
        1 | 2 => Fault::Crash { node, kind: CrashKind::PowerLoss },
        3 => Fault::Crash { node, kind: CrashKind::TornWrite },
        4..=7 => Fault::Restart { node },
        8 => Fault::Pause { node },
        9 | 10 => Fault::Resume { node },
        11 if from != to => Fault::Cut { from, to },
        12 | 13 if from != to => Fault::Heal { from, to },
        14 if from != to => Fault::Reset { a: from, b: to },
        _ => Fault::SlowDisk { node, by: Span::millis(dice.below(200)) },
    });
}

pub fn ask(run: &mut Run, dice: &mut Rng) {
    let servers = run.world.config().participants + 1;
    let client = NodeId(servers + dice.below(u64::from(run.world.config().clients)) as u16);
    let input = TwoPhaseCommit::workload("mixed", client, dice.position(), dice.next_u64());
    let Some(Input::Ask { order, mut via }) = input else { return };
    if dice.below(3) == 0 {
        via = one_of(u64::from(servers), dice);
    }
    run.apply(Action::Input { node: client, input: Input::Ask { order, via } });
}

/// How many transactions committed somewhere, of those remembered.
fn play(seed: u64) -> usize {
    let mut dice = Rng::new(seed);
    let chosen = options(&mut dice);
    let mut run = Run::new(seed, &chosen, &[]);
    for _ in 0..60 {
        match dice.below(5) {
            0 | 1 => disturb(&mut run, &mut dice),
            _ => ask(&mut run, &mut dice),
        }
        run.run_for(Span(dice.below(60_000)));
    }
    run.heal_all();
    run.run_for(Span::seconds(120));
    run.assert_invariants();
    let ends = run.check_property("every_transaction_ends");
    assert!(!matches!(ends, PropertyResult::Violated { .. }), "{ends:?}\n{run}");
    run.world.ghost().stories.values().filter(|story| !story.committed.is_empty()).count()
}

#[test]
fn whatever_happens_nothing_is_half_done_and_everything_ends() {
    let count = 200;
    let committed: usize = (1..=count).map(play).sum();
    assert!(committed > count as usize, "{committed}");
}

/// By hand: `cargo test --release --lib two_phase_commit -- --ignored`.
#[test]
#[ignore = "takes minutes"]
fn ten_thousand_schedules() {
    let count = 10_000;
    let committed: usize = (1..=count).map(play).sum();
    assert!(committed > count as usize, "{committed}");
}
