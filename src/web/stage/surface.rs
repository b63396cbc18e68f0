//! The canvas calls that drawing code uses. They go straight to a canvas, or into a [`DisplayList`].

use std::cell::RefCell;
use std::ops::Range;

use super::display_list::DisplayList;
use crate::canvas::{Canvas, Numbers, Op};
use crate::placement::geometry::{Area, Point};

#[derive(Clone, Copy)]
pub struct Surface<'a> {
    /// Calls on it bypass the display list.
    pub context: &'a dyn Canvas,
    pub display_list: Option<&'a RefCell<DisplayList>>,
}

impl Surface<'_> {
    /// Returns a surface that draws straight to `context`.
    pub fn direct(context: &dyn Canvas) -> Surface<'_> {
        Surface { context, display_list: None }
    }

    pub(super) fn call(self, op: Op, arguments: &[f64], text: &str) {
        let mut numbers = Numbers::default();
        numbers[..arguments.len()].copy_from_slice(arguments);
        match self.display_list {
            Some(list) => list.borrow_mut().push(op, numbers, text),
            None => self.context.call(op, numbers, text),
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
