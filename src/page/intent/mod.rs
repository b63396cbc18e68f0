//! What a person wants, wherever they said it: a button, a key, a click on the stage.

mod asking;
pub mod keyboard;
pub mod reshape;
pub mod telling;
pub mod verbs;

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

use self::telling::Telling;
use crate::axis::Scale;
use crate::browser::entries;
use crate::browser::fragment;
use crate::browser::memory;
use crate::browser::theme;
use crate::driver::Driver;
use crate::driver::playback::{Mode, Tempo};
use crate::hooks::focused;
use crate::recording;
use crate::reports;
use crate::stage::hand::gesture::Tool;
use crate::stage::place::arrangement::Arrangement;
use crate::stage::place::geometry::point;
use crate::state::looping::LoopSpan;
use crate::state::measure::Cursors;
use crate::state::opening::Opening;
use crate::state::selection::Selection;
use crate::state::{self, DrawerView, Panel, State};
use crate::words::fill;
use crate::words::state_text;
use crate::workers::recordings::Exhibit;

#[derive(Clone, Debug, PartialEq)]
pub enum Intent {
    Select(Option<Selection>),
    /// A line of script, now.
    Act(String),
    /// An option, a flaw or the seed.
    Set(String),
    PlayPause,
    Events(i64),
    Mark {
        ahead: bool,
    },
    Start,
    Live,
    Seek(Position),
    Tempo(Tempo),
    Scenario {
        system: String,
        name: String,
    },
    RunScript(String),
    /// What was typed over the branch's script, or that it is given up.
    Draft(Option<Rc<str>>),
    /// From a field of the drawer to the drawer.
    LeaveField,
    Switch(u32),
    /// Calls a branch by a name of the person's own.
    Name(u32, String),
    /// Changes of the schedule: a branch.
    Edit(Vec<ScheduleEdit>),
    /// From beat to beat.
    StepBeat {
        ahead: bool,
    },
    Scale(Scale),
    /// Two cursors on the timeline, or none.
    Measure(Option<Cursors>),
    /// Runs on until a condition holds, or a claim is broken.
    RunUntil(String),
    /// The same schedule under many seeds.
    Sample,
    StopSample,
    Compare(u32, u32),
    /// The branches that were compared, on the page for two runs.
    Beside,
    /// Looks for a run that violates a claim, from a seed on.
    Hunt {
        quarry: FuzzTarget,
        from: u64,
    },
    StopHunt,
    /// Opens what was found, shortly before the violation.
    Watch(Rc<Counterexample>),
    /// An entry of the trace picked out.
    Event(Option<u32>),
    /// A fault's bar on the timeline picked out, by its line's place in the schedule.
    Fault(Option<u32>),
    /// A recorded history is judged.
    Judge {
        file: File,
        terms: CheckOptions,
    },
    /// The recorded history stays, and nobody judges it any more.
    StopJudging,
    /// Back from a recorded history to the run's own.
    CloseHistory,
    /// A recorded history that came as a link.
    OpenRecording(String),
    /// What a recorded history came to, as a file.
    SaveVerdict,
    /// What belongs to an entry of the trace, on the space-time diagram.
    Messages {
        entry: u32,
        at: Position,
    },
    /// Why something is so; without a question, what is selected or strikes most.
    Ask(Option<Question>),
    StopAsking,
    /// The answer is put away.
    Forget,
    /// The run that was asked about, without these.
    Without(Vec<Cause>),
    /// Why a message flies, on the space-time diagram.
    Why(u64),
    /// What led to what happened at an instant, there too.
    Cause(Position),
    Transcript,
    Undo,
    Share,
    /// A node's state as text, into the clipboard.
    Copy(NodeId),
    /// A link as a code for telephones.
    Qr,
    Present,
    /// On to the end of the next beat, playing.
    PlayBeat,
    /// The scene as it was opened, standing still.
    ResetScene,
    /// Begins a range, loops it, ends that.
    Loop,
    SkipOpening,
    /// Makes or gives a lecture.
    Tell(Telling),
    /// What the page about an incident is called.
    NameIncident(String),
    SaveIncident,
    ToggleDrawer(DrawerView),
    CloseDrawer,
    /// Opens that view, or leaves it open.
    Drawer(DrawerView),
    Tool(Tool),
    Arrange(Arrangement),
    Zoom {
        nearer: bool,
    },
    /// Or closes it, if it is open.
    Open(Panel),
    ClosePanel,
    Dismiss,
    Language,
    Theme,
    Reload,
}

