//! One node: what stands at it and in the inspector.

use describe::{CellState, Gauge, LogCell, LogPointer, LogView, NodeView, RoleStyle, Row, Tally, Vote};
use sim::{NodeId, World};
use text::{Text, text};

use super::{epoch, is_primary, lag};
use crate::backup::Backup;
use crate::client::Client;
use crate::disk::{Promotion, Stable};
use crate::log::{Entry, Log};
use crate::node::{Duty, Node, Server};
use crate::primary::{Follower, Primary, Stage};
use crate::{Replication, Role, Timer};

/// Keys that the inspector lists.
const KEYS: usize = 6;
/// Of several writes that wait, the first tells.
const GAUGES: usize = 2;

pub fn view(world: &World<Replication>, id: NodeId) -> NodeView {
    let mut view = match world.node(id) {
        Some(Node::Server(server)) => server_view(world, server),
        Some(Node::Client(client)) => client_view(world, client),
        None if world.roster().get(id).role == Role::Server => disk_view(world, id),
        None => NodeView { label: text!("client"), role: "client".to_owned(), ..NodeView::default() },
    };
    view.gauges = gauges(world, id);
    view
}

fn gauges(world: &World<Replication>, id: NodeId) -> Vec<Gauge> {
    let label = |timer: &Timer| match timer {
        Timer::Heartbeat => Some("heartbeat"),
        Timer::Silence => Some("failure timeout"),
        Timer::Request => Some("request timeout"),
        Timer::Wait(_) => Some("semi-sync timeout"),
        Timer::Redial(_) | Timer::Retry => None,
    };
    world
        .host(id)
        .timers()
        .filter_map(|(timer, armed)| {
            Some(Gauge { label: label(timer)?.into(), ends_at: armed.fires_at, span: armed.span })
        })
        .take(GAUGES)
        .collect()
}

fn highest(world: &World<Replication>) -> u64 {
    world.ghost().newest().map_or(0, |reign| reign.promotion)
}

fn name(world: &World<Replication>, id: Option<NodeId>) -> Text {
    id.map_or(text!("(none)"), |id| Text::data(world.roster().name(id)))
}

fn epoch_and_primary(world: &World<Replication>, promotion: Promotion) -> Text {
    text!("{epoch}, primary {primary}", epoch = promotion.number, primary = name(world, promotion.primary))
}

fn server_view(world: &World<Replication>, server: &Server) -> NodeView {
    let number = server.promotion.number;
    let behind = number < highest(world);
    let (label, standing) = match &server.duty {
        Duty::Primary(_) if behind => (text!("primary, superseded"), RoleStyle::UnconfirmedLeader),
        Duty::Primary(primary) if primary.is_alone => (text!("primary, asynchronous"), RoleStyle::Leader),
        Duty::Primary(_) => (text!("primary"), RoleStyle::Leader),
        Duty::Backup(backup) => backup_words(world, server, backup),
    };
    let log = server.journal.log();
    NodeView {
        label,
        detail: lag::words(world, server),
        role: if is_primary(server) { "primary" } else { "backup" }.to_owned(),
        role_style: standing,
        epoch: Some(epoch(number)),
        has_stale_epoch: behind,
        last: Some(log.last().index.to_string()),
        committed: Some(server.committed.to_string()),
        log: Some(lane(world, server)),
        progress: lag::progress(world, server),
        rows: rows(world, server),
        tallies: tallies(server),
        ..NodeView::default()
    }
}

fn backup_words(world: &World<Replication>, server: &Server, backup: &Backup) -> (Text, RoleStyle) {
    if backup.was_promoted {
        return (text!("backup, being promoted"), RoleStyle::Follower);
    }
    let primary = name(world, server.promotion.primary.filter(|primary| *primary != server.me));
    match &backup.incoming {
        Some(incoming) => (text!("backup of {primary}, snapshot"), RoleStyle::Joining(incoming.percent())),
        None if backup.suspects => (text!("backup of {primary}, timed out"), RoleStyle::Follower),
        None => (text!("backup of {primary}"), RoleStyle::Follower),
    }
}

