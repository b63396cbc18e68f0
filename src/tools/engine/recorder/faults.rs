//! Turns faults into timeline bars. A command that cuts many links is one bar, which ends when its last link heals.

use std::sync::Arc;

use sim::{ChunkedLog, Fault, NodeId, Span, Time, Topology};
use text::{Text, text};
use worker_api::FaultBar;

use crate::action_text::describe_line;
use crate::trace_text::labelled;

/// The finished and the active faults of a run.
#[derive(Clone, Debug, Default)]
pub struct FaultBars {
    pub ended: ChunkedLog<FaultBar>,
    active: Vec<ActiveFault>,
    /// Components of nodes that have failed on their own.
    failed_components: Vec<Text>,
    /// For describing commands on zones.
    pub topology: Arc<Topology>,
}

/// The script line being executed, and the line that would heal its fault.
#[derive(Clone, Debug)]
pub struct ActiveCommand {
    pub line: String,
    pub heal_command: String,
}

/// A bar with the individual faults in it that are still active.
#[derive(Clone, Debug)]
struct ActiveFault {
    bar: FaultBar,
    /// The description of the line that injected it.
    sentence: Text,
    parts: Vec<Text>,
    /// The nodes that all parts have in common.
    common_nodes: Vec<String>,
}

impl FaultBars {
    pub fn active(&self) -> impl Iterator<Item = &FaultBar> {
        self.active.iter().map(|active| &active.bar)
    }

    /// Records a kernel fault, and the command that caused it if there is one.
    pub fn record_fault(&mut self, now: Time, fault: &Fault, name: NodeNamer<'_>, command: Option<&ActiveCommand>) {
        let Some((part, opens)) = part(fault, name) else { return };
        self.end(now, &part.text, command.map(|command| command.line.as_str()));
        if opens {
            let (line, heal_command) =
                command.map_or((None, ""), |command| (Some(command.line.as_str()), &command.heal_command));
            self.begin(now, line, heal_command, part);
        }
    }

    pub fn record_crash(&mut self, now: Time, name: &str, command: Option<&ActiveCommand>) {
        self.end(now, &paused(name), command.map(|command| command.line.as_str()));
        self.record_stop(now, down(name));
    }

    /// Ends the bar of a node that is down, because a removed node is not faulty.
    pub fn record_removal(&mut self, now: Time, name: &str) {
        // The removal itself has just killed a running node.
        self.active.retain(|active| active.bar.from != now || active.parts != [down(name)]);
        self.end(now, &down(name), None);
    }

    pub fn record_pause(&mut self, now: Time, name: &str) {
        self.record_stop(now, paused(name));
    }

    /// Opens a bar for a stopped node unless one covers it already. There is none if a failpoint stopped the node.
    fn record_stop(&mut self, now: Time, part: Text) {
        if !self.active.iter().any(|active| active.parts.contains(&part)) {
            self.begin(now, None, "", FaultPart::without_nodes(part));
        }
    }

    /// Updates the failed components; `line` is the command that may have caused a failure. Returns true if one is new.
    pub fn update_failed_components(&mut self, now: Time, failed_components: Vec<Text>, line: Option<&str>) -> bool {
        let before = std::mem::replace(&mut self.failed_components, failed_components);
        let now_failed = self.failed_components.clone();
        for part in before.iter().filter(|part| !now_failed.contains(part)) {
            // The line that ends it has another purpose, so it is not recorded as the healing command.
            self.end(now, part, None);
        }
        let mut has_new_failure = false;
        for part in now_failed.into_iter().filter(|part| !before.contains(part)) {
            has_new_failure = true;
            self.begin(now, line, "", FaultPart::without_nodes(part));
        }
        has_new_failure
    }

    fn begin(&mut self, now: Time, line: Option<&str>, heal_command: &str, mut part: FaultPart) {
        // The label of a command on a zone names no node, even if the zone has only one.
        if line.is_some_and(|line| line.split(' ').any(|word| self.topology.zone(word).is_some())) {
            part.nodes.clear();
        }
        let sentence = || line.map_or_else(|| part.text.clone(), |line| describe_line(line, &self.topology));
        let line = line.unwrap_or(&part.text).to_owned();
        let same = |active: &ActiveFault| active.bar.line == line && active.bar.from == now;
        match self.active.iter_mut().find(|active| same(active)) {
            Some(active) => active.add(part),
            None => {
                let (heal_command, common_nodes) = (heal_command.to_owned(), part.nodes.clone());
                let bar = FaultBar { line, entry: u32::MAX, from: now, heal_command, ..FaultBar::default() };
                let mut active = ActiveFault { bar, sentence: sentence(), parts: Vec::new(), common_nodes };
                active.add(part);
                self.active.push(active);
            }
        }
    }

