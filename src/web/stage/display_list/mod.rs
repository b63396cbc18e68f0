//! The canvas calls of one frame, recorded so that only the areas that differ from the previous frame are repainted.
//!
//! Calls are grouped into shapes: a text, or a path with everything up to the next path. A shape has a hash of what it
//! looks like and the area that it covers. [`damage`] compares two frames by these.

mod damage;

use std::ops::Range;

use self::damage::Shape;
use super::canvas::Canvas;
use crate::canvas::{Numbers, Op};
use crate::placement::geometry::{Area, Point, Segment, point};
use crate::surface::Surface;

/// Numbers are compared in steps of this size. An angle's step moves the rim of a node by about a seventh of a pixel.
const PRECISION: f64 = 1.0 / 256.0;
/// The space around a shape for antialiasing, in pixels.
const ANTIALIASING_PX: f64 = 1.5;

#[derive(Default)]
pub struct DisplayList {
    calls: Vec<Call>,
    /// The calls' string arguments, concatenated.
    strings: String,
    shapes: Vec<Shape>,
    /// The index of the shape of the current path.
    path: usize,
    state: State,
    saved_states: Vec<State>,
}

struct Call {
    op: Op,
    numbers: Numbers,
    text: Range<usize>,
    /// `None` if it sets a property for all later shapes.
    shape: Option<usize>,
}

#[derive(Clone, Copy, Default)]
struct State {
    /// The hash of each property's value.
    properties: [u64; Op::PROPERTIES],
    line_width: f64,
    /// The origin of rotated coordinates.
    origin: Option<Point>,
}

