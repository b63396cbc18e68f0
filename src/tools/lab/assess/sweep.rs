//! Varies one option, and measures the failover time and the needless elections at each value.

use engine::system::{self, Settings};
use serde::{Deserialize, Serialize};
use sim::{NETWORK_OPTIONS, OptionRange, Span};
use text::{Text, text};
use worker_api::Diagnostic;
use worker_api::assess::SweepSpec;

use super::Cluster;
use super::cluster::Timing;
use super::runner::Runner;

const PAUSES_PER_RUN: u64 = 3;
/// From the end of one pause to the start of the next.
pub(super) const PAUSE_GAP: Span = Span::seconds(20);
const MAX_PAUSE: Span = Span::seconds(60);
/// The round values of a decade, in tenths.
const ROUND_VALUES: [u64; 7] = [10, 15, 20, 30, 40, 50, 75];
const MIN_VALUES: u64 = 5;
const MAX_VALUES: usize = 10;

pub struct Sweep {
    pub option: &'static str,
    /// In ascending order, including the cluster's own.
    pub values: Vec<SweepValue>,
    /// The longest pause of the leader.
    pub pause: Span,
}

pub struct SweepValue {
    /// As in a script.
    pub text: String,
    pub is_current: bool,
    /// The settings with this value, or why the product refuses them.
    pub settings: Result<Settings, Text>,
}

/// One seed at one value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SweepRun {
    /// From the leader's power loss to the next leader; `None` if none was elected.
    pub failover: Option<Span>,
    /// The leaders that were elected in `observed`, while no server was down.
    pub elections: u32,
    pub observed: Span,
}

impl Sweep {
    /// # Errors
    /// The option is unknown or not a quantity, or the range or the pause is invalid.
    pub fn new(cluster: &Cluster, spec: &SweepSpec) -> Result<Sweep, Diagnostic> {
        let tuning = cluster.profile.tuning;
        let example = Text::verbatim(format!("{}={}", tuning.option, tuning.range));
        let error = |message: Text| Diagnostic::new(message, text!("write the sweep like `{example}`"));
        let (name, range) = match spec.range.split_once('=') {
            Some((name, range)) => (name.trim(), range),
            None if ["", tuning.option].contains(&spec.range.as_str()) => (tuning.option, tuning.range),
            None => (spec.range.as_str(), ""),
        };
        let known = cluster.system.options().iter().chain(NETWORK_OPTIONS).find(|option| option.name == name);
        let option = known.filter(|option| !matches!(option.range, OptionRange::Choice(_))).ok_or_else(|| {
            let (system, name) = (Text::verbatim(cluster.system.name()), Text::verbatim(name));
            error(text!("{system} has no duration or number option `{name}`"))
        })?;
        let is_span = matches!(option.range, OptionRange::Span { .. });
        let with_value = |value: &str| {
            let mut settings = cluster.settings.clone();
            system::set_option(cluster.system, &mut settings, name, value.trim()).map(|()| settings)
        };
        let value_in = |settings: &Settings| if is_span { settings.span(name).0 } else { settings.number(name) };
        let (from, to) = range.split_once("..").ok_or_else(|| error(text!("the sweep has no range")))?;
        let (from, to) = (value_in(&with_value(from)?), value_in(&with_value(to)?));
        if from >= to {
            return Err(error(text!("the sweep's range must go from a lower to a higher value")));
        }
        if spec.pause > MAX_PAUSE {
            return Err(Diagnostic::new(
                text!("a sweep's pauses last at most {max}", max = MAX_PAUSE),
                Text::default(),
            ));
        }
        let current = value_in(&cluster.settings);
        let mut numbers = spread(from, to);
        numbers.push(current);
        numbers.sort();
        numbers.dedup();
        let value = |number: u64| {
            let text = if is_span { Span(number).to_string() } else { number.to_string() };
            let settings = with_value(&text)?;
            let settings = cluster.system.validate(&settings).map(|()| settings).map_err(|invalid| invalid.reason);
            Ok(SweepValue { text, is_current: number == current, settings })
        };
        let values = numbers.into_iter().map(value).collect::<Result<_, Diagnostic>>()?;
        Ok(Sweep { option: option.name, values, pause: spec.pause })
    }

