//! Synchronization (the paper's phase 2): the leader sends each learner a DIFF, a TRUNC or a SNAP. The learner persists
//! the result before it acknowledges NEWLEADER.

use std::collections::VecDeque;
use std::sync::Arc;

use sim::ChunkedLog;
use sim::NodeId;

use super::Timer;
use super::config::{self, Release};
use super::ghost::Output;
use super::leader::LeaderPhase;
use super::learner::{LearnerStage, PendingWrite};
use super::log::{Command, Log, LogPosition, TXN_BYTES, Txn};
use super::machine::{KeyValue, Machine};
use super::members::QuorumConfigs;
use super::message::Message;
use super::server::{Ctx, Server};
use super::storage;
use super::zxid::Zxid;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SyncMode {
    Diff,
    Trunc,
    Snap,
}

/// How to synchronize a learner. The transactions after the zxid follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SyncPlan {
    Diff { after: Zxid },
    Trunc { to: Zxid },
    Snap,
}

/// The leader's in-memory commit log, on-disk log and last processed zxid.
pub struct LeaderHistory<'a, M: Machine = KeyValue> {
    pub committed: &'a ChunkedLog<Txn<M>>,
    pub disk: &'a Log<M>,
    pub processed: Zxid,
    /// The first index of each log file.
    pub files: &'a VecDeque<u64>,
    /// The most log to read instead of sending a snapshot; zero means no limit.
    pub size_limit_bytes: u64,
}

/// How to synchronize a learner whose history ends at `peer` (`LearnerHandler.syncFollower`).
pub fn plan_sync<M: Machine>(history: &LeaderHistory<'_, M>, peer: Zxid) -> SyncPlan {
    let committed = history.committed;
    let newest = committed.last().map_or(history.processed, |txn| txn.zxid);
    let oldest = committed.get(committed.first_index()).map_or(newest, |txn| txn.zxid);
    if peer == history.processed {
        return SyncPlan::Diff { after: peer };
    }
    if peer > newest && !peer.is_epoch_start() {
        return SyncPlan::Trunc { to: newest };
    }
    if peer >= oldest && peer <= newest {
        return find_sync_point(committed.iter().map(|(_, txn)| txn.zxid), peer);
    }
    let disk = history.disk;
    let first = disk.get(disk.base().index + 1).map(|txn| txn.zxid);
    let is_on_disk = first.is_some_and(|first| first <= peer) && disk.last().zxid >= oldest;
    // The size counts whole files, after the one that has the learner's last zxid (`FileTxnIterator.getStorageSize`).
    let at = disk.floor(peer).map_or(0, |position| position.index);
    let next = history.files.iter().find(|first| **first > at);
    let missing = next.map_or(0, |first| (disk.last().index + 1).saturating_sub(*first)) * TXN_BYTES;
    if peer < oldest && is_on_disk && (history.size_limit_bytes == 0 || missing <= history.size_limit_bytes) {
        return find_sync_point(disk.iter_from(disk.base().index + 1).map(|(_, txn)| txn.zxid), peer);
    }
    SyncPlan::Snap
}

/// Looks for the learner's last transaction among the leader's. A TRUNC must not cross an epoch.
fn find_sync_point(zxids: impl Iterator<Item = Zxid>, peer: Zxid) -> SyncPlan {
    let mut before = Zxid::ZERO;
    for zxid in zxids {
        if zxid == peer {
            return SyncPlan::Diff { after: peer };
        }
        if zxid > peer {
            return if peer.is_epoch_start() {
                SyncPlan::Diff { after: peer }
            } else if zxid.epoch != peer.epoch {
                SyncPlan::Snap
            } else {
                SyncPlan::Trunc { to: before }
            };
        }
        before = zxid;
    }
    SyncPlan::Snap
}

/// A snapshot that is being received.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct IncomingSnapshot {
    position: LogPosition,
    processed: Zxid,
    total: u32,
    checksum: u64,
    bytes: Vec<u8>,
}

impl IncomingSnapshot {
    pub fn percent(&self) -> u8 {
        (self.bytes.len() as u64 * 100 / u64::from(self.total.max(1))).min(100) as u8
    }

    fn is_complete(&self) -> bool {
        self.bytes.len() as u64 == u64::from(self.total)
    }
}

/// Decodes a snapshot. Returns None if it is corrupt or truncated.
pub fn decode_snapshot<M: Machine>(bytes: &[u8], checksum: u64) -> Option<M> {
    let machine = M::decode(bytes);
    (machine.digest() == checksum).then_some(machine)
}

