//! Node views for the stage and the inspector.

use describe::{
    CellState, Datum, Gauge, LogCell, LogPointer, LogView, NodeView, RECENT_ENTRIES, Replica, RoleStyle, Row, Tally,
    Vote,
};
use machines::Machine;
use machines::key_value::KeyValue;
use sim::{NodeId, World};
use text::{Text, text};

use super::{epoch, is_primary, lag};
use crate::backup::Backup;
use crate::client::Client;
use crate::disk::{Promotion, Stable};
use crate::log::{Entry, Log};
use crate::node::{Node, Server, ServerRole};
use crate::primary::{FollowerProgress, PeerState, Primary};
use crate::{Replication, Role, Timer};

const MAX_KEYS_SHOWN: usize = 6;
/// Several writes may have a semi-sync timer; the first one is enough to show.
const MAX_GAUGES: usize = 2;

pub fn view(world: &World<Replication>, id: NodeId) -> NodeView {
    let mut view = match world.node(id) {
        Some(Node::Server(server)) => server_view(world, server),
        Some(Node::Client(client)) => client_view(world, client),
        None if world.roster().get(id).role == Role::Server => disk_view(world, id),
        None => NodeView::of_role("client"),
    };
    view.gauges = gauges(world, id);
    view
}

fn gauges(world: &World<Replication>, id: NodeId) -> Vec<Gauge> {
    let label = |timer: &Timer| match timer {
        Timer::Failure => Some("failure timeout"),
        Timer::Request => Some("request timeout"),
        Timer::SemiSync(_) => Some("semi-sync timeout"),
        Timer::Heartbeat | Timer::Reconnect(_) | Timer::Retry => None,
    };
    world
        .host(id)
        .timers()
        .filter_map(|(timer, pending)| {
            Some(Gauge { label: label(timer)?.into(), ends_at: pending.fires_at, span: pending.span })
        })
        .take(MAX_GAUGES)
        .collect()
}

fn highest_epoch(world: &World<Replication>) -> u64 {
    world.ghost().newest_epoch().map_or(0, |record| record.promotion)
}

fn name(world: &World<Replication>, id: Option<NodeId>) -> Text {
    id.map_or(text!("(none)"), |id| Text::data(world.roster().name(id)))
}

fn epoch_and_primary(world: &World<Replication>, promotion: Promotion) -> Text {
    text!("{epoch}, primary {primary}", epoch = promotion.number, primary = name(world, promotion.primary))
}

fn server_view(world: &World<Replication>, server: &Server) -> NodeView {
    let number = server.promotion.number;
    let has_stale_epoch = number < highest_epoch(world);
    let (label, role_style) = match &server.role {
        ServerRole::Primary(_) if has_stale_epoch => (text!("primary, superseded"), RoleStyle::UnconfirmedLeader),
        ServerRole::Primary(primary) if primary.is_async_fallback => {
            (text!("primary, asynchronous"), RoleStyle::Leader)
        }
        ServerRole::Primary(_) => (text!("primary"), RoleStyle::Leader),
        ServerRole::Backup(backup) => backup_label(world, server, backup),
    };
    let log = server.journal.log();
    let short_label = match role_style {
        RoleStyle::Leader => text!("primary"),
        RoleStyle::UnconfirmedLeader => text!("stale primary"),
        _ => text!("backup"),
    };
    NodeView {
        label: short_label,
        hidden_label: label,
        detail: lag::lag_text(world, server),
        role: if is_primary(server) { "primary" } else { "backup" }.to_owned(),
        role_style,
        epoch: Some(epoch(number)),
        has_stale_epoch,
        last: Some(log.last().index.to_string()),
        committed: Some(server.committed.to_string()),
        log: Some(log_view(world, server).with_truncation(world, server.me, server.truncation.0.as_deref())),
        progress: lag::progress(world, server),
        rows: rows(world, server),
        tallies: tallies(server),
        ..NodeView::default()
    }
}

