//! A histogram of request outcomes over time. Adjacent bars are merged as the run grows, so their number is bounded.

use sim::{Span, Time};

const MAX_BARS: usize = 60;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Bar {
    pub answered: u32,
    pub late: u32,
    pub refused: u32,
    pub failed: u32,
    /// Failed or timed-out requests that were sent to a dead instance.
    pub dead: u32,
    /// The total latency of successful requests, in milliseconds.
    pub took: u32,
}

impl Bar {
    pub fn add(&mut self, other: &Bar) {
        self.answered += other.answered;
        self.late += other.late;
        self.refused += other.refused;
        self.failed += other.failed;
        self.dead += other.dead;
        self.took += other.took;
    }

    pub fn all(&self) -> u32 {
        self.answered + self.late + self.refused + self.failed + self.dead
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Course {
    pub width: Span,
    pub bars: Vec<Bar>,
}

impl Default for Course {
    fn default() -> Course {
        Course { width: Span::seconds(1), bars: Vec::new() }
    }
}

impl Course {
    pub fn add(&mut self, now: Time, outcomes: &Bar) {
        while now.0 / self.width.0 >= MAX_BARS as u64 {
            self.width = Span(self.width.0 * 2);
            let halves = std::mem::take(&mut self.bars);
            self.bars = halves.chunks(2).map(sum).collect();
        }
        let index = (now.0 / self.width.0) as usize;
        if self.bars.len() <= index {
            self.bars.resize(index + 1, Bar::default());
        }
        self.bars[index].add(outcomes);
    }

    pub fn total(&self) -> Bar {
        sum(&self.bars)
    }
}

fn sum(bars: &[Bar]) -> Bar {
    let mut all = Bar::default();
    bars.iter().for_each(|bar| all.add(bar));
    all
}
