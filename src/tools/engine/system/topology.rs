//! Builds a topology from `zone` and `rtt` lines, checking their names against a system.

use sim::{Roster, Topology};
use text::{Diagnostic, Text, text};
use worker_api::did_you_mean;

use super::System;
use crate::lexer::{example, unknown_name};
use crate::script::{RttLine, ZoneLine};

/// Adds a line's nodes to its zone, which is created if necessary.
pub(super) fn add_zone(
    topology: &mut Topology,
    system: &dyn System,
    roster: &Roster<()>,
    ZoneLine { name, nodes }: &ZoneLine,
) -> Result<(), Diagnostic> {
    if system.roles().contains(&name.text.as_str()) {
        let message = text!("`{name}` is a role and cannot name a zone", name = Text::verbatim(&name.text));
        return Err(name.locate(Diagnostic::new(message, example("zone a n1 n2"))));
    }
    if topology.zone(&name.text).is_none() && topology.zones().len() == Topology::MAX_ZONES {
        let message = text!("a cluster has at most {max} zones", max = Topology::MAX_ZONES);
        return Err(name.locate(Diagnostic::new(message, text!("merge zones that are close to each other"))));
    }
    topology.add_zone(&name.text);
    for node in nodes {
        if roster.find(&node.text).is_none() {
            let names = Text::list(roster.ids().map(|id| Text::data(roster.name(id))));
            let hint = text!("with these options, the nodes are {names}");
            return Err(node.locate(Diagnostic::new(unknown_name("node", &node.text), hint)));
        }
        if let Some(other) = topology.zone_of(&node.text) {
            let message =
                text!("{node} is already in zone {zone}", node = node.text, zone = Text::verbatim(&other.name));
            return Err(node.locate(Diagnostic::new(message, text!("list each node once"))));
        }
        topology.assign(&node.text, &name.text);
    }
    Ok(())
}

pub(super) fn set_rtt(topology: &mut Topology, RttLine { zones, rtt }: &RttLine) -> Result<(), Diagnostic> {
    if let Some(unknown) = zones.iter().find(|zone| topology.zone(&zone.text).is_none()) {
        let hint = if topology.is_empty() {
            text!("declare the zones with lines such as `zone a n1 n2`")
        } else {
            did_you_mean(&unknown.text, topology.zones().iter().map(|zone| zone.name.as_str()))
        };
        return Err(unknown.locate(Diagnostic::new(unknown_name("zone", &unknown.text), hint)));
    }
    topology.set_rtt(&zones[0].text, &zones[1].text, *rtt);
    Ok(())
}
