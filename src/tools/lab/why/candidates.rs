//! The candidate causes of a fact: earlier commands, non-default options and seeded bugs.

use engine::action_text::describe_line;
use engine::command::Command;
use engine::system::{self, RecordOptions};
use sim::{NETWORK_OPTIONS, NodeKind, OptionRange, OptionSpec, Span, Topology};
use text::{Text, text};
use worker_api::frame::{NodeFrame, Position};
use worker_api::why::{Cause, CauseKind, Removal};

use crate::inputs::RunInputs;
use crate::timeline::{Replay, Timeline};

impl RunInputs {
    pub(super) fn timeline(&self, headless: bool) -> Timeline {
        let start = self.system.start(&self.settings, RecordOptions { headless, ..RecordOptions::default() });
        Timeline::new(start, self.schedule.clone())
    }

    /// Replays to `at`, with the formatted trace.
    pub fn replay_with_trace(&self, at: Position) -> Replay {
        let mut run = self.replay_with(RecordOptions { trace: true, headless: true, ..RecordOptions::default() });
        while run.step(at.time).is_some() {}
        run
    }

    /// The candidates by rank, and within a kind newest first.
    pub(super) fn candidates(&self, nodes: &[NodeFrame]) -> Vec<Cause> {
        let is_client = |name: &str| nodes.iter().any(|node| node.name == name && node.kind == NodeKind::Client);
        let bugs = self.system.seeded_bugs().iter().filter(|bug| self.settings.has_bug(bug.name)).map(|bug| Cause {
            description: bug.title.into(),
            line: format!("flaw {}", bug.name),
            kind: CauseKind::SeededBug,
            at: None,
            undo: Removal::Setting(format!("flaw {} off", bug.name)),
        });
        // The numbers of nodes define the cluster, and are not causes.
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
        let commands = self.schedule.entries().iter().enumerate().rev();
        let commands = commands.filter_map(|(index, entry)| {
            let line = entry.command.to_string();
            let (kind, description) = classify(&entry.command, &line, &is_client, &self.settings.topology)?;
            Some(Cause { description, line, kind, at: Some(entry.at.time), undo: Removal::Entry(index as u32) })
        });
        let mut candidates: Vec<Cause> = bugs.chain(self.zone_distance()).chain(options).chain(commands).collect();
        candidates.retain(|cause| cause.kind != CauseKind::Setting || self.is_comparable_without(cause, nodes));
        candidates.sort_by_key(|cause| cause.kind);
        candidates
    }

    /// The round-trip times between zones as one cause. Without it, the zones remain, but are as close as any two nodes.
    fn zone_distance(&self) -> Option<Cause> {
        let (topology, near) = (&self.settings.topology, self.settings.span("latency").times(2));
        let longest = topology.max_rtt().filter(|rtt| *rtt > near)?;
        let names: Vec<&str> = topology.zones().iter().map(|zone| zone.name.as_str()).collect();
        let (mut lines, mut undo) = (Vec::new(), Vec::new());
        for (index, a) in names.iter().enumerate() {
            for b in &names[index..] {
                let Some(rtt) = topology.rtt(a, b).filter(|rtt| *rtt > near) else { continue };
                lines.push(format!("rtt {a} {b} {rtt}"));
                undo.push(format!("rtt {a} {b} {near}"));
            }
        }
        Some(Cause {
            description: text!("the round-trip time between nodes is up to {longest}"),
            line: lines.join("\n"),
            kind: CauseKind::Setting,
            at: None,
            undo: Removal::Setting(undo.join("\n")),
        })
    }

    /// The switches that are at their defaults, as causes whose removal flips them.
    pub(super) fn default_switches(&self, nodes: &[NodeFrame]) -> Vec<Cause> {
        let as_cause = |spec: &OptionSpec| {
            let OptionRange::Choice(["on", "off"] | ["off", "on"]) = spec.range else { return None };
            Some(default_cause(spec, if spec.default == "on" { "off" } else { "on" }))
        };
        self.unchanged_options().filter_map(as_cause).filter(|cause| self.is_comparable_without(cause, nodes)).collect()
    }

