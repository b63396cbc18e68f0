//! What the store answers.

use std::fmt;

use machines::key_value::Word;
use text::{Inspect, Text, text};

/// A key with what is known of it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Pair {
    pub key: Word,
    pub value: Word,
    /// The revisions at which it was created and last changed, and how often it was changed since.
    pub created: u64,
    pub modified: u64,
    pub version: u64,
    pub lease: Option<u64>,
}

/// A change of a key, as watchers are told; without a value it was deleted.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Change {
    pub revision: u64,
    pub key: Word,
    pub value: Option<Word>,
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
    /// The revision of the store when this was answered.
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
    /// The lease, and for how many seconds it really is.
    Granted {
        lease: u64,
        ttl: u64,
    },
    Refused(Refusal),
}

impl Refusal {
    /// etcd's own words.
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
    /// All that it says, in a line: of a key its value, when it was created and changed, how often, and its lease.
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
            Body::Done => text!("ok"),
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
