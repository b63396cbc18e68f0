//! Places node labels. A label goes radially outwards from its node, or at the nearest angle that avoids links, nodes and
//! other labels. The painter measures and draws them.

use super::geometry::{Area, Point, Segment, point};
use crate::brush::Align;

/// A label that needs a position.
#[derive(Clone, Debug, PartialEq)]
pub struct LabelRequest {
    /// The node's centre.
    pub at: Point,
    /// The minimum horizontal and vertical distance of the label from `at`.
    pub clearance: Point,
    pub outward: Point,
    pub size: Point,
    /// An optional label is shown only in space that the others leave free.
    pub is_optional: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LabelPosition {
    pub area: Area,
    pub align: Align,
    /// The angle from the node's outward direction, in degrees.
    angle: f64,
}

/// The things that a label or menu should not cover.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Obstacles {
    /// Areas that already include their margin.
    pub overlays: Vec<Area>,
    /// Areas that are only sometimes occupied, and cheap to cover.
    pub transient: Vec<Area>,
    pub areas: Vec<Area>,
    pub lines: Vec<Segment>,
    pub width: f64,
    pub height: f64,
}

/// The step between candidate angles, on both sides of the outward direction.
const ANGLE_STEP_DEGREES: f64 = 7.5;
const LABEL_MARGIN_PX: f64 = 5.0;
/// Hysteresis: a label moves only if another position is cheaper by this much.
const STAY_BONUS: f64 = 60.0;
/// The cost of a position that is closer to another node than to the label's own.
const AMBIGUITY_COST: f64 = 400.0;
/// A label is omitted if its best position has this overlap cost.
const MAX_OVERLAP_COST: f64 = 1_500.0;
const MAX_OPTIONAL_OVERLAP_COST: f64 = 600.0;

/// Returns a position for each request, or `None` if the label does not fit. `before` is the previous result.
pub fn place_labels(
    requests: &[Option<LabelRequest>],
    before: &[Option<LabelPosition>],
    obstacles: &Obstacles,
) -> Vec<Option<LabelPosition>> {
    let mut positions: Vec<Option<LabelPosition>> = vec![None; requests.len()];
    let others = |positions: &[Option<LabelPosition>], index: usize| -> Vec<Area> {
        let others = positions.iter().enumerate().filter(|(other, _)| *other != index);
        others.filter_map(|(_, position)| Some(position.as_ref()?.area)).collect()
    };
    for (is_optional, max_cost) in [(false, MAX_OVERLAP_COST), (true, MAX_OPTIONAL_OVERLAP_COST)] {
        let batch = requests.iter().enumerate().filter_map(|(index, request)| Some((index, request.as_ref()?)));
        let batch: Vec<_> = batch.filter(|(_, request)| request.is_optional == is_optional).collect();
        // The second pass lets earlier labels make way for later ones.
        for &(index, request) in batch.iter().chain(&batch) {
            let others = others(&positions, index);
            let former = before.get(index).copied().flatten().map(|position| position.angle);
            let rated = candidate_angles().map(|angle| {
                let position = position_at(request, angle);
                let bonus = if former == Some(angle) { STAY_BONUS } else { 0.0 };
                let own = position.area.distance(request.at);
                let is_ambiguous = requests.iter().flatten().any(|other| position.area.distance(other.at) < own);
                let ambiguity = if is_ambiguous { AMBIGUITY_COST } else { 0.0 };
                (overlap_cost(&position.area, obstacles, &others) + angle.abs() * 1.2 + ambiguity - bonus, position)
            });
            positions[index] = rated.min_by(|p, q| p.0.total_cmp(&q.0)).map(|(_, position)| position);
        }
        for &(index, _) in &batch {
            let others = others(&positions, index);
            positions[index] = positions[index].filter(|LabelPosition { area, .. }| {
                others.iter().all(|other| other.overlap(area) == 0.0)
                    && overlap_cost(area, obstacles, &others) < max_cost
            });
        }
    }
    positions
}

/// Returns 0, then alternating positive and negative angles of growing size.
fn candidate_angles() -> impl Iterator<Item = f64> {
    let half = (180.0 / ANGLE_STEP_DEGREES) as i32;
    std::iter::once(0).chain((1..=half).flat_map(|step| [step, -step])).map(|step| f64::from(step) * ANGLE_STEP_DEGREES)
}

/// Returns the position at an angle that is as close to the node as the clearance allows.
fn position_at(request: &LabelRequest, angle: f64) -> LabelPosition {
    let direction = request.outward.rotated(angle);
    let lean = (direction.x / 0.3).clamp(-1.0, 1.0);
    let align = if lean >= 1.0 {
        Align::Left
    } else if lean <= -1.0 {
        Align::Right
    } else {
        Align::Centre
    };
    let Point { x: w, y: h } = request.size;
    let mut out = request.clearance.x.min(request.clearance.y) * 0.4;
    loop {
        let at = request.at.plus(direction, out);
        let area = Area { x: at.x - w / 2.0 + lean * w / 2.0, y: at.y - h / 2.0 + direction.y * h / 2.0, w, h };
        let off = area.offset(request.at);
        let is_clear = point(off.x / request.clearance.x, off.y / request.clearance.y).length() >= 1.0;
        if is_clear || out > request.clearance.x.max(request.clearance.y) + w + h {
            return LabelPosition { area, align, angle };
        }
        out += 2.0;
    }
}

