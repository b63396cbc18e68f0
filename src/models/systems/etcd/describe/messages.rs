//! A message's label, shape and inspector rows.

use describe::{Fill, MessageView, Row, Shape};
use raft::describe::messages as raft_messages;
use text::Text;

use crate::Message;
use crate::relay::{StreamRequest, StreamResponse};
use crate::store::{Change, Event};

/// The most characters of a label.
const MAX_LABEL_CHARS: usize = 80;
/// The most events that the inspector lists.
const MAX_EVENTS: usize = 4;

/// The label of a real client's request can be long, and is cut off.
pub fn message_view(body: &Message) -> MessageView {
    let mut view = full_view(body);
    if let Some((end, _)) = view.label.char_indices().nth(MAX_LABEL_CHARS) {
        view.label.replace_range(end.., "…");
    }
    view
}

fn full_view(body: &Message) -> MessageView {
    let yes = Fill::Reply { positive: true };
    let no = Fill::Reply { positive: false };
    let (label, shape, fill) = match body {
        Message::Raft(body) => return raft_messages::message_view(body),
        Message::Service(body) => return services::describe::message_view(body),
        Message::Watch { keys, .. } => (format!("Watch {keys}"), Shape::Proposal, Fill::Request),
        Message::RequireLeader { xid, call } => {
            return raft_messages::message_view(&raft::Message::ClientRequest { xid: *xid, call: call.clone() });
        }
        Message::RstStream { .. } => ("RstStream".to_owned(), Shape::Proposal, Fill::Request),
        Message::Settings => ("Settings".to_owned(), Shape::Routine, yes),
        Message::Ping => ("Ping".to_owned(), Shape::Routine, Fill::Request),
        Message::PingAck => ("PingAck".to_owned(), Shape::Routine, yes),
        Message::GoAway => ("GoAway".to_owned(), Shape::Decision, no),
        Message::Created { revision, .. } => (format!("Created {revision}"), Shape::Decision, yes),
        Message::StreamError { .. } => ("StreamError".to_owned(), Shape::Decision, no),
        Message::Promote { .. } => ("Promote".to_owned(), Shape::Proposal, Fill::Request),
        Message::PeerResp { error, .. } => {
            ("PeerResp".to_owned(), Shape::Decision, if error.is_some() { no } else { yes })
        }
        Message::Unwatch { .. } => ("Unwatch".to_owned(), Shape::Proposal, Fill::Request),
        Message::Events { revision, .. } => (format!("Events {revision}"), Shape::Decision, yes),
        Message::Cancelled { .. } => ("Cancelled".to_owned(), Shape::Decision, no),
        Message::KeepAlive { lease, .. } => (format!("KeepAlive {lease}"), Shape::Routine, Fill::Request),
        Message::Renew { lease, .. } => (format!("Renew {lease}"), Shape::Routine, Fill::Request),
        Message::KeepAliveResp { lease, ttl: 0 } | Message::Renewed { lease, ttl: 0, .. } => {
            (format!("Expired {lease}"), Shape::Decision, no)
        }
        Message::KeepAliveResp { lease, .. } => (format!("Renewed {lease}"), Shape::Routine, yes),
        Message::Renewed { lease, .. } => (format!("Renewed {lease}"), Shape::Routine, yes),
        Message::OpenStream { kind, .. } => (format!("OpenStream {kind}"), Shape::Proposal, Fill::Request),
        Message::StreamRequest { request, .. } => match request {
            StreamRequest::Watch(watch) => (format!("Watch {:#}", watch.keys), Shape::Proposal, Fill::Request),
            StreamRequest::Unwatch { .. } => ("Unwatch".to_owned(), Shape::Proposal, Fill::Request),
            StreamRequest::Progress => ("Progress".to_owned(), Shape::Routine, Fill::Request),
            StreamRequest::KeepAlive { lease } => (format!("KeepAlive {lease}"), Shape::Routine, Fill::Request),
        },
        Message::StreamResponse { header, response, .. } => match response {
            StreamResponse::Created { .. } => (format!("Created {}", header.revision), Shape::Decision, yes),
            StreamResponse::Events { .. } => (format!("Events {}", header.revision), Shape::Decision, yes),
            StreamResponse::Progress { .. } => (format!("Progress {}", header.revision), Shape::Routine, yes),
            StreamResponse::Canceled { .. } => ("Canceled".to_owned(), Shape::Decision, yes),
            StreamResponse::Compacted { revision, .. } => (format!("Compacted {revision}"), Shape::Decision, no),
            StreamResponse::KeepAlive { lease, ttl: 0 } => (format!("Expired {lease}"), Shape::Decision, no),
            StreamResponse::KeepAlive { lease, .. } => (format!("Renewed {lease}"), Shape::Routine, yes),
        },
        Message::TimeToLive { lease, .. } => (format!("TimeToLive {lease}"), Shape::Proposal, Fill::Request),
        Message::TimeToLiveResp { .. } => ("TimeToLiveResp".to_owned(), Shape::Decision, yes),
        Message::GetMembers => ("GetMembers".to_owned(), Shape::Proposal, Fill::Request),
        Message::Members { is_bootstrapped } => {
            ("Members".to_owned(), Shape::Decision, if *is_bootstrapped { no } else { yes })
        }
        Message::Write { token, .. } => (format!("Write #{token}"), Shape::Proposal, Fill::Request),
        Message::Written { refused: None, .. } => ("Written".to_owned(), Shape::Decision, yes),
        Message::Written { refused: Some(highest), .. } => (format!("Rejected, #{highest}"), Shape::Decision, no),
    };
    let rows = match body {
        Message::Events { changes, .. } => {
            changes.iter().take(MAX_EVENTS).map(|change| Row::new(change.revision, change_text(change))).collect()
        }
        Message::StreamResponse { response: StreamResponse::Events { events, .. }, .. } => {
            let row = |Event { kv, is_delete, .. }: &Event| {
                let value = (!is_delete).then(|| kv.value.clone());
                Row::new(
                    kv.mod_revision,
                    change_text(&Change { revision: kv.mod_revision, key: kv.key.clone(), value }),
                )
            };
            events.iter().take(MAX_EVENTS).map(row).collect()
        }
        Message::StreamError { error, .. } | Message::PeerResp { error: Some(error), .. } => {
            vec![Row::new("error", Text::verbatim(error))]
        }
        _ => Vec::new(),
    };
    MessageView { label, shape, fill, epoch: None, rows }
}

/// Formats a change as the command that makes it, such as `put x 1`.
fn change_text(change: &Change) -> Text {
    Text::verbatim(match &change.value {
        Some(value) => format!("put {:#} {value:#}", change.key),
        None => format!("del {:#}", change.key),
    })
}
