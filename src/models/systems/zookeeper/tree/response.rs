//! Replies, and errors with the names of `KeeperException`.

use std::fmt;
use std::sync::Arc;

use machines::key_value::Word;
use sim::Span;
use text::{Text, text};

use super::{Acl, Data, EventType, Znode};
use sim::Omissible;

/// The reason for which a request fails (`KeeperException.Code`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum ErrorCode {
    NoNode,
    NodeExists,
    /// `NodeExists` for a sequential znode. Only a seeded bug causes it.
    #[inspect(name = "NumberTaken")]
    SequenceNumberReused,
    NotEmpty,
    BadVersion,
    NoChildrenForEphemerals,
    SessionExpired,
    NotReadOnly,
    BadArguments,
    Unimplemented,
    NoWatcher,
    InvalidAcl,
    ReconfigDisabled,
}

impl ErrorCode {
    /// Returns the name that ZooKeeper's clients show.
    pub fn name(self) -> &'static str {
        match self {
            ErrorCode::NoNode => "NoNode",
            ErrorCode::NodeExists | ErrorCode::SequenceNumberReused => "NodeExists",
            ErrorCode::NotEmpty => "NotEmpty",
            ErrorCode::BadVersion => "BadVersion",
            ErrorCode::NoChildrenForEphemerals => "NoChildrenForEphemerals",
            ErrorCode::SessionExpired => "SessionExpired",
            ErrorCode::NotReadOnly => "NotReadOnly",
            ErrorCode::BadArguments => "BadArguments",
            ErrorCode::Unimplemented => "Unimplemented",
            ErrorCode::NoWatcher => "NoWatcher",
            ErrorCode::InvalidAcl => "InvalidACL",
            ErrorCode::ReconfigDisabled => "ReconfigDisabled",
        }
    }
}

/// A znode's metadata, with the field names of ZooKeeper's `Stat`. [`Znode`] describes most of them.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Stat {
    #[inspect(name = "created")]
    pub czxid: u64,
    #[inspect(name = "modified")]
    pub mzxid: u64,
    #[inspect(name = "children_changed")]
    pub pzxid: u64,
    #[inspect(name = "created_at")]
    pub ctime: u64,
    #[inspect(name = "modified_at")]
    pub mtime: u64,
    pub version: u32,
    /// The number of children that were created or deleted.
    #[inspect(name = "children_version")]
    pub cversion: u32,
    #[inspect(name = "owner")]
    pub ephemeral_owner: Option<u64>,
    #[inspect(name = "length")]
    pub data_length: u32,
    #[inspect(name = "children")]
    pub num_children: u32,
    /// The number of changes of the ACL.
    pub aversion: Omissible<u32>,
}

impl Stat {
    /// Shared, which keeps responses and the messages that carry them small.
    pub fn of(node: &Znode) -> Arc<Stat> {
        Arc::new(Stat {
            czxid: node.czxid,
            mzxid: node.mzxid,
            pzxid: node.pzxid,
            ctime: node.ctime,
            mtime: node.mtime,
            version: node.version,
            // As upstream, it is negative while a znode has only the children that no client created.
            cversion: node.next_sequence.wrapping_mul(2).wrapping_sub(node.num_children),
            ephemeral_owner: node.ephemeral_owner,
            data_length: node.data.len() as u32,
            num_children: node.num_children,
            aversion: Omissible(node.acl.0.1),
        })
    }
}

/// The response to a [`Request`](super::Request).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub enum Response {
    #[default]
    Done,
    Created(Word),
    Data {
        data: Data,
        stat: Arc<Stat>,
    },
    Stat(Arc<Stat>),
    Children(Vec<Word>),
    Multi(Vec<Response>),
    /// A multi failed at the operation with this index, and was rolled back.
    Aborted {
        #[inspect(name = "place")]
        index: u32,
        #[inspect(name = "why")]
        error: ErrorCode,
    },
    Session {
        id: u64,
        timeout: Span,
    },
    /// A session that is local to a read-only server.
    ReadOnly {
        timeout: Span,
    },
    Refused(ErrorCode),
    CreatedWithStat(Word, Arc<Stat>),
    ChildrenWithStat(Vec<Word>, Arc<Stat>),
    Acl(Acl, Arc<Stat>),
    Count(u32),
    /// For each watch to restore, the event that it has missed.
    MissedEvents(Vec<Option<EventType>>),
}

impl Stat {
    /// Formats all fields except the times and the owner, with zxids relative to `base_zxid`, as in the recording of a
    /// real server.
    pub fn to_record_line(&self, base_zxid: u64) -> String {
        let Stat { czxid, mzxid, pzxid, version, cversion, data_length, num_children, .. } = self;
        let [czxid, mzxid, pzxid] = [czxid, mzxid, pzxid].map(|zxid| zxid - base_zxid);
        format!("{version} {cversion} {data_length} {num_children} {czxid} {mzxid} {pzxid}")
    }
}

impl Response {
    /// The reason for which the request failed, if it did.
    pub fn error(&self) -> Option<ErrorCode> {
        match self {
            Response::Refused(error) | Response::Aborted { error, .. } => Some(*error),
            _ => None,
        }
    }

    /// Formats the response on one line, as in the recording of a real server.
    pub fn to_record_line(&self, base_zxid: u64) -> String {
        match self {
            Response::Data { data, stat } => format!("{data} {}", stat.to_record_line(base_zxid)),
            Response::Stat(stat) => stat.to_record_line(base_zxid),
            _ => self.to_string(),
        }
    }

    /// The reply as users see it.
    pub fn text(&self) -> Text {
        match self {
            Response::Done | Response::MissedEvents(_) => text!("ok"),
            Response::Created(path) | Response::CreatedWithStat(path, _) => Text::verbatim(path),
            Response::Data { data, .. } if data.is_empty() => text!("no data"),
            Response::Data { data, .. } => Text::data(data),
            Response::Stat(stat) => text!("version {version}", version = stat.version),
            Response::Children(names) | Response::ChildrenWithStat(names, _) => {
                Text::verbatim(format!("[{}]", names.join(", ")))
            }
            Response::Acl(acl, _) => Text::list(acl.entries().iter().map(Text::verbatim)),
            Response::Count(count) => Text::data(count),
            Response::Multi(responses) => Text::list(responses.iter().map(Response::text)),
            Response::Aborted { index, error } => Text::verbatim(format!("{}: {}", index + 1, error.name())),
            Response::Session { id, timeout } => text!("session {id} for {timeout}"),
            Response::ReadOnly { timeout } => text!("read-only session for {timeout}"),
            Response::Refused(error) => Text::verbatim(error.name()),
        }
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(f)
    }
}
