//! The store's responses.

use std::fmt;

use machines::key_value::Word;
use sim::NodeId;
use text::{Inspect, Text, text};

/// A key with its value and metadata (`mvccpb.KeyValue`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Pair {
    pub key: Word,
    pub value: Word,
    /// The create revision.
    pub created: u64,
    /// The mod revision.
    pub modified: u64,
    /// The number of puts since the key was created.
    pub version: u64,
    pub lease: Option<u64>,
}

/// A watch event: a put, or a deletion if there is no value.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Change {
    pub revision: u64,
    pub key: Word,
    pub value: Option<Word>,
}

/// An entry of `member list`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Member {
    pub id: NodeId,
    pub is_learner: bool,
    pub is_started: bool,
}

impl fmt::Display for Member {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let status = if self.is_started { "started" } else { "unstarted" };
        write!(f, "n{} {status}{}", self.id.0 + 1, if self.is_learner { " learner" } else { "" })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Refusal {
    Compacted,
    NotYet,
    Duplicate,
    NoLease,
    NoSpace,
    NoSnapshot,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Answer {
    /// The store's revision after the request.
    pub revision: u64,
    pub body: Body,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub enum Body {
    #[default]
    Done,
    Got(Vec<Pair>),
    Deleted(u64),
    Txn {
        succeeded: bool,
        answers: Vec<Body>,
    },
    /// The lease, and the TTL in seconds that was granted.
    Granted {
        lease: u64,
        ttl: u64,
    },
    Revoked {
        lease: u64,
    },
    /// The members with a NOSPACE alarm.
    Alarms(Vec<NodeId>),
    Members(Vec<Member>),
    Refused(Refusal),
}

impl Refusal {
    /// The error that clients receive.
    pub fn error(self) -> &'static str {
        match self {
            Refusal::Compacted => "etcdserver: mvcc: required revision has been compacted",
            Refusal::NotYet => "etcdserver: mvcc: required revision is a future revision",
            Refusal::Duplicate => "etcdserver: duplicate key given in txn request",
            Refusal::NoLease => "etcdserver: requested lease not found",
            Refusal::NoSpace => "etcdserver: mvcc: database space exceeded",
            Refusal::NoSnapshot => self.words(),
        }
    }

    /// The error without its prefixes.
    pub fn words(self) -> &'static str {
        match self {
            Refusal::Compacted => "required revision has been compacted",
            Refusal::NotYet => "required revision is a future revision",
            Refusal::Duplicate => "duplicate key given in txn request",
            Refusal::NoLease => "requested lease not found",
            Refusal::NoSpace => "database space exceeded",
            Refusal::NoSnapshot => "no snapshot was saved",
        }
    }
}

impl Body {
    /// The whole response on one line, including the metadata of each key.
    pub fn facts(&self) -> String {
        match self {
            Body::Got(pairs) => {
                let facts = pairs.iter().map(|Pair { key, value, created, modified, version, lease }| {
                    format!("{key}={value} {created} {modified} {version} {}", lease.unwrap_or_default())
                });
                format!("[{}]", facts.collect::<Vec<_>>().join(", "))
            }
            Body::Txn { succeeded, answers } => {
                let answers: Vec<String> = answers.iter().map(Body::facts).collect();
                format!("{}: {}", if *succeeded { "then" } else { "else" }, answers.join("; "))
            }
            _ => self.to_string(),
        }
    }

    /// The response as shown to the user.
    pub fn text(&self) -> Text {
        match self {
            Body::Done | Body::Revoked { .. } => text!("ok"),
            Body::Alarms(members) if members.is_empty() => text!("no alarms"),
            Body::Alarms(members) => {
                Text::list(members.iter().map(|id| Text::verbatim(format!("memberID:n{} alarm:NOSPACE", id.0 + 1))))
            }
            Body::Members(members) => Text::list(members.iter().map(Text::verbatim)),
            Body::Got(pairs) if pairs.is_empty() => text!("not found"),
            Body::Got(pairs) if pairs.len() == 1 => Text::data(&pairs[0].value),
            Body::Got(pairs) => Text::list(pairs.iter().map(|pair| format!("{} {}", pair.key, pair.value))),
            Body::Deleted(count) => text!("deleted {count}"),
            Body::Txn { succeeded, answers } => match (succeeded, Text::list(answers.iter().map(Body::text))) {
                (true, _) if answers.is_empty() => text!("then"),
                (false, _) if answers.is_empty() => text!("else"),
                (true, answers) => text!("then: {answers}"),
                (false, answers) => text!("else: {answers}"),
            },
            Body::Granted { lease, ttl } => text!("lease {lease} for {ttl} s"),
            Body::Refused(why) => why.words().into(),
        }
    }
}

impl fmt::Display for Body {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.body.fmt(f)
    }
}