impl<M: Machine> Server<M> {
    /// Leader: synchronizes a learner. From now on it also receives every new proposal, even before NEWLEADER.
    pub fn sync_learner(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        let only_synced = self.config.bugs.propose_to_synced_only;
        let Some(leader) = self.leader() else { return };
        let epoch = leader.epoch;
        let Some(handler) = leader.learners.get_mut(&peer) else { return };
        let Some(last) = handler.peer_last_zxid.take() else { return };
        handler.is_forwarding = !only_synced;
        let is_observer = handler.is_observer;
        let size_limit_bytes =
            self.journal.snapshot().state.encode().len() as u64 * self.config.snapshot_size_factor / 100;
        let history = LeaderHistory {
            committed: &self.committed_log,
            disk: self.journal.log(),
            processed: self.last_processed_zxid,
            files: self.journal.log_files(),
            size_limit_bytes,
        };
        let after = match plan_sync(&history, last) {
            SyncPlan::Diff { after } => {
                ctx.mark_as(config::DIFF_SENT, "DIFF sent to {0}", [peer.into()]);
                let template = if after == self.applied.zxid || after == self.last_processed_zxid {
                    "{0} sends an empty DIFF to {1}: both logs end at zxid {2}"
                } else {
                    "{0} sends a DIFF to {1}: the transactions after zxid {2}"
                };
                self.note_plan(template, peer, after, ctx);
                ctx.send(peer, Message::Diff { last: self.last_processed_zxid });
                after
            }
            SyncPlan::Trunc { to } => {
                ctx.mark_as(config::TRUNC_SENT, "TRUNC sent to {0}", [peer.into()]);
                self.note_plan(
                    "{0} sends TRUNC to {1}: its transactions after zxid {2} are not committed",
                    peer,
                    to,
                    ctx,
                );
                ctx.send(peer, Message::Trunc { to });
                to
            }
            SyncPlan::Snap => {
                ctx.mark_as(config::SNAP_SENT, "SNAP sent to {0}", [peer.into()]);
                self.note_plan(
                    "{0} sends a full snapshot (SNAP) to {1}, which it cannot catch up from zxid {2} with a DIFF",
                    peer,
                    last,
                    ctx,
                );
                self.send_snapshot(peer, ctx);
                self.applied.zxid
            }
        };
        self.send_history(peer, after, is_observer, ctx);
        let quorum_configs = self.configs_for_new_leader();
        ctx.send(peer, Message::NewLeader { epoch, quorum_configs });
    }

    fn note_plan(&self, template: &'static str, peer: NodeId, zxid: Zxid, ctx: &mut Ctx<'_, M>) {
        ctx.note(template, [self.me.into(), peer.into(), ctx.arg(zxid)]);
    }

    fn send_snapshot(&self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        let bytes = self.machine.encode();
        let checksum = self.machine.digest();
        ctx.send(
            peer,
            Message::Snap {
                position: self.applied,
                processed: self.last_processed_zxid,
                bytes: bytes.len() as u32,
                checksum,
            },
        );
        let size = self.config.snapshot_chunk_bytes.max(1);
        for (number, chunk) in bytes.chunks(size as usize).enumerate() {
            ctx.send(peer, Message::Chunk { offset: number as u32 * size, bytes: Arc::from(chunk) });
        }
    }

    /// Sends the committed transactions after `after` and, to followers, the outstanding proposals.
    fn send_history(&mut self, peer: NodeId, after: Zxid, is_observer: bool, ctx: &mut Ctx<'_, M>) {
        let log = self.journal.log();
        let first = self.committed_log.first_index();
        let from_disk = log.iter_from(log.base().index + 1).take_while(|(index, _)| *index < first);
        let all = from_disk.map(|(_, txn)| txn).chain(self.committed_log.iter().map(|(_, txn)| txn));
        for txn in all.filter(|txn| txn.zxid > after) {
            if is_observer {
                ctx.send(peer, Message::Inform(txn.clone()));
            } else {
                ctx.send(peer, Message::Proposal(txn.clone()));
                ctx.send(peer, Message::Commit { zxid: txn.zxid });
            }
        }
        if is_observer || self.config.bugs.propose_to_synced_only {
            return;
        }
        let proposed: Vec<Txn<M>> = match &self.phase {
            super::server::Phase::Leading(leader) => {
                leader.outstanding.iter().filter_map(|proposal| log.get(proposal.index)).cloned().collect()
            }
            _ => Vec::new(),
        };
        for txn in proposed {
            ctx.send(peer, Message::Proposal(txn));
        }
    }

