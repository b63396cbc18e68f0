//! The properties: Raft's, and those that the store's clients rely on.

use raft::embedding::leader;
use sim::{Property, PropertyResult, Span, World, concat_slices};
use text::text;

use super::client::watch::WatchKind;
use super::ghost::{Invariant, MIN_HEALTHY_BANDWIDTH};
use super::{Etcd, Node};

fn ghost_result(world: &World<Etcd>, invariant: Invariant) -> PropertyResult {
    world.ghost().checks.result(invariant as u8, world.roster())
}

fn digest_of_checks(world: &World<Etcd>) -> u64 {
    world.ghost().checks.version()
}

/// A timely renewal is required only on a network that neither loses nor delays packets without a fault.
fn healthy_clients_keep_leases(world: &World<Etcd>) -> PropertyResult {
    let network_config = world.network_config();
    let is_fast = network_config.latency.median().max(network_config.disk_latency.median()) <= Span::millis(20);
    match ghost_result(world, Invariant::LeaseRenewed) {
        violated @ PropertyResult::Violated { .. }
            if network_config.loss_percent == 0 && is_fast && network_config.bandwidth >= MIN_HEALTHY_BANDWIDTH =>
        {
            violated
        }
        _ => ghost_result(world, Invariant::LeaseDenied),
    }
}

fn caches_converge(world: &World<Etcd>) -> PropertyResult {
    let Some(leader) = leader(world) else { return PropertyResult::NEEDS_LEADER };
    let mut result = PropertyResult::Vacuous;
    for id in world.roster().ids() {
        let Some(Node::Client(client)) = world.node(id) else { continue };
        for watch in &client.watches {
            let WatchKind::Cache(cache) = &watch.kind else { continue };
            result = PropertyResult::Holds;
            let expected = leader.machine.key_values_in(&watch.keys);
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

const OWN_PROPERTIES: &[Property<Etcd>] = &[
    Property::eventually(
        "caches_converge",
        "After faults heal, every list-watch cache matches the store",
        caches_converge,
    ),
    Property::always(
        "watches_miss_no_event",
        "A watch delivers every event once and in order, or fails with a compaction error",
        |world| ghost_result(world, Invariant::WatchEvents),
    )
    .with_inputs(digest_of_checks),
    Property::always(
        "holders_have_their_key",
        "A client acquires a lock only if its key exists and is first in the queue",
        |world| ghost_result(world, Invariant::Holders),
    )
    .with_inputs(digest_of_checks),
    Property::always(
        "accepted_revisions_never_decrease",
        "The fencing tokens of accepted writes never decrease",
        |world| ghost_result(world, Invariant::Fencing),
    )
    .with_inputs(digest_of_checks),
    Property::always(
        "healthy_clients_keep_leases",
        "A client that can reach a healthy quorum keeps its lease",
        healthy_clients_keep_leases,
    )
    .with_inputs(digest_of_checks),
    Property::always(
        "watches_start_at_creation",
        "A watch delivers every event from its creation on, even if it reconnects before the first",
        |world| ghost_result(world, Invariant::WatchStart),
    )
    .with_inputs(digest_of_checks),
];

/// All properties: Raft's, then etcd's own, then those of the services.
pub const PROPERTIES: &[Property<Etcd>] =
    concat_slices![raft::properties::properties::<Etcd>(), OWN_PROPERTIES, services::properties::properties::<Etcd>()];
