//! The store's responses.

use std::fmt;

use machines::Bytes;
use sim::NodeId;
use text::{Inspect, Text, text};

use super::StoreError;

/// The most items of a list that the text of a response shows.
const MAX_SHOWN_ITEMS: usize = 200;

/// A key with its value and metadata (`mvccpb.KeyValue`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "Pair")]
pub struct KeyValue {
    pub key: Bytes,
    pub value: Bytes,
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
    pub key: Bytes,
    pub value: Option<Bytes>,
}

/// A watch event with the key's metadata (`mvccpb.Event`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Event {
    /// For a deletion, only the key and the mod revision are set.
    pub kv: KeyValue,
    pub is_delete: bool,
    /// The key before the change, if that was asked for and is not compacted.
    pub prev: Option<KeyValue>,
}

/// The keys that a range request found (`RangeResponse`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct RangeResult {
    pub pairs: Vec<KeyValue>,
    /// The number of keys in the range, before the limit and the revision filters.
    pub count: u64,
    /// The limit has left out some keys.
    pub more: bool,
    pub keys_only: bool,
    pub count_only: bool,
}

/// The keys that a delete request removed (`DeleteRangeResponse`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Deletion {
    pub count: u64,
    /// Empty unless the request had `prev_kv`.
    pub previous: Vec<KeyValue>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum AlarmKind {
    /// Requests that need space are rejected.
    #[default]
    NoSpace,
    /// All changes to keys and leases are rejected. Only a client can raise it here.
    Corrupt,
}

/// A raised alarm (`AlarmMember`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Alarm {
    /// `None` if a client has raised it without naming a member.
    pub member: Option<NodeId>,
    pub kind: AlarmKind,
}

impl Alarm {
    pub fn no_space(member: NodeId) -> Alarm {
        Alarm { member: Some(member), kind: AlarmKind::NoSpace }
    }
}

impl fmt::Display for Alarm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.member.map_or(Ok(()), |member| write!(f, "memberID:n{} ", member.0 + 1))?;
        write!(f, "alarm:{}", self.kind)
    }
}

/// One member's view of the cluster (`StatusResponse`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Status {
    pub leader: Option<NodeId>,
    pub term: u32,
    pub committed: u64,
    pub applied: u64,
    pub db_size: u64,
    pub db_size_in_use: u64,
    pub is_learner: bool,
    pub alarms: Vec<Alarm>,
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
    #[inspect(name = "Got")]
    Range(RangeResult),
    Deleted(Deletion),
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
    Alarms(Vec<Alarm>),
    Members(Vec<Member>),
    Refused(StoreError),
    /// A put with `prev_kv` has replaced this value. Any other put responds with `Done`.
    Replaced(Box<KeyValue>),
    Status(Box<Status>),
    TimeToLive {
        lease: u64,
        /// The remaining seconds; `None` if the lease does not exist.
        ttl: Option<u64>,
        granted_ttl: u64,
        keys: Vec<Bytes>,
    },
    Leases(Vec<u64>),
}

impl Response {
    /// The total length of the keys and values in the response.
    pub fn payload_bytes(&self) -> u64 {
        self.body.payload_bytes()
    }
}

/// Lists the first [`MAX_SHOWN_ITEMS`] of `count` items.
fn shortened_list(items: impl Iterator<Item = String>, count: usize) -> Text {
    let shown = Text::list(items.take(MAX_SHOWN_ITEMS));
    if count > MAX_SHOWN_ITEMS { text!("{shown} and {count} more", count = count - MAX_SHOWN_ITEMS) } else { shown }
}

fn list_pairs(pairs: &[KeyValue]) -> Text {
    shortened_list(pairs.iter().map(|pair| format!("{:#} {:#}", pair.key, pair.value)), pairs.len())
}

impl RangeResult {
    fn text(&self) -> Text {
        let found = match &self.pairs[..] {
            _ if self.count_only => return text!("count {count}", count = self.count),
            [] => text!("not found"),
            pairs if self.keys_only => shortened_list(pairs.iter().map(|pair| format!("{:#}", pair.key)), pairs.len()),
            [pair] if self.count == 1 => Text::data(pair.value.brief()),
            pairs => list_pairs(pairs),
        };
        if self.more { text!("{found} (more; count {count})", count = self.count) } else { found }
    }
}

