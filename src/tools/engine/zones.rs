//! The zones of a run: their members, and their description in a frame.

use std::sync::Arc;

use sim::{NodeId, Roster, Topology};
use worker_api::frame::{Health, NodeAction, NodeFrame, ZoneFrame};

use crate::command::NodeSelector;

/// A topology with its node names resolved.
#[derive(Debug)]
pub struct Zones {
    pub topology: Arc<Topology>,
    /// By zone, in roster order.
    members: Vec<Vec<NodeId>>,
}

impl Zones {
    pub fn new(topology: &Topology, roster: &Roster<()>) -> Zones {
        let members_of =
            |zone| roster.ids().filter(|id| topology.zone_index_of(roster.name(*id)) == Some(zone)).collect();
        Zones { topology: Arc::new(topology.clone()), members: (0..topology.zones().len()).map(members_of).collect() }
    }

    /// Returns the members of the zone that `selector` names, or `None` if it names no zone.
    pub fn members(&self, selector: &NodeSelector) -> Option<&[NodeId]> {
        let index = self.topology.zones().iter().position(|zone| zone.name == selector.0)?;
        Some(&self.members[index])
    }

    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.topology.zones().iter().map(|zone| zone.name.as_str())
    }

    pub fn frames(&self, nodes: &[NodeFrame], is_cut: &dyn Fn(NodeId, NodeId) -> bool) -> Vec<ZoneFrame> {
        let frame = |(index, (name, members)): (usize, (&str, &Vec<NodeId>))| ZoneFrame {
            name: name.to_owned(),
            members: members.clone(),
            round_trips: (0..self.members.len()).map(|other| self.topology.rtt_by_index(index, other)).collect(),
            actions: actions(name, members, nodes, is_cut),
        };
        self.names().zip(&self.members).enumerate().map(frame).collect()
    }
}

/// The commands on a zone that have an effect now.
fn actions(
    name: &str,
    members: &[NodeId],
    nodes: &[NodeFrame],
    is_cut: &dyn Fn(NodeId, NodeId) -> bool,
) -> Vec<NodeAction> {
    let any = |test: fn(Health) -> bool| members.iter().any(|id| test(nodes[usize::from(id.0)].health));
    let any_link = |cut: bool| {
        let mut outside = nodes.iter().map(|node| node.id).filter(|id| !members.contains(id));
        outside.any(|other| members.iter().any(|id| is_cut(*id, other) == cut || is_cut(other, *id) == cut))
    };
    let is_alive = any(|health| !health.is_down());
    let candidates = [
        (any(Health::is_down), "Restart", "restart", "", true),
        (is_alive, "Power loss", "crash", " power", true),
        (is_alive, "Crash", "crash", "", true),
        (any(|health| health == Health::Paused), "Resume", "resume", "", true),
        (any(|health| health == Health::Up), "Pause", "pause", "", true),
        (any_link(false), "Isolate", "isolate", "", true),
        (any_link(true), "Reconnect", "rejoin", "", !any_link(false)),
        (is_alive, "Orderly shutdown", "stop", "", false),
    ];
    let available = candidates.into_iter().filter(|(is_available, ..)| *is_available);
    available
        .map(|(_, label, verb, suffix, is_primary)| NodeAction {
            label: label.into(),
            command: format!("{verb} {name}{suffix}"),
            disabled_reason: None,
            is_primary,
        })
        .collect()
}
