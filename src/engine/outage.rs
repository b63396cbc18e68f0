//! What cannot be had now. It follows from who is up, who reaches whom and what the system needs, however that came about.

use std::collections::BTreeSet;

use describe::sides::joined;
use describe::{Describe, Need, WaitsFor};
use sim::{Health, NodeId, World};
use worker_api::why::Outage;

/// Whole systems first, then those that wait for someone who cannot answer.
pub fn outages<P: Describe>(world: &World<P>, waits: &[WaitsFor]) -> Vec<Outage> {
    let net = Net { world };
    let needs = P::needs(world).into_iter().filter(|need| !need.is_met);
    let mut outages: Vec<Outage> = needs.filter_map(|need| net.outage(&need)).collect();
    for wait in waits {
        let (Some(who), Some(from)) = (wait.who.node, wait.from.iter().map(|party| party.node).collect()) else {
            continue;
        };
        let from: BTreeSet<NodeId> = from;
        if from.is_empty() || from.contains(&who) || wait.needs > 1 {
            continue;
        }
        let outage = net.outage(&Need::one_of(wait.what.clone(), from, false).by(who));
        outages.extend(outage.filter(|new| !outages.contains(new)));
    }
    outages
}

/// Whether somebody still misses it.
pub fn lacks<P: Describe>(world: &World<P>, outage: &Outage) -> bool {
    match outage.who {
        Some(_) => P::waits(world).iter().any(|wait| wait.who.node == outage.who && wait.what == outage.what),
        None => P::needs(world).iter().any(|need| need.what == outage.what && !need.is_met),
    }
}

struct Net<'w, P: Describe> {
    world: &'w World<P>,
}

impl<P: Describe> Net<'_, P> {
    /// None where all that is needed is there, and only time is missing.
    fn outage(&self, need: &Need) -> Option<Outage> {
        let reason = match need.by {
            Some(who) => self.unreached(who, need)?,
            None => self.apart(need)?,
        };
        let what = need.what.clone();
        let says = match need.by {
            Some(who) => format!("{} waits in vain for {what}: {reason}", self.name(who)),
            None => format!("No {what}: {reason}"),
        };
        Some(Outage { what, who: need.by, reason, says })
    }

    /// Why somebody reaches too few of those who could help.
    fn unreached(&self, who: NodeId, need: &Need) -> Option<String> {
        let reaches = |id| id == who || self.world.network().is_whole(who, id);
        let weight = self.weight(need, |id| self.is_up(id) && reaches(id));
        if weight >= need.enough || !self.is_up(who) {
            return None;
        }
        let far = need.voices.iter().map(|(id, _)| *id).filter(|id| self.is_up(*id) && !reaches(*id));
        let far: Vec<NodeId> = far.collect();
        let cut = (!far.is_empty()).then(|| format!("{} cannot reach {}", self.name(who), self.names(&far)));
        Some(cut.into_iter().chain(self.stopped(need)).collect::<Vec<_>>().join("; "))
    }

    /// Why none of them has enough of the others around it.
    fn apart(&self, need: &Need) -> Option<String> {
        let up: Vec<NodeId> = need.voices.iter().map(|(id, _)| *id).filter(|id| self.is_up(*id)).collect();
        let near = |a: NodeId, b: NodeId| a == b || self.world.network().is_whole(a, b);
        let around = |center: NodeId| self.weight(need, |id| up.contains(&id) && near(center, id));
        if up.iter().any(|id| around(*id) >= need.enough) {
            return None;
        }
        let are = if up.len() == 1 { "is" } else { "are" };
        let talk = if up.is_empty() {
            None
        } else if self.weight(need, |id| up.contains(&id)) < need.enough {
            let alone = if up.len() == 1 { " alone" } else { "" };
            Some(format!("{}{alone} {are} not enough", self.names(&up)))
        } else {
            let sides = joined(&up, &near);
            if sides.len() == 1 || sides.iter().all(|side| side.len() == 1) {
                Some(format!("{} {are} enough, but cannot talk", self.names(&up)))
            } else {
                let sides: Vec<String> = sides.iter().map(|side| self.names(side)).collect();
                Some(format!("no side is enough, {}", sides.join(" | ")))
            }
        };
        Some(talk.into_iter().chain(self.stopped(need)).collect::<Vec<_>>().join("; "))
    }

    /// `n3 is down`, `n1 and n4 are paused`
    fn stopped(&self, need: &Need) -> Vec<String> {
        let of = |is_paused: bool, word: &str| {
            let health = |id: &NodeId| self.world.slot(*id).health;
            let stopped = need.voices.iter().map(|(id, _)| *id);
            let stopped: Vec<NodeId> =
                stopped.filter(|id| !self.is_up(*id) && (health(id) == Health::Paused) == is_paused).collect();
            let are = if stopped.len() == 1 { "is" } else { "are" };
            (!stopped.is_empty()).then(|| format!("{} {are} {word}", self.names(&stopped)))
        };
        [of(false, "down"), of(true, "paused")].into_iter().flatten().collect()
    }

    fn is_up(&self, id: NodeId) -> bool {
        self.world.slot(id).health == Health::Up
    }

    fn weight(&self, need: &Need, counts: impl Fn(NodeId) -> bool) -> u32 {
        need.voices.iter().filter(|(id, _)| counts(*id)).map(|(_, weight)| weight).sum()
    }

    fn name(&self, id: NodeId) -> &str {
        self.world.roster().name(id)
    }

    /// `n1, n2 and n3`
    fn names(&self, ids: &[NodeId]) -> String {
        let names: Vec<&str> = ids.iter().map(|id| self.name(*id)).collect();
        match names.as_slice() {
            [] => String::new(),
            [one] => (*one).to_owned(),
            [before @ .., last] => format!("{} and {last}", before.join(", ")),
        }
    }
}
