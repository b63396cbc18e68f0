//! Opening, resetting and undoing runs.

use stage::placement::arrangement::Arrangement;
use ui_strings::fill;
use worker_api::frame::Position;
use worker_api::fuzz::Counterexample;
use worker_api::{Request, RunSource};

use super::Handler;
use crate::model::state::StateAction;
use crate::model::tour::TourStep;
use crate::platform::history;

impl Handler<'_> {
    pub(super) fn open_scenario(&self, system: String, name: String) {
        self.update(StateAction::SetTourStep(TourStep::Inactive));
        self.update(StateAction::SetPanel(None));
        self.update(StateAction::Select(None));
        self.driver.navigate_to(RunSource::FreePlay { system, name });
        self.driver.play_as_lesson();
        self.driver.set_playing(!self.is_stepping());
    }

    pub(super) fn run_script(&self, text: String) {
        self.driver.set_playing(false);
        self.driver.navigate_to(RunSource::Script { text });
        if !self.is_stepping() {
            self.driver.play_once_open();
        }
    }

    pub(super) fn open_counterexample(&self, counterexample: &Counterexample) {
        self.update(StateAction::SetTourStep(TourStep::Inactive));
        self.update(StateAction::Select(None));
        self.update(StateAction::SetDrawer(None));
        self.driver.set_playing(false);
        let label = fill(self.state.strings.fuzz_branch, &[&counterexample.seed]);
        self.driver.navigate_to(RunSource::Counterexample { text: counterexample.script.clone(), label: label.into() });
    }

    pub(super) fn open_side_by_side(&self) {
        if let Some(branches) = &self.state.comparison {
            let scripts = branches.comparison.scripts.each_ref().map(String::as_str);
            self.driver.open_side_by_side(scripts, self.driver.position());
        }
    }

    pub(super) fn reset_scene(&self) {
        let driver = self.driver;
        driver.set_playing(false);
        self.update(StateAction::SetLoopRange(None));
        self.update(StateAction::Select(None));
        self.update(StateAction::SetArrangement(Arrangement::default()));
        match &self.state.view {
            Some(view) if !view.run.scenario.is_empty() => {
                let source = RunSource::FreePlay { system: view.run.system.clone(), name: view.run.scenario.clone() };
                // Navigate if the run was edited, so that Back returns to the edits.
                if view.undo.is_some() {
                    driver.navigate_to(source)
                } else {
                    driver.open(source)
                }
                // A presentation has its own stops.
                if self.state.presentation_step.is_none() {
                    driver.play_as_lesson();
                }
            }
            _ => driver.seek(Position::default()),
        }
    }

    /// Undoes the last edit. If there is none, returns to the edited run that this one replaced.
    pub(super) fn undo(&self) {
        self.update(StateAction::SetNotice(None));
        if self.state.has_previous_run && self.state.view.as_ref().is_some_and(|view| view.undo.is_none()) {
            history::back();
        } else {
            self.driver.send(Request::Undo);
        }
    }
}
