//! What the store is asked.

use std::fmt;

use itertools::Itertools;
use machines::key_value::Word;
use text::{Text, text};

use super::Entry;
use super::catalog::{Listed, Registration};
use super::sessions::{Behaviour, Session};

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
    /// This is offered at a host: it and its agent have one name.
    Register {
        host: Word,
        registration: Registration,
    },
    Deregister {
        host: Word,
        service: Word,
    },
    CreateSession(Session),
    DestroySession(u64),
    /// A session wants a key for itself.
    Acquire {
        key: Word,
        value: Word,
        session: u64,
        /// Set by a server that knows that the key's lock-delay has not yet expired.
        is_in_lock_delay: bool,
    },
    Release {
        key: Word,
        session: u64,
    },
    /// Keeps a copy of all, and takes it back.
    Save,
    Restore,
    /// What gossip has it of members.
    Reconcile(Vec<(Word, Verdict)>),
    /// Instances of a service, all or the healthy ones.
    Instances {
        service: Word,
        is_healthy: bool,
    },
    /// What the catalog has of a host.
    NodeServices(Word),
}

/// What becomes of a member in the catalog.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Verdict {
    Alive,
    Failed,
    /// It has left, or is forgotten: so is all that it offers.
    Gone,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub struct Answer {
    /// Of what was asked for: whoever asks again with it hears of the next change.
    pub index: u64,
    pub body: Body,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub enum Body {
    #[default]
    Done,
    /// The condition does not hold, and nothing has changed.
    Unchanged,
    Found(Option<Entry>),
    Session(u64),
    /// So many have had the key (`LockIndex`).
    Acquired(u64),
    Instances(Vec<Listed>),
    NodeServices(Vec<Registration>),
}

impl Verdict {
    fn word(self) -> &'static str {
        match self {
            Verdict::Alive => "alive",
            Verdict::Failed => "failed",
            Verdict::Gone => "left",
        }
    }
}

fn with_cas(f: &mut fmt::Formatter<'_>, cas: Option<u64>) -> fmt::Result {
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
                with_cas(f, *cas)
            }
            Request::Delete { key, cas } => {
                write!(f, "del {key}")?;
                with_cas(f, *cas)
            }
            Request::Get(key) => write!(f, "get {key}"),
            Request::Register { host, registration } => {
                write!(
                    f,
                    "register {} {host}{}",
                    registration.service,
                    if registration.is_passing { "" } else { " critical" }
                )
            }
            Request::Deregister { host, service } => write!(f, "deregister {service} {host}"),
            Request::CreateSession(Session { host, behaviour, .. }) => {
                write!(f, "session create {host}{}", if *behaviour == Behaviour::Delete { " delete" } else { "" })
            }
            Request::DestroySession(session) => write!(f, "session destroy {session}"),
            Request::Acquire { key, session, .. } => write!(f, "acquire {key} {session}"),
            Request::Release { key, session } => write!(f, "release {key} {session}"),
            Request::Save => f.write_str("snapshot save"),
            Request::Restore => f.write_str("snapshot restore"),
            Request::Reconcile(members) => {
                let words = members.iter().map(|(host, verdict)| format!("{host} {}", verdict.word()));
                f.write_str(&words.collect::<Vec<_>>().join(", "))
            }
            Request::Instances { service, is_healthy: true } => write!(f, "health {service}"),
            Request::Instances { service, .. } => write!(f, "catalog {service}"),
            Request::NodeServices(host) => write!(f, "node-services {host}"),
        }
    }
}

impl Answer {
    /// The answer as it is shown to the user.
    pub fn text(&self) -> Text {
        match &self.body {
            Body::Done => text!("ok"),
            Body::Unchanged => Text::verbatim("false"),
            Body::Session(session) => text!("session {session}"),
            Body::Acquired(locked) => text!("acquired, LockIndex {locked}"),
            Body::Found(None) => text!("not found"),
            Body::Found(Some(entry)) => Text::data(&entry.value),
            Body::Instances(instances) if instances.is_empty() => text!("no instances"),
            Body::Instances(instances) => Text::data(instances.iter().map(|one| &one.address).join(" ")),
            Body::NodeServices(registrations) => Text::verbatim(registrations.iter().map(|one| &one.service).join(" ")),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}
