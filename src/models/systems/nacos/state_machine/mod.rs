//! Raft's state machine: persistent instances, instance metadata, configurations and locks.

pub mod locks;

use std::fmt;
use std::hash::{Hash, Hasher};

use distro::ClientId;
use litemap::LiteMap;
use machines::key_value::Word;
use machines::{Machine, OpSummary};
use sim::fingerprint::StableHasher;
use text::{Inspect, Text, text};

use self::locks::{Action, LockRequest, LockResult, Locks};
use super::naming::{Instance, InstanceMetadata, Weight};

/// A write in the Raft log.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Request {
    Register {
        service: Word,
        instance: Instance,
    },
    Deregister {
        service: Word,
        address: Word,
    },
    /// The result of a health check.
    SetHealth {
        service: Word,
        address: Word,
        is_healthy: bool,
    },
    /// An operator's edit of an instance of either kind. A value that is `None` gets its default.
    UpdateMetadata {
        service: Word,
        address: Word,
        is_enabled: Option<bool>,
        weight: Option<Weight>,
    },
    RemoveMetadata {
        service: Word,
        address: Word,
    },
    Publish {
        key: Word,
        value: Word,
    },
    Lock(Box<LockRequest>),
    /// A server's scan has found the lock's deadline passed at `proposed_at`, by its wall clock.
    ExpireLock {
        name: Word,
        proposed_at: i64,
    },
    /// A connection that has used locks was closed.
    CleanUpLocks {
        connection: ClientId,
        proposed_at: i64,
    },
}

/// The result of applying a [`Request`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub enum Response {
    #[default]
    Done,
    /// The instance, the metadata or the expired lock does not exist.
    Absent,
    Lock(LockResult),
}

/// The replicated state. `registered_services` and `clock` are local to one server, and are not part of snapshots.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "Directory")]
pub struct StateMachine {
    /// By service and address.
    pub instances: LiteMap<(Word, Word), Instance>,
    /// Operators' edits of instances of either kind, by service and address.
    pub metadata: LiteMap<(Word, Word), InstanceMetadata>,
    pub configurations: LiteMap<Word, Word>,
    pub locks: Locks,
    /// Services registered by entries that the server has not yet consumed.
    #[inspect(name = "registered")]
    pub registered_services: Vec<Word>,
    /// The server's wall clock, while it applies entries. Without it, an entry is applied at the time of its proposal.
    pub clock: Option<i64>,
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Register { service, instance } => write!(f, "register {service} {}", instance.address),
            Request::Deregister { service, address } => write!(f, "deregister {service} {address}"),
            Request::SetHealth { service, address, is_healthy } => {
                write!(f, "{} {service} {address}", if *is_healthy { "healthy" } else { "unhealthy" })
            }
            Request::UpdateMetadata { service, address, .. } => write!(f, "update {service} {address}"),
            Request::RemoveMetadata { service, address } => write!(f, "expire {service} {address}"),
            Request::Publish { key, value } => write!(f, "publish {key} {value}"),
            Request::Lock(request) => request.fmt(f),
            Request::ExpireLock { name, .. } => write!(f, "expire {name}"),
            Request::CleanUpLocks { .. } => write!(f, "cleanup"),
        }
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        StateMachine::response_text(self).fmt(f)
    }
}

impl Machine for StateMachine {
    type Op = Request;
    type Response = Response;

    fn apply(&mut self, request: &Request) -> Response {
        let is_done = match request {
            Request::Register { service, instance } => {
                self.instances.insert((service.clone(), instance.address.clone()), instance.clone());
                self.registered_services.push(service.clone());
                true
            }
            Request::Deregister { service, address } => {
                self.instances.remove(&(service.clone(), address.clone())).is_some()
            }
            Request::SetHealth { service, address, is_healthy } => {
                let instance = self.instances.get_mut(&(service.clone(), address.clone()));
                instance.map(|instance| instance.is_healthy = *is_healthy).is_some()
            }
            Request::UpdateMetadata { service, address, is_enabled, weight } => {
                let (is_enabled, weight) = (is_enabled.unwrap_or(true), weight.unwrap_or(Weight::DEFAULT));
                self.metadata.insert((service.clone(), address.clone()), InstanceMetadata { is_enabled, weight });
                true
            }
            Request::RemoveMetadata { service, address } => {
                self.metadata.remove(&(service.clone(), address.clone())).is_some()
            }
            Request::Publish { key, value } => {
                self.configurations.insert(key.clone(), value.clone());
                true
            }
            Request::Lock(request) => {
                return Response::Lock(self.locks.apply(request, self.clock.unwrap_or(request.proposed_at)));
            }
            Request::ExpireLock { name, proposed_at } => self.locks.expire(name, self.clock.unwrap_or(*proposed_at)),
            Request::CleanUpLocks { connection, proposed_at } => {
                self.locks.clean_up(*connection, self.clock.unwrap_or(*proposed_at));
                true
            }
        };
        if is_done { Response::Done } else { Response::Absent }
    }

