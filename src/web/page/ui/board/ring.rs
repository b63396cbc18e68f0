//! A consistent-hashing ring, with each node's share of it.

use std::f64::consts::TAU;

use describe::NodeId;
use describe::board::HashRing;
use stage::selection::Selection;
use yew::{Html, classes, html};

use super::Context;
use super::strings::BoardStrings;

/// The positions in a full turn.
const TURN: u32 = 1 << 16;
const RADIUS: f64 = 62.0;
/// The number of colours in `static/styles/board/ring.css`.
const COLOURS: u16 = 8;

pub fn ring(context: &Context, ring: &HashRing) -> Html {
    let strings = BoardStrings::of(context.strings);
    let owners = owners(&ring.points);
    // Selecting an owner fades the arcs of the others.
    let selected = owners.iter().map(|owner| owner.node).find(|node| context.selection == Some(Selection::Node(*node)));
    let arcs = owners.iter().map(|owner| {
        let is_faded = selected.is_some_and(|node| node != owner.node);
        html! {
            <path class={classes!("arc", colour(owner.node), is_faded.then_some("faded"))} d={owner.path.clone()} />
        }
    });
    let keys: String = ring.keys.iter().map(|key| format!("M{}h.01", point((*key).into(), RADIUS - 13.0))).collect();
    let shares = owners.iter().map(|owner| {
        let percent = (owner.length * 100 + TURN / 2) / TURN;
        html! {
            <li>
                <i class={colour(owner.node)}></i>
                { context.node_button(owner.node) }
                <code>{ format!("{percent} %") }</code>
            </li>
        }
    });
    html! {
        <div class="board-ring">
            <svg viewBox="-72 -72 144 144" role="img" aria-label={strings.ring}>
                <circle r={RADIUS.to_string()} />
                { for arcs }
                <path class="keys" d={keys} />
                if let Some((position, name)) = &ring.current {
                    <path
                        class="current"
                        d={format!("M{}L{}", point((*position).into(), 30.0), point((*position).into(), RADIUS + 9.0))}
                    />
                    <text y="4">{ name }</text>
                }
            </svg>
            <div><p class="caption">{ strings.share_of_ring }</p><ul>{ for shares }</ul></div>
        </div>
    }
}

struct Owner {
    node: NodeId,
    /// The total length of its arcs, in positions.
    length: u32,
    /// Its arcs as SVG path data.
    path: String,
}

/// Groups the arcs by their owner, in roster order.
fn owners(points: &[(u16, NodeId)]) -> Vec<Owner> {
    let mut owners: Vec<Owner> = Vec::new();
    // The first point owns the arc across the top. Positions are shifted by a turn to keep its start non-negative.
    let mut start = points.last().map_or(0, |(position, _)| u32::from(*position));
    for &(position, node) in points {
        let end = u32::from(position) + TURN;
        let index = owners.binary_search_by_key(&node, |owner| owner.node).unwrap_or_else(|index| {
            owners.insert(index, Owner { node, length: 0, path: String::new() });
            index
        });
        // Two halves, because one SVG arc cannot be a full circle.
        let [from, middle, to] = [start, start.midpoint(end), end].map(|position| point(position, RADIUS));
        owners[index].path += &format!("M{from}A{RADIUS} {RADIUS} 0 0 1 {middle}A{RADIUS} {RADIUS} 0 0 1 {to}");
        owners[index].length += end.saturating_sub(start);
        start = end;
    }
    owners
}

fn point(position: u32, radius: f64) -> String {
    let angle = f64::from(position) / f64::from(TURN) * TAU;
    format!("{:.2} {:.2}", radius * angle.sin(), -radius * angle.cos())
}

/// A node keeps its colour when others join or leave.
fn colour(node: NodeId) -> String {
    format!("owner-{}", node.0 % COLOURS)
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn shares(points: &[(u16, u16)]) -> Vec<(u16, u32)> {
        let points: Vec<_> = points.iter().map(|&(position, node)| (position, NodeId(node))).collect();
        owners(&points).iter().map(|owner| (owner.node.0, owner.length)).collect()
    }

    #[wasm_bindgen_test]
    fn each_point_owns_the_arc_that_ends_at_it() {
        assert_eq!(shares(&[(100, 7), (300, 2), (1_000, 7)]), [(2, 200), (7, TURN - 200)]);
        assert_eq!(shares(&[(5, 1)]), [(1, TURN)]);
        assert_eq!(shares(&[]), []);
    }
}
