//! Chooses a layout pattern from the kinds of nodes, and computes the positions for the column and fan patterns.

use describe::NodeKind;

use super::geometry::{Point, point};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LayoutPattern {
    /// Servers on a ring, with clients outside it.
    #[default]
    Ring,
    /// Clients on the left, brokers in the middle and resources on the right.
    Columns,
    /// A coordinator above its participants.
    Fan,
    /// A registry, callers and a grid of service instances.
    Service,
}

impl LayoutPattern {
    pub fn of(kinds: &[NodeKind]) -> LayoutPattern {
        let has = |kind| kinds.contains(&kind);
        if has(NodeKind::Instance) {
            LayoutPattern::Service
        } else if has(NodeKind::Coordinator) {
            LayoutPattern::Fan
        } else if has(NodeKind::Broker) || has(NodeKind::Resource) {
            LayoutPattern::Columns
        } else {
            LayoutPattern::Ring
        }
    }

    /// Returns each node's centre, as fractions of the stage.
    pub fn positions(self, kinds: &[NodeKind], compact: bool) -> Vec<Point> {
        let count = |kind: NodeKind| kinds.iter().filter(|&&other| other == kind).count();
        let mut next_index = [0_usize; NodeKind::ALL.len()];
        kinds
            .iter()
            .map(|&kind| {
                let index = next_index[kind as usize];
                next_index[kind as usize] += 1;
                match self {
                    // A ring of servers leaves space for one resource below it; several go to its right.
                    LayoutPattern::Columns
                        if kind == NodeKind::Resource && count(kind) > 1 && count(NodeKind::Server) > 1 =>
                    {
                        point(if compact { 0.87 } else { 0.8 }, column_position(kind, index, count(kind), compact).y)
                    }
                    LayoutPattern::Columns => column_position(kind, index, count(kind), compact),
                    LayoutPattern::Fan => fan_position(kind, index, count(kind), compact),
                    LayoutPattern::Ring | LayoutPattern::Service => point(0.5, 0.5),
                }
            })
            .collect()
    }

    /// Returns the smallest distance between neighbouring nodes, in pixels.
    pub fn pitch(self, kinds: &[NodeKind], width: f64, height: f64, compact: bool) -> f64 {
        let count = |kind: NodeKind| kinds.iter().filter(|&&other| other == kind).count().max(1) as f64;
        match self {
            LayoutPattern::Columns => {
                let (_, radii) = server_ring(compact);
                // Slightly less than the circumference, since the glyphs are not rotated along the ring.
                let around = 0.85 * std::f64::consts::TAU * (radii.x * width).min(radii.y * height);
                (height * 0.66 / (count(NodeKind::Client) - 1.0).max(1.0))
                    .min(height * 0.3 / (count(NodeKind::Resource) - 1.0).max(0.4))
                    .min(around / count(NodeKind::Server))
            }
            LayoutPattern::Fan => width * 0.62 / count(NodeKind::Server),
            LayoutPattern::Ring | LayoutPattern::Service => width,
        }
    }
}

/// Spaces `count` values evenly from `from` to `to`. A single value is in the middle.
fn spread(index: usize, count: usize, from: f64, to: f64) -> f64 {
    if count < 2 { f64::midpoint(from, to) } else { from + (to - from) * index as f64 / (count - 1) as f64 }
}

/// The vertical extent of the patterns, as fractions of the stage's height.
pub const TOP_FRACTION: f64 = 0.235;
pub const BOTTOM_FRACTION: f64 = 0.8;

