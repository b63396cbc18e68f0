//! The clause that names the active faults.

use sim::{NodeId, NodeKind};
use text::{Text, text};
use worker_api::frame::{Health, LinkDirection, LinkFrame};
use worker_api::status::{StatusLevel, StatusTopic};

use super::Clause;
use super::cluster::Cluster;
use super::sides::{Group, Partition};

/// What has happened to a node. A node that is stopped and cut off counts as stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeFault {
    Down,
    Paused,
    CutOff,
}

impl NodeFault {
    const ALL: [NodeFault; 3] = [NodeFault::Down, NodeFault::Paused, NodeFault::CutOff];

    /// The predicate of `n1 is down`.
    pub fn state(self) -> Text {
        match self {
            NodeFault::Down => text!("is down"),
            NodeFault::Paused => text!("is paused"),
            NodeFault::CutOff => text!("is cut off"),
        }
    }

    fn plural_state(self) -> Text {
        match self {
            NodeFault::Down => text!("are down"),
            NodeFault::Paused => text!("are paused"),
            NodeFault::CutOff => text!("are cut off"),
        }
    }
}

/// The active faults of the visible nodes.
pub struct Faults<'a> {
    cluster: &'a Cluster<'a>,
    nodes: Vec<(NodeId, NodeFault)>,
    /// The nodes whose fault another clause reports.
    taken: Vec<NodeId>,
    /// The number of sides, if there are several and none has most of the servers.
    fragments: Option<usize>,
    /// The cut links that the cut-off nodes do not account for.
    cut_links: Vec<&'a LinkFrame>,
    /// A fault that only slows or disturbs. It is named if there is no other.
    minor: Option<Text>,
}

impl<'a> Faults<'a> {
    pub fn of(cluster: &'a Cluster<'a>, partition: &Partition) -> Faults<'a> {
        let split = partition.split();
        let is_apart = |id: NodeId| split.is_some_and(|(main, _)| is_cut_off(cluster, main, id));
        let fault = |id: NodeId| match cluster.node(id).health {
            Health::Crashed | Health::PowerLost if cluster.service.spares.contains(&id) => None,
            Health::Crashed | Health::PowerLost => Some((id, NodeFault::Down)),
            Health::Paused => Some((id, NodeFault::Paused)),
            Health::Up => is_apart(id).then_some((id, NodeFault::CutOff)),
        };
        let is_named = |link: &&LinkFrame| {
            (link.a_to_b.is_cut || link.b_to_a.is_cut)
                && [link.a, link.b].iter().all(|id| cluster.is_visible(*id) && !is_apart(*id))
        };
        let fragments = split.and_then(|(main, others)| {
            let is_fragment = |group: &&Group| group.servers.iter().any(|id| !cluster.node(*id).health.is_down());
            let count = 1 + others.iter().filter(is_fragment).count();
            (count > 2 && 2 * main.servers.len() <= cluster.service.servers.len()).then_some(others.len() + 1)
        });
        Faults {
            cluster,
            nodes: cluster.visible_nodes().filter_map(fault).collect(),
            taken: Vec::new(),
            fragments,
            cut_links: cluster.frame.links.iter().filter(is_named).collect(),
            minor: minor_fault(cluster),
        }
    }

    /// Whether there is nothing to report.
    pub fn is_empty(&self) -> bool {
        self.are_minor() && self.minor.is_none()
    }

    /// Whether there are faults, and other clauses report all of them.
    pub fn are_all_taken(&self) -> bool {
        !self.taken.is_empty() && self.is_empty()
    }

    /// Whether nothing that is left to report is stopped or cut.
    pub fn are_minor(&self) -> bool {
        self.nodes.len() == self.taken.len() && self.cut_links.is_empty()
    }

    /// Whether a fault concerns more than the clients and the resources.
    pub fn affects_servers(&self) -> bool {
        let is_server = |id| self.cluster.is_server(id) || self.cluster.node(id).kind == NodeKind::Server;
        self.nodes.iter().any(|(id, _)| is_server(*id))
            || self.cut_links.iter().any(|link| is_server(link.a) && is_server(link.b))
            || self.minor.is_some()
    }

    pub fn of_node(&self, id: NodeId) -> Option<NodeFault> {
        self.nodes.iter().find(|(node, _)| *node == id).map(|(_, fault)| *fault)
    }

    /// Returns a node's fault and leaves it to the caller to report, unless other nodes have the same fault.
    pub fn take(&mut self, id: NodeId) -> Option<NodeFault> {
        let fault = self.of_node(id).filter(|fault| self.with(*fault) == [id])?;
        self.taken.push(id);
        Some(fault)
    }

    fn with(&self, fault: NodeFault) -> Vec<NodeId> {
        let nodes = self.nodes.iter().filter(|(id, other)| *other == fault && !self.taken.contains(id));
        nodes.map(|(id, _)| *id).collect()
    }

    pub(super) fn clause(&self) -> Option<Clause> {
        let mut parts: Vec<Text> = NodeFault::ALL.into_iter().filter_map(|fault| self.node_part(fault)).collect();
        if parts.len() == NodeFault::ALL.len() {
            parts = vec![text!("{count} nodes are down, paused or cut off", count = self.nodes.len())];
        } else if parts.len() < 2 {
            parts.extend(self.link_part());
        }
        if parts.is_empty() {
            parts.push(self.minor.clone()?);
        }
        let text = Text::join("{fault}; {next}", parts);
        Some(Clause { text, level: StatusLevel::Degraded, topic: StatusTopic::Fault })
    }

    fn node_part(&self, fault: NodeFault) -> Option<Text> {
        let ids = self.with(fault);
        let state = match (ids.as_slice(), fault, self.fragments) {
            ([], ..) => return None,
            (_, NodeFault::CutOff, Some(count)) => return Some(text!("the network is split into {count} parts")),
            ([_], ..) => fault.state(),
            _ => fault.plural_state(),
        };
        Some(text!("{nodes} {state}", nodes = self.cluster.names(&ids)))
    }

    fn link_part(&self) -> Option<Text> {
        let name = |id| self.cluster.name(id);
        Some(match self.cut_links.as_slice() {
            [] => return None,
            [link] if link.a_to_b.is_cut && link.b_to_a.is_cut => {
                text!("the link between {a} and {b} is cut", a = name(link.a), b = name(link.b))
            }
            [link] => {
                let (from, to) = if link.a_to_b.is_cut { (link.a, link.b) } else { (link.b, link.a) };
                text!("messages from {from} do not reach {to}", from = name(from), to = name(to))
            }
            links => text!("{count} links are cut", count = links.len()),
        })
    }
}