fn backup_label(world: &World<Replication>, server: &Server, backup: &Backup) -> (Text, RoleStyle) {
    if backup.was_promoted {
        return (text!("backup, being promoted"), RoleStyle::Follower);
    }
    let primary = name(world, server.promotion.primary.filter(|primary| *primary != server.me));
    match &backup.incoming {
        Some(incoming) => (text!("backup of {primary}, snapshot"), RoleStyle::Joining(incoming.percent())),
        None if backup.suspects_primary => (text!("backup of {primary}, timed out"), RoleStyle::Follower),
        None => (text!("backup of {primary}"), RoleStyle::Follower),
    }
}

pub fn log_view(world: &World<Replication>, server: &Server) -> LogView {
    let (log, durable) = (server.journal.log(), server.journal.durable_index());
    let mut view = cells(log, |index| {
        if index <= server.applied {
            CellState::Applied
        } else if index <= server.committed {
            CellState::Committed
        } else if index <= durable {
            CellState::Durable
        } else {
            CellState::Volatile
        }
    });
    let before = view.offset;
    let mut add_pointer = |index: u64, label: Text| {
        if index > before {
            view.pointers.push(LogPointer { cell: (index - before - 1) as u32, label });
        }
    };
    add_pointer(server.committed, text!("committed"));
    if let ServerRole::Primary(primary) = &server.role {
        for (peer, peer_state) in &primary.backups {
            add_pointer(peer_state.flushed.min(log.last().index), Text::data(world.roster().name(*peer)));
        }
    }
    view
}

pub fn cells(log: &Log, state: impl Fn(u64) -> CellState) -> LogView {
    let cell = |(index, entry): (u64, &Entry)| LogCell {
        summary: LogCell::summarize(&KeyValue::summarize(&entry.op)),
        label: index.to_string(),
        title: Text::verbatim(format!("{}:{index} {}", entry.promotion, entry.op)),
        command: Some(entry.op.to_string()),
        epoch: Some(epoch(entry.promotion)),
        state: state(index),
    };
    LogView::tail(log.last().index, log.compacted_index(), log.compacted_index(), |before| {
        log.iter_from(before + 1).map(cell).collect()
    })
}

fn rows(world: &World<Replication>, server: &Server) -> Vec<Row> {
    let log = server.journal.log();
    let mut rows = vec![
        Row::new("epoch", epoch_and_primary(world, server.promotion)),
        Row::new("last entry", Text::data(log.last())),
        Row::new("flushed", server.journal.durable_index()),
        Row::new("committed", server.committed),
        Row::new("applied", server.applied),
    ];
    rows.extend(lag::primary_last_index(world, server).map(|last_index| Row::new("primary's last index", last_index)));
    if matches!(&server.role, ServerRole::Backup(backup) if backup.suspects_primary) {
        rows.push(Row::new("suspects", name(world, server.promotion.primary)));
    }
    if server.snapshot.index() > 0 {
        rows.push(Row::new("snapshot at", Text::data(server.snapshot.position())));
        rows.push(Row::new("first log index", log.compacted_index() + 1));
    }
    if let ServerRole::Primary(primary) = &server.role {
        for (peer, peer_state) in &primary.backups {
            let state = match &peer_state.state {
                FollowerProgress::Disconnected => text!("not connected"),
                FollowerProgress::Handshaking => text!("handshaking"),
                FollowerProgress::Snapshot(transfer) => {
                    text!(
                        "snapshot, {sent} of {total} bytes",
                        sent = transfer.acked_bytes,
                        total = transfer.bytes.len()
                    )
                }
                FollowerProgress::Replicating => {
                    let PeerState { sent, written, flushed, applied, .. } = peer_state;
                    text!("sent {sent}, written {written}, flushed {flushed}, applied {applied}")
                }
            };
            rows.push(Row::new(Text::data(world.roster().name(*peer)), state));
        }
    }
    rows.extend(
        server.machine.iter().take(MAX_KEYS_SHOWN).map(|(key, value)| Row::new(format!("{key} ="), Text::data(value))),
    );
    if server.machine.len() > MAX_KEYS_SHOWN as u64 {
        rows.push(Row::new("more keys", server.machine.len() - MAX_KEYS_SHOWN as u64));
    }
    rows
}

