//! A server's state, and the dispatch of events and messages (`raft.Step`).

use std::sync::Arc;

use litemap::LiteMap;
use sim::{Context, Event, NodeId};
use text::Text;

use super::client::Client;
use super::config::{self, Config};
use super::election::VoteTracker;
use super::leader::Leader;
use super::log::{Log, Place, Snapshot};
use super::machine::{KeyValue, Machine};
use super::members::Members;
use super::message::{CLIENT, LEADER, Message, SNAPSHOT};
use super::peers::Peers;
use super::ready::Disk;
use super::requests::Desk;
use super::snapshots::{Incoming, Outgoing};
use super::storage::Stable;
use super::timeouts::ElectionTimer;
use super::trace::TraceEvent;
use super::{Input, Raft, Role, Rules, Timer};

pub type Ctx<'a, M = KeyValue> = Context<'a, Raft<M>>;

#[expect(clippy::large_enum_variant, reason = "most nodes are servers")]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node<M: Machine = KeyValue> {
    Server(Server<M>),
    Client(Client<M>),
}

/// The server states of the paper's Figure 4.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    Follower,
    Candidate(VoteTracker),
    Leader(Leader),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server<M: Machine = KeyValue> {
    pub me: NodeId,
    pub config: Config,
    /// `currentTerm` (Figure 2).
    pub term: u32,
    /// `votedFor`.
    pub vote: Option<NodeId>,
    /// The leader of the current term, if it is known.
    pub lead: Option<NodeId>,
    pub phase: Phase,
    pub log: Log<M>,
    /// `commitIndex`.
    pub committed: u64,
    /// `lastApplied`.
    pub applied: u64,
    pub machine: M,
    /// The configuration in effect (§6).
    pub members: Members,
    /// The latest snapshot on disk (§7).
    pub snapshot: Arc<Snapshot<M>>,
    pub disk: Disk<M>,
    pub desk: Desk<M>,
    pub(crate) election_timer: ElectionTimer,
    pub(crate) peers: Peers<M>,
    pub(crate) incoming: Option<Incoming>,
    pub(crate) outgoing: LiteMap<NodeId, Outgoing<M>>,
    /// The leader's commit index was beyond the entries of its latest append.
    pub(crate) is_catching_up: bool,
    pub(crate) was_removed: bool,
    /// An orderly shutdown is waiting for the leadership transfer.
    pub(crate) is_stopping: bool,
    /// The seeded bug `applied_ahead`: the index of the entry that is skipped after a restart.
    pub(crate) skipped: Option<u64>,
    /// Trace events of the current step that are not output yet.
    pub(crate) trace: Vec<TraceEvent>,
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
    /// Starts as a follower from the latest snapshot, and applies the entries that the disk records as committed.
    pub fn boot(config: Config, stable: &Stable<M>, ctx: &mut Ctx<'_, M>) -> Server<M> {
        let initial = || Snapshot {
            place: Place::default(),
            prefix: 0,
            members: Members::of(config.founders(ctx.me())),
            state: M::default(),
        };
        let snapshot = stable.snapshot().cloned().unwrap_or_else(|| Arc::new(initial()));
        let log = stable.log.clone();
        let state = stable.state;
        let mut server = Server {
            me: ctx.me(),
            config,
            term: state.term,
            vote: state.vote,
            lead: None,
            phase: Phase::Follower,
            committed: state.commit.clamp(snapshot.place.index, log.last().index.max(snapshot.place.index)),
            applied: snapshot.place.index,
            machine: snapshot.state.clone(),
            members: snapshot.members.clone(),
            snapshot,
            disk: Disk::recovered(state, log.last().index),
            log,
            desk: Desk::default(),
            election_timer: ElectionTimer::new(&config, ctx),
            peers: Peers::default(),
            incoming: None,
            outgoing: LiteMap::new(),
            is_catching_up: false,
            was_removed: false,
            is_stopping: false,
            skipped: Some(state.commit).filter(|_| config.flaws.applied_ahead),
            trace: Vec::new(),
        };
        if config.members_appended {
            server.members = server.members_at(u64::MAX);
        }
        server.reset(state.term, ctx);
        server.trace_state("InitState");
        server.flush(ctx);
        if config.peer_streams {
            server.on_link_timer(ctx);
        }
        server
    }

    pub fn step(&mut self, event: Event<Raft<M>>, ctx: &mut Ctx<'_, M>) {
        match event {
            Event::Message { from, body } if self.is_of_another_cluster(from) => {
                if !body.is_routine() {
                    ctx.note("{0} rejects a message from {1}: cluster ID mismatch", [self.me.into(), from.into()]);
                    ctx.mark(config::CLUSTER_ID_MISMATCH);
                }
            }
            Event::Connected { peer, channel } if self.is_of_another_cluster(peer) => ctx.close(peer, channel),
            Event::Message { from, body } if self.rejects_as_removed(from) => {
                if !matches!(body, Message::MemberRemoved { .. }) {
                    ctx.send(from, Message::MemberRemoved { term: self.term });
                }
            }
            Event::Message { from, body } => {
                self.record_contact(from, ctx.monotonic());
                self.on_message(from, body, ctx);
            }
            Event::Timer(timer) => self.on_timer(timer, ctx),
            Event::Input(Input::Stop) => self.on_stop(ctx),
            Event::Input(Input::Recover(recovery)) => self.recover(&recovery, ctx),
            Event::Input(input) => {
                ctx.note("{0} is a server; `{1}` is a client command", [self.me.into(), Text::verbatim(&input).into()]);
            }
            Event::Durable { file, upto } => self.on_durable(file, upto, ctx),
            Event::Connected { peer, channel: SNAPSHOT } => self.on_snapshot_connected(peer, ctx),
            Event::Connected { peer, channel: LEADER } => self.on_link_connected(peer, ctx),
            Event::Connected { peer, .. } if self.config.is_server(peer) => ctx.close(peer, CLIENT),
            Event::Connected { peer, .. } => self.desk.add_client(peer),
            Event::Disconnected { peer, channel: SNAPSHOT, reason: why } => self.on_snapshot_lost(peer, why),
            Event::Disconnected { peer, channel: LEADER, .. } => self.on_link_lost(peer, ctx),
            Event::Disconnected { peer, .. } if self.config.is_server(peer) => {}
            Event::Disconnected { peer, .. } => self.desk.forget(peer),
        }
        self.flush(ctx);
        if self.is_stopping && self.lead.is_some_and(|leader| leader != self.me) {
            ctx.exit();
        }
    }

    /// Every peer message carries a cluster ID (etcd's `X-Etcd-Cluster-ID`).
    fn is_of_another_cluster(&self, peer: NodeId) -> bool {
        self.config.is_server(peer) && self.config.is_foreign(peer) != self.config.is_foreign(self.me)
    }

    /// Handles a message from another node, or one from this server to itself that was waiting for fsync.
    pub(crate) fn on_message(&mut self, from: NodeId, body: Message<M>, ctx: &mut Ctx<'_, M>) {
        if let Some(term) = body.term() {
            if self.refuses_candidate(from, &body, ctx) {
                return;
            }
            self.trace_received(from, &body);
            if term > self.term {
                self.on_higher_term(from, term, &body, ctx);
            }
            if term < self.term {
                self.on_lower_term(from, &body);
                return;
            }
        }
        match body {
            Message::Vote { term, last, is_pre, .. } => self.on_vote(from, term, last, is_pre, ctx),
            Message::VoteResp { is_pre, granted, .. } => self.on_vote_resp(from, is_pre, granted, ctx),
            Message::App { prev, entries, commit, .. } => {
                self.on_leader_message(from, ctx);
                self.on_append(from, prev, entries, commit, ctx);
            }
            Message::Heartbeat { commit, reads, sent, .. } => {
                self.on_leader_message(from, ctx);
                self.on_heartbeat(from, commit, reads, sent, ctx);
            }
            Message::Snap { term, place, prefix, members, bytes, digest } => {
                self.on_leader_message(from, ctx);
                self.incoming = Some(Incoming::new(from, term, place, prefix, members, bytes, digest));
                self.on_chunk(from, &[], ctx);
            }
            Message::Chunk { bytes } => self.on_chunk(from, &bytes, ctx),
            Message::AppResp { index, hint, .. } => self.on_append_resp(from, index, hint, ctx),
            Message::HeartbeatResp { reads, sent, .. } => self.on_heartbeat_resp(from, reads, sent, ctx),
            Message::TimeoutNow { .. } => self.on_timeout_now(ctx),
            Message::Prop(request) => self.on_prop(from, request, ctx),
            Message::PropResp { client, xid, reply } => self.on_prop_resp(from, client, xid, reply, ctx),
            Message::ReadIndex { number } => self.on_read_index(from, number, ctx),
            Message::ReadIndexResp { number, index, .. } => self.on_read_index_resp(number, index, ctx),
            Message::TransferLeader { to } => self.hand_over(to, ctx),
            Message::LinkHeartbeat => self.on_link_heartbeat(from, ctx.monotonic()),
            Message::MemberRemoved { term } => self.on_member_removed(term, ctx),
            Message::ClientRequest { xid, call } => self.on_client_request(from, xid, call, ctx),
            Message::ClientResponse { .. } => ctx.expect(false, "a server received a message meant for clients"),
        }
    }

    /// A higher term makes this server a follower (§5.1). PreVote messages carry a term that has not started.
    fn on_higher_term(&mut self, from: NodeId, term: u32, body: &Message<M>, ctx: &mut Ctx<'_, M>) {
        match body {
            Message::Vote { is_pre: true, .. } | Message::VoteResp { is_pre: true, granted: true, .. } => {}
            Message::App { .. } | Message::Heartbeat { .. } | Message::Snap { .. } => {
                self.become_follower(term, Some(from), ctx);
            }
            _ => self.become_follower(term, None, ctx),
        }
    }

    /// Drops a stale message. The sender is told the current term if a vote request would not tell it.
    fn on_lower_term(&mut self, from: NodeId, body: &Message<M>) {
        let Config { rules, check_quorum, pre_vote, .. } = self.config;
        let term = self.term;
        match body {
            Message::Heartbeat { .. } | Message::App { .. } if check_quorum || pre_vote || rules != Rules::Etcd => {
                self.send_after_sync(from, Message::AppResp { term, index: 0, hint: None });
            }
            Message::Vote { is_pre, .. } if *is_pre || rules != Rules::Etcd => {
                self.send_after_sync(from, Message::VoteResp { term, is_pre: *is_pre, granted: false });
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_, M>) {
        match timer {
            Timer::Election => self.on_election_timeout(ctx),
            Timer::Heartbeat => self.on_heartbeat_timer(ctx),
            Timer::Quorum => self.on_check_quorum(ctx),
            Timer::Read => self.on_read_timer(ctx),
            Timer::Deadline => self.on_deadline(ctx),
            Timer::Link => self.on_link_timer(ctx),
            Timer::Transfer => self.abort_leader_transfer(),
            Timer::Stop => ctx.exit(),
            Timer::Request(_) | Timer::Retry => {}
        }
    }

    pub fn is_leader(&self) -> bool {
        matches!(self.phase, Phase::Leader(_))
    }

    /// Follows the sender of an append, heartbeat or snapshot of the current term.
    fn on_leader_message(&mut self, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        if !matches!(self.phase, Phase::Follower) {
            self.become_follower(self.term, Some(leader), ctx);
        }
        self.reset_election_timer(ctx);
        if self.lead != Some(leader) {
            self.follow(leader, ctx);
        }
    }

    fn follow(&mut self, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        self.lead = Some(leader);
        ctx.note("{0} follows {1} in term {2}", [self.me.into(), leader.into(), self.term.into()]);
        self.on_new_leader(leader, ctx);
    }

    /// Enters a term without a leader, and draws a new election timeout (`raft.reset`).
    pub(crate) fn reset(&mut self, term: u32, ctx: &mut Ctx<'_, M>) {
        self.enter_term(term);
        self.restart_election_timer(ctx);
    }

    fn enter_term(&mut self, term: u32) {
        if self.term != term || self.config.flaws.vote_reset {
            self.term = term;
            self.vote = None;
        }
        self.lead = None;
    }

    pub(crate) fn become_follower(&mut self, term: u32, lead: Option<NodeId>, ctx: &mut Ctx<'_, M>) {
        let previous = std::mem::replace(&mut self.phase, Phase::Follower);
        // hashicorp/raft stays in `runFollower` when a follower's term changes, so its timer keeps running.
        if self.config.rules == Rules::Hashicorp && previous == Phase::Follower {
            self.enter_term(term);
        } else {
            self.reset(term, ctx);
        }
        if matches!(previous, Phase::Leader(_)) {
            self.on_step_down(ctx);
        }
        self.trace_state("BecomeFollower");
        if let Some(leader) = lead {
            self.follow(leader, ctx);
        }
    }

    fn on_step_down(&mut self, ctx: &mut Ctx<'_, M>) {
        for timer in [Timer::Heartbeat, Timer::Quorum, Timer::Transfer] {
            ctx.cancel_timer(timer);
        }
        for peer in self.outgoing.keys() {
            ctx.close(*peer, SNAPSHOT);
        }
        self.outgoing.clear();
        ctx.note("{0} becomes a follower", [self.me.into()]);
        ctx.mark(config::STEPPED_DOWN);
        self.reset_election_timer(ctx);
        self.fail_in_flight(ctx);
    }
}
