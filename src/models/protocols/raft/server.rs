//! A server's state, and the dispatch of events and messages (`raft.Step`).

use std::sync::Arc;

use describe::Truncation;
use litemap::LiteMap;
use sim::{Context, Event, NodeId, Unhashed};
use text::Text;

use super::client::Client;
use super::config::{self, Config};
use super::election::VoteTracker;
use super::leader::Leader;
use super::log::{EntryId, Log, Snapshot};
use super::machine::{KeyValue, Machine};
use super::members::Members;
use super::message::{CLIENT_CHANNEL, Message, PEER_CHANNEL, SNAPSHOT_CHANNEL};
use super::peers::Peers;
use super::ready::DiskWriter;
use super::requests::RequestTracker;
use super::snapshots::{IncomingSnapshot, OutgoingSnapshot};
use super::storage::Stable;
use super::timeouts::ElectionTimer;
use super::tla_trace::TlaEvent;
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
pub enum ServerState {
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
    pub state: ServerState,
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
    pub disk: DiskWriter<M>,
    pub requests: RequestTracker<M>,
    pub(crate) election_timer: ElectionTimer,
    pub(crate) peers: Peers<M>,
    pub(crate) incoming_snapshot: Option<IncomingSnapshot>,
    pub(crate) outgoing_snapshots: LiteMap<NodeId, OutgoingSnapshot<M>>,
    /// The leader's commit index was beyond the entries of its latest append.
    pub(crate) is_catching_up: bool,
    pub(crate) was_removed: bool,
    /// Set by a product that was started without the initial voters. It cannot campaign until it has a log.
    pub needs_bootstrap: bool,
    pub truncation: Unhashed<Option<Box<Truncation>>>,
    /// An orderly shutdown is waiting for the leadership transfer.
    pub(crate) is_stopping: bool,
    /// The seeded bug `applied_ahead`: the index of the entry that is skipped after a restart.
    pub(crate) skipped_index: Option<u64>,
    /// Trace events of the current step that are not output yet.
    pub(crate) tla_events: Vec<TlaEvent>,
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
            last_included: EntryId::default(),
            prefix_hash: 0,
            members: Members::from_voters(config.initial_voters(ctx.me())),
            state: M::default(),
        };
        let snapshot = stable.snapshot().cloned().unwrap_or_else(|| Arc::new(initial()));
        let log = stable.log.clone();
        let hard_state = stable.hard_state;
        let mut server = Server {
            me: ctx.me(),
            config,
            term: hard_state.term,
            vote: hard_state.vote,
            lead: None,
            state: ServerState::Follower,
            committed: hard_state
                .commit
                .clamp(snapshot.last_included.index, log.last_index().max(snapshot.last_included.index)),
            applied: snapshot.last_included.index,
            machine: snapshot.state.clone(),
            members: snapshot.members.clone(),
            snapshot,
            disk: DiskWriter::recovered(hard_state, log.last_index()),
            log,
            requests: RequestTracker::default(),
            election_timer: ElectionTimer::new(&config, ctx),
            peers: Peers::default(),
            incoming_snapshot: None,
            outgoing_snapshots: LiteMap::new(),
            is_catching_up: false,
            truncation: Unhashed(None),
            was_removed: false,
            needs_bootstrap: false,
            is_stopping: false,
            skipped_index: Some(hard_state.commit).filter(|_| config.bugs.applied_ahead),
            tla_events: Vec::new(),
        };
        if config.changes_members_on_append {
            server.members = server.members_at(u64::MAX);
        }
        server.reset(hard_state.term, ctx);
        server.trace_state("InitState");
        server.flush(ctx);
        if config.peer_streams {
            server.on_link_timer(ctx);
        }
        server
    }

    /// Handles one event, and then persists and sends its results.
    pub fn step(&mut self, event: Event<Raft<M>>, ctx: &mut Ctx<'_, M>) {
        match event {
            Event::Message { from, body } if self.has_cluster_id_mismatch(from) => {
                if !body.is_routine() {
                    self.report_cluster_id_mismatch(from, ctx);
                }
            }
            Event::Connected { peer, channel } if self.has_cluster_id_mismatch(peer) => {
                // The first cluster dials the servers that it has added.
                if self.config.is_in_second_cluster(self.me) {
                    self.report_cluster_id_mismatch(peer, ctx);
                }
                ctx.close(peer, channel);
            }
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
            Event::Connected { peer, channel: SNAPSHOT_CHANNEL } => self.on_snapshot_connected(peer, ctx),
            Event::Connected { peer, channel: PEER_CHANNEL } => self.on_link_connected(peer, ctx),
            Event::Connected { peer, .. } if self.config.is_server(peer) => ctx.close(peer, CLIENT_CHANNEL),
            Event::Connected { peer, .. } => self.requests.add_client(peer),
            Event::Disconnected { peer, channel: SNAPSHOT_CHANNEL, reason } => self.on_snapshot_lost(peer, reason),
            Event::Disconnected { peer, channel: PEER_CHANNEL, .. } => self.on_link_lost(peer, ctx),
            Event::Disconnected { peer, .. } if self.config.is_server(peer) => {}
            Event::Disconnected { peer, .. } => self.requests.remove_client(peer),
        }
        self.flush(ctx);
        if self.is_stopping && self.lead.is_some_and(|leader| leader != self.me) {
            ctx.exit();
        }
    }

    /// Every peer message carries a cluster ID (etcd's `X-Etcd-Cluster-ID`).
    fn has_cluster_id_mismatch(&self, peer: NodeId) -> bool {
        self.config.is_server(peer)
            && self.config.is_in_second_cluster(peer) != self.config.is_in_second_cluster(self.me)
    }

    fn report_cluster_id_mismatch(&self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        ctx.note("{0} rejects a message from {1}: cluster ID mismatch", [self.me.into(), peer.into()]);
        ctx.mark(config::CLUSTER_ID_MISMATCH);
    }

    /// Handles a message from another node, or one from this server to itself that was waiting for fsync.
    pub(crate) fn on_message(&mut self, from: NodeId, body: Message<M>, ctx: &mut Ctx<'_, M>) {
        if let Some(term) = body.term() {
            if self.maybe_refuse_candidate(from, &body, ctx) {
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
            Message::Snap { term, last_included, prefix_hash, members, bytes, digest } => {
                self.on_leader_message(from, ctx);
                self.incoming_snapshot =
                    Some(IncomingSnapshot::new(from, term, last_included, prefix_hash, *members, bytes, digest));
                self.on_chunk(from, &[], ctx);
            }
            Message::Chunk { bytes } => self.on_chunk(from, &bytes, ctx),
            Message::AppResp { index, hint, .. } => self.on_append_resp(from, index, hint, ctx),
            Message::HeartbeatResp { reads, sent, .. } => self.on_heartbeat_resp(from, reads, sent, ctx),
            Message::TimeoutNow { .. } => self.on_timeout_now(ctx),
            Message::Prop(request) => self.on_prop(from, *request, ctx),
            Message::PropResp { client, xid, reply } => self.on_prop_resp(from, client, xid, reply, ctx),
            Message::ReadIndex { number } => self.on_read_index(from, number, ctx),
            Message::ReadIndexResp { number, index, .. } => self.on_read_index_resp(number, index, ctx),
            Message::TransferLeader { to } => self.start_leader_transfer(to, ctx),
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
            Message::Vote { is_pre, .. } if *is_pre || self.voting_rules().rejects_stale_requests => {
                self.reject_vote(from, *is_pre);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_, M>) {
        match timer {
            Timer::Election => self.on_election_timeout(ctx),
            Timer::Heartbeat => self.on_heartbeat_timer(ctx),
            Timer::CheckQuorum => self.on_check_quorum(ctx),
            Timer::ReadIndex => self.on_read_timer(ctx),
            Timer::Deadline => self.on_deadline(ctx),
            Timer::Link => self.on_link_timer(ctx),
            Timer::Transfer => self.abort_leader_transfer(),
            Timer::Stop => ctx.exit(),
            Timer::Request(_) | Timer::Retry => {}
        }
    }

    #[inline]
    pub fn is_leader(&self) -> bool {
        matches!(self.state, ServerState::Leader(_))
    }

    /// Follows the sender of an append, heartbeat or snapshot of the current term.
    fn on_leader_message(&mut self, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        if !matches!(self.state, ServerState::Follower) {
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

    /// Enters a term without a leader, and samples a new election timeout (`raft.reset`).
    pub(crate) fn reset(&mut self, term: u32, ctx: &mut Ctx<'_, M>) {
        self.enter_term(term);
        self.restart_election_timer(ctx);
    }

    fn enter_term(&mut self, term: u32) {
        if self.term != term || self.config.bugs.vote_reset {
            self.term = term;
            self.vote = None;
        }
        self.lead = None;
    }

    pub(crate) fn become_follower(&mut self, term: u32, lead: Option<NodeId>, ctx: &mut Ctx<'_, M>) {
        let previous = std::mem::replace(&mut self.state, ServerState::Follower);
        // hashicorp/raft stays in `runFollower` when a follower's term changes, so its timer keeps running.
        if self.config.rules == Rules::Hashicorp && previous == ServerState::Follower {
            self.enter_term(term);
        } else {
            self.reset(term, ctx);
        }
        if matches!(previous, ServerState::Leader(_)) {
            self.on_step_down(ctx);
        }
        self.trace_state("BecomeFollower");
        if let Some(leader) = lead {
            self.follow(leader, ctx);
        }
    }

    fn on_step_down(&mut self, ctx: &mut Ctx<'_, M>) {
        for timer in [Timer::Heartbeat, Timer::CheckQuorum, Timer::Transfer] {
            ctx.cancel_timer(timer);
        }
        for peer in self.outgoing_snapshots.keys() {
            ctx.close(*peer, SNAPSHOT_CHANNEL);
        }
        self.outgoing_snapshots.clear();
        ctx.note("{0} becomes a follower", [self.me.into()]);
        ctx.mark(config::STEPPED_DOWN);
        self.reset_election_timer(ctx);
        self.fail_in_flight(ctx);
    }
}
