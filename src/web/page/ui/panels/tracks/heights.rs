//! Divides the dock's remaining height between faults and branches, so that adding either rarely moves the layout.

/// The height for both, next to one leader track: in a normal window and in a short one.
const SHARED_HEIGHT_PX: f64 = 74.0;
const SHORT_SHARED_HEIGHT_PX: f64 = 48.0;
const LEADER_TRACK_PX: f64 = 26.0;
const INTERVAL_TRACK_PX: f64 = 23.0;
/// The height of a fault row. With more rows it shrinks, down to the minimum for a readable label.
pub const FAULT_ROW_PX: f64 = 20.0;
pub const MIN_FAULT_ROW_PX: f64 = 14.0;
/// Beyond this many rows the track stops growing, and its bars have no labels.
const MAX_LABELED_ROWS: usize = 9;
/// The total margin above and below the fault rows.
pub const MIN_MARGIN_PX: f64 = 6.0;
const MAX_MARGIN_PX: f64 = 10.0;
const LANE_PX: f64 = 19.0;
const MIN_LANE_PX: f64 = 13.0;
/// Enough for the current branch and the root.
const MIN_LANES: usize = 2;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TrackHeights {
    /// This and the next are heights in pixels.
    pub faults: f64,
    pub branches: f64,
    /// The number of branches that get a lane.
    pub lanes: usize,
}

impl TrackHeights {
    /// Returns the height that is left by the leader track and the interval tracks.
    pub fn available(shows_leader: bool, interval_rows: usize, is_short_window: bool) -> f64 {
        let above = f64::from(u8::from(shows_leader)) * LEADER_TRACK_PX + interval_rows as f64 * INTERVAL_TRACK_PX;
        (if is_short_window { SHORT_SHARED_HEIGHT_PX } else { SHARED_HEIGHT_PX }) + LEADER_TRACK_PX - above
    }

    pub fn new(available: f64, rows: usize, branches: usize) -> TrackHeights {
        let rows = rows.clamp(1, MAX_LABELED_ROWS) as f64;
        let (min_faults, max_faults) = (rows * MIN_FAULT_ROW_PX + MIN_MARGIN_PX, rows * FAULT_ROW_PX + MAX_MARGIN_PX);
        let lanes = match branches {
            0 | 1 => 0,
            _ => branches.min(((available - min_faults) / MIN_LANE_PX).max(MIN_LANES as f64) as usize),
        };
        let (min_branches, max_branches) = (lanes as f64 * MIN_LANE_PX, lanes as f64 * LANE_PX);
        let faults = (available - max_branches).clamp(min_faults, max_faults);
        let branches = (available - faults).clamp(min_branches, max_branches);
        TrackHeights { faults, branches, lanes }
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn faults_and_branches_fit_their_shared_height() {
        for (rows, branches) in [(1, 0), (1, 2), (1, 3), (1, 5), (1, 30), (2, 3), (3, 2), (3, 9), (4, 0)] {
            let TrackHeights { faults, branches, .. } = TrackHeights::new(SHARED_HEIGHT_PX, rows, branches);
            assert!(faults + branches <= SHARED_HEIGHT_PX, "{rows} rows");
        }
        for branches in [0, 2, 9] {
            let TrackHeights { faults, branches, .. } = TrackHeights::new(SHORT_SHARED_HEIGHT_PX, 1, branches);
            assert!(faults + branches <= SHORT_SHARED_HEIGHT_PX);
        }
    }

    #[wasm_bindgen_test]
    fn up_to_nine_fault_rows_stay_readable() {
        for branches in [0, 2, 9] {
            let row_height = |rows: usize| {
                (TrackHeights::new(SHARED_HEIGHT_PX, rows, branches).faults - MIN_MARGIN_PX) / rows as f64
            };
            assert!((1..=9).all(|rows| row_height(rows) >= MIN_FAULT_ROW_PX), "{branches} branches");
        }
        assert_eq!(TrackHeights::new(SHARED_HEIGHT_PX, 10, 0), TrackHeights::new(SHARED_HEIGHT_PX, 30, 0));
    }

    #[wasm_bindgen_test]
    fn branches_get_as_many_lanes_as_fit() {
        let lanes = |rows, branches| TrackHeights::new(SHARED_HEIGHT_PX, rows, branches).lanes;
        assert_eq!((lanes(1, 1), lanes(1, 3), lanes(1, 5), lanes(1, 9)), (0, 3, 4, 4));
        assert_eq!((lanes(2, 9), lanes(9, 9)), (3, 2));
    }
}
