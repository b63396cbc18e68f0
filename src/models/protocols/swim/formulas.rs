//! memberlist's formulas that scale with the cluster size, in integer arithmetic.

use sim::Span;

/// The cluster size above which the push/pull interval grows (`pushPullScaleThreshold`).
const PUSH_PULL_SCALE_THRESHOLD: u64 = 32;
/// The decimal logarithm of 2, in parts of 2^64.
const LOG10_OF_2: u128 = 5_553_023_288_523_357_133;

/// The binary logarithm, in parts of 2^32, rounded down.
fn log2(n: u64) -> u64 {
    let whole = n.max(1).ilog2();
    let mut rest = u128::from(n.max(1)) << (63 - whole);
    let mut fraction = 0;
    for _ in 0..32 {
        rest = (rest * rest) >> 63;
        fraction <<= 1;
        if rest >> 64 == 1 {
            rest >>= 1;
            fraction |= 1;
        }
    }
    u64::from(whole) << 32 | fraction
}

/// The decimal logarithm in thousandths, rounded down; a little is added so that powers of ten are whole.
fn log10(n: u64) -> u64 {
    ((u128::from(log2(n) + 8) * 1_000 * LOG10_OF_2) >> 96) as u64
}

/// The minimum suspicion timeout (`suspicionTimeout`).
pub fn min_suspicion_timeout(mult: u64, members: u64, interval: Span) -> Span {
    Span(mult * log10(members).max(1_000) * interval.0 / 1_000)
}

/// The suspicion timeout after `confirmed` of `expected` confirmations (`remainingSuspicionTime`).
pub fn suspicion_timeout(confirmed: u64, expected: u64, min: Span, max: Span) -> Span {
    if expected == 0 {
        return min;
    }
    let fraction = (u128::from(log2(confirmed + 1)) << 32) / u128::from(log2(expected + 1));
    let reduction = ((fraction * u128::from(max.0.saturating_sub(min.0))) >> 32) as u64;
    Span(max.0.saturating_sub(reduction) / 1_000 * 1_000).max(min)
}

/// The number of confirmations to expect; zero in a cluster that is too small.
pub fn expected_confirmations(mult: u64, members: u64) -> u64 {
    let expected = mult.saturating_sub(2);
    if members < expected + 2 { 0 } else { expected }
}

/// How often an agent transmits a broadcast (`retransmitLimit`).
pub fn retransmit_limit(mult: u64, members: u64) -> u64 {
    let digits = (0..).find(|power| 10_u64.saturating_pow(*power) > members).unwrap_or_default();
    mult * u64::from(digits)
}

/// The push/pull interval for a cluster size (`pushPullScale`).
pub fn push_pull_scale(interval: Span, members: u64) -> Span {
    let doublings = (0..).find(|power| PUSH_PULL_SCALE_THRESHOLD << power >= members).unwrap_or_default();
    interval.times(doublings + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Span = Span::seconds(1);

    /// As in memberlist's own tests.
    #[test]
    fn suspicion_timeouts_match_memberlist() {
        for (members, millis) in [(5, 1_000), (10, 1_000), (50, 1_698), (100, 2_000), (500, 2_698), (1_000, 3_000)] {
            assert_eq!(min_suspicion_timeout(3, members, SECOND), Span::millis(millis * 3), "{members}");
        }
        let (min, max) = (Span::seconds(2), Span::seconds(30));
        let cases = [
            (0, 0, 30_000),
            (1, 2_000, 14_000),
            (2, 3_000, 4_810),
            (3, 4_000, -2_000),
            (4, 5_000, -3_000),
            (5, 10_000, -8_000),
        ];
        for (confirmed, elapsed, left) in cases {
            let time = suspicion_timeout(confirmed, 3, min, max).0 as i64 / 1_000;
            assert_eq!(time - elapsed, left, "{confirmed} of 3");
        }
        assert_eq!(suspicion_timeout(0, 0, min, max), min, "no confirmations are expected");
        assert_eq!([3, 4, 5].map(|members| expected_confirmations(4, members)), [0, 2, 2]);
    }

    /// As in memberlist's own tests.
    #[test]
    fn limits_and_intervals_scale_as_in_memberlist() {
        assert_eq!([0, 1, 99].map(|members| retransmit_limit(3, members)), [0, 3, 6]);
        for (members, times) in [(0, 1), (32, 1), (33, 2), (64, 2), (65, 3), (128, 3)] {
            assert_eq!(push_pull_scale(SECOND, members), Span::seconds(times), "{members}");
        }
    }

    #[test]
    fn powers_of_ten_have_whole_logarithms() {
        for power in 0..7 {
            assert_eq!(log10(10_u64.pow(power)), u64::from(power) * 1_000);
        }
        assert_eq!(log10(2), 301);
        assert_eq!(log2(8), 3 << 32);
    }
}
