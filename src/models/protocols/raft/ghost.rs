//! Ghost state for the invariants that a single state cannot decide: the votes and the leader of each term, the entries
//! appended and applied at each index, and the indexes that clients have observed.

use std::collections::BTreeMap;

use litemap::LiteMap;
use sim::ChunkedLog;
use sim::fingerprint::hash_of;
use sim::{NodeId, Observation, OperationId, PropertyChecks, Time, TraceEvent};
use text::{Inspect, Inspected, Text, text};

use super::embedding::RaftSystem;
use super::log::{EntryId, Log};
use super::machine::{KeyValue, Machine};
use super::members::Members;
use super::message::Message;
use super::tla_trace::TlaEvent;

/// Events that nodes report to the ghost, or to an embedding system.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Output<M: Machine = KeyValue> {
    /// A candidate counts its own vote.
    VotedForSelf {
        term: u32,
        candidate: NodeId,
    },
    BecameLeader {
        term: u32,
        log: Log<M>,
    },
    Appended {
        entry_id: EntryId,
        prefix_hash: u64,
    },
    /// A leader has advanced its commit index, by a quorum of `members`.
    Committed {
        entry_id: EntryId,
        prefix_hash: u64,
        members: Box<Members>,
    },
    /// A server has applied a committed entry. `response` is for the embedding system.
    Applied {
        at: EntryId,
        prefix_hash: u64,
        digest: u64,
        response: Option<M::Response>,
    },
    /// A client got a response that reflects the log up to `at`.
    ResponseObserved {
        at: EntryId,
        operation: OperationId,
        is_write: bool,
        /// The response came from a server of the second cluster.
        is_from_second_cluster: bool,
    },
    /// A server forces a configuration with these voters at start-up.
    Recovering {
        voters: Vec<NodeId>,
    },
    /// A leader is elected under a forced configuration. The history continues from `last`; later entries are lost.
    Recovered {
        last: EntryId,
    },
    /// An event for TLA+ trace validation.
    Trace(Box<TlaEvent>),
}

impl<M: Machine> Inspect for Output<M> {
    fn inspect(&self) -> Inspected {
        match self {
            Output::VotedForSelf { term, candidate } => {
                Inspected::record("Votes", &[("term", term), ("candidate", candidate)])
            }
            Output::BecameLeader { term, log } => Inspected::record("Leads", &[("term", term), ("last", &log.last())]),
            Output::Appended { entry_id, .. } => Inspected::record("Appends", &[("entry", entry_id)]),
            Output::Committed { entry_id, members, .. } => {
                Inspected::record("Commits", &[("entry", entry_id), ("members", members)])
            }
            Output::Applied { at, response, .. } => {
                Inspected::record("Applies", &[("entry", at), ("response", response)])
            }
            Output::ResponseObserved { at, operation, is_write, is_from_second_cluster } => Inspected::record(
                "Response",
                &[
                    ("entry", at),
                    ("operation", &operation.number),
                    ("is_write", is_write),
                    ("is_foreign", is_from_second_cluster),
                ],
            ),
            Output::Recovering { voters } => Inspected::record("Recovering", &[("voters", voters)]),
            Output::Recovered { last } => Inspected::record("Recovered", &[("last", last)]),
            Output::Trace(event) => event.inspect(),
        }
    }
}

/// The leader of a term, and the entries that it appended.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leadership {
    pub term: u32,
    pub leader: NodeId,
    /// The prefix hash at each of its entries, by index.
    prefix_hashes: ChunkedLog<u64>,
    /// The index and the prefix hash of the last entry that it committed.
    committed: Option<(u64, u64)>,
}

/// A committed entry and the resulting state digest, from the first server that applied it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct AppliedEntry {
    at: EntryId,
    prefix_hash: u64,
    digest: u64,
}

/// A write that was acknowledged to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct AcknowledgedWrite {
    pub entry_id: EntryId,
    pub at: Time,
    /// An unsafe recovery has discarded it.
    pub is_lost: bool,
}

