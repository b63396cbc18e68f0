//! The visible part of a history: converts its layout to canvas coordinates for a zoom and scroll position.

use std::ops::Deref;

use worker_api::FaultBar;
use worker_api::frame::{Outcome, Position};
use worker_api::history::{HistoryView, OperationView};

use super::layout::HistoryLayout;
use super::order::OrderIndex;
use crate::model::verdict::HistoryVerdict;

pub const RULER_HEIGHT_PX: f64 = 26.0;
pub const FAULT_ROW_HEIGHT_PX: f64 = 17.0;
pub const LANE_HEIGHT_PX: f64 = 30.0;
pub const BAR_HEIGHT_PX: f64 = 22.0;
const ROW_GAP_PX: f64 = 14.0;
const MAX_FAULT_ROWS: usize = 4;
pub const HIT_RADIUS_PX: f64 = 8.0;
const MIN_ZOOM: f64 = 0.002;
const MAX_ZOOM: f64 = 60.0;
/// A short history is zoomed to fill the canvas, but by no more than this.
const MAX_INITIAL_ZOOM: f64 = 3.0;
/// The playhead is kept at this fraction of the width.
const PLAYHEAD_FRACTION: f64 = 0.75;
/// An operation that is scrolled to ends up at this fraction of the width.
const SCROLL_TARGET_FRACTION: f64 = 0.6;

/// Zoom and scroll position. Offsets are in canvas pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Viewport {
    /// `None` until the user zooms; until then the history is fitted to the canvas.
    pub zoom: Option<f64>,
    /// `None` follows the playhead.
    pub left: Option<f64>,
    pub top: f64,
}

impl Viewport {
    pub const INITIAL: Viewport = Viewport { zoom: None, left: None, top: 0.0 };
}

pub struct SceneInput<'a> {
    pub history: &'a HistoryView,
    pub layout: &'a HistoryLayout,
    pub orders: &'a OrderIndex,
    pub viewport: Viewport,
    /// The playhead, or `None` for an imported history.
    pub now: Option<Position>,
    pub faults: &'a [FaultBar],
    /// The operation whose order is shown.
    pub active: Option<u32>,
    /// The operation under the pointer or the keyboard cursor.
    pub hovered: Option<u32>,
    /// Whether to hide everything after the playhead.
    pub hides_future: bool,
    pub width: f64,
    pub height: f64,
}

/// A [`SceneInput`] and the geometry derived from it.
pub struct Scene<'a> {
    input: SceneInput<'a>,
    /// The width of the column of row names.
    pub gutter: f64,
    /// The height of the ruler and the fault rows.
    pub header_height: f64,
    pub zoom: f64,
    /// The scroll offsets, clamped to the content.
    pub left: f64,
    pub top: f64,
    /// The visible faults, each with its row.
    pub faults: Vec<(&'a FaultBar, usize)>,
    /// The operation that no order explains, unless it is hidden in the future.
    pub unexplained: Option<u32>,
}

impl<'a> Deref for Scene<'a> {
    type Target = SceneInput<'a>;

    fn deref(&self) -> &SceneInput<'a> {
        &self.input
    }
}

