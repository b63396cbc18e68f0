//! The background workload: the clients write a counter to one key and read it, and the second one watches it.

use sim::background::{BackgroundRequests, BackgroundWorkload, Turn};
use sim::{Span, World};

use super::store::Keys;
use super::{Etcd, Node, Role};

pub const WORKLOAD: BackgroundWorkload<Etcd> = BackgroundWorkload {
    interval: Span::seconds(2),
    clients: |world| world.roster().with_role(&Role::Client),
    requests: BackgroundRequests::RoundRobin(request),
};

fn request(world: &World<Etcd>, turn: Turn) -> Option<String> {
    let Node::Client(client) = world.node(turn.client)? else { return None };
    let is_watching = client.watches.iter().any(|watch| watch.keys == Keys::exact("x"));
    Some(if turn.index == 1 && !is_watching { "watch x".to_owned() } else { turn.put_or_get() })
}
