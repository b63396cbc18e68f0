//! Builds the [`View`] of the open run.

use describe::calls::TrafficControls;
use engine::action_text::describe_line;
use engine::command::Command;
use engine::schedule::ScheduleEntry;
use sim::{NETWORK_OPTIONS, OptionRange, OptionSpec, Time};
use text::{Text, text};
use worker_api::frame::Frame;
use worker_api::{
    BranchView, FaultBar, Lesson, MarkKind, OptionView, PaceSegment, RunInfo, ScheduleEntryView, SeededBugView,
    TimelineView, View,
};

use super::OpenRun;
use super::live::LiveRun;
use crate::outage::LookAhead;

/// Limits on the data sent to the page for a long run.
const MAX_MARKS: usize = 400;
const MAX_PACE_SEGMENTS: u64 = 400;
const MAX_SENTENCES: usize = 8;
const MAX_SCHEDULE_ENTRIES: usize = 400;
/// A real client's request can have a megabyte.
const MAX_REQUEST_CHARS: usize = 160;

impl OpenRun {
    pub(super) fn view(&mut self) -> View {
        self.branches[self.current as usize].update_from_cursor(&self.timeline);
        self.update_story();
        let here = self.timeline.position().time;
        let pace = self.live.as_ref().and_then(LiveRun::pace).unwrap_or_else(|| {
            let pace = self.pace.filter(|pace| here < pace.until).unwrap_or_else(|| self.pace_here());
            *self.pace.insert(pace)
        });
        let mut frame = self.frame();
        self.apply_survey(&mut frame);
        if let Some(slow_messages) = self.live.as_ref().and_then(|live| live.slow_messages.as_ref()) {
            slow_messages.apply(&mut frame);
        }
        for (name, own_name) in &self.branch().deployment.names {
            if let Some(node) = frame.nodes.iter_mut().find(|node| node.name == *name) {
                node.own_name = Some(own_name.clone());
            }
        }
        for operation in &mut frame.operations {
            operation.request = abbreviate(&operation.request);
        }
        let engine = self.timeline.engine();
        for (name, violation) in &self.branch().liveness_violations {
            // The property may have recovered after the end of the script.
            let is_still_violated =
                || matches!(engine.property_status(name), Some(engine::PropertyStatus::Violated(_)));
            if let Some(property) = frame.properties.iter_mut().find(|property| property.name == *name)
                && violation.at.time <= here
                && is_still_violated()
            {
                property.violation = Some(violation.clone());
            }
        }
        View {
            run: self.run_info(frame.calls.is_some()),
            frame,
            timeline: self.timeline_view(),
            pace,
            notice: self.notice.clone(),
            narration: self.timeline.engine().narration(MAX_SENTENCES),
            schedule: self.schedule_view(),
            is_seeking_condition: self.search.is_some(),
            undo: self.undo.last().map(|undo| undo.label.clone()),
            live: self.live.as_ref().map(|live| live.progress(self.branch().computed_until.time)),
            workload: self.workload_switch(),
            controls: self.controls(),
            story: self.story().cloned(),
            next_sentence: self.next_sentence(),
        }
    }

    /// The current frame, with only those outages and blocked waits that do not end by themselves.
    pub(super) fn frame(&mut self) -> Frame {
        let mut frame = self.timeline.engine().frame();
        if let Some((valid_for, look_ahead)) = &mut self.look_ahead {
            // Real clients add entries all the time, so a live run looks ahead again only after a fault or a milestone.
            let changes = match self.live {
                Some(_) => self.timeline.engine().mark_count() as usize,
                None => self.timeline.executed_entries(),
            };
            let version = (self.revision, changes);
            if *valid_for != version {
                (*valid_for, *look_ahead) = (version, LookAhead::default());
            }
            look_ahead.confirm(self.timeline.engine(), &mut frame);
        }
        frame
    }

    /// Returns `None` on a branch that runs another script than the scenario.
    fn lesson(&self) -> Option<Lesson> {
        let (lesson, _) = self.lesson.as_ref()?;
        let (branch, original) = (self.branch(), &self.branches[0]);
        let is_unchanged = branch.settings == original.settings && self.has_scenario_schedule();
        (branch.original_title() == original.original_title()).then(|| Lesson { is_unchanged, ..lesson.clone() })
    }

    /// Whether the current branch has the commands of the scenario, apart from captions.
    pub(super) fn has_scenario_schedule(&self) -> bool {
        let is_no_caption = |entry: &&ScheduleEntry| !matches!(entry.command, Command::Say(_));
        let commands = self.branch().schedule.iter().filter(is_no_caption);
        self.lesson.as_ref().is_some_and(|(_, schedule)| commands.eq(schedule.iter().filter(is_no_caption)))
    }

