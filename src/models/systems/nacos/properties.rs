//! The properties of Nacos, together with those of Raft, Distro and the services.

use raft::embedding::leader;
use sim::{Property, PropertyResult, World, concat_slices};
use text::{Text, text};

use super::client::registrations::Registration;
use super::ghost::Invariant;
use super::node::{clients, servers};
use super::{Nacos, Node};

/// Checks that every server lists the registrations that match `filter`.
fn check_registrations(world: &World<Nacos>, filter: impl Fn(&Registration) -> bool) -> PropertyResult {
    let mut result = PropertyResult::Vacuous;
    for (id, client) in clients(world) {
        for Registration { service, instance, .. } in
            client.registrations.iter().filter(|registration| filter(registration))
        {
            result = PropertyResult::Holds;
            if let Some((server, _)) =
                servers(world).find(|(_, server)| server.instance(service, &instance.address).is_none())
            {
                let (server_name, name) = (world.roster().name(server), world.roster().name(id));
                let message = text!(
                    "{server_name} is missing instance {name} of service {service}",
                    service = Text::verbatim(service)
                );
                return PropertyResult::Violated { message, nodes: vec![server, id] };
            }
        }
    }
    result
}

fn registrations_are_kept(world: &World<Nacos>) -> PropertyResult {
    let leader = leader(world).filter(|leader| leader.applied == leader.log.last_index());
    let is_confirmed = |registration: &Registration| registration.is_expected && registration.is_registered;
    let is_missing_from_log = |registration: &Registration| {
        let key = (registration.service.clone(), registration.instance.address.clone());
        registration.is_persistent && leader.is_none_or(|leader| !leader.machine.instances.contains_key(&key))
    };

    // A delayed earlier deregistration can remove a persistent instance from the log.
    let removed = match check_registrations(world, |it| is_confirmed(it) && is_missing_from_log(it)) {
        PropertyResult::Violated { .. } if leader.is_none() => PropertyResult::NEEDS_LEADER,
        PropertyResult::Violated { .. } => PropertyResult::KnownProblem(services::properties::REGISTRATION_UNDONE),
        result => result,
    };
    PropertyResult::all([check_registrations(world, |it| is_confirmed(it) && !is_missing_from_log(it)), removed])
}

/// A persistent service keeps rejecting ephemeral instances, so they are exempt.
fn ephemeral_instances_are_restored(world: &World<Nacos>) -> PropertyResult {
    check_registrations(world, |registration| {
        let is_rejected =
            || servers(world).any(|(_, server)| server.service_types.is_persistent(&registration.service));
        registration.is_expected && !registration.is_persistent && !is_rejected()
    })
}

/// Empty-push protection keeps an old list on purpose, so a list that it ignores is exempt.
fn subscribers_converge(world: &World<Nacos>) -> PropertyResult {
    let mut result = PropertyResult::Vacuous;
    for (id, client) in clients(world) {
        let Some(Node::Server(server)) = world.node(client.server) else { continue };
        for subscription in &client.subscriptions {
            let current = server.service_info(&subscription.service);
            if world.config().push_empty_protection && !current.is_valid() {
                continue;
            }
            if subscription.cached.as_ref() != Some(&current) {
                let message = text!(
                    "{node} has a stale instance list of service {service}",
                    node = world.roster().name(id),
                    service = Text::verbatim(&subscription.service)
                );
                return PropertyResult::Violated { message, nodes: vec![id] };
            }
            result = PropertyResult::Holds;
        }
    }
    result
}

fn configurations_converge(world: &World<Nacos>) -> PropertyResult {
    let latest = match world.config().mysql.map(|id| world.node(id)) {
        Some(Some(Node::Mysql(mysql))) => Some(&mysql.rows),
        Some(_) => return PropertyResult::NEEDS_ALL_NODES,
        None => leader(world).map(|leader| &leader.machine.configurations),
    };
    let Some(latest) = latest else { return PropertyResult::NEEDS_LEADER };
    if latest.is_empty() {
        return PropertyResult::Vacuous;
    }

    let stale_server = servers(world).find(|(_, server)| server.configurations != *latest).map(|(id, _)| id);
    let stale_client = clients(world).find(|(_, client)| {
        client.listeners.iter().any(|listener| latest.get(&listener.key) != listener.value.as_ref())
    });
    match stale_server.or(stale_client.map(|(id, _)| id)) {
        Some(id) => {
            let message = text!("{node} has a stale configuration", node = world.roster().name(id));
            PropertyResult::Violated { message, nodes: vec![id] }
        }
        None => PropertyResult::Holds,
    }
}

fn result(world: &World<Nacos>, invariant: Invariant) -> PropertyResult {
    world.ghost().checks.result(invariant as u8, world.roster())
}

fn digest_of_checks(world: &World<Nacos>) -> u64 {
    world.ghost().checks.version()
}

const OWN_PROPERTIES: &[Property<Nacos>] = &[
    Property::eventually(
        "registrations_converge",
        "After faults heal, every server has the registrations of all live clients",
        registrations_are_kept,
    ),
    Property::always(
        "servers_stay_available",
        "Availability: a running server handles requests about ephemeral instances, even when partitioned",
        |world| result(world, Invariant::Availability),
    )
    .with_inputs(digest_of_checks),
    Property::eventually(
        "configurations_converge",
        "After faults heal, all servers and listeners have the latest configuration",
        configurations_converge,
    ),
    Property::always(
        "only_the_holder_releases",
        "A lock is released only by its holder, by expiry, or when the holder's connection closes",
        |world| result(world, Invariant::LockOwner),
    )
    .with_inputs(digest_of_checks),
    Property::always(
        "reachable_clients_keep_instances",
        "A 2.x client that can reach its server keeps its connection, and so its ephemeral instances",
        |world| result(world, Invariant::KeepsInstances),
    )
    .with_inputs(digest_of_checks),
    Property::eventually(
        "ephemeral_instances_are_restored",
        "After faults heal, every server has the ephemeral instances of live clients, even if registering them failed, unless the service is persistent",
        ephemeral_instances_are_restored,
    ),
    Property::eventually(
        "subscribers_converge",
        "After faults heal, every subscriber has its server's current instance list, with the weights, unless empty-push protection ignores it",
        subscribers_converge,
    ),
];

/// Raft's properties, with the exception that the lock makes to state machine safety.
const RAFT_PROPERTIES: &[Property<Nacos>] = &{
    let mut properties = raft::properties::properties::<Nacos>();
    let mut index = 0;
    while !properties[index].name.eq_ignore_ascii_case("state_machine_safety") {
        index += 1;
    }
    properties[index].description = "State machine safety: servers apply the same entries in the same order and reach \
        the same state. Locks, which depend on each server's clock, are compared only with `clock_in_the_lock`";
    properties
};

/// All properties: Raft's, Distro's, Nacos's own, then those of the services.
pub const PROPERTIES: &[Property<Nacos>] = concat_slices![
    RAFT_PROPERTIES,
    distro::properties::properties::<Nacos>(),
    OWN_PROPERTIES,
    services::properties::properties::<Nacos>()
];
