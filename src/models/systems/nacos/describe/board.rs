//! The board: each server's registry and configurations, and the clients' registrations and subscriptions.

use describe::board::{Cell, Section, SectionBody, Status, TableRow};
use describe::lock_section;
use itertools::Itertools;
use machines::key_value::Word;
use raft::describe::log_section;
use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use super::{locks, nodes, uses_raft};
use crate::client::Client;
use crate::naming::{Instance, ServiceInfo, Weight};
use crate::node::{clients, servers};
use crate::server::Server;
use crate::{Nacos, Node};

const MAX_REGISTRY_ROWS: usize = 12;
const MAX_ROWS: usize = 6;

pub fn board(world: &World<Nacos>) -> Vec<Section> {
    let beliefs = clients(world)
        .flat_map(|(id, client)| locks::beliefs(world, client, id).into_iter().map(move |belief| (id, belief)));
    let mut sections = vec![registry(world)];
    sections.extend(services::describe::board(world));
    sections.extend(configurations(world));
    sections.extend(lock_section(&locks::queues(world), &beliefs.collect_vec()));
    sections.extend(providers(world));
    sections.extend(consumers(world));
    sections.extend(uses_raft(world).then(|| log_section(world)));
    sections
}

fn server(world: &World<Nacos>, id: NodeId) -> Option<&Server> {
    match world.node(id) {
        Some(Node::Server(server)) => Some(server),
        _ => None,
    }
}

/// A table with one column per server between `first` and `last`.
fn table_by_server(world: &World<Nacos>, title: Text, [first, last]: [Text; 2], rows: Vec<TableRow>) -> Section {
    let names = world.roster().of_kind(NodeKind::Server).map(|id| Text::data(world.roster().name(id)));
    let columns = [first].into_iter().chain(names).chain([last]).collect();
    Section { title, note: Text::default(), body: SectionBody::Table { columns, rows, placeholder: Text::default() } }
}

/// A row for [`table_by_server`], highlighted if the running servers disagree.
fn row_by_server(world: &World<Nacos>, [first, last]: [Cell; 2], cell: impl Fn(&Server) -> Cell) -> TableRow {
    let cells = world.roster().of_kind(NodeKind::Server).map(|id| server(world, id).map(&cell)).collect_vec();
    let differs = !cells.iter().flatten().all_equal();
    let cells = [first].into_iter().chain(cells.into_iter().map(Option::unwrap_or_default)).chain([last]);
    TableRow::new(cells.collect_vec()).highlighted_if(differs)
}

/// Each service with its instances, as every server lists them.
fn registry(world: &World<Nacos>) -> Section {
    let lists = servers(world).flat_map(|(_, server)| &server.registry.services);
    let instances = lists.flat_map(|(service, list)| list.iter().map(move |instance| (service, &instance.address)));
    let mut rows = Vec::new();
    for (service, instances) in &instances.sorted().dedup().chunk_by(|(service, _)| *service) {
        let is_persistent =
            servers(world).any(|(_, server)| server.raft.machine.instances.keys().any(|(name, _)| name == service));
        let kind = if is_persistent { text!("persistent (Raft, CP)") } else { text!("ephemeral (Distro, AP)") };
        rows.push(TableRow::new([Cell::code(service), Cell::text(kind)]));
        for (_, address) in instances {
            let responsible =
                servers(world).filter(|(_, server)| is_responsible(server, service, address)).map(|(id, _)| id);
            let ends = [Cell::code(address), Cell::nodes(responsible)];
            rows.push(
                row_by_server(world, ends, |server| instance_cell(server.instance(service, address))).indented(1),
            );
        }
    }
    let disagree = !servers(world).map(|(_, server)| listed_instances(server).collect_vec()).all_equal();
    table_by_server(world, text!("Registry"), [text!("instance"), text!("responsible")], rows)
        .truncated(MAX_REGISTRY_ROWS)
        .with_note(if disagree { text!("the servers disagree") } else { Text::default() })
        .or_else("no services")
}

fn listed_instances(server: &Server) -> impl Iterator<Item = (&Word, Cell, &Word)> {
    let services = server.registry.services.iter();
    services.flat_map(|(service, list)| {
        list.iter().map(move |instance| (service, instance_cell(Some(instance)), &instance.address))
    })
}

/// Whether Distro makes this server responsible for an ephemeral instance.
fn is_responsible(server: &Server, service: &Word, address: &Word) -> bool {
    server.distro.clients.iter().any(|(id, client)| {
        client.data.get(service).is_some_and(|instance| instance.address == *address)
            && server.distro.is_responsible(*id)
    })
}

fn instance_cell(instance: Option<&Instance>) -> Cell {
    let Some(instance) = instance else { return Cell::status(Status::Absent, Text::default()) };
    if !instance.is_enabled {
        return Cell::status(Status::Warning, "offline");
    }
    let weight = if instance.weight == Weight::DEFAULT {
        Text::default()
    } else {
        Text::verbatim(format!("×{}", instance.weight))
    };
    Cell::status(if instance.is_healthy { Status::Ok } else { Status::Critical }, weight)
}

/// The value that each server serves for each configuration.
fn configurations(world: &World<Nacos>) -> Option<Section> {
    let row = |key: &Word| {
        let listeners =
            clients(world).filter(|(_, client)| client.listeners.iter().any(|listener| listener.key == *key));
        row_by_server(world, [Cell::code(key), Cell::nodes(listeners.map(|(id, _)| id))], |server| {
            server.configurations.get(key).map_or_else(|| Cell::status(Status::Absent, Text::default()), Cell::code)
        })
    };
    let names = servers(world).flat_map(|(_, server)| server.configurations.keys());
    let rows = names.sorted().dedup().map(row).collect_vec();
    let columns = [Text::verbatim("dataId"), text!("listeners")];
    (!rows.is_empty()).then(|| table_by_server(world, text!("Configurations"), columns, rows).truncated(MAX_ROWS))
}

fn connection_cell(client: &Client) -> Cell {
    if client.connections.contains(&client.server) {
        Cell::node(client.server)
    } else {
        Cell::status(Status::Warning, "disconnected")
    }
}

/// The registrations, as their clients know them.
fn providers(world: &World<Nacos>) -> Option<Section> {
    let mut rows = Vec::new();
    for (id, client) in clients(world) {
        for registration in &client.registrations {
            let status =
                if registration.is_expected && registration.is_registered { Status::Ok } else { Status::Pending };
            let state = Cell::status(status, nodes::registration_state(registration));
            rows.push(TableRow::new([
                Cell::node(id),
                Cell::code(&registration.service),
                connection_cell(client),
                state,
            ]));
        }
    }
    (!rows.is_empty())
        .then(|| Section::table("Providers", &["client", "service", "server", "state"], rows).truncated(MAX_ROWS))
}

/// The subscriptions, each with the client's cached instance list.
fn consumers(world: &World<Nacos>) -> Option<Section> {
    let mut rows = Vec::new();
    for (id, client) in clients(world) {
        for subscription in &client.subscriptions {
            let cached = subscription.cached.as_ref().map_or_else(|| text!("not received yet"), ServiceInfo::text);
            rows.push(TableRow::new([
                Cell::node(id),
                Cell::code(&subscription.service),
                connection_cell(client),
                Cell::text(cached),
            ]));
        }
    }
    (!rows.is_empty())
        .then(|| Section::table("Consumers", &["client", "service", "server", "cached list"], rows).truncated(MAX_ROWS))
}
