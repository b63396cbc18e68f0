//! Handles the intents for editing and giving a presentation, and for exporting an incident report.

use std::rc::Rc;

use worker_api::MarkKind;
use worker_api::frame::Position;
use worker_api::presentation::{Presentation, PresentationStep, SceneRun, Stop};
use yew::UseReducerDispatcher;

use crate::model::incident_report::{IncidentReport, Screenshot};
use crate::model::intent::PresentationCommand;
use crate::model::shared_view::SharedView;
use crate::model::state::{AppState, Notice, StateAction};
use crate::platform::{download, fragment, speaker_notes, storage};
use crate::runtime::copy_text::copy_text;
use crate::runtime::driver::Driver;

type Dispatch = UseReducerDispatcher<AppState>;

pub fn handle_command(driver: &Driver, dispatch: &Dispatch, state: &AppState, command: PresentationCommand) {
    match command {
        PresentationCommand::SetTitle(title) => {
            edit_presentation(dispatch, state, |presentation| presentation.title = title)
        }
        PresentationCommand::AddStop(note) => {
            let Some(view) = &state.view else { return };
            let stop = Stop { at: driver.position(), note };
            edit_presentation(dispatch, state, |presentation| {
                presentation.add_stop(scene_run(view, &state.script), stop)
            });
        }
        PresentationCommand::RemoveStop { scene, stop } => {
            edit_presentation(dispatch, state, |presentation| presentation.remove_stop(scene, stop))
        }
        PresentationCommand::CopyLink => {
            let url = format!("{}#{}", fragment::base_url(), state.presentation.to_link());
            copy_text(dispatch.clone(), state.strings, url);
        }
        PresentationCommand::Start => {
            dispatch.dispatch(StateAction::SetPresenting(true));
            go_to_step(driver, dispatch, state, &state.presentation, PresentationStep::default(), true);
        }
        PresentationCommand::GoTo(step) => go_to_step(driver, dispatch, state, &state.presentation, step, true),
        // A second click during playback jumps straight to the stop.
        PresentationCommand::Step { forward: true } if driver.stop_position().is_some() => {
            let to = driver.stop_position().unwrap_or_default();
            driver.set_playing(false);
            driver.seek(to);
        }
        PresentationCommand::Step { forward } => {
            let next = state.presentation_step.and_then(|step| state.presentation.adjacent_step(step, forward));
            match next {
                Some(step) => go_to_step(driver, dispatch, state, &state.presentation, step, !forward),
                None => {
                    dispatch.dispatch(StateAction::SetNotice(Some(Notice::transient(state.strings.presentation_over))))
                }
            }
        }
        PresentationCommand::OpenNotes => {
            *driver.services.notes_window.borrow_mut() = speaker_notes::open();
            show_notes(driver, state, &state.presentation, state.presentation_step.unwrap_or_default());
        }
    }
}

/// Starts a presentation that was loaded from a link.
pub fn open(driver: &Driver, dispatch: &Dispatch, presentation: Presentation) {
    if let Some(scene) = presentation.scenes.first() {
        driver.open(scene.run.source());
        dispatch.dispatch(StateAction::SetPresenting(true));
        dispatch.dispatch(StateAction::SetPresentationStep(Some(PresentationStep::default())));
    }
    dispatch.dispatch(StateAction::SetPresentation(Rc::new(presentation)));
}

fn edit_presentation(dispatch: &Dispatch, state: &AppState, edit: impl FnOnce(&mut Presentation)) {
    let mut presentation = (*state.presentation).clone();
    edit(&mut presentation);
    storage::save_presentation(&presentation.to_text());
    dispatch.dispatch(StateAction::SetPresentation(Rc::new(presentation)));
}

/// Refers to an unmodified scenario by name, and stores any other run as a script.
fn scene_run(view: &SharedView, script: &str) -> SceneRun {
    let run = &view.run;
    // The workload that follows an opening is not part of its scenario.
    let is_past_the_end = run.lesson.as_ref().is_none_or(|lesson| view.frame.at > lesson.end);
    let is_free_play = is_past_the_end && view.workload.as_ref().is_some_and(|switch| switch.is_on);
    if run.scenario.is_empty() || view.undo.is_some() || is_free_play {
        return SceneRun::Script(script.to_owned());
    }
    SceneRun::Scenario { system: run.system.clone(), name: run.scenario.clone() }
}

/// Moves to a step, by seeking if `at_once` is set or the scene changes, and otherwise by playing up to it.
fn go_to_step(
    driver: &Driver,
    dispatch: &Dispatch,
    state: &AppState,
    presentation: &Presentation,
    step: PresentationStep,
    at_once: bool,
) {
    let Some(scene) = presentation.scenes.get(step.scene) else { return };
    let is_open = state.presentation_step.is_some_and(|here| here.scene == step.scene);
    dispatch.dispatch(StateAction::SetPresentationStep(Some(step)));
    show_notes(driver, state, presentation, step);
    let to = presentation.stop(step).map_or_else(Position::default, |stop| stop.at);
    match (is_open, at_once) {
        (true, false) => driver.play_to(to),
        (true, true) => {
            driver.set_playing(false);
            driver.seek(to);
        }
        (false, _) => {
            driver.set_playing(false);
            driver.navigate_to_position(scene.run.source(), to);
        }
    }
}

fn show_notes(driver: &Driver, state: &AppState, presentation: &Presentation, step: PresentationStep) {
    let note = |step: Option<PresentationStep>| {
        step.and_then(|step| presentation.stop(step)).map_or("", |stop| stop.note.as_str())
    };
    if let Some(window) = &*driver.services.notes_window.borrow() {
        let next = note(presentation.adjacent_step(step, true));
        let next = if next.is_empty() {
            String::new()
        } else {
            format!("{}{}{next}", state.strings.next_note, state.strings.colon)
        };
        speaker_notes::show(window, &presentation.title, note(Some(step)), &next);
    }
}

/// Starts capturing screenshots of every note and of the displayed instant.
pub fn capture_incident(driver: &Driver, view: &SharedView) {
    let narrated = view.timeline.marks.iter().filter(|mark| mark.kind == MarkKind::Caption).map(|mark| mark.at);
    let mut instants: Vec<Position> = narrated.chain([driver.position()]).collect();
    instants.sort();
    instants.dedup();
    driver.capture_screenshots(instants);
}

/// Builds the incident report from the captured screenshots and downloads it.
pub fn download_incident(state: &AppState, background: &str, screenshots: &[Screenshot]) {
    let Some(view) = &state.view else { return };
    let note_at = |screenshot: &Screenshot| {
        let marks =
            view.timeline.marks.iter().filter(|mark| mark.kind == MarkKind::Caption && mark.at == screenshot.at);
        marks.map(|mark| mark.text.as_str()).collect::<Vec<_>>().join(" ")
    };
    let title = if state.incident_title.is_empty() { view.run.caption.as_str() } else { &state.incident_title };
    let report = IncidentReport {
        title,
        run: &view.run,
        notes: screenshots.iter().map(|screenshot| (note_at(screenshot), screenshot.clone())).collect(),
        script: &state.script,
        base_url: &fragment::base_url(),
        background,
    };
    download::download_html("incident.html", &report.to_html(state.strings));
}
