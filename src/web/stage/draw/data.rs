//! The values that a node holds. One that has diverged from a replica beyond a cut is marked with `≠`.

use describe::Datum;
use worker_api::frame::{Frame, NodeFrame};

use super::Scene;
use crate::brush::Align;
use crate::placement::card::Sections;
use crate::placement::geometry::Area;
use crate::placement::roster::side_index;

pub fn draw_data(scene: Scene, node: &NodeFrame, sections: &Sections) {
    let (brush, palette, scale) = (scene.brush, scene.brush.palette, sections.scale);
    let mut data: Vec<(&Datum, bool)> =
        node.view.data.iter().map(|datum| (datum, has_diverged(scene.frame, node, datum))).collect();
    // A card never grows, so further items share its rows.
    let shown = data.len().min(sections.metrics.max_data_rows);
    let columns = shown.div_ceil(sections.data.count.max(1));
    if data.len() > shown {
        data.sort_by_key(|(_, has_diverged)| !has_diverged);
    }
    let cells = sections.data.iter().flat_map(|row| {
        let w = row.w / columns as f64;
        (0..columns).map(move |column| Area { x: row.x + w * column as f64, w, ..row })
    });

    let (size, equals) = if columns > 1 { (0.88, "=") } else { (1.0, " = ") };
    let size = size * sections.metrics.font * scale;
    for ((Datum { key, value }, has_diverged), row) in data.into_iter().zip(cells) {
        let mut line = Area { x: row.x + 3.0 * scale, w: row.w - 6.0 * scale, ..row };
        let (mut key_colour, mut value_colour) = (&palette.text_muted, &palette.text);
        if has_diverged {
            brush.rounded_area(row.grown(-0.8 * scale), 4.0 * scale);
            brush.fill(&palette.text);
            (key_colour, value_colour) = (&palette.text_inverse, &palette.text_inverse);
            line.w -= brush.text_in("≠", line, palette.sans(700, size), value_colour, Align::Right) + 2.0 * scale;
        }
        let value = if value == Datum::ABSENT { scene.words().none } else { value };
        let value_width = brush.measure(value, palette.mono(650, size));
        let key_area = Area { w: (line.w * 0.3).max(line.w - value_width), ..line };
        let taken =
            brush.text_fitted(&format!("{key}{equals}"), key_area, palette.mono(400, size), key_colour, Align::Left);
        let rest = Area { x: line.x + taken, w: line.w - taken, ..line };
        brush.text_fitted(value, rest, palette.mono(650, size), value_colour, Align::Left);
    }
}

/// Whether a running replica on another side has another value. The only side that can serve is never the one marked.
fn has_diverged(frame: &Frame, node: &NodeFrame, datum: &Datum) -> bool {
    let Some(own) = side_index(frame, node.id).filter(|_| !node.health.is_down()) else { return false };
    // A gossip member's data is its own membership view, not a replica.
    if !frame.membership.is_empty() && node.view.log.is_none() {
        return false;
    }
    // A caller's counters are its own.
    if frame.calls.as_ref().is_some_and(|calls| calls.caller(node.id).is_some()) {
        return false;
    }

    let sides = &frame.status.sides;
    let others =
        sides.iter().enumerate().filter(|(index, side)| *index != own && (side.can_serve || !sides[own].can_serve));
    let others = others.flat_map(|(_, side)| &side.members).filter_map(|id| frame.nodes.get(usize::from(id.0)));
    let mut data =
        others.filter(|other| other.kind == node.kind && !other.health.is_down()).flat_map(|other| &other.view.data);
    data.any(|other| other.key == datum.key && other.value != datum.value)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::layout::tests::partitioned;

    #[test]
    fn values_diverge_only_across_a_wall_and_never_on_the_only_side_that_serves() {
        let mut frame = Frame::cluster(3, 0);
        for (node, value) in frame.nodes.iter_mut().zip(["1", "2", "3"]) {
            node.view.data = vec![Datum { key: "x".into(), value: value.into() }];
        }
        let marks =
            |frame: &Frame| [0, 1, 2].map(|id| has_diverged(frame, &frame.nodes[id], &frame.nodes[id].view.data[0]));
        assert_eq!(marks(&frame), [false; 3], "a write takes time to spread");
        frame = partitioned(frame, &[0]);
        frame.status.sides[1].can_serve = true;
        assert_eq!(marks(&frame), [true, false, false]);
        frame.status.sides[0].can_serve = true;
        assert_eq!(marks(&frame), [true; 3]);
    }
}
