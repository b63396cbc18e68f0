//! Shrinks a failing plan: fewer steps and nodes, a shorter run, default options, simpler commands and rounder times.
//!
//! A change is kept if the plan still violates the same property. Steps are removed in chunks, as in Zeller and
//! Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002).

use engine::command::{Command, NodeSelector};
use engine::lexer::Lexer;
use engine::system::{self, System};
use sim::{CrashKind, Expectation, OptionRange, Settings, Span};

use crate::fuzz::{FailingRun, FuzzViolation, Plan, PlanStep, StepKind, start_engine};

/// The limit on the number of runs.
pub const MAX_ATTEMPTS: u32 = 4_000;
/// The limit on the events of all runs together. It ends the shrinking of a flood, where every run is long.
const MAX_EVENTS: u64 = 50_000_000;
/// How many other seeds to try if a simpler plan passes with the original one.
const ALTERNATIVE_SEEDS: u64 = 8;

/// The smallest failing plan after `attempts` runs.
pub struct ShrinkProgress<'a> {
    pub attempts: u32,
    pub plan: &'a Plan,
    pub violation: &'a FuzzViolation,
}

/// Returns the smallest plan found that violates the same property.
///
/// `effective` says for each step whether it had an effect. `on_progress` is called before each run.
pub(crate) fn shrink(
    system: &'static dyn System,
    FailingRun { seed, violation, plan }: FailingRun,
    effective: Vec<bool>,
    on_progress: &mut dyn FnMut(&ShrinkProgress),
) -> FailingRun {
    let mut shrinker = Shrinker { system, plan, violation, effective, attempts: 0, events: 0, on_progress };
    shrinker.truncate_at_violation();
    loop {
        let before = shrinker.plan.clone();
        shrinker.drop_ineffective_steps();
        shrinker.drop_chunks();
        if !shrinker.plan.keeps_options {
            shrinker.restore_default_settings();
            shrinker.reduce_node_counts();
        }
        shrinker.simplify_commands();
        shrinker.round_times();
        if shrinker.plan == before || shrinker.is_exhausted() {
            if shrinker.without_ineffective(|_| true).is_some_and(|plan| !shrinker.run(plan)) {
                shrinker.drop_invalid_steps();
            }
            return FailingRun { seed, violation: shrinker.violation, plan: shrinker.plan };
        }
    }
}

struct Shrinker<'a> {
    system: &'static dyn System,
    plan: Plan,
    violation: FuzzViolation,
    /// For each step of the plan, whether it had an effect.
    effective: Vec<bool>,
    attempts: u32,
    /// The events of all attempts.
    events: u64,
    on_progress: &'a mut dyn FnMut(&ShrinkProgress),
}

