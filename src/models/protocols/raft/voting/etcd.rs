//! The voting rules of etcd-io/raft.

use super::{Refusal, VoteRequest, VotingRules};

pub(super) const RULES: VotingRules = VotingRules {
    refusal,
    votes_for_learners: true,
    pre_votes_in_current_term: false,
    rejects_stale_requests: false,
    forgets_leader_on_timeout: false,
    steps_down_on_defeat: true,
};

/// With CheckQuorum, ignores a request within the minimum election timeout of hearing from the leader.
fn refusal(request: &VoteRequest) -> Option<Refusal> {
    let is_in_lease = request.check_quorum && request.voter_has_live_leader;
    (is_in_lease && request.has_higher_term && !request.is_transfer).then_some(Refusal::IgnoreForLeader)
}
