//! The UI state. The run itself lives in the worker.

pub mod live;
mod reducer;

use std::rc::Rc;

pub use reducer::StateAction;
use stage::gesture::Tool;
use stage::placement::arrangement::Arrangement;
use stage::selection::Selection;
use ui_strings::Strings;
use ui_strings::glossary::Glossary;
use worker_api::history::HistoryView;
use worker_api::outage::WhatIf;
use worker_api::presentation::{Presentation, PresentationStep};
use worker_api::{BranchComparison, Diagnostic, ScenarioInfo, SeedOutcomes, SystemInfo};

use crate::model::axis::TimeScale;
use crate::model::cursors::Cursors;
use crate::model::fuzzing::FuzzProgress;
use crate::model::imported_history::ImportedHistory;
use crate::model::incident_report::Screenshot;
use crate::model::intent::Intent;
use crate::model::live::LiveState;
use crate::model::loop_range::LoopRange;
use crate::model::panel::{DrawerView, Panel};
use crate::model::playback::{PlaybackSpeed, StopReason};
use crate::model::shared_view::SharedView;
use crate::model::tour::{Hint, TourStep};
use crate::model::why::WhyState;

#[derive(Clone, PartialEq)]
pub struct AppState {
    pub strings: &'static Strings,
    pub catalog: Option<Rc<Vec<SystemInfo>>>,
    pub view: Option<SharedView>,
    /// Present if the run comes from a live cluster.
    pub live: Option<Rc<LiveState>>,
    /// Whether the board, the side panel and the full timeline are shown.
    pub shows_details: bool,
    pub is_playing: bool,
    /// Present from when playback stops by itself until the user plays or seeks.
    pub stop_reason: Option<StopReason>,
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
    /// Whether a command or a setting has been sent since the open panel was opened.
    pub has_sent_command: bool,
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

/// A comparison with the numbers of its two branches.
#[derive(Clone, PartialEq)]
pub struct ComparisonState {
    pub left: u32,
    pub right: u32,
    pub comparison: BranchComparison,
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
            shows_details: false,
            is_playing: false,
            stop_reason: None,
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
            has_sent_command: false,
            presentation: Rc::default(),
            presentation_step: None,
            incident_title: "".into(),
            screenshots: None,
        }
    }

    /// Whether an imported history fills the page.
    pub fn shows_recording(&self) -> bool {
        self.imported_history.is_some() && self.drawer == Some(DrawerView::History) && !self.is_presenting
    }

    /// Returns the glossary of the displayed system, or an empty one before the catalog has loaded.
    pub fn glossary(&self) -> Glossary {
        let system = self.view.as_ref().map(|view| view.run.system.as_str());
        let mut cards = self.catalog.iter().flat_map(|catalog| catalog.iter());
        let card = cards.find(|card| Some(card.name.as_str()) == system);
        card.map(|card| Glossary::new(card.glossary.clone())).unwrap_or_default()
    }

    /// Returns the notice to show. One that only confirms an action needs Details, since the caption says the same.
    pub fn visible_notice(&self) -> Option<&Notice> {
        let last_action = self.view.as_ref().and_then(|view| view.undo.as_deref());
        self.notice.as_ref().filter(|notice| self.shows_details || Some(notice.text.as_str()) != last_action)
    }

    /// Returns the tour hint that applies to the current frame.
    pub fn hint(&self) -> Option<Hint> {
        self.tour.hint(&self.view.as_ref()?.frame).filter(|_| !self.is_telling())
    }

    /// Whether the caption's place has a story with more to come.
    fn is_telling(&self) -> bool {
        let next = self.view.as_ref().and_then(|view| view.story.as_ref()?.next(view.frame.at));
        !self.shows_details && next.is_some()
    }
}

/// Finds a run's system and scenario in the menu. An edited run has no scenario name, so it is matched by its title.
pub fn find_cards<'a>(
    catalog: &'a [SystemInfo],
    view: &SharedView,
) -> Option<(&'a SystemInfo, Option<&'a ScenarioInfo>)> {
    let run = &view.run;
    let system = catalog.iter().find(|system| system.name == run.system)?;
    let named = system.scenarios.iter().find(|scenario| scenario.name == run.scenario);
    let titled = || system.scenarios.iter().find(|scenario| scenario.title == run.original_title);
    Some((system, named.or_else(titled)))
}
