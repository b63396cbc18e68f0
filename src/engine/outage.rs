//! What cannot be had now. It follows from who is up, who reaches whom and what the system needs, however that came about.

use std::collections::BTreeSet;

use describe::reachability::connected_components;
use describe::{Describe, Requirement, WaitsFor};
use sim::{Health, NodeId, World};
use text::{Text, text};
use worker_api::why::Outage;

/// Whole systems first, then those that wait for someone who cannot answer.
pub fn outages<P: Describe>(world: &World<P>, waits: &[WaitsFor]) -> Vec<Outage> {
    let net = Net { world };
    let needs = P::requirements(world).into_iter().filter(|need| !need.is_met);
    let mut outages: Vec<Outage> = needs.filter_map(|need| net.outage(&need)).collect();
    for wait in waits {
        let (Some(who), Some(from)) = (wait.waiter.node, wait.from.iter().map(|party| party.node).collect()) else {
            continue;
        };
        let from: BTreeSet<NodeId> = from;
        if from.is_empty() || from.contains(&who) || wait.required > 1 {
            continue;
        }
        let outage = net.outage(&Requirement::one_of(wait.description.clone(), from, false).reachable_from(who));
        outages.extend(outage.filter(|new| !outages.contains(new)));
    }
    outages
}

/// Whether somebody still misses it.
pub fn lacks<P: Describe>(world: &World<P>, outage: &Outage) -> bool {
    match outage.waiter {
        Some(_) => {
            P::waits(world).iter().any(|wait| wait.waiter.node == outage.waiter && wait.description == outage.missing)
        }
        None => P::requirements(world).iter().any(|need| need.description == outage.missing && !need.is_met),
    }
}

struct Net<'w, P: Describe> {
    world: &'w World<P>,
}

impl<P: Describe> Net<'_, P> {
    /// None where all that is needed is there, and only time is missing.
    fn outage(&self, need: &Requirement) -> Option<Outage> {
        let reason = match need.reachable_from {
            Some(who) => self.unreached(who, need)?,
            None => self.apart(need)?,
        };
        let what = need.description.clone();
        let says = match need.reachable_from {
            Some(who) => text!("{who} is waiting for {what}: {reason}", who = self.name(who)),
            None => text!("No {what}: {reason}"),
        };
        Some(Outage { missing: what, waiter: need.reachable_from, reason, description: says })
    }

    /// Why somebody reaches too few of those who could help.
    fn unreached(&self, who: NodeId, need: &Requirement) -> Option<Text> {
        let reaches = |id| id == who || self.world.network().is_connected(who, id);
        let weight = self.weight(need, |id| self.is_up(id) && reaches(id));
        if weight >= need.threshold || !self.is_up(who) {
            return None;
        }
        let far = need.weights.iter().map(|(id, _)| *id).filter(|id| self.is_up(*id) && !reaches(*id));
        let far: Vec<NodeId> = far.collect();
        let cut = (!far.is_empty())
            .then(|| text!("{who} cannot reach {nodes}", who = self.name(who), nodes = self.names(&far)));
        Some(self.with_stopped(cut, need))
    }

    /// Why none of them has enough of the others around it.
    fn apart(&self, need: &Requirement) -> Option<Text> {
        let up: Vec<NodeId> = need.weights.iter().map(|(id, _)| *id).filter(|id| self.is_up(*id)).collect();
        let near = |a: NodeId, b: NodeId| a == b || self.world.network().is_connected(a, b);
        let around = |center: NodeId| self.weight(need, |id| up.contains(&id) && near(center, id));
        if up.iter().any(|id| around(*id) >= need.threshold) {
            return None;
        }
        let nodes = self.names(&up);
        let talk = if up.is_empty() {
            None
        } else if self.weight(need, |id| up.contains(&id)) < need.threshold {
            Some(if up.len() == 1 { text!("{nodes} alone is not a quorum") } else { text!("{nodes} are not a quorum") })
        } else {
            let sides = connected_components(&up, &near);
            if sides.len() == 1 || sides.iter().all(|side| side.len() == 1) {
                Some(text!("{nodes} would be a quorum but cannot reach each other"))
            } else {
                let sides = Text::join("{side} | {next}", sides.iter().map(|side| self.names(side)));
                Some(text!("no side has a quorum ({sides})"))
            }
        };
        Some(self.with_stopped(talk, need))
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

    /// `n1, n2 and n3`
    fn names(&self, ids: &[NodeId]) -> Text {
        let names: Vec<Text> = ids.iter().map(|id| Text::data(self.name(*id))).collect();
        match names.as_slice() {
            [] => Text::default(),
            [one] => one.clone(),
            [before @ .., last] => text!("{others} and {last}", others = Text::list(before)),
        }
    }
}
