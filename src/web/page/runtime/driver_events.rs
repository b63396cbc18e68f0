//! Applies the driver's events to the application state, and opens the first run.

use std::rc::Rc;

use ui_strings::Strings;
use wasm_bindgen_futures::spawn_local;
use worker_api::presentation::Presentation;
use worker_api::{Diagnostic, Request, RunSource};
use yew::{Callback, UseReducerDispatcher};

use crate::model::intent::Intent;
use crate::model::live::LiveStrings;
use crate::model::shared_view::SharedView;
use crate::model::state::{AppState, Notice, StateAction, WorkerStatus};
use crate::platform::{clipboard, download, fragment, given_file, history, site, storage};
use crate::runtime::driver::{Driver, DriverEvent};
use crate::runtime::dropped_files::is_script;
use crate::runtime::presenting;

type Dispatch = UseReducerDispatcher<AppState>;

pub fn handle_event(driver: &Driver, dispatch: &Dispatch, strings: &'static Strings, event: DriverEvent) {
    let notify = |notice: Notice| dispatch.dispatch(StateAction::SetNotice(Some(notice)));
    match event {
        DriverEvent::WorkerStarting => dispatch.dispatch(StateAction::SetWorkerStatus(WorkerStatus::Starting)),
        DriverEvent::NothingToResume => restore_or_open_url(driver),
        DriverEvent::WorkerUnavailable => dispatch.dispatch(StateAction::SetWorkerStatus(WorkerStatus::Unavailable)),
        DriverEvent::WorkerDead => dispatch.dispatch(StateAction::SetWorkerStatus(WorkerStatus::Dead)),
        DriverEvent::TranslationUnavailable => notify(Notice::transient(strings.translation_failed)),
        DriverEvent::NarrationFinished => notify(Notice::transient(strings.scenario_over)),
        DriverEvent::RunReplaced { was_edited } => {
            dispatch.dispatch(StateAction::RunReplaced { was_edited });
            if was_edited {
                let action = Some((strings.back_to_your_run, Intent::Undo));
                notify(Notice { action, ..Notice::transient(strings.run_kept) });
            }
        }
        DriverEvent::Screenshots(screenshots) => {
            dispatch.dispatch(StateAction::SetScreenshots(Some(Rc::new(screenshots))))
        }
        DriverEvent::PresentationLink(fragment) => open_presentation(driver, dispatch, strings, &fragment),
        DriverEvent::SettingsChanged => dispatch.dispatch(StateAction::SettingsChanged),
        DriverEvent::WorkerRestarted => notify(Notice::transient(strings.simulator_restarted)),
        DriverEvent::View { view, notice } => {
            dispatch.dispatch(StateAction::SetView(SharedView(view)));
            if let Some(notice) = notice {
                let action = notice.is_undoable.then_some((strings.undo, Intent::Undo));
                notify(Notice { action, ..Notice::transient(notice.text) });
            }
        }
        DriverEvent::Script(text) => dispatch.dispatch(StateAction::SetScript(text.into())),
        DriverEvent::ScriptAccepted => dispatch.dispatch(StateAction::SetDraft(None)),
        DriverEvent::Link(fragment) => copy_link(dispatch.clone(), fragment),
        DriverEvent::Outcomes(outcomes) => dispatch.dispatch(StateAction::SetOutcomes(outcomes.map(Rc::new))),
        DriverEvent::Comparison(comparison) => dispatch.dispatch(StateAction::SetComparison(comparison)),
        DriverEvent::History(history) => dispatch.dispatch(StateAction::SetHistory(Rc::from(history))),
        DriverEvent::WhatIfs(what_ifs) => dispatch.dispatch(StateAction::SetWhatIfs(Rc::new(what_ifs))),
        DriverEvent::Transcript(text) => download::download_text("transcript.txt", &text),
        DriverEvent::EventLocated(entry) => dispatch.dispatch(StateAction::SelectEvent(Some(entry))),
        DriverEvent::Playing(playing) => dispatch.dispatch(StateAction::SetPlaying(playing)),
        DriverEvent::StopReason(reason) => dispatch.dispatch(StateAction::SetStopReason(reason)),
        DriverEvent::Live(live) => dispatch.dispatch(StateAction::SetLive(live)),
        DriverEvent::LiveUnreachable => {
            notify(Notice { is_sticky: true, ..Notice::transient(LiveStrings::of(strings).unreachable) });
            if driver.view().is_none() {
                driver.open_default();
            }
        }
        DriverEvent::LiveCommand { text, is_applied } => {
            dispatch.dispatch(StateAction::LiveCommand { text, is_applied })
        }
        DriverEvent::Rejected { request, error } => report_rejection(driver, dispatch, strings, *request, error),
    }
}

