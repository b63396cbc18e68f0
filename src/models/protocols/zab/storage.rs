//! A server's disk, and its in-memory view of it. A write is visible at once and durable after a sync.
//!
//! As in ZooKeeper, the two epochs are separate files, so a crash can fall between writes to any two of the four files.

use std::collections::VecDeque;
use std::sync::Arc;

use sim::{ChangeCount, Context};

use super::Zab;
use super::config::Config;
use super::log::{Log, LogPosition, Snapshot, Txn};
use super::machine::{KeyValue, Machine};
use super::members::{Members, QuorumConfigs};
use super::zxid::Zxid;

pub const LOG_FILE: u8 = 0;
pub const ACCEPTED_EPOCH_FILE: u8 = 1;
pub const CURRENT_EPOCH_FILE: u8 = 2;
pub const SNAPSHOT_FILE: u8 = 3;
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
        base: LogPosition,
    },
    /// ZooKeeper writes configurations synchronously to separate files. Keeping them in the log gives the same order.
    Electorate(QuorumConfigs),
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
            | Record::Electorate(_) => LOG_FILE,
            Record::AcceptedEpoch(_) => ACCEPTED_EPOCH_FILE,
            Record::CurrentEpoch(_) => CURRENT_EPOCH_FILE,
            Record::Snapshot(_) => SNAPSHOT_FILE,
        }
    }
}

/// The state that survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable<M: Machine = KeyValue> {
    pub log: Log<M>,
    pub accepted_epoch: u32,
    pub current_epoch: u32,
    pub snapshot: Arc<Snapshot<M>>,
    /// None while the initial configuration is active.
    quorum_configs: Option<QuorumConfigs>,
    /// By file: it was deleted, and has not been written since.
    is_missing: [bool; 4],
    rewrites: ChangeCount,
}

impl<M: Machine> Stable<M> {
    pub fn replay(&mut self, record: &Record<M>) {
        if !matches!(record, Record::Txn(_)) {
            self.rewrites.increment();
        }
        self.is_missing[usize::from(record.file())] = false;
        match record {
            Record::Txn(txn) => {
                self.log.push(txn.clone());
            }
            Record::Truncate { after } => self.log.truncate_after(*after),
            Record::Purge { upto } => self.log.purge(*upto),
            Record::Reset { base } => self.log = Log::starting_after(*base),
            Record::Electorate(quorum_configs) => self.quorum_configs = Some(quorum_configs.clone()),
            Record::AcceptedEpoch(epoch) => self.accepted_epoch = *epoch,
            Record::CurrentEpoch(epoch) => self.current_epoch = *epoch,
            Record::Snapshot(snapshot) => self.snapshot = Arc::clone(snapshot),
        }
    }

    /// The number of changes other than appending a transaction.
    pub fn rewrite_count(&self) -> u64 {
        self.rewrites.get()
    }

    /// The active configuration, unless it is the initial one.
    pub fn members(&self) -> Option<&Arc<Members>> {
        self.quorum_configs.as_ref().map(|quorum_configs| &quorum_configs.current)
    }

    pub fn quorum_configs(&self, config: &Config) -> QuorumConfigs {
        self.quorum_configs.clone().unwrap_or_else(|| QuorumConfigs::initial(config))
    }

    /// Deletes a file.
    pub fn erase(&mut self, file: u8) {
        self.rewrites.increment();
        self.is_missing[usize::from(file)] = true;
        match file {
            LOG_FILE => self.log = Log::default(),
            ACCEPTED_EPOCH_FILE => self.accepted_epoch = 0,
            CURRENT_EPOCH_FILE => self.current_epoch = 0,
            _ => self.snapshot = Arc::default(),
        }
    }

    fn is_missing(&self, file: u8) -> bool {
        self.is_missing[usize::from(file)]
    }

    /// Returns `acceptedEpoch` and `currentEpoch`. Without its file, each is the epoch of the last zxid
    /// (`QuorumPeer.loadDataBase`).
    fn load_epochs(&self) -> (u32, u32) {
        let of_last_zxid = self.last().zxid.max(self.snapshot.processed).epoch;
        let load = |file, stored| if self.is_missing(file) { of_last_zxid } else { stored };
        (load(ACCEPTED_EPOCH_FILE, self.accepted_epoch), load(CURRENT_EPOCH_FILE, self.current_epoch))
    }

    /// The error with which ZooKeeper exits when it finds these files (`FileTxnSnapLog.restore`,
    /// `QuorumPeer.loadDataBase`).
    pub fn startup_error(&self) -> Option<String> {
        let (accepted, current) = self.load_epochs();
        if self.is_missing(SNAPSHOT_FILE) && !self.log.is_empty() {
            Some("No snapshot found, but there are log entries. Something is broken!".to_owned())
        } else if self.is_missing(ACCEPTED_EPOCH_FILE) && accepted < current {
            Some(format!("The accepted epoch, {accepted:x} is less than the current epoch, {current:x}"))
        } else {
            None
        }
    }

