//! The layout of a history: a row per client, a lane per concurrent operation of that client, and time running to the
//! right. It is independent of zoom and scrolling.

use worker_api::history::HistoryView;

use super::time_warp::{Interval, TimeWarp};
use crate::model::axis::TimeScale;
use crate::model::verdict::operation_label;

#[derive(Debug, PartialEq)]
pub struct HistoryLayout {
    pub warp: TimeWarp,
    pub bars: Vec<OperationBar>,
    /// The first lane of each row, followed by the total number of lanes.
    pub rows: Vec<u32>,
    /// The operations of each lane, in order of invocation. They do not overlap.
    pub lanes: Vec<Vec<u32>>,
}

/// An operation's bar. Offsets are along the warped time axis.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct OperationBar {
    pub lane: u32,
    pub from: f64,
    /// The offset at which it completed or timed out; `None` while it is pending.
    pub to: Option<f64>,
    /// The start of the next operation in the lane, or else the end of the axis.
    pub limit: f64,
}

impl OperationBar {
    pub fn end(&self) -> f64 {
        self.to.unwrap_or(self.limit)
    }
}

/// These four determine the width that a bar needs for its label.
const CHAR_WIDTH_PX: f64 = 6.6;
const LABEL_PADDING_PX: f64 = 16.0;
const MIN_BAR_WIDTH_PX: f64 = 22.0;
const MAX_BAR_WIDTH_PX: f64 = 170.0;
/// The space after the last event.
const END_MARGIN_PX: f64 = 40.0;

impl HistoryLayout {
    pub fn new(history: &HistoryView, scale: TimeScale) -> HistoryLayout {
        let spans: Vec<Interval> = history
            .operations
            .iter()
            .map(|operation| {
                let chars = operation_label(operation).chars().count() as f64;
                let min_width = (chars * CHAR_WIDTH_PX + LABEL_PADDING_PX).clamp(MIN_BAR_WIDTH_PX, MAX_BAR_WIDTH_PX);
                Interval {
                    invoked: operation.invoked_at.time.0,
                    completed: operation.completed_at.map(|at| at.time.0),
                    min_width,
                }
            })
            .collect();
        let warp = TimeWarp::new(scale, &spans);
        let mut operations_by_row: Vec<Vec<u32>> = vec![Vec::new(); history.rows.len()];
        for (operation, index) in history.operations.iter().zip(0..) {
            if let Some(row) = operations_by_row.get_mut(operation.row as usize) {
                row.push(index);
            }
        }
        let length = warp.length() + END_MARGIN_PX;
        let mut layout =
            HistoryLayout { bars: vec![OperationBar::default(); spans.len()], warp, rows: vec![0], lanes: Vec::new() };
        for row in operations_by_row {
            let first = layout.lanes.len();
            // `None` means that the lane's last operation never completes.
            let mut busy_until: Vec<Option<u64>> = Vec::new();
            for operation in row {
                let span = &spans[operation as usize];
                let free = busy_until.iter().position(|until| until.is_some_and(|until| until <= span.invoked));
                let lane = free.unwrap_or(busy_until.len());
                if lane == busy_until.len() {
                    busy_until.push(None);
                    layout.lanes.push(Vec::new());
                }
                busy_until[lane] = span.completed;
                let from = layout.warp.offset_of(span.invoked);
                let to = span.completed.map(|ended| layout.warp.offset_of(ended));
                if let Some(&before) = layout.lanes[first + lane].last() {
                    layout.bars[before as usize].limit = from;
                }
                layout.lanes[first + lane].push(operation);
                layout.bars[operation as usize] = OperationBar { lane: (first + lane) as u32, from, to, limit: length };
            }
            if busy_until.is_empty() {
                layout.lanes.push(Vec::new());
            }
            layout.rows.push(layout.lanes.len() as u32);
        }
        layout
    }

    /// Returns the length of the axis.
    pub fn length(&self) -> f64 {
        self.warp.length() + END_MARGIN_PX
    }

    /// Returns the operations of `lane` that may overlap the offsets `from..=to`.
    pub fn operations_in(&self, lane: usize, from: f64, to: f64) -> &[u32] {
        let Some(all) = self.lanes.get(lane) else { return &[] };
        let bar = |operation: &u32| &self.bars[*operation as usize];
        let start = all.partition_point(|operation| bar(operation).limit < from);
        let end = all.partition_point(|operation| bar(operation).from <= to);
        &all[start..end.max(start)]
    }

