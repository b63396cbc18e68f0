//! The state machine that recognizes clicks, drags, lassos, cuts and pinches. It uses no browser API.

use describe::NodeId;

use crate::placement::arrangement::Arrangement;
use crate::placement::geometry::{Point, point};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tool {
    #[default]
    Select,
    Cut,
}

/// A mouse or touch pointer, in stage coordinates.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Pointer {
    pub id: i32,
    pub at: Point,
    pub is_touch: bool,
}

/// The gesture that a press starts if the pointer then moves.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum DragAction {
    /// With the vector from the pointer to the node's centre, which stays the same.
    Move(NodeId, Point),
    Lasso,
    Cut,
    Pan,
    /// Dragging does nothing; the press can only be a click.
    None,
}

#[derive(Clone, Debug, Default, PartialEq)]
enum Phase {
    #[default]
    Idle,
    /// The pointer is still within the click tolerance.
    Pressed {
        from: Pointer,
        action: DragAction,
    },
    Moving {
        id: i32,
        node: NodeId,
        grip: Point,
    },
    Drawing {
        id: i32,
        is_cut: bool,
        line: Vec<Point>,
    },
    Panning {
        id: i32,
        last: Point,
    },
    Pinching {
        one: Pointer,
        other: Pointer,
    },
    /// One finger of a pinch has lifted. The other is ignored until it lifts too.
    PinchEnded,
}

#[derive(Clone, Debug, PartialEq)]
pub enum GestureOutcome {
    Nothing,
    Click(Point),
    Arranged,
    Lassoed(Vec<Point>),
    Cut(Vec<Point>),
}

#[derive(Clone, Debug, Default)]
pub struct Gesture {
    phase: Phase,
}

/// How far a pointer may move during a click.
const CLICK_TOLERANCE_PX: f64 = 4.0;
const TAP_TOLERANCE_PX: f64 = 10.0;
/// A stroke ignores points closer than this to its previous point.
const MIN_POINT_DISTANCE_PX: f64 = 3.0;

impl Gesture {
    pub fn press(&mut self, pointer: Pointer, action: DragAction) {
        self.phase = match &self.phase {
            Phase::Pressed { from, .. } if from.id != pointer.id => Phase::Pinching { one: *from, other: pointer },
            Phase::Panning { id, last } if *id != pointer.id => {
                let one = Pointer { id: *id, at: *last, is_touch: true };
                Phase::Pinching { one, other: pointer }
            }
            Phase::Drawing { id, line: stroke, .. } if *id != pointer.id && pointer.is_touch => {
                let one = Pointer { id: *id, at: stroke.last().copied().unwrap_or(pointer.at), is_touch: true };
                Phase::Pinching { one, other: pointer }
            }
            Phase::Idle | Phase::Pressed { .. } => Phase::Pressed { from: pointer, action },
            other => other.clone(),
        };
    }

    /// Handles a pointer move. Returns true if the arrangement or the stroke changed.
    pub fn move_to(&mut self, pointer: Pointer, arrangement: &mut Arrangement, size: (f64, f64)) -> bool {
        if let Phase::Pressed { from, action } = self.phase
            && from.id == pointer.id
        {
            let tolerance = if pointer.is_touch { TAP_TOLERANCE_PX } else { CLICK_TOLERANCE_PX };
            if action == DragAction::None || from.at.distance(pointer.at) <= tolerance {
                return false;
            }
            self.phase = match action {
                DragAction::Move(node, grip) => Phase::Moving { id: pointer.id, node, grip },
                DragAction::Pan => Phase::Panning { id: pointer.id, last: from.at },
                DragAction::Lasso | DragAction::Cut => {
                    Phase::Drawing { id: pointer.id, is_cut: action == DragAction::Cut, line: vec![from.at] }
                }
                DragAction::None => return false,
            };
        }
        match &mut self.phase {
            Phase::Moving { id, node, grip } if *id == pointer.id => {
                arrangement.move_node(*node, pointer.at.plus(*grip, 1.0), size)
            }
            Phase::Drawing { id, line: stroke, .. } if *id == pointer.id => {
                if stroke.last().is_some_and(|last| last.distance(pointer.at) < MIN_POINT_DISTANCE_PX) {
                    return false;
                }
                stroke.push(pointer.at);
            }
            Phase::Panning { id, last } if *id == pointer.id => {
                arrangement.pan(last.to(pointer.at));
                arrangement.clamp_pan(size);
                *last = pointer.at;
            }
            Phase::Pinching { one, other } if [one.id, other.id].contains(&pointer.id) => {
                let before = (*one, *other);
                if one.id == pointer.id {
                    *one = pointer
                } else {
                    *other = pointer
                }
                pinch(before, (*one, *other), arrangement);
                arrangement.clamp_pan(size);
            }
            _ => return false,
        }
        true
    }