fn column_position(kind: NodeKind, index: usize, count: usize, compact: bool) -> Point {
    let (left, middle, right) = if compact { (0.13, 0.42, 0.68) } else { (0.144, 0.413, 0.663) };
    match kind {
        NodeKind::Client => point(left, spread(index, count, TOP_FRACTION, BOTTOM_FRACTION)),
        NodeKind::Broker => point(middle, spread(index, count, 0.345, 0.6)),
        NodeKind::Resource | NodeKind::Instance => point(
            right,
            spread(index, count, if count < 2 { 0.755 } else { 0.62 }, if count < 2 { 0.755 } else { 0.84 }),
        ),
        // Several servers form their own ring.
        NodeKind::Server | NodeKind::Coordinator if count > 1 => {
            let angle = std::f64::consts::TAU * index as f64 / count as f64 - std::f64::consts::FRAC_PI_2;
            let (centre, radii) = server_ring(compact);
            point(centre.x + radii.x * angle.cos(), centre.y + radii.y * angle.sin())
        }
        NodeKind::Server | NodeKind::Coordinator => point(right, 0.33),
    }
}

/// Returns the centre and radii of the servers' ring in the column pattern, as fractions of the stage.
fn server_ring(compact: bool) -> (Point, Point) {
    if compact { (point(0.53, 0.4), point(0.22, 0.235)) } else { (point(0.47, 0.455), point(0.15, 0.26)) }
}

fn fan_position(kind: NodeKind, index: usize, count: usize, compact: bool) -> Point {
    match kind {
        NodeKind::Coordinator => point(spread(index, count, 0.4, 0.6), if compact { 0.25 } else { 0.242 }),
        NodeKind::Client if compact => {
            point(if index.is_multiple_of(2) { 0.1 } else { 0.9 }, 0.3 + 0.2 * (index / 2) as f64)
        }
        NodeKind::Client => point(0.088, spread(index, count, 0.33, 0.62)),
        _ => {
            // Participants lie on a curve that is lowest in the middle.
            let across = spread(index, count, -1.0, 1.0);
            let (rx, depth) = if compact { (0.34, 0.14) } else { (0.265, 0.125) };
            point(0.5 + rx * across, 0.62 + depth * (1.0 - across * across))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::geometry::Area;
    use crate::placement::layout::{Layout, Screen};

    const SIZES: [(f64, f64); 4] = [(1040.0, 620.0), (620.0, 620.0), (1520.0, 804.0), (390.0, 400.0)];

    fn assert_no_overlap(kinds: &[NodeKind]) {
        for (width, height) in SIZES {
            let screen = if width < 400.0 { Screen::Phone } else { Screen::Desktop };
            let layout = Layout::new(screen, kinds, width, height);
            for (i, one) in layout.placements.iter().enumerate() {
                let area = Area::around(one.at, one.half_size.x, one.half_size.y);
                assert!(area.x >= 0.0 && area.y >= 0.0, "{kinds:?} at {width}x{height}: {one:?}");
                assert!(
                    area.x + area.w <= width && area.y + area.h <= height,
                    "{kinds:?} at {width}x{height}: {one:?}"
                );
                for other in &layout.placements[i + 1..] {
                    let gap = area.gap(&Area::around(other.at, other.half_size.x, other.half_size.y));
                    assert!(gap > 0.0, "{kinds:?} at {width}x{height}: {one:?} {other:?}");
                }
            }
        }
    }

    #[test]
    fn nodes_in_columns_do_not_overlap() {
        for clients in 1..=12 {
            for resources in 1..=3 {
                let middle = vec![NodeKind::Broker, NodeKind::Server];
                assert_no_overlap(
                    &[vec![NodeKind::Client; clients], middle, vec![NodeKind::Resource; resources]].concat(),
                );
            }
        }
    }

    #[test]
    fn a_server_ring_and_its_resource_overlap_nothing() {
        for servers in 2..=9 {
            for clients in 1..=6 {
                assert_no_overlap(
                    &[vec![NodeKind::Server; servers], vec![NodeKind::Client; clients], vec![NodeKind::Resource]]
                        .concat(),
                );
            }
        }
    }

    #[test]
    fn nodes_in_a_fan_do_not_overlap() {
        for servers in 1..=8 {
            for clients in 1..=4 {
                assert_no_overlap(
                    &[vec![NodeKind::Coordinator], vec![NodeKind::Server; servers], vec![NodeKind::Client; clients]]
                        .concat(),
                );
            }
        }
    }
}
