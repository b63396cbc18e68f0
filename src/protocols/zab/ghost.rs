//! Ghost state for the invariants: the leader of each epoch, the global delivery order, the epochs that servers have accepted,
//! and the zxids that clients have seen.

use std::collections::BTreeMap;

use litemap::LiteMap;
use sim::ChunkedLog;
use sim::{NodeId, Observation, OperationId, Time, TraceEvent};
use text::{Text, text};

use super::Zab;
use super::election::Vote;
use super::log::Log;
use super::machine::{KeyValue, Machine};
use super::message::Message;
use super::zxid::Zxid;

/// What nodes report to the ghost.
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
    /// A server applies a committed transaction. `answer` is for the embedding system.
    Delivered {
        zxid: Zxid,
        txn: u64,
        digest: u64,
        answer: M::Response,
    },
    /// A server answers a read from its local state.
    ReadServed {
        client: NodeId,
        xid: u64,
        answer: M::Response,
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

/// An established leader and what it proposed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leadership {
    pub epoch: u32,
    pub leader: NodeId,
    /// The last zxid of its initial history.
    pub inherited: Zxid,
    proposals: ChunkedLog<u64>,
}

/// A transaction in the global order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Delivered {
    pub zxid: Zxid,
    txn: Option<u64>,
    digest: Option<u64>,
}

/// An acknowledged write, for the ledger.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Acknowledged {
    pub zxid: Zxid,
    pub at: Time,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    /// By epoch, ascending.
    pub leaderships: Vec<Leadership>,
    pub order: ChunkedLog<Delivered>,
    /// The last transaction of each epoch in the order.
    pub last_of_epoch: LiteMap<u32, Zxid>,
    /// How far each serving server has delivered.
    pub delivered: LiteMap<NodeId, Zxid>,
    pub promised: LiteMap<NodeId, u32>,
    pub entered: LiteMap<NodeId, u32>,
    /// Acknowledgements sent in the newest step.
    pub acks: Vec<(NodeId, Zxid)>,
    pub acknowledged: ChunkedLog<Acknowledged>,
    /// The latest zxid that each client has seen, and the latest acknowledged write.
    seen: LiteMap<NodeId, Zxid>,
    written: Zxid,
    /// For each pending operation, the latest write acknowledged before it began.
    floors: BTreeMap<OperationId, Zxid>,
    /// A bit for each invariant that has been checked, and the first violation of each.
    checked: u32,
    pub violated: LiteMap<&'static str, (Text, Vec<NodeId>)>,
}

/// The invariants that the ghost checks as events happen.
const CHECKED: &[&str] = &[
    "one_established_leader_per_epoch",
    "leaders_have_all_committed",
    "prefix_consistency",
    "integrity",
    "agreement",
    "total_order",
    "local_primary_order",
    "global_primary_order",
    "primary_integrity",
    "elects_the_most_recent",
    "writes_linearizable",
    "sessions_monotonic",
];

/// The index of an invariant in [`CHECKED`].
pub const fn place(claim: &str) -> usize {
    let mut place = 0;
    while !is_same(CHECKED[place], claim) {
        place += 1;
    }
    place
}

const fn is_same(one: &str, other: &str) -> bool {
    let (one, other) = (one.as_bytes(), other.as_bytes());
    let mut at = 0;
    while at < one.len() && at < other.len() && one[at] == other[at] {
        at += 1;
    }
    at == one.len() && at == other.len()
}

impl Ghost {
    /// Whether the invariant with this index has been checked at least once.
    pub fn was_checked(&self, place: usize) -> bool {
        self.checked >> place & 1 == 1
    }

