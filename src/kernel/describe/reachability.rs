//! Computes the sides of a network partition.

use sim::{Protocol, World};
use text::{Text, text};

use super::NodeId;
use crate::service::name_list;

/// Explains why the servers in `up` cannot form a majority of `voters`. Returns `None` if they can, or if there are none.
pub fn quorum_shortfall(up: &[&str], voters: usize) -> Option<Text> {
    let needed = voters / 2 + 1;
    if up.is_empty() || up.len() >= needed {
        return None;
    }
    let servers = name_list(up, |count| text!("{count} servers"));
    Some(text!("{servers} cannot reach a quorum ({needed} of {voters} voters)"))
}

/// Returns the connected components of an undirected graph, sorted.
pub fn connected_components(nodes: &[NodeId], is_adjacent: &dyn Fn(NodeId, NodeId) -> bool) -> Vec<Vec<NodeId>> {
    let mut groups: Vec<Vec<NodeId>> = Vec::new();
    for &id in nodes {
        let mut component = vec![id];
        groups.retain(|group| {
            let is_adjacent = group.iter().any(|other| is_adjacent(id, *other));
            if is_adjacent {
                component.extend(group);
            }
            !is_adjacent
        });
        component.sort();
        groups.push(component);
    }
    groups.sort();
    groups
}

/// The graph of a partition. Servers are adjacent if their link is intact in both directions. A client is adjacent only
/// to its home server, so it never joins two sides.
pub struct Reachability<'a> {
    nodes: u16,
    is_server: &'a dyn Fn(NodeId) -> bool,
    home_server: &'a dyn Fn(NodeId) -> Option<NodeId>,
    is_connected: Box<dyn Fn(NodeId, NodeId) -> bool + 'a>,
}

impl<'a> Reachability<'a> {
    pub fn of<P: Protocol>(
        world: &'a World<P>,
        is_server: &'a dyn Fn(NodeId) -> bool,
        home_server: &'a dyn Fn(NodeId) -> Option<NodeId>,
    ) -> Reachability<'a> {
        let is_connected = Box::new(|a, b| world.network().is_connected(a, b));
        Reachability { nodes: world.roster().len() as u16, is_server, home_server, is_connected }
    }

    /// Also treats the pairs for which `is_excluded` is true as disconnected.
    #[must_use]
    pub fn excluding(self, is_excluded: impl Fn(NodeId, NodeId) -> bool + 'a) -> Reachability<'a> {
        let is_connected = self.is_connected;
        Reachability { is_connected: Box::new(move |a, b| is_connected(a, b) && !is_excluded(a, b)), ..self }
    }

    /// Returns the connected components that contain a server.
    pub fn groups(&self) -> Vec<Vec<NodeId>> {
        let nodes: Vec<NodeId> = (0..self.nodes).map(NodeId).collect();
        let mut groups = connected_components(&nodes, &|a, b| self.is_adjacent(a, b));
        groups.retain(|group| group.iter().any(|id| (self.is_server)(*id)));
        groups
    }

    /// Returns the sides of the partition; empty while all servers are connected.
    pub fn sides(&self) -> Vec<Vec<NodeId>> {
        let groups = self.groups();
        if groups.len() < 2 { Vec::new() } else { groups }
    }

    fn is_adjacent(&self, a: NodeId, b: NodeId) -> bool {
        match ((self.is_server)(a), (self.is_server)(b)) {
            (true, true) => (self.is_connected)(a, b),
            (false, true) => (self.home_server)(a) == Some(b),
            (true, false) => (self.home_server)(b) == Some(a),
            (false, false) => false,
        }
    }
}

/// Returns the first of the servers that a client can reach.
pub fn first_reachable<P: Protocol>(
    world: &World<P>,
    client: NodeId,
    mut servers: impl Iterator<Item = NodeId>,
) -> Option<NodeId> {
    servers.find(|server| world.network().is_connected(client, *server))
}

/// Picks a home for a client without a session: the first server that it reaches, if that one reaches all the others
/// that the client reaches.
pub fn unambiguous_server<P: Protocol>(
    world: &World<P>,
    client: NodeId,
    servers: impl Iterator<Item = NodeId>,
) -> Option<NodeId> {
    let reached: Vec<NodeId> = servers.filter(|server| world.network().is_connected(client, *server)).collect();
    let first = *reached.first()?;
    reached[1..].iter().all(|other| world.network().is_connected(first, *other)).then_some(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Nodes 0 to 2 are servers, 3 and 4 clients. Client 4 reaches no server.
    fn sides(cut: &'static [(u16, u16)]) -> Vec<Vec<u16>> {
        let is_connected = move |a: NodeId, b: NodeId| !cut.contains(&(a.0.min(b.0), a.0.max(b.0)));
        let home_server = move |client: NodeId| {
            [1, 0, 2].map(NodeId).into_iter().find(|id| client.0 == 3 && is_connected(*id, client))
        };
        let reachability = Reachability {
            nodes: 5,
            is_server: &|id| id.0 < 3,
            home_server: &home_server,
            is_connected: Box::new(is_connected),
        };
        reachability.sides().iter().map(|side| side.iter().map(|id| id.0).collect()).collect()
    }

    #[test]
    fn sides_are_the_connected_components() {
        assert!(sides(&[]).is_empty(), "all servers are together");
        assert!(sides(&[(0, 2)]).is_empty(), "server 1 connects the others");
        assert_eq!(sides(&[(0, 2), (1, 2)]), [vec![0, 1, 3], vec![2]], "a client is on the side of its home server");
        assert_eq!(sides(&[(0, 1), (0, 2), (1, 3)]), [vec![0, 3], vec![1, 2]], "the client falls back to server 0");
        assert_eq!(sides(&[(0, 1), (0, 2), (1, 2)]), [vec![0], vec![1, 3], vec![2]]);
    }
}
