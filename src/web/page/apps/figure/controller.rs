//! A figure's run: opens it, keeps playback within the time range, and carries out the reader's intents.

use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use figure_spec::strings::FigureStrings;
use stage::paint::RenderOptions;
use stage::placement::arrangement::Arrangement;
use ui_strings::fill;
use ui_strings::format::diagnostic_text;
use worker_api::controls::HEAL_ALL;
use worker_api::frame::Position;
use worker_api::{Request, RunSource, View};
use yew::UseReducerDispatcher;

use super::{FigureEvent, FigureEventKind, FigureProps};
use crate::model::caption::{reading_time_ms, script_captions};
use crate::model::intent::Intent;
use crate::model::playback::StopReason;
use crate::model::shared_view::SharedView;
use crate::model::state::{AppState, Notice, StateAction, WorkerStatus};
use crate::platform::animation::request_frame;
use crate::runtime::driver::clock::is_quiescent;
use crate::runtime::driver::{Driver, DriverEvent, count_violations};
use crate::runtime::services::AppServices;

/// How long a figure rests at a violation, and a looping one at its end.
const LOOP_REST_MS: f64 = 2_500.0;

/// The picture is frozen until the run is `Ready`, so that the previous one stays on screen.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// Waiting for the figure to become visible.
    Unopened,
    Opening,
    Seeking,
    Ready,
    Failed,
}

/// What the figure shows besides the [`AppState`].
#[derive(Clone, Default, PartialEq)]
pub struct Progress {
    pub start: Position,
    /// `None` if the run plays on without an end.
    pub end: Option<Position>,
    /// The number of the reader's moves that are in effect.
    pub moves: u32,
    pub is_at_end: bool,
    /// Why the run could not be opened.
    pub error: Option<String>,
}

pub struct Controller {
    pub driver: Rc<Driver>,
    dispatch: UseReducerDispatcher<AppState>,
    props: RefCell<FigureProps>,
    phase: Cell<Phase>,
    progress: RefCell<Progress>,
    on_progress: Box<dyn Fn(Progress)>,
    /// The script line that the reader chose with the figure's switch.
    setting: RefCell<Option<String>>,
    plays_when_ready: Cell<bool>,
    /// The move or undo that the worker has not confirmed yet.
    pending: RefCell<Option<FigureEventKind>>,
    violations: Cell<usize>,
    /// The time until a resting figure continues.
    rest_ms: Cell<Option<f64>>,
    /// The `say` line that a guided figure is playing to, and the time to rest there.
    next_rest: Cell<Option<(Position, f64)>>,
}

impl Controller {
    pub fn new(
        services: Rc<AppServices>,
        props: FigureProps,
        dispatch: UseReducerDispatcher<AppState>,
        on_progress: impl Fn(Progress) + 'static,
    ) -> Rc<Controller> {
        Rc::new_cyclic(|weak: &Weak<Controller>| {
            let weak = weak.clone();
            let driver = Driver::new(services, RenderOptions::new(props.strings), move |_, event| {
                if let Some(controller) = weak.upgrade() {
                    controller.on_driver_event(event);
                }
            });
            driver.disable_what_ifs();
            Controller {
                driver,
                dispatch,
                props: RefCell::new(props),
                phase: Cell::new(Phase::Unopened),
                progress: RefCell::default(),
                on_progress: Box::new(on_progress),
                setting: RefCell::default(),
                plays_when_ready: Cell::new(false),
                pending: RefCell::default(),
                violations: Cell::new(0),
                rest_ms: Cell::new(None),
                next_rest: Cell::new(None),
            }
        })
    }

    pub fn set_props(&self, props: FigureProps) {
        *self.props.borrow_mut() = props;
    }

    fn props(&self) -> FigureProps {
        self.props.borrow().clone()
    }

    fn progress(&self) -> Progress {
        self.progress.borrow().clone()
    }

    fn update_progress(&self, change: impl FnOnce(&mut Progress)) {
        change(&mut self.progress.borrow_mut());
        (self.on_progress)(self.progress());
    }

    /// Discards the reader's moves and opens the run again, on the next animation frame.
    pub fn restart(&self, setting: Option<String>, plays: bool) {
        self.driver.set_playing(false);
        self.driver.set_end(None);
        self.phase.set(Phase::Unopened);
        request_frame();
        self.plays_when_ready.set(plays);
        self.rest_ms.set(None);
        self.next_rest.set(None);
        *self.setting.borrow_mut() = setting;
        *self.pending.borrow_mut() = None;
        self.dispatch.dispatch(StateAction::SetNotice(None));
    }

