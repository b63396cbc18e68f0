//! A service: whoever knows where it is, those who call it, its instances as a grid, and behind them what all of these need.

use describe::NodeKind;

use super::geometry::{Area, Point, point};
use super::layout::{Layout, Place, Screen, Side, angle};

/// Half of a box at full size, and what it wants with those who wait for it.
const HALF: Point = point(29.0, 19.5);
const CELL: Point = point(70.0, 60.0);
/// How far apart they stand at most, in cells.
const LOOSE: f64 = 1.5;
/// So many instances, and so many callers, have room for words.
const NAMED: usize = 7;
const FEW: usize = 4;
/// Signs of operations above a caller, and below them room for the side that it is on.
const TAG: f64 = 14.0;
const SIGNS: Point = point(60.0, 18.0);

impl Layout {
    pub(super) fn serve(&mut self, kinds: &[NodeKind]) {
        let count = |kind: NodeKind| kinds.iter().filter(|&&other| other == kind).count();
        let phone = self.screen == Screen::Phone;
        let [top, note, foot] = self.free();
        // From left to right: whoever is asked, callers, and after a way for their calls the instances and what these need.
        let is_named = count(NodeKind::Instance) <= NAMED;
        let is_roomy = is_named && count(NodeKind::Resource) == 0;
        let [asked, callers, way] = match self.screen {
            // What few instances do not need goes to the servers, whose sides have outlines and words.
            _ if is_roomy && self.compact => [0.46, 0.16, 0.08],
            _ if is_roomy => [0.42, 0.15, 0.0],
            Screen::Projector => [0.25, 0.1, 0.11],
            _ if self.compact => [0.27, 0.12, 0.12],
            _ => [0.22, 0.09, 0.11],
        };
        let [asked, callers, way] = [asked, callers, way].map(|share| share * self.width);
        let behind = if count(NodeKind::Resource) == 0 || phone { 8.0 } else { 92.0 };
        let high = self.height - note - foot;
        let edge = if is_roomy { 0.04 * self.width } else { 4.0 };
        let ring_area = Area { x: edge, y: top, w: asked - edge, h: self.height - top - foot };
        let from = if asked < self.furniture()[0].w { top } else { note };
        let calling = Area { x: asked, y: from, w: callers, h: self.height - from - foot };
        let begin = asked + callers + way;
        let instances = Area { x: begin, y: note, w: self.width - begin - behind, h: high };
        let needed = if phone {
            Area { x: asked, y: self.height - foot, w: self.width - 156.0 - asked, h: foot }
        } else {
            Area { x: self.width - behind, w: behind, ..instances }
        };
        let others = kinds.len() - count(NodeKind::Client) - count(NodeKind::Instance) - count(NodeKind::Resource);
        let (radius, ring) = ring(&ring_area, others);
        self.radius = radius;
        self.centre = ring_area.middle();
        let mut groups = [
            grid(&calling, count(NodeKind::Client)),
            grid(&instances, count(NodeKind::Instance)),
            grid(&needed, count(NodeKind::Resource)),
            (1.0, ring),
        ];
        groups.iter_mut().for_each(|(_, spots)| spots.reverse());
        let places = kinds.iter().filter_map(|&kind| {
            let group = match kind {
                NodeKind::Client => 0,
                NodeKind::Instance => 1,
                NodeKind::Resource => 2,
                _ => 3,
            };
            let (size, spots) = &mut groups[group];
            let at = spots.pop()?;
            let (half, outward) = match kind {
                NodeKind::Client => (HALF, point(0.0, 1.0)),
                NodeKind::Instance => (HALF, if is_named { point(1.0, 0.0) } else { point(0.0, 1.0) }),
                NodeKind::Resource => (point(31.0, 29.0), point(0.0, 1.0)),
                _ => return Some(self.server(kind, at, self.centre.to(at).unit())),
            };
            let half = point(half.x * *size, half.y * *size);
            let halo = if kind == NodeKind::Client { Side::Right } else { Side::Left };
            let signs = Area { x: at.x - SIGNS.x / 2.0, y: at.y - half.y - TAG - SIGNS.y, w: SIGNS.x, h: SIGNS.y };
            let bubbles = if kind == NodeKind::Client && *size == 1.0 { signs } else { Area::around(at, 0.0, 0.0) };
            Some(Place { at, kind, half, outward, halo, bubbles })
        });
        self.places = places.collect();
    }

