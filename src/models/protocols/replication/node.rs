//! Nodes, and the server logic that primary and backup share: event dispatch, applying entries and compaction.

use std::collections::BTreeSet;
use std::sync::Arc;

use describe::Truncation;
use machines::key_value::KeyValue;
use sim::{Context, Event, NodeId, Unhashed};
use text::Text;

use super::backup::Backup;
use super::client::Client;
use super::config::{self, Config};
use super::disk::{self, Journal, Promotion, Record, Snapshot, Stable};
use super::ghost::Output;
use super::log::Position;
use super::message::{BackupProgress, Message};
use super::primary::Primary;
use super::reason::Reason;
use super::request::Request;
use super::{Input, Replication, Role, Timer};

pub type Ctx<'a> = Context<'a, Replication>;

/// A running server or client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node {
    Server(Box<Server>),
    Client(Box<Client>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ServerRole {
    Primary(Primary),
    Backup(Backup),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub me: NodeId,
    pub config: Config,
    /// The highest epoch seen. No message is sent in an epoch until it is durable.
    pub promotion: Promotion,
    /// The record number of `promotion`, until it is durable.
    pub unsynced_promotion: Option<u64>,
    pub journal: Journal,
    /// The commit index: the last entry that has the required replicas, or that no longer waits for them.
    pub committed: u64,
    /// The last entry applied to the state machine. It is both committed and durable here.
    pub applied: u64,
    pub machine: KeyValue,
    /// The newest durable snapshot. The log contains its position or starts right after it.
    pub snapshot: Arc<Snapshot>,
    pub unsynced_snapshot: Option<UnsyncedSnapshot>,
    /// Servers with an open connection, as seen from this end.
    pub connected_peers: BTreeSet<NodeId>,
    /// Reads waiting for the state machine to reach their session position.
    pub delayed_reads: Vec<Request>,
    pub truncation: Unhashed<Option<Box<Truncation>>>,
    pub role: ServerRole,
}

/// A snapshot that is written but not yet durable.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct UnsyncedSnapshot {
    pub record: u64,
    pub snapshot: Arc<Snapshot>,
    /// It was received from the primary and will replace this server's log and state.
    pub is_from_primary: bool,
}

