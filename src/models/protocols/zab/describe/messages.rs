//! Labels and styles of messages in flight.

use describe::{Epoch, Fill, LegendLine, LogCell, MessageView, Row, Shape};
use text::{Text, text};

use super::epoch;
use super::state::summary;
use crate::Call;
use crate::election::ServerState;
use crate::machine::Machine;
use crate::message::{Message, Reply};

const POSITIVE_REPLY: Fill = Fill::Reply { positive: true };
const NEGATIVE_REPLY: Fill = Fill::Reply { positive: false };

/// `first_server` is the roster index of the first server.
pub fn message_view<M: Machine>(body: &Message<M>, first_server: u16) -> MessageView {
    let (label, shape, fill) = label_and_style(body, first_server);
    let view = MessageView { label, shape, fill, epoch: message_epoch(body), rows: rows(body) };
    match plain_label(body) {
        Some(label) => view.with_short_label(label),
        None => view,
    }
}

/// Says what a message does, if its name in ZooKeeper does not.
fn plain_label<M: Machine>(body: &Message<M>) -> Option<String> {
    let label = match body {
        Message::FollowerInfo { .. } | Message::ObserverInfo { .. } => "join",
        Message::LeaderInfo { .. } => "new epoch",
        Message::AckEpoch { .. } | Message::Ack { .. } => "ack",
        Message::Diff { .. } => "catch up",
        Message::Trunc { .. } => "truncate",
        Message::Snap { .. } | Message::Chunk { .. } => "snapshot",
        Message::NewLeader { .. } => "new leader",
        Message::UpToDate => "up to date",
        Message::Proposal(txn) => {
            return Some(format!("store {}", LogCell::summarize(&summary(txn))).trim_end().to_owned());
        }
        Message::Commit { .. }
        | Message::CommitAndActivate { .. }
        | Message::Inform(_)
        | Message::InformAndActivate { .. } => "commit",
        Message::Reply { reply: Reply::ServerBehind, .. } => "behind",
        Message::ClientRequest { call: Call::Op(op), .. } => return MessageView::operation_label(&M::summarize(op)),
        _ => return None,
    };
    Some(label.to_owned())
}

fn label_and_style<M: Machine>(body: &Message<M>, first_server: u16) -> (String, Shape, Fill) {
    match body {
        Message::Notification(notification) => {
            let fill = if notification.state == ServerState::Looking { Fill::Request } else { POSITIVE_REPLY };
            let label = notification
                .vote
                .map_or("LOOKING".to_owned(), |vote| format!("vote n{}", vote.leader.0 - first_server + 1));
            (label, Shape::Election, fill)
        }
        Message::FollowerInfo { accepted, .. } => (format!("FOLLOWERINFO e{accepted}"), Shape::Election, Fill::Request),
        Message::ObserverInfo { accepted, .. } => (format!("OBSERVERINFO e{accepted}"), Shape::Election, Fill::Request),
        Message::LeaderInfo { epoch } => (format!("LEADERINFO e{epoch}"), Shape::Election, Fill::Request),
        Message::AckEpoch { last, .. } => (format!("ACKEPOCH {last}"), Shape::Election, POSITIVE_REPLY),
        Message::Diff { last } => (format!("DIFF {last}"), Shape::Decision, Fill::Committed),
        Message::Trunc { to } => (format!("TRUNC {to}"), Shape::Decision, Fill::Committed),
        Message::Snap { position, .. } => (format!("SNAP {}", position.zxid), Shape::Bulk, Fill::Request),
        Message::Chunk { offset, bytes } => {
            (format!("CHUNK {}", *offset as usize + bytes.len()), Shape::Bulk, Fill::Request)
        }
        Message::NewLeader { epoch, .. } => (format!("NEWLEADER e{epoch}"), Shape::Proposal, Fill::Request),
        Message::UpToDate => ("UPTODATE".to_owned(), Shape::Decision, Fill::Committed),
        Message::Proposal(txn) => (format!("PROP {}", txn.zxid), Shape::Proposal, Fill::Request),
        Message::Ack { zxid } => (format!("ACK {zxid}"), Shape::Proposal, POSITIVE_REPLY),
        Message::Commit { zxid } => (format!("COMMIT {zxid}"), Shape::Decision, Fill::Committed),
        Message::CommitAndActivate { zxid, .. } => {
            (format!("COMMITANDACTIVATE {zxid}"), Shape::Decision, Fill::Committed)
        }
        Message::InformAndActivate { txn, .. } => {
            (format!("INFORMANDACTIVATE {}", txn.zxid), Shape::Decision, Fill::Committed)
        }
        Message::Inform(txn) => (format!("INFORM {}", txn.zxid), Shape::Decision, Fill::Committed),
        Message::Ping => ("PING".to_owned(), Shape::Routine, Fill::Request),
        Message::Request(request) => (request.write.to_string(), Shape::Proposal, Fill::Request),
        Message::Sync { .. } => ("SYNC".to_owned(), Shape::Proposal, Fill::Request),
        Message::ClientRequest { call, .. } => (call.to_string(), Shape::Proposal, Fill::Request),
        Message::Reply { reply, .. } => match reply {
            Reply::Done { response, .. } => (response.to_string(), Shape::Decision, Fill::Committed),
            Reply::Refused { error: reason, .. } => (reason.as_str().to_owned(), Shape::Decision, NEGATIVE_REPLY),
            Reply::NotServing => ("not serving".to_owned(), Shape::Decision, NEGATIVE_REPLY),
            Reply::ServerBehind => ("server behind".to_owned(), Shape::Decision, NEGATIVE_REPLY),
        },
    }
}

