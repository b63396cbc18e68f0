//! The points at which the three libraries' elections differ. `election` has the algorithm that they share.
//!
//! These rules affect only liveness: none lets a server vote twice in a term, or for a less up-to-date log.

mod etcd;
mod hashicorp;
mod jraft;

use sim::NodeId;

use super::Rules;
use super::machine::Machine;
use super::message::Message;
use super::server::{Ctx, Server};

/// One library's rules for voting.
pub(crate) struct VotingRules {
    /// Decides whether a vote request is refused before its term is adopted.
    refusal: fn(&VoteRequest) -> Option<Refusal>,
    /// A candidate can get the vote of a server that still knows it as a learner.
    pub votes_for_learners: bool,
    /// A PreVote for the voter's current term can be granted even if the voter has voted in that term.
    pub pre_votes_in_current_term: bool,
    /// A vote request with a stale term is rejected, not dropped. A stale PreVote is always rejected.
    pub rejects_stale_requests: bool,
    /// The election timeout clears the known leader, even on a server that cannot campaign.
    pub forgets_leader_on_timeout: bool,
    /// A candidate that has lost becomes a follower, instead of waiting for its election timeout.
    pub steps_down_on_defeat: bool,
}

/// A vote request, as its receiver sees it.
struct VoteRequest {
    is_pre: bool,
    /// The leader asked the candidate to campaign.
    is_transfer: bool,
    has_higher_term: bool,
    /// The voter knows the configuration, and the candidate is not in it.
    is_from_non_member: bool,
    /// The voter knows a leader other than the candidate, however long ago it heard from it.
    voter_has_other_leader: bool,
    /// See [`Server::has_live_leader`].
    voter_has_live_leader: bool,
    check_quorum: bool,
}

enum Refusal {
    RejectNonMember,
    RejectForLeader,
    IgnoreForLeader,
}

impl<M: Machine> Server<M> {
    pub(crate) fn voting_rules(&self) -> &'static VotingRules {
        match self.config.rules {
            Rules::Etcd => &etcd::RULES,
            Rules::Hashicorp => &hashicorp::RULES,
            Rules::Jraft => &jraft::RULES,
        }
    }

    /// Turns down a vote request without adopting its term, and returns whether it did. This keeps a removed or
    /// partitioned server from deposing a working leader (dissertation, §4.2.3).
    pub(crate) fn maybe_refuse_candidate(&mut self, from: NodeId, body: &Message<M>, ctx: &mut Ctx<'_, M>) -> bool {
        let Message::Vote { term, is_pre, is_transfer, .. } = *body else { return false };
        let request = VoteRequest {
            is_pre,
            is_transfer,
            has_higher_term: term > self.term,
            // A server with an empty log does not know the configuration yet.
            is_from_non_member: !self.members.contains(from) && self.log.last_index() > 0,
            voter_has_other_leader: self.lead.is_some_and(|leader| leader != from),
            voter_has_live_leader: self.has_live_leader(ctx.monotonic()),
            check_quorum: self.config.check_quorum,
        };
        let Some(refusal) = (self.voting_rules().refusal)(&request) else { return false };

        let args = [self.me.into(), from.into()];
        match refusal {
            Refusal::RejectNonMember => {
                ctx.note("{0} rejects the vote request from {1}, which is not in its configuration", args);
                self.reject_vote(from, is_pre);
            }
            Refusal::RejectForLeader => {
                ctx.note("{0} rejects the vote request from {1}: it still has a leader", args);
                self.reject_vote(from, is_pre);
            }
            Refusal::IgnoreForLeader => {
                ctx.note("{0} ignores the vote request from {1}: its leader is still active", args);
            }
        }
        true
    }
}
