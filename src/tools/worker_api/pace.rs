//! Converts simulated time to screen time for automatic playback speed.

use sim::Span;

/// The screen time of a message with median latency, by the number of earlier bursts of the same kind. Each repeat is
/// faster by a factor of √2, down to a sixteenth.
const FLIGHT_MS: [u64; 9] = [700, 495, 350, 247, 175, 124, 87, 62, 44];

/// An idle gap takes 0.4 to 1.8 seconds on screen.
const MIN_IDLE_MS: u64 = 400;
const MAX_IDLE_MS: u64 = 1_800;
const IDLE_MS_PER_DECADE: u64 = 350;

/// The screen time of a period of bulk traffic, which plays at twice real time.
pub fn bulk_traffic_ms(length: Span) -> u64 {
    length.0 / 2_000
}

/// The screen time of a message with median latency, in a burst that has occurred `repeats` times before.
pub fn flight_ms(repeats: u8) -> u64 {
    FLIGHT_MS[usize::from(repeats).min(FLIGHT_MS.len() - 1)]
}

/// The screen time of an idle gap: 0.4 s for 10 ms plus 0.35 s per factor of ten, interpolated linearly.
pub fn idle_ms(gap: Span) -> u64 {
    let mut decade = 10_000;
    let mut screen_ms = MIN_IDLE_MS;
    while gap.0 >= decade * 10 && screen_ms < MAX_IDLE_MS {
        decade *= 10;
        screen_ms += IDLE_MS_PER_DECADE;
    }
    if gap.0 > decade {
        screen_ms += IDLE_MS_PER_DECADE * (gap.0 - decade) / (decade * 9);
    }
    screen_ms.min(MAX_IDLE_MS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn screen_time_of_an_idle_gap_grows_logarithmically() {
        let table =
            [(5, 400), (10, 400), (100, 750), (1_000, 1_100), (10_000, 1_450), (100_000, 1_800), (1_000_000, 1_800)];
        for (millis, screen_ms) in table {
            assert_eq!(idle_ms(Span::millis(millis)), screen_ms, "{millis} ms");
        }
    }
}
