//! The sides of a partition: the connected components of the servers, and the other nodes that belong to each.

use describe::reachability::connected_components;
use sim::NodeId;
use text::{Text, text};
use worker_api::status::Side;

use super::cluster::Cluster;
use super::walls::walled_groups;

/// The visible nodes, grouped by the servers that they can use, for the sentence. Without a partition there is at most one group.
pub struct Partition {
    groups: Vec<Group>,
}

pub struct Group {
    /// Empty if the group's members can use no server.
    pub servers: Vec<NodeId>,
    pub members: Vec<NodeId>,
}

impl Partition {
    pub fn of(cluster: &Cluster<'_>) -> Partition {
        if cluster.cuts.is_empty() {
            return Partition { groups: Vec::new() };
        }
        let components = |nodes: &[NodeId]| connected_components(nodes, &|a, b| cluster.is_connected(a, b));
        let group = |servers: Vec<NodeId>| Group { members: servers.clone(), servers };
        let mut groups: Vec<Group> = components(&cluster.service.servers).into_iter().map(group).collect();
        // The main side comes first, so that a node which reaches several sides and prefers none is placed there.
        groups.sort_by_key(|group| std::cmp::Reverse((group.servers.len(), serves(cluster, group))));
        let mut alone = Vec::new();
        for id in cluster.visible_nodes().filter(|id| !cluster.is_server(*id)) {
            match home(cluster, &groups, id) {
                Some(index) => groups[index].members.push(id),
                None => alone.push(id),
            }
        }
        groups.extend(components(&alone).into_iter().map(|members| Group { servers: Vec::new(), members }));
        groups.iter_mut().for_each(|group| group.members.sort());
        groups
            .sort_by_key(|group| std::cmp::Reverse((group.servers.len(), serves(cluster, group), group.members.len())));
        Partition { groups }
    }

    /// The side with the most servers, and the other sides. `None` without a partition.
    pub fn split(&self) -> Option<(&Group, &[Group])> {
        self.groups.split_first().filter(|(_, others)| !others.is_empty())
    }
}

/// The sides that the stage draws, with their labels.
pub fn walled_sides(cluster: &Cluster<'_>) -> Vec<Side> {
    let side = |members: Vec<NodeId>| {
        let group = Group { servers: members.iter().copied().filter(|id| cluster.is_server(*id)).collect(), members };
        let can_serve = serves(cluster, &group) || contains_any(&group, &cluster.service.independent);
        Side { can_serve, label: label(cluster, &group, can_serve), members: group.members }
    };
    walled_groups(cluster).into_iter().map(side).collect()
}

/// The index of the group of a node that is no server: that of its endpoint, or else the first that it can use.
fn home(cluster: &Cluster<'_>, groups: &[Group], id: NodeId) -> Option<usize> {
    let is_usable = |group: &Group| cluster.can_use(id, &group.servers);
    let endpoint = cluster.node(id).view.endpoint.filter(|endpoint| cluster.is_connected(id, *endpoint));
    let has_endpoint = |group: &Group| endpoint.is_some_and(|endpoint| group.servers.contains(&endpoint));
    // If the servers that it needs are themselves cut off, it stays with the others.
    let is_beside = |group: &Group| {
        cluster.route(id).is_some_and(|route| !contains_any(group, &route.servers))
            && group.servers.iter().all(|server| cluster.is_connected(id, *server))
    };
    (groups.iter().position(|group| has_endpoint(group) && is_usable(group)))
        .or_else(|| groups.iter().position(is_usable))
        .or_else(|| groups.iter().position(is_beside))
}

fn contains_any(group: &Group, servers: &[NodeId]) -> bool {
    servers.iter().any(|server| group.servers.contains(server))
}

fn serves(cluster: &Cluster<'_>, group: &Group) -> bool {
    contains_any(group, &cluster.service.serving)
}

fn label(cluster: &Cluster<'_>, group: &Group, can_serve: bool) -> Text {
    let own = cluster.service.side_labels.iter().find(|(id, _)| group.servers.contains(id));
    match own {
        Some((_, label)) => label.clone(),
        None if can_serve => text!("serving"),
        None if group.servers.is_empty() => text!("cut off"),
        None if cluster.service.election.is_some() => text!("cannot commit"),
        None => text!("cannot serve"),
    }
}
