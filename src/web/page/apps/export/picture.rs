//! One exported frame: the cluster view with its clock, above a band with the newest sentence.

use js_sys::Uint8Array;
use stage::brush::{Align, Brush};
use stage::canvas::Canvas;
use stage::paint::{Painter, RenderOptions};
use stage::palette::Palette;
use stage::placement::geometry::point;
use stage::svg::SvgCanvas;
use text::escape_markup;
use ui_strings::format;
use wasm_bindgen_futures::JsFuture;
use worker_api::View;

use crate::model::caption::current_caption;
use crate::model::shared_view::SharedView;
use crate::platform::canvas::{WebCanvas, read_palette};
use crate::platform::http;

/// The picture's size in CSS pixels.
pub const WIDTH: f64 = 800.0;
const STAGE_HEIGHT: f64 = 500.0;
const HEIGHT: f64 = 560.0;
const MARGIN: f64 = 20.0;
const LINE_HEIGHT: f64 = 21.0;
/// The families and files of the `@font-face` rules in `static/styles/fonts.css`.
const FONTS: [(&str, &str); 2] = [("Inter", "fonts/inter.woff2"), ("JetBrains Mono", "fonts/jetbrains-mono.woff2")];

/// Paints pictures in the document's theme. It keeps the transitions between consecutive frames.
struct Composer {
    painter: Painter,
    palette: Palette,
}

impl Composer {
    fn new(scale: f64) -> Option<Composer> {
        let mut painter = Painter::new(read_palette()?);
        painter.resize(WIDTH, STAGE_HEIGHT, scale);
        Some(Composer { painter, palette: read_palette()? })
    }

    /// Leaves the stage's background transparent.
    fn paint(&mut self, canvas: &dyn Canvas, view: &SharedView, options: &RenderOptions, elapsed_ms: f64) {
        self.painter.paint(canvas, &view.frame, options, elapsed_ms);
        let (brush, palette) = (Brush::new(canvas, &self.palette), &self.palette);
        brush.text(&clock_text(view), point(MARGIN, 34.0), palette.mono(500, 18.0), &palette.text, Align::Left);
        brush.canvas.set_fill_style_str(&palette.background_subtle);
        brush.canvas.fill_rect(0.0, STAGE_HEIGHT, WIDTH, HEIGHT - STAGE_HEIGHT);
        let (font, caption) = (palette.sans(500, 16.0), current_caption(view).replace('`', ""));
        let lines = wrap(&caption, |line| brush.measure(line, font) <= WIDTH - 2.0 * MARGIN);
        let top = (STAGE_HEIGHT + HEIGHT - LINE_HEIGHT * lines.len() as f64) / 2.0;
        for (line, row) in lines.iter().zip(1..) {
            let baseline = top + LINE_HEIGHT * f64::from(row) - 5.0;
            brush.text(line, point(WIDTH / 2.0, baseline), font, &palette.text, Align::Centre);
        }
    }
}

fn clock_text(view: &View) -> String {
    format!("{} s", format::seconds_millis(view.frame.at.time))
}

/// Breaks text into at most two lines that fit, after a space or a Chinese character. The rest becomes an ellipsis.
fn wrap(text: &str, fits: impl Fn(&str) -> bool) -> Vec<String> {
    let mut lines = vec![String::new()];
    for word in text.split_inclusive(|char: char| char == ' ' || char >= '\u{3000}') {
        let row = lines.len() - 1;
        if fits(&format!("{}{word}…", lines[row])) || lines[row].is_empty() {
            lines[row].push_str(word);
        } else if row == 0 {
            lines.push(word.to_owned());
        } else {
            lines[row].push('…');
            break;
        }
    }
    lines
}

/// An opaque picture in pixels.
pub struct Raster {
    pub canvas: WebCanvas,
    composer: Composer,
}

impl Raster {
    /// `scale` is the number of pixels per CSS pixel.
    pub fn new(scale: f64) -> Option<Raster> {
        let canvas = WebCanvas::detached()?;
        canvas.resize(WIDTH, HEIGHT, scale);
        Some(Raster { canvas, composer: Composer::new(scale)? })
    }

    pub fn paint(&mut self, view: &SharedView, options: &RenderOptions, elapsed_ms: f64) {
        self.composer.paint(&self.canvas, view, options, elapsed_ms);
        // The painter clears the stage, so the background goes in afterwards, behind everything.
        self.canvas.context.save();
        let _ = self.canvas.context.set_global_composite_operation("destination-over");
        self.canvas.context.set_fill_style_str(&self.composer.palette.background);
        self.canvas.context.fill_rect(0.0, 0.0, WIDTH, HEIGHT);
        self.canvas.context.restore();
    }

    pub fn rgba(&self) -> Option<Vec<u8>> {
        let (width, height) = (f64::from(self.canvas.element.width()), f64::from(self.canvas.element.height()));
        Some(self.canvas.context.get_image_data(0.0, 0.0, width, height).ok()?.data().0)
    }

    pub fn png(&self) -> Option<Vec<u8>> {
        let url = self.canvas.element.to_data_url().ok()?;
        let binary = gloo::utils::window().atob(url.split_once(',')?.1).ok()?;
        Some(binary.chars().map(|char| char as u8).collect())
    }
}

/// Returns a stand-alone SVG file, with the fonts inside.
pub async fn svg(view: &SharedView, options: &RenderOptions) -> Option<String> {
    let (canvas, mut composer) = (SvgCanvas::measuring_with(WebCanvas::detached()?), Composer::new(1.0)?);
    composer.paint(&canvas, view, options, 0.0);
    let elements = canvas.elements();
    let mut style = String::from("text{white-space:pre;font-variant-ligatures:none}");
    for (family, path) in FONTS {
        // Without a font, the viewer falls back to the next family.
        if let Some(font) = fetch_base64(path).await {
            let source = format!("url(data:font/woff2;base64,{font})");
            style.push_str(&format!("@font-face{{font-family:\"{family}\";font-weight:100 900;src:{source}}}"));
        }
    }
    Some(format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{WIDTH}\" height=\"{HEIGHT}\" viewBox=\"0 0 {WIDTH} {HEIGHT}\" \
         fill=\"none\" stroke-linejoin=\"round\" role=\"img\"><title>{}</title><style>{style}</style>\
         <rect width=\"{WIDTH}\" height=\"{HEIGHT}\" fill=\"{}\"/>{elements}</svg>\n",
        escape_markup(current_caption(view)),
        composer.palette.background,
    ))
}

async fn fetch_base64(path: &str) -> Option<String> {
    let buffer = JsFuture::from(http::fetch(path).await?.array_buffer().ok()?).await.ok()?;
    let binary: String = Uint8Array::new(&buffer).to_vec().into_iter().map(char::from).collect();
    gloo::utils::window().btoa(&binary).ok()
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn a_long_caption_takes_two_lines_and_an_ellipsis() {
        let fits = |line: &str| line.chars().count() <= 9;
        assert_eq!(wrap("n1 leads", fits), ["n1 leads"]);
        assert_eq!(wrap("n1 is the new leader now", fits), ["n1 is ", "the new …"]);
        assert_eq!(wrap("过半节点已经同步到最新位置", fits), ["过半节点已经同步", "到最新位置"]);
    }
}
