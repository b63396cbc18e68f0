//! FastLeaderElection. A looking server broadcasts its vote, adopts any better vote that it receives, and decides when a quorum
//! agrees and no better vote arrives within `finalizeWait`.

use std::sync::Arc;

use litemap::LiteMap;
use sim::{NodeId, Span};

use super::Timer;
use super::config;
use super::ghost::Output;
use super::machine::Machine;
use super::members::Members;
use super::message::{ELECTION, Message};
use super::server::{Ctx, Phase, Server};
use super::zxid::Zxid;

/// A candidate, and how recent its history is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Vote {
    pub leader: NodeId,
    pub zxid: Zxid,
    /// The candidate's `currentEpoch`, not the election round.
    pub epoch: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum State {
    Looking,
    Following,
    Leading,
    Observing,
}

/// A server's vote and active configuration. A looking server that cannot be elected starts without a vote.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Notification {
    pub state: State,
    pub vote: Option<Vote>,
    pub round: u64,
    pub members: Arc<Members>,
}

/// A received vote, with its sender's round and state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ballot {
    pub vote: Vote,
    pub round: u64,
    pub state: State,
}

/// Orders votes by epoch, then zxid, then server id (`FastLeaderElection.totalOrderPredicate`).
pub fn beats(new: Vote, old: Vote) -> bool {
    (new.epoch, new.zxid, new.leader) > (old.epoch, old.zxid, old.leader)
}

/// Whether two votes are equal. Between servers that have left the election, only the leader and the epoch are compared
/// (`Vote.equals`).
pub fn agree(one: &Ballot, other: &Ballot) -> bool {
    if one.state == State::Looking || other.state == State::Looking {
        one.vote == other.vote && one.round == other.round
    } else {
        one.vote.leader == other.vote.leader && one.vote.epoch == other.vote.epoch
    }
}

/// Whether the leader itself reports LEADING. A server accepts itself as leader only in its own round
/// (`FastLeaderElection.checkLeader`).
pub fn is_confirmed(ballots: &LiteMap<NodeId, Ballot>, leader: NodeId, me: NodeId, rounds_equal: bool) -> bool {
    if leader == me {
        return rounds_equal;
    }
    ballots.get(&leader).is_some_and(|ballot| ballot.state == State::Leading)
}

/// The state of a server in an election.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Looking {
    /// False until the writes of the previous role are durable. Notifications are buffered until then.
    pub is_started: bool,
    /// The leader designated by a reconfig. If there is one, no election is held.
    pub successor: Option<NodeId>,
    early: LiteMap<NodeId, Notification>,
    pub proposal: Option<Vote>,
    /// Votes of this round.
    pub received: LiteMap<NodeId, Ballot>,
    /// Votes of servers that are following or leading (`outofelection`).
    pub settled: LiteMap<NodeId, Ballot>,
    /// A quorum agrees, and the server is waiting for `finalizeWait`.
    pub is_finalizing: bool,
    pause: Span,
}

impl Looking {
    pub fn under(successor: Option<NodeId>) -> Looking {
        Looking { successor, ..Looking::default() }
    }
}

impl<M: Machine> Server<M> {
    pub fn looking(&mut self) -> Option<&mut Looking> {
        match &mut self.phase {
            Phase::Looking(looking) => Some(looking),
            _ => None,
        }
    }

    /// The vote for itself with which a voter starts a round.
    fn initial_vote(&self) -> Option<Vote> {
        let vote = Vote { leader: self.me, zxid: self.processed, epoch: self.journal.current() };
        self.is_voter().then_some(vote)
    }

    pub fn begin_election(&mut self, ctx: &mut Ctx<'_, M>) {
        self.round += 1;
        let proposal = self.initial_vote();
        let pause = self.config.notification_min;
        let Some(looking) = self.looking() else { return };
        let early = std::mem::take(&mut looking.early);
        *looking = Looking { is_started: true, pause, ..Looking::default() };
        let template = if proposal.is_some() && !self.config.oracle {
            "{0} starts a leader election (round {1}) and votes for itself; its last zxid is {2}"
        } else {
            "{0} looks for a leader (round {1}); its last zxid is {2}"
        };
        ctx.note(template, [self.me.into(), self.round.into(), self.processed.to_string().into()]);
        if self.config.oracle {
            self.ask_oracle(ctx);
            return;
        }
        self.propose_vote(proposal, ctx);
        ctx.set_timer(Timer::Notify, pause);
        self.count_votes(ctx);
        for (from, note) in early {
            self.on_notification(from, note, ctx);
        }
    }

    fn propose_vote(&mut self, vote: Option<Vote>, ctx: &mut Ctx<'_, M>) {
        let (me, round, is_voter) = (self.me, self.round, self.journal.electorate().is_voter(self.me));
        let Some(looking) = self.looking() else { return };
        looking.proposal = vote;
        if let Some(vote) = vote.filter(|_| is_voter) {
            looking.received.insert(me, Ballot { vote, round, state: State::Looking });
        }
        self.send_notifications(ctx);
    }

