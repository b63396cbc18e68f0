//! The transaction log, in zxid order. A prefix that a snapshot covers may be purged.

use std::fmt;
use std::sync::Arc;

use sim::ChunkedLog;
use sim::NodeId;
use sim::fingerprint::hash_of;

use super::change::ReconfigError;
use super::machine::{KeyValue, Machine};
use super::members::Members;
use super::zxid::Zxid;

/// The approximate size of a transaction on disk.
pub const TXN_BYTES: u64 = 64;

/// The effect of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Command<M: Machine = KeyValue> {
    Op(M::Op),
    /// A new configuration.
    Reconfig(Arc<Members>),
    /// A request that the leader rejected (`OpCode.error`).
    Error(ReconfigError),
}

impl<M: Machine> fmt::Display for Command<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Command::Op(op) => op.fmt(f),
            Command::Reconfig(members) => write!(f, "reconfig: {members}"),
            Command::Error(reason) => f.write_str(reason.as_str()),
        }
    }
}

/// A transaction: a command and its zxid.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Txn<M: Machine = KeyValue> {
    pub zxid: Zxid,
    pub client: NodeId,
    /// The client's request id.
    pub xid: u64,
    pub command: Command<M>,
}

impl<M: Machine> Txn<M> {
    pub fn digest(&self) -> u64 {
        hash_of(self)
    }
}

/// A position in the log: an index, and the zxid there.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
#[inspect(name = "Place")]
pub struct LogPosition {
    pub index: u64,
    pub zxid: Zxid,
}

/// The state machine after all transactions up to a position.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub struct Snapshot<M: Machine = KeyValue> {
    #[inspect(name = "place")]
    pub position: LogPosition,
    /// The zxid in the snapshot's name: that of `position`, or the start of a later epoch.
    pub processed: Zxid,
    pub state: M,
}

/// Transactions by index, with ascending zxids.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub struct Log<M: Machine = KeyValue> {
    txns: ChunkedLog<Txn<M>>,
    /// The position before the first retained transaction.
    base: LogPosition,
}

impl<M: Machine> Log<M> {
    /// An empty log that continues a snapshot.
    pub fn starting_after(base: LogPosition) -> Log<M> {
        Log { txns: ChunkedLog::starting_at(base.index + 1), base }
    }

    pub fn base(&self) -> LogPosition {
        self.base
    }

    pub fn last(&self) -> LogPosition {
        self.txns.last().map_or(self.base, |txn| LogPosition { index: self.txns.next_index() - 1, zxid: txn.zxid })
    }

    pub fn len(&self) -> u64 {
        self.txns.len()
    }

    pub fn is_empty(&self) -> bool {
        self.txns.is_empty()
    }

    pub fn get(&self, index: u64) -> Option<&Txn<M>> {
        self.txns.get(index)
    }

    pub fn iter_from(&self, index: u64) -> impl Iterator<Item = (u64, &Txn<M>)> {
        self.txns.iter_from(index)
    }

    pub fn zxid_at(&self, index: u64) -> Option<Zxid> {
        if index == self.base.index { Some(self.base.zxid) } else { self.get(index).map(|txn| txn.zxid) }
    }

    /// The last position at or before `zxid`; None if it was purged.
    pub fn floor(&self, zxid: Zxid) -> Option<LogPosition> {
        if zxid < self.base.zxid {
            return None;
        }
        let last = self.last();
        if zxid >= last.zxid {
            return Some(last);
        }
        let (mut low, mut high) = (self.base.index, last.index);
        while low < high {
            let middle = low + (high - low).div_ceil(2);
            if self.get(middle).is_some_and(|txn| txn.zxid <= zxid) { low = middle } else { high = middle - 1 }
        }
        self.zxid_at(low).map(|zxid| LogPosition { index: low, zxid })
    }

    pub fn contains(&self, zxid: Zxid) -> bool {
        self.floor(zxid).is_some_and(|position| position.zxid == zxid)
    }

    pub fn push(&mut self, txn: Txn<M>) -> u64 {
        self.txns.push(txn)
    }

    pub fn truncate_after(&mut self, index: u64) {
        self.txns.truncate_after(index.max(self.base.index));
    }

    /// Discards the transactions up to and including `index`. Does nothing if the log does not have that index.
    pub fn purge(&mut self, index: u64) {
        if let Some(zxid) = self.zxid_at(index) {
            self.base = LogPosition { index, zxid };
            self.txns.compact_through(index);
        }
    }
}

#[cfg(test)]
pub fn log_of(zxids: &[(u32, u32)]) -> Log {
    let mut log = Log::default();
    for &(epoch, counter) in zxids {
        let command = Command::Op(machines::key_value::Op::Get { key: "x".into() });
        log.push(Txn { zxid: Zxid::new(epoch, counter), client: NodeId(9), xid: 1, command });
    }
    log
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn floor_is_the_last_position_at_or_before_a_zxid() {
        let mut log = log_of(&[(1, 1), (1, 2), (3, 1)]);
        for (zxid, expected) in [((0, 0), 0), ((1, 1), 1), ((1, 9), 2), ((2, 1), 2), ((3, 1), 3), ((4, 4), 3)] {
            assert_eq!(log.floor(Zxid::new(zxid.0, zxid.1)).map(|position| position.index), Some(expected), "{zxid:?}");
        }
        log.purge(2);
        assert_eq!(log.floor(Zxid::new(1, 1)), None);
        assert_eq!((log.base().index, log.last().index, log.len()), (2, 3, 1));
        assert!(log.contains(Zxid::new(1, 2)) && !log.contains(Zxid::new(2, 2)));
        log.truncate_after(0);
        assert_eq!(log.last().index, 2, "truncation stops at the base");
    }
}
