//! A branch of a session: a variant of its parent with an edited schedule or other settings.

use std::fmt::Write as _;

use engine::TimelineData;
use engine::schedule::{Schedule, ScheduleEntry};
use engine::system::System;
use sim::{NETWORK_OPTIONS, Settings, Time};
use text::{Text, text};
use worker_api::deployment::Deployment;
use worker_api::frame::{Position, Violation};
use worker_api::{Mark, MarkKind};

use crate::timeline::Timeline;

/// The title prefix of a run whose settings differ from those of its scenario.
const BASED_ON: &str = "Based on “";

pub const NEW_CLUSTER_TITLE: &str = "New cluster";
pub const UNTITLED: &str = "Untitled run";

pub struct Branch {
    pub id: u32,
    pub parent: Option<u32>,
    /// The title of the script that the branch derives from.
    pub title: String,
    /// From the comments of that script.
    pub deployment: Deployment,
    /// Describes the edit that created the branch.
    pub label: Text,
    /// The name that the user gave it; empty if none.
    pub name: String,
    /// The setting lines in which it differs from its parent. One `zones` line stands for all changes to the zones.
    pub setting_lines: Vec<String>,
    /// The position at which it diverges from its parent.
    pub at: Position,
    pub settings: Settings,
    pub schedule: Schedule,
    /// The entries that came with its script. Any other entry of `schedule` is an action of the user.
    pub scripted: Schedule,
    /// The end of its script.
    pub end: Time,
    /// The furthest position that the cursor has reached.
    pub visited_until: Position,
    /// The run up to `computed_until`, which may be ahead of `visited_until`.
    pub timeline_data: TimelineData,
    pub computed_until: Position,
    /// The liveness properties that are violated at the end of the script.
    pub liveness_violations: Vec<(String, Violation)>,
    pub source_script: Option<SourceScript>,
}

/// A hand-written script, kept so that exporting preserves its comments, waits and expectations.
#[derive(Clone)]
pub struct SourceScript {
    pub source: String,
    /// The schedule that playing it produced.
    pub schedule: Schedule,
    pub end: Position,
}

impl Branch {
    pub fn root(title: String, settings: Settings, schedule: Schedule, end: Time) -> Branch {
        Branch {
            id: 0,
            parent: None,
            title,
            deployment: Deployment::default(),
            label: text!("original"),
            name: String::new(),
            setting_lines: Vec::new(),
            at: Position::default(),
            settings,
            scripted: schedule.clone(),
            schedule,
            end,
            visited_until: Position::default(),
            timeline_data: TimelineData::default(),
            computed_until: Position::default(),
            liveness_violations: Vec::new(),
            source_script: None,
        }
    }

    pub fn child(&self, id: u32, label: Text, schedule: Schedule, at: Position) -> Branch {
        Branch {
            id,
            parent: Some(self.id),
            title: self.title.clone(),
            deployment: self.deployment.clone(),
            label,
            name: String::new(),
            setting_lines: Vec::new(),
            at,
            settings: self.settings.clone(),
            scripted: self.scripted.clone(),
            schedule,
            end: self.end,
            visited_until: at,
            timeline_data: TimelineData::default(),
            computed_until: at,
            liveness_violations: Vec::new(),
            source_script: self.source_script.clone(),
        }
    }

    /// Whether the user has added an entry.
    pub fn is_user_action(&self, entry: &ScheduleEntry) -> bool {
        !self.scripted.contains(entry)
    }

    /// Extends the visited and computed ranges to the timeline's cursor.
    pub fn update_from_cursor(&mut self, timeline: &Timeline) {
        let here = timeline.position();
        self.visited_until = self.visited_until.max(here);
        if here >= self.computed_until {
            self.set_timeline_data(timeline.engine().timeline_data(), here);
        }
    }

    /// Stores the timeline data up to `to`, and adds the liveness violations in that range.
    pub fn set_timeline_data(&mut self, timeline_data: TimelineData, to: Position) {
        (self.timeline_data, self.computed_until) = (timeline_data, to);
        for (name, violation) in self.liveness_violations.iter().filter(|(_, violation)| violation.at <= to) {
            let mark =
                Mark { at: violation.at, text: violation.message.clone(), kind: MarkKind::Violation, repeat_key: 0 };
            let index = self.timeline_data.marks.partition_point(|other| other.at <= mark.at);
            self.timeline_data.marks.insert(index, mark);
            self.timeline_data.violations.push((name.clone(), violation.clone()));
        }
    }

