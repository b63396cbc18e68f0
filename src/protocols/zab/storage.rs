//! A server's disk, and its in-memory view of it. A write is visible at once and durable after a sync.
//!
//! As in ZooKeeper, the two epochs are separate files, so a crash can fall between writes to any two of the four files.

use std::collections::VecDeque;
use std::sync::Arc;

use sim::Context;

use super::Zab;
use super::config::Config;
use super::log::{Log, Place, Snapshot, Txn};
use super::machine::{KeyValue, Machine};
use super::members::{Electorate, Members};
use super::zxid::Zxid;

pub const LOG: u8 = 0;
pub const ACCEPTED: u8 = 1;
pub const CURRENT: u8 = 2;
pub const SNAPSHOT: u8 = 3;
pub const FILES: &[&str] = &["log", "acceptedEpoch", "currentEpoch", "snapshot"];

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Record<M: Machine = KeyValue> {
    Txn(Txn<M>),
    /// Discards the transactions after this index.
    Truncate {
        after: u64,
    },
    /// Discards the transactions up to this index, which a snapshot covers.
    Purge {
        upto: u64,
    },
    /// Restarts the log after a snapshot from the leader.
    Reset {
        base: Place,
    },
    /// ZooKeeper writes configurations synchronously to separate files. Keeping them in the log gives the same order.
    Electorate(Electorate),
    AcceptedEpoch(u32),
    CurrentEpoch(u32),
    Snapshot(Arc<Snapshot<M>>),
}

impl<M: Machine> Record<M> {
    pub fn file(&self) -> u8 {
        match self {
            Record::Txn(_)
            | Record::Truncate { .. }
            | Record::Purge { .. }
            | Record::Reset { .. }
            | Record::Electorate(_) => LOG,
            Record::AcceptedEpoch(_) => ACCEPTED,
            Record::CurrentEpoch(_) => CURRENT,
            Record::Snapshot(_) => SNAPSHOT,
        }
    }
}

/// The state that survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable<M: Machine = KeyValue> {
    pub log: Log<M>,
    pub accepted: u32,
    pub current: u32,
    pub snapshot: Arc<Snapshot<M>>,
    /// None while the initial configuration is active.
    electorate: Option<Electorate>,
}

impl<M: Machine> Stable<M> {
    pub fn replay(&mut self, record: &Record<M>) {
        match record {
            Record::Txn(txn) => {
                self.log.push(txn.clone());
            }
            Record::Truncate { after } => self.log.truncate_after(*after),
            Record::Purge { upto } => self.log.forget_upto(*upto),
            Record::Reset { base } => self.log = Log::after(*base),
            Record::Electorate(electorate) => self.electorate = Some(electorate.clone()),
            Record::AcceptedEpoch(epoch) => self.accepted = *epoch,
            Record::CurrentEpoch(epoch) => self.current = *epoch,
            Record::Snapshot(snapshot) => self.snapshot = Arc::clone(snapshot),
        }
    }

    /// The active configuration, unless it is the initial one.
    pub fn members(&self) -> Option<&Arc<Members>> {
        self.electorate.as_ref().map(|electorate| &electorate.current)
    }

    pub fn electorate(&self, config: &Config) -> Electorate {
        self.electorate.clone().unwrap_or_else(|| Electorate::initial(config))
    }

    /// Without its file, an epoch is taken to be that of the newest transaction (`QuorumPeer.loadDataBase`).
    pub fn erase(&mut self, file: u8) {
        match file {
            LOG => self.log = Log::default(),
            ACCEPTED => self.accepted = self.last().zxid.epoch,
            CURRENT => self.current = self.last().zxid.epoch,
            _ => self.snapshot = Arc::default(),
        }
    }

    /// Whether the log contains the snapshot's last transaction. If not, the server crashed between saving a leader's snapshot
    /// and resetting the log, and the log is obsolete.
    pub fn log_fits(&self) -> bool {
        let place = self.snapshot.place;
        self.log.base().index <= place.index && self.log.zxid_at(place.index) == Some(place.zxid)
    }

