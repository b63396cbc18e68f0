//! The properties of Nacos, together with those of Raft, Distro and the services.

use raft::embedding::leader;
use sim::{Expectation, Property, PropertyResult, World};
use text::{Text, text};

use super::client::registrations::Registration;
use super::ghost::Invariant;
use super::node::{clients, servers};
use super::{Nacos, Node};

/// Checks that every server lists the registrations that match `filter`.
fn check_registrations(world: &World<Nacos>, filter: impl Fn(&Registration) -> bool) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for (id, client) in clients(world) {
        for Registration { service, instance, .. } in client.registrations.iter().filter(|one| filter(one)) {
            verdict = PropertyResult::Holds;
            if let Some((server, _)) =
                servers(world).find(|(_, server)| server.instance(service, &instance.address).is_none())
            {
                let (server_name, name) = (world.roster().name(server), world.roster().name(id));
                let says = text!(
                    "{server_name} is missing instance {name} of service {service}",
                    service = Text::verbatim(service)
                );
                return PropertyResult::Violated { message: says, nodes: vec![server, id] };
            }
        }
    }
    verdict
}

fn registrations_last(world: &World<Nacos>) -> PropertyResult {
    check_registrations(world, |one| {
        // A delayed earlier deregistration may have removed a persistent instance. Then the log decides.
        let key = (one.service.clone(), one.instance.address.clone());
        let is_in_log = || leader(world).is_some_and(|leader| leader.machine.instances.contains_key(&key));
        one.is_expected && one.is_registered && (!one.is_persistent || is_in_log())
    })
}

/// A persistent service keeps rejecting ephemeral instances, so they are exempt.
fn ephemeral_instances_are_restored(world: &World<Nacos>) -> PropertyResult {
    check_registrations(world, |one| {
        let is_rejected = || servers(world).any(|(_, server)| server.raft.machine.has_service(&one.service));
        one.is_expected && !one.is_persistent && !is_rejected()
    })
}

/// Empty-push protection keeps an old list on purpose, so a list that it ignores is exempt.
fn subscribers_converge(world: &World<Nacos>) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for (id, client) in clients(world) {
        let Some(Node::Server(server)) = world.node(client.server) else { continue };
        for subscription in &client.subscriptions {
            let current = server.service_info(&subscription.service);
            if world.config().push_empty_protection && !current.is_valid() {
                continue;
            }
            if subscription.cached.as_ref() != Some(&current) {
                let says = text!(
                    "{node} has a stale instance list of service {service}",
                    node = world.roster().name(id),
                    service = Text::verbatim(&subscription.service)
                );
                return PropertyResult::Violated { message: says, nodes: vec![id] };
            }
            verdict = PropertyResult::Holds;
        }
    }
    verdict
}

fn configurations_converge(world: &World<Nacos>) -> PropertyResult {
    let latest = match world.config().mysql.map(|id| world.node(id)) {
        Some(Some(Node::Mysql(mysql))) => Some(&mysql.rows),
        Some(_) => None,
        None => leader(world).map(|leader| &leader.machine.configurations),
    };
    let Some(latest) = latest.filter(|latest| !latest.is_empty()) else { return PropertyResult::Vacuous };
    let stale_server = servers(world).find(|(_, server)| server.configurations != *latest).map(|(id, _)| id);
    let stale_client = clients(world).find(|(_, client)| {
        client.listeners.iter().any(|listener| latest.get(&listener.key) != listener.value.as_ref())
    });
    match stale_server.or(stale_client.map(|(id, _)| id)) {
        Some(id) => {
            let says = text!("{node} has a stale configuration", node = world.roster().name(id));
            PropertyResult::Violated { message: says, nodes: vec![id] }
        }
        None => PropertyResult::Holds,
    }
}

fn verdict(world: &World<Nacos>, invariant: Invariant) -> PropertyResult {
    world.ghost().judgements.result(invariant as u8, world.roster())
}

const OWN: [Property<Nacos>; 7] = [
    Property {
        name: "registrations_last",
        description: "After faults heal, every server has the registrations of all live clients",
        expectation: Expectation::Eventually,
        check: registrations_last,
    },
    Property {
        name: "every_server_answers",
        description: "Availability: a running server handles requests about ephemeral instances, even when partitioned",
        expectation: Expectation::Always,
        check: |world| verdict(world, Invariant::Availability),
    },
    Property {
        name: "configurations_come_right",
        description: "After faults heal, all servers and listeners have the latest configuration",
        expectation: Expectation::Eventually,
        check: configurations_converge,
    },
    Property {
        name: "only_the_holder_gives_back",
        description: "A lock is released only by its holder or by expiry",
        expectation: Expectation::Always,
        check: |world| verdict(world, Invariant::LockOwner),
    },
    Property {
        name: "reachable_clients_keep_instances",
        description: "A 2.x client that can reach its server keeps its connection, and so its ephemeral instances",
        expectation: Expectation::Always,
        check: |world| verdict(world, Invariant::KeepsInstances),
    },
    Property {
        name: "ephemeral_instances_are_restored",
        description: "After faults heal, every server has the ephemeral instances of live clients, even if registering them failed",
        expectation: Expectation::Eventually,
        check: ephemeral_instances_are_restored,
    },
    Property {
        name: "subscribers_converge",
        description: "After faults heal, every subscriber has its server's current instance list, with the weights",
        expectation: Expectation::Eventually,
        check: subscribers_converge,
    },
];

pub const CLAIMS: [Property<Nacos>;
    raft::properties::PROPERTY_COUNT
        + distro::properties::PROPERTY_COUNT
        + OWN.len()
        + services::properties::PROPERTY_COUNT] = {
    let [a, b, c, d, e, f, g, h, i, j, k, l, m] = raft::properties::properties();
    let [n, o, p] = distro::properties::properties();
    let [q1, q2, q3, q4, q5, q6, q7] = OWN;
    let [u, v, w, x, y] = services::properties::properties();
    [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q1, q2, q3, q4, q5, q6, q7, u, v, w, x, y]
};
