//! A played script that can be replayed to any time.

use crate::timeline::{Replay, Timeline};
use engine::Engine;
use engine::play;
use engine::schedule::Schedule;
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings, System, Systems};
use sim::Time;
use worker_api::Diagnostic;

pub struct ScriptRun {
    pub system: &'static dyn System,
    settings: Settings,
    schedule: Schedule,
    /// The end of the script.
    pub end: Time,
}

impl ScriptRun {
    /// # Errors
    /// The first invalid line of the script.
    pub fn parse(systems: Systems, text: &str) -> Result<ScriptRun, Diagnostic> {
        let script = Script::parse(text)?;
        let (system, settings) = system::settings(systems, &script)?;
        ScriptRun::play(system, settings, &script)
    }

    /// # Errors
    /// The first line that the system does not accept.
    pub fn play(system: &'static dyn System, settings: Settings, script: &Script) -> Result<ScriptRun, Diagnostic> {
        let playback = play::play_with(
            script,
            system,
            settings.clone(),
            RecordOptions { headless: true, ..RecordOptions::default() },
        )?;
        Ok(ScriptRun { system, settings, schedule: playback.schedule, end: playback.end.time })
    }

    pub fn replay(&self) -> Replay {
        let start = self.system.start(&self.settings, RecordOptions::default());
        Timeline::new(start, self.schedule.clone()).replay_from_cursor()
    }

    pub fn snapshot_at(&self, until: Time) -> Box<dyn Engine> {
        advance_and_fork(&mut self.replay(), until)
    }
}

/// Advances the replay to `until`, and returns a copy of its run with the clock at exactly that time.
pub fn advance_and_fork(run: &mut Replay, until: Time) -> Box<dyn Engine> {
    while run.step(until).is_some() {}
    let mut engine = run.engine().fork();
    engine.advance(until);
    engine
}
