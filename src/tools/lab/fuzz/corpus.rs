//! The corpus of a campaign: checkpoints of runs at the moment they reached a rare feature.

use sim::rng::Rng;

use super::coverage::{Coverage, Event, Feature};
use super::guided::GuidedRun;

const MAX_ENTRIES: usize = 128;
/// An entry is chosen as the best, and evicted as the worst, of this many random ones.
const TOURNAMENT_SIZE: usize = 4;
/// A feature of another event must be this many times rarer than one of a milestone to be preferred.
const MILESTONE_PREFERENCE: u32 = 4;

#[derive(Default)]
pub struct Corpus {
    entries: Vec<Entry>,
}

struct Entry {
    checkpoint: GuidedRun,
    event: Event,
    feature: Feature,
    times_chosen: u32,
}

impl Corpus {
    pub fn insert(
        &mut self,
        checkpoint: GuidedRun,
        event: Event,
        feature: Feature,
        coverage: &Coverage,
        rng: &mut Rng,
    ) {
        if self.entries.len() == MAX_ENTRIES
            && let Some((_, index)) = self.tournament(coverage, rng).max()
        {
            self.entries.swap_remove(index);
        }
        self.entries.push(Entry { checkpoint, event, feature, times_chosen: 0 });
    }

    /// Returns a copy of a checkpoint and the event at which it was taken. Prefers rare features and fresh entries.
    pub fn choose(&mut self, coverage: &Coverage, rng: &mut Rng) -> Option<(GuidedRun, Event)> {
        let (_, index) = self.tournament(coverage, rng).min()?;
        let entry = &mut self.entries[index];
        entry.times_chosen += 1;
        Some((entry.checkpoint.fork(), entry.event))
    }

    /// Random entries as (how much their feature has been explored, index). Empty if the corpus is.
    fn tournament(&self, coverage: &Coverage, rng: &mut Rng) -> impl Iterator<Item = (u32, usize)> {
        (0..TOURNAMENT_SIZE).filter_map(move |_| {
            let index = rng.below(self.entries.len() as u64) as usize;
            let entry = self.entries.get(index)?;
            let factor = if entry.event.is_milestone() { 1 } else { MILESTONE_PREFERENCE };
            Some(((coverage.runs_with(entry.feature) + entry.times_chosen) * factor, index))
        })
    }
}