fn mix(hash: u64, value: u64) -> u64 {
    (hash.rotate_left(23) ^ value).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

fn hash_call(op: Op, numbers: &[f64], text: &str) -> u64 {
    let mut hash = mix(1, op as u64);
    for number in numbers {
        hash = mix(hash, (number / PRECISION).floor().to_bits());
    }
    for &byte in text.as_bytes() {
        hash = mix(hash, byte.into());
    }
    hash
}

impl DisplayList {
    /// Empties the list and keeps its memory.
    pub fn clear(&mut self) {
        self.calls.clear();
        self.strings.clear();
        self.shapes.clear();
        self.state = State::default();
    }

    pub fn push(&mut self, op: Op, numbers: Numbers, text: &str) {
        let is_property = op < Op::BeginPath;
        // The end of a countdown is compared separately.
        let hash = hash_call(op, if op == Op::Countdown { &numbers[..4] } else { &numbers }, text);
        if is_property {
            self.state.properties[op as usize] = hash;
        }
        if op == Op::LineWidth {
            self.state.line_width = numbers[0];
        }
        let is_outermost = self.saved_states.is_empty();
        let shape = (!is_property || !is_outermost).then(|| {
            let is_text = is_outermost && matches!(op, Op::FillText | Op::StrokeText);
            if is_text || is_outermost && op == Op::BeginPath || self.shapes.is_empty() {
                self.shapes.push(Shape::default());
                if !is_text {
                    self.path = self.shapes.len() - 1;
                }
            }
            let index = if is_text { self.shapes.len() - 1 } else { self.path.min(self.shapes.len() - 1) };
            self.extend_shape(index, op, numbers, hash);
            index
        });
        let start = self.strings.len();
        self.strings.push_str(text);
        self.calls.push(Call { op, numbers, text: start..self.strings.len(), shape });
    }

    fn extend_shape(&mut self, index: usize, op: Op, [a, b, c, d, e, f, _]: Numbers, hash: u64) {
        let (shape, state) = (&mut self.shapes[index], &mut self.state);
        let at = point(a, b);
        shape.calls += 1;
        shape.hash = mix(shape.hash, hash);
        let used = match op {
            Op::Fill => &[Op::FillColour, Op::Alpha][..],
            Op::Stroke => &[Op::StrokeColour, Op::Alpha, Op::LineWidth, Op::LineCap, Op::Dash, Op::DashOffset],
            Op::FillText => &[Op::FillColour, Op::Alpha, Op::Font, Op::Align],
            Op::StrokeText => &[Op::StrokeColour, Op::Alpha, Op::LineWidth, Op::Dash, Op::Font, Op::Align],
            _ => &[],
        };
        for &property in used {
            shape.hash = mix(shape.hash, state.properties[property as usize]);
        }
        match op {
            Op::Stroke | Op::StrokeText => shape.margin = shape.margin.max(state.line_width / 2.0),
            Op::Countdown => shape.countdown_angle = Some((e / PRECISION).floor() * PRECISION),
            Op::Save => self.saved_states.push(*state),
            Op::Restore => *state = self.saved_states.pop().unwrap_or_default(),
            Op::Translate => state.origin = Some(at),
            _ => {}
        }
        let mut area = match op {
            Op::MoveTo | Op::LineTo => Area::around(at, 0.0, 0.0),
            Op::Rect | Op::RoundRect => Area::around(point(a + c / 2.0, b + d / 2.0), c.abs() / 2.0, d.abs() / 2.0),
            Op::Arc | Op::Countdown => Area::around(at, c, c),
            Op::Ellipse => Area::around(at, c, d),
            Op::FillText | Op::StrokeText => Area { x: c, y: d, w: e, h: f },
            _ => return,
        };
        if let Some(origin) = state.origin {
            let reach = area.centre().length() + point(area.w, area.h).length() / 2.0;
            area = Area::around(origin, reach, reach);
        }
        // The calls `BeginPath`, `MoveTo` and `LineTo` make a straight line.
        shape.line = match (op, shape.bounds) {
            (Op::LineTo, Some(start)) if shape.calls == 3 && start.w == 0.0 => {
                Some(Segment { a: start.centre(), b: at })
            }
            _ => None,
        };
        shape.bounds = Some(shape.bounds.map_or(area, |bounds| bounds.union(&area)));
    }

    /// Makes `canvas`, which shows `previous`, show this list. `scale` is the canvas's pixels per unit of the list.
    /// Without `previous`, all of `whole` is repainted.
    pub fn paint(&self, canvas: &dyn Canvas, previous: Option<&DisplayList>, whole: Area, scale: f64) {
        let areas = previous.and_then(|previous| damage::areas(&previous.shapes, &self.shapes, scale));
        for area in areas.unwrap_or_else(|| vec![damage::snapped(whole, scale)]) {
            let surface = Surface::direct(canvas);
            surface.call(Op::Save, &[], "");
            surface.begin_path();
            surface.rect(area.x, area.y, area.w, area.h);
            surface.clip();
            canvas.clear(Area { x: area.x - 1.0, y: area.y - 1.0, w: area.w + 2.0, h: area.h + 2.0 });
            self.replay(canvas, &area);
            surface.call(Op::Restore, &[], "");
        }
    }

    /// Draws the shapes that touch `area`. A property is set only once a shape that is drawn may need it.
    fn replay(&self, canvas: &dyn Canvas, area: &Area) {
        let is_visible: Vec<bool> = self.shapes.iter().map(|shape| shape.touches(area)).collect();
        let run = |call: &Call| canvas.call(call.op, call.numbers, &self.strings[call.text.clone()]);
        let mut pending = [None; Op::PROPERTIES];
        for call in &self.calls {
            match call.shape {
                None => pending[call.op as usize] = Some(call),
                Some(shape) if is_visible[shape] => {
                    let needed = match call.op {
                        Op::Fill => Op::StrokeColour as usize,
                        Op::Stroke => Op::Font as usize,
                        Op::FillText | Op::StrokeText | Op::Save => Op::PROPERTIES,
                        _ => 0,
                    };
                    pending[..needed].iter_mut().filter_map(Option::take).for_each(run);
                    run(call);
                }
                Some(_) => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;
    use crate::brush::{Align, Brush};
    use crate::palette::Palette;
    use crate::svg::SvgCanvas;

    const WHOLE: Area = Area { x: 0.0, y: 0.0, w: 800.0, h: 600.0 };

    /// A diagonal link with a message on it, a label and a timer.
    fn scene(message_at: f64, time_left: f64, colour: &str) -> DisplayList {
        let (canvas, palette, list) = (SvgCanvas::default(), Palette::default(), RefCell::default());
        let brush = Brush::recording(&canvas, &palette, Some(&list));
        brush.line(Segment { a: point(0.0, 0.0), b: point(500.0, 500.0) }, "link", 1.0);
        brush.line(Segment { a: point(0.0, 500.0), b: point(500.0, 0.0) }, "other link", 1.0);
        brush.outlined_text("leader", point(600.0, 50.0), palette.sans(400, 12.0), colour, Align::Left);
        brush.remaining_arc(point(600.0, 300.0), 40.0, time_left);
        brush.stroke("timer", 2.0);
        brush.circle(point(message_at, message_at), 5.0);
        brush.fill("message");
        list.into_inner()
    }

    fn damage_to(next: &DisplayList) -> Vec<Area> {
        damage::areas(&scene(100.0, 0.5, "ink").shapes, &next.shapes, 1.0).expect("a partial repaint")
    }

    fn repaint(previous: Option<&DisplayList>, next: &DisplayList) -> String {
        let canvas = SvgCanvas::default();
        next.paint(&canvas, previous, WHOLE, 1.0);
        canvas.elements()
    }

    #[test]
    fn an_unchanged_frame_paints_nothing() {
        assert_eq!(repaint(Some(&scene(100.0, 0.5, "ink")), &scene(100.0, 0.5, "ink")), "");
    }

    #[test]
    fn a_moving_message_repaints_only_itself_and_its_link() {
        let next = scene(103.0, 0.5, "ink");
        assert_eq!(damage_to(&next), [Area { x: 93.0, y: 93.0, w: 17.0, h: 17.0 }]);
        let (part, all) = (repaint(Some(&scene(100.0, 0.5, "ink")), &next), repaint(None, &next));
        for (name, is_repainted) in
            [("\"link\"", true), ("message", true), ("other link", false), ("leader", false), ("timer", false)]
        {
            assert!(all.contains(name) && part.contains(name) == is_repainted, "{name} in {part}");
        }
    }

    #[test]
    fn a_new_colour_repaints_the_text() {
        let areas = damage_to(&scene(100.0, 0.5, "grey"));
        assert!(areas.len() == 1 && areas[0].distance(point(630.0, 45.0)) == 0.0, "{areas:?}");
    }

    #[test]
    fn a_timer_repaints_its_end_unless_it_jumps() {
        let (step, jump) = (damage_to(&scene(100.0, 0.49, "ink")), damage_to(&scene(100.0, 1.0, "ink")));
        assert!(step.len() == 1 && step[0].w < 15.0 && step[0].distance(point(601.0, 340.0)) == 0.0, "{step:?}");
        assert!(jump.len() == 1 && jump[0].w > 80.0, "{jump:?}");
    }
}
