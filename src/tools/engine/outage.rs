//! Derives outages from node health, reachability and the system's requirements, regardless of which faults caused
//! them.

use std::collections::BTreeSet;

use describe::reachability::connected_components;
use describe::{Describe, Requirement, WaitsFor};
use sim::{Health, NodeId, World};
use text::{Text, text};
use worker_api::outage::Outage;

/// Returns the unmet requirements first, then the waits for nodes that cannot respond.
pub fn outages<P: Describe>(world: &World<P>, waits: &[WaitsFor]) -> Vec<Outage> {
    let connectivity = Connectivity { world };
    let needs = P::requirements(world).into_iter().filter(|need| !need.is_met);
    let mut outages: Vec<Outage> = needs.filter_map(|need| connectivity.outage(&need)).collect();
    for wait in waits {
        let (Some(waiter), Some(from)) = (wait.waiter.node, wait.from.iter().map(|party| party.node).collect()) else {
            continue;
        };
        let from: BTreeSet<NodeId> = from;
        if from.is_empty() || from.contains(&waiter) || wait.required > 1 {
            continue;
        }
        let outage =
            connectivity.outage(&Requirement::one_of(wait.description.clone(), from, false).reachable_from(waiter));
        outages.extend(outage.filter(|new| !outages.contains(new)));
    }
    outages
}

/// Whether the thing that `outage` reports as missing is still missing.
pub fn is_outage_active<P: Describe>(world: &World<P>, outage: &Outage) -> bool {
    let is_unmet =
        |need: &Requirement| !need.is_met && need.reachable_from == outage.waiter && need.description == outage.missing;
    let is_awaited = |wait: &WaitsFor| wait.waiter.node == outage.waiter && wait.description == outage.missing;
    P::requirements(world).iter().any(is_unmet) || outage.waiter.is_some() && P::waits(world).iter().any(is_awaited)
}

struct Connectivity<'w, P: Describe> {
    world: &'w World<P>,
}

impl<P: Describe> Connectivity<'_, P> {
    /// Returns `None` if enough nodes are up and connected, so that the requirement needs only time.
    fn outage(&self, need: &Requirement) -> Option<Outage> {
        let reason = match need.reachable_from {
            Some(waiter) => self.unreachable_reason(waiter, need)?,
            None => self.no_quorum_reason(need)?,
        };
        let missing = need.description.clone();
        let description = match need.reachable_from {
            Some(waiter) => text!("{waiter} is waiting for {missing}: {reason}", waiter = self.name(waiter)),
            None => text!("No {missing}: {reason}"),
        };
        Some(Outage { missing, waiter: need.reachable_from, reason, description })
    }

    /// Why `waiter` reaches too few of the required nodes, if it does.
    fn unreachable_reason(&self, waiter: NodeId, need: &Requirement) -> Option<Text> {
        let reaches = |id| id == waiter || self.world.network().is_connected(waiter, id);
        let weight = self.weight(need, |id| self.is_up(id) && reaches(id));
        if weight >= need.threshold || !self.is_up(waiter) {
            return None;
        }
        let unreachable = need.weights.iter().map(|(id, _)| *id).filter(|id| self.is_up(*id) && !reaches(*id));
        let unreachable: Vec<NodeId> = unreachable.collect();
        let cut = (!unreachable.is_empty()).then(|| {
            text!("{waiter} cannot reach {nodes}", waiter = self.name(waiter), nodes = self.names(&unreachable))
        });
        Some(self.with_stopped(cut, need))
    }

    /// Why no running node reaches a quorum, if none does.
    fn no_quorum_reason(&self, need: &Requirement) -> Option<Text> {
        let up: Vec<NodeId> = need.weights.iter().map(|(id, _)| *id).filter(|id| self.is_up(*id)).collect();
        let are_connected = |a: NodeId, b: NodeId| a == b || self.world.network().is_connected(a, b);
        let reachable_weight = |center: NodeId| self.weight(need, |id| up.contains(&id) && are_connected(center, id));
        if up.iter().any(|id| reachable_weight(*id) >= need.threshold) {
            return None;
        }
        let nodes = self.names(&up);
        let reason = if up.is_empty() {
            None
        } else if self.weight(need, |id| up.contains(&id)) < need.threshold {
            Some(if up.len() == 1 { text!("{nodes} alone is not a quorum") } else { text!("{nodes} are not a quorum") })
        } else {
            let sides = connected_components(&up, &are_connected);
            if sides.len() == 1 || sides.iter().all(|side| side.len() == 1) {
                Some(text!("{nodes} would be a quorum but cannot reach each other"))
            } else {
                let sides = Text::join("{side} | {next}", sides.iter().map(|side| self.names(side)));
                Some(text!("no side has a quorum ({sides})"))
            }
        };
        Some(self.with_stopped(reason, need))
    }

    /// Appends the needed nodes that are down or paused to a reason.
    fn with_stopped(&self, reason: Option<Text>, need: &Requirement) -> Text {
        let stopped = need.weights.iter().map(|(id, _)| *id).filter(|id| !self.is_up(*id));
        let (paused, down): (Vec<NodeId>, _) = stopped.partition(|id| self.world.host(*id).health == Health::Paused);
        let down = match down.len() {
            0 => None,
            1 => Some(text!("{node} is down", node = self.names(&down))),
            _ => Some(text!("{nodes} are down", nodes = self.names(&down))),
        };
        let paused = match paused.len() {
            0 => None,
            1 => Some(text!("{node} is paused", node = self.names(&paused))),
            _ => Some(text!("{nodes} are paused", nodes = self.names(&paused))),
        };
        Text::join("{first}; {next}", [reason, down, paused].into_iter().flatten())
    }

    fn is_up(&self, id: NodeId) -> bool {
        self.world.host(id).health == Health::Up
    }

    fn weight(&self, need: &Requirement, counts: impl Fn(NodeId) -> bool) -> u32 {
        need.weights.iter().filter(|(id, _)| counts(*id)).map(|(_, weight)| weight).sum()
    }

    fn name(&self, id: NodeId) -> &str {
        self.world.roster().name(id)
    }

    /// Formats `n1, n2 and n3`.
    fn names(&self, ids: &[NodeId]) -> Text {
        let names: Vec<Text> = ids.iter().map(|id| Text::data(self.name(*id))).collect();
        match names.as_slice() {
            [] => Text::default(),
            [one] => one.clone(),
            [before @ .., last] => text!("{others} and {last}", others = Text::list(before)),
        }
    }
}
