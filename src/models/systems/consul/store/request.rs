//! Requests to the state store, and their replies.

use std::fmt;

use itertools::Itertools;
use machines::key_value::Word;
use sim::NodeId;
use text::{Text, text};

use super::KvEntry;
use super::catalog::{Instance, Registration};
use super::sessions::{Behavior, Session};

/// A request to the state store. With `cas`, a write applies only if the key has that `ModifyIndex`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Request {
    Put {
        key: Word,
        value: Word,
        flags: u64,
        cas: Option<u64>,
    },
    Delete {
        key: Word,
        cas: Option<u64>,
    },
    Get(Word),
    /// Registers a service on a node.
    Register {
        node: Word,
        registration: Registration,
    },
    Deregister {
        node: Word,
        service: Word,
    },
    CreateSession(Session),
    DestroySession(u64),
    /// Locks a key for a session.
    Acquire {
        key: Word,
        value: Word,
        session: u64,
    },
    Release {
        key: Word,
        value: Word,
        session: u64,
    },
    /// `snapshot save`; `Restore` brings the saved state back.
    Save,
    Restore,
    /// Applies gossip's member statuses to the catalog.
    Reconcile(Vec<(Word, MemberStatus)>),
    /// Lists a service's instances.
    Instances {
        service: Word,
        passing_only: bool,
    },
    /// Lists a node's services.
    NodeServices(Word),
    /// Records the node ID under which a server is a Raft peer.
    SetNodeId {
        server: NodeId,
        node_id: u64,
    },
}

/// A member's status, as the leader writes it to the catalog.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum MemberStatus {
    Alive,
    Failed,
    /// The member left or was reaped. Its node and services are removed.
    Left,
}

/// The reply to a [`Request`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
#[inspect(name = "Answer")]
pub struct StoreReply {
    /// The index from which a blocking query waits for the next change (`X-Consul-Index`).
    pub index: u64,
    pub body: ReplyBody,
}

/// The part of a reply that depends on the request's type.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub enum ReplyBody {
    #[default]
    Done,
    /// A check-and-set, acquire or release returned false.
    Unchanged,
    Found(Option<KvEntry>),
    Session(u64),
    /// The key was locked, and has this `LockIndex`.
    Acquired(u64),
    Instances(Vec<Instance>),
    NodeServices(Vec<Registration>),
    /// The result of a session renewal.
    Renewed {
        exists: bool,
    },
    /// The Raft configuration.
    Peers {
        voters: Vec<NodeId>,
        non_voters: Vec<NodeId>,
    },
    /// The state store's error.
    Rejected(&'static str),
}

impl MemberStatus {
    fn name(self) -> &'static str {
        match self {
            MemberStatus::Alive => "alive",
            MemberStatus::Failed => "failed",
            MemberStatus::Left => "left",
        }
    }
}

fn write_cas(f: &mut fmt::Formatter<'_>, cas: Option<u64>) -> fmt::Result {
    cas.map_or(Ok(()), |index| write!(f, " --cas={index}"))
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Put { key, value, flags, cas } => {
                write!(f, "put {key} {value}")?;
                if *flags > 0 {
                    write!(f, " --flags={flags}")?;
                }
                write_cas(f, *cas)
            }
            Request::Delete { key, cas } => {
                write!(f, "del {key}")?;
                write_cas(f, *cas)
            }
            Request::Get(key) => write!(f, "get {key}"),
            Request::Register { node, registration } => {
                write!(
                    f,
                    "register {} {node}{}",
                    registration.service,
                    if registration.is_passing { "" } else { " critical" }
                )
            }
            Request::Deregister { node, service } => write!(f, "deregister {service} {node}"),
            Request::CreateSession(Session { node, behavior, .. }) => {
                write!(f, "session create {node}{}", if *behavior == Behavior::Delete { " delete" } else { "" })
            }
            Request::DestroySession(session) => write!(f, "session destroy {session}"),
            Request::Acquire { key, session, .. } => write!(f, "acquire {key} {session}"),
            Request::Release { key, session, .. } => write!(f, "release {key} {session}"),
            Request::Save => f.write_str("snapshot save"),
            Request::Restore => f.write_str("snapshot restore"),
            Request::Reconcile(members) => {
                let statuses = members.iter().map(|(node, status)| format!("{node} {}", status.name()));
                f.write_str(&statuses.collect::<Vec<_>>().join(", "))
            }
            Request::Instances { service, passing_only: true } => write!(f, "health {service}"),
            Request::Instances { service, .. } => write!(f, "catalog {service}"),
            Request::NodeServices(node) => write!(f, "node-services {node}"),
            Request::SetNodeId { server, .. } => write!(f, "node-id n{}", server.0 + 1),
        }
    }
}

impl StoreReply {
    /// The reply as it is shown to the user.
    pub fn text(&self) -> Text {
        let names = |ids: &[NodeId]| Text::data(ids.iter().map(|id| format!("n{}", id.0 + 1)).join(" "));
        match &self.body {
            ReplyBody::Done | ReplyBody::Renewed { exists: true } => text!("ok"),
            ReplyBody::Rejected(reason) => Text::from(*reason),
            ReplyBody::Peers { voters, non_voters } if non_voters.is_empty() => names(voters),
            ReplyBody::Peers { voters, non_voters } => {
                text!("{voters}, non-voters {non_voters}", voters = names(voters), non_voters = names(non_voters))
            }
            ReplyBody::Unchanged => Text::verbatim("false"),
            ReplyBody::Session(session) => text!("session {session}"),
            ReplyBody::Acquired(lock_index) => text!("acquired, LockIndex {locked}", locked = lock_index),
            ReplyBody::Found(None) | ReplyBody::Renewed { exists: false } => text!("not found"),
            ReplyBody::Found(Some(entry)) => Text::data(&entry.value),
            ReplyBody::Instances(instances) if instances.is_empty() => text!("no instances"),
            ReplyBody::Instances(instances) => Text::data(instances.iter().map(|item| &item.address).join(" ")),
            ReplyBody::NodeServices(registrations) => {
                Text::verbatim(registrations.iter().map(|item| &item.service).join(" "))
            }
        }
    }
}

impl fmt::Display for StoreReply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}
