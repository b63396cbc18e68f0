//! Formats trace entries and operations.

use sim::trace::format_note;
use sim::{Completion, NodeId};
use text::{Text, text};
use worker_api::TraceLine;
use worker_api::frame::{OperationFrame, Outcome, Position};

use crate::action_text::describe_fault;
use crate::erased::{ErasedEntry, ErasedEvent, NameTable};
use crate::quoting::requote;
use crate::trace::CompactEntry;

/// Prefixes a request with its process, if the client has several: `t1 lock a`.
pub fn request_text(process: Option<&str>, request: &str) -> String {
    process.map_or_else(|| request.to_owned(), |process| format!("{process} {request}"))
}

/// Formats `c1 put x 1 -> ok`. An unsuccessful operation shows its outcome and the reason.
pub fn operation_line(client: &str, frame: &OperationFrame) -> Text {
    let operation = Text::verbatim(format!("{client} {}", frame.request));
    let result = frame.result.clone().unwrap_or_default();
    match frame.outcome {
        Outcome::Pending => text!("{operation} pending"),
        Outcome::Ok => text!("{operation} -> {result}"),
        Outcome::Failed => text!("{operation} failed: {result}"),
        Outcome::Indeterminate => text!("{operation} indeterminate: {result}"),
    }
}

pub fn trace_line(entry: &ErasedEntry, at: Position, names: &NameTable) -> TraceLine {
    let CompactEntry { kind, subtype, detail, .. } = CompactEntry::of(entry);
    let (bytes, is_routine) = match &entry.event {
        ErasedEvent::Sent { body, .. } => (body.size(), body.is_routine()),
        ErasedEvent::Delivered { body, .. } | ErasedEvent::Dropped { body, .. } => (0, body.is_routine()),
        _ => (0, false),
    };
    let ErasedEntry { number, cause, node, .. } = *entry;
    let text = entry_text(entry, names);
    TraceLine {
        number,
        cause,
        at,
        node,
        kind,
        subtype,
        detail,
        bytes,
        is_routine,
        text,
        operation: operation_text(entry),
    }
}

fn operation_text(entry: &ErasedEntry) -> Option<Text> {
    match &entry.event {
        ErasedEvent::Invoked { process, request, .. } => {
            Some(Text::verbatim(request_text(process.as_deref(), request)))
        }
        ErasedEvent::Completed { completion: Completion::Ok(result), .. } => Some(Text::from(result)),
        ErasedEvent::Completed {
            completion: Completion::Failed(reason) | Completion::Indeterminate(reason), ..
        } => Some(Text::from(*reason)),
        _ => None,
    }
}

fn entry_text(entry: &ErasedEntry, names: &NameTable) -> Text {
    let name = |id: NodeId| names.node(id);
    let file = |file: u8| Text::verbatim(names.files.get(usize::from(file)).copied().unwrap_or("file"));
    match &entry.event {
        ErasedEvent::Booted | ErasedEvent::Paused | ErasedEvent::Resumed => Text::default(),
        ErasedEvent::Sent { packet_id, to, body } => {
            text!(
                "to {to} #{number} {message}",
                to = name(*to),
                number = packet_id.number,
                message = names.render(*body)
            )
        }
        ErasedEvent::Unsent { to, body } => {
            text!("to {to}: no connection: {message}", to = name(*to), message = names.render(*body))
        }
        ErasedEvent::Delivered { packet_id, from, body } => {
            text!(
                "from {from} #{number} {message}",
                from = name(*from),
                number = packet_id.number,
                message = names.render(*body)
            )
        }
        ErasedEvent::Dropped { packet_id, to, body, reason } => text!(
            "from {from} to {to} #{number} {message}: {reason}",
            from = name(packet_id.from),
            to = name(*to),
            number = packet_id.number,
            message = names.render(*body),
            reason = Text::from(*reason)
        ),
        ErasedEvent::TimerFired { name, .. } => Text::verbatim(name()),
        ErasedEvent::Wrote { file: number, record } => labelled(file(*number), names.render(*record)),
        ErasedEvent::SyncRequested { file: number } => file(*number),
        ErasedEvent::Durable { file: number, upto } => text!("{file} up to record {upto}", file = file(*number)),
        ErasedEvent::Connected { peer, channel } => text!("{peer} on channel {channel}", peer = name(*peer)),
        ErasedEvent::Disconnected { peer, channel, reason } => {
            text!("{peer} on channel {channel}: {reason}", peer = name(*peer), reason = Text::from(reason.as_str()))
        }
        ErasedEvent::Input { input } => Text::verbatim(requote(input.to_string())),
        ErasedEvent::Invoked { operation, process, request, .. } => {
            Text::verbatim(format!("#{} {}", operation.number, request_text(process.as_deref(), request)))
        }
        ErasedEvent::Completed { operation, completion, .. } => {
            let number = operation.number;
            match completion {
                Completion::Ok(result) => text!("#{number} ok: {result}"),
                Completion::Failed(reason) => text!("#{number} failed: {reason}", reason = Text::from(*reason)),
                Completion::Indeterminate(reason) => {
                    text!("#{number} indeterminate: {reason}", reason = Text::from(*reason))
                }
            }
        }
        ErasedEvent::Output { text: Some(description), .. } => description.clone(),
        ErasedEvent::Output { output, .. } => names.render(*output),
        ErasedEvent::Milestone { milestone, .. } => Text::from(*milestone),
        ErasedEvent::Note { template, args, .. } => format_note(template, args, &names.roster),
        ErasedEvent::Crashed { how } => how.text(),
        ErasedEvent::Fault { fault } => describe_fault(fault, names),
        ErasedEvent::AssertionFailed { reason } => Text::from(*reason),
    }
}

/// Formats `n1: elected`.
pub fn labelled(label: Text, content: Text) -> Text {
    text!("{label}: {content}")
}
