//! The stroke of a gesture in progress: a dashed lasso, or a solid cut with a dot at its tip.

use crate::brush::Brush;
use crate::placement::geometry::Point;

pub fn draw_stroke(brush: &Brush, line: &[Point], is_cut: bool) {
    let Some(tip) = line.last() else { return };
    let palette = brush.palette;
    brush.canvas.set_line_cap("round");
    if is_cut {
        brush.path(line, false);
        brush.stroke(&palette.background, 5.0);
        brush.path(line, false);
        brush.stroke(&palette.fault, 2.6);
        brush.circle(*tip, 4.0);
        brush.fill(&palette.fault);
    } else {
        brush.path(line, true);
        brush.with_alpha(0.06, || brush.fill(&palette.text));
        brush.path(line, true);
        brush.dash(&[5.0, 4.0]);
        brush.stroke(&palette.text, 1.4);
        brush.solid();
    }
    brush.canvas.set_line_cap("butt");
}
