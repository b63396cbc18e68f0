//! A server's state, and the dispatch of events to the protocol's phases.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use litemap::LiteMap;
use sim::ChunkedLog;
use sim::{Context, Event, NodeId};
use text::Text;

use super::client::Client;
use super::config::{self, Config};
use super::election::{Looking, Notification, State, Vote};
use super::ghost::Output;
use super::leader::{Leader, Step};
use super::learner::{Learner, Stage};
use super::log::{Command, Place, Snapshot, Txn};
use super::machine::{KeyValue, Machine};
use super::message::{CLIENT, ELECTION, Message, QUORUM};
use super::service::Pending;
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
    pub fn state(&self) -> State {
        match self {
            Phase::Looking(_) => State::Looking,
            Phase::Learning(learner) if learner.is_observer => State::Observing,
            Phase::Learning(_) => State::Following,
            Phase::Leading(_) => State::Leading,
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
    pub applied: Place,
    /// `lastProcessedZxid`, as reported to other servers: the last transaction, or the start of an epoch that this server led.
    pub processed: Zxid,
    /// The newest zxid that this server knows to be committed.
    pub committed: Zxid,
    /// Committed transactions kept in memory for learners that are a little behind.
    pub committed_log: ChunkedLog<Txn<M>>,
    /// The election round (`logicalclock`).
    pub round: u64,
    /// The vote that ended this server's last election, and its round.
    pub vote: Vote,
    pub vote_round: u64,
    /// The newest epoch that this server led and has not been superseded in.
    pub led: Option<u32>,
    pub phase: Phase<M>,
    /// Peers with an open election connection, and the notifications that wait for one.
    pub linked: BTreeSet<NodeId>,
    pub unsent: LiteMap<NodeId, Notification>,
    /// The pending requests of each connected client, in order.
    pub sessions: LiteMap<NodeId, VecDeque<Pending<M>>>,
    /// The snapshot that is being written.
    pub saving: Option<Saving<M>>,
    /// The log index at which the next snapshot is taken.
    pub snapshot_at: u64,
}

/// A snapshot that is being written. One received from the leader replaces the log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Saving<M: Machine = KeyValue> {
    snapshot: Arc<Snapshot<M>>,
    installs: bool,
}

