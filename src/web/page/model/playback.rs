//! Converts elapsed real time into simulated time. It uses no browser API.

use describe::Time;
use worker_api::Pace;

/// The fixed rates in simulated microseconds per real second: ×1/10000 to ×100, three per decade.
const FIXED_RATES: [f64; 19] =
    [1e2, 2e2, 5e2, 1e3, 2e3, 5e3, 1e4, 2e4, 5e4, 1e5, 2e5, 5e5, 1e6, 2e6, 5e6, 1e7, 2e7, 5e7, 1e8];
pub const MAX_RATE_INDEX: u8 = FIXED_RATES.len() as u8 - 1;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PlaybackMode {
    /// Follows the run's pace: slow during bursts, fast through idle periods.
    #[default]
    Auto,
    Fixed,
    /// Advances only on request, one event at a time.
    Step,
}

/// The user's speed settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlaybackSpeed {
    pub mode: PlaybackMode,
    /// An index into `FIXED_RATES`.
    pub rate_index: u8,
    /// An index into `FLIGHT_TIMES_MS`.
    pub flight_index: u8,
}

/// The choices for how long a median message takes on screen in auto mode. The worker's pace assumes the default.
const FLIGHT_TIMES_MS: [u32; 7] = [300, 500, 700, 1_000, 1_500, 2_000, 3_000];
const DEFAULT_FLIGHT_INDEX: u8 = 2;
pub const MAX_FLIGHT_INDEX: u8 = FLIGHT_TIMES_MS.len() as u8 - 1;

impl Default for PlaybackSpeed {
    fn default() -> Self {
        PlaybackSpeed { mode: PlaybackMode::Auto, rate_index: 12, flight_index: DEFAULT_FLIGHT_INDEX }
    }
}

impl PlaybackSpeed {
    /// Returns simulated microseconds per real second.
    pub fn rate(&self, pace: &Pace) -> f64 {
        match self.mode {
            PlaybackMode::Auto if pace.is_burst => pace.rate as f64 / self.slowness(),
            PlaybackMode::Auto if pace.rate > 0 => pace.rate as f64,
            PlaybackMode::Auto => 1e6,
            PlaybackMode::Fixed | PlaybackMode::Step => FIXED_RATES[usize::from(self.rate_index.min(MAX_RATE_INDEX))],
        }
    }
}

/// The speeds of the default level, each as a label and an index into `FLIGHT_TIMES_MS`.
const PRESETS: [(&str, u8); 3] = [("1×", DEFAULT_FLIGHT_INDEX), ("2×", 0), ("½×", 4)];

impl PlaybackSpeed {
    fn preset_index(self) -> usize {
        (0..PRESETS.len()).min_by_key(|index| PRESETS[*index].1.abs_diff(self.flight_index)).unwrap_or_default()
    }

    /// Returns the label of the nearest preset.
    pub fn preset_label(self) -> &'static str {
        PRESETS[self.preset_index()].0
    }

    pub fn next_preset(self) -> PlaybackSpeed {
        let (_, flight_index) = PRESETS[(self.preset_index() + 1) % PRESETS.len()];
        PlaybackSpeed { mode: PlaybackMode::Auto, flight_index, ..self }
    }

    /// Returns the factor by which messages and reading take longer than at the default speed.
    pub fn slowness(&self) -> f64 {
        f64::from(self.flight_ms()) / f64::from(FLIGHT_TIMES_MS[usize::from(DEFAULT_FLIGHT_INDEX)])
    }

    /// Returns how long a median message takes on screen in auto mode.
    pub fn flight_ms(&self) -> u32 {
        FLIGHT_TIMES_MS[usize::from(self.flight_index.min(MAX_FLIGHT_INDEX))]
    }
}

/// Turns real time into simulated time without losing fractions of a microsecond.
#[derive(Debug, Default)]
pub struct TimeAccumulator {
    elapsed_ms: f64,
    remainder: f64,
}

/// Caps the accumulated time, so that a background tab does not jump ahead when it wakes.
const MAX_FRAME_MS: f64 = 100.0;

impl TimeAccumulator {
    pub fn tick(&mut self, elapsed_ms: f64) {
        self.elapsed_ms = (self.elapsed_ms + elapsed_ms).min(MAX_FRAME_MS);
    }

    pub fn reset(&mut self) {
        *self = TimeAccumulator::default();
    }

    /// Returns true once per `interval_ms`. Reduced motion uses this instead of [`Self::target_time`].
    pub fn is_interval_over(&mut self, elapsed_ms: f64, interval_ms: f64) -> bool {
        self.remainder += elapsed_ms;
        let is_due = self.remainder >= interval_ms;
        if is_due {
            self.remainder = 0.0;
        }
        is_due
    }

    /// Consumes the accumulated time and returns the time to advance to, or `None` if that is still `shown`. In auto
    /// mode it stops at the end of the current segment, since the next one may have another rate.
    pub fn target_time(&mut self, shown: Time, speed: PlaybackSpeed, pace: &Pace) -> Option<Time> {
        let ahead = self.remainder + self.elapsed_ms * speed.rate(pace) / 1e3;
        self.elapsed_ms = 0.0;
        let whole = ahead.floor();
        self.remainder = ahead - whole;
        let mut to = Time(shown.0.saturating_add(whole as u64));
        if speed.mode == PlaybackMode::Auto && pace.until > shown && to > pace.until {
            to = pace.until;
            self.remainder = 0.0;
        }
        (to > shown).then_some(to)
    }
}

/// Why playback stopped although the user did not pause it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StopReason {
    Violation,
    ScenarioEnd,
    /// Something else needed a paused run, such as a question or a link.
    Interruption,
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn pace(rate: u64, until: u64) -> Pace {
        Pace { rate, initial_rate: rate, until: Time(until), is_idle: false, is_burst: true, is_finished: false }
    }

    #[wasm_bindgen_test]
    fn fractions_add_up() {
        let mut accumulator = TimeAccumulator::default();
        let pace = pace(100, 1_000_000);
        let mut shown = Time::ZERO;
        for _ in 0..60 {
            accumulator.tick(1000.0 / 60.0);
            shown = accumulator.target_time(shown, PlaybackSpeed::default(), &pace).unwrap_or(shown);
        }
        assert!(shown.0.abs_diff(100) <= 1, "{shown:?}");
    }

    #[wasm_bindgen_test]
    fn auto_mode_stops_at_the_end_of_a_segment() {
        let mut accumulator = TimeAccumulator::default();
        accumulator.tick(50.0);
        assert_eq!(accumulator.target_time(Time(10), PlaybackSpeed::default(), &pace(1_000_000, 500)), Some(Time(500)));
    }

    #[wasm_bindgen_test]
    fn a_sleeping_tab_does_not_jump() {
        let mut accumulator = TimeAccumulator::default();
        accumulator.tick(60_000.0);
        let speed = PlaybackSpeed { mode: PlaybackMode::Fixed, ..PlaybackSpeed::default() };
        assert_eq!(accumulator.target_time(Time::ZERO, speed, &Pace::default()), Some(Time(100_000)));
    }

    #[wasm_bindgen_test]
    fn the_default_pace_is_real_time() {
        assert_eq!(PlaybackSpeed::default().rate(&Pace::default()), 1e6);
    }
}
