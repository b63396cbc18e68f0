//! The board: keys, leases, watches, locks and endpoint status, in `etcdctl`'s terms.

use describe::board::{Cell, Section, Status, TableRow};
use describe::lock_section;
use raft::describe::{log_section, term};
use sim::{NodeId, Span, World};
use text::{Text, text};

use super::{clients, locks, newest_member};
use crate::client::lock::LOCK_VALUE;
use crate::client::watch::Watch;
use crate::server::Server;
use crate::store::{AlarmKind, KeyValue, Keys, RangeEnd, Store};
use crate::{Etcd, Node};

const MAX_ROWS: usize = 8;

pub fn board(world: &World<Etcd>) -> Vec<Section> {
    let newest = newest_member(world);
    let beliefs = clients(world)
        .flat_map(|(id, client)| locks::beliefs(world, id, client).into_iter().map(move |belief| (id, belief)));
    let mut sections = services::describe::board(world);
    sections.push(keys(world, newest));
    sections.extend(lock_section(&locks::queues(world), &beliefs.collect::<Vec<_>>()));
    sections.extend([leases(world, newest), watches(world), endpoint_status(world), log_section(world)]);
    sections
}

/// The rows that fit of a table with `total` rows. The others are counted, and never built.
fn first_rows(rows: impl Iterator<Item = TableRow>, total: u64) -> Vec<TableRow> {
    if total <= MAX_ROWS as u64 {
        return rows.collect();
    }
    let count = total + 1 - MAX_ROWS as u64;
    let rest = TableRow::new([Cell::text(text!("{count} more"))]).dimmed_if(true);
    rows.take(MAX_ROWS - 1).chain([rest]).collect()
}

/// An ID that a client has chosen can be too large for a number cell.
fn lease_cell(lease: u64) -> Cell {
    if lease <= u64::from(u32::MAX) { Cell::number(lease) } else { Cell::code(lease) }
}

/// The most recently modified keys, newest first.
fn latest_pairs(store: &Store) -> Vec<KeyValue> {
    let mut latest: Vec<KeyValue> = Vec::new();
    for pair in store.key_values() {
        latest.insert(latest.partition_point(|other| other.mod_revision >= pair.mod_revision), pair);
        latest.truncate(MAX_ROWS);
    }
    latest
}

fn keys(world: &World<Etcd>, server: Option<&Server>) -> Section {
    let row = |pair: KeyValue| {
        // Real etcd's lock keys have no value.
        let is_blank = pair.value.is_empty()
            || *pair.value == *LOCK_VALUE.as_bytes() && locks::parse_lock_key(world, &pair).is_some();
        let value = if is_blank { Cell::Empty } else { Cell::code(pair.value.brief()) };
        let (created, modified) = (Cell::number(pair.create_revision), Cell::number(pair.mod_revision));
        TableRow::new([
            Cell::code(pair.key.brief()),
            value,
            created,
            modified,
            pair.lease.map_or(Cell::Empty, lease_cell),
        ])
    };
    // A real application has far more keys than rows, and its writes should be seen.
    let shows_latest = |store: &Store| world.config().external_clients > 0 && store.key_count() > MAX_ROWS as u64;
    let rows = match server.map(|server| &server.raft.machine) {
        Some(store) if shows_latest(store) => first_rows(latest_pairs(store).into_iter().map(row), store.key_count()),
        Some(store) => first_rows(store.key_values().map(row), store.key_count()),
        None => Vec::new(),
    };
    let section = Section::table("Keys", &["key", "value", "create rev", "mod rev", "lease"], rows);
    let Some(server) = server else { return section.or_else("no member is running") };
    let store = &server.raft.machine;
    let member = Text::data(world.roster().name(server.raft.me));
    let mut note = vec![text!("revision {revision} at {member}", revision = store.revision)];
    if store.compacted > 0 {
        note.push(text!("compacted at {revision}", revision = store.compacted));
    }
    if shows_latest(store) {
        note.push(text!("newest first"));
    }
    section.with_note(Text::clauses(note)).or_else("no keys")
}

fn leases(world: &World<Etcd>, server: Option<&Server>) -> Section {
    let rows = server.map_or_else(Vec::new, |server| {
        let store = &server.raft.machine;
        let row = |(&lease, &ttl): (&u64, &u64)| {
            TableRow::new([
                Cell::code(lease),
                locks::lease_owner(world, lease).map_or(Cell::Empty, Cell::node),
                Cell::number(store.lease_keys(lease).len()),
                Cell::code(Span::seconds(ttl)),
                locks::lease_gauge(world, server, lease).as_ref().map_or(Cell::Empty, Cell::countdown),
            ])
        };
        first_rows(store.leases.iter().map(row), store.leases.len() as u64)
    });
    Section::table("Leases", &["lease", "client", "keys", "TTL", "expires in"], rows).or_else("no leases")
}

fn watches(world: &World<Etcd>) -> Section {
    let row = |id: NodeId, watch: &Watch| {
        TableRow::new([
            Cell::node(id),
            Cell::code(&watch.keys),
            watch.member().map_or_else(|| Cell::status(Status::Pending, "connecting"), Cell::node),
            watch.next_revision.checked_sub(1).map_or(Cell::Empty, Cell::number),
        ])
    };
    let mut rows: Vec<TableRow> =
        clients(world).flat_map(|(id, client)| client.watches.iter().map(move |watch| row(id, watch))).collect();
    // Only the members know the watches of external clients.
    for member in world.config().raft.server_ids() {
        let Some(Node::Server(server)) = world.node(member) else { continue };
        for stream in server.streams.iter().filter(|stream| world.config().is_relay(stream.client)) {
            rows.extend(stream.watchers.iter().map(|watcher| {
                let seen = Cell::number(watcher.next_revision.saturating_sub(1));
                let keys = match &watcher.keys {
                    Keys { key, end: RangeEnd::Prefix } => format!("{key:#}*"),
                    keys => format!("{keys:#}"),
                };
                TableRow::new([Cell::node(stream.client), Cell::code(keys), Cell::node(member), seen])
            }));
        }
    }
    Section::table("Watches", &["client", "key", "member", "seen up to rev"], rows)
        .truncated(MAX_ROWS)
        .or_else("no watches")
}

/// The table of `etcdctl endpoint status`, with each member's revision.
fn endpoint_status(world: &World<Etcd>) -> Section {
    let row = |id: NodeId| {
        let Some(Node::Server(server)) = world.node(id) else {
            return TableRow::new([Cell::node(id), Cell::status(Status::Critical, "unreachable")]).dimmed_if(true);
        };
        let raft = &server.raft;
        if !raft.members.all_members().contains(&id) {
            return TableRow::new([Cell::node(id), Cell::status(Status::Absent, "not a member")]).dimmed_if(true);
        }
        let (committed, applied) = (Cell::number(raft.committed), Cell::number(raft.applied));
        TableRow::new([
            Cell::node(id),
            Cell::Epoch(term(raft.term)),
            committed,
            applied,
            Cell::number(raft.machine.revision),
        ])
    };
    let rows = world.config().raft.server_ids().map(row).collect();
    let alarms = newest_member(world).map_or(&[][..], |server| &server.raft.machine.alarms);
    let note = match alarms.iter().map(|alarm| alarm.kind).max() {
        Some(AlarmKind::NoSpace) => text!("NOSPACE alarm"),
        Some(AlarmKind::Corrupt) => text!("CORRUPT alarm"),
        None => Text::default(),
    };
    Section::table("Endpoint status", &["member", "term", "Raft index", "applied", "revision"], rows).with_note(note)
}
