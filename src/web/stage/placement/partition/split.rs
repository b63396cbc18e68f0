//! Divides the stage by straight walls into one convex room per side. A line within a room thus crosses no wall.

use std::f64::consts::PI;

use itertools::Itertools;

use super::pieces::Piece;
use crate::node_set::NodeSet;
use crate::placement::cell::{Cell, HalfPlane};
use crate::placement::geometry::{Point, Segment, point};
use crate::placement::sketch::SketchedWall;

/// The normals of a vertical and of a horizontal wall.
pub const AXES: [Point; 2] = [point(1.0, 0.0), point(0.0, 1.0)];
/// A half turn is divided into this many directions for slanted walls.
const SLANTS: u32 = 24;
/// Costs are in pixels that a card moves. A slanted wall is used where it spares a card the way to another side.
const SLANT_COST: f64 = 300.0;
const CROSSING_COST: f64 = 400.0;

/// One way to divide the stage. Several are tried.
#[derive(Clone, Copy)]
pub struct Strategy {
    /// The normal of all walls that the user did not draw; `None` takes the cheapest for each.
    pub normal: Option<Point>,
    /// From 0, for walls that displace the least, to 1, for rooms whose size matches their contents.
    pub balance: f64,
    pub bridges: BridgeEnd,
}

/// The end of the walls beyond which the nodes stand that reach several sides.
#[derive(Clone, Copy, PartialEq)]
pub enum BridgeEnd {
    Nearer,
    First,
    Last,
}

#[derive(Clone)]
pub struct Room<'a> {
    pub outline: Cell,
    /// The part that cards may cover.
    pub floor: Cell,
    pub pieces: Vec<&'a Piece>,
}

impl<'a> Room<'a> {
    /// Returns the sides that have nodes here, without the enclosed ones.
    pub fn sides(&self) -> Vec<usize> {
        self.pieces.iter().filter(|piece| !piece.is_enclosed).filter_map(|piece| piece.side).sorted().dedup().collect()
    }

    fn part(&self, plane: HalfPlane, clearance: f64, pieces: Vec<&'a Piece>) -> Room<'a> {
        Room { outline: self.outline.clipped(plane), floor: self.floor.clipped(plane.inset(clearance)), pieces }
    }
}

/// A line, with the pieces that belong within its half-plane and outside.
struct Split<'a> {
    plane: HalfPlane,
    inside: Vec<&'a Piece>,
    outside: Vec<&'a Piece>,
}

pub struct Splitter<'a> {
    pub strategy: Strategy,
    /// The space between the middle of a wall and a card.
    pub clearance: f64,
    /// The user's walls, in pixels.
    pub sketched: &'a [SketchedWall],
    pub rooms: Vec<Room<'a>>,
    pub walls: Vec<SketchedWall>,
}

impl<'a> Splitter<'a> {
    /// Adds the rooms and walls of the whole stage. Returns `None` if a wall misses its room.
    pub fn divide_stage(&mut self, mut stage: Room<'a>) -> Option<()> {
        let bridges = stage.pieces.extract_if(.., |piece| piece.side.is_none()).collect_vec();
        if bridges.is_empty() {
            return self.divide(stage);
        }

        // All walls are parallel, so that every side borders on the bridges.
        self.sketched = &self.sketched[..self.sketched.len().min(1)];
        let normal = self.choose(&stage)?.plane.normal;
        self.strategy.normal = Some(normal);
        let along = normal.right();
        let middle = mean_projection(&stage.pieces, along);
        let (first, last) = bridges.into_iter().partition(|piece| match self.strategy.bridges {
            BridgeEnd::Nearer => piece.body.area.centre().dot(along) < middle,
            end => end == BridgeEnd::First,
        });

        let outline = stage.outline.clone();
        let mut borders = Vec::new();
        let ends: [(Vec<&Piece>, Point); 2] = [(first, along), (last, along.times(-1.0))];
        for (bridges, normal) in ends.into_iter().filter(|(bridges, _)| !bridges.is_empty()) {
            let split = Split::between(bridges, stage.pieces.clone(), normal);
            let plane = self.with_space(&split, &stage);
            borders.push(plane);
            // Links need the space on the bridges' side, to pass the end of a wall.
            self.rooms.push(stage.part(plane, 1.5 * self.clearance, split.inside));
            stage = stage.part(plane.opposite(), 0.5 * self.clearance, split.outside);
        }
        self.divide(stage)?;

        // A slanted wall may reach the edge of the stage before it reaches the bridges.
        let is_inside = |at: Point| outline.limits().all(|limit| limit.excess(at) < -1.5 * self.clearance);
        let can_pass = |(wall, border): (&SketchedWall, &HalfPlane)| {
            [wall.line.a, wall.line.b].into_iter().any(|end| border.excess(end) < 1.0 && is_inside(end))
        };
        self.walls.iter().cartesian_product(&borders).all(can_pass).then_some(())
    }

    fn divide(&mut self, room: Room<'a>) -> Option<()> {
        let Some(split) = self.choose(&room) else {
            self.rooms.push(room);
            return Some(());
        };
        let plane = self.with_space(&split, &room);
        let ids = |pieces: &[&Piece]| pieces.iter().flat_map(|piece| piece.ids()).collect();
        self.walls.push(SketchedWall {
            line: room.outline.chord(plane)?,
            left: ids(&split.inside),
            right: ids(&split.outside),
            drops: Default::default(),
        });

        self.divide(room.part(plane, self.clearance, split.inside))?;
        self.divide(room.part(plane.opposite(), self.clearance, split.outside))
    }