/// Returns the cost of placing something in `area`: roughly the square pixels that it covers, weighted by kind.
pub fn overlap_cost(area: &Area, obstacles: &Obstacles, others: &[Area]) -> f64 {
    let wide = area.grown(LABEL_MARGIN_PX);
    let near = |others: &mut dyn Iterator<Item = &Area>| others.map(|other| wide.overlap(other) * 4.0).sum::<f64>();
    let covered = near(&mut obstacles.areas.iter().chain(others));
    let overlays: f64 = obstacles.overlays.iter().map(|other| area.overlap(other) * 4.0).sum();
    let transient: f64 = obstacles.transient.iter().map(|other| area.overlap(other) * 0.05).sum();
    let crossed: f64 = obstacles.lines.iter().map(|line| wide.length_within(line) * 14.0).sum();
    let stage = Area { x: 2.0, y: 2.0, w: obstacles.width - 4.0, h: obstacles.height - 4.0 };
    let beyond = area.w * area.h - area.overlap(&stage);
    covered + overlays + transient + crossed + beyond * 20.0
}

#[cfg(test)]
mod tests {
    use describe::{NodeId, NodeKind};

    use super::*;
    use crate::placement::layout::{Layout, Screen};

    fn requests(layout: &Layout, size: Point) -> Vec<Option<LabelRequest>> {
        let servers = layout.placements.iter().map(|placement| {
            (placement.kind != NodeKind::Client).then_some(LabelRequest {
                at: placement.at,
                clearance: point(placement.half_size.x + 14.0, placement.half_size.y + 14.0),
                outward: placement.outward,
                size,
                is_optional: false,
            })
        });
        servers.collect()
    }

    fn screen(width: f64) -> Screen {
        if width < 400.0 { Screen::Phone } else { Screen::Desktop }
    }

    /// Returns the nodes, links and overlays of a layout.
    fn obstacles_of(layout: &Layout, servers: usize) -> Obstacles {
        let areas = layout
            .placements
            .iter()
            .map(|placement| Area::around(placement.at, placement.half_size.x, placement.half_size.y))
            .collect();
        let pairs = (0..servers).flat_map(|a| (a + 1..servers).map(move |b| (NodeId(a as u16), NodeId(b as u16))));
        let lines = layout.link_segments(pairs);
        Obstacles {
            overlays: layout.overlays(),
            transient: layout.banner_area().into_iter().collect(),
            areas,
            lines,
            width: layout.width,
            height: layout.height,
        }
    }

    #[test]
    fn labels_cover_nothing_from_one_to_nine_servers() {
        for (width, height) in [(1040.0, 620.0), (390.0, 400.0), (620.0, 620.0), (494.0, 620.0)] {
            for servers in 1..=9 {
                // The label sizes during an election; they are shorter with many voters.
                let size = match (width, servers) {
                    (1040.0, 7..) => point(176.0, 41.0),
                    (1040.0, _) => point(128.0, 77.0),
                    (620.0, _) => point(118.0, 41.0),
                    _ => point(56.0, 18.0),
                };
                let kinds = [vec![NodeKind::Server; servers], vec![NodeKind::Client; 2]].concat();
                let layout = Layout::new(screen(width), &kinds, width, height);
                let obstacles = obstacles_of(&layout, servers);
                let positions = place_labels(&requests(&layout, size), &[], &obstacles);
                let placed: Vec<Area> = positions.iter().flatten().map(|position| position.area).collect();
                assert_eq!(placed.len(), servers, "{servers} at {width}x{height}: {positions:?}");
                for (i, area) in placed.iter().enumerate() {
                    assert!(
                        placed[i + 1..].iter().all(|other| area.gap(other) > 0.0),
                        "{servers} at {width}x{height}: {placed:?}"
                    );
                    assert!(
                        obstacles.areas.iter().chain(&obstacles.overlays).all(|other| area.gap(other) >= 0.0),
                        "{servers} at {width}x{height}: {area:?} {obstacles:?}"
                    );
                    assert!(
                        obstacles.lines.iter().all(|line| area.length_within(line) < 1.0),
                        "{servers} at {width}x{height}: {area:?}"
                    );
                }
            }
        }
    }

    #[test]
    fn labels_keep_their_position_when_they_grow() {
        let layout = Layout::new(Screen::Desktop, &[NodeKind::Server; 5], 1040.0, 620.0);
        let obstacles = obstacles_of(&layout, 5);
        let first = place_labels(&requests(&layout, point(118.0, 41.0)), &[], &obstacles);
        let longer = place_labels(&requests(&layout, point(134.0, 41.0)), &first, &obstacles);
        for (one, other) in first.iter().zip(&longer) {
            assert_eq!(one.map(|position| position.angle), other.map(|position| position.angle));
        }
    }

    #[test]
    fn labels_that_do_not_fit_are_omitted() {
        let request = LabelRequest {
            at: point(50.0, 50.0),
            clearance: point(10.0, 10.0),
            outward: point(1.0, 0.0),
            size: point(400.0, 20.0),
            is_optional: false,
        };
        let obstacles = Obstacles { width: 100.0, height: 100.0, ..Obstacles::default() };
        assert_eq!(place_labels(&[Some(request), None], &[], &obstacles), [None, None]);
    }
}
