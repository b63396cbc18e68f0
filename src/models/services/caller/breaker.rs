//! A circuit breaker for all of a caller's attempts.

use sim::{Span, Time};

/// The breaker opens when at least half of this many attempts in a row have failed.
const WINDOW: u32 = 20;
const OPEN_TIME: Span = Span::seconds(5);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Breaker {
    /// `failures` has one bit for each of the last `count` attempts.
    Closed {
        failures: u32,
        count: u32,
    },
    Open {
        until: Time,
    },
    /// Only the attempt with this number has been let through.
    HalfOpen {
        trial: u64,
    },
}

impl Breaker {
    pub const CLOSED: Breaker = Breaker::Closed { failures: 0, count: 0 };

    pub fn is_closed(self) -> bool {
        matches!(self, Breaker::Closed { .. })
    }

    pub fn allows_attempt(self, now: Time) -> bool {
        self.is_closed() || matches!(self, Breaker::Open { until } if until <= now)
    }

    pub fn on_sent(&mut self, attempt: u64) {
        if !self.is_closed() {
            *self = Breaker::HalfOpen { trial: attempt };
        }
    }

    pub fn record(&mut self, attempt: u64, has_failed: bool, now: Time) {
        let open = Breaker::Open { until: now + OPEN_TIME };
        match *self {
            Breaker::Closed { failures, count } => {
                let failures = (failures << 1 | u32::from(has_failed)) % (1 << WINDOW);
                let count = WINDOW.min(count + 1);
                let trips = count == WINDOW && 2 * failures.count_ones() >= WINDOW;
                *self = if trips { open } else { Breaker::Closed { failures, count } };
            }
            Breaker::HalfOpen { trial } if trial == attempt => *self = if has_failed { open } else { Breaker::CLOSED },
            // The attempt was sent before the breaker opened.
            Breaker::HalfOpen { .. } | Breaker::Open { .. } => {}
        }
    }
}