    /// Returns the user's wall for a room, or else the cheapest. Returns `None` if the room has only one side.
    fn choose(&self, room: &Room<'a>) -> Option<Split<'a>> {
        if let Some(split) = self.sketched.iter().find_map(|wall| Split::along(wall, room)) {
            return Some(split);
        }
        let slants = (1..SLANTS).map(|step| (PI * f64::from(step) / f64::from(SLANTS)).sin_cos());
        let normals: Vec<Point> = match self.strategy.normal {
            Some(normal) => vec![normal],
            None => AXES.into_iter().chain(slants.map(|(sin, cos)| point(cos, sin))).collect(),
        };
        let splits = normals.into_iter().flat_map(|normal| Split::all_across(room, normal));
        let costed = splits.map(|split| (split.cost(self.clearance), split));
        let (_, mut best) = costed.min_by(|one, other| one.0.total_cmp(&other.0))?;

        for &piece in room.pieces.iter().filter(|piece| piece.is_enclosed) {
            let is_inside = best.plane.excess(piece.body.area.centre()) <= 0.0;
            if is_inside { best.inside.push(piece) } else { best.outside.push(piece) }
        }
        Some(best)
    }

    /// Shifts a line as the strategy says, and so that the largest piece on either side fits.
    fn with_space(&self, split: &Split, room: &Room) -> HalfPlane {
        let HalfPlane { normal, offset } = split.plane;
        let (from, to) = room.floor.extent(normal);
        let size = |pieces: &[&Piece]| pieces.iter().map(|piece| piece.body.area.w * piece.body.area.h).sum::<f64>();
        let balanced = from + (to - from) * size(&split.inside) / (size(&split.inside) + size(&split.outside));
        let offset = offset + (balanced - offset) * self.strategy.balance;

        let depth = |pieces: &[&Piece]| {
            let clearance = if pieces[0].side.is_none() { 1.5 * self.clearance } else { self.clearance };
            pieces.iter().map(|piece| 2.0 * piece.body.area.reach(normal)).fold(0.0, f64::max) + clearance
        };
        HalfPlane { normal, offset: offset.max(from + depth(&split.inside)).min(to - depth(&split.outside)) }
    }
}

impl<'a> Split<'a> {
    /// Returns `None` unless the wall has whole sides on its left and on its right.
    fn along(wall: &SketchedWall, room: &Room<'a>) -> Option<Split<'a>> {
        let within = |nodes: NodeSet| move |piece: &&Piece| piece.ids().all(|id| nodes.contains(id));
        let (inside, outside): (Vec<&Piece>, Vec<&Piece>) = room.pieces.iter().copied().partition(within(wall.left));
        let divides_a_side = inside.iter().any(|one| outside.iter().any(|other| one.side == other.side));
        let fits = !inside.is_empty() && !outside.is_empty() && outside.iter().all(within(wall.right));
        (fits && !divides_a_side).then(|| Split { plane: HalfPlane::left_of(wall.line), inside, outside })
    }

    /// Returns a split after each side but the last, in their order along `normal`.
    fn all_across(room: &Room<'a>, normal: Point) -> Vec<Split<'a>> {
        let pieces_of = |side| room.pieces.iter().copied().filter(|piece| piece.side == Some(side)).collect_vec();
        let mut sides = room.sides().into_iter().map(pieces_of).collect_vec();
        sides.sort_by(|one, other| mean_projection(one, normal).total_cmp(&mean_projection(other, normal)));
        (1..sides.len()).map(|count| Split::between(sides[..count].concat(), sides[count..].concat(), normal)).collect()
    }

    /// Puts the line where as many pieces stand over it from one side as from the other. That minimises their total way.
    fn between(inside: Vec<&'a Piece>, outside: Vec<&'a Piece>, normal: Point) -> Split<'a> {
        let edge =
            |piece: &Piece, sign: f64| piece.body.area.centre().dot(normal) + sign * piece.body.area.reach(normal);
        let edges = inside.iter().map(|piece| edge(piece, 1.0)).chain(outside.iter().map(|piece| edge(piece, -1.0)));
        let edges = edges.sorted_by(f64::total_cmp).collect_vec();
        let offset = f64::midpoint(edges[inside.len() - 1], edges[inside.len()]);
        Split { plane: HalfPlane { normal, offset }, inside, outside }
    }

    fn cost(&self, clearance: f64) -> f64 {
        let way = |piece: &Piece, plane: HalfPlane| {
            let excess = plane.excess(piece.body.area.centre());
            let crossing = if excess > 0.0 { CROSSING_COST } else { 0.0 };
            (excess + piece.body.area.reach(plane.normal) + clearance).max(0.0) + crossing
        };
        let inside: f64 = self.inside.iter().map(|piece| way(piece, self.plane)).sum();
        let outside: f64 = self.outside.iter().map(|piece| way(piece, self.plane.opposite())).sum();
        inside + outside + if AXES.contains(&self.plane.normal) { 0.0 } else { SLANT_COST }
    }
}

pub fn mean_projection(pieces: &[&Piece], direction: Point) -> f64 {
    pieces.iter().map(|piece| piece.body.area.centre().dot(direction)).sum::<f64>() / pieces.len() as f64
}

/// Returns the vector that moves the middle of some pieces onto the extension of a wall.
pub fn towards_wall(pieces: &[&Piece], wall: Segment) -> Point {
    let HalfPlane { normal, offset } = HalfPlane::left_of(wall);
    normal.times(offset - mean_projection(pieces, normal))
}
