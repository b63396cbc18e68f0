//! The values that ease from one frame to the next: positions, the wall, a new crown and the tickets of a lock.

use std::borrow::Cow;
use std::hash::BuildHasher;

use describe::NodeId;
use rustc_hash::{FxBuildHasher, FxHashMap};
use worker_api::frame::Frame;

use crate::placement::geometry::point;
use crate::placement::layout::Layout;
use crate::placement::routing::RouteCache;
use crate::selection::node_name;

/// The time after which 1% of a distance remains.
const DURATION_MS: f64 = 650.0;
/// ln(100)
const DECAY_RATE: f64 = 4.6;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Key {
    /// These three have the hash of a node's name, because its id shifts when another node is added.
    X(u64),
    Y(u64),
    HalfWidth(u64),
    Wall,
    Crown(NodeId),
    /// From -1 for a faint node to 1 for a highlighted one.
    Emphasis(NodeId),
    Ticket(u64),
}

impl Key {
    pub fn ticket(lock: &str, name: &str) -> Key {
        Key::Ticket(FxBuildHasher.hash_one((lock, name)))
    }

    /// A value this close to its target snaps to it.
    fn precision(self) -> f64 {
        if matches!(self, Key::Wall | Key::Crown(_) | Key::Emphasis(_)) { 0.01 } else { 0.4 }
    }
}

/// A value that is not followed in one frame is forgotten.
#[derive(Default)]
pub struct Transitions {
    previous: FxHashMap<Key, f64>,
    current: FxHashMap<Key, f64>,
    /// The part of each distance that remains after this frame.
    remaining: f64,
    is_moving: bool,
    /// Whether the next frame eases from the last one.
    has_picture: bool,
}

impl Transitions {
    /// Makes everything jump to its target in the next frame.
    pub fn reset(&mut self) {
        self.has_picture = false;
    }

    pub fn begin_frame(&mut self, elapsed_ms: f64) {
        std::mem::swap(&mut self.previous, &mut self.current);
        self.current.clear();
        self.remaining = if self.has_picture { (-DECAY_RATE * elapsed_ms / DURATION_MS).exp() } else { 0.0 };
        (self.has_picture, self.is_moving) = (true, false);
    }

    /// Returns the value for this frame, on its way to `target`. A new value starts at `start`, or else at the target.
    pub fn follow(&mut self, key: Key, start: Option<f64>, target: f64) -> f64 {
        let before = self.previous.get(&key).copied().or(start).unwrap_or(target);
        let distance = (target - before) * self.remaining;
        let is_moving = distance.abs() >= key.precision();
        let value = if is_moving { target - distance } else { target };
        self.is_moving |= is_moving;
        self.current.insert(key, value);
        value
    }

    /// Returns `target` with its nodes on their way there.
    pub fn layout<'a>(&mut self, target: &'a Layout, frame: &Frame) -> Cow<'a, Layout> {
        let mut layout = Cow::Borrowed(target);
        for (index, placement) in target.placements.iter().enumerate() {
            let id = FxBuildHasher.hash_one(node_name(frame, placement.id));
            let to = placement.at;
            let at = point(self.follow(Key::X(id), None, to.x), self.follow(Key::Y(id), None, to.y));
            let growth = self.follow(Key::HalfWidth(id), None, placement.half_size.x) / placement.half_size.x;
            if at != to || growth != 1.0 {
                let layout = layout.to_mut();
                layout.placements[index].half_size = placement.half_size.times(growth);
                (layout.placements[index].at, layout.routes) = (at, RouteCache::straight());
            }
        }
        layout
    }

    /// Whether a value of this frame has not reached its target.
    pub fn is_moving(&self) -> bool {
        self.is_moving
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::layout::tests::{layout_of, partitioned};

    #[test]
    fn the_duration_does_not_depend_on_the_frame_rate() {
        for frame_ms in [4.0, 16.7, 50.0] {
            let (mut transitions, mut elapsed_ms) = (Transitions::default(), 0.0);
            transitions.begin_frame(0.0);
            let mut value = 0.0;
            while value < 1.0 {
                transitions.begin_frame(frame_ms);
                value = transitions.follow(Key::Wall, Some(0.0), 1.0);
                elapsed_ms += frame_ms;
            }
            assert!((elapsed_ms - DURATION_MS).abs() <= frame_ms + 10.0, "{elapsed_ms} ms by frames of {frame_ms}");
        }
    }

    #[test]
    fn nodes_glide_to_their_sides_except_in_the_first_picture() {
        let frame = Frame::cluster(4, 0);
        let whole = layout_of(&frame);
        let divided = layout_of(&partitioned(Frame::cluster(4, 0), &[0, 2]));
        let mut transitions = Transitions::default();
        transitions.begin_frame(16.0);
        assert_eq!(*transitions.layout(&whole, &frame), whole);
        transitions.begin_frame(100.0);
        let moved = (0..4).find(|&id| whole.placements[id].at.distance(divided.placements[id].at) > 9.0).unwrap();
        let [from, at, to] =
            [&whole, &*transitions.layout(&divided, &frame), &divided].map(|layout| layout.placements[moved].at);
        assert!(transitions.is_moving() && at.distance(from) > 1.0 && at.distance(to) > 1.0);
        transitions.reset();
        transitions.begin_frame(16.0);
        assert_eq!(*transitions.layout(&divided, &frame), divided);
    }
}
