//! Draws the walls of a partition between the nodes' homes, and moves the nodes only as far as that needs.
//!
//! A lone node gets a wall around it. Larger sides are divided by straight walls (`split`), and their nodes are pushed
//! into their rooms (`bodies`). The cards shrink if they do not fit, or if that spares them a long way.

mod bodies;
mod pieces;
mod split;

use describe::NodeId;
use itertools::{Itertools, iproduct};

use self::bodies::{Body, settle};
use self::pieces::{CardSize, Piece, pieces};
use self::split::{AXES, BridgeEnd, Room, Splitter, Strategy, mean_projection, towards_wall};
use super::cell::Cell;
use super::geometry::{Area, Point, Segment, point};
use super::layout::{Layout, NodePlacement, Region};
use super::roster::Roster;
use super::sketch::SketchedWall;
use crate::node_set::NodeSet;

/// Half the thickness of a straight wall at scale 1.
pub const WALL_RADIUS_PX: f64 = 6.0;
/// The size of a side's label, in multiples of its font size.
const LABEL_SIZE: Point = point(11.0, 1.7);
const MAX_SHRINK_STEPS: usize = 30;
/// Costs are in pixels that a card moves. This one is for each node and each step of shrinking.
const SHRINK_COST: f64 = 30.0;
/// The further cost of each pixel by which the text is too small to read well.
const SMALL_TEXT_COST: f64 = 500.0;
const MIN_READABLE_FONT_PX: f64 = 9.0;
/// The cost of moving the walls all the way to their balanced places. That of a drawn wall is higher.
const BALANCE_COST: f64 = 100.0;
const SKETCH_BALANCE_COST: f64 = 2_000.0;
/// The cost of overruling the direction that fits the homes best.
const NORMAL_COST: f64 = 150.0;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Wall {
    pub line: Segment,
    /// Half its thickness.
    pub radius: f64,
}

#[derive(Clone, Debug, PartialEq)]
pub struct SideArea {
    /// The index in the frame's status; `None` for the place of the nodes that reach several sides.
    pub index: Option<usize>,
    pub outline: Cell,
    pub label: Option<Area>,
}

/// The inputs for dividing a stage.
pub(super) struct Partition<'a> {
    homes: Layout,
    roster: &'a Roster,
    /// The area for cards.
    floor: Area,
    /// In pixels.
    sketched: Vec<SketchedWall>,
    enclosed: Vec<NodeId>,
}

