//! Checks a run's properties and its guarantee to clients.

use describe::{ConsistencyModel, Describe, Guarantee};
use sim::{Expectation, KnownProblem, NodeId, NodeKind, PropertyResult, Time};
use text::{Text, text};
use worker_api::frame::Violation;

use super::Run;
use crate::client_history::{HistoryViolation, MAX_CONFIGURATIONS, MAX_FUZZING_CONFIGURATIONS, row_name};
use crate::recorder::properties::{ASSERTIONS_PROPERTY, CheckedProperty, CheckingEnded, TRAFFIC_PROPERTY};
use crate::trace_text::labelled;
use crate::{PropertyChecking, PropertyReport, PropertyStatus};

/// Traffic counts as endless if it continues for this many deliveries and syncs without a timer, with at most
/// [`MAX_DATAGRAMS_PER_LINK`] in flight. Both numbers are also in [`TRAFFIC_DESCRIPTION`].
const MAX_EVENTS_WITHOUT_TIMERS: u64 = 10_000;
const MAX_DATAGRAMS_PER_LINK: usize = 8;
/// With a known cause, fewer events are evidence enough. Every frame runs this check.
const KNOWN_FLOOD_EVENTS: u64 = 1_000;

/// The name and description of the property that stands for a consistency model.
pub fn consistency_property(model: ConsistencyModel) -> (&'static str, &'static str) {
    match model {
        ConsistencyModel::Linearizable => (
            "linearizable",
            "Linearizability: each operation appears to take effect at one instant between its call and its return",
        ),
        ConsistencyModel::SequentiallyConsistent => (
            "sequentially_consistent",
            "Sequential consistency: all results fit one order of operations that keeps each client's own order",
        ),
    }
}

pub const TRAFFIC_DESCRIPTION: &str = "After faults heal, traffic is bounded: without timers and client requests, and with \
    at most 8 datagrams in flight per link, it ends within 10,000 deliveries and disk syncs. Heartbeats and retries need \
    timers, so they do not count";

impl<P: Describe> PropertyChecking for Run<P> {
    fn properties(&self) -> Vec<PropertyReport> {
        let own = P::PROPERTIES.iter().zip(&self.recorder.properties.states).enumerate();
        let own = own.map(|(index, (property, state))| PropertyReport {
            name: property.name,
            description: property.description,
            expectation: property.expectation,
            times_exercised: self.recorder.properties.times_exercised(index),
            violation: state.violation.clone(),
            unchecked_reason: self.unchecked_reason(property.expectation).filter(|_| state.violation.is_none()),
        });
        let guarantee = self.guarantee_property().map(|(name, description)| PropertyReport {
            name,
            description,
            expectation: Expectation::Always,
            times_exercised: self.recorder.client_history.ok_count(),
            violation: match self.history_checking_ended() {
                Some(ended) => ended.violation.clone(),
                None => self.history_violation(),
            },
            unchecked_reason: self.history_unchecked_reason(),
        });
        let assertions = self.recorder.properties.assertion_failure.iter().map(|violation| PropertyReport {
            name: ASSERTIONS_PROPERTY,
            description: "The assertions in the protocol's code hold",
            expectation: Expectation::Always,
            times_exercised: 1,
            violation: Some(violation.clone()),
            unchecked_reason: None,
        });
        let traffic = PropertyReport {
            name: TRAFFIC_PROPERTY,
            description: TRAFFIC_DESCRIPTION,
            expectation: Expectation::Eventually,
            times_exercised: 0,
            violation: None,
            unchecked_reason: None,
        };
        own.chain([traffic]).chain(guarantee).chain(assertions).collect()
    }

    fn skip_invariants(&mut self) {
        self.checks_invariants = false;
    }