fn tallies(server: &Server) -> Vec<Tally> {
    let ServerRole::Primary(primary) = &server.role else { return Vec::new() };
    let index = primary.confirmed + 1;
    if primary.is_async_fallback || index > server.journal.log().last().index {
        return Vec::new();
    }
    let needed = u32::from(server.config.required_acks()) + 1;
    vec![Tally { title: text!("write {index} needs {needed} replicas"), needed, votes: votes(server, primary, index) }]
}

/// Returns, for each server, whether the primary knows that it has flushed the entry at `index`.
fn votes(server: &Server, primary: &Primary, index: u64) -> Vec<(NodeId, Vote)> {
    let vote = |flushed: u64| if flushed >= index { Vote::Granted } else { Vote::Pending };
    let mut votes: Vec<_> =
        primary.backups.iter().map(|(peer, peer_state)| (*peer, vote(peer_state.flushed))).collect();
    votes.push((server.me, vote(server.journal.durable_index())));
    votes.sort_by_key(|(id, _)| *id);
    votes
}

/// Returns the view of a crashed server, from its disk.
fn disk_view(world: &World<Replication>, id: NodeId) -> NodeView {
    let stable: &Stable = world.host(id).disk.stable();
    let promotion = stable.promotion;
    let (role, label) = if promotion.primary == Some(id) {
        ("primary", text!("last role: primary"))
    } else {
        ("backup", text!("last role: backup"))
    };
    NodeView {
        label: role.into(),
        hidden_label: label,
        role: role.to_owned(),
        role_style: RoleStyle::Follower,
        epoch: Some(epoch(promotion.number)),
        has_stale_epoch: promotion.number < highest_epoch(world),
        last: Some(stable.log.last().index.to_string()),
        log: Some(cells(&stable.log, |_| CellState::Durable)),
        rows: vec![
            Row::new("epoch on disk", epoch_and_primary(world, promotion)),
            Row::new("last entry on disk", Text::data(stable.log.last())),
            Row::new("snapshot on disk", Text::data(stable.snapshot.position())),
        ],
        ..NodeView::default()
    }
}

fn client_view(world: &World<Replication>, client: &Client) -> NodeView {
    let mut rows = vec![Row::new("presumed primary", name(world, Some(client.primary)))];
    if client.read_server != client.primary {
        rows.push(Row::new("reads from", name(world, Some(client.read_server))));
    }
    if world.config().sessions {
        rows.push(Row::new("session position", Text::data(client.session_position)));
    }
    if let Some(current) = &client.pending {
        let (op, server) = (Text::verbatim(current.op.to_string()), world.roster().name(current.target));
        rows.push(Row::new("pending request", text!("{op}, sent to {server}")));
    }
    if !client.queue.is_empty() {
        rows.push(Row::new("queued requests", client.queue.len()));
    }
    NodeView { rows, endpoint: Some(client.primary), ..NodeView::of_role("client") }
}

pub fn replica_data(world: &World<Replication>) -> Vec<(NodeId, Vec<Datum>)> {
    let running = world.roster().ids().filter_map(|id| super::server(world, id));
    let replicas = running.map(|server| {
        let log = server.journal.log();
        let first = log.last().index.saturating_sub(RECENT_ENTRIES).max(log.compacted_index() + 1);
        Replica::new::<KeyValue>(server.me, &server.machine, log.iter_from(first).map(|(_, entry)| &entry.op))
    });
    describe::replica_data(&replicas.collect::<Vec<_>>())
}
