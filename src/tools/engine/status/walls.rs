//! The sides that the stage separates by walls. They follow from the cut links alone, so that a retry or an election never
//! changes them, and no message can pass from one to another.

use describe::reachability::connected_components;
use sim::{NodeId, NodeKind};

use super::cluster::Cluster;

/// Returns the sorted members of each side, or nothing without a partition. A node that reaches several sides is on none.
pub fn walled_groups(cluster: &Cluster<'_>) -> Vec<Vec<NodeId>> {
    if cluster.cuts.is_empty() {
        return Vec::new();
    }
    let frame = cluster.frame;
    let reaches = |a, b| can_exchange(cluster, a, b);
    let is_server =
        |id: &NodeId| matches!(cluster.node(*id).kind, NodeKind::Server | NodeKind::Broker | NodeKind::Coordinator);
    // An idle resource counts, because its first write must not change the sides.
    let nodes = frame.nodes.iter().filter(|node| frame.shows(node) || node.kind == NodeKind::Resource);
    let (servers, others): (Vec<NodeId>, Vec<NodeId>) = nodes.map(|node| node.id).partition(is_server);

    let components = connected_components(&servers, &reaches);
    let mut groups = components.clone();
    let mut stranded = Vec::new();
    for &id in &others {
        let mut reached =
            (0..groups.len()).filter(|index| components[*index].iter().any(|server| reaches(id, *server)));
        match (reached.next(), reached.next()) {
            (None, _) => stranded.push(id),
            (Some(index), None) => groups[index].push(id),
            (Some(_), Some(_)) => {}
        }
    }
    groups.extend(connected_components(&stranded, &|a, b| is_open(cluster, a, b)));

    // Clients, instances and resources may still reach each other. Resources come last in a roster, and give way first.
    for &id in others.iter().rev().filter(|id| !stranded.contains(id)) {
        let Some(own) = groups.iter().position(|group| group.contains(&id)) else { continue };
        let mut strangers = groups[..own].iter().chain(&groups[own + 1..]).flatten();
        if strangers.any(|other| reaches(id, *other)) {
            groups[own].retain(|member| *member != id);
        }
    }

    groups.iter_mut().for_each(|group| group.sort());
    groups.sort();
    if groups.len() > 1 { groups } else { Vec::new() }
}

/// Whether at least one direction of a link is not cut.
fn is_open(cluster: &Cluster<'_>, a: NodeId, b: NodeId) -> bool {
    !cluster.cuts.contains(&(a, b)) || !cluster.cuts.contains(&(b, a))
}

/// Whether a message can pass between two nodes. Two clients, or two instances, exchange messages only by gossip.
fn can_exchange(cluster: &Cluster<'_>, a: NodeId, b: NodeId) -> bool {
    let kind = cluster.node(a).kind;
    let are_peers = kind == cluster.node(b).kind && matches!(kind, NodeKind::Client | NodeKind::Instance);
    is_open(cluster, a, b) && (!are_peers || !cluster.frame.membership.is_empty())
}
