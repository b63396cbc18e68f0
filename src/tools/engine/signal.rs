//! Signals: a summary of the trace without protocol types or text, with which the fuzzer aims faults and measures
//! coverage.

use sim::{Completion, NodeId, Protocol, TraceEntry, TraceEvent};

/// Something that happened at a node.
#[derive(Clone, Copy, Debug)]
pub struct Signal {
    pub kind: SignalKind,
    pub node: NodeId,
    /// The other end of a message or connection; otherwise `node`.
    pub peer: NodeId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SignalKind {
    Milestone(&'static str),
    /// The template of a note.
    Note(&'static str),
    Sent {
        message: u8,
        is_routine: bool,
    },
    Delivered {
        message: u8,
        is_routine: bool,
    },
    /// A record was written to this file.
    Wrote(u8),
    Invoked,
    Completed {
        is_ok: bool,
    },
    Booted,
    Crashed,
    Paused,
    Disconnected,
}

impl Signal {
    pub(crate) fn of<P: Protocol>(entry: &TraceEntry<'_, P>) -> Option<Signal> {
        let node = entry.node;
        let (kind, peer) = match entry.event {
            TraceEvent::Sent { to, body, .. } => {
                (SignalKind::Sent { message: P::message_kind(body), is_routine: P::is_routine(body) }, to)
            }
            TraceEvent::Delivered { from, body, .. } => {
                (SignalKind::Delivered { message: P::message_kind(body), is_routine: P::is_routine(body) }, from)
            }
            TraceEvent::Disconnected { peer, .. } => (SignalKind::Disconnected, peer),
            TraceEvent::Milestone { milestone, .. } => (SignalKind::Milestone(milestone), node),
            TraceEvent::Note { template, .. } => (SignalKind::Note(template), node),
            TraceEvent::Wrote { file, .. } => (SignalKind::Wrote(file), node),
            TraceEvent::Invoked { .. } => (SignalKind::Invoked, node),
            TraceEvent::Completed { completion, .. } => {
                (SignalKind::Completed { is_ok: matches!(completion, Completion::Ok(_)) }, node)
            }
            TraceEvent::Booted => (SignalKind::Booted, node),
            TraceEvent::Crashed { .. } => (SignalKind::Crashed, node),
            TraceEvent::Paused => (SignalKind::Paused, node),
            _ => return None,
        };
        Some(Signal { kind, node, peer })
    }
}
