//! The hunt: swarm testing, as in Groce et al., "Swarm Testing" (ISSTA 2012), and as FoundationDB and TigerBeetle do it.
//!
//! A seed is a whole run. It draws which kinds of harm exist in it and how often each comes, the size of the cluster, the
//! options, the workload and the latencies, and writes all of it into a schedule before the run begins. Then come three
//! phases: troubles, in which no claim may be violated; healing, in which all is mended and restarted; and calm, in which
//! clients go on asking until whatever should be so eventually is so. It knows no protocol: options with their ranges,
//! workloads, messages and an operator's orders are in the catalogue.
//!
//! A run *counts* if it saw an operation answered, a fault after it, and an operation answered after healing. The same
//! seed is the same run on every machine.

mod harm;
mod options;
mod plan;
mod stage;
mod story;

use engine::command::{Command, NodeSelector};
use engine::system::{self, Settings, System, Systems};
use sim::rng::Rng;
use sim::{Span, Time};
use worker_api::Diagnostic;
use worker_api::fuzz::FuzzTarget;
use worker_api::fuzz_stats::{CountsByName, FuzzStats};

pub use plan::{Cue, Part, Plan, Tried, Violated};
use stage::Stage;
pub use story::Found;

/// What is hunted.
#[derive(Clone)]
pub struct Hunt {
    pub system: &'static dyn System,
    /// Flaws, and the values of the options named in `fixed`; all others are drawn.
    pub settings: Settings,
    pub fixed: Vec<String>,
}

/// Given so long after healing, everything should have come right.
const CALM: Span = Span::seconds(300);

impl Hunt {
    /// # Errors
    /// A system, an option or a flaw that does not exist, or options that the product refuses.
    pub fn of(systems: Systems, quarry: &FuzzTarget) -> Result<Hunt, Diagnostic> {
        let system = system::find(systems, &quarry.system)?;
        let mut settings = Settings::defaults(system.options());
        for (name, value) in &quarry.options {
            system::set_option(system, &mut settings, name, value)?;
        }
        for flaw in &quarry.bugs {
            system::set_bug(system, &mut settings, flaw, true)?;
        }
        system::validate(system, &settings)?;
        Ok(Hunt { system, settings, fixed: quarry.options.iter().map(|(name, _)| name.clone()).collect() })
    }

    /// The run that a seed stands for.
    pub fn plan(&self, seed: u64) -> Plan {
        let mut dice = Rng::new(seed);
        let mut settings = self.settings.clone();
        settings.seed = seed;
        options::draw(self.system, &mut settings, &self.fixed, &mut dice);
        let stage = Stage::new(self.system, &settings);
        let mut drawn = troubles(self.system, &stage, &mut dice);
        let end = drawn.iter().map(|(at, ..)| *at).max().unwrap_or_default();
        let skewed: Vec<NodeSelector> = drawn.iter().filter_map(|(_, _, command)| skewed(command)).collect();
        drawn.extend(healing(self.system, &stage, &skewed, end, &mut dice));
        drawn.sort_by_key(|(at, ..)| *at);
        let mut before = Time::ZERO;
        let cues = drawn.into_iter().map(|(at, part, command)| {
            let gap = at.since(before);
            before = at;
            Cue { gap, command, part }
        });
        Plan { settings, cues: cues.collect(), tail: CALM, heals: true }
    }

    pub fn run(&self, seed: u64) -> Tried {
        self.plan(seed).run(self.system)
    }

    /// Runs a seed and counts it.
    pub fn count(&self, seed: u64) -> (Tried, FuzzStats) {
        let plan = self.plan(seed);
        let tried = plan.run(self.system);
        let harm = plan.cues.iter().zip(&tried.effective).filter(|(cue, done)| **done && cue.part == Part::Harm);
        let mut faults = CountsByName::new();
        for (cue, _) in harm {
            *faults.entry(cue.command.fault_name().to_owned()).or_default() += 1;
        }
        let named = |name: &&'static str, so: bool| ((*name).to_owned(), u64::from(so));
        let milestones = self.system.milestone_names();
        let messages = self.system.message_names().iter().zip(0..);
        let tally = FuzzStats {
            runs: 1,
            meaningful_runs: u64::from(tried.counts),
            events: tried.events,
            faults,
            milestones: milestones.iter().map(|name| named(name, tried.reached.count(name) > 0)).collect(),
            messages: messages.map(|(name, kind)| named(name, tried.handled.contains(&kind))).collect(),
        };
        (tried, tally)
    }
}

