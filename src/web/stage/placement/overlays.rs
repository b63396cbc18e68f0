//! The areas of the DOM elements over the canvas: the clock, legend, toolbar and banner.

use super::geometry::Area;
use super::layout::{Layout, Screen};

const LEGEND_WIDTH_PX: f64 = 366.0;
const TOOLBAR_WIDTH_PX: f64 = 356.0;
const ICON_TOOLBAR_WIDTH_PX: f64 = 236.0;
/// Command, Heal all and Undo, each with a small label below its icon.
pub(super) const PHONE_TOOLBAR_WIDTH_PX: f64 = 170.0;
/// The Undo button is above the toolbar's right end. Without labels it is an icon in the toolbar's row.
const UNDO_WIDTH_PX: f64 = 104.0;

impl Layout {
    /// Returns the area for hints, narration and notices, next to the clock. A phone shows them in the caption instead.
    pub fn banner_area(&self) -> Option<Area> {
        let x = self.clock_area().w + 10.0;
        let h = if self.is_compact { 84.0 } else { 66.0 };
        (self.screen != Screen::Phone).then_some(Area { x, y: 0.0, w: self.width - x, h })
    }

    pub fn overlays_and_banner(&self) -> impl Iterator<Item = Area> + use<> {
        self.overlays().into_iter().chain(self.banner_area())
    }

    fn clock_area(&self) -> Area {
        let (w, h) = match self.screen {
            Screen::Projector => (150.0, 60.0),
            Screen::Phone => (118.0, 54.0),
            Screen::Desktop | Screen::LargeDesktop => (222.0, 100.0),
        };
        Area { x: 0.0, y: 0.0, w, h }
    }

    /// Returns the areas in the corners, in this order where present: clock, legend, toolbar, Undo.
    pub fn overlays(&self) -> Vec<Area> {
        let Layout { width, height, .. } = *self;
        let tools = |w: f64| Area { x: width - w, y: height - 58.0, w, h: 58.0 };
        let undo = |w: f64| Area { x: width - w, y: height - 104.0, w, h: 46.0 };
        match self.screen {
            Screen::Projector => vec![self.clock_area()],
            // On wider screens the board's button is within the banner's area.
            Screen::Phone if self.has_board => {
                vec![
                    self.clock_area(),
                    tools(PHONE_TOOLBAR_WIDTH_PX),
                    Area { x: width - 132.0, y: 0.0, w: 132.0, h: 48.0 },
                ]
            }
            Screen::Phone => vec![self.clock_area(), tools(PHONE_TOOLBAR_WIDTH_PX)],
            Screen::Desktop | Screen::LargeDesktop => {
                let w = LEGEND_WIDTH_PX * self.legend_lines() as f64 / 6.0;
                let legend = Area { x: 0.0, y: height - 94.0, w, h: 94.0 };
                vec![
                    self.clock_area(),
                    legend,
                    tools(if self.has_tool_labels() { TOOLBAR_WIDTH_PX } else { ICON_TOOLBAR_WIDTH_PX }),
                    undo(if self.has_tool_labels() { UNDO_WIDTH_PX } else { 0.0 }),
                ]
            }
        }
    }

    /// Whether the toolbar's buttons have text. On a narrowing stage the legend's second column goes first, then the text.
    pub fn has_tool_labels(&self) -> bool {
        // With text, Undo moves above the toolbar, for which a stage that is both narrow and short has no space.
        self.width >= LEGEND_WIDTH_PX + TOOLBAR_WIDTH_PX || !self.is_compact && self.height >= 450.0
    }

    pub fn legend_lines(&self) -> usize {
        match self.width - if self.has_tool_labels() { TOOLBAR_WIDTH_PX } else { ICON_TOOLBAR_WIDTH_PX } {
            available if available >= LEGEND_WIDTH_PX => 6,
            available if available >= LEGEND_WIDTH_PX / 2.0 => 3,
            _ => 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use describe::NodeKind;

    use super::*;

    #[test]
    fn legend_and_toolbar_do_not_overlap() {
        for width in [310.0, 439.0, 494.0, 560.0, 652.0, 1040.0] {
            let overlays = Layout::new(Screen::Desktop, &[NodeKind::Server; 5], width, 620.0).overlays();
            assert!(overlays[1].gap(&overlays[2]) >= 0.0, "{width}: {overlays:?}");
        }
    }
}
