//! The results of a run's property checks so far.

use describe::Guarantee;
use sim::{Expectation, PropertyResult, Time};
use text::{Text, text};
use worker_api::MarkKind;
use worker_api::frame::{Position, Violation};

use super::Recorder;

/// The name of the built-in property that the assertions in a protocol's code hold.
pub const ASSERTIONS_PROPERTY: &str = "assertions";

/// The name of the built-in liveness property that the traffic of an idle cluster is bounded.
pub const TRAFFIC_PROPERTY: &str = "traffic_is_bounded";

/// One bit per property of the protocol.
pub type PropertySet = u128;

#[derive(Clone, Debug, Default)]
pub struct PropertyLog {
    /// The number of states so far in which the invariants were checked, incrementally or not.
    pub checked_states: u64,
    /// The invariants that have been violated, and are no longer checked.
    pub violated: PropertySet,
    /// One per property of the protocol, in the same order.
    pub states: Vec<PropertyState>,
    pub assertion_failure: Option<Violation>,
    pub first_violated: Option<&'static str>,
    /// The first property whose recorded result an audit found to be stale.
    pub first_stale: Option<&'static str>,
    /// The guarantee to clients at the start of the run.
    pub initial_guarantee: Option<Guarantee>,
    /// Set once the protocol has withdrawn that guarantee.
    pub guarantee_voided: Option<CheckingEnded>,
    /// Set once a disk has been wiped or rolled back, which ends the checking of all invariants.
    pub disk_lost: Option<CheckingEnded>,
}

#[derive(Clone, Debug, Default)]
pub struct PropertyState {
    /// The number of states before `holds_since` in which the property was not vacuous.
    exercised_earlier: u64,
    /// If the latest check held: the number of checked states before it.
    holds_since: Option<u64>,
    pub violation: Option<Violation>,
}

/// Why checking has ended, and the violation in the client history up to that point, if any.
#[derive(Clone, Debug)]
pub struct CheckingEnded {
    pub reason: Text,
    pub violation: Option<Violation>,
}

impl PropertyLog {
    pub fn new(property_count: usize) -> PropertyLog {
        PropertyLog { states: vec![PropertyState::default(); property_count], ..PropertyLog::default() }
    }

    /// Returns the number of checked states in which a property was not vacuous.
    pub fn times_exercised(&self, index: usize) -> u64 {
        let state = &self.states[index];
        state.exercised_earlier + state.holds_since.map_or(0, |since| self.checked_states - since)
    }

    /// Records a property's result in the latest checked state. It also stands for later states, until the next call.
    /// Returns the message of a violated invariant.
    fn record(&mut self, at: Position, checked: CheckedProperty) -> Option<Text> {
        let CheckedProperty { index, name, expectation, result } = checked;
        let earlier_states = self.checked_states - 1;
        let state = &mut self.states[index];
        state.exercised_earlier += state.holds_since.take().map_or(0, |since| earlier_states - since);
        match result {
            PropertyResult::Holds => state.holds_since = Some(earlier_states),
            PropertyResult::Violated { message, nodes } if expectation == Expectation::Always => {
                state.exercised_earlier += 1;
                state.violation = Some(Violation { at, message: message.clone(), nodes });
                self.violated |= 1 << index;
                self.first_violated.get_or_insert(name);
                return Some(message);
            }
            _ => {}
        }
        None
    }

    /// Whether recording this result would change nothing.
    #[inline]
    pub fn agrees_with(&self, checked: &CheckedProperty) -> bool {
        let holds = self.states[checked.index].holds_since.is_some();
        match checked.result {
            PropertyResult::Holds => holds,
            PropertyResult::Vacuous | PropertyResult::Unchecked(_) | PropertyResult::KnownProblem(_) => !holds,
            PropertyResult::Violated { .. } => !holds && checked.expectation != Expectation::Always,
        }
    }
}

/// The result of one check, with what the recorder needs to know about the property.
pub struct CheckedProperty {
    pub index: usize,
    pub name: &'static str,
    pub expectation: Expectation,
    pub result: PropertyResult,
}

impl Recorder {
    /// Records a property's result in the latest checked state.
    pub fn record_check(&mut self, time: Time, checked: CheckedProperty) {
        if let Some(message) = self.properties.record(Position { time, seq: self.seq }, checked) {
            self.add_mark(time, message, MarkKind::Violation);
        }
    }

    /// Records a failed assertion if the result of a check from scratch differs from the recorded one.
    pub fn audit_check(&mut self, time: Time, checked: &CheckedProperty) {
        if self.properties.first_stale.is_none() && !self.properties.agrees_with(checked) {
            self.properties.first_stale = Some(checked.name);
            let message = text!("the result of `{name}` changed, but its input digests did not", name = checked.name);
            self.record_assertion_failure(Position { time, seq: self.seq }, message, Vec::new());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn invariant(result: &PropertyResult) -> CheckedProperty {
        CheckedProperty { index: 0, name: "safe", expectation: Expectation::Always, result: result.clone() }
    }

    #[test]
    fn a_cached_result_counts_for_skipped_states() {
        let violated = PropertyResult::Violated { message: Text::default(), nodes: Vec::new() };
        let results = [PropertyResult::Vacuous, PropertyResult::Holds, violated];
        let mut log = PropertyLog::new(1);
        // The index of a result, the number of states that it stands for, and the count after them.
        for (result, states, times_exercised) in [(0, 2, 0), (1, 3, 3), (1, 1, 4), (0, 5, 4), (1, 2, 6), (2, 4, 7)] {
            log.checked_states += 1;
            let violation = log.record(Position::at(Time::ZERO), invariant(&results[result]));
            log.checked_states += states - 1;
            assert_eq!((log.times_exercised(0), violation.is_some()), (times_exercised, result == 2));
            if violation.is_none() {
                let agreement = results.each_ref().map(|other| log.agrees_with(&invariant(other)));
                assert_eq!(agreement, [0, 1, 2].map(|other| other == result));
            }
        }
        assert_eq!((log.violated, log.first_violated), (1, Some("safe")));
    }
}
