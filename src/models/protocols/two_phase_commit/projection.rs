//! The refinement mapping to Gray and Lamport's `TwoPhase` specification: the state of each resource manager and of the
//! transaction manager, the votes received, and the messages ever sent. It maps states only, not steps.

use sim::{NodeId, World};

use super::TwoPhaseCommit;
use super::config::DEDICATED_COORDINATOR;
use super::coordinator::Phase;
use super::disk::Outcome;
use super::message::{Ballot, Message};
use super::node::Node;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RmState {
    Working,
    Prepared,
    Committed,
    Aborted,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum TmState {
    Init,
    Committed,
    Aborted,
}

/// The specification's state for one transaction. Sets of participants are bit sets, with the first in the lowest bit.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TwoPhaseState {
    pub participants: Vec<RmState>,
    pub coordinator: TmState,
    /// The participants whose yes vote has been received (`tmPrepared`).
    pub received: u8,
    /// The subset of `received` that arrived after the abort.
    pub late: u8,
    /// The participants that have sent a yes vote.
    pub yes_sent: u8,
    pub commit_sent: bool,
    pub abort_sent: bool,
}

/// A state change takes effect only once its forced record is durable.
fn participant(world: &World<TwoPhaseCommit>, id: NodeId) -> RmState {
    let Some(Node::Server(server)) = world.node(id) else { return RmState::Working };
    match (server.outcomes.last(), server.active.values().next()) {
        (Some((_, Outcome::Committed)), _) => RmState::Committed,
        (Some((_, Outcome::Aborted)), _) => RmState::Aborted,
        (_, Some(active)) if active.has_voted_yes() => RmState::Prepared,
        _ => RmState::Working,
    }
}

/// Requires `delivery set`, in which a message stays in the network once sent.
fn was_sent(world: &World<TwoPhaseCommit>, from: NodeId, to: NodeId, matches: impl Fn(&Message) -> bool) -> bool {
    world.network().in_flight(from, to).any(|flight| matches(flight.body))
}

impl TwoPhaseState {
    pub fn of(world: &World<TwoPhaseCommit>) -> TwoPhaseState {
        let participants = || world.config().participant_ids();
        let bits = |holds: &dyn Fn(NodeId) -> bool| {
            participants().enumerate().fold(0_u8, |bits, (index, id)| bits | u8::from(holds(id)) << index)
        };
        let coordinated = match world.node(DEDICATED_COORDINATOR) {
            Some(Node::Server(server)) => server.coordinated.values().next(),
            _ => None,
        };
        let branch =
            |id: NodeId| coordinated.and_then(|decided| decided.branches.iter().find(|branch| branch.node == id));
        // The decision may go only to the client, if no participant needs it.
        let decision = |commit: bool| {
            world.roster().ids().any(|id| {
                was_sent(world, DEDICATED_COORDINATOR, id, |body| match body {
                    Message::Decision { commit: decided, .. } => *decided == commit,
                    Message::Outcome { outcome, .. } => outcome.is_ok() == commit,
                    _ => false,
                })
            })
        };
        TwoPhaseState {
            participants: participants().map(|id| participant(world, id)).collect(),
            coordinator: match coordinated.map(|decided| decided.phase) {
                Some(Phase::Committed | Phase::Forgotten | Phase::Heuristic) => TmState::Committed,
                Some(Phase::Aborted(_)) => TmState::Aborted,
                Some(
                    Phase::Working | Phase::Open | Phase::Voting | Phase::Prepared | Phase::Deciding | Phase::Delegated,
                )
                | None => TmState::Init,
            },
            received: bits(&|id| branch(id).is_some_and(|branch| branch.vote == Some(Ballot::Yes))),
            late: bits(&|id| branch(id).is_some_and(|branch| branch.late)),
            yes_sent: bits(&|id| {
                was_sent(world, id, DEDICATED_COORDINATOR, |body| {
                    matches!(body, Message::Vote { vote: Ballot::Yes, .. })
                })
            }),
            commit_sent: decision(true),
            abort_sent: decision(false),
        }
    }

    /// Encodes the state, except for `late`, as one number.
    pub fn code(&self) -> u64 {
        let states = self.participants.iter().fold(0_u64, |code, state| code << 2 | *state as u64);
        let sets = u64::from(self.received) << 8 | u64::from(self.yes_sent);
        let rest = (self.coordinator as u64) << 2 | u64::from(self.commit_sent) << 1 | u64::from(self.abort_sent);
        states << 24 | sets << 8 | rest
    }
}

pub fn code(world: &World<TwoPhaseCommit>) -> u64 {
    TwoPhaseState::of(world).code()
}
