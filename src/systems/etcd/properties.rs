//! The properties: Raft's, and those that the store's clients rely on.

use raft::embedding::leader;
use raft::properties::{PROPERTY_COUNT, properties};
use sim::{Expectation, Property, PropertyResult, Span, World};
use text::text;

use super::client::watch::WatchKind;
use super::ghost::Invariant;
use super::{Etcd, Node};

const fn always(
    name: &'static str,
    description: &'static str,
    check: fn(&World<Etcd>) -> PropertyResult,
) -> Property<Etcd> {
    Property { name, description, expectation: Expectation::Always, check }
}

fn ghost_result(world: &World<Etcd>, invariant: Invariant) -> PropertyResult {
    world.ghost().checks.result(invariant as u8, world.roster())
}

/// A timely renewal is required only on a network that neither loses nor delays packets without a fault.
fn healthy_clients_keep_leases(world: &World<Etcd>) -> PropertyResult {
    let network_config = world.network_config();
    let is_fast = network_config.latency.median().max(network_config.disk_latency.median()) <= Span::millis(20);
    match ghost_result(world, Invariant::LeaseRenewed) {
        violated @ PropertyResult::Violated { .. }
            if network_config.loss_percent == 0 && is_fast && network_config.bandwidth >= 1_000_000 =>
        {
            violated
        }
        _ => ghost_result(world, Invariant::LeaseDenied),
    }
}

fn caches_converge(world: &World<Etcd>) -> PropertyResult {
    let Some(leader) = leader(world) else { return PropertyResult::Vacuous };
    let mut result = PropertyResult::Vacuous;
    for id in world.roster().ids() {
        let Some(Node::Client(client)) = world.node(id) else { continue };
        for watch in &client.watches {
            let WatchKind::Cache(cache) = &watch.kind else { continue };
            result = PropertyResult::Holds;
            let expected = leader.machine.key_values().filter(|pair| watch.keys.contains(&pair.key));
            if !expected
                .map(|pair| (pair.key, pair.value))
                .eq(cache.iter().map(|(key, value)| (key.clone(), value.clone())))
            {
                let name = world.roster().name(id);
                let message = text!("{name}'s cache of `{keys}` differs from the store", keys = watch.keys);
                return PropertyResult::Violated { message, nodes: vec![id] };
            }
        }
    }
    result
}

const OWN_PROPERTIES: [Property<Etcd>; 6] = [
    Property {
        name: "caches_come_right",
        description: "After faults heal, every list-watch cache matches the store",
        expectation: Expectation::Eventually,
        check: caches_converge,
    },
    always(
        "watchers_miss_nothing",
        "A watch delivers every event once and in order, or fails with a compaction error",
        |world| ghost_result(world, Invariant::WatchEvents),
    ),
    always(
        "holders_have_their_key",
        "A client acquires a lock only if its key exists and is first in the queue",
        |world| ghost_result(world, Invariant::Holders),
    ),
    always("accepted_revisions_never_decrease", "The fencing tokens of accepted writes never decrease", |world| {
        ghost_result(world, Invariant::Fencing)
    }),
    always(
        "healthy_clients_keep_leases",
        "A client that can reach a healthy quorum keeps its lease",
        healthy_clients_keep_leases,
    ),
    always(
        "watches_start_at_creation",
        "A watch delivers every event from its creation on, even if it reconnects before the first",
        |world| ghost_result(world, Invariant::WatchStart),
    ),
];

/// All properties: Raft's, then etcd's own, then those of the services.
pub const PROPERTIES: [Property<Etcd>; PROPERTY_COUNT + OWN_PROPERTIES.len() + services::properties::PROPERTY_COUNT] = {
    let [a, b, c, d, e, f, g, h, i, j, k, l, m] = properties();
    let [n, o, p, q, w, x] = OWN_PROPERTIES;
    let [r, s, t, u, v] = services::properties::properties();
    [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, w, x, r, s, t, u, v]
};
