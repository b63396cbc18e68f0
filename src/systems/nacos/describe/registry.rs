//! The registry table: each server's view of each instance and configuration, and the responsible server.

use describe::Table;
use machines::key_value::Word;
use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use crate::server::Server;
use crate::{Nacos, Node};

/// The number of rows shown. Rows on which servers disagree come first.
const MAX_ROWS: usize = 64;
const DIFFERS: char = '≠';

pub fn table(world: &World<Nacos>) -> Option<Table> {
    let nodes: Vec<NodeId> = world.roster().of_kind(NodeKind::Server).collect();
    let server = |id: &NodeId| match world.node(*id) {
        Some(Node::Server(server)) => Some(&**server),
        _ => None,
    };
    let servers: Vec<Option<&Server>> = nodes.iter().map(server).collect();
    let running = || servers.iter().flatten();
    let services = running().flat_map(|server| &server.registry.services);
    let instances =
        services.flat_map(|(service, list)| list.iter().map(move |instance| (&**service, &*instance.address)));
    let responsible = |service: &str, address: &str| {
        let server = running().find(|server| is_responsible(server, service, address));
        server.map_or_else(String::new, |server| world.roster().name(server.raft.me).to_owned())
    };
    let mut rows = Vec::new();
    for (service, address) in sorted_unique(instances.collect()) {
        let cells = servers.iter().map(|server| server.map_or("", |server| health_symbol(server, service, address)));
        rows.push(row(format!("{service} {address}"), cells.collect(), responsible(service, address)));
    }
    let keys = running().flat_map(|server| server.configurations.keys().map(|key| &**key));
    for key in sorted_unique(keys.collect()) {
        let cells = servers.iter().map(|server| server.map_or("", |server| value(server, key)));
        rows.push(row(key.to_owned(), cells.collect(), String::new()));
    }
    rows.sort_by_key(|row| !row[0].starts_with(DIFFERS));
    rows.truncate(MAX_ROWS);
    let title = text!("Registry: ✓ healthy, ✕ unhealthy, ‖ offline, – absent");
    let names = nodes.iter().map(|id| Text::data(world.roster().name(*id)));
    let columns = [Text::default()].into_iter().chain(names).chain([text!("responsible")]).collect();
    (!rows.is_empty()).then_some(Table { title, columns, rows, is_next_to_stage: true })
}

fn sorted_unique<T: Ord + Copy>(mut items: Vec<T>) -> Vec<T> {
    items.sort();
    items.dedup();
    items
}

/// Marks the row if the running servers disagree.
fn row(name: String, cells: Vec<&str>, responsible: String) -> Vec<Text> {
    let mut shown = cells.iter().filter(|symbol| !symbol.is_empty());
    let first = shown.next();
    let differs = shown.any(|symbol| Some(symbol) != first);
    let name = if differs { format!("{DIFFERS} {name}") } else { name };
    let cells = cells.into_iter().map(str::to_owned);
    [name].into_iter().chain(cells).chain([responsible]).map(Text::verbatim).collect()
}

/// Persistent instances have no responsible server in this table.
fn is_responsible(server: &Server, service: &str, address: &str) -> bool {
    server.distro.clients.iter().any(|(id, client)| {
        let published = client.data.get(&Word::from(service));
        published.is_some_and(|instance| &*instance.address == address) && server.distro.is_responsible(*id)
    })
}

fn value<'a>(server: &'a Server, key: &str) -> &'a str {
    server.configurations.get(key).map_or("–", |value| value)
}

fn health_symbol(server: &Server, service: &str, address: &str) -> &'static str {
    match server.instance(service, address) {
        Some(instance) if !instance.is_enabled => "‖",
        Some(instance) if instance.is_healthy => "✓",
        Some(_) => "✕",
        None => "–",
    }
}
