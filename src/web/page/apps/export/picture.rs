//! One exported frame: the status sentence and the clock, the cluster, its legend, and a band with the newest sentence.

use js_sys::Uint8Array;
use stage::brush::{Align, Brush};
use stage::canvas::Canvas;
use stage::draw::legend::draw_legend;
use stage::font::Font;
use stage::paint::{Painter, RenderOptions};
use stage::palette::Palette;
use stage::placement::geometry::Area;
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
const STATUS_HEIGHT: f64 = 52.0;
const STAGE_HEIGHT: f64 = 424.0;
const LEGEND_HEIGHT: f64 = 24.0;
const CAPTION_TOP: f64 = STATUS_HEIGHT + STAGE_HEIGHT + LEGEND_HEIGHT;
const CLOCK_WIDTH: f64 = 110.0;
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
        let mut painter = Painter::new(read_palette()?).below(STATUS_HEIGHT);
        painter.resize(WIDTH, STAGE_HEIGHT, scale);
        Some(Composer { painter, palette: read_palette()? })
    }

    /// Leaves the stage's background transparent.
    fn paint(&mut self, canvas: &dyn Canvas, view: &SharedView, options: &RenderOptions, elapsed_ms: f64) {
        self.painter.paint(canvas, &view.frame, options, elapsed_ms);
        let (brush, palette) = (Brush::new(canvas, &self.palette), &self.palette);
        let clock = Area { x: WIDTH - MARGIN - CLOCK_WIDTH, y: 0.0, w: CLOCK_WIDTH, h: STATUS_HEIGHT };
        brush.text_in(&clock_text(view), clock, palette.mono(500, 14.0), &palette.text_secondary, Align::Right);
        let status = Area { x: MARGIN, w: clock.x - MARGIN, ..clock };
        draw_paragraph(&brush, &view.frame.status.sentence, status, palette.sans(650, 16.0), Align::Left);
        let legend =
            Area { x: MARGIN, y: CAPTION_TOP - LEGEND_HEIGHT - 4.0, w: WIDTH - 2.0 * MARGIN, h: LEGEND_HEIGHT };
        draw_legend(&brush, &view.frame, legend, options.strings);
        brush.canvas.set_fill_style_str(&palette.background_subtle);
        brush.canvas.fill_rect(0.0, CAPTION_TOP, WIDTH, HEIGHT - CAPTION_TOP);
        let caption = Area { y: CAPTION_TOP, h: HEIGHT - CAPTION_TOP, ..legend };
        draw_paragraph(&brush, current_caption(view), caption, palette.sans(500, 16.0), Align::Centre);
    }
}

/// Draws up to two lines in the middle of `area`.
fn draw_paragraph(brush: &Brush, text: &str, area: Area, font: Font, align: Align) {
    let lines = wrap(&text.replace('`', ""), |line| brush.measure(line, font) <= area.w);
    let top = area.centre().y - LINE_HEIGHT * lines.len() as f64 / 2.0;
    for (line, row) in lines.iter().zip(0..) {
        let line_area = Area { y: top + LINE_HEIGHT * f64::from(row), h: LINE_HEIGHT, ..area };
        brush.text_in(line, line_area, font, &brush.palette.text, align);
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
        self.canvas.clear(Area { x: 0.0, y: 0.0, w: WIDTH, h: HEIGHT });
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
