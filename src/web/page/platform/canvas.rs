//! The browser's 2D canvas as a backend of the stage, and the style sheet's palette.
//!
//! Colours, fonts and keywords are passed to the canvas hundreds of times per frame. They are interned, because decoding
//! each string on every call took a fifth of a frame.

use std::cell::RefCell;

use js_sys::Array;
use rustc_hash::FxHashSet;
use stage::canvas::{Canvas, Numbers, Op};
use stage::palette::Palette;
use stage::placement::geometry::Area;
use wasm_bindgen::{JsCast, intern, unintern};
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

const KEYWORDS: [&str; 5] = ["butt", "round", "left", "center", "right"];
/// A frame uses about thirty fonts, but every frame of a resize uses different sizes.
const MAX_INTERNED_FONTS: usize = 128;

thread_local! {
    static INTERNED_FONTS: RefCell<FxHashSet<String>> = RefCell::default();
}

pub struct WebCanvas {
    pub element: HtmlCanvasElement,
    pub context: CanvasRenderingContext2d,
}

impl WebCanvas {
    pub fn new(element: HtmlCanvasElement) -> Option<WebCanvas> {
        let context = element.get_context("2d").ok()??.dyn_into().ok()?;
        Some(WebCanvas { element, context })
    }

    /// Returns a canvas that is not in the document.
    pub fn detached() -> Option<WebCanvas> {
        WebCanvas::new(gloo::utils::document().create_element("canvas").ok()?.unchecked_into())
    }

    /// Clears the canvas, and gives it `scale` pixels for each CSS pixel of `width` and `height`.
    pub fn resize(&self, width: f64, height: f64, scale: f64) {
        self.element.set_width((width * scale).round() as u32);
        self.element.set_height((height * scale).round() as u32);
    }
}

impl Canvas for WebCanvas {
    fn call(&self, op: Op, [a, b, c, d, e, f, g]: Numbers, text: &str) {
        let context = &self.context;
        match op {
            Op::FillColour => context.set_fill_style_str(text),
            Op::Alpha => context.set_global_alpha(a),
            Op::StrokeColour => context.set_stroke_style_str(text),
            Op::LineWidth => context.set_line_width(a),
            Op::LineCap => context.set_line_cap(text),
            Op::Dash if a == 0.0 => _ = context.set_line_dash(&Array::new()),
            Op::Dash => _ = context.set_line_dash(&Array::of2(&a.into(), &b.into())),
            Op::DashOffset => context.set_line_dash_offset(a),
            Op::Font => context.set_font(intern_font(text)),
            Op::Align => context.set_text_align(text),
            Op::BeginPath => context.begin_path(),
            Op::MoveTo => context.move_to(a, b),
            Op::LineTo => context.line_to(a, b),
            Op::ClosePath => context.close_path(),
            Op::Rect => context.rect(a, b, c, d),
            Op::RoundRect => _ = context.round_rect_with_f64(a, b, c, d, e),
            Op::Arc | Op::Countdown => _ = context.arc_with_anticlockwise(a, b, c, d, e, f != 0.0),
            Op::Ellipse => _ = context.ellipse_with_anticlockwise(a, b, c, d, 0.0, e, f, g != 0.0),
            Op::Fill => context.fill(),
            Op::Stroke => context.stroke(),
            Op::FillText => _ = context.fill_text(text, a, b),
            Op::StrokeText => _ = context.stroke_text(text, a, b),
            Op::Save => context.save(),
            Op::Restore => context.restore(),
            Op::Clip => context.clip(),
            Op::Translate => _ = context.translate(a, b),
            Op::Rotate => _ = context.rotate(a),
        }
    }

    fn text_width(&self, text: &str) -> f64 {
        self.context.measure_text(text).map_or(0.0, |metrics| metrics.width())
    }

    fn set_scale(&self, scale: f64) {
        let _ = self.context.set_transform(scale, 0.0, 0.0, scale, 0.0, 0.0);
        // Resizing the element resets this too.
        self.context.set_line_join("round");
    }

    fn clear(&self, area: Area) {
        self.context.clear_rect(area.x, area.y, area.w, area.h);
    }
}

fn intern_font(font: &str) -> &str {
    INTERNED_FONTS.with_borrow_mut(|fonts| {
        if !fonts.contains(font) {
            if fonts.len() >= MAX_INTERNED_FONTS {
                fonts.drain().for_each(|font| unintern(&font));
            }
            fonts.insert(intern(font).to_owned());
        }
    });
    font
}

/// Returns the colours and fonts of the document's current theme.
pub fn read_palette() -> Option<Palette> {
    for keyword in KEYWORDS {
        intern(keyword);
    }
    let style = gloo::utils::window().get_computed_style(&gloo::utils::document_element()).ok()??;
    Some(Palette::from_variables(|name| intern(style.get_property_value(name).unwrap_or_default().trim()).to_owned()))
}
