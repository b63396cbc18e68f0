//! Zones, and the round-trip times between them. They are part of a run's settings, so no fault changes them.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::id::{NodeId, Roster};
use super::time::Span;

/// A named group of nodes that share a location, such as a rack, an availability zone or a region.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Zone {
    pub name: String,
    /// Node names; may be empty.
    pub nodes: Vec<String>,
}

/// The zones of a cluster. A node is in at most one. Links without a round-trip time have the `latency` option's.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Topology {
    zones: Vec<Zone>,
    /// Row `i` has the round-trip times between zone `i` and the zones `0..=i`.
    round_trips: Vec<Vec<Option<Span>>>,
}

impl Topology {
    pub const MAX_ZONES: usize = 9;
    /// Twice the bounds of the `latency` option.
    pub const MIN_RTT: Span = Span::micros(2);
    pub const MAX_RTT: Span = Span::seconds(20);

    pub fn is_empty(&self) -> bool {
        self.zones.is_empty()
    }

    /// Returns the zones in the order of their creation.
    pub fn zones(&self) -> &[Zone] {
        &self.zones
    }

    pub fn zone(&self, name: &str) -> Option<&Zone> {
        self.zones.iter().find(|zone| zone.name == name)
    }

    pub fn zone_of(&self, node: &str) -> Option<&Zone> {
        self.zone_index_of(node).map(|index| &self.zones[index])
    }

    /// Returns the index in [`Topology::zones`] of a node's zone.
    pub fn zone_index_of(&self, node: &str) -> Option<usize> {
        self.zones.iter().position(|zone| zone.nodes.iter().any(|member| member == node))
    }

    fn index(&self, zone: &str) -> Option<usize> {
        self.zones.iter().position(|other| other.name == zone)
    }

    /// Returns the round-trip time between two zones, or within one, if it is set.
    pub fn rtt(&self, a: &str, b: &str) -> Option<Span> {
        self.rtt_by_index(self.index(a)?, self.index(b)?)
    }

    /// Like [`Topology::rtt`], for indexes in [`Topology::zones`].
    pub fn rtt_by_index(&self, a: usize, b: usize) -> Option<Span> {
        self.round_trips.get(a.max(b))?[a.min(b)]
    }

    /// Returns the longest round-trip time that is set.
    pub fn max_rtt(&self) -> Option<Span> {
        self.round_trips.iter().flatten().copied().max().flatten()
    }

    /// Creates an empty zone unless it exists, and returns its index.
    pub fn add_zone(&mut self, name: &str) -> usize {
        self.index(name).unwrap_or_else(|| {
            self.zones.push(Zone { name: name.to_owned(), nodes: Vec::new() });
            self.round_trips.push(vec![None; self.zones.len()]);
            self.zones.len() - 1
        })
    }

    /// Removes a zone and its round-trip times. Its nodes are left without a zone.
    pub fn remove_zone(&mut self, name: &str) {
        let Some(index) = self.index(name) else { return };
        self.zones.remove(index);
        self.round_trips.remove(index);
        for row in &mut self.round_trips[index..] {
            row.remove(index);
        }
    }

    pub fn rename_zone(&mut self, name: &str, new_name: &str) {
        if let Some(index) = self.index(name) {
            new_name.clone_into(&mut self.zones[index].name);
        }
    }

    /// Moves a node into a zone, which is created if necessary.
    pub fn assign(&mut self, node: &str, zone: &str) {
        self.unassign(node);
        let index = self.add_zone(zone);
        self.zones[index].nodes.push(node.to_owned());
    }

    pub fn unassign(&mut self, node: &str) {
        for zone in &mut self.zones {
            zone.nodes.retain(|member| member != node);
        }
    }

    /// Sets the round-trip time between two zones, or within one. They are created if necessary.
    pub fn set_rtt(&mut self, a: &str, b: &str, rtt: Span) {
        let (a, b) = (self.add_zone(a), self.add_zone(b));
        self.round_trips[a.max(b)][a.min(b)] = Some(rtt);
    }

    /// Adapts the zones to another roster. Removed nodes leave their zones, which remain even if they become empty. A new
    /// node joins the zone with the fewest nodes of its kind, unless an earlier node of that kind has no zone.
    pub fn fit(&mut self, before: &Roster<()>, after: &Roster<()>) {
        for zone in &mut self.zones {
            zone.nodes.retain(|node| after.find(node).is_some());
        }
        for id in after.ids().filter(|id| before.find(after.name(*id)).is_none()) {
            let mut earlier = after.of_kind(after.get(id).kind).take_while(|other| *other < id);
            if earlier.all(|other| self.zone_of(after.name(other)).is_some()) {
                self.join_smallest_zone(after, id);
            }
        }
    }

