//! The trace in short: 24 bytes an entry, each naming its cause. Kept since the last checkpoint and computed again for
//! whatever lies before; "why?" is walked along the causes.

use sim::ChunkedLog;
use sim::{Completion, NodeId, Time};
use worker_api::TraceKind;

use crate::entry::{Plain, PlainEntry};

/// One entry. Its number is its place in the trace, the first being 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Short {
    pub time: Time,
    /// A flight, an operation's number, a peer or a file, by the code.
    pub detail: u64,
    /// 0 for a person, or the beginning.
    pub cause: u32,
    pub node: NodeId,
    pub code: TraceKind,
    /// A message's kind, where there is one, or how an operation ended: 0 done, 1 refused, 2 unknown.
    pub kind: u8,
}

const _: () = assert!(size_of::<Short>() == 24);

/// The entries since the last checkpoint, under the numbers they have in the whole run.
pub type Segment = ChunkedLog<Short>;

impl Short {
    pub fn of(entry: &PlainEntry) -> Short {
        let (detail, kind) = match &entry.what {
            Plain::Sent { flight, body, .. }
            | Plain::Delivered { flight, body, .. }
            | Plain::Dropped { flight, body, .. } => (flight.packed(), body.kind()),
            Plain::Unsent { to, body } => (u64::from(to.0), body.kind()),
            Plain::Wrote { file, .. } | Plain::Synced { file } | Plain::Durable { file, .. } => (u64::from(*file), 0),
            Plain::Connected { peer, .. } | Plain::Lost { peer, .. } => (u64::from(peer.0), 0),
            Plain::Invoked { operation, .. } => (operation.number, 0),
            Plain::Completed { operation, completion, .. } => {
                let ended = match completion {
                    Completion::Ok(_) => 0,
                    Completion::Failed(_) => 1,
                    Completion::Indeterminate(_) => 2,
                };
                (operation.number, ended)
            }
            _ => (0, 0),
        };
        Short { time: entry.time, detail, cause: entry.cause, node: entry.node, code: code(&entry.what), kind }
    }
}

/// The kind of an entry.
pub fn code(what: &Plain) -> TraceKind {
    match what {
        Plain::Booted => TraceKind::Boot,
        Plain::Sent { .. } => TraceKind::Send,
        Plain::Unsent { .. } => TraceKind::Unsent,
        Plain::Delivered { .. } => TraceKind::Deliver,
        Plain::Dropped { .. } => TraceKind::Drop,
        Plain::Fired { .. } => TraceKind::Fire,
        Plain::Wrote { .. } => TraceKind::Write,
        Plain::Synced { .. } => TraceKind::Sync,
        Plain::Durable { .. } => TraceKind::Durable,
        Plain::Connected { .. } => TraceKind::Connect,
        Plain::Lost { .. } => TraceKind::Disconnect,
        Plain::Offered { .. } => TraceKind::Offer,
        Plain::Invoked { .. } => TraceKind::Invoke,
        Plain::Completed { .. } => TraceKind::Complete,
        Plain::Output { .. } => TraceKind::Output,
        Plain::Marked { .. } => TraceKind::Mark,
        Plain::Noted { .. } => TraceKind::Note,
        Plain::Crashed { .. } => TraceKind::Crash,
        Plain::Paused => TraceKind::Pause,
        Plain::Resumed => TraceKind::Resume,
        Plain::Faulted { .. } => TraceKind::Fault,
        Plain::Broken { .. } => TraceKind::AssertionFailed,
    }
}
