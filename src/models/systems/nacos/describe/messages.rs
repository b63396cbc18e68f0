//! A message's label, shape and inspector rows.

use describe::{Fill, MessageView, Row, Shape};
use raft::describe::messages as raft_messages;
use text::Text;

use crate::message::{MESSAGES, Message, Reply, Request, Sql};

pub fn message_view(body: &Message) -> MessageView {
    let (yes, no) = (Fill::Reply { positive: true }, Fill::Reply { positive: false });
    let name = || MESSAGES[usize::from(body.kind())].to_owned();
    let (label, shape, fill) = match body {
        Message::Raft(_) if body.is_renewal() => (name(), Shape::Routine, Fill::Request),
        Message::Raft(raft_body) => match body.renewal_result() {
            Some(true) => (name(), Shape::Routine, yes),
            Some(false) => ("Rejected".to_owned(), Shape::Decision, no),
            None => return raft_messages::message_view(raft_body),
        },
        Message::Distro(body) => return distro::describe::message_view(body),
        Message::Service(body) => return services::describe::message_view(body),
        Message::Request { request, .. } => match request {
            Request::Register { service, .. } => (format!("Register {service}"), Shape::Proposal, Fill::Request),
            Request::Deregister { service, .. } => (format!("Deregister {service}"), Shape::Proposal, Fill::Request),
            Request::Subscribe { service } => (format!("Subscribe {service}"), Shape::Proposal, Fill::Request),
            Request::Query { service } => (format!("Query {service}"), Shape::Routine, Fill::Request),
            Request::Read { key } => (format!("Read {key}"), Shape::Proposal, Fill::Request),
            Request::Publish { key, .. } => (format!("Publish {key}"), Shape::Proposal, Fill::Request),
            Request::Listen { digests, .. } => (format!("Listen {}", digests.len()), Shape::Routine, Fill::Request),
        },
        Message::Response { reply: Reply::Failed(_), .. } | Message::BeatAck { error: Some(_), .. } => {
            ("Rejected".to_owned(), Shape::Decision, no)
        }
        Message::Response { reply: Reply::Instances(info), .. } => {
            (format!("Instances {}", info.selected().count()), Shape::Decision, yes)
        }
        Message::Response { reply: Reply::Modified(keys), .. } if keys.is_empty() => {
            ("Unchanged".to_owned(), Shape::Routine, yes)
        }
        Message::Response { reply: Reply::Modified(keys), .. } => {
            (format!("Modified {}", keys.join(" ")), Shape::Decision, yes)
        }
        Message::Response { .. } => ("OK".to_owned(), Shape::Decision, yes),
        Message::Push { info, .. } => (format!("Push {}", info.selected().count()), Shape::Decision, yes),
        Message::ServerCheck
        | Message::HealthCheck
        | Message::ClientDetection
        | Message::Beat(_)
        | Message::Probe { .. } => (name(), Shape::Routine, Fill::Request),
        Message::ProbeAck { is_open: false, .. } => (name(), Shape::Routine, no),
        Message::PushAck { .. }
        | Message::ServerCheckResponse
        | Message::HealthCheckResponse
        | Message::ClientDetectionResponse
        | Message::BeatAck { .. }
        | Message::ProbeAck { .. }
        | Message::DumpAck { .. } => (name(), Shape::Routine, yes),
        Message::ConfigChanged { key, .. } => (format!("ConfigChanged {key}"), Shape::Decision, yes),
        Message::Dump { key, .. } => (format!("Dump {key}"), Shape::Proposal, Fill::Request),
        Message::Sql { sql: Sql::Upsert { key, .. }, .. } => (format!("UPDATE {key}"), Shape::Proposal, Fill::Request),
        Message::Sql { .. } => ("SELECT".to_owned(), Shape::Proposal, Fill::Request),
        Message::SqlResult { .. } => (name(), Shape::Decision, yes),
        Message::LockNotification { .. } => (name(), Shape::Decision, yes),
    };
    let rows = match body {
        Message::Push { service, info, .. } => vec![Row::new(Text::verbatim(service), info.text())],
        _ => Vec::new(),
    };
    MessageView { label, shape, fill, epoch: None, rows }
}
