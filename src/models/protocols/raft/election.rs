//! Leader election (§5.2), the election restriction (§5.4.1) and PreVote (dissertation, §9.6).
//!
//! The rules that differ between libraries are in `voting`.

use litemap::LiteMap;
use sim::NodeId;

use super::config;
use super::ghost::Output;
use super::log::{Command, EntryId};
use super::machine::Machine;
use super::members::VoteResult;
use super::message::Message;
use super::server::{Ctx, Server, ServerState};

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
        if self.voting_rules().forgets_leader_on_timeout {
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

        // A PreVote round changes neither term nor vote, so a server that cannot win disrupts nobody.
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

        // The candidate's own vote, like any other, counts only once it is on disk.
        let last = self.log.last();
        let is_transfer = campaign == CampaignType::Transfer;
        for id in self.members.all_voters() {
            if id == self.me {
                self.send_after_sync(id, Message::VoteResp { term, is_pre, granted: true });
            } else {
                self.send(id, Message::Vote { term, last, is_pre, is_transfer });
            }
        }
    }

    /// RequestVote (Figure 2). A learner votes too: it may have been promoted without knowing it.
    pub(crate) fn on_vote(&mut self, from: NodeId, term: u32, last: EntryId, is_pre: bool, ctx: &mut Ctx<'_, M>) {
        if !self.can_vote_for(from, term, is_pre) {
            return self.reject_vote(from, is_pre);
        }

        // Every majority includes a server with each committed entry, so this check gives the winner all of them.
        let is_up_to_date = last >= self.log.last() || self.config.bugs.vote_without_log_check;
        if !is_up_to_date {
            let args = [self.me.into(), from.into()];
            ctx.note("{0} rejects the vote request from {1}: its own log is more up to date", args);
            return self.reject_vote(from, is_pre);
        }

        if !is_pre {
            self.reset_election_timer(ctx);
            self.vote = Some(from);
            ctx.note("{0} votes for {1} in term {2}", [self.me.into(), from.into(), term.into()]);
        }

        // Reply only after the sync: a vote forgotten in a crash could be cast again, for another candidate.
        self.send_after_sync(from, Message::VoteResp { term, is_pre, granted: true });
    }

    fn can_vote_for(&self, candidate: NodeId, term: u32, is_pre: bool) -> bool {
        let rules = self.voting_rules();
        if !rules.votes_for_learners && self.members.learners.contains(&candidate) {
            return false;
        }

        // A PreVote is not binding, so several candidates can get one.
        if is_pre && (term > self.term || rules.pre_votes_in_current_term) {
            return true;
        }

        // One vote per term: any two majorities overlap, so a term has at most one leader.
        match self.vote {
            Some(vote) => vote == candidate,
            None => self.lead.is_none(),
        }
    }

    /// The response has this server's term, so that a stale candidate learns it.
    pub(crate) fn reject_vote(&mut self, candidate: NodeId, is_pre: bool) {
        self.send_after_sync(candidate, Message::VoteResp { term: self.term, is_pre, granted: false });
    }

    pub(crate) fn on_vote_resp(&mut self, from: NodeId, is_pre: bool, granted: bool, ctx: &mut Ctx<'_, M>) {
        if from == self.me && !is_pre {
            ctx.output(Output::VotedForSelf { term: self.term, candidate: self.me });
        }

        // A late response to the PreVote round must not count as a vote.
        let ServerState::Candidate(tracker) = &mut self.state else { return };
        if tracker.is_pre != is_pre {
            return;
        }

        tracker.votes.entry(from).or_insert(granted);
        match self.members.vote_result(&|id| tracker.votes.get(&id).copied()) {
            VoteResult::Won if is_pre => self.campaign(CampaignType::Election, ctx),
            VoteResult::Won => self.become_leader(ctx),
            VoteResult::Lost if self.voting_rules().steps_down_on_defeat => {
                ctx.note("{0} loses the election and becomes a follower", [self.me.into()]);
                self.become_follower(self.term, None, ctx);
            }
            VoteResult::Lost | VoteResult::Pending => {}
        }
    }
}
