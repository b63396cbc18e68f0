//! A vote tally: one dot per voter, granted votes first, with a bar at the quorum size.

use describe::{Tally, Vote};
use itertools::Itertools;
use ui_strings::{Strings, fill};

use crate::brush::{Align, Brush};
use crate::font::Font;
use crate::placement::geometry::{Point, Segment, point};

const DOT_RADIUS_PX: f64 = 4.6;
const DOT_PITCH_PX: f64 = 12.6;
const TEXT_GAP_PX: f64 = 9.0;
const HEIGHT_PX: f64 = 22.0;

pub fn granted_votes(tally: &Tally) -> usize {
    tally.votes.iter().filter(|(_, vote)| *vote == Vote::Granted).count()
}

/// Formats the granted and total votes, as in `4 of 5`.
pub fn tally_text(tally: &Tally, strings: &Strings) -> String {
    fill(strings.of, &[&granted_votes(tally), &tally.votes.len()])
}

/// Returns a sort key: granted, then outstanding, then rejected.
pub fn vote_order(vote: Vote) -> u64 {
    match vote {
        Vote::Granted => 0,
        Vote::Pending => 1,
        Vote::Rejected => 2,
    }
}

fn font(brush: &Brush) -> Font {
    brush.palette.sans(600, 12.5)
}

pub fn tally_size(brush: &Brush, tally: &Tally, text: &str) -> Point {
    let dots = tally.votes.len() as f64 * DOT_PITCH_PX - (DOT_PITCH_PX - 2.0 * DOT_RADIUS_PX) + 1.5;
    point(brush.measure(text, font(brush)) + TEXT_GAP_PX + dots, HEIGHT_PX)
}

/// `at` is the middle of the tally's left edge.
pub fn draw_tally(brush: &Brush, tally: &Tally, text: &str, at: Point) {
    let palette = brush.palette;
    brush.outlined_text(text, point(at.x, at.y + 4.4), font(brush), &palette.text, Align::Left);
    let start = at.x + brush.measure(text, font(brush)) + TEXT_GAP_PX + DOT_RADIUS_PX;
    let mut votes = tally.votes.iter().map(|(_, vote)| *vote).collect_vec();
    votes.sort_by_key(|vote| vote_order(*vote));
    for (i, vote) in votes.into_iter().enumerate() {
        let dot = point(start + i as f64 * DOT_PITCH_PX, at.y);
        brush.circle(dot, DOT_RADIUS_PX);
        brush.fill(if vote == Vote::Granted { &palette.text } else { &palette.background });
        brush.stroke(&palette.text_secondary, 1.3);
        if vote == Vote::Rejected {
            brush.cross(dot, DOT_RADIUS_PX * 0.45, &palette.text_secondary, 1.2);
        }
    }
    let x = start + (f64::from(tally.needed) - 0.5) * DOT_PITCH_PX;
    brush.line(Segment { a: point(x, at.y - 9.5), b: point(x, at.y + 9.5) }, &palette.text, 1.8);
}