    /// Leader: a learner has acknowledged NEWLEADER.
    pub fn on_new_leader_ack(&mut self, from: NodeId, epoch: u32, ctx: &mut Ctx<'_, M>) {
        let only_synced = self.config.bugs.propose_to_synced_only;
        let Some(leader) = self.leader().filter(|leader| leader.epoch == epoch) else { return };
        let Some(handler) = leader.learners.get_mut(&from).filter(|handler| !handler.has_acked_new_leader) else {
            return;
        };
        handler.has_acked_new_leader = true;
        handler.is_forwarding |= only_synced;
        if leader.is_established() {
            self.send_up_to_date(from, ctx);
        } else {
            // An observer counts too, if it is a voter in the pending configuration.
            self.count_new_leader_ack(from, ctx);
        }
    }

    pub fn count_new_leader_ack(&mut self, from: NodeId, ctx: &mut Ctx<'_, M>) {
        let quorum_configs = self.journal.quorum_configs().clone();
        let Some(leader) = self.leader().filter(|leader| leader.phase == LeaderPhase::Synchronization) else { return };
        leader.new_leader_acks.insert(from);
        // The quorum must include the leader's own write of `currentEpoch`.
        if leader.new_leader_acks.contains(&ctx.me())
            && quorum_configs.has_quorum(&|id| leader.new_leader_acks.contains(&id))
        {
            self.establish(ctx);
        }
    }

    /// Learner: enters synchronization. Returns false unless its last step was to send ACKEPOCH.
    fn start_syncing(&mut self, sync_mode: SyncMode) -> bool {
        let Some(learner) = self.learner().filter(|learner| learner.stage == LearnerStage::AckedEpoch) else {
            return false;
        };
        learner.stage = LearnerStage::Syncing;
        learner.sync_mode = sync_mode;
        true
    }

    pub fn on_diff(&mut self) {
        let wants_snapshot = self.learner().is_some_and(|learner| learner.wants_snapshot);
        if !wants_snapshot {
            self.start_syncing(SyncMode::Diff);
        } else if self.start_syncing(SyncMode::Snap) {
            // The learner claimed to be empty and got a DIFF, so the leader's state is empty too.
            self.machine = M::default();
            self.applied = LogPosition::default();
            self.last_processed_zxid = Zxid::ZERO;
            self.committed_log = ChunkedLog::starting_at(1);
        }
    }

    pub fn on_trunc(&mut self, to: Zxid, ctx: &mut Ctx<'_, M>) {
        if !self.start_syncing(SyncMode::Trunc) {
            return;
        }
        let position = self.journal.log().floor(to).filter(|position| position.zxid == to || to.is_epoch_start());
        let ignores_newer_snapshot = self.config.bugs.trunc_behind_snapshot;
        let Some(position) = position
            .filter(|position| ignores_newer_snapshot || position.index >= self.journal.snapshot().position.index)
        else {
            // ZooKeeper truncates the log and reloads the newer snapshot (`ZKDatabase.truncateLog`), as the seeded bug
            // `trunc_behind_snapshot` does. It exits only if the log cannot be truncated. The model requests a
            // snapshot.
            ctx.note(
                "{0} cannot truncate to zxid {1} because its snapshot is newer, and requests a full snapshot",
                [self.me.into(), ctx.arg(to)],
            );
            self.request_snapshot(ctx);
            return;
        };
        let first = self.journal.log().get(position.index + 1).map(crate::describe::state::summary);
        self.truncation.0 = first.map(|op| Box::new(describe::Truncation::new(ctx.monotonic(), &op)));
        self.journal.truncate_after(position.index, ctx);
        self.load_database();
        // With `trunc_behind_snapshot`, a newer snapshot is now mistaken for the state at `to`.
        self.applied = position;
        self.last_processed_zxid = to;
    }

    pub fn on_snap(&mut self, position: LogPosition, processed: Zxid, total: u32, checksum: u64, ctx: &mut Ctx<'_, M>) {
        if !self.start_syncing(SyncMode::Snap) {
            return;
        }
        if let Some(learner) = self.learner() {
            learner.incoming_snapshot =
                Some(IncomingSnapshot { position, processed, total, checksum, bytes: Vec::new() });
        }
        self.maybe_load_snapshot(ctx);
    }

