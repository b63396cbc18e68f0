//! Animated transitions: of nodes after a resize, and of labels, vote arrows, partition outlines and link highlights.

use describe::{NodeGroup, NodeId};
use litemap::LiteMap;

use super::brush::Align;
use super::easing::{HOVER_MS, TRANSITION_MS, ease};
use crate::draw::label::MAX_BREVITY;
use crate::placement::geometry::{Area, Point, Segment, point};
use crate::placement::labels::{LabelPosition, LabelRequest, Obstacles, place_labels};
use crate::placement::layout::Layout;

#[derive(Default)]
pub struct Transitions {
    /// The nodes' current positions during a transition, and otherwise `None`.
    nodes: Option<Vec<Point>>,
    /// How far the partition outlines have expanded, from 0 to 1.
    pub partition_progress: f64,
    /// The current sides of the partition, or the previous ones while their outlines fade out.
    pub sides: Vec<NodeGroup>,
    /// The inputs of the last label placement, to skip it when nothing has changed.
    label_inputs: Option<(Vec<Option<LabelRequest>>, Obstacles)>,
    /// The brevity at which the labels were placed.
    pub brevity: u8,
    label_targets: Vec<Option<LabelPosition>>,
    labels: Vec<Option<(Point, Align)>>,
    vote_arrows: LiteMap<NodeId, Segment>,
    highlights: LiteMap<(NodeId, NodeId), f64>,
    elapsed_ms: f64,
    is_animating: bool,
}

impl Transitions {
    pub fn begin_frame(&mut self, elapsed_ms: f64) {
        self.elapsed_ms = elapsed_ms;
        self.is_animating = false;
    }

    /// Whether every transition in this frame has finished.
    pub fn is_settled(&self) -> bool {
        !self.is_animating
    }

    fn ease(&mut self, value: f64, target: f64, duration_ms: f64) -> f64 {
        let next = ease(value, target, self.elapsed_ms, duration_ms);
        self.is_animating |= next != target;
        next
    }

    fn ease_point(&mut self, from: Point, target: Point) -> Point {
        point(self.ease(from.x, target.x, TRANSITION_MS), self.ease(from.y, target.y, TRANSITION_MS))
    }

    /// Records the nodes' positions before a layout change, as the start of their transition.
    pub fn start_from(&mut self, layout: &Layout) {
        if self.nodes.is_none() && !layout.placements.is_empty() {
            self.nodes = Some(layout.placements.iter().map(|placement| placement.at).collect());
        }
    }

    /// Discards all state, when the set of nodes changes.
    pub fn reset(&mut self) {
        *self = Transitions::default();
    }

    /// Advances the nodes' transition, and returns the layout to draw in this frame.
    pub fn layout(&mut self, target: &Layout) -> Layout {
        let mut layout = target.clone();
        if let Some(mut nodes) = self.nodes.take().filter(|nodes| nodes.len() == target.placements.len()) {
            let mut there = true;
            layout.routes = Default::default();
            for (at, placement) in nodes.iter_mut().zip(&mut layout.placements) {
                *at = self.ease_point(*at, placement.at);
                there &= *at == placement.at;
                placement.bubbles = placement.bubbles.moved(placement.at.to(*at));
                placement.at = *at;
            }
            self.nodes = (!there).then_some(nodes);
        }
        layout
    }

    pub fn update_partition(&mut self, sides: &[NodeGroup]) {
        if !sides.is_empty() {
            self.sides = sides.to_vec();
        }
        self.partition_progress =
            self.ease(self.partition_progress, if sides.is_empty() { 0.0 } else { 1.0 }, TRANSITION_MS);
        if self.partition_progress == 0.0 {
            self.sides.clear();
        }
    }

    /// Places the labels if their inputs changed. `requests` returns them for a brevity; all labels are shortened before
    /// any is omitted.
    pub fn update_labels(&mut self, requests: impl Fn(u8) -> Vec<Option<LabelRequest>>, obstacles: Obstacles) {
        let unabridged = requests(0);
        if self.label_inputs.as_ref().is_some_and(|(old, there)| *old == unabridged && *there == obstacles) {
            return;
        }
        let before = std::mem::take(&mut self.label_targets);
        for brevity in 0..=MAX_BREVITY {
            let requests = if brevity == 0 { unabridged.clone() } else { requests(brevity) };
            self.brevity = brevity;
            self.label_targets = place_labels(&requests, &before, &obstacles);
            if requests.iter().zip(&self.label_targets).all(|(request, position)| {
                request.as_ref().is_none_or(|request| request.is_optional) || position.is_some()
            }) {
                break;
            }
        }
        self.label_inputs = Some((unabridged, obstacles));
    }