    /// Replaces the settings. A line of `lines` supersedes an earlier one for the same setting.
    pub fn apply_settings(&mut self, settings: Settings, lines: &str) {
        let subject = |line: &str| match line.rsplit_once(' ') {
            Some((before, _)) if !line.starts_with("zones ") => before.to_owned(),
            _ => "zones".to_owned(),
        };
        // All lines about zones have one label, which describes their result.
        let names: Vec<&str> = settings.topology.zones().iter().map(|zone| zone.name.as_str()).collect();
        let zones = format!("zones {}", if names.is_empty() { "off".to_owned() } else { names.join(", ") });
        for line in lines.lines() {
            let line = if matches!(line.split(' ').next(), Some("zone" | "zones" | "rtt")) { &zones } else { line };
            self.setting_lines.retain(|other| subject(other) != subject(line));
            self.setting_lines.push(line.to_owned());
        }
        let labels = self.setting_lines.iter().map(|line| line.strip_prefix("option ").unwrap_or(line));
        self.label = Text::verbatim(labels.collect::<Vec<_>>().join(", "));
        self.settings = settings;
        self.source_script = None;
        // The title describes the original configuration.
        if !["", NEW_CLUSTER_TITLE, UNTITLED].contains(&self.title.as_str()) && !self.title.starts_with(BASED_ON) {
            self.title = format!("{BASED_ON}{}”", self.title);
        }
        (self.visited_until, self.computed_until) = (Position::default(), Position::default());
    }

    /// The title for display. `title` itself is a string because it is written to scripts and links.
    pub fn caption(&self) -> Text {
        let title = Text::key(self.original_title());
        if *title == self.title { title } else { text!("Based on “{title}”") }
    }

    /// The title from before any change of settings, which a script's title line records with `BASED_ON`.
    pub fn original_title(&self) -> &str {
        self.title.strip_prefix(BASED_ON).and_then(|rest| rest.strip_suffix('”')).unwrap_or(&self.title)
    }

    pub fn invalidate_after(&mut self, at: Position) {
        self.visited_until = self.visited_until.min(at);
        self.computed_until = self.computed_until.min(at);
        self.liveness_violations.retain(|(_, violation)| violation.at <= at);
    }

    /// Exports the original script plus the commands added after its end. Falls back to a timed script after any other
    /// edit.
    pub fn to_source_script(&self, system: &dyn System) -> String {
        let appended = self.source_script.as_ref().and_then(|source_script| {
            let appended = self.schedule.strip_prefix(&source_script.schedule)?;
            appended.first().is_none_or(|entry| entry.at >= source_script.end).then_some((source_script, appended))
        });
        let Some((source_script, appended)) = appended else { return self.to_timed_script(system) };
        let mut text = source_script.source.trim_end().to_owned() + "\n";
        if !self.name.is_empty() {
            text.insert_str(0, &format!("# {}\n\n", self.name));
        }
        if !appended.is_empty() {
            self.write_entries(&mut text, appended, Some(source_script.end));
        }
        text
    }

    /// Exports a script in which every command has an explicit time.
    pub fn to_timed_script(&self, system: &dyn System) -> String {
        let mut text = String::new();
        let title =
            [&self.name, &self.title].into_iter().find(|title| !title.is_empty()).map_or(UNTITLED, String::as_str);
        let _infallible = write!(text, "# {title}\n\n{}system {}\n", self.deployment, system.name());
        for spec in system.options().iter().chain(NETWORK_OPTIONS) {
            let value = self.settings.text(spec.name);
            if value != spec.default {
                let _infallible = writeln!(text, "option {} {value}", spec.name);
            }
        }
        text.push_str(&self.settings.placement_script());
        for bug in self.settings.bugs() {
            let _infallible = writeln!(text, "flaw {bug}");
        }
        let _infallible = writeln!(text, "seed {}\n", self.settings.seed);
        self.write_entries(&mut text, self.schedule.entries(), None);
        text
    }

    /// Writes the entries that follow position `last`, the end time, and an expectation for each known violation.
    fn write_entries(&self, text: &mut String, entries: &[ScheduleEntry], mut last: Option<Position>) {
        for entry in entries {
            if last != Some(entry.at) {
                let _infallible = writeln!(text, "at {}", entry.at.to_script());
                last = Some(entry.at);
            }
            let _infallible = writeln!(text, "{}", entry.command);
        }
        let end = Position::at(self.end.max(self.visited_until.time));
        let violation_positions = self.liveness_violations.iter().map(|(_, violation)| violation.at);
        let end = violation_positions.filter(|at| at.time == end.time).fold(end, Position::max);
        if last.is_none_or(|last| last < end) {
            let _infallible = writeln!(text, "at {}", end.to_script());
        }
        // Expect the known violations, so that the exported script passes.
        let is_current =
            |violation: &(String, Violation)| violation.1.at == end || !self.liveness_violations.contains(violation);
        for (property, _) in
            self.timeline_data.violations.iter().filter(|violation| violation.1.at <= end && is_current(violation))
        {
            let _infallible = writeln!(text, "expect {property} violated");
        }
    }
}
