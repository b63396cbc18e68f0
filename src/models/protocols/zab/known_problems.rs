//! The stalls and floods that ZooKeeper has too, and how to recognise them.

use sim::{KnownProblem, NodeId, World};

use super::Machine;
use super::embedding::ZabSystem;
use super::server::{Phase, Server};

pub const ALL: &[&KnownProblem] = &[NOTIFICATION_FLOOD, ELECTION_BLOCKED, EPOCH_AHEAD];

/// `FastLeaderElection.WorkerReceiver`. Seen in ZooKeeper 3.8.0.
pub const NOTIFICATION_FLOOD: &KnownProblem = &KnownProblem {
    name: "notification_flood",
    summary: "two servers keep answering each other's votes",
    explanation: "ZooKeeper answers every notification from a non-voter, and every one from an earlier election \
        round. Each answer is another notification. With an observer, this lasts until the election ends; \
        between two removed servers, until one is stopped.",
};

/// See [`blocked_election`].
pub const ELECTION_BLOCKED: &KnownProblem = &KnownProblem {
    name: "election_blocked_by_reconfig",
    summary: "an unfinished reconfig blocks the election",
    explanation: "The election needs a server that has missed the reconfig which adds it. That server is in a later \
        round and has no vote, so it and the voters ignore each other. Restarting it ends the stall.",
};

/// `Learner.registerWithLeader`.
pub const EPOCH_AHEAD: &KnownProblem = &KnownProblem {
    name: "accepted_epoch_ahead",
    summary: "a server keeps joining and leaving the leader",
    explanation: "The server has accepted a higher epoch than the leader's, from a leader that was never \
        established. It rejects the leader and finds it again, until a new leader starts a higher epoch.",
};

/// Returns the problem that makes servers answer each other without end, if its cause is present.
pub fn cause_of_endless_traffic<P: ZabSystem>(world: &World<P>) -> Option<&'static KnownProblem> {
    let servers = || P::zab_config(world.config()).server_ids().filter_map(|id| P::zab_server(world.node(id)?));
    let has_echo = |one: &Server<P::Machine>| {
        servers().any(|other| one.me != other.me && always_answers(one, other) && always_answers(other, one))
    };
    let is_rejected = |server: &Server<P::Machine>| match &server.phase {
        Phase::Leading(leader) if leader.is_established() => {
            servers().any(|other| other.journal.accepted_epoch() > leader.epoch)
        }
        _ => false,
    };

    if servers().any(is_rejected) { Some(EPOCH_AHEAD) } else { servers().any(has_echo).then_some(NOTIFICATION_FLOOD) }
}

/// Whether ZooKeeper's `receiver` would reply to every notification from `sender`.
fn always_answers<M: Machine>(receiver: &Server<M>, sender: &Server<M>) -> bool {
    let is_looking = |server: &Server<M>| matches!(server.phase, Phase::Looking(_));
    let is_behind = is_looking(sender) && (!is_looking(receiver) || sender.round < receiver.round);
    is_behind || !receiver.journal.quorum_configs().is_voter(sender.me)
}

/// Recognises that every candidate needs the vote of a server that has missed the reconfig which adds it, and is in a later round.
/// That server ignores votes of earlier rounds. It has no vote of its own, so the candidates ignore its notifications and
/// never reach its round (`validVoter(n.leader)` in `FastLeaderElection.lookForLeader`).
pub fn blocked_election<P: ZabSystem>(world: &World<P>) -> Option<&'static KnownProblem> {
    let server = |id: NodeId| P::zab_server(world.node(id)?);
    let has_vote =
        |server: &Server<P::Machine>| !matches!(&server.phase, Phase::Looking(looking) if looking.proposal.is_none());
    let can_win = |candidate: &Server<P::Machine>| {
        let ignores = |id| server(id).is_some_and(|other| !has_vote(other) && other.round > candidate.round);
        candidate.journal.quorum_configs().has_quorum(&|id| !ignores(id))
    };
    // A removed server can also have a vote, but the voters ignore its notifications.
    let is_candidate =
        |server: &&Server<P::Machine>| has_vote(server) && server.journal.quorum_configs().is_voter(server.me);
    let candidates = || P::zab_config(world.config()).server_ids().filter_map(server).filter(is_candidate);
    (candidates().next().is_some() && !candidates().any(can_win)).then_some(ELECTION_BLOCKED)
}
