//! What one partition does to all stores, as a picture that stands by itself: an SVG with its own colours, for a slide. It has no style
//! sheet, which would be one for the page around it as well.

use std::fmt::Write as _;

use worker_api::comparison::StoreReport;
use worker_api::history::Verdict;

use super::words::Words as Own;
use crate::words::digits;

const WIDTH: u32 = 1_600;
const TOP: u32 = 176;
const ROW: u32 = 58;
const BAR: u32 = 230;
/// Where the columns begin: both sides, and what is judged.
const SIDES: [u32; 2] = [430, 720];
const JUDGED: u32 = 1_010;
const LOST: u32 = 1_190;
const AGAIN: u32 = 1_370;

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

const NAME: &str = "fill=\"#15171a\" font-size=\"22\" font-weight=\"600\"";
const PLAIN: &str = "fill=\"#15171a\" font-size=\"22\"";
const NOTE: &str = "fill=\"#676b70\" font-size=\"20\"";
const TITLE: &str = "fill=\"#15171a\" font-size=\"38\" font-weight=\"600\"";
const BAD: &str = "fill=\"#b04a00\" font-size=\"22\" font-weight=\"600\"";
const WRITES: &str = "#15171a";
const READS: &str = "#85898d";

fn text(svg: &mut String, x: u32, y: u32, look: &str, words: &str) {
    let _infallible = write!(svg, "<text x=\"{x}\" y=\"{y}\" {look}>{}</text>", escaped(words));
}

fn rect(svg: &mut String, (x, y): (u32, u32), (width, height): (u32, u32), fill: &str) {
    let _infallible = write!(svg, "<rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" fill=\"{fill}\"/>");
}

/// A bar as long as the share that was answered, in the frame of the whole.
fn bar(svg: &mut String, at: (u32, u32), fill: &str, (answered, all): (u32, u32)) {
    rect(svg, at, (BAR, 15), "#ececea");
    rect(svg, at, ((BAR * answered).checked_div(all).unwrap_or_default(), 15), fill);
}

pub fn ruling(own: &Own, ruling: Verdict) -> &'static str {
    own.rulings[match ruling {
        Verdict::Holds => 0,
        Verdict::Violated => 1,
        Verdict::Unknown => 2,
    }]
}

pub fn name(measured: &StoreReport, between: &str) -> String {
    if measured.mode.is_empty() {
        measured.title.to_string()
    } else {
        format!("{}{between}{}", measured.title, measured.mode)
    }
}

pub fn slide(rows: &[StoreReport], own: &Own) -> String {
    let height = TOP + ROW * rows.len() as u32 + 40;
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {WIDTH} {height}\" font-family=\"Inter, system-ui, sans-serif\">"
    );
    rect(&mut svg, (0, 0), (WIDTH, height), "#ffffff");
    text(&mut svg, 40, 60, TITLE, own.one_partition);
    text(&mut svg, 40, 96, NOTE, own.setting);
    for (x, words) in [
        (SIDES[0], own.larger),
        (SIDES[1], own.smaller),
        (JUDGED, own.linearizable),
        (LOST, own.lost),
        (AGAIN, own.again),
    ] {
        text(&mut svg, x, 150, NOTE, words);
    }
    for (x, fill, words) in [(JUDGED, WRITES, own.writes), (LOST, READS, own.reads)] {
        rect(&mut svg, (x, 80), (20, 15), fill);
        text(&mut svg, x + 28, 95, NOTE, words);
    }
    for (measured, y) in rows.iter().zip((TOP..).step_by(ROW as usize)) {
        text(&mut svg, 40, y + 24, NAME, &measured.title);
        text(&mut svg, 40, y + 46, NOTE, &measured.mode);
        for (x, side) in SIDES.into_iter().zip(measured.sides) {
            bar(&mut svg, (x, y + 6), WRITES, side.writes);
            bar(&mut svg, (x, y + 24), READS, side.reads);
        }
        text(&mut svg, JUDGED, y + 30, PLAIN, ruling(own, measured.linearizability.verdict));
        let (lost, all) = measured.lost_writes;
        text(&mut svg, LOST, y + 30, if lost > 0 { BAD } else { PLAIN }, &format!("{lost} / {all}"));
        let again = measured.convergence_time.map_or_else(|| own.not_yet.to_owned(), digits::span_text);
        text(&mut svg, AGAIN, y + 30, PLAIN, &again);
    }
    svg.push_str("</svg>");
    svg
}

#[cfg(test)]
mod tests {
    use worker_api::comparison::Availability;

    use super::*;
    use crate::pair::words::words;
    use crate::words::EN;

    #[test]
    fn what_was_answered_is_as_long_as_its_share_and_text_stays_text() {
        let side = Availability { writes: (3, 6), reads: (0, 0) };
        let row =
            StoreReport { title: "A <b>".into(), sides: [side; 2], lost_writes: (2, 9), ..StoreReport::default() };
        let svg = slide(&[row], words(&EN));
        assert!(svg.contains("A &lt;b&gt;") && !svg.contains("<b>"));
        assert!(svg.contains("width=\"115\" height=\"15\" fill=\"#15171a\""));
        assert!(svg.contains(&format!("{BAD}>2 / 9<")));
    }
}