type Timed = Vec<(Time, Part, Command)>;

/// Operations and harm, in no order of importance.
fn troubles(system: &'static dyn System, stage: &Stage, dice: &mut Rng) -> Timed {
    let swarm = dice.next_u64();
    let kinds = harm::fault_kinds(system);
    let weights: Vec<u64> = kinds
        .iter()
        .enumerate()
        .map(|(place, (weight, _))| if swarm >> place & 1 == 1 { *weight } else { 0 })
        .collect();
    let all: u64 = weights.iter().sum();
    let beat = *dice.choose(&[1, 5, 20, 100, 400, 1_000, 3_000]);
    let harms = if all == 0 { 0 } else { dice.log_uniform(1, 16) };
    let asks = dice.log_uniform(2, 48);
    let kind = dice.choose(system.workloads()).0;
    let mixed = dice.chance(50);
    let mut at = Time::ZERO + *dice.choose(&[Span::ZERO, Span::millis(300), Span::seconds(1), Span::seconds(5)]);
    let mut timed = Timed::new();
    let mut left = (harms, asks);
    while left.0 + left.1 > 0 {
        at += if dice.chance(30) { Span(dice.below(3_000)) } else { Span(dice.below(2_000 * beat)) };
        if dice.below(left.0 + left.1) < left.0 {
            left.0 -= 1;
            let mut draw = dice.below(all);
            let chosen = kinds.iter().zip(&weights).find(|(_, weight)| {
                let is_it = draw < **weight;
                draw = draw.saturating_sub(**weight);
                is_it
            });
            let drawn = chosen.map(|((_, harm), _)| harm(stage, dice)).unwrap_or_default();
            timed.extend(drawn.into_iter().map(|(after, part, command)| (at + after, part, command)));
        } else {
            left.1 -= 1;
            let kind = if mixed { dice.choose(system.workloads()).0 } else { kind };
            // What breaks for long is asked something meanwhile.
            let last = timed.iter().map(|(at, ..)| *at).max().unwrap_or(at);
            let at = if dice.chance(50) { at + Span(dice.below(last.since(at).0)) } else { at };
            timed.extend(ask(system, stage, kind, at, left.1, dice));
        }
    }
    timed
}

fn ask(
    system: &dyn System,
    stage: &Stage,
    kind: &str,
    at: Time,
    ordinal: u64,
    dice: &mut Rng,
) -> Option<(Time, Part, Command)> {
    let (id, node) = dice.choose(&stage.askers).clone();
    let text = system.workload_input(kind, id, ordinal, dice.next_u64())?;
    Some((at, Part::Ask, Command::Input { node, text }))
}

fn skewed(command: &Command) -> Option<NodeSelector> {
    match command {
        Command::SkewClock { node, ppm } if *ppm != 0 => Some(node.clone()),
        _ => None,
    }
}

/// All is mended and restarted, and every client goes on asking.
fn healing(system: &'static dyn System, stage: &Stage, skewed: &[NodeSelector], end: Time, dice: &mut Rng) -> Timed {
    let at = end + Span::seconds(1);
    let mut timed = vec![(at, Part::Healing, Command::HealAll)];
    for node in skewed {
        timed.push((at, Part::Healing, Command::SkewClock { node: node.clone(), ppm: 0 }));
    }
    for node in stage.everyone() {
        timed.push((at, Part::Healing, Command::Resume { node: node.clone() }));
        timed.push((at, Part::Healing, Command::Restart { node }));
    }
    for turn in 1..=4 {
        for (id, node) in &stage.askers {
            let kind = dice.choose(system.workloads()).0;
            let text = system.workload_input(kind, *id, 1_000 + turn, dice.next_u64());
            let command = text.map(|text| Command::Input { node: node.clone(), text });
            timed.extend(command.map(|command| (at + Span::seconds(5 * turn), Part::Ask, command)));
        }
    }
    timed
}