impl Intent {
    /// For a button: one function for all of them, where closures of their own would be code of their own.
    pub fn on_click(self, on: &Callback<Intent>) -> Callback<MouseEvent> {
        on.reform(move |_| self.clone())
    }
}

/// What lies beside the stage, and not the view of a projector's.
pub const DRAWER: &str = ".app > .drawer";
/// How much nearer a key brings the stage.
const ZOOM_STEP: f64 = 1.25;

pub fn perform(driver: &Rc<Driver>, dispatch: &UseReducerDispatcher<State>, state: &State, intent: Intent) {
    if let Some(next) = state.opening.after(state.hint(), &intent) {
        dispatch.dispatch(state::Change::Opening(next));
        if matches!(next, Opening::Over | Opening::Done) {
            memory::remember_opening();
        }
    }
    if state.shows_recording() && recording::gives_way_to(&intent) {
        dispatch.dispatch(state::Change::Drawer(None));
    }
    match intent {
        Intent::Select(selection) => {
            if selection.is_none() {
                from_verbs_to_pin();
            }
            dispatch.dispatch(state::Change::Select(selection));
        }
        Intent::Act(line) => driver.act(line),
        Intent::Set(line) => driver.ask(Request::Configure { line, amend: state.has_set }),
        Intent::PlayPause if state.tempo.mode == Mode::Step => driver.ask(Request::Step { events: 1 }),
        Intent::PlayPause => driver.play(!state.playing),
        Intent::Events(events) => {
            driver.play(false);
            driver.ask(Request::Step { events });
        }
        Intent::Mark { ahead } => {
            driver.play(false);
            driver.ask(Request::StepMark { forward: ahead });
        }
        Intent::Start => {
            driver.play(false);
            driver.seek(Position::default());
        }
        Intent::Live => {
            if let Some(seen) = &state.seen {
                driver.seek(Position { time: seen.timeline.end, seq: u32::MAX });
            }
            if state.tempo.mode != Mode::Step {
                driver.play(true);
            }
        }
        Intent::Seek(to) => {
            driver.play(false);
            driver.seek(to);
        }
        Intent::Tempo(tempo) => {
            driver.set_tempo(tempo);
            dispatch.dispatch(state::Change::Tempo(tempo));
        }
        Intent::Scenario { system, name } => {
            dispatch.dispatch(state::Change::Opening(Opening::Done));
            dispatch.dispatch(state::Change::Panel(None));
            dispatch.dispatch(state::Change::Select(None));
            driver.open_instead(RunSource::Scenario { system, name });
            driver.play(state.tempo.mode != Mode::Step);
        }
        Intent::RunScript(text) => {
            driver.play(false);
            driver.open_instead(RunSource::Script { text });
        }
        Intent::Draft(draft) => dispatch.dispatch(state::Change::Draft(draft)),
        Intent::LeaveField => {
            let drawer = gloo::utils::document().query_selector(DRAWER).ok().flatten();
            if let Some(drawer) = drawer.and_then(|drawer| drawer.dyn_into::<HtmlElement>().ok()) {
                let _ = drawer.focus();
            }
        }
        Intent::Switch(branch) => driver.ask(Request::SwitchBranch { branch }),
        Intent::Name(branch, name) => driver.ask(Request::RenameBranch { branch, name }),
        Intent::Edit(changes) => driver.ask(Request::Edit { changes }),
        Intent::StepBeat { ahead } => {
            driver.play(false);
            driver.ask(Request::StepBurst { forward: ahead });
        }
        Intent::Scale(scale) => dispatch.dispatch(state::Change::Scale(scale)),
        Intent::Measure(cursors) => dispatch.dispatch(state::Change::Measure(cursors)),
        Intent::RunUntil(condition) => driver.run_until(condition),
        Intent::Sample => driver.sample(true),
        Intent::StopSample => driver.sample(false),
        Intent::Hunt { quarry, from } => driver.desk.hunting.start(quarry, from),
        Intent::StopHunt => driver.desk.hunting.stop(),
        Intent::Watch(find) => {
            dispatch.dispatch(state::Change::Opening(Opening::Done));
            dispatch.dispatch(state::Change::Select(None));
            dispatch.dispatch(state::Change::Drawer(None));
            driver.play(false);
            let words = fill(state.words.hunt_branch, &[&find.seed]);
            driver.open_instead(RunSource::Counterexample { text: find.script.clone(), label: words.into() });
        }
        Intent::Compare(left, right) => driver.ask(Request::CompareBranches { left, right }),
        Intent::Beside => {
            if let Some(compared) = &state.comparison {
                driver.show_beside(compared.comparison.scripts.each_ref().map(String::as_str), driver.position());
            }
        }
        Intent::Event(number) => dispatch.dispatch(state::Change::Event(number)),
        Intent::Fault(entry) => dispatch.dispatch(state::Change::Fault(entry)),
        Intent::Judge { file, terms } => judge(driver, dispatch.clone(), state, file, terms),
        Intent::StopJudging => {
            driver.desk.judge.stop();
            let stopped = state.exhibit.as_ref().map(|exhibit| Rc::new(exhibit.stopped()));
            dispatch.dispatch(state::Change::Exhibit(stopped));
        }
        Intent::CloseHistory => recording::close(driver, dispatch, state),
        Intent::OpenRecording(fragment) => {
            let found = recording::opened(dispatch, state.words, &fragment);
            found.into_iter().for_each(|intent| perform(driver, dispatch, state, intent));
        }
        Intent::SaveVerdict => recording::save(state),
        Intent::Messages { entry, at } => {
            driver.play(false);
            dispatch.dispatch(state::Change::Drawer(Some(DrawerView::Diagram)));
            dispatch.dispatch(state::Change::Event(Some(entry)));
            driver.seek(at);
        }
        Intent::Ask(question) => asking::ask(driver, dispatch, state, question),
        Intent::StopAsking => asking::stop(driver, dispatch, state),
        Intent::Forget => {
            driver.desk.inquirer.stop();
            dispatch.dispatch(state::Change::Asked(None));
        }
        Intent::Without(causes) => asking::without(driver, state, &causes),
        Intent::Why(flight) => {
            driver.play(false);
            dispatch.dispatch(state::Change::Drawer(Some(DrawerView::Diagram)));
            let sent = driver.trail().flight(flight).0.map(|entry| entry.number);
            dispatch.dispatch(state::Change::Event(sent));
            if let Some(sent) = sent {
                asking::ask(driver, dispatch, state, Some(Question::Event(sent)));
            }
        }
        Intent::Cause(at) => {
            driver.play(false);
            dispatch.dispatch(state::Change::Drawer(Some(DrawerView::Diagram)));
            driver.seek(at);
            driver.point_at(at);
        }
        Intent::Transcript => driver.ask(Request::Transcript),
        Intent::Undo => {
            dispatch.dispatch(state::Change::Notice(None));
            if state.has_own && state.seen.as_ref().is_some_and(|seen| seen.undo.is_none()) {
                entries::back();
            } else {
                driver.ask(Request::Undo);
            }
        }
        Intent::Share if state.shows_recording() => recording::share(dispatch.clone(), state),
        Intent::Share => share(driver, state),
        Intent::Copy(id) => {
            if let Some(seen) = &state.seen
                && let Some(node) = seen.frame.nodes.get(usize::from(id.0))
            {
                reports::offer_text(dispatch.clone(), state.words, state_text::of_node(&seen.frame, node, state.words));
            }
        }
        Intent::Qr => {
            dispatch.dispatch(state::Change::Panel(Some(Panel::Qr(String::new()))));
            share(driver, state);
        }
        Intent::Present => dispatch.dispatch(state::Change::Present(!state.present)),
        Intent::PlayBeat => driver.play_beat(),
        Intent::ResetScene => {
            driver.play(false);
            dispatch.dispatch(state::Change::Loop(None));
            dispatch.dispatch(state::Change::Select(None));
            dispatch.dispatch(state::Change::Arrange(Arrangement::default()));
            match &state.seen {
                Some(seen) if !seen.run.scenario.is_empty() => {
                    let (system, name) = (seen.run.system.clone(), seen.run.scenario.clone());
                    let source = RunSource::Scenario { system, name };
                    // What was done in it is kept.
                    if seen.undo.is_some() { driver.open_instead(source) } else { driver.open(source) }
                }
                _ => driver.seek(Position::default()),
            }
        }
        Intent::Loop => {
            let span = LoopSpan::pressed(state.span, driver.position().time);
            dispatch.dispatch(state::Change::Loop(span));
        }
        Intent::SkipOpening => {}
        Intent::Tell(telling) => telling::tell(driver, dispatch, state, telling),
        Intent::NameIncident(title) => dispatch.dispatch(state::Change::Incident(title.into())),
        Intent::SaveIncident => {
            if let Some(seen) = &state.seen {
                telling::photograph(driver, seen);
            }
        }
        Intent::ToggleDrawer(view) => {
            dispatch.dispatch(state::Change::Panel(None));
            let view = (state.drawer != Some(view)).then_some(view);
            dispatch.dispatch(state::Change::Drawer(view));
        }
        Intent::CloseDrawer => dispatch.dispatch(state::Change::Drawer(None)),
        Intent::Drawer(view) => dispatch.dispatch(state::Change::Drawer(Some(view))),
        Intent::Tool(tool) => dispatch.dispatch(state::Change::Tool(tool)),
        Intent::Arrange(arrangement) => dispatch.dispatch(state::Change::Arrange(arrangement)),
        Intent::Zoom { nearer } => {
            if let Some(layout) = driver.layout() {
                let mut arrangement = driver.arrangement();
                let middle = point(layout.width / 2.0, layout.height / 2.0);
                arrangement.zoom_by(if nearer { ZOOM_STEP } else { 1.0 / ZOOM_STEP }, middle);
                dispatch.dispatch(state::Change::Arrange(arrangement));
            }
        }
        Intent::Open(panel) => {
            let open = state.panel.as_ref() == Some(&panel);
            dispatch.dispatch(state::Change::Panel((!open).then_some(panel)));
        }
        Intent::ClosePanel => dispatch.dispatch(state::Change::Panel(None)),
        Intent::Dismiss => dispatch.dispatch(state::Change::Notice(None)),
        Intent::Language => {
            let words = state.words.other();
            theme::set_language(words);
            memory::remember_language(words.language_tag);
            driver.speak(words);
            dispatch.dispatch(state::Change::Words(words));
        }
        Intent::Theme => {
            theme::toggle();
            driver.retheme();
        }
        Intent::Reload => fragment::reload(),
    }
}

