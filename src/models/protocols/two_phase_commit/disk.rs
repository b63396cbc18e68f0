//! The write-ahead log and the state recovered from it.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use machines::bank::{Bank, Change};
use sim::{ChangeCount, ChunkedMap, NodeId, Unhashed};
use text::Inspect;

use super::message::TxId;

/// The number of ended transactions that a server remembers.
const MAX_OUTCOMES: usize = 64;

/// A participant's prepare record: all that it needs to commit after a crash.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct PreparedState {
    pub coordinator: NodeId,
    /// The peers to ask for the outcome. Read-only participants are excluded, because they keep no record.
    pub writers: Arc<[NodeId]>,
    pub changes: Arc<[Change]>,
}

/// An operator's decision for an in-doubt participant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "Settled")]
pub struct HeuristicDecision {
    pub coordinator: NodeId,
    pub commit: bool,
}

/// A log record. A *forced* record is synced before the protocol continues.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Record {
    /// Participant: forced before the yes vote.
    Prepared { tx: TxId, state: PreparedState },
    /// Participant: forced before the acknowledgement.
    Committed { tx: TxId },
    /// Participant: not forced. If it is lost, an inquiry yields abort again.
    Aborted { tx: TxId },
    /// Coordinator: the commit record, with the participants of phase two. Forced before the decision is sent.
    Decided { tx: TxId, participants: Arc<[NodeId]> },
    /// Coordinator: the end record, not forced. If it is lost, the decision is sent again.
    Forgotten { tx: TxId },
    /// Participant: forced before it releases its locks.
    HeuristicDecision { tx: TxId, decision: HeuristicDecision },
    /// Participant: it has learned the real outcome after a heuristic decision. Forced before it responds to a commit.
    OutcomeLearned { tx: TxId },
    /// The only participant: forced before the acknowledgement.
    CommittedInOnePhase { tx: TxId, changes: Arc<[Change]> },
}

/// The way a transaction ended on one participant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Outcome {
    Committed,
    Aborted,
    /// The transaction only read on this participant.
    ReadOnly,
    /// Ended by a heuristic decision, regardless of the other participants.
    Heuristic {
        commit: bool,
    },
}

impl Outcome {
    /// Whether the changes were applied on this participant.
    pub fn has_committed(self) -> bool {
        matches!(self, Outcome::Committed | Outcome::Heuristic { commit: true })
    }
}

/// The outcomes of recent transactions. The oldest are dropped.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Outcomes {
    known: BTreeMap<TxId, Outcome>,
    /// The keys of `known`, by the time at which they ended. Ids say nothing about that: each client has its own.
    order: Unhashed<VecDeque<TxId>>,
    /// One bit for each id whose outcome has been dropped.
    dropped: Option<ChunkedMap<u32, u64>>,
}

/// The state that survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub bank: Bank,
    pub prepared: BTreeMap<TxId, PreparedState>,
    pub outcomes: Outcomes,
    /// Commit decisions that some participant may not have received.
    pub decided: BTreeMap<TxId, Arc<[NodeId]>>,
    /// Heuristic decisions whose real outcome is not known yet.
    pub heuristics: BTreeMap<TxId, HeuristicDecision>,
    /// The net change of the total balance by plain writes, as opposed to transfers.
    pub written: i64,
    /// The number of replayed records.
    pub version: ChangeCount,
}

pub const LOG: u8 = 0;

impl Outcomes {
    pub fn get(&self, tx: TxId) -> Option<Outcome> {
        self.known.get(&tx).copied()
    }

    /// Whether no outcome of `tx` has been dropped, so that its absence means that it never ended here.
    pub fn covers(&self, TxId(id): TxId) -> bool {
        let bits = self.dropped.as_ref().and_then(|dropped| dropped.get(id / 64));
        bits.is_none_or(|bits| bits >> (id % 64) & 1 == 0)
    }

    pub fn insert(&mut self, tx: TxId, outcome: Outcome) {
        if self.known.insert(tx, outcome).is_none() {
            self.order.0.push_back(tx);
        }

        if self.known.len() > MAX_OUTCOMES
            && let Some(TxId(id)) = self.order.0.pop_front()
        {
            self.known.remove(&TxId(id));
            let dropped = self.dropped.get_or_insert_default();
            let bits = dropped.get(id / 64).copied().unwrap_or_default();
            dropped.insert(id / 64, bits | 1 << (id % 64));
        }
    }

    /// Returns the newest `count` outcomes, oldest first.
    pub fn latest(&self, count: usize) -> impl Iterator<Item = (TxId, Outcome)> + '_ {
        let skipped = self.known.len().saturating_sub(count);
        self.order.0.iter().skip(skipped).map(|tx| (*tx, self.known[tx]))
    }

    pub fn last(&self) -> Option<(TxId, Outcome)> {
        self.latest(1).next()
    }
}

impl Stable {
    pub fn replay(&mut self, record: &Record) {
        self.version.increment();
        match record {
            Record::Prepared { tx, state: prepared } => {
                self.prepared.insert(*tx, prepared.clone());
            }
            Record::Committed { tx } => {
                self.apply_prepared(*tx);
                self.outcomes.insert(*tx, Outcome::Committed);
            }
            Record::CommittedInOnePhase { tx, changes } => {
                self.apply(changes);
                self.outcomes.insert(*tx, Outcome::Committed);
            }
            Record::Aborted { tx } => {
                self.prepared.remove(tx);
                self.outcomes.insert(*tx, Outcome::Aborted);
            }
            Record::Decided { tx, participants } => {
                self.decided.insert(*tx, Arc::clone(participants));
            }
            Record::Forgotten { tx } => {
                self.decided.remove(tx);
            }
            Record::HeuristicDecision { tx, decision: heuristics } => {
                if heuristics.commit {
                    self.apply_prepared(*tx);
                }
                self.prepared.remove(tx);
                self.heuristics.insert(*tx, *heuristics);
                self.outcomes.insert(*tx, Outcome::Heuristic { commit: heuristics.commit });
            }
            Record::OutcomeLearned { tx } => {
                self.heuristics.remove(tx);
            }
        }
    }

    fn apply_prepared(&mut self, tx: TxId) {
        let Some(prepared) = self.prepared.remove(&tx) else { return };
        self.apply(&prepared.changes);
    }

    fn apply(&mut self, changes: &[Change]) {
        for change in changes {
            self.bank.apply(change);
            self.written += if change.moves { 0 } else { change.by };
        }
    }
}