fn lane(world: &World<Replication>, server: &Server) -> LogView {
    let (log, durable) = (server.journal.log(), server.journal.durable());
    let mut lane = cells(log, |index| {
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
    let before = lane.offset;
    let mut point = |index: u64, label: Text| {
        if index > before {
            lane.pointers.push(LogPointer { cell: (index - before - 1) as u32, label });
        }
    };
    point(server.committed, text!("committed"));
    if let Duty::Primary(primary) = &server.duty {
        for (peer, follower) in &primary.followers {
            point(follower.held.min(log.last().index), Text::data(world.roster().name(*peer)));
        }
    }
    lane
}

fn cells(log: &Log, state: impl Fn(u64) -> CellState) -> LogView {
    let cell = |(index, entry): (u64, &Entry)| LogCell {
        label: index.to_string(),
        title: Text::verbatim(format!("{}:{index} {}", entry.promotion, entry.op)),
        epoch: Some(epoch(entry.promotion)),
        state: state(index),
    };
    LogView::tail(log.last().index, log.base(), log.base(), |before| log.iter_from(before + 1).map(cell).collect())
}

fn rows(world: &World<Replication>, server: &Server) -> Vec<Row> {
    let log = server.journal.log();
    let mut rows = vec![
        Row::new("epoch", epoch_and_primary(world, server.promotion)),
        Row::new("last entry", Text::data(log.last())),
        Row::new("flushed", server.journal.durable()),
        Row::new("committed", server.committed),
        Row::new("applied", server.applied),
    ];
    rows.extend(lag::goal(world, server).map(|goal| Row::new("primary's last index", goal)));
    if server.snapshot.index() > 0 {
        rows.push(Row::new("snapshot at", Text::data(server.snapshot.position())));
        rows.push(Row::new("first log index", log.base() + 1));
    }
    if let Duty::Primary(primary) = &server.duty {
        for (peer, follower) in &primary.followers {
            let stage = match &follower.stage {
                Stage::Away => text!("not connected"),
                Stage::Greeted => text!("handshaking"),
                Stage::Snapshot(transfer) => {
                    text!("snapshot, {sent} of {total} bytes", sent = transfer.confirmed, total = transfer.bytes.len())
                }
                Stage::Fed => {
                    let Follower { sent, written, held, applied, .. } = follower;
                    text!("sent {sent}, written {written}, flushed {held}, applied {applied}")
                }
            };
            rows.push(Row::new(Text::data(world.roster().name(*peer)), stage));
        }
    }
    rows.extend(server.machine.iter().take(KEYS).map(|(key, value)| Row::new(format!("{key} ="), Text::data(value))));
    if server.machine.len() > KEYS as u64 {
        rows.push(Row::new("more keys", server.machine.len() - KEYS as u64));
    }
    rows
}

fn tallies(server: &Server) -> Vec<Tally> {
    let Duty::Primary(primary) = &server.duty else { return Vec::new() };
    let index = primary.confirmed + 1;
    if primary.is_alone || index > server.journal.log().last().index {
        return Vec::new();
    }
    let needed = u32::from(server.config.needed()) + 1;
    vec![Tally { title: text!("write {index} needs {needed} replicas"), needed, votes: votes(server, primary, index) }]
}

/// On whose disks an entry is, as far as the primary knows.
fn votes(server: &Server, primary: &Primary, index: u64) -> Vec<(NodeId, Vote)> {
    let vote = |held: u64| if held >= index { Vote::Granted } else { Vote::Pending };
    let mut votes: Vec<_> = primary.followers.iter().map(|(peer, follower)| (*peer, vote(follower.held))).collect();
    votes.push((server.me, vote(server.journal.durable())));
    votes.sort_by_key(|(id, _)| *id);
    votes
}

/// What the disk of a server that is down would tell.
fn disk_view(world: &World<Replication>, id: NodeId) -> NodeView {
    let stable: &Stable = world.host(id).disk.stable();
    let promotion = stable.promotion;
    let (role, label) = if promotion.primary == Some(id) {
        ("primary", text!("last role: primary"))
    } else {
        ("backup", text!("last role: backup"))
    };
    NodeView {
        label,
        role: role.to_owned(),
        role_style: RoleStyle::Follower,
        epoch: Some(epoch(promotion.number)),
        has_stale_epoch: promotion.number < highest(world),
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
    if client.home != client.primary {
        rows.push(Row::new("reads from", name(world, Some(client.home))));
    }
    if world.config().sessions {
        rows.push(Row::new("session position", Text::data(client.session_position)));
    }
    if let Some(current) = &client.current {
        let (op, server) = (Text::verbatim(current.op.to_string()), world.roster().name(current.target));
        rows.push(Row::new("pending request", text!("{op}, sent to {server}")));
    }
    if !client.queue.is_empty() {
        rows.push(Row::new("queued requests", client.queue.len()));
    }
    NodeView { label: text!("client"), role: "client".to_owned(), rows, ..NodeView::default() }
}
