//! What members take each other for, beside their ring: a row for each who believes, a column for each about whom. The graver it is,
//! the broader and darker the bar; who refutes has a ring around its own cell.

use describe::{MemberStatus, NodeId};
use worker_api::frame::Frame;

use crate::stage::brush::{Align, Brush};
use crate::stage::place::geometry::{Point, point};
use crate::stage::place::layout::Layout;
use crate::state::selection::Selection;

/// Names stand so far apart at least.
const NAMES: f64 = 21.0;
/// Among hundreds a column is drawn so wide, or it would not be seen.
const THINNEST: f64 = 3.0;

pub fn draw_matrix(brush: &Brush, layout: &Layout, frame: &Frame, selection: Option<Selection>) {
    let Some(area) = layout.matrix else { return };
    let (on, palette, opinions) = (brush.on, brush.palette, &frame.membership);
    let cell = area.w / f64::from(opinions.members);
    let bar = |column: u16, row: u16, across: f64, length: f64| {
        let middle = area.x + (f64::from(column) + 0.5) * cell;
        on.rect(middle - across / 2.0, area.y + f64::from(row) * cell, across, length);
    };
    let font = palette.sans(500, 10.0);
    let signs = [
        (&palette.line2, 1.0),
        (&palette.down_fill, 1.0),
        (&palette.ink3, 0.5),
        (&palette.ink4, 0.25),
        (&palette.ink, 0.8),
    ];
    let below = |sign: u16| {
        point(area.x + f64::from(sign % 3) * area.w / 3.0, area.y + area.h + 7.0 + f64::from(sign / 3) * 14.0)
    };
    let runs = |sign: u16| opinions.runs.iter().filter(move |run| run.status == sign);
    for (sign, (colour, share)) in (0..).zip(signs) {
        on.begin_path();
        runs(sign).for_each(|run| bar(run.column, run.row, share * cell.max(THINNEST), f64::from(run.length) * cell));
        on.rect(below(sign).x, below(sign).y, share * 10.0, 10.0);
        brush.fill(colour);
    }
    let ring = |corner: Point, size: f64| {
        brush.circle(point(corner.x + size / 2.0, corner.y + size / 2.0), (size * 0.4).max(4.0));
        brush.stroke(&palette.ink, 1.8);
    };
    ring(below(MemberStatus::Refuting as u16), 10.0);
    for along in runs(MemberStatus::Refuting as u16).map(|run| f64::from(run.row) * cell) {
        ring(point(area.x + along, area.y + along), cell);
    }
    for (sign, words) in (0..).zip(opinions.legend.iter().chain([&opinions.title])) {
        brush.text(words, point(below(sign).x + 14.0, below(sign).y + 9.0), font, &palette.ink2, Align::Left);
    }
    on.begin_path();
    on.rect(area.x, area.y, area.w, area.h);
    for id in (0..opinions.members).filter(|id| selection.is_some_and(|selection| selection.has_node(NodeId(*id)))) {
        bar(id, 0, cell, area.h);
        on.rect(area.x, area.y + f64::from(id) * cell, area.w, cell);
    }
    brush.stroke(&palette.ink3, 1.0);
    let every = [1, 5, 25].into_iter().find(|every| cell * f64::from(*every) >= NAMES).unwrap_or(100);
    for node in frame.nodes.iter().take(opinions.members.into()).filter(|node| (node.id.0 + 1) % every == 0) {
        let middle = (f64::from(node.id.0) + 0.5) * cell;
        brush.text(&node.name, point(area.x + middle, area.y - 4.0), font, &palette.ink3, Align::Middle);
        brush.text(&node.name, point(area.x - 4.0, area.y + middle + 3.5), font, &palette.ink3, Align::Right);
    }
}
