//! Ghost state: the history that properties need and that no single state contains. For recent transactions it records
//! votes, decisions and outcomes, whether each was durable before it was sent, and the versions that readers saw.

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use litemap::LiteMap;
use machines::bank::Account;
use sim::{ChangeCount, NodeId, Observation, TraceEvent};
use text::Inspect;

use super::TwoPhaseCommit;
use super::disk::Record;
use super::message::{Ballot, Message, Reading, TxId};

/// The limit applies separately to transactions, readers and writers.
const MAX_TRACKED_TRANSACTIONS: usize = 48;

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

/// A set of transactions, as one bit per id. It adds nothing to a fingerprint while it is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct TxSet(LiteMap<u32, u64>);

impl TxSet {
    fn insert(&mut self, TxId(id): TxId) {
        *self.0.entry(id / 64).or_insert(0) |= 1 << (id % 64);
    }

    fn contains(&self, TxId(id): TxId) -> bool {
        self.0.get(&(id / 64)).is_some_and(|bits| bits >> (id % 64) & 1 == 1)
    }
}

impl Hash for TxSet {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.iter().for_each(|word| word.hash(state));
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
    prepare_durable: NodeSet,
    decision_durable: NodeSet,
    /// The first node that sent a yes vote, or a commit decision, before its record was durable.
    pub early_yes: Option<NodeId>,
    pub early_commit: Option<NodeId>,
    /// Whether any yes vote, or any commit decision, has been sent.
    pub sent_yes: bool,
    pub sent_commit: bool,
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
    pub transactions: BTreeMap<TxId, TransactionRecord>,
    /// The transactions whose records were dropped. A new record would lack their earlier votes and writes.
    untracked: TxSet,
    tails: LiteMap<NodeId, LogTail>,
    changes: Vec<(TxId, Vec<(Account, u32)>)>,
    reads: Vec<(TxId, Vec<Reading>)>,
    pub multi_account_reads: u64,
    /// A reader, and a transaction of which it saw only some writes.
    pub fractured_read: Option<(TxId, TxId)>,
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
    /// Records that were added, and so also those that were dropped.
    pub records: ChangeCount,
}

impl Ghost {
    pub fn observe(&mut self, observation: &Observation<'_, TwoPhaseCommit>) {
        let node = observation.node;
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

    /// Returns `None` for a transaction that is no longer tracked.
    fn record(&mut self, tx: TxId) -> Option<&mut TransactionRecord> {
        if self.untracked.contains(tx) {
            return None;
        }
        if !self.transactions.contains_key(&tx) {
            self.versions.records.increment();
            if self.transactions.len() >= MAX_TRACKED_TRANSACTIONS
                && let Some((oldest, _)) = self.transactions.pop_first()
            {
                self.untracked.insert(oldest);
            }
        }
        Some(self.transactions.entry(tx).or_default())
    }

    fn on_output(&mut self, node: NodeId, output: &Output) {
        match output {
            Output::Voted { tx, vote } => {
                self.versions.votes.increment();
                let Some(record) = self.record(*tx) else { return };
                match vote {
                    Ballot::Yes => record.yes.insert(node),
                    Ballot::No(_) => record.no.insert(node),
                    Ballot::ReadOnly => record.read_only.insert(node),
                }
            }
            Output::Decided { tx, commit, unanimous, participants } => {
                self.versions.decisions.increment();
                let Some(record) = self.record(*tx) else { return };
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
                let Some(record) = self.record(*tx) else { return };
                if *commit { record.committed.insert(node) } else { record.aborted.insert(node) }
            }
            Output::Changed { tx, versions } => {
                match self.changes.iter_mut().find(|(known, _)| known == tx) {
                    Some((_, known)) => known.extend(versions.iter().copied()),
                    None => self.changes.push((*tx, versions.clone())),
                }
                drop_oldest(&mut self.changes);
                let changed = self.changes.iter().filter(|(writer, _)| writer == tx);
                self.fractured_read = self.fractured_read.or_else(|| find_fractured_read(&self.reads, changed));
            }
            Output::Read { tx, readings } if readings.len() > 1 => {
                self.multi_account_reads += 1;
                let read = [(*tx, readings.clone())];
                self.fractured_read = self.fractured_read.or_else(|| find_fractured_read(&read, self.changes.iter()));
                self.reads.extend(read);
                drop_oldest(&mut self.reads);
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
            let Some(record) = self.record(tx) else { continue };
            if is_decision { record.decision_durable.insert(node) } else { record.prepare_durable.insert(node) }
        }
    }

    fn on_sent(&mut self, node: NodeId, body: &Message) {
        match body {
            Message::Vote { tx, vote: Ballot::Yes } => {
                self.versions.announcements.increment();
                let Some(record) = self.record(*tx) else { return };
                record.sent_yes = true;
                if !record.prepare_durable.contains(node) && record.early_yes.is_none() {
                    record.early_yes = Some(node);
                }
            }
            // Only the decider needs a commit record; peers merely relay the decision.
            Message::Decision { tx, commit: true } => {
                self.versions.announcements.increment();
                let Some(record) = self.record(*tx) else { return };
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

/// Returns a reader that saw a transaction's write to one account but not to another, and that transaction.
fn find_fractured_read<'a>(
    reads: &[(TxId, Vec<Reading>)],
    changes: impl Iterator<Item = &'a (TxId, Vec<(Account, u32)>)> + Clone,
) -> Option<(TxId, TxId)> {
    reads.iter().find_map(|(reader, readings)| {
        let (writer, _) = changes.clone().find(|(_, versions)| {
            let mut seen = readings.iter().filter_map(|(account, _, version)| {
                versions.iter().find(|(changed, _)| changed == account).map(|(_, after)| version >= after)
            });
            seen.next().is_some_and(|first| seen.any(|other| other != first))
        })?;
        Some((*reader, *writer))
    })
}

fn drop_oldest<T>(list: &mut Vec<T>) {
    if list.len() > MAX_TRACKED_TRANSACTIONS {
        list.remove(0);
    }
}
