//! The stalls that the Raft libraries have too, and how to recognise them.

use sim::{KnownProblem, NodeId, World};

use super::embedding::{RaftSystem, leader, server, servers};
use super::server::Server;
use super::{Machine, Rules};

pub const ALL: &[&KnownProblem] = &[ELECTION_BLOCKED, MEMBER_IN_LATER_TERM];

/// See [`blocked_election`].
pub const ELECTION_BLOCKED: &KnownProblem = &KnownProblem {
    name: "election_blocked_by_membership_change",
    summary: "an unfinished membership change blocks the election",
    explanation: "The servers disagree about who the voters are. Every candidate needs a vote that it cannot get, \
        and only a leader could finish the change.",
};

/// `Step` in etcd-io/raft.
pub const MEMBER_IN_LATER_TERM: &KnownProblem = &KnownProblem {
    name: "member_kept_in_later_term",
    summary: "a member ignores the leader because its own term is later",
    explanation: "A server with an outdated configuration keeps raising that member's term. Without PreVote and \
        CheckQuorum, the member does not answer the leader, which never learns of the later term.",
};

/// Whether campaigns that leave out `sender` keep `receiver` in later terms, so that it ignores `sender`'s vote requests.
///
/// The campaigns are those of a server with an outdated configuration, which may be `receiver`. Without PreVote,
/// etcd-io/raft does not answer a request from an earlier term (`Step`), so `sender` never learns of the later ones.
/// Without CheckQuorum too, the same holds for a leader's heartbeats and appends.
pub(crate) fn is_kept_in_later_terms<P: RaftSystem>(
    world: &World<P>,
    receiver: &Server<P::Machine>,
    sender: &Server<P::Machine>,
) -> bool {
    let asks_for_vote =
        |from: &Server<P::Machine>, to: NodeId| from.members.is_voter(from.me) && from.members.is_voter(to);
    sender.config.rules == Rules::Etcd
        && !sender.config.pre_vote
        && receiver.term > sender.term
        && !asks_for_vote(receiver, sender.me)
        && servers(world).any(|rival| asks_for_vote(rival, receiver.me) && !asks_for_vote(rival, sender.me))
}

/// Recognises an unfinished membership change that keeps every voter from winning an election. A voter needs
/// the vote of a server that refuses it for one of three reasons:
///
/// - The server has a more up-to-date log, and is no longer a voter. The dissertation lets it campaign (§4.2.2);
///   etcd-io/raft (`promotable`) and hashicorp/raft (`runFollower`) do not.
/// - The server has only part of the log, and the candidate is not a voter in its configuration (`requestVote`).
/// - The server is kept in later terms (`is_kept_in_later_terms`).
pub fn blocked_election<P: RaftSystem>(world: &World<P>) -> Option<&'static KnownProblem> {
    let voters = || servers(world).filter(|server| server.members.is_voter(server.me));
    let is_ahead = |other: &Server<P::Machine>, voter: &Server<P::Machine>| other.log.last() > voter.log.last();
    let withholds_vote = |other: &Server<P::Machine>, voter: &Server<P::Machine>| {
        rejects_by_membership(other, voter) || is_kept_in_later_terms(world, other, voter)
    };
    let can_win = |voter: &Server<P::Machine>| {
        let grants =
            |id| server(world, id).is_some_and(|other| !is_ahead(other, voter) && !withholds_vote(other, voter));
        voter.members.has_quorum(&grants)
    };
    let blocks = |other: &Server<P::Machine>| {
        voters().filter(|voter| voter.members.is_voter(other.me)).any(|voter| {
            if is_ahead(other, voter) { !other.members.is_voter(other.me) } else { withholds_vote(other, voter) }
        })
    };

    (leader(world).is_none() && !voters().any(can_win) && servers(world).any(blocks)).then_some(ELECTION_BLOCKED)
}

/// Whether the library's rule makes `voter` reject a candidate for its place in the configuration: hashicorp/raft's
/// `requestVote`, or SOFAJRaft's `handlePreVoteRequest`. A server without a log has no configuration.
fn rejects_by_membership<M: Machine>(voter: &Server<M>, candidate: &Server<M>) -> bool {
    let has_configuration = voter.log.last_index() > 0;
    match voter.config.rules {
        Rules::Etcd => false,
        Rules::Hashicorp => has_configuration && !voter.members.is_voter(candidate.me),
        Rules::Jraft => has_configuration && candidate.config.pre_vote && !voter.members.contains(candidate.me),
    }
}