impl ResponseBody {
    fn payload_bytes(&self) -> u64 {
        let total = |pairs: &[KeyValue]| pairs.iter().map(|pair| (pair.key.len() + pair.value.len()) as u64).sum();
        match self {
            ResponseBody::Range(RangeResult { pairs, .. })
            | ResponseBody::Deleted(Deletion { previous: pairs, .. }) => total(pairs),
            ResponseBody::Replaced(pair) => total(std::slice::from_ref(&**pair)),
            ResponseBody::Txn { responses, .. } => responses.iter().map(ResponseBody::payload_bytes).sum(),
            ResponseBody::TimeToLive { keys, .. } => keys.iter().map(|key| key.len() as u64).sum(),
            _ => 0,
        }
    }

    /// Formats the response on one line, with the metadata of each key, as in the recording of a real server.
    pub fn to_record_line(&self) -> String {
        let list = |pairs: &[KeyValue]| {
            let fields = pairs.iter().map(|KeyValue { key, value, create_revision, mod_revision, version, lease }| {
                format!("{key}={value} {create_revision} {mod_revision} {version} {}", lease.unwrap_or_default())
            });
            format!("[{}]", fields.collect::<Vec<_>>().join(", "))
        };
        match self {
            ResponseBody::Range(RangeResult { pairs, count, more, .. }) if *count != pairs.len() as u64 => {
                format!("{} of {count}{}", list(pairs), if *more { ", more" } else { "" })
            }
            ResponseBody::Range(RangeResult { pairs, .. }) => list(pairs),
            ResponseBody::Replaced(pair) => format!("ok {}", list(std::slice::from_ref(&**pair))),
            ResponseBody::Deleted(Deletion { count, previous }) if !previous.is_empty() => {
                format!("deleted {count} {}", list(previous))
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
            ResponseBody::Alarms(alarms) if alarms.is_empty() => text!("no alarms"),
            ResponseBody::Alarms(alarms) => Text::list(alarms.iter().map(Text::verbatim)),
            ResponseBody::Members(members) => Text::list(members.iter().map(Text::verbatim)),
            ResponseBody::Range(result) => result.text(),
            ResponseBody::Replaced(pair) => text!("ok, was {value}", value = pair.value.brief()),
            ResponseBody::Deleted(Deletion { count, previous }) if previous.is_empty() => text!("deleted {count}"),
            ResponseBody::Deleted(Deletion { count, previous }) => {
                text!("deleted {count}: {pairs}", pairs = list_pairs(previous))
            }
            ResponseBody::Txn { succeeded, responses } => {
                match (succeeded, Text::list(responses.iter().map(ResponseBody::text))) {
                    (true, _) if responses.is_empty() => text!("then"),
                    (false, _) if responses.is_empty() => text!("else"),
                    (true, responses) => text!("then: {answers}", answers = responses),
                    (false, responses) => text!("else: {answers}", answers = responses),
                }
            }
            ResponseBody::Granted { lease, ttl } => text!("lease {lease} for {ttl} s"),
            ResponseBody::TimeToLive { lease, ttl: None, .. } => text!("lease {lease} already expired"),
            ResponseBody::TimeToLive { lease, ttl: Some(ttl), granted_ttl, keys } => {
                let time = text!("lease {lease} has {ttl} s of {granted_ttl} s left");
                let listed = shortened_list(keys.iter().map(|key| format!("{key:#}")), keys.len());
                if keys.is_empty() { time } else { text!("{time}; attached keys: {listed}") }
            }
            ResponseBody::Leases(leases) if leases.is_empty() => text!("no leases"),
            ResponseBody::Leases(leases) => shortened_list(leases.iter().map(u64::to_string), leases.len()),
            ResponseBody::Status(status) => {
                let Status { leader, term, committed, applied, db_size, .. } = **status;
                let leader = leader.map_or_else(|| text!("no leader"), |id| text!("leader n{id}", id = id.0 + 1));
                text!("{leader}, term {term}, Raft index {committed}, applied index {applied}, DB size {db_size} B")
            }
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
