//! A script's run, up to an instant and standing there.

use crate::timeline::{Ahead, Timeline};
use engine::Engine;
use engine::play;
use engine::schedule::Schedule;
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings, System, Systems};
use sim::Time;
use worker_api::Diagnostic;

/// What a script comes to, ready to be run.
pub struct Run {
    pub system: &'static dyn System,
    settings: Settings,
    schedule: Schedule,
    /// Where it ends by itself.
    pub end: Time,
}

impl Run {
    /// # Errors
    /// The script's first mistake, with its place.
    pub fn of(systems: Systems, text: &str) -> Result<Run, Diagnostic> {
        let script = Script::parse(text)?;
        let (system, settings) = system::settings(systems, &script)?;
        Run::with(system, settings, &script)
    }

    /// # Errors
    /// What the system does not understand, with its place.
    pub fn with(system: &'static dyn System, settings: Settings, script: &Script) -> Result<Run, Diagnostic> {
        let played = play::play_with(
            script,
            system,
            settings.clone(),
            RecordOptions { headless: true, ..RecordOptions::default() },
        )?;
        Ok(Run { system, settings, schedule: played.schedule, end: played.end.time })
    }

    pub fn begin(&self) -> Ahead {
        let start = self.system.start(&self.settings, RecordOptions::default());
        Timeline::new(start, self.schedule.clone()).look_ahead()
    }

    pub fn at(&self, until: Time) -> Box<dyn Engine> {
        stand_at(&mut self.begin(), until)
    }
}

/// Goes on to an instant, and stands there.
pub fn stand_at(run: &mut Ahead, until: Time) -> Box<dyn Engine> {
    while run.step(until).is_some() {}
    let mut engine = run.engine().fork();
    engine.advance(until);
    engine
}
