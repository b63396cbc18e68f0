//! Drawing primitives on top of the 2D canvas.

use std::borrow::Cow;
use std::cell::{Cell, RefCell};
use std::f64::consts::{FRAC_PI_2, TAU};

use super::canvas::Canvas;
use super::display_list::DisplayList;
use super::font::Font;
use super::palette::Palette;
use super::surface::Surface;
use crate::canvas::Op;
use crate::placement::geometry::{Area, Point, Segment, point};
use crate::placement::polyline::Polyline;

const MIN_FONT_SCALE: f64 = 0.76;

pub struct Brush<'a> {
    pub canvas: Surface<'a>,
    pub palette: &'a Palette,
    /// The font and alignment last set on the canvas, to skip redundant calls.
    text_style: Cell<(Option<Font>, Option<Align>)>,
    alpha: Cell<f64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Align {
    Left,
    Centre,
    Right,
}

impl<'a> Brush<'a> {
    pub fn new(canvas: &'a dyn Canvas, palette: &'a Palette) -> Brush<'a> {
        Brush::recording(canvas, palette, None)
    }

    /// Like [`Brush::new`]. With a display list, it draws into that and uses the canvas only to measure text.
    pub fn recording(
        context: &'a dyn Canvas,
        palette: &'a Palette,
        display_list: Option<&'a RefCell<DisplayList>>,
    ) -> Brush<'a> {
        Brush { canvas: Surface { context, display_list }, palette, text_style: Cell::default(), alpha: Cell::new(1.0) }
    }

    /// Runs `draw` between `save` and `restore`, so that its clips and transforms are undone.
    pub fn with_saved_state(&self, draw: impl FnOnce()) {
        let text_style = self.text_style.get();
        self.canvas.call(Op::Save, &[], "");
        draw();
        self.canvas.call(Op::Restore, &[], "");
        self.text_style.set(text_style);
    }

    /// Runs `draw` clipped to a rectangle.
    pub fn clipped(&self, [x, y, w, h]: [f64; 4], draw: impl FnOnce()) {
        self.with_saved_state(|| {
            self.canvas.begin_path();
            self.canvas.rect(x, y, w, h);
            self.canvas.clip();
            draw();
        });
    }

    /// Runs `draw` with everything moved down by `by` pixels. A display list does not record the shift.
    pub fn shifted_down(&self, by: f64, draw: impl FnOnce()) {
        let canvas = Surface::direct(self.canvas.context);
        canvas.call(Op::Translate, &[0.0, by], "");
        draw();
        canvas.call(Op::Translate, &[0.0, -by], "");
    }

    pub fn fill(&self, colour: &str) {
        self.canvas.set_fill_style_str(colour);
        self.canvas.call(Op::Fill, &[], "");
    }

    pub fn stroke(&self, colour: &str, width: f64) {
        self.canvas.set_stroke_style_str(colour);
        self.canvas.set_line_width(width);
        self.canvas.call(Op::Stroke, &[], "");
    }

    /// Takes the lengths of a dash and of a gap.
    pub fn dash(&self, pattern: &[f64]) {
        self.canvas.call(Op::Dash, pattern, "");
    }

    pub fn solid(&self) {
        self.dash(&[]);
    }

    pub fn with_alpha(&self, alpha: f64, draw: impl FnOnce()) {
        let before = self.alpha.get();
        self.set_alpha(before * alpha);
        draw();
        self.set_alpha(before);
    }

    fn set_alpha(&self, alpha: f64) {
        self.alpha.set(alpha);
        self.canvas.call(Op::Alpha, &[alpha], "");
    }

    pub fn line(&self, segment: Segment, colour: &str, width: f64) {
        self.canvas.begin_path();
        self.canvas.move_to(segment.a.x, segment.a.y);
        self.canvas.line_to(segment.b.x, segment.b.y);
        self.stroke(colour, width);
    }

    pub fn polyline(&self, line: &Polyline, colour: &str, width: f64) {
        self.path(line.points(), false);
        self.stroke(colour, width);
    }

    pub fn path(&self, points: &[Point], closed: bool) {
        self.canvas.begin_path();
        for (i, at) in points.iter().enumerate() {
            if i == 0 { self.canvas.move_to(at.x, at.y) } else { self.canvas.line_to(at.x, at.y) }
        }
        if closed {
            self.canvas.close_path();
        }
    }

    pub fn circle(&self, at: Point, radius: f64) {
        self.canvas.begin_path();
        self.canvas.arc(at, radius.max(0.0), 0.0..TAU, false);
    }

    /// Starts the path of a countdown arc, which runs clockwise from twelve o'clock over `fraction` of a circle.
    pub fn remaining_arc(&self, at: Point, radius: f64, fraction: f64) {
        self.canvas.begin_path();
        let end = -FRAC_PI_2 + TAU * fraction.clamp(0.0, 1.0);
        self.canvas.call(Op::Countdown, &[at.x, at.y, radius.max(0.0), -FRAC_PI_2, end], "");
    }

    pub fn rounded_rect(&self, x: f64, y: f64, w: f64, h: f64, radius: f64) {
        self.canvas.begin_path();
        self.canvas.call(Op::RoundRect, &[x, y, w, h, radius.min(w / 2.0).min(h / 2.0).max(0.0)], "");
    }

    pub fn rounded_area(&self, area: Area, radius: f64) {
        self.rounded_rect(area.x, area.y, area.w, area.h, radius);
    }

    /// Hatches the current path. On the stage, hatching means uncertainty.
    pub fn hatch(&self, around: Point, radius: f64, colour: &str, pitch: f64) {
        self.with_saved_state(|| {
            self.canvas.clip();
            self.canvas.begin_path();
            let mut offset = -2.0 * radius;
            while offset <= 2.0 * radius {
                self.canvas.move_to(around.x + offset - radius, around.y + radius);
                self.canvas.line_to(around.x + offset + radius, around.y - radius);
                offset += pitch;
            }
            self.stroke(colour, pitch * 0.34);
        });
    }

    fn set_font(&self, font: Font) {
        let (current, align) = self.text_style.get();
        if current != Some(font) {
            self.palette.fonts.with_css(font, |name| self.canvas.call(Op::Font, &[], name));
            self.text_style.set((Some(font), align));
        }
    }

    fn set_align(&self, align: Align) {
        let (font, current) = self.text_style.get();
        if current != Some(align) {
            let keyword = match align {
                Align::Left => "left",
                Align::Centre => "center",
                Align::Right => "right",
            };
            self.canvas.call(Op::Align, &[], keyword);
            self.text_style.set((font, Some(align)));
        }
    }

    pub fn text(&self, text: &str, at: Point, font: Font, colour: &str, align: Align) {
        self.set_font(font);
        self.set_align(align);
        self.canvas.set_fill_style_str(colour);
        self.canvas.text(Op::FillText, text, at, self.extent(text, at, font, align));
    }

    /// Draws a line of text, centred vertically in `area` and shortened to its width. Returns the width that it takes.
    pub fn text_in(&self, text: &str, area: Area, font: Font, colour: &str, align: Align) -> f64 {
        let text = self.shortened(text, font, area.w);
        let x = match align {
            Align::Left => area.x,
            Align::Centre => area.centre().x,
            Align::Right => area.x + area.w,
        };
        if !text.is_empty() {
            self.text(&text, point(x, area.centre().y + font.size_px() * 0.36), font, colour, align);
        }
        self.measure(&text, font)
    }

    /// Like [`Brush::text_in`], but first makes the font up to a quarter smaller.
    pub fn text_fitted(&self, text: &str, area: Area, font: Font, colour: &str, align: Align) -> f64 {
        let fitting = self.fitting_font(text, font, area.w).unwrap_or(font.scaled(MIN_FONT_SCALE));
        self.text_in(text, area, fitting, colour, align)
    }

    /// Returns the size in which [`Brush::text_fitted`] draws a text whole, if there is one.
    pub fn fitting_font(&self, text: &str, font: Font, width: f64) -> Option<Font> {
        let mut fonts = [font, font.scaled(0.88), font.scaled(MIN_FONT_SCALE)].into_iter();
        fonts.find(|font| self.measure(text, *font) <= width)
    }

    /// Ends a text with an ellipsis if it is wider than `width`.
    fn shortened<'t>(&self, text: &'t str, font: Font, width: f64) -> Cow<'t, str> {
        let whole = self.measure(text, font);
        if whole <= width + 0.01 {
            return Cow::Borrowed(text);
        }
        // Starts close to the length that fits, since a request can be very long.
        let likely = (text.chars().count() as f64 * width / whole) as usize + 2;
        let ends: Vec<usize> = text.char_indices().skip(1).take(likely).map(|(end, _)| end).collect();
        let mut shorter = ends.into_iter().rev().map(|end| format!("{}…", text[..end].trim_end()));
        Cow::Owned(shorter.find(|text| self.measure(text, font) <= width).unwrap_or_default())
    }

    /// Returns an area that contains the glyphs of `text`, if a display list needs it.
    fn extent(&self, text: &str, at: Point, font: Font, align: Align) -> Area {
        let width = if self.canvas.display_list.is_some() { self.measure(text, font) } else { 0.0 };
        let x = match align {
            Align::Left => at.x,
            Align::Centre => at.x - width / 2.0,
            Align::Right => at.x - width,
        };
        // Glyphs can extend beyond their advance, and accents beyond the font size.
        Area { x, y: at.y - font.size_px(), w: width, h: 1.2 * font.size_px() }.grown(0.15 * font.size_px())
    }

    /// Draws text with an outline in the background colour, so that it stays legible over lines.
    pub fn outlined_text(&self, text: &str, at: Point, font: Font, colour: &str, align: Align) {
        self.set_font(font);
        self.set_align(align);
        self.canvas.set_stroke_style_str(&self.palette.background);
        self.canvas.set_line_width(4.0);
        self.canvas.text(Op::StrokeText, text, at, self.extent(text, at, font, align));
        self.text(text, at, font, colour, align);
    }

    /// Returns the width of `text` in pixels. Results are cached.
    pub fn measure(&self, text: &str, font: Font) -> f64 {
        // All ASCII characters of a monospace font have the same width.
        if font.is_mono() && text.len() > 1 && text.is_ascii() {
            return self.measure("0", font) * text.len() as f64;
        }
        self.palette.fonts.width(font, text).unwrap_or_else(|| {
            self.set_font(font);
            if self.canvas.display_list.is_some() {
                self.palette
                    .fonts
                    .with_css(font, |name| Surface::direct(self.canvas.context).call(Op::Font, &[], name));
            }
            let width = self.canvas.context.text_width(text);
            self.palette.fonts.cache_width(font, text, width);
            width
        })
    }

    pub fn plus(&self, at: Point, radius: f64, colour: &str, width: f64) {
        self.minus(at, radius, colour, width);
        self.line(Segment { a: point(at.x, at.y - radius), b: point(at.x, at.y + radius) }, colour, width);
    }

    pub fn minus(&self, at: Point, radius: f64, colour: &str, width: f64) {
        self.line(Segment { a: point(at.x - radius, at.y), b: point(at.x + radius, at.y) }, colour, width);
    }

    pub fn cross(&self, at: Point, radius: f64, colour: &str, width: f64) {
        for sign in [1.0, -1.0] {
            let (a, b) = (point(at.x - radius, at.y - sign * radius), point(at.x + radius, at.y + sign * radius));
            self.line(Segment { a, b }, colour, width);
        }
    }

    pub fn check_mark(&self, at: Point, radius: f64, colour: &str, width: f64) {
        let points = [
            point(at.x - radius, at.y + radius * 0.1),
            point(at.x - radius * 0.3, at.y + radius * 0.75),
            point(at.x + radius, at.y - radius * 0.75),
        ];
        self.path(&points, false);
        self.stroke(colour, width);
    }

    pub fn crown(&self, at: Point, size: f64) {
        let outline =
            [(-0.42, 0.5), (-0.5, -0.28), (-0.23, 0.06), (0.0, -0.5), (0.23, 0.06), (0.5, -0.28), (0.42, 0.5)];
        let points: Vec<Point> = outline.iter().map(|(x, y)| point(at.x + x * size, at.y + y * size * 0.66)).collect();
        self.path(&points, true);
    }
}
