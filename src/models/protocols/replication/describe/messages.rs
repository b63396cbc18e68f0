//! Message views and their legend.

use describe::{Fill, LegendLine, MessageView, Row, Shape};
use text::{Text, text};

use super::epoch;
use crate::message::{Message, Reply};

const YES: Fill = Fill::Reply { positive: true };
const NO: Fill = Fill::Reply { positive: false };

pub fn message_view(body: &Message) -> MessageView {
    let (label, shape, fill) = label_and_style(body);
    MessageView { label, shape, fill, epoch: body.promotion().map(epoch), rows: rows(body) }
}

fn label_and_style(body: &Message) -> (String, Shape, Fill) {
    match body {
        Message::Lead { promotion } => (format!("LEAD p{promotion}"), Shape::Election, Fill::Request),
        Message::Join { runs, .. } => (format!("JOIN {}", runs.last().map_or(0, |run| run.upto)), Shape::Election, YES),
        Message::Superseded { by, .. } => (format!("SUPERSEDED p{by}"), Shape::Election, NO),
        Message::Append { previous, entries, .. } => {
            let (first, last) = (previous.index + 1, previous.index + entries.len() as u64);
            let label = match entries.len() {
                0 => "APPEND".to_owned(),
                1 => format!("APPEND {first}"),
                _ => format!("APPEND {first}–{last}"),
            };
            (label, Shape::Proposal, Fill::Request)
        }
        Message::Ack { progress, .. } => (format!("ACK {}", progress.flushed), Shape::Proposal, YES),
        Message::Heartbeat { .. } => ("HEARTBEAT".to_owned(), Shape::Routine, Fill::Request),
        Message::HeartbeatAck { .. } => ("ACK".to_owned(), Shape::Routine, YES),
        Message::Chunk { part, .. } => {
            let upto = part.offset as usize + part.bytes.len();
            (format!("CHUNK {upto}/{}", part.length), Shape::Bulk, Fill::Request)
        }
        Message::ChunkAck { upto, .. } => (format!("CHUNK_ACK {upto}"), Shape::Proposal, YES),
        Message::Cancel { .. } => ("CANCEL".to_owned(), Shape::Proposal, NO),
        Message::Request { op, .. } => (op.to_string(), Shape::Proposal, Fill::Request),
        Message::Reply { reply, .. } => match reply {
            Reply::Done { answer, .. } => (answer.to_string(), Shape::Decision, Fill::Committed),
            Reply::DoneWithWarning { answer, .. } => (format!("{answer}, warning"), Shape::Decision, Fill::Committed),
            Reply::Redirect { primary: Some(primary) } => (format!("redirect n{}", primary.0 + 1), Shape::Decision, NO),
            Reply::Redirect { primary: None } => ("redirect".to_owned(), Shape::Decision, NO),
            Reply::Refused(_) => ("rejected".to_owned(), Shape::Decision, NO),
            Reply::Indeterminate(_) => ("unknown".to_owned(), Shape::Decision, NO),
            Reply::SessionLost => ("session lost".to_owned(), Shape::Decision, NO),
        },
    }
}

fn rows(body: &Message) -> Vec<Row> {
    match body {
        Message::Join { runs, floor, .. } => {
            let history = runs
                .iter()
                .map(|run| text!("epoch {epoch} up to {index}", epoch = run.promotion, index = run.upto))
                .collect::<Vec<_>>();
            vec![
                Row::new("log", if history.is_empty() { text!("empty") } else { Text::list(history) }),
                Row::new("cannot truncate below", *floor),
            ]
        }
        Message::Append { previous, entries, committed, .. } => {
            let mut rows = vec![Row::new("previous entry", Text::data(previous)), Row::new("committed", *committed)];
            let numbered = entries.iter().zip(previous.index + 1..);
            rows.extend(numbered.map(|(entry, index)| {
                Row::new(format!("{}:{index}", entry.promotion), Text::verbatim(entry.op.to_string()))
            }));
            rows
        }
        Message::Ack { progress, .. } => {
            vec![Row::new("written", progress.written), Row::new("applied", progress.applied)]
        }
        Message::HeartbeatAck { applied, .. } => vec![Row::new("applied", *applied)],
        Message::Heartbeat { committed, .. } => vec![Row::new("committed", *committed)],
        Message::Chunk { part, .. } => {
            vec![
                Row::new("byte offset", part.offset),
                Row::new("snapshot checksum", Text::verbatim(format!("{:016x}", part.checksum))),
            ]
        }
        Message::Request { session_position, .. } => vec![Row::new("session position", Text::data(session_position))],
        Message::Reply { reply: Reply::Done { at, .. } | Reply::DoneWithWarning { at, .. }, .. } => {
            vec![Row::new("at position", Text::data(at))]
        }
        Message::Reply { reply: Reply::Refused(reason) | Reply::Indeterminate(reason), .. } => {
            vec![Row::new("reason", reason.message())]
        }
        _ => Vec::new(),
    }
}

pub fn legend() -> Vec<LegendLine> {
    vec![
        LegendLine::new(Shape::Proposal, Fill::Request, "request, log entries"),
        LegendLine::new(Shape::Proposal, YES, "acknowledgement"),
        LegendLine::new(Shape::Decision, Fill::Committed, "success"),
        LegendLine::new(Shape::Decision, NO, "error or redirect"),
        LegendLine::new(Shape::Election, Fill::Request, "primary handshake"),
        LegendLine::new(Shape::Election, YES, "backup joins"),
        LegendLine::new(Shape::Election, NO, "stale epoch"),
        LegendLine::new(Shape::Bulk, Fill::Request, "snapshot chunk"),
        LegendLine::new(Shape::Routine, Fill::Request, "heartbeat"),
    ]
}
