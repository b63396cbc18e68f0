//! "Why?", asked of whatever is pointed at, and each proof opened as a branch.

use std::rc::Rc;

use worker_api::why::{Cause, Question, Removal, WhyRequest};
use worker_api::{Request, ScheduleEdit};
use yew::UseReducerDispatcher;

use crate::driver::Driver;
use crate::state::asked::Asked;
use crate::state::selection::Selection;
use crate::state::{self, DrawerView, State};
use crate::workers::inquirer::Found;

/// What is asked about, or else the event that is picked out, what is selected, or else whatever strikes most.
pub fn ask(driver: &Rc<Driver>, dispatch: &UseReducerDispatcher<State>, state: &State, question: Option<Question>) {
    let Some(seen) = &state.seen else { return };
    driver.play(false);
    let event = state.event.filter(|_| state.drawer.is_some_and(DrawerView::reads_trace)).map(Question::Event);
    let selected = match state.selection {
        Some(Selection::Node(id)) => Some(Question::Node(id)),
        Some(Selection::Operation(id)) => Some(Question::Operation(id)),
        Some(Selection::Flight(number)) => driver.trail().flight(number).0.map(|entry| Question::Event(entry.number)),
        Some(Selection::Link(..) | Selection::Group(_)) | None => None,
    };
    let question = question.or(event).or(selected).unwrap_or(Question::MostNotable);
    let at = driver.position();
    let asked = Asked {
        question: question.clone(),
        at,
        branch: seen.timeline.branch,
        answer: None,
        is_over: false,
        problem: None,
    };
    dispatch.dispatch(state::Change::Asked(Some(Rc::new(asked.clone()))));
    let inquiry = WhyRequest { script: state.script.to_string(), at: Some(at), question };
    let (speaker, dispatch) = (driver.clone(), dispatch.clone());
    driver.desk.inquirer.begin(inquiry, move |found| {
        let mut asked = asked.clone();
        asked.is_over = !matches!(found, Found::So(_));
        match found {
            Found::So(mut answer) | Found::All(mut answer) => {
                speaker.desk.language.translate(&mut answer);
                asked.answer = Some(answer);
            }
            Found::Nothing(mut problem) => {
                speaker.desk.language.translate(&mut problem);
                asked.problem = Some(problem);
            }
        }
        dispatch.dispatch(state::Change::Asked(Some(Rc::new(asked))));
    });
}

/// What is known so far stays.
pub fn stop(driver: &Driver, dispatch: &UseReducerDispatcher<State>, state: &State) {
    driver.desk.inquirer.stop();
    let asked = state.asked.as_ref().map(|asked| Rc::new(Asked { is_over: true, ..(**asked).clone() }));
    dispatch.dispatch(state::Change::Asked(asked));
}

/// The same run without these, as a branch of the one that was asked about.
pub fn without(driver: &Driver, state: &State, causes: &[Cause]) {
    let (Some(asked), Some(seen)) = (&state.asked, &state.seen) else { return };
    if seen.timeline.branch != asked.branch {
        driver.ask(Request::SwitchBranch { branch: asked.branch });
    }
    driver.seek(asked.at);
    let (mut changes, mut lines) = (Vec::new(), Vec::new());
    for cause in causes {
        match &cause.undo {
            Removal::Entry(entry) => changes.push(ScheduleEdit::Remove { entry: *entry }),
            Removal::Setting(line) => lines.push(line.as_str()),
        }
    }
    if !changes.is_empty() {
        driver.ask(Request::Edit { changes });
    }
    if !lines.is_empty() {
        driver.ask(Request::Configure { line: lines.join("\n"), amend: false });
    }
}
