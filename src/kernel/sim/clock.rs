//! A node's clocks: a monotonic clock that can drift, and a wall clock that can also be offset and stepped.

use super::time::{Span, Time};

const MILLION: u64 = 1_000_000;

/// Converts between simulated (world) time and a node's local time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Clock {
    /// The world time of the last rate change.
    anchor: Time,
    monotonic_at_anchor: u64,
    /// The rate error in parts per million; positive is fast.
    pub ppm: i32,
    /// Wall clock minus monotonic clock, in microseconds.
    pub offset: i64,
}

impl Clock {
    #[inline]
    pub fn monotonic(&self, now: Time) -> Time {
        let elapsed = now.since(self.anchor);
        if self.ppm == 0 {
            return Time(self.monotonic_at_anchor) + elapsed;
        }
        Time(self.monotonic_at_anchor) + self.local_span(elapsed)
    }

    /// Returns the wall clock's reading in microseconds.
    pub fn wall(&self, now: Time) -> i64 {
        (self.monotonic(now).0 as i64).saturating_add(self.offset)
    }

    /// Converts a local duration to world time, rounded up so that no timer fires early.
    #[inline]
    pub fn world_span(&self, local: Span) -> Span {
        if self.ppm == 0 {
            return local;
        }
        let rate = self.rate();
        let scaled = u128::from(local.0) * u128::from(MILLION) + u128::from(rate - 1);
        saturating_div(scaled, rate)
    }

    /// Converts a duration in world time to local time, rounded down.
    pub fn local_span(&self, world: Span) -> Span {
        saturating_div(u128::from(world.0) * u128::from(self.rate()), MILLION)
    }

    /// Returns the local microseconds per second of world time.
    fn rate(&self) -> u64 {
        MILLION.saturating_add_signed(self.ppm.into()).max(1)
    }

    /// Changes the rate from `now` on, keeping the reading continuous.
    pub fn set_skew(&mut self, now: Time, ppm: i32) {
        self.monotonic_at_anchor = self.monotonic(now).0;
        self.anchor = now;
        self.ppm = ppm;
    }

    /// Returns wall clock minus world time.
    pub fn wall_error_micros(&self, now: Time) -> i64 {
        self.wall(now).saturating_sub(now.0 as i64)
    }
}

#[inline]
fn saturating_div(dividend: u128, divisor: u64) -> Span {
    // Division is much faster in 64 bits.
    Span(match u64::try_from(dividend) {
        Ok(dividend) => dividend / divisor,
        Err(_) => u64::try_from(dividend / u128::from(divisor)).unwrap_or(u64::MAX),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slow_clock_waits_longer_and_stays_continuous() {
        let mut clock = Clock::default();
        clock.set_skew(Time(1_000_000), -100_000);
        assert_eq!(clock.monotonic(Time(1_000_000)), Time(1_000_000));
        assert_eq!(clock.monotonic(Time(2_000_000)), Time(1_900_000));
        assert_eq!(clock.world_span(Span(900_000)), Span(1_000_000));
        clock.set_skew(Time(2_000_000), 0);
        assert_eq!(clock.monotonic(Time(2_000_001)), Time(1_900_001));
    }

    #[test]
    fn a_wall_clock_step_does_not_affect_the_monotonic_clock() {
        let clock = Clock { offset: -5_000, ..Clock::default() };
        assert_eq!((clock.monotonic(Time(9_000)), clock.wall(Time(9_000))), (Time(9_000), 4_000));
    }

    #[test]
    fn clock_arithmetic_saturates() {
        let mut clock = Clock { offset: i64::MIN, ..Clock::default() };
        clock.set_skew(Time(1), 9_000_000);
        let end = Time(u64::MAX / 2);
        assert_eq!((clock.monotonic(end), clock.local_span(Span(end.0))), (Time::MAX, Span(u64::MAX)));
        clock.set_skew(end, 0);
        assert_eq!((clock.monotonic(Time::MAX), clock.wall_error_micros(Time::MAX)), (Time::MAX, i64::MIN + 1));
    }
}
