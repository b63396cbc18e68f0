//! Labels and styles of messages in flight.

use describe::{Epoch, Fill, LegendLine, LogCell, MessageView, Row, Shape};
use text::Text;

use super::state::summary;
use super::term;
use crate::log::Command;
use crate::message::Reply;
use crate::{Call, Machine, Message};

const POSITIVE_REPLY: Fill = Fill::Reply { positive: true };
const NEGATIVE_REPLY: Fill = Fill::Reply { positive: false };

pub fn message_view<M: Machine>(body: &Message<M>) -> MessageView {
    let (label, shape, fill) = label_and_style(body);
    let epoch = body.term().map(term).filter(|_| !is_pre_vote(body));
    let view = MessageView { label, shape, fill, epoch, rows: rows(body) };
    match plain_label(body) {
        Some(label) => view.with_short_label(label),
        None => view,
    }
}

/// Says what a message does, if its name in etcd does not.
fn plain_label<M: Machine>(body: &Message<M>) -> Option<String> {
    let label = match body {
        Message::Vote { is_pre: true, .. } => "pre-vote?",
        Message::Vote { .. } => "vote for me",
        Message::App { entries, commit, .. } => match entries.last() {
            Some(entry) => {
                return Some(format!("append {}", LogCell::summarize(&summary(entry))).trim_end().to_owned());
            }
            None if *commit > 0 => "commit",
            None => "probe",
        },
        Message::AppResp { hint: None, .. } | Message::HeartbeatResp { .. } => "ack",
        Message::AppResp { .. } => "reject",
        Message::Heartbeat { .. } | Message::LinkHeartbeat => "heartbeat",
        Message::Snap { .. } | Message::Chunk { .. } => "snapshot",
        Message::MemberRemoved { .. } => "removed",
        Message::TransferLeader { .. } | Message::TimeoutNow { .. } => "hand over",
        Message::ReadIndex { .. } | Message::ReadIndexResp { .. } => "read index",
        Message::Prop(request) => match &request.command {
            Command::Execute(op) => return MessageView::operation_label(&M::summarize(op)),
            Command::Change(_) => return None,
        },
        Message::ClientRequest { call: Call::Execute(op), .. } => {
            return MessageView::operation_label(&M::summarize(op));
        }
        _ => return None,
    };
    Some(label.to_owned())
}

/// A PreVote message carries a term that has not started, so it is drawn without one.
fn is_pre_vote<M: Machine>(body: &Message<M>) -> bool {
    matches!(body, Message::Vote { is_pre: true, .. } | Message::VoteResp { is_pre: true, .. })
}

