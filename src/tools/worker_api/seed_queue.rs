//! Distributes fuzzing seeds to parallel workers. Results are merged in seed order, so the outcome (the smallest
//! failing seed and the statistics up to it) does not depend on the number or speed of the workers.

use std::collections::BTreeMap;
use std::ops::Range;

use super::fuzz_stats::{CountsByName, FuzzStats};

/// The number of consecutive seeds that share a corpus.
pub const CAMPAIGN_SEEDS: u64 = 1_000;

/// The seeds of the campaign that `seed` belongs to. A run depends on the earlier runs of its campaign, and on no others.
///
/// Seed 0 is a campaign of its own, so that one begins at the default first seed.
pub fn campaign_of(seed: u64) -> Range<u64> {
    let start = seed - seed % CAMPAIGN_SEEDS;
    if seed == 0 { 0..1 } else { start.max(1)..start.saturating_add(CAMPAIGN_SEEDS) }
}

#[derive(Clone, Debug, Default)]
pub struct SeedQueue {
    unassigned: Range<u64>,
    /// Batches that finished before an earlier one: first seed to (end of the range, statistics).
    out_of_order: BTreeMap<u64, (u64, FuzzStats)>,
    /// The results of all smaller seeds are included in `stats`.
    merged_until: u64,
    /// The smallest failing seed reported so far.
    first_failing: Option<u64>,
    stats: FuzzStats,
    checkpoint: FuzzCheckpoint,
}

/// A point from which fuzzing can resume: every seed below `next_seed` passed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FuzzCheckpoint {
    pub runs: u64,
    pub meaningful_runs: u64,
    pub events: u64,
    pub known_problems: CountsByName,
    pub next_seed: u64,
}

impl SeedQueue {
    pub fn new(seeds: Range<u64>) -> SeedQueue {
        let checkpoint = FuzzCheckpoint { next_seed: seeds.start, ..FuzzCheckpoint::default() };
        SeedQueue { merged_until: seeds.start, unassigned: seeds, checkpoint, ..SeedQueue::default() }
    }

    /// Assigns the seeds up to the end of the next campaign. One worker should run them, in order.
    pub fn take_campaign(&mut self) -> Option<Range<u64>> {
        let from = self.unassigned.start;
        self.take(campaign_of(from).end - from)
    }

    /// Assigns the next batch of at most `max_len` seeds. Seeds from a known failing one on are not assigned.
    pub fn take(&mut self, max_len: u64) -> Option<Range<u64>> {
        let end =
            self.first_failing.map_or(self.unassigned.end, |first_failing| self.unassigned.end.min(first_failing));
        let from = self.unassigned.start;
        let to = end.min(from.saturating_add(max_len));
        (from < to).then(|| {
            self.unassigned.start = to;
            from..to
        })
    }

    /// Returns the seeds of an unfinished batch that still need to run: those below any known failing seed.
    pub fn remainder(&self, batch: Range<u64>) -> Option<Range<u64>> {
        let end = self.first_failing.map_or(batch.end, |first_failing| batch.end.min(first_failing));
        (batch.start < end).then_some(batch.start..end)
    }

    /// Records the result of running `seeds`. With `has_violation`, the last of them failed.
    pub fn record_batch(&mut self, seeds: Range<u64>, stats: FuzzStats, has_violation: bool) {
        if has_violation {
            let last = seeds.end - 1;
            self.first_failing = Some(self.first_failing.map_or(last, |first_failing| first_failing.min(last)));
        }
        self.out_of_order.insert(seeds.start, (seeds.end, stats));
        while self.first_failing.is_none_or(|first_failing| self.merged_until <= first_failing)
            && let Some((end, stats)) = self.out_of_order.remove(&self.merged_until)
        {
            self.merged_until = end;
            self.stats.add(&stats);
            if self.first_failing.is_none_or(|first_failing| end <= first_failing) {
                self.checkpoint = FuzzCheckpoint {
                    runs: self.stats.runs,
                    meaningful_runs: self.stats.meaningful_runs,
                    events: self.stats.events,
                    known_problems: self.stats.known_problems.clone(),
                    next_seed: end,
                };
            }
        }
    }

