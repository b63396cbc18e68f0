//! What Raft keeps: instances that stay until somebody takes them back, what people have said of any instance, configurations, and locks.

pub mod locks;

use std::fmt;
use std::hash::{Hash, Hasher};

use litemap::LiteMap;
use machines::Machine;
use machines::key_value::Word;
use sim::NodeId;
use sim::fingerprint::Stable;
use text::{Inspect, Text, text};

use self::locks::{Locks, News};
use super::naming::Instance;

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
    /// A server has found that it answers, or does not.
    SetHealth {
        service: Word,
        address: Word,
        is_healthy: bool,
    },
    /// Somebody takes an instance of either kind offline, or puts it back.
    SetEnabled {
        service: Word,
        address: Word,
        is_enabled: bool,
    },
    Publish {
        key: Word,
        value: Word,
    },
    Lock {
        name: Word,
        client: NodeId,
        number: u64,
        ends: i64,
    },
    Unlock {
        name: Word,
        client: NodeId,
        number: u64,
        checks_owner: bool,
    },
    /// Nobody has renewed it, or its client is gone.
    Expire {
        name: Word,
        token: u64,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub enum Answer {
    #[default]
    Done,
    /// There is no such thing.
    Absent,
    Locked(u64),
    /// Others have it, or have asked before.
    Queued,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Directory {
    /// By service and address.
    pub instances: LiteMap<(Word, Word), Instance>,
    /// Those of them, and of the ephemeral ones, that somebody has taken offline.
    pub offline: LiteMap<(Word, Word), ()>,
    pub configurations: LiteMap<Word, Word>,
    pub locks: Locks,
    /// What has become of locks since this was last read.
    pub news: Vec<News>,
    /// Services that an entry has registered since this was last read.
    pub registered: Vec<Word>,
    /// The flaw: the clock of the server that applies.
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
            Request::SetEnabled { service, address, is_enabled } => {
                write!(f, "{} {service} {address}", if *is_enabled { "online" } else { "offline" })
            }
            Request::Publish { key, value } => write!(f, "publish {key} {value}"),
            Request::Lock { name, .. } => write!(f, "lock {name}"),
            Request::Unlock { name, .. } => write!(f, "unlock {name}"),
            Request::Expire { name, token } => write!(f, "expire {name} #{token}"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Directory::answer(self).fmt(f)
    }
}

impl Directory {
    pub fn has(&self, service: &Word) -> bool {
        self.instances.keys().any(|(other, _)| other == service)
    }
}

impl Machine for Directory {
    type Op = Request;
    type Answer = Answer;

    fn apply(&mut self, request: &Request) -> Answer {
        let is_done = match request {
            Request::Register { service, instance } => {
                self.instances.insert((service.clone(), instance.address.clone()), instance.clone());
                self.registered.push(service.clone());
                true
            }
            Request::Deregister { service, address } => {
                self.instances.remove(&(service.clone(), address.clone())).is_some()
            }
            Request::SetHealth { service, address, is_healthy } => {
                let instance = self.instances.get_mut(&(service.clone(), address.clone()));
                instance.map(|instance| instance.is_healthy = *is_healthy).is_some()
            }
            Request::SetEnabled { service, address, is_enabled: true } => {
                self.offline.remove(&(service.clone(), address.clone())).is_some()
            }
            Request::SetEnabled { service, address, .. } => {
                self.offline.insert((service.clone(), address.clone()), ());
                true
            }
            Request::Publish { key, value } => {
                self.configurations.insert(key.clone(), value.clone());
                true
            }
            Request::Lock { name, client, number, ends } => {
                if let Some(clock) = self.clock {
                    self.locks.end_by_clock(name, clock, &mut self.news);
                }
                return match self.locks.take(name, *client, *number, *ends, &mut self.news) {
                    Some(token) => Answer::Locked(token),
                    None => Answer::Queued,
                };
            }
            Request::Unlock { name, client, number, checks_owner } => {
                self.locks.give_back(name, *client, *number, *checks_owner, &mut self.news)
            }
            Request::Expire { name, token } => self.locks.release(name, *token, None, &mut self.news),
        };
        if is_done { Answer::Done } else { Answer::Absent }
    }

    fn answer(answer: &Answer) -> Text {
        match answer {
            Answer::Done => text!("ok"),
            Answer::Absent => text!("not found"),
            Answer::Locked(token) => Text::data(format!("#{token}")),
            Answer::Queued => text!("queued"),
        }
    }

    fn is_read(_: &Request) -> bool {
        false
    }

    fn read(&self, _: &Request) -> Answer {
        Answer::Absent
    }

    fn digest(&self) -> u64 {
        let mut hasher = Stable::default();
        (&self.instances, &self.offline, &self.configurations, &self.locks).hash(&mut hasher);
        hasher.finish()
    }

    /// A line for each thing.
    fn encode(&self) -> Vec<u8> {
        let mut text = self.locks.encode();
        for ((service, address), Instance { weight, is_healthy, is_checked, .. }) in &self.instances {
            let (is_healthy, is_checked) = (u8::from(*is_healthy), u8::from(*is_checked));
            text += &format!("instance {service} {address} {weight} {is_healthy} {is_checked}\n");
        }
        for (service, address) in self.offline.keys() {
            text += &format!("offline {service} {address}\n");
        }
        for (key, value) in &self.configurations {
            text += &format!("configuration {key} {value}\n");
        }
        text.into_bytes()
    }

    fn decode(bytes: &[u8]) -> Directory {
        let mut directory = Directory::default();
        for line in String::from_utf8_lossy(bytes).lines() {
            let words: Vec<&str> = line.split(' ').collect();
            match words[..] {
                ["instance", service, address, weight, is_healthy, is_checked] => {
                    let (is_healthy, is_checked) = (is_healthy == "1", is_checked == "1");
                    let weight = weight.parse().unwrap_or_default();
                    let instance = Instance { is_healthy, is_checked, ..Instance::new(address, weight) };
                    directory.instances.insert((service.into(), address.into()), instance);
                }
                ["offline", service, address] => {
                    directory.offline.insert((service.into(), address.into()), ());
                }
                ["configuration", key, value] => {
                    directory.configurations.insert(key.into(), value.into());
                }
                // Of a damaged line nothing is kept, and the digest tells.
                _ => _ = directory.locks.read(&words),
            }
        }
        directory
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_encoded_is_read_again() {
        let mut directory = Directory::default();
        for (service, address, is_healthy) in [("orders", "c1", true), ("orders", "c2", false), ("users", "c1", true)] {
            let instance = Instance { is_healthy, ..Instance::new(address, 100) };
            assert_eq!(directory.apply(&Request::Register { service: service.into(), instance }), Answer::Done);
        }
        assert_eq!(directory.apply(&Request::Publish { key: "app.yaml".into(), value: "1".into() }), Answer::Done);
        let off = Request::SetEnabled { service: "orders".into(), address: "c2".into(), is_enabled: false };
        assert_eq!(directory.apply(&off), Answer::Done);
        let lock = |client| Request::Lock { name: "printer".into(), client: NodeId(client), number: 7, ends: -5 };
        assert_eq!([3, 4].map(|client| directory.apply(&lock(client))), [Answer::Locked(1), Answer::Queued]);
        directory.news.clear();
        directory.registered.clear();
        assert_eq!(Directory::decode(&directory.encode()), directory);
        let gone = Request::Deregister { service: "users".into(), address: "c1".into() };
        assert_eq!((directory.apply(&gone), directory.apply(&gone)), (Answer::Done, Answer::Absent));
        assert!(directory.has(&"orders".into()) && !directory.has(&"users".into()));
    }
}
