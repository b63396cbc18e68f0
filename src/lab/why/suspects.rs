//! What could be the cause: what was done before, and what is set otherwise than usual.

use engine::Engine;
use engine::action_text::describe_line;
use engine::command::Command;
use engine::schedule::Schedule;
use engine::system::{self, RecordOptions, System};
use sim::{NETWORK_OPTIONS, Settings, Span};
use text::{Text, text};
use worker_api::frame::Position;
use worker_api::why::{Cause, CauseKind, Removal};

use crate::timeline::{Ahead, Timeline};

/// A run's only inputs.
#[derive(Clone)]
pub struct Inputs {
    pub system: &'static dyn System,
    pub settings: Settings,
    pub schedule: Schedule,
}

impl Inputs {
    /// The run before anything happens.
    pub fn start(&self) -> Box<dyn Engine> {
        self.system.start(&self.settings, RecordOptions::default())
    }

    /// The run up to an instant, with its trace in words.
    pub fn traced(&self, at: Position) -> Ahead {
        let start = self.system.start(&self.settings, RecordOptions { trace: true, ..RecordOptions::default() });
        let mut run = Timeline::new(start, self.schedule.clone()).look_ahead();
        while run.step(at.time).is_some() {}
        run
    }

    /// What a person would name rather comes first, and of that the newest. `is_client` says who asks for itself.
    pub fn suspects(&self, is_client: &dyn Fn(&str) -> bool) -> Vec<Cause> {
        let flaws =
            self.system.seeded_bugs().iter().filter(|flaw| self.settings.has_bug(flaw.name)).map(|flaw| Cause {
                description: flaw.title.into(),
                line: format!("flaw {}", flaw.name),
                kind: CauseKind::SeededBug,
                at: None,
                undo: Removal::Setting(format!("flaw {} off", flaw.name)),
            });
        // How many there are of each is the cluster, and no cause.
        let own = self.system.options().iter().skip(system::size_option_count(self.system));
        let options = own.chain(NETWORK_OPTIONS).filter(|spec| self.settings.text(spec.name) != spec.default);
        let options = options.map(|spec| Cause {
            description: text!(
                "`{name}` is set to {value}",
                name = Text::verbatim(spec.name),
                value = Text::verbatim(self.settings.text(spec.name))
            ),
            line: format!("option {} {}", spec.name, self.settings.text(spec.name)),
            kind: CauseKind::Setting,
            at: None,
            undo: Removal::Setting(format!("option {} {}", spec.name, spec.default)),
        });
        let acts = self.schedule.entries().iter().enumerate().rev();
        let acts = acts.filter_map(|(place, entry)| {
            let line = entry.command.to_string();
            let (kind, words) = named(&entry.command, &line, is_client)?;
            Some(Cause { description: words, line, kind, at: Some(entry.at.time), undo: Removal::Entry(place as u32) })
        });
        let mut suspects: Vec<Cause> = flaws.chain(options).chain(acts).collect();
        suspects.retain(|cause| cause.kind != CauseKind::Setting || self.starts_without(&[cause]));
        suspects.sort_by_key(|cause| cause.kind);
        suspects
    }

    /// Whether the product accepts the configuration that is left without these causes.
    pub fn starts_without(&self, causes: &[&Cause]) -> bool {
        self.system.validate(&self.without(causes).settings).is_ok()
    }

    /// The same without these.
    pub fn without(&self, causes: &[&Cause]) -> Inputs {
        let mut inputs = self.clone();
        let mut places: Vec<u32> = Vec::new();
        for cause in causes {
            match &cause.undo {
                Removal::Entry(place) => places.push(*place),
                // What was read from the settings themselves can be set there.
                Removal::Setting(line) => drop(system::apply_setting_line(self.system, &mut inputs.settings, line)),
            }
        }
        places.sort_unstable();
        for place in places.into_iter().rev() {
            inputs.schedule.remove(place);
        }
        inputs
    }
}

/// What was done, as a cause; none for what only speaks.
fn named(command: &Command, line: &str, is_client: &dyn Fn(&str) -> bool) -> Option<(CauseKind, Text)> {
    Some(match command {
        Command::Say(_) => return None,
        Command::Input { node, text } if is_client(&node.0) => {
            (CauseKind::Request, text!("{node} sends `{request}`", node = node.0, request = Text::verbatim(text)))
        }
        Command::Input { node, text } => {
            (CauseKind::Action, text!("{node} runs `{command}`", node = node.0, command = Text::verbatim(text)))
        }
        Command::Workload { .. } | Command::StopWorkload { .. } => {
            (CauseKind::Request, text!("the script runs `{line}`", line = Text::verbatim(line)))
        }
        Command::Fire { .. } | Command::Persist { .. } => (CauseKind::Scheduling, describe_line(line)),
        // It is a cause only where it has gone off.
        Command::SetFailpoint { node, pause, before, nth, .. } => {
            let node = Text::verbatim(&node.0);
            let step = Text::verbatim(if *nth > 1 { format!("`{before}` #{nth}") } else { format!("`{before}`") });
            (
                CauseKind::Action,
                if *pause { text!("{node} is paused before {step}") } else { text!("{node} crashes before {step}") },
            )
        }
        Command::Restart { .. }
        | Command::Resume { .. }
        | Command::Rejoin { .. }
        | Command::HealLink(_)
        | Command::HealPartition(_)
        | Command::HealAll
        | Command::Release(_)
        | Command::Deliver(_) => (CauseKind::Recovery, describe_line(line)),
        Command::Slow { by: Span::ZERO, .. }
        | Command::SlowDisk { by: Span::ZERO, .. }
        | Command::Lose { percent: 0, .. }
        | Command::DuplicateRandomly { percent: 0, .. }
        | Command::SkewClock { ppm: 0, .. }
        | Command::LimitBandwidth { bandwidth: None, .. }
        | Command::FailDisk { fails: false, .. } => (CauseKind::Recovery, describe_line(line)),
        _ => (CauseKind::Action, describe_line(line)),
    })
}
