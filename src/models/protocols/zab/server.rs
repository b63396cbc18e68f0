//! A server's state, and the dispatch of events to the protocol's phases.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use describe::Truncation;
use litemap::LiteMap;
use sim::ChunkedLog;
use sim::{Context, Event, NodeId, Unhashed};
use text::Text;

use super::client::Client;
use super::config::{self, Config};
use super::election::{Looking, Notification, ServerState, Vote};
use super::ghost::Output;
use super::leader::{Leader, LeaderPhase};
use super::learner::{Learner, LearnerStage};
use super::log::{Command, LogPosition, Snapshot, Txn};
use super::machine::{KeyValue, Machine};
use super::message::{CLIENT_CHANNEL, ELECTION_CHANNEL, Message, QUORUM_CHANNEL};
use super::requests::QueuedRequest;
use super::storage::{self, Journal, Stable};
use super::zxid::Zxid;
use super::{Role, Timer, Zab};

pub type Ctx<'a, M = KeyValue> = Context<'a, Zab<M>>;

#[expect(clippy::large_enum_variant, reason = "most nodes are servers")]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node<M: Machine = KeyValue> {
    Server(Server<M>),
    Client(Client<M>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Phase<M: Machine = KeyValue> {
    Looking(Looking),
    /// Following or observing a leader.
    Learning(Learner<M>),
    Leading(Leader<M>),
}

impl<M: Machine> Phase<M> {
    pub fn state(&self) -> ServerState {
        match self {
            Phase::Looking(_) => ServerState::Looking,
            Phase::Learning(learner) if learner.is_observer => ServerState::Observing,
            Phase::Learning(_) => ServerState::Following,
            Phase::Leading(_) => ServerState::Leading,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server<M: Machine = KeyValue> {
    pub me: NodeId,
    pub config: Config,
    pub journal: Journal<M>,
    pub machine: M,
    /// The last transaction applied to the state machine.
    pub applied: LogPosition,
    /// `lastProcessedZxid`, as reported to other servers: the last transaction, or the start of an epoch that this
    /// server led.
    pub last_processed_zxid: Zxid,
    /// The newest zxid that this server knows to be committed.
    pub committed: Zxid,
    /// Committed transactions kept in memory for DIFF synchronization (`committedLog`).
    pub committed_log: ChunkedLog<Txn<M>>,
    /// The election round (`logicalclock`).
    pub round: u64,
    /// The vote that ended this server's last election, and its round.
    pub vote: Vote,
    pub vote_round: u64,
    /// The newest epoch that this server led and has not been superseded in.
    pub last_led_epoch: Option<u32>,
    pub phase: Phase<M>,
    /// The peers with an open election connection.
    pub election_peers: BTreeSet<NodeId>,
    /// The latest notification for each peer whose connection is still being opened.
    pub unsent_notifications: LiteMap<NodeId, Notification>,
    /// The pending requests of each connected client, in order.
    pub sessions: LiteMap<NodeId, VecDeque<QueuedRequest<M>>>,
    /// The snapshot that is being written.
    pub pending_snapshot: Option<PendingSnapshot<M>>,
    /// The log index at which the next snapshot is taken.
    pub next_snapshot_index: u64,
    pub truncation: Unhashed<Option<Box<Truncation>>>,
}

/// A snapshot that is being written. One received from the leader replaces the log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingSnapshot<M: Machine = KeyValue> {
    snapshot: Arc<Snapshot<M>>,
    is_from_leader: bool,
}

impl<M: Machine> Node<M> {
    pub fn boot(role: Role, config: Config, stable: &Stable<M>, ctx: &mut Ctx<'_, M>) -> Node<M> {
        match role {
            Role::Client => Node::Client(Client::boot(config, ctx.me(), ctx.presence())),
            Role::Voter | Role::Observer | Role::Spare => Node::Server(Server::boot(config, stable, ctx)),
        }
    }

    pub fn step(&mut self, event: Event<Zab<M>>, ctx: &mut Ctx<'_, M>) {
        match self {
            Node::Server(server) => server.step(event, ctx),
            Node::Client(client) => client.step(event, ctx),
        }
    }

    pub fn on_disk_error(&mut self, stable: &Stable<M>, ctx: &mut Ctx<'_, M>) {
        if let Node::Server(server) = self {
            server.on_disk_error(stable, ctx);
        }
    }
}

impl<M: Machine> Server<M> {
    /// Starts a server from its disk. It exits at once if ZooKeeper would refuse these files.
    pub fn boot(config: Config, stable: &Stable<M>, ctx: &mut Ctx<'_, M>) -> Server<M> {
        let me = ctx.me();
        if let Some(error) = stable.startup_error() {
            ctx.report(
                "{0} cannot load its database and exits: `{1}`. Wipe its whole disk, and it will sync from the leader",
                [me.into(), Text::verbatim(error).into()],
            );
            ctx.exit();
        }
        let journal = Journal::recover(stable, &config, ctx);
        let vote = Vote { leader: me, zxid: Zxid::ZERO, epoch: 0 };
        let mut server = Server {
            me,
            config,
            journal,
            machine: M::default(),
            applied: LogPosition::default(),
            last_processed_zxid: Zxid::ZERO,
            committed: Zxid::ZERO,
            committed_log: ChunkedLog::default(),
            round: 0,
            vote,
            vote_round: 0,
            last_led_epoch: None,
            phase: Phase::Looking(Looking::default()),
            election_peers: BTreeSet::new(),
            unsent_notifications: LiteMap::new(),
            sessions: LiteMap::new(),
            pending_snapshot: None,
            truncation: Unhashed(None),
            next_snapshot_index: 0,
        };
        server.load_database();
        server.schedule_next_snapshot(ctx);
        server.start_looking(ctx);
        server
    }

    pub fn step(&mut self, event: Event<Zab<M>>, ctx: &mut Ctx<'_, M>) {
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(timer) => self.on_timer(timer, ctx),
            Event::Input(input) => {
                ctx.note("{0} is a server; `{1}` is a client command", [self.me.into(), Text::verbatim(input).into()]);
            }
            Event::Durable { file, upto } => self.on_durable(file, upto, ctx),
            Event::Connected { peer, channel: ELECTION_CHANNEL } => self.on_election_connected(peer, ctx),
            Event::Connected { peer, channel: QUORUM_CHANNEL } => self.on_quorum_connected(peer, ctx),
            Event::Connected { peer, .. } => self.on_client_connected(peer, ctx),
            Event::Disconnected { peer, channel: ELECTION_CHANNEL, .. } => {
                self.election_peers.remove(&peer);
            }
            Event::Disconnected { peer, channel: QUORUM_CHANNEL, reason } => {
                self.on_quorum_lost(peer, reason.as_str(), ctx)
            }
            Event::Disconnected { peer, .. } => {
                self.sessions.remove(&peer);
            }
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message<M>, ctx: &mut Ctx<'_, M>) {
        match body {
            Message::Notification(notification) => self.on_notification(from, notification, ctx),
            Message::ClientRequest { xid, call, last_zxid_seen } => {
                self.on_client_request(from, xid, call, last_zxid_seen, ctx)
            }
            Message::Reply { .. } => ctx.expect(false, "a server received a message meant for a client"),
            body => match &self.phase {
                Phase::Leading(leader) if leader.learners.contains_key(&from) => {
                    self.on_learner_message(from, body, ctx)
                }
                Phase::Learning(learner) if learner.leader == from => self.on_leader_message(from, body, ctx),
                _ => {
                    ctx.note(
                        "{0} ignores a message from {1}, which is neither its leader nor its learner",
                        [self.me.into(), from.into()],
                    );
                    ctx.close(from, QUORUM_CHANNEL);
                }
            },
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_, M>) {
        match timer {
            Timer::Notify => self.on_notification_timeout(ctx),
            Timer::Reply(peer) => self.reply_to(peer, ctx),
            Timer::Finalize => self.on_finalize_timeout(ctx),
            Timer::Elect(leader) => self.on_oracle(leader, ctx),
            Timer::Read => self.return_to_looking("the connection to the leader timed out", ctx),
            Timer::Reconnect => self.on_reconnect(ctx),
            Timer::Tick => self.on_tick(ctx),
            Timer::Init => self.return_to_looking("no quorum joined within initLimit", ctx),
            Timer::Request | Timer::Retry => {}
        }
    }

    fn on_durable(&mut self, file: u8, upto: u64, ctx: &mut Ctx<'_, M>) {
        self.journal.on_durable(file, upto);
        if file == storage::SNAPSHOT_FILE && self.journal.is_synced(file) {
            self.on_snapshot_durable(ctx);
        }
        match &self.phase {
            Phase::Looking(_) => self.start_looking(ctx),
            Phase::Learning(_) => self.on_learner_durable(file, ctx),
            Phase::Leading(_) => self.on_leader_durable(file, ctx),
        }
    }

    /// Reloads the journal from disk after a failed write. With `keep_database`, the in-memory state is kept.
    pub fn on_disk_error(&mut self, stable: &Stable<M>, ctx: &mut Ctx<'_, M>) {
        self.journal = Journal::recover(stable, &self.config, ctx);
        self.pending_snapshot = None;
        self.applied.index = self.journal.log().last().index;
        self.return_to_looking("a disk write failed", ctx);
    }

    fn on_quorum_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        match &self.phase {
            Phase::Learning(learner) if learner.leader == peer => self.register_with_leader(ctx),
            Phase::Leading(_) => self.on_learner_connected(peer, ctx),
            _ => ctx.close(peer, QUORUM_CHANNEL),
        }
    }

    fn on_quorum_lost(&mut self, peer: NodeId, reason: &'static str, ctx: &mut Ctx<'_, M>) {
        match &self.phase {
            Phase::Learning(learner) if learner.leader == peer => self.on_leader_lost(reason, ctx),
            Phase::Leading(_) => self.on_learner_lost(peer, reason, ctx),
            _ => {}
        }
    }

    /// `currentEpoch`, or the proposed epoch at a leader that is synchronizing its learners.
    pub fn epoch(&self) -> u32 {
        match &self.phase {
            Phase::Leading(leader) if leader.phase >= LeaderPhase::Synchronization => leader.epoch,
            _ => self.journal.current_epoch(),
        }
    }

    /// The quorum port is open only at an elected leader (`Leader.LearnerCnxAcceptor`).
    pub fn is_listening(&self, channel: u8) -> bool {
        channel != QUORUM_CHANNEL || matches!(self.phase, Phase::Leading(_))
    }

    pub fn is_voter(&self) -> bool {
        self.journal.quorum_configs().current.is_voter(self.me)
    }

    /// Whether this server is outside the current configuration.
    pub fn is_spare(&self) -> bool {
        let members = &self.journal.quorum_configs().current;
        !members.is_voter(self.me) && !members.is_observer(self.me)
    }

    /// Whether this server is an established leader or a synchronized learner.
    pub fn is_serving(&self) -> bool {
        match &self.phase {
            Phase::Looking(_) => false,
            Phase::Learning(learner) => learner.stage == LearnerStage::Serving,
            Phase::Leading(leader) => leader.is_established(),
        }
    }

    pub fn follows(&self, leader: NodeId) -> bool {
        matches!(&self.phase, Phase::Learning(learner) if learner.leader == leader)
    }

    /// Leaves the current role and starts an election.
    pub fn return_to_looking(&mut self, reason: &'static str, ctx: &mut Ctx<'_, M>) {
        ctx.note("{0} goes back to LOOKING: {1}", [self.me.into(), Text::from(reason).into()]);
        self.leave_role(None, ctx);
    }

    /// Leaves the current role. With a designated successor, the election is skipped.
    pub fn leave_role(&mut self, successor: Option<NodeId>, ctx: &mut Ctx<'_, M>) {
        let phase = std::mem::replace(&mut self.phase, Phase::Looking(Looking::with_successor(successor)));
        let followed = if let Phase::Learning(learner) = &phase { Some(learner.leader) } else { None };
        let was_leading = matches!(phase, Phase::Leading(_));
        match phase {
            Phase::Looking(_) => {}
            Phase::Learning(learner) => {
                ctx.close(learner.leader, QUORUM_CHANNEL);
                ctx.cancel_timer(Timer::Read);
                ctx.cancel_timer(Timer::Reconnect);
                if learner.incoming_snapshot.is_some() {
                    ctx.mark(config::SNAP_DISCARDED);
                }
            }
            Phase::Leading(leader) => {
                ctx.cancel_timer(Timer::Tick);
                ctx.cancel_timer(Timer::Init);
                for peer in leader.learners.keys() {
                    ctx.close(*peer, QUORUM_CHANNEL);
                }
                if leader.is_established() {
                    ctx.output(Output::SteppedDown { epoch: leader.epoch });
                }
            }
        }
        for (client, _) in std::mem::take(&mut self.sessions) {
            ctx.close(client, CLIENT_CHANNEL);
        }
        ctx.output(Output::StoppedServing);
        match followed {
            Some(leader) => ctx.mark_as(config::LEFT, "left leader {0}", [leader.into()]),
            None if was_leading => ctx.mark_as(config::LEFT, "left the leader role", []),
            None => ctx.mark_as(config::LEFT, "left the election", []),
        }
        self.start_looking(ctx);
    }

    /// Starts the election once all writes are durable, so that a vote covers no transaction that a crash could lose.
    fn start_looking(&mut self, ctx: &mut Ctx<'_, M>) {
        let is_waiting = matches!(&self.phase, Phase::Looking(looking) if !looking.is_started);
        if is_waiting && self.journal.is_all_synced() {
            if !self.config.bugs.keep_database {
                self.fast_forward_database();
            }
            match self.looking().and_then(|looking| looking.successor) {
                Some(successor) => self.join_designated_leader(successor, ctx),
                None => self.begin_election(ctx),
            }
        }
    }

    /// Applies the rest of the log to the in-memory database, which survives an election (`ZooKeeperServer.shutdown`,
    /// `fastForwardDataBase`). A database that is ahead of the log is reloaded.
    fn fast_forward_database(&mut self) {
        let last = self.journal.log().last().index;
        if self.journal.log().zxid_at(self.applied.index) != Some(self.applied.zxid) {
            self.load_database();
        }
        for index in self.applied.index + 1..=last {
            self.apply_txn(index);
        }
    }

    /// Rebuilds the database from the snapshot and the whole log, including uncommitted transactions.
    pub fn load_database(&mut self) {
        let snapshot = self.journal.snapshot();
        self.machine = snapshot.state.clone();
        self.applied = snapshot.position;
        self.last_processed_zxid = snapshot.processed;
        self.committed = snapshot.position.zxid;
        self.committed_log = ChunkedLog::starting_at(snapshot.position.index + 1);
        for index in snapshot.position.index + 1..=self.journal.log().last().index {
            self.apply_txn(index);
        }
    }

    /// Applies the transaction at `index` and returns its result.
    pub fn apply_txn(&mut self, index: u64) -> Option<M::Response> {
        let txn = self.journal.log().get(index)?.clone();
        let response = match &txn.command {
            Command::Op(op) => self.machine.apply_at(txn.zxid.to_u64(), op),
            Command::Reconfig(_) | Command::Error(_) => M::Response::default(),
        };
        self.applied = LogPosition { index, zxid: txn.zxid };
        self.last_processed_zxid = txn.zxid;
        self.add_committed_proposal(index, txn);
        Some(response)
    }

    /// Adds a transaction to the in-memory commit log, for DIFF synchronization.
    pub fn add_committed_proposal(&mut self, index: u64, txn: Txn<M>) {
        if self.committed_log.next_index() != index {
            self.committed_log = ChunkedLog::starting_at(index);
        }
        self.committed_log.push(txn);
        self.committed_log.compact_through(index.saturating_sub(self.config.commit_log_count));
    }

    /// Picks the next snapshot point between half and all of `snapCount`, so that servers do not take snapshots at the
    /// same time.
    pub fn schedule_next_snapshot(&mut self, ctx: &mut Ctx<'_, M>) {
        let half = self.config.snap_count / 2;
        self.next_snapshot_index = self.applied.index + half + ctx.random("snapshot", half) + 1;
    }

    pub fn maybe_take_snapshot(&mut self, ctx: &mut Ctx<'_, M>) {
        if self.pending_snapshot.is_some() || self.applied.index < self.next_snapshot_index {
            return;
        }
        self.journal.roll_log();
        self.take_snapshot(false, ctx);
    }

    /// Starts writing the in-memory database to a snapshot.
    pub fn take_snapshot(&mut self, is_from_leader: bool, ctx: &mut Ctx<'_, M>) {
        let snapshot = Arc::new(Snapshot {
            position: self.applied,
            processed: self.last_processed_zxid,
            state: self.machine.clone(),
        });
        self.journal.save_snapshot(Arc::clone(&snapshot), ctx);
        self.pending_snapshot = Some(PendingSnapshot { snapshot, is_from_leader });
        self.schedule_next_snapshot(ctx);
    }

    fn on_snapshot_durable(&mut self, ctx: &mut Ctx<'_, M>) {
        let Some(pending_snapshot) = self.pending_snapshot.take() else { return };
        ctx.mark(config::SNAPSHOT_TAKEN);
        if pending_snapshot.is_from_leader {
            self.journal.install_snapshot(pending_snapshot.snapshot, ctx);
        } else {
            self.journal.adopt_snapshot(pending_snapshot.snapshot, self.config.snap_retain_count, ctx);
        }
    }
}
