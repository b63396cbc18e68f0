//! Faults that last, as the timeline's bars: a line that cuts many links is one bar, which ends with the last of its parts.

use sim::ChunkedLog;
use sim::{Fault, NodeId, Span, Time};
use text::{Text, text};
use worker_api::FaultBar;

use crate::deed::deed;
use crate::telling::labelled;

/// Those that have ended, and those that last.
#[derive(Clone, Debug, Default)]
pub struct Faults {
    pub ended: ChunkedLog<FaultBar>,
    lasting: Vec<Lasting>,
    /// Parts of nodes that have failed by themselves.
    casualties: Vec<Text>,
}

/// A line, and the one that would end what it begins.
#[derive(Clone, Debug)]
pub struct Order {
    pub line: String,
    pub remedy: String,
}

/// A fault that lasts, with the single faults that it still consists of.
#[derive(Clone, Debug)]
struct Lasting {
    bar: FaultBar,
    /// The sentence of the line that began it.
    sentence: Text,
    parts: Vec<Text>,
    /// Whom all parts have in common.
    struck: Vec<String>,
}

impl Faults {
    pub fn lasting(&self) -> impl Iterator<Item = &FaultBar> {
        self.lasting.iter().map(|lasting| &lasting.bar)
    }

    /// A fault was performed, by this order if by any.
    pub fn performed(&mut self, now: Time, fault: &Fault, name: Name<'_>, order: Option<&Order>) {
        let Some((part, opens)) = part(fault, name) else { return };
        self.end(now, &part.words, order.map(|order| order.line.as_str()));
        if opens {
            let (line, remedy) = order.map_or((None, ""), |order| (Some(order.line.as_str()), &order.remedy));
            self.begin(now, line, remedy, part);
        }
    }

    pub fn crashed(&mut self, now: Time, name: &str, order: Option<&Order>) {
        self.end(now, &paused(name), order.map(|order| order.line.as_str()));
        self.stopped(now, down(name));
    }

    pub fn paused(&mut self, now: Time, name: &str) {
        self.stopped(now, paused(name));
    }

    /// A node stopped: by a fault that is known, or because a trap went off.
    fn stopped(&mut self, now: Time, part: Text) {
        if !self.lasting.iter().any(|lasting| lasting.parts.contains(&part)) {
            self.begin(now, None, "", Part::of_nobody(part));
        }
    }

    /// Which parts of nodes have failed by themselves now, and the line that may have done it; says whether one more has.
    pub fn suffered(&mut self, now: Time, casualties: Vec<Text>, line: Option<&str>) -> bool {
        let before = std::mem::replace(&mut self.casualties, casualties);
        let now_failed = self.casualties.clone();
        for part in before.iter().filter(|part| !now_failed.contains(part)) {
            // The line that ends it does something else besides, and is not its remedy.
            self.end(now, part, None);
        }
        let mut is_news = false;
        for part in now_failed.into_iter().filter(|part| !before.contains(part)) {
            is_news = true;
            self.begin(now, line, "", Part::of_nobody(part));
        }
        is_news
    }

    fn begin(&mut self, now: Time, line: Option<&str>, remedy: &str, part: Part) {
        let sentence = || line.map_or_else(|| part.words.clone(), deed);
        let line = line.unwrap_or(&part.words).to_owned();
        let same = |lasting: &Lasting| lasting.bar.line == line && lasting.bar.from == now;
        match self.lasting.iter_mut().find(|lasting| same(lasting)) {
            Some(lasting) => lasting.add(part),
            None => {
                let (remedy, struck) = (remedy.to_owned(), part.nodes.clone());
                let bar = FaultBar { line, entry: u32::MAX, from: now, heal_command: remedy, ..FaultBar::default() };
                let mut lasting = Lasting { bar, sentence: sentence(), parts: Vec::new(), struck };
                lasting.add(part);
                self.lasting.push(lasting);
            }
        }
    }

