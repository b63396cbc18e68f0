//! A [`Canvas`] that writes SVG.

mod still;

use std::cell::RefCell;
use std::f64::consts::{PI, TAU};
use std::fmt::Write as _;

use text::escape_markup;

pub use self::still::render_svg;
use crate::canvas::{Canvas, Numbers, Op};
use crate::placement::geometry::Area;

#[derive(Default)]
pub struct SvgCanvas {
    writer: RefCell<SvgWriter>,
    /// A canvas that has the fonts. Without one, text widths are estimated.
    ruler: Option<Box<dyn Canvas>>,
}

#[derive(Default)]
struct SvgWriter {
    output: String,
    path: String,
    clips: u32,
    /// Set while the last `<path>` is a fill whose tag is still open, so that a stroke can join it. Holds its attributes.
    open_fill: Option<String>,
    style: Style,
    saved_styles: Vec<Style>,
}

#[derive(Clone)]
struct Style {
    fill: String,
    stroke: String,
    width: f64,
    cap: String,
    dash: String,
    alpha: f64,
    font: String,
    align: String,
    transform: String,
    clip: Option<u32>,
}

impl Default for Style {
    fn default() -> Self {
        Style {
            fill: String::new(),
            stroke: String::new(),
            width: 1.0,
            cap: "butt".into(),
            dash: String::new(),
            alpha: 1.0,
            font: String::new(),
            align: "left".into(),
            transform: String::new(),
            clip: None,
        }
    }
}

/// Rounds to one decimal, without a trailing `.0` or a negative zero.
fn format_number(number: f64) -> String {
    let text = format!("{number:.1}");
    let text = text.strip_suffix(".0").unwrap_or(&text);
    if text == "-0" { "0".into() } else { text.into() }
}

impl SvgWriter {
    fn push_command(&mut self, letter: char, numbers: &[f64]) {
        self.path.push(letter);
        for (index, number) in numbers.iter().enumerate() {
            let output = format_number(*number);
            if index > 0 && !output.starts_with('-') {
                self.path.push(' ');
            }
            self.path.push_str(&output);
        }
    }

    /// Returns the opacity, transform and clip attributes of the current style.
    fn common_attributes(&self) -> String {
        let mut output = String::new();
        if self.style.alpha < 1.0 {
            let _ = write!(output, " opacity=\"{:.2}\"", self.style.alpha);
        }
        if !self.style.transform.is_empty() {
            let _ = write!(output, " transform=\"{}\"", self.style.transform.trim());
        }
        if let Some(clip) = self.style.clip {
            let _ = write!(output, " clip-path=\"url(#clip{clip})\"");
        }
        output
    }

    fn close_element(&mut self) {
        if self.open_fill.take().is_some() {
            self.output.push_str("/>");
        }
    }

    fn push_text(&mut self, text: &str, (x, y): (f64, f64), colour: &str) {
        self.close_element();
        let anchor = match self.style.align.as_str() {
            "center" => " text-anchor=\"middle\"",
            "right" => " text-anchor=\"end\"",
            _ => "",
        };
        let text = escape_markup(text);
        let (attributes, font) = (self.common_attributes(), escape_markup(&self.style.font));
        let _ = write!(
            self.output,
            "<text x=\"{}\" y=\"{}\" {colour}{anchor}{attributes} style=\"font:{font}\">{text}</text>",
            format_number(x),
            format_number(y)
        );
    }

    fn rect(&mut self, x: f64, y: f64, w: f64, h: f64) {
        self.push_command('M', &[x, y]);
        self.push_command('h', &[w]);
        self.push_command('v', &[h]);
        self.push_command('h', &[-w]);
        self.path.push('Z');
    }

    fn round_rect(&mut self, [x, y, w, h]: [f64; 4], r: f64) {
        self.push_command('M', &[x + r, y]);
        for (letter, side, turn) in [('h', w, [r, r]), ('v', h, [-r, r]), ('h', -w, [-r, -r]), ('v', -h, [r, -r])] {
            self.push_command(letter, &[side - 2.0 * r * side.signum()]);
            self.push_command('a', &[r, r, 0.0, 0.0, 1.0, turn[0], turn[1]]);
        }
        self.path.push('Z');
    }

    fn ellipse(&mut self, [x, y, rx, ry]: [f64; 4], from: f64, to: f64, anticlockwise: bool) {
        let sign = if anticlockwise { -1.0 } else { 1.0 };
        let mut sweep = (to - from) * sign;
        if sweep < 0.0 {
            sweep = sweep.rem_euclid(TAU);
        }
        let at = |angle: f64| [x + rx * angle.cos(), y + ry * angle.sin()];
        self.push_command(if self.path.is_empty() { 'M' } else { 'L' }, &at(from));
        // A single SVG arc is lost or displaced if its rounded ends are close together.
        let parts = if sweep >= 0.95 * TAU { 2 } else { 1 };
        let part = sweep.min(TAU) / f64::from(parts);
        for n in 1..=parts {
            let [ex, ey] = at(from + sign * part * f64::from(n));
            let (large, clockwise) = (f64::from(part > PI), f64::from(!anticlockwise));
            self.push_command('A', &[rx, ry, 0.0, large, clockwise, ex, ey]);
        }
    }