fn judge(driver: &Rc<Driver>, dispatch: UseReducerDispatcher<State>, state: &State, file: File, terms: CheckOptions) {
    dispatch.dispatch(state::Change::Panel(None));
    dispatch.dispatch(state::Change::Drawer(Some(DrawerView::History)));
    let speaker = driver.clone();
    let before = state.exhibit.as_ref().filter(|exhibit| exhibit.file == file);
    let last = before.and_then(|exhibit| exhibit.verdict().cloned());
    let shown = state.exhibit.as_ref().filter(|_| state.shows_recording());
    let before = shown.map_or(state.drawer, |exhibit| exhibit.before);
    let run = {
        let (driver, dispatch) = (driver.clone(), dispatch.clone());
        move |text: String| {
            dispatch.dispatch(state::Change::Exhibit(None));
            if let Some(scripts) = comparison::split_scripts(&text) {
                return driver.show_beside(scripts, Position::default());
            }
            dispatch.dispatch(state::Change::Drawer(Some(DrawerView::Script)));
            dispatch.dispatch(state::Change::Draft(Some(text.as_str().into())));
            driver.play(false);
            driver.open_instead(RunSource::Script { text });
        }
    };
    driver.desk.judge.begin(file.clone(), terms.clone(), run, move |mut step| {
        step.translate(&speaker.desk.language);
        let exhibit = Exhibit { file: file.clone(), terms: terms.clone(), step, last: last.clone(), before };
        dispatch.dispatch(state::Change::Exhibit(Some(Rc::new(exhibit))));
    });
}

/// When a selection goes, its verbs go; a focus that was on one of them is then on what they belong to.
fn from_verbs_to_pin() {
    let verbs = ".halo, .verb-row, .snip, .port, .inspector-head";
    let on_verb = focused().is_some_and(|element| element.closest(verbs).ok().flatten().is_some());
    let pin = gloo::utils::document().query_selector(".pin[aria-pressed='true']").ok().flatten();
    if let (true, Some(pin)) = (on_verb, pin.and_then(|pin| pin.dyn_into::<HtmlElement>().ok())) {
        let _ = pin.focus();
    }
}

fn share(driver: &Rc<Driver>, state: &State) {
    driver.play(false);
    let selection = state.selection.zip(state.seen.as_ref()).map(|(selection, seen)| selection.text(&seen.frame));
    driver.ask(Request::Link { at: driver.position(), selection });
}