    /// Advances and repaints the figure. Call it on every animation frame while the figure is visible.
    pub fn on_frame(&self, now: f64, elapsed_ms: f64) {
        match (self.phase.get(), self.driver.view().filter(|_| self.driver.is_idle())) {
            (Phase::Unopened, _) => self.open(),
            (Phase::Opening, Some(view)) => self.seek_to_start(&view),
            (Phase::Seeking, Some(view)) => self.show_start(&view),
            (Phase::Ready, Some(view)) => {
                self.confirm_move(&view);
                self.follow_playback(&view, elapsed_ms);
            }
            _ => {}
        }
        self.driver.on_frame(now, elapsed_ms);
    }

    fn open(&self) {
        self.phase.set(Phase::Opening);
        self.driver.set_frozen(true);
        let crop = self.props().spec.crop.clone();
        *self.driver.frame_filter.borrow_mut() = Some(Box::new(move |frame| crop.apply(frame)));
        self.driver.open(match self.props().spec.source.clone() {
            // `RunSource::Script` would become a branch of the open run.
            RunSource::Script { text } => RunSource::Resume { text, at: Position::default() },
            source => source,
        });
    }

    fn seek_to_start(&self, view: &View) {
        let spec = self.props().spec;
        let (start, end) = default_range(view);
        let start = spec.from.unwrap_or(start);
        let end = spec.to.or(Some(end).filter(|end| end.time > start.time));
        self.update_progress(|progress| *progress = Progress { start, end, ..Progress::default() });
        self.phase.set(Phase::Seeking);
        let setting = self.setting.borrow().clone();
        if let Some(line) = setting {
            self.driver.send(Request::Configure { line, amend: false });
        }
        self.driver.seek(end.filter(|_| self.props().opens_at_end).unwrap_or(start));
    }

    fn show_start(&self, view: &Rc<View>) {
        self.phase.set(Phase::Ready);
        self.violations.set(count_violations(view));
        self.driver.set_end(self.progress().end);
        self.driver.set_frozen(false);
        self.driver.set_playing(self.plays_when_ready.get() && !self.props().is_locked);
        self.notify(FigureEventKind::Opened, view);
    }

    fn confirm_move(&self, view: &Rc<View>) {
        let Some(kind) = self.pending.take() else { return };
        let props = self.props();
        let is_undo = kind == FigureEventKind::Undone;
        let moves = if is_undo { self.progress().moves.saturating_sub(1) } else { self.progress().moves + 1 };
        self.update_progress(|progress| progress.moves = moves);
        if !props.is_challenge && !is_undo {
            self.update_progress(|progress| progress.is_at_end = false);
            self.driver.set_end(None);
            self.driver.set_playing(true);
        } else if moves == 0 && !self.progress().is_at_end {
            self.driver.set_end(self.progress().end);
        }
        let newest = view.schedule.iter().rfind(|entry| entry.at == view.frame.at).filter(|_| !is_undo);
        if let Some(reason) = newest.and_then(|entry| entry.no_effect.as_ref()) {
            self.show_notice(fill(FigureStrings::of(props.strings).no_effect, &[reason]));
        }
        self.notify(kind, view);
    }

    /// Detects the end of the range and new violations, and continues a loop after its rest.
    fn follow_playback(&self, view: &Rc<View>, elapsed_ms: f64) {
        if self.phase.get() != Phase::Ready {
            return;
        }
        let (props, progress, at) = (self.props(), self.progress(), view.frame.at);
        let end = progress.end.filter(|_| props.is_challenge || progress.moves == 0);
        let has_new_violation = self.violations.replace(count_violations(view)) < count_violations(view);
        let is_at_rest = self.driver.is_playing() && is_quiescent(view);
        let reaches_end = end.is_some_and(|end| self.driver.end().is_none() || at >= end || is_at_rest);
        let has_ended = !progress.is_at_end && reaches_end;
        if has_ended {
            self.driver.set_end(None);
            self.update_progress(|progress| progress.is_at_end = true);
            end.filter(|end| at > *end).into_iter().for_each(|end| self.driver.seek(end));
        }
        let goes_on = !progress.is_at_end && !has_ended && !is_at_rest && self.plays_when_ready.get();
        if has_new_violation && goes_on && (props.is_challenge || self.is_guided()) {
            self.driver.set_playing(false);
            self.rest_ms.set(Some(LOOP_REST_MS));
        } else if has_ended || has_new_violation || is_at_rest {
            if has_ended || self.driver.stop_reason() != Some(StopReason::Violation) {
                self.driver.set_playing(false);
            }
            let loops = props.spec.is_looping && progress.moves == 0 && self.plays_when_ready.get();
            self.rest_ms.set(loops.then_some(LOOP_REST_MS));
            return self.notify(FigureEventKind::Ended, view);
        }
        self.rest_on_captions(view);
        if let Some(rest_ms) = self.rest_ms.take() {
            if rest_ms > elapsed_ms { self.rest_ms.set(Some(rest_ms - elapsed_ms)) } else { self.play() }
        }
    }

