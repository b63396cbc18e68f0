//! The properties: Raft's, and those that the store's clients rely on.

use raft::embedding::leader;
use raft::properties::{PROPERTY_COUNT, properties};
use sim::{Expectation, Property, PropertyResult, Span, World};
use text::text;

use super::client::watch::Kind;
use super::ghost::Check;
use super::{Etcd, Node};

const fn always(name: &'static str, says: &'static str, check: fn(&World<Etcd>) -> PropertyResult) -> Property<Etcd> {
    Property { name, description: says, expectation: Expectation::Always, check }
}

fn verdict(world: &World<Etcd>, check: Check) -> PropertyResult {
    world.ghost().checks.result(check as u8, world.roster())
}

/// A renewal in time is promised only on a network that does not lose or delay packets by itself.
fn healthy_clients_keep_leases(world: &World<Etcd>) -> PropertyResult {
    let physics = world.network_config();
    let is_fast = physics.latency.median().max(physics.disk_latency.median()) <= Span::millis(20);
    match verdict(world, Check::LeaseRenewed) {
        violated @ PropertyResult::Violated { .. }
            if physics.loss_percent == 0 && is_fast && physics.bandwidth >= 1_000_000 =>
        {
            violated
        }
        _ => verdict(world, Check::LeaseDenied),
    }
}

fn caches_come_right(world: &World<Etcd>) -> PropertyResult {
    let Some(leader) = leader(world) else { return PropertyResult::Vacuous };
    let mut verdict = PropertyResult::Vacuous;
    for id in world.roster().ids() {
        let Some(Node::Client(client)) = world.node(id) else { continue };
        for watch in &client.watches {
            let Kind::Cache(cache) = &watch.kind else { continue };
            verdict = PropertyResult::Holds;
            let expected = leader.machine.pairs().filter(|pair| watch.keys.has(&pair.key));
            if !expected
                .map(|pair| (pair.key, pair.value))
                .eq(cache.iter().map(|(key, value)| (key.clone(), value.clone())))
            {
                let name = world.roster().name(id);
                let says = text!("{name}'s cache of `{keys}` differs from the store", keys = watch.keys);
                return PropertyResult::Violated { message: says, nodes: vec![id] };
            }
        }
    }
    verdict
}

const OWN: [Property<Etcd>; 6] = [
    Property {
        name: "caches_come_right",
        description: "After faults heal, every list-watch cache matches the store",
        expectation: Expectation::Eventually,
        check: caches_come_right,
    },
    always(
        "watchers_miss_nothing",
        "A watch delivers every event once and in order, or fails with a compaction error",
        |world| verdict(world, Check::WatchEvents),
    ),
    always(
        "holders_have_their_key",
        "A client acquires a lock only if its key exists and is first in the queue",
        |world| verdict(world, Check::Holders),
    ),
    always("accepted_revisions_never_decrease", "The fencing tokens of accepted writes never decrease", |world| {
        verdict(world, Check::Resource)
    }),
    always(
        "healthy_clients_keep_leases",
        "A client that can reach a healthy quorum keeps its lease",
        healthy_clients_keep_leases,
    ),
    always(
        "watches_start_at_creation",
        "A watch delivers every event from its creation on, even if it reconnects before the first",
        |world| verdict(world, Check::WatchStart),
    ),
];

pub const CLAIMS: [Property<Etcd>; PROPERTY_COUNT + OWN.len() + services::properties::PROPERTY_COUNT] = {
    let [a, b, c, d, e, f, g, h, i, j, k, l, m] = properties();
    let [n, o, p, q, w, x] = OWN;
    let [r, s, t, u, v] = services::properties::properties();
    [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, w, x, r, s, t, u, v]
};
