//! Seeds: a phase of faults in which nothing may go wrong, then healing, then every transaction must end.

use sim::rng::Rng;
use sim::{Action, CrashKind, Fault, NodeId, PropertyResult, Protocol, Span};

use super::Run;
use crate::{Input, TwoPhaseCommit};

pub fn options(rng: &mut Rng) -> Vec<(&'static str, &'static str)> {
    vec![
        ("participants", *rng.choose(&["2", "3", "3", "5"])),
        ("clients", *rng.choose(&["2", "3"])),
        ("termination", *rng.choose(&["cooperative", "cooperative", "coordinator"])),
        ("transport_timeout", "3s"),
        ("jitter", "on"),
    ]
}

fn one_of(nodes: u64, rng: &mut Rng) -> NodeId {
    NodeId(rng.below(nodes) as u16)
}

pub fn disturb(run: &mut Run, rng: &mut Rng) {
    let all = run.world.roster().len() as u64;
    let servers = u64::from(run.world.config().participants) + 1;
    let node = one_of(servers, rng);
    let (from, to) = (one_of(all, rng), one_of(all, rng));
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

pub fn ask(run: &mut Run, rng: &mut Rng) {
    let servers = run.world.config().participants + 1;
    let client = NodeId(servers + rng.below(u64::from(run.world.config().clients)) as u16);
    let input = TwoPhaseCommit::workload("mixed", client, rng.position(), rng.next_u64());
    let Some(Input::Execute { order, mut via }) = input else { return };
    if rng.below(3) == 0 {
        via = one_of(u64::from(servers), rng);
    }
    run.apply(Action::Input { node: client, input: Input::Execute { order, via } });
}

/// How many transactions committed somewhere, of those remembered.
fn play(seed: u64) -> usize {
    let mut rng = Rng::new(seed);
    let chosen = options(&mut rng);
    let mut run = Run::new(seed, &chosen, &[]);
    for _ in 0..60 {
        match rng.below(5) {
            0 | 1 => disturb(&mut run, &mut rng),
            _ => ask(&mut run, &mut rng),
        }
        run.run_for(Span(rng.below(60_000)));
    }
    run.heal_all();
    run.run_for(Span::seconds(120));
    run.assert_invariants();
    let ends = run.check_property("every_transaction_ends");
    assert!(!matches!(ends, PropertyResult::Violated { .. }), "{ends:?}\n{run}");
    run.world.ghost().transactions.values().filter(|record| !record.committed.is_empty()).count()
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
