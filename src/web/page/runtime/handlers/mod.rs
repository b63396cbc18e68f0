//! Carries out intents. [`Handler::handle`] routes each one; those that take several steps have a method in a submodule.

mod import;
mod playback;
mod runs;
mod sharing;
mod ui;
mod why;

use std::rc::Rc;

use worker_api::Request;
use worker_api::controls::Procedure;
use worker_api::frame::Position;
use yew::UseReducerDispatcher;

use crate::model::intent::Intent;
use crate::model::state::live::refusal;
use crate::model::state::{AppState, Notice, StateAction};
use crate::model::tour::TourStep;
use crate::platform::{fragment, storage};
use crate::runtime::driver::Driver;
use crate::runtime::{presenting, recording};

/// Carries out an intent by calling the driver and dispatching state actions. `state` is the state before the intent.
pub fn handle_intent(driver: &Rc<Driver>, dispatch: &UseReducerDispatcher<AppState>, state: &AppState, intent: Intent) {
    let handler = Handler { driver, dispatch, state };
    if let Some(notice) = refusal(state, &intent) {
        handler.update(StateAction::SetPanel(None));
        return handler.update(StateAction::SetNotice(Some(notice)));
    }
    handler.advance_tour(&intent);
    if state.shows_recording() && recording::needs_run_visible(&intent) {
        handler.update(StateAction::SetDrawer(None));
    }
    handler.handle(intent);
}

#[derive(Clone, Copy)]
struct Handler<'a> {
    driver: &'a Rc<Driver>,
    dispatch: &'a UseReducerDispatcher<AppState>,
    /// A snapshot, which [`Self::update`] does not change.
    state: &'a AppState,
}

