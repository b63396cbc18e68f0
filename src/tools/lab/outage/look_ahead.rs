//! Confirms that waits are stuck, by keeping copies of the run one horizon ahead of it.

use engine::Engine;
use worker_api::frame::{Frame, Position};

use super::watch::{StepFilter, WaitKey};
use super::{HORIZON, MAX_STEPS};

/// The look-aheads for one run. They stay valid while it advances without executing a command, so during playback each
/// event is simulated ahead only once.
#[derive(Default)]
pub struct LookAhead {
    probes: Vec<Probe>,
}

/// A copy of the run that follows the waits that were first seen at one position.
struct Probe {
    from: Position,
    engine: Box<dyn Engine>,
    /// Each with the position at which it ends, once that is known.
    waits: Vec<(WaitKey, Option<Position>)>,
    is_over_budget: bool,
}

impl LookAhead {
    /// Removes the outages and the reasons for blocking that end within the horizon.
    pub fn confirm(&mut self, engine: &dyn Engine, frame: &mut Frame) {
        let blocked = frame.waits.iter().filter(|wait| wait.blocked_reason.is_some());
        let mut suspects: Vec<WaitKey> =
            frame.outages.iter().map(WaitKey::of_outage).chain(blocked.map(WaitKey::of_wait)).collect();
        let here = frame.at;
        self.probes.retain_mut(|probe| {
            // A probe says nothing about the time beyond its own position, unless it has run out of events.
            let covers_here = probe.is_over_budget
                || here <= probe.engine.position()
                || probe.engine.next_event_time().is_none_or(|next| next > here.time);
            probe.waits.retain(|(key, end)| suspects.contains(key) && end.is_none_or(|end| here < end));
            probe.from <= here && covers_here && !probe.waits.is_empty()
        });
        suspects.retain(|key| !self.probes.iter().any(|probe| probe.waits.iter().any(|(known, _)| known == key)));
        if !suspects.is_empty() {
            let waits = suspects.into_iter().map(|key| (key, None)).collect();
            self.probes.push(Probe { from: here, engine: engine.fork_headless(), waits, is_over_budget: false });
        }
        let filter = StepFilter::new(frame);
        for probe in &mut self.probes {
            probe.extend(here, &filter);
        }
        frame.outages.retain(|outage| self.is_stuck(&WaitKey::of_outage(outage)));
        for wait in frame.waits.iter_mut().filter(|wait| wait.blocked_reason.is_some()) {
            if !self.is_stuck(&WaitKey::of_wait(wait)) {
                wait.blocked_reason = None;
            }
        }
    }

    fn is_stuck(&self, key: &WaitKey) -> bool {
        let mut probes = self.probes.iter().filter(|probe| !probe.is_over_budget);
        probes.any(|probe| probe.waits.iter().any(|(known, end)| known == key && end.is_none()))
    }
}

impl Probe {
    /// Simulates to one horizon after `here`, or until all waits have ended.
    fn extend(&mut self, here: Position, filter: &StepFilter) {
        // The compact trace would otherwise grow for as long as the wait lasts.
        self.engine.begin_segment();
        let mut steps = 0;
        while !self.is_over_budget
            && self.waits.iter().any(|(_, end)| end.is_none())
            && self.engine.next_event_time().is_some_and(|next| next <= here.time + HORIZON)
        {
            let first = self.engine.segment().next_index();
            self.engine.step();
            let engine = self.engine.as_ref();
            for (key, end) in self.waits.iter_mut().filter(|(_, end)| end.is_none()) {
                if filter.may_have_ended(key, engine, first) && !key.is_active(engine) {
                    *end = Some(engine.position());
                }
            }
            steps += 1;
            self.is_over_budget = steps == MAX_STEPS;
        }
    }
}