impl Node {
    pub fn boot(role: Role, config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Node {
        match role {
            Role::Server => Node::Server(Box::new(Server::boot(config, stable, ctx))),
            Role::Client => Node::Client(Box::new(Client::boot(config, ctx.me()))),
        }
    }

    pub fn step(&mut self, event: Event<Replication>, ctx: &mut Ctx<'_>) {
        match self {
            Node::Server(server) => server.step(event, ctx),
            Node::Client(client) => client.step(event, ctx),
        }
    }
}

impl Server {
    /// Recovers from disk. With a blank disk, the server starts in epoch 1 with n1 as the primary.
    fn boot(config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Server {
        let is_first_boot = stable.promotion.number == 0;
        let promotion =
            if is_first_boot { Promotion { number: 1, primary: Some(NodeId(0)) } } else { stable.promotion };
        let snapshot = Arc::clone(&stable.snapshot);
        let mut server = Server {
            me: ctx.me(),
            config,
            promotion,
            unsynced_promotion: None,
            journal: Journal::recover(stable, config.bugs.ack_before_sync, ctx),
            committed: snapshot.index(),
            applied: snapshot.index(),
            machine: snapshot.state.clone(),
            snapshot,
            unsynced_snapshot: None,
            connected_peers: BTreeSet::new(),
            truncation: Unhashed(None),
            delayed_reads: Vec::new(),
            role: ServerRole::Backup(Backup::default()),
        };
        if is_first_boot {
            server.persist_promotion(promotion, ctx);
            server.reset_failure_timer(ctx);
        } else if promotion.primary == Some(server.me) {
            server.become_primary(ctx);
        } else {
            server.reset_failure_timer(ctx);
        }
        server
    }

    fn step(&mut self, event: Event<Replication>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(Timer::Heartbeat) => self.on_heartbeat_timer(ctx),
            Event::Timer(Timer::Failure) => self.on_failure_timeout(ctx),
            Event::Timer(Timer::Reconnect(peer)) => self.on_reconnect_timer(peer, ctx),
            Event::Timer(Timer::SemiSync(_)) => self.on_semi_sync_timeout(ctx),
            Event::Timer(Timer::Request | Timer::Retry) => {}
            Event::Input(Input::Promote) => self.on_promote(ctx),
            Event::Input(Input::Demote) => self.on_demote(ctx),
            Event::Input(Input::Cancel) => self.cancel_all_waits(ctx),
            Event::Input(input) => {
                ctx.note(
                    "{0} is a server; `{1}` is a client command",
                    [self.me.into(), Text::verbatim(input.to_string()).into()],
                );
            }
            Event::Durable { file: disk::LOG, upto } => self.on_log_durable(upto, ctx),
            Event::Durable { file: disk::PROMOTION, upto } => self.on_promotion_durable(upto, ctx),
            Event::Durable { upto, .. } => self.on_snapshot_durable(upto, ctx),
            Event::Connected { peer, .. } => self.on_connected(peer, ctx),
            Event::Disconnected { peer, reason, .. } => self.on_lost(peer, reason.as_str(), ctx),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, ctx: &mut Ctx<'_>) {
        match body {
            Message::Lead { promotion } => self.on_lead(from, promotion, ctx),
            Message::Append { promotion, previous, entries, committed } => {
                self.on_append(from, promotion, previous, entries, committed, ctx);
            }
            Message::Heartbeat { promotion, committed } => self.on_heartbeat(from, promotion, committed, ctx),
            Message::Chunk { promotion, part } => self.on_chunk(from, promotion, part, ctx),
            Message::Join { promotion, runs, floor } => self.on_join(from, promotion, &runs, floor, ctx),
            Message::Ack { promotion, progress } => self.on_ack(from, promotion, progress, ctx),
            Message::HeartbeatAck { promotion, applied } => self.on_heartbeat_ack(from, promotion, applied, ctx),
            Message::ChunkAck { promotion, upto } => self.on_chunk_ack(from, promotion, upto, ctx),
            Message::Superseded { by, primary } => self.on_superseded(from, by, primary, ctx),
            Message::Request { number, op, session_position } => {
                self.on_request(Request { client: from, number, op, session_position }, ctx);
            }
            Message::Cancel { number } => self.on_cancel(from, number, ctx),
            Message::Reply { .. } => ctx.expect(false, "a server received a response meant for a client"),
        }
    }

    pub fn is_server(&self, peer: NodeId) -> bool {
        peer.0 < self.config.server_count()
    }

    pub fn peers(&self) -> impl Iterator<Item = NodeId> + use<> {
        let me = self.me;
        (0..self.config.server_count()).map(NodeId).filter(move |peer| *peer != me)
    }

    /// Adopts an epoch and starts syncing it. `on_promotion_durable` continues from there.
    pub fn persist_promotion(&mut self, promotion: Promotion, ctx: &mut Ctx<'_>) {
        self.promotion = promotion;
        self.unsynced_promotion = Some(ctx.write(Record::Promotion(promotion)));
        ctx.sync(disk::PROMOTION);
    }

    fn on_promotion_durable(&mut self, upto: u64, ctx: &mut Ctx<'_>) {
        if self.unsynced_promotion.is_none_or(|record| record > upto) {
            return;
        }
        self.unsynced_promotion = None;
        if self.promotion.primary == Some(self.me) {
            self.maybe_become_primary(ctx);
        } else {
            self.send_join(ctx);
        }
    }

    /// Becomes primary if this server was promoted and both the promotion and its whole log are durable.
    fn maybe_become_primary(&mut self, ctx: &mut Ctx<'_>) {
        let is_promoted = self.promotion.primary == Some(self.me) && matches!(self.role, ServerRole::Backup(_));
        if is_promoted
            && self.unsynced_promotion.is_none()
            && self.journal.durable_index() == self.journal.log().last().index
        {
            self.become_primary(ctx);
        }
    }

    fn on_log_durable(&mut self, upto: u64, ctx: &mut Ctx<'_>) {
        self.journal.on_durable(upto);
        self.on_log_flushed(ctx);
        self.maybe_become_primary(ctx);
    }

    /// Reacts to a higher durable index.
    pub fn on_log_flushed(&mut self, ctx: &mut Ctx<'_>) {
        match self.role {
            ServerRole::Primary(_) => {
                self.advance_commit(ctx);
                self.replicate_to_all(ctx);
            }
            ServerRole::Backup(_) => {
                self.send_ack(ctx);
                self.apply_committed(ctx);
            }
        }
    }

    fn on_superseded(&mut self, from: NodeId, by: u64, primary: Option<NodeId>, ctx: &mut Ctx<'_>) {
        if by <= self.promotion.number {
            ctx.note("{0} reports epoch {1}, which is not newer than the current one", [from.into(), by.into()]);
            return;
        }
        self.become_backup(Promotion { number: by, primary }, ctx);
    }

    fn on_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        if !self.is_server(peer) {
            return;
        }
        self.connected_peers.insert(peer);
        if let ServerRole::Primary(_) = self.role {
            self.send_lead(peer, ctx);
        }
    }