    pub fn last(&self) -> Place {
        if self.log_fits() { self.log.last() } else { self.snapshot.place }
    }

    /// Whether the log or the snapshot contains this committed transaction.
    pub fn holds(&self, zxid: Zxid) -> bool {
        zxid <= self.snapshot.place.zxid || (self.log_fits() && self.log.holds(zxid))
    }
}

/// The in-memory copy of the files, and how much of each is durable.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Journal<M: Machine = KeyValue> {
    log: Log<M>,
    snapshot: Arc<Snapshot<M>>,
    /// The log indexes of the retained snapshots, oldest first. The newest is `snapshot`.
    retained: VecDeque<u64>,
    accepted: u32,
    current: u32,
    electorate: Electorate,
    /// The first index of each log file. A snapshot or a restart starts a new file.
    files: VecDeque<u64>,
    /// The index of the last durable transaction.
    durable: u64,
    /// For each log record that is not durable yet, its number and the log's last index after it.
    pending: VecDeque<(u64, u64)>,
    /// Records written and records durable, by file.
    written: [u64; 4],
    synced: [u64; 4],
}

type Ctx<'a, M> = Context<'a, Zab<M>>;

impl<M: Machine> Journal<M> {
    pub fn recover(stable: &Stable<M>, config: &Config, ctx: &mut Ctx<'_, M>) -> Journal<M> {
        let log = stable.log.clone();
        let last = stable.last();
        let mut journal = Journal {
            durable: last.index,
            log,
            snapshot: Arc::clone(&stable.snapshot),
            retained: VecDeque::from([stable.snapshot.place.index]),
            accepted: if config.flaws.accepted_epoch_not_persisted { last.zxid.epoch } else { stable.accepted },
            current: stable.current,
            electorate: stable.electorate(config),
            files: VecDeque::from([0, last.index + 1]),
            pending: VecDeque::new(),
            written: [0; 4],
            synced: [0; 4],
        };
        if !stable.log_fits() {
            journal.reset_log(ctx);
        }
        journal
    }

    pub fn log(&self) -> &Log<M> {
        &self.log
    }

    pub fn snapshot(&self) -> &Arc<Snapshot<M>> {
        &self.snapshot
    }

    pub fn accepted(&self) -> u32 {
        self.accepted
    }

    pub fn current(&self) -> u32 {
        self.current
    }

    pub fn electorate(&self) -> &Electorate {
        &self.electorate
    }

    /// The index of the last durable transaction.
    pub fn durable(&self) -> u64 {
        self.durable
    }

    /// Starts a new log file (`ZKDatabase.rollLog`).
    pub fn roll(&mut self) {
        let next = self.log.last().index + 1;
        if self.files.back() != Some(&next) {
            self.files.push_back(next);
        }
    }

    pub fn files(&self) -> &VecDeque<u64> {
        &self.files
    }

    /// Whether all writes to `file` are durable.
    pub fn is_synced(&self, file: u8) -> bool {
        self.written[usize::from(file)] == self.synced[usize::from(file)]
    }

    pub fn is_clean(&self) -> bool {
        self.written == self.synced
    }

    fn write(&mut self, record: Record<M>, ctx: &mut Ctx<'_, M>) -> u64 {
        let file = usize::from(record.file());
        self.written[file] = ctx.write(record);
        self.written[file]
    }

    pub fn append(&mut self, txn: Txn<M>, ctx: &mut Ctx<'_, M>) -> u64 {
        let record = self.write(Record::Txn(txn.clone()), ctx);
        let index = self.log.push(txn);
        self.pending.push_back((record, index));
        index
    }

    pub fn truncate_after(&mut self, index: u64, ctx: &mut Ctx<'_, M>) {
        self.write(Record::Truncate { after: index }, ctx);
        ctx.sync(LOG);
        self.log.truncate_after(index);
        self.files.retain(|first| *first <= index + 1);
        self.durable = self.durable.min(index);
        for (_, end) in &mut self.pending {
            *end = index.min(*end);
        }
    }

