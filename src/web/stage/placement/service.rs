//! The service layout. From left to right: the registry's servers, the callers, a grid of instances and their resources.

use describe::NodeKind;

use super::geometry::{Area, Point, point};
use super::layout::{Layout, NodePlacement, Screen, Side, ring_angle};

/// Half the size of an instance or caller at scale 1.
const BOX_HALF_SIZE_PX: Point = point(29.0, 19.5);
/// The space for one box and its queued requests.
const CELL_SIZE_PX: Point = point(70.0, 60.0);
/// The maximum distance between neighbours in a grid, in cells.
const MAX_PITCH_CELLS: f64 = 1.5;
/// Dots shrink down to this radius rather than touch, since a line to one of them would pass behind its neighbours.
const MIN_RING_RADIUS_PX: f64 = 0.3;
const MAX_LABELLED_INSTANCES: usize = 7;
const MAX_LABELLED_CALLERS: usize = 4;
/// The space for a side tag between a caller and its operation icons.
const TAG_HEIGHT_PX: f64 = 14.0;
const ICONS_SIZE_PX: Point = point(60.0, 18.0);

impl Layout {
    pub(super) fn place_service(&mut self, kinds: &[NodeKind]) {
        let count = |kind: NodeKind| kinds.iter().filter(|&&other| other == kind).count();
        let phone = self.screen == Screen::Phone;
        let [top, banner, foot] = self.margins();
        // The widths of the registry, the callers and the gap for their traffic; instances and resources get the rest.
        let is_named = count(NodeKind::Instance) <= MAX_LABELLED_INSTANCES;
        let is_roomy = is_named && count(NodeKind::Resource) == 0;
        let [registry, callers, gap] = match self.screen {
            // With few instances the servers get the spare width, for their partition outlines and labels.
            _ if is_roomy && self.is_compact => [0.46, 0.16, 0.08],
            _ if is_roomy => [0.42, 0.15, 0.0],
            Screen::Projector => [0.25, 0.1, 0.11],
            _ if self.is_compact => [0.27, 0.12, 0.12],
            _ => [0.22, 0.09, 0.11],
        };
        let [registry, callers, gap] = [registry, callers, gap].map(|fraction| fraction * self.width);
        let resource_width = if count(NodeKind::Resource) == 0 || phone { 8.0 } else { 92.0 };
        let height = self.height - banner - foot;
        let edge = if is_roomy { 0.04 * self.width } else { 4.0 };
        let ring_area = Area { x: edge, y: top, w: registry - edge, h: self.height - top - foot };
        let from = if registry < self.overlays()[0].w { top } else { banner };
        let caller_area = Area { x: registry, y: from, w: callers, h: self.height - from - foot };
        let begin = registry + callers + gap;
        let instances = Area { x: begin, y: banner, w: self.width - begin - resource_width, h: height };
        let resource_area = if phone {
            Area {
                x: registry,
                y: self.height - foot,
                w: self.width - super::overlays::PHONE_TOOLBAR_WIDTH_PX - registry,
                h: foot,
            }
        } else {
            Area { x: self.width - resource_width, w: resource_width, ..instances }
        };
        let others = kinds.len() - count(NodeKind::Client) - count(NodeKind::Instance) - count(NodeKind::Resource);
        let (radius, ring) = ring(&ring_area, others);
        self.radius = radius;
        self.centre = ring_area.centre();
        let mut groups = [
            grid(&caller_area, count(NodeKind::Client)),
            grid(&instances, count(NodeKind::Instance)),
            grid(&resource_area, count(NodeKind::Resource)),
            (1.0, ring),
        ];
        groups.iter_mut().for_each(|(_, points)| points.reverse());
        let placements = kinds.iter().filter_map(|&kind| {
            let group = match kind {
                NodeKind::Client => 0,
                NodeKind::Instance => 1,
                NodeKind::Resource => 2,
                _ => 3,
            };
            let (size, points) = &mut groups[group];
            let at = points.pop()?;
            let (half, outward) = match kind {
                NodeKind::Client => (BOX_HALF_SIZE_PX, point(0.0, 1.0)),
                NodeKind::Instance => (BOX_HALF_SIZE_PX, if is_named { point(1.0, 0.0) } else { point(0.0, 1.0) }),
                NodeKind::Resource => (point(31.0, 29.0), point(0.0, 1.0)),
                _ => return Some(self.node_placement(kind, at, self.centre.to(at).unit())),
            };
            let half_size = point(half.x * *size, half.y * *size);
            let menu_side = if kind == NodeKind::Client { Side::Right } else { Side::Left };
            let icons = Area {
                x: at.x - ICONS_SIZE_PX.x / 2.0,
                y: at.y - half_size.y - TAG_HEIGHT_PX - ICONS_SIZE_PX.y,
                w: ICONS_SIZE_PX.x,
                h: ICONS_SIZE_PX.y,
            };
            let bubbles = if kind == NodeKind::Client && *size == 1.0 { icons } else { Area::around(at, 0.0, 0.0) };
            Some(NodePlacement { at, kind, half_size, outward, menu_side, bubbles })
        });
        self.placements = placements.collect();
    }

