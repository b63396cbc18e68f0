//! What a person is shown of the run at hand.

use engine::action_text::describe_line;
use engine::schedule::ScheduleEntry;
use sim::{NETWORK_OPTIONS, OptionRange, OptionSpec, Time};
use text::{Text, text};
use worker_api::{
    BranchView, FaultBar, MarkKind, OptionView, PaceSegment, RunInfo, ScheduleEntryView, SeededBugView, TimelineView,
    View,
};

use super::OpenRun;

/// What of a long run travels to the page.
const MOST_MARKS: usize = 400;
const MOST_STRETCHES: u64 = 400;
const SENTENCES: usize = 8;

impl OpenRun {
    pub(super) fn view(&mut self) -> View {
        self.branches[self.current as usize].reached(&self.timeline);
        let here = self.timeline.position().time;
        let stale = self.pace.is_none_or(|pace| here >= pace.until);
        let pace = match self.pace {
            Some(pace) if !stale => pace,
            _ => self.pace_here(),
        };
        self.pace = Some(pace);
        let engine = self.timeline.engine();
        let mut frame = engine.frame();
        for (name, violation) in &self.branch().unfulfilled {
            // Beyond the script's end it may have come right.
            let lasts = || matches!(engine.property_status(name), Some(engine::PropertyStatus::Violated(_)));
            if let Some(claim) = frame.properties.iter_mut().find(|claim| claim.name == *name)
                && violation.at.time <= here
                && lasts()
            {
                claim.violation = Some(violation.clone());
            }
        }
        View {
            frame,
            run: self.run_card(),
            timeline: self.timeline_view(),
            pace,
            notice: self.notice.clone(),
            narration: self.timeline.engine().narration(SENTENCES),
            schedule: self.schedule_view(),
            is_seeking_condition: self.looking.is_some(),
            undo: self.undo.last().map(|undo| undo.done.clone()),
        }
    }

    fn run_card(&self) -> RunInfo {
        let (system, settings) = (self.system, &self.branch().settings);
        let sizes = engine::system::size_option_count(system);
        let option = |(place, spec): (usize, &OptionSpec)| OptionView {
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
            is_size: place < sizes,
        };
        RunInfo {
            system: system.name().to_owned(),
            title: system.title().into(),
            scenario: self.scenario.clone(),
            caption: self.branch().caption(),
            seed: settings.seed,
            options: system.options().iter().chain(NETWORK_OPTIONS).enumerate().map(option).collect(),
            bugs: system
                .seeded_bugs()
                .iter()
                .map(|flaw| SeededBugView {
                    name: flaw.name.to_owned(),
                    title: flaw.title.into(),
                    violates: flaw.violates.to_owned(),
                    is_enabled: settings.has_bug(flaw.name),
                })
                .collect(),
            workloads: system.workloads().iter().map(|(name, does)| ((*name).to_owned(), (*does).into())).collect(),
            sample_input: system.sample_input().to_owned(),
            milestones: system.milestone_names().into_iter().map(|name| (name.to_owned(), name.into())).collect(),
            selection: self.script.selection.clone(),
        }
    }

    fn timeline_view(&self) -> TimelineView {
        let branch = self.branch();
        let record = &branch.record;
        let newest = |len: usize| len.saturating_sub(MOST_MARKS);
        let mut faults = record.faults[newest(record.faults.len())..].to_vec();
        for bar in &mut faults {
            self.place(bar);
        }
        faults.sort_by_key(|bar| bar.from);
        let mut marks = record.marks[newest(record.marks.len())..].to_vec();
        marks
            .iter_mut()
            .filter(|mark| mark.kind == MarkKind::Fault)
            .for_each(|mark| mark.text = describe_line(&mark.text));
        let mut tenures = record.intervals[newest(record.intervals.len())..].to_vec();
        tenures.sort_by_key(|bar| bar.from);
        TimelineView {
            end: branch.end.max(branch.known.time),
            marks,
            faults,
            leaders: record.leaders[newest(record.leaders.len())..].to_vec(),
            intervals: tenures,
            arrivals: record.arrivals[newest(record.arrivals.len())..].to_vec(),
            writes: record.writes[newest(record.writes.len())..].to_vec(),
            branches: self
                .branches
                .iter()
                .map(|branch| BranchView {
                    id: branch.id,
                    parent: branch.parent,
                    label: branch.words.clone(),
                    name: branch.name.clone(),
                    at: branch.at.time,
                    end: branch.end.max(branch.known.time),
                })
                .collect(),
            branch: self.current,
            violations: record.violations.clone(),
            history_len: record.client_history.event_count(),
            pacing: thinned(record.pacing.segments(branch.told.time)),
            revision: self.revision,
            unchanged_until: self.kept,
        }
    }

    /// Which entries of the schedule began and ended a fault.
    fn place(&self, bar: &mut FaultBar) {
        let find = |time: Time, line: &str| {
            let same = |entry: &ScheduleEntry| entry.at.time == time && entry.command.to_string() == line;
            self.branch().schedule.iter().position(same).map_or(u32::MAX, |place| place as u32)
        };
        bar.entry = find(bar.from, &bar.line);

        if let (Some((line, entry)), Some(to)) = (&mut bar.ended_by, bar.to) {
            *entry = find(to, line);
        }
    }

    fn schedule_view(&self) -> Vec<ScheduleEntryView> {
        let entries = self.timeline.schedule().iter().enumerate();
        entries
            .map(|(place, entry)| ScheduleEntryView {
                at: entry.at,
                line: entry.command.to_string(),
                no_effect: self.timeline.ineffective(place as u32).cloned(),
            })
            .collect()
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

/// A long story, with what would be too small to see joined to its neighbours.
fn thinned(stretches: Vec<PaceSegment>) -> Vec<PaceSegment> {
    let whole: u64 = stretches.iter().map(|stretch| u64::from(stretch.screen_ms)).sum();
    let least = whole / MOST_STRETCHES;
    let mut thinned: Vec<PaceSegment> = Vec::new();
    for stretch in stretches {
        match thinned.last_mut() {
            Some(last) if u64::from(last.screen_ms.min(stretch.screen_ms)) < least => {
                let screen_ms = last.screen_ms.saturating_add(stretch.screen_ms);
                *last = PaceSegment { until: stretch.until, screen_ms, is_idle: false, is_burst: true };
            }
            _ => thinned.push(stretch),
        }
    }
    thinned
}