impl Shrinker<'_> {
    fn is_exhausted(&self) -> bool {
        self.attempts >= MAX_ATTEMPTS || self.events >= MAX_EVENTS
    }

    /// Like [`Shrinker::run`], if the plan is valid and no limit has been reached.
    fn try_plan(&mut self, plan: Plan) -> bool {
        !self.is_exhausted() && self.system.validate(&plan.settings).is_ok() && self.run(plan)
    }

    /// Runs `plan`, and adopts it if it still violates the property. Returns whether it did.
    fn run(&mut self, plan: Plan) -> bool {
        (self.on_progress)(&ShrinkProgress { attempts: self.attempts, plan: &self.plan, violation: &self.violation });
        let result = plan.run(self.system);
        self.attempts += 1;
        self.events += result.events;
        match result.violation {
            Some(violation) if violation.property == self.violation.property => {
                (self.plan, self.violation, self.effective) = (plan, violation, result.effective);
                true
            }
            _ => false,
        }
    }

    /// Removes everything after the violation of an invariant.
    fn truncate_at_violation(&mut self) {
        if self.violation.expectation == Expectation::Eventually {
            return;
        }
        let mut plan = self.plan.clone();
        plan.steps.truncate(self.violation.steps_executed);
        plan.heals = false;
        let elapsed: u64 = plan.steps.iter().map(|step| step.gap.0).sum();
        plan.tail = Span(self.violation.at.0.saturating_sub(elapsed));
        if plan != self.plan && !self.try_plan(plan.clone()) {
            self.try_plan(Plan { tail: Span(plan.tail.0 + 1), ..plan });
        }
    }

    fn is_needed(&self, step: &PlanStep) -> bool {
        // Without the healing phase, a liveness violation would be trivial.
        self.violation.expectation == Expectation::Eventually && step.kind == StepKind::Healing
    }

    fn drop_ineffective_steps(&mut self) {
        if let Some(plan) = self.without_ineffective(|step| !self.is_needed(step)) {
            self.try_plan(plan);
        }
    }

    /// Drops the steps that name a removed node, for example. A plan skips them, but a script with them is rejected.
    fn drop_invalid_steps(&mut self) {
        let engine = start_engine(self.system, &self.plan.settings);
        if let Some(plan) = self.without_ineffective(|step| engine.validate_command(&step.command).is_err()) {
            self.run(plan);
        }
    }

    /// The plan without its removable steps that had no effect, if it has any.
    fn without_ineffective(&self, is_removable: impl Fn(&PlanStep) -> bool) -> Option<Plan> {
        let ineffective = |index: &usize| !self.effective[*index] && is_removable(&self.plan.steps[*index]);
        let ineffective: Vec<usize> = (0..self.plan.steps.len()).filter(ineffective).collect();
        (!ineffective.is_empty()).then(|| without_steps(&self.plan, &ineffective))
    }

    fn drop_chunks(&mut self) {
        let mut size = self.plan.steps.len().div_ceil(2);
        while size > 0 {
            let mut end = self.plan.steps.len();
            while end > 0 {
                let chunk: Vec<usize> = (end.saturating_sub(size)..end.min(self.plan.steps.len()))
                    .filter(|&index| !self.is_needed(&self.plan.steps[index]))
                    .collect();
                if !chunk.is_empty() && self.try_plan(without_steps(&self.plan, &chunk)) {
                    self.truncate_at_violation();
                }
                end = end.saturating_sub(size);
            }
            size /= 2;
        }
    }

    /// Like `try_plan`, but also with other seeds: a violation that depends on timing may recur with different
    /// randomness.
    fn try_plan_with_other_seeds(&mut self, plan: Plan) -> bool {
        let with_seed = |seed: u64| {
            let mut plan = plan.clone();
            plan.settings.seed = seed;
            plan
        };
        plan != self.plan
            && (self.try_plan(plan.clone()) || (1..=ALTERNATIVE_SEEDS).any(|seed| self.try_plan(with_seed(seed))))
    }

    fn restore_default_settings(&mut self) {
        let defaults = Settings::defaults(self.system.options());
        let system = self.system;
        let set = |settings: &mut Settings, name: &str| {
            // A default is within its range.
            let _fits = system::set_option(system, settings, name, defaults.text(name));
        };
        // Do not restore a default that adds nodes.
        let is_larger = |name: &str| {
            let mut settings = self.plan.settings.clone();
            set(&mut settings, name);
            node_names(system, &settings).len() > node_names(system, &self.plan.settings).len()
        };
        let changed: Vec<&'static str> = (self.plan.settings.values())
            .filter(|(name, value)| defaults.text(name) != *value && !is_larger(name))
            .map(|(name, _)| name)
            .collect();
        let with_defaults = |plan: &Plan, names: &[&str]| {
            let mut plan = plan.clone();
            names.iter().for_each(|name| set(&mut plan.settings, name));
            plan
        };
        if !self.try_plan_with_other_seeds(with_defaults(&self.plan, &changed)) {
            for name in &changed {
                self.try_plan_with_other_seeds(with_defaults(&self.plan, &[name]));
            }
        }
        let mut plan = self.plan.clone();
        plan.settings.seed = defaults.seed;
        if plan != self.plan {
            self.try_plan(plan);
        }
        self.truncate_at_violation();
    }

    /// Tries each option that sets a number of nodes from its minimum upwards. Remaining nodes replace removed ones in
    /// the commands.
    fn reduce_node_counts(&mut self) {
        let system = self.system;
        for spec in system.options() {
            let OptionRange::Number { from, .. } = spec.range else { continue };
            let current = self.plan.settings.number(spec.name);
            for fewer in (from..current).take(8) {
                let mut plan = self.plan.clone();
                let fits = system::set_option(system, &mut plan.settings, spec.name, &fewer.to_string()).is_ok();
                let (before, after) = (node_names(system, &self.plan.settings), node_names(system, &plan.settings));
                if !fits || after.len() >= before.len() {
                    break;
                }
                replace_removed_nodes(&mut plan, &before, &after);
                if self.try_plan_with_other_seeds(plan) {
                    self.truncate_at_violation();
                    break;
                }
            }
        }
    }

    fn simplify_commands(&mut self) {
        let names: Vec<NodeSelector> =
            node_names(self.system, &self.plan.settings).into_iter().map(NodeSelector).collect();
        for index in 0..self.plan.steps.len() {
            let Some(step) = self.plan.steps.get(index) else { return };
            if self.is_needed(step) {
                continue;
            }
            for command in simpler(&step.command, &names) {
                let mut plan = self.plan.clone();
                plan.steps[index].command = command;
                if self.try_plan(plan) {
                    self.truncate_at_violation();
                    break;
                }
            }
        }
    }

    fn round_times(&mut self) {
        for index in 0..self.plan.steps.len() {
            let Some(gap) = self.plan.steps.get(index).map(|step| step.gap) else { return };
            for rounder in rounder(gap) {
                let mut plan = self.plan.clone();
                plan.steps[index].gap = rounder;
                // Lengthen the tail, because the violation may now come later.
                plan.tail = Span(plan.tail.0 + gap.0 + Span::seconds(1).0);
                if self.try_plan(plan) {
                    self.truncate_at_violation();
                    break;
                }
            }
        }
        if self.violation.expectation == Expectation::Always {
            let tail = self.plan.tail;
            for unit in ROUNDING_UNITS_MICROS {
                let up = Span(tail.0.div_ceil(unit) * unit);
                if up != tail && self.try_plan(Plan { tail: up, ..self.plan.clone() }) {
                    break;
                }
            }
        }
    }
}