    fn end(&mut self, now: Time, part: &str, line: Option<&str>) {
        let contains_part = |active: &ActiveFault| active.parts.iter().any(|other| other == part);
        let Some(index) = self.active.iter().position(contains_part) else { return };
        self.active[index].parts.retain(|other| other != part);
        if self.active[index].parts.is_empty() {
            let bar = self.active.remove(index).bar;
            let ended_by = line.map(|line| (line.to_owned(), u32::MAX));
            self.ended.push(FaultBar { to: Some(now), ended_by, ..bar });
        }
    }
}

impl ActiveFault {
    fn add(&mut self, part: FaultPart) {
        self.parts.push(part.text);
        // A component failure does not tell which node the command targeted.
        if !part.nodes.is_empty() {
            self.common_nodes.retain(|one| part.nodes.contains(one));
        }
        let line = &self.bar.line;
        let is_named = |name: &&String| line.split_whitespace().any(|word| word == *name);
        let unnamed: Vec<&String> = self.common_nodes.iter().filter(|name| !is_named(name)).collect();
        // Name the node only if it is unambiguous: either end of a link may have been the target.
        (self.bar.label, self.bar.description) = match unnamed[..] {
            [node] => (format!("{line}: {node}"), labelled(self.sentence.clone(), node.into())),
            _ => (line.clone(), self.sentence.clone()),
        };
    }
}

/// One of the individual faults of a bar.
struct FaultPart {
    text: Text,
    /// The nodes that it targets; empty for a failure without a target.
    nodes: Vec<String>,
}

impl FaultPart {
    fn without_nodes(text: Text) -> FaultPart {
        FaultPart { text, nodes: Vec::new() }
    }
}

type NodeNamer<'a> = &'a dyn Fn(NodeId) -> String;

fn down(name: &str) -> Text {
    text!("{name} down")
}

fn paused(name: &str) -> Text {
    text!("{name} paused")
}

/// The part of a bar that a fault opens (true) or closes (false). Returns `None` for an instantaneous fault.
fn part(fault: &Fault, name: NodeNamer<'_>) -> Option<(FaultPart, bool)> {
    let on_node = |node: &NodeId, describe: fn(&str) -> Text| {
        let name = name(*node);
        FaultPart { text: describe(&name), nodes: vec![name] }
    };
    let on_link = |kind: &str, from: &NodeId, to: &NodeId| {
        let (from, to) = (name(*from), name(*to));
        FaultPart { text: Text::verbatim(format!("{kind} {from} -> {to}")), nodes: vec![from, to] }
    };
    let held = || FaultPart::without_nodes(Text::verbatim("hold"));
    Some(match fault {
        Fault::Crash { node, .. } | Fault::Stop { node } => (on_node(node, down), true),
        Fault::Restart { node } | Fault::RestartWithFlags { node, .. } => (on_node(node, down), false),
        Fault::Pause { node } => (on_node(node, paused), true),
        Fault::Resume { node } => (on_node(node, paused), false),
        Fault::Cut { from, to } => (on_link("cut", from, to), true),
        Fault::Heal { from, to } => (on_link("cut", from, to), false),
        Fault::Delay { from, to, by } => (on_link("slow", from, to), *by > Span::ZERO),
        Fault::PacketLoss { from, to, percent } => (on_link("loss", from, to), *percent > 0),
        Fault::Duplication { from, to, percent } => (on_link("doubling", from, to), *percent > 0),
        Fault::LimitBandwidth { from, to, bandwidth } => (on_link("narrow", from, to), bandwidth.is_some()),
        Fault::SlowDisk { node, by } => {
            (on_node(node, |name| Text::verbatim(format!("slow-disk {name}"))), *by > Span::ZERO)
        }
        Fault::FailDisk { node, fails } => (on_node(node, |name| Text::verbatim(format!("disk-error {name}"))), *fails),
        Fault::Hold => (held(), true),
        Fault::Release => (held(), false),
        Fault::HoldLink { from, to } => (on_link("held", from, to), true),
        Fault::ReleaseLink { from, to } => (on_link("held", from, to), false),
        Fault::SkewClock { node, ppm } => (on_node(node, |name| Text::verbatim(format!("clock {name}"))), *ppm != 0),
        Fault::StepClock { .. }
        | Fault::Wipe { .. }
        | Fault::SaveDisk { .. }
        | Fault::AddNode { .. }
        | Fault::RemoveNode { .. }
        | Fault::RestoreDisk { .. }
        | Fault::Reset { .. }
        | Fault::Blackhole { .. }
        | Fault::Drop(_)
        | Fault::Duplicate(_)
        | Fault::SetFailpoint { .. }
        | Fault::ClearFailpoints => return None,
    })
}