    fn summarize(request: &Request) -> OpSummary {
        match request {
            Request::Register { service, .. } => OpSummary::Register { service: service.to_string() },
            Request::Deregister { service, .. } => OpSummary::Delete { key: service.to_string() },
            Request::SetHealth { .. } => OpSummary::Other("health"),
            Request::UpdateMetadata { .. } | Request::RemoveMetadata { .. } => OpSummary::Other("update"),
            Request::Publish { key, value } => OpSummary::put(key, value),
            Request::Lock(request) => match request.action {
                Action::Acquire { .. } => OpSummary::Lock { name: request.name.to_string() },
                Action::Release { .. } => OpSummary::Unlock { name: request.name.to_string() },
                Action::Renew => OpSummary::Other("renew"),
                Action::CancelWait => OpSummary::Other("cancel"),
            },
            Request::ExpireLock { .. } => OpSummary::Other("expire"),
            Request::CleanUpLocks { .. } => OpSummary::Other("cleanup"),
        }
    }

    fn response_text(response: &Response) -> Text {
        match response {
            Response::Done => text!("ok"),
            Response::Absent => text!("not found"),
            Response::Lock(result) => result.text(),
        }
    }

    fn is_read(_: &Request) -> bool {
        false
    }

    fn read(&self, _: &Request) -> Response {
        Response::Absent
    }

    /// Leaves out the locks, which depend on each server's clock.
    fn digest(&self) -> u64 {
        let mut hasher = StableHasher::default();
        (&self.instances, &self.metadata, &self.configurations).hash(&mut hasher);
        hasher.finish()
    }

    /// Writes one line per item. The bytes are sent in Raft's snapshot chunks, so the format determines simulated sizes
    /// and trace hashes.
    fn encode(&self) -> Vec<u8> {
        let mut text = self.locks.encode();
        for ((service, address), Instance { weight, is_healthy, is_checked, .. }) in &self.instances {
            let (is_healthy, is_checked) = (u8::from(*is_healthy), u8::from(*is_checked));
            text += &format!("instance {service} {address} {} {is_healthy} {is_checked}\n", weight.0);
        }
        for ((service, address), InstanceMetadata { is_enabled, weight }) in &self.metadata {
            text += &format!("metadata {service} {address} {} {}\n", weight.0, u8::from(*is_enabled));
        }
        for (key, value) in &self.configurations {
            text += &format!("configuration {key} {value}\n");
        }
        text.into_bytes()
    }

    fn decode(bytes: &[u8]) -> StateMachine {
        let mut machine = StateMachine::default();
        for line in String::from_utf8_lossy(bytes).lines() {
            let words: Vec<&str> = line.split(' ').collect();
            match words[..] {
                ["instance", service, address, weight, is_healthy, is_checked] => {
                    let (is_healthy, is_checked) = (is_healthy == "1", is_checked == "1");
                    let weight = Weight(weight.parse().unwrap_or_default());
                    let instance = Instance { is_healthy, is_checked, ..Instance::new(address, weight) };
                    machine.instances.insert((service.into(), address.into()), instance);
                }
                ["metadata", service, address, weight, is_enabled] => {
                    let (is_enabled, weight) = (is_enabled == "1", Weight(weight.parse().unwrap_or_default()));
                    machine.metadata.insert((service.into(), address.into()), InstanceMetadata { is_enabled, weight });
                }
                ["configuration", key, value] => {
                    machine.configurations.insert(key.into(), value.into());
                }
                // A damaged line is skipped.
                _ => _ = machine.locks.decode_line(&words),
            }
        }
        machine
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn snapshots_round_trip() {
        let mut machine = StateMachine::default();
        for (service, address, is_healthy) in [("orders", "c1", true), ("orders", "c2", false), ("users", "c1", true)] {
            let instance = Instance { is_healthy, ..Instance::new(address, Weight::DEFAULT) };
            assert_eq!(machine.apply(&Request::Register { service: service.into(), instance }), Response::Done);
        }
        assert_eq!(machine.apply(&Request::Publish { key: "app.yaml".into(), value: "1".into() }), Response::Done);
        let take_offline = Request::UpdateMetadata {
            service: "orders".into(),
            address: "c2".into(),
            is_enabled: Some(false),
            weight: Some(Weight(50)),
        };
        assert_eq!(machine.apply(&take_offline), Response::Done);
        machine.registered_services.clear();
        assert_eq!(StateMachine::decode(&machine.encode()), machine);
        let deregister = Request::Deregister { service: "users".into(), address: "c1".into() };
        assert_eq!((machine.apply(&deregister), machine.apply(&deregister)), (Response::Done, Response::Absent));
    }
}