    pub fn release(&mut self, pointer: Pointer) -> GestureOutcome {
        let is_tracked = match &self.phase {
            Phase::Idle => false,
            Phase::Pressed { from, .. } => from.id == pointer.id,
            Phase::Moving { id, .. } | Phase::Drawing { id, .. } | Phase::Panning { id, .. } => *id == pointer.id,
            Phase::Pinching { .. } | Phase::PinchEnded => true,
        };
        if !is_tracked {
            return GestureOutcome::Nothing;
        }
        match std::mem::take(&mut self.phase) {
            Phase::Pressed { .. } => GestureOutcome::Click(pointer.at),
            Phase::Moving { .. } | Phase::Panning { .. } => GestureOutcome::Arranged,
            Phase::Drawing { is_cut: true, line: stroke, .. } => GestureOutcome::Cut(stroke),
            Phase::Drawing { is_cut: false, line: stroke, .. } => GestureOutcome::Lassoed(lasso_polygon(&stroke)),
            Phase::Pinching { .. } => {
                self.phase = Phase::PinchEnded;
                GestureOutcome::Arranged
            }
            Phase::Idle | Phase::PinchEnded => GestureOutcome::Nothing,
        }
    }

    /// Discards the gesture, as on `pointercancel`.
    pub fn cancel(&mut self) {
        self.phase = Phase::Idle;
    }

    /// Whether the press has become a drag or a pinch.
    pub fn is_dragging(&self) -> bool {
        !matches!(self.phase, Phase::Idle | Phase::Pressed { .. })
    }

    pub fn is_pressed(&self) -> bool {
        matches!(self.phase, Phase::Pressed { .. })
    }

    /// Returns the stroke being drawn, and whether it is a cut.
    pub fn stroke(&self) -> Option<(Vec<Point>, bool)> {
        match &self.phase {
            Phase::Drawing { line: stroke, is_cut, .. } => {
                Some((if *is_cut { stroke.clone() } else { lasso_polygon(stroke) }, *is_cut))
            }
            _ => None,
        }
    }
}

/// A stroke counts as straight unless its length exceeds the distance between its ends by this factor.
const MIN_LOOP_RATIO: f64 = 1.15;

/// Returns the polygon that a lasso stroke selects. A straight stroke selects the rectangle that it spans.
fn lasso_polygon(line: &[Point]) -> Vec<Point> {
    let (Some(first), Some(last)) = (line.first(), line.last()) else { return Vec::new() };
    let length: f64 = line.windows(2).map(|step| step[0].distance(step[1])).sum();
    if length > first.distance(*last) * MIN_LOOP_RATIO {
        return line.to_vec();
    }
    vec![*first, point(last.x, first.y), *last, point(first.x, last.y)]
}