    pub fn on_chunk(&mut self, offset: u32, bytes: &[u8], ctx: &mut Ctx<'_, M>) {
        let Some(incoming) = self.learner().and_then(|learner| learner.incoming_snapshot.as_mut()) else { return };
        if incoming.bytes.len() as u64 == u64::from(offset) {
            incoming.bytes.extend_from_slice(bytes);
        }
        self.maybe_load_snapshot(ctx);
    }

    fn maybe_load_snapshot(&mut self, ctx: &mut Ctx<'_, M>) {
        let Some(learner) = self.learner() else { return };
        let Some(incoming) = learner.incoming_snapshot.take_if(|incoming| incoming.is_complete()) else { return };
        let Some(machine) = decode_snapshot(&incoming.bytes, incoming.checksum) else {
            ctx.mark(config::SNAP_DISCARDED);
            self.return_to_looking("the snapshot failed its checksum", ctx);
            return;
        };
        self.machine = machine;
        self.applied = incoming.position;
        self.last_processed_zxid = incoming.processed;
        self.committed_log = ChunkedLog::starting_at(incoming.position.index + 1);
    }

    /// Learner: persists the snapshot, the log and the epoch, in that order, and then acknowledges NEWLEADER.
    pub fn on_new_leader(&mut self, quorum_configs: QuorumConfigs, ctx: &mut Ctx<'_, M>) {
        let bugs = self.config.bugs;
        let Some(learner) = self.learner().filter(|learner| learner.stage == LearnerStage::Syncing) else { return };
        if learner.incoming_snapshot.is_some() {
            ctx.expect(false, "NEWLEADER arrived before the end of the snapshot");
            return;
        }
        learner.stage = LearnerStage::Persisting;
        learner.members = Some(quorum_configs.current);
        let sync_mode = learner.sync_mode;
        self.journal.set_last_seen_config(&quorum_configs.last_seen, ctx);
        ctx.cancel_timer(Timer::Read);
        let is_diff = sync_mode == SyncMode::Diff;
        let is_late = bugs.epoch_before_log || bugs.ack_before_flush || self.config.release == Release::EpochFirst;
        if is_diff && is_late {
            self.start_write(PendingWrite::Epoch, ctx);
        } else {
            self.apply_committed(ctx);
            if is_diff {
                if self.config.release == Release::LogsAll {
                    self.log_proposed(ctx);
                }
                self.start_write(PendingWrite::Log, ctx);
            } else {
                self.take_snapshot(sync_mode == SyncMode::Snap, ctx);
                self.start_write(PendingWrite::Snapshot, ctx);
            }
        }
        self.continue_persisting(ctx);
    }

    /// Applies the transactions that were committed during synchronization. After a SNAP they become part of the
    /// snapshot; otherwise they are logged.
    fn apply_committed(&mut self, ctx: &mut Ctx<'_, M>) {
        loop {
            let Some(learner) = self.learner() else { return };
            let (sync_mode, committed) = (learner.sync_mode, learner.committed);
            let Some(txn) = learner.packets_not_logged.pop_front_if(|txn| txn.zxid <= committed) else { return };
            if sync_mode == SyncMode::Snap {
                if let Command::Op(op) = &txn.command {
                    self.machine.apply_at(txn.zxid.to_u64(), op);
                }
                self.applied = LogPosition { index: self.applied.index + 1, zxid: txn.zxid };
                self.last_processed_zxid = txn.zxid;
                self.add_committed_proposal(self.applied.index, txn);
            } else {
                let index = self.journal.append(txn, ctx);
                self.apply_txn(index);
            }
        }
    }

    /// Also logs the uncommitted proposals before acknowledging NEWLEADER.
    fn log_proposed(&mut self, ctx: &mut Ctx<'_, M>) {
        let Some(learner) = self.learner() else { return };
        learner.has_logged_all = true;
        for txn in std::mem::take(&mut learner.packets_not_logged) {
            let index = self.journal.append(txn, ctx);
            if let Some(learner) = self.learner() {
                learner.pending_txns.push_back(index);
            }
        }
    }

    fn start_write(&mut self, save: PendingWrite, ctx: &mut Ctx<'_, M>) {
        let epoch = self.learner().map_or(0, |learner| learner.epoch);
        match save {
            PendingWrite::Snapshot => {}
            PendingWrite::Log => ctx.sync(storage::LOG_FILE),
            PendingWrite::Epoch => self.journal.set_current_epoch(epoch, ctx),
            PendingWrite::LateLog => {
                self.apply_committed(ctx);
                ctx.sync(storage::LOG_FILE);
            }
        }
        if let Some(learner) = self.learner() {
            learner.pending_write = save;
        }
    }

