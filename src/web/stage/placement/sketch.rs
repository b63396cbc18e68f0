//! The nodes and walls that the user has placed by hand. Points are fractions of the unzoomed stage.
//!
//! A link carries it as items separated by `*`, with coordinates in ten-thousandths and sets of nodes as hexadecimal bits:
//! `node_ID_X_Y`, `wall_X_Y_X_Y_LEFT_RIGHT`, and `drop_ID_X_Y` for the wall before it. `servers` opens the registry.

use describe::NodeId;
use itertools::Itertools;
use litemap::LiteMap;

use super::geometry::{Point, Segment, point};
use crate::node_set::NodeSet;

const UNITS: f64 = 10_000.0;
const MAX_ITEMS: usize = 1_000;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Sketch {
    /// The homes of the nodes that were dragged.
    pub homes: LiteMap<NodeId, Point>,
    /// Of those that fit a partition, the first is used first.
    pub walls: Vec<SketchedWall>,
    /// Whether the servers of a service's registry are shown although they are not the subject.
    pub opens_registry: bool,
}

/// A straight wall, for any partition whose sides are each within `left` or within `right`.
#[derive(Clone, Debug, PartialEq)]
pub struct SketchedWall {
    pub line: Segment,
    pub left: NodeSet,
    pub right: NodeSet,
    /// Where nodes were dropped while this wall stood. They return to their homes when it goes.
    pub drops: LiteMap<NodeId, Point>,
}

impl Sketch {
    /// Returns an empty string if nothing was placed.
    pub fn to_text(&self) -> String {
        let coordinates = |at: Point| format!("{:.0}_{:.0}", at.x * UNITS, at.y * UNITS);
        let places = |word: &str, places: &LiteMap<NodeId, Point>| {
            places.iter().map(|(id, at)| format!("{word}_{}_{}", id.0, coordinates(*at))).collect_vec()
        };

        let mut items = places("node", &self.homes);
        for SketchedWall { line, left, right, drops } in &self.walls {
            items.push(format!("wall_{}_{}_{:x}_{:x}", coordinates(line.a), coordinates(line.b), left.0, right.0));
            items.extend(places("drop", drops));
        }
        items.extend(self.opens_registry.then(|| "servers".to_owned()));
        items.join("*")
    }

    /// Returns `None` if the text is malformed.
    pub fn parse(text: &str) -> Option<Sketch> {
        let fraction = |word: &str| Some(f64::from(word.parse::<i16>().ok()?) / UNITS);
        let place = |x, y| Some(point(fraction(x)?.clamp(0.0, 1.0), fraction(y)?.clamp(0.0, 1.0)));
        let nodes = |word| u128::from_str_radix(word, 16).ok().map(NodeSet);

        let mut sketch = Sketch::default();
        for (index, item) in text.split_terminator('*').enumerate() {
            match item.split('_').collect_vec()[..] {
                _ if index >= MAX_ITEMS => return None,
                ["servers"] => sketch.opens_registry = true,
                ["node", id, x, y] => _ = sketch.homes.insert(NodeId(id.parse().ok()?), place(x, y)?),
                ["drop", id, x, y] => _ = sketch.walls.last_mut()?.drops.insert(NodeId(id.parse().ok()?), place(x, y)?),
                ["wall", ax, ay, bx, by, left, right] => sketch.walls.push(SketchedWall {
                    line: Segment { a: place(ax, ay)?, b: place(bx, by)? },
                    left: nodes(left)?,
                    right: nodes(right)?,
                    drops: LiteMap::new(),
                }),
                _ => return None,
            }
        }
        Some(sketch)
    }
}
