//! The board: each server's log and data, and the primary's view of its backups, as in `pg_stat_replication`.

use describe::CellState;
use describe::board::{Cell, ReplicaLog, Section, SectionBody, Status, TableRow};
use machines::key_value::{Response, Word};
use sim::{NodeId, World};
use text::{Text, text};

use super::nodes::{cells, log_view};
use super::{is_primary, server};
use crate::node::{Server, ServerRole};
use crate::primary::{FollowerProgress, PeerState};
use crate::properties::servers;
use crate::{Mode, Replication};

const MAX_KEY_COLUMNS: usize = 4;

pub fn sections(world: &World<Replication>) -> Vec<Section> {
    let newest = world.ghost().newest_epoch().and_then(|epoch| server(world, epoch.primary));
    let primary = newest.filter(|server| is_primary(server));
    vec![logs(world, primary), data(world, primary), backups(world, primary)]
}

fn logs(world: &World<Replication>, primary: Option<&Server>) -> Section {
    let log = |node| {
        let position = |label: &'static str, index: u64| (Text::from(label), index.to_string());
        match server(world, node) {
            Some(server) => {
                let flushed = position("flushed", server.journal.durable_index());
                ReplicaLog {
                    node,
                    log: log_view(world, server),
                    positions: vec![flushed, position("applied", server.applied)],
                }
            }
            None => {
                let log = &world.host(node).disk.stable().log;
                let positions = vec![position("flushed", log.last().index)];
                ReplicaLog { node, log: cells(log, |_| CellState::Durable), positions }
            }
        }
    };
    let has_fallen_back =
        primary.is_some_and(|server| matches!(&server.role, ServerRole::Primary(primary) if primary.is_async_fallback));
    let mode = match world.config().mode {
        _ if has_fallen_back => "fell back to asynchronous",
        Mode::Asynchronous => "asynchronous",
        Mode::SemiSynchronous => "semi-synchronous",
        Mode::Synchronous => "synchronous",
    };
    Section::logs("Replication log", servers(world).map(log).collect()).with_note(mode)
}

/// Lists the applied values with one column per key, and flags those that differ from the primary's.
fn data(world: &World<Replication>, primary: Option<&Server>) -> Section {
    let mut keys: Vec<&Word> = Vec::new();
    for (key, _) in servers(world).filter_map(|id| server(world, id)).flat_map(|server| server.machine.iter()) {
        if let Err(index) = keys.binary_search(&key) {
            keys.insert(index, key);
        }
    }
    let note = match keys.len() {
        total if total > MAX_KEY_COLUMNS => text!("{shown} of {total} keys", shown = MAX_KEY_COLUMNS),
        _ => Text::default(),
    };
    keys.truncate(MAX_KEY_COLUMNS);
    let row = |id: NodeId| {
        let Some(server) = server(world, id) else { return TableRow::new([Cell::node(id)]).dimmed_if(true) };
        let value = |key: &&Word| {
            let read = server.machine.read(key);
            let shown = if let Response::Value(value) = &read { value } else { "–" };
            if primary.is_some_and(|primary| primary.machine.read(key) != read) {
                Cell::status(Status::Warning, Text::verbatim(shown))
            } else {
                Cell::code(shown)
            }
        };
        TableRow::new([Cell::node(id)].into_iter().chain(keys.iter().map(value)).collect::<Vec<_>>())
    };
    let rows = if keys.is_empty() { Vec::new() } else { servers(world).map(row).collect() };
    let columns = [text!("server")].into_iter().chain(keys.iter().map(Text::verbatim)).collect();
    Section { title: text!("Data"), note, body: SectionBody::Table { columns, rows, placeholder: text!("no keys") } }
}

fn backups(world: &World<Replication>, primary: Option<&Server>) -> Section {
    let (rows, note) = match primary {
        Some(Server { me, role: ServerRole::Primary(primary), .. }) => (
            primary.backups.iter().map(|(id, backup)| backup_row(*id, backup)).collect(),
            text!("as seen by {node}", node = world.roster().name(*me)),
        ),
        _ => (Vec::new(), Text::default()),
    };
    Section::table("Backups", &["backup", "state", "sent", "flushed", "applied"], rows)
        .with_note(note)
        .or_else("no primary")
}

fn backup_row(id: NodeId, backup: &PeerState) -> TableRow {
    let (status, state) = match &backup.state {
        FollowerProgress::Disconnected => (Status::Critical, "not connected"),
        FollowerProgress::Handshaking => (Status::Pending, "handshaking"),
        FollowerProgress::Snapshot(_) => (Status::Pending, "snapshot"),
        FollowerProgress::Replicating if backup.catch_up_index.is_some() => (Status::Pending, "catching up"),
        FollowerProgress::Replicating => (Status::Ok, "streaming"),
    };
    let mut cells = vec![Cell::node(id), Cell::status(status, state)];
    match &backup.state {
        FollowerProgress::Replicating => cells.extend([backup.sent, backup.flushed, backup.applied].map(Cell::number)),
        FollowerProgress::Snapshot(snapshot) => {
            cells.push(Cell::code(format!("{}/{} B", snapshot.acked_bytes, snapshot.bytes.len())));
        }
        FollowerProgress::Disconnected | FollowerProgress::Handshaking => {}
    }
    TableRow::new(cells)
}
