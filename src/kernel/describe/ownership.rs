//! Views of locks: holders, waiters, the clients' beliefs and the guarded resource.

use machines::fence::Fence;
use serde::{Deserialize, Serialize};
use text::{Text, text};

use super::{Gauge, NodeId, Time};

/// How final a state is, which determines its fill.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Certainty {
    /// Filled: a lock that is held, a transaction that is committed.
    Settled,
    /// Hollow: in progress and not yet binding.
    InProgress,
    /// Hatched: a node relies on it but cannot verify it.
    Uncertain,
    /// Dashed: offered and not yet accepted, or queued.
    Waiting,
    /// Crossed: rejected or rolled back.
    Rejected,
}

/// A lock as seen by the node that manages it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LockView {
    /// The lock's name: `printer`.
    pub resource: String,
    /// Usually one; several for a shared lock.
    pub holders: Vec<Holder>,
    /// In queue order.
    pub waiters: Vec<Waiter>,
    /// The next holder's fencing token: `#35`.
    pub next_token: Option<String>,
}

impl LockView {
    /// Groups `(resource, requester)` entries by resource. The first of each holds the lock, and the others wait.
    pub fn from_fifo(entries: impl IntoIterator<Item = (String, Holder)>) -> Vec<LockView> {
        let mut queues: Vec<LockView> = Vec::new();
        for (resource, entry) in entries {
            match queues.iter_mut().find(|queue| queue.resource == resource) {
                Some(queue) => {
                    queue.waiters.push(Waiter { name: entry.name, node: entry.node, gauge: entry.gauge });
                }
                None => queues.push(LockView { resource, holders: vec![entry], waiters: Vec::new(), next_token: None }),
            }
        }
        queues
    }
}

/// Adds the locks among `names` that are missing, as free ones, and sorts all by name.
pub fn with_free_locks(mut locks: Vec<LockView>, names: impl IntoIterator<Item = String>) -> Vec<LockView> {
    for resource in names {
        if locks.iter().all(|lock| lock.resource != resource) {
            locks.push(LockView { resource, holders: Vec::new(), waiters: Vec::new(), next_token: None });
        }
    }
    locks.sort_by(|a, b| a.resource.cmp(&b.resource));
    locks
}

/// The holder of a lock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holder {
    /// The protocol's name for it: `c4`, `T7`.
    pub name: String,
    /// The node on which it runs.
    pub node: Option<NodeId>,
    /// The fencing token: `#34`.
    pub token: Option<String>,
    /// `Settled` while the lock is held, `Waiting` while it is only offered.
    pub certainty: Certainty,
    /// The lease, or the time left to accept the offer.
    pub gauge: Option<Gauge>,
}

/// An entry in a lock's queue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Waiter {
    pub name: String,
    pub node: Option<NodeId>,
    /// The time until its wait times out.
    pub gauge: Option<Gauge>,
}

/// A lock that a node believes it holds, by its own clock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BelievedLock {
    pub resource: String,
    pub token: Option<String>,
    /// `Settled` if the lock manager agrees, `Uncertain` if the belief is stale, `Waiting` if the lock is only offered.
    pub certainty: Certainty,
    /// The time until the node considers its lease expired.
    pub gauge: Option<Gauge>,
}

/// The most recent writes to a guarded resource, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResourceLog {
    /// `writes, newest right`
    pub title: Text,
    /// The resource's fencing state: `highest token seen: #34`.
    pub note: Text,
    pub writes: Vec<ResourceWrite>,
}

impl ResourceLog {
    /// Builds the log of a fenced resource. `token` formats a token in the system's notation.
    pub fn from_fence<'a>(
        fence: &Fence,
        token: impl Fn(u64) -> String,
        name: impl Fn(NodeId) -> &'a str,
    ) -> ResourceLog {
        let writes = fence.writes.iter().map(|write| {
            let is_stale = write.token < write.highest;
            ResourceWrite {
                label: token(write.token),
                title: text!("{value} from {client}", value = write.value, client = name(NodeId(write.from))),
                admission: match (write.is_accepted, is_stale) {
                    (true, false) => Admission::Accepted,
                    (true, true) => Admission::Violation,
                    (false, _) => Admission::Rejected,
                },
                reason: is_stale.then(|| {
                    text!(
                        "stale token: {token} < {highest}",
                        token = token(write.token),
                        highest = token(write.highest)
                    )
                }),
            }
        });
        ResourceLog { title: text!("writes, newest last"), note: Text::default(), writes: writes.collect() }
    }
}

/// One write to a guarded resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResourceWrite {
    /// The fencing token: `#34`.
    pub label: String,
    /// The value and its sender.
    pub title: Text,
    pub admission: Admission,
    /// An explanation, such as that the token is stale.
    pub reason: Option<Text>,
}

/// Whether a resource accepted a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Admission {
    Accepted,
    Rejected,
    /// Accepted, although it should have been rejected.
    Violation,
}

/// The state of a transaction or job, drawn inside its node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Badge {
    pub certainty: Certainty,
    /// `T7 in doubt`
    pub label: Text,
    /// When this state began, if its duration matters.
    pub since: Option<Time>,
    /// `holds 2, blocks 1`
    pub detail: Text,
}
