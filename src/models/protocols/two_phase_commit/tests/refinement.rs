//! Checks by exhaustive search that the implementation refines the `TwoPhase` specification: it reaches the same states
//! and takes no other steps. The specification's next-state relation is written out here as an independent oracle.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use describe::ModelCheckHints;
use sim::{Action, NodeId, NodeKind, QueuedEvent, Settings, World};

use crate::projection::{RmState, TmState, TwoPhaseState};
use crate::{Input, TwoPhaseCommit};

fn start(participants: &str) -> World<TwoPhaseCommit> {
    let options = [
        ("participants", participants),
        ("clients", "1"),
        ("one_phase", "off"),
        ("delivery", "set"),
        ("chance", "lowest"),
        ("connections", "given"),
    ];
    let settings = Settings::with_options::<TwoPhaseCommit>(&options).expect("valid options");
    let mut world = World::new(&settings, &mut ());
    world.disable_queue();
    world
}

/// Returns all actions except timers, including one transaction, no votes and operator aborts.
fn enabled_actions(world: &World<TwoPhaseCommit>, is_submitted: bool) -> Vec<Action<TwoPhaseCommit>> {
    let mut actions = world.enabled_actions();
    actions.retain(|action| !matches!(action, Action::Queued(QueuedEvent::Fire { .. })));
    for node in world.roster().ids() {
        let choices = world.node(node).map(TwoPhaseCommit::spontaneous_inputs).unwrap_or_default();
        actions.extend(choices.into_iter().map(|input| Action::Input { node, input }));
    }
    let client = world.roster().of_kind(NodeKind::Client).next().filter(|_| !is_submitted);
    let submit =
        |node| Some(Action::Input { node, input: TwoPhaseCommit::model_check_input(world.config(), node, 0)? });
    actions.extend(client.and_then(submit));
    actions
}

/// Returns the projections of all reachable states. Calls `step` for every transition, also into known states.
fn explore(participants: &str, mut step: impl FnMut(&TwoPhaseState, &TwoPhaseState)) -> BTreeSet<TwoPhaseState> {
    let first = start(participants);
    let mut seen = BTreeSet::from([(first.fingerprint(), false)]);
    let mut projections = BTreeSet::from([TwoPhaseState::of(&first)]);
    let mut frontier = VecDeque::from([(first, false)]);
    while let Some((world, is_submitted)) = frontier.pop_front() {
        let before = TwoPhaseState::of(&world);
        for action in enabled_actions(&world, is_submitted) {
            let is_submitted = is_submitted || matches!(action, Action::Input { input: Input::Execute { .. }, .. });
            let mut world = world.clone();
            if world.apply(action, &mut ()).is_err() {
                continue;
            }
            let after = TwoPhaseState::of(&world);
            step(&before, &after);
            if seen.insert((world.fingerprint(), is_submitted)) {
                projections.insert(after);
                frontier.push_back((world, is_submitted));
            }
        }
    }
    projections
}

/// The specification's next-state relation.
fn spec_successors(state: &TwoPhaseState) -> Vec<TwoPhaseState> {
    let mut successors = Vec::new();
    let init = state.coordinator == TmState::Init;
    let all = (1_u8 << state.participants.len()) - 1;
    for (index, participant) in state.participants.iter().enumerate() {
        let bit = 1 << index;
        let becomes = |to: RmState| {
            let mut after = state.clone();
            after.participants[index] = to;
            after
        };
        if *participant == RmState::Working {
            successors.push(TwoPhaseState { yes_sent: state.yes_sent | bit, ..becomes(RmState::Prepared) });
            successors.push(becomes(RmState::Aborted));
        }
        if state.commit_sent {
            successors.push(becomes(RmState::Committed));
        }
        if state.abort_sent {
            successors.push(becomes(RmState::Aborted));
        }
        if init && state.yes_sent & bit != 0 {
            successors.push(TwoPhaseState { received: state.received | bit, ..state.clone() });
        }
    }
    if init && state.received == all {
        successors.push(TwoPhaseState { coordinator: TmState::Committed, commit_sent: true, ..state.clone() });
    }
    if init {
        successors.push(TwoPhaseState { coordinator: TmState::Aborted, abort_sent: true, ..state.clone() });
    }
    successors
}

/// Removes the votes that arrived after the abort.
fn without_late_votes(state: &TwoPhaseState) -> TwoPhaseState {
    TwoPhaseState { received: state.received & !state.late, late: 0, ..state.clone() }
}

#[test]
fn the_implementation_refines_the_two_phase_spec() {
    for (n, participants) in [(1, "1"), (2, "2"), (3, "3")] {
        let mut steps = 0;
        let reached = explore(participants, |before, after| {
            let (strict, to) = (without_late_votes(before), without_late_votes(after));
            assert!(strict == to || spec_successors(&strict).contains(&to), "{before:?}\n{after:?}");
            steps += u32::from(strict != to);
        });
        let codes: BTreeSet<u64> = reached.iter().map(TwoPhaseState::code).collect();
        assert_eq!(codes.len() as u64, 6_u64.pow(n) + 4_u64.pow(n) + 2_u64.pow(n), "{n}");
        assert!(steps > 0);
        // The states are exactly the specification's, if late yes votes count as received.
        let first = TwoPhaseState::of(&start(participants));
        let mut depths = BTreeMap::from([(first.code(), 1)]);
        let mut frontier = VecDeque::from([first]);
        while let Some(state) = frontier.pop_front() {
            let depth = depths[&state.code()];
            for after in spec_successors(&state) {
                depths.entry(after.code()).or_insert_with(|| {
                    frontier.push_back(after);
                    depth + 1
                });
            }
        }
        assert_eq!(depths.values().max(), Some(&(3 * n + 2)));
        assert!(codes.iter().eq(depths.keys()), "{n}");
    }
}

#[test]
fn node_names_map_to_roster_indexes() {
    let world = start("2");
    assert_eq!((world.roster().find("t1"), world.roster().find("n2")), (Some(NodeId(0)), Some(NodeId(2))));
}
