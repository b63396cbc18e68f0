//! Raft's state machine: persistent instances, instance metadata, configurations and locks.

pub mod locks;

use std::fmt;
use std::hash::{Hash, Hasher};

use litemap::LiteMap;
use machines::key_value::Word;
use machines::{Machine, OpSummary};
use sim::NodeId;
use sim::fingerprint::StableHasher;
use text::{Inspect, Text, text};

use self::locks::{LockEvent, Locks};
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
    Lock {
        name: Word,
        client: NodeId,
        number: u64,
        expires_at: i64,
    },
    Unlock {
        name: Word,
        client: NodeId,
        number: u64,
        checks_owner: bool,
    },
    /// Releases a lock that was not renewed or whose client has disconnected.
    Expire {
        name: Word,
        token: u64,
    },
}

/// The result of applying a [`Request`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub enum Response {
    #[default]
    Done,
    /// The instance, metadata or lock does not exist.
    Absent,
    Locked(u64),
    /// Another client holds the lock.
    Queued,
}

/// The replicated state. `lock_events`, `registered_services` and `clock` are local to one server, and are not part of
/// snapshots or digests.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "Directory")]
pub struct StateMachine {
    /// By service and address.
    pub instances: LiteMap<(Word, Word), Instance>,
    /// Operators' edits of instances of either kind, by service and address.
    pub metadata: LiteMap<(Word, Word), InstanceMetadata>,
    pub configurations: LiteMap<Word, Word>,
    pub locks: Locks,
    /// Changes to locks that the server has not yet consumed.
    #[inspect(name = "events")]
    pub lock_events: Vec<LockEvent>,
    /// Services registered by entries that the server has not yet consumed.
    #[inspect(name = "registered")]
    pub registered_services: Vec<Word>,
    /// With the seeded bug `clock_in_the_lock`: the wall clock of the applying server.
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
            Request::Lock { name, .. } => write!(f, "lock {name}"),
            Request::Unlock { name, .. } => write!(f, "unlock {name}"),
            Request::Expire { name, token } => write!(f, "expire {name} #{token}"),
        }
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        StateMachine::response_text(self).fmt(f)
    }
}

impl StateMachine {
    /// Whether the service has a persistent instance.
    pub fn has_service(&self, service: &Word) -> bool {
        self.instances.keys().any(|(other, _)| other == service)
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
            Request::Lock { name, client, number, expires_at } => {
                if let Some(clock) = self.clock {
                    self.locks.expire_by_clock(name, clock, &mut self.lock_events);
                }
                return match self.locks.acquire(name, *client, *number, *expires_at, &mut self.lock_events) {
                    Some(token) => Response::Locked(token),
                    None => Response::Queued,
                };
            }
            Request::Unlock { name, client, number, checks_owner } => {
                self.locks.unlock(name, *client, *number, *checks_owner, &mut self.lock_events)
            }
            Request::Expire { name, token } => self.locks.release(name, *token, None, &mut self.lock_events),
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
            Request::Lock { name, .. } => OpSummary::Lock { name: name.to_string() },
            Request::Unlock { name, .. } => OpSummary::Unlock { name: name.to_string() },
            Request::Expire { .. } => OpSummary::Other("expire"),
        }
    }

    fn response_text(response: &Response) -> Text {
        match response {
            Response::Done => text!("ok"),
            Response::Absent => text!("not found"),
            Response::Locked(token) => Text::data(format!("#{token}")),
            Response::Queued => text!("queued"),
        }
    }

    fn is_read(_: &Request) -> bool {
        false
    }

    fn read(&self, _: &Request) -> Response {
        Response::Absent
    }

    fn digest(&self) -> u64 {
        let mut hasher = StableHasher::default();
        (&self.instances, &self.metadata, &self.configurations, &self.locks).hash(&mut hasher);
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
                // A damaged line is skipped, which changes the digest.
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
        let lock = |client| Request::Lock { name: "printer".into(), client: NodeId(client), number: 7, expires_at: -5 };
        assert_eq!([3, 4].map(|client| machine.apply(&lock(client))), [Response::Locked(1), Response::Queued]);
        machine.lock_events.clear();
        machine.registered_services.clear();
        assert_eq!(StateMachine::decode(&machine.encode()), machine);
        let deregister = Request::Deregister { service: "users".into(), address: "c1".into() };
        assert_eq!((machine.apply(&deregister), machine.apply(&deregister)), (Response::Done, Response::Absent));
        assert!(machine.has_service(&"orders".into()) && !machine.has_service(&"users".into()));
    }
}
