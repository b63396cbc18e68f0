//! "Does it always happen?": runs one schedule under many seeds with latency jitter, and groups the outcomes.

use std::collections::BTreeMap;

use engine::system;
use sim::{Span, Time};
use worker_api::{SampledOutcome, SeedOutcomes};

use crate::inputs::RunInputs;
use crate::timeline::Replay;

/// The work limit of one slice.
const MAX_STEPS: u32 = 4_000;

/// Runs the seeds from 1 upwards, a slice at a time.
pub struct SeedSampler {
    inputs: RunInputs,
    until: Time,
    seeds: u32,
    completed: u32,
    current: Option<Replay>,
    outcomes: BTreeMap<OutcomeKey, (u32, u64)>,
    leaderless: Vec<Span>,
}

/// The features by which outcomes are grouped.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct OutcomeKey {
    violated: Vec<String>,
    has_lost_write: bool,
    has_waiter: bool,
    leader: Option<String>,
}

impl SeedSampler {
    pub fn new(mut inputs: RunInputs, until: Time, seeds: u32) -> SeedSampler {
        // Without jitter, the seed has almost no effect.
        let _known = system::set_option(inputs.system, &mut inputs.settings, "jitter", "on");
        let (outcomes, leaderless) = (BTreeMap::new(), Vec::new());
        SeedSampler { inputs, until, seeds, completed: 0, current: None, outcomes, leaderless }
    }

    /// Does one slice of work, and returns the outcomes so far.
    pub fn run_slice(&mut self) -> SeedOutcomes {
        for _ in 0..MAX_STEPS {
            if self.completed == self.seeds {
                break;
            }
            let run = match &mut self.current {
                Some(run) => run,
                None => {
                    self.inputs.settings.seed = u64::from(self.completed) + 1;
                    self.current.insert(self.inputs.replay())
                }
            };
            if run.step(self.until).is_none() {
                run.engine_mut().advance(self.until);
                self.finish_seed();
            }
        }
        self.outcomes()
    }

    fn finish_seed(&mut self) {
        let Some(run) = self.current.take() else { return };
        let frame = run.engine().frame();
        let outcome = OutcomeKey {
            violated: frame
                .properties
                .iter()
                .filter(|property| property.violation.is_some())
                .map(|property| property.name.clone())
                .collect(),
            has_lost_write: frame.stats.lost_writes > 0,
            has_waiter: !frame.waits.is_empty(),
            leader: frame.stats.leader.map(|id| run.engine().node_name(id)),
        };
        self.outcomes.entry(outcome).or_insert((0, self.inputs.settings.seed)).0 += 1;
        if let Some(leaderless) = frame.stats.leaderless {
            let index = self.leaderless.partition_point(|other| *other < leaderless);
            self.leaderless.insert(index, leaderless);
        }
        self.completed += 1;
    }

    fn outcomes(&self) -> SeedOutcomes {
        let mut outcomes: Vec<SampledOutcome> = self
            .outcomes
            .iter()
            .map(|(outcome, (count, seed))| SampledOutcome {
                violated: outcome.violated.clone(),
                has_lost_write: outcome.has_lost_write,
                has_waiter: outcome.has_waiter,
                leader: outcome.leader.clone(),
                count: *count,
                seed: *seed,
            })
            .collect();
        outcomes.sort_by_key(|outcome| std::cmp::Reverse(outcome.count));
        let leaderless = self.leaderless.clone();
        SeedOutcomes { until: self.until, completed: self.completed, total: self.seeds, outcomes, leaderless }
    }
}
