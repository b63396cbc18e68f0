//! The inputs that determine a run, from which it can be replayed at any time.

use engine::Engine;
use engine::schedule::Schedule;
use engine::system::{RecordOptions, Settings, System};

use crate::timeline::{Replay, Timeline};

#[derive(Clone)]
pub struct RunInputs {
    pub system: &'static dyn System,
    pub settings: Settings,
    pub schedule: Schedule,
}

impl RunInputs {
    /// Boots a new run.
    pub fn start(&self) -> Box<dyn Engine> {
        self.system.start(&self.settings, RecordOptions::default())
    }

    /// A replay from the start of the run.
    pub fn replay(&self) -> Replay {
        self.replay_with(RecordOptions::default())
    }

    pub fn replay_with(&self, options: RecordOptions) -> Replay {
        Timeline::new(self.system.start(&self.settings, options), self.schedule.clone()).replay_from_cursor()
    }
}