/// The invariants that the ghost checks as events happen.
#[derive(Clone, Copy)]
pub enum Invariant {
    OneVote,
    ElectionSafety,
    LogMatching,
    LeaderCompleteness,
    StateMachineSafety,
    Linearizable,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    /// The term and the candidate of each server's latest vote.
    votes: LiteMap<NodeId, (u32, NodeId)>,
    /// By term, ascending.
    pub leaderships: Vec<Leadership>,
    applied_entries: ChunkedLog<AppliedEntry>,
    /// The latest committed entry, and the configuration whose quorum committed it.
    pub committed: Option<(EntryId, Members)>,
    /// Whether entries have been committed by different sets of voters.
    pub has_changed_voters: bool,
    /// Each server's applied index since it last started.
    applied: LiteMap<NodeId, u64>,
    /// The acknowledgements sent in the latest step.
    pub acks: Vec<(NodeId, EntryId)>,
    pub acknowledged: ChunkedLog<AcknowledgedWrite>,
    /// The highest index that any client has observed.
    max_observed_index: u64,
    /// For each pending operation, `max_observed_index` when it was invoked.
    observed_at_invocation: BTreeMap<OperationId, u64>,
    /// The voters of the latest forced configuration.
    forced_voters: Vec<NodeId>,
    /// After an unsafe recovery: the servers of the new cluster. The invariants say nothing about the others.
    survivors: Option<Vec<NodeId>>,
    pub checks: PropertyChecks,
}

impl Ghost {
    #[inline]
    pub fn observe<P: RaftSystem>(&mut self, observation: &Observation<'_, P>) {
        let node = observation.node;
        match observation.event {
            TraceEvent::Output { output } => {
                if let Some(output) = P::as_output(output) {
                    self.on_output(node, output, observation.now);
                }
            }
            TraceEvent::Sent { to, body, .. } if self.is_in_cluster(node) => match P::as_message(body) {
                Some(Message::App { .. } | Message::Snap { .. }) if !self.is_in_cluster(*to) => {
                    self.survivors.get_or_insert_default().push(*to);
                }
                Some(Message::VoteResp { term, is_pre: false, granted: true }) => self.on_vote(node, *term, *to),
                Some(Message::AppResp { term, index, hint: None }) if *index > 0 => {
                    self.acks.push((node, EntryId { term: *term, index: *index }));
                }
                _ => {}
            },
            TraceEvent::Invoked { operation, .. } => {
                self.observed_at_invocation.insert(*operation, self.max_observed_index);
            }
            TraceEvent::Completed { operation, .. } => {
                self.observed_at_invocation.remove(operation);
            }
            TraceEvent::Crashed { .. } => {
                self.acks.clear();
                self.applied.remove(&node);
            }
            TraceEvent::Delivered { .. }
            | TraceEvent::TimerFired { .. }
            | TraceEvent::Durable { .. }
            | TraceEvent::Input { .. }
            | TraceEvent::Resumed => self.acks.clear(),
            _ => {}
        }
    }

    fn check(&mut self, property: Invariant, holds: bool, nodes: &[NodeId], description: impl FnOnce() -> Text) {
        self.checks.check(property as u8, holds, nodes, description);
    }

    /// The leadership with the highest term.
    pub fn latest_leadership(&self) -> Option<&Leadership> {
        self.leaderships.last()
    }

    /// The earliest leadership that advanced its commit index to `index` or beyond.
    pub(crate) fn leadership_that_committed(&self, index: u64) -> Option<&Leadership> {
        self.leaderships.iter().find(|leadership| leadership.committed.is_some_and(|(last, _)| last >= index))
    }

    /// The term of the first leader that committed `index`, if it did so with an entry of its own.
    pub(crate) fn commit_term(&self, index: u64) -> Option<u32> {
        let leadership = self.leadership_that_committed(index)?;
        leadership.prefix_hashes.get(leadership.committed?.0).map(|_| leadership.term)
    }

