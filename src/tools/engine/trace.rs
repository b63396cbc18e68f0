//! The compact trace: 24 bytes per entry, each with its cause. Only the entries since the last checkpoint are kept;
//! earlier ones are recomputed on demand.

use sim::ChunkedLog;
use sim::{Completion, NodeId, Time};
use worker_api::TraceKind;

use crate::erased::{ErasedEntry, ErasedEvent};

/// One trace entry. Its number is its index in the trace, counted from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CompactEntry {
    pub time: Time,
    /// A packed packet id, an operation number, a peer or a file, depending on `kind`.
    pub detail: u64,
    /// The number of the entry that caused this one; 0 for a command or the start of the run.
    pub cause: u32,
    pub node: NodeId,
    pub kind: TraceKind,
    /// The message kind, or the outcome of an operation: 0 ok, 1 failed, 2 indeterminate.
    pub subtype: u8,
}

const _: () = assert!(size_of::<CompactEntry>() == 24);

/// The entries since the last checkpoint, indexed by their numbers in the whole run.
pub type TraceSegment = ChunkedLog<CompactEntry>;

impl CompactEntry {
    pub(crate) fn of(entry: &ErasedEntry) -> CompactEntry {
        let (detail, subtype) = match &entry.event {
            ErasedEvent::Sent { packet_id, body, .. }
            | ErasedEvent::Delivered { packet_id, body, .. }
            | ErasedEvent::Dropped { packet_id, body, .. } => (packet_id.packed(), body.kind()),
            ErasedEvent::Unsent { to, body } => (u64::from(to.0), body.kind()),
            ErasedEvent::Wrote { file, .. }
            | ErasedEvent::SyncRequested { file }
            | ErasedEvent::Durable { file, .. } => (u64::from(*file), 0),
            ErasedEvent::Connected { peer, .. } | ErasedEvent::Disconnected { peer, .. } => (u64::from(peer.0), 0),
            ErasedEvent::Invoked { operation, .. } => (operation.number, 0),
            ErasedEvent::Completed { operation, completion, .. } => {
                let outcome = match completion {
                    Completion::Ok(_) => 0,
                    Completion::Failed(_) => 1,
                    Completion::Indeterminate(_) => 2,
                };
                (operation.number, outcome)
            }
            _ => (0, 0),
        };
        CompactEntry {
            time: entry.time,
            detail,
            cause: entry.cause,
            node: entry.node,
            kind: kind_of(&entry.event),
            subtype,
        }
    }
}

fn kind_of(event: &ErasedEvent) -> TraceKind {
    match event {
        ErasedEvent::Booted => TraceKind::Boot,
        ErasedEvent::Sent { .. } => TraceKind::Send,
        ErasedEvent::Unsent { .. } => TraceKind::Unsent,
        ErasedEvent::Delivered { .. } => TraceKind::Deliver,
        ErasedEvent::Dropped { .. } => TraceKind::Drop,
        ErasedEvent::TimerFired { .. } => TraceKind::Fire,
        ErasedEvent::Wrote { .. } => TraceKind::Write,
        ErasedEvent::SyncRequested { .. } => TraceKind::Sync,
        ErasedEvent::Durable { .. } => TraceKind::Durable,
        ErasedEvent::Connected { .. } => TraceKind::Connect,
        ErasedEvent::Disconnected { .. } => TraceKind::Disconnect,
        ErasedEvent::Input { .. } => TraceKind::Offer,
        ErasedEvent::Invoked { .. } => TraceKind::Invoke,
        ErasedEvent::Completed { .. } => TraceKind::Complete,
        ErasedEvent::Output { .. } => TraceKind::Output,
        ErasedEvent::Milestone { .. } => TraceKind::Mark,
        ErasedEvent::Note { .. } => TraceKind::Note,
        ErasedEvent::Crashed { .. } => TraceKind::Crash,
        ErasedEvent::Paused => TraceKind::Pause,
        ErasedEvent::Resumed => TraceKind::Resume,
        ErasedEvent::Fault { .. } => TraceKind::Fault,
        ErasedEvent::AssertionFailed { .. } => TraceKind::AssertionFailed,
    }
}