    fn own_notification(&self) -> Notification {
        let (vote, round) = match &self.phase {
            Phase::Looking(looking) if looking.is_started => (looking.proposal, self.round),
            Phase::Looking(_) => (self.initial_vote(), self.round),
            _ => (Some(self.vote), self.vote_round),
        };
        let members = Arc::clone(&self.journal.electorate().current);
        Notification { state: self.phase.state(), vote, round, members }
    }

    fn send_notifications(&mut self, ctx: &mut Ctx<'_, M>) {
        let note = self.own_notification();
        let me = self.me;
        for peer in self.journal.electorate().voters().into_iter().filter(|peer| *peer != me) {
            self.send_notification(peer, note.clone(), ctx);
        }
    }

    /// Sends a notification, connecting first if necessary. Only the latest one is kept while connecting.
    fn send_notification(&mut self, peer: NodeId, note: Notification, ctx: &mut Ctx<'_, M>) {
        if self.linked.contains(&peer) {
            ctx.send(peer, Message::Notification(note));
        } else {
            self.unsent.insert(peer, note);
            ctx.connect(peer, ELECTION);
        }
    }

    pub fn on_election_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        self.linked.insert(peer);
        if let Some(time) = self.config.keep_alive {
            // `QuorumCnxManager.setSockOpts`. Election connections have no read timeout.
            ctx.keep_alive(peer, ELECTION, time);
        }
        let unsent = self.unsent.remove(&peer);
        let looks = matches!(&self.phase, Phase::Looking(looking) if looking.is_started);
        if looks && (self.journal.electorate().is_voter(peer) || unsent.is_some()) {
            ctx.send(peer, Message::Notification(self.own_notification()));
        } else if let Some(note) = unsent.filter(|note| note.state != State::Looking) {
            ctx.send(peer, Message::Notification(note));
        }
    }

    pub fn on_notification(&mut self, from: NodeId, note: Notification, ctx: &mut Ctx<'_, M>) {
        let looks = matches!(&self.phase, Phase::Looking(looking) if looking.is_started);
        if looks && self.activate(&note.members, ctx) {
            self.begin_election(ctx);
            return;
        }
        if !self.journal.electorate().is_voter(from) {
            // A non-voter gets a reply, but its vote is ignored.
            let answer = self.own_notification();
            self.send_notification(from, answer, ctx);
            return;
        }
        let round = self.round;
        match &mut self.phase {
            Phase::Looking(looking) if !looking.is_started => {
                looking.early.insert(from, note);
            }
            Phase::Looking(_) => {
                if note.state == State::Looking && note.round < round {
                    let answer = self.own_notification();
                    self.send_notification(from, answer, ctx);
                }
                self.process_notification(from, note, ctx);
            }
            _ if note.state == State::Looking => {
                let answer = self.own_notification();
                self.send_notification(from, answer, ctx);
            }
            _ => {}
        }
    }

    fn process_notification(&mut self, from: NodeId, note: Notification, ctx: &mut Ctx<'_, M>) {
        let electorate = self.journal.electorate();
        let Some(vote) = note.vote.filter(|vote| electorate.is_voter(vote.leader)) else { return };
        let is_weightless = electorate.current.weight(vote.leader) == 0;
        let by_id = self.config.flaws.vote_by_id;
        let wait = self.config.finalize_wait;
        let better = |new: Vote, old: Option<Vote>| match old {
            _ if is_weightless => false,
            None => true,
            Some(old) if by_id => new.leader > old.leader,
            Some(old) => beats(new, old),
        };
        let Some(looking) = self.looking() else { return };
        if looking.is_finalizing {
            if !better(vote, looking.proposal) {
                // As in ZooKeeper, every notification restarts `finalizeWait`.
                ctx.set_timer(Timer::Finalize, wait);
                return;
            }
            looking.is_finalizing = false;
            ctx.cancel_timer(Timer::Finalize);
            ctx.set_timer(Timer::Notify, looking.pause);
        }
        let ballot = Ballot { vote, round: note.round, state: note.state };
        match note.state {
            State::Looking => self.process_looking_vote(from, ballot, better, ctx),
            State::Following | State::Leading => self.process_settled_vote(from, ballot, ctx),
            State::Observing => {}
        }
    }

    fn process_looking_vote(
        &mut self,
        from: NodeId,
        ballot: Ballot,
        better: impl Fn(Vote, Option<Vote>) -> bool,
        ctx: &mut Ctx<'_, M>,
    ) {
        let round = self.round;
        let initial = self.initial_vote();
        let Some(looking) = self.looking() else { return };
        if ballot.round < round {
            return;
        }
        if ballot.round > round {
            looking.received.clear();
            self.round = ballot.round;
            // In a new round, compare with this server's own history and not with its earlier proposal.
            let vote = if better(ballot.vote, initial) { Some(ballot.vote) } else { initial };
            self.propose_vote(vote, ctx);
        } else if better(ballot.vote, looking.proposal) {
            let history = |vote: Vote| (vote.epoch, vote.zxid);
            let template = if looking.proposal.is_some_and(|own| history(own) >= history(ballot.vote)) {
                "{0} switches its vote to {1} after hearing from {2}: the higher server id wins"
            } else {
                "{0} switches its vote to {1} after hearing from {2}: the more recent epoch or zxid wins"
            };
            ctx.note(template, [self.me.into(), ballot.vote.leader.into(), from.into()]);
            self.propose_vote(Some(ballot.vote), ctx);
        }
        if let Some(looking) = self.looking() {
            looking.received.insert(from, ballot);
        }
        self.count_votes(ctx);
    }

    fn count_votes(&mut self, ctx: &mut Ctx<'_, M>) {
        let (me, config, round) = (self.me, self.config, self.round);
        let electorate = self.journal.electorate().clone();
        let Some(looking) = self.looking() else { return };
        let Some(vote) = looking.proposal else { return };
        let mine = Ballot { vote, round, state: State::Looking };
        let agrees = |id| looking.received.get(&id).is_some_and(|ballot| agree(ballot, &mine));
        if looking.is_finalizing || !electorate.has_quorum(&agrees) {
            return;
        }
        let voters = electorate.voters();
        let count = voters.iter().filter(|id| agrees(**id)).count();
        looking.is_finalizing = true;
        ctx.cancel_timer(Timer::Notify);
        ctx.set_timer(Timer::Finalize, config.finalize_wait);
        ctx.note(
            "{0} counts {1} of {2} votes for {3}, a quorum, and waits briefly in case a better vote arrives",
            [me.into(), (count as u64).into(), (voters.len() as u64).into(), vote.leader.into()],
        );
    }

    /// Handles a vote from a following or leading server, and joins its leader if a quorum already has.
    fn process_settled_vote(&mut self, from: NodeId, ballot: Ballot, ctx: &mut Ctx<'_, M>) {
        let (me, round, members) = (self.me, self.round, Arc::clone(&self.journal.electorate().current));
        let Some(looking) = self.looking() else { return };
        let joins = |ballots: &LiteMap<NodeId, Ballot>| {
            let agrees = |id| ballots.get(&id).is_some_and(|other| agree(other, &ballot));
            members.has_quorum(&agrees) && is_confirmed(ballots, ballot.vote.leader, me, ballot.round == round)
        };
        let mut decided = false;
        if ballot.round == round {
            looking.received.insert(from, ballot);
            decided = joins(&looking.received);
        }
        looking.settled.insert(from, ballot);
        if decided || joins(&looking.settled) {
            self.round = ballot.round;
            ctx.note(
                "{0} learns that a quorum already follows {1}, and joins it",
                [self.me.into(), ballot.vote.leader.into()],
            );
            self.decide(ballot.vote, ctx);
        }
    }

    pub fn on_finalize(&mut self, ctx: &mut Ctx<'_, M>) {
        let vote = self.looking().filter(|looking| looking.is_finalizing).and_then(|looking| looking.proposal);
        if let Some(vote) = vote {
            let own = self.initial_vote();
            ctx.output(Output::Elected { vote, own });
            self.decide(vote, ctx);
        }
    }

    pub fn on_notify(&mut self, ctx: &mut Ctx<'_, M>) {
        let longest = self.config.notification_max;
        let Some(looking) = self.looking().filter(|looking| looking.is_started) else { return };
        looking.pause = looking.pause.times(2).min(longest);
        ctx.set_timer(Timer::Notify, looking.pause);
        self.send_notifications(ctx);
    }

    /// Sets one timer per candidate, so that the model checker can elect any of them. In a normal run the candidates take turns
    /// by round, starting with the highest id.
    fn ask_oracle(&self, ctx: &mut Ctx<'_, M>) {
        let members = &self.journal.electorate().current;
        let voters = members.voters.len() as u64;
        for (place, leader) in (0..).zip(members.voters.keys()).filter(|(_, id)| members.weight(**id) > 0) {
            let turn = (voters - 1 - place + self.round - 1) % voters;
            ctx.set_timer(Timer::Elect(*leader), self.config.finalize_wait.times(1 + turn));
        }
    }

    pub fn on_oracle(&mut self, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        for other in self.journal.electorate().current.voters.keys().copied().filter(|other| *other != leader) {
            ctx.cancel_timer(Timer::Elect(other));
        }
        let epoch = self.journal.current();
        self.decide(Vote { leader, zxid: Zxid::NONE, epoch }, ctx);
    }

    fn decide(&mut self, vote: Vote, ctx: &mut Ctx<'_, M>) {
        ctx.cancel_timer(Timer::Notify);
        ctx.cancel_timer(Timer::Finalize);
        self.vote = vote;
        self.vote_round = self.round;
        if vote.leader == self.me {
            ctx.mark(config::ELECTED);
            ctx.note("{0} wins the election and waits for its followers to connect", [self.me.into()]);
            self.lead(ctx);
        } else {
            self.follow(vote.leader, ctx);
        }
    }
}