impl<M: Machine> Node<M> {
    pub fn boot(role: Role, config: Config, stable: &Stable<M>, ctx: &mut Ctx<'_, M>) -> Node<M> {
        match role {
            Role::Client => Node::Client(Client::boot(config, ctx.me())),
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
    pub fn boot(config: Config, stable: &Stable<M>, ctx: &mut Ctx<'_, M>) -> Server<M> {
        let me = ctx.me();
        let journal = Journal::recover(stable, &config, ctx);
        let vote = Vote { leader: me, zxid: Zxid::NONE, epoch: 0 };
        let mut server = Server {
            me,
            config,
            journal,
            machine: M::default(),
            applied: Place::default(),
            processed: Zxid::NONE,
            committed: Zxid::NONE,
            committed_log: ChunkedLog::default(),
            round: 0,
            vote,
            vote_round: 0,
            led: None,
            phase: Phase::Looking(Looking::default()),
            linked: BTreeSet::new(),
            unsent: LiteMap::new(),
            sessions: LiteMap::new(),
            saving: None,
            snapshot_at: 0,
        };
        server.load();
        server.choose_snapshot(ctx);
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
            Event::Connected { peer, channel: ELECTION } => self.on_election_connected(peer, ctx),
            Event::Connected { peer, channel: QUORUM } => self.on_quorum_connected(peer, ctx),
            Event::Connected { peer, .. } => self.on_client_connected(peer, ctx),
            Event::Disconnected { peer, channel: ELECTION, .. } => {
                self.linked.remove(&peer);
            }
            Event::Disconnected { peer, channel: QUORUM, reason: why } => self.on_quorum_lost(peer, why.as_str(), ctx),
            Event::Disconnected { peer, .. } => {
                self.sessions.remove(&peer);
            }
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message<M>, ctx: &mut Ctx<'_, M>) {
        match body {
            Message::Notification(note) => self.on_notification(from, note, ctx),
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
                    ctx.close(from, QUORUM);
                }
            },
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_, M>) {
        match timer {
            Timer::Notify => self.on_notify(ctx),
            Timer::Finalize => self.on_finalize(ctx),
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
        if file == storage::SNAPSHOT && self.journal.is_synced(file) {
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
        self.saving = None;
        self.applied.index = self.journal.log().last().index;
        self.return_to_looking("a disk write failed", ctx);
    }

    fn on_quorum_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        match &self.phase {
            Phase::Learning(learner) if learner.leader == peer => self.register(ctx),
            Phase::Leading(_) => self.on_learner_connected(peer, ctx),
            _ => ctx.close(peer, QUORUM),
        }
    }

    fn on_quorum_lost(&mut self, peer: NodeId, why: &'static str, ctx: &mut Ctx<'_, M>) {
        match &self.phase {
            Phase::Learning(learner) if learner.leader == peer => self.on_leader_lost(why, ctx),
            Phase::Leading(_) => self.on_learner_lost(peer, why, ctx),
            _ => {}
        }
    }

    /// `currentEpoch`, or the proposed epoch at a leader that is synchronizing its learners.
    pub fn epoch(&self) -> u32 {
        match &self.phase {
            Phase::Leading(leader) if leader.step >= Step::Synchronization => leader.epoch,
            _ => self.journal.current(),
        }
    }

    /// The quorum port is open only at an elected leader (`Leader.LearnerCnxAcceptor`).
    pub fn listens(&self, channel: u8) -> bool {
        channel != QUORUM || matches!(self.phase, Phase::Leading(_))
    }

    pub fn is_voter(&self) -> bool {
        self.journal.electorate().current.is_voter(self.me)
    }

    /// Whether this server is outside the current configuration.
    pub fn is_spare(&self) -> bool {
        let members = &self.journal.electorate().current;
        !members.is_voter(self.me) && !members.is_observer(self.me)
    }

    /// Whether this server is an established leader or a synchronized learner.
    pub fn is_serving(&self) -> bool {
        match &self.phase {
            Phase::Looking(_) => false,
            Phase::Learning(learner) => learner.stage == Stage::Serving,
            Phase::Leading(leader) => leader.is_established(),
        }
    }

    pub fn follows(&self, leader: NodeId) -> bool {
        matches!(&self.phase, Phase::Learning(learner) if learner.leader == leader)
    }

    /// Leaves the current role and starts an election.
    pub fn return_to_looking(&mut self, why: &'static str, ctx: &mut Ctx<'_, M>) {
        ctx.note("{0} goes back to LOOKING: {1}", [self.me.into(), Text::from(why).into()]);
        self.leave(None, ctx);
    }

    /// Leaves the current role. With a designated successor, the election is skipped.
    pub fn leave(&mut self, successor: Option<NodeId>, ctx: &mut Ctx<'_, M>) {
        let phase = std::mem::replace(&mut self.phase, Phase::Looking(Looking::under(successor)));
        let followed = if let Phase::Learning(learner) = &phase { Some(learner.leader) } else { None };
        let was_leading = matches!(phase, Phase::Leading(_));
        match phase {
            Phase::Looking(_) => {}
            Phase::Learning(learner) => {
                ctx.close(learner.leader, QUORUM);
                ctx.cancel_timer(Timer::Read);
                ctx.cancel_timer(Timer::Reconnect);
                if learner.incoming.is_some() {
                    ctx.mark(config::SNAP_DISCARDED);
                }
            }
            Phase::Leading(leader) => {
                ctx.cancel_timer(Timer::Tick);
                ctx.cancel_timer(Timer::Init);
                for peer in leader.learners.keys() {
                    ctx.close(*peer, QUORUM);
                }
                if leader.is_established() {
                    ctx.output(Output::SteppedDown { epoch: leader.epoch });
                }
            }
        }
        for (client, _) in std::mem::take(&mut self.sessions) {
            ctx.close(client, CLIENT);
        }
        ctx.output(Output::StoppedServing);
        match followed {
            Some(leader) => ctx.mark_as(config::LEFT, "left leader {0}", [leader.into()]),
            None if was_leading => ctx.mark_as(config::LEFT, "left the leader role", []),
            None => ctx.mark_as(config::LEFT, "left the election", []),
        }
        self.start_looking(ctx);
    }

    /// Starts the election once all writes are durable, because a vote must not claim transactions that a crash could lose.
    fn start_looking(&mut self, ctx: &mut Ctx<'_, M>) {
        let waits = matches!(&self.phase, Phase::Looking(looking) if !looking.is_started);
        if waits && self.journal.is_clean() {
            if !self.config.flaws.keep_database {
                self.catch_up();
            }
            match self.looking().and_then(|looking| looking.successor) {
                Some(successor) => self.succeed(successor, ctx),
                None => self.begin_election(ctx),
            }
        }
    }

    /// Applies the rest of the log to the in-memory database, which survives an election (`ZooKeeperServer.shutdown`,
    /// `fastForwardDataBase`). A database that is ahead of the log is reloaded.
    fn catch_up(&mut self) {
        let last = self.journal.log().last().index;
        if self.journal.log().zxid_at(self.applied.index) != Some(self.applied.zxid) {
            self.load();
        }
        for index in self.applied.index + 1..=last {
            self.apply_txn(index);
        }
    }

    /// Rebuilds the database from the snapshot and the whole log, including uncommitted transactions.
    pub fn load(&mut self) {
        let snapshot = self.journal.snapshot();
        self.machine = snapshot.state.clone();
        self.applied = snapshot.place;
        self.processed = snapshot.processed;
        self.committed = snapshot.place.zxid;
        self.committed_log = ChunkedLog::starting_at(snapshot.place.index + 1);
        for index in snapshot.place.index + 1..=self.journal.log().last().index {
            self.apply_txn(index);
        }
    }

    /// Applies the transaction at `index` and returns its result.
    pub fn apply_txn(&mut self, index: u64) -> Option<M::Response> {
        let txn = self.journal.log().get(index)?.clone();
        let answer = match &txn.command {
            Command::Op(op) => self.machine.apply_at(txn.zxid.number(), op),
            Command::Reconfig(_) | Command::Error(_) => M::Response::default(),
        };
        self.applied = Place { index, zxid: txn.zxid };
        self.processed = txn.zxid;
        self.add_committed_proposal(index, txn);
        Some(answer)
    }

    /// Adds a transaction to the in-memory commit log, for DIFF synchronization.
    pub fn add_committed_proposal(&mut self, index: u64, txn: Txn<M>) {
        if self.committed_log.next_index() != index {
            self.committed_log = ChunkedLog::starting_at(index);
        }
        self.committed_log.push(txn);
        self.committed_log.compact_through(index.saturating_sub(self.config.commit_log));
    }

    /// Picks the next snapshot point between half and all of `snapCount`, so that servers do not take snapshots at the same
    /// time.
    pub fn choose_snapshot(&mut self, ctx: &mut Ctx<'_, M>) {
        let half = self.config.snap_count / 2;
        self.snapshot_at = self.applied.index + half + ctx.random("snapshot", half) + 1;
    }

    pub fn save_when_due(&mut self, ctx: &mut Ctx<'_, M>) {
        if self.saving.is_some() || self.applied.index < self.snapshot_at {
            return;
        }
        self.journal.roll();
        self.save(false, ctx);
    }

    pub fn save(&mut self, installs: bool, ctx: &mut Ctx<'_, M>) {
        let snapshot =
            Arc::new(Snapshot { place: self.applied, processed: self.processed, state: self.machine.clone() });
        self.journal.save(Arc::clone(&snapshot), ctx);
        self.saving = Some(Saving { snapshot, installs });
        self.choose_snapshot(ctx);
    }

    fn on_snapshot_durable(&mut self, ctx: &mut Ctx<'_, M>) {
        let Some(saving) = self.saving.take() else { return };
        ctx.mark(config::SNAPSHOT_TAKEN);
        if saving.installs {
            self.journal.install(saving.snapshot, ctx);
        } else {
            self.journal.keep(saving.snapshot, self.config.retain, ctx);
        }
    }
}
