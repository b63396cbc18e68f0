//! Replies, and errors with the names of `KeeperException`.

use std::fmt;

use machines::key_value::Word;
use sim::Span;
use text::{Text, text};

use super::Znode;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Refusal {
    NoNode,
    NodeExists,
    /// `NodeExists` for a sequential znode. Only a seeded bug causes it.
    NumberTaken,
    NotEmpty,
    BadVersion,
    NoChildrenForEphemerals,
    SessionExpired,
    NotReadOnly,
    BadArguments,
    Unimplemented,
}

impl Refusal {
    pub fn words(self) -> &'static str {
        match self {
            Refusal::NoNode => "NoNode",
            Refusal::NodeExists | Refusal::NumberTaken => "NodeExists",
            Refusal::NotEmpty => "NotEmpty",
            Refusal::BadVersion => "BadVersion",
            Refusal::NoChildrenForEphemerals => "NoChildrenForEphemerals",
            Refusal::SessionExpired => "SessionExpired",
            Refusal::NotReadOnly => "NotReadOnly",
            Refusal::BadArguments => "BadArguments",
            Refusal::Unimplemented => "Unimplemented",
        }
    }
}

/// A znode's metadata.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Stat {
    pub created: u64,
    pub modified: u64,
    pub children_changed: u64,
    pub created_at: u64,
    pub modified_at: u64,
    pub version: u32,
    /// cversion: the number of children that were created or deleted.
    pub children_version: u32,
    pub owner: Option<u64>,
    pub length: u32,
    pub children: u32,
}

impl Stat {
    pub fn of(node: &Znode) -> Stat {
        Stat {
            created: node.created,
            modified: node.modified,
            children_changed: node.children_changed,
            created_at: node.created_at,
            modified_at: node.modified_at,
            version: node.version,
            children_version: 2 * node.creations - node.children,
            owner: node.owner,
            length: node.data.len() as u32,
            children: node.children,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub enum Body {
    #[default]
    Done,
    Created(Word),
    Data {
        data: Word,
        stat: Stat,
    },
    Stat(Stat),
    Children(Vec<Word>),
    Multi(Vec<Body>),
    /// A multi failed at the operation with this index, and was rolled back.
    Aborted {
        place: u32,
        why: Refusal,
    },
    Session {
        id: u64,
        timeout: Span,
    },
    /// A session that is local to a read-only server.
    ReadOnly {
        timeout: Span,
    },
    Refused(Refusal),
}

impl Stat {
    /// All fields except the times and the owner, with zxids relative to `from`. For comparisons with a real server.
    pub fn facts(&self, from: u64) -> String {
        let Stat { created, modified, children_changed, version, children_version, length, children, .. } = self;
        let [created, modified, children_changed] = [created, modified, children_changed].map(|zxid| zxid - from);
        format!("{version} {children_version} {length} {children} {created} {modified} {children_changed}")
    }
}

impl Body {
    /// The reply on one line, for comparisons with a real server.
    pub fn facts(&self, from: u64) -> String {
        match self {
            Body::Data { data, stat } => format!("{data} {}", stat.facts(from)),
            Body::Stat(stat) => stat.facts(from),
            _ => self.to_string(),
        }
    }

    /// The reply as users see it.
    pub fn text(&self) -> Text {
        match self {
            Body::Done => text!("ok"),
            Body::Created(path) => Text::verbatim(path),
            Body::Data { data, .. } if data.is_empty() => text!("no data"),
            Body::Data { data, .. } => Text::data(data),
            Body::Stat(stat) => text!("version {version}", version = stat.version),
            Body::Children(names) => Text::verbatim(format!("[{}]", names.join(", "))),
            Body::Multi(answers) => Text::list(answers.iter().map(Body::text)),
            Body::Aborted { place, why } => Text::verbatim(format!("{}: {}", place + 1, why.words())),
            Body::Session { id, timeout } => text!("session {id} for {timeout}"),
            Body::ReadOnly { timeout } => text!("read-only session for {timeout}"),
            Body::Refused(why) => Text::verbatim(why.words()),
        }
    }
}

impl fmt::Display for Body {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(f)
    }
}
