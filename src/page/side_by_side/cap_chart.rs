//! The CAP comparison as a standalone SVG, for slides. It uses attributes instead of a style sheet, which would also
//! apply to the page that embeds it.

use std::fmt::Write as _;

use worker_api::comparison::StoreReport;
use worker_api::history::Verdict;

use super::strings::SideBySideStrings as Own;
use crate::strings::format;

const WIDTH_PX: u32 = 1_600;
const FIRST_ROW_Y: u32 = 176;
const ROW_HEIGHT_PX: u32 = 58;
const BAR_WIDTH_PX: u32 = 230;
/// The columns for the majority and the minority side.
const SIDE_COLUMNS_X: [u32; 2] = [430, 720];
const VERDICT_COLUMN_X: u32 = 1_010;
const LOST_COLUMN_X: u32 = 1_190;
const CONVERGENCE_COLUMN_X: u32 = 1_370;

fn escape_xml(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

const NAME_STYLE: &str = "fill=\"#15171a\" font-size=\"22\" font-weight=\"600\"";
const PLAIN_STYLE: &str = "fill=\"#15171a\" font-size=\"22\"";
const NOTE_STYLE: &str = "fill=\"#676b70\" font-size=\"20\"";
const TITLE_STYLE: &str = "fill=\"#15171a\" font-size=\"38\" font-weight=\"600\"";
const BAD_STYLE: &str = "fill=\"#b04a00\" font-size=\"22\" font-weight=\"600\"";
const WRITES_COLOR: &str = "#15171a";
const READS_COLOR: &str = "#85898d";

fn text(svg: &mut String, x: u32, y: u32, style: &str, label: &str) {
    let _infallible = write!(svg, "<text x=\"{x}\" y=\"{y}\" {style}>{}</text>", escape_xml(label));
}

fn rect(svg: &mut String, (x, y): (u32, u32), (width, height): (u32, u32), fill: &str) {
    let _infallible = write!(svg, "<rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" fill=\"{fill}\"/>");
}

/// Draws a success rate as a filled fraction of a bar.
fn bar(svg: &mut String, at: (u32, u32), fill: &str, (ok, all): (u32, u32)) {
    rect(svg, at, (BAR_WIDTH_PX, 15), "#ececea");
    rect(svg, at, ((BAR_WIDTH_PX * ok).checked_div(all).unwrap_or_default(), 15), fill);
}

pub fn verdict_label(own_strings: &Own, verdict: Verdict) -> &'static str {
    own_strings.verdicts[match verdict {
        Verdict::Holds => 0,
        Verdict::Violated => 1,
        Verdict::Unknown => 2,
    }]
}

pub fn system_label(measurement: &StoreReport, separator: &str) -> String {
    if measurement.mode.is_empty() {
        measurement.title.to_string()
    } else {
        format!("{}{separator}{}", measurement.title, measurement.mode)
    }
}

pub fn cap_chart_svg(rows: &[StoreReport], own_strings: &Own) -> String {
    let height = FIRST_ROW_Y + ROW_HEIGHT_PX * rows.len() as u32 + 40;
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {WIDTH_PX} {height}\" font-family=\"Inter, system-ui, sans-serif\">"
    );
    rect(&mut svg, (0, 0), (WIDTH_PX, height), "#ffffff");
    text(&mut svg, 40, 60, TITLE_STYLE, own_strings.cap_comparison);
    text(&mut svg, 40, 96, NOTE_STYLE, own_strings.chart_subtitle);
    for (x, label) in [
        (SIDE_COLUMNS_X[0], own_strings.majority_side),
        (SIDE_COLUMNS_X[1], own_strings.minority_side),
        (VERDICT_COLUMN_X, own_strings.linearizable),
        (LOST_COLUMN_X, own_strings.writes_lost),
        (CONVERGENCE_COLUMN_X, own_strings.time_to_converge),
    ] {
        text(&mut svg, x, 150, NOTE_STYLE, label);
    }
    for (x, fill, label) in
        [(VERDICT_COLUMN_X, WRITES_COLOR, own_strings.writes), (LOST_COLUMN_X, READS_COLOR, own_strings.reads)]
    {
        rect(&mut svg, (x, 80), (20, 15), fill);
        text(&mut svg, x + 28, 95, NOTE_STYLE, label);
    }
    for (measurement, y) in rows.iter().zip((FIRST_ROW_Y..).step_by(ROW_HEIGHT_PX as usize)) {
        text(&mut svg, 40, y + 24, NAME_STYLE, &measurement.title);
        text(&mut svg, 40, y + 46, NOTE_STYLE, &measurement.mode);
        for (x, side) in SIDE_COLUMNS_X.into_iter().zip(measurement.sides) {
            bar(&mut svg, (x, y + 6), WRITES_COLOR, side.writes);
            bar(&mut svg, (x, y + 24), READS_COLOR, side.reads);
        }
        text(
            &mut svg,
            VERDICT_COLUMN_X,
            y + 30,
            PLAIN_STYLE,
            verdict_label(own_strings, measurement.linearizability.verdict),
        );
        let (lost, all) = measurement.lost_writes;
        text(
            &mut svg,
            LOST_COLUMN_X,
            y + 30,
            if lost > 0 { BAD_STYLE } else { PLAIN_STYLE },
            &format!("{lost} / {all}"),
        );
        let convergence =
            measurement.convergence_time.map_or_else(|| own_strings.not_converged.to_owned(), format::duration);
        text(&mut svg, CONVERGENCE_COLUMN_X, y + 30, PLAIN_STYLE, &convergence);
    }
    svg.push_str("</svg>");
    svg
}

#[cfg(test)]
mod tests {
    use worker_api::comparison::Availability;

    use super::*;
    use crate::side_by_side::strings::for_language;
    use crate::strings::EN;

    #[test]
    fn bars_are_proportional_and_text_is_escaped() {
        let side = Availability { writes: (3, 6), reads: (0, 0) };
        let row =
            StoreReport { title: "A <b>".into(), sides: [side; 2], lost_writes: (2, 9), ..StoreReport::default() };
        let svg = cap_chart_svg(&[row], for_language(&EN));
        assert!(svg.contains("A &lt;b&gt;") && !svg.contains("<b>"));
        assert!(svg.contains("width=\"115\" height=\"15\" fill=\"#15171a\""));
        assert!(svg.contains(&format!("{BAD_STYLE}>2 / 9<")));
    }
}
