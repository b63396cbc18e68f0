//! Ghost state for the invariants: the leader of each epoch, the global delivery order, the epochs that servers have
//! accepted, and the zxids that clients have seen.

use std::collections::BTreeMap;

use litemap::LiteMap;
use sim::{ChangeCount, ChunkedLog, NodeId, Observation, OperationId, Time, TraceEvent};
use text::{Text, text};

use super::Zab;
use super::election::Vote;
use super::log::Log;
use super::machine::{KeyValue, Machine};
use super::message::Message;
use super::zxid::Zxid;

/// Events that nodes report to the ghost, or to an embedding system.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output<M: Machine = KeyValue> {
    /// A server ends an election with this vote.
    Elected {
        vote: Vote,
        own: Option<Vote>,
    },
    /// A learner sends ACKEPOCH.
    AcceptedEpoch {
        epoch: u32,
    },
    /// A learner acknowledges NEWLEADER.
    AckedNewLeader {
        epoch: u32,
    },
    Established {
        epoch: u32,
        last: Zxid,
        log: Log<M>,
    },
    SteppedDown {
        epoch: u32,
    },
    /// A server no longer serves.
    StoppedServing,
    Proposed {
        zxid: Zxid,
        txn: u64,
    },
    Committed {
        zxid: Zxid,
    },
    /// A server starts serving, with all transactions up to `zxid` applied.
    StartedServing {
        zxid: Zxid,
        digest: u64,
    },
    /// A server applies a committed transaction. `response` is for the embedding system.
    Delivered {
        zxid: Zxid,
        txn: u64,
        digest: u64,
        #[inspect(name = "answer")]
        response: M::Response,
    },
    /// A server answers a read from its local state.
    ReadServed {
        client: NodeId,
        xid: u64,
        #[inspect(name = "answer")]
        response: M::Response,
    },
    /// A server acknowledges a client's write.
    WriteAcknowledged {
        zxid: Zxid,
        client: NodeId,
    },
    /// A client received a reply at this zxid.
    ClientObserved {
        zxid: Zxid,
        wrote: Option<OperationId>,
    },
}

/// An established leader, and the digests of its proposals.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leadership {
    pub epoch: u32,
    pub leader: NodeId,
    /// The last zxid of its initial history.
    pub initial_zxid: Zxid,
    proposals: ChunkedLog<u64>,
}

/// A transaction in the global order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Delivered {
    pub zxid: Zxid,
    txn: Option<u64>,
    digest: Option<u64>,
}

/// A write that was acknowledged to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct AcknowledgedWrite {
    pub zxid: Zxid,
    pub at: Time,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    /// By epoch, ascending.
    pub leaderships: Vec<Leadership>,
    pub delivery_order: ChunkedLog<Delivered>,
    /// The last transaction of each epoch in the order.
    pub last_of_epoch: LiteMap<u32, Zxid>,
    /// How far each serving server has delivered.
    pub delivered: LiteMap<NodeId, Zxid>,
    /// The epoch of each server's latest ACKEPOCH.
    pub accepted_epochs: LiteMap<NodeId, u32>,
    /// The epoch of the latest NEWLEADER that each server acknowledged.
    pub acked_new_leader_epochs: LiteMap<NodeId, u32>,
    /// The acknowledgements sent in the latest step.
    pub acks: Vec<(NodeId, Zxid)>,
    pub acknowledged: ChunkedLog<AcknowledgedWrite>,
    /// The latest zxid that each client has seen.
    last_zxid_seen: LiteMap<NodeId, Zxid>,
    last_acknowledged_write: Zxid,
    /// For each pending operation, the latest write acknowledged before it began.
    acknowledged_at_invocation: BTreeMap<OperationId, Zxid>,
    /// A bit for each invariant that has been checked, and the first violation of each.
    checked: u32,
    pub violated: LiteMap<&'static str, (Text, Vec<NodeId>)>,
    /// Counts the changes of `checked`, `accepted_epochs` and `acked_new_leader_epochs`.
    changes: ChangeCount,
}

/// The invariants that the ghost checks as events happen.
#[derive(Clone, Copy)]
pub enum Invariant {
    OneEstablishedLeaderPerEpoch,
    LeadersHaveAllCommitted,
    PrefixConsistency,
    Integrity,
    Agreement,
    TotalOrder,
    LocalPrimaryOrder,
    GlobalPrimaryOrder,
    PrimaryIntegrity,
    ElectsTheMostRecent,
    WritesLinearizable,
    SessionsMonotonic,
}

