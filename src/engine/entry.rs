//! An entry of the trace in no protocol's types, and the observer that brings it into this form. What follows runs reads
//! entries so, and is compiled once for all protocols.

use std::fmt::Display;
use std::marker::PhantomData;

use describe::{CheckerOp, Describe};
use litemap::LiteMap;
use sim::trace::NoteArg;
use sim::{
    Completion, CrashKind, DisconnectReason, Fault, NodeId, Observer, OperationId, PacketId, Protocol, ProtocolTypes,
    Roster, Time, TraceEntry, TraceEvent,
};
use text::{Inspect, Inspected, Text};

use crate::chronicle::Chronicle;
use crate::quoting::requote;

pub struct PlainEntry<'a> {
    pub number: u32,
    pub cause: u32,
    pub time: Time,
    pub node: NodeId,
    pub what: Plain<'a>,
}

/// What happened: [`What`], with all that is asked of a protocol's types.
pub enum Plain<'a> {
    Booted,
    Sent { flight: PacketId, to: NodeId, body: &'a dyn Body },
    Unsent { to: NodeId, body: &'a dyn Body },
    Delivered { flight: PacketId, from: NodeId, body: &'a dyn Body },
    Dropped { flight: PacketId, to: NodeId, body: &'a dyn Body, why: &'static str },
    Fired { name: &'a dyn Fn() -> String, is_step: bool },
    Wrote { file: u8, record: &'a dyn Inspect },
    Synced { file: u8 },
    Durable { file: u8, upto: u64 },
    Connected { peer: NodeId, channel: u8 },
    Lost { peer: NodeId, channel: u8, why: DisconnectReason },
    Offered { input: &'a dyn Display },
    Invoked { operation: OperationId, process: Option<String>, words: String, said: Option<CheckerOp> },
    Completed { operation: OperationId, completion: Completion<Text>, said: Option<CheckerOp> },
    Output { output: &'a dyn Inspect, says: Option<Text> },
    Marked { milestone: &'static str, sentence: Option<(&'static str, &'a [NoteArg])> },
    Noted { template: &'static str, args: &'a [NoteArg], is_report: bool },
    Crashed { how: CrashKind },
    Paused,
    Resumed,
    Faulted { fault: &'a Fault },
    Broken { why: &'static str },
}

/// What is asked of a message.
pub trait Body: Inspect {
    fn kind(&self) -> u8;
    fn routine(&self) -> bool;
    fn flows(&self) -> bool;
    /// Bytes on the wire.
    fn size(&self) -> u32;
}

struct Carried<'a, P: Protocol> {
    message: &'a P::Message,
    protocol: PhantomData<P>,
}

impl<P: Protocol> Inspect for Carried<'_, P> {
    fn inspect(&self) -> Inspected {
        self.message.inspect()
    }
}

impl<P: Protocol> Body for Carried<'_, P> {
    fn kind(&self) -> u8 {
        P::message_kind(self.message)
    }

    fn routine(&self) -> bool {
        P::is_routine(self.message)
    }

    fn flows(&self) -> bool {
        P::is_bulk_traffic(self.message)
    }

    fn size(&self) -> u32 {
        P::size(self.message)
    }
}

fn carried<P: Protocol>(message: &P::Message) -> Carried<'_, P> {
    Carried { message, protocol: PhantomData }
}

/// A protocol's own names, and those of the nodes.
#[derive(Clone, Debug)]
pub struct Names {
    pub roster: Roster<()>,
    pub messages: &'static [&'static str],
    pub files: &'static [&'static str],
}

impl Names {
    pub fn of<P: Protocol>(roster: &Roster<P::Role>) -> Names {
        Names { roster: roster.without_roles(), messages: P::MESSAGES, files: P::FILES }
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

/// What was asked and is not answered yet.
pub type Unanswered<P> = LiteMap<OperationId, <P as ProtocolTypes>::Operation>;

/// Tells a chronicle what happens in a world.
pub struct Listener<'a, P: Protocol> {
    pub chronicle: &'a mut Chronicle,
    pub unanswered: &'a mut Unanswered<P>,
}

impl<P: Describe> Observer<P> for Listener<'_, P> {
    const READS_NOTES: bool = true;

    fn observe(&mut self, entry: TraceEntry<'_, P>) {
        let TraceEntry { number, cause, time, node, event: what } = entry;
        let mut tell = |what: Plain| self.chronicle.see(&PlainEntry { number, cause, time, node, what });
        match what {
            TraceEvent::Booted => tell(Plain::Booted),
            TraceEvent::Sent { packet_id: flight, to, body } => {
                tell(Plain::Sent { flight, to, body: &carried::<P>(body) })
            }
            TraceEvent::Unsent { to, body } => tell(Plain::Unsent { to, body: &carried::<P>(body) }),
            TraceEvent::Delivered { packet_id: flight, from, body } => {
                tell(Plain::Delivered { flight, from, body: &carried::<P>(body) });
            }
            TraceEvent::Dropped { packet_id: flight, to, body, reason: why } => {
                tell(Plain::Dropped { flight, to, body: &carried::<P>(body), why });
            }
            TraceEvent::TimerFired { timer } => {
                tell(Plain::Fired { name: &|| P::timer_name(timer), is_step: P::is_step(timer) });
            }
            TraceEvent::Wrote { file, record } => tell(Plain::Wrote { file, record }),
            TraceEvent::SyncRequested { file } => tell(Plain::Synced { file }),
            TraceEvent::Durable { file, upto } => tell(Plain::Durable { file, upto }),
            TraceEvent::Connected { peer, channel } => tell(Plain::Connected { peer, channel }),
            TraceEvent::Disconnected { peer, channel, reason: why } => tell(Plain::Lost { peer, channel, why }),
            TraceEvent::Input { input } => tell(Plain::Offered { input }),
            TraceEvent::Invoked { operation, body } => {
                let (process, words, said) =
                    (P::process_name(body), requote(body.to_string()), P::checker_op(body, None));
                tell(Plain::Invoked { operation, process, words, said });
                self.unanswered.insert(operation, body.clone());
            }
            TraceEvent::Completed { operation, completion } => {
                let asked = self.unanswered.remove(&operation);
                let (completion, said) = match completion {
                    Completion::Ok(answer) => {
                        let said = asked.and_then(|asked| P::checker_op(&asked, Some(answer)));
                        (Completion::Ok(P::response_text(answer)), said)
                    }
                    Completion::Failed(why) => (Completion::Failed(why), None),
                    Completion::Indeterminate(why) => (Completion::Indeterminate(why), None),
                };
                tell(Plain::Completed { operation, completion, said });
            }
            TraceEvent::Output { output } => tell(Plain::Output { output, says: P::output_text(output) }),
            TraceEvent::Milestone { milestone, sentence } => tell(Plain::Marked { milestone, sentence }),
            TraceEvent::Note { template, args, is_report } => tell(Plain::Noted { template, args, is_report }),
            TraceEvent::Crashed { kind: how } => tell(Plain::Crashed { how }),
            TraceEvent::Paused => tell(Plain::Paused),
            TraceEvent::Resumed => tell(Plain::Resumed),
            TraceEvent::Fault { fault } => tell(Plain::Faulted { fault }),
            TraceEvent::AssertionFailed { reason: why } => tell(Plain::Broken { why }),
        }
    }
}
