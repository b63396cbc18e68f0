//! A canvas that writes down what is drawn on it, with the calls of a browser's that the stage makes; and the picture that a
//! visitor sees before any program has come.

use std::cell::RefCell;
use std::f64::consts::{PI, TAU};
use std::fmt::Write as _;

use describe::NodeId;
use worker_api::frame::Frame;

use super::paint::{Look, Painter};
use super::palette::Palette;
use super::place::geometry::Area;
use super::place::layout::Screen;
use crate::words::EN;

/// A colour of the style sheet, or of the system's own as long as nobody has said whether it is to be light or dark.
fn colour(name: &str) -> String {
    let own = match name {
        "--sans" | "--mono" => return format!("var({name})"),
        "--paper" | "--wash" | "--down-fill" | "--on-ink" => "Canvas",
        "--line" | "--line2" | "--lane" | "--ghost" => "GrayText",
        name if name.ends_with(['f', 'n']) => "Canvas",
        _ => "CanvasText",
    };
    format!("var({name},{own})")
}

/// A frame as the stage shows it.
pub fn picture(frame: &Frame, screen: Screen, (width, height): (f64, f64)) -> String {
    let canvas = Canvas::default();
    painted(&canvas, frame, screen, (width, height));
    let drawn = canvas.pen.borrow();
    format!(
        "<svg viewBox=\"0 0 {width} {height}\" fill=\"none\" stroke-linejoin=\"round\" aria-hidden=\"true\">{}</svg>",
        drawn.text
    )
}

fn painted(canvas: &Canvas, frame: &Frame, screen: Screen, (width, height): (f64, f64)) -> Painter {
    let mut painter = Painter::on(canvas.clone(), Palette::by(colour));
    painter.resize(width, height, 1.0);
    painter.paint(frame, &Look { calm: true, screen, ..Look::new(&EN) }, 0.0);
    painter
}

/// Where it has words about nodes.
pub fn words(frame: &Frame, screen: Screen, size: (f64, f64)) -> Vec<(NodeId, Area)> {
    painted(&Canvas::default(), frame, screen, size).boxes().to_vec()
}

#[derive(Clone, Default)]
pub struct Canvas {
    pen: std::rc::Rc<RefCell<Pen>>,
}

#[derive(Default)]
struct Pen {
    text: String,
    path: String,
    clips: u32,
    /// The last element, still open, if it fills the present path.
    filled: Option<String>,
    now: Style,
    before: Vec<Style>,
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
    moved: String,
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
            moved: String::new(),
            clip: None,
        }
    }
}

/// A tenth of a pixel is seen by nobody.
fn short(number: f64) -> String {
    let text = format!("{number:.1}");
    let text = text.strip_suffix(".0").unwrap_or(&text);
    if text == "-0" { "0".into() } else { text.into() }
}

impl Pen {
    fn step(&mut self, letter: char, numbers: &[f64]) {
        self.path.push(letter);
        for (place, number) in numbers.iter().enumerate() {
            let text = short(*number);
            if place > 0 && !text.starts_with('-') {
                self.path.push(' ');
            }
            self.path.push_str(&text);
        }
    }

    /// What all that is drawn now has in common.
    fn common(&self) -> String {
        let mut text = String::new();
        if self.now.alpha < 1.0 {
            let _ = write!(text, " opacity=\"{:.2}\"", self.now.alpha);
        }
        if !self.now.moved.is_empty() {
            let _ = write!(text, " transform=\"{}\"", self.now.moved.trim());
        }
        if let Some(clip) = self.now.clip {
            let _ = write!(text, " clip-path=\"url(#clip{clip})\"");
        }
        text
    }

    fn end(&mut self) {
        if self.filled.take().is_some() {
            self.text.push_str("/>");
        }
    }

    fn letters(&mut self, words: &str, (x, y): (f64, f64), colour: &str) {
        self.end();
        let anchor = match self.now.align.as_str() {
            "center" => " text-anchor=\"middle\"",
            "right" => " text-anchor=\"end\"",
            _ => "",
        };
        let words = words.replace('&', "&amp;").replace('<', "&lt;");
        let (common, font) = (self.common(), &self.now.font);
        let _ = write!(
            self.text,
            "<text x=\"{}\" y=\"{}\" {colour}{anchor}{common} style=\"font:{font}\">{words}</text>",
            short(x),
            short(y)
        );
    }
}

