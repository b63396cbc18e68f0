//! The catalog as the leader has it, beside what is so.

use describe::Table;
use itertools::Itertools;
use raft::replicated::{leader, servers};
use sim::World;

use crate::Consul;

/// Hosts that are listed: first those where something is wrong, then those that offer something.
const MOST: usize = 40;

pub fn tables(world: &World<Consul>) -> Vec<Table> {
    let newest = leader(world).or_else(|| servers(world).max_by_key(|server| server.applied));
    let Some(server) = newest.filter(|server| !server.machine.catalog.hosts.is_empty()) else { return Vec::new() };
    let row = |(name, host): (&machines::key_value::Word, &crate::store::Host)| {
        let offers = host.offers.values().map(|offer| {
            let health = if offer.is_passing && host.is_alive { "passing" } else { "critical" };
            format!("{} {health}", offer.service)
        });
        let offers = offers.collect::<Vec<_>>().join(", ");
        let health = if host.is_alive { "passing" } else { "✕ critical" };
        vec![name.to_string(), health.to_owned(), if offers.is_empty() { "–".to_owned() } else { offers }]
    };
    let columns = ["host", "gossip", "services"].map(str::to_owned).to_vec();
    let hosts = server
        .machine
        .catalog
        .hosts
        .iter()
        .sorted_by_key(|(name, host)| {
            let is_well = host.is_alive && host.offers.values().all(|offer| offer.is_passing);
            (is_well, host.offers.is_empty(), name.bytes().next(), name.len())
        })
        .collect_vec();
    let rows = hosts.into_iter().take(MOST).map(row).collect();
    vec![Table { title: "The catalog".to_owned(), columns, rows, is_beside: true }]
}
