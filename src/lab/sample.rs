//! "Does it always happen?": the same schedule under many seeds, with flights that take a little more or less each, and
//! what each run had come to by an instant.

use std::collections::BTreeMap;

use engine::schedule::Schedule;
use engine::system::{self, RecordOptions, System};
use sim::{Settings, Span, Time};
use worker_api::{SampledOutcome, SeedOutcomes};

use crate::timeline::{Ahead, Timeline};

/// What one slice may carry out.
const MOST_THINGS: u32 = 4_000;

/// Runs under way, a seed after the other.
pub struct Sample {
    system: &'static dyn System,
    settings: Settings,
    schedule: Schedule,
    until: Time,
    seeds: u32,
    done: u32,
    present: Option<Ahead>,
    outcomes: BTreeMap<Outcome, (u32, u64)>,
    leaderless: Vec<Span>,
}

/// What is told apart: what was violated, whether a write was lost, whether a client still waits, who leads.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Outcome {
    violated: Vec<String>,
    lost: bool,
    waiting: bool,
    leader: Option<String>,
}

impl Sample {
    pub fn new(
        system: &'static dyn System,
        mut settings: Settings,
        schedule: Schedule,
        until: Time,
        seeds: u32,
    ) -> Sample {
        // Without it a seed decides hardly anything.
        let _known = system::set_option(system, &mut settings, "jitter", "on");
        let (outcomes, leaderless) = (BTreeMap::new(), Vec::new());
        Sample { system, settings, schedule, until, seeds, done: 0, present: None, outcomes, leaderless }
    }

    /// Carries on with a slice of work.
    pub fn go_on(&mut self) -> SeedOutcomes {
        for _ in 0..MOST_THINGS {
            if self.done == self.seeds {
                break;
            }
            let run = match &mut self.present {
                Some(run) => run,
                None => {
                    self.settings.seed = u64::from(self.done) + 1;
                    let start = self.system.start(&self.settings, RecordOptions::default());
                    self.present.insert(Timeline::new(start, self.schedule.clone()).look_ahead())
                }
            };
            if run.step(self.until).is_none() {
                run.engine_mut().advance(self.until);
                self.conclude();
            }
        }
        self.outcomes()
    }

    fn conclude(&mut self) {
        let Some(run) = self.present.take() else { return };
        let frame = run.engine().frame();
        let outcome = Outcome {
            violated: frame
                .properties
                .iter()
                .filter(|claim| claim.violation.is_some())
                .map(|claim| claim.name.clone())
                .collect(),
            lost: frame.stats.lost_writes > 0,
            waiting: !frame.waits.is_empty(),
            leader: frame.stats.leader.map(|id| run.engine().node_name(id)),
        };
        self.outcomes.entry(outcome).or_insert((0, self.settings.seed)).0 += 1;
        if let Some(leaderless) = frame.stats.leaderless {
            let place = self.leaderless.partition_point(|other| *other < leaderless);
            self.leaderless.insert(place, leaderless);
        }
        self.done += 1;
    }

    fn outcomes(&self) -> SeedOutcomes {
        let mut outcomes: Vec<SampledOutcome> = self
            .outcomes
            .iter()
            .map(|(outcome, (times, seed))| SampledOutcome {
                violated: outcome.violated.clone(),
                has_lost_write: outcome.lost,
                has_waiter: outcome.waiting,
                leader: outcome.leader.clone(),
                count: *times,
                seed: *seed,
            })
            .collect();
        outcomes.sort_by_key(|outcome| std::cmp::Reverse(outcome.count));
        let leaderless = self.leaderless.clone();
        SeedOutcomes { until: self.until, completed: self.done, total: self.seeds, outcomes, leaderless }
    }
}
