//! Ghost state: the history that properties need and that no single state contains. For each transaction it records
//! votes, decisions and outcomes, whether each was durable before it was sent, and the versions that readers saw.

use std::collections::BTreeMap;
use std::sync::Arc;

use litemap::LiteMap;
use machines::bank::Account;
use sim::{ChangeCount, ChunkedMap, NodeId, Observation, Time, TraceEvent, Unhashed};
use text::Inspect;

use super::TwoPhaseCommit;
use super::disk::Record;
use super::isolation::Isolation;
use super::message::{Ballot, Message, Reading, TxId};

/// Beyond this many, finished transactions are archived, so that a check takes the same time in a long run.
const MAX_CHECKED_TRANSACTIONS: usize = 48;

/// Events that nodes report to the ghost state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Output {
    Voted { tx: TxId, vote: Ballot },
    Decided { tx: TxId, commit: bool, unanimous: bool, participants: Arc<[NodeId]> },
    Ended { tx: TxId, commit: bool },
    Changed { tx: TxId, versions: Vec<(Account, u32)> },
    Read { tx: TxId, readings: Vec<Reading> },
}

/// A bit set of nodes, by roster index.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct NodeSet(u64);

impl NodeSet {
    fn insert(&mut self, node: NodeId) {
        self.0 |= 1 << (node.0 % 64);
    }

    pub fn contains(self, node: NodeId) -> bool {
        self.0 & 1 << (node.0 % 64) != 0
    }

    pub fn union(self, others: NodeSet) -> NodeSet {
        NodeSet(self.0 | others.0)
    }

    pub fn intersection(self, others: NodeSet) -> NodeSet {
        NodeSet(self.0 & others.0)
    }

    pub fn difference(self, others: NodeSet) -> NodeSet {
        NodeSet(self.0 & !others.0)
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        // Each step clears the lowest bit.
        std::iter::successors(Some(self.0), |bits| Some(bits & bits.wrapping_sub(1)))
            .take_while(|bits| *bits != 0)
            .map(|bits| NodeId(bits.trailing_zeros() as u16))
    }
}

impl FromIterator<NodeId> for NodeSet {
    fn from_iter<I: IntoIterator<Item = NodeId>>(nodes: I) -> NodeSet {
        let mut set = NodeSet::default();
        nodes.into_iter().for_each(|node| set.insert(node));
        set
    }
}

/// The history of one transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct TransactionRecord {
    pub yes: NodeSet,
    pub no: NodeSet,
    pub read_only: NodeSet,
    pub committed: NodeSet,
    pub aborted: NodeSet,
    pub decided_commit: NodeSet,
    pub decided_abort: NodeSet,
    /// A participant whose yes vote was missing at the first commit decision.
    pub missing_vote: Option<NodeId>,
    /// A coordinator aborted although it had received every yes vote.
    pub aborted_despite_all_yes: bool,
    /// The nodes with a durable prepare record, and those with a durable commit record.
    pub prepare_durable: NodeSet,
    pub decision_durable: NodeSet,
    /// The first node that sent a yes vote, or a commit decision, before its record was durable.
    pub early_yes: Option<NodeId>,
    pub early_commit: Option<NodeId>,
    /// Whether any yes vote, or any commit decision, has been sent.
    pub sent_yes: bool,
    pub sent_commit: bool,
    changed_at: Unhashed<Time>,
}

impl TransactionRecord {
    /// Whether every participant that voted yes has ended the transaction. Only another event can then violate a property.
    fn is_finished(&self) -> bool {
        self.yes.difference(self.committed.union(self.aborted)).is_empty()
    }
}

/// The number of records that a server has written since boot, and its unsynced prepare and commit records.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct LogTail {
    written: u64,
    /// The record number, the transaction, and whether it is a commit record.
    unsynced: Vec<(u64, TxId, bool)>,
}

/// The ghost state of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    /// The transactions that the properties check: all unfinished ones, and those that changed last.
    pub transactions: BTreeMap<TxId, TransactionRecord>,
    /// Finished transactions that have not changed since they were checked.
    archive: ChunkedMap<TxId, TransactionRecord>,
    tails: LiteMap<NodeId, LogTail>,
    pub isolation: Isolation,
    now: Unhashed<Time>,
    pub versions: Versions,
}

/// Counts the changes of [`Ghost::transactions`] by kind, so that each property is checked only when its inputs change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Versions {
    pub votes: ChangeCount,
    pub decisions: ChangeCount,
    pub outcomes: ChangeCount,
    /// Yes votes and commit decisions that were sent.
    pub announcements: ChangeCount,
    /// Records that were added, and so also those that were archived.
    pub records: ChangeCount,
}

