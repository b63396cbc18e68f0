//! A server: what it holds, and to which part of the protocol each event goes.

use std::sync::Arc;

use litemap::LiteMap;
use sim::{Context, Event, NodeId, Span, Time};
use text::Text;

use super::client::Client;
use super::config::{self, Config};
use super::election::Ballot;
use super::ghost::Output;
use super::leader::Leader;
use super::log::{Command, Log, Place, Request, Snapshot};
use super::machine::{KeyValue, Machine};
use super::members::{Change, Members};
use super::message::{CLIENT, LEADER, Message, SNAPSHOT};
use super::ready::Disk;
use super::service::Desk;
use super::snapshots::{Incoming, Outgoing};
use super::storage::Stable;
use super::told::Told;
use super::{Raft, Role, Timer};

pub type Ctx<'a, M = KeyValue> = Context<'a, Raft<M>>;

#[expect(clippy::large_enum_variant, reason = "most nodes are servers")]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node<M: Machine = KeyValue> {
    Server(Server<M>),
    Client(Client<M>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    Follower,
    Candidate(Ballot),
    Leader(Leader),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server<M: Machine = KeyValue> {
    pub me: NodeId,
    pub config: Config,
    pub term: u32,
    pub vote: Option<NodeId>,
    /// Who leads in this term, once it was heard from.
    pub lead: Option<NodeId>,
    pub phase: Phase,
    /// When a leader was last heard from, or a vote given.
    pub heard: Time,
    /// How long this server bears silence; drawn anew with each change of role.
    pub patience: Span,
    pub log: Log<M>,
    pub committed: u64,
    pub applied: u64,
    pub machine: M,
    pub members: Members,
    /// The newest snapshot on disk.
    pub snapshot: Arc<Snapshot<M>>,
    pub disk: Disk<M>,
    pub desk: Desk<M>,
    pub incoming: Option<Incoming>,
    pub outgoing: LiteMap<NodeId, Outgoing<M>>,
    /// The flaw: an entry that is not performed again after a crash, and was not before.
    skipped: Option<u64>,
    /// The steps of this event, for a specification.
    pub told: Vec<Told>,
}

impl<M: Machine> Node<M> {
    pub fn boot(role: Role, config: Config, stable: &Stable<M>, ctx: &mut Ctx<'_, M>) -> Node<M> {
        match role {
            Role::Client => Node::Client(Client::boot(config, ctx.me())),
            Role::Server => Node::Server(Server::boot(config, stable, ctx)),
        }
    }

    pub fn step(&mut self, event: Event<Raft<M>>, ctx: &mut Ctx<'_, M>) {
        match self {
            Node::Server(server) => server.step(event, ctx),
            Node::Client(client) => client.step(event, ctx),
        }
    }
}

impl<M: Machine> Server<M> {
    pub fn boot(config: Config, stable: &Stable<M>, ctx: &mut Ctx<'_, M>) -> Server<M> {
        let first = || Snapshot {
            place: Place::default(),
            prefix: 0,
            members: Members::of(config.founders(ctx.me())),
            state: M::default(),
        };
        let snapshot = stable.snapshot().cloned().unwrap_or_else(|| Arc::new(first()));
        let log = stable.log.clone();
        let state = stable.state;
        let mut server = Server {
            me: ctx.me(),
            config,
            term: state.term,
            vote: state.vote,
            lead: None,
            phase: Phase::Follower,
            heard: Time::default(),
            patience: config.election_timeout,
            committed: state.commit.clamp(snapshot.place.index, log.last().index.max(snapshot.place.index)),
            applied: snapshot.place.index,
            machine: snapshot.state.clone(),
            members: snapshot.members.clone(),
            snapshot,
            disk: Disk::recovered(state, log.last().index),
            log,
            desk: Desk::default(),
            incoming: None,
            outgoing: LiteMap::new(),
            skipped: Some(state.commit).filter(|_| config.flaws.applied_ahead),
            told: Vec::new(),
        };
        if config.members_appended {
            server.members = server.members_upto(u64::MAX);
        }
        server.begin_anew(state.term, ctx);
        server.tell("InitState");
        server.flush(ctx);
        server.speak(ctx);
        server
    }

    pub fn step(&mut self, event: Event<Raft<M>>, ctx: &mut Ctx<'_, M>) {
        match event {
            Event::Message { from, body } if self.is_of_another_cluster(from) => {
                if !body.is_routine() {
                    ctx.note("{0} rejects a message from {1}: cluster ID mismatch", [self.me.into(), from.into()]);
                    ctx.mark(config::TURNED_AWAY);
                }
            }
            Event::Connected { peer, channel } if self.is_of_another_cluster(peer) => ctx.close(peer, channel),
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(timer) => self.on_timer(timer, ctx),
            Event::Input(input) => {
                ctx.note("{0} is a server; `{1}` is a client command", [self.me.into(), Text::verbatim(&input).into()]);
            }
            Event::Durable { file, upto } => self.on_durable(file, upto, ctx),
            Event::Connected { peer, channel: SNAPSHOT } => self.on_snapshot_connected(peer, ctx),
            Event::Connected { peer, channel: LEADER } => self.on_leader_connected(peer, ctx),
            Event::Connected { peer, .. } if self.config.is_server(peer) => ctx.close(peer, CLIENT),
            Event::Connected { peer, .. } => self.desk.welcome(peer),
            Event::Lost { peer, channel: SNAPSHOT, why } => self.on_snapshot_lost(peer, why),
            Event::Lost { peer, channel: LEADER, .. } => {
                self.desk.link.take_if(|leader| *leader == peer);
            }
            Event::Lost { peer, .. } => self.desk.forget(peer),
        }
        self.flush(ctx);
        self.speak(ctx);
    }

    /// Servers say with each message of which cluster they are (`X-Etcd-Cluster-ID`).
    fn is_of_another_cluster(&self, peer: NodeId) -> bool {
        self.config.is_server(peer) && self.config.is_foreign(peer) != self.config.is_foreign(self.me)
    }

    /// A message of another server, or one to itself whose time has come.
    pub fn on_message(&mut self, from: NodeId, body: Message<M>, ctx: &mut Ctx<'_, M>) {
        if let Some(term) = body.term() {
            if term > self.term && self.ignores(from, &body, ctx) {
                return;
            }
            self.tell_received(from, &body);
            if term > self.term {
                self.on_later_term(from, term, &body, ctx);
            }
            if term < self.term {
                self.on_earlier_term(from, &body);
                return;
            }
        }
        match body {
            Message::Vote { term, last, is_pre, .. } => self.on_vote_asked(from, term, last, is_pre, ctx),
            Message::VoteResp { is_pre, granted, .. } => self.on_vote(from, is_pre, granted, ctx),
            Message::App { prev, entries, commit, .. } => {
                self.hear(from, ctx);
                self.on_append(from, prev, entries, commit, ctx);
            }
            Message::Heartbeat { commit, reads, .. } => {
                self.hear(from, ctx);
                self.on_heartbeat(from, commit, reads);
            }
            Message::Snap { term, place, prefix, members, bytes, digest } => {
                self.hear(from, ctx);
                self.incoming = Some(Incoming::new(from, term, place, prefix, members, bytes, digest));
                self.on_chunk(from, &[], ctx);
            }
            Message::Chunk { bytes } => self.on_chunk(from, &bytes, ctx),
            Message::AppResp { index, hint, .. } => self.on_append_answered(from, index, hint, ctx),
            Message::HeartbeatResp { reads, .. } => self.on_heartbeat_answered(from, reads, ctx),
            Message::TimeoutNow { .. } => self.on_asked_to_take_over(ctx),
            Message::Prop(request) if self.is_leader() => self.propose(request, ctx),
            Message::Prop(request) => {
                ctx.note(
                    "{0} is not the leader and drops `{1}`",
                    [self.me.into(), Text::verbatim(request.words()).into()],
                );
            }
            Message::ReadIndex { number } => self.on_read_index(from, number, ctx),
            Message::ReadIndexResp { number, index, .. } => self.on_read_confirmed(number, index, ctx),
            Message::TransferLeader { to } => self.hand_over(to, ctx),
            Message::ClientRequest { xid, call } => self.on_ask(from, xid, call, ctx),
            Message::ClientResponse { .. } => ctx.expect(false, "a server received a message meant for clients"),
        }
    }

    /// While a leader is alive nobody listens to candidates.
    fn ignores(&self, from: NodeId, body: &Message<M>, ctx: &mut Ctx<'_, M>) -> bool {
        let ignores = matches!(body, Message::Vote { is_transfer: false, .. }) && self.has_live_leader(ctx);
        if ignores {
            ctx.note(
                "{0} ignores the vote request from {1}: its leader is still active",
                [self.me.into(), from.into()],
            );
        }
        ignores
    }

    /// A later term ends whatever this server was; but a preliminary vote begins none.
    fn on_later_term(&mut self, from: NodeId, term: u32, body: &Message<M>, ctx: &mut Ctx<'_, M>) {
        match body {
            Message::Vote { is_pre: true, .. } | Message::VoteResp { is_pre: true, granted: true, .. } => {}
            Message::App { .. } | Message::Heartbeat { .. } | Message::Snap { .. } => {
                self.become_follower(term, Some(from), ctx);
            }
            _ => self.become_follower(term, None, ctx),
        }
    }

    /// Whoever is behind is told of the newer term where it could not find out otherwise.
    fn on_earlier_term(&mut self, from: NodeId, body: &Message<M>) {
        let term = self.term;
        match body {
            Message::Heartbeat { .. } | Message::App { .. } if self.config.check_quorum || self.config.pre_vote => {
                self.promise(from, Message::AppResp { term, index: 0, hint: None });
            }
            Message::Vote { is_pre: true, .. } => {
                self.promise(from, Message::VoteResp { term, is_pre: true, granted: false });
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_, M>) {
        match timer {
            Timer::Election => self.on_silence(ctx),
            Timer::Heartbeat => self.on_heartbeat_due(ctx),
            Timer::Quorum => self.on_quorum_due(ctx),
            Timer::Read => self.on_read_overdue(ctx),
            Timer::Request(_) | Timer::Retry => {}
        }
    }

    pub fn is_leader(&self) -> bool {
        matches!(self.phase, Phase::Leader(_))
    }

    fn has_live_leader(&self, ctx: &Ctx<'_, M>) -> bool {
        let hears = || ctx.monotonic().since(self.heard) < self.config.election_timeout;
        self.config.check_quorum && self.lead.is_some() && (self.is_leader() || hears())
    }

    /// A leader of this term speaks.
    fn hear(&mut self, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        if matches!(self.phase, Phase::Follower) {
            self.wait(ctx);
            if self.lead != Some(leader) {
                self.lead = Some(leader);
                ctx.note("{0} follows {1} in term {2}", [self.me.into(), leader.into(), self.term.into()]);
                self.on_leader_known(ctx);
            }
        } else {
            self.become_follower(self.term, Some(leader), ctx);
        }
    }

    /// The silence that this server bears begins anew.
    pub fn wait(&mut self, ctx: &mut Ctx<'_, M>) {
        self.heard = ctx.monotonic();
        ctx.set_timer(Timer::Election, self.patience);
    }

    /// What every change of role begins with (`reset`).
    pub fn begin_anew(&mut self, term: u32, ctx: &mut Ctx<'_, M>) {
        if self.term != term || self.config.flaws.vote_reset {
            self.term = term;
            self.vote = None;
        }
        self.lead = None;
        let ticks = self.config.election_ticks();
        self.patience = self.config.election_timeout + self.config.heartbeat.times(ctx.random("election", ticks));
        self.wait(ctx);
    }

    pub fn become_follower(&mut self, term: u32, lead: Option<NodeId>, ctx: &mut Ctx<'_, M>) {
        if self.is_leader() {
            ctx.cancel_timer(Timer::Heartbeat);
            ctx.cancel_timer(Timer::Quorum);
            for peer in self.outgoing.keys() {
                ctx.close(*peer, SNAPSHOT);
            }
            self.outgoing.clear();
            ctx.note("{0} becomes a follower", [self.me.into()]);
            ctx.mark(config::STEPPED_DOWN);
        }
        self.begin_anew(term, ctx);
        self.phase = Phase::Follower;
        self.lead = lead;
        self.tell("BecomeFollower");
        if let Some(leader) = lead {
            ctx.note("{0} follows {1} in term {2}", [self.me.into(), leader.into(), term.into()]);
            self.on_leader_known(ctx);
        }
    }

    pub fn commit(&mut self, index: u64, ctx: &mut Ctx<'_, M>) {
        ctx.expect(index <= self.log.last().index, "the commit index is beyond the end of the log");
        self.committed = self.committed.max(index);
    }

    /// Performs what is committed, and answers whoever asked here.
    pub fn apply(&mut self, ctx: &mut Ctx<'_, M>) {
        while self.applied < self.committed {
            let index = self.applied + 1;
            let (Some(entry), Some(prefix)) = (self.log.get(index).cloned(), self.log.prefix(index)) else { break };
            self.applied = index;
            let at = Place { term: entry.term, index };
            let answer = match &entry.request {
                None => None,
                Some(Request { command: Command::Execute(_), .. }) if self.skipped == Some(index) => {
                    Some(M::Answer::default())
                }
                Some(Request { command: Command::Execute(op), .. }) => Some(self.machine.apply(op)),
                Some(Request { command: Command::Change(change), .. }) => {
                    self.change_members(change, ctx);
                    Some(M::Answer::default())
                }
            };
            let digest = self.machine.digest();
            ctx.output(Output::Applies { at, prefix, digest, answer: answer.clone() });
            if let (Some(request), Some(answer)) = (entry.request, answer) {
                self.on_done(request.client, request.xid, answer, at, ctx);
            }
        }
        self.answer_reads(ctx);
    }

    /// A change of members is committed, and counts from now on unless it did already.
    fn change_members(&mut self, change: &Change, ctx: &mut Ctx<'_, M>) {
        if !self.config.members_appended {
            self.members = self.members.after(change);
        }
        self.tell_changed();
        ctx.mark(config::MEMBERS_CHANGED);
        self.leave_when_removed(ctx);
        if !self.config.members_appended {
            self.on_members_changed(ctx);
        }
    }

    /// The members by the log up to an entry.
    pub fn members_upto(&self, index: u64) -> Members {
        let mut members = self.snapshot.members.clone();
        let entries = self.log.iter_from(self.snapshot.place.index + 1).take_while(|(at, _)| *at <= index);
        for request in entries.filter_map(|(_, entry)| entry.request.as_ref()) {
            if let Command::Change(change) = &request.command {
                members = members.after(change);
            }
        }
        members
    }
}
