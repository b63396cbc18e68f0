//! A relay's inputs and outputs. The types follow gRPC: unary calls and bidirectional
//! streams, each to one member and under an ID that the front end chooses.

use sim::NodeId;
use text::Inspect;

use crate::store::{Event, Keys, Request, ResponseBody};

/// A command for a relay. `Display` writes the script line, without the node's name.
///
/// Calls and streams share one space of IDs. An ID must not be in use.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// Starts a unary call. It ends with one [`Body::Response`] or [`Body::Failed`].
    Call { id: u64, member: NodeId, require_leader: bool, call: Call },
    /// Opens a stream. It lasts until [`Body::Failed`] or [`Input::Cancel`].
    Open { id: u64, member: NodeId, require_leader: bool, kind: StreamKind },
    /// Sends a message on a stream. Ignored if the stream has ended.
    Send { id: u64, request: StreamRequest },
    /// Ends a call or a stream, with no further output. Ignored if it has ended.
    Cancel { id: u64 },
    /// The last real connection to the member has closed. Cancels its calls and streams, and closes the simulated
    /// connection, so that a later call does not run into one that is half open.
    Close { member: NodeId },
}

/// A unary request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Call {
    Store(Request),
    /// The member list as this member knows it. [`Request::MemberList`] is linearizable.
    LocalMemberList,
    /// Answered with [`ResponseBody::Members`], like every other membership change.
    AddMember {
        member: NodeId,
        is_learner: bool,
    },
    RemoveMember(NodeId),
    MoveLeader(NodeId),
}

/// The method of a stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum StreamKind {
    Watch,
    KeepAlive,
}

/// A client's message on a stream. One that belongs to the other kind of stream is ignored.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum StreamRequest {
    /// Answered with [`StreamResponse::Created`].
    Watch(WatchRequest),
    /// Answered with [`StreamResponse::Canceled`], if the watch exists.
    Unwatch { watch: u64 },
    /// Answered with [`StreamResponse::Progress`], if the stream has watches and all of them are up to date.
    Progress,
    /// Answered with [`StreamResponse::KeepAlive`], in order.
    KeepAlive { lease: u64 },
}

/// A new watch (`WatchCreateRequest`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct WatchRequest {
    /// The watch's ID, which must not be in use on its stream.
    pub watch: u64,
    pub keys: Keys,
    /// The start revision, which may be in the future; 0 starts after the current one.
    pub from: u64,
    pub options: WatchOptions,
}

/// The options and filters of a watch.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct WatchOptions {
    pub prev_kv: bool,
    /// Reports the revision at intervals while there are no events.
    pub progress_notify: bool,
    pub no_put: bool,
    pub no_delete: bool,
}

/// A member's message on a stream.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum StreamResponse {
    Created {
        watch: u64,
    },
    /// The events of one or more whole revisions, in order.
    Events {
        watch: u64,
        events: Vec<Event>,
    },
    /// Every event up to the header's revision has been sent: to this watch, or to all watches of the stream.
    Progress {
        watch: Option<u64>,
    },
    /// Confirms [`StreamRequest::Unwatch`].
    Canceled {
        watch: u64,
    },
    /// The watch has ended because the history before this revision is compacted.
    Compacted {
        watch: u64,
        revision: u64,
    },
    /// `ttl` is in seconds, and 0 if the lease was not found.
    KeepAlive {
        lease: u64,
        ttl: u64,
    },
}

/// The state of the member when it responded (`ResponseHeader`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Header {
    pub member: NodeId,
    pub revision: u64,
    /// The term of the last entry that the member has applied.
    pub term: u32,
}

/// A relay's output for its front end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Output {
    /// A message for the call or stream with this ID.
    Rpc { id: u64, body: Body },
    /// The member is shutting down. Open calls and streams continue; new ones fail.
    GoAway { member: NodeId },
    /// The connection to the member broke or could not be opened. Each of its calls and streams has already got a
    /// [`Body::Failed`] with the same error. The next call connects again.
    ConnectionLost { member: NodeId, error: &'static str },
}

/// A response or an error.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Body {
    /// Never [`ResponseBody::Refused`], which arrives as [`Body::Failed`].
    Response(Header, ResponseBody),
    Stream(Header, StreamResponse),
    /// The call or stream has ended with one of [`crate::errors`] or a [`StoreError`](crate::store::StoreError)'s
    /// message.
    Failed(&'static str),
}
