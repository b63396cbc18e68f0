//! The events that a node handles.

use super::id::NodeId;
use super::protocol::ProtocolTypes;

/// The input of one [`Protocol::step`](crate::Protocol::step).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Event<K: ProtocolTypes> {
    Message {
        from: NodeId,
        body: K::Message,
    },
    Timer(K::Timer),
    /// A command from a script, the page or a workload.
    Input(K::Input),
    /// A sync completed: the first `upto` records that this incarnation wrote to `file` now survive a crash.
    Durable {
        file: u8,
        upto: u64,
    },
    /// A connection opened, whichever end initiated it.
    Connected {
        peer: NodeId,
        channel: u8,
    },
    /// A connection broke, or an attempt to connect failed.
    Disconnected {
        peer: NodeId,
        channel: u8,
        reason: DisconnectReason,
    },
}

/// Why a connection ended, as far as this end can tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum DisconnectReason {
    /// The other end closed it, or its process died.
    Closed,
    /// The other end does not know this connection, or a fault reset it.
    Reset,
    /// No process listens on that channel.
    Refused,
    /// The connect timeout, the transport timeout or the keepalive expired.
    TimedOut,
    /// The other end opened a new connection on the same channel.
    Replaced,
}

impl DisconnectReason {
    pub fn as_str(self) -> &'static str {
        match self {
            DisconnectReason::Closed => "closed",
            DisconnectReason::Reset => "reset",
            DisconnectReason::Refused => "refused",
            DisconnectReason::TimedOut => "timed out",
            DisconnectReason::Replaced => "replaced",
        }
    }
}
