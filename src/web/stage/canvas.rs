//! The drawing backend: a browser's 2D context, or [`SvgCanvas`](crate::svg::SvgCanvas).

use crate::placement::geometry::Area;

/// A target for drawing, with the semantics of the browser's `CanvasRenderingContext2D` and round line joins.
pub trait Canvas {
    /// Performs one call. Errors are ignored: a failed call only leaves something undrawn.
    fn call(&self, op: Op, numbers: Numbers, text: &str);

    /// Returns the width of `text` in the current font.
    fn text_width(&self, text: &str) -> f64;

    /// Replaces the transform by one with `scale` pixels per unit.
    fn set_scale(&self, scale: f64);

    /// Makes an area transparent.
    fn clear(&self, area: Area);
}

/// A canvas call. Its arguments are up to seven numbers and a string.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd)]
pub enum Op {
    FillColour,
    Alpha,
    StrokeColour,
    LineWidth,
    LineCap,
    /// The lengths of a dash and of a gap; solid if the first is zero.
    Dash,
    DashOffset,
    Font,
    Align,
    BeginPath,
    MoveTo,
    LineTo,
    ClosePath,
    /// x, y, width and height.
    Rect,
    /// As `Rect`, then the radius of the corners.
    RoundRect,
    /// x, y, radius, both angles, and 1 if it is anticlockwise.
    Arc,
    /// An arc of which only the end moves. It is a whole path, and is only stroked.
    Countdown,
    /// As `Arc`, with two radii.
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
}