impl Invariant {
    /// The name of the property.
    pub const fn name(self) -> &'static str {
        match self {
            Invariant::OneEstablishedLeaderPerEpoch => "one_established_leader_per_epoch",
            Invariant::LeadersHaveAllCommitted => "leader_completeness",
            Invariant::PrefixConsistency => "prefix_consistency",
            Invariant::Integrity => "integrity",
            Invariant::Agreement => "agreement",
            Invariant::TotalOrder => "total_order",
            Invariant::LocalPrimaryOrder => "local_primary_order",
            Invariant::GlobalPrimaryOrder => "global_primary_order",
            Invariant::PrimaryIntegrity => "primary_integrity",
            Invariant::ElectsTheMostRecent => "elected_leader_is_up_to_date",
            Invariant::WritesLinearizable => "writes_linearizable",
            Invariant::SessionsMonotonic => "sessions_monotonic",
        }
    }
}

impl Ghost {
    /// Whether the invariant has been checked at least once.
    pub fn was_checked(&self, invariant: Invariant) -> bool {
        self.checked >> invariant as u32 & 1 == 1
    }

    /// Grows when an invariant is first checked or first violated, when a server acknowledges an epoch, when a leader is
    /// established, and with the first acknowledged write.
    pub fn version(&self) -> u64 {
        self.changes.get()
            + (self.violated.len() + self.leaderships.len()) as u64
            + u64::from(!self.acknowledged.is_empty())
    }

    pub fn observe(&mut self, observation: &Observation<'_, Zab>) {
        let node = observation.node;
        match observation.event {
            TraceEvent::Output { output } => self.on_output(node, output, observation.now),
            TraceEvent::Sent { body, .. } => {
                if let Message::Ack { zxid } = ***body
                    && !zxid.is_epoch_start()
                {
                    self.acks.push((node, zxid));
                }
            }
            TraceEvent::Invoked { operation, .. } => {
                self.acknowledged_at_invocation.insert(*operation, self.last_acknowledged_write);
            }
            TraceEvent::Completed { operation, .. } => {
                self.acknowledged_at_invocation.remove(operation);
            }
            TraceEvent::Crashed { .. } => {
                self.acks.clear();
                self.delivered.remove(&node);
                self.last_zxid_seen.remove(&node);
            }
            TraceEvent::Delivered { .. }
            | TraceEvent::TimerFired { .. }
            | TraceEvent::Durable { .. }
            | TraceEvent::Input { .. }
            | TraceEvent::Resumed => {
                self.acks.clear();
            }
            _ => {}
        }
    }

    fn on_output(&mut self, node: NodeId, output: &Output, now: Time) {
        match output {
            Output::Elected { vote, own } => self.on_elected(node, *vote, *own),
            Output::AcceptedEpoch { epoch } => {
                self.accepted_epochs.insert(node, *epoch);
                self.changes.increment();
            }
            Output::AckedNewLeader { epoch } => {
                self.acked_new_leader_epochs.insert(node, *epoch);
                self.changes.increment();
            }
            Output::Established { epoch, last, log } => self.on_established(node, *epoch, *last, log),
            Output::StoppedServing => {
                self.delivered.remove(&node);
            }
            Output::Proposed { zxid, txn } => self.on_proposed(*zxid, *txn),
            Output::StartedServing { zxid, digest } => self.on_started_serving(node, *zxid, *digest),
            Output::Delivered { zxid, txn, digest, .. } => self.on_delivered(node, *zxid, *txn, *digest),
            Output::WriteAcknowledged { zxid, .. } => {
                self.acknowledged.push(AcknowledgedWrite { zxid: *zxid, at: now });
            }
            Output::ClientObserved { zxid, wrote } => self.on_client_observed(node, *zxid, *wrote),
            Output::SteppedDown { .. } | Output::Committed { .. } | Output::ReadServed { .. } => {}
        }
    }

