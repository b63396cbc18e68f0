//! Renders the stage without a browser: for the picture that index.html shows while the page loads, and for tests.

use ui_strings::EN;
use worker_api::frame::Frame;

use super::SvgCanvas;
use crate::paint::{Painter, RenderOptions};
use crate::palette::Palette;
use crate::placement::layout::Screen;

/// Returns a reference to a CSS variable, with a system colour as the fallback until the theme is set.
fn colour(name: &str) -> String {
    let fallback = match name {
        "--font-sans" | "--font-mono" => return format!("var({name})"),
        "--color-bg-subtle" | "--color-text-inverse" => "Canvas",
        "--color-border" | "--color-border-strong" | "--color-network-link" | "--color-track" => "GrayText",
        name if name.ends_with("-bg") || name.ends_with("-surface") || name.starts_with("--color-on-") => "Canvas",
        _ => "CanvasText",
    };
    format!("var({name},{fallback})")
}

/// Renders a frame as the stage would show it.
pub fn render_svg(frame: &Frame, screen: Screen, (width, height): (f64, f64)) -> String {
    let canvas = SvgCanvas::default();
    let mut painter = Painter::new(Palette::from_variables(colour));
    painter.resize(width, height, 1.0);
    painter.paint(&canvas, frame, &RenderOptions { reduced_motion: true, screen, ..RenderOptions::new(&EN) }, 0.0);
    format!(
        "<svg viewBox=\"0 0 {width} {height}\" fill=\"none\" stroke-linejoin=\"round\" aria-hidden=\"true\">{}</svg>",
        canvas.elements()
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_frame_renders_to_well_formed_svg() {
        let frame = Frame::cluster(3, 1);
        let drawn = render_svg(&frame, Screen::Desktop, (800.0, 500.0));
        assert!(drawn.starts_with("<svg viewBox=\"0 0 800 500\"") && drawn.ends_with("</svg>"));
        for name in ["n1", "n2", "n3", "c1"] {
            assert!(drawn.contains(&format!(">{name}</text>")), "{name} is missing in {drawn}");
        }
        assert!(!drawn.contains("NaN") && drawn.contains("var(--color-text,CanvasText)"));
        assert_eq!(
            drawn.matches("<path").count() + drawn.matches("<text").count(),
            drawn.matches("/>").count() + drawn.matches("</text>").count()
        );
    }
}