    fn first_violated(&self) -> Option<&'static str> {
        self.recorder.properties.first_violated
    }

    fn first_stale(&self) -> Option<&'static str> {
        self.recorder.properties.first_stale
    }

    fn violated_liveness(&self) -> Option<(&'static str, Text)> {
        let mut liveness = P::PROPERTIES.iter().filter(|property| property.expectation == Expectation::Eventually);
        let violated = liveness.find_map(|property| match (property.check)(&self.world) {
            PropertyResult::Violated { message, .. } => Some((property.name, message)),
            _ => None,
        });
        violated.or_else(|| self.violated_traffic_bound())
    }

    fn violated_traffic_bound(&self) -> Option<(&'static str, Text)> {
        match self.traffic_status() {
            PropertyStatus::Violated(message) => Some((TRAFFIC_PROPERTY, message)),
            _ => None,
        }
    }

    fn known_problems(&self) -> Vec<(&'static str, &'static KnownProblem)> {
        let mut problems = Vec::new();
        if P::KNOWN_PROBLEMS.is_empty() {
            return problems;
        }

        for property in P::PROPERTIES.iter().filter(|property| property.expectation == Expectation::Eventually) {
            if let PropertyResult::KnownProblem(problem) = (property.check)(&self.world)
                && self.all_repairs().is_empty()
            {
                problems.push((property.name, problem));
            }
        }
        problems.extend(self.known_flood().map(|problem| (TRAFFIC_PROPERTY, problem)));
        problems
    }

    fn expendable_disks(&self) -> Vec<NodeId> {
        let servers = self.world.roster().of_kind(NodeKind::Server);
        servers.filter(|id| P::survives_disk_loss(&self.world, *id)).collect()
    }

    fn property_name(&self, written: &str) -> Option<&'static str> {
        self.legacy.resolve(self.property_names(), written)
    }

    fn property_status(&self, name: &str) -> Option<PropertyStatus> {
        let name = self.property_name(name)?;
        let status_of = |violation: Option<Violation>| {
            violation.map_or(PropertyStatus::Holds, |violation| PropertyStatus::Violated(violation.message))
        };
        if name == ASSERTIONS_PROPERTY {
            return Some(status_of(self.recorder.properties.assertion_failure.clone()));
        }
        if name == TRAFFIC_PROPERTY {
            return Some(self.traffic_status());
        }
        let index = P::PROPERTIES.iter().position(|property| property.name == name);
        let own_violation = index.and_then(|index| self.recorder.properties.states[index].violation.clone());
        // A protocol's own property may share its name with the guarantee. The name is then violated if either is.
        if self.guarantee_property().is_some_and(|(guaranteed, _)| guaranteed == name) {
            let violation = match self.history_checking_ended() {
                Some(ended) => ended.violation.clone(),
                None => self.history_violation(),
            };
            return Some(match (violation.or(own_violation), self.history_unchecked_reason()) {
                (None, Some(reason)) => PropertyStatus::Unchecked(reason),
                (violation, _) => status_of(violation),
            });
        }
        if own_violation.is_some() {
            return Some(status_of(own_violation));
        }
        let index = index?;
        let property = &P::PROPERTIES[index];
        if let Some(message) = self.unchecked_reason(property.expectation) {
            return Some(PropertyStatus::Unchecked(message));
        }
        Some(match property.expectation {
            Expectation::Sometimes if self.recorder.properties.times_exercised(index) == 0 => {
                PropertyStatus::Violated(text!("it never happened in this run"))
            }
            Expectation::Sometimes | Expectation::Always => PropertyStatus::Holds,
            Expectation::Eventually => match (property.check)(&self.world) {
                PropertyResult::Violated { message, .. } => PropertyStatus::Violated(message),
                PropertyResult::KnownProblem(problem) => PropertyStatus::KnownProblem(problem),
                PropertyResult::Unchecked(reason) => PropertyStatus::Unchecked(reason.into()),
                PropertyResult::Holds | PropertyResult::Vacuous => PropertyStatus::Holds,
            },
        })
    }

    fn check_history(&self) -> Option<(&'static str, Violation)> {
        let guarantee = P::guarantee(&self.world).filter(|_| self.recorder.properties.disk_lost.is_none())?;
        let (name, _) = consistency_property(guarantee.consistency);
        Some(name).zip(self.history_violation())
    }
}

