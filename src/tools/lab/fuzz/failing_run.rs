//! Formats a failing run as a readable, playable script.

use std::fmt::Write as _;

use engine::play;
use engine::script::Script;
use engine::system::RecordOptions;
use sim::{Expectation, Settings, Span, Time};

use super::Fuzzer;
use super::plan::{FuzzViolation, Plan};

/// A violation, with a plan that reproduces it.
#[derive(Clone, Debug)]
pub struct FailingRun {
    pub seed: u64,
    pub violation: FuzzViolation,
    pub plan: Plan,
}

impl FailingRun {
    pub fn command_count(&self) -> usize {
        self.plan.steps.len()
    }

    /// The script, with an `expect ... violated` line for every property that it violates.
    pub fn script(&self, fuzzer: &Fuzzer) -> String {
        let bare = self.render(fuzzer, &[]);
        let parsed = Script::parse(&bare).ok();
        let playback = parsed.and_then(|script| {
            play::play_with(&script, fuzzer.system, self.plan.settings.clone(), RecordOptions::default()).ok()
        });
        let mut violated: Vec<&str> = vec![self.violation.property];
        let properties = playback.map(|playback| playback.engine.properties()).unwrap_or_default();
        for property in properties {
            if property.violation.is_some() && !violated.contains(&property.name) {
                violated.push(property.name);
            }
        }
        self.render(fuzzer, &violated)
    }

    fn render(&self, fuzzer: &Fuzzer, expected: &[&str]) -> String {
        let property = self.violation.property;
        let description = fuzzer.system.property_description(property).unwrap_or(property);
        let mut text = format!("# Counterexample: {description}\n#\n# Violation: {}.\n", self.violation.message);
        let _ = writeln!(text, "# Found by the fuzzer with seed {}, then shrunk.\n", self.seed);
        let _ = writeln!(text, "system {}", fuzzer.system.name());
        let settings = &self.plan.settings;
        let defaults = Settings::defaults(fuzzer.system.options());
        if settings.seed != defaults.seed {
            let _ = writeln!(text, "seed {}", settings.seed);
        }
        for (name, value) in settings.values().filter(|(name, value)| defaults.text(name) != *value) {
            let _ = writeln!(text, "option {name} {value}");
        }
        text.push_str(&settings.placement_script());
        for bug in settings.bugs() {
            let _ = writeln!(text, "flaw {bug}");
        }
        text.push('\n');
        let mut elapsed = Time::ZERO;
        // Endless traffic ends a run before the end of its plan.
        let is_liveness = self.violation.expectation == Expectation::Eventually;
        let step_count = if is_liveness { self.violation.steps_executed } else { self.plan.steps.len() };
        for step in &self.plan.steps[..step_count] {
            elapsed += step.gap;
            if step.gap > Span::ZERO {
                let _ = writeln!(text, "run {}", step.gap);
            }
            let _ = writeln!(text, "{}", step.command);
        }
        let tail = if is_liveness { self.violation.at.since(elapsed) } else { self.plan.tail };
        if tail > Span::ZERO {
            let _ = writeln!(text, "run {tail}");
        }
        for name in expected {
            let _ = writeln!(text, "expect {name} violated");
        }
        text
    }
}
