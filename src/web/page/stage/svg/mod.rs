//! An implementation of the canvas calls that the stage uses, which writes SVG.

#[cfg(not(target_family = "wasm"))]
mod native;

use std::cell::RefCell;
use std::f64::consts::{PI, TAU};
use std::fmt::Write as _;

use text::escape_markup;

#[cfg(not(target_family = "wasm"))]
pub use self::native::{label_boxes, render_svg};

#[derive(Clone, Default)]
pub struct Canvas {
    writer: std::rc::Rc<RefCell<SvgWriter>>,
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
}

pub struct TextMetrics(f64);

impl TextMetrics {
    pub fn width(&self) -> f64 {
        self.0
    }
}

type CanvasResult = Option<()>;

impl Canvas {
    /// Returns the elements drawn so far.
    pub fn elements(&self) -> String {
        self.with(|writer| {
            writer.close_element();
            writer.output.clone()
        })
    }

    pub fn font(&self) -> String {
        self.with(|writer| writer.style.font.clone())
    }

    fn with<T>(&self, change: impl FnOnce(&mut SvgWriter) -> T) -> T {
        change(&mut self.writer.borrow_mut())
    }

    fn style(&self, change: impl FnOnce(&mut Style)) {
        self.with(|writer| change(&mut writer.style));
    }

    pub fn begin_path(&self) {
        self.with(|writer| {
            writer.close_element();
            writer.path.clear();
        });
    }

    pub fn move_to(&self, x: f64, y: f64) {
        self.with(|writer| writer.push_command('M', &[x, y]));
    }

    pub fn line_to(&self, x: f64, y: f64) {
        self.with(|writer| writer.push_command(if writer.path.is_empty() { 'M' } else { 'L' }, &[x, y]));
    }

    pub fn close_path(&self) {
        self.with(|writer| writer.path.push('Z'));
    }

    pub fn rect(&self, x: f64, y: f64, w: f64, h: f64) {
        self.with(|writer| {
            writer.push_command('M', &[x, y]);
            writer.push_command('h', &[w]);
            writer.push_command('v', &[h]);
            writer.push_command('h', &[-w]);
            writer.path.push('Z');
        });
    }

    pub fn round_rect_with_f64(&self, x: f64, y: f64, w: f64, h: f64, r: f64) -> CanvasResult {
        self.with(|writer| {
            writer.push_command('M', &[x + r, y]);
            for (letter, side, turn) in [('h', w, [r, r]), ('v', h, [-r, r]), ('h', -w, [-r, -r]), ('v', -h, [r, -r])] {
                writer.push_command(letter, &[side - 2.0 * r * side.signum()]);
                writer.push_command('a', &[r, r, 0.0, 0.0, 1.0, turn[0], turn[1]]);
            }
            writer.path.push('Z');
        });
        Some(())
    }

    pub fn arc_with_anticlockwise(
        &self,
        x: f64,
        y: f64,
        r: f64,
        from: f64,
        to: f64,
        anticlockwise: bool,
    ) -> CanvasResult {
        self.ellipse_with_anticlockwise(x, y, r, r, 0.0, from, to, anticlockwise)
    }

    #[expect(clippy::too_many_arguments, reason = "a browser's canvas has as many")]
    pub fn ellipse_with_anticlockwise(
        &self,
        x: f64,
        y: f64,
        rx: f64,
        ry: f64,
        _rotation: f64,
        from: f64,
        to: f64,
        anticlockwise: bool,
    ) -> CanvasResult {
        let sign = if anticlockwise { -1.0 } else { 1.0 };
        let mut sweep = (to - from) * sign;
        if sweep < 0.0 {
            sweep = sweep.rem_euclid(TAU);
        }
        let at = |angle: f64| [x + rx * angle.cos(), y + ry * angle.sin()];
        self.with(|writer| {
            writer.push_command(if writer.path.is_empty() { 'M' } else { 'L' }, &at(from));
            // A single SVG arc is lost or displaced if its rounded ends are close together.
            let parts = if sweep >= 0.95 * TAU { 2 } else { 1 };
            let part = sweep.min(TAU) / f64::from(parts);
            for n in 1..=parts {
                let [ex, ey] = at(from + sign * part * f64::from(n));
                let (large, clockwise) = (f64::from(part > PI), f64::from(!anticlockwise));
                writer.push_command('A', &[rx, ry, 0.0, large, clockwise, ex, ey]);
            }
        });
        Some(())
    }

    pub fn fill(&self) {
        self.with(|writer| {
            writer.close_element();
            let (path, attributes) = (&writer.path, writer.common_attributes());
            let _ = write!(writer.output, "<path d=\"{path}\" fill=\"{}\"{attributes}", writer.style.fill);
            writer.open_fill = Some(attributes);
        });
    }