    /// Whether the log contains the snapshot's last transaction. If not, the server crashed between saving a leader's
    /// snapshot and resetting the log, and the log is obsolete.
    pub fn is_log_consistent_with_snapshot(&self) -> bool {
        let position = self.snapshot.position;
        self.log.base().index <= position.index && self.log.zxid_at(position.index) == Some(position.zxid)
    }

    pub fn last(&self) -> LogPosition {
        if self.is_log_consistent_with_snapshot() { self.log.last() } else { self.snapshot.position }
    }

    /// Whether the log or the snapshot contains this committed transaction.
    pub fn contains(&self, zxid: Zxid) -> bool {
        zxid <= self.snapshot.position.zxid || (self.is_log_consistent_with_snapshot() && self.log.contains(zxid))
    }
}

/// The in-memory copy of the files, and how much of each is durable.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Journal<M: Machine = KeyValue> {
    log: Log<M>,
    snapshot: Arc<Snapshot<M>>,
    /// The log indexes of the retained snapshots, oldest first. The newest is `snapshot`.
    retained: VecDeque<u64>,
    accepted_epoch: u32,
    current_epoch: u32,
    quorum_configs: QuorumConfigs,
    /// The first index of each log file. A snapshot or a restart starts a new file.
    log_files: VecDeque<u64>,
    /// The index of the last durable transaction.
    durable_index: u64,
    /// For each log record that is not durable yet, its number and the log's last index after it.
    pending: VecDeque<(u64, u64)>,
    /// Records written and records durable, by file.
    written: [u64; 4],
    synced: [u64; 4],
}

type Ctx<'a, M> = Context<'a, Zab<M>>;

impl<M: Machine> Journal<M> {
    /// Loads the files after a restart or a disk error, resets an obsolete log, and recreates missing files.
    pub fn recover(stable: &Stable<M>, config: &Config, ctx: &mut Ctx<'_, M>) -> Journal<M> {
        let log = stable.log.clone();
        let last = stable.last();
        let (accepted_epoch, current_epoch) = stable.load_epochs();
        let mut journal = Journal {
            durable_index: last.index,
            log,
            snapshot: Arc::clone(&stable.snapshot),
            retained: VecDeque::from([stable.snapshot.position.index]),
            accepted_epoch: if config.bugs.accepted_epoch_not_persisted { last.zxid.epoch } else { accepted_epoch },
            current_epoch,
            quorum_configs: stable.quorum_configs(config),
            log_files: VecDeque::from([0, last.index + 1]),
            pending: VecDeque::new(),
            written: [0; 4],
            synced: [0; 4],
        };
        if !stable.is_log_consistent_with_snapshot() {
            journal.reset_log(ctx);
        }
        if stable.is_missing(SNAPSHOT_FILE) {
            journal.save_snapshot(Arc::default(), ctx);
        }
        if stable.is_missing(ACCEPTED_EPOCH_FILE) {
            journal.set_accepted_epoch(accepted_epoch, true, ctx);
        }
        if stable.is_missing(CURRENT_EPOCH_FILE) {
            journal.set_current_epoch(current_epoch, ctx);
        }
        journal
    }

    pub fn log(&self) -> &Log<M> {
        &self.log
    }

    pub fn snapshot(&self) -> &Arc<Snapshot<M>> {
        &self.snapshot
    }

    pub fn accepted_epoch(&self) -> u32 {
        self.accepted_epoch
    }

    pub fn current_epoch(&self) -> u32 {
        self.current_epoch
    }

    pub fn quorum_configs(&self) -> &QuorumConfigs {
        &self.quorum_configs
    }

    /// The index of the last durable transaction.
    pub fn durable_index(&self) -> u64 {
        self.durable_index
    }

    /// Starts a new log file (`ZKDatabase.rollLog`).
    pub fn roll_log(&mut self) {
        let next = self.log.last().index + 1;
        if self.log_files.back() != Some(&next) {
            self.log_files.push_back(next);
        }
    }

    pub fn log_files(&self) -> &VecDeque<u64> {
        &self.log_files
    }

    /// Whether all writes to `file` are durable.
    pub fn is_synced(&self, file: u8) -> bool {
        self.written[usize::from(file)] == self.synced[usize::from(file)]
    }

    pub fn is_all_synced(&self) -> bool {
        self.written == self.synced
    }

    fn write(&mut self, record: Record<M>, ctx: &mut Ctx<'_, M>) -> u64 {
        let file = usize::from(record.file());
        self.written[file] = ctx.write(record);
        self.written[file]
    }