    /// What is taken above by the clock, beside it by notes, and below.
    pub(super) fn free(&self) -> [f64; 3] {
        let foot = match self.screen {
            Screen::Projector => 8.0,
            Screen::Phone => 64.0,
            Screen::Desk | Screen::LargeDesk => 108.0,
        };
        [self.furniture()[0].h + 4.0, self.note().map_or(6.0, |note| note.h + 4.0), foot]
    }

    /// Whether there are so few of a kind that each has words beside it.
    pub fn has_few(&self, kind: NodeKind) -> bool {
        let most = if kind == NodeKind::Client { FEW } else { NAMED };
        !self.compact && self.places.iter().filter(|place| place.kind == kind).count() <= most
    }
}

/// As large as they can be, in as few columns as that takes; and how large that is.
pub(super) fn grid(area: &Area, count: usize) -> (f64, Vec<Point>) {
    let (mut columns, mut size) = (1, 0.0);
    for other in 1..=count {
        let (across, down) = (other as f64 * CELL.x, count.div_ceil(other) as f64 * CELL.y);
        let fits = (area.w / across).min(area.h / down).min(1.0);
        if fits > size {
            (columns, size) = (other, fits);
        }
    }
    let (across, down) = (columns as f64, count.div_ceil(columns) as f64);
    let pitch = point((area.w / across).min(CELL.x * size * LOOSE), (area.h / down).min(CELL.y * size * LOOSE));
    let centre = area.middle();
    let stand = |turn: usize| {
        let (column, row) = ((turn % columns) as f64, (turn / columns) as f64);
        point(centre.x + (column - (across - 1.0) / 2.0) * pitch.x, centre.y + (row - (down - 1.0) / 2.0) * pitch.y)
    };
    (size, (0..count).map(stand).collect())
}

/// A ring as large as has room, and the radius of those who stand in it.
pub(super) fn ring(area: &Area, count: usize) -> (f64, Vec<Point>) {
    let centre = area.middle();
    let mut radius = 24.0;
    loop {
        let (across, down) = (area.w / 2.0 - radius - 8.0, area.h / 2.0 - radius - 8.0);
        let (rx, ry) = (across.min(down * 1.5).max(0.0), down.min(across * 1.8).max(0.0));
        let spots = (0..count).map(|i| angle(i, count)).map(|angle| {
            if count == 1 { centre } else { point(centre.x + rx * angle.cos(), centre.y + ry * angle.sin()) }
        });
        let spots: Vec<Point> = spots.collect();
        let is_free = |i: usize| spots[i].distance(spots[(i + 1) % count]) > radius * 2.7;
        if count < 2 || radius < 3.0 || (0..count).all(is_free) {
            return (radius, spots);
        }
        radius -= 1.0;
    }
}

#[cfg(test)]
mod tests {
    use super::super::layout::tests::SIZES;
    use super::*;

    #[test]
    fn nothing_stands_on_something_else_or_under_the_furniture() {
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
                    let screen = if width < 400.0 { Screen::Phone } else { Screen::Desk };
                    let layout = Layout::new(screen, &kinds.concat(), width, height);
                    let says = format!("{servers}+{instances}+{resources}+{callers} at {width}x{height}");
                    let areas: Vec<Area> = layout.places.iter().map(Place::glyph).collect();
                    assert_eq!(areas.len(), servers + instances + resources + callers, "{says}");
                    let furniture = layout.furniture();
                    for (i, area) in areas.iter().enumerate() {
                        assert!(area.x >= 0.0 && area.x + area.w <= width && area.y >= 0.0, "{says}: {area:?}");
                        let others = areas[i + 1..].iter().chain(&furniture).map(|other| other.gap(area));
                        assert!(others.fold(f64::MAX, f64::min) > 0.0, "{says}: {:?}", layout.places[i]);
                    }
                }
            }
        }
    }

    #[test]
    fn fifty_instances_can_be_read() {
        let kinds = [vec![NodeKind::Server; 3], vec![NodeKind::Instance; 50], vec![NodeKind::Client; 4]].concat();
        for (screen, width, height, least) in [(Screen::Desk, 1040.0, 620.0, 24.0), (Screen::Phone, 390.0, 400.0, 12.0)]
        {
            let layout = Layout::new(screen, &kinds, width, height);
            assert!(layout.places[3].half.x >= least, "{:?}", layout.places[3]);
        }
    }
}