fn node_names(system: &'static dyn System, settings: &Settings) -> Vec<String> {
    let roster = system.roster(settings);
    roster.ids().map(|id| roster.name(id).to_owned()).collect()
}

/// Replaces each removed node in the commands by the last node of its kind that no command names.
fn replace_removed_nodes(plan: &mut Plan, before: &[String], after: &[String]) {
    let lines: Vec<String> = plan.steps.iter().map(|step| step.command.to_string()).collect();
    let is_named = |name: &str| lines.iter().any(|line| line.split(' ').any(|word| word == name));
    let mut free: Vec<&String> = after.iter().filter(|name| !is_named(name)).collect();
    for removed in before.iter().filter(|name| !after.contains(name) && is_named(name)) {
        let is_same_kind = |name: &&String| kind_of(name) == kind_of(removed);
        let Some(index) = free.iter().rposition(is_same_kind) else { continue };
        let other = free.remove(index);
        for step in &mut plan.steps {
            let line = step.command.to_string();
            let words: Vec<&str> = line.split(' ').map(|word| if word == removed { other } else { word }).collect();
            if let Ok(command) = Command::parse(&mut Lexer::new(&words.join(" "))) {
                step.command = command;
            }
        }
    }
}

/// Returns `n` for `n12`.
fn kind_of(name: &str) -> &str {
    name.trim_end_matches(|char: char| char.is_ascii_digit())
}

fn without_steps(plan: &Plan, indexes: &[usize]) -> Plan {
    let mut shorter = plan.clone();
    shorter.steps.clear();
    let mut carried_gap = Span::ZERO;
    for (index, step) in plan.steps.iter().enumerate() {
        carried_gap = Span(carried_gap.0 + step.gap.0);
        if !indexes.contains(&index) {
            shorter.steps.push(PlanStep { gap: std::mem::take(&mut carried_gap), ..step.clone() });
        }
    }
    shorter.tail = Span(shorter.tail.0 + carried_gap.0);
    shorter
}

const ROUNDING_UNITS_MICROS: [u64; 5] = [10_000_000, 1_000_000, 100_000, 10_000, 1_000];

/// Candidates to replace a gap: zero, then the nearest round durations, roundest first.
fn rounder(gap: Span) -> Vec<Span> {
    if gap == Span::ZERO {
        return Vec::new();
    }
    let mut times = vec![Span::ZERO];
    for unit in ROUNDING_UNITS_MICROS {
        if gap.0.is_multiple_of(unit) {
            break;
        }
        let down = gap.0 / unit * unit;
        times.extend([down + unit, down].into_iter().filter(|time| *time > 0 && *time < gap.0 * 4).map(Span));
    }
    times
}

