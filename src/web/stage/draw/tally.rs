//! A vote tally: one dot per voter, granted votes first, with a bar at the quorum size.

use describe::{Tally, Vote};
use itertools::Itertools;

use crate::brush::Brush;
use crate::palette::Tint;
use crate::placement::geometry::{Area, Segment, point};

/// Returns a sort key: granted, then outstanding, then rejected.
pub fn vote_order(vote: Vote) -> u64 {
    match vote {
        Vote::Granted => 0,
        Vote::Pending => 1,
        Vote::Rejected => 2,
    }
}

pub(super) fn draw_tally(brush: &Brush, tally: &Tally, area: Area, tint: &Tint) {
    let (palette, y) = (brush.palette, area.centre().y);
    let pitch = (area.w / tally.votes.len().max(1) as f64).min(area.h * 0.98);
    let votes = tally.votes.iter().map(|(_, vote)| *vote).sorted_by_key(|vote| vote_order(*vote));
    for (index, vote) in votes.enumerate() {
        let (dot, radius) = (point(area.x + (index as f64 + 0.5) * pitch, y), pitch * 0.33);
        if vote == Vote::Rejected {
            brush.cross(dot, radius * 0.8, &palette.text_secondary, 1.4);
            continue;
        }
        brush.circle(dot, radius);
        brush.fill(if vote == Vote::Granted { &tint.line } else { &palette.background });
        brush.stroke(if vote == Vote::Granted { &tint.line } else { &palette.text_muted }, 1.1);
    }
    let x = area.x + f64::from(tally.needed) * pitch;
    if tally.needed > 0 && x <= area.x + area.w {
        brush.line(Segment { a: point(x, area.y), b: point(x, area.y + area.h) }, &palette.text, 1.5);
    }
}