    /// Whether a server has been started with a forced configuration.
    #[inline]
    pub(crate) fn has_recovery(&self) -> bool {
        !self.forced_voters.is_empty()
    }

    /// Changes with the results of [`Ghost::has_recovery`] and [`Ghost::is_in_cluster`].
    #[inline]
    pub(crate) fn recovery_digest(&self) -> u64 {
        if self.has_recovery() { hash_of(&self.survivors) } else { 0 }
    }

    fn on_output<M: Machine>(&mut self, node: NodeId, output: &Output<M>, now: Time) {
        match output {
            Output::Recovering { voters } => {
                self.forced_voters.clone_from(voters);
                self.committed = None;
            }
            Output::Recovered { last } => self.on_recovered(node, *last),
            Output::VotedForSelf { .. }
            | Output::BecameLeader { .. }
            | Output::Appended { .. }
            | Output::Committed { .. }
            | Output::Applied { .. }
                if !self.is_in_cluster(node) => {}
            Output::VotedForSelf { term, candidate } => self.on_vote(node, *term, *candidate),
            Output::BecameLeader { term, log } => self.on_became_leader(node, *term, log),
            Output::Appended { entry_id, prefix_hash } => self.on_appended(node, *entry_id, *prefix_hash),
            Output::Committed { entry_id, prefix_hash, members } => {
                if let Some(leadership) = self.leaderships.iter_mut().rfind(|leadership| leadership.leader == node) {
                    leadership.committed = Some((entry_id.index, *prefix_hash));
                }
                match &mut self.committed {
                    Some((known, _)) if *known >= *entry_id => {}
                    Some((known, known_members)) if *known_members == **members => *known = *entry_id,
                    committed => {
                        let before = committed.replace((*entry_id, Members::clone(members)));
                        self.has_changed_voters |=
                            before.is_some_and(|(_, before)| before.all_voters() != members.all_voters());
                    }
                }
            }
            Output::Applied { at, prefix_hash, digest, .. } => self.on_applied(node, *at, *prefix_hash, *digest),
            Output::Trace(_) => {}
            Output::ResponseObserved { is_from_second_cluster: true, .. } => {
                let is_fresh = self.max_observed_index == 0;
                self.check(Invariant::Linearizable, is_fresh, &[node], || {
                    text!("got a response from a different cluster than earlier requests did")
                });
            }
            Output::ResponseObserved { at, operation, is_write, .. } => {
                let floor = self.observed_at_invocation.get(operation).copied().unwrap_or_default();
                let is_fresh = if *is_write { at.index > floor } else { at.index >= floor };
                self.check(Invariant::Linearizable, is_fresh, &[node], || {
                    text!(
                        "got a stale response from index {index}; an earlier request had already seen index {floor}",
                        index = at.index
                    )
                });
                self.max_observed_index = self.max_observed_index.max(at.index);
                if *is_write {
                    self.acknowledged.push(AcknowledgedWrite { entry_id: *at, at: now, is_lost: false });
                }
            }
        }
    }

    /// False for a server that an unsafe recovery has left behind, until the new cluster replicates to it.
    #[inline]
    pub fn is_in_cluster(&self, id: NodeId) -> bool {
        self.survivors.as_ref().is_none_or(|survivors| survivors.contains(&id))
    }

