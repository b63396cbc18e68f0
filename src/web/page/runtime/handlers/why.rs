//! "Why?" queries, their counterfactual branches, and showing causes in the space-time diagram.

use std::rc::Rc;

use stage::selection::Selection;
use worker_api::frame::Position;
use worker_api::status::StatusLevel;
use worker_api::why::{Cause, Question, Removal, WhyRequest};
use worker_api::{Request, ScheduleEdit};
use yew::UseReducerDispatcher;

use super::Handler;
use crate::model::panel::DrawerView;
use crate::model::playback::StopReason;
use crate::model::state::{AppState, StateAction};
use crate::model::why::WhyState;
use crate::runtime::driver::Driver;
use crate::runtime::why_runner::WhyUpdate;

impl Handler<'_> {
    pub(super) fn ask_why(&self, question: Option<Question>) {
        let question = question.unwrap_or_else(|| self.default_question());
        start_query(self.driver, self.dispatch, &self.state.script, question);
    }

    /// Asks about the selected trace entry, else the selection on the stage, else the run as a whole. A node often stays
    /// selected after an action, so a status that reports trouble comes before it.
    fn default_question(&self) -> Question {
        let state = self.state;
        let event = state.selected_event.filter(|_| state.drawer.is_some_and(DrawerView::needs_trace));
        let is_healthy = state.view.as_ref().is_none_or(|view| view.frame.status.level == StatusLevel::Healthy);
        let selected = match state.selection {
            Some(Selection::Node(id)) => is_healthy.then_some(Question::Node(id)),
            Some(Selection::Operation(id)) => Some(Question::Operation(id)),
            Some(Selection::Message(message)) => self.driver.trace().send_number(message).map(Question::Event),
            Some(Selection::Link(..) | Selection::Group(_) | Selection::Zone(_)) | None => None,
        };
        event.map(Question::Event).or(selected).unwrap_or(Question::MostNotable)
    }

    /// Stops the query and keeps its partial answer.
    pub(super) fn stop_why(&self) {
        self.driver.services.why_runner.stop();
        if let Some(mut why) = self.state.why.as_deref().cloned() {
            why.is_finished = true;
            self.update(StateAction::UpdateWhy(Rc::new(why)));
        }
    }

    pub(super) fn close_why(&self) {
        self.driver.services.why_runner.stop();
        self.update(StateAction::SetWhy(None));
    }

    pub(super) fn replay_story(&self, from: Position) {
        self.close_why();
        self.select(None);
        self.driver.send(Request::ReplayStory { from });
        self.driver.set_playing(!self.is_stepping());
    }

    /// Branches from the queried run with `causes` removed.
    pub(super) fn branch_without(&self, causes: &[Cause]) {
        let Handler { driver, state, .. } = *self;
        let Some(why) = &state.why else { return };
        driver.seek(why.at);
        let (mut changes, mut lines) = (Vec::new(), Vec::new());
        for cause in causes {
            match &cause.undo {
                Removal::Entry(entry) => changes.push(ScheduleEdit::Remove { entry: *entry }),
                Removal::Setting(line) => lines.push(line.as_str()),
            }
        }
        if !changes.is_empty() {
            driver.send(Request::Edit { changes });
        }
        if !lines.is_empty() {
            driver.send(Request::Configure { line: lines.join("\n"), amend: false });
        }
    }

    pub(super) fn show_entry(&self, entry: u32, at: Position) {
        self.pause_and_open_diagram();
        self.update(StateAction::SelectEvent(Some(entry)));
        self.driver.seek(at);
    }

    pub(super) fn explain_message(&self, message: u64) {
        self.pause_and_open_diagram();
        self.update(StateAction::SelectEvent(None));
        let (driver, dispatch, script) = (self.driver.clone(), self.dispatch.clone(), self.state.script.clone());
        self.driver
            .select_send_event(message, move |sent| start_query(&driver, &dispatch, &script, Question::Event(sent)));
    }

    pub(super) fn show_cause(&self, at: Position) {
        self.pause_and_open_diagram();
        self.driver.seek(at);
        self.driver.select_event_at(at);
    }

    fn pause_and_open_diagram(&self) {
        self.driver.stop(StopReason::Interruption);
        self.update(StateAction::SetDrawer(Some(DrawerView::Diagram)));
    }
}

/// Pauses the run, and asks a question about its current position.
fn start_query(driver: &Rc<Driver>, dispatch: &UseReducerDispatcher<AppState>, script: &str, question: Question) {
    let Some(view) = driver.view() else { return };
    driver.stop(StopReason::Interruption);
    let why = WhyState::new(question.clone(), &view);
    dispatch.dispatch(StateAction::SetWhy(Some(Rc::new(why.clone()))));
    let request = WhyRequest { script: script.to_string(), at: Some(why.at), question };
    let runner = &driver.services.why_runner;
    let (driver, dispatch) = (driver.clone(), dispatch.clone());
    runner.start(request, move |update| {
        let mut why = why.clone();
        why.is_finished = !matches!(update, WhyUpdate::Partial(_));
        match update {
            WhyUpdate::Partial(mut answer) | WhyUpdate::Complete(mut answer) => {
                driver.services.translator.translate(&mut answer);
                why.answer = Some(answer);
            }
            WhyUpdate::Failed(mut error) => {
                driver.services.translator.translate(&mut error);
                why.error = Some(error);
            }
        }
        dispatch.dispatch(StateAction::UpdateWhy(Rc::new(why)));
    });
}
