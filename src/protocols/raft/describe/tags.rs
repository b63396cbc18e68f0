//! Messages in flight.

use describe::{Epoch, Fill, LegendLine, MessageView, Row, Shape};
use text::Text;

use super::term;
use crate::message::Reply;
use crate::{Machine, Message};

const YES: Fill = Fill::Reply { positive: true };
const NO: Fill = Fill::Reply { positive: false };

pub fn tag<M: Machine>(body: &Message<M>) -> MessageView {
    let (label, shape, fill) = words(body);
    MessageView { label, shape, fill, epoch: body.term().map(term).filter(|_| !is_local(body)), rows: rows(body) }
}

/// A vote that is only asked about begins no term.
fn is_local<M: Machine>(body: &Message<M>) -> bool {
    matches!(body, Message::Vote { is_pre: true, .. } | Message::VoteResp { is_pre: true, .. })
}

fn words<M: Machine>(body: &Message<M>) -> (String, Shape, Fill) {
    let name = crate::message::MESSAGES[usize::from(body.kind())];
    match body {
        Message::Vote { term, .. } => (format!("{name} t{term}"), Shape::Election, Fill::Request),
        Message::VoteResp { granted, .. } => {
            (if *granted { "yes" } else { "no" }.to_owned(), Shape::Election, if *granted { YES } else { NO })
        }
        Message::App { prev, entries, commit, .. } if entries.is_empty() => {
            let fill = if *commit > 0 { Fill::Committed } else { Fill::Request };
            (format!("{name} {}", prev.index), if *commit > 0 { Shape::Decision } else { Shape::Proposal }, fill)
        }
        Message::App { prev, entries, .. } => {
            let last = prev.index + entries.len() as u64;
            (format!("{name} {last}"), Shape::Proposal, Fill::Request)
        }
        Message::AppResp { index, hint, .. } => {
            (format!("{name} {index}"), Shape::Proposal, if hint.is_none() { YES } else { NO })
        }
        Message::Heartbeat { reads, .. } => {
            (name.to_owned(), if *reads > 0 { Shape::Election } else { Shape::Routine }, Fill::Request)
        }
        Message::HeartbeatResp { reads, .. } => {
            (name.to_owned(), if *reads > 0 { Shape::Election } else { Shape::Routine }, YES)
        }
        Message::Snap { place, .. } => (format!("{name} {}", place.index), Shape::Bulk, Fill::Request),
        Message::Chunk { .. } => (name.to_owned(), Shape::Bulk, Fill::Request),
        Message::TimeoutNow { .. } | Message::TransferLeader { .. } => {
            (name.to_owned(), Shape::Election, Fill::Request)
        }
        Message::Prop(request) => (request.words(), Shape::Proposal, Fill::Request),
        Message::ReadIndex { .. } => (name.to_owned(), Shape::Proposal, Fill::Request),
        Message::ReadIndexResp { index, .. } => (format!("{name} {index}"), Shape::Proposal, YES),
        Message::ClientRequest { call, .. } => (call.to_string(), Shape::Proposal, Fill::Request),
        Message::ClientResponse { reply, .. } | Message::PropResp { reply, .. } => match reply {
            Reply::Done { answer, .. } => (answer.to_string(), Shape::Decision, Fill::Committed),
            Reply::Failed { .. } => ("Error".to_owned(), Shape::Decision, NO),
        },
        Message::LinkHeartbeat => (name.to_owned(), Shape::Routine, Fill::Request),
        Message::MemberRemoved { .. } => (name.to_owned(), Shape::Decision, NO),
    }
}

fn rows<M: Machine>(body: &Message<M>) -> Vec<Row> {
    match body {
        Message::Vote { last, .. } => {
            vec![Row::new("last log index", last.index), Row::new("last log term", term_words(last.term))]
        }
        Message::App { prev, entries, commit, .. } => {
            let mut rows = vec![Row::new("previous log index", prev.index), Row::new("commit index", *commit)];
            rows.extend(
                entries
                    .iter()
                    .take(4)
                    .filter_map(|entry| Some(Row::new("entry", Text::verbatim(entry.request.as_ref()?.words())))),
            );
            rows
        }
        Message::AppResp { hint: Some(hint), .. } => vec![Row::new("reject hint", hint.index)],
        Message::Snap { bytes, digest, .. } => {
            vec![Row::new("bytes", *bytes), Row::new("checksum", format!("{digest:016x}"))]
        }
        Message::ClientResponse { reply, .. } | Message::PropResp { reply, .. } => match reply {
            Reply::Done { at, .. } => vec![Row::new("applied index", at.index)],
            Reply::Failed { error, .. } => vec![Row::new("error", Text::verbatim(error.as_str()))],
        },
        _ => Vec::new(),
    }
}

fn term_words(number: u32) -> String {
    let Epoch { kind: of, number } = term(number);
    format!("{}{number}", of.letter())
}

pub fn legend() -> Vec<LegendLine> {
    let line = |shape, fill, words: &'static str| LegendLine { shape, fill, label: words.into() };
    vec![
        line(Shape::Election, Fill::Request, "vote request"),
        line(Shape::Election, YES, "vote granted"),
        line(Shape::Election, NO, "vote rejected"),
        line(Shape::Proposal, Fill::Request, "append entries"),
        line(Shape::Proposal, YES, "append acknowledged"),
        line(Shape::Proposal, NO, "append rejected"),
        line(Shape::Decision, Fill::Committed, "committed"),
        line(Shape::Bulk, Fill::Request, "snapshot"),
        line(Shape::Routine, Fill::Request, "heartbeat"),
    ]
}
