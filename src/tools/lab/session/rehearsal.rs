//! Plays a procedure on a copy of the run, to turn its waits into the positions of its commands.

use engine::Engine;
use engine::command::Command;
use engine::schedule::ScheduleEntry;
use engine::script::{Script, Statement};
use sim::{Span, Time};
use worker_api::Diagnostic;

use crate::timeline::{Replay, Timeline};

const POLL_INTERVAL: Span = Span::millis(50);
const MAX_STEPS: u64 = 400_000;

pub(super) struct Rehearsal {
    replay: Replay,
    last_step: u64,
    /// The commands that have had an effect.
    pub entries: Vec<ScheduleEntry>,
}

impl Rehearsal {
    /// Starts at the timeline's cursor.
    pub fn new(timeline: &Timeline) -> Rehearsal {
        let mut replay = timeline.headless_replay();
        replay.engine_mut().skip_invariants();
        Rehearsal { last_step: replay.steps() + MAX_STEPS, replay, entries: Vec::new() }
    }

    pub fn engine(&self) -> &dyn Engine {
        self.replay.engine()
    }

    pub fn execute(&mut self, command: Command) {
        let at = self.engine().position();
        if self.replay.engine_mut().execute(&command).is_ok() {
            self.entries.push(ScheduleEntry { at, command });
        }
    }

    pub fn run(&mut self, span: Span) {
        let until = self.engine().position().time + span;
        while self.step(until) {}
        self.replay.engine_mut().advance(until);
    }

    /// Runs until `find` returns something, for at most `timeout`.
    pub fn poll<T>(&mut self, timeout: Span, find: impl Fn(&dyn Engine) -> Option<T>) -> Option<T> {
        for _ in 0..timeout.0 / POLL_INTERVAL.0 {
            if let Some(found) = find(self.engine()) {
                return Some(found);
            }
            self.run(POLL_INTERVAL);
        }
        None
    }

    /// Plays commands, `run` and `until` lines, up to the first wait that times out.
    pub fn play(&mut self, system: &str, lines: &str) -> Result<(), Diagnostic> {
        for (_, statement) in Script::parse(&format!("system {system}\n{lines}"))?.statements {
            match statement {
                Statement::Command(command) => {
                    self.engine().validate_command(&command)?;
                    self.execute(command);
                }
                Statement::Run(span) => self.run(span),
                Statement::Until { condition, within } => {
                    let since = self.engine().milestone_counts();
                    if self.poll(within, |engine| engine.satisfies(&condition, &since).then_some(())).is_none() {
                        break;
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn step(&mut self, until: Time) -> bool {
        self.replay.steps() < self.last_step && self.replay.step(until).is_some()
    }
}
