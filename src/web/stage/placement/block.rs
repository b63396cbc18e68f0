//! Rectangular blocks of items, and the ways to combine them. Combining never makes two nodes overlap, and neither does
//! stretching a block.

use std::f64::consts::{FRAC_PI_2, FRAC_PI_4, PI, TAU};

use describe::NodeId;

use super::card::Card;
use super::geometry::{Area, Point, point};

/// Nothing is drawn larger than this, however much space there is.
pub const MAX_SCALE: f64 = 1.35;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Item {
    /// Without a card, the node is a dot.
    Node(NodeId, Option<Card>),
    Zone(u8),
}

/// Items within a rectangle of `size` around the origin.
#[derive(Clone, Debug, Default)]
pub struct Block {
    pub size: Point,
    pub items: Vec<(Item, Area)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Axis {
    Horizontal,
    Vertical,
}

impl Axis {
    pub fn other(self) -> Axis {
        if self == Axis::Horizontal { Axis::Vertical } else { Axis::Horizontal }
    }

    /// Converts between (x, y) and (along the axis, across it), in either direction.
    pub fn orient(self, at: Point) -> Point {
        if self == Axis::Horizontal { at } else { point(at.y, at.x) }
    }
}

impl Block {
    pub fn single(item: Item, size: Point) -> Block {
        Block { size, items: vec![(item, Area::around(Point::default(), size.x / 2.0, size.y / 2.0))] }
    }

    /// Adds the items of `other`, with its centre at `at`. The size is unchanged.
    pub fn insert(&mut self, other: Block, at: Point) {
        self.items.extend(other.items.into_iter().map(|(item, area)| (item, area.moved(at))));
    }

    /// Centres the items, and shrinks or grows the block to their bounding box.
    pub fn trimmed(self) -> Block {
        let Some(bounds) = self.items.iter().map(|(_, area)| *area).reduce(|all, one| all.union(&one)) else {
            return Block::default();
        };
        let mut trimmed = Block { size: point(bounds.w, bounds.h), items: Vec::new() };
        trimmed.insert(self, bounds.centre().to(Point::default()));
        trimmed
    }

    /// Returns the largest scale at which the block fits into `space`.
    pub fn scale_in(&self, space: Point) -> f64 {
        (space.x / self.size.x.max(1.0)).min(space.y / self.size.y.max(1.0))
    }

    /// Puts the blocks that are not empty one after another, centred on the axis.
    pub fn stack(axis: Axis, gap: f64, blocks: impl IntoIterator<Item = Block>) -> Block {
        let blocks: Vec<Block> = blocks.into_iter().filter(|block| !block.items.is_empty()).collect();
        let sizes = || blocks.iter().map(|block| axis.orient(block.size));
        let length = (sizes().map(|size| size.x + gap).sum::<f64>() - gap).max(0.0);
        let breadth = sizes().map(|size| size.y).fold(0.0, f64::max);
        let mut stack = Block { size: axis.orient(point(length, breadth)), items: Vec::new() };
        let mut start = -length / 2.0;
        for block in blocks {
            let own = axis.orient(block.size).x;
            stack.insert(block, axis.orient(point(start + own / 2.0, 0.0)));
            start += own + gap;
        }
        stack
    }

    /// Fills lines along `axis` evenly, with at most `per_line` blocks each.
    pub fn lines(axis: Axis, gap: Point, per_line: usize, blocks: &[Block]) -> Block {
        let per_line = blocks.len().div_ceil(blocks.len().div_ceil(per_line).max(1)).max(1);
        let gap = axis.orient(gap);
        let lines = blocks.chunks(per_line).map(|line| Block::stack(axis, gap.x, line.iter().cloned()));
        Block::stack(axis.other(), gap.y, lines)
    }

    /// Puts blocks of equal size clockwise on the smallest ellipse that leaves `gap` between them. `aspect` is its width
    /// over its height. Two blocks are side by side unless it is less than 1.
    pub fn ring(gap: Point, aspect: f64, blocks: Vec<Block>) -> Block {
        let count = blocks.len();
        let start = match count {
            2 if aspect >= 1.0 => PI,
            4 => PI + FRAC_PI_4,
            _ => -FRAC_PI_2,
        };
        let direction = |index: usize| {
            let (sin, cos) = (start + TAU * index as f64 / count as f64).sin_cos();
            point(cos * aspect, sin)
        };
        let pitch = blocks.first().map_or(gap, |block| block.size.plus(gap, 1.0));
        // Only the next two blocks on the ring can be too close.
        let pairs = (0..count).flat_map(|index| (1..count.min(3)).map(move |step| (index, index + step)));
        let radius_for = |(one, other): (usize, usize)| {
            let apart = direction(one).to(direction(other));
            (pitch.x / apart.x.abs()).min(pitch.y / apart.y.abs())
        };
        let radius = pairs.map(radius_for).fold(0.0, f64::max);
        let mut ring = Block::default();
        for (index, block) in blocks.into_iter().enumerate() {
            ring.insert(block, Point::default().plus(direction(index), radius));
        }
        ring.trimmed()
    }

    /// Returns the candidate that can be drawn largest in `space`, counting each as `preference` times its scale.
    pub fn best(space: Point, candidates: impl IntoIterator<Item = (Block, f64)>) -> Block {
        let score = |(block, preference): &(Block, f64)| block.scale_in(space).min(MAX_SCALE) * preference;
        // Of equal candidates, the first wins.
        let best = candidates.into_iter().min_by(|one, other| score(other).total_cmp(&score(one)));
        best.map(|(block, _)| block).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use itertools::Itertools;

    use super::*;

    fn boxes(count: usize) -> Vec<Block> {
        vec![Block::single(Item::Zone(0), point(100.0, 60.0)); count]
    }

    #[test]
    fn a_ring_keeps_its_gap_and_is_no_larger_than_that_needs() {
        for (count, aspect) in (2..=30).cartesian_product([0.6, 1.0, 2.4]) {
            let ring = Block::ring(point(20.0, 20.0), aspect, boxes(count));
            let grown = ring.items.iter().map(|(_, area)| area.grown(10.0));
            let closest = grown.tuple_combinations().map(|(one, other)| one.gap(&other)).fold(f64::MAX, f64::min);
            assert!(closest.abs() < 1e-6, "{count} at {aspect}: {closest}");
        }
    }

    #[test]
    fn lines_are_filled_evenly() {
        let block = Block::lines(Axis::Horizontal, point(10.0, 20.0), 3, &boxes(4));
        assert_eq!(block.size, point(210.0, 140.0));
        assert!(Block::lines(Axis::Vertical, point(10.0, 20.0), 3, &[]).items.is_empty());
    }
}
