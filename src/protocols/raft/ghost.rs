//! What one state cannot tell, remembered for the claims: who voted for whom and led in which term, what was ever appended and
//! applied at which place, and how fresh each answer had to be.

use std::collections::BTreeMap;

use litemap::LiteMap;
use sim::ChunkedLog;
use sim::{NodeId, Observation, OperationId, PropertyChecks, Time, TraceEvent};
use text::{Inspect, Inspected, Text, text};

use super::log::{Log, Place};
use super::machine::{KeyValue, Machine};
use super::members::Members;
use super::message::Message;
use super::replicated::Replicated;
use super::trace::TraceEvent;

/// What nodes tell the ghost.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Output<M: Machine = KeyValue> {
    /// A candidate counts its own vote.
    Votes {
        term: u32,
        candidate: NodeId,
    },
    Leads {
        term: u32,
        log: Log<M>,
    },
    Appends {
        place: Place,
        prefix: u64,
    },
    /// A leader commits up to here, by the votes of these.
    Commits {
        place: Place,
        prefix: u64,
        members: Members,
    },
    /// A server performs a committed entry; the answer is for whoever composes this with something else.
    Applies {
        at: Place,
        prefix: u64,
        digest: u64,
        answer: Option<M::Response>,
    },
    /// A client was answered from this state.
    Saw {
        at: Place,
        operation: OperationId,
        is_write: bool,
        /// By a server of another cluster than the first.
        is_foreign: bool,
    },
    /// A server forces a configuration with these voters at start-up.
    Recovering {
        voters: Vec<NodeId>,
    },
    /// A leader is elected under a forced configuration. The history continues from `last`; later entries are lost.
    Recovered {
        last: Place,
    },
    Trace(Box<TraceEvent>),
}

impl<M: Machine> Inspect for Output<M> {
    fn inspect(&self) -> Inspected {
        match self {
            Output::Votes { term, candidate } => {
                Inspected::record("Votes", &[("term", term), ("candidate", candidate)])
            }
            Output::Leads { term, log } => Inspected::record("Leads", &[("term", term), ("last", &log.last())]),
            Output::Appends { place, .. } => Inspected::record("Appends", &[("entry", place)]),
            Output::Commits { place, members, .. } => {
                Inspected::record("Commits", &[("entry", place), ("members", members)])
            }
            Output::Applies { at, answer, .. } => Inspected::record("Applies", &[("entry", at), ("response", answer)]),
            Output::Saw { at, operation, is_write, is_foreign } => Inspected::record(
                "Response",
                &[("entry", at), ("operation", &operation.number), ("is_write", is_write), ("is_foreign", is_foreign)],
            ),
            Output::Recovering { voters } => Inspected::record("Recovering", &[("voters", voters)]),
            Output::Recovered { last } => Inspected::record("Recovered", &[("last", last)]),
            Output::Trace(told) => told.inspect(),
        }
    }
}

/// The leader of a term and what it appended.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Reign {
    pub term: u32,
    pub leader: NodeId,
    /// The beginnings of the log up to each of its entries.
    prefixes: ChunkedLog<u64>,
    /// The last entry that it committed, and the beginning of the log up to there.
    committed: Option<(u64, u64)>,
}

/// A committed entry, as whoever applied it first had it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Applied {
    at: Place,
    prefix: u64,
    digest: u64,
}

/// An acknowledged write, for the ledger.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Acknowledged {
    pub place: Place,
    pub at: Time,
    /// An unsafe recovery has discarded it.
    pub is_lost: bool,
}

/// The claims that are judged here, as things happen.
#[derive(Clone, Copy)]
pub enum Judged {
    OneVote,
    OneLeader,
    LogMatching,
    LeaderCompleteness,
    StateMachineSafety,
    Linearizable,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    /// The newest vote of each server.
    votes: LiteMap<NodeId, (u32, NodeId)>,
    /// By term, ascending.
    pub reigns: Vec<Reign>,
    order: ChunkedLog<Applied>,
    /// The last commit, and by whose votes: a change of members counts for what comes after it.
    pub committed: Option<(Place, Members)>,
    /// How far each server has applied in this life.
    applied: LiteMap<NodeId, u64>,
    /// Acknowledgements sent in the newest step.
    pub acks: Vec<(NodeId, Place)>,
    pub acknowledged: ChunkedLog<Acknowledged>,
    /// The newest state that any client was answered from, and what it was when each open operation began.
    seen: u64,
    floors: BTreeMap<OperationId, u64>,
    /// The voters of the latest forced configuration.
    forced_voters: Vec<NodeId>,
    /// After an unsafe recovery: the servers of the new cluster. The invariants say nothing about the others.
    survivors: Option<Vec<NodeId>>,
    pub judgements: PropertyChecks,
}

