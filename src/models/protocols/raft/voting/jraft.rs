//! The voting rules of SOFAJRaft.

use super::{Refusal, VoteRequest, VotingRules};

pub(super) const RULES: VotingRules = VotingRules {
    refusal,
    votes_for_learners: true,
    pre_votes_in_current_term: true,
    rejects_stale_requests: true,
    forgets_leader_on_timeout: true,
    steps_down_on_defeat: false,
};

/// Rejects only a PreVote: from a non-member, or within the minimum election timeout of hearing from the leader
/// (`handlePreVoteRequest`).
fn refusal(request: &VoteRequest) -> Option<Refusal> {
    if !request.is_pre {
        return None;
    }
    if request.is_from_non_member {
        return Some(Refusal::RejectNonMember);
    }

    (request.voter_has_live_leader && !request.is_transfer).then_some(Refusal::RejectForLeader)
}
