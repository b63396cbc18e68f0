//! What becomes of the driver's reports on the page.

use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use worker_api::history::CheckOptions;
use worker_api::{Diagnostic, Request, RunSource};
use yew::{Callback, UseReducerDispatcher};

use crate::browser::entries;
use crate::browser::fragment;
use crate::browser::given;
use crate::browser::memory;
use crate::browser::site;
use crate::driver::{Driver, Report};
use crate::intent::{Intent, telling};
use crate::lecture::Lecture;
use crate::state::seen::Seen;
use crate::state::{Change, EngineState, Notice, Panel, State};
use crate::words::Words;
use crate::workers::recordings::is_script;

pub fn receive(driver: &Driver, dispatch: &UseReducerDispatcher<State>, words: &'static Words, report: Report) {
    match report {
        Report::Starting => dispatch.dispatch(Change::Engine(EngineState::Starting)),
        Report::Vacant => open_first(driver),
        Report::Unreached => dispatch.dispatch(Change::Engine(EngineState::Unreached)),
        Report::Dead => dispatch.dispatch(Change::Engine(EngineState::Dead)),
        Report::Untranslated => dispatch.dispatch(Change::Notice(Some(Notice::brief(words.untranslated)))),
        Report::StoryOver => dispatch.dispatch(Change::Notice(Some(Notice::brief(words.story_over)))),
        Report::Left { is_own } => {
            dispatch.dispatch(Change::Left { is_own });
            if is_own {
                let offers = Some((words.back_to_yours, Intent::Undo));
                dispatch.dispatch(Change::Notice(Some(Notice { offers, ..Notice::brief(words.run_kept) })));
            }
        }
        Report::Album(plates) => dispatch.dispatch(Change::Album(Some(Rc::new(plates)))),
        Report::Lecture(fragment) => match Lecture::linked(&fragment) {
            Some(lecture) => telling::open(driver, dispatch, lecture),
            None => {
                let notice = Notice { lasting: true, ..Notice::brief(words.broken_lecture) };
                dispatch.dispatch(Change::Notice(Some(notice)));
                if driver.view().is_none() {
                    fragment::clear();
                    driver.open_default();
                }
            }
        },
        Report::Conditions => dispatch.dispatch(Change::HasSet),
        Report::Restarted => dispatch.dispatch(Change::Notice(Some(Notice::brief(words.restarted)))),
        Report::View { view, notice } => {
            dispatch.dispatch(Change::Seen(Seen(view)));
            if let Some(said) = notice {
                let offers = said.of_edit.then_some((words.undo, Intent::Undo));
                dispatch.dispatch(Change::Notice(Some(Notice { offers, ..Notice::brief(said.words) })));
            }
        }
        Report::Script(text) => dispatch.dispatch(Change::Script(text.into())),
        Report::Ran => dispatch.dispatch(Change::Draft(None)),
        Report::Link(fragment) => offer_link(dispatch.clone(), fragment),
        Report::Outcomes(outcomes) => dispatch.dispatch(Change::Outcomes(outcomes.map(Rc::new))),
        Report::Compared(compared) => dispatch.dispatch(Change::Comparison(compared)),
        Report::Hearing(hearing) => dispatch.dispatch(Change::Hearing(Rc::from(hearing))),
        Report::Prospects(prospects) => dispatch.dispatch(Change::Prospects(Rc::new(prospects))),
        Report::Transcript(text) => fragment::download("transcript.txt", &text),
        Report::Pointed(entry) => dispatch.dispatch(Change::Event(Some(entry))),
        Report::Playing(playing) => dispatch.dispatch(Change::Playing(playing)),
        Report::Refused { request, problem } => match *request {
            Request::Open { source: RunSource::Script { .. } } => {
                dispatch.dispatch(Change::ScriptProblem(Some(problem)))
            }
            Request::Open { source } => {
                let broken = matches!(source, RunSource::Link { .. });
                let head = if broken { words.broken_link } else { words.refused };
                let notice = Notice {
                    hint: problem.hint.to_string(),
                    lasting: true,
                    ..Notice::brief(format!("{head}{}{}", words.colon, problem.message))
                };
                dispatch.dispatch(Change::Notice(Some(notice)));
                if driver.view().is_none() && source != site::opening() {
                    fragment::clear();
                    driver.open_default();
                }
            }
            // A field has no lines.
            Request::Configure { .. } => {
                dispatch.dispatch(Change::LineProblem(Diagnostic { line: 0, column: 0, ..problem }));
            }
            // What was asked while the page still loads had nothing to be done to.
            _ if driver.view().is_none() => {}
            _ => dispatch.dispatch(Change::LineProblem(problem)),
        },
    }
}

/// What the page begins with: a file that came with its address, or else what [`open_first`] finds.
pub fn begin(driver: Rc<Driver>, on: Callback<Intent>) {
    let Some(name) = given::name().filter(|_| !entries::was_here()) else { return open_first(&driver) };
    spawn_local(async move {
        let Some(file) = given::fetch(&name).await else { return open_first(&driver) };
        // A recording is shown beside a run.
        if !is_script(&file).await {
            driver.open(site::opening());
        }
        on.emit(Intent::Judge { file, terms: CheckOptions::default() });
    });
}

/// Whoever was here before finds the run as they left it; others what the address names.
pub fn open_first(driver: &Driver) {
    let (place, was_here) = entries::arrive();
    driver.stand_at(place);
    match memory::kept_run(place).filter(|_| was_here) {
        Some((text, at)) => driver.open(RunSource::Resume { text, at }),
        None => driver.open_address(),
    }
}

fn offer_link(dispatch: UseReducerDispatcher<State>, fragment: String) {
    fragment::put(&fragment);
    let address = fragment::address();
    spawn_local(async move {
        let copied = fragment::copied(&address).await;
        dispatch.dispatch(Change::Linked { address, copied });
    });
}

/// Puts text into the clipboard, or before the eyes of whoever has none.
pub fn offer_text(dispatch: UseReducerDispatcher<State>, words: &'static Words, text: String) {
    spawn_local(async move {
        dispatch.dispatch(if fragment::copied(&text).await {
            Change::Notice(Some(Notice::brief(words.text_copied)))
        } else {
            Change::Panel(Some(Panel::Text(text)))
        });
    });
}
