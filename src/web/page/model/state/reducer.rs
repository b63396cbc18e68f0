//! The actions that change [`AppState`].

use std::rc::Rc;

use describe::Time;
use stage::gesture::Tool;
use stage::placement::arrangement::Arrangement;
use stage::selection::Selection;
use ui_strings::{Strings, fill};
use worker_api::history::HistoryView;
use worker_api::outage::WhatIf;
use worker_api::presentation::{Presentation, PresentationStep};
use worker_api::{Diagnostic, SeedOutcomes, SystemInfo};
use yew::Reducible;

use super::{AppState, ComparisonState, Notice, WorkerStatus};
use crate::model::axis::TimeScale;
use crate::model::cursors::Cursors;
use crate::model::fuzzing::{FuzzProgress, FuzzStatus};
use crate::model::imported_history::ImportedHistory;
use crate::model::incident_report::Screenshot;
use crate::model::intent::Intent;
use crate::model::live::LiveState;
use crate::model::loop_range::LoopRange;
use crate::model::panel::{DrawerView, Panel};
use crate::model::playback::{PlaybackSpeed, StopReason};
use crate::model::shared_view::SharedView;
use crate::model::tour::TourStep;
use crate::model::why::WhyState;

/// An update of [`AppState`].
pub enum StateAction {
    SetCatalog(Rc<Vec<SystemInfo>>),
    SetWorkerStatus(WorkerStatus),
    SetView(SharedView),
    SetLive(Option<Rc<LiveState>>),
    /// The live cluster has accepted a command.
    LiveCommand {
        text: String,
        is_applied: bool,
    },
    SetDetails(bool),
    SetPlaying(bool),
    SetStopReason(Option<StopReason>),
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
    /// Progress of the open question. It is ignored if the question has been closed.
    UpdateWhy(Rc<WhyState>),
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
    CommandSent,
    SetPresentation(Rc<Presentation>),
    SetPresentationStep(Option<PresentationStep>),
    SetIncidentTitle(Rc<str>),
    SetScreenshots(Option<Rc<Vec<Screenshot>>>),
}

impl Reducible for AppState {
    type Action = StateAction;

    fn reduce(self: Rc<Self>, action: StateAction) -> Rc<Self> {
        let mut next = (*self).clone();
        match action {
            StateAction::SetCatalog(catalog) => next.catalog = Some(catalog),
            StateAction::SetWorkerStatus(status) => next.worker_status = status,
            StateAction::SetView(view) => next.set_view(view),
            StateAction::SetLive(live) => next.set_live(live),
            StateAction::LiveCommand { text, is_applied } => next.report_live_command(text, is_applied),
            StateAction::SetDetails(shows_details) => next.set_details(shows_details),
            StateAction::SetPlaying(is_playing) => next.is_playing = is_playing,
            StateAction::SetStopReason(reason) => next.stop_reason = reason,
            StateAction::SetSpeed(speed) => next.speed = speed,
            StateAction::Select(selection) => {
                next.selection = selection;
                next.field_error = None;
            }
            StateAction::SetTool(tool) => next.tool = tool,
            StateAction::SetArrangement(arrangement) => next.arrangement = arrangement,
            StateAction::SetTourStep(step) => next.tour = step,
            StateAction::SetPresenting(is_presenting) => next.set_presenting(is_presenting),
            StateAction::SetLoopRange(range) => next.loop_range = range,
            StateAction::LinkCreated { url, copied } => match next.panel {
                Some(Panel::Qr(_)) => next.panel = Some(Panel::Qr(url)),
                _ if copied => {
                    let action = (next.strings.embed_or_export, Intent::EmbedOrExport);
                    let action = Some(action).filter(|_| !next.shows_recording());
                    next.notice = Some(Notice { action, ..Notice::transient(next.strings.link_copied) });
                }
                _ => next.panel = Some(Panel::Link(url)),
            },
            StateAction::SetDrawer(drawer) => {
                next.shows_details |= drawer.is_some();
                next.drawer = drawer;
                next.last_drawer = drawer.unwrap_or(next.last_drawer);
            }
            StateAction::SetScale(scale) => (next.scale, next.shows_details) = (scale, true),
            StateAction::SetCursors(cursors) => {
                next.shows_details |= cursors.is_some();
                next.cursors = cursors;
            }
            StateAction::SelectEvent(selected_event) => next.selected_event = selected_event,
            StateAction::SelectFault(selected_fault) => next.selected_fault = selected_fault,
            StateAction::SetOutcomes(outcomes) => next.outcomes = outcomes,
            StateAction::SetComparison(comparison) => next.comparison = Some(comparison),
            StateAction::SetHistory(history) => next.history = Some(history),
            StateAction::SetImportedHistory(imported_history) => next.imported_history = imported_history,
            StateAction::SetFuzzProgress(progress) => next.set_fuzz_progress(progress),
            StateAction::SetWhy(why) => next.why = why,
            StateAction::UpdateWhy(why) => next.why = next.why.and(Some(why)),
            StateAction::SetWhatIfs(what_ifs) => next.what_ifs = what_ifs,
            StateAction::RunReplaced { was_edited } => next.has_previous_run = was_edited,
            StateAction::SettingsChanged => next.has_changed_settings = true,
            StateAction::CommandSent => next.has_sent_command = true,
            StateAction::SetPresentation(presentation) => next.presentation = presentation,
            StateAction::SetPresentationStep(step) => next.presentation_step = step,
            StateAction::SetIncidentTitle(title) => next.incident_title = title,
            StateAction::SetScreenshots(screenshots) => next.screenshots = screenshots,
            StateAction::SetPanel(panel) => {
                next.has_changed_settings = false;
                next.has_sent_command = false;
                next.panel = panel;
                next.field_error = None;
            }
            StateAction::SetNotice(notice) => next.notice = notice,
            StateAction::SetScript(script) => {
                next.script = script;
                next.close_command_dialog();
            }
            // The error referred to the previous text.
            StateAction::SetDraft(draft) => (next.draft, next.script_error) = (draft, None),
            StateAction::SetScriptError(error) => next.script_error = error,
            StateAction::CommandRejected(error) => next.show_error(error),
            StateAction::SetStrings(strings) => next.strings = strings,
        }
        Rc::new(next)
    }
}