    /// The statistics of all seeds below [`SeedQueue::merged_until`].
    pub fn stats(&self) -> &FuzzStats {
        &self.stats
    }

    /// The number of runs so far, including those that are not in [`SeedQueue::stats`] yet. Once the result is known,
    /// it is the number in the statistics.
    pub fn finished_runs(&self) -> u64 {
        let unmerged = self.out_of_order.values().filter(|_| !self.is_finished());
        self.stats.runs + unmerged.map(|(_, stats)| stats.runs).sum::<u64>()
    }

    pub fn checkpoint(&self) -> FuzzCheckpoint {
        self.checkpoint.clone()
    }

    pub fn merged_until(&self) -> u64 {
        self.merged_until
    }

    /// The smallest failing seed, once all smaller seeds have been run.
    pub fn failing_seed(&self) -> Option<u64> {
        self.first_failing.filter(|first_failing| self.merged_until > *first_failing)
    }

    /// Whether the smallest failing seed is known, or all seeds have passed.
    pub fn is_finished(&self) -> bool {
        self.failing_seed().is_some() || self.first_failing.is_none() && self.merged_until >= self.unassigned.end
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Simulates workers that finish partial batches in a pseudo-random order derived from `salt`.
    fn simulate_workers(failing: &[u64], workers: usize, batch: u64, salt: u64) -> SeedQueue {
        let mut seeds = SeedQueue::new(1..200);
        let mut assigned: Vec<Range<u64>> = Vec::new();
        let mut random = salt;
        while !seeds.is_finished() {
            while assigned.len() < workers
                && let Some(batch) = seeds.take(batch)
            {
                assigned.push(batch);
            }
            random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            let assigned_batch = assigned.swap_remove((random >> 33) as usize % assigned.len());
            let slice = assigned_batch.start..assigned_batch.end.min(assigned_batch.start + 1 + (random >> 40) % 3);
            let found = slice.clone().find(|seed| failing.contains(seed));
            let ran = slice.start..found.map_or(slice.end, |seed| seed + 1);
            let stats = FuzzStats { runs: ran.end - ran.start, ..FuzzStats::default() };
            seeds.record_batch(ran.clone(), stats, found.is_some());
            if found.is_none() {
                assigned.extend(seeds.remainder(ran.end..assigned_batch.end));
            }
        }
        seeds
    }

    #[test]
    fn the_failing_seed_is_independent_of_worker_count_and_order() {
        for (failing, expected) in
            [(&[][..], None), (&[73, 40, 41, 150], Some(40)), (&[1], Some(1)), (&[199], Some(199))]
        {
            for workers in 1..9 {
                for salt in 0..40 {
                    let seeds = simulate_workers(failing, workers, 1 + salt % 7, salt);
                    assert_eq!(seeds.failing_seed(), expected, "{workers} {salt}");
                    assert_eq!(
                        seeds.stats().runs,
                        expected.unwrap_or(199),
                        "each seed up to the failing one counts once"
                    );
                }
            }
        }
    }

    #[test]
    fn campaigns_do_not_depend_on_the_range_of_seeds() {
        let campaigns = |range: Range<u64>| {
            let mut seeds = SeedQueue::new(range);
            std::iter::from_fn(|| seeds.take_campaign()).collect::<Vec<_>>()
        };
        assert_eq!(campaigns(0..2_500), [0..1, 1..1_000, 1_000..2_000, 2_000..2_500]);
        assert_eq!(campaigns(1_990..2_010), [1_990..2_000, 2_000..2_010]);
        assert_eq!(campaign_of(u64::MAX - 1).end, u64::MAX);
    }

    #[test]
    fn batches_stop_at_the_first_failing_seed() {
        let mut seeds = SeedQueue::new(1..100);
        assert_eq!((seeds.take(10), seeds.take(10)), (Some(1..11), Some(11..21)));
        seeds.record_batch(11..14, FuzzStats::default(), true);
        assert_eq!((seeds.failing_seed(), seeds.take(10)), (None, None));
        assert_eq!((seeds.remainder(3..11), seeds.remainder(14..21)), (Some(3..11), None));
        seeds.record_batch(1..11, FuzzStats::default(), false);
        assert_eq!(seeds.failing_seed(), Some(13));
    }
}
