//! The UI state. The run itself lives in the worker.

pub mod cursors;
pub mod loop_range;
pub mod node_set;
mod reducer;
pub mod selection;
pub mod shared_view;
pub mod tour;
pub mod why;

use std::rc::Rc;

use worker_api::history::HistoryView;
use worker_api::outage::WhatIf;
use worker_api::{BranchComparison, Diagnostic, ScenarioInfo, SeedOutcomes, SystemInfo};

use crate::axis::TimeScale;
use crate::driver::playback::PlaybackSpeed;
use crate::incident_report::Screenshot;
use crate::intent::Intent;
use crate::live::LiveState;
use crate::presentation::{Presentation, PresentationStep};
use crate::stage::input::gesture::Tool;
use crate::stage::placement::arrangement::Arrangement;
use crate::strings::Strings;
use crate::workers::fuzzer::FuzzProgress;
use crate::workers::recordings::ImportedHistory;
use cursors::Cursors;
use loop_range::LoopRange;
pub use reducer::StateAction;
use selection::Selection;
use shared_view::SharedView;
use tour::{Hint, TourStep};
use why::WhyState;

#[derive(Clone, PartialEq)]
pub struct AppState {
    pub strings: &'static Strings,
    pub catalog: Option<Rc<Vec<SystemInfo>>>,
    pub view: Option<SharedView>,
    /// Present if the run comes from a live cluster.
    pub live: Option<Rc<LiveState>>,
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
    /// The resilience report.
    Assess,
    /// The form for importing a configuration, or the result.
    Import(Option<Rc<crate::import::ImportOutcome>>),
    Incident,
    /// The endpoints of the live cluster.
    Live,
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

impl AppState {
    pub fn new(strings: &'static Strings) -> AppState {
        AppState {
            strings,
            catalog: None,
            view: None,
            live: None,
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
    let system = catalog.iter().find(|system| system.name == run.system)?;
    let named = system.scenarios.iter().find(|scenario| scenario.name == run.scenario);
    let titled = system.scenarios.iter().filter(|scenario| run.caption.contains(scenario.title.as_str()));
    Some((system, named.or_else(|| titled.max_by_key(|scenario| scenario.title.len()))))
}
