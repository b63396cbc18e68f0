//! Elections: who is silent for too long asks for votes, and a majority decides. A vote goes to the first who asks in a term,
//! unless its log is older than one's own.

use litemap::LiteMap;
use sim::NodeId;

use super::ghost::Output;
use super::log::{Command, Place};
use super::machine::Machine;
use super::members::Outcome;
use super::message::Message;
use super::server::{Ctx, Phase, Server};
use super::{Timer, config};

/// What a candidate was answered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ballot {
    /// It only asks whether it could win.
    pub is_pre: bool,
    pub votes: LiteMap<NodeId, bool>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Campaign {
    Preliminary,
    Election,
    /// The leader has asked for it: nobody is disturbed.
    Transfer,
}

impl<M: Machine> Server<M> {
    pub fn on_silence(&mut self, ctx: &mut Ctx<'_, M>) {
        if !self.is_promotable() {
            // It goes on counting the silence, so that it still listens to whoever may be elected.
            ctx.set_timer(Timer::Election, self.patience);
            return;
        }
        self.wait(ctx);
        let campaign = if self.config.pre_vote { Campaign::Preliminary } else { Campaign::Election };
        self.try_to_win(campaign, ctx);
    }

    pub fn on_asked_to_take_over(&mut self, ctx: &mut Ctx<'_, M>) {
        if matches!(self.phase, Phase::Follower) {
            self.try_to_win(Campaign::Transfer, ctx);
        }
    }

    /// Whether this server may be elected: it has a vote, and all of its state.
    pub fn is_promotable(&self) -> bool {
        self.members.is_voter(self.me) && !self.is_installing()
    }

    fn try_to_win(&mut self, campaign: Campaign, ctx: &mut Ctx<'_, M>) {
        let is_change = |index| {
            let request = self.log.get(index).and_then(|entry| entry.request.as_ref());
            request.is_some_and(|request| matches!(request.command, Command::Change(_)))
        };
        if self.is_promotable() && !(self.applied + 1..=self.committed).any(is_change) {
            self.campaign(campaign, ctx);
        }
    }

    fn campaign(&mut self, campaign: Campaign, ctx: &mut Ctx<'_, M>) {
        let is_pre = campaign == Campaign::Preliminary;
        let term = self.term + 1;
        if is_pre {
            self.lead = None;
            ctx.note("{0} reaches its election timeout and starts a PreVote round", [self.me.into()]);
        } else {
            self.begin_anew(term, ctx);
            self.vote = Some(self.me);
            ctx.note("{0} starts an election for term {1}", [self.me.into(), term.into()]);
            ctx.mark(config::CAMPAIGNS);
        }
        self.phase = Phase::Candidate(Ballot { is_pre, votes: LiteMap::new() });
        if !is_pre {
            self.tell("BecomeCandidate");
        }
        let (last, is_transfer) = (self.log.last(), campaign == Campaign::Transfer);
        for id in self.members.electorate() {
            if id == self.me {
                self.promise(id, Message::VoteResp { term, is_pre, granted: true });
            } else {
                self.send(id, Message::Vote { term, last, is_pre, is_transfer });
            }
        }
    }

    /// A learner votes too: it may have become a voter and not know it.
    pub fn on_vote_asked(&mut self, from: NodeId, term: u32, last: Place, is_pre: bool, ctx: &mut Ctx<'_, M>) {
        let is_free = self.vote.is_none() && self.lead.is_none();
        let may = self.vote == Some(from) || is_free || (is_pre && term > self.term);
        let is_recent = last >= self.log.last() || self.config.flaws.vote_without_log_check;
        if !may || !is_recent {
            if may {
                ctx.note(
                    "{0} rejects the vote request from {1}: its own log is more up to date",
                    [self.me.into(), from.into()],
                );
            }
            self.promise(from, Message::VoteResp { term: self.term, is_pre, granted: false });
            return;
        }
        if !is_pre {
            self.wait(ctx);
            self.vote = Some(from);
            ctx.note("{0} votes for {1} in term {2}", [self.me.into(), from.into(), term.into()]);
        }
        self.promise(from, Message::VoteResp { term, is_pre, granted: true });
    }

    pub fn on_vote(&mut self, from: NodeId, is_pre: bool, granted: bool, ctx: &mut Ctx<'_, M>) {
        if from == self.me && !is_pre {
            ctx.output(Output::Votes { term: self.term, candidate: self.me });
        }
        let Phase::Candidate(ballot) = &mut self.phase else { return };
        if ballot.is_pre != is_pre {
            return;
        }
        ballot.votes.entry(from).or_insert(granted);
        match self.members.outcome(&|id| ballot.votes.get(&id).copied()) {
            Outcome::Won if is_pre => self.campaign(Campaign::Election, ctx),
            Outcome::Won => self.lead(ctx),
            Outcome::Lost => {
                ctx.note("{0} loses the election and becomes a follower", [self.me.into()]);
                self.become_follower(self.term, None, ctx);
            }
            Outcome::Open => {}
        }
    }
}
