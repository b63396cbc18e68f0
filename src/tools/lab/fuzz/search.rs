//! The coverage-guided search: the runs of a campaign, in order.

use engine::system::System;
use sim::Span;
use sim::rng::Rng;
use worker_api::fuzz_stats::FuzzStats;
use worker_api::seed_queue::campaign_of;

use super::corpus::Corpus;
use super::coverage::Coverage;
use super::guided::{Ending, Feedback, GuidedRun};
use super::options::Variation;
use super::plan::max_events;
use super::{FailingRun, FuzzViolation, Fuzzer, Plan, RECOVERY_TIMEOUT, RunResult};
use crate::shrink::{self, ShrinkProgress};

/// The share of runs that execute a plan sampled in advance ([`Fuzzer::plan`]).
const TIMED_PERCENT: u64 = 5;
/// The share of the other runs that continue a checkpoint from the corpus.
const MUTATION_PERCENT: u64 = 50;
const VARIATIONS: &[Variation] = &[
    Variation::Narrow,
    Variation::Narrow,
    Variation::Narrow,
    Variation::Narrow,
    Variation::Wide,
    Variation::Wide,
    Variation::Wide,
    Variation::Extended,
];

/// Runs seeds with feedback from the earlier seeds of their campaign.
pub struct Search {
    fuzzer: Fuzzer,
    feedback: Feedback,
    /// The seed that continues the campaign.
    next_seed: u64,
}

/// A run that violates a property, before shrinking.
#[derive(Clone, Debug)]
pub struct Failure {
    pub seed: u64,
    pub plan: Plan,
    violation: FuzzViolation,
    effective: Vec<bool>,
}

impl Failure {
    /// Returns `None` if `result` has no violation.
    pub(crate) fn new(seed: u64, plan: Plan, result: RunResult) -> Option<Failure> {
        Some(Failure { seed, plan, violation: result.violation?, effective: result.effective })
    }

    pub fn property(&self) -> &'static str {
        self.violation.property
    }

    pub fn shrink(&self, system: &'static dyn System) -> FailingRun {
        self.shrink_with_progress(system, &mut |_| {})
    }

    /// Like [`Failure::shrink`], and calls `on_progress` before each run.
    pub fn shrink_with_progress(
        &self,
        system: &'static dyn System,
        on_progress: &mut dyn FnMut(&ShrinkProgress),
    ) -> FailingRun {
        let run = FailingRun { seed: self.seed, violation: self.violation.clone(), plan: self.plan.clone() };
        shrink::shrink(system, run, self.effective.clone(), on_progress)
    }
}

impl Search {
    pub fn new(fuzzer: Fuzzer) -> Search {
        Search { feedback: no_feedback(fuzzer.system), fuzzer, next_seed: 0 }
    }

    pub fn fuzzer(&self) -> &Fuzzer {
        &self.fuzzer
    }

    /// Runs a seed, and adds the run to `stats`.
    ///
    /// The result depends only on the fuzzer and the seed. Ascending consecutive seeds are the fastest: any other seed
    /// first replays the earlier ones of its campaign.
    pub fn run(&mut self, seed: u64, stats: &mut FuzzStats) -> Option<Failure> {
        while self.replay_towards(seed) {}
        self.run_next(stats)
    }

    /// Replays one of the earlier seeds that `seed` depends on. Returns false if there is none left.
    pub fn replay_towards(&mut self, seed: u64) -> bool {
        let first = campaign_of(seed).start;
        if !(first..=seed).contains(&self.next_seed) {
            self.next_seed = first;
        }
        let is_behind = self.next_seed < seed;
        if is_behind {
            self.run_next(&mut FuzzStats::default());
        }
        is_behind
    }

    fn run_next(&mut self, stats: &mut FuzzStats) -> Option<Failure> {
        let (seed, system) = (self.next_seed, self.fuzzer.system);
        self.next_seed = seed.wrapping_add(1);
        if seed == campaign_of(seed).start {
            self.feedback = no_feedback(system);
        }
        // The complement keeps these choices independent of those of `Fuzzer::plan`.
        let mut rng = Rng::new(!seed);
        if rng.chance(TIMED_PERCENT) {
            let plan = self.fuzzer.plan(seed);
            let result = plan.run(system);
            self.fuzzer.add_stats(stats, &plan, &result);
            return Failure::new(seed, plan, result);
        }
        let mut run = self.start_guided_run(seed, &mut rng);
        let (earlier_events, earlier_steps) = (run.engine.event_count(), run.state.steps.len());
        let ending = run.finish(&mut self.feedback, &mut rng);

        let heals = ending == Ending::NotRecovered;
        let may_fail = heals || run.engine.first_violated().is_some() || run.engine.check_history().is_some();
        let tail = if heals { RECOVERY_TIMEOUT } else { run.now().since(run.state.last_step_at) + Span(1) };
        let GuidedRun { engine, state } = run;
        let keeps_options = self.fuzzer.keeps_options();
        let plan = Plan { settings: (*state.settings).clone(), keeps_options, steps: state.steps, tail, heals };
        let is_meaningful = ending == Ending::Recovered { is_meaningful: true };
        let mut result = RunResult { is_meaningful, effective: state.effective, ..RunResult::default() }
            .with_coverage(engine.as_ref());
        // The events and faults before a checkpoint were counted with the run that took it.
        result.events -= earlier_events;
        result.effective[..earlier_steps].fill(false);
        self.fuzzer.add_stats(stats, &plan, &result);

        let replayed = may_fail.then(|| plan.run(system))?;
        Failure::new(seed, plan, replayed)
    }

    fn start_guided_run(&mut self, seed: u64, rng: &mut Rng) -> GuidedRun {
        let Feedback { coverage, corpus } = &mut self.feedback;
        coverage.begin_run();
        if rng.chance(MUTATION_PERCENT)
            && let Some((mut run, event)) = corpus.choose(coverage, rng)
        {
            run.mutate(event, rng);
            return run;
        }
        let variation = *rng.choose(VARIATIONS);
        let settings = self.fuzzer.sample_settings(seed, variation, rng);
        GuidedRun::start(self.fuzzer.system, settings, max_events(self.fuzzer.keeps_options()), rng)
    }
}

fn no_feedback(system: &dyn System) -> Feedback {
    Feedback { coverage: Coverage::new(system.message_names().len()), corpus: Corpus::default() }
}