    /// Writes a transaction without syncing it, and returns its index.
    pub fn append(&mut self, txn: Txn<M>, ctx: &mut Ctx<'_, M>) -> u64 {
        let record = self.write(Record::Txn(txn.clone()), ctx);
        let index = self.log.push(txn);
        self.pending.push_back((record, index));
        index
    }

    pub fn truncate_after(&mut self, index: u64, ctx: &mut Ctx<'_, M>) {
        self.write(Record::Truncate { after: index }, ctx);
        ctx.sync(LOG_FILE);
        self.log.truncate_after(index);
        self.log_files.retain(|first| *first <= index + 1);
        self.durable_index = self.durable_index.min(index);
        for (_, end) in &mut self.pending {
            *end = index.min(*end);
        }
    }

    pub fn set_accepted_epoch(&mut self, epoch: u32, persists: bool, ctx: &mut Ctx<'_, M>) {
        self.accepted_epoch = epoch;
        if persists {
            self.write(Record::AcceptedEpoch(epoch), ctx);
            ctx.sync(ACCEPTED_EPOCH_FILE);
        }
    }

    pub fn set_current_epoch(&mut self, epoch: u32, ctx: &mut Ctx<'_, M>) {
        self.current_epoch = epoch;
        self.write(Record::CurrentEpoch(epoch), ctx);
        ctx.sync(CURRENT_EPOCH_FILE);
    }

    /// Records a proposed configuration (`QuorumPeer.setLastSeenQuorumVerifier`).
    pub fn set_last_seen_config(&mut self, members: &Arc<Members>, ctx: &mut Ctx<'_, M>) {
        if self.quorum_configs.last_seen != *members {
            self.quorum_configs.last_seen = Arc::clone(members);
            self.write_quorum_configs(ctx);
        }
    }

    /// Activates a committed configuration (`QuorumPeer.setQuorumVerifier`). Returns whether it is newer than the
    /// current one.
    pub fn activate_config(&mut self, members: &Arc<Members>, ctx: &mut Ctx<'_, M>) -> bool {
        let QuorumConfigs { current: current_epoch, last_seen } = &mut self.quorum_configs;
        if members.version <= current_epoch.version {
            return false;
        }
        *current_epoch = Arc::clone(members);
        if last_seen.version < members.version {
            *last_seen = Arc::clone(members);
        }
        self.write_quorum_configs(ctx);
        true
    }

    fn write_quorum_configs(&mut self, ctx: &mut Ctx<'_, M>) {
        self.write(Record::Electorate(self.quorum_configs.clone()), ctx);
        ctx.sync(LOG_FILE);
    }

    /// Writes a snapshot. Call [`Journal::adopt_snapshot`] or [`Journal::install_snapshot`] once it is durable.
    pub fn save_snapshot(&mut self, snapshot: Arc<Snapshot<M>>, ctx: &mut Ctx<'_, M>) {
        self.write(Record::Snapshot(snapshot), ctx);
        ctx.sync(SNAPSHOT_FILE);
    }

    /// Adopts a durable snapshot. With purging, drops the log before the oldest retained snapshot.
    pub fn adopt_snapshot(&mut self, snapshot: Arc<Snapshot<M>>, retain: Option<u64>, ctx: &mut Ctx<'_, M>) {
        self.retained.push_back(snapshot.position.index);
        self.snapshot = snapshot;
        let Some(retain) = retain else { return };
        while self.retained.len() as u64 > retain {
            self.retained.pop_front();
        }
        let oldest = self.retained.front().copied().unwrap_or(0);
        if oldest > self.log.base().index {
            self.write(Record::Purge { upto: oldest }, ctx);
            ctx.sync(LOG_FILE);
            self.log.purge(oldest);
            while self.log_files.get(1).is_some_and(|first| *first <= oldest + 1) {
                self.log_files.pop_front();
            }
        }
    }

    /// Adopts a durable snapshot from the leader, and discards the log.
    pub fn install_snapshot(&mut self, snapshot: Arc<Snapshot<M>>, ctx: &mut Ctx<'_, M>) {
        self.retained = VecDeque::from([snapshot.position.index]);
        self.snapshot = snapshot;
        self.reset_log(ctx);
    }

    fn reset_log(&mut self, ctx: &mut Ctx<'_, M>) {
        let base = self.snapshot.position;
        self.log = Log::starting_after(base);
        self.log_files = VecDeque::from([base.index + 1]);
        self.write(Record::Reset { base }, ctx);
        ctx.sync(LOG_FILE);
        self.pending.clear();
        self.durable_index = base.index;
    }

    pub fn on_durable(&mut self, file: u8, upto: u64) {
        self.synced[usize::from(file)] = upto;
        if file != LOG_FILE {
            return;
        }
        while let Some((_, end)) = self.pending.pop_front_if(|(record, _)| *record <= upto) {
            self.durable_index = end;
        }
    }
}
