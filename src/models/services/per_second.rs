//! Measurements of the last few seconds, for views.

use sim::{Span, Time};

const KEPT_SECONDS: usize = 4;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PerSecond<T>([(u64, T); KEPT_SECONDS]);

impl<T: Copy + Default> PerSecond<T> {
    pub fn current_mut(&mut self, now: Time) -> &mut T {
        let second = now.0 / Span::seconds(1).0;
        let slot = &mut self.0[second as usize % KEPT_SECONDS];
        if slot.0 != second {
            *slot = (second, T::default());
        }
        &mut slot.1
    }

    /// Returns the value of an earlier second, or with 0 of the current one.
    pub fn seconds_ago(&self, now: Time, count: u64) -> T {
        let slot = self.0.iter().find(|(second, _)| second + count == now.0 / Span::seconds(1).0);
        slot.map(|(_, value)| *value).unwrap_or_default()
    }
}
