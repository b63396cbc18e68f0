//! The voting rules of hashicorp/raft.

use super::{Refusal, VoteRequest, VotingRules};

pub(super) const RULES: VotingRules = VotingRules {
    refusal,
    votes_for_learners: false,
    pre_votes_in_current_term: true,
    rejects_stale_requests: true,
    forgets_leader_on_timeout: true,
    steps_down_on_defeat: false,
};

/// Rejects a non-member, and any candidate while the voter knows another leader (`requestVote`, `requestPreVote`).
fn refusal(request: &VoteRequest) -> Option<Refusal> {
    if request.is_from_non_member {
        return Some(Refusal::RejectNonMember);
    }

    // A voter keeps its leader until its own timer expires, so a majority must time out before a candidate can win.
    (request.voter_has_other_leader && !request.is_transfer).then_some(Refusal::RejectForLeader)
}
