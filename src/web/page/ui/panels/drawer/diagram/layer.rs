//! Batches shapes of the same style into one path. With thousands of shapes, a canvas call for each would dominate
//! the frame time.

use std::f64::consts::TAU;

use stage::brush::Brush;
use stage::palette::Palette;
use stage::placement::geometry::{Point, Segment};
use web_sys::Path2d;

use crate::platform::canvas::WebCanvas;

/// A palette entry. It is resolved when drawing, so cached layers survive a change of theme.
#[derive(Clone, Copy, PartialEq)]
pub enum ThemeColor {
    Ink,
    Ink2,
    Ink3,
    Ink4,
    Ghost,
    Paper,
    Bad,
}

impl ThemeColor {
    fn resolve(self, palette: &Palette) -> &str {
        match self {
            ThemeColor::Ink => &palette.text,
            ThemeColor::Ink2 => &palette.text_secondary,
            ThemeColor::Ink3 => &palette.text_muted,
            ThemeColor::Ink4 => &palette.text_faint,
            ThemeColor::Ghost => &palette.track,
            ThemeColor::Paper => &palette.background,
            ThemeColor::Bad => &palette.violation,
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
pub struct Pen {
    pub color: ThemeColor,
    pub alpha: f64,
    /// The stroke width, or `None` for a fill.
    pub width: Option<f64>,
    pub dash: &'static [f64],
}

impl Pen {
    pub fn stroke(color: ThemeColor, width: f64, alpha: f64) -> Self {
        Pen { color, alpha, width: Some(width), dash: &[] }
    }

    pub fn fill(color: ThemeColor, alpha: f64) -> Self {
        Pen { color, alpha, width: None, dash: &[] }
    }
}

/// One path per pen, drawn in order of first use.
#[derive(Default)]
pub struct Layer(Vec<(Pen, Path2d)>);

impl Layer {
    fn add_to_path(&mut self, pen: Pen, add: impl FnOnce(&Path2d)) {
        let index = self.0.iter().position(|(other, _)| *other == pen);
        if index.is_none()
            && let Ok(path) = Path2d::new()
        {
            self.0.push((pen, path));
        }
        if let Some((_, path)) = index.map_or(self.0.last(), |at| self.0.get(at)) {
            add(path);
        }
    }

    pub fn line(&mut self, pen: Pen, line: Segment) {
        self.add_to_path(pen, |path| {
            path.move_to(line.a.x, line.a.y);
            path.line_to(line.b.x, line.b.y);
        });
    }

    pub fn cross(&mut self, pen: Pen, at: Point, radius: f64) {
        self.add_to_path(pen, |path| {
            for dy in [radius, -radius] {
                path.move_to(at.x - radius, at.y - dy);
                path.line_to(at.x + radius, at.y + dy);
            }
        });
    }

    /// Adds a polygon for a fill pen. It is left open, because filling closes it and `close_path` gets slower as the
    /// path grows.
    pub fn polygon(&mut self, pen: Pen, corners: &[Point]) {
        self.add_to_path(pen, |path| {
            for (i, at) in corners.iter().enumerate() {
                if i == 0 { path.move_to(at.x, at.y) } else { path.line_to(at.x, at.y) }
            }
        });
    }

    pub fn circle(&mut self, pen: Pen, at: Point, radius: f64) {
        self.add_to_path(pen, |path| {
            path.move_to(at.x + radius, at.y);
            let _ = path.arc(at.x, at.y, radius, 0.0, TAU);
        });
    }

    /// `brush` must draw on `canvas`.
    pub fn draw(&self, brush: &Brush<'_>, canvas: &WebCanvas) {
        for (pen, path) in &self.0 {
            brush.with_alpha(pen.alpha, || match pen.width {
                Some(width) => {
                    brush.canvas.set_stroke_style_str(pen.color.resolve(brush.palette));
                    brush.canvas.set_line_width(width);
                    if !pen.dash.is_empty() {
                        brush.dash(pen.dash);
                    }
                    canvas.context.stroke_with_path(path);
                    if !pen.dash.is_empty() {
                        brush.solid();
                    }
                }
                None => {
                    brush.canvas.set_fill_style_str(pen.color.resolve(brush.palette));
                    canvas.context.fill_with_path_2d(path);
                }
            });
        }
    }
}