    /// The author's sentences describe only the unchanged run.
    pub fn is_guided(&self) -> bool {
        self.props.borrow().spec.is_guided && self.progress.borrow().moves == 0 && self.setting.borrow().is_none()
    }

    /// Returns the next `say` line of a guided figure, unless it is at the end of the range.
    fn next_caption<'a>(&self, view: &'a View) -> Option<(Position, &'a str)> {
        let next = script_captions(view).find(|(at, _)| *at > view.frame.at);
        next.filter(|(at, _)| self.is_guided() && self.driver.end().is_some_and(|end| *at < end))
    }

    fn rest_on_captions(&self, view: &View) {
        if !self.driver.is_playing() {
            if let Some((_, rest_ms)) = self.next_rest.take().filter(|(at, _)| view.frame.at >= *at) {
                self.rest_ms.set(Some(rest_ms));
            }
        } else if let Some((at, text)) = self.next_caption(view).filter(|_| self.driver.stop_position().is_none()) {
            self.driver.play_to(at);
            self.next_rest.set(Some((at, reading_time_ms(text))));
        }
    }

    fn notify(&self, kind: FigureEventKind, view: &Rc<View>) {
        let (driver, view) = (self.driver.clone(), view.clone());
        self.props().on_event.emit(FigureEvent { kind, view, driver });
    }

    fn show_notice(&self, text: String) {
        self.dispatch.dispatch(StateAction::SetNotice(Some(Notice::transient(text))));
    }

    /// Plays on, or from the start if the playhead is at the end of the range.
    pub fn play(&self) {
        self.plays_when_ready.set(true);
        if self.phase.get() != Phase::Ready {
            return;
        }
        let Progress { start, end, is_at_end, .. } = self.progress();
        if is_at_end && end.is_some_and(|end| end > start) {
            self.seek(start);
        } else if is_at_end && self.props().is_challenge {
            return;
        }
        self.driver.set_playing(true);
    }

    /// Pauses at the position of the range that is nearest to `to`.
    fn seek(&self, to: Position) {
        self.leave_end();
        let to = to.max(self.progress().start);
        self.driver.seek(self.driver.end().map_or(to, |end| to.min(end)));
    }

    /// Pauses, and makes playback stop at the end again. Call it before the playhead moves back.
    fn leave_end(&self) {
        let Progress { end, moves, .. } = self.progress();
        self.driver.set_playing(false);
        self.driver.set_end(end.filter(|_| self.props().is_challenge || moves == 0));
        self.update_progress(|progress| progress.is_at_end = false);
    }

    /// Returns the reason why the reader may not apply these script lines.
    pub fn refusal(&self, lines: &str) -> Option<String> {
        let props = self.props();
        if props.is_locked || !props.spec.allows(lines) {
            return Some(FigureStrings::of(props.strings).not_allowed.to_owned());
        }
        props.check_move.and_then(|check| check.emit(lines.to_owned()))
    }

    fn allows_heal_all(&self) -> bool {
        let spec = &self.props().spec;
        let is_button = spec.buttons.iter().any(|button| button.lines == HEAL_ALL);
        self.refusal(HEAL_ALL).is_none() && (is_button || spec.allows("restart") || spec.allows("resume"))
    }

    pub fn handle(&self, intent: Intent) {
        match intent {
            Intent::Select(selection) => {
                // A notice covers the selection's actions.
                if selection.is_some() {
                    self.dispatch.dispatch(StateAction::SetNotice(None));
                }
                self.dispatch.dispatch(StateAction::Select(selection));
            }
            Intent::SetArrangement(arrangement) => self.dispatch.dispatch(StateAction::SetArrangement(arrangement)),
            _ if self.props().is_locked || self.phase.get() != Phase::Ready || self.pending.borrow().is_some() => {}
            intent => {
                // A reader who takes over stops the loop until they press Play.
                self.rest_ms.set(None);
                self.next_rest.set(None);
                self.plays_when_ready.set(false);
                self.dispatch.dispatch(StateAction::SetNotice(None));
                self.control_run(intent);
            }
        }
    }

    fn control_run(&self, intent: Intent) {
        let (driver, progress) = (&self.driver, self.progress());
        match intent {
            Intent::PlayPause if driver.is_playing() => driver.set_playing(false),
            Intent::PlayPause => self.play(),
            Intent::PlayBurst if !progress.is_at_end => {
                match driver.view().and_then(|view| Some(self.next_caption(&view)?.0)) {
                    Some(caption) => driver.play_to(caption),
                    None if self.is_guided() => driver.set_playing(true),
                    None => driver.play_next_burst(),
                }
            }
            Intent::StepEvents(events @ 1..) if !progress.is_at_end => {
                driver.set_playing(false);
                driver.send(Request::Step { events });
            }
            Intent::StepEvents(events @ ..=-1) if driver.position() > progress.start => {
                self.leave_end();
                driver.send(Request::Step { events });
            }
            Intent::Seek(to) => self.seek(to),
            Intent::ShowNotice(text) => self.show_notice(text),
            // An author who allows only `heal` does not let the reader bring nodes back.
            Intent::RunCommand(lines) if lines == HEAL_ALL && !self.allows_heal_all() => {
                self.handle(Intent::RunCommand("heal".to_owned()));
            }
            Intent::RunCommand(lines) => match self.refusal(&lines) {
                Some(reason) => self.show_notice(reason),
                None => {
                    *self.pending.borrow_mut() = Some(FigureEventKind::Moved(lines.clone()));
                    driver.run_command(lines);
                }
            },
            Intent::Undo if progress.moves > 0 => {
                *self.pending.borrow_mut() = Some(FigureEventKind::Undone);
                driver.set_playing(false);
                driver.send(Request::Undo);
            }
            Intent::ChangeSetting(line) => self.restart(Some(line), true),
            Intent::ResetScene => {
                self.dispatch.dispatch(StateAction::Select(None));
                self.dispatch.dispatch(StateAction::SetArrangement(Arrangement::default()));
                self.restart(None, false);
            }
            _ => {}
        }
    }

    fn on_driver_event(&self, event: DriverEvent) {
        let strings = self.props().strings;
        match event {
            DriverEvent::View { view, .. } => self.dispatch.dispatch(StateAction::SetView(SharedView(view))),
            DriverEvent::Playing(is_playing) => self.dispatch.dispatch(StateAction::SetPlaying(is_playing)),
            DriverEvent::StopReason(reason) => self.dispatch.dispatch(StateAction::SetStopReason(reason)),
            DriverEvent::WorkerStarting => self.dispatch.dispatch(StateAction::SetWorkerStatus(WorkerStatus::Starting)),
            DriverEvent::NarrationFinished => self.show_notice(strings.scenario_over.to_owned()),
            DriverEvent::WorkerDead => self.fail(strings.simulator_crashed.to_owned()),
            DriverEvent::NothingToResume | DriverEvent::WorkerUnavailable => {
                self.fail(strings.simulator_unavailable.to_owned());
            }
            DriverEvent::Rejected { request, error } if matches!(*request, Request::Open { .. }) => {
                self.fail(diagnostic_text(&error, strings));
            }
            DriverEvent::Rejected { mut error, .. } => {
                *self.pending.borrow_mut() = None;
                error.line = 0;
                self.show_notice(diagnostic_text(&error, strings));
            }
            _ => {}
        }
    }

    fn fail(&self, error: String) {
        self.phase.set(Phase::Failed);
        self.update_progress(|progress| progress.error = Some(error));
    }
}

/// Returns the range of a run that was just opened: a scenario's subject, or else from the playhead to the script's end.
pub fn default_range(view: &View) -> (Position, Position) {
    match &view.run.lesson {
        Some(lesson) => (lesson.start, lesson.end),
        None => (view.frame.at, Position { time: view.timeline.end, seq: u32::MAX }),
    }
}
