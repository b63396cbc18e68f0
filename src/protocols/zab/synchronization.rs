//! Synchronization: the leader sends each learner a DIFF, a TRUNC or a SNAP. The learner persists the result before it
//! acknowledges NEWLEADER.

use std::collections::VecDeque;
use std::sync::Arc;

use sim::ChunkedLog;
use sim::NodeId;

use super::Timer;
use super::config::{self, Release};
use super::ghost::Output;
use super::leader::Step;
use super::learner::{Save, Stage};
use super::log::{Command, Log, Place, TXN_BYTES, Txn};
use super::machine::{KeyValue, Machine};
use super::members::Electorate;
use super::message::Message;
use super::server::{Ctx, Server};
use super::storage;
use super::zxid::Zxid;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Method {
    Diff,
    Trunc,
    Snap,
}

/// How to synchronize a learner. The transactions after the zxid follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Plan {
    Diff { after: Zxid },
    Trunc { to: Zxid },
    Snap,
}

/// The leader's in-memory commit log, on-disk log and last processed zxid.
pub struct History<'a, M: Machine = KeyValue> {
    pub committed: &'a ChunkedLog<Txn<M>>,
    pub disk: &'a Log<M>,
    pub processed: Zxid,
    /// The first index of each log file.
    pub files: &'a VecDeque<u64>,
    /// Bytes of log that may be read instead of sending a snapshot; zero is no limit.
    pub limit: u64,
}

/// How to synchronize a learner whose history ends at `peer` (`LearnerHandler.syncFollower`).
pub fn sync_decision<M: Machine>(history: &History<'_, M>, peer: Zxid) -> Plan {
    let committed = history.committed;
    let newest = committed.last().map_or(history.processed, |txn| txn.zxid);
    let oldest = committed.get(committed.first_index()).map_or(newest, |txn| txn.zxid);
    if peer == history.processed {
        return Plan::Diff { after: peer };
    }
    if peer > newest && !peer.opens_epoch() {
        return Plan::Trunc { to: newest };
    }
    if peer >= oldest && peer <= newest {
        return walk(committed.iter().map(|(_, txn)| txn.zxid), peer);
    }
    let disk = history.disk;
    let first = disk.get(disk.base().index + 1).map(|txn| txn.zxid);
    let is_there = first.is_some_and(|first| first <= peer) && disk.last().zxid >= oldest;
    // The size counts whole files, after the one that has the learner's last zxid (`FileTxnIterator.getStorageSize`).
    let at = disk.floor(peer).map_or(0, |place| place.index);
    let next = history.files.iter().find(|first| **first > at);
    let missing = next.map_or(0, |first| (disk.last().index + 1).saturating_sub(*first)) * TXN_BYTES;
    if peer < oldest && is_there && (history.limit == 0 || missing <= history.limit) {
        return walk(disk.iter_from(disk.base().index + 1).map(|(_, txn)| txn.zxid), peer);
    }
    Plan::Snap
}

/// Looks for the learner's last transaction among the leader's. A TRUNC must not cross an epoch.
fn walk(zxids: impl Iterator<Item = Zxid>, peer: Zxid) -> Plan {
    let mut before = Zxid::NONE;
    for zxid in zxids {
        if zxid == peer {
            return Plan::Diff { after: peer };
        }
        if zxid > peer {
            return if peer.opens_epoch() {
                Plan::Diff { after: peer }
            } else if zxid.epoch != peer.epoch {
                Plan::Snap
            } else {
                Plan::Trunc { to: before }
            };
        }
        before = zxid;
    }
    Plan::Snap
}

/// A snapshot that is being received.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Incoming {
    place: Place,
    processed: Zxid,
    total: u32,
    checksum: u64,
    bytes: Vec<u8>,
}

impl Incoming {
    pub fn percent(&self) -> u8 {
        (self.bytes.len() as u64 * 100 / u64::from(self.total.max(1))).min(100) as u8
    }

    fn is_whole(&self) -> bool {
        self.bytes.len() as u64 == u64::from(self.total)
    }
}

/// Decodes a snapshot. Returns None if it is corrupt or truncated.
pub fn open_snapshot<M: Machine>(bytes: &[u8], checksum: u64) -> Option<M> {
    let machine = M::decode(bytes);
    (machine.digest() == checksum).then_some(machine)
}