    /// Returns the operation of `lane` nearest to `offset`, within `radius`. An open operation extends to its `limit`.
    pub fn hit_test(&self, lane: usize, offset: f64, radius: f64, is_open: impl Fn(u32) -> bool) -> Option<u32> {
        let distance = |operation: u32| {
            let bar = &self.bars[operation as usize];
            let end = if is_open(operation) { bar.limit } else { bar.end() };
            (bar.from - offset).max(offset - end).max(0.0)
        };
        let near = self.operations_in(lane, offset - radius, offset + radius).iter().copied();
        near.min_by(|a, b| distance(*a).total_cmp(&distance(*b))).filter(|operation| distance(*operation) <= radius)
    }

    pub fn row_of(&self, lane: u32) -> usize {
        self.rows.partition_point(|&first| first <= lane).saturating_sub(1)
    }

    /// Returns the operation in the row below or above that starts closest to `operation`.
    pub fn nearest_in_adjacent_row(&self, operation: u32, down: bool) -> Option<u32> {
        let current = self.bars.get(operation as usize)?;
        let row = self.row_of(current.lane);
        let row = if down { row + 1 } else { row.checked_sub(1)? };
        let lanes = *self.rows.get(row)? as usize..*self.rows.get(row + 1)? as usize;
        let distance = |other: &u32| (self.bars[*other as usize].from - current.from).abs();
        let nearest = lanes.flat_map(|lane| {
            let all = &self.lanes[lane];
            let next = all.partition_point(|other| self.bars[*other as usize].from < current.from);
            all[next.saturating_sub(1)..(next + 1).min(all.len())].iter().copied()
        });
        nearest.min_by(|a, b| distance(a).total_cmp(&distance(b)))
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::frame::Outcome;
    use worker_api::history::HistoryRow;

    use super::*;
    use crate::ui::panels::drawer::history::order::tests::{operation_view, sample_history};

    #[wasm_bindgen_test]
    fn concurrent_operations_of_one_client_get_separate_lanes() {
        let operations = vec![
            operation_view(0, 0, Some(10), Outcome::Ok),
            operation_view(0, 5, Some(30), Outcome::Ok),
            operation_view(0, 10, Some(20), Outcome::Ok),
            operation_view(1, 12, Some(14), Outcome::Ok),
        ];
        let rows = vec![HistoryRow::default(), HistoryRow::default(), HistoryRow::default()];
        let layout = HistoryLayout::new(&HistoryView { rows, operations, ..HistoryView::default() }, TimeScale::Paced);
        assert_eq!(layout.lanes, [vec![0, 2], vec![1], vec![3], vec![]]);
        assert_eq!(layout.rows, [0, 2, 3, 4]);
        assert_eq!((layout.row_of(1), layout.row_of(2), layout.row_of(3)), (0, 1, 2));
        assert_eq!(
            (
                layout.nearest_in_adjacent_row(3, false),
                layout.nearest_in_adjacent_row(0, true),
                layout.nearest_in_adjacent_row(3, true)
            ),
            (Some(2), Some(3), None)
        );
    }

    #[wasm_bindgen_test]
    fn a_pending_operation_extends_to_the_end() {
        let history = sample_history();
        let layout = HistoryLayout::new(&history, TimeScale::Paced);
        assert_eq!(layout.bars[4].to, None);
        assert_eq!(layout.bars[4].end(), layout.length());
        assert!(
            layout.bars[0].to.is_some_and(|to| to < layout.bars[0].limit),
            "the next operation in its lane starts later"
        );
    }

    #[wasm_bindgen_test]
    fn range_queries_and_hit_tests_find_only_nearby_operations() {
        let operations = (0..10_000).map(|n| operation_view(0, n * 10, Some(n * 10 + 6), Outcome::Ok)).collect();
        let layout = HistoryLayout::new(
            &HistoryView { rows: vec![HistoryRow::default()], operations, ..HistoryView::default() },
            TimeScale::Paced,
        );
        let bar = layout.bars[5_000];
        let visible = layout.operations_in(0, bar.from, bar.from + 500.0);
        assert!(visible.contains(&5_000) && visible.len() < 12, "{}", visible.len());
        let middle = (bar.from + bar.end()) / 2.0;
        assert_eq!(layout.hit_test(0, middle, 3.0, |_| false), Some(5_000));
        assert_eq!(layout.hit_test(0, bar.end() + 2.0, 3.0, |_| false), Some(5_000));
        assert_eq!(layout.hit_test(0, (bar.end() + bar.limit) / 2.0, 3.0, |_| false), None, "between two operations");
        assert_eq!(
            layout.hit_test(0, (bar.end() + bar.limit) / 2.0, 3.0, |_| true),
            Some(5_000),
            "an open operation extends to the next"
        );
        assert_eq!(layout.hit_test(1, middle, 3.0, |_| false), None);
    }
}