/// Candidates to replace a command, simplest first.
fn simpler(command: &Command, names: &[NodeSelector]) -> Vec<Command> {
    let named = |node: &NodeSelector| if names.contains(node) { vec![node.clone()] } else { names.to_vec() };
    match command {
        Command::SetFailpoint { node, pause: true, .. } => {
            named(node).into_iter().map(|node| Command::Pause { node }).collect()
        }
        Command::SetFailpoint { node, kind, .. } => {
            let mut simpler: Vec<Command> =
                named(node).into_iter().map(|node| Command::Crash { node, kind: CrashKind::Process }).collect();
            simpler.extend(named(node).into_iter().map(|node| Command::Crash { node, kind: *kind }));
            if let Command::SetFailpoint { node, pause, kind, before, nth: 2.. } = command {
                let (node, before) = (node.clone(), before.clone());
                simpler.push(Command::SetFailpoint { node, pause: *pause, kind: *kind, before, nth: 1 });
            }
            simpler
        }
        Command::Crash { node, kind } if *kind != CrashKind::Process || !names.contains(node) => {
            let mut simpler: Vec<Command> =
                named(node).into_iter().map(|node| Command::Crash { node, kind: CrashKind::Process }).collect();
            simpler.extend(named(node).into_iter().map(|node| Command::Crash { node, kind: CrashKind::PowerLoss }));
            simpler.retain(|other| other != command);
            simpler
        }
        Command::Stop { node } => {
            let crashes = named(node).into_iter().map(|node| Command::Crash { node, kind: CrashKind::Process });
            let stops = named(node).into_iter().map(|node| Command::Stop { node });
            crashes.chain(stops).filter(|other| other != command).collect()
        }
        Command::RestartWithFlags { node, .. } => vec![Command::Restart { node: node.clone() }],
        Command::Forget { a, b } => vec![Command::Reset { a: a.clone(), b: b.clone() }],
        Command::Pause { node } if !names.contains(node) => {
            names.iter().map(|node| Command::Pause { node: node.clone() }).collect()
        }
        Command::Isolate { node } if !names.contains(node) => {
            names.iter().map(|node| Command::Isolate { node: node.clone() }).collect()
        }
        Command::Partition(_) => names.iter().map(|node| Command::Isolate { node: node.clone() }).collect(),
        Command::SlowDisk { node, by } if *by > Span::ZERO => {
            let mut simpler: Vec<Command> = rounder(*by)
                .into_iter()
                .filter(|by| *by > Span::ZERO)
                .map(|by| Command::SlowDisk { node: node.clone(), by })
                .collect();
            if !names.contains(node) {
                simpler.extend(names.iter().map(|node| Command::SlowDisk { node: node.clone(), by: *by }));
            }
            simpler
        }
        Command::Slow { link, by } => rounder(*by)
            .into_iter()
            .filter(|by| *by > Span::ZERO)
            .map(|by| Command::Slow { link: link.clone(), by })
            .collect(),
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn remaining_nodes_replace_removed_ones() {
        let step = |line: &str| {
            let command = Command::parse(&mut Lexer::new(line)).expect("a command");
            PlanStep { gap: Span::ZERO, command, kind: StepKind::Fault }
        };
        let steps = ["crash n6", "partition n1 n6 | n7 c2", "c2 write x 1"].map(step).to_vec();
        let settings = Settings::defaults(&[]);
        let mut plan = Plan { settings, keeps_options: false, steps, tail: Span::ZERO, heals: false };
        let names = |servers: u32, clients: u32| -> Vec<String> {
            let servers = (1..=servers).map(|number| format!("n{number}"));
            servers.chain((1..=clients).map(|number| format!("c{number}"))).collect()
        };
        replace_removed_nodes(&mut plan, &names(7, 2), &names(3, 1));
        let lines: Vec<String> = plan.steps.iter().map(|step| step.command.to_string()).collect();
        assert_eq!(lines, ["crash n3", "partition n1 n3 | n2 c1", "c1 write x 1"]);
    }
}
