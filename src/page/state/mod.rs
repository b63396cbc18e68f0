//! The UI state and its reducer. The run itself lives in the worker.

pub mod why;
pub mod node_set;
pub mod loop_range;
pub mod cursors;
pub mod tour;
pub mod shared_view;
pub mod selection;

use std::rc::Rc;

use describe::Time;
use worker_api::history::HistoryView;
use worker_api::why::WhatIf;
use worker_api::{BranchComparison, Diagnostic, ScenarioInfo, SeedOutcomes, SystemInfo};
use yew::Reducible;

use crate::axis::TimeScale;
use crate::driver::playback::PlaybackSpeed;
use crate::incident_report::Screenshot;
use crate::intent::Intent;
use crate::presentation::{Presentation, PresentationStep};
use crate::stage::input::gesture::Tool;
use crate::stage::placement::arrangement::Arrangement;
use crate::strings::{Strings, fill};
use crate::workers::fuzzer::{FuzzProgress, FuzzStatus};
use crate::workers::recordings::ImportedHistory;
use cursors::Cursors;
use loop_range::LoopRange;
use selection::Selection;
use shared_view::SharedView;
use tour::{Hint, TourStep};
use why::WhyState;

#[derive(Clone, PartialEq)]
pub struct AppState {
    pub strings: &'static Strings,
    pub catalog: Option<Rc<Vec<SystemInfo>>>,
    pub view: Option<SharedView>,
    pub is_playing: bool,
    pub speed: PlaybackSpeed,
    pub selection: Option<Selection>,
    pub tool: Tool,
    pub arrangement: Arrangement,
    /// The next step of the introductory tour.
    pub tour: TourStep,
    /// Whether the projector layout is active.
    pub is_presenting: bool,
    pub loop_range: Option<LoopRange>,
    pub drawer: Option<DrawerView>,
    /// The drawer view that was open most recently.
    pub last_drawer: DrawerView,
    pub scale: TimeScale,
    pub cursors: Option<Cursors>,
    /// The number of the selected trace entry.
    pub selected_event: Option<u32>,
    /// The schedule index of the selected fault.
    pub selected_fault: Option<u32>,
    pub outcomes: Option<Rc<SeedOutcomes>>,
    pub comparison: Option<Rc<ComparisonState>>,
    /// The run's client history.
    pub history: Option<Rc<HistoryView>>,
    /// An imported history, shown instead of the run's own.
    pub imported_history: Option<Rc<ImportedHistory>>,
    pub fuzz_progress: Option<Rc<FuzzProgress>>,
    pub why: Option<Rc<WhyState>>,
    /// The predicted effect of healing each active fault.
    pub what_ifs: Rc<Vec<WhatIf>>,
    pub panel: Option<Panel>,
    pub notice: Option<Notice>,
    /// The current branch's script, as last received from the worker.
    pub script: Rc<str>,
    /// The user's edit of the script, until it runs or is discarded.
    pub draft: Option<Rc<str>>,
    /// Why the last submitted script was rejected.
    pub script_error: Option<Diagnostic>,
    /// Why the last line typed into a field was rejected.
    pub field_error: Option<Diagnostic>,
    pub worker_status: WorkerStatus,
    /// Whether this run replaced one that the user had edited, to which Undo returns.
    pub has_previous_run: bool,
    /// Whether a setting has changed since the settings panel was opened.
    pub has_changed_settings: bool,
    pub presentation: Rc<Presentation>,
    /// The current step, while the presentation is being given.
    pub presentation_step: Option<PresentationStep>,
    pub incident_title: Rc<str>,
    /// The incident report's screenshots, between their capture and the download.
    pub screenshots: Option<Rc<Vec<Screenshot>>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum WorkerStatus {
    Starting,
    Running,
    /// No worker could be loaded.
    Unavailable,
    Dead,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DrawerView {
    Diagram,
    Logs,
    Events,
    Properties,
    Charts,
    Script,
    Branches,
    History,
    Fuzzer,
}

impl DrawerView {
    pub const ALL: [DrawerView; 9] = [
        DrawerView::Diagram,
        DrawerView::Logs,
        DrawerView::Events,
        DrawerView::Properties,
        DrawerView::Charts,
        DrawerView::Script,
        DrawerView::Branches,
        DrawerView::History,
        DrawerView::Fuzzer,
    ];

    /// Returns the view's keyboard shortcut.
    pub fn key(self) -> &'static str {
        ["1", "2", "3", "4", "5", "6", "7", "8", "9"][self as usize]
    }

    /// Whether the view shows future events even when the trace hides them.
    pub fn reveals_future(self) -> bool {
        self == DrawerView::Script
    }

    pub fn needs_trace(self) -> bool {
        matches!(self, DrawerView::Diagram | DrawerView::Events | DrawerView::Charts)
    }
}

/// A comparison with the numbers of its two branches.
#[derive(Clone, PartialEq)]
pub struct ComparisonState {
    pub left: u32,
    pub right: u32,
    pub comparison: BranchComparison,
}

/// A modal panel. At most one is open.
#[derive(Clone, Debug, PartialEq)]
pub enum Panel {
    Menu,
    /// The scenario's description.
    About,
    Incident,
    Presentation,
    Settings,
    Shortcuts,
    /// Shows a link that could not be copied to the clipboard.
    Link(String),
    /// Shows a link as a QR code. The URL is empty until the worker has replied.
    Qr(String),
    /// Shows text that could not be copied to the clipboard.
    Text(String),
    ClientRequest,
}

/// A toast message.
#[derive(Clone, PartialEq)]
pub struct Notice {
    pub text: String,
    pub hint: String,
    /// The label and intent of the notice's button.
    pub action: Option<(&'static str, Intent)>,
    /// Whether the notice stays until it is dismissed.
    pub is_sticky: bool,
}

impl Notice {
    pub fn transient(text: impl Into<String>) -> Notice {
        Notice { text: text.into(), hint: String::new(), action: None, is_sticky: false }
    }
}

/// An update of [`AppState`].
pub enum StateAction {
    SetCatalog(Rc<Vec<SystemInfo>>),
    SetWorkerStatus(WorkerStatus),
    SetView(SharedView),
    SetPlaying(bool),
    SetSpeed(PlaybackSpeed),
    Select(Option<Selection>),
    SetTool(Tool),
    SetTourStep(TourStep),
    SetPresenting(bool),
    SetLoopRange(Option<LoopRange>),
    /// A share link is ready; `copied` tells whether it is in the clipboard.
    LinkCreated {
        url: String,
        copied: bool,
    },
    SetArrangement(Arrangement),
    SetDrawer(Option<DrawerView>),
    SetScale(TimeScale),
    SetCursors(Option<Cursors>),
    SelectEvent(Option<u32>),
    SelectFault(Option<u32>),
    SetOutcomes(Option<Rc<SeedOutcomes>>),
    SetComparison(Rc<ComparisonState>),
    SetHistory(Rc<HistoryView>),
    SetImportedHistory(Option<Rc<ImportedHistory>>),
    SetFuzzProgress(Rc<FuzzProgress>),
    SetWhy(Option<Rc<WhyState>>),
    SetWhatIfs(Rc<Vec<WhatIf>>),
    SetPanel(Option<Panel>),
    SetNotice(Option<Notice>),
    SetScript(Rc<str>),
    SetDraft(Option<Rc<str>>),
    SetScriptError(Option<Diagnostic>),
    /// The worker rejected a command. The error appears at the open input field, or else as a notice.
    CommandRejected(Diagnostic),
    SetStrings(&'static Strings),
    RunReplaced {
        was_edited: bool,
    },
    SettingsChanged,
    SetPresentation(Rc<Presentation>),
    SetPresentationStep(Option<PresentationStep>),
    SetIncidentTitle(Rc<str>),
    SetScreenshots(Option<Rc<Vec<Screenshot>>>),
}

impl AppState {
    pub fn new(strings: &'static Strings) -> AppState {
        AppState {
            strings,
            catalog: None,
            view: None,
            is_playing: false,
            speed: PlaybackSpeed::default(),
            selection: None,
            tool: Tool::default(),
            arrangement: Arrangement::default(),
            tour: TourStep::Inactive,
            is_presenting: false,
            loop_range: None,
            drawer: None,
            last_drawer: DrawerView::Diagram,
            scale: TimeScale::default(),
            cursors: None,
            selected_event: None,
            selected_fault: None,
            outcomes: None,
            comparison: None,
            history: None,
            imported_history: None,
            fuzz_progress: None,
            why: None,
            what_ifs: Rc::default(),
            panel: None,
            notice: None,
            script: "".into(),
            draft: None,
            script_error: None,
            field_error: None,
            worker_status: WorkerStatus::Starting,
            has_previous_run: false,
            has_changed_settings: false,
            presentation: Rc::default(),
            presentation_step: None,
            incident_title: "".into(),
            screenshots: None,
        }
    }
}

impl AppState {
    /// Returns the tour hint that applies to the current frame.
    pub fn hint(&self) -> Option<Hint> {
        self.tour.hint(&self.view.as_ref()?.frame)
    }
}

/// Finds a run's system and scenario in the menu. An edited run has no scenario name, so it is matched by the title in
/// its caption.
pub fn find_cards<'a>(
    catalog: &'a [SystemInfo],
    view: &SharedView,
) -> Option<(&'a SystemInfo, Option<&'a ScenarioInfo>)> {
    let run = &view.run;
    let system = catalog.iter().find(|card| card.name == run.system)?;
    let named = system.scenarios.iter().find(|scenario| scenario.name == run.scenario);
    let titled = system.scenarios.iter().filter(|scenario| run.caption.contains(scenario.title.as_str()));
    Some((system, named.or_else(|| titled.max_by_key(|scenario| scenario.title.len()))))
}

impl Reducible for AppState {
    type Action = StateAction;