impl<M: Machine> Server<M> {
    /// Leader: synchronizes a learner. From now on it also receives every new proposal, even before NEWLEADER.
    pub fn synchronize(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        let only_synced = self.config.flaws.propose_to_synced_only;
        let Some(leader) = self.leader() else { return };
        let epoch = leader.epoch;
        let Some(handler) = leader.learners.get_mut(&peer) else { return };
        let Some(last) = handler.last.take() else { return };
        handler.is_forwarding = !only_synced;
        let is_observer = handler.is_observer;
        let limit = self.journal.snapshot().state.encode().len() as u64 * self.config.snapshot_factor / 100;
        let history = History {
            committed: &self.committed_log,
            disk: self.journal.log(),
            processed: self.processed,
            files: self.journal.files(),
            limit,
        };
        let after = match sync_decision(&history, last) {
            Plan::Diff { after } => {
                ctx.mark_as(config::DIFF_SENT, "DIFF sent to {0}", [peer.into()]);
                let template = if after == self.applied.zxid || after == self.processed {
                    "{0} sends an empty DIFF to {1}: both logs end at zxid {2}"
                } else {
                    "{0} sends a DIFF to {1}: the transactions after zxid {2}"
                };
                self.note_plan(template, peer, after, ctx);
                ctx.send(peer, Message::Diff { last: self.processed });
                after
            }
            Plan::Trunc { to } => {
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
            Plan::Snap => {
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
        let electorate = self.electorate_to_follow();
        ctx.send(peer, Message::NewLeader { epoch, electorate });
    }

    fn note_plan(&self, template: &'static str, peer: NodeId, zxid: Zxid, ctx: &mut Ctx<'_, M>) {
        ctx.note(template, [self.me.into(), peer.into(), zxid.to_string().into()]);
    }

    fn send_snapshot(&self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        let bytes = self.machine.encode();
        let checksum = self.machine.digest();
        ctx.send(
            peer,
            Message::Snap { place: self.applied, processed: self.processed, bytes: bytes.len() as u32, checksum },
        );
        let size = self.config.snapshot_chunk.max(1);
        for (number, part) in bytes.chunks(size as usize).enumerate() {
            ctx.send(peer, Message::Chunk { offset: number as u32 * size, bytes: Arc::from(part) });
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
        if is_observer || self.config.flaws.propose_to_synced_only {
            return;
        }
        let proposed: Vec<Txn<M>> = match &self.phase {
            super::server::Phase::Leading(leader) => {
                leader.outstanding.iter().filter_map(|it| log.get(it.index)).cloned().collect()
            }
            _ => Vec::new(),
        };
        for txn in proposed {
            ctx.send(peer, Message::Proposal(txn));
        }
    }

    /// Leader: a learner has acknowledged NEWLEADER.
    pub fn on_new_leader_ack(&mut self, from: NodeId, epoch: u32, ctx: &mut Ctx<'_, M>) {
        let only_synced = self.config.flaws.propose_to_synced_only;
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
        let electorate = self.journal.electorate().clone();
        let Some(leader) = self.leader().filter(|leader| leader.step == Step::Synchronization) else { return };
        leader.entered.insert(from);
        // The quorum must include the leader's own write of `currentEpoch`.
        if leader.entered.contains(&ctx.me()) && electorate.has_quorum(&|id| leader.entered.contains(&id)) {
            self.establish(ctx);
        }
    }

    fn syncing(&mut self, method: Method) -> bool {
        let Some(learner) = self.learner().filter(|learner| learner.stage == Stage::Promised) else { return false };
        learner.stage = Stage::Syncing;
        learner.method = method;
        true
    }

    pub fn on_diff(&mut self) {
        let wants_snapshot = self.learner().is_some_and(|learner| learner.wants_snapshot);
        if !wants_snapshot {
            self.syncing(Method::Diff);
        } else if self.syncing(Method::Snap) {
            // The learner claimed to be empty and got a DIFF, so the leader's state is empty too.
            self.machine = M::default();
            self.applied = Place::default();
            self.processed = Zxid::NONE;
            self.committed_log = ChunkedLog::starting_at(1);
        }
    }

    pub fn on_trunc(&mut self, to: Zxid, ctx: &mut Ctx<'_, M>) {
        if !self.syncing(Method::Trunc) {
            return;
        }
        let place = self.journal.log().floor(to).filter(|place| place.zxid == to || to.opens_epoch());
        let may_lose = self.config.flaws.trunc_behind_snapshot;
        let Some(place) = place.filter(|place| may_lose || place.index >= self.journal.snapshot().place.index) else {
            // ZooKeeper truncates the log and reloads the newer snapshot (`ZKDatabase.truncateLog`), as the seeded bug
            // `trunc_behind_snapshot` does. It exits only if the log cannot be truncated. The model requests a snapshot.
            ctx.note(
                "{0} cannot truncate to zxid {1} because its snapshot is newer, and requests a full snapshot",
                [self.me.into(), to.to_string().into()],
            );
            self.request_snapshot(ctx);
            return;
        };
        self.journal.truncate_after(place.index, ctx);
        self.load();
        // With `trunc_behind_snapshot`, a newer snapshot now passes for the state at `to`.
        self.applied = place;
        self.processed = to;
    }

    pub fn on_snap(&mut self, place: Place, processed: Zxid, total: u32, checksum: u64, ctx: &mut Ctx<'_, M>) {
        if !self.syncing(Method::Snap) {
            return;
        }
        if let Some(learner) = self.learner() {
            learner.incoming = Some(Incoming { place, processed, total, checksum, bytes: Vec::new() });
        }
        self.open_incoming(ctx);
    }

    pub fn on_chunk(&mut self, offset: u32, bytes: &[u8], ctx: &mut Ctx<'_, M>) {
        let Some(incoming) = self.learner().and_then(|learner| learner.incoming.as_mut()) else { return };
        if incoming.bytes.len() as u64 == u64::from(offset) {
            incoming.bytes.extend_from_slice(bytes);
        }
        self.open_incoming(ctx);
    }

    fn open_incoming(&mut self, ctx: &mut Ctx<'_, M>) {
        let Some(learner) = self.learner() else { return };
        let Some(incoming) = learner.incoming.take_if(|incoming| incoming.is_whole()) else { return };
        let Some(machine) = open_snapshot(&incoming.bytes, incoming.checksum) else {
            ctx.mark(config::SNAP_DISCARDED);
            self.return_to_looking("the snapshot failed its checksum", ctx);
            return;
        };
        self.machine = machine;
        self.applied = incoming.place;
        self.processed = incoming.processed;
        self.committed_log = ChunkedLog::starting_at(incoming.place.index + 1);
    }

    /// Learner: persists the snapshot, the log and the epoch, in that order, and then acknowledges NEWLEADER.
    pub fn on_new_leader(&mut self, electorate: Electorate, ctx: &mut Ctx<'_, M>) {
        let flaws = self.config.flaws;
        let Some(learner) = self.learner().filter(|learner| learner.stage == Stage::Syncing) else { return };
        if learner.incoming.is_some() {
            ctx.expect(false, "NEWLEADER arrived before the end of the snapshot");
            return;
        }
        learner.stage = Stage::Saving;
        learner.members = Some(electorate.current);
        let method = learner.method;
        self.journal.see(&electorate.last_seen, ctx);
        ctx.cancel_timer(Timer::Read);
        let is_diff = method == Method::Diff;
        let is_late = flaws.epoch_before_log || flaws.ack_before_flush || self.config.release == Release::EpochFirst;
        if is_diff && is_late {
            self.start_save(Save::Epoch, ctx);
        } else {
            self.apply_committed(ctx);
            if is_diff {
                if self.config.release == Release::LogsAll {
                    self.log_proposed(ctx);
                }
                self.start_save(Save::Log, ctx);
            } else {
                self.save(method == Method::Snap, ctx);
                self.start_save(Save::Snapshot, ctx);
            }
        }
        self.continue_saving(ctx);
    }

    /// Applies the transactions that were committed during synchronization. After a SNAP they become part of the snapshot;
    /// otherwise they are logged.
    fn apply_committed(&mut self, ctx: &mut Ctx<'_, M>) {
        loop {
            let Some(learner) = self.learner() else { return };
            let (method, committed) = (learner.method, learner.committed);
            let Some(txn) = learner.packets.pop_front_if(|txn| txn.zxid <= committed) else { return };
            if method == Method::Snap {
                if let Command::Op(op) = &txn.command {
                    self.machine.apply_at(txn.zxid.number(), op);
                }
                self.applied = Place { index: self.applied.index + 1, zxid: txn.zxid };
                self.processed = txn.zxid;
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
        for txn in std::mem::take(&mut learner.packets) {
            let index = self.journal.append(txn, ctx);
            if let Some(learner) = self.learner() {
                learner.unapplied.push_back(index);
            }
        }
    }

    fn start_save(&mut self, save: Save, ctx: &mut Ctx<'_, M>) {
        let epoch = self.learner().map_or(0, |learner| learner.epoch);
        match save {
            Save::Snapshot => {}
            Save::Log => ctx.sync(storage::LOG),
            Save::Epoch => self.journal.enter(epoch, ctx),
            Save::LateLog => {
                self.apply_committed(ctx);
                ctx.sync(storage::LOG);
            }
        }
        if let Some(learner) = self.learner() {
            learner.save = save;
        }
    }

    pub fn continue_saving(&mut self, ctx: &mut Ctx<'_, M>) {
        let late = self.config.flaws.epoch_before_log;
        loop {
            let Some(learner) = self.learner().filter(|learner| learner.stage == Stage::Saving) else { return };
            let is_diff = learner.method == Method::Diff;
            let (save, leader, epoch) = (learner.save, learner.leader, learner.epoch);
            match save {
                Save::Snapshot if self.saving.is_none() => self.start_save(Save::Log, ctx),
                Save::Log if self.journal.is_synced(storage::LOG) => self.start_save(Save::Epoch, ctx),
                Save::Epoch if self.journal.is_synced(storage::CURRENT) && is_diff && late => {
                    self.start_save(Save::LateLog, ctx);
                }
                Save::Epoch if self.journal.is_synced(storage::CURRENT) => {
                    if is_diff && self.config.release == Release::EpochFirst {
                        self.apply_committed(ctx);
                        self.log_proposed(ctx);
                        ctx.sync(storage::LOG);
                    }
                    break self.enter(leader, epoch, ctx);
                }
                Save::LateLog if self.journal.is_synced(storage::LOG) => break self.enter(leader, epoch, ctx),
                _ => return,
            }
        }
    }

    fn enter(&mut self, leader: NodeId, epoch: u32, ctx: &mut Ctx<'_, M>) {
        if let Some(learner) = self.learner() {
            learner.stage = Stage::Entered;
        }
        ctx.set_timer(Timer::Read, self.config.sync_time());
        ctx.output(Output::AckedNewLeader { epoch });
        ctx.send(leader, Message::Ack { zxid: Zxid::new(epoch, 0) });
    }

    /// Pops the next logged proposal, if it is committed.
    fn next_committed(&mut self, upto: Zxid) -> Option<u64> {
        let next = *self.learner()?.unapplied.front()?;
        self.journal.log().zxid_at(next).filter(|zxid| *zxid <= upto)?;
        self.learner()?.unapplied.pop_front()
    }

    /// Learner: handles UPTODATE. Logs the proposals received in the meantime and starts serving.
    pub fn on_up_to_date(&mut self, ctx: &mut Ctx<'_, M>) {
        if !self.activate_leader_config(ctx) {
            return;
        }
        let last = self.journal.log().last().index;
        let Some(learner) = self.learner().filter(|learner| learner.stage == Stage::Entered) else { return };
        learner.stage = Stage::Serving;
        // Releases before 3.9.3 may have logged proposals without acknowledging them.
        learner.acked = learner.unapplied.front().map_or(last, |first| first - 1);
        let (leader, epoch, committed) = (learner.leader, learner.epoch, learner.committed);
        learner.committed = Zxid::NONE;
        let packets = std::mem::take(&mut learner.packets);
        ctx.send(leader, Message::Ack { zxid: Zxid::new(epoch, 0) });
        while let Some(index) = self.next_committed(committed) {
            self.apply_txn(index);
        }
        for txn in packets {
            let is_committed = txn.zxid <= committed;
            let index = self.journal.append(txn, ctx);
            ctx.sync(storage::LOG);
            if is_committed {
                self.apply_txn(index);
            } else if let Some(learner) = self.learner() {
                learner.unapplied.push_back(index);
            }
        }
        self.acknowledge(ctx);
        self.vote.epoch = epoch;
        self.committed = self.committed.max(self.applied.zxid);
        ctx.output(Output::StartedServing { zxid: self.applied.zxid, digest: self.machine.digest() });
        if self.led.take_if(|led| *led < epoch).is_some() {
            ctx.mark_as(config::SUPERSEDED, "superseded by {0}", [leader.into()]);
        }
        ctx.mark_as(config::SYNCED, "synced with {0}", [leader.into()]);
        ctx.note(
            "{0} is in sync with leader {1} at zxid {2} and starts serving clients",
            [self.me.into(), leader.into(), self.applied.zxid.to_string().into()],
        );
    }
}
