//! The catalog table, from the leader's store.

use describe::Table;
use itertools::Itertools;
use raft::embedding::{leader, servers};
use sim::World;
use text::{Text, text};

use crate::Consul;

/// The maximum number of rows. Unhealthy nodes are listed first, then nodes with services.
const MAX_ROWS: usize = 40;

pub fn tables(world: &World<Consul>) -> Vec<Table> {
    let newest = leader(world).or_else(|| servers(world).max_by_key(|server| server.applied));
    let Some(server) = newest.filter(|server| !server.machine.catalog.nodes.is_empty()) else { return Vec::new() };
    let row = |(name, node): (&machines::key_value::Word, &crate::store::CatalogNode)| {
        let registrations = node.registrations.values().map(|registration| {
            let health = if registration.is_passing && node.is_alive { text!("passing") } else { text!("critical") };
            text!("{service}: {health}", service = Text::verbatim(&registration.service))
        });
        let registrations = if node.registrations.is_empty() { Text::data("–") } else { Text::list(registrations) };
        let health = if node.is_alive { text!("passing") } else { text!("✕ critical") };
        vec![Text::data(name), health, registrations]
    };
    let columns = vec![text!("node"), text!("serfHealth"), text!("services")];
    let nodes = server
        .machine
        .catalog
        .nodes
        .iter()
        .sorted_by_key(|(name, node)| {
            let is_healthy = node.is_alive && node.registrations.values().all(|registration| registration.is_passing);
            (is_healthy, node.registrations.is_empty(), name.bytes().next(), name.len())
        })
        .collect_vec();
    let rows = nodes.into_iter().take(MAX_ROWS).map(row).collect();
    vec![Table { title: text!("Catalog"), columns, rows, is_next_to_stage: true }]
}