impl<'a> Scene<'a> {
    pub fn new(input: SceneInput<'a>) -> Scene<'a> {
        let longest = input.history.rows.iter().map(|row| row.name.chars().count()).max().unwrap_or(0);
        let gutter = (longest as f64 * 7.6 + 22.0).clamp(40.0, 116.0);
        let plot_width = (input.width - gutter).max(1.0);
        let zoom =
            input.viewport.zoom.unwrap_or_else(|| (plot_width / input.layout.length()).clamp(1.0, MAX_INITIAL_ZOOM));
        let shown =
            input.faults.iter().filter(|bar| !input.hides_future || input.now.is_none_or(|now| bar.from <= now.time));
        let faults = assign_fault_rows(shown);
        let header_height =
            RULER_HEIGHT_PX + faults.iter().map(|(_, row)| row + 1).max().unwrap_or(0) as f64 * FAULT_ROW_HEIGHT_PX;
        let max_left = (input.layout.length() * zoom - plot_width).max(0.0);
        let follow_playhead = || {
            input.now.map_or(0.0, |now| input.layout.warp.offset_of(now.time.0) * zoom - plot_width * PLAYHEAD_FRACTION)
        };
        let left = input.viewport.left.unwrap_or_else(follow_playhead).clamp(0.0, max_left);
        let violation =
            input.history.check.as_ref().and_then(|report| report.failure).map(|violation| violation.operation);
        let unexplained = match HistoryVerdict::of(input.history, input.now) {
            HistoryVerdict::Violated(operation) => Some(operation),
            HistoryVerdict::HoldsUntil(_) if !input.hides_future => violation,
            _ => None,
        };
        let mut scene = Scene { input, gutter, header_height, zoom, left, top: 0.0, faults, unexplained };
        scene.top = scene.viewport.top.clamp(0.0, (scene.content_height() - scene.height).max(0.0));
        scene
    }

    pub fn plot_width(&self) -> f64 {
        (self.width - self.gutter).max(1.0)
    }

    /// Returns the height of the header and all rows.
    pub fn content_height(&self) -> f64 {
        self.header_height
            + self.layout.lanes.len() as f64 * LANE_HEIGHT_PX
            + self.history.rows.len() as f64 * ROW_GAP_PX
            + ROW_GAP_PX
    }

    pub fn x(&self, offset: f64) -> f64 {
        self.gutter + offset * self.zoom - self.left
    }

    pub fn offset_at(&self, x: f64) -> f64 {
        (x - self.gutter + self.left) / self.zoom
    }

    /// Returns the offsets at the left and right edges.
    pub fn visible_range(&self) -> (f64, f64) {
        (self.offset_at(self.gutter), self.offset_at(self.width))
    }

    /// Returns the y of a lane's center.
    pub fn y(&self, lane: u32) -> f64 {
        let row = self.layout.row_of(lane);
        self.header_height
            + ROW_GAP_PX
            + f64::from(lane) * LANE_HEIGHT_PX
            + row as f64 * ROW_GAP_PX
            + LANE_HEIGHT_PX / 2.0
            - self.top
    }

    /// Returns a viewport that shows `operation`.
    pub fn scrolled_to(&self, operation: u32) -> Viewport {
        let Some(bar) = self.layout.bars.get(operation as usize) else { return self.viewport };
        let middle = (bar.from + bar.to.unwrap_or(bar.from)) / 2.0;
        let left = (middle * self.zoom - self.plot_width() * SCROLL_TARGET_FRACTION).max(0.0);
        let y = self.y(bar.lane);
        // The operation's details appear below the canvas and reduce its height.
        let (min_y, max_y) = (
            self.header_height + LANE_HEIGHT_PX / 2.0,
            (self.height - LANE_HEIGHT_PX * 2.5).max(self.header_height + LANE_HEIGHT_PX / 2.0),
        );
        let top = self.top + if y < min_y { y - min_y } else { (y - max_y).max(0.0) };
        Viewport { zoom: self.viewport.zoom, left: Some(left), top }
    }

    /// Returns the current viewport, no longer following the playhead.
    pub fn frozen(&self) -> Viewport {
        Viewport { zoom: Some(self.zoom), left: Some(self.left), top: self.top }
    }

    /// Returns a viewport zoomed by `factor`, with the content at `x` fixed.
    pub fn zoomed_at(&self, factor: f64, x: f64) -> Viewport {
        let zoom = (self.zoom * factor).clamp(MIN_ZOOM, MAX_ZOOM);
        let left = self.offset_at(x) * zoom - (x - self.gutter);
        Viewport { zoom: Some(zoom), left: Some(left.max(0.0)), top: self.top }
    }

    /// Returns a viewport zoomed by `factor` around the center.
    pub fn zoomed_by(&self, factor: f64) -> Viewport {
        self.zoomed_at(factor, self.gutter + self.plot_width() / 2.0)
    }

    /// Returns the visible operation at a point of the canvas.
    pub fn hit_test(&self, x: f64, y: f64) -> Option<u32> {
        if x < self.gutter || y < self.header_height {
            return None;
        }
        let lane =
            (0..self.layout.lanes.len()).find(|lane| (self.y(*lane as u32) - y).abs() <= LANE_HEIGHT_PX / 2.0)?;
        let is_open = |operation: u32| is_open(&self.history.operations[operation as usize]);
        self.layout
            .hit_test(lane, self.offset_at(x), HIT_RADIUS_PX / self.zoom, is_open)
            .filter(|operation| !self.is_hidden(*operation))
    }

    pub fn is_hidden(&self, operation: u32) -> bool {
        self.hides_future && self.is_future(&self.history.operations[operation as usize])
    }

    pub fn is_future(&self, operation: &OperationView) -> bool {
        self.now.is_some_and(|now| operation.invoked_at > now)
    }

    /// Returns whether the operation is pending at the playhead and completes after it.
    pub fn completes_later(&self, operation: &OperationView) -> bool {
        self.now
            .is_some_and(|now| operation.invoked_at <= now && operation.completed_at.is_some_and(|ended| ended > now))
    }
}

/// Returns whether the operation may still take effect.
pub fn is_open(operation: &OperationView) -> bool {
    matches!(operation.outcome, Outcome::Pending | Outcome::Indeterminate)
}

/// Assigns each fault the first free row. If all `MAX_FAULT_ROWS` are busy, faults overlap in the last.
fn assign_fault_rows<'a>(faults: impl Iterator<Item = &'a FaultBar>) -> Vec<(&'a FaultBar, usize)> {
    let mut busy_until: Vec<u64> = Vec::new();
    let row = |bar: &'a FaultBar| {
        let free = busy_until
            .iter()
            .position(|busy_until| *busy_until <= bar.from.0)
            .unwrap_or(busy_until.len())
            .min(MAX_FAULT_ROWS - 1);
        if free == busy_until.len() {
            busy_until.push(0);
        }
        busy_until[free] = busy_until[free].max(bar.to.map_or(u64::MAX, |to| to.0));
        (bar, free)
    };
    faults.map(row).collect()
}

