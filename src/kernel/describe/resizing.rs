//! How a system adds and removes servers.

use sim::{NodeId, Protocol, World};

use crate::Describe;
use crate::experiments::running_clients;

/// The way in which the number of servers changes.
pub enum Resizing<P: Protocol> {
    Fixed,
    /// The run restarts with another value of this option.
    Restart {
        option: &'static str,
    },
    Membership(MembershipChange<P>),
}

/// A change of membership in a running cluster. Its scripts are like those of an
/// [`Experiment`](crate::experiments::Experiment).
pub struct MembershipChange<P: Protocol> {
    /// The option that appends a server to the roster.
    pub option: &'static str,
    pub members: fn(&World<P>) -> Vec<NodeId>,
    /// Returns the script that makes a server a member. It contains `add-node`, because the server may be absent.
    pub add: fn(&World<P>, NodeId) -> Option<String>,
    /// Returns the script that ends a server's membership. The node is removed once that has succeeded.
    pub remove: fn(&World<P>, NodeId) -> Option<String>,
}

/// Returns a line in which a client sends `request`, followed by the name of `server`. The client preferably uses
/// another server that is serving.
pub fn admin_request<P: Describe>(world: &World<P>, request: &str, server: NodeId) -> Option<String> {
    let serving = P::service(world).serving;
    let client = running_clients(world).into_iter().min_by_key(|client| {
        let endpoint = P::node_view(world, *client).endpoint;
        let is_served = endpoint.is_some_and(|id| serving.contains(&id) && world.network().is_connected(*client, id));
        (!is_served, endpoint == Some(server))
    })?;
    Some(format!("{} {request} {}", world.roster().name(client), world.roster().name(server)))
}