    pub fn witness(&mut self, seen: &Observation<'_, Zab>) {
        let node = seen.node;
        match seen.event {
            TraceEvent::Output { output } => self.on_output(node, output, seen.now),
            TraceEvent::Sent { body, .. } => {
                if let Message::Ack { zxid } = ***body
                    && !zxid.opens_epoch()
                {
                    self.acks.push((node, zxid));
                }
            }
            TraceEvent::Invoked { operation, .. } => {
                self.floors.insert(*operation, self.written);
            }
            TraceEvent::Completed { operation, .. } => {
                self.floors.remove(operation);
            }
            TraceEvent::Crashed { .. } => {
                self.acks.clear();
                self.delivered.remove(&node);
                self.seen.remove(&node);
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
                self.promised.insert(node, *epoch);
            }
            Output::AckedNewLeader { epoch } => {
                self.entered.insert(node, *epoch);
            }
            Output::Established { epoch, last, log } => self.on_established(node, *epoch, *last, log),
            Output::StoppedServing => {
                self.delivered.remove(&node);
            }
            Output::Proposed { zxid, txn } => self.on_proposed(*zxid, *txn),
            Output::StartedServing { zxid, digest } => self.on_started_serving(node, *zxid, *digest),
            Output::Delivered { zxid, txn, digest, .. } => self.on_delivered(node, *zxid, *txn, *digest),
            Output::WriteAcknowledged { zxid, .. } => {
                self.acknowledged.push(Acknowledged { zxid: *zxid, at: now });
            }
            Output::ClientObserved { zxid, wrote } => self.on_client_observed(node, *zxid, *wrote),
            Output::SteppedDown { .. } | Output::Committed { .. } | Output::ReadServed { .. } => {}
        }
    }

    /// Records a check of an invariant, and its first violation.
    fn check(&mut self, claim: &'static str, holds: bool, nodes: &[NodeId], says: impl FnOnce() -> Text) {
        self.checked |= 1 << place(claim);
        if !holds {
            self.violated.entry(claim).or_insert_with(|| (says(), nodes.to_vec()));
        }
    }

    pub fn newest(&self) -> Option<&Leadership> {
        self.leaderships.last()
    }

    pub fn last(&self) -> Zxid {
        self.order.last().map_or(Zxid::NONE, |delivered| delivered.zxid)
    }

    /// The index of a zxid in the global order.
    pub fn place(&self, zxid: Zxid) -> Option<u64> {
        let (mut low, mut high) = (self.order.first_index(), self.order.next_index());
        while low < high {
            let middle = low + (high - low) / 2;
            if self.order.get(middle).is_some_and(|it| it.zxid < zxid) { low = middle + 1 } else { high = middle }
        }
        self.order.get(low).filter(|it| it.zxid == zxid).map(|_| low)
    }

    fn extend(&mut self, zxid: Zxid, txn: Option<u64>, digest: Option<u64>) {
        self.order.push(Delivered { zxid, txn, digest });
        self.last_of_epoch.insert(zxid.epoch, zxid);
    }

    /// Records the state digest at an index, or compares it with the recorded one.
    fn compare(&mut self, place: u64, digest: u64) -> bool {
        let Some(known) = self.order.get(place).copied() else { return true };
        if known.digest.is_none() && place + 1 == self.order.next_index() {
            self.order.truncate_after(place - 1);
            self.order.push(Delivered { digest: Some(digest), ..known });
        }
        known.digest.is_none_or(|known| known == digest)
    }