fn open_presentation(driver: &Driver, dispatch: &Dispatch, strings: &'static Strings, fragment: &str) {
    match Presentation::from_link(fragment) {
        Some(presentation) => presenting::open(driver, dispatch, presentation),
        None => {
            let notice = Notice { is_sticky: true, ..Notice::transient(strings.broken_presentation) };
            dispatch.dispatch(StateAction::SetNotice(Some(notice)));
            if driver.view().is_none() {
                fragment::clear();
                driver.open_default();
            }
        }
    }
}

/// Shows the worker's error where the request was made. Falls back to the opening scenario if no run could be opened.
fn report_rejection(
    driver: &Driver,
    dispatch: &Dispatch,
    strings: &'static Strings,
    request: Request,
    error: Diagnostic,
) {
    match request {
        Request::Open { source: RunSource::Script { .. } } => {
            dispatch.dispatch(StateAction::SetScriptError(Some(error)))
        }
        Request::Open { source } => {
            let is_link = matches!(source, RunSource::Link { .. });
            let heading = if is_link { strings.broken_link } else { strings.not_applied };
            let notice = Notice {
                hint: error.hint.to_string(),
                is_sticky: true,
                ..Notice::transient(format!("{heading}{}{}", strings.colon, error.message))
            };
            dispatch.dispatch(StateAction::SetNotice(Some(notice)));
            if driver.view().is_none() && source != site::opening_scenario() {
                fragment::clear();
                driver.open_default();
            }
        }
        // A settings field has a single line, so the location is dropped.
        Request::Configure { .. } => {
            dispatch.dispatch(StateAction::CommandRejected(Diagnostic { line: 0, column: 0, ..error }));
        }
        // A request made while the page was loading had no run to apply to.
        _ if driver.view().is_none() => {}
        _ => dispatch.dispatch(StateAction::CommandRejected(error)),
    }
}

/// Opens the file that `netsplit open FILE` serves, if there is one; otherwise calls [`restore_or_open_url`].
pub fn open_initial(driver: Rc<Driver>, on_intent: Callback<Intent>) {
    let Some(name) = given_file::name().filter(|_| !history::is_revisit()) else { return restore_or_open_url(&driver) };
    spawn_local(async move {
        let Some(file) = given_file::fetch(&name).await else { return restore_or_open_url(&driver) };
        // A recorded history is shown on top of a run, so one must be open.
        if !is_script(&file).await {
            driver.open(site::opening_scenario());
        }
        on_intent.emit(Intent::ImportFiles { files: vec![file], with_sessions: false });
    });
}

/// Restores the saved run when a history entry is revisited; otherwise opens the run in the URL.
pub fn restore_or_open_url(driver: &Driver) {
    let (index, is_revisit) = history::init_entry();
    driver.set_entry_index(index);
    match storage::load_run(index).filter(|_| is_revisit) {
        Some((text, at)) => driver.open(RunSource::Resume { text, at }),
        None => driver.open_from_url(),
    }
}

fn copy_link(dispatch: Dispatch, fragment: String) {
    fragment::replace(&fragment);
    let url = fragment::url();
    spawn_local(async move {
        let copied = clipboard::copy_to_clipboard(&url).await;
        dispatch.dispatch(StateAction::LinkCreated { url, copied });
    });
}
