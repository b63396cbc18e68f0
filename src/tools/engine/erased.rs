//! Trace entries without protocol types, and the observer that produces them. The recorder works on this form, so it is
//! compiled once for all protocols.

use std::fmt::Display;
use std::marker::PhantomData;

use describe::{CheckerOp, Describe};
use litemap::LiteMap;
use sim::trace::{NoteArg, NoteDetail};
use sim::{
    Completion, CrashKind, DisconnectReason, Fault, NodeId, Observer, OperationId, PacketId, Protocol, ProtocolTypes,
    Roster, Time, TraceEntry, TraceEvent,
};
use text::{Inspect, Inspected, Text};

use crate::quoting::requote;
use crate::recorder::Recorder;
use crate::signal::Signal;

pub struct ErasedEntry<'a> {
    pub number: u32,
    pub cause: u32,
    pub time: Time,
    pub node: NodeId,
    pub event: ErasedEvent<'a>,
}

/// A [`TraceEvent`] with the protocol's types replaced by trait objects and text.
pub enum ErasedEvent<'a> {
    Booted,
    Sent { packet_id: PacketId, to: NodeId, body: &'a dyn ErasedMessage },
    Unsent { to: NodeId, body: &'a dyn ErasedMessage },
    Delivered { packet_id: PacketId, from: NodeId, body: &'a dyn ErasedMessage },
    Dropped { packet_id: PacketId, to: NodeId, body: &'a dyn ErasedMessage, reason: &'static str },
    TimerFired { name: &'a dyn Fn() -> String, is_step: bool },
    Wrote { file: u8, record: &'a dyn Inspect },
    SyncRequested { file: u8 },
    Durable { file: u8, upto: u64 },
    Connected { peer: NodeId, channel: u8 },
    Disconnected { peer: NodeId, channel: u8, reason: DisconnectReason },
    Input { input: &'a dyn Display },
    Invoked { operation: OperationId, process: Option<String>, request: String, checker_op: Option<CheckerOp> },
    Completed { operation: OperationId, completion: Completion<Text>, checker_op: Option<CheckerOp> },
    Output { output: &'a dyn Inspect, text: Option<Text> },
    Milestone { milestone: &'static str, sentence: Option<(&'static str, &'a [NoteArg])> },
    Note { template: &'static str, args: &'a [NoteArg], is_report: bool },
    Crashed { how: CrashKind },
    Paused,
    Resumed,
    Fault { fault: &'a Fault },
    AssertionFailed { reason: &'static str },
}

/// A protocol message, without its type.
pub trait ErasedMessage: Inspect {
    fn kind(&self) -> u8;
    fn is_routine(&self) -> bool;
    fn carries_request(&self) -> bool;
    fn is_bulk_traffic(&self) -> bool;
    /// Bytes on the wire.
    fn size(&self) -> u32;
}

struct MessageRef<'a, P: Protocol> {
    message: &'a P::Message,
    protocol: PhantomData<P>,
}

impl<P: Protocol> Inspect for MessageRef<'_, P> {
    fn inspect(&self) -> Inspected {
        self.message.inspect()
    }
}

impl<P: Protocol> ErasedMessage for MessageRef<'_, P> {
    fn kind(&self) -> u8 {
        P::message_kind(self.message)
    }

    fn is_routine(&self) -> bool {
        P::is_routine(self.message)
    }

    fn carries_request(&self) -> bool {
        P::carries_request(self.message)
    }

    fn is_bulk_traffic(&self) -> bool {
        P::is_bulk_traffic(self.message)
    }

    fn size(&self) -> u32 {
        P::size(self.message)
    }
}

fn erase<P: Protocol>(message: &P::Message) -> MessageRef<'_, P> {
    MessageRef { message, protocol: PhantomData }
}

/// The names of a run's nodes, message kinds and files.
#[derive(Clone, Debug)]
pub struct NameTable {
    pub roster: Roster<()>,
    pub messages: &'static [&'static str],
    pub files: &'static [&'static str],
}

impl NameTable {
    pub fn of<P: Protocol>(roster: &Roster<P::Role>) -> NameTable {
        NameTable { roster: roster.without_roles(), messages: P::MESSAGES, files: P::FILES }
    }

    pub fn node(&self, id: NodeId) -> &str {
        self.roster.name(id)
    }

    /// Formats a message, record or output on one line, with nodes by name.
    pub fn render(&self, value: &dyn Inspect) -> Text {
        let name = |index: u16| {
            let id = NodeId(index);
            if usize::from(index) < self.roster.len() { self.node(id).to_owned() } else { id.to_string() }
        };
        Text::verbatim(value.inspect().render(&name))
    }
}

/// The requests of the operations that have not completed yet.
pub type PendingOperations<P> = LiteMap<OperationId, <P as ProtocolTypes>::Operation>;

/// Forwards a world's trace to a [`Recorder`].
pub struct RecordingObserver<'a, P: Protocol> {
    pub recorder: &'a mut Recorder,
    pub pending: &'a mut PendingOperations<P>,
}

impl<P: Describe> Observer<P> for RecordingObserver<'_, P> {
    fn reads_notes(&self) -> bool {
        !self.recorder.ignores_notes() && !self.recorder.skips_trace()
    }

    fn note_detail(&self) -> NoteDetail {
        match (self.reads_notes(), &self.recorder.signals) {
            (true, _) => NoteDetail::Full,
            (false, Some(_)) => NoteDetail::Template,
            (false, None) => NoteDetail::None,
        }
    }

    fn observe(&mut self, entry: TraceEntry<'_, P>) {
        if let Some(signals) = &mut self.recorder.signals
            && let Some(signal) = Signal::of(&entry)
        {
            signals.push(signal);
        }
        if let Some(delivered_kinds) = &mut self.recorder.delivered_kinds {
            match entry.event {
                TraceEvent::Invoked { .. }
                | TraceEvent::Completed { .. }
                | TraceEvent::Milestone { .. }
                | TraceEvent::Crashed { .. }
                | TraceEvent::AssertionFailed { .. } => {}
                TraceEvent::Delivered { body, .. } => {
                    delivered_kinds[usize::from(P::message_kind(body))] = true;
                    return;
                }
                _ => return,
            }
        }
        self.record(entry);
    }
}

impl<P: Describe> RecordingObserver<'_, P> {
    /// Not inlined, so that the skipped entries of a fuzzed run do not pay for its large stack frame.
    #[inline(never)]
    fn record(&mut self, entry: TraceEntry<'_, P>) {
        self.recorder.classify(&entry);
        let TraceEntry { number, cause, time, node, event } = entry;
        if let TraceEvent::Output { output } = event
            && P::is_external(output)
            && let Some(live) = &mut self.recorder.live
        {
            live.outputs.push((node, Box::new(output.clone())));
        }
        // A live run checks no history.
        let is_checked = self.recorder.live.is_none();
        let to_checker_op = if self.recorder.has_external_clients { P::external_checker_op } else { P::checker_op };
        let mut emit = |event: ErasedEvent| self.recorder.observe(&ErasedEntry { number, cause, time, node, event });
        match event {
            TraceEvent::Booted => emit(ErasedEvent::Booted),
            TraceEvent::Sent { packet_id, to, body } => {
                emit(ErasedEvent::Sent { packet_id, to, body: &erase::<P>(body) })
            }
            TraceEvent::Unsent { to, body } => emit(ErasedEvent::Unsent { to, body: &erase::<P>(body) }),
            TraceEvent::Delivered { packet_id, from, body } => {
                emit(ErasedEvent::Delivered { packet_id, from, body: &erase::<P>(body) });
            }
            TraceEvent::Dropped { packet_id, to, body, reason } => {
                emit(ErasedEvent::Dropped { packet_id, to, body: &erase::<P>(body), reason });
            }
            TraceEvent::TimerFired { timer } => {
                emit(ErasedEvent::TimerFired { name: &|| P::timer_name(timer), is_step: P::is_step(timer) });
            }
            TraceEvent::Wrote { file, record } => emit(ErasedEvent::Wrote { file, record }),
            TraceEvent::SyncRequested { file } => emit(ErasedEvent::SyncRequested { file }),
            TraceEvent::Durable { file, upto } => emit(ErasedEvent::Durable { file, upto }),
            TraceEvent::Connected { peer, channel } => emit(ErasedEvent::Connected { peer, channel }),
            TraceEvent::Disconnected { peer, channel, reason } => {
                emit(ErasedEvent::Disconnected { peer, channel, reason })
            }
            TraceEvent::Input { input } => emit(ErasedEvent::Input { input }),
            TraceEvent::Invoked { operation, body } => {
                let (process, request) = (P::process_name(body), requote(body.to_string()));
                let checker_op = if is_checked { to_checker_op(body, None) } else { None };
                emit(ErasedEvent::Invoked { operation, process, request, checker_op });
                if is_checked {
                    self.pending.insert(operation, body.clone());
                }
            }
            TraceEvent::Completed { operation, completion } => {
                let request = self.pending.remove(&operation);
                let (completion, checker_op) = match completion {
                    Completion::Ok(response) => {
                        let checker_op = request.and_then(|request| to_checker_op(&request, Some(response)));
                        (Completion::Ok(P::response_text(response)), checker_op)
                    }
                    Completion::Failed(reason) => (Completion::Failed(reason), None),
                    Completion::Indeterminate(reason) => (Completion::Indeterminate(reason), None),
                };
                emit(ErasedEvent::Completed { operation, completion, checker_op });
            }
            TraceEvent::Output { output } => emit(ErasedEvent::Output { output, text: P::output_text(output) }),
            TraceEvent::Milestone { milestone, sentence } => emit(ErasedEvent::Milestone { milestone, sentence }),
            TraceEvent::Note { template, args, is_report } => emit(ErasedEvent::Note { template, args, is_report }),
            TraceEvent::Crashed { kind } => emit(ErasedEvent::Crashed { how: kind }),
            TraceEvent::Paused => emit(ErasedEvent::Paused),
            TraceEvent::Resumed => emit(ErasedEvent::Resumed),
            TraceEvent::Fault { fault } => emit(ErasedEvent::Fault { fault }),
            TraceEvent::AssertionFailed { reason } => emit(ErasedEvent::AssertionFailed { reason }),
        }
    }
}
