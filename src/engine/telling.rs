//! What happened, in words: entries of the trace, and operations.

use sim::trace::format_note;
use sim::{Completion, NodeId};
use text::{Text, text};
use worker_api::TraceLine;
use worker_api::frame::{OperationFrame, Outcome, Position};

use crate::deed::fault_sentence;
use crate::entry::{Names, Plain, PlainEntry};
use crate::quoting::requote;
use crate::trace::Short;

/// Who asks, where its client has several processes, and what: `t1 lock a`.
pub fn asked(process: Option<&str>, words: &str) -> String {
    process.map_or_else(|| words.to_owned(), |process| format!("{process} {words}"))
}

/// `c1 put x 1 -> ok`, and for what did not succeed the outcome before the reason.
pub fn operation_line(client: &str, frame: &OperationFrame) -> Text {
    let operation = Text::verbatim(format!("{client} {}", frame.request));
    let answer = frame.result.clone().unwrap_or_default();
    match frame.outcome {
        Outcome::Pending => text!("{operation} pending"),
        Outcome::Ok => text!("{operation} -> {answer}"),
        Outcome::Failed => text!("{operation} failed: {answer}"),
        Outcome::Indeterminate => text!("{operation} indeterminate: {answer}"),
    }
}

/// An entry in words, and what else a list of entries shows of it.
pub fn trace_line(entry: &PlainEntry, at: Position, names: &Names) -> TraceLine {
    let Short { code, kind, detail, .. } = Short::of(entry);
    let (bytes, routine) = match &entry.what {
        Plain::Sent { body, .. } => (body.size(), body.routine()),
        Plain::Delivered { body, .. } | Plain::Dropped { body, .. } => (0, body.routine()),
        _ => (0, false),
    };
    let PlainEntry { number, cause, node, .. } = *entry;
    let words = entry_words(entry, names);
    TraceLine { number, cause, at, node, kind: code, subtype: kind, detail, bytes, is_routine: routine, text: words }
}

/// An entry's content in words.
fn entry_words(entry: &PlainEntry, names: &Names) -> Text {
    let name = |id: NodeId| names.node(id);
    let file = |file: u8| Text::verbatim(names.files.get(usize::from(file)).copied().unwrap_or("file"));
    match &entry.what {
        Plain::Booted | Plain::Paused | Plain::Resumed => Text::default(),
        Plain::Sent { flight, to, body } => {
            text!("to {to} #{number} {message}", to = name(*to), number = flight.number, message = names.render(*body))
        }
        Plain::Unsent { to, body } => {
            text!("to {to}: no connection: {message}", to = name(*to), message = names.render(*body))
        }
        Plain::Delivered { flight, from, body } => {
            text!(
                "from {from} #{number} {message}",
                from = name(*from),
                number = flight.number,
                message = names.render(*body)
            )
        }
        Plain::Dropped { flight, to, body, why } => text!(
            "from {from} to {to} #{number} {message}: {why}",
            from = name(flight.from),
            to = name(*to),
            number = flight.number,
            message = names.render(*body),
            why = Text::from(*why)
        ),
        Plain::Fired { name, .. } => Text::verbatim(name()),
        Plain::Wrote { file: number, record } => labelled(file(*number), names.render(*record)),
        Plain::Synced { file: number } => file(*number),
        Plain::Durable { file: number, upto } => text!("{file} up to record {upto}", file = file(*number)),
        Plain::Connected { peer, channel } => text!("{peer} on channel {channel}", peer = name(*peer)),
        Plain::Lost { peer, channel, why } => {
            text!("{peer} on channel {channel}: {why}", peer = name(*peer), why = Text::from(why.as_str()))
        }
        Plain::Offered { input } => Text::verbatim(requote(input.to_string())),
        Plain::Invoked { operation, process, words, .. } => {
            Text::verbatim(format!("#{} {}", operation.number, asked(process.as_deref(), words)))
        }
        Plain::Completed { operation, completion, .. } => {
            let number = operation.number;
            match completion {
                Completion::Ok(answer) => text!("#{number} ok: {answer}"),
                Completion::Failed(why) => text!("#{number} failed: {why}", why = Text::from(*why)),
                Completion::Indeterminate(why) => text!("#{number} indeterminate: {why}", why = Text::from(*why)),
            }
        }
        Plain::Output { says: Some(says), .. } => says.clone(),
        Plain::Output { output, .. } => names.render(*output),
        Plain::Marked { milestone, .. } => Text::from(*milestone),
        Plain::Noted { template, args, .. } => format_note(template, args, &names.roster),
        Plain::Crashed { how } => how.text(),
        Plain::Faulted { fault } => fault_sentence(fault, names),
        Plain::Broken { why } => Text::from(*why),
    }
}

/// `n1: elected`
pub fn labelled(label: Text, content: Text) -> Text {
    text!("{label}: {content}")
}
