//! The catalog as the leader has it, beside what is so.

use describe::Table;
use itertools::Itertools;
use raft::replicated::{leader, servers};
use sim::World;
use text::{Text, text};

use crate::Consul;

/// Hosts that are listed: first those where something is wrong, then those that offer something.
const MOST: usize = 40;

pub fn tables(world: &World<Consul>) -> Vec<Table> {
    let newest = leader(world).or_else(|| servers(world).max_by_key(|server| server.applied));
    let Some(server) = newest.filter(|server| !server.machine.catalog.hosts.is_empty()) else { return Vec::new() };
    let row = |(name, host): (&machines::key_value::Word, &crate::store::Host)| {
        let registrations = host.registrations.values().map(|registration| {
            let health = if registration.is_passing && host.is_alive { text!("passing") } else { text!("critical") };
            text!("{service}: {health}", service = Text::verbatim(&registration.service))
        });
        let registrations = if host.registrations.is_empty() { Text::data("–") } else { Text::list(registrations) };
        let health = if host.is_alive { text!("passing") } else { text!("✕ critical") };
        vec![Text::data(name), health, registrations]
    };
    let columns = vec![text!("node"), text!("serfHealth"), text!("services")];
    let hosts = server
        .machine
        .catalog
        .hosts
        .iter()
        .sorted_by_key(|(name, host)| {
            let is_well = host.is_alive && host.registrations.values().all(|registration| registration.is_passing);
            (is_well, host.registrations.is_empty(), name.bytes().next(), name.len())
        })
        .collect_vec();
    let rows = hosts.into_iter().take(MOST).map(row).collect();
    vec![Table { title: text!("Catalog"), columns, rows, is_beside: true }]
}