fn message_epoch<M: Machine>(body: &Message<M>) -> Option<Epoch> {
    match body {
        Message::Notification(notification) => notification.vote.map(|vote| epoch(vote.epoch)),
        Message::FollowerInfo { accepted, .. } | Message::ObserverInfo { accepted, .. } => Some(epoch(*accepted)),
        Message::LeaderInfo { epoch: number } | Message::NewLeader { epoch: number, .. } => Some(epoch(*number)),
        Message::Proposal(txn) | Message::Inform(txn) | Message::InformAndActivate { txn, .. } => {
            Some(epoch(txn.zxid.epoch))
        }
        Message::Ack { zxid } | Message::Commit { zxid } | Message::CommitAndActivate { zxid, .. } => {
            Some(epoch(zxid.epoch))
        }
        _ => None,
    }
}

fn rows<M: Machine>(body: &Message<M>) -> Vec<Row> {
    match body {
        Message::Notification(notification) => {
            let mut rows = vec![Row::new("round", notification.round)];
            if let Some(vote) = notification.vote {
                rows.push(Row::new("candidate's last zxid", vote.zxid));
                rows.push(Row::new("candidate's epoch", vote.epoch));
            }
            rows
        }
        Message::AckEpoch { current, last } => vec![
            Row::new("last zxid", *last),
            Row::new(
                "counts toward the quorum",
                current.map_or_else(|| text!("no, epoch already accepted"), |epoch| text!("yes, currentEpoch {epoch}")),
            ),
        ],
        Message::Snap { bytes, checksum, .. } => {
            vec![Row::new("bytes", *bytes), Row::new("checksum", Text::verbatim(format!("{checksum:016x}")))]
        }
        Message::Proposal(txn) | Message::Inform(txn) | Message::InformAndActivate { txn, .. } => {
            vec![Row::new("transaction", Text::verbatim(&txn.command))]
        }
        Message::ClientRequest { last_zxid_seen, .. } => vec![Row::new("last zxid seen", *last_zxid_seen)],
        Message::Reply { reply: Reply::Done { at, .. }, .. } => vec![Row::new("as of zxid", *at)],
        _ => Vec::new(),
    }
}

pub fn legend() -> Vec<LegendLine> {
    vec![
        LegendLine::new(Shape::Election, Fill::Request, "vote or epoch handshake"),
        LegendLine::new(Shape::Election, POSITIVE_REPLY, "vote reply or ACKEPOCH"),
        LegendLine::new(Shape::Proposal, Fill::Request, "request or proposal"),
        LegendLine::new(Shape::Proposal, POSITIVE_REPLY, "ACK"),
        LegendLine::new(Shape::Decision, Fill::Committed, "commit, sync or reply"),
        LegendLine::new(Shape::Decision, NEGATIVE_REPLY, "negative response"),
        LegendLine::new(Shape::Bulk, Fill::Request, "snapshot"),
        LegendLine::new(Shape::Routine, Fill::Request, "ping"),
    ]
}

/// The legend of a product that embeds Zab, and has responses and periodic messages of its own.
pub fn product_legend() -> Vec<LegendLine> {
    let mut lines = legend();
    lines.retain(|line| line.shape != Shape::Routine);
    lines.push(LegendLine::new(Shape::Decision, POSITIVE_REPLY, "response or event"));
    lines.push(LegendLine::new(Shape::Routine, Fill::Request, "background traffic"));
    lines
}