    pub fn accept(&mut self, epoch: u32, persists: bool, ctx: &mut Ctx<'_, M>) {
        self.accepted = epoch;
        if persists {
            self.write(Record::AcceptedEpoch(epoch), ctx);
            ctx.sync(ACCEPTED);
        }
    }

    pub fn enter(&mut self, epoch: u32, ctx: &mut Ctx<'_, M>) {
        self.current = epoch;
        self.write(Record::CurrentEpoch(epoch), ctx);
        ctx.sync(CURRENT);
    }

    /// Records a proposed configuration (`QuorumPeer.setLastSeenQuorumVerifier`).
    pub fn see(&mut self, members: &Arc<Members>, ctx: &mut Ctx<'_, M>) {
        if self.electorate.last_seen != *members {
            self.electorate.last_seen = Arc::clone(members);
            self.write_electorate(ctx);
        }
    }

    /// Activates a committed configuration (`QuorumPeer.setQuorumVerifier`). Returns whether it is newer than the current one.
    pub fn activate(&mut self, members: &Arc<Members>, ctx: &mut Ctx<'_, M>) -> bool {
        let Electorate { current, last_seen } = &mut self.electorate;
        if members.version <= current.version {
            return false;
        }
        *current = Arc::clone(members);
        if last_seen.version < members.version {
            *last_seen = Arc::clone(members);
        }
        self.write_electorate(ctx);
        true
    }

    fn write_electorate(&mut self, ctx: &mut Ctx<'_, M>) {
        self.write(Record::Electorate(self.electorate.clone()), ctx);
        ctx.sync(LOG);
    }

    /// Writes a snapshot; it counts once it is durable, see [`Journal::keep`].
    pub fn save(&mut self, snapshot: Arc<Snapshot<M>>, ctx: &mut Ctx<'_, M>) {
        self.write(Record::Snapshot(snapshot), ctx);
        ctx.sync(SNAPSHOT);
    }

    /// Adopts a durable snapshot. With purging, drops the log before the oldest retained snapshot.
    pub fn keep(&mut self, snapshot: Arc<Snapshot<M>>, retain: Option<u64>, ctx: &mut Ctx<'_, M>) {
        self.retained.push_back(snapshot.place.index);
        self.snapshot = snapshot;
        let Some(retain) = retain else { return };
        while self.retained.len() as u64 > retain {
            self.retained.pop_front();
        }
        let oldest = self.retained.front().copied().unwrap_or(0);
        if oldest > self.log.base().index {
            self.write(Record::Purge { upto: oldest }, ctx);
            ctx.sync(LOG);
            self.log.forget_upto(oldest);
            while self.files.get(1).is_some_and(|first| *first <= oldest + 1) {
                self.files.pop_front();
            }
        }
    }

    /// Adopts a durable snapshot from the leader, and discards the log.
    pub fn install(&mut self, snapshot: Arc<Snapshot<M>>, ctx: &mut Ctx<'_, M>) {
        self.retained = VecDeque::from([snapshot.place.index]);
        self.snapshot = snapshot;
        self.reset_log(ctx);
    }

    fn reset_log(&mut self, ctx: &mut Ctx<'_, M>) {
        let base = self.snapshot.place;
        self.log = Log::after(base);
        self.files = VecDeque::from([base.index + 1]);
        self.write(Record::Reset { base }, ctx);
        ctx.sync(LOG);
        self.pending.clear();
        self.durable = base.index;
    }

    pub fn on_durable(&mut self, file: u8, upto: u64) {
        self.synced[usize::from(file)] = upto;
        if file != LOG {
            return;
        }
        while let Some((_, end)) = self.pending.pop_front_if(|(record, _)| *record <= upto) {
            self.durable = end;
        }
    }
}
