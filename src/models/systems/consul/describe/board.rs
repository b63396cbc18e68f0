//! The board: the catalog, the agents, the KV store, the sessions and the Raft logs.

use std::cmp::Reverse;

use describe::board::{Cell, Section, Status, TableRow};
use describe::lock_section;
use itertools::Itertools;
use raft::describe::log_section;
use sim::{NodeId, Span, World};
use text::{Text, text};

use super::{clients, health, locks, newest_server};
use crate::Consul;
use crate::server::Server;
use crate::store::{Request, Store};

const MAX_CATALOG_ROWS: usize = 10;
const MAX_ROWS: usize = 8;

pub fn board(world: &World<Consul>) -> Vec<Section> {
    let newest = newest_server(world);
    let mut sections = vec![catalog(world, newest)];
    sections.extend(services::describe::board(world));
    if let Some(server) = newest {
        let beliefs = clients(world)
            .flat_map(|(id, client)| locks::beliefs(world, id, client).into_iter().map(move |belief| (id, belief)));
        sections.extend(lock_section(&locks::queues_with_waiters(world), &beliefs.collect::<Vec<_>>()));
        sections.extend(key_values(&server.raft.machine));
        sections.extend(sessions(world, server));
        sections.push(agents(world, server));
    }
    sections.push(log_section(world).with_note(newest.map(index_note).unwrap_or_default()));
    sections
}

/// Relates the two kinds of index. In Consul they are the same (`FSM.Apply` passes `log.Index` to the store); here the
/// store counts its changes, and one entry can make several.
fn index_note(server: &Server) -> Text {
    text!("entry {entry} is store index {index}", entry = server.raft.applied, index = server.raft.machine.index)
}

/// A node of the catalog, which an operator can also register under a name that no agent has.
fn node_cell(world: &World<Consul>, name: &str) -> Cell {
    world.roster().find(name).map_or_else(|| Cell::code(name), Cell::node)
}

fn check_cell(is_passing: bool) -> Cell {
    if is_passing { Cell::status(Status::Ok, "passing") } else { Cell::status(Status::Critical, "critical") }
}

/// Each service with its instances, and the clients that watch it. In a long list, unhealthy instances come first.
fn catalog(world: &World<Consul>, server: Option<&Server>) -> Section {
    let table = |rows| Section::table("Catalog", &["service, node", "serfHealth", "service check", "watchers"], rows);
    let Some(server) = server else { return table(Vec::new()).or_else("no server is running") };
    let store = &server.raft.machine;
    let mut rows = Vec::new();
    for (service, mut instances) in health::instances_by_service(&store.catalog) {
        let is_long = instances.len() >= MAX_CATALOG_ROWS;
        instances.sort_by_key(|instance| (is_long && instance.is_passing(), world.roster().find(instance.node)));
        let is_watched =
            |request: &Request| matches!(request, Request::Instances { service: watched, .. } if watched == service);
        let watchers =
            clients(world).filter(|(_, client)| client.watches.iter().any(|watch| is_watched(&watch.request)));
        rows.push(TableRow::new([
            Cell::code(service),
            Cell::Empty,
            Cell::Empty,
            Cell::nodes(watchers.map(|(id, _)| id)),
        ]));
        rows.extend(instances.iter().map(|instance| {
            let cells = [
                node_cell(world, instance.node),
                check_cell(instance.is_node_alive),
                check_cell(instance.is_check_passing),
                Cell::Empty,
            ];
            TableRow::new(cells).indented(1)
        }));
    }
    let note = text!(
        "store index {index} at {server}",
        index = store.index,
        server = Text::data(world.roster().name(server.raft.me))
    );
    table(rows).truncated(MAX_CATALOG_ROWS).with_note(note).or_else("no services")
}

/// `consul members` at one server, with each node's `serfHealth` and its history. If they do not all fit, unhealthy
/// agents come first, then those that have refuted the most suspicions.
fn agents(world: &World<Consul>, server: &Server) -> Section {
    let config = world.config();
    let datacenter = config.datacenter(server.raft.me);
    let members = health::local_agents(world, server);
    let mut members = members.filter_map(|id| Some((id, health::gossip_status(&server.lan, id)?))).collect_vec();
    let alive = members.iter().filter(|(_, (status, _))| *status == Status::Ok).count();
    let note = text!(
        "{alive} of {all} alive at {server}",
        all = members.len(),
        server = Text::data(world.roster().name(server.raft.me))
    );
    let serf_health = |id: NodeId| health::is_serf_health_passing(world, &server.raft.machine.catalog, id);
    if members.len() > MAX_ROWS {
        members.sort_by_key(|(id, (status, _))| {
            let is_healthy = *status == Status::Ok && serf_health(*id) != Some(false);
            (is_healthy, Reverse(server.lan.peer(*id).state.incarnation))
        });
    }
    let columns = ["node", "type", "gossip", "serfHealth", "over time"];
    let columns = if health::has_agent_tracks(world) { &columns[..] } else { &columns[..4] };
    let row = |(id, (status, label)): (NodeId, (Status, Text))| {
        let kind = if config.servers(datacenter).contains(&id) { text!("server") } else { text!("client") };
        let check = serf_health(id).map_or_else(|| Cell::status(Status::Absent, Text::default()), check_cell);
        let cells = [Cell::node(id), Cell::text(kind), Cell::status(status, label), check, Cell::HealthHistory(id)];
        TableRow::new(&cells[..columns.len()])
    };
    let rows = members.into_iter().map(row).collect();
    Section::table("Agents", columns, rows).truncated(MAX_ROWS).with_note(note)
}

fn key_values(store: &Store) -> Option<Section> {
    let rows = store.keys.iter().map(|(key, entry)| {
        let session = entry.session.map_or(Cell::Empty, Cell::number);
        TableRow::new([
            Cell::code(key),
            Cell::code(&entry.value),
            Cell::number(entry.modify_index),
            Cell::number(entry.lock_index),
            session,
        ])
    });
    let columns = ["key", "value", "ModifyIndex", "LockIndex", "session"];
    (!store.keys.is_empty()).then(|| {
        let table = Section::table("KV store", &columns, rows.collect());
        table.truncated(MAX_ROWS).with_note("ModifyIndex is the store index here")
    })
}

fn sessions(world: &World<Consul>, server: &Server) -> Option<Section> {
    let sessions = &server.raft.machine.sessions;
    let rows = sessions.iter().map(|(id, session)| {
        let checks =
            session.checks_serf_health.then_some("serfHealth").into_iter().chain(session.service.as_deref()).join(", ");
        TableRow::new([
            Cell::code(id),
            node_cell(world, &session.node),
            Cell::code(checks),
            if session.ttl > 0 { Cell::code(Span::seconds(session.ttl)) } else { Cell::Empty },
            locks::session_gauge(world, server, *id).as_ref().map_or(Cell::Empty, Cell::countdown),
        ])
    });
    let columns = ["session", "node", "checks", "TTL", "expires in"];
    (!sessions.is_empty()).then(|| {
        Section::table("Sessions", &columns, rows.collect()).truncated(MAX_ROWS).with_note("expiry is at twice the TTL")
    })
}
