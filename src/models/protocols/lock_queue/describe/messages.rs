//! Message views and their legend.

use describe::{Fill, LegendLine, MessageView, Row, Shape};
use machines::lock_table::Notification;
use text::{Text, text};

use crate::message::{LockCommand, Message};

const YES: Fill = Fill::Reply { positive: true };
const NO: Fill = Fill::Reply { positive: false };

pub fn message_view(body: &Message) -> MessageView {
    let (label, shape, fill) = label_and_style(body);
    let shape = if body.is_routine() { Shape::Routine } else { shape };
    MessageView { label, shape, fill, epoch: None, rows: rows(body) }
}

fn label_and_style(body: &Message) -> (String, Shape, Fill) {
    match body {
        Message::Order(command) | Message::Deliver { order: command, .. } => {
            let name = command.name();
            let label = command.token().map_or(name.to_owned(), |token| format!("{name} #{token}"));
            (label, Shape::Proposal, Fill::Request)
        }
        Message::Consume { .. } => ("CONSUME".to_owned(), Shape::Routine, Fill::Request),
        Message::Heartbeat => ("HEARTBEAT".to_owned(), Shape::Routine, Fill::Request),
        Message::ConsumerAck { number } => (format!("ACK {number}"), Shape::Routine, YES),
        Message::PublishAck { .. } => ("CONFIRM".to_owned(), Shape::Routine, YES),
        Message::News { news: notification, .. } => response_label_and_style(*notification),
        Message::Write { token, .. } => (format!("WRITE #{token}"), Shape::Proposal, Fill::Request),
        Message::Written { token, .. } => (format!("WRITTEN #{token}"), Shape::Decision, Fill::Committed),
        Message::Refused { token, .. } => (format!("REFUSED #{token}"), Shape::Decision, NO),
    }
}

fn response_label_and_style(notification: Notification) -> (String, Shape, Fill) {
    match notification {
        Notification::Queued { place } => (format!("QUEUED {place}"), Shape::Decision, YES),
        Notification::Granted { token, .. } => (format!("GRANT #{token}"), Shape::Decision, Fill::Committed),
        Notification::Renewed { token } => (format!("RENEWED #{token}"), Shape::Routine, YES),
        Notification::Lost { token } => (format!("LOST #{token}"), Shape::Decision, NO),
        Notification::Released { token } => (format!("RELEASED #{token}"), Shape::Decision, YES),
        Notification::NotHolder { token } => (format!("NOT HOLDER #{token}"), Shape::Decision, NO),
        Notification::TimedOut => ("TIMED OUT".to_owned(), Shape::Decision, NO),
        Notification::Cancelled => ("CANCELLED".to_owned(), Shape::Decision, YES),
        Notification::Free => ("FREE".to_owned(), Shape::Decision, YES),
    }
}

fn rows(body: &Message) -> Vec<Row> {
    match body {
        Message::Order(command) => command_rows(command),
        Message::Deliver { number, redelivered, order: command } => {
            let mut rows = vec![
                Row::new("delivery tag", *number),
                Row::new("redelivered", if *redelivered { "yes" } else { "no" }),
            ];
            rows.extend(command_rows(command));
            rows
        }
        Message::ConsumerAck { number } => vec![Row::new("delivery tag", *number)],
        Message::PublishAck { request, .. } => vec![Row::new("request", Text::data(request))],
        Message::News { request, resource, .. } => {
            vec![Row::new("request", Text::data(request)), Row::new("resource", Text::verbatim(resource))]
        }
        Message::Write { token, value, .. } => {
            vec![Row::new("token", *token), Row::new("value", Text::verbatim(value))]
        }
        Message::Written { token, .. } => vec![Row::new("token", *token)],
        Message::Refused { token, highest, .. } => vec![Row::new("token", *token), Row::new("highest token", *highest)],
        Message::Consume { .. } | Message::Heartbeat => Vec::new(),
    }
}

fn command_rows(command: &LockCommand) -> Vec<Row> {
    let mut rows = vec![Row::new("request", Text::data(command.request()))];
    if let LockCommand::Acquire { resource, wait, lease, .. } = command {
        rows.push(Row::new("resource", Text::verbatim(resource)));
        rows.push(Row::new("wait timeout", wait.map_or(text!("none"), |wait| Text::data(sim::Span(wait)))));
        rows.push(Row::new("lease", Text::data(sim::Span(*lease))));
    }
    rows.extend(command.token().map(|token| Row::new("token", token)));
    rows
}

pub fn legend() -> Vec<LegendLine> {
    vec![
        LegendLine::new(Shape::Proposal, Fill::Request, "lock request or write"),
        LegendLine::new(Shape::Decision, Fill::Committed, "grant or write ack"),
        LegendLine::new(Shape::Decision, YES, "response"),
        LegendLine::new(Shape::Decision, NO, "rejection"),
        LegendLine::new(Shape::Routine, Fill::Request, "background traffic"),
    ]
}
