//! The nodes of a fuzzed run.

use engine::Engine;
use engine::command::NodeSelector;
use engine::system::System;
use sim::{NodeId, NodeKind, Roster, Settings};

pub struct Cluster {
    roster: Roster<()>,
    /// The nodes that receive workload inputs: the clients, or the servers if there are no clients.
    pub requesters: Vec<(NodeId, NodeSelector)>,
    pub clients: Vec<NodeSelector>,
    /// All nodes that are not clients.
    pub servers: Vec<NodeSelector>,
    /// The zones that have nodes.
    pub zones: Vec<NodeSelector>,
    /// The protocol's own server actions, as (server, input).
    pub operator_commands: Vec<(NodeSelector, String)>,
    pub messages: &'static [&'static str],
}

impl Cluster {
    /// `engine` is a run with these settings that has just started.
    pub fn new(system: &dyn System, settings: &Settings, engine: &dyn Engine) -> Cluster {
        let roster = system.roster(settings);
        let selector = |id: &NodeId| NodeSelector(roster.name(*id).to_owned());
        let (clients, servers): (Vec<_>, Vec<_>) =
            roster.ids().partition(|id| roster.get(*id).kind == NodeKind::Client);
        let inputs = |id: &NodeId| engine.node_inputs(*id).into_iter().zip(std::iter::repeat(selector(id)));
        let zones = settings.topology.zones().iter().filter(|zone| !zone.nodes.is_empty());
        let requesters = if clients.is_empty() { &servers } else { &clients };
        Cluster {
            requesters: requesters.iter().map(|id| (*id, selector(id))).collect(),
            clients: clients.iter().map(selector).collect(),
            servers: servers.iter().map(selector).collect(),
            zones: zones.map(|zone| NodeSelector::new(&zone.name)).collect(),
            operator_commands: servers.iter().flat_map(inputs).map(|(input, node)| (node, input)).collect(),
            messages: system.message_names(),
            roster,
        }
    }

    pub fn node_count(&self) -> usize {
        self.roster.len()
    }

    pub fn all_nodes(&self) -> Vec<NodeSelector> {
        self.servers.iter().chain(&self.clients).cloned().collect()
    }

    /// The nodes of the kind [`NodeKind::Server`], which excludes resources and service instances.
    pub fn members(&self) -> impl Iterator<Item = NodeSelector> + '_ {
        self.roster.of_kind(NodeKind::Server).map(|id| self.selector(id))
    }

    pub fn resources(&self) -> impl Iterator<Item = NodeSelector> + '_ {
        self.roster.of_kind(NodeKind::Resource).map(|id| self.selector(id))
    }

    pub fn selector(&self, id: NodeId) -> NodeSelector {
        NodeSelector(self.roster.name(id).to_owned())
    }

    /// Returns `None` for a role or a zone.
    pub fn find(&self, selector: &NodeSelector) -> Option<NodeId> {
        self.roster.find(&selector.0)
    }
}
