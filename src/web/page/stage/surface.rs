//! The canvas calls that drawing code uses. They go straight to a canvas, or into a [`DisplayList`].

use std::cell::RefCell;
use std::ops::Range;

use super::canvas::{self, Canvas};
use super::display_list::DisplayList;
use crate::stage::placement::geometry::{Area, Point};

/// A canvas call. Its arguments are up to seven numbers and a string.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd)]
pub enum Op {
    FillColour,
    Alpha,
    StrokeColour,
    LineWidth,
    LineCap,
    Dash,
    DashOffset,
    Font,
    Align,
    BeginPath,
    MoveTo,
    LineTo,
    ClosePath,
    Rect,
    RoundRect,
    Arc,
    /// An arc of which only the end moves. It is a whole path, and is only stroked.
    Countdown,
    Ellipse,
    Fill,
    Stroke,
    FillText,
    StrokeText,
    Save,
    Restore,
    Clip,
    Translate,
    Rotate,
}

pub type Numbers = [f64; 7];

impl Op {
    /// The first operations set a property of the canvas.
    pub const PROPERTIES: usize = Op::BeginPath as usize;

    pub fn run(self, canvas: &Canvas, [a, b, c, d, e, f, g]: Numbers, text: &str) {
        match self {
            Op::FillColour => canvas.set_fill_style_str(text),
            Op::Alpha => canvas.set_global_alpha(a),
            Op::StrokeColour => canvas.set_stroke_style_str(text),
            Op::LineWidth => canvas.set_line_width(a),
            Op::LineCap => canvas.set_line_cap(text),
            Op::Dash if a == 0.0 => canvas::set_dash(canvas, &[]),
            Op::Dash => canvas::set_dash(canvas, &[a, b]),
            Op::DashOffset => canvas.set_line_dash_offset(a),
            Op::Font => canvas.set_font(text),
            Op::Align => canvas.set_text_align(text),
            Op::BeginPath => canvas.begin_path(),
            Op::MoveTo => canvas.move_to(a, b),
            Op::LineTo => canvas.line_to(a, b),
            Op::ClosePath => canvas.close_path(),
            Op::Rect => canvas.rect(a, b, c, d),
            Op::RoundRect => _ = canvas.round_rect_with_f64(a, b, c, d, e),
            Op::Arc | Op::Countdown => _ = canvas.arc_with_anticlockwise(a, b, c, d, e, f != 0.0),
            Op::Ellipse => _ = canvas.ellipse_with_anticlockwise(a, b, c, d, 0.0, e, f, g != 0.0),
            Op::Fill => canvas.fill(),
            Op::Stroke => canvas.stroke(),
            Op::FillText => _ = canvas.fill_text(text, a, b),
            Op::StrokeText => _ = canvas.stroke_text(text, a, b),
            Op::Save => canvas.save(),
            Op::Restore => canvas.restore(),
            Op::Clip => canvas.clip(),
            Op::Translate => _ = canvas.translate(a, b),
            Op::Rotate => _ = canvas.rotate(a),
        }
    }
}

#[derive(Clone, Copy)]
pub struct Surface<'a> {
    /// Calls on it bypass the display list.
    pub context: &'a Canvas,
    pub display_list: Option<&'a RefCell<DisplayList>>,
}

impl Surface<'_> {
    pub(super) fn call(self, op: Op, arguments: &[f64], text: &str) {
        let mut numbers = Numbers::default();
        numbers[..arguments.len()].copy_from_slice(arguments);
        match self.display_list {
            Some(list) => list.borrow_mut().push(op, numbers, text),
            None => op.run(self.context, numbers, text),
        }
    }

    pub fn set_fill_style_str(self, colour: &str) {
        self.call(Op::FillColour, &[], colour);
    }

    pub fn set_stroke_style_str(self, colour: &str) {
        self.call(Op::StrokeColour, &[], colour);
    }

    pub fn set_line_width(self, width: f64) {
        self.call(Op::LineWidth, &[width], "");
    }

    pub fn set_line_cap(self, cap: &str) {
        self.call(Op::LineCap, &[], cap);
    }

    pub fn set_line_dash_offset(self, offset: f64) {
        self.call(Op::DashOffset, &[offset], "");
    }

    pub fn begin_path(self) {
        self.call(Op::BeginPath, &[], "");
    }

    pub fn move_to(self, x: f64, y: f64) {
        self.call(Op::MoveTo, &[x, y], "");
    }

    pub fn line_to(self, x: f64, y: f64) {
        self.call(Op::LineTo, &[x, y], "");
    }

    pub fn close_path(self) {
        self.call(Op::ClosePath, &[], "");
    }

    pub fn rect(self, x: f64, y: f64, w: f64, h: f64) {
        self.call(Op::Rect, &[x, y, w, h], "");
    }

    /// Adds an arc, clockwise unless `is_anticlockwise`. Angles are in radians.
    pub fn arc(self, at: Point, radius: f64, angles: Range<f64>, is_anticlockwise: bool) {
        self.call(Op::Arc, &[at.x, at.y, radius, angles.start, angles.end, is_anticlockwise.into()], "");
    }

    pub fn ellipse(self, at: Point, radii: Point, angles: Range<f64>, is_anticlockwise: bool) {
        self.call(Op::Ellipse, &[at.x, at.y, radii.x, radii.y, angles.start, angles.end, is_anticlockwise.into()], "");
    }

    /// Replaces the current path.
    pub fn fill_rect(self, x: f64, y: f64, w: f64, h: f64) {
        self.begin_path();
        self.rect(x, y, w, h);
        self.call(Op::Fill, &[], "");
    }

    /// Draws text with its anchor at `at`. `extent` is the area of its glyphs, which only a display list needs.
    pub(super) fn text(self, op: Op, text: &str, at: Point, extent: Area) {
        self.call(op, &[at.x, at.y, extent.x, extent.y, extent.w, extent.h], text);
    }

    pub fn clip(self) {
        self.call(Op::Clip, &[], "");
    }

    /// Moves the origin to `at` and rotates around it. Use it once inside `Brush::with_saved_state`.
    pub fn place(self, at: Point, radians: f64) {
        self.call(Op::Translate, &[at.x, at.y], "");
        self.call(Op::Rotate, &[radians], "");
    }
}