    /// Those of the named durations that are at their defaults, as causes whose removal shortens them.
    pub(super) fn default_timeouts(&self, names: &[String]) -> Vec<Cause> {
        let as_cause = |spec: &OptionSpec| {
            let OptionRange::Span { from, .. } = spec.range else { return None };
            // A fifth, in whole seconds.
            let shorter = from.max(Span::seconds(self.settings.span(spec.name).0 / Span::seconds(5).0));
            Some(default_cause(spec, &shorter.to_string()))
        };
        let is_named = |spec: &&OptionSpec| names.iter().any(|name| name == spec.name);
        let causes = self.unchanged_options().filter(is_named).filter_map(as_cause);
        causes.filter(|cause| self.is_valid_without(&[cause])).collect()
    }

    fn unchanged_options(&self) -> impl Iterator<Item = &OptionSpec> {
        self.system.options().iter().filter(|spec| self.settings.text(spec.name) == spec.default)
    }

    /// Whether removing a setting leaves a valid configuration with the same nodes.
    fn is_comparable_without(&self, setting: &Cause, nodes: &[NodeFrame]) -> bool {
        self.is_valid_without(&[setting])
            && self.without(&[setting]).timeline(true).engine().frame().nodes.len() == nodes.len()
    }

    /// Whether the product accepts the configuration that is left without these causes.
    pub fn is_valid_without(&self, causes: &[&Cause]) -> bool {
        self.system.validate(&self.without(causes).settings).is_ok()
    }

    /// These inputs with `causes` removed.
    pub fn without(&self, causes: &[&Cause]) -> RunInputs {
        let mut inputs = self.clone();
        let mut indexes: Vec<u32> = Vec::new();
        for cause in causes {
            match &cause.undo {
                Removal::Entry(index) => indexes.push(*index),
                // The lines were generated from valid settings, so they cannot fail.
                Removal::Setting(lines) => lines
                    .lines()
                    .for_each(|line| drop(system::apply_setting_line(self.system, &mut inputs.settings, line))),
            }
        }
        indexes.sort_unstable();
        for index in indexes.into_iter().rev() {
            inputs.schedule.remove(index);
        }
        inputs
    }
}

/// An option at its default, as a cause whose removal sets it to `other`.
fn default_cause(spec: &OptionSpec, other: &str) -> Cause {
    let (name, value) = (Text::verbatim(spec.name), Text::verbatim(spec.default));
    Cause {
        description: text!("`{name}` is {value} (the default)"),
        line: format!("option {} {}", spec.name, spec.default),
        kind: CauseKind::Default,
        at: None,
        undo: Removal::Setting(format!("option {} {other}", spec.name)),
    }
}

/// A command's kind and description as a cause; `None` for a caption, and for the background workload.
fn classify(
    command: &Command,
    line: &str,
    is_client: &dyn Fn(&str) -> bool,
    topology: &Topology,
) -> Option<(CauseKind, Text)> {
    Some(match command {
        Command::Say(_) | Command::BackgroundWorkload { .. } => return None,
        Command::Input { node, text } if is_client(&node.0) => {
            (CauseKind::Request, text!("{node} sends `{request}`", node = node.0, request = Text::verbatim(text)))
        }
        Command::Input { node, text } => {
            (CauseKind::Action, text!("{node} runs `{command}`", node = node.0, command = Text::verbatim(text)))
        }
        Command::Workload { .. } | Command::StopWorkload { .. } => {
            (CauseKind::Request, text!("the script runs `{line}`", line = Text::verbatim(line)))
        }
        Command::Fire { .. } | Command::Persist { .. } => (CauseKind::Scheduling, describe_line(line, topology)),
        // A failpoint is a cause only if it triggered, so describe its effect.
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
        | Command::RecoverAll
        | Command::Release(_)
        | Command::Deliver(_) => (CauseKind::Recovery, describe_line(line, topology)),
        Command::Slow { by: Span::ZERO, .. }
        | Command::SlowDisk { by: Span::ZERO, .. }
        | Command::Lose { percent: 0, .. }
        | Command::DuplicateRandomly { percent: 0, .. }
        | Command::SkewClock { ppm: 0, .. }
        | Command::LimitBandwidth { bandwidth: None, .. }
        | Command::FailDisk { fails: false, .. } => (CauseKind::Recovery, describe_line(line, topology)),
        _ => (CauseKind::Action, describe_line(line, topology)),
    })
}
