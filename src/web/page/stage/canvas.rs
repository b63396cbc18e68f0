//! The drawing backend: the browser's 2D context on wasm, and an SVG writer in native builds.

pub use backend::{Canvas, context_of, fill_path, from_context, intern, set_dash, stroke_path, unintern};

#[cfg(target_family = "wasm")]
mod backend {
    use js_sys::Array;
    use wasm_bindgen::{JsCast, JsValue};
    pub use wasm_bindgen::{intern, unintern};
    pub use web_sys::CanvasRenderingContext2d as Canvas;
    use web_sys::{HtmlCanvasElement, Path2d};

    pub fn context_of(element: &HtmlCanvasElement) -> Option<Canvas> {
        element.get_context("2d").ok()??.dyn_into().ok()
    }

    pub fn from_context(context: Canvas) -> Option<Canvas> {
        Some(context)
    }

    pub fn set_dash(canvas: &Canvas, pattern: &[f64]) {
        let pattern: Array = pattern.iter().map(|&length| JsValue::from_f64(length)).collect();
        let _ = canvas.set_line_dash(&pattern);
    }

    pub fn stroke_path(canvas: &Canvas, path: &Path2d) {
        canvas.stroke_with_path(path);
    }

    pub fn fill_path(canvas: &Canvas, path: &Path2d) {
        canvas.fill_with_path_2d(path);
    }
}

#[cfg(not(target_family = "wasm"))]
mod backend {
    use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, Path2d};

    pub use crate::stage::svg::Canvas;

    pub fn context_of(_element: &HtmlCanvasElement) -> Option<Canvas> {
        None
    }

    pub fn from_context(_context: CanvasRenderingContext2d) -> Option<Canvas> {
        None
    }

    pub fn set_dash(canvas: &Canvas, pattern: &[f64]) {
        canvas.set_line_dash(pattern);
    }

    // Only the drawer's canvases use `Path2d`, and they are never drawn natively.
    pub fn stroke_path(_canvas: &Canvas, _path: &Path2d) {}

    pub fn fill_path(_canvas: &Canvas, _path: &Path2d) {}

    pub fn intern(text: &str) -> &str {
        text
    }

    pub fn unintern(_text: &str) {}
}
