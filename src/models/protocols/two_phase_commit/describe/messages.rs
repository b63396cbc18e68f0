//! Message views and their legend.

use describe::{Fill, LegendLine, MessageView, Row, Shape};
use text::Text;

use crate::Message;
use crate::message::{Ballot, Goal, MESSAGES};

pub fn message_view(body: &Message) -> MessageView {
    let (suffix, shape, fill) = label_and_style(body);
    let name = MESSAGES[usize::from(body.kind())];
    let label = match body {
        Message::Outcome { .. } => format!("{name} {suffix}"),
        Message::WorkResult { .. } => name.to_owned(),
        Message::Begin { tx, .. }
        | Message::Work { tx, .. }
        | Message::Done { tx, .. }
        | Message::Prepare { tx, .. }
        | Message::CommitOnePhase { tx }
        | Message::Ack { tx }
        | Message::Inquiry { tx, .. }
        | Message::Rollback { tx }
        | Message::Unknown { tx } => format!("{name} {tx}"),
        Message::Vote { tx, .. }
        | Message::Decision { tx, .. }
        | Message::Heuristic { tx, .. }
        | Message::Proceed { tx, .. } => {
            format!("{name} {tx} {suffix}")
        }
    };
    let view = MessageView { label, shape, fill, epoch: None, rows: rows(body) };
    match body {
        Message::Vote { vote: Ballot::ReadOnly, .. } | Message::Outcome { .. } => {
            view.with_short_label(suffix.to_owned())
        }
        Message::Vote { .. } => view.with_short_label(format!("vote {suffix}")),
        Message::Decision { tx, .. } | Message::Proceed { tx, .. } => view.with_short_label(format!("{suffix} {tx}")),
        _ => view,
    }
}

fn label_and_style(body: &Message) -> (&'static str, Shape, Fill) {
    let reply = |positive| Fill::Reply { positive };
    match body {
        Message::Begin { .. } => ("", Shape::Proposal, Fill::Request),
        Message::Work { .. } => ("", Shape::Proposal, Fill::Request),
        Message::Done { .. } | Message::WorkResult { .. } => ("", Shape::Proposal, reply(true)),
        Message::Proceed { goal: Goal::Commit, .. } => ("commit", Shape::Decision, Fill::Request),
        Message::Proceed { .. } => ("prepare", Shape::Election, Fill::Request),
        Message::Rollback { .. } | Message::CommitOnePhase { .. } => ("", Shape::Decision, Fill::Request),
        Message::Prepare { .. } => ("", Shape::Election, Fill::Request),
        Message::Vote { vote: Ballot::Yes, .. } => ("yes", Shape::Election, reply(true)),
        Message::Vote { vote: Ballot::ReadOnly, .. } => ("read-only", Shape::Election, reply(true)),
        Message::Vote { vote: Ballot::No(_), .. } => ("no", Shape::Election, reply(false)),
        Message::Decision { commit: true, .. } => ("commit", Shape::Decision, Fill::Committed),
        Message::Decision { commit: false, .. } => ("abort", Shape::Decision, reply(false)),
        Message::Ack { .. } => ("", Shape::Decision, reply(true)),
        Message::Heuristic { commit: true, .. } => ("committed", Shape::Decision, reply(false)),
        Message::Heuristic { commit: false, .. } => ("not committed", Shape::Decision, reply(false)),
        Message::Inquiry { .. } => ("", Shape::Routine, Fill::Request),
        Message::Unknown { .. } => ("", Shape::Routine, reply(false)),
        Message::Outcome { outcome: Ok(_), .. } => ("committed", Shape::Decision, Fill::Committed),
        Message::Outcome { outcome: Err(_), .. } => ("aborted", Shape::Decision, reply(false)),
    }
}

fn rows(body: &Message) -> Vec<Row> {
    match body {
        Message::Begin { order, .. } => vec![Row::new("transaction", Text::verbatim(order))],
        Message::Work { steps, .. } => {
            let accounts: Vec<String> = steps.iter().map(|(account, _)| account.to_string()).collect();
            vec![Row::new("accounts", accounts.join(" "))]
        }
        Message::Vote { vote: Ballot::No(reason), .. } | Message::Outcome { outcome: Err(reason), .. } => {
            vec![Row::new("reason", reason.message())]
        }
        Message::Prepare { writers, .. } => vec![Row::new("writers", writers.len())],
        _ => Vec::new(),
    }
}

pub fn legend() -> Vec<LegendLine> {
    vec![
        LegendLine::new(Shape::Proposal, Fill::Request, "request or work"),
        LegendLine::new(Shape::Election, Fill::Request, "prepare"),
        LegendLine::new(Shape::Election, Fill::Reply { positive: true }, "yes or read-only vote"),
        LegendLine::new(Shape::Election, Fill::Reply { positive: false }, "no vote"),
        LegendLine::new(Shape::Decision, Fill::Committed, "commit"),
        LegendLine::new(Shape::Decision, Fill::Reply { positive: false }, "abort or heuristic"),
        LegendLine::new(Shape::Routine, Fill::Request, "outcome inquiry"),
        LegendLine::new(Shape::Routine, Fill::Reply { positive: false }, "outcome not known"),
    ]
}