    pub fn stroke(&self) {
        self.with(|writer| {
            let attributes = writer.common_attributes();
            // Add the stroke to the path that was just filled, if the attributes match.
            if writer.open_fill.as_ref() != Some(&attributes) {
                writer.close_element();
                let _ = write!(writer.output, "<path d=\"{}\"{attributes}", writer.path);
            }
            let _ = write!(writer.output, " stroke=\"{}\"", writer.style.stroke);
            if writer.style.width != 1.0 {
                let _ = write!(writer.output, " stroke-width=\"{}\"", format_number(writer.style.width));
            }
            if writer.style.cap != "butt" {
                let _ = write!(writer.output, " stroke-linecap=\"{}\"", writer.style.cap);
            }
            if !writer.style.dash.is_empty() {
                let _ = write!(writer.output, " stroke-dasharray=\"{}\"", writer.style.dash);
            }
            writer.output.push_str("/>");
            writer.open_fill = None;
        });
    }

    /// Ignored, since the SVG is not animated.
    pub fn set_line_dash_offset(&self, _by: f64) {}

    pub fn clear_rect(&self, _x: f64, _y: f64, _w: f64, _h: f64) {}

    pub fn clip(&self) {
        self.with(|writer| {
            writer.close_element();
            writer.clips += 1;
            let _ =
                write!(writer.output, "<clipPath id=\"clip{}\"><path d=\"{}\"/></clipPath>", writer.clips, writer.path);
            writer.style.clip = Some(writer.clips);
        });
    }

    pub fn fill_text(&self, text: &str, x: f64, y: f64) -> CanvasResult {
        self.with(|writer| {
            let colour = format!("fill=\"{}\"", writer.style.fill);
            writer.push_text(text, (x, y), &colour);
        });
        Some(())
    }

    pub fn stroke_text(&self, text: &str, x: f64, y: f64) -> CanvasResult {
        self.with(|writer| {
            let colour =
                format!("stroke=\"{}\" stroke-width=\"{}\"", writer.style.stroke, format_number(writer.style.width));
            writer.push_text(text, (x, y), &colour);
        });
        Some(())
    }

    /// Estimates the width from the number of characters, since no font is available.
    pub fn measure_text(&self, text: &str) -> Option<TextMetrics> {
        self.with(|writer| {
            let size =
                writer.style.font.split_whitespace().find_map(|word| word.strip_suffix("px")?.parse::<f64>().ok());
            let each = if writer.style.font.contains("mono") { 0.6 } else { 0.54 };
            Some(TextMetrics(size? * each * text.chars().count() as f64))
        })
    }

    pub fn save(&self) {
        self.with(|writer| writer.saved_styles.push(writer.style.clone()));
    }

    pub fn restore(&self) {
        self.with(|writer| {
            writer.close_element();
            writer.style = writer.saved_styles.pop().unwrap_or_default();
        });
    }

    pub fn translate(&self, x: f64, y: f64) -> CanvasResult {
        self.style(|style| {
            let _ = write!(style.transform, " translate({} {})", format_number(x), format_number(y));
        });
        Some(())
    }

    pub fn rotate(&self, angle: f64) -> CanvasResult {
        self.style(|style| {
            let _ = write!(style.transform, " rotate({})", format_number(angle.to_degrees()));
        });
        Some(())
    }

    /// Only resets the transform: the SVG uses the stage's own coordinates.
    pub fn set_transform(&self, _a: f64, _b: f64, _c: f64, _d: f64, _e: f64, _f: f64) -> CanvasResult {
        self.style(|style| style.transform.clear());
        Some(())
    }

    pub fn set_line_join(&self, _join: &str) {}

    pub fn set_line_dash(&self, pattern: &[f64]) {
        let pattern: Vec<String> = pattern.iter().map(|length| format_number(*length)).collect();
        self.style(|style| style.dash = pattern.join(" "));
    }

    pub fn set_line_cap(&self, cap: &str) {
        self.style(|style| cap.clone_into(&mut style.cap));
    }

    pub fn set_line_width(&self, width: f64) {
        self.style(|style| style.width = width);
    }

    pub fn set_fill_style_str(&self, colour: &str) {
        self.style(|style| colour.clone_into(&mut style.fill));
    }

    pub fn set_stroke_style_str(&self, colour: &str) {
        self.style(|style| colour.clone_into(&mut style.stroke));
    }

    pub fn set_global_alpha(&self, alpha: f64) {
        self.style(|style| style.alpha = alpha);
    }

    pub fn set_font(&self, font: &str) {
        self.style(|style| font.clone_into(&mut style.font));
    }

    pub fn set_text_align(&self, align: &str) {
        self.style(|style| align.clone_into(&mut style.align));
    }
}