/// Pans and zooms so that the content between two fingers stays between them.
fn pinch(before: (Pointer, Pointer), after: (Pointer, Pointer), arrangement: &mut Arrangement) {
    let middle = |(p, q): (Pointer, Pointer)| point((p.at.x + q.at.x) / 2.0, (p.at.y + q.at.y) / 2.0);
    let apart = |(p, q): (Pointer, Pointer)| p.at.distance(q.at).max(20.0);
    arrangement.pan(middle(before).to(middle(after)));
    arrangement.zoom_by(apart(after) / apart(before), middle(after));
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIZE: (f64, f64) = (1000.0, 600.0);

    fn mouse(x: f64, y: f64) -> Pointer {
        Pointer { id: 1, at: point(x, y), is_touch: false }
    }

    fn finger(id: i32, x: f64, y: f64) -> Pointer {
        Pointer { id, at: point(x, y), is_touch: true }
    }

    #[test]
    fn a_small_movement_is_still_a_click() {
        let (mut gesture, mut arrangement) = (Gesture::default(), Arrangement::default());
        gesture.press(mouse(100.0, 100.0), DragAction::Move(NodeId(0), Point::default()));
        assert!(!gesture.move_to(mouse(102.0, 101.0), &mut arrangement, SIZE));
        assert_eq!(gesture.release(mouse(102.0, 101.0)), GestureOutcome::Click(point(102.0, 101.0)));
        assert!(arrangement.is_default());
    }

    #[test]
    fn dragging_a_node_moves_it_and_nothing_else() {
        let (mut gesture, mut arrangement) = (Gesture::default(), Arrangement::default());
        gesture.press(mouse(100.0, 100.0), DragAction::Move(NodeId(2), point(20.0, 0.0)));
        assert!(gesture.move_to(mouse(480.0, 300.0), &mut arrangement, SIZE));
        assert_eq!(arrangement.dragged, Some((NodeId(2), point(0.5, 0.5))));
        assert_eq!(gesture.release(mouse(500.0, 300.0)), GestureOutcome::Arranged);
    }

    #[test]
    fn a_line_is_a_lasso_or_a_cut() {
        for (action, is_cut) in [(DragAction::Lasso, false), (DragAction::Cut, true)] {
            let (mut gesture, mut arrangement) = (Gesture::default(), Arrangement::default());
            gesture.press(mouse(0.0, 0.0), action);
            gesture.move_to(mouse(50.0, 0.0), &mut arrangement, SIZE);
            gesture.move_to(mouse(51.0, 0.0), &mut arrangement, SIZE);
            gesture.move_to(mouse(50.0, 50.0), &mut arrangement, SIZE);
            assert_eq!(gesture.stroke().map(|(line, is_cut)| (line.len(), is_cut)), Some((3, is_cut)));
            let line = vec![point(0.0, 0.0), point(50.0, 0.0), point(50.0, 50.0)];
            let expected = if is_cut { GestureOutcome::Cut(line) } else { GestureOutcome::Lassoed(line) };
            assert_eq!(gesture.release(mouse(50.0, 50.0)), expected);
        }
    }

    #[test]
    fn a_straight_lasso_spans_a_rectangle() {
        let (mut gesture, mut arrangement) = (Gesture::default(), Arrangement::default());
        gesture.press(mouse(10.0, 20.0), DragAction::Lasso);
        gesture.move_to(mouse(40.0, 40.0), &mut arrangement, SIZE);
        gesture.move_to(mouse(90.0, 80.0), &mut arrangement, SIZE);
        let corners = vec![point(10.0, 20.0), point(90.0, 20.0), point(90.0, 80.0), point(10.0, 80.0)];
        assert_eq!(gesture.release(mouse(90.0, 80.0)), GestureOutcome::Lassoed(corners));
    }

    #[test]
    fn two_fingers_zoom_and_neither_clicks() {
        let (mut gesture, mut arrangement) = (Gesture::default(), Arrangement::default());
        gesture.press(finger(1, 400.0, 300.0), DragAction::Move(NodeId(0), Point::default()));
        gesture.press(finger(2, 600.0, 300.0), DragAction::None);
        gesture.move_to(finger(1, 300.0, 300.0), &mut arrangement, SIZE);
        gesture.move_to(finger(2, 700.0, 300.0), &mut arrangement, SIZE);
        assert!((arrangement.zoom() - 2.0).abs() < 1e-9, "{arrangement:?}");
        assert!(arrangement.to_screen(point(500.0, 300.0)).distance(point(500.0, 300.0)) < 1e-9);
        assert_eq!(gesture.release(finger(1, 300.0, 300.0)), GestureOutcome::Arranged);
        assert!(!gesture.move_to(finger(2, 900.0, 300.0), &mut arrangement, SIZE));
        assert_eq!(gesture.release(finger(2, 900.0, 300.0)), GestureOutcome::Nothing);
        assert!(!gesture.is_dragging());
    }

    #[test]
    fn a_cancelled_stroke_cuts_nothing() {
        let (mut gesture, mut arrangement) = (Gesture::default(), Arrangement::default());
        gesture.press(mouse(0.0, 0.0), DragAction::Cut);
        gesture.move_to(mouse(50.0, 0.0), &mut arrangement, SIZE);
        gesture.cancel();
        assert_eq!(gesture.release(mouse(50.0, 0.0)), GestureOutcome::Nothing);
    }
}
