//! Distro's properties, for any system that embeds it.

use sim::{Property, PropertyResult, World};
use text::text;

use super::ghost::Invariant;
use super::{ClientId, DistroSystem, Replica, replicas};

pub const PROPERTY_COUNT: usize = 3;

pub const fn properties<P: DistroSystem>() -> [Property<P>; PROPERTY_COUNT] {
    [
        Property::eventually(
            "servers_agree_on_clients",
            "After faults heal, every server has the same data for a client as its responsible server",
            servers_agree_on_clients,
        ),
        Property::<P>::always(
            "single_writer_per_client",
            "A client's data is changed only by its responsible server, at the client's request",
            |world| P::distro_ghost(world.ghost()).checks.result(Invariant::SingleWriter as u8, world.roster()),
        )
        .with_inputs(|world| P::distro_ghost(world.ghost()).checks.version()),
        Property::eventually(
            "orphaned_clients_expire",
            "After faults heal, no server keeps a client that has no responsible server",
            orphaned_clients_expire,
        ),
    ]
}

fn responsible_server<P: DistroSystem>(world: &World<P>, id: ClientId) -> Option<&Replica<P::ClientData>> {
    replicas(world).find(|server| server.is_responsible(id))
}

fn servers_agree_on_clients<P: DistroSystem>(world: &World<P>) -> PropertyResult {
    let mut result = PropertyResult::Vacuous;
    for server in replicas(world) {
        let published = server.clients.iter().filter(|(_, client)| client.has_published());
        for (id, client) in published.filter(|(id, _)| server.is_responsible(**id)) {
            result = PropertyResult::Holds;
            let differs =
                |other: &&Replica<P::ClientData>| other.clients.get(id).is_none_or(|copy| copy.data != client.data);
            if let Some(other) = replicas(world).find(differs) {
                let (name, client) = (world.roster().name(other.me), world.roster().name(id.client));
                let message = text!("{name} has stale or missing data for client {client}");
                return PropertyResult::Violated { message, nodes: vec![other.me] };
            }
        }
    }
    result
}

fn orphaned_clients_expire<P: DistroSystem>(world: &World<P>) -> PropertyResult {
    let mut result = PropertyResult::Vacuous;
    for server in replicas(world) {
        for id in server.clients.keys() {
            result = PropertyResult::Holds;
            if responsible_server(world, *id).is_none() {
                let (name, client) = (world.roster().name(server.me), world.roster().name(id.client));
                let message = text!("{name} still keeps an old connection of client {client}");
                return PropertyResult::Violated { message, nodes: vec![server.me] };
            }
        }
    }
    result
}
