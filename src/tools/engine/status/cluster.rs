//! The inputs of the status, without the protocol's types.

use std::collections::BTreeSet;

use describe::ServiceState;
use describe::calls::CallClause;
use describe::service::{ClientRoute, MAX_NAMES, name_list};
use sim::{NodeId, NodeKind};
use text::{Text, text};
use worker_api::frame::{Frame, Health, NodeFrame};

pub struct Cluster<'a> {
    pub frame: &'a Frame,
    pub service: ServiceState,
    /// Empty unless calls to a service are the subject.
    pub calls: Vec<CallClause>,
    /// The cut directions, as (from, to).
    pub cuts: BTreeSet<(NodeId, NodeId)>,
    pub slow_disks: Vec<NodeId>,
    pub failing_disks: Vec<NodeId>,
    /// Whether the leader took over after the oldest active fault.
    pub has_failed_over: bool,
    /// The number of operations that have failed or timed out since the last successful one.
    pub unsuccessful_streak: u32,
    /// See [`Availability::HARMS`](describe::Availability::HARMS).
    pub harms: &'static [(&'static str, &'static str)],
}

pub fn cuts(frame: &Frame) -> BTreeSet<(NodeId, NodeId)> {
    let directions = frame.links.iter().flat_map(|link| [(link.a, link.b, link.a_to_b), (link.b, link.a, link.b_to_a)]);
    directions.filter(|(.., direction)| direction.is_cut).map(|(from, to, _)| (from, to)).collect()
}

impl Cluster<'_> {
    pub fn node(&self, id: NodeId) -> &NodeFrame {
        &self.frame.nodes[usize::from(id.0)]
    }

    pub fn name(&self, id: NodeId) -> &str {
        &self.node(id).name
    }

    pub fn is_up(&self, id: NodeId) -> bool {
        self.node(id).health == Health::Up
    }

    /// Whether the stage shows the node.
    pub fn is_visible(&self, id: NodeId) -> bool {
        !self.node(id).view.is_idle
    }

    pub fn visible_nodes(&self) -> impl Iterator<Item = NodeId> {
        self.frame.nodes.iter().map(|node| node.id).filter(|id| self.is_visible(*id))
    }

    /// The running nodes that send requests to the servers.
    pub fn running_clients(&self) -> impl Iterator<Item = NodeId> {
        let is_client = |id: &NodeId| matches!(self.node(*id).kind, NodeKind::Client | NodeKind::Instance);
        self.visible_nodes().filter(is_client).filter(|id| self.is_up(*id))
    }

    pub fn is_server(&self, id: NodeId) -> bool {
        self.service.servers.contains(&id)
    }

    pub fn is_connected(&self, a: NodeId, b: NodeId) -> bool {
        !self.cuts.contains(&(a, b)) && !self.cuts.contains(&(b, a))
    }

    pub fn route(&self, client: NodeId) -> Option<&ClientRoute> {
        self.service.routes.iter().find(|route| route.client == client)
    }

    /// Whether a node has the links that it needs to work with these servers.
    pub fn can_use(&self, node: NodeId, servers: &[NodeId]) -> bool {
        let reaches = |server: &NodeId| self.is_connected(node, *server);
        let Some(route) = self.route(node) else { return servers.iter().any(reaches) };
        let mut needed = route.servers.iter().filter(|server| servers.contains(server)).peekable();
        needed.peek().is_some() && if route.needs_all { needed.all(reaches) } else { needed.any(reaches) }
    }

    /// Formats `n1, n2 and n3`, or `7 servers`. Servers are counted apart, because majorities depend on them.
    pub fn names(&self, ids: &[NodeId]) -> Text {
        let (servers, others): (Vec<NodeId>, Vec<NodeId>) =
            ids.iter().partition(|id| self.node(**id).kind == NodeKind::Server);
        if ids.len() > MAX_NAMES && servers.len() > 1 && !others.is_empty() {
            let servers = text!("{count} servers", count = servers.len());
            return match others[..] {
                [one] => text!("{others} and {last}", others = servers, last = self.name(one)),
                _ => text!("{servers} and {count} other nodes", count = others.len()),
            };
        }

        let all_are = |kind| ids.iter().all(|id| self.node(*id).kind == kind);
        let counted: fn(usize) -> Text = if all_are(NodeKind::Server) {
            |count| text!("{count} servers")
        } else if all_are(NodeKind::Client) {
            |count| text!("{count} clients")
        } else {
            |count| text!("{count} nodes")
        };
        name_list(ids.iter().map(|id| self.name(*id)), counted)
    }
}
