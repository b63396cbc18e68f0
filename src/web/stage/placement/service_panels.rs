//! Places the registry's box, the autoscaler and the key ring: in a column beside the calls, or in bands above them.

use super::geometry::{Area, Point, point};
use super::layout::Layout;
use super::panels::{GAP_PX, SLIM_HEIGHT_PX};
use super::roster::Panel;

/// The height of a panel's first line, which is all that a band has.
pub const TITLE_PX: f64 = 40.0;
const BUTTON_WIDTH_PX: f64 = 84.0;
const MIN_WIDTH_FOR_COLUMN_PX: f64 = 940.0;
/// The ring is worth a column on a narrower stage too.
const MIN_WIDTH_FOR_RING_PX: f64 = 640.0;
const MAX_BAND_WIDTH_PX: f64 = 560.0;

impl Layout {
    /// Returns the places, and the upper left corner that they leave for the nodes.
    pub(super) fn service_panel_places(&self, panels: &[Panel]) -> (Vec<(Panel, Area)>, Point) {
        let min_width = if panels.contains(&Panel::KeyRing) { MIN_WIDTH_FOR_RING_PX } else { MIN_WIDTH_FOR_COLUMN_PX };
        if self.width >= min_width && !panels.is_empty() { self.panel_column(panels) } else { self.panel_bands(panels) }
    }

    fn panel_column(&self, panels: &[Panel]) -> (Vec<(Panel, Area)>, Point) {
        let w = (self.width * 0.23).clamp(240.0, 340.0);
        let height = |panel: &Panel| if *panel == Panel::KeyRing { w + TITLE_PX } else { 108.0 };
        let wanted: f64 = panels.iter().map(|panel| height(panel) + GAP_PX).sum();
        let space = self.height - SLIM_HEIGHT_PX - GAP_PX;
        let shrink = (space / wanted).min(1.0);

        let first = Area { x: 2.0 * GAP_PX, y: GAP_PX + (space - wanted * shrink) / 2.0, w, h: 0.0 };
        (stack(panels, first, GAP_PX * shrink, |panel| height(panel) * shrink), point(first.x + w, 0.0))
    }

    fn panel_bands(&self, panels: &[Panel]) -> (Vec<(Panel, Area)>, Point) {
        let w = (self.width - 2.0 * GAP_PX).min(MAX_BAND_WIDTH_PX);
        let first = Area { x: (self.width - w) / 2.0, y: 2.0, w, h: 0.0 };
        let places = stack(panels, first, GAP_PX / 2.0, |panel| if *panel == Panel::KeyRing { 92.0 } else { TITLE_PX });
        let bottom = places.last().map_or(0.0, |(_, area)| area.y + area.h);
        (places, point(0.0, bottom))
    }

    /// Returns the place of the button that shows or hides the registry's servers, unless they must be shown.
    pub fn registry_button(&self) -> Option<Area> {
        let (_, area) = self.panels.iter().find(|(panel, _)| *panel == Panel::Registry && self.can_close_registry)?;
        Some(Area { x: area.x + area.w - BUTTON_WIDTH_PX, y: area.y, w: BUTTON_WIDTH_PX, h: TITLE_PX })
    }
}

fn stack(panels: &[Panel], mut next: Area, gap: f64, height: impl Fn(&Panel) -> f64) -> Vec<(Panel, Area)> {
    let place = |panel: &Panel| {
        let area = Area { h: height(panel), ..next };
        next.y += area.h + gap;
        (*panel, area)
    };
    panels.iter().map(place).collect()
}
