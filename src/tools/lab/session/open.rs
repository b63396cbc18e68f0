//! Opens a scenario, script or link: as a new run, or as a branch of the open one.

use std::collections::VecDeque;

use engine::Engine;
use engine::command::Command;
use engine::play::{self, Playback};
use engine::schedule::{Schedule, ScheduleEntry};
use engine::script::Script;
use engine::system::{self, RecordOptions, Systems};
use sim::{Span, Time};
use text::{Text, text};
use worker_api::deployment::Deployment;
use worker_api::frame::Position;
use worker_api::{Diagnostic, NEW_CLUSTER, PLAYGROUND, RunSource, share};

use super::free_play::start_workload;
use super::{OpenRun, REPLAY_BUDGET, SEEK_BUDGET};
use crate::branch::{Branch, NEW_CLUSTER_TITLE, SourceScript, UNTITLED};
use crate::lesson::lesson;
use crate::timeline::Timeline;

const START_UP_POLL_INTERVAL: Span = Span::millis(500);
const MAX_START_UP: Span = Span::seconds(30);

impl OpenRun {
    pub(super) fn new(systems: Systems, source: RunSource, revision: u32) -> Result<OpenRun, Diagnostic> {
        let is_live = matches!(source, RunSource::Live { .. });
        let is_free_play = matches!(source, RunSource::FreePlay { .. });
        let (text, scenario, resume) = match source {
            RunSource::Scenario { system, name } | RunSource::FreePlay { system, name } if name == NEW_CLUSTER => {
                let system = system::find(systems, &system)?;
                (
                    format!("# {NEW_CLUSTER_TITLE}\n\nsystem {}\n{}", system.name(), system.new_cluster_options()),
                    name,
                    None,
                )
            }
            RunSource::Scenario { system, name } | RunSource::FreePlay { system, name } => {
                (system::scenario(system::find(systems, &system)?, &name)?.to_owned(), name, None)
            }
            RunSource::Script { text } | RunSource::Counterexample { text, .. } | RunSource::Live { header: text } => {
                (text, String::new(), None)
            }
            RunSource::Link { fragment } => (share::unpack(&fragment)?, String::new(), None),
            RunSource::Resume { text, at } => (text, String::new(), Some(at)),
        };
        let script = Script::parse(&text)?;
        let playback = play::play(systems, &script, RecordOptions::default())?;
        let notice = failed_expectation(&playback);
        let start = playback.system.start(&playback.settings, RecordOptions::default());
        let timeline_data = playback.engine.timeline_data();
        let has_lesson = !scenario.is_empty() && scenario != NEW_CLUSTER;
        let is_first = playback.system.scenarios().first().is_some_and(|(name, _)| *name == scenario);
        let is_opening = is_free_play && (is_first || scenario == PLAYGROUND);
        let mut schedule = playback.schedule.clone();
        if is_opening && timeline_data.pacing.free_play_start().is_none() {
            if playback.engine.controls().has_faults {
                schedule.insert(ScheduleEntry { at: playback.end, command: Command::RecoverAll });
            }
            schedule.insert(start_workload(playback.end));
        }
        let lesson = has_lesson.then(|| (lesson(&scenario, &text, &playback, &timeline_data.pacing), schedule.clone()));
        let mut branch = Branch::root(script.title.clone(), playback.settings, schedule.clone(), playback.end.time);
        branch.deployment = Deployment::parse(&script.source);
        branch.liveness_violations = playback.liveness_violations;
        branch.source_script = source_script(&script, &playback.schedule, playback.end);
        branch.set_timeline_data(timeline_data, playback.end);
        let mut open = OpenRun {
            system: playback.system,
            timeline: Timeline::new(start, schedule),
            branches: vec![branch],
            current: 0,
            undo: Vec::new(),
            pace: None,
            recent_positions: VecDeque::new(),
            notice,
            revision,
            unchanged_until: Position::default(),
            reader: None,
            sampler: None,
            search: None,
            lesson,
            look_ahead: None,
            survey: None,
            telling: Default::default(),
            live: None,
            is_opening,
            forecast: None,
            last_request: None,
            scenario,
            script,
        };
        if resume.is_some() {
            // The saved script does not say who added an entry, but in free play only the user acts.
            let start = open.free_play_start();
            open.branch_mut().scripted.retain(|entry| entry.at.time <= start);
        }
        if is_live {
            open.start_live();
        } else if let Some(at) = resume.or(open.script.playhead) {
            open.compare_digest(at);
            open.timeline.seek(at, REPLAY_BUDGET);
        } else if open.scenario == NEW_CLUSTER {
            open.skip_start_up();
            if is_free_play {
                open.start_workload_at_cursor();
            }
        }
        Ok(open)
    }

    /// Runs until the system can serve clients and has nothing else in flight.
    fn skip_start_up(&mut self) {
        let is_ready = |engine: &dyn Engine| {
            engine.is_quiescent() && !engine.lacks_leader() && engine.frame().stats.unavailable.is_none()
        };
        let mut time = Time::ZERO;
        while time < Time::ZERO + MAX_START_UP && (time == Time::ZERO || !is_ready(self.timeline.engine())) {
            time += START_UP_POLL_INTERVAL;
            self.timeline.seek(Position::at(time), SEEK_BUDGET);
        }
    }

    /// Makes the workload part of the original run, so that it is no edit.
    fn start_workload_at_cursor(&mut self) {
        let (at, mut schedule) = (self.timeline.position(), self.timeline.schedule().clone());
        schedule.insert(start_workload(at));
        self.timeline = self.timeline.branch(schedule.clone(), at);
        self.timeline.seek(at, SEEK_BUDGET);
        self.branch_mut().scripted = schedule.clone();
        self.branch_mut().schedule = schedule;
    }

    /// Opens a script of the same system as a new branch, at its playhead or else at `fallback`.
    pub(super) fn add_script_as_branch(
        &mut self,
        systems: Systems,
        script: Script,
        label: Text,
        fallback: Position,
        notice: &'static str,
    ) -> Result<(), Diagnostic> {
        let playback = play::play(systems, &script, RecordOptions::default())?;
        let failure = failed_expectation(&playback);
        let to = script.playhead.unwrap_or(fallback.min(playback.end));
        self.push_undo(self.timeline.position(), label.clone());
        let id = self.branches.len() as u32;
        let source_script = source_script(&script, &playback.schedule, playback.end);
        let mut branch = Branch {
            deployment: Deployment::parse(&script.source),
            title: if script.title.is_empty() { UNTITLED.to_owned() } else { script.title },
            source_script,
            settings: playback.settings,
            scripted: playback.schedule.clone(),
            end: playback.end.time,
            liveness_violations: playback.liveness_violations,
            ..self.branch().child(id, label, playback.schedule, Position::default())
        };
        branch.set_timeline_data(playback.engine.timeline_data(), playback.end);
        self.branches.push(branch);
        self.survey = None;
        self.reopen(id, to);
        self.notice = failure.or_else(|| Some(notice.into()));
        Ok(())
    }
}

/// Returns `None` for a link's script, which is generated.
fn source_script(script: &Script, schedule: &Schedule, end: Position) -> Option<SourceScript> {
    let source = script.source.clone();
    script.playhead.is_none().then(|| SourceScript { source, schedule: schedule.clone(), end })
}

/// The first failed expectation. Unexpected violations are left out, because the page shows them anyway.
fn failed_expectation(playback: &Playback) -> Option<Text> {
    let (line, reason) = playback.failures.iter().find(|(line, _)| *line > 0)?;
    Some(text!("The expectation on line {line} of the script failed: {reason}"))
}
