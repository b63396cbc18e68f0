//! Builds a topology from `zone` and `rtt` lines, checking their names against a system.

use sim::{Settings, Topology};
use text::{Diagnostic, Text, text};
use worker_api::did_you_mean;

use super::System;
use crate::lexer::{example, unknown_name};
use crate::script::{RttLine, Token, ZoneLine};

/// Adds a line's nodes to its zone, which is created if necessary.
pub(super) fn add_zone(
    system: &dyn System,
    settings: &mut Settings,
    ZoneLine { name, nodes }: &ZoneLine,
) -> Result<(), Diagnostic> {
    if system.roles().contains(&name.text.as_str()) {
        let message = text!("`{name}` is a role and cannot name a zone", name = Text::verbatim(&name.text));
        return Err(name.locate(Diagnostic::new(message, example("zone a n1 n2"))));
    }
    let topology = &settings.topology;
    if topology.zone(&name.text).is_none() && topology.zones().len() == Topology::MAX_ZONES {
        let message = text!("a cluster has at most {max} zones", max = Topology::MAX_ZONES);
        return Err(name.locate(Diagnostic::new(message, text!("merge zones that are close to each other"))));
    }
    settings.topology.add_zone(&name.text);
    for word in nodes {
        let node = node_name(system, settings, word)?;
        if let Some(other) = settings.topology.zone_of(&node) {
            let message = text!("{node} is already in zone {zone}", zone = Text::verbatim(&other.name));
            return Err(word.locate(Diagnostic::new(message, text!("list each node once"))));
        }
        settings.topology.assign(&node, &name.text);
    }
    Ok(())
}

/// Resolves a node's name, or a role that only this node has, for the whole run.
fn node_name(system: &dyn System, settings: &Settings, word: &Token) -> Result<String, Diagnostic> {
    let roster = system.roster(settings);
    if roster.find(&word.text).is_some() {
        return Ok(word.text.clone());
    }
    if let [id] = system.nodes_with_fixed_role(settings, &word.text)[..] {
        return Ok(roster.name(id).to_owned());
    }
    let message = if system.roles().contains(&word.text.as_str()) {
        text!("the role `{role}` does not name one node for the whole run", role = Text::verbatim(&word.text))
    } else {
        unknown_name("node", &word.text)
    };
    let names = Text::list(roster.ids().map(|id| Text::data(roster.name(id))));
    Err(word.locate(Diagnostic::new(message, text!("with these options, the nodes are {names}"))))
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