impl AppState {
    /// Stores a new view, and drops the state that referred to another run or timeline revision.
    fn set_view(&mut self, view: SharedView) {
        let old = self.view.take();
        self.selection = self.selection.filter(|selection| selection.exists(&view.frame));
        if let Some(text) = &view.run.selection
            && old.as_ref().is_none_or(|old| old.run.selection != view.run.selection)
        {
            self.selection = Selection::parse(text, &view.frame);
        }
        self.selected_fault =
            self.selected_fault.filter(|&entry| old.as_ref().is_some_and(|old| is_same_fault(old, &view, entry)));
        self.why.take_if(|why| why.is_outdated_by(&view));
        if let Some(old) = &old {
            if !is_same_run(old, &view) {
                self.selection = self.selection.filter(|_| view.run.selection.is_some());
                self.arrangement = Arrangement::default();
                self.loop_range = None;
                self.notice = None;
                // The tour applies only to the opening scenario.
                self.tour = TourStep::Inactive;
            }
            if old.frame.nodes.len() != view.frame.nodes.len() && view.live.is_none() {
                // Its node ids have shifted.
                self.arrangement.sketch = Default::default();
            }
            self.cursors = self.cursors.map(|cursors| cursors.follow_playhead(old.frame.at.time, view.frame.at.time));
            if old.timeline.revision != view.timeline.revision {
                self.field_error = None;
                (self.selected_event, self.comparison, self.history, self.outcomes) = (None, None, None, None);
            }
        }
        self.worker_status = WorkerStatus::Running;
        self.view = Some(view);
    }

    /// Turning Details off also closes everything that only that level shows.
    fn set_details(&mut self, shows_details: bool) {
        self.shows_details = shows_details;
        if !shows_details {
            (self.drawer, self.cursors, self.selected_fault) = (None, None, None);
        }
    }

    fn set_presenting(&mut self, is_presenting: bool) {
        self.is_presenting = is_presenting;
        self.presentation_step = self.presentation_step.filter(|_| is_presenting);
        self.selected_fault = None;
        self.panel = None;
        self.drawer = None;
        self.loop_range = None;
    }

    /// Also announces a counterexample in a notice, unless the fuzzer's view is open.
    fn set_fuzz_progress(&mut self, progress: Rc<FuzzProgress>) {
        if let FuzzStatus::Found(counterexample) = &progress.status
            && self.drawer != Some(DrawerView::Fuzzer)
        {
            let text = fill(self.strings.fuzz_found, &[&counterexample.description]);
            let action = Some((self.strings.fuzz_replay, Intent::OpenCounterexample(counterexample.clone())));
            self.notice = Some(Notice { is_sticky: true, action, ..Notice::transient(text) });
        }
        self.fuzz_progress = Some(progress);
    }

    /// Closes the Command dialog to show the effect of its command. The reply to an earlier command leaves it open.
    pub(super) fn close_command_dialog(&mut self) {
        self.panel.take_if(|panel| *panel == Panel::ClientRequest && self.has_sent_command);
    }

    fn show_error(&mut self, error: Diagnostic) {
        if matches!(self.panel, Some(Panel::ClientRequest | Panel::Settings)) {
            self.field_error = Some(error);
        } else {
            let text = format!("{}{}{}", self.strings.not_applied, self.strings.colon, error.message);
            self.notice = Some(Notice { hint: error.hint.to_string(), ..Notice::transient(text) });
        }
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