    fn join_smallest_zone(&mut self, roster: &Roster<()>, id: NodeId) {
        let letter = roster.get(id).kind.letter();
        let size = |zone: &&mut Zone| zone.nodes.iter().filter(|node| node.starts_with(letter)).count();
        if let Some(zone) = self.zones.iter_mut().min_by_key(size) {
            zone.nodes.push(roster.name(id).to_owned());
        }
    }
}

/// Writes the `zone` and `rtt` lines of a script.
impl fmt::Display for Topology {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for zone in &self.zones {
            write!(f, "zone {}", zone.name)?;
            zone.nodes.iter().try_for_each(|node| write!(f, " {node}"))?;
            writeln!(f)?;
        }
        for (a, first) in self.zones.iter().enumerate() {
            for (b, second) in self.zones.iter().enumerate().skip(a) {
                if let Some(rtt) = self.rtt_by_index(a, b) {
                    writeln!(f, "rtt {} {} {rtt}", first.name, second.name)?;
                }
            }
        }
        Ok(())
    }
}

/// A common deployment. Its round-trip times are examples of the usual magnitude, not measurements.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TopologyPreset {
    OneRack,
    ThreeZones,
    TwoRegions,
    ThreeContinents,
}

impl TopologyPreset {
    pub const ALL: [TopologyPreset; 4] = [
        TopologyPreset::OneRack,
        TopologyPreset::ThreeZones,
        TopologyPreset::TwoRegions,
        TopologyPreset::ThreeContinents,
    ];

    /// Returns the preset's zones, with the nodes of each kind spread over them round robin.
    pub fn topology(self, roster: &Roster<()>) -> Topology {
        // Each zone with its round-trip times in microseconds: to the earlier zones, then within itself.
        let zones: &[(&str, &[u64])] = match self {
            TopologyPreset::OneRack => &[("rack", &[200])],
            TopologyPreset::ThreeZones => &[("a", &[500]), ("b", &[2_000, 500]), ("c", &[2_000, 2_000, 500])],
            TopologyPreset::TwoRegions => &[("east", &[500]), ("west", &[70_000, 500])],
            TopologyPreset::ThreeContinents => {
                &[("america", &[500]), ("europe", &[80_000, 500]), ("asia", &[160_000, 220_000, 500])]
            }
        };
        let mut topology = Topology::default();
        for (name, round_trips) in zones {
            for ((other, _), micros) in zones.iter().zip(*round_trips) {
                topology.set_rtt(other, name, Span::micros(*micros));
            }
        }
        for id in roster.ids() {
            topology.join_smallest_zone(roster, id);
        }
        topology
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::NodeKind;

    fn roster(servers: usize, clients: usize) -> Roster<()> {
        let mut roster = Roster::default();
        for kind in [vec![NodeKind::Server; servers], vec![NodeKind::Client; clients]].concat() {
            roster.add(kind, ());
        }
        roster
    }

    fn members(topology: &Topology) -> Vec<String> {
        topology.zones().iter().map(|zone| zone.nodes.join(" ")).collect()
    }

    #[test]
    fn a_preset_is_written_as_script_lines() {
        let lines =
            "zone east n1 n3 c1\nzone west n2 c2\nrtt east east 500us\nrtt east west 70ms\nrtt west west 500us\n";
        assert_eq!(TopologyPreset::TwoRegions.topology(&roster(3, 2)).to_string(), lines);
    }

    #[test]
    fn zones_follow_the_number_of_nodes() {
        let mut topology = TopologyPreset::ThreeZones.topology(&roster(5, 1));
        topology.fit(&roster(5, 1), &roster(2, 1));
        assert_eq!(members(&topology), ["n1 c1", "n2", ""]);
        topology.unassign("c1");
        topology.fit(&roster(2, 1), &roster(4, 2));
        assert_eq!(members(&topology), ["n1 n4", "n2", "n3"]);
    }

    #[test]
    fn removing_a_zone_keeps_the_other_round_trip_times() {
        let mut topology = TopologyPreset::ThreeContinents.topology(&roster(3, 0));
        topology.remove_zone("europe");
        assert_eq!(topology.rtt("asia", "america"), Some(Span::millis(160)));
        assert_eq!((topology.rtt("asia", "asia"), topology.rtt("asia", "europe")), (Some(Span(500)), None));
        assert_eq!((topology.zone_of("n2"), topology.max_rtt()), (None, Some(Span::millis(160))));
    }
}