    fn reduce(self: Rc<Self>, action: StateAction) -> Rc<Self> {
        let mut next = (*self).clone();
        match action {
            StateAction::SetCatalog(catalog) => next.catalog = Some(catalog),
            StateAction::SetWorkerStatus(status) => next.worker_status = status,
            StateAction::SetView(view) => {
                next.selection = next.selection.filter(|selection| selection.exists(&view.frame));
                let has_new_selection = next.view.as_ref().is_none_or(|old| old.run.selection != view.run.selection);
                if let (true, Some(text)) = (has_new_selection, &view.run.selection) {
                    next.selection = Selection::parse(text, &view.frame);
                }
                next.selected_fault = next
                    .selected_fault
                    .filter(|&entry| next.view.as_ref().is_some_and(|old| is_same_fault(old, &view, entry)));
                if next.view.as_ref().is_some_and(|old| !is_same_run(old, &view)) {
                    next.selection = next.selection.filter(|_| view.run.selection.is_some());
                    next.arrangement = Arrangement::default();
                    next.loop_range = None;
                    next.notice = None;
                    next.why = None;
                    // The tour applies only to the opening scenario.
                    next.tour = TourStep::Inactive;
                }
                let has_new_revision =
                    next.view.as_ref().is_some_and(|old| old.timeline.revision != view.timeline.revision);
                if let (Some(cursors), Some(old)) = (next.cursors, &next.view) {
                    next.cursors = Some(cursors.follow_playhead(old.frame.at.time, view.frame.at.time));
                }
                if has_new_revision {
                    next.field_error = None;
                    (next.selected_event, next.comparison, next.history, next.outcomes) = (None, None, None, None);
                }
                next.worker_status = WorkerStatus::Running;
                next.view = Some(view);
            }
            StateAction::SetPlaying(is_playing) => next.is_playing = is_playing,
            StateAction::SetSpeed(speed) => next.speed = speed,
            StateAction::Select(selection) => {
                next.selection = selection;
                next.field_error = None;
            }
            StateAction::SetTool(tool) => next.tool = tool,
            StateAction::SetArrangement(arrangement) => next.arrangement = arrangement,
            StateAction::SetTourStep(step) => next.tour = step,
            StateAction::SetPresenting(is_presenting) => {
                next.is_presenting = is_presenting;
                next.presentation_step = next.presentation_step.filter(|_| is_presenting);
                next.selected_fault = None;
                next.panel = None;
                next.drawer = None;
                next.loop_range = None;
            }
            StateAction::SetLoopRange(range) => next.loop_range = range,
            StateAction::LinkCreated { url, copied } => match next.panel {
                Some(Panel::Qr(_)) => next.panel = Some(Panel::Qr(url)),
                _ if copied => next.notice = Some(Notice::transient(next.strings.link_copied)),
                _ => next.panel = Some(Panel::Link(url)),
            },
            StateAction::SetDrawer(drawer) => {
                next.drawer = drawer;
                next.last_drawer = drawer.unwrap_or(next.last_drawer);
            }
            StateAction::SetScale(scale) => next.scale = scale,
            StateAction::SetCursors(cursors) => next.cursors = cursors,
            StateAction::SelectEvent(selected_event) => next.selected_event = selected_event,
            StateAction::SelectFault(selected_fault) => next.selected_fault = selected_fault,
            StateAction::SetOutcomes(outcomes) => next.outcomes = outcomes,
            StateAction::SetComparison(comparison) => next.comparison = Some(comparison),
            StateAction::SetHistory(history) => next.history = Some(history),
            StateAction::SetImportedHistory(imported_history) => next.imported_history = imported_history,
            StateAction::SetFuzzProgress(fuzz_progress) => {
                if let (FuzzStatus::Found(counterexample), true) =
                    (&fuzz_progress.status, next.drawer != Some(DrawerView::Fuzzer))
                {
                    let text = fill(next.strings.fuzz_found, &[&counterexample.description]);
                    let action = Some((next.strings.fuzz_replay, Intent::OpenCounterexample(counterexample.clone())));
                    next.notice = Some(Notice { is_sticky: true, action, ..Notice::transient(text) });
                }
                next.fuzz_progress = Some(fuzz_progress);
            }
            StateAction::SetWhy(query) => next.why = query,
            StateAction::SetWhatIfs(what_ifs) => next.what_ifs = what_ifs,
            StateAction::RunReplaced { was_edited } => next.has_previous_run = was_edited,
            StateAction::SettingsChanged => next.has_changed_settings = true,
            StateAction::SetPresentation(presentation) => next.presentation = presentation,
            StateAction::SetPresentationStep(step) => next.presentation_step = step,
            StateAction::SetIncidentTitle(title) => next.incident_title = title,
            StateAction::SetScreenshots(screenshots) => next.screenshots = screenshots,
            StateAction::SetPanel(panel) => {
                next.has_changed_settings = false;
                next.panel = panel;
                next.field_error = None;
            }
            StateAction::SetNotice(notice) => next.notice = notice,
            StateAction::SetScript(script) => {
                next.script = script;
                // The request was accepted, so close its panel to show the effect.
                next.panel = next.panel.filter(|panel| *panel != Panel::ClientRequest);
            }
            // The error referred to the previous text.
            StateAction::SetDraft(draft) => (next.draft, next.script_error) = (draft, None),
            StateAction::SetScriptError(error) => next.script_error = error,
            StateAction::CommandRejected(error)
                if matches!(next.panel, Some(Panel::ClientRequest | Panel::Settings)) =>
            {
                next.field_error = Some(error);
            }
            StateAction::CommandRejected(error) => {
                let text = format!("{}{}{}", next.strings.not_applied, next.strings.colon, error.message);
                next.notice = Some(Notice { hint: error.hint.to_string(), ..Notice::transient(text) });
            }
            StateAction::SetStrings(text) => next.strings = text,
        }
        Rc::new(next)
    }
}

/// Whether both views have the same command and start time at schedule index `entry`.
fn is_same_fault(one: &SharedView, other: &SharedView, entry: u32) -> bool {
    fn line(view: &SharedView, entry: u32) -> Option<(&str, Time)> {
        let bar = view.timeline.faults.iter().find(|bar| bar.entry == entry)?;
        Some((&bar.line, bar.from))
    }
    is_same_run(one, other) && line(one, entry) == line(other, entry)
}

/// Whether both views belong to one run, possibly on different branches or in different languages.
fn is_same_run(one: &SharedView, other: &SharedView) -> bool {
    let is_same_revision = one.timeline.revision == other.timeline.revision;
    is_same_revision
        || (&one.run.system, &one.run.scenario, &one.run.caption)
            == (&other.run.system, &other.run.scenario, &other.run.caption)
}
