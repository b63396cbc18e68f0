//! The store's responses.

use std::fmt;

use machines::key_value::Word;
use sim::NodeId;
use text::{Inspect, Text, text};

/// A key with its value and metadata (`mvccpb.KeyValue`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "Pair")]
pub struct KeyValue {
    pub key: Word,
    pub value: Word,
    /// The revision of the put that created the key.
    #[inspect(name = "created")]
    pub create_revision: u64,
    /// The revision of the last put.
    #[inspect(name = "modified")]
    pub mod_revision: u64,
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

/// The reason for which the store rejects a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum StoreError {
    Compacted,
    #[inspect(name = "NotYet")]
    FutureRevision,
    #[inspect(name = "Duplicate")]
    DuplicateKey,
    #[inspect(name = "NoLease")]
    LeaseNotFound,
    NoSpace,
    NoSnapshot,
}

/// The response to a [`Request`](super::Request).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "Answer")]
pub struct Response {
    /// The store's revision after the request.
    pub revision: u64,
    pub body: ResponseBody,
}

/// The part of a response that depends on the request's type.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub enum ResponseBody {
    #[default]
    Done,
    /// The matching keys of a range request, in key order.
    #[inspect(name = "Got")]
    Range(Vec<KeyValue>),
    /// The number of deleted keys.
    Deleted(u64),
    Txn {
        succeeded: bool,
        #[inspect(name = "answers")]
        responses: Vec<ResponseBody>,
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
    Refused(StoreError),
}

impl StoreError {
    /// The error that clients receive.
    pub fn message(self) -> &'static str {
        match self {
            StoreError::Compacted => "etcdserver: mvcc: required revision has been compacted",
            StoreError::FutureRevision => "etcdserver: mvcc: required revision is a future revision",
            StoreError::DuplicateKey => "etcdserver: duplicate key given in txn request",
            StoreError::LeaseNotFound => "etcdserver: requested lease not found",
            StoreError::NoSpace => "etcdserver: mvcc: database space exceeded",
            StoreError::NoSnapshot => self.short_message(),
        }
    }

    /// The error without its prefixes.
    pub fn short_message(self) -> &'static str {
        match self {
            StoreError::Compacted => "required revision has been compacted",
            StoreError::FutureRevision => "required revision is a future revision",
            StoreError::DuplicateKey => "duplicate key given in txn request",
            StoreError::LeaseNotFound => "requested lease not found",
            StoreError::NoSpace => "database space exceeded",
            StoreError::NoSnapshot => "no snapshot was saved",
        }
    }
}

impl ResponseBody {
    /// Formats the response on one line, with the metadata of each key, as in the recording of a real server.
    pub fn to_record_line(&self) -> String {
        match self {
            ResponseBody::Range(pairs) => {
                let fields =
                    pairs.iter().map(|KeyValue { key, value, create_revision, mod_revision, version, lease }| {
                        format!(
                            "{key}={value} {create_revision} {mod_revision} {version} {}",
                            lease.unwrap_or_default()
                        )
                    });
                format!("[{}]", fields.collect::<Vec<_>>().join(", "))
            }
            ResponseBody::Txn { succeeded, responses } => {
                let responses: Vec<String> = responses.iter().map(ResponseBody::to_record_line).collect();
                format!("{}: {}", if *succeeded { "then" } else { "else" }, responses.join("; "))
            }
            _ => self.to_string(),
        }
    }

    /// The response as shown to the user.
    pub fn text(&self) -> Text {
        match self {
            ResponseBody::Done | ResponseBody::Revoked { .. } => text!("ok"),
            ResponseBody::Alarms(members) if members.is_empty() => text!("no alarms"),
            ResponseBody::Alarms(members) => {
                Text::list(members.iter().map(|id| Text::verbatim(format!("memberID:n{} alarm:NOSPACE", id.0 + 1))))
            }
            ResponseBody::Members(members) => Text::list(members.iter().map(Text::verbatim)),
            ResponseBody::Range(pairs) if pairs.is_empty() => text!("not found"),
            ResponseBody::Range(pairs) if pairs.len() == 1 => Text::data(&pairs[0].value),
            ResponseBody::Range(pairs) => Text::list(pairs.iter().map(|pair| format!("{} {}", pair.key, pair.value))),
            ResponseBody::Deleted(count) => text!("deleted {count}"),
            ResponseBody::Txn { succeeded, responses } => {
                match (succeeded, Text::list(responses.iter().map(ResponseBody::text))) {
                    (true, _) if responses.is_empty() => text!("then"),
                    (false, _) if responses.is_empty() => text!("else"),
                    (true, responses) => text!("then: {answers}", answers = responses),
                    (false, responses) => text!("else: {answers}", answers = responses),
                }
            }
            ResponseBody::Granted { lease, ttl } => text!("lease {lease} for {ttl} s"),
            ResponseBody::Refused(error) => error.short_message().into(),
        }
    }
}

impl fmt::Display for ResponseBody {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.body.fmt(f)
    }
}