/// Whether a node is separated from the main side. A client on another side is not if it could move to the main one.
fn is_cut_off(cluster: &Cluster<'_>, main: &Group, id: NodeId) -> bool {
    if main.members.contains(&id) {
        return false;
    }
    let is_beyond_reach = || main.servers.iter().all(|server| !cluster.is_connected(id, *server));
    let needs_main = cluster.route(id).is_none_or(|route| route.servers.iter().any(|id| main.servers.contains(id)));
    cluster.is_server(id) || if needs_main { !cluster.can_use(id, &main.servers) } else { is_beyond_reach() }
}

/// The most serious of the faults that stop no node and cut no link.
fn minor_fault(cluster: &Cluster<'_>) -> Option<Text> {
    let first = |ids: &[NodeId]| ids.iter().find(|id| cluster.is_visible(**id)).map(|id| cluster.name(*id));
    let links = |matches: fn(&LinkDirection) -> bool| {
        let is_faulty = |link: &&LinkFrame| {
            (matches(&link.a_to_b) || matches(&link.b_to_a)) && cluster.is_visible(link.a) && cluster.is_visible(link.b)
        };
        match cluster.frame.links.iter().filter(is_faulty).collect::<Vec<_>>().as_slice() {
            [] => None,
            [link] => Some(text!("between {a} and {b}", a = cluster.name(link.a), b = cluster.name(link.b))),
            links => Some(text!("on {count} links", count = links.len())),
        }
    };
    let drifting = cluster.frame.nodes.iter().filter(|node| node.clock_drift_ppm != 0);
    let drifting: Vec<NodeId> = drifting.map(|node| node.id).collect();
    (first(&cluster.failing_disks).map(|node| text!("the disk of {node} is failing")))
        .or_else(|| links(|link| link.is_held).map(|place| text!("messages are held {place}")))
        .or_else(|| links(|link| link.loss_percent > 0).map(|place| text!("messages get lost {place}")))
        .or_else(|| {
            let is_slow = |link: &LinkDirection| link.extra_delay.0 > 0 || link.bandwidth.is_some();
            links(is_slow).map(|place| text!("messages are slow {place}"))
        })
        .or_else(|| first(&cluster.slow_disks).map(|node| text!("the disk of {node} is slow")))
        .or_else(|| links(|link| link.duplicate_percent > 0).map(|place| text!("messages are duplicated {place}")))
        .or_else(|| first(&drifting).map(|node| text!("the clock of {node} drifts")))
}
