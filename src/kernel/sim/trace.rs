//! The trace: every event of a run, with its cause.

use std::fmt;
use std::sync::Arc;

use text::{Text, text};

use super::action::{CrashKind, Fault};
use super::context::{Completion, OperationId};
use super::event::DisconnectReason;
use super::id::{NodeId, Roster};
use super::network::PacketId;
use super::protocol::Protocol;
use super::time::Time;

/// One trace entry. `number` counts from 1. `cause` is the number of the entry that caused this one, or 0 for an external
/// command or the start of the run.
pub struct TraceEntry<'a, P: Protocol> {
    pub number: u32,
    pub cause: u32,
    pub time: Time,
    pub node: NodeId,
    pub event: TraceEvent<'a, P>,
}

/// The content of a trace entry.
pub enum TraceEvent<'a, P: Protocol> {
    Booted,
    Sent {
        packet_id: PacketId,
        to: NodeId,
        body: &'a Arc<P::Message>,
    },
    /// The message was discarded: no connection is open, or the receiver is invalid.
    Unsent {
        to: NodeId,
        body: &'a Arc<P::Message>,
    },
    Delivered {
        packet_id: PacketId,
        from: NodeId,
        body: &'a Arc<P::Message>,
    },
    Dropped {
        packet_id: PacketId,
        to: NodeId,
        body: &'a Arc<P::Message>,
        reason: &'static str,
    },
    TimerFired {
        timer: &'a P::Timer,
    },
    Wrote {
        file: u8,
        record: &'a P::Record,
    },
    SyncRequested {
        file: u8,
    },
    Durable {
        file: u8,
        upto: u64,
    },
    Connected {
        peer: NodeId,
        channel: u8,
    },
    Disconnected {
        peer: NodeId,
        channel: u8,
        reason: DisconnectReason,
    },
    Input {
        input: &'a P::Input,
    },
    Invoked {
        operation: OperationId,
        body: &'a P::Operation,
    },
    Completed {
        operation: OperationId,
        completion: &'a Completion<P::Response>,
    },
    Output {
        output: &'a P::Output,
    },
    Milestone {
        milestone: &'static str,
        /// The template and arguments given to [`Context::mark_as`](super::Context::mark_as).
        sentence: Option<(&'static str, &'a [NoteArg])>,
    },
    Note {
        template: &'static str,
        args: &'a [NoteArg],
        /// Whether transcripts show it even without `show notes`.
        is_report: bool,
    },
    Crashed {
        kind: CrashKind,
    },
    Paused,
    Resumed,
    Fault {
        fault: &'a Fault,
    },
    AssertionFailed {
        reason: &'static str,
    },
}

/// Receives the trace. `()` ignores it.
pub trait Observer<P: Protocol> {
    /// Whether nodes should record notes for this observer.
    fn reads_notes(&self) -> bool;
    /// How much of each note nodes should record. The default follows [`Observer::reads_notes`].
    fn note_detail(&self) -> NoteDetail {
        if self.reads_notes() { NoteDetail::Full } else { NoteDetail::None }
    }
    fn observe(&mut self, entry: TraceEntry<'_, P>);
}

impl<P: Protocol> Observer<P> for () {
    fn reads_notes(&self) -> bool {
        false
    }

    fn observe(&mut self, _entry: TraceEntry<'_, P>) {}
}

/// How much of a note is recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoteDetail {
    None,
    /// The template without its arguments, which tells the fuzzer which branch a node took.
    Template,
    Full,
}

impl NoteDetail {
    /// Returns the arguments to record, or `None` to record no note.
    pub(super) fn retain<const N: usize>(self, args: [NoteArg; N]) -> Option<Vec<NoteArg>> {
        match self {
            NoteDetail::None => None,
            NoteDetail::Template => Some(Vec::new()),
            NoteDetail::Full => Some(args.into()),
        }
    }
}

/// An argument of a note.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum NoteArg {
    Node(NodeId),
    Number(i64),
    Text(Text),
}

impl From<NodeId> for NoteArg {
    fn from(node: NodeId) -> NoteArg {
        NoteArg::Node(node)
    }
}

impl From<u64> for NoteArg {
    fn from(number: u64) -> NoteArg {
        NoteArg::Number(number as i64)
    }
}

impl From<u32> for NoteArg {
    fn from(number: u32) -> NoteArg {
        NoteArg::Number(i64::from(number))
    }
}

impl From<&str> for NoteArg {
    #[inline(never)]
    fn from(text: &str) -> NoteArg {
        NoteArg::Text(Text::data(text))
    }
}

impl From<Arc<str>> for NoteArg {
    fn from(text: Arc<str>) -> NoteArg {
        NoteArg::Text(text.into())
    }
}

impl From<Text> for NoteArg {
    fn from(text: Text) -> NoteArg {
        NoteArg::Text(text)
    }
}

impl From<String> for NoteArg {
    #[inline(never)]
    fn from(text: String) -> NoteArg {
        NoteArg::Text(text.into())
    }
}

/// Fills a note's template, replacing node ids with their names.
pub fn format_note<R>(template: &'static str, args: &[NoteArg], roster: &Roster<R>) -> Text {
    let argument = |arg: &NoteArg| match arg {
        NoteArg::Node(id) => Text::data(roster.name(*id)),
        NoteArg::Number(number) => Text::data(number),
        NoteArg::Text(text) => text.clone(),
    };
    Text::positional(template, args.iter().map(argument))
}

impl CrashKind {
    /// The name of this kind of crash.
    pub fn text(self) -> Text {
        match self {
            CrashKind::Process => text!("process crash"),
            CrashKind::PowerLoss => text!("power loss"),
            CrashKind::TornWrite => text!("power loss with a torn write"),
        }
    }
}

impl fmt::Display for CrashKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(f)
    }
}