    /// Records a check of an invariant, and its first violation.
    fn check(&mut self, invariant: Invariant, holds: bool, nodes: &[NodeId], description: impl FnOnce() -> Text) {
        if !self.was_checked(invariant) {
            self.checked |= 1 << invariant as u32;
            self.changes.increment();
        }
        if !holds {
            self.violated.entry(invariant.name()).or_insert_with(|| (description(), nodes.to_vec()));
        }
    }

    /// The leadership with the highest epoch.
    pub fn latest_leadership(&self) -> Option<&Leadership> {
        self.leaderships.last()
    }

    fn leadership_index(&self, epoch: u32) -> Result<usize, usize> {
        self.leaderships.binary_search_by_key(&epoch, |leadership| leadership.epoch)
    }

    pub fn last_delivered(&self) -> Zxid {
        self.delivery_order.last().map_or(Zxid::ZERO, |delivered| delivered.zxid)
    }

    /// The index of a zxid in the global order.
    pub fn index_of(&self, zxid: Zxid) -> Option<u64> {
        let last = self.delivery_order.last()?.zxid;
        if zxid >= last {
            return (zxid == last).then(|| self.delivery_order.next_index() - 1);
        }
        let (mut low, mut high) = (self.delivery_order.first_index(), self.delivery_order.next_index());
        while low < high {
            let middle = low + (high - low) / 2;
            if self.delivery_order.get(middle).is_some_and(|delivered| delivered.zxid < zxid) {
                low = middle + 1
            } else {
                high = middle
            }
        }
        self.delivery_order.get(low).filter(|delivered| delivered.zxid == zxid).map(|_| low)
    }

    fn push_delivered(&mut self, zxid: Zxid, txn: Option<u64>, digest: Option<u64>) {
        self.delivery_order.push(Delivered { zxid, txn, digest });
        self.last_of_epoch.insert(zxid.epoch, zxid);
    }

    /// Records the state digest at an index. Returns false if a different one was recorded before.
    fn check_digest(&mut self, index: u64, digest: u64) -> bool {
        let Some(known) = self.delivery_order.get(index).copied() else { return true };
        if known.digest.is_none() && index + 1 == self.delivery_order.next_index() {
            self.delivery_order.truncate_after(index - 1);
            self.delivery_order.push(Delivered { digest: Some(digest), ..known });
        }
        known.digest.is_none_or(|known| known == digest)
    }

    fn on_elected(&mut self, node: NodeId, vote: Vote, own: Option<Vote>) {
        let Some(own) = own else { return };
        self.check(Invariant::ElectsTheMostRecent, (vote.epoch, vote.zxid) >= (own.epoch, own.zxid), &[node], || {
            text!(
                "elected a leader with zxid {zxid} (epoch {epoch}), although it has zxid {own_zxid} (epoch \
                 {own_epoch}) itself",
                zxid = vote.zxid,
                epoch = vote.epoch,
                own_zxid = own.zxid,
                own_epoch = own.epoch
            )
        });
    }

    fn on_established(&mut self, node: NodeId, epoch: u32, last: Zxid, log: &Log) {
        let position = self.leadership_index(epoch);
        let other = position.ok().map(|index| self.leaderships[index].leader);
        let nodes: Vec<NodeId> = other.into_iter().chain([node]).collect();
        self.check(Invariant::OneEstablishedLeaderPerEpoch, other.is_none(), &nodes, || {
            text!("a second leader was established in epoch {epoch}")
        });
        // A paused leader may become established late. It does not need the commits of later epochs.
        let committed =
            self.last_of_epoch.iter().rev().find(|(ended, _)| **ended < epoch).map_or(Zxid::ZERO, |(_, zxid)| *zxid);
        let has_all = committed <= log.base().zxid || log.contains(committed);
        self.check(Invariant::LeadersHaveAllCommitted, has_all, &[node], || {
            text!("the leader of epoch {epoch} is missing committed transaction {committed}")
        });
        if log.base().zxid > self.last_delivered() {
            self.push_delivered(log.base().zxid, None, None);
        }
        let from = log.floor(self.last_delivered()).map_or(log.base().index, |position| position.index);
        for (_, txn) in log.iter_from(from + 1).filter(|(_, txn)| txn.zxid <= last) {
            self.push_delivered(txn.zxid, Some(txn.digest()), None);
        }
        if let Err(position) = position {
            let leadership = Leadership { epoch, leader: node, initial_zxid: last, proposals: ChunkedLog::default() };
            self.leaderships.insert(position, leadership);
        }
    }