impl Partition<'_> {
    /// Returns `homes` with the roster's partition, if it has one.
    pub fn apply(mut homes: Layout, roster: &Roster, floor: Area, sketched: &[SketchedWall]) -> Layout {
        let sides = roster.sides();
        if sides.len() < 2 {
            return homes;
        }

        let sketched = sketched.iter().filter(|wall| fits(wall, &sides)).collect_vec();
        let divides_all = |wall: &&&SketchedWall| {
            sides.iter().flatten().all(|id| wall.left.contains(*id) || wall.right.contains(*id))
        };
        let drops = sketched.iter().find(divides_all).map(|wall| wall.drops.clone()).unwrap_or_default();
        homes.move_nodes(&drops);
        let in_pixels =
            |wall: &&SketchedWall| SketchedWall { line: wall.line.map(|at| homes.to_pixels(at)), ..(*wall).clone() };
        let sketched = sketched.iter().map(in_pixels).collect_vec();
        let enclosed = enclosed_nodes(roster, &sides, &sketched);

        let mut partition = Partition { homes, roster, floor, sketched, enclosed };
        let cheapest = partition.cheapest().or_else(|| {
            // A drawn wall may leave no way around its ends.
            partition.sketched.clear();
            partition.cheapest()
        });
        let Some(mut layout) = cheapest else { return partition.homes };
        layout.straight_walls.iter_mut().for_each(|wall| wall.drops = drops.clone());
        partition.enclosed.iter().for_each(|id| layout.enclose(*id));
        layout
    }

    /// Returns `None` only on a stage without space.
    fn cheapest(&self) -> Option<Layout> {
        let mut best = (f64::MAX, None);
        let mut size = CardSize::of(&self.homes);
        for step in 0..MAX_SHRINK_STEPS {
            let missing_px = (MIN_READABLE_FONT_PX - size.metrics.font * size.scale).max(0.0);
            let shrink_cost = SHRINK_COST * (step * self.roster.nodes.len()) as f64 + SMALL_TEXT_COST * missing_px;
            if shrink_cost >= best.0 {
                break;
            }

            let pieces = pieces(&self.homes, self.roster, &self.enclosed, size);
            for (strategy, cost) in self.strategies() {
                let cost = cost + shrink_cost;
                let Some(layout) = (cost < best.0).then(|| self.attempt(&pieces, size, strategy)).flatten() else {
                    continue;
                };
                let ways =
                    layout.placements.iter().zip(&self.homes.placements).map(|(to, from)| to.at.distance(from.at));
                let cost = cost + ways.sum::<f64>();
                if cost < best.0 {
                    best = (cost, Some(layout));
                }
            }

            size = size.smaller();
        }
        best.1
    }

    /// Returns the strategies to try, each with its cost.
    fn strategies(&self) -> impl Iterator<Item = (Strategy, f64)> {
        let has_bridges = self.roster.has_bridges();
        let ends = [BridgeEnd::Nearer, BridgeEnd::First, BridgeEnd::Last].into_iter();
        let ends = ends.take(if has_bridges { 3 } else { 1 });
        // A slanted wall leaves no space beyond its ends.
        let normals = [None].into_iter().filter(move |_| !has_bridges).chain(AXES.map(Some));
        let balance_cost = if self.sketched.is_empty() { BALANCE_COST } else { SKETCH_BALANCE_COST };

        iproduct!([0.0, 0.3, 1.0], normals, ends).map(move |(balance, normal, bridges)| {
            (Strategy { normal, balance, bridges }, balance * balance_cost + normal.map_or(0.0, |_| NORMAL_COST))
        })
    }

    /// Returns `None` if the pieces do not fit.
    fn attempt(&self, pieces: &[Piece], size: CardSize, strategy: Strategy) -> Option<Layout> {
        let mut layout = Layout { scale: size.scale, ..self.homes.clone() };
        let radius = WALL_RADIUS_PX * layout.stroke_scale();
        let clearance = radius + size.metrics.gap.y * 0.3 * size.scale;
        let mut splitter =
            Splitter { strategy, clearance, sketched: &self.sketched, rooms: Vec::new(), walls: Vec::new() };
        let stage =
            Room { outline: Cell::of(layout.field), floor: Cell::of(self.floor), pieces: pieces.iter().collect() };
        splitter.divide_stage(stage)?;

        if splitter.walls.is_empty() {
            // Only lone nodes are cut off. Nothing moves, not even for a label.
            let room = &splitter.rooms[0];
            let bodies = pieces.iter().map(|piece| piece.body).collect_vec();
            let label = label_for(room, &bodies, size).filter(|label| label.is_clear_of(&bodies));
            layout.add_side(room, label);
            return Some(layout);
        }

        layout.placements.clear();
        layout.regions.clear();
        layout.walls = splitter.walls.iter().map(|wall| Wall { line: wall.line, radius }).collect();
        for room in &splitter.rooms {
            self.fill(&mut layout, room, size)?;
        }
        layout.placements.sort_by_key(|placement| placement.id);
        let as_sketch = |wall: SketchedWall| SketchedWall { line: wall.line.map(|at| layout.to_fraction(at)), ..wall };
        layout.straight_walls = splitter.walls.into_iter().map(as_sketch).collect();
        Some(layout)
    }

    /// Adds a room's nodes, zones and label to the layout. Returns `None` if they do not fit.
    fn fill(&self, layout: &mut Layout, room: &Room, size: CardSize) -> Option<()> {
        let are_bridges = room.pieces[0].side.is_none();
        let shift = if are_bridges { towards_wall(&room.pieces, layout.walls[0].line) } else { Point::default() };
        let wish = |piece: &Piece| Body { area: piece.body.area.moved(shift), ..piece.body };
        let (residents, newcomers): (Vec<&Piece>, Vec<&Piece>) =
            room.pieces.iter().partition(|piece| room.outline.contains(wish(piece).area.centre()));

        let mut bodies = residents.iter().map(|piece| wish(piece)).collect_vec();
        settle(&mut bodies, &room.floor)?;
        for piece in &newcomers {
            bodies.push(wish(piece).at_free_place(&room.floor, &bodies)?);
        }
        settle(&mut bodies, &room.floor)?;
        bodies.push(label_for(room, &bodies, size)?);
        settle(&mut bodies, &room.floor)?;

        layout.add_side(room, bodies.pop());
        for (piece, body) in residents.iter().chain(&newcomers).zip(bodies) {
            let way = piece.body.area.centre().to(body.area.centre());
            let moved = |node: &NodePlacement| NodePlacement { at: node.at.plus(way, 1.0), ..node.clone() };
            layout.placements.extend(piece.nodes.iter().map(moved));
            layout.regions.extend(piece.zone.map(|zone| Region::new(self.roster, zone, body.area, size.scale)));
        }
        Some(())
    }
}

/// Whether a wall has a side on its left and one on its right, and divides none.
fn fits(wall: &SketchedWall, sides: &[Vec<NodeId>]) -> bool {
    let count = |side: &[NodeId], nodes: NodeSet| side.iter().filter(|id| nodes.contains(**id)).count();
    [wall.left, wall.right].into_iter().all(|nodes| {
        sides.iter().any(|side| count(side, nodes) > 0)
            && sides.iter().all(|side| [0, side.len()].contains(&count(side, nodes)))
    })
}

