//! User intents and their handlers. Buttons, keys and gestures all emit an [`Intent`].

mod why;
pub mod keyboard;
pub mod fault_edit;
pub mod presenting;
pub mod actions;

use std::rc::Rc;

use describe::NodeId;
use wasm_bindgen::JsCast;
use web_sys::{File, HtmlElement, MouseEvent};
use worker_api::frame::Position;
use worker_api::fuzz::{Counterexample, FuzzTarget};
use worker_api::history::CheckOptions;
use worker_api::why::{Cause, Question};
use worker_api::{Request, RunSource, ScheduleEdit, comparison};
use yew::{Callback, UseReducerDispatcher};

use self::presenting::PresentationCommand;
use crate::axis::TimeScale;
use crate::browser::fragment;
use crate::browser::history;
use crate::browser::storage;
use crate::browser::theme;
use crate::driver::Driver;
use crate::driver::playback::{PlaybackMode, PlaybackSpeed};
use crate::driver_events;
use crate::hooks::focused_element;
use crate::recording;
use crate::stage::input::gesture::Tool;
use crate::stage::placement::arrangement::Arrangement;
use crate::stage::placement::geometry::point;
use crate::state::cursors::Cursors;
use crate::state::loop_range::LoopRange;
use crate::state::selection::Selection;
use crate::state::tour::TourStep;
use crate::state::{self, AppState, DrawerView, Panel};
use crate::strings::fill;
use crate::strings::state_text;
use crate::workers::recordings::ImportedHistory;

#[derive(Clone, Debug, PartialEq)]
pub enum Intent {
    Select(Option<Selection>),
    /// Applies script commands at the displayed instant.
    RunCommand(String),
    /// Sets an option, a seeded bug or the seed, given as a script line.
    ChangeSetting(String),
    PlayPause,
    StepEvents(i64),
    StepMark {
        forward: bool,
    },
    SeekToStart,
    SeekToEnd,
    Seek(Position),
    SetSpeed(PlaybackSpeed),
    OpenScenario {
        system: String,
        name: String,
    },
    RunScript(String),
    /// Stores the user's edit of the script; `None` discards it.
    SetDraft(Option<Rc<str>>),
    /// Moves the focus from an input field to the drawer around it.
    LeaveField,
    SwitchBranch(u32),
    RenameBranch(u32, String),
    /// Applies changes to the schedule, which creates a branch.
    EditSchedule(Vec<ScheduleEdit>),
    StepBurst {
        forward: bool,
    },
    SetScale(TimeScale),
    /// Shows or hides the measuring cursors.
    SetCursors(Option<Cursors>),
    /// Runs until a condition holds or a property is violated.
    RunUntil(String),
    /// Re-runs the schedule with many seeds.
    StartSampling,
    StopSampling,
    CompareBranches(u32, u32),
    /// Opens the compared branches on the side-by-side page.
    OpenSideBySide,
    StartFuzzing {
        target: FuzzTarget,
        first_seed: u64,
    },
    StopFuzzing,
    /// Opens a counterexample shortly before its violation.
    OpenCounterexample(Rc<Counterexample>),
    /// Selects a trace entry by its number.
    SelectEvent(Option<u32>),
    /// Selects a fault on the timeline by its schedule index.
    SelectFault(Option<u32>),
    /// Checks a file as a recorded history, or runs it if it is a script.
    CheckFile {
        file: File,
        options: CheckOptions,
    },
    /// Cancels the check and keeps showing the history.
    StopChecking,
    /// Closes the imported history and returns to the run's own.
    CloseRecording,
    /// Opens a recorded history from a URL fragment.
    OpenRecording(String),
    /// Downloads the result of checking the imported history.
    SaveVerdict,
    /// Seeks to `at` and selects a trace entry in the space-time diagram.
    ShowInDiagram {
        entry: u32,
        at: Position,
    },
    /// Asks "Why?". Without a question, asks about the selection or the run as a whole.
    AskWhy(Option<Question>),
    StopWhy,
    CloseWhy,
    /// Branches from the run that "Why?" was asked about, with these causes removed.
    BranchWithout(Vec<Cause>),
    /// Selects a message's send event in the space-time diagram, and asks why it happened.
    ExplainMessage(u64),
    /// Seeks to a position and selects its event in the space-time diagram.
    ShowCause(Position),
    DownloadTranscript,
    Undo,
    Share,
    /// Copies a node's state to the clipboard as text.
    CopyNodeState(NodeId),
    ShowQrCode,
    TogglePresenting,
    /// Plays to the end of the next burst.
    PlayBurst,
    /// Pauses and restores the scene to its initial state.
    ResetScene,
    /// Starts, closes or clears the loop range.
    CycleLoop,
    SkipTour,
    Presentation(PresentationCommand),
    SetIncidentTitle(String),
    SaveIncident,
    ToggleDrawer(DrawerView),
    CloseDrawer,
    OpenDrawer(DrawerView),
    SetTool(Tool),
    SetArrangement(Arrangement),
    Zoom {
        zoom_in: bool,
    },
    TogglePanel(Panel),
    ClosePanel,
    DismissNotice,
    ToggleLanguage,
    ToggleTheme,
    Reload,
}

