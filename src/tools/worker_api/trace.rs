//! Trace entries, formatted for display.

use serde::{Deserialize, Serialize};
use sim::NodeId;
use text::Text;

use crate::frame::{Outcome, Position};

/// The kind of a trace entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[repr(u8)]
pub enum TraceKind {
    Boot,
    Send,
    Unsent,
    Deliver,
    Drop,
    Fire,
    Write,
    Sync,
    Durable,
    Connect,
    Disconnect,
    Offer,
    Invoke,
    Complete,
    Output,
    Mark,
    Note,
    Crash,
    Pause,
    Resume,
    Fault,
    AssertionFailed,
}

impl TraceKind {
    /// Whether the entry is about a message, in which case its subtype is the message kind.
    pub fn is_message(self) -> bool {
        matches!(self, TraceKind::Send | TraceKind::Unsent | TraceKind::Deliver | TraceKind::Drop)
    }

    /// The name in traces and filters. It is part of the trace hash.
    pub fn name(self) -> &'static str {
        match self {
            TraceKind::Boot => "boot",
            TraceKind::Send => "send",
            TraceKind::Unsent => "unsent",
            TraceKind::Deliver => "deliver",
            TraceKind::Drop => "drop",
            TraceKind::Fire => "fire",
            TraceKind::Write => "write",
            TraceKind::Sync => "sync",
            TraceKind::Durable => "durable",
            TraceKind::Connect => "connect",
            TraceKind::Disconnect => "lose",
            TraceKind::Offer => "offer",
            TraceKind::Invoke => "invoke",
            TraceKind::Complete => "complete",
            TraceKind::Output => "output",
            TraceKind::Mark => "mark",
            TraceKind::Note => "note",
            TraceKind::Crash => "crash",
            TraceKind::Pause => "pause",
            TraceKind::Resume => "resume",
            TraceKind::Fault => "fault",
            TraceKind::AssertionFailed => "broken",
        }
    }
}

/// A formatted trace entry. `number` counts from 1, and a `cause` of 0 means a command or the start of the run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TraceLine {
    pub number: u32,
    pub cause: u32,
    pub at: Position,
    pub node: NodeId,
    pub kind: TraceKind,
    /// The message kind, or the outcome of a completed operation.
    pub subtype: u8,
    /// A packed packet id, an operation number, a peer or a file, depending on `kind`.
    pub detail: u64,
    /// The size of a sent message; 0 for other entries.
    pub bytes: u32,
    pub is_routine: bool,
    pub text: Text,
    /// The request of an invocation, or the result of a completion.
    pub operation: Option<Text>,
}

impl TraceLine {
    /// The operation's outcome. Meaningful only for [`TraceKind::Complete`].
    pub fn outcome(&self) -> Outcome {
        match self.subtype {
            0 => Outcome::Ok,
            1 => Outcome::Failed,
            _ => Outcome::Indeterminate,
        }
    }
}
