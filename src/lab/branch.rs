//! A branch is a parent and an edit. Nothing is thrown away but what can be computed again.

use std::fmt::Write as _;

use engine::TimelineData;
use engine::schedule::{Schedule, ScheduleEntry};
use engine::system::System;
use sim::{NETWORK_OPTIONS, Settings, Time};
use text::{Text, text};
use worker_api::frame::{Position, Violation};
use worker_api::{Mark, MarkKind};

use crate::timeline::Timeline;

/// How the title of a run begins that has other conditions than the one it was made from.
const BASED_ON: &str = "Based on “";

pub struct Branch {
    pub id: u32,
    pub parent: Option<u32>,
    /// Of the script that it came from.
    pub title: String,
    /// What made it.
    pub words: Text,
    /// What the person calls it, if anything.
    pub name: String,
    /// The lines that set other conditions for it than its parent has.
    pub set: Vec<String>,
    /// Where it leaves its parent.
    pub at: Position,
    pub settings: Settings,
    pub schedule: Schedule,
    /// Where its script ends, and how far it has been seen.
    pub end: Time,
    pub known: Position,
    /// The whole run as far as it was computed, which may be ahead of what was seen.
    pub record: TimelineData,
    pub told: Position,
    /// What should be so eventually and is not where the script ends.
    pub unfulfilled: Vec<(String, Violation)>,
    pub written: Option<Written>,
}

/// The script that somebody wrote for a branch, with its comments and with what it waits for and expects.
#[derive(Clone)]
pub struct Written {
    pub source: String,
    /// What it came to, and when it ended.
    pub schedule: Schedule,
    pub end: Position,
}

impl Branch {
    pub fn first(title: String, settings: Settings, schedule: Schedule, end: Time) -> Branch {
        Branch {
            id: 0,
            parent: None,
            title,
            words: text!("original"),
            name: String::new(),
            set: Vec::new(),
            at: Position::default(),
            settings,
            schedule,
            end,
            known: Position::default(),
            record: TimelineData::default(),
            told: Position::default(),
            unfulfilled: Vec::new(),
            written: None,
        }
    }

    pub fn child(&self, id: u32, words: Text, schedule: Schedule, at: Position) -> Branch {
        Branch {
            id,
            parent: Some(self.id),
            title: self.title.clone(),
            words,
            name: String::new(),
            set: Vec::new(),
            at,
            settings: self.settings.clone(),
            schedule,
            end: self.end,
            known: at,
            record: TimelineData::default(),
            told: at,
            unfulfilled: Vec::new(),
            written: self.written.clone(),
        }
    }

    /// Takes in what the cursor has come to, where that is news.
    pub fn reached(&mut self, timeline: &Timeline) {
        let here = timeline.position();
        self.known = self.known.max(here);
        if here >= self.told {
            self.tell(timeline.engine().timeline_data(), here);
        }
    }

    /// The whole run, up to an instant, with what it left unfulfilled where its script ends.
    pub fn tell(&mut self, record: TimelineData, to: Position) {
        (self.record, self.told) = (record, to);
        for (name, violation) in self.unfulfilled.iter().filter(|(_, violation)| violation.at <= to) {
            let mark = Mark { at: violation.at, text: violation.message.clone(), kind: MarkKind::Violation };
            let place = self.record.marks.partition_point(|other| other.at <= mark.at);
            self.record.marks.insert(place, mark);
            self.record.violations.push((name.clone(), violation.clone()));
        }
    }

    /// Other conditions than its parent's: what is set again takes the place of what was set.
    pub fn put(&mut self, settings: Settings, lines: &str) {
        let subject = |line: &str| line.rsplit_once(' ').map_or(line, |(before, _)| before).to_owned();
        for line in lines.lines() {
            self.set.retain(|other| subject(other) != subject(line));
            self.set.push(line.to_owned());
        }
        let said = self.set.iter().map(|line| line.strip_prefix("option ").unwrap_or(line));
        self.words = Text::verbatim(said.collect::<Vec<_>>().join(", "));
        self.settings = settings;
        self.written = None;
        // A title speaks of the cluster that it was written for.
        if !self.title.is_empty() && !self.title.starts_with(BASED_ON) {
            self.title = format!("{BASED_ON}{}”", self.title);
        }
        (self.known, self.told) = (Position::default(), Position::default());
    }

    /// The title for display. `title` itself is a string because it is written to scripts and links.
    pub fn caption(&self) -> Text {
        match self.title.strip_prefix(BASED_ON).and_then(|rest| rest.strip_suffix('”')) {
            Some(title) => text!("Based on “{title}”", title = Text::key(title.to_owned())),
            None => Text::key(self.title.clone()),
        }
    }

    pub fn forget_after(&mut self, at: Position) {
        self.known = self.known.min(at);
        self.told = self.told.min(at);
        self.unfulfilled.retain(|(_, violation)| violation.at <= at);
    }

    /// The branch as a script: as it was written, with what was done after its end; or timed, where it was changed otherwise.
    pub fn as_written(&self, system: &dyn System) -> String {
        let since = self.written.as_ref().and_then(|written| {
            let since = self.schedule.strip_prefix(&written.schedule)?;
            since.first().is_none_or(|entry| entry.at >= written.end).then_some((written, since))
        });
        let Some((written, since)) = since else { return self.script(system) };
        let mut text = written.source.trim_end().to_owned() + "\n";
        if !self.name.is_empty() {
            text.insert_str(0, &format!("# {}\n\n", self.name));
        }
        if !since.is_empty() {
            self.write_acts(&mut text, since, Some(written.end));
        }
        text
    }

    /// The branch as a script whose every line has its instant.
    pub fn script(&self, system: &dyn System) -> String {
        let mut text = String::new();
        let title = [&self.name, &self.title]
            .into_iter()
            .find(|title| !title.is_empty())
            .map_or("Untitled run", String::as_str);
        let _infallible = write!(text, "# {title}\n\nsystem {}\n", system.name());
        for spec in system.options().iter().chain(NETWORK_OPTIONS) {
            let value = self.settings.text(spec.name);
            if value != spec.default {
                let _infallible = writeln!(text, "option {} {value}", spec.name);
            }
        }
        for flaw in self.settings.bugs() {
            let _infallible = writeln!(text, "flaw {flaw}");
        }
        let _infallible = writeln!(text, "seed {}\n", self.settings.seed);
        self.write_acts(&mut text, self.schedule.entries(), None);
        text
    }

    /// What was done from `last` on, and what it came to.
    fn write_acts(&self, text: &mut String, entries: &[ScheduleEntry], mut last: Option<Position>) {
        for entry in entries {
            if last != Some(entry.at) {
                let _infallible = writeln!(text, "at {}", entry.at.to_script());
                last = Some(entry.at);
            }
            let _infallible = writeln!(text, "{}", entry.command);
        }
        let end = Position::at(self.end.max(self.known.time));
        let judged = self.unfulfilled.iter().map(|(_, violation)| violation.at);
        let end = judged.filter(|at| at.time == end.time).fold(end, Position::max);
        if last.is_none_or(|last| last < end) {
            let _infallible = writeln!(text, "at {}", end.to_script());
        }
        // What it is known to violate is no surprise to whoever opens it.
        let lasts = |broken: &(String, Violation)| broken.1.at == end || !self.unfulfilled.contains(broken);
        for (claim, _) in self.record.violations.iter().filter(|broken| broken.1.at <= end && lasts(broken)) {
            let _infallible = writeln!(text, "expect {claim} violated");
        }
    }
}
