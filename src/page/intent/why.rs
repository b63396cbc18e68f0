//! Handles "Why?": starts and stops a query, and opens its counterfactual runs as branches.

use std::rc::Rc;

use worker_api::why::{Cause, Question, Removal, WhyRequest};
use worker_api::{Request, ScheduleEdit};
use yew::UseReducerDispatcher;

use crate::driver::Driver;
use crate::state::selection::Selection;
use crate::state::why::WhyState;
use crate::state::{self, AppState, DrawerView};
use crate::workers::why_runner::WhyUpdate;

/// Starts a query. Without a `question` it asks about the selected event, else the selection, else the run as a whole.
pub fn ask(
    driver: &Rc<Driver>,
    dispatch: &UseReducerDispatcher<AppState>,
    state: &AppState,
    question: Option<Question>,
) {
    let Some(view) = &state.view else { return };
    driver.set_playing(false);
    let event = state.selected_event.filter(|_| state.drawer.is_some_and(DrawerView::needs_trace)).map(Question::Event);
    let selected = match state.selection {
        Some(Selection::Node(id)) => Some(Question::Node(id)),
        Some(Selection::Operation(id)) => Some(Question::Operation(id)),
        Some(Selection::Message(number)) => {
            driver.trace().send_and_end(number).0.map(|entry| Question::Event(entry.number))
        }
        Some(Selection::Link(..) | Selection::Group(_)) | None => None,
    };
    let question = question.or(event).or(selected).unwrap_or(Question::MostNotable);
    let at = driver.position();
    let query = WhyState {
        question: question.clone(),
        at,
        branch: view.timeline.branch,
        answer: None,
        is_finished: false,
        error: None,
    };
    dispatch.dispatch(state::StateAction::SetWhy(Some(Rc::new(query.clone()))));
    let inquiry = WhyRequest { script: state.script.to_string(), at: Some(at), question };
    let (translating_driver, dispatch) = (driver.clone(), dispatch.clone());
    driver.services.why_runner.start(inquiry, move |progress| {
        let mut query = query.clone();
        query.is_finished = !matches!(progress, WhyUpdate::Partial(_));
        match progress {
            WhyUpdate::Partial(mut answer) | WhyUpdate::Complete(mut answer) => {
                translating_driver.services.translator.translate(&mut answer);
                query.answer = Some(answer);
            }
            WhyUpdate::Failed(mut error) => {
                translating_driver.services.translator.translate(&mut error);
                query.error = Some(error);
            }
        }
        dispatch.dispatch(state::StateAction::SetWhy(Some(Rc::new(query))));
    });
}

/// Stops the query and keeps its partial answer.
pub fn stop(driver: &Driver, dispatch: &UseReducerDispatcher<AppState>, state: &AppState) {
    driver.services.why_runner.stop();
    let query = state.why.as_ref().map(|query| Rc::new(WhyState { is_finished: true, ..(**query).clone() }));
    dispatch.dispatch(state::StateAction::SetWhy(query));
}

/// Branches from the queried run with `causes` removed.
pub fn branch_without(driver: &Driver, state: &AppState, causes: &[Cause]) {
    let (Some(query), Some(view)) = (&state.why, &state.view) else { return };
    if view.timeline.branch != query.branch {
        driver.send(Request::SwitchBranch { branch: query.branch });
    }
    driver.seek(query.at);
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