    fn on_proposed(&mut self, zxid: Zxid, txn: u64) {
        if let Some(leadership) = self.leadership_index(zxid.epoch).ok().map(|index| &mut self.leaderships[index])
            && leadership.proposals.next_index() == u64::from(zxid.counter)
        {
            leadership.proposals.push(txn);
        }
    }

    fn on_started_serving(&mut self, node: NodeId, zxid: Zxid, digest: u64) {
        self.delivered.insert(node, zxid);
        if zxid == Zxid::ZERO {
            return;
        }
        let index = self.index_of(zxid);
        let same = index.is_some_and(|index| self.check_digest(index, digest));
        self.check(Invariant::PrefixConsistency, same, &[node], || match index {
            Some(_) => text!("its state at zxid {zxid} differs from that of other servers"),
            None => text!("serves clients at zxid {zxid}, which no leader has committed"),
        });
    }

    fn on_delivered(&mut self, node: NodeId, zxid: Zxid, txn: u64, digest: u64) {
        let before = self.delivered.insert(node, zxid).unwrap_or_default();
        self.check(Invariant::TotalOrder, zxid > before, &[node], || {
            text!("delivered {zxid} after {before}, out of order")
        });
        let is_next_in_epoch = zxid.counter == 1 || before == Zxid::new(zxid.epoch, zxid.counter - 1);
        self.check(Invariant::LocalPrimaryOrder, is_next_in_epoch, &[node], || {
            text!("delivered {zxid} after {before}, skipping earlier proposals of the same leader")
        });
        let leadership = self.leadership_index(zxid.epoch).ok().map(|index| &self.leaderships[index]);
        let was_proposed =
            leadership.is_some_and(|leadership| leadership.proposals.get(u64::from(zxid.counter)) == Some(&txn));
        self.check(Invariant::Integrity, was_proposed, &[node], || {
            text!("delivered a transaction {zxid} that no leader proposed")
        });
        let index = self.index_of(zxid);
        if self.leaderships.len() > 1 {
            let is_newest = self.leaderships.last().is_some_and(|latest| latest.epoch <= zxid.epoch);
            self.check(Invariant::PrimaryIntegrity, is_newest || index.is_some(), &[node], || {
                text!("delivered {zxid} after the leader of a later epoch had started without it")
            });
        }
        match index {
            Some(index) => {
                let previous = self.delivery_order.get(index - 1).map_or(Zxid::ZERO, |delivered| delivered.zxid);
                let same = self
                    .delivery_order
                    .get(index)
                    .is_some_and(|delivered| delivered.txn.is_none_or(|known| known == txn));
                self.check(Invariant::Agreement, previous == before && same, &[node], || {
                    text!("delivered {zxid} after {before}, but other servers delivered it after {previous}")
                });
                let same = self.check_digest(index, digest);
                self.check(Invariant::PrefixConsistency, same, &[node], || {
                    text!("its state at zxid {zxid} differs from that of other servers")
                });
            }
            None => {
                let last = self.last_delivered();
                self.check(Invariant::GlobalPrimaryOrder, zxid > last, &[node], || {
                    text!("delivered {zxid} for the first time after {last} had been delivered")
                });
                self.check(Invariant::Agreement, before == last || zxid < last, &[node], || {
                    text!("delivered {zxid} after {before}, skipping {last}, which other servers delivered")
                });
                if zxid > last {
                    self.push_delivered(zxid, Some(txn), Some(digest));
                }
            }
        }
    }

    fn on_client_observed(&mut self, client: NodeId, zxid: Zxid, wrote: Option<OperationId>) {
        if let Some(&before) = self.last_zxid_seen.get(&client) {
            self.check(Invariant::SessionsMonotonic, zxid >= before, &[client], || {
                text!("received a reply as of zxid {zxid} after it had seen {before}")
            });
        }
        self.last_zxid_seen.insert(client, zxid);
        let Some(operation) = wrote else { return };
        let floor = self.acknowledged_at_invocation.get(&operation).copied().unwrap_or_default();
        self.check(Invariant::WritesLinearizable, zxid > floor, &[client], || {
            text!("a write got zxid {zxid}, although {floor} was acknowledged before it began")
        });
        self.last_acknowledged_write = self.last_acknowledged_write.max(zxid);
    }
}
