//! FastLeaderElection. A looking server broadcasts its vote, adopts any better vote that it receives, and decides when
//! a quorum agrees and no better vote arrives within `finalizeWait`.

use std::sync::Arc;

use litemap::LiteMap;
use sim::{NodeId, Span};

use super::Timer;
use super::config;
use super::ghost::Output;
use super::machine::Machine;
use super::members::Members;
use super::message::{ELECTION_CHANNEL, Message};
use super::server::{Ctx, Phase, Server};
use super::zxid::Zxid;

/// The time to process a notification whose reply will be answered in turn. CPU time is otherwise not modelled, but here
/// nothing else limits the rate. ZooKeeper 3.8.0 made about 4,000 such round trips in 30 s.
const ECHO_DELAY: Span = Span(6_500);

/// A candidate, and how recent its history is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Vote {
    pub leader: NodeId,
    pub zxid: Zxid,
    /// The candidate's `currentEpoch`, not the election round.
    pub epoch: u32,
}

/// `QuorumPeer.ServerState`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum ServerState {
    Looking,
    Following,
    Leading,
    Observing,
}

/// A server's vote and active configuration. A looking server that cannot be elected starts without a vote.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Notification {
    pub state: ServerState,
    pub vote: Option<Vote>,
    pub round: u64,
    pub members: Arc<Members>,
}

/// A received vote, with its sender's round and state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ballot {
    pub vote: Vote,
    pub round: u64,
    pub state: ServerState,
}

/// Orders votes by epoch, then zxid, then server id (`FastLeaderElection.totalOrderPredicate`).
pub fn total_order_predicate(new: Vote, old: Vote) -> bool {
    (new.epoch, new.zxid, new.leader) > (old.epoch, old.zxid, old.leader)
}

/// Whether two votes are equal. Between servers that have left the election, only the leader and the epoch are compared
/// (`Vote.equals`).
pub fn votes_agree(one: &Ballot, other: &Ballot) -> bool {
    if one.state == ServerState::Looking || other.state == ServerState::Looking {
        one.vote == other.vote && one.round == other.round
    } else {
        one.vote.leader == other.vote.leader && one.vote.epoch == other.vote.epoch
    }
}

/// Whether the leader itself reports LEADING. A server accepts itself as leader only in its own round
/// (`FastLeaderElection.checkLeader`).
pub fn check_leader(ballots: &LiteMap<NodeId, Ballot>, leader: NodeId, me: NodeId, rounds_equal: bool) -> bool {
    if leader == me {
        return rounds_equal;
    }
    ballots.get(&leader).is_some_and(|ballot| ballot.state == ServerState::Leading)
}

/// The state of a server in an election.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Looking {
    /// False until the writes of the previous role are durable. Notifications are buffered until then.
    pub is_started: bool,
    /// The leader designated by a reconfig. If there is one, no election is held.
    pub successor: Option<NodeId>,
    buffered: LiteMap<NodeId, Notification>,
    pub proposal: Option<Vote>,
    /// Votes of this round.
    pub received: LiteMap<NodeId, Ballot>,
    /// Votes of servers that are following or leading (`outofelection`).
    pub out_of_election: LiteMap<NodeId, Ballot>,
    /// A quorum agrees, and the server is waiting for `finalizeWait`.
    pub is_finalizing: bool,
    notification_interval: Span,
}

impl Looking {
    pub fn with_successor(successor: Option<NodeId>) -> Looking {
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
        let vote = Vote { leader: self.me, zxid: self.last_processed_zxid, epoch: self.journal.current_epoch() };
        self.is_voter().then_some(vote)
    }

    /// Starts a new round (`FastLeaderElection.lookForLeader`).
    pub fn begin_election(&mut self, ctx: &mut Ctx<'_, M>) {
        self.round += 1;
        let proposal = self.initial_vote();
        let notification_interval = self.config.notification_min;
        let Some(looking) = self.looking() else { return };
        let buffered = std::mem::take(&mut looking.buffered);
        *looking = Looking { is_started: true, notification_interval, ..Looking::default() };
        let template = if proposal.is_some() && !self.config.uses_oracle {
            "{0} starts a leader election (round {1}) and votes for itself; its last zxid is {2}"
        } else {
            "{0} looks for a leader (round {1}); its last zxid is {2}"
        };
        ctx.note(template, [self.me.into(), self.round.into(), ctx.arg(self.last_processed_zxid)]);
        if self.config.uses_oracle {
            self.arm_oracle_timers(ctx);
            return;
        }
        self.propose_vote(proposal, ctx);
        ctx.set_timer(Timer::Notify, notification_interval);
        self.count_votes(ctx);
        for (from, notification) in buffered {
            self.on_notification(from, notification, ctx);
        }
    }