    fn fill(&mut self) {
        self.close_element();
        let (path, attributes) = (&self.path, self.common_attributes());
        let _ = write!(self.output, "<path d=\"{path}\" fill=\"{}\"{attributes}", self.style.fill);
        self.open_fill = Some(attributes);
    }

    fn stroke(&mut self) {
        let attributes = self.common_attributes();
        // Add the stroke to the path that was just filled, if the attributes match.
        if self.open_fill.as_ref() != Some(&attributes) {
            self.close_element();
            let _ = write!(self.output, "<path d=\"{}\"{attributes}", self.path);
        }
        let _ = write!(self.output, " stroke=\"{}\"", self.style.stroke);
        if self.style.width != 1.0 {
            let _ = write!(self.output, " stroke-width=\"{}\"", format_number(self.style.width));
        }
        if self.style.cap != "butt" {
            let _ = write!(self.output, " stroke-linecap=\"{}\"", self.style.cap);
        }
        if !self.style.dash.is_empty() {
            let _ = write!(self.output, " stroke-dasharray=\"{}\"", self.style.dash);
        }
        self.output.push_str("/>");
        self.open_fill = None;
    }

    fn clip(&mut self) {
        self.close_element();
        self.clips += 1;
        let _ = write!(self.output, "<clipPath id=\"clip{}\"><path d=\"{}\"/></clipPath>", self.clips, self.path);
        self.style.clip = Some(self.clips);
    }
}

impl SvgCanvas {
    /// Returns a canvas that measures text on `ruler`.
    pub fn measuring_with(ruler: impl Canvas + 'static) -> SvgCanvas {
        SvgCanvas { ruler: Some(Box::new(ruler)), ..SvgCanvas::default() }
    }

    /// Returns the elements drawn so far.
    pub fn elements(&self) -> String {
        let mut writer = self.writer.borrow_mut();
        writer.close_element();
        writer.output.clone()
    }
}

impl Canvas for SvgCanvas {
    fn call(&self, op: Op, [a, b, c, d, e, f, g]: Numbers, text: &str) {
        let writer = &mut *self.writer.borrow_mut();
        let style = &mut writer.style;
        match op {
            Op::FillColour => text.clone_into(&mut style.fill),
            Op::Alpha => style.alpha = a,
            Op::StrokeColour => text.clone_into(&mut style.stroke),
            Op::LineWidth => style.width = a,
            Op::LineCap => text.clone_into(&mut style.cap),
            Op::Dash if a == 0.0 => style.dash.clear(),
            Op::Dash => style.dash = format!("{} {}", format_number(a), format_number(b)),
            // The SVG is not animated.
            Op::DashOffset => {}
            Op::Font => text.clone_into(&mut style.font),
            Op::Align => text.clone_into(&mut style.align),
            Op::BeginPath => {
                writer.close_element();
                writer.path.clear();
            }
            Op::MoveTo => writer.push_command('M', &[a, b]),
            Op::LineTo => writer.push_command(if writer.path.is_empty() { 'M' } else { 'L' }, &[a, b]),
            Op::ClosePath => writer.path.push('Z'),
            Op::Rect => writer.rect(a, b, c, d),
            Op::RoundRect => writer.round_rect([a, b, c, d], e),
            Op::Arc | Op::Countdown => writer.ellipse([a, b, c, c], d, e, f != 0.0),
            Op::Ellipse => writer.ellipse([a, b, c, d], e, f, g != 0.0),
            Op::Fill => writer.fill(),
            Op::Stroke => writer.stroke(),
            Op::FillText => {
                let colour = format!("fill=\"{}\"", style.fill);
                writer.push_text(text, (a, b), &colour);
            }
            Op::StrokeText => {
                let colour = format!("stroke=\"{}\" stroke-width=\"{}\"", style.stroke, format_number(style.width));
                writer.push_text(text, (a, b), &colour);
            }
            Op::Save => writer.saved_styles.push(style.clone()),
            Op::Restore => {
                writer.close_element();
                writer.style = writer.saved_styles.pop().unwrap_or_default();
            }
            Op::Clip => writer.clip(),
            Op::Translate => style.transform += &format!(" translate({} {})", format_number(a), format_number(b)),
            Op::Rotate => style.transform += &format!(" rotate({})", format_number(a.to_degrees())),
        }
    }

    fn text_width(&self, text: &str) -> f64 {
        let font = &self.writer.borrow().style.font;
        if let Some(ruler) = &self.ruler {
            ruler.call(Op::Font, Numbers::default(), font);
            return ruler.text_width(text);
        }
        let size = font.split_whitespace().find_map(|word| word.strip_suffix("px")?.parse::<f64>().ok());
        let each = if font.contains("mono") { 0.6 } else { 0.54 };
        size.unwrap_or_default() * text.chars().map(|char| if char >= '\u{3000}' { 1.0 } else { each }).sum::<f64>()
    }

    /// Only resets the transform: the SVG uses the stage's own coordinates.
    fn set_scale(&self, _scale: f64) {
        self.writer.borrow_mut().style.transform.clear();
    }

    fn clear(&self, _area: Area) {}
}