/// Returns the isolated nodes, unless the user's walls already set them apart.
fn enclosed_nodes(roster: &Roster, sides: &[Vec<NodeId>], sketched: &[SketchedWall]) -> Vec<NodeId> {
    let isolated = roster.nodes.iter().filter(|node| node.is_isolated).map(|node| node.id).collect_vec();
    // Bridges need a straight wall to stand beyond.
    if roster.nodes.len() == 2 || roster.has_bridges() && sides.len() < isolated.len() + 2 {
        return Vec::new();
    }

    let divides = |a, b| sketched.iter().any(|wall| wall.left.contains(a) && wall.right.contains(b));
    let is_apart = |id| roster.nodes.iter().all(|node| node.id == id || divides(id, node.id) || divides(node.id, id));
    isolated.into_iter().filter(|id| roster.has_bridges() || !is_apart(*id)).collect()
}

/// Finds a place for a room's label, above its nodes if that is free.
fn label_for(room: &Room, bodies: &[Body], size: CardSize) -> Option<Body> {
    let font = size.label_font_px;
    let (left, right) = room.floor.extent(AXES[0]);
    // The text shrinks a little in a narrow room.
    let width = (right - left).clamp(0.85 * LABEL_SIZE.x * font, LABEL_SIZE.x * font);
    let top = bodies.iter().map(|body| body.area.y).fold(f64::MAX, f64::min);
    let wish = point(mean_projection(&room.pieces, AXES[0]), top - 2.2 * font);

    let label = Body { area: Area::around(wish, width / 2.0, LABEL_SIZE.y * font / 2.0), gap: point(font, font) };
    label.at_free_place(&room.floor, bodies)
}

impl Layout {
    /// Skips a room that has only enclosed nodes.
    fn add_side(&mut self, room: &Room, label: Option<Body>) {
        if let Some(piece) = room.pieces.iter().find(|piece| !piece.is_enclosed) {
            let label = label.map(|label| label.area);
            self.sides.push(SideArea { index: piece.side, outline: room.outline.clone(), label });
        }
    }

    /// Builds a wall around a node, within the gap to its neighbours. A card's label lies on the lower edge.
    fn enclose(&mut self, id: NodeId) {
        let Some(node) = self.placements.iter_mut().find(|node| node.id == id) else { return };
        node.is_enclosed = true;
        let padding = node.card.map_or(node.half_size.x * 0.14, |card| card.enclosure_padding() * self.scale);
        let area = node.area().grown(padding);
        let label = node.card.filter(|card| !card.is_row()).map(|card| {
            let h = (card.metrics.font * self.scale * 1.45).min(22.0);
            Area { x: area.x + h, y: area.y + area.h - padding + 2.0, w: area.w - 2.0 * h, h }
        });

        let outline = Cell::of(area);
        let index = node.side;
        self.walls.extend(outline.edges().map(|line| Wall { line, radius: (padding * 0.42).max(1.5) }));
        self.sides.push(SideArea { index, outline, label });
    }

    /// Removes the labels of sides that something else covers.
    pub(super) fn drop_covered_labels(&mut self) {
        let mut taken = self.placements.iter().map(NodePlacement::area).collect_vec();
        taken.extend(self.panels.iter().map(|(_, area)| *area));
        taken.extend(self.regions.iter().map(|region| region.label));
        taken.extend(self.rtt_labels.iter().map(|label| label.area));
        for side in self.sides.iter_mut().rev() {
            side.label.take_if(|label| taken.iter().any(|other| other.gap(label) < 0.0));
            taken.extend(side.label);
        }
    }

    /// Returns the side at a point. An enclosure lies on top of the room that it stands in.
    pub fn side_at(&self, at: Point) -> Option<&SideArea> {
        self.sides.iter().rfind(|side| side.outline.contains(at))
    }

    /// Whether a wall cuts the link between two nodes.
    pub fn are_divided(&self, a: NodeId, b: NodeId) -> bool {
        let are_apart = |(one, other): (&NodePlacement, &NodePlacement)| {
            one.side != other.side && (one.side.and(other.side).is_some() || one.is_enclosed || other.is_enclosed)
        };
        !self.walls.is_empty() && self.placement(a).zip(self.placement(b)).is_some_and(are_apart)
    }

    /// Returns the place of the button that heals the partition: the upper end of a straight wall, or else a corner.
    pub fn heal_button(&self) -> Option<Point> {
        const BUTTON_RADIUS_PX: f64 = 17.0;
        let inner = self.field.grown(-BUTTON_RADIUS_PX);
        if self.straight_walls.is_empty() {
            return Some(inner.nearest(self.walls.get(1)?.line.b.plus(point(1.0, 1.0), 4.0)));
        }

        let Segment { a, b } = self.walls[0].line;
        let line = if (a.y.round(), a.x) < (b.y.round(), b.x) { Segment { a, b } } else { Segment { a: b, b: a } };
        (1..100).map(|percent| line.point_at(f64::from(percent) / 100.0)).find(|at| inner.distance(*at) == 0.0)
    }
}