impl Intent {
    /// Returns a click handler that emits this intent. One shared closure keeps the wasm binary smaller than one per
    /// button would.
    pub fn on_click(self, on_intent: &Callback<Intent>) -> Callback<MouseEvent> {
        on_intent.reform(move |_| self.clone())
    }
}

/// Matches the drawer, but not the view inside the projector layout.
pub const DRAWER_SELECTOR: &str = ".app > .drawer";
/// The zoom factor of one key press.
const ZOOM_STEP: f64 = 1.25;

pub fn handle_intent(driver: &Rc<Driver>, dispatch: &UseReducerDispatcher<AppState>, state: &AppState, intent: Intent) {
    if let Some(next) = state.tour.after_intent(state.hint(), &intent) {
        dispatch.dispatch(state::StateAction::SetTourStep(next));
        if matches!(next, TourStep::Closing | TourStep::Inactive) {
            storage::save_tour_done();
        }
    }
    if state.shows_recording() && recording::needs_run_visible(&intent) {
        dispatch.dispatch(state::StateAction::SetDrawer(None));
    }
    match intent {
        Intent::Select(selection) => {
            if selection.is_none() {
                move_focus_to_target();
            }
            dispatch.dispatch(state::StateAction::Select(selection));
        }
        Intent::RunCommand(line) => driver.run_command(line),
        Intent::ChangeSetting(line) => driver.send(Request::Configure { line, amend: state.has_changed_settings }),
        Intent::PlayPause if state.speed.mode == PlaybackMode::Step => driver.send(Request::Step { events: 1 }),
        Intent::PlayPause => driver.set_playing(!state.is_playing),
        Intent::StepEvents(events) => {
            driver.set_playing(false);
            driver.send(Request::Step { events });
        }
        Intent::StepMark { forward } => {
            driver.set_playing(false);
            driver.send(Request::StepMark { forward });
        }
        Intent::SeekToStart => {
            driver.set_playing(false);
            driver.seek(Position::default());
        }
        Intent::SeekToEnd => {
            if let Some(view) = &state.view {
                driver.seek(Position { time: view.timeline.end, seq: u32::MAX });
            }
            if state.speed.mode != PlaybackMode::Step {
                driver.set_playing(true);
            }
        }
        Intent::Seek(to) => {
            driver.set_playing(false);
            driver.seek(to);
        }
        Intent::SetSpeed(speed) => {
            driver.set_speed(speed);
            dispatch.dispatch(state::StateAction::SetSpeed(speed));
        }
        Intent::OpenScenario { system, name } => {
            dispatch.dispatch(state::StateAction::SetTourStep(TourStep::Inactive));
            dispatch.dispatch(state::StateAction::SetPanel(None));
            dispatch.dispatch(state::StateAction::Select(None));
            driver.navigate_to(RunSource::Scenario { system, name });
            driver.set_playing(state.speed.mode != PlaybackMode::Step);
        }
        Intent::RunScript(text) => {
            driver.set_playing(false);
            driver.navigate_to(RunSource::Script { text });
        }
        Intent::SetDraft(draft) => dispatch.dispatch(state::StateAction::SetDraft(draft)),
        Intent::LeaveField => {
            let drawer = gloo::utils::document().query_selector(DRAWER_SELECTOR).ok().flatten();
            if let Some(drawer) = drawer.and_then(|drawer| drawer.dyn_into::<HtmlElement>().ok()) {
                let _ = drawer.focus();
            }
        }
        Intent::SwitchBranch(branch) => driver.send(Request::SwitchBranch { branch }),
        Intent::RenameBranch(branch, name) => driver.send(Request::RenameBranch { branch, name }),
        Intent::EditSchedule(changes) => driver.send(Request::Edit { changes }),
        Intent::StepBurst { forward } => {
            driver.set_playing(false);
            driver.send(Request::StepBurst { forward });
        }
        Intent::SetScale(scale) => dispatch.dispatch(state::StateAction::SetScale(scale)),
        Intent::SetCursors(cursors) => dispatch.dispatch(state::StateAction::SetCursors(cursors)),
        Intent::RunUntil(condition) => driver.run_until(condition),
        Intent::StartSampling => driver.set_sampling(true),
        Intent::StopSampling => driver.set_sampling(false),
        Intent::StartFuzzing { target, first_seed } => driver.services.fuzzer.start(target, first_seed),
        Intent::StopFuzzing => driver.services.fuzzer.stop(),
        Intent::OpenCounterexample(counterexample) => {
            dispatch.dispatch(state::StateAction::SetTourStep(TourStep::Inactive));
            dispatch.dispatch(state::StateAction::Select(None));
            dispatch.dispatch(state::StateAction::SetDrawer(None));
            driver.set_playing(false);
            let label = fill(state.strings.fuzz_branch, &[&counterexample.seed]);
            driver.navigate_to(RunSource::Counterexample { text: counterexample.script.clone(), label: label.into() });
        }
        Intent::CompareBranches(left, right) => driver.send(Request::CompareBranches { left, right }),
        Intent::OpenSideBySide => {
            if let Some(branches) = &state.comparison {
                driver.open_side_by_side(branches.comparison.scripts.each_ref().map(String::as_str), driver.position());
            }
        }
        Intent::SelectEvent(number) => dispatch.dispatch(state::StateAction::SelectEvent(number)),
        Intent::SelectFault(entry) => dispatch.dispatch(state::StateAction::SelectFault(entry)),
        Intent::CheckFile { file, options } => check_file(driver, dispatch.clone(), state, file, options),
        Intent::StopChecking => {
            driver.services.checker.stop();
            let stopped = state.imported_history.as_ref().map(|imported_history| Rc::new(imported_history.stopped()));
            dispatch.dispatch(state::StateAction::SetImportedHistory(stopped));
        }
        Intent::CloseRecording => recording::close(driver, dispatch, state),
        Intent::OpenRecording(fragment) => {
            let found = recording::open_link(dispatch, state.strings, &fragment);
            found.into_iter().for_each(|intent| handle_intent(driver, dispatch, state, intent));
        }
        Intent::SaveVerdict => recording::save_report(state),
        Intent::ShowInDiagram { entry, at } => {
            driver.set_playing(false);
            dispatch.dispatch(state::StateAction::SetDrawer(Some(DrawerView::Diagram)));
            dispatch.dispatch(state::StateAction::SelectEvent(Some(entry)));
            driver.seek(at);
        }
        Intent::AskWhy(question) => why::ask(driver, dispatch, state, question),
        Intent::StopWhy => why::stop(driver, dispatch, state),
        Intent::CloseWhy => {
            driver.services.why_runner.stop();
            dispatch.dispatch(state::StateAction::SetWhy(None));
        }
        Intent::BranchWithout(causes) => why::branch_without(driver, state, &causes),
        Intent::ExplainMessage(message) => {
            driver.set_playing(false);
            dispatch.dispatch(state::StateAction::SetDrawer(Some(DrawerView::Diagram)));
            let sent = driver.trace().send_and_end(message).0.map(|entry| entry.number);
            dispatch.dispatch(state::StateAction::SelectEvent(sent));
            if let Some(sent) = sent {
                why::ask(driver, dispatch, state, Some(Question::Event(sent)));
            }
        }
        Intent::ShowCause(at) => {
            driver.set_playing(false);
            dispatch.dispatch(state::StateAction::SetDrawer(Some(DrawerView::Diagram)));
            driver.seek(at);
            driver.select_event_at(at);
        }
        Intent::DownloadTranscript => driver.send(Request::Transcript),
        Intent::Undo => {
            dispatch.dispatch(state::StateAction::SetNotice(None));
            if state.has_previous_run && state.view.as_ref().is_some_and(|view| view.undo.is_none()) {
                history::back();
            } else {
                driver.send(Request::Undo);
            }
        }
        Intent::Share if state.shows_recording() => recording::share(dispatch.clone(), state),
        Intent::Share => share(driver, state),
        Intent::CopyNodeState(id) => {
            if let Some(view) = &state.view
                && let Some(node) = view.frame.nodes.get(usize::from(id.0))
            {
                driver_events::copy_text(
                    dispatch.clone(),
                    state.strings,
                    state_text::node_state_text(&view.frame, node, state.strings),
                );
            }
        }
        Intent::ShowQrCode => {
            dispatch.dispatch(state::StateAction::SetPanel(Some(Panel::Qr(String::new()))));
            share(driver, state);
        }
        Intent::TogglePresenting => dispatch.dispatch(state::StateAction::SetPresenting(!state.is_presenting)),
        Intent::PlayBurst => driver.play_next_burst(),
        Intent::ResetScene => {
            driver.set_playing(false);
            dispatch.dispatch(state::StateAction::SetLoopRange(None));
            dispatch.dispatch(state::StateAction::Select(None));
            dispatch.dispatch(state::StateAction::SetArrangement(Arrangement::default()));
            match &state.view {
                Some(view) if !view.run.scenario.is_empty() => {
                    let (system, name) = (view.run.system.clone(), view.run.scenario.clone());
                    let source = RunSource::Scenario { system, name };
                    // Navigate if the run was edited, so that Back returns to the edits.
                    if view.undo.is_some() { driver.navigate_to(source) } else { driver.open(source) }
                }
                _ => driver.seek(Position::default()),
            }
        }
        Intent::CycleLoop => {
            let range = LoopRange::after_press(state.loop_range, driver.position().time);
            dispatch.dispatch(state::StateAction::SetLoopRange(range));
        }
        Intent::SkipTour => {}
        Intent::Presentation(command) => presenting::handle_command(driver, dispatch, state, command),
        Intent::SetIncidentTitle(title) => dispatch.dispatch(state::StateAction::SetIncidentTitle(title.into())),
        Intent::SaveIncident => {
            if let Some(view) = &state.view {
                presenting::capture_incident(driver, view);
            }
        }
        Intent::ToggleDrawer(drawer_view) => {
            dispatch.dispatch(state::StateAction::SetPanel(None));
            let drawer_view = (state.drawer != Some(drawer_view)).then_some(drawer_view);
            dispatch.dispatch(state::StateAction::SetDrawer(drawer_view));
        }
        Intent::CloseDrawer => dispatch.dispatch(state::StateAction::SetDrawer(None)),
        Intent::OpenDrawer(drawer_view) => dispatch.dispatch(state::StateAction::SetDrawer(Some(drawer_view))),
        Intent::SetTool(tool) => dispatch.dispatch(state::StateAction::SetTool(tool)),
        Intent::SetArrangement(arrangement) => dispatch.dispatch(state::StateAction::SetArrangement(arrangement)),
        Intent::Zoom { zoom_in } => {
            if let Some(layout) = driver.layout() {
                let mut arrangement = driver.arrangement();
                let middle = point(layout.width / 2.0, layout.height / 2.0);
                arrangement.zoom_by(if zoom_in { ZOOM_STEP } else { 1.0 / ZOOM_STEP }, middle);
                dispatch.dispatch(state::StateAction::SetArrangement(arrangement));
            }
        }
        Intent::TogglePanel(panel) => {
            let open = state.panel.as_ref() == Some(&panel);
            dispatch.dispatch(state::StateAction::SetPanel((!open).then_some(panel)));
        }
        Intent::ClosePanel => dispatch.dispatch(state::StateAction::SetPanel(None)),
        Intent::DismissNotice => dispatch.dispatch(state::StateAction::SetNotice(None)),
        Intent::ToggleLanguage => {
            let label = state.strings.other();
            theme::set_language(label);
            storage::save_language(label.language_tag);
            driver.set_language(label);
            dispatch.dispatch(state::StateAction::SetStrings(label));
        }
        Intent::ToggleTheme => {
            theme::toggle();
            driver.reload_theme();
        }
        Intent::Reload => fragment::reload(),
    }
}

