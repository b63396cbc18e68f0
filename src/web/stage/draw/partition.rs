//! A partition: the sides, each with a label that says whether it can serve, and the walls between them.

use itertools::Itertools;
use worker_api::status::{Side, StatusLevel};

use super::Scene;
use crate::brush::{Align, Brush};
use crate::placement::geometry::{Area, Segment, point};
use crate::placement::partition::{SideArea, Wall};

fn status<'a>(scene: Scene<'a>, area: &SideArea) -> Option<&'a Side> {
    scene.frame.status.sides.get(area.index?)
}

/// Tints the sides that cannot serve. If some nodes are on no side, it tints the others too, to show where they end.
pub fn draw_sides(scene: Scene) {
    let Scene { brush, layout, .. } = scene;
    let has_bridges = layout.sides.iter().any(|area| area.index.is_none());
    let is_enclosure =
        |area: &SideArea| layout.placements.iter().any(|node| node.is_enclosed && node.side == area.index);
    // Around enclosed nodes, a tint would cover the whole stage.
    for area in layout.sides.iter().filter(|area| !layout.straight_walls.is_empty() || is_enclosure(area)) {
        let colour = match status(scene, area) {
            Some(side) if !side.can_serve => &brush.palette.fault_fill,
            Some(_) if has_bridges => &brush.palette.ok_fill,
            _ => continue,
        };
        brush.path(&area.outline.corners, true);
        brush.with_alpha(0.5, || brush.fill(colour));
    }
}

/// Draws the labels of the sides, and adds them to `taken`.
pub fn draw_side_labels(scene: Scene, taken: &mut Vec<Area>) {
    let Scene { brush, layout, frame, .. } = scene;
    let palette = brush.palette;
    let serving = frame.status.sides.iter().filter(|side| side.can_serve).count();
    let is_split_brain = serving > 1 && frame.status.level == StatusLevel::Harmed;

    for area in &layout.sides {
        let Some(header) = area.label else { continue };
        let full_size = header.h * 0.62;
        let Some(side) = status(scene, area) else {
            let text = scene.words().bridge_label(frame.status.sides.len());
            brush.rounded_area(header, header.h);
            brush.fill(&palette.background_subtle);
            brush.text_in(text, header, palette.sans(500, full_size * 0.9), &palette.text_secondary, Align::Centre);
            taken.push(header);
            continue;
        };

        // A long label takes more than its reserved place if that is free, and else a smaller font.
        let full_width = brush.measure(&side.label, palette.sans(650, full_size)) + full_size * 2.5 + 4.0;
        let mut widened = [1.0, 0.8].into_iter().cartesian_product([0.5, 0.0, 1.0]).map(|(factor, anchor)| {
            let w = header.w.max(full_width * factor + 1.0);
            Area { x: header.x - (w - header.w) * anchor, w, ..header }
        });
        let is_free = |wide: &Area| {
            wide.corners().into_iter().all(|at| area.outline.contains(at))
                && taken.iter().all(|other| other.gap(wide) > 4.0)
        };
        let header = widened.find(is_free).unwrap_or(header);

        let fits = full_width <= header.w;
        let size = if fits { full_size } else { full_size * 0.8 };
        let font = palette.sans(650, size);
        let width = (brush.measure(&side.label, font) + size * 2.5).min(header.w - 4.0);
        let pill = Area::around(header.centre(), width / 2.0, header.h / 2.0);
        let (fill, ink) = match side.can_serve {
            true if is_split_brain => (&palette.harm, &palette.background),
            true => (&palette.ok_fill, &palette.text),
            false => (&palette.fault, &palette.background),
        };
        brush.rounded_area(pill, pill.h);
        brush.fill(fill);
        let icon = point(pill.x + size * 0.95, pill.centre().y);
        if side.can_serve && is_split_brain {
            brush.text_in("!", Area::around(icon, size, size), palette.sans(800, size), ink, Align::Centre);
        } else if side.can_serve {
            brush.check_mark(icon, size * 0.34, &palette.ok, size * 0.15);
        } else {
            brush.cross(icon, size * 0.27, ink, size * 0.15);
        }
        let text = Area { x: pill.x + size * 1.7, w: pill.w - size * 2.4, ..pill };
        brush.text_in(&side.label, text, font, ink, Align::Left);
        taken.push(pill);
    }
}

/// Draws each wall from its middle outwards, as `progress` rises to 1.
pub fn draw_walls(scene: Scene, progress: f64) {
    for Wall { line, radius } in &scene.layout.walls {
        let grown = Segment { a: line.point_at(0.5 - progress / 2.0), b: line.point_at(0.5 + progress / 2.0) };
        draw_wall(scene.brush, grown, *radius);
    }
}

/// Draws a bar with slanted stripes.
pub fn draw_wall(brush: &Brush, wall: Segment, radius: f64) {
    brush.canvas.set_line_cap("round");
    brush.line(wall, &brush.palette.fault, 2.0 * radius);
    brush.canvas.set_line_cap("butt");
    let (along, across) = (wall.direction(), wall.direction().right());
    let count = (wall.length() / (3.0 * radius)) as u32;
    brush.canvas.begin_path();
    for index in 0..count {
        let middle = wall.point_at((f64::from(index) + 0.5) / f64::from(count));
        let corners = [(-1.0, -1.0), (-0.2, -1.0), (1.0, 1.0), (0.2, 1.0)];
        let [first, rest @ ..] = corners.map(|(x, y)| middle.plus(along, x * radius).plus(across, y * radius));
        brush.canvas.move_to(first.x, first.y);
        rest.iter().for_each(|corner| brush.canvas.line_to(corner.x, corner.y));
        brush.canvas.close_path();
    }
    brush.fill(&brush.palette.fault_fill);
}
