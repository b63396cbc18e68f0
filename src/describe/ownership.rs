//! Who has what, who waits for it, and who only believes so.

use machines::fence::Fence;
use serde::{Deserialize, Serialize};
use text::{Text, text};

use super::{Gauge, NodeId, Time};

/// How far something is settled; it decides the drawing wherever something can be in doubt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Certainty {
    /// Filled: a lock that is held, a transaction that is committed.
    Settled,
    /// Hollow: under way, and nobody is bound by it.
    Open,
    /// Hatched: somebody acts on it and cannot know.
    Uncertain,
    /// Dashed: offered and not accepted, or waiting for its turn.
    Waiting,
    /// Crossed: refused, or undone.
    Refused,
}

/// A resource as the node that gives it away sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Queue {
    /// What it is a queue for: `printer`.
    pub resource: String,
    /// As a rule one; several where they share.
    pub holders: Vec<Holder>,
    /// Whose turn is next comes first.
    pub waiters: Vec<Ticket>,
    /// What the next holder will get: `#35`.
    pub next_token: Option<String>,
}

impl Queue {
    /// Lines by what they are for, out of those who stand in them: the first of each has it, the others wait.
    pub fn first_come(standing: impl IntoIterator<Item = (String, Holder)>) -> Vec<Queue> {
        let mut queues: Vec<Queue> = Vec::new();
        for (resource, one) in standing {
            match queues.iter_mut().find(|queue| queue.resource == resource) {
                Some(queue) => {
                    queue.waiters.push(Ticket { name: one.name, node: one.node, gauge: one.gauge });
                }
                None => queues.push(Queue { resource, holders: vec![one], waiters: Vec::new(), next_token: None }),
            }
        }
        queues
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holder {
    /// In the protocol's words: `c4`, `T7`.
    pub name: String,
    /// The node that it is, or that it belongs to.
    pub node: Option<NodeId>,
    /// `#34`
    pub token: Option<String>,
    /// Settled while it is held, Waiting while it is only offered.
    pub certainty: Certainty,
    /// The lease, or the time left to accept the offer.
    pub gauge: Option<Gauge>,
}

/// A place in line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ticket {
    pub name: String,
    pub node: Option<NodeId>,
    /// How long it will still wait.
    pub gauge: Option<Gauge>,
}

/// What a node takes for true of itself, by its own clock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Belief {
    pub resource: String,
    pub token: Option<String>,
    /// Settled: whoever decides it says so, too. Uncertain: it is not so any longer. Waiting: offered.
    pub certainty: Certainty,
    /// How long it will go on to believe.
    pub gauge: Option<Gauge>,
}

/// What came to a resource, oldest first; only the newest travel.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Strip {
    /// `writes, newest right`
    pub title: Text,
    /// What the resource goes by: `highest token seen: #34`.
    pub note: Text,
    pub stamps: Vec<Stamp>,
}

impl Strip {
    /// What came to a resource that is guarded by tokens, which are written in the system's way.
    pub fn of<'a>(fence: &Fence, token: impl Fn(u64) -> String, name: impl Fn(NodeId) -> &'a str) -> Strip {
        let stamps = fence.writes.iter().map(|stamp| {
            let is_late = stamp.token < stamp.highest;
            Stamp {
                label: token(stamp.token),
                title: text!("{value} from {client}", value = stamp.value, client = name(NodeId(stamp.from))),
                admission: match (stamp.is_accepted, is_late) {
                    (true, false) => Admission::Accepted,
                    (true, true) => Admission::Violation,
                    (false, _) => Admission::Refused,
                },
                says: is_late.then(|| {
                    text!(
                        "stale token: {token} < {highest}",
                        token = token(stamp.token),
                        highest = token(stamp.highest)
                    )
                }),
            }
        });
        Strip { title: text!("writes, newest last"), note: Text::default(), stamps: stamps.collect() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamp {
    /// `#34`
    pub label: String,
    /// Who it is of, and what it brought: `hello by c4`.
    pub title: Text,
    pub admission: Admission,
    /// Why, where that is worth saying: `#33 is below #34`.
    pub says: Option<Text>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Admission {
    Accepted,
    Refused,
    /// It was taken and must not have been.
    Violation,
}

/// How a piece of work stands at a node, drawn in the node itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Emblem {
    pub certainty: Certainty,
    /// `T7 in doubt`
    pub words: Text,
    /// Since when, where it matters how long.
    pub since: Option<Time>,
    /// `holds 2, blocks 1`
    pub detail: Text,
}
