//! Requests and transactions.

use std::fmt;
use std::sync::Arc;

use machines::key_value::Word;
use serde::{Deserialize, Serialize};
use sim::Span;
use text::{Text, text};
use zab::Zxid;

use super::{Acl, Data};
use crate::watches::{WatchMode, WatcherType};
use sim::Omissible;

/// The longest TTL of a znode (`EphemeralType.TTL.maxValue`).
pub const MAX_TTL_MS: u64 = (1 << 40) - 1;

/// The lifetime of a znode (`CreateMode`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, text::Inspect)]
pub enum CreateMode {
    Persistent,
    /// Deleted when its session ends.
    Ephemeral,
    /// Deleted after its last child.
    Container,
    /// Deleted this many milliseconds after its last change, if it has no children.
    Ttl(u64),
}

/// An operation on the data tree. A `version` of `None` matches any version.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Request {
    Create {
        path: Word,
        data: Data,
        #[inspect(name = "life")]
        mode: CreateMode,
        is_sequential: bool,
        acl: Omissible<Acl>,
        /// `create2`.
        with_stat: Omissible<bool>,
    },
    Delete {
        path: Word,
        version: Option<u32>,
    },
    Set {
        path: Word,
        data: Data,
        version: Option<u32>,
    },
    Check {
        path: Word,
        /// `u32::MAX`, which is -1 on the wire, matches any version.
        version: u32,
    },
    Multi(Vec<Request>),
    Get {
        path: Word,
        watch: bool,
    },
    Exists {
        path: Word,
        watch: bool,
    },
    Children {
        path: Word,
        watch: bool,
        /// `getChildren2`.
        with_stat: Omissible<bool>,
    },
    /// A persistent watch.
    AddWatch {
        path: Word,
        is_recursive: bool,
    },
    #[inspect(name = "Open")]
    CreateSession {
        timeout: Span,
    },
    #[inspect(name = "Close")]
    CloseSession {
        session: u64,
    },
    GetAcl {
        path: Word,
    },
    SetAcl {
        path: Word,
        acl: Acl,
        version: Option<u32>,
    },
    /// `getEphemerals`: the session's ephemeral znodes whose paths start with `prefix`.
    Ephemerals {
        prefix: Word,
    },
    /// `getAllChildrenNumber`.
    Descendants {
        path: Word,
    },
    /// Reads from one state, each with its own result. They set no watches.
    MultiRead(Vec<Request>),
    /// `removeWatches`, or `checkWatches`.
    RemoveWatches {
        path: Word,
        watcher_type: WatcherType,
        only_checks: bool,
    },
    /// Restores an external client's watches after a reconnect.
    SetWatches {
        last_zxid_seen: Zxid,
        watches: Vec<(Word, WatchMode)>,
    },
}

/// Settings and seeded bugs that affect how a transaction is applied.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub struct Rules {
    /// `extendedTypesEnabled`: TTL znodes can be created.
    pub extended_types: bool,
    /// ZOOKEEPER-1208: the session is not checked.
    #[inspect(name = "trusts_sessions")]
    pub skips_session_check: bool,
    /// ZOOKEEPER-1046: the sequence number is the current number of children.
    #[inspect(name = "counts_children")]
    pub sequence_from_child_count: bool,
    /// ZOOKEEPER-1624: a failed multi is not rolled back.
    #[inspect(name = "keeps_halves")]
    pub skips_multi_rollback: bool,
    /// ZOOKEEPER-3145: closing a session does not update the parent's pzxid.
    #[inspect(name = "closes_quietly")]
    pub skips_pzxid_on_close: bool,
    /// The first session creates `/zookeeper` and its children, which real clients expect.
    pub has_system_znodes: Omissible<bool>,
}

/// A logged request, with its session and the wall-clock time of the server that received it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Txn {
    /// Zero for the leader's own transactions.
    pub session: u64,
    /// In milliseconds.
    pub at: u64,
    pub rules: Rules,
    /// Shared by all copies in messages, logs and disks.
    pub request: Arc<Request>,
}

impl From<Request> for Txn {
    fn from(request: Request) -> Txn {
        Txn { session: 0, at: 0, rules: Rules::default(), request: Arc::new(request) }
    }
}

impl fmt::Display for Txn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.request.fmt(f)
    }
}

impl Request {
    /// A request to create a znode that is not sequential.
    pub fn create(path: &str, data: impl Into<Data>, mode: CreateMode) -> Request {
        Request::create_with(path.into(), data.into(), mode, false)
    }

    /// A request to create a sequential znode.
    pub fn create_sequential(path: &str, data: impl Into<Data>, mode: CreateMode) -> Request {
        Request::create_with(path.into(), data.into(), mode, true)
    }

    /// A request to create a znode with the default ACL.
    pub fn create_with(path: Word, data: Data, mode: CreateMode, is_sequential: bool) -> Request {
        Request::Create { path, data, mode, is_sequential, acl: Omissible::default(), with_stat: Omissible(false) }
    }

    /// A request for the names of a znode's children.
    pub fn children(path: Word, watch: bool) -> Request {
        Request::Children { path, watch, with_stat: Omissible(false) }
    }

    /// Whether the client's own server serves the request, without a transaction.
    pub fn is_read(&self) -> bool {
        !matches!(
            self,
            Request::Create { .. }
                | Request::Delete { .. }
                | Request::Set { .. }
                | Request::Check { .. }
                | Request::Multi(_)
                | Request::SetAcl { .. }
                | Request::CreateSession { .. }
                | Request::CloseSession { .. }
        )
    }

    /// The operations of a multi, or else the request itself.
    pub fn parts(&self) -> &[Request] {
        match self {
            Request::Multi(parts) | Request::MultiRead(parts) => parts,
            _ => std::slice::from_ref(self),
        }
    }

    /// Whether the request sets, restores, checks or removes a watch.
    pub fn involves_watches(&self) -> bool {
        matches!(self, Request::RemoveWatches { .. } | Request::SetWatches { .. }) || self.watched_path().is_some()
    }

    /// Returns the path of a read that can set a watch.
    pub fn read_path(&self) -> Option<&Word> {
        match self {
            Request::Get { path, .. }
            | Request::Exists { path, .. }
            | Request::Children { path, .. }
            | Request::AddWatch { path, .. } => Some(path),
            _ => None,
        }
    }

    /// The path on which this request sets a watch.
    pub fn watched_path(&self) -> Option<&Word> {
        match self {
            Request::Get { path, watch: true }
            | Request::Exists { path, watch: true }
            | Request::Children { path, watch: true, .. }
            | Request::AddWatch { path, .. } => Some(path),
            _ => None,
        }
    }
}

/// Checks a path (`PathUtils.validatePath`). A sequential path is checked with a digit appended.
///
/// # Errors
/// The path is relative, has an empty, `.` or `..` segment, or contains a forbidden character.
pub fn validate_path(path: &str, is_sequential: bool) -> Result<(), Text> {
    let full = if is_sequential { format!("{path}1") } else { path.to_owned() };
    let has_valid_segments =
        |rest: &str| rest.is_empty() || !rest.split('/').any(|name| matches!(name, "" | "." | ".."));
    // Java sees everything above U+FFFF as surrogates, which are forbidden too.
    let is_forbidden = |c: char| c.is_control() || matches!(c, '\u{e000}'..='\u{f8ff}' | '\u{fff0}'..);
    if !full.strip_prefix('/').is_some_and(has_valid_segments) || full.contains(is_forbidden) {
        return Err(text!("invalid path `{path}`: expected an absolute path such as `/app/config`"));
    }
    Ok(())
}