    fn on_lost(&mut self, peer: NodeId, reason: &'static str, ctx: &mut Ctx<'_>) {
        if !self.is_server(peer) {
            self.delayed_reads.retain(|request| request.client != peer);
            return;
        }
        self.connected_peers.remove(&peer);
        match self.role {
            ServerRole::Primary(_) => self.on_backup_lost(peer, reason, ctx),
            ServerRole::Backup(_) if self.promotion.primary == Some(peer) => self.on_primary_lost(peer, reason, ctx),
            ServerRole::Backup(_) => {}
        }
    }

    pub fn progress(&self) -> BackupProgress {
        let written = self.journal.log().last().index;
        BackupProgress { written, flushed: self.journal.durable_index(), applied: self.applied }
    }

    pub fn applied_position(&self) -> Position {
        self.journal.log().position_at(self.applied).unwrap_or_default()
    }

    /// Applies the entries that are committed and durable here, then retries delayed reads.
    pub fn apply_committed(&mut self, ctx: &mut Ctx<'_>) {
        let upto = self.committed.min(self.journal.durable_index());
        if upto <= self.applied {
            return;
        }
        if self.config.bugs.apply_out_of_order && matches!(self.role, ServerRole::Backup(_)) {
            self.apply_out_of_order(upto);
            self.report_applied(ctx);
        } else {
            while self.applied < upto {
                self.applied += 1;
                let Some(entry) = self.journal.log().get(self.applied) else {
                    ctx.expect(false, "a committed entry is missing from the log");
                    return;
                };
                let answer = self.machine.apply(&entry.op);
                self.report_applied(ctx);
                self.record_write_result(answer, ctx);
            }
        }
        for request in std::mem::take(&mut self.delayed_reads) {
            self.on_request(request, ctx);
        }
        self.maybe_compact(ctx);
    }

    /// Seeded bug: applies the entries with even indexes first.
    fn apply_out_of_order(&mut self, upto: u64) {
        for parity in [0, 1] {
            for (index, entry) in self.journal.log().iter_from(self.applied + 1) {
                if index <= upto && index % 2 == parity {
                    self.machine.apply(&entry.op);
                }
            }
        }
        self.applied = upto;
    }

    pub fn report_applied(&self, ctx: &mut Ctx<'_>) {
        ctx.output(Output::Applied { position: self.applied_position(), digest: self.machine.digest() });
    }

    /// Starts a snapshot once the log holds twice `keep_entries` applied entries, so that the older half can be
    /// compacted. An unmatched backup must not: it may have to truncate, and cannot do so below a snapshot.
    fn maybe_compact(&mut self, ctx: &mut Ctx<'_>) {
        let keep = self.config.keep_entries;
        let is_unmatched = matches!(&self.role, ServerRole::Backup(backup) if !backup.is_matched);
        if is_unmatched
            || self.unsynced_snapshot.is_some()
            || self.applied < self.journal.log().compacted_index() + 2 * keep
        {
            return;
        }
        let runs = self.journal.log().runs_upto(self.applied);
        let snapshot = Arc::new(Snapshot { runs, state: self.machine.clone() });
        let record = ctx.write(Record::Snapshot(Arc::clone(&snapshot)));
        ctx.sync(disk::SNAPSHOT);
        self.unsynced_snapshot = Some(UnsyncedSnapshot { record, snapshot, is_from_primary: false });
    }

    fn on_snapshot_durable(&mut self, upto: u64, ctx: &mut Ctx<'_>) {
        let Some(synced) = self.unsynced_snapshot.take_if(|unsynced| unsynced.record <= upto) else {
            return;
        };
        self.snapshot = synced.snapshot;
        if synced.is_from_primary {
            self.install_snapshot(ctx);
            return;
        }
        let upto = self.snapshot.index().saturating_sub(self.config.keep_entries);
        ctx.note(
            "{0} has a snapshot at {1} and compacts its log up to {2}",
            [self.me.into(), self.snapshot.position().to_string().into(), upto.into()],
        );
        self.journal.compact_upto(upto, ctx);
    }

    fn on_demote(&mut self, ctx: &mut Ctx<'_>) {
        let ServerRole::Primary(_) = self.role else {
            ctx.note("{0} cannot be demoted: it is not the primary", [self.me.into()]);
            return;
        };
        ctx.mark(config::DEMOTED);
        self.step_down(Reason::Demoted, ctx);
        self.persist_promotion(Promotion { number: self.promotion.number, primary: None }, ctx);
    }
}