    fn propose_vote(&mut self, vote: Option<Vote>, ctx: &mut Ctx<'_, M>) {
        let (me, round, is_voter) = (self.me, self.round, self.journal.quorum_configs().is_voter(self.me));
        let Some(looking) = self.looking() else { return };
        looking.proposal = vote;
        if let Some(vote) = vote.filter(|_| is_voter) {
            looking.received.insert(me, Ballot { vote, round, state: ServerState::Looking });
        }
        self.send_notifications(ctx);
    }

    fn own_notification(&self) -> Notification {
        let (vote, round) = match &self.phase {
            Phase::Looking(looking) if looking.is_started => (looking.proposal, self.round),
            Phase::Looking(_) => (self.initial_vote(), self.round),
            _ => (Some(self.vote), self.vote_round),
        };
        let members = Arc::clone(&self.journal.quorum_configs().current);
        Notification { state: self.phase.state(), vote, round, members }
    }

    fn send_notifications(&mut self, ctx: &mut Ctx<'_, M>) {
        let notification = self.own_notification();
        let me = self.me;
        for peer in self.journal.quorum_configs().voters().into_iter().filter(|peer| *peer != me) {
            self.send_notification(peer, notification.clone(), ctx);
        }
    }

    /// Sends a notification, connecting first if necessary. Only the latest one is kept while connecting.
    fn send_notification(&mut self, peer: NodeId, notification: Notification, ctx: &mut Ctx<'_, M>) {
        if self.election_peers.contains(&peer) {
            ctx.send(peer, Message::Notification(notification));
        } else {
            self.unsent_notifications.insert(peer, notification);
            ctx.connect(peer, ELECTION_CHANNEL);
        }
    }