/// How wide a text is.
pub struct Size(f64);

impl Size {
    pub fn width(&self) -> f64 {
        self.0
    }
}

type Done = Option<()>;

impl Canvas {
    fn with<T>(&self, change: impl FnOnce(&mut Pen) -> T) -> T {
        change(&mut self.pen.borrow_mut())
    }

    fn style(&self, change: impl FnOnce(&mut Style)) {
        self.with(|pen| change(&mut pen.now));
    }

    pub fn begin_path(&self) {
        self.with(|pen| {
            pen.end();
            pen.path.clear();
        });
    }

    pub fn move_to(&self, x: f64, y: f64) {
        self.with(|pen| pen.step('M', &[x, y]));
    }

    pub fn line_to(&self, x: f64, y: f64) {
        self.with(|pen| pen.step(if pen.path.is_empty() { 'M' } else { 'L' }, &[x, y]));
    }

    pub fn close_path(&self) {
        self.with(|pen| pen.path.push('Z'));
    }

    pub fn rect(&self, x: f64, y: f64, w: f64, h: f64) {
        self.with(|pen| {
            pen.step('M', &[x, y]);
            pen.step('h', &[w]);
            pen.step('v', &[h]);
            pen.step('h', &[-w]);
            pen.path.push('Z');
        });
    }

    pub fn round_rect_with_f64(&self, x: f64, y: f64, w: f64, h: f64, r: f64) -> Done {
        self.with(|pen| {
            pen.step('M', &[x + r, y]);
            for (letter, side, turn) in [('h', w, [r, r]), ('v', h, [-r, r]), ('h', -w, [-r, -r]), ('v', -h, [r, -r])] {
                pen.step(letter, &[side - 2.0 * r * side.signum()]);
                pen.step('a', &[r, r, 0.0, 0.0, 1.0, turn[0], turn[1]]);
            }
            pen.path.push('Z');
        });
        Some(())
    }

    pub fn arc(&self, x: f64, y: f64, r: f64, from: f64, to: f64) -> Done {
        self.ellipse(x, y, r, r, 0.0, from, to)
    }

    pub fn arc_with_anticlockwise(&self, x: f64, y: f64, r: f64, from: f64, to: f64, back: bool) -> Done {
        self.ellipse_with_anticlockwise(x, y, r, r, 0.0, from, to, back)
    }

    #[expect(clippy::too_many_arguments, reason = "a browser's canvas has as many")]
    pub fn ellipse(&self, x: f64, y: f64, rx: f64, ry: f64, turned: f64, from: f64, to: f64) -> Done {
        self.ellipse_with_anticlockwise(x, y, rx, ry, turned, from, to, false)
    }

    #[expect(clippy::too_many_arguments, reason = "a browser's canvas has as many")]
    pub fn ellipse_with_anticlockwise(
        &self,
        x: f64,
        y: f64,
        rx: f64,
        ry: f64,
        _turned: f64,
        from: f64,
        to: f64,
        back: bool,
    ) -> Done {
        let way = if back { -1.0 } else { 1.0 };
        let mut sweep = (to - from) * way;
        if sweep < 0.0 {
            sweep = sweep.rem_euclid(TAU);
        }
        let at = |angle: f64| [x + rx * angle.cos(), y + ry * angle.sin()];
        self.with(|pen| {
            pen.step(if pen.path.is_empty() { 'M' } else { 'L' }, &at(from));
            // One arc cannot go all the way round.
            let parts = if sweep >= TAU - 1e-6 { 2 } else { 1 };
            let part = sweep.min(TAU) / f64::from(parts);
            for n in 1..=parts {
                let [ex, ey] = at(from + way * part * f64::from(n));
                let (large, clockwise) = (f64::from(part > PI), f64::from(!back));
                pen.step('A', &[rx, ry, 0.0, large, clockwise, ex, ey]);
            }
        });
        Some(())
    }

    pub fn fill(&self) {
        self.with(|pen| {
            pen.end();
            let (path, common) = (&pen.path, pen.common());
            let _ = write!(pen.text, "<path d=\"{path}\" fill=\"{}\"{common}", pen.now.fill);
            pen.filled = Some(common);
        });
    }