    fn on_elected(&mut self, node: NodeId, vote: Vote, own: Option<Vote>) {
        let Some(own) = own else { return };
        self.check("elects_the_most_recent", (vote.epoch, vote.zxid) >= (own.epoch, own.zxid), &[node], || {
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
        let other =
            self.leaderships.iter().find(|leadership| leadership.epoch == epoch).map(|leadership| leadership.leader);
        let nodes: Vec<NodeId> = other.into_iter().chain([node]).collect();
        self.check("one_established_leader_per_epoch", other.is_none(), &nodes, || {
            text!("a second leader was established in epoch {epoch}")
        });
        // A paused leader may become established late. It does not need the commits of later epochs.
        let committed =
            self.last_of_epoch.iter().rev().find(|(ended, _)| **ended < epoch).map_or(Zxid::NONE, |(_, zxid)| *zxid);
        let has_all = committed <= log.base().zxid || log.holds(committed);
        self.check("leaders_have_all_committed", has_all, &[node], || {
            text!("the leader of epoch {epoch} is missing committed transaction {committed}")
        });
        if log.base().zxid > self.last() {
            self.extend(log.base().zxid, None, None);
        }
        let from = log.floor(self.last()).map_or(log.base().index, |place| place.index);
        for (_, txn) in log.iter_from(from + 1).filter(|(_, txn)| txn.zxid <= last) {
            self.extend(txn.zxid, Some(txn.digest()), None);
        }
        if other.is_none() {
            let place = self.leaderships.partition_point(|leadership| leadership.epoch < epoch);
            let leadership = Leadership { epoch, leader: node, inherited: last, proposals: ChunkedLog::default() };
            self.leaderships.insert(place, leadership);
        }
    }

    fn on_proposed(&mut self, zxid: Zxid, txn: u64) {
        if let Some(leadership) = self.leaderships.iter_mut().find(|leadership| leadership.epoch == zxid.epoch)
            && leadership.proposals.next_index() == u64::from(zxid.counter)
        {
            leadership.proposals.push(txn);
        }
    }

    fn on_started_serving(&mut self, node: NodeId, zxid: Zxid, digest: u64) {
        self.delivered.insert(node, zxid);
        if zxid == Zxid::NONE {
            return;
        }
        let place = self.place(zxid);
        let same = place.is_some_and(|place| self.compare(place, digest));
        self.check("prefix_consistency", same, &[node], || match place {
            Some(_) => text!("its state at zxid {zxid} differs from that of other servers"),
            None => text!("serves clients at zxid {zxid}, which no leader has committed"),
        });
    }

    fn on_delivered(&mut self, node: NodeId, zxid: Zxid, txn: u64, digest: u64) {
        let before = self.delivered.insert(node, zxid).unwrap_or_default();
        self.check("total_order", zxid > before, &[node], || text!("delivered {zxid} after {before}, out of order"));
        let follows = zxid.counter == 1 || before == Zxid::new(zxid.epoch, zxid.counter - 1);
        self.check("local_primary_order", follows, &[node], || {
            text!("delivered {zxid} after {before}, skipping earlier proposals of the same leader")
        });
        let leadership = self.leaderships.iter().find(|leadership| leadership.epoch == zxid.epoch);
        let was_proposed =
            leadership.is_some_and(|leadership| leadership.proposals.get(u64::from(zxid.counter)) == Some(&txn));
        self.check("integrity", was_proposed, &[node], || {
            text!("delivered a transaction {zxid} that no leader proposed")
        });
        let place = self.place(zxid);
        if self.leaderships.len() > 1 {
            let is_newest = self.leaderships.last().is_some_and(|newest| newest.epoch <= zxid.epoch);
            self.check("primary_integrity", is_newest || place.is_some(), &[node], || {
                text!("delivered {zxid} after the leader of a later epoch had started without it")
            });
        }
        match place {
            Some(place) => {
                let previous = self.order.get(place - 1).map_or(Zxid::NONE, |it| it.zxid);
                let same = self.order.get(place).is_some_and(|it| it.txn.is_none_or(|known| known == txn));
                self.check("agreement", previous == before && same, &[node], || {
                    text!("delivered {zxid} after {before}, but other servers delivered it after {previous}")
                });
                let same = self.compare(place, digest);
                self.check("prefix_consistency", same, &[node], || {
                    text!("its state at zxid {zxid} differs from that of other servers")
                });
            }
            None => {
                let last = self.last();
                self.check("global_primary_order", zxid > last, &[node], || {
                    text!("delivered {zxid} for the first time after {last} had been delivered")
                });
                self.check("agreement", before == last || zxid < last, &[node], || {
                    text!("delivered {zxid} after {before}, skipping {last}, which other servers delivered")
                });
                if zxid > last {
                    self.extend(zxid, Some(txn), Some(digest));
                }
            }
        }
    }

    fn on_client_observed(&mut self, client: NodeId, zxid: Zxid, wrote: Option<OperationId>) {
        if let Some(&before) = self.seen.get(&client) {
            self.check("sessions_monotonic", zxid >= before, &[client], || {
                text!("received a reply as of zxid {zxid} after it had seen {before}")
            });
        }
        self.seen.insert(client, zxid);
        let Some(operation) = wrote else { return };
        let floor = self.floors.get(&operation).copied().unwrap_or_default();
        self.check("writes_linearizable", zxid > floor, &[client], || {
            text!("a write got zxid {zxid}, although {floor} was acknowledged before it began")
        });
        self.written = self.written.max(zxid);
    }
}
