//! Views of Distro, for any system that embeds it.

use describe::{Fill, LegendLine, MessageView, Row, Shape};
use sim::{NodeId, World};
use text::{Text, text};

use super::{ClientData, DistroSystem, Message, Replica};

pub const CHINESE: &str = include_str!("chinese.txt");
pub const LEGACY_SPELLINGS: &str = include_str!("released.txt");

pub const GLOSSARY: [(&str, &str); 4] = [
    (
        "Distro",
        "Nacos's AP protocol for ephemeral data: one server is responsible for each client and replicates it asynchronously to all others",
    ),
    (
        "responsible server",
        "The server that a client is connected to, or that is chosen by a hash of the client's address",
    ),
    ("revision", "The version of a client's data; by default servers verify it every 5 s"),
    ("snapshot", "A full copy of a server's clients, loaded by a server that has just started"),
];

pub fn message_view<D: ClientData>(message: &Message<D>) -> MessageView {
    let reply = |positive| Fill::Reply { positive };
    let (label, shape, fill) = match message {
        Message::Change { copy, .. } => (format!("Change {}", copy.revision % 1_000), Shape::Proposal, Fill::Committed),
        Message::Delete { .. } => ("Delete".to_owned(), Shape::Proposal, Fill::Committed),
        Message::Ack { .. } => ("Ack".to_owned(), Shape::Routine, reply(true)),
        Message::Verify { revisions } => (format!("Verify {}", revisions.len()), Shape::Routine, Fill::Request),
        Message::Verified { mismatched } if mismatched.is_empty() => {
            ("Verified".to_owned(), Shape::Routine, reply(true))
        }
        Message::Verified { mismatched } => (format!("Mismatch {}", mismatched.len()), Shape::Decision, reply(false)),
        Message::SnapshotRequest => ("SnapshotRequest".to_owned(), Shape::Proposal, Fill::Request),
        Message::Snapshot { copies } => (format!("Snapshot {}", copies.len()), Shape::Bulk, Fill::Committed),
        Message::Report => ("Report".to_owned(), Shape::Routine, Fill::Request),
        Message::ReportAck => ("ReportAck".to_owned(), Shape::Routine, reply(true)),
    };
    MessageView { label, shape, fill, epoch: None, rows: Vec::new() }
}

pub fn legend() -> LegendLine {
    LegendLine { shape: Shape::Proposal, fill: Fill::Committed, label: text!("Distro sync") }
}

/// The number of clients for which a server is responsible, and its view of the members.
pub fn rows<P: DistroSystem>(world: &World<P>, server: &Replica<P::ClientData>) -> Vec<Row> {
    let name = |id: NodeId| world.roster().name(id);
    let own = server.clients.keys().filter(|id| server.is_responsible(**id)).count();
    let mut rows = vec![Row::new("responsible for", text!("{own} of {all} clients", all = server.clients.len()))];
    if !server.loading.is_done {
        rows.push(Row::new("snapshot", "not loaded"));
    }
    rows.extend(
        server
            .members
            .peers()
            .map(|other| Row::new(Text::data(name(other)), Text::verbatim(server.members.state(other).name()))),
    );
    rows
}