    pub fn stroke(&self) {
        self.with(|pen| {
            let common = pen.common();
            // What was just filled gets its rim.
            if pen.filled.as_ref() != Some(&common) {
                pen.end();
                let _ = write!(pen.text, "<path d=\"{}\"{common}", pen.path);
            }
            let _ = write!(pen.text, " stroke=\"{}\"", pen.now.stroke);
            if pen.now.width != 1.0 {
                let _ = write!(pen.text, " stroke-width=\"{}\"", short(pen.now.width));
            }
            if pen.now.cap != "butt" {
                let _ = write!(pen.text, " stroke-linecap=\"{}\"", pen.now.cap);
            }
            if !pen.now.dash.is_empty() {
                let _ = write!(pen.text, " stroke-dasharray=\"{}\"", pen.now.dash);
            }
            pen.text.push_str("/>");
            pen.filled = None;
        });
    }

    /// Nothing runs along a line in a picture.
    pub fn set_line_dash_offset(&self, _by: f64) {}

    pub fn fill_rect(&self, x: f64, y: f64, w: f64, h: f64) {
        self.begin_path();
        self.rect(x, y, w, h);
        self.fill();
    }

    pub fn clear_rect(&self, _x: f64, _y: f64, _w: f64, _h: f64) {}

    pub fn clip(&self) {
        self.with(|pen| {
            pen.end();
            pen.clips += 1;
            let _ = write!(pen.text, "<clipPath id=\"clip{}\"><path d=\"{}\"/></clipPath>", pen.clips, pen.path);
            pen.now.clip = Some(pen.clips);
        });
    }

    pub fn fill_text(&self, words: &str, x: f64, y: f64) -> Done {
        self.with(|pen| {
            let colour = format!("fill=\"{}\"", pen.now.fill);
            pen.letters(words, (x, y), &colour);
        });
        Some(())
    }

    pub fn stroke_text(&self, words: &str, x: f64, y: f64) -> Done {
        self.with(|pen| {
            let colour = format!("stroke=\"{}\" stroke-width=\"{}\"", pen.now.stroke, short(pen.now.width));
            pen.letters(words, (x, y), &colour);
        });
        Some(())
    }

    /// About: there are no letters here to measure.
    pub fn measure_text(&self, words: &str) -> Option<Size> {
        self.with(|pen| {
            let size = pen.now.font.split_whitespace().find_map(|word| word.strip_suffix("px")?.parse::<f64>().ok());
            let each = if pen.now.font.contains("mono") { 0.6 } else { 0.54 };
            Some(Size(size? * each * words.chars().count() as f64))
        })
    }

    pub fn save(&self) {
        self.with(|pen| pen.before.push(pen.now.clone()));
    }

    pub fn restore(&self) {
        self.with(|pen| {
            pen.end();
            pen.now = pen.before.pop().unwrap_or_default();
        });
    }

    pub fn translate(&self, x: f64, y: f64) -> Done {
        self.style(|style| {
            let _ = write!(style.moved, " translate({} {})", short(x), short(y));
        });
        Some(())
    }

    pub fn rotate(&self, angle: f64) -> Done {
        self.style(|style| {
            let _ = write!(style.moved, " rotate({})", short(angle.to_degrees()));
        });
        Some(())
    }

    /// The stage's own scale is the picture's.
    pub fn set_transform(&self, _a: f64, _b: f64, _c: f64, _d: f64, _e: f64, _f: f64) -> Done {
        self.style(|style| style.moved.clear());
        Some(())
    }

    pub fn set_line_join(&self, _join: &str) {}

    pub fn set_line_dash(&self, pattern: &[f64]) {
        let pattern: Vec<String> = pattern.iter().map(|length| short(*length)).collect();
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

    pub fn global_alpha(&self) -> f64 {
        self.with(|pen| pen.now.alpha)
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_frame_becomes_a_picture() {
        let frame = Frame::cluster(3, 1);
        let drawn = picture(&frame, Screen::Desk, (800.0, 500.0));
        assert!(drawn.starts_with("<svg viewBox=\"0 0 800 500\"") && drawn.ends_with("</svg>"));
        for name in ["n1", "n2", "n3", "c1"] {
            assert!(drawn.contains(&format!(">{name}</text>")), "{name} is missing in {drawn}");
        }
        assert!(!drawn.contains("NaN") && drawn.contains("var(--ink,CanvasText)"));
        assert_eq!(
            drawn.matches("<path").count() + drawn.matches("<text").count(),
            drawn.matches("/>").count() + drawn.matches("</text>").count()
        );
    }
}
