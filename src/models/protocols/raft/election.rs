//! Leader election (§5.2), the election restriction (§5.4.1) and PreVote (dissertation, §9.6).

use litemap::LiteMap;
use sim::NodeId;

use super::ghost::Output;
use super::log::{Command, EntryId};
use super::machine::Machine;
use super::members::VoteResult;
use super::message::Message;
use super::server::{Ctx, Server, ServerState};
use super::{Rules, config};

/// The responses that a candidate has received.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct VoteTracker {
    /// This is a PreVote round.
    pub is_pre: bool,
    pub votes: LiteMap<NodeId, bool>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum CampaignType {
    PreElection,
    Election,
    /// Requested by the leader, so voters do not protect the current leader against it.
    Transfer,
}

impl<M: Machine> Server<M> {
    pub(crate) fn on_election_timeout(&mut self, ctx: &mut Ctx<'_, M>) {
        self.rearm_election_timer(ctx);
        if self.config.rules != Rules::Etcd {
            self.lead = None;
        }
        self.hup(if self.config.pre_vote { CampaignType::PreElection } else { CampaignType::Election }, ctx);
    }

    pub(crate) fn on_timeout_now(&mut self, ctx: &mut Ctx<'_, M>) {
        if matches!(self.state, ServerState::Follower) {
            self.hup(CampaignType::Transfer, ctx);
        }
    }

    /// Whether this server may become leader: it knows that it is a voter, and is not installing a snapshot.
    pub fn is_promotable(&self) -> bool {
        self.has_configuration() && self.members.is_voter(self.me) && !self.is_installing()
    }

    /// Whether the server has been bootstrapped, or has learned the configuration from a leader.
    pub fn has_configuration(&self) -> bool {
        !self.needs_bootstrap || self.log.last_index() > 0
    }

    /// Campaigns, unless a committed membership change is still to be applied (`raft.hup`).
    fn hup(&mut self, campaign: CampaignType, ctx: &mut Ctx<'_, M>) {
        let is_change = |index| {
            let request = self.log.get(index).and_then(|entry| entry.request.as_ref());
            request.is_some_and(|request| matches!(request.command, Command::Change(_)))
        };
        if self.is_promotable() && !(self.applied + 1..=self.committed).any(is_change) {
            self.campaign(campaign, ctx);
        }
    }

    fn campaign(&mut self, campaign: CampaignType, ctx: &mut Ctx<'_, M>) {
        let is_pre = campaign == CampaignType::PreElection;
        let term = self.term + 1;
        if is_pre {
            self.lead = None;
            ctx.note("{0} reaches its election timeout and starts a PreVote round", [self.me.into()]);
        } else {
            self.reset(term, ctx);
            self.vote = Some(self.me);
            ctx.note("{0} starts an election for term {1}", [self.me.into(), term.into()]);
            ctx.mark(config::CAMPAIGNS);
        }
        self.state = ServerState::Candidate(VoteTracker { is_pre, votes: LiteMap::new() });
        if !is_pre {
            self.trace_state("BecomeCandidate");
        }
        let (last, is_transfer) = (self.log.last(), campaign == CampaignType::Transfer);
        for id in self.members.all_voters() {
            if id == self.me {
                self.send_after_sync(id, Message::VoteResp { term, is_pre, granted: true });
            } else {
                self.send(id, Message::Vote { term, last, is_pre, is_transfer });
            }
        }
    }

