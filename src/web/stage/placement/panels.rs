//! Places the diagram, the locks and the lost writes. A panel that appears during a run never moves a node.

use itertools::iproduct;

use super::diagram::MIN_LINE_PX;
use super::geometry::{Area, Point, point};
use super::layout::{Layout, NodePlacement};
use super::roster::Panel;

pub const PANEL_HEIGHT_PX: f64 = 58.0;
/// The height of a panel without captions, which fits into the stage's bottom margin.
pub const SLIM_HEIGHT_PX: f64 = 26.0;
const MAX_WIDTH_PX: f64 = 520.0;
const MIN_WIDTH_PX: f64 = 340.0;
/// A narrower stage has its diagram above the cluster.
const MIN_WIDTH_FOR_COLUMN_PX: f64 = 860.0;
const MAX_BAND_PX: f64 = 820.0;
pub(super) const GAP_PX: f64 = 8.0;

impl Layout {
    fn panel_scale(&self) -> f64 {
        (self.height / 380.0).min(self.width / 416.0).clamp(0.78, 1.2)
    }

    /// Returns the places for the diagram, best first, each with the upper left corner that it leaves for the cluster.
    pub(super) fn diagram_places(&self) -> impl Iterator<Item = (Area, Point)> {
        let w = (self.width * 0.29).clamp(300.0, 460.0);
        let column = Area { x: 2.0 * GAP_PX, y: GAP_PX, w, h: self.height - GAP_PX - SLIM_HEIGHT_PX - 3.0 };
        let column = (self.width >= MIN_WIDTH_FOR_COLUMN_PX).then_some((column, point(column.x + w, 0.0)));

        let band = |lines: f64| {
            let w = (self.width - 2.0 * GAP_PX).min(MAX_BAND_PX);
            let area = Area { x: (self.width - w) / 2.0, y: 2.0, w, h: lines * MIN_LINE_PX + GAP_PX };
            (area, point(0.0, area.y + area.h))
        };
        column.into_iter().chain([if self.is_compact { 2.0 } else { 1.4 }, 1.0].map(band))
    }

    /// Returns the places of `count` locks in rows at the top of the stage, and the height that they take.
    pub(super) fn lock_rows(&self, count: usize) -> (Vec<Area>, f64) {
        let scale = self.panel_scale();
        let h = PANEL_HEIGHT_PX * scale;
        let width = self.width - GAP_PX;
        let per_row = ((width / (MIN_WIDTH_PX * scale)) as usize).min(count).max(1);
        let pitch = (width / per_row as f64).min(MAX_WIDTH_PX * scale);
        let left = (self.width - pitch * per_row as f64 + GAP_PX) / 2.0;

        let area = |index: usize| Area {
            x: left + pitch * (index % per_row) as f64,
            y: GAP_PX / 2.0 + (h + GAP_PX) * (index / per_row) as f64,
            w: pitch - GAP_PX,
            h,
        };
        ((0..count).map(area).collect(), (h + GAP_PX) * count.div_ceil(per_row) as f64)
    }

    /// Puts each panel into its reserved place, or else into a free corner, or else into the bottom margin.
    pub(super) fn place_panels(&mut self, panels: &[Panel], reserved: &[Area]) {
        let mut slim = Vec::new();
        for &panel in panels {
            let own = if let Panel::Lock(index) = panel { reserved.get(index).copied() } else { None };
            match own.or_else(|| self.free_corner(reserved)) {
                Some(area) => self.panels.push((panel, area)),
                None => slim.push(panel),
            }
        }

        // Lost writes come last and matter most.
        let fitting = ((self.width / (0.75 * MIN_WIDTH_PX)) as usize).max(1);
        let slim = &slim[slim.len().saturating_sub(fitting)..];
        let pitch = ((self.width - GAP_PX) / slim.len() as f64).min(MAX_WIDTH_PX);
        let left = (self.width - pitch * slim.len() as f64 + GAP_PX) / 2.0;
        for (index, &panel) in slim.iter().enumerate() {
            let y = self.height - SLIM_HEIGHT_PX - 1.0;
            self.panels.push((panel, Area { x: left + pitch * index as f64, y, w: pitch - GAP_PX, h: SLIM_HEIGHT_PX }));
        }
    }

    fn free_corner(&self, reserved: &[Area]) -> Option<Area> {
        let scale = self.panel_scale().min(1.0);
        let (w, h) = (MIN_WIDTH_PX * scale, PANEL_HEIGHT_PX * scale);
        let mut taken: Vec<Area> = self.placements.iter().map(NodePlacement::area).collect();
        taken.extend(reserved.iter().chain(self.panels.iter().map(|(_, area)| area)));
        taken.extend(self.regions.iter().map(|region| region.area));
        taken.extend(self.sides.iter().filter_map(|side| side.label));
        taken.extend(self.matrix.map(|matrix| matrix.grown(40.0)));

        let is_free = |area: &Area| {
            let margin = area.grown(2.0 * GAP_PX);
            taken.iter().all(|other| other.gap(&margin) > 0.0)
                && self.walls.iter().all(|wall| margin.length_within(&wall.line) == 0.0)
        };
        let corners = iproduct!([GAP_PX, self.height - h - GAP_PX], [self.width - w - 2.0 * GAP_PX, 2.0 * GAP_PX]);
        corners.map(|(y, x)| Area { x, y, w, h }).find(is_free)
    }
}