    /// Learner: starts the next write if the previous one is durable, and acknowledges NEWLEADER after the last.
    pub fn continue_persisting(&mut self, ctx: &mut Ctx<'_, M>) {
        let late = self.config.bugs.epoch_before_log;
        loop {
            let Some(learner) = self.learner().filter(|learner| learner.stage == LearnerStage::Persisting) else {
                return;
            };
            let is_diff = learner.sync_mode == SyncMode::Diff;
            let (save, leader, epoch) = (learner.pending_write, learner.leader, learner.epoch);
            match save {
                PendingWrite::Snapshot if self.pending_snapshot.is_none() => self.start_write(PendingWrite::Log, ctx),
                PendingWrite::Log if self.journal.is_synced(storage::LOG_FILE) => {
                    self.start_write(PendingWrite::Epoch, ctx)
                }
                PendingWrite::Epoch if self.journal.is_synced(storage::CURRENT_EPOCH_FILE) && is_diff && late => {
                    self.start_write(PendingWrite::LateLog, ctx);
                }
                PendingWrite::Epoch if self.journal.is_synced(storage::CURRENT_EPOCH_FILE) => {
                    if is_diff && self.config.release == Release::EpochFirst {
                        self.apply_committed(ctx);
                        self.log_proposed(ctx);
                        ctx.sync(storage::LOG_FILE);
                    }
                    break self.ack_new_leader(leader, epoch, ctx);
                }
                PendingWrite::LateLog if self.journal.is_synced(storage::LOG_FILE) => {
                    break self.ack_new_leader(leader, epoch, ctx);
                }
                _ => return,
            }
        }
    }

    fn ack_new_leader(&mut self, leader: NodeId, epoch: u32, ctx: &mut Ctx<'_, M>) {
        if let Some(learner) = self.learner() {
            learner.stage = LearnerStage::AckedNewLeader;
        }
        ctx.set_timer(Timer::Read, self.config.sync_timeout());
        ctx.output(Output::AckedNewLeader { epoch });
        ctx.send(leader, Message::Ack { zxid: Zxid::new(epoch, 0) });
    }

    /// Pops the next logged proposal, if it is committed.
    fn pop_committed(&mut self, upto: Zxid) -> Option<u64> {
        let next = *self.learner()?.pending_txns.front()?;
        self.journal.log().zxid_at(next).filter(|zxid| *zxid <= upto)?;
        self.learner()?.pending_txns.pop_front()
    }

    /// Learner: handles UPTODATE. Logs the proposals received in the meantime and starts serving.
    pub fn on_up_to_date(&mut self, ctx: &mut Ctx<'_, M>) {
        if !self.activate_leader_config(ctx) {
            return;
        }
        let last = self.journal.log().last().index;
        let Some(learner) = self.learner().filter(|learner| learner.stage == LearnerStage::AckedNewLeader) else {
            return;
        };
        learner.stage = LearnerStage::Serving;
        // Releases before 3.9.3 may have logged proposals without acknowledging them.
        learner.acked_index = learner.pending_txns.front().map_or(last, |first| first - 1);
        let (leader, epoch, committed) = (learner.leader, learner.epoch, learner.committed);
        learner.committed = Zxid::ZERO;
        let packets = std::mem::take(&mut learner.packets_not_logged);
        ctx.send(leader, Message::Ack { zxid: Zxid::new(epoch, 0) });
        while let Some(index) = self.pop_committed(committed) {
            self.apply_txn(index);
        }
        for txn in packets {
            let is_committed = txn.zxid <= committed;
            let index = self.journal.append(txn, ctx);
            ctx.sync(storage::LOG_FILE);
            if is_committed {
                self.apply_txn(index);
            } else if let Some(learner) = self.learner() {
                learner.pending_txns.push_back(index);
            }
        }
        self.ack_durable_proposals(ctx);
        self.vote.epoch = epoch;
        self.committed = self.committed.max(self.applied.zxid);
        ctx.output(Output::StartedServing { zxid: self.applied.zxid, digest: self.machine.digest() });
        if self.last_led_epoch.take_if(|led| *led < epoch).is_some() {
            ctx.mark_as(config::SUPERSEDED, "superseded by {0}", [leader.into()]);
        }
        ctx.mark_as(config::SYNCED, "synced with {0}", [leader.into()]);
        ctx.note(
            "{0} is in sync with leader {1} at zxid {2} and starts serving clients",
            [self.me.into(), leader.into(), ctx.arg(self.applied.zxid)],
        );
    }
}
