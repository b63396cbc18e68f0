//! What each server says of the same instances and configurations, with who answers for them: they need not agree.

use describe::Table;
use machines::key_value::Word;
use sim::{Kind, NodeId, World};
use text::{Text, text};

use crate::server::Server;
use crate::{Nacos, Node};

/// Lines that are shown: those that differ first.
const MOST: usize = 64;
const DIFFERS: char = '≠';

pub fn table(world: &World<Nacos>) -> Option<Table> {
    let nodes: Vec<NodeId> = world.roster().of_kind(Kind::Server).collect();
    let server = |id: &NodeId| match world.node(*id) {
        Some(Node::Server(server)) => Some(&**server),
        _ => None,
    };
    let servers: Vec<Option<&Server>> = nodes.iter().map(server).collect();
    let up = || servers.iter().flatten();
    let named = up().flat_map(|server| &server.naming.views);
    let instances = named.flat_map(|(service, view)| view.iter().map(move |one| (&**service, &*one.address)));
    let responsible = |service: &str, address: &str| {
        let server = up().find(|server| answers_for(server, service, address));
        server.map_or_else(String::new, |server| world.roster().name(server.raft.me).to_owned())
    };
    let mut rows = Vec::new();
    for (service, address) in once(instances.collect()) {
        let says = servers.iter().map(|server| server.map_or("", |server| word(server, service, address)));
        rows.push(row(format!("{service} {address}"), says.collect(), responsible(service, address)));
    }
    let keys = up().flat_map(|server| server.configurations.keys().map(|key| &**key));
    for key in once(keys.collect()) {
        let says = servers.iter().map(|server| server.map_or("", |server| value(server, key)));
        rows.push(row(key.to_owned(), says.collect(), String::new()));
    }
    rows.sort_by_key(|row| !row[0].starts_with(DIFFERS));
    rows.truncate(MOST);
    let title = text!("Registry: ✓ healthy, ✕ unhealthy, ‖ offline, – absent");
    let names = nodes.iter().map(|id| Text::data(world.roster().name(*id)));
    let columns = [Text::default()].into_iter().chain(names).chain([text!("responsible")]).collect();
    (!rows.is_empty()).then_some(Table { title, columns, rows, is_beside: true })
}

fn once<T: Ord + Copy>(mut all: Vec<T>) -> Vec<T> {
    all.sort();
    all.dedup();
    all
}

/// Where servers that are up say different things a sign stands before the name.
fn row(name: String, says: Vec<&str>, responsible: String) -> Vec<Text> {
    let mut said = says.iter().filter(|word| !word.is_empty());
    let first = said.next();
    let differs = said.any(|word| Some(word) != first);
    let name = if differs { format!("{DIFFERS} {name}") } else { name };
    let says = says.into_iter().map(str::to_owned);
    [name].into_iter().chain(says).chain([responsible]).map(Text::verbatim).collect()
}

/// Persistent instances are nobody's in particular.
fn answers_for(server: &Server, service: &str, address: &str) -> bool {
    server.distro.clients.iter().any(|(id, client)| {
        let offered = client.data.get(&Word::from(service));
        offered.is_some_and(|instance| &*instance.address == address) && server.distro.answers_for(*id)
    })
}

fn value<'a>(server: &'a Server, key: &str) -> &'a str {
    server.configurations.get(key).map_or("–", |value| value)
}

fn word(server: &Server, service: &str, address: &str) -> &'static str {
    let view = server.naming.views.get(service).into_iter().flatten();
    match view.into_iter().find(|instance| &*instance.address == address) {
        Some(instance) if !instance.is_enabled => "‖",
        Some(instance) if instance.is_healthy => "✓",
        Some(_) => "✕",
        None => "–",
    }
}
