//! A run that is drawn and not yet run: settings and a schedule. Running it again gives the same.

use std::collections::BTreeSet;

use engine::command::Command;
use engine::system::{RecordOptions, System};
use engine::{Engine, MilestoneCounts, PropertyReport};
use sim::{Expectation, Settings, Span, Time};
use text::Text;
use worker_api::TraceKind;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    pub settings: Settings,
    pub cues: Vec<Cue>,
    /// How long it goes on after the last cue.
    pub tail: Span,
    /// Its faults heal, and by its end all should have come right.
    pub heals: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cue {
    /// Since the cue before; zero means that nothing happens in between.
    pub gap: Span,
    pub command: Command,
    pub part: Part,
}

/// What a cue is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// A client or an operator asks something.
    Ask,
    /// Something breaks.
    Harm,
    /// Something is mended again, amid the troubles.
    Relief,
    /// From here on all is mended.
    Healing,
}

/// What a run came to.
#[derive(Clone, Debug, Default)]
pub struct Tried {
    pub violation: Option<Violated>,
    /// It saw an operation answered, a fault after it, and an operation answered after the faults had healed.
    pub counts: bool,
    pub events: u64,
    /// Cues that had an effect, by their place.
    pub effective: Vec<bool>,
    pub reached: MilestoneCounts,
    /// Kinds of messages that were handled, by their place among the system's.
    pub handled: BTreeSet<u8>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violated {
    pub property: &'static str,
    pub says: Text,
    /// Always, or only once faults have healed.
    pub expectation: Expectation,
    /// When, and how many cues had been given.
    pub at: Time,
    pub cues: usize,
}

/// A run of more events than this is given up, and does not count.
const MOST_EVENTS: u64 = 2_000_000;
/// How often it is asked whether all has come right.
const LOOK: Span = Span::seconds(5);

impl Plan {
    /// Runs until something is violated, or all has come right. A flaw has violated what is not violated without it.
    pub fn run(&self, system: &'static dyn System) -> Tried {
        let mut tried = self.run_as_it_is(system);
        let Some(violated) = tried.violation.as_ref().filter(|_| self.settings.bugs().next().is_some()) else {
            return tried;
        };
        let mut without = self.clone();
        without.settings.clear_bugs();
        let other = without.run_as_it_is(system).violation;
        if other.is_some_and(|other| other.property == violated.property) {
            tried.violation = None;
        }
        tried
    }

    fn run_as_it_is(&self, system: &'static dyn System) -> Tried {
        let mut engine = system.start(&self.settings, RecordOptions { headless: true, ..RecordOptions::default() });
        let mut tried = Tried { effective: vec![false; self.cues.len()], ..Tried::default() };
        let (mut harmed, mut answered) = (false, 0);
        for (place, cue) in self.cues.iter().enumerate() {
            if cue.gap > Span::ZERO && !go_on(engine.as_mut(), cue.gap) {
                return tried.end(engine.as_ref(), place);
            }
            if engine.validate_command(&cue.command).is_err() {
                continue;
            }
            if cue.part == Part::Healing {
                answered = engine.ok_count();
            }
            tried.effective[place] = engine.execute(&cue.command).is_ok();
            harmed |= tried.effective[place] && cue.part == Part::Harm && engine.ok_count() > 0;
            if engine.first_violated().is_some() {
                return tried.end(engine.as_ref(), place + 1);
            }
        }
        let mut left = self.tail;
        while left > Span::ZERO {
            let part = if self.heals { left.min(LOOK) } else { left };
            left = Span(left.0 - part.0);
            if !go_on(engine.as_mut(), part) {
                return tried.end(engine.as_ref(), self.cues.len());
            }
            if self.heals && unfulfilled(engine.as_ref()).is_none() {
                break;
            }
        }
        if let Some((property, violation)) = engine.check_history() {
            let at = violation.at.time;
            let mut given = Time::ZERO;
            let before = self.cues.iter().take_while(|cue| {
                given += cue.gap;
                given <= at
            });
            let cues = before.count();
            tried.violation =
                Some(Violated { property, says: violation.message, expectation: Expectation::Always, at, cues });
            return tried.with_events(engine.as_ref());
        }
        tried.counts = harmed && self.heals && engine.ok_count() > answered;
        if self.heals {
            tried.violation = unfulfilled(engine.as_ref()).map(|(property, says)| Violated {
                property,
                says,
                expectation: Expectation::Eventually,
                at: engine.position().time,
                cues: self.cues.len(),
            });
        }
        tried.with_events(engine.as_ref())
    }
}

impl Tried {
    fn with_events(mut self, engine: &dyn Engine) -> Tried {
        self.events = engine.event_count();
        self.reached = engine.milestone_counts();
        let entries = engine.segment().iter().map(|(_, entry)| entry);
        self.handled = entries.filter(|entry| entry.kind == TraceKind::Deliver).map(|entry| entry.subtype).collect();
        self
    }

    fn end(mut self, engine: &dyn Engine, cues: usize) -> Tried {
        let found = engine.properties().into_iter().find(|claim| Some(claim.name) == engine.first_violated());
        self.violation = found.and_then(|PropertyReport { name: property, expectation, violation, .. }| {
            let violation = violation?;
            Some(Violated { property, says: violation.message, expectation, at: violation.at.time, cues })
        });
        self.with_events(engine)
    }
}

/// False once something is violated, or this does not end.
fn go_on(engine: &mut dyn Engine, span: Span) -> bool {
    let until = engine.position().time + span;
    while engine.next_event_time().is_some_and(|next| next <= until) {
        if !engine.step() || engine.first_violated().is_some() || engine.event_count() > MOST_EVENTS {
            return false;
        }
    }
    engine.advance(until);
    true
}

/// The first claim that should be so once all has healed, and is not.
fn unfulfilled(engine: &dyn Engine) -> Option<(&'static str, Text)> {
    let eventual = engine.properties().into_iter().filter(|claim| claim.expectation == Expectation::Eventually);
    eventual.into_iter().find_map(|PropertyReport { name, .. }| match engine.property_status(name) {
        Some(engine::PropertyStatus::Violated(says)) => Some((name, says)),
        _ => None,
    })
}