impl<P: Describe> Run<P> {
    /// The names of the protocol's properties and of the built-in ones.
    pub(super) fn property_names(&self) -> impl Iterator<Item = &'static str> + Clone {
        let own = P::PROPERTIES.iter().map(|property| property.name);
        own.chain([ASSERTIONS_PROPERTY, TRAFFIC_PROPERTY]).chain(self.guarantee_property().map(|(name, _)| name))
    }

    pub(super) fn check_invariants(&mut self, now: Time) {
        if self.recorder.properties.guarantee_voided.is_none()
            && let Some(reason) = P::guarantee_voided(&self.world)
        {
            self.recorder.properties.guarantee_voided = Some(self.end_checking(now, reason.into()));
        }
        if self.recorder.properties.disk_lost.is_some() {
            return;
        }
        self.recorder.properties.checked_states += 1;
        let mut stale = self.inputs.take_stale(&mut self.world) & !self.recorder.properties.violated;
        while stale != 0 {
            let checked = self.check_property(stale.trailing_zeros() as usize);
            if !self.recorder.properties.agrees_with(&checked) {
                self.recorder.record_check(now, checked);
            }
            stale &= stale - 1;
        }
        if self.audits_inputs {
            self.audit_inputs(now);
        }
    }

    fn traffic_status(&self) -> PropertyStatus {
        if let Some(problem) = self.known_flood() {
            return PropertyStatus::KnownProblem(problem);
        }

        let count = MAX_EVENTS_WITHOUT_TIMERS;
        if self.world.drains_within(count, MAX_DATAGRAMS_PER_LINK) {
            return PropertyStatus::Holds;
        }
        PropertyStatus::Violated(text!(
            "nodes keep answering each other: the traffic outlasts {count} events without a timer"
        ))
    }

    fn known_flood(&self) -> Option<&'static KnownProblem> {
        let problem = P::cause_of_endless_traffic(&self.world)?;
        (!self.world.drains_within(KNOWN_FLOOD_EVENTS, MAX_DATAGRAMS_PER_LINK)).then_some(problem)
    }

    fn check_property(&self, index: usize) -> CheckedProperty {
        let property = &P::PROPERTIES[index];
        let result = (property.check)(&self.world);
        CheckedProperty { index, name: property.name, expectation: property.expectation, result }
    }

    /// Compares the recorded result of each property with a check from scratch.
    #[cold]
    fn audit_inputs(&mut self, now: Time) {
        for (index, property) in P::PROPERTIES.iter().enumerate() {
            if property.expectation != Expectation::Eventually && self.recorder.properties.violated >> index & 1 == 0 {
                let checked = self.check_property(index);
                self.recorder.audit_check(now, &checked);
            }
        }
    }

    /// Checks the client history one last time, for a run whose guarantees end now.
    pub(super) fn end_checking(&self, now: Time, reason: Text) -> CheckingEnded {
        // Checking is slow, and a headless run never reads the result.
        let guarantee = self.recorder.properties.initial_guarantee.as_ref().filter(|_| self.recorder.has_viewer);
        let violation = guarantee.and_then(|guarantee| self.check_guarantee(guarantee));
        CheckingEnded { reason: text!("not checked after {now} s: {reason}"), violation }
    }

    /// The name and description of the current guarantee to clients, or else of the initial one.
    pub(super) fn guarantee_property(&self) -> Option<(&'static str, &'static str)> {
        let now = P::guarantee(&self.world);
        now.as_ref()
            .or(self.recorder.properties.initial_guarantee.as_ref())
            .map(|guarantee| consistency_property(guarantee.consistency))
    }

    fn history_checking_ended(&self) -> Option<&CheckingEnded> {
        self.recorder.properties.guarantee_voided.as_ref().or(self.recorder.properties.disk_lost.as_ref())
    }

    /// Says why the latest check of the client history has no verdict.
    fn history_unchecked_reason(&self) -> Option<Text> {
        if let Some(ended) = self.history_checking_ended() {
            return ended.violation.is_none().then(|| ended.reason.clone());
        }
        let is_undecided = self.history_monitor.borrow().is_undecided();
        is_undecided.then(|| text!("not checked: the history has too many possible orders"))
    }

    /// Invariants assume that disks keep their data, so they are unchecked after a wipe.
    fn unchecked_reason(&self, expectation: Expectation) -> Option<Text> {
        let lost = self.recorder.properties.disk_lost.as_ref().filter(|_| expectation == Expectation::Always);
        lost.map(|ended| ended.reason.clone())
    }

    /// The violation of the current guarantee in the client history, if any.
    fn history_violation(&self) -> Option<Violation> {
        self.check_guarantee(&P::guarantee(&self.world)?)
    }

    fn check_guarantee(&self, guarantee: &Guarantee) -> Option<Violation> {
        let checker = (self.checkers)(guarantee.model)?;
        let limit = if self.recorder.skips_trace() { MAX_FUZZING_CONFIGURATIONS } else { MAX_CONFIGURATIONS };
        let found =
            self.history_monitor.borrow_mut().check_within(limit, &self.recorder.client_history, guarantee, checker);
        let HistoryViolation { at, message, client, process } = found?;
        let message = labelled(row_name(self.world.roster().name(client), process.as_deref()).into(), message);
        Some(Violation { at, message, nodes: vec![client] })
    }
}
