//! The membership matrix: one row per observer and one column per member. Bar width and colour encode the member's state
//! as that observer sees it. A member that refutes a suspicion has a ring around its diagonal cell.

use describe::{MemberStatus, NodeId};
use worker_api::frame::Frame;

use crate::brush::{Align, Brush};
use crate::placement::geometry::{Area, Point, point};
use crate::placement::layout::Layout;
use crate::selection::Selection;

const MIN_NAME_PITCH_PX: f64 = 21.0;
/// Keeps columns visible in clusters of hundreds.
const MIN_COLUMN_PX: f64 = 3.0;

pub fn draw_matrix(brush: &Brush, layout: &Layout, frame: &Frame, selection: Option<Selection>) {
    let Some(area) = layout.matrix else { return };
    let (canvas, palette, membership) = (brush.canvas, brush.palette, &frame.membership);
    let (cell, pitch) = (area.w / f64::from(membership.members), area.h / f64::from(membership.members));
    let bar = |column: u16, row: u16, across: f64, length: f64| {
        let middle = area.x + (f64::from(column) + 0.5) * cell;
        canvas.rect(middle - across / 2.0, area.y + f64::from(row) * pitch, across, length);
    };
    let font = palette.sans(500, 10.0);
    // From 100 members on, names have one more digit.
    let name_pitch = MIN_NAME_PITCH_PX + if membership.members >= 100 { 7.0 } else { 0.0 };
    // In the order of `MemberStatus`. The widths tell them apart without colour.
    let signs = [
        (&palette.border_strong, 1.0),
        (&palette.down_fill, 1.0),
        (&palette.warning, 0.5),
        (&palette.text_faint, 0.25),
        (&palette.critical, 0.8),
    ];
    canvas.begin_path();
    canvas.rect(area.x, area.y, area.w, area.h);
    brush.fill(&palette.ok_fill);
    let title = Area { y: area.y - 32.0, h: 16.0, ..area };
    brush.text_in(&membership.title, title, palette.sans(600, 12.0), &palette.text, Align::Left);
    let below = |sign: u16| {
        point(area.x + f64::from(sign % 3) * area.w / 3.0, area.y + area.h + 7.0 + f64::from(sign / 3) * 14.0)
    };
    let runs = |sign: u16| membership.runs.iter().filter(move |run| run.status == sign);
    for (sign, (colour, fraction)) in (0..).zip(signs) {
        canvas.begin_path();
        runs(sign).for_each(|run| {
            bar(run.column, run.row, fraction * cell.max(MIN_COLUMN_PX), f64::from(run.length) * pitch)
        });
        canvas.rect(below(sign).x, below(sign).y, fraction * 10.0, 10.0);
        brush.fill(colour);
    }
    let ring = |corner: Point, size: f64| {
        brush.circle(point(corner.x + size / 2.0, corner.y + size / 2.0), (size * 0.4).max(4.0));
        brush.stroke(&palette.text, 1.8);
    };
    ring(below(MemberStatus::Refuting as u16), 10.0);
    for along in runs(MemberStatus::Refuting as u16).map(|run| f64::from(run.row)) {
        ring(point(area.x + along * cell + (cell - pitch) / 2.0, area.y + along * pitch), pitch);
    }
    for (sign, text) in (0..).zip(&membership.legend) {
        let line = Area { x: below(sign).x + 14.0, y: below(sign).y, w: area.w / 3.0 - 16.0, h: 10.0 };
        brush.text_in(text, line, font, &palette.text_secondary, Align::Left);
    }
    canvas.begin_path();
    canvas.rect(area.x, area.y, area.w, area.h);
    for id in (0..membership.members).filter(|id| selection.is_some_and(|selection| selection.has_node(NodeId(*id)))) {
        bar(id, 0, cell, area.h);
        canvas.rect(area.x, area.y + f64::from(id) * pitch, area.w, pitch);
    }
    brush.stroke(&palette.text_muted, 1.0);
    let label_stride = [1, 5, 25, 50]
        .into_iter()
        .find(|stride| cell.min(pitch * 1.8) * f64::from(*stride) >= name_pitch)
        .unwrap_or(100);
    for node in frame.nodes.iter().take(membership.members.into()).filter(|node| (node.id.0 + 1) % label_stride == 0) {
        let middle = f64::from(node.id.0) + 0.5;
        brush.text(&node.name, point(area.x + middle * cell, area.y - 4.0), font, &palette.text_muted, Align::Centre);
        brush.text(
            &node.name,
            point(area.x - 4.0, area.y + middle * pitch + 3.5),
            font,
            &palette.text_muted,
            Align::Right,
        );
    }
}