impl Handler<'_> {
    fn update(&self, action: StateAction) {
        self.dispatch.dispatch(action);
    }

    fn advance_tour(&self, intent: &Intent) {
        let Some(next) = self.state.tour.after_intent(self.state.hint(), intent) else { return };
        self.update(StateAction::SetTourStep(next));
        if next == TourStep::Inactive {
            storage::save_tour_done();
        }
    }

    fn perform(&self, procedure: Procedure) {
        // A dialog would hide the effect, and a new node may take the id of the selected one.
        self.update(StateAction::SetPanel(None));
        self.select(None);

        self.driver.send(Request::Perform { at: self.driver.position(), procedure });
        self.driver.set_playing(!self.is_stepping());
    }

    fn handle(&self, intent: Intent) {
        let Handler { driver, dispatch, state } = *self;
        match intent {
            Intent::PlayPause => self.toggle_playback(),
            Intent::PlayBurst => driver.play_next_burst(),
            Intent::StepEvents(events) => self.pause_and_send(Request::Step { events }),
            Intent::StepMark { forward } => self.pause_and_send(Request::StepMark { forward }),
            Intent::StepBurst { forward } => self.pause_and_send(Request::StepBurst { forward }),
            Intent::Seek(to) => self.pause_and_seek(to),
            Intent::SeekToStart => self.pause_and_seek(Position::default()),
            Intent::SeekToEnd if state.is_live() => self.go_live(),
            Intent::SeekToEnd => self.play_from_end(),
            Intent::RunUntil(condition) => driver.run_until(condition),
            Intent::Expect(condition) => self.pause_and_send(Request::Expect { condition }),
            Intent::SetSpeed(speed) => self.set_speed(speed),
            Intent::CycleLoop => self.cycle_loop(),
            Intent::GoLive => self.go_live(),
            Intent::CopyLiveRun => {
                self.update(StateAction::SetPanel(None));
                driver.copy_live_run();
            }

            Intent::OpenScenario { system, name } => self.open_scenario(system, name),
            Intent::RunScript(text) => self.run_script(text),
            Intent::OpenCounterexample(counterexample) => self.open_counterexample(&counterexample),
            Intent::ResetScene => self.reset_scene(),
            Intent::RunCommand(line) => {
                self.update(StateAction::CommandSent);
                driver.run_command(line);
            }
            Intent::Perform(procedure) => self.perform(procedure),
            Intent::ChangeSetting(line) => {
                self.update(StateAction::CommandSent);
                driver.send(Request::Configure { line, amend: state.has_changed_settings });
            }
            Intent::EditSchedule(changes) => driver.send(Request::Edit { changes }),
            Intent::SwitchBranch(branch) => driver.send(Request::SwitchBranch { branch }),
            Intent::RenameBranch(branch, name) => driver.send(Request::RenameBranch { branch, name }),
            Intent::Undo => self.undo(),

            Intent::StartSampling => driver.set_sampling(true),
            Intent::StopSampling => driver.set_sampling(false),
            Intent::CompareBranches(left, right) => driver.send(Request::CompareBranches { left, right }),
            Intent::OpenSideBySide => self.open_side_by_side(),
            Intent::ComparePolicies(policies) => driver.send(Request::ComparePolicies(policies)),
            Intent::StartFuzzing { job, first_seed } => driver.services.fuzzer.start(job, first_seed),
            Intent::StopFuzzing => driver.services.fuzzer.stop(),
            Intent::AskWhy(question) => self.ask_why(question),
            Intent::ReplayStory(from) => self.replay_story(from),
            Intent::StopWhy => self.stop_why(),
            Intent::CloseWhy => self.close_why(),
            Intent::BranchWithout(causes) => self.branch_without(&causes),
            Intent::ShowInDiagram { entry, at } => self.show_entry(entry, at),
            Intent::ExplainMessage(message) => self.explain_message(message),
            Intent::ShowCause(at) => self.show_cause(at),

            Intent::CheckFile { file, options } => self.check_file(file, options),
            Intent::ImportFiles { files, with_sessions } => self.import_files(files, with_sessions),
            Intent::StopChecking => self.stop_checking(),
            Intent::OpenRecording(fragment) => self.open_recording(&fragment),
            Intent::CloseRecording => recording::close(driver, dispatch, state),
            Intent::SaveVerdict => recording::save_report(state),

            Intent::Share if state.shows_recording() => recording::share(dispatch.clone(), state),
            Intent::Share => self.request_link(),
            Intent::EmbedOrExport => self.open_export_dialog(),
            Intent::ShowQrCode => self.show_qr_code(),
            Intent::DownloadTranscript => driver.send(Request::Transcript),
            Intent::CopyNodeState(id) => self.copy_node_state(id),
            Intent::TogglePresenting => self.update(StateAction::SetPresenting(!state.is_presenting)),
            Intent::Presentation(command) => presenting::handle_command(driver, dispatch, state, command),
            Intent::SetIncidentTitle(title) => self.update(StateAction::SetIncidentTitle(title.into())),
            Intent::SaveIncident => self.save_incident(),

            Intent::Select(selection) => self.select(selection),
            Intent::SelectEvent(number) => self.update(StateAction::SelectEvent(number)),
            Intent::SelectFault(entry) => self.update(StateAction::SelectFault(entry)),
            Intent::SetDraft(draft) => self.update(StateAction::SetDraft(draft)),
            Intent::SetScale(scale) => self.update(StateAction::SetScale(scale)),
            Intent::SetCursors(cursors) => self.update(StateAction::SetCursors(cursors)),
            Intent::SetTool(tool) => self.update(StateAction::SetTool(tool)),
            Intent::SetArrangement(arrangement) => self.update(StateAction::SetArrangement(arrangement)),
            Intent::Zoom { zoom_in } => self.zoom(zoom_in),
            Intent::ToggleDetails => self.toggle_details(),
            Intent::ToggleDrawer(drawer) => self.toggle_drawer(drawer),
            Intent::OpenDrawer(drawer) => self.update(StateAction::SetDrawer(Some(drawer))),
            Intent::CloseDrawer => self.update(StateAction::SetDrawer(None)),
            Intent::LeaveField => ui::focus_drawer(),
            Intent::TogglePanel(panel) => self.toggle_panel(panel),
            Intent::ClosePanel => self.update(StateAction::SetPanel(None)),
            Intent::ShowNotice(text) => self.update(StateAction::SetNotice(Some(Notice::transient(text)))),
            Intent::DismissNotice => self.update(StateAction::SetNotice(None)),
            // `advance_tour` has handled it.
            Intent::SkipTour => {}
            Intent::ToggleLanguage => self.toggle_language(),
            Intent::ToggleTheme => self.toggle_theme(),
            Intent::Reload => fragment::reload(),
        }
    }
}
