//! Statistics of the main thread's time per animation frame, over a sliding window.

use itertools::Itertools;

const WINDOW_FRAMES: usize = 240;

#[derive(Debug, Default)]
pub struct FrameTimes {
    recent: Vec<f64>,
    next: usize,
    last_published_ms: f64,
}

/// Frame times in milliseconds.
#[derive(Debug, PartialEq)]
pub struct FrameStats {
    pub median: f64,
    pub p95: f64,
    pub worst: f64,
}

impl FrameTimes {
    pub fn add(&mut self, milliseconds: f64) {
        if self.recent.len() < WINDOW_FRAMES {
            self.recent.push(milliseconds);
        } else {
            self.recent[self.next] = milliseconds;
        }
        self.next = (self.next + 1) % WINDOW_FRAMES;
    }

    pub fn stats(&self) -> Option<FrameStats> {
        let mut times = self.recent.iter().copied().collect_vec();
        times.sort_by(f64::total_cmp);
        let percentile = |percent: usize| times.get(times.len() * percent / 100).copied();
        Some(FrameStats { median: percentile(50)?, p95: percentile(95)?, worst: *times.last()? })
    }

    /// Writes the statistics to `data-frame-*` attributes of the body, at most once a second. Tests read them.
    pub fn publish(&mut self, now: f64) {
        if now - self.last_published_ms < 1000.0 {
            return;
        }
        self.last_published_ms = now;
        if let (Some(body), Some(stats)) = (gloo::utils::document().body(), self.stats()) {
            let _ = body.set_attribute("data-frame-median-ms", &format!("{:.2}", stats.median));
            let _ = body.set_attribute("data-frame-p95-ms", &format!("{:.2}", stats.p95));
            let _ = body.set_attribute("data-frame-worst-ms", &format!("{:.2}", stats.worst));
        }
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn old_frames_leave_the_window() {
        let mut times = FrameTimes::default();
        assert_eq!(times.stats(), None);
        times.add(90.0);
        for _ in 0..WINDOW_FRAMES {
            times.add(2.0);
        }
        assert_eq!(times.stats(), Some(FrameStats { median: 2.0, p95: 2.0, worst: 2.0 }));
    }
}
