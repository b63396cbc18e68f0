//! A histogram of request outcomes over time. Adjacent bars are merged as the run grows, so their number is bounded.

use sim::{Span, Time};

const MAX_BARS: usize = 60;

/// Counts of attempts by outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Outcomes {
    pub succeeded: u32,
    pub timed_out: u32,
    pub rejected: u32,
    pub failed: u32,
    /// Failed or timed-out requests that were sent to a dead instance.
    pub to_dead_instance: u32,
    /// The total latency of successful requests, in milliseconds.
    pub total_latency_ms: u32,
}

impl Outcomes {
    pub fn add(&mut self, other: &Outcomes) {
        self.succeeded += other.succeeded;
        self.timed_out += other.timed_out;
        self.rejected += other.rejected;
        self.failed += other.failed;
        self.to_dead_instance += other.to_dead_instance;
        self.total_latency_ms += other.total_latency_ms;
    }

    pub fn total(&self) -> u32 {
        self.succeeded + self.timed_out + self.rejected + self.failed + self.to_dead_instance
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Histogram {
    pub width: Span,
    pub bars: Vec<Outcomes>,
}

impl Default for Histogram {
    fn default() -> Histogram {
        Histogram { width: Span::seconds(1), bars: Vec::new() }
    }
}

impl Histogram {
    pub fn add(&mut self, now: Time, outcomes: &Outcomes) {
        while now.0 / self.width.0 >= MAX_BARS as u64 {
            self.width = Span(self.width.0 * 2);
            let halves = std::mem::take(&mut self.bars);
            self.bars = halves.chunks(2).map(sum).collect();
        }
        let index = (now.0 / self.width.0) as usize;
        if self.bars.len() <= index {
            self.bars.resize(index + 1, Outcomes::default());
        }
        self.bars[index].add(outcomes);
    }

    pub fn total(&self) -> Outcomes {
        sum(&self.bars)
    }
}

fn sum(bars: &[Outcomes]) -> Outcomes {
    let mut total = Outcomes::default();
    bars.iter().for_each(|bar| total.add(bar));
    total
}
