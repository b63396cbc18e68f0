//! An interactive session: the branches of one run, a cursor, and the handlers of the page's requests.
//!
//! A session has no clock. Each request does a bounded amount of work and is answered at once.

mod branches;
mod edit;
mod free_play;
mod link;
mod live;
mod navigation;
mod open;
mod procedures;
mod queries;
mod rehearsal;
mod slow_messages;
mod story;
mod survey;
mod view;

use std::collections::VecDeque;

use engine::schedule::Schedule;
use engine::script::Script;
use engine::system::{System, Systems};
use sim::Time;
use text::{Text, text};
use worker_api::frame::Position;
use worker_api::{Diagnostic, Lesson, Pace, Reply, Request, RunSource};

use self::branches::UndoEntry;
use self::free_play::{Forecast, LastRequest};
use self::live::LiveRun;
use self::navigation::ConditionSearch;
use self::story::Telling;
use self::survey::Survey;
use crate::branch::Branch;
use crate::outage::LookAhead;
use crate::sample::SeedSampler;
use crate::timeline::Timeline;
use crate::trace_reader::TraceReader;

/// The steps that one request may execute while seeking.
const SEEK_BUDGET: u64 = 200_000;
/// The same when a run is replayed from its start to a position that it has had, which must be reached.
const REPLAY_BUDGET: u64 = 2 * engine::play::MAX_EVENTS;
const NEW_BRANCH_NOTICE: &str = "Opened as a new branch; the previous one is kept";
const BEFORE_VIOLATION_NOTICE: &str = "Paused just before the violation: play or step to see it";

/// The state of one page's interactive run. [`Session::handle`] answers its requests.
pub struct Session {
    systems: Systems,
    open: Option<OpenRun>,
    /// The latest revision. It keeps increasing when another run is opened.
    revision: u32,
    looks_ahead: bool,
}

struct OpenRun {
    system: &'static dyn System,
    script: Script,
    scenario: String,
    branches: Vec<Branch>,
    current: u32,
    undo: Vec<UndoEntry>,
    timeline: Timeline,
    pace: Option<Pace>,
    notice: Option<Text>,
    /// The positions of the latest replies during playback. The user may have acted on any of them.
    recent_positions: VecDeque<Position>,
    /// Increases whenever the run is rewritten. The previous revision is the same up to `unchanged_until`.
    revision: u32,
    unchanged_until: Position,
    /// The trace reader and the seed sampler of the previous request, each with the revision that it belongs to.
    reader: Option<(u32, TraceReader)>,
    sampler: Option<(u32, Time, SeedSampler)>,
    /// An unfinished `RunUntil`.
    search: Option<ConditionSearch>,
    /// The scenario's lesson, and the schedule that it describes.
    lesson: Option<(Lesson, Schedule)>,
    /// Valid for one revision and one number of executed schedule entries; `None` if disabled.
    look_ahead: Option<((u32, usize), LookAhead)>,
    survey: Option<Survey>,
    telling: Telling,
    live: Option<LiveRun>,
    /// Whether this is a system's first scenario or a playground, opened for free play.
    is_opening: bool,
    forecast: Option<Forecast>,
    last_request: Option<LastRequest>,
}

impl Session {
    pub fn new(systems: Systems) -> Session {
        Session { systems, open: None, revision: 0, looks_ahead: true }
    }

    /// Returns a session whose views also contain the outages that end by themselves, and no story. Seeking through
    /// a run is much cheaper that way.
    pub fn without_look_ahead(systems: Systems) -> Session {
        Session { looks_ahead: false, ..Session::new(systems) }
    }

    pub fn handle(&mut self, request: Request) -> Reply {
        match self.try_handle(request) {
            Ok(reply) => reply,
            Err(error) => Reply::Error(error),
        }
    }