    pub fn on_election_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        self.election_peers.insert(peer);
        if let Some(time) = self.config.keep_alive {
            // `QuorumCnxManager.setSockOpts`. Election connections have no read timeout.
            ctx.keep_alive(peer, ELECTION_CHANNEL, time);
        }
        let unsent = self.unsent_notifications.remove(&peer);
        let is_looking = matches!(&self.phase, Phase::Looking(looking) if looking.is_started);
        if is_looking && (self.journal.quorum_configs().is_voter(peer) || unsent.is_some()) {
            ctx.send(peer, Message::Notification(self.own_notification()));
        } else if let Some(notification) = unsent.filter(|notification| notification.state != ServerState::Looking) {
            ctx.send(peer, Message::Notification(notification));
        }
    }

    pub fn on_notification(&mut self, from: NodeId, notification: Notification, ctx: &mut Ctx<'_, M>) {
        let is_looking = matches!(&self.phase, Phase::Looking(looking) if looking.is_started);
        if is_looking && self.process_reconfig(&notification.members, ctx) {
            self.begin_election(ctx);
            return;
        }
        if !self.journal.quorum_configs().is_voter(from) {
            // A non-voter gets a reply, but its vote is ignored.
            let is_behind =
                is_looking && (self.round < notification.round || notification.state != ServerState::Looking);
            let may_echo = is_behind || !notification.members.is_voter(self.me);
            return if may_echo { ctx.set_timer(Timer::Reply(from), ECHO_DELAY) } else { self.reply_to(from, ctx) };
        }
        let round = self.round;
        match &mut self.phase {
            Phase::Looking(looking) if !looking.is_started => {
                looking.buffered.insert(from, notification);
            }
            Phase::Looking(_) => {
                if notification.state == ServerState::Looking && notification.round < round {
                    self.reply_to(from, ctx);
                }
                self.process_notification(from, notification, ctx);
            }
            _ if notification.state == ServerState::Looking => {
                self.reply_to(from, ctx);
            }
            _ => {}
        }
    }

    pub fn reply_to(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        self.send_notification(peer, self.own_notification(), ctx);
    }

    fn process_notification(&mut self, from: NodeId, notification: Notification, ctx: &mut Ctx<'_, M>) {
        let quorum_configs = self.journal.quorum_configs();
        let Some(vote) = notification.vote.filter(|vote| quorum_configs.is_voter(vote.leader)) else { return };
        let is_weightless = quorum_configs.current.weight(vote.leader) == 0;
        let by_id = self.config.bugs.vote_by_id;
        let wait = self.config.finalize_wait;
        let is_better = |new: Vote, old: Option<Vote>| match old {
            _ if is_weightless => false,
            None => true,
            Some(old) if by_id => new.leader > old.leader,
            Some(old) => total_order_predicate(new, old),
        };
        let Some(looking) = self.looking() else { return };
        if looking.is_finalizing {
            if !is_better(vote, looking.proposal) {
                // As in ZooKeeper, every notification restarts `finalizeWait`.
                ctx.set_timer(Timer::Finalize, wait);
                return;
            }
            looking.is_finalizing = false;
            ctx.cancel_timer(Timer::Finalize);
            ctx.set_timer(Timer::Notify, looking.notification_interval);
        }
        let ballot = Ballot { vote, round: notification.round, state: notification.state };
        match notification.state {
            ServerState::Looking => self.process_looking_vote(from, ballot, is_better, ctx),
            ServerState::Following | ServerState::Leading => self.process_out_of_election_vote(from, ballot, ctx),
            ServerState::Observing => {}
        }
    }

    fn process_looking_vote(
        &mut self,
        from: NodeId,
        ballot: Ballot,
        is_better: impl Fn(Vote, Option<Vote>) -> bool,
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
            let vote = if is_better(ballot.vote, initial) { Some(ballot.vote) } else { initial };
            self.propose_vote(vote, ctx);
        } else if is_better(ballot.vote, looking.proposal) {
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
        let (me, config, round) = (self.me, &self.config, self.round);
        let quorum_configs = self.journal.quorum_configs();
        let Phase::Looking(looking) = &mut self.phase else { return };
        let Some(vote) = looking.proposal else { return };
        let own_ballot = Ballot { vote, round, state: ServerState::Looking };
        let agrees = |id| looking.received.get(&id).is_some_and(|ballot| votes_agree(ballot, &own_ballot));
        if looking.is_finalizing || !quorum_configs.has_quorum(&agrees) {
            return;
        }
        let voters = quorum_configs.voters();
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
    fn process_out_of_election_vote(&mut self, from: NodeId, ballot: Ballot, ctx: &mut Ctx<'_, M>) {
        let (me, round, members) = (self.me, self.round, Arc::clone(&self.journal.quorum_configs().current));
        let Some(looking) = self.looking() else { return };
        let has_confirmed_leader = |ballots: &LiteMap<NodeId, Ballot>| {
            let agrees = |id| ballots.get(&id).is_some_and(|other| votes_agree(other, &ballot));
            members.has_quorum(&agrees) && check_leader(ballots, ballot.vote.leader, me, ballot.round == round)
        };
        let mut decided = false;
        if ballot.round == round {
            looking.received.insert(from, ballot);
            decided = has_confirmed_leader(&looking.received);
        }
        looking.out_of_election.insert(from, ballot);
        if decided || has_confirmed_leader(&looking.out_of_election) {
            self.round = ballot.round;
            ctx.note(
                "{0} learns that a quorum already follows {1}, and joins it",
                [self.me.into(), ballot.vote.leader.into()],
            );
            self.leave_election(ballot.vote, ctx);
        }
    }

    pub fn on_finalize_timeout(&mut self, ctx: &mut Ctx<'_, M>) {
        let vote = self.looking().filter(|looking| looking.is_finalizing).and_then(|looking| looking.proposal);
        if let Some(vote) = vote {
            let own = self.initial_vote();
            ctx.output(Output::Elected { vote, own });
            self.leave_election(vote, ctx);
        }
    }

    /// Resends the vote, with exponential backoff.
    pub fn on_notification_timeout(&mut self, ctx: &mut Ctx<'_, M>) {
        let max_interval = self.config.notification_max;
        let Some(looking) = self.looking().filter(|looking| looking.is_started) else { return };
        looking.notification_interval = looking.notification_interval.times(2).min(max_interval);
        ctx.set_timer(Timer::Notify, looking.notification_interval);
        self.send_notifications(ctx);
    }

    /// Sets one timer per candidate, so that the model checker can elect any of them. In a normal run the candidates
    /// take turns by round, starting with the highest id.
    fn arm_oracle_timers(&self, ctx: &mut Ctx<'_, M>) {
        let members = &self.journal.quorum_configs().current;
        let voters = members.voters.len() as u64;
        for (position, leader) in (0..).zip(members.voters.keys()).filter(|(_, id)| members.weight(**id) > 0) {
            let turn = (voters - 1 - position + self.round - 1) % voters;
            ctx.set_timer(Timer::Elect(*leader), self.config.finalize_wait.times(1 + turn));
        }
    }

    pub fn on_oracle(&mut self, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        for other in self.journal.quorum_configs().current.voters.keys().copied().filter(|other| *other != leader) {
            ctx.cancel_timer(Timer::Elect(other));
        }
        let epoch = self.journal.current_epoch();
        self.leave_election(Vote { leader, zxid: Zxid::ZERO, epoch }, ctx);
    }

    fn leave_election(&mut self, vote: Vote, ctx: &mut Ctx<'_, M>) {
        ctx.cancel_timer(Timer::Notify);
        ctx.cancel_timer(Timer::Finalize);
        self.vote = vote;
        self.vote_round = self.round;
        if vote.leader == self.me {
            ctx.mark(config::ELECTED);
            ctx.note("{0} wins the election and waits for its followers to connect", [self.me.into()]);
            self.lead(ctx);
        } else {
            self.follow_leader(vote.leader, ctx);
        }
    }
}
