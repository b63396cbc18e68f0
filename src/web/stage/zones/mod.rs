//! Describes zones in words, for the stage, the inspector and the zone editor.

pub mod strings;

use describe::{Row, Span};
use ui_strings::{Strings, fill};
use worker_api::frame::{Frame, NodeFrame, ZoneFrame};

use crate::descriptions::role_text;
use crate::selection::node_names;
use crate::zones::strings::ZoneStrings;

fn members<'a>(frame: &'a Frame, zone: &'a ZoneFrame) -> impl Iterator<Item = &'a NodeFrame> {
    zone.members.iter().filter_map(|id| frame.nodes.get(usize::from(id.0)))
}

/// Whether a zone has nodes, and all are down.
pub fn is_down(frame: &Frame, zone: &ZoneFrame) -> bool {
    !zone.members.is_empty() && members(frame, zone).all(|node| node.health.is_down())
}

/// Formats a round-trip time without rounding: `0.5 ms`, `220 ms`.
pub fn rtt_text(rtt: Span) -> String {
    format!("{} ms", rtt.0 as f64 / 1e3)
}

/// `Zone a`
pub fn zone_title(zone: &ZoneFrame, strings: &Strings) -> String {
    fill(ZoneStrings::of(strings).zone, &[&zone.name])
}

/// Describes a zone for screen readers, as in `Zone a, n1 n4 c1, down`.
pub fn zone_description(frame: &Frame, zone: &ZoneFrame, strings: &Strings) -> String {
    let parts = [zone_title(zone, strings), node_names(frame, &zone.members)];
    let parts = parts.into_iter().chain(is_down(frame, zone).then(|| strings.down.to_owned()));
    parts.collect::<Vec<_>>().join(strings.comma)
}

/// The inspector's rows for a zone: its round-trip times, then its members with their roles.
pub fn zone_rows(frame: &Frame, zone: &ZoneFrame, strings: &Strings) -> Vec<Row> {
    let own = ZoneStrings::of(strings);
    let round_trips = frame.zones.iter().zip(&zone.round_trips).map(|(other, rtt)| {
        let label = if other.name == zone.name { own.rtt_within.to_owned() } else { fill(own.rtt_to, &[&other.name]) };
        Row::new(label, rtt.map_or_else(|| own.default_rtt.to_owned(), rtt_text))
    });
    round_trips.chain(members(frame, zone).map(|node| Row::new(node.name.clone(), role_text(node, strings)))).collect()
}