    fn try_handle(&mut self, request: Request) -> Result<Reply, Diagnostic> {
        match request {
            Request::Open { source: RunSource::Counterexample { text, label } } => {
                let script = Script::parse(&text)?;
                match &mut self.open {
                    Some(open) if open.can_branch_to(&script) => {
                        open.add_script_as_branch(
                            self.systems,
                            script,
                            label,
                            Position::default(),
                            BEFORE_VIOLATION_NOTICE,
                        )?;
                    }
                    _ => {
                        let opened = OpenRun::new(self.systems, RunSource::Script { text }, self.revision + 1)?;
                        self.open.insert(opened).notice.get_or_insert_with(|| BEFORE_VIOLATION_NOTICE.into());
                    }
                }
            }
            // An edited script becomes a branch, so that no earlier work is lost.
            Request::Open { source: RunSource::Script { text } } => {
                let script = Script::parse(&text)?;
                match &mut self.open {
                    Some(open) if open.can_branch_to(&script) => {
                        let here = open.timeline.position();
                        open.add_script_as_branch(
                            self.systems,
                            script,
                            text!("edited script"),
                            here,
                            NEW_BRANCH_NOTICE,
                        )?;
                    }
                    _ => self.open = Some(OpenRun::new(self.systems, RunSource::Script { text }, self.revision + 1)?),
                }
            }
            Request::Open { source } => {
                let opened = OpenRun::new(self.systems, source, self.revision + 1)?;
                self.open = Some(opened);
            }
            other => {
                let open = self.open.as_mut().ok_or_else(|| Diagnostic::new("no run is open", "choose a scenario"))?;
                if let Some(reply) = open.handle(other)? {
                    return Ok(reply);
                }
            }
        }
        let open = self.open.as_mut().ok_or_else(|| Diagnostic::new("no run is open", "choose a scenario"))?;
        self.revision = open.revision;
        if self.looks_ahead {
            open.look_ahead.get_or_insert_default();
        }
        Ok(Reply::View(Box::new(open.view())))
    }
}

impl OpenRun {
    fn can_branch_to(&self, script: &Script) -> bool {
        self.system.name() == script.system.text && self.live.is_none()
    }

    /// Returns the reply to a query, or `None` if the request changed the run and the reply is a view.
    fn handle(&mut self, request: Request) -> Result<Option<Reply>, Diagnostic> {
        if let Some(reply) = self.intercept_live(&request)? {
            return Ok(Some(reply));
        }
        match request {
            Request::Script => return Ok(Some(Reply::Script { text: self.branch().to_source_script(self.system) })),
            Request::Transcript => return self.transcript().map(Some),
            Request::Link { at, selection } => {
                let text = self.script_text(Some(at), selection.as_deref());
                return Ok(Some(Reply::Link { script: text }));
            }
            Request::Trace { after } => return Ok(Some(Reply::Trace(self.read_trace(after)))),
            Request::SampleSeeds { until } => return Ok(Some(self.sample_seeds(until))),
            Request::WhatIfs => return Ok(Some(self.what_ifs())),
            Request::History => return Ok(Some(self.history())),
            Request::CompareBranches { left, right } => return Ok(Some(self.compare(left, right)?)),
            Request::ComparePolicies(policies) => return self.compare_policies(&policies).map(Some),
            Request::RunUntil { condition } => return self.run_until(condition).map(|()| None),
            Request::Expect { condition } => self.expect(&condition)?,
            Request::Advance { to } => self.advance(to),
            Request::Seek { to } => self.seek(to),
            Request::Step { events } => self.step(events),
            Request::StepMark { forward } => self.step_mark(forward),
            Request::StepBurst { forward } => self.step_burst(forward),
            Request::Execute { at, line } => self.execute(at, &line)?,
            Request::Perform { at, procedure } => self.perform(at, &procedure)?,
            Request::ReplayStory { from } => self.replay_story(from),
            Request::Edit { changes } => self.edit(&changes)?,
            Request::Configure { line, amend } => self.configure(&line, amend)?,
            Request::SwitchBranch { branch } => self.switch_branch(branch)?,
            Request::RenameBranch { branch, name } => self.rename_branch(branch, &name)?,
            Request::Undo => self.undo()?,
            Request::Follow { lines, elapsed } => self.follow(&lines, elapsed)?,
            Request::EndLive => self.end_live(),
            // The other requests do not concern an open run.
            _ => {}
        }
        Ok(None)
    }
}