fn check_file(
    driver: &Rc<Driver>,
    dispatch: UseReducerDispatcher<AppState>,
    state: &AppState,
    file: File,
    options: CheckOptions,
) {
    dispatch.dispatch(state::StateAction::SetPanel(None));
    dispatch.dispatch(state::StateAction::SetDrawer(Some(DrawerView::History)));
    let translating_driver = driver.clone();
    let before = state.imported_history.as_ref().filter(|imported_history| imported_history.file == file);
    let last = before.and_then(|imported_history| imported_history.result().cloned());
    let shown = state.imported_history.as_ref().filter(|_| state.shows_recording());
    let previous_drawer = shown.map_or(state.drawer, |imported_history| imported_history.previous_drawer);
    let run_script = {
        let (driver, dispatch) = (driver.clone(), dispatch.clone());
        move |text: String| {
            dispatch.dispatch(state::StateAction::SetImportedHistory(None));
            if let Some(scripts) = comparison::split_scripts(&text) {
                return driver.open_side_by_side(scripts, Position::default());
            }
            dispatch.dispatch(state::StateAction::SetDrawer(Some(DrawerView::Script)));
            dispatch.dispatch(state::StateAction::SetDraft(Some(text.as_str().into())));
            driver.set_playing(false);
            driver.navigate_to(RunSource::Script { text });
        }
    };
    driver.services.checker.start(file.clone(), options.clone(), run_script, move |mut status| {
        status.translate(&translating_driver.services.translator);
        let imported_history = ImportedHistory {
            file: file.clone(),
            options: options.clone(),
            status,
            previous_result: last.clone(),
            previous_drawer,
        };
        dispatch.dispatch(state::StateAction::SetImportedHistory(Some(Rc::new(imported_history))));
    });
}

/// Deselecting removes the action buttons. If one has the focus, moves it to the selected object's hit target.
fn move_focus_to_target() {
    let selector = ".halo, .verb-row, .snip, .port, .inspector-head";
    let is_on_action = focused_element().is_some_and(|element| element.closest(selector).ok().flatten().is_some());
    let target = gloo::utils::document().query_selector(".pin[aria-pressed='true']").ok().flatten();
    if let (true, Some(target)) = (is_on_action, target.and_then(|target| target.dyn_into::<HtmlElement>().ok())) {
        let _ = target.focus();
    }
}

fn share(driver: &Rc<Driver>, state: &AppState) {
    driver.set_playing(false);
    let selection = state.selection.zip(state.view.as_ref()).map(|(selection, view)| selection.to_text(&view.frame));
    driver.send(Request::Link { at: driver.position(), selection });
}