impl Ghost {
    pub fn witness<P: Replicated>(&mut self, seen: &Observation<'_, P>) {
        let node = seen.node;
        match seen.event {
            TraceEvent::Output { output } => {
                if let Some(output) = P::output(output) {
                    self.on_output(node, output, seen.now);
                }
            }
            TraceEvent::Sent { to, body, .. } if self.is_in_cluster(node) => match P::message(body) {
                Some(Message::App { .. } | Message::Snap { .. }) if !self.is_in_cluster(*to) => {
                    self.survivors.get_or_insert_default().push(*to);
                }
                Some(Message::VoteResp { term, is_pre: false, granted: true }) => self.on_vote(node, *term, *to),
                Some(Message::AppResp { term, index, hint: None }) if *index > 0 => {
                    self.acks.push((node, Place { term: *term, index: *index }));
                }
                _ => {}
            },
            TraceEvent::Invoked { operation, .. } => {
                self.floors.insert(*operation, self.seen);
            }
            TraceEvent::Completed { operation, .. } => {
                self.floors.remove(operation);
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

    fn judge(&mut self, claim: Judged, holds: bool, nodes: &[NodeId], says: impl FnOnce() -> Text) {
        self.judgements.check(claim as u8, holds, nodes, says);
    }

    pub fn newest(&self) -> Option<&Reign> {
        self.reigns.last()
    }

    fn on_output<M: Machine>(&mut self, node: NodeId, output: &Output<M>, now: Time) {
        match output {
            Output::Recovering { voters } => {
                self.forced_voters.clone_from(voters);
                self.committed = None;
            }
            Output::Recovered { last } => self.on_recovered(node, *last),
            Output::Votes { .. }
            | Output::Leads { .. }
            | Output::Appends { .. }
            | Output::Commits { .. }
            | Output::Applies { .. }
                if !self.is_in_cluster(node) => {}
            Output::Votes { term, candidate } => self.on_vote(node, *term, *candidate),
            Output::Leads { term, log } => self.on_leads(node, *term, log),
            Output::Appends { place, prefix } => self.on_appends(node, *place, *prefix),
            Output::Commits { place, prefix, members } => {
                if let Some(reign) = self.reigns.iter_mut().rfind(|reign| reign.leader == node) {
                    reign.committed = Some((place.index, *prefix));
                }
                if self.committed.as_ref().is_none_or(|(known, _)| known < place) {
                    self.committed = Some((*place, members.clone()));
                }
            }
            Output::Applies { at, prefix, digest, .. } => self.on_applies(node, *at, *prefix, *digest),
            Output::Trace(_) => {}
            Output::Saw { is_foreign: true, .. } => {
                let is_fresh = self.seen == 0;
                self.judge(Judged::Linearizable, is_fresh, &[node], || {
                    text!("got a response from a different cluster than earlier requests did")
                });
            }
            Output::Saw { at, operation, is_write, .. } => {
                let floor = self.floors.get(operation).copied().unwrap_or_default();
                let is_fresh = if *is_write { at.index > floor } else { at.index >= floor };
                self.judge(Judged::Linearizable, is_fresh, &[node], || {
                    text!(
                        "got a stale response from index {index}; an earlier request had already seen index {floor}",
                        index = at.index
                    )
                });
                self.seen = self.seen.max(at.index);
                if *is_write {
                    self.acknowledged.push(Acknowledged { place: *at, at: now, is_lost: false });
                }
            }
        }
    }

    /// False for a server that an unsafe recovery has left behind, until the new cluster replicates to it.
    pub fn is_in_cluster(&self, id: NodeId) -> bool {
        self.survivors.as_ref().is_none_or(|survivors| survivors.contains(&id))
    }

    /// Starts a new history after `last`, and reports the acknowledged writes that it does not include.
    fn on_recovered(&mut self, leader: NodeId, last: Place) {
        let mut count = 0_u64;
        for (_, write) in std::mem::take(&mut self.acknowledged).iter() {
            // By log matching and leader completeness, the log has every committed entry that is not beyond `last`.
            let is_beyond = write.place.index > last.index || write.place.term > last.term;
            count += u64::from(is_beyond && !write.is_lost);
            self.acknowledged.push(Acknowledged { is_lost: is_beyond || write.is_lost, ..*write });
        }
        self.judge(Judged::Linearizable, count == 0, &[leader], || {
            text!("recovered the cluster at index {index}; acknowledged writes lost: {count}", index = last.index)
        });
        self.survivors = Some(self.forced_voters.clone());
        self.reigns.clear();
        self.committed = None;
        self.order = ChunkedLog::starting_at(last.index + 1);
        self.seen = self.seen.min(last.index);
        for floor in self.floors.values_mut() {
            *floor = last.index.min(*floor);
        }
    }

    fn on_vote(&mut self, node: NodeId, term: u32, candidate: NodeId) {
        let known = self.votes.insert(node, (term, candidate));
        let holds = known.is_none_or(|(before, other)| before < term || (before == term && other == candidate));
        self.judge(Judged::OneVote, holds, &[node], || text!("voted twice in term {term}"));
    }

    fn on_leads<M: Machine>(&mut self, node: NodeId, term: u32, log: &Log<M>) {
        let other = self.reigns.iter().find(|reign| reign.term == term).map(|reign| reign.leader);
        let nodes: Vec<NodeId> = other.into_iter().chain([node]).collect();
        self.judge(Judged::OneLeader, other.is_none(), &nodes, || text!("were both elected in term {term}"));
        // A leader may learn of its election late: what later ones have committed by then it need not have.
        let earlier = self.reigns.iter().filter(|reign| reign.term < term);
        let committed: Vec<(u64, u64)> = earlier.filter_map(|reign| reign.committed).collect();
        for (index, prefix) in committed {
            // Equal fingerprints there mean equal beginnings.
            let has_all = log.prefix(index) == Some(prefix) || index < log.base().index;
            self.judge(Judged::LeaderCompleteness, has_all, &[node], || {
                text!("became leader in term {term} without committed entry {index}")
            });
        }
        if other.is_none() {
            let place = self.reigns.partition_point(|reign| reign.term < term);
            let prefixes = ChunkedLog::starting_at(log.last().index + 1);
            self.reigns.insert(place, Reign { term, leader: node, prefixes, committed: None });
        }
    }

    /// Whoever has an entry of a term has all that its leader had before it.
    fn on_appends(&mut self, node: NodeId, place: Place, prefix: u64) {
        let Some(reign) = self.reigns.iter_mut().rfind(|reign| reign.term == place.term) else { return };
        if reign.leader == node && reign.prefixes.next_index() == place.index {
            reign.prefixes.push(prefix);
            return;
        }
        let leader = reign.leader;
        let matches = reign.prefixes.get(place.index) == Some(&prefix);
        self.judge(Judged::LogMatching, matches, &[node, leader], || {
            text!(
                "both have entry {index} from term {term}, but their logs differ before it",
                index = place.index,
                term = place.term
            )
        });
    }

    fn on_applies(&mut self, node: NodeId, at: Place, prefix: u64, digest: u64) {
        if let Some(before) = self.applied.insert(node, at.index) {
            self.judge(Judged::StateMachineSafety, at.index > before, &[node], || {
                text!("applied entry {index} after entry {before}", index = at.index)
            });
        }
        if self.order.next_index() == at.index {
            self.order.push(Applied { at, prefix, digest });
            return;
        }
        let known = self.order.get(at.index).copied();
        let is_same = known.is_none_or(|known| known.prefix == prefix && known.digest == digest);
        self.judge(Judged::StateMachineSafety, is_same, &[node], || {
            text!("diverged from another server when applying entry {index}", index = at.index)
        });
    }
}
