//! The background workload: the clients register, subscribe to and look up one service.

use sim::background::{BackgroundRequests, BackgroundWorkload, RegistryRequest, Turn};
use sim::{Span, World};

use super::{Nacos, Node, Role};

pub const WORKLOAD: BackgroundWorkload<Nacos> = BackgroundWorkload {
    interval: Span::seconds(2),
    clients: |world| world.roster().with_role(&Role::Client),
    requests: BackgroundRequests::RoundRobin(request),
};

fn request(world: &World<Nacos>, turn: Turn) -> Option<String> {
    let Node::Client(client) = world.node(turn.client)? else { return None };
    let is_registered = client.registrations.iter().any(|own| &*own.service == "orders" && own.is_expected);
    let is_subscribed = client.subscriptions.iter().any(|subscription| &*subscription.service == "orders");
    let request = match turn.registry_request(is_registered, is_subscribed) {
        RegistryRequest::Register => "register orders",
        RegistryRequest::Deregister => "deregister orders",
        RegistryRequest::Watch => "subscribe orders",
        RegistryRequest::LookUp => "instances orders",
    };
    Some(request.to_owned())
}