    /// Advances a label towards its position and returns its area. A label whose alignment changes jumps instead.
    pub fn labels(&mut self, node: usize, size: Point) -> Option<(Area, Align)> {
        self.labels.resize(self.label_targets.len(), None);
        let position = self.label_targets.get(node).copied().flatten();
        let Some(position) = position else {
            self.labels[node] = None;
            return None;
        };
        let target = anchor(&position.area, position.align);
        let at = match self.labels[node] {
            Some((at, align)) if align == position.align => self.ease_point(at, target),
            _ => target,
        };
        self.labels[node] = Some((at, position.align));
        let x = match position.align {
            Align::Left => at.x,
            Align::Right => at.x - size.x,
            Align::Centre => at.x - size.x / 2.0,
        };
        Some((Area { x, y: at.y - size.y / 2.0, w: size.x, h: size.y }, position.align))
    }

    /// Advances a vote arrow towards `target`. An arrow that flips between inward and outward jumps instead.
    pub fn vote_arrow(&mut self, voter: NodeId, at: Point, target: Segment) -> Segment {
        let inward = |axis: &Segment| axis.a.distance(at) > axis.b.distance(at);
        let now = match self.vote_arrows.get(&voter) {
            Some(&axis) if inward(&axis) == inward(&target) && axis.length() > 1.0 => self.rotate(at, axis, target),
            _ => target,
        };
        self.vote_arrows.insert(voter, now);
        now
    }

    /// Rotates around the node, in the shorter direction.
    fn rotate(&mut self, about: Point, from: Segment, target: Segment) -> Segment {
        let bearing = |axis: &Segment| {
            let far = if axis.a.distance(about) > axis.b.distance(about) { axis.a } else { axis.b };
            let direction = about.to(far);
            direction.y.atan2(direction.x).to_degrees()
        };
        let off = (bearing(&from) - bearing(&target) + 540.0).rem_euclid(360.0) - 180.0;
        let off = self.ease(off, 0.0, TRANSITION_MS);
        let around = |end: Point| about.plus(about.to(end).rotated(off), 1.0);
        Segment { a: around(target.a), b: around(target.b) }
    }

    /// Drops the arrows of nodes that no longer vote.
    pub fn retain_vote_arrows(&mut self, votes: impl Fn(NodeId) -> bool) {
        self.vote_arrows.retain(|voter, _| votes(*voter));
    }

    /// Advances the link highlights, and returns each visible one's opacity.
    pub fn highlights(
        &mut self,
        highlighted: impl Iterator<Item = (NodeId, NodeId)>,
    ) -> LiteMap<(NodeId, NodeId), f64> {
        let highlighted: Vec<_> = highlighted.collect();
        for pair in &highlighted {
            self.highlights.entry(*pair).or_insert(0.0);
        }
        let before = std::mem::take(&mut self.highlights);
        for (pair, strength) in before {
            let target = if highlighted.contains(&pair) { 1.0 } else { 0.0 };
            let strength = self.ease(strength, target, HOVER_MS);
            if strength > 0.0 {
                self.highlights.insert(pair, strength);
            }
        }
        self.highlights.clone()
    }
}

/// Returns the point of a label that stays fixed when its text grows.
fn anchor(area: &Area, align: Align) -> Point {
    let x = match align {
        Align::Left => area.x,
        Align::Right => area.x + area.w,
        Align::Centre => area.x + area.w / 2.0,
    };
    point(x, area.y + area.h / 2.0)
}

#[cfg(test)]
mod tests {
    use describe::NodeKind;

    use super::*;
    use crate::placement::layout::Screen;

    #[test]
    fn a_vote_arrow_rotates_the_shorter_way() {
        let mut transitions = Transitions::default();
        let about = point(0.0, 0.0);
        let towards = |degrees: f64| {
            let direction = point(1.0, 0.0).rotated(degrees);
            Segment { a: about.plus(direction, 40.0), b: about.plus(direction, 70.0) }
        };
        transitions.begin_frame(16.0);
        assert_eq!(transitions.vote_arrow(NodeId(0), about, towards(-170.0)), towards(-170.0));
        transitions.begin_frame(16.0);
        let next = transitions.vote_arrow(NodeId(0), about, towards(170.0));
        assert!(next.b.x < -60.0, "{next:?}");
        assert!(!transitions.is_settled());
        for _ in 0..60 {
            transitions.begin_frame(16.0);
            transitions.vote_arrow(NodeId(0), about, towards(170.0));
        }
        assert!(transitions.is_settled());
    }

    #[test]
    fn nodes_animate_only_after_a_resize() {
        let kinds = [NodeKind::Server; 3];
        let (small, large) =
            (Layout::new(Screen::Desktop, &kinds, 700.0, 500.0), Layout::new(Screen::Desktop, &kinds, 1040.0, 620.0));
        let mut transitions = Transitions::default();
        transitions.begin_frame(16.0);
        assert_eq!(transitions.layout(&small), small);
        transitions.start_from(&small);
        transitions.begin_frame(16.0);
        let on_the_way = transitions.layout(&large).placements[0].at;
        assert!(on_the_way.x > small.placements[0].at.x && on_the_way.x < large.placements[0].at.x);
        transitions.begin_frame(f64::INFINITY);
        assert_eq!(transitions.layout(&large), large, "reduced motion skips the transition");
    }
}