impl Ghost {
    pub fn observe(&mut self, observation: &Observation<'_, TwoPhaseCommit>) {
        let node = observation.node;
        self.now = Unhashed(observation.now);
        match observation.event {
            TraceEvent::Output { output } => self.on_output(node, output),
            TraceEvent::Wrote { record, .. } => self.on_wrote(node, record),
            TraceEvent::Durable { upto, .. } => self.on_durable(node, *upto),
            TraceEvent::Crashed { .. } => {
                self.tails.remove(&node);
            }
            TraceEvent::Sent { body, .. } => self.on_sent(node, body),
            _ => {}
        }
    }

    pub fn transaction(&self, tx: TxId) -> Option<&TransactionRecord> {
        self.transactions.get(&tx).or_else(|| self.archive.get(tx))
    }

    /// Returns a record for a change. An archived one is brought back, so that it is checked again.
    fn record(&mut self, tx: TxId) -> &mut TransactionRecord {
        if !self.transactions.contains_key(&tx) {
            self.versions.records.increment();
            self.archive_oldest();
        }

        let record = self.transactions.entry(tx).or_insert_with(|| self.archive.get(tx).cloned().unwrap_or_default());
        record.changed_at = self.now;
        record
    }

    /// Makes room for another record. One that changed at this instant may not have been checked yet, so it stays.
    fn archive_oldest(&mut self) {
        while self.transactions.len() >= MAX_CHECKED_TRANSACTIONS {
            let checked = self.transactions.iter().filter(|(_, it)| it.is_finished() && it.changed_at != self.now);
            let Some((&tx, record)) = checked.min_by_key(|(_, record)| record.changed_at.0) else { return };
            self.archive.insert(tx, record.clone());
            self.transactions.remove(&tx);
        }
    }

    fn shorten_isolation(&mut self) {
        self.isolation.shorten(&|tx| self.transactions.get(&tx).is_none_or(TransactionRecord::is_finished));
    }

    fn on_output(&mut self, node: NodeId, output: &Output) {
        match output {
            Output::Voted { tx, vote } => {
                self.versions.votes.increment();
                let record = self.record(*tx);
                match vote {
                    Ballot::Yes => record.yes.insert(node),
                    Ballot::No(_) => record.no.insert(node),
                    Ballot::ReadOnly => record.read_only.insert(node),
                }
            }
            Output::Decided { tx, commit, unanimous, participants } => {
                self.versions.decisions.increment();
                let record = self.record(*tx);
                if *commit {
                    record.decided_commit.insert(node);
                    let lacking = participants.iter().find(|participant| {
                        !record.yes.contains(**participant) && !record.read_only.contains(**participant)
                    });
                    record.missing_vote = record.missing_vote.or(lacking.copied());
                } else {
                    record.decided_abort.insert(node);
                    record.aborted_despite_all_yes |= *unanimous;
                }
            }
            Output::Ended { tx, commit } => {
                self.versions.outcomes.increment();
                let record = self.record(*tx);
                if *commit { record.committed.insert(node) } else { record.aborted.insert(node) }
            }
            Output::Changed { tx, versions } => {
                self.isolation.record_write(*tx, versions);
                self.shorten_isolation();
            }
            Output::Read { tx, readings } if readings.len() > 1 => {
                self.isolation.record_read(*tx, readings);
                self.shorten_isolation();
            }
            Output::Read { .. } => {}
        }
    }

    fn on_wrote(&mut self, node: NodeId, record: &Record) {
        let tail = self.tails.entry(node).or_default();
        tail.written += 1;
        match record {
            Record::Prepared { tx, .. } => tail.unsynced.push((tail.written, *tx, false)),
            Record::Decided { tx, .. } => tail.unsynced.push((tail.written, *tx, true)),
            Record::Committed { .. }
            | Record::CommittedInOnePhase { .. }
            | Record::Aborted { .. }
            | Record::Forgotten { .. }
            | Record::HeuristicDecision { .. }
            | Record::OutcomeLearned { .. } => {}
        }
    }

    fn on_durable(&mut self, node: NodeId, upto: u64) {
        let Some(tail) = self.tails.get_mut(&node) else { return };
        let durable: Vec<_> = tail.unsynced.extract_if(.., |(record, _, _)| *record <= upto).collect();
        for (_, tx, is_decision) in durable {
            let record = self.record(tx);
            if is_decision { record.decision_durable.insert(node) } else { record.prepare_durable.insert(node) }
        }
    }

    fn on_sent(&mut self, node: NodeId, body: &Message) {
        match body {
            Message::Vote { tx, vote: Ballot::Yes } => {
                self.versions.announcements.increment();
                let record = self.record(*tx);
                record.sent_yes = true;
                if !record.prepare_durable.contains(node) && record.early_yes.is_none() {
                    record.early_yes = Some(node);
                }
            }
            // Only the decider needs a commit record; peers merely relay the decision.
            Message::Decision { tx, commit: true } => {
                self.versions.announcements.increment();
                let record = self.record(*tx);
                record.sent_commit = true;
                if record.decided_commit.contains(node)
                    && !record.decision_durable.contains(node)
                    && record.early_commit.is_none()
                {
                    record.early_commit = Some(node);
                }
            }
            _ => {}
        }
    }
}