    /// Starts a new history after `last`, and reports the acknowledged writes that it does not include.
    fn on_recovered(&mut self, leader: NodeId, last: EntryId) {
        let mut count = 0_u64;
        for (_, write) in std::mem::take(&mut self.acknowledged).iter() {
            // By log matching and leader completeness, the log has every committed entry that is not beyond `last`.
            let is_beyond = write.entry_id.index > last.index || write.entry_id.term > last.term;
            count += u64::from(is_beyond && !write.is_lost);
            self.acknowledged.push(AcknowledgedWrite { is_lost: is_beyond || write.is_lost, ..*write });
        }
        self.check(Invariant::Linearizable, count == 0, &[leader], || {
            text!("recovered the cluster at index {index}; acknowledged writes lost: {count}", index = last.index)
        });
        self.survivors = Some(self.forced_voters.clone());
        self.leaderships.clear();
        self.committed = None;
        self.applied_entries = ChunkedLog::starting_at(last.index + 1);
        self.max_observed_index = self.max_observed_index.min(last.index);
        for floor in self.observed_at_invocation.values_mut() {
            *floor = last.index.min(*floor);
        }
    }

    fn on_vote(&mut self, node: NodeId, term: u32, candidate: NodeId) {
        let previous_vote = self.votes.insert(node, (term, candidate));
        let holds = previous_vote.is_none_or(|(before, other)| before < term || (before == term && other == candidate));
        self.check(Invariant::OneVote, holds, &[node], || text!("voted twice in term {term}"));
    }

    fn on_became_leader<M: Machine>(&mut self, node: NodeId, term: u32, log: &Log<M>) {
        let other =
            self.leaderships.iter().find(|leadership| leadership.term == term).map(|leadership| leadership.leader);
        let nodes: Vec<NodeId> = other.into_iter().chain([node]).collect();
        self.check(Invariant::ElectionSafety, other.is_none(), &nodes, || text!("were both elected in term {term}"));
        // A candidate may learn of its election late. It does not need the entries committed in later terms.
        let earlier = self.leaderships.iter().filter(|leadership| leadership.term < term);
        for (index, prefix_hash) in earlier.filter_map(|leadership| leadership.committed) {
            // Equal hashes at an index mean equal logs up to it.
            let has_all = log.prefix_hash(index) == Some(prefix_hash) || index < log.base().index;
            self.checks.check(Invariant::LeaderCompleteness as u8, has_all, &[node], || {
                text!("became leader in term {term} without committed entry {index}")
            });
        }
        if other.is_none() {
            let position = self.leaderships.partition_point(|leadership| leadership.term < term);
            let prefix_hashes = ChunkedLog::starting_at(log.last_index() + 1);
            self.leaderships.insert(position, Leadership { term, leader: node, prefix_hashes, committed: None });
        }
    }

    /// Log matching: a server that has an entry must have the same prefix as the leader that created it.
    fn on_appended(&mut self, node: NodeId, entry_id: EntryId, prefix_hash: u64) {
        let Some(leadership) = self.leaderships.iter_mut().rfind(|leadership| leadership.term == entry_id.term) else {
            return;
        };
        if leadership.leader == node && leadership.prefix_hashes.next_index() == entry_id.index {
            leadership.prefix_hashes.push(prefix_hash);
            return;
        }
        let leader = leadership.leader;
        let matches = leadership.prefix_hashes.get(entry_id.index) == Some(&prefix_hash);
        self.check(Invariant::LogMatching, matches, &[node, leader], || {
            text!(
                "both have entry {index} from term {term}, but their logs differ before it",
                index = entry_id.index,
                term = entry_id.term
            )
        });
    }

    fn on_applied(&mut self, node: NodeId, at: EntryId, prefix_hash: u64, digest: u64) {
        if let Some(before) = self.applied.insert(node, at.index) {
            self.check(Invariant::StateMachineSafety, at.index > before, &[node], || {
                text!("applied entry {index} after entry {before}", index = at.index)
            });
        }
        if self.applied_entries.next_index() == at.index {
            self.applied_entries.push(AppliedEntry { at, prefix_hash, digest });
            return;
        }
        let known = self.applied_entries.get(at.index).copied();
        let is_same = known.is_none_or(|known| known.prefix_hash == prefix_hash && known.digest == digest);
        self.check(Invariant::StateMachineSafety, is_same, &[node], || {
            text!("diverged from another server when applying entry {index}", index = at.index)
        });
    }
}