fn label_and_style<M: Machine>(body: &Message<M>) -> (String, Shape, Fill) {
    let name = crate::message::MESSAGES[usize::from(body.kind())];
    match body {
        Message::Vote { term, .. } => (format!("{name} t{term}"), Shape::Election, Fill::Request),
        Message::VoteResp { granted, .. } => (
            if *granted { "yes" } else { "no" }.to_owned(),
            Shape::Election,
            if *granted { POSITIVE_REPLY } else { NEGATIVE_REPLY },
        ),
        Message::App { prev, entries, commit, .. } if entries.is_empty() => {
            let fill = if *commit > 0 { Fill::Committed } else { Fill::Request };
            (format!("{name} {}", prev.index), if *commit > 0 { Shape::Decision } else { Shape::Proposal }, fill)
        }
        Message::App { prev, entries, .. } => {
            let last = prev.index + entries.len() as u64;
            (format!("{name} {last}"), Shape::Proposal, Fill::Request)
        }
        Message::AppResp { index, hint, .. } => {
            (format!("{name} {index}"), Shape::Proposal, if hint.is_none() { POSITIVE_REPLY } else { NEGATIVE_REPLY })
        }
        Message::Heartbeat { reads, .. } => {
            (name.to_owned(), if *reads > 0 { Shape::Proposal } else { Shape::Routine }, Fill::Request)
        }
        Message::HeartbeatResp { reads, .. } => {
            (name.to_owned(), if *reads > 0 { Shape::Proposal } else { Shape::Routine }, POSITIVE_REPLY)
        }
        Message::Snap { last_included, .. } => (format!("{name} {}", last_included.index), Shape::Bulk, Fill::Request),
        Message::Chunk { .. } => (name.to_owned(), Shape::Bulk, Fill::Request),
        Message::TimeoutNow { .. } | Message::TransferLeader { .. } => {
            (name.to_owned(), Shape::Proposal, Fill::Request)
        }
        Message::Prop(request) => (request.brief_label(), Shape::Proposal, Fill::Request),
        Message::ReadIndex { .. } => (name.to_owned(), Shape::Proposal, Fill::Request),
        Message::ReadIndexResp { index, .. } => (format!("{name} {index}"), Shape::Proposal, POSITIVE_REPLY),
        Message::ClientRequest { call, .. } => (format!("{call:#}"), Shape::Proposal, Fill::Request),
        Message::ClientResponse { reply, .. } | Message::PropResp { reply, .. } => match reply {
            Reply::Done { response, .. } => (response.to_string(), Shape::Decision, Fill::Committed),
            Reply::Failed { .. } => ("Error".to_owned(), Shape::Decision, NEGATIVE_REPLY),
        },
        Message::LinkHeartbeat => (name.to_owned(), Shape::Routine, Fill::Request),
        Message::MemberRemoved { .. } => (name.to_owned(), Shape::Decision, NEGATIVE_REPLY),
    }
}

fn rows<M: Machine>(body: &Message<M>) -> Vec<Row> {
    match body {
        Message::Vote { last, .. } => {
            vec![Row::new("last log index", last.index), Row::new("last log term", term_label(last.term))]
        }
        Message::App { prev, entries, commit, .. } => {
            let mut rows = vec![Row::new("previous log index", prev.index), Row::new("commit index", *commit)];
            rows.extend(
                entries
                    .iter()
                    .take(4)
                    .filter_map(|entry| Some(Row::new("entry", Text::verbatim(entry.request.as_ref()?.brief_label())))),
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

fn term_label(number: u32) -> String {
    let Epoch { kind, number } = term(number);
    format!("{}{number}", kind.letter())
}

pub fn legend() -> Vec<LegendLine> {
    vec![
        LegendLine::new(Shape::Election, Fill::Request, "vote request"),
        LegendLine::new(Shape::Election, POSITIVE_REPLY, "vote granted"),
        LegendLine::new(Shape::Election, NEGATIVE_REPLY, "vote rejected"),
        LegendLine::new(Shape::Proposal, Fill::Request, "request or log entries"),
        LegendLine::new(Shape::Proposal, POSITIVE_REPLY, "acknowledgement"),
        LegendLine::new(Shape::Proposal, NEGATIVE_REPLY, "append rejected"),
        LegendLine::new(Shape::Decision, Fill::Committed, "commit or response"),
        LegendLine::new(Shape::Decision, NEGATIVE_REPLY, "negative response"),
        LegendLine::new(Shape::Bulk, Fill::Request, "snapshot"),
        LegendLine::new(Shape::Routine, Fill::Request, "heartbeat"),
    ]
}

/// The legend of a product that embeds Raft. Its own lines replace those with the same shape and fill.
pub fn product_legend(own: &[LegendLine]) -> Vec<LegendLine> {
    let shared = [
        LegendLine::new(Shape::Decision, POSITIVE_REPLY, "response or event"),
        LegendLine::new(Shape::Routine, Fill::Request, "background traffic"),
    ];
    let mut lines = legend();
    for line in shared.iter().chain(own) {
        lines.retain(|other| (other.shape, other.fill) != (line.shape, line.fill));
        lines.push(line.clone());
    }
    lines
}
