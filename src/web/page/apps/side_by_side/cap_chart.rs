//! The CAP comparison as a standalone SVG, for slides. It uses attributes instead of a style sheet, which would also
//! apply to the page that embeds it.

use std::fmt::Write as _;

use text::{Text, escape_markup};
use ui_strings::fill;
use worker_api::cap::Measure;
use worker_api::comparison::StoreReport;

use super::strings::SideBySideStrings;

const WIDTH_PX: u32 = 1_600;
const FIRST_ROW_Y: u32 = 176;
const ROW_HEIGHT_PX: u32 = 58;
const BAR_WIDTH_PX: u32 = 150;
/// The columns for the majority and the minority side.
const SIDE_COLUMNS_X: [u32; 2] = [640, 920];
const FAILOVER_COLUMN_X: u32 = 1_200;
const LOST_COLUMN_X: u32 = 1_460;

/// One store, with its labels in the reader's language.
pub struct ChartRow<'a> {
    pub title: Text,
    pub mode: Text,
    pub guarantee: Text,
    pub runs: &'a [StoreReport],
}

const NAME_STYLE: &str = "fill=\"#15171a\" font-size=\"22\" font-weight=\"600\"";
const PLAIN_STYLE: &str = "fill=\"#15171a\" font-size=\"22\"";
const NOTE_STYLE: &str = "fill=\"#676b70\" font-size=\"20\"";
const SMALL_STYLE: &str = "fill=\"#676b70\" font-size=\"17\"";
const TITLE_STYLE: &str = "fill=\"#15171a\" font-size=\"38\" font-weight=\"600\"";
const BAD_STYLE: &str = "fill=\"#b04a00\" font-size=\"22\" font-weight=\"600\"";
const WRITES_COLOR: &str = "#15171a";
const READS_COLOR: &str = "#85898d";

fn text(svg: &mut String, x: u32, y: u32, style: &str, label: &str) {
    let _infallible = write!(svg, "<text x=\"{x}\" y=\"{y}\" {style}>{}</text>", escape_markup(label));
}

fn rect(svg: &mut String, (x, y): (u32, u32), (width, height): (u32, u32), fill: &str) {
    let _infallible = write!(svg, "<rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" fill=\"{fill}\"/>");
}

/// Draws a success rate as a bar that is solid up to the minimum and pale up to the maximum, followed by its range.
fn bar(svg: &mut String, (x, y): (u32, u32), color: &str, measure: Measure, runs: &[StoreReport]) {
    let spread = measure.spread(runs);
    let width = |percent: Option<u64>| BAR_WIDTH_PX * percent.unwrap_or_default() as u32 / 100;
    rect(svg, (x, y), (BAR_WIDTH_PX, 15), "#ececea");
    rect(svg, (x, y), (width(spread.max), 15), "#c3c5c7");
    rect(svg, (x, y), (width(spread.min), 15), color);
    text(svg, x + BAR_WIDTH_PX + 8, y + 14, SMALL_STYLE, &measure.format(runs, ""));
}

/// Draws the first `seeds` runs of each store.
pub fn cap_chart_svg(rows: &[ChartRow<'_>], seeds: usize, own_strings: &SideBySideStrings) -> String {
    let height = FIRST_ROW_Y + ROW_HEIGHT_PX * rows.len() as u32 + 40;
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {WIDTH_PX} {height}\" font-family=\"Inter, system-ui, sans-serif\">"
    );
    rect(&mut svg, (0, 0), (WIDTH_PX, height), "#ffffff");
    text(&mut svg, 40, 60, TITLE_STYLE, own_strings.cap_comparison);
    text(&mut svg, 40, 96, NOTE_STYLE, &fill(own_strings.chart_subtitle, &[&seeds]));
    for (x, label) in [
        (40, own_strings.guarantee),
        (SIDE_COLUMNS_X[0], own_strings.majority_side),
        (SIDE_COLUMNS_X[1], own_strings.minority_side),
        (FAILOVER_COLUMN_X, own_strings.failover),
        (LOST_COLUMN_X, own_strings.writes_lost),
    ] {
        text(&mut svg, x, 150, NOTE_STYLE, label);
    }
    for (x, color, label) in [
        (FAILOVER_COLUMN_X, WRITES_COLOR, own_strings.writes),
        (FAILOVER_COLUMN_X + 120, READS_COLOR, own_strings.reads),
    ] {
        rect(&mut svg, (x, 80), (20, 15), color);
        text(&mut svg, x + 28, 95, NOTE_STYLE, label);
    }
    for (row, y) in rows.iter().zip((FIRST_ROW_Y..).step_by(ROW_HEIGHT_PX as usize)) {
        let runs = &row.runs[..seeds];
        let name = if row.mode.is_empty() { row.title.to_string() } else { format!("{} · {}", row.title, row.mode) };
        text(&mut svg, 40, y + 20, NAME_STYLE, &name);
        text(&mut svg, 40, y + 42, SMALL_STYLE, &row.guarantee);
        let sides =
            [[Measure::MajorityWrites, Measure::MajorityReads], [Measure::MinorityWrites, Measure::MinorityReads]];
        for (x, [writes, reads]) in SIDE_COLUMNS_X.into_iter().zip(sides) {
            bar(&mut svg, (x, y + 6), WRITES_COLOR, writes, runs);
            bar(&mut svg, (x, y + 25), READS_COLOR, reads, runs);
        }
        text(&mut svg, FAILOVER_COLUMN_X, y + 30, PLAIN_STYLE, &Measure::Failover.format(runs, own_strings.never));
        let style = if Measure::LostWrites.spread(runs).max > Some(0) { BAD_STYLE } else { PLAIN_STYLE };
        text(&mut svg, LOST_COLUMN_X, y + 30, style, &Measure::LostWrites.format(runs, ""));
    }
    svg.push_str("</svg>");
    svg
}

#[cfg(test)]
mod tests {
    use ui_strings::EN;
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::comparison::Availability;

    use super::*;

    #[wasm_bindgen_test]
    fn bars_are_proportional_and_text_is_escaped() {
        let side = Availability { writes: (3, 6), reads: (0, 0) };
        let runs = &[StoreReport { sides: [side; 2], lost_writes: (2, 9), ..StoreReport::default() }];
        let row = ChartRow { title: "A <b>".into(), mode: Text::default(), guarantee: "AP".into(), runs };
        let svg = cap_chart_svg(&[row], 1, SideBySideStrings::of(&EN));
        assert!(svg.contains("A &lt;b&gt;") && !svg.contains("<b>"));
        assert!(svg.contains(r##"width="75" height="15" fill="#15171a""##));
        assert!(svg.contains(&format!("{BAD_STYLE}>2<")));
    }
}