    fn run_info(&self, has_calls: bool) -> RunInfo {
        let (system, settings) = (self.system, &self.branch().settings);
        let sizes = engine::system::size_option_count(system);
        let main_options = if has_calls { TrafficControls::MAIN_OPTIONS.to_vec() } else { system.main_options() };
        let option = |(index, spec): (usize, &OptionSpec)| OptionView {
            name: spec.name.to_owned(),
            title: spec.title.into(),
            value: settings.text(spec.name).to_owned(),
            default: spec.default.to_owned(),
            choices: match spec.range {
                OptionRange::Choice(choices) => {
                    choices.iter().map(|choice| ((*choice).to_owned(), choice_label(choice))).collect()
                }
                _ => Vec::new(),
            },
            range: spec.range.description(),
            is_size: index < sizes,
            is_main: main_options.contains(&spec.name),
        };
        RunInfo {
            system: system.name().to_owned(),
            title: system.title().into(),
            scenario: self.scenario.clone(),
            caption: self.branch().caption(),
            original_title: Text::key(self.branch().original_title()),
            seed: settings.seed,
            options: system.options().iter().chain(NETWORK_OPTIONS).enumerate().map(option).collect(),
            bugs: system
                .seeded_bugs()
                .iter()
                .map(|bug| SeededBugView {
                    name: bug.name.to_owned(),
                    title: bug.title.into(),
                    violates: bug.violates.to_owned(),
                    is_enabled: settings.has_bug(bug.name),
                })
                .collect(),
            workloads: system
                .workloads()
                .iter()
                .map(|(name, description)| ((*name).to_owned(), (*description).into()))
                .collect(),
            sample_input: system.sample_input().to_owned(),
            external_clients: settings.external_clients() as u16,
            milestones: system.milestone_names().into_iter().map(|name| (name.to_owned(), name.into())).collect(),
            selection: self.script.selection.clone(),
            lesson: self.lesson(),
            deployment: self.branch().deployment.clone(),
        }
    }

    fn timeline_view(&self) -> TimelineView {
        let branch = self.branch();
        let data = &branch.timeline_data;
        let newest = |len: usize| len.saturating_sub(MAX_MARKS);
        let mut faults = data.faults[newest(data.faults.len())..].to_vec();
        for bar in &mut faults {
            self.locate_entries(bar);
        }
        faults.sort_by_key(|bar| bar.from);
        let mut marks = data.marks[newest(data.marks.len())..].to_vec();
        marks
            .iter_mut()
            .filter(|mark| mark.kind == MarkKind::Fault)
            .for_each(|mark| mark.text = describe_line(&mark.text, &branch.settings.topology));
        let mut intervals = data.intervals[newest(data.intervals.len())..].to_vec();
        intervals.sort_by_key(|bar| bar.from);
        TimelineView {
            end: branch.end.max(branch.visited_until.time),
            marks,
            faults,
            leaders: data.leaders[newest(data.leaders.len())..].to_vec(),
            intervals,
            arrivals: data.arrivals[newest(data.arrivals.len())..].to_vec(),
            writes: data.writes[newest(data.writes.len())..].to_vec(),
            calls: data.calls.clone(),
            branches: self
                .branches
                .iter()
                .map(|branch| BranchView {
                    id: branch.id,
                    parent: branch.parent,
                    label: branch.label.clone(),
                    name: branch.name.clone(),
                    at: branch.at.time,
                    end: branch.end.max(branch.visited_until.time),
                })
                .collect(),
            branch: self.current,
            violations: data.violations.clone(),
            history_len: data.client_history.event_count(),
            pacing: merge_short_segments(self.pace_segments()),
            revision: self.revision,
            unchanged_until: self.unchanged_until,
        }
    }

    /// Fills in the indexes of the schedule entries that started and ended a fault. A live run has none to edit.
    fn locate_entries(&self, bar: &mut FaultBar) {
        let find = |time: Time, line: &str| {
            let entries = self.branch().schedule.entries();
            let first = entries.partition_point(|entry| entry.at.time < time);
            let mut at_time = entries[first..].iter().take_while(|entry| entry.at.time == time);
            at_time.position(|entry| entry.command.to_string() == line).map_or(u32::MAX, |index| (first + index) as u32)
        };
        bar.entry = find(bar.from, &bar.line);

        if let (Some((line, entry)), Some(to)) = (&mut bar.ended_by, bar.to) {
            *entry = find(to, line);
        }
    }

    fn schedule_view(&self) -> Vec<ScheduleEntryView> {
        let entries = self.branch().schedule.entries();
        let is_listed = |(_, entry): &(usize, &ScheduleEntry)| {
            entries.len() <= MAX_SCHEDULE_ENTRIES || !matches!(entry.command, Command::Input { .. })
        };
        let newest = entries.iter().enumerate().rev().filter(is_listed).take(MAX_SCHEDULE_ENTRIES);
        let mut listed: Vec<ScheduleEntryView> = newest
            .map(|(index, entry)| ScheduleEntryView {
                at: entry.at,
                caption: if let Command::Say(text) = &entry.command { Some(text.clone()) } else { None },
                line: match &entry.command {
                    Command::Input { node, text } => format!("{node} {}", abbreviate(text)),
                    command => command.to_string(),
                },
                no_effect: self.timeline.ineffective(index as u32).cloned(),
            })
            .collect();
        listed.reverse();
        listed
    }
}

fn abbreviate(request: &str) -> String {
    match request.char_indices().nth(MAX_REQUEST_CHARS) {
        Some((end, _)) => format!("{}…", &request[..end]),
        None => request.to_owned(),
    }
}

/// Option values are script words and are shown as such, except for a switch's two positions.
fn choice_label(choice: &str) -> Text {
    match choice {
        "on" => text!("on"),
        "off" => text!("off"),
        _ => Text::verbatim(choice),
    }
}

/// Merges the segments that would be too small to see with their neighbours.
fn merge_short_segments(segments: Vec<PaceSegment>) -> Vec<PaceSegment> {
    let total_ms: u64 = segments.iter().map(|segment| u64::from(segment.screen_ms)).sum();
    let min_ms = total_ms / MAX_PACE_SEGMENTS;
    let mut merged: Vec<PaceSegment> = Vec::new();
    for segment in segments {
        match merged.last_mut() {
            Some(last) if u64::from(last.screen_ms.min(segment.screen_ms)) < min_ms => {
                let screen_ms = last.screen_ms.saturating_add(segment.screen_ms);
                *last = PaceSegment { until: segment.until, screen_ms, is_idle: false, is_burst: true };
            }
            _ => merged.push(segment),
        }
    }
    merged
}