    /// Returns one run per value, or `None` where the product refuses the value or elects no leader.
    pub(super) fn run(&self, cluster: &Cluster, seed: u32) -> Vec<Option<SweepRun>> {
        self.values.iter().map(|value| self.run_value(cluster, value.settings.as_ref().ok()?, seed)).collect()
    }

    fn run_value(&self, cluster: &Cluster, settings: &Settings, seed: u32) -> Option<SweepRun> {
        let timing = Timing::new((cluster.profile.failure_timeout)(settings));
        let mut runner = Runner::boot(cluster.system, settings, seed);
        runner.wait_for_leader(timing.limit())?;
        runner.run_for(timing.step + runner.random_span(0, timing.step));
        let leader = runner.wait_for_leader(timing.limit())?;

        let mut failing = runner.fork();
        let started = runner.now();
        failing.execute(&format!("crash {} power", runner.engine.node_name(leader)))?;
        let successor = failing.run_until(timing.limit(), |engine| engine.leader().filter(|id| *id != leader));
        let failover = successor.map(|_| failing.now().since(started));

        let elected = |runner: &Runner| runner.engine.milestone_counts().count(cluster.profile.elected);
        let elected_before = elected(&runner);
        let stratum = Span(self.pause.0 / PAUSES_PER_RUN);
        for index in 0..PAUSES_PER_RUN {
            // Each pause is drawn from its own part of the range, so that few seeds cover all of it.
            let length = stratum.times(index) + runner.random_span(1 + index, stratum);
            if let Some(leader) = runner.engine.leader().filter(|_| length > Span::ZERO) {
                let name = runner.engine.node_name(leader);
                runner.execute(&format!("pause {name}"))?;
                runner.run_for(length);
                runner.execute(&format!("resume {name}"))?;
            }
            runner.run_for(PAUSE_GAP);
        }
        Some(SweepRun { failover, elections: elected(&runner) - elected_before, observed: runner.now().since(started) })
    }
}

/// Returns both ends of a range and round values between them, or evenly spaced ones if it is narrow.
fn spread(from: u64, to: u64) -> Vec<u64> {
    if to - from < MAX_VALUES as u64 {
        return (from..=to).collect();
    }
    let round = (0..15).flat_map(|exponent| ROUND_VALUES.map(|tenths| tenths * 10_u64.pow(exponent) / 10));
    let mut between: Vec<u64> = round.filter(|value| from < *value && *value < to).collect();
    between.dedup();
    if (between.len() as u64) < MIN_VALUES - 2 {
        between = (1..MIN_VALUES - 1).map(|index| from + (to - from) * index / (MIN_VALUES - 1)).collect();
    }
    let stride = between.len().div_ceil(MAX_VALUES - 2);
    [from].into_iter().chain(between.into_iter().skip(stride - 1).step_by(stride)).chain([to]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_is_spread_over_round_values() {
        assert_eq!(spread(500, 5_000), [500, 750, 1_000, 1_500, 2_000, 3_000, 4_000, 5_000]);
        assert_eq!(spread(1, 4), [1, 2, 3, 4]);
        assert_eq!(spread(1_000, 1_200), [1_000, 1_050, 1_100, 1_150, 1_200]);
    }

    #[test]
    fn any_range_gives_few_ascending_values() {
        for seed in 0..2_000 {
            let bits = |key: u64| sim::random::fold(&[seed, key]);
            let from = bits(0) >> (24 + bits(1) % 40);
            let to = from + 1 + (bits(2) >> (24 + bits(3) % 40));
            let values = spread(from, to);
            assert!(values.len() <= MAX_VALUES && values.is_sorted_by(|a, b| a < b), "{values:?}");
            assert_eq!((values[0], values[values.len() - 1]), (from, to));
        }
    }
}