    fn end(&mut self, now: Time, part: &str, line: Option<&str>) {
        let consists = |lasting: &Lasting| lasting.parts.iter().any(|other| other == part);
        let Some(index) = self.lasting.iter().position(consists) else { return };
        self.lasting[index].parts.retain(|other| other != part);
        if self.lasting[index].parts.is_empty() {
            let bar = self.lasting.remove(index).bar;
            let ended_by = line.map(|line| (line.to_owned(), u32::MAX));
            self.ended.push(FaultBar { to: Some(now), ended_by, ..bar });
        }
    }
}

impl Lasting {
    fn add(&mut self, part: Part) {
        self.parts.push(part.words);
        // What failed by itself says nothing of whom the line meant.
        if !part.nodes.is_empty() {
            self.struck.retain(|one| part.nodes.contains(one));
        }
        let line = &self.bar.line;
        let is_said = |name: &&String| line.split_whitespace().any(|word| word == *name);
        let unsaid: Vec<&String> = self.struck.iter().filter(|name| !is_said(name)).collect();
        // Of both ends of a way either may have been meant.
        (self.bar.label, self.bar.description) = match unsaid[..] {
            [who] => (format!("{line}: {who}"), labelled(self.sentence.clone(), who.into())),
            _ => (line.clone(), self.sentence.clone()),
        };
    }
}

/// A single fault of those that a bar consists of.
struct Part {
    words: Text,
    /// Whom it is about, if it was meant for somebody.
    nodes: Vec<String>,
}

impl Part {
    fn of_nobody(words: Text) -> Part {
        Part { words, nodes: Vec::new() }
    }
}

/// What a node is called.
type Name<'a> = &'a dyn Fn(NodeId) -> String;

fn down(name: &str) -> Text {
    text!("{name} down")
}

fn paused(name: &str) -> Text {
    text!("{name} paused")
}

/// The part of a bar that a fault opens (true) or closes on the timeline.
fn part(fault: &Fault, name: Name<'_>) -> Option<(Part, bool)> {
    let at = |node: &NodeId, says: fn(&str) -> Text| {
        let name = name(*node);
        Part { words: says(&name), nodes: vec![name] }
    };
    let lane = |what: &str, from: &NodeId, to: &NodeId| {
        let (from, to) = (name(*from), name(*to));
        Part { words: Text::verbatim(format!("{what} {from} -> {to}")), nodes: vec![from, to] }
    };
    let held = || Part::of_nobody(Text::verbatim("hold"));
    Some(match fault {
        Fault::Crash { node, .. } | Fault::Stop { node } => (at(node, down), true),
        Fault::Restart { node } | Fault::RestartWithFlags { node, .. } => (at(node, down), false),
        Fault::Pause { node } => (at(node, paused), true),
        Fault::Resume { node } => (at(node, paused), false),
        Fault::Cut { from, to } => (lane("cut", from, to), true),
        Fault::Heal { from, to } => (lane("cut", from, to), false),
        Fault::Delay { from, to, by } => (lane("slow", from, to), *by > Span::ZERO),
        Fault::PacketLoss { from, to, percent } => (lane("loss", from, to), *percent > 0),
        Fault::Duplication { from, to, percent } => (lane("doubling", from, to), *percent > 0),
        Fault::LimitBandwidth { from, to, bandwidth } => (lane("narrow", from, to), bandwidth.is_some()),
        Fault::SlowDisk { node, by } => {
            (at(node, |name| Text::verbatim(format!("slow-disk {name}"))), *by > Span::ZERO)
        }
        Fault::FailDisk { node, fails } => (at(node, |name| Text::verbatim(format!("disk-error {name}"))), *fails),
        Fault::Hold => (held(), true),
        Fault::Release => (held(), false),
        Fault::HoldLink { from, to } => (lane("held", from, to), true),
        Fault::ReleaseLink { from, to } => (lane("held", from, to), false),
        Fault::SkewClock { node, ppm } => (at(node, |name| Text::verbatim(format!("clock {name}"))), *ppm != 0),
        Fault::StepClock { .. }
        | Fault::Wipe { .. }
        | Fault::Reset { .. }
        | Fault::Blackhole { .. }
        | Fault::Drop(_)
        | Fault::Duplicate(_)
        | Fault::SetFailpoint { .. }
        | Fault::ClearFailpoints => return None,
    })
}