#[cfg(test)]
mod tests {
    use describe::Time;
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::history::HistoryRow;

    use super::*;
    use crate::model::axis::TimeScale;
    use crate::ui::panels::drawer::history::order::tests::{operation_view, sample_history};

    fn bar(from: u64, to: Option<u64>) -> FaultBar {
        FaultBar {
            description: "".into(),
            label: "cut".to_owned(),
            line: "cut".to_owned(),
            entry: 0,
            from: Time(from),
            to: to.map(Time),
            ended_by: None,
            heal_command: String::new(),
        }
    }

    fn with_scene<T>(
        history: &HistoryView,
        viewport: Viewport,
        hides_future: bool,
        now: u64,
        check: impl FnOnce(&Scene<'_>) -> T,
    ) -> T {
        let (layout, orders) = (HistoryLayout::new(history, TimeScale::Paced), OrderIndex::new(history));
        let faults = [bar(3, Some(9)), bar(30, None)];
        let now = Some(Position::at(Time(now)));
        let (active, hovered, width, height) = (None, None, 500.0, 200.0);
        check(&Scene::new(SceneInput {
            history,
            layout: &layout,
            orders: &orders,
            viewport,
            now,
            faults: &faults,
            active,
            hovered,
            hides_future,
            width,
            height,
        }))
    }

    #[wasm_bindgen_test]
    fn hit_test_finds_an_operation_where_it_is_drawn() {
        with_scene(&sample_history(), Viewport { zoom: Some(1.7), left: Some(40.0), top: 0.0 }, false, 70, |scene| {
            for (operation, bar) in (0..).zip(&scene.layout.bars) {
                let (x, y) = (scene.x((bar.from + bar.end()) / 2.0), scene.y(bar.lane));
                if x > scene.gutter {
                    assert_eq!(scene.hit_test(x, y), Some(operation));
                    assert_ne!(scene.hit_test(x, y + LANE_HEIGHT_PX), Some(operation));
                }
            }
            assert_eq!(scene.hit_test(10.0, 100.0), None, "the column of row names has no operation");
        });
    }

    #[wasm_bindgen_test]
    fn the_future_can_be_hidden() {
        with_scene(&sample_history(), Viewport::INITIAL, true, 15, |scene| {
            assert_eq!(scene.unexplained, None);
            assert_eq!(scene.faults.len(), 1);
            let hidden: Vec<u32> = (0..6).filter(|operation| scene.is_hidden(*operation)).collect();
            assert_eq!(hidden, [3, 4, 5]);
        });
        with_scene(&sample_history(), Viewport::INITIAL, false, 15, |scene| assert_eq!(scene.unexplained, Some(3)));
    }

    #[wasm_bindgen_test]
    fn zooming_keeps_the_point_under_the_pointer_fixed() {
        with_scene(&sample_history(), Viewport { zoom: Some(2.0), left: Some(100.0), top: 0.0 }, false, 0, |scene| {
            let before = scene.offset_at(300.0);
            let viewport = scene.zoomed_at(1.5, 300.0);
            with_scene(&sample_history(), viewport, false, 0, |scene| {
                assert!((scene.offset_at(300.0) - before).abs() < 1e-6)
            });
        });
    }

    #[wasm_bindgen_test]
    fn scrolling_to_an_operation_makes_it_visible() {
        let operations =
            (0..400).map(|n| operation_view(n % 20, u64::from(n) * 10, Some(u64::from(n) * 10 + 6), Outcome::Ok));
        let rows = vec![HistoryRow::default(); 20];
        let many = HistoryView { rows, operations: operations.collect(), ..HistoryView::default() };
        with_scene(&many, Viewport::INITIAL, false, 0, |scene| {
            let viewport = scene.scrolled_to(319);
            with_scene(&many, viewport, false, 0, |scene| {
                let bar = scene.layout.bars[319];
                let (x, y) = (scene.x(bar.from), scene.y(bar.lane));
                assert!(x > scene.gutter && x < scene.width && y > scene.header_height && y < scene.height, "{x} {y}");
            });
        });
    }

    #[wasm_bindgen_test]
    fn overlapping_faults_get_separate_rows() {
        let bars = [bar(0, Some(10)), bar(5, Some(20)), bar(12, None), bar(13, None), bar(14, None), bar(15, None)];
        let rows: Vec<usize> = assign_fault_rows(bars.iter()).into_iter().map(|(_, row)| row).collect();
        assert_eq!(rows, [0, 1, 0, 2, 3, 3]);
    }
}
