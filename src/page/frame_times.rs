//! How long the main thread works for each animation frame: the page's own performance figure.

use itertools::Itertools;

const KEPT: usize = 240;

#[derive(Debug, Default)]
pub struct FrameTimes {
    recent: Vec<f64>,
    next: usize,
    /// When they were told last.
    told: f64,
}

#[derive(Debug, PartialEq)]
pub struct Figures {
    pub median: f64,
    /// Nineteen of twenty frames took no longer.
    pub p95: f64,
    pub worst: f64,
}

impl FrameTimes {
    pub fn add(&mut self, milliseconds: f64) {
        if self.recent.len() < KEPT {
            self.recent.push(milliseconds);
        } else {
            self.recent[self.next] = milliseconds;
        }
        self.next = (self.next + 1) % KEPT;
    }

    pub fn figures(&self) -> Option<Figures> {
        let times = self.recent.iter().copied().sorted_by(f64::total_cmp).collect_vec();
        let at = |share: usize| times.get(times.len() * share / 100).copied();
        Some(Figures { median: at(50)?, p95: at(95)?, worst: *times.last()? })
    }

    /// The figures as attributes of the body, once a second, for tests and the curious.
    pub fn tell(&mut self, now: f64) {
        if now - self.told < 1000.0 {
            return;
        }
        self.told = now;
        if let (Some(body), Some(figures)) = (gloo::utils::document().body(), self.figures()) {
            let _ = body.set_attribute("data-frame-median-ms", &format!("{:.2}", figures.median));
            let _ = body.set_attribute("data-frame-p95-ms", &format!("{:.2}", figures.p95));
            let _ = body.set_attribute("data-frame-worst-ms", &format!("{:.2}", figures.worst));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn old_frames_are_forgotten() {
        let mut times = FrameTimes::default();
        assert_eq!(times.figures(), None);
        times.add(90.0);
        for _ in 0..KEPT {
            times.add(2.0);
        }
        assert_eq!(times.figures(), Some(Figures { median: 2.0, p95: 2.0, worst: 2.0 }));
    }
}
