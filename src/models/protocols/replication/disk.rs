//! Durable state, and the in-memory log that tracks how much of it has been flushed.

use std::collections::VecDeque;
use std::sync::Arc;

use machines::key_value::KeyValue;
use sim::{Context, NodeId};
use text::Inspect;

use super::Replication;
use super::log::{Entry, EpochRun, Log, Position};

pub const LOG: u8 = 0;
pub const PROMOTION: u8 = 1;
pub const SNAPSHOT: u8 = 2;
pub const FILES: &[&str] = &["log", "promotion", "snapshot"];

/// The highest epoch that a server has seen, and its primary. `primary` is `None` after a demotion.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Promotion {
    pub number: u64,
    pub primary: Option<NodeId>,
}

/// The state machine after applying the log up to the end of `runs`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Snapshot {
    pub runs: Vec<EpochRun>,
    pub state: KeyValue,
}

impl Snapshot {
    pub fn position(&self) -> Position {
        self.runs.last().map_or(Position::default(), |run| Position { promotion: run.promotion, index: run.upto })
    }

    pub fn index(&self) -> u64 {
        self.position().index
    }
}

/// A write to one of the three files.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Record {
    /// Appends an entry to the log.
    Entry(Entry),
    /// Discards the entries after this index.
    Truncate {
        after: u64,
    },
    /// Discards the entries up to this index, which a snapshot covers.
    Compact {
        upto: u64,
    },
    /// Replaces the log with an empty one that starts after a snapshot received from the primary.
    Reset {
        runs: Vec<EpochRun>,
    },
    Promotion(Promotion),
    Snapshot(Arc<Snapshot>),
}

impl Record {
    pub fn file(&self) -> u8 {
        match self {
            Record::Entry(_) | Record::Truncate { .. } | Record::Compact { .. } | Record::Reset { .. } => LOG,
            Record::Promotion(_) => PROMOTION,
            Record::Snapshot(_) => SNAPSHOT,
        }
    }
}

/// The state that survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub promotion: Promotion,
    pub log: Log,
    pub snapshot: Arc<Snapshot>,
}

impl Stable {
    pub fn replay(&mut self, record: &Record) {
        match record {
            Record::Entry(entry) => {
                self.log.push(entry.clone());
            }
            Record::Truncate { after } => self.log.truncate_after(*after),
            Record::Compact { upto } => self.log.compact_upto(*upto),
            Record::Reset { runs } => self.log = Log::after_snapshot(runs.clone()),
            Record::Promotion(promotion) => self.promotion = *promotion,
            Record::Snapshot(snapshot) => self.snapshot = Arc::clone(snapshot),
        }
    }

    pub fn erase(&mut self, file: u8) {
        match file {
            LOG => self.log = Log::default(),
            PROMOTION => self.promotion = Promotion::default(),
            _ => self.snapshot = Arc::default(),
        }
    }

    /// Whether the write at `position` is on this disk, in the log or in the snapshot.
    pub fn contains(&self, position: Position) -> bool {
        self.log.contains(position) || super::log::contains_position(&self.snapshot.runs, position)
    }

    /// Whether the log contains the snapshot's position. Log and snapshot are separate files, so a crash can leave
    /// them inconsistent; recovery then resets the log to start after the snapshot.
    pub fn log_matches_snapshot(&self) -> bool {
        let snapshot = self.snapshot.position();
        self.log.compacted_index() <= snapshot.index && self.log.contains(snapshot)
    }
}

/// The in-memory log and its durable index.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Journal {
    log: Log,
    durable_index: u64,
    /// Unsynced appends, as the record number and the index of the entry.
    pending: VecDeque<(u64, u64)>,
    /// Seeded bug: entries count as durable as soon as they are written.
    ack_before_sync: bool,
}

impl Journal {
    pub fn recover(stable: &Stable, ack_before_sync: bool, ctx: &mut Context<'_, Replication>) -> Journal {
        let log = stable.log.clone();
        let mut journal = Journal { durable_index: log.last().index, log, pending: VecDeque::new(), ack_before_sync };
        if !stable.log_matches_snapshot() {
            journal.reset(stable.snapshot.runs.clone(), ctx);
        }
        journal
    }

    pub fn log(&self) -> &Log {
        &self.log
    }

    /// Returns the index of the last entry that counts as durable.
    pub fn durable_index(&self) -> u64 {
        if self.ack_before_sync { self.log.last().index } else { self.durable_index }
    }

    /// Writes an entry without syncing, and returns its index.
    pub fn append(&mut self, entry: Entry, ctx: &mut Context<'_, Replication>) -> u64 {
        let record = ctx.write(Record::Entry(entry.clone()));
        let index = self.log.push(entry);
        self.pending.push_back((record, index));
        index
    }

    pub fn truncate_after(&mut self, index: u64, ctx: &mut Context<'_, Replication>) {
        ctx.write(Record::Truncate { after: index });
        self.log.truncate_after(index);
        self.clamp_durable(index);
    }

    pub fn compact_upto(&mut self, index: u64, ctx: &mut Context<'_, Replication>) {
        ctx.write(Record::Compact { upto: index });
        ctx.sync(LOG);
        self.log.compact_upto(index);
    }

    /// Restarts the log after a snapshot. The snapshot must already be durable.
    pub fn reset(&mut self, runs: Vec<EpochRun>, ctx: &mut Context<'_, Replication>) {
        self.log = Log::after_snapshot(runs.clone());
        ctx.write(Record::Reset { runs });
        ctx.sync(LOG);
        self.pending.clear();
        self.durable_index = self.log.last().index;
    }

    /// Caps the durable index, and the indexes of unsynced appends, after a truncation.
    fn clamp_durable(&mut self, index: u64) {
        self.durable_index = self.durable_index.min(index);
        for (_, end) in &mut self.pending {
            *end = index.min(*end);
        }
    }

    pub fn on_durable(&mut self, upto: u64) {
        while let Some((_, end)) = self.pending.pop_front_if(|(record, _)| *record <= upto) {
            self.durable_index = end;
        }
    }
}
