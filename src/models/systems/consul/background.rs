//! The background workload: the clients register, watch and look up one service.

use sim::background::{BackgroundRequests, BackgroundWorkload, RegistryRequest, Turn};
use sim::{Span, World};

use super::store::Request;
use super::{Consul, Node, Role};

pub const WORKLOAD: BackgroundWorkload<Consul> = BackgroundWorkload {
    interval: Span::seconds(2),
    clients: |world| world.roster().with_role(&Role::Client),
    requests: BackgroundRequests::RoundRobin(request),
};

fn request(world: &World<Consul>, turn: Turn) -> Option<String> {
    let Node::Client(client) = world.node(turn.client)? else { return None };
    let is_registered = client.local.registered(world.roster().name(turn.client)).any(|own| &*own.service == "web");
    let health = Request::Instances { service: "web".into(), passing_only: true };
    let request = match turn.registry_request(is_registered, client.watches.iter().any(|watch| watch.request == health))
    {
        RegistryRequest::Register => "register web",
        RegistryRequest::Deregister => "deregister web",
        RegistryRequest::Watch => "watch health web",
        RegistryRequest::LookUp => "health web",
    };
    Some(request.to_owned())
}
