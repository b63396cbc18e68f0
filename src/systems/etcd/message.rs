//! What members, clients and the resource say beside Raft.

use machines::key_value::Word;
use sim::NodeId;
use sim::joined;
use text::Inspect;

use super::Log;
use super::store::{Change, Keys, Store};

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Message {
    Raft(raft::Message<Store>),
    Service(services::Message),
    /// Tell me what happens to these keys from this revision on.
    Watch {
        id: u64,
        keys: Keys,
        from: u64,
        /// End it rather than be silent, where no leader is heard (`WithRequireLeader`).
        needs_leader: bool,
    },
    Unwatch {
        id: u64,
    },
    /// All that happened to them up to this revision.
    Events {
        id: u64,
        revision: u64,
        changes: Vec<Change>,
    },
    /// No more of this: what it wants is compacted away, or nobody leads.
    Cancelled {
        id: u64,
        compacted: Option<u64>,
    },
    KeepAlive {
        lease: u64,
    },
    /// It lasts so many seconds from now; none if it is over.
    KeepAliveResp {
        lease: u64,
        ttl: u64,
    },
    /// Member to leader, whose clock alone ends leases, and back.
    Renew {
        lease: u64,
        client: NodeId,
    },
    Renewed {
        lease: u64,
        client: NodeId,
        ttl: u64,
    },
    /// To the resource, with the revision at which its sender's lock was taken.
    Write {
        number: u64,
        token: u64,
        value: Word,
    },
    Written {
        number: u64,
        /// The latest revision that the resource has seen, where that was too late for this write.
        refused: Option<u64>,
    },
}

const RAFTS: &[&str] = <Log as sim::Kinds>::MESSAGES;

const OWN: [&str; 10] =
    ["Watch", "Unwatch", "Events", "Cancelled", "KeepAlive", "KeepAliveResp", "Renew", "Renewed", "Write", "Written"];

const WITHOUT_SERVICES: [&str; RAFTS.len() + OWN.len()] = joined(RAFTS, &OWN);

pub const MESSAGES: [&str; WITHOUT_SERVICES.len() + services::message::MESSAGES.len()] =
    joined(&WITHOUT_SERVICES, &services::message::MESSAGES);

impl Message {
    pub fn kind(&self) -> u8 {
        let own = match self {
            Message::Raft(message) => return message.kind(),
            Message::Service(message) => return WITHOUT_SERVICES.len() as u8 + message.kind(),
            Message::Watch { .. } => 0,
            Message::Unwatch { .. } => 1,
            Message::Events { .. } => 2,
            Message::Cancelled { .. } => 3,
            Message::KeepAlive { .. } => 4,
            Message::KeepAliveResp { .. } => 5,
            Message::Renew { .. } => 6,
            Message::Renewed { .. } => 7,
            Message::Write { .. } => 8,
            Message::Written { .. } => 9,
        };
        RAFTS.len() as u8 + own
    }
}