    /// Returns the vertical space that is needed below the clock, below the banner and at the bottom.
    pub(super) fn margins(&self) -> [f64; 3] {
        let foot = match self.screen {
            Screen::Projector => 8.0,
            Screen::Phone => 64.0,
            Screen::Desktop | Screen::LargeDesktop => 108.0,
        };
        [
            self.overlays()[0].h + 4.0,
            self.banner_area().map_or(if self.has_board { 52.0 } else { 6.0 }, |banner| banner.h + 4.0),
            foot,
        ]
    }

    /// Whether there are few enough nodes of a kind to label each one.
    pub fn has_labels(&self, kind: NodeKind) -> bool {
        let max_count = if kind == NodeKind::Client { MAX_LABELLED_CALLERS } else { MAX_LABELLED_INSTANCES };
        self.placements.iter().filter(|placement| placement.kind == kind).count() <= max_count
    }
}

/// Fits `count` boxes into an area, as large as possible and in the fewest columns. Returns their scale and centres.
pub(super) fn grid(area: &Area, count: usize) -> (f64, Vec<Point>) {
    let (mut columns, mut size) = (1, 0.0);
    for other in 1..=count {
        let (across, down) = (other as f64 * CELL_SIZE_PX.x, count.div_ceil(other) as f64 * CELL_SIZE_PX.y);
        let fits = (area.w / across).min(area.h / down).min(1.0);
        if fits > size {
            (columns, size) = (other, fits);
        }
    }
    let (across, down) = (columns as f64, count.div_ceil(columns) as f64);
    let pitch = point(
        (area.w / across).min(CELL_SIZE_PX.x * size * MAX_PITCH_CELLS),
        (area.h / down).min(CELL_SIZE_PX.y * size * MAX_PITCH_CELLS),
    );
    let centre = area.centre();
    let nth_point = |index: usize| {
        let (column, row) = ((index % columns) as f64, (index / columns) as f64);
        point(centre.x + (column - (across - 1.0) / 2.0) * pitch.x, centre.y + (row - (down - 1.0) / 2.0) * pitch.y)
    };
    (size, (0..count).map(nth_point).collect())
}

/// Fits a ring of `count` nodes into an area. Returns the nodes' radius and centres.
pub(super) fn ring(area: &Area, count: usize) -> (f64, Vec<Point>) {
    let centre = area.centre();
    let mut radius = 24.0;
    loop {
        let (across, down) = (area.w / 2.0 - radius - 8.0, area.h / 2.0 - radius - 8.0);
        let (rx, ry) = (across.min(down * 1.5).max(0.0), down.min(across * 1.8).max(0.0));
        let points = (0..count).map(|i| ring_angle(i, count)).map(|angle| {
            if count == 1 { centre } else { point(centre.x + rx * angle.cos(), centre.y + ry * angle.sin()) }
        });
        let points: Vec<Point> = points.collect();
        let is_free = |i: usize| points[i].distance(points[(i + 1) % count]) > radius * 2.7;
        if count < 2 || radius < MIN_RING_RADIUS_PX || (0..count).all(is_free) {
            return (radius, points);
        }
        radius = (radius - 1.0).max(radius * 0.8);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::layout::tests::SIZES;

    #[test]
    fn nodes_and_overlays_do_not_overlap() {
        let counts = (1..=60).flat_map(|instances| (1..=8).map(move |callers| (instances, callers)));
        for (instances, callers) in counts {
            for (servers, resources) in [(3, 0), (5, 1)] {
                let kinds = [
                    vec![NodeKind::Server; servers],
                    vec![NodeKind::Instance; instances],
                    vec![NodeKind::Resource; resources],
                    vec![NodeKind::Client; callers],
                ];
                for (width, height) in SIZES {
                    let screen = if width < 400.0 { Screen::Phone } else { Screen::Desktop };
                    let layout = Layout::new(screen, &kinds.concat(), width, height);
                    let case = format!("{servers}+{instances}+{resources}+{callers} at {width}x{height}");
                    let areas: Vec<Area> = layout.placements.iter().map(NodePlacement::glyph).collect();
                    assert_eq!(areas.len(), servers + instances + resources + callers, "{case}");
                    let overlays = layout.overlays();
                    for (i, area) in areas.iter().enumerate() {
                        assert!(area.x >= 0.0 && area.x + area.w <= width && area.y >= 0.0, "{case}: {area:?}");
                        let others = areas[i + 1..].iter().chain(&overlays).map(|other| other.gap(area));
                        assert!(others.fold(f64::MAX, f64::min) > 0.0, "{case}: {:?}", layout.placements[i]);
                    }
                }
            }
        }
    }

    #[test]
    fn fifty_instances_are_legible() {
        let kinds = [vec![NodeKind::Server; 3], vec![NodeKind::Instance; 50], vec![NodeKind::Client; 4]].concat();
        for (screen, width, height, least) in
            [(Screen::Desktop, 1040.0, 620.0, 24.0), (Screen::Phone, 390.0, 400.0, 12.0)]
        {
            let layout = Layout::new(screen, &kinds, width, height);
            assert!(layout.placements[3].half_size.x >= least, "{:?}", layout.placements[3]);
        }
    }
}
