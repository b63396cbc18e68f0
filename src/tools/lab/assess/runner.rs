//! Drives a headless run, and writes the script that replays it.

use std::fmt::Write as _;

use engine::Engine;
use engine::command::Command;
use engine::lexer::Lexer;
use engine::system::{RecordOptions, Settings, System};
use sim::{NodeId, Span, Time, random};
use worker_api::frame::Position;

/// How often a run is checked while it waits for a condition.
const POLL_INTERVAL: Span = Span::millis(10);

pub struct Runner {
    pub engine: Box<dyn Engine>,
    /// The commands so far, with their times.
    script: String,
    last_command_at: Option<Time>,
    seed: u32,
}

impl Runner {
    pub fn boot(system: &dyn System, settings: &Settings, seed: u32) -> Runner {
        let mut settings = settings.clone();
        settings.seed = seed.into();
        let mut engine = system.start(&settings, RecordOptions { headless: true, ..RecordOptions::default() });
        engine.skip_invariants();
        engine.skip_trace();
        Runner { engine, script: String::new(), last_command_at: None, seed }
    }

    pub fn fork(&self) -> Runner {
        Runner { engine: self.engine.fork(), script: self.script.clone(), ..*self }
    }

    pub fn now(&self) -> Time {
        self.engine.position().time
    }

    /// A whole number of milliseconds below `bound`, determined by the seed and `key`.
    pub fn random_span(&self, key: u64, bound: Span) -> Span {
        Span::millis(random::below(random::fold(&[self.seed.into(), key]), (bound.0 / 1_000).max(1)))
    }

    /// Like a script's `at`, it stops before the events of the final microsecond.
    pub fn run_for(&mut self, span: Span) {
        let end = self.now() + span;
        while self.engine.next_event_time().is_some_and(|next| next < end) && self.engine.step() {}
        self.engine.advance(end);
    }

    /// Returns the first value of `check`, or `None` after `limit`.
    pub fn run_until<T>(&mut self, limit: Span, check: impl Fn(&dyn Engine) -> Option<T>) -> Option<T> {
        let deadline = self.now() + limit;
        loop {
            let found = check(self.engine.as_ref());
            if found.is_some() || self.now() >= deadline {
                return found;
            }
            self.run_for(POLL_INTERVAL);
        }
    }

    pub fn wait_for_leader(&mut self, limit: Span) -> Option<NodeId> {
        self.run_until(limit, |engine| engine.leader())
    }

    /// Executes a script line. Returns `None` if it has no effect.
    pub fn execute(&mut self, line: &str) -> Option<()> {
        let command = Command::parse(&mut Lexer::new(line)).ok()?;
        self.write_time();
        let _infallible = writeln!(self.script, "{line}");
        self.engine.execute(&command).ok()
    }

    /// The statements that replay the run up to now.
    pub fn into_script(mut self) -> String {
        self.write_time();
        self.script
    }

    fn write_time(&mut self) {
        let now = self.now();
        if self.last_command_at.replace(now) != Some(now) {
            let _infallible = writeln!(self.script, "at {}", Position::at(now).to_script());
        }
    }
}
