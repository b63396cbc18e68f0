//! Places the servers within their regions.

use std::f64::consts::TAU;

use describe::NodeKind;

use crate::placement::geometry::{Area, Point, Segment, point};
use crate::placement::layout::{DOT_RADIUS_PX, Layout, NodePlacement, Screen, ring_angle};
use crate::placement::service::ring;

/// The minimum distance between the centres of two servers, in radii.
const SERVER_PITCH: f64 = 3.3;
const MAX_SERVERS_ON_ARC: usize = 4;
const MAX_SERVERS_ON_RING: usize = 12;
const MIN_RADIUS_PX: f64 = 0.3;
/// The number of straight segments that approximate the ring of a large cluster.
const RING_SEGMENTS: u32 = 360;

/// The part of a region that is left for its servers.
pub(super) struct ServerArea<'a> {
    pub area: Area,
    /// The direction away from the other regions; `None` if they are on all sides, or if there are none.
    pub outward: Option<Point>,
    pub servers: &'a [usize],
}

impl Layout {
    /// Gives the servers of all regions the largest radius at which they fit.
    pub(super) fn place_servers(&mut self, areas: &[ServerArea<'_>]) {
        self.radius = match self.screen {
            Screen::Projector => 24.0,
            _ if self.is_compact => 21.0,
            _ => (self.width / 25.0).clamp(24.0, 34.0),
        };
        // A coordinator or broker is wider than a server.
        let is_wide = |placement: &NodePlacement| matches!(placement.kind, NodeKind::Coordinator | NodeKind::Broker);
        let extent = if self.placements.iter().any(is_wide) { 46.0 / 34.0 } else { 1.0 };
        while self.radius > MIN_RADIUS_PX && !areas.iter().all(|area| area.spots(self.radius * extent).1) {
            self.radius *= 0.95;
        }
        for area in areas {
            for (&index, at) in area.servers.iter().zip(area.spots(self.radius * extent).0) {
                let outward = if at.distance(self.centre) < 1.0 { point(0.0, -1.0) } else { self.centre.to(at).unit() };
                self.placements[index] = self.node_placement(self.placements[index].kind, at, outward);
            }
        }
    }

    /// Places a large cluster on one ring through all regions, so that most links are straight. A region that the ring
    /// does not pass through gets its own.
    pub(super) fn place_dots(&mut self, areas: &[ServerArea<'_>]) {
        let occupied = || areas.iter().filter(|area| !area.servers.is_empty());
        let Some(bounds) = occupied().map(|area| area.area).reduce(|all, one| all.union(&one)) else { return };
        // The names of the dots are outside the ring.
        let bounds = bounds.grown(if self.is_compact { -16.0 } else { -34.0 });
        let centre = bounds.centre();
        let on_ring = |step: u32| {
            let (sin, cos) = (TAU * (f64::from(step) / f64::from(RING_SEGMENTS) - 0.25)).sin_cos();
            point(centre.x + cos * bounds.w / 2.0, centre.y + sin * bounds.h / 2.0)
        };
        let segments: Vec<Segment> =
            (0..RING_SEGMENTS).map(|step| Segment { a: on_ring(step), b: on_ring(step + 1) }).collect();
        let placed: Vec<(f64, Vec<Point>)> = occupied().map(|area| area.dots(&segments)).collect();
        self.radius = placed.iter().map(|(radius, _)| *radius).fold(DOT_RADIUS_PX, f64::min);
        for (area, (_, spots)) in occupied().zip(placed) {
            for (&index, at) in area.servers.iter().zip(spots) {
                let placement = self.node_placement(self.placements[index].kind, at, centre.to(at).unit());
                self.placements[index] = NodePlacement { half_size: point(self.radius, self.radius), ..placement };
            }
        }
    }
}

impl ServerArea<'_> {
    /// Spaces the servers evenly on the part of a ring that is in this area. Returns their radius and centres.
    fn dots(&self, whole_ring: &[Segment]) -> (f64, Vec<Point>) {
        let (inner, count) = (self.area.grown(-DOT_RADIUS_PX - 1.0), self.servers.len());
        let is_inside = |segment: &&Segment| inner.distance(segment.a) == 0.0 && inner.distance(segment.b) == 0.0;
        let length: f64 = whole_ring.iter().filter(is_inside).map(Segment::length).sum();
        if length < inner.w.min(inner.h) / 2.0 || length == 0.0 {
            return ring(&self.area, count);
        }
        let pitch = length / count as f64;
        let (mut spots, mut ahead) = (Vec::new(), pitch / 2.0);
        for segment in whole_ring.iter().filter(is_inside) {
            while ahead < segment.length() {
                spots.push(segment.point_at(ahead / segment.length()));
                ahead += pitch;
            }
            ahead -= segment.length();
        }
        (pitch / SERVER_PITCH, spots)
    }

    /// Returns the servers' centres, and whether they fit with this radius: on an arc that bulges outwards, so that the
    /// servers of all regions approximate one ring, or else on a ring of their own, or else in a grid.
    fn spots(&self, radius: f64) -> (Vec<Point>, bool) {
        let (count, centre) = (self.servers.len(), self.area.centre());
        let margin = radius * 1.5 + 2.0;
        let reach = point(self.area.w / 2.0 - margin, self.area.h / 2.0 - margin);
        let has_space = count == 0 || reach.x.min(reach.y) >= 0.0;
        if count < 2 {
            return (vec![centre; count], has_space);
        }
        let scaled = |unit: Point, limit: f64| {
            point(centre.x + unit.x * reach.x.min(limit), centre.y + unit.y * reach.y.min(limit))
        };
        let fits = |spots: &Vec<Point>| {
            has_space && (0..count).all(|i| spots[i].distance(spots[(i + 1) % count]) >= radius * SERVER_PITCH)
        };
        let arc = self.outward.filter(|_| count <= MAX_SERVERS_ON_ARC).map(|outward| {
            // The first server is the upper one.
            let sign = if outward.x < 0.0 { -1.0 } else { 1.0 };
            let along = point(-outward.y.round() * sign, outward.x.round() * sign);
            let bulge = if count > 2 { 0.5 } else { 0.0 };
            let spot = |index: usize| {
                let across = 2.0 * index as f64 / (count - 1) as f64 - 1.0;
                let unit = point(along.x * across, along.y * across).plus(outward, bulge * (1.0 - across * across));
                scaled(unit, radius * (count as f64 + 0.8))
            };
            (0..count).map(spot).collect()
        });
        let ring = (count <= MAX_SERVERS_ON_RING).then(|| {
            let angles = (0..count).map(|index| ring_angle(index, count));
            angles.map(|angle| scaled(point(angle.cos(), angle.sin()), reach.x.min(reach.y) * 1.4)).collect()
        });
        match arc.into_iter().chain(ring).find(fits) {
            Some(spots) => (spots, true),
            None => {
                let pitch = radius * SERVER_PITCH;
                let columns = ((2.0 * reach.x / pitch) as usize + 1).min(count);
                let rows = count.div_ceil(columns);
                let position = |index: usize, of: usize| (2 * index + 1) as f64 / of as f64 - 1.0;
                let stretch = |of: usize| if of > 1 { of as f64 / (of - 1) as f64 } else { 0.0 };
                let spot = |index: usize| {
                    let (x, y) = (position(index % columns, columns), position(index / columns, rows));
                    scaled(point(x * stretch(columns), y * stretch(rows)), f64::MAX)
                };
                ((0..count).map(spot).collect(), has_space && (rows - 1) as f64 * pitch <= 2.0 * reach.y)
            }
        }
    }
}
