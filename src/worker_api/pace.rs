//! How long a person watches what: a beat's median flight, and a silence that is crossed.

use sim::Span;

/// Screen time of a median flight, in milliseconds, by how many beats of its kinds came since the last news: news wears
/// off by a factor of √2 a beat, down to a sixteenth.
const FLIGHT_MS: [u64; 9] = [700, 495, 350, 247, 175, 124, 87, 62, 44];

/// A silence is crossed in 0.4 to 1.8 seconds of screen time.
const SHORTEST_MS: u64 = 400;
const LONGEST_MS: u64 = 1_800;
const A_DECADE_MS: u64 = 350;

/// Where traffic flows nobody waits for the next thing: time goes evenly, at twice its own speed.
pub fn flowing_ms(length: Span) -> u64 {
    length.0 / 2_000
}

/// Screen time of a median flight in the beat that is told for the `worn`-th time since the last news, counted from 0.
pub fn flight_ms(worn: u8) -> u64 {
    FLIGHT_MS[usize::from(worn).min(FLIGHT_MS.len() - 1)]
}

/// 0.4 s for 10 ms of silence and 0.35 s more for each decade, straight between decades.
pub fn crossing_ms(gap: Span) -> u64 {
    let mut decade = 10_000;
    let mut crossing = SHORTEST_MS;
    while gap.0 >= decade * 10 && crossing < LONGEST_MS {
        decade *= 10;
        crossing += A_DECADE_MS;
    }
    if gap.0 > decade {
        crossing += A_DECADE_MS * (gap.0 - decade) / (decade * 9);
    }
    crossing.min(LONGEST_MS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn silences_are_crossed_as_the_law_says() {
        let table =
            [(5, 400), (10, 400), (100, 750), (1_000, 1_100), (10_000, 1_450), (100_000, 1_800), (1_000_000, 1_800)];
        for (millis, crossing) in table {
            assert_eq!(crossing_ms(Span::millis(millis)), crossing, "{millis} ms");
        }
    }
}
