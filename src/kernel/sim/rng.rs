//! A sequential random number generator for generating schedules, so that one seed determines a whole schedule.
//! Simulated code uses the keyed randomness of [`crate::random`] instead.

use super::random::{below, fold};
use super::time::Span;

/// Separates these values from those that the run itself derives from the same seed.
const STREAM: u64 = 0x6875_6e74;

/// A counter-based generator whose output is the same on every platform.
pub struct Rng {
    seed: u64,
    position: u64,
}

impl Rng {
    pub fn new(seed: u64) -> Rng {
        Rng { seed, position: 0 }
    }

    /// Returns the number of values generated so far.
    pub fn position(&self) -> u64 {
        self.position
    }

    pub fn next_u64(&mut self) -> u64 {
        self.position += 1;
        fold(&[STREAM, self.seed, self.position])
    }

    /// Returns a uniform sample from `0..bound`, or 0 if the range is empty.
    pub fn below(&mut self, bound: u64) -> u64 {
        below(self.next_u64(), bound)
    }

    /// Returns true with probability `percent` / 100.
    pub fn chance(&mut self, percent: u64) -> bool {
        self.below(100) < percent
    }

    /// Picks an element uniformly. Panics if `choices` is empty.
    pub fn choose<'a, T>(&mut self, choices: &'a [T]) -> &'a T {
        &choices[self.below(choices.len() as u64) as usize]
    }

    /// Samples from `from..=to` such that every power of two is equally likely.
    pub fn log_uniform(&mut self, from: u64, to: u64) -> u64 {
        let (low, high) = (u64::from(from.max(1).ilog2()), u64::from(to.max(1).ilog2()));
        let power = low + self.below(high.saturating_sub(low) + 1);
        let base = 1_u64 << power;
        (base + self.below(base)).clamp(from, to)
    }

    /// Samples a log-uniform duration, in whole microseconds.
    pub fn span(&mut self, from: Span, to: Span) -> Span {
        Span(self.log_uniform(from.0, to.0))
    }
}