    /// Turns down a vote request without adopting its term, and returns whether it did (dissertation, §4.2.3).
    ///
    /// - etcd ignores it within the minimum election timeout of hearing from the leader, if CheckQuorum is on.
    /// - hashicorp/raft rejects it for as long as it names a leader, which is until its own timer expires
    ///   (`requestVote`, `requestPreVote`). So a majority must have timed out before a candidate can win.
    /// - SOFAJRaft rejects only a PreVote, within the minimum election timeout (`handlePreVoteRequest`).
    pub(crate) fn maybe_refuse_candidate(&mut self, from: NodeId, body: &Message<M>, ctx: &mut Ctx<'_, M>) -> bool {
        let Message::Vote { term, is_pre, is_transfer, .. } = *body else { return false };
        let has_live_leader = self.has_live_leader(ctx.monotonic());
        let has_leader = match self.config.rules {
            Rules::Etcd => has_live_leader && self.config.check_quorum && term > self.term,
            Rules::Hashicorp => self.lead.is_some_and(|leader| leader != from),
            Rules::Jraft => is_pre && has_live_leader,
        };
        let args = [self.me.into(), from.into()];
        if self.refuses_as_non_member(from, is_pre) {
            ctx.note("{0} rejects the vote request from {1}, which is not in its configuration", args);
        } else if !has_leader || is_transfer {
            return false;
        } else if self.config.rules == Rules::Etcd {
            ctx.note("{0} ignores the vote request from {1}: its leader is still active", args);
            return true;
        } else {
            ctx.note("{0} rejects the vote request from {1}: it still has a leader", args);
        }
        self.send_after_sync(from, Message::VoteResp { term: self.term, is_pre, granted: false });
        true
    }

    /// hashicorp/raft refuses a candidate that is not in its configuration, and SOFAJRaft refuses its PreVote. A server
    /// with an empty log does not know the configuration yet.
    pub(crate) fn refuses_as_non_member(&self, candidate: NodeId, is_pre: bool) -> bool {
        let checks_membership = self.config.rules == Rules::Hashicorp || (self.config.rules == Rules::Jraft && is_pre);
        checks_membership && !self.members.contains(candidate) && self.log.last_index() > 0
    }

    /// hashicorp/raft refuses a candidate that is a non-voter in its configuration.
    pub(crate) fn refuses_as_non_voter(&self, candidate: NodeId) -> bool {
        self.config.rules == Rules::Hashicorp && self.members.learners.contains(&candidate)
    }

    /// RequestVote (Figure 2). A learner votes too: it may have been promoted without knowing it.
    pub(crate) fn on_vote(&mut self, from: NodeId, term: u32, last: EntryId, is_pre: bool, ctx: &mut Ctx<'_, M>) {
        let rules = self.config.rules;
        let has_not_voted = self.vote.is_none() && self.lead.is_none();
        let is_non_voter = self.refuses_as_non_voter(from);
        let can_pre_vote = is_pre && (term > self.term || rules != Rules::Etcd);
        let can_vote = (self.vote == Some(from) || has_not_voted || can_pre_vote) && !is_non_voter;
        let is_up_to_date = last >= self.log.last() || self.config.bugs.vote_without_log_check;
        if !can_vote || !is_up_to_date {
            if can_vote {
                ctx.note(
                    "{0} rejects the vote request from {1}: its own log is more up to date",
                    [self.me.into(), from.into()],
                );
            }
            self.send_after_sync(from, Message::VoteResp { term: self.term, is_pre, granted: false });
            return;
        }
        if !is_pre {
            self.reset_election_timer(ctx);
            self.vote = Some(from);
            ctx.note("{0} votes for {1} in term {2}", [self.me.into(), from.into(), term.into()]);
        }
        self.send_after_sync(from, Message::VoteResp { term, is_pre, granted: true });
    }

    pub(crate) fn on_vote_resp(&mut self, from: NodeId, is_pre: bool, granted: bool, ctx: &mut Ctx<'_, M>) {
        if from == self.me && !is_pre {
            ctx.output(Output::VotedForSelf { term: self.term, candidate: self.me });
        }
        let ServerState::Candidate(tracker) = &mut self.state else { return };
        if tracker.is_pre != is_pre {
            return;
        }
        tracker.votes.entry(from).or_insert(granted);
        match self.members.vote_result(&|id| tracker.votes.get(&id).copied()) {
            VoteResult::Won if is_pre => self.campaign(CampaignType::Election, ctx),
            VoteResult::Won => self.become_leader(ctx),
            // Under the other rules a rejected candidate waits for its timer.
            VoteResult::Lost if self.config.rules == Rules::Etcd => {
                ctx.note("{0} loses the election and becomes a follower", [self.me.into()]);
                self.become_follower(self.term, None, ctx);
            }
            VoteResult::Lost | VoteResult::Pending => {}
        }
    }
}
