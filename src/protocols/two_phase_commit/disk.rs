//! The log, and what a crash leaves of it.

use std::collections::BTreeMap;
use std::sync::Arc;

use machines::bank::{Bank, Change};
use sim::NodeId;
use text::Inspect;

use super::message::Tx;

/// How many ended transactions a server remembers.
const REMEMBERED: usize = 64;

/// A participant's promise: it will commit if it is told so, whatever happens to it meanwhile.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct PreparedState {
    pub coordinator: NodeId,
    /// Whom it may ask how it ended. Not those that only read: they remember nothing of it.
    pub writers: Arc<[NodeId]>,
    pub changes: Arc<[Change]>,
}

/// What a person has decided for a participant in doubt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Settled {
    pub coordinator: NodeId,
    pub commit: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Record {
    /// Participant, forced before its yes.
    Prepared { tx: Tx, state: PreparedState },
    /// Participant, forced before its acknowledgement.
    Committed { tx: Tx },
    /// Participant, never forced: without it, it asks and is told the same.
    Aborted { tx: Tx },
    /// Coordinator, forced before anybody is told: the commit, and whom it concerns.
    Decided { tx: Tx, participants: Arc<[NodeId]> },
    /// Coordinator, never forced: without it, it says the same once more.
    Forgotten { tx: Tx },
    /// Participant, forced before it lets its locks go.
    HeuristicDecision { tx: Tx, decision: Settled },
    /// Participant that was settled: it knows the outcome. Forced before it answers a commit.
    OutcomeLearned { tx: Tx },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Outcome {
    Committed,
    Aborted,
    /// It only read here.
    ReadOnly,
    /// Ended by a person, whatever the others did.
    Settled {
        commit: bool,
    },
}

impl Outcome {
    /// Its changes were made here.
    pub fn has_committed(self) -> bool {
        matches!(self, Outcome::Committed | Outcome::Settled { commit: true })
    }
}

/// How transactions ended; the oldest are dropped.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Outcomes {
    known: BTreeMap<Tx, Outcome>,
    /// What is older than this may have been dropped.
    floor: Option<Tx>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub bank: Bank,
    pub prepared: BTreeMap<Tx, PreparedState>,
    pub outcomes: Outcomes,
    /// Commits that some participant may not know of.
    pub decided: BTreeMap<Tx, Arc<[NodeId]>>,
    /// Settled by a person, and the outcome is not known yet.
    pub settled: BTreeMap<Tx, Settled>,
    /// What plain writes have added to the sum here.
    pub written: i64,
}

pub const LOG: u8 = 0;

impl Outcomes {
    pub fn get(&self, tx: Tx) -> Option<Outcome> {
        self.known.get(&tx).copied()
    }

    /// Whether it can be told that this one never ended here.
    pub fn would_know(&self, tx: Tx) -> bool {
        self.floor.is_none_or(|floor| tx > floor)
    }

    pub fn insert(&mut self, tx: Tx, outcome: Outcome) {
        self.known.insert(tx, outcome);
        if self.known.len() > REMEMBERED
            && let Some((oldest, _)) = self.known.pop_first()
        {
            self.floor = self.floor.max(Some(oldest));
        }
    }

    /// The newest few, oldest first.
    pub fn latest(&self, count: usize) -> impl Iterator<Item = (Tx, Outcome)> + '_ {
        let skipped = self.known.len().saturating_sub(count);
        self.known.iter().skip(skipped).map(|(tx, outcome)| (*tx, *outcome))
    }

    pub fn last(&self) -> Option<(Tx, Outcome)> {
        self.known.last_key_value().map(|(tx, outcome)| (*tx, *outcome))
    }
}

impl Stable {
    pub fn replay(&mut self, record: &Record) {
        match record {
            Record::Prepared { tx, state: promise } => {
                self.prepared.insert(*tx, promise.clone());
            }
            Record::Committed { tx } => {
                self.fulfil(*tx);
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
            Record::HeuristicDecision { tx, decision: settled } => {
                if settled.commit {
                    self.fulfil(*tx);
                }
                self.prepared.remove(tx);
                self.settled.insert(*tx, *settled);
                self.outcomes.insert(*tx, Outcome::Settled { commit: settled.commit });
            }
            Record::OutcomeLearned { tx } => {
                self.settled.remove(tx);
            }
        }
    }

    fn fulfil(&mut self, tx: Tx) {
        let Some(promise) = self.prepared.remove(&tx) else { return };
        for change in promise.changes.iter() {
            self.bank.apply(change);
            self.written += if change.moves { 0 } else { change.by };
        }
    }
}
