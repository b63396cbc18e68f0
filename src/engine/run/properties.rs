//! Checks a run's properties and its guarantee to clients, and evaluates script conditions.

use describe::{ConsistencyModel, Describe, Guarantee};
use sim::{Expectation, Health, NodeId, NodeKind, PropertyResult, Time};
use text::{Text, text};
use worker_api::MarkKind;
use worker_api::frame::{Outcome, Violation};

use super::Run;
use super::commands::require_known;
use crate::client_history::{HistoryViolation, row_name};
use crate::command::NodeSelector;
use crate::lexer::{example, unknown_name};
use crate::quoting::is_same_result;
use crate::recorder::{ASSERTIONS_PROPERTY, CheckingEnded};
use crate::script::{Condition, ExpectedOutcome};
use crate::trace_text::{labelled, operation_line};
use crate::{Engine, MilestoneCounts, PropertyReport, PropertyStatus};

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

impl<P: Describe> Run<P> {
    pub(super) fn check_invariants(&mut self, now: Time) {
        if self.recorder.guarantee_voided.is_none()
            && let Some(reason) = P::guarantee_voided(&self.world)
        {
            self.recorder.guarantee_voided = Some(self.end_checking(now, reason.into()));
        }
        if self.recorder.disk_lost.is_some() {
            return;
        }
        for (index, property) in P::properties().iter().enumerate() {
            if property.expectation == Expectation::Eventually
                || self.recorder.property_states[index].violation.is_some()
            {
                continue;
            }
            match (property.check)(&self.world) {
                PropertyResult::Vacuous => {}
                PropertyResult::Holds => self.recorder.property_states[index].times_exercised += 1,
                PropertyResult::Violated { message, nodes } => {
                    if property.expectation == Expectation::Always {
                        let at = self.position();
                        self.recorder.property_states[index].times_exercised += 1;
                        self.recorder.property_states[index].violation =
                            Some(Violation { at, message: message.clone(), nodes });
                        self.recorder.first_violated.get_or_insert(property.name);
                        self.recorder.add_mark(now, message, MarkKind::Violation);
                    }
                }
            }
        }
    }

    /// Checks the client history one last time, for a run whose guarantees end now.
    pub(super) fn end_checking(&self, now: Time, reason: Text) -> CheckingEnded {
        // Checking is slow, and a headless run never reads the result.
        let guarantee = self.recorder.initial_guarantee.as_ref().filter(|_| self.recorder.has_viewer);
        let violation = guarantee.and_then(|guarantee| self.check_guarantee(guarantee));
        CheckingEnded { reason: text!("not checked after {now} s: {reason}"), violation }
    }

    /// The name and description of the current guarantee to clients, or else of the initial one.
    fn guarantee_property(&self) -> Option<(&'static str, &'static str)> {
        let now = P::guarantee(&self.world);
        now.as_ref()
            .or(self.recorder.initial_guarantee.as_ref())
            .map(|guarantee| consistency_property(guarantee.consistency))
    }

    fn history_checking_ended(&self) -> Option<&CheckingEnded> {
        self.recorder.guarantee_voided.as_ref().or(self.recorder.disk_lost.as_ref())
    }

    /// The protocol's properties, then the guarantee to clients, then the assertions if one has failed.
    pub(super) fn property_reports(&self) -> Vec<PropertyReport> {
        let own = P::properties().iter().zip(&self.recorder.property_states).map(|(property, state)| PropertyReport {
            name: property.name,
            description: property.description,
            expectation: property.expectation,
            times_exercised: state.times_exercised,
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
            unchecked_reason: self
                .history_checking_ended()
                .filter(|ended| ended.violation.is_none())
                .map(|ended| ended.reason.clone()),
        });
        let assertions = self.recorder.assertion_failure.iter().map(|violation| PropertyReport {
            name: ASSERTIONS_PROPERTY,
            description: "The assertions in the protocol's code hold",
            expectation: Expectation::Always,
            times_exercised: 1,
            violation: Some(violation.clone()),
            unchecked_reason: None,
        });
        own.chain(guarantee).chain(assertions).collect()
    }

    /// Invariants assume that disks keep their data, so they are unchecked after a wipe.
    fn unchecked_reason(&self, expectation: Expectation) -> Option<Text> {
        let lost = self.recorder.disk_lost.as_ref().filter(|_| expectation == Expectation::Always);
        lost.map(|ended| ended.reason.clone())
    }

    /// The status of the named property in the current state.
    pub(super) fn current_status(&self, name: &str) -> Option<PropertyStatus> {
        let status_of = |violation: Option<Violation>| {
            violation.map_or(PropertyStatus::Holds, |violation| PropertyStatus::Violated(violation.message))
        };
        if name == ASSERTIONS_PROPERTY {
            return Some(status_of(self.recorder.assertion_failure.clone()));
        }
        if self.guarantee_property().is_some_and(|(guaranteed, _)| guaranteed == name) {
            return Some(match self.history_checking_ended() {
                Some(CheckingEnded { violation: None, reason: message }) => PropertyStatus::Unchecked(message.clone()),
                Some(ended) => status_of(ended.violation.clone()),
                None => status_of(self.history_violation()),
            });
        }
        let index = P::properties().iter().position(|property| property.name == name)?;
        let property = &P::properties()[index];
        if let Some(violation) = &self.recorder.property_states[index].violation {
            return Some(PropertyStatus::Violated(violation.message.clone()));
        }
        if let Some(message) = self.unchecked_reason(property.expectation) {
            return Some(PropertyStatus::Unchecked(message));
        }
        Some(match property.expectation {
            Expectation::Sometimes if self.recorder.property_states[index].times_exercised == 0 => {
                PropertyStatus::Violated(text!("it never happened in this run"))
            }
            Expectation::Sometimes | Expectation::Always => PropertyStatus::Holds,
            Expectation::Eventually => match (property.check)(&self.world) {
                PropertyResult::Violated { message, .. } => PropertyStatus::Violated(message),
                PropertyResult::Holds | PropertyResult::Vacuous => PropertyStatus::Holds,
            },
        })
    }

    /// The violation of the current guarantee in the client history, if any.
    pub(super) fn history_violation(&self) -> Option<Violation> {
        self.check_guarantee(&P::guarantee(&self.world)?)
    }

    fn check_guarantee(&self, guarantee: &Guarantee) -> Option<Violation> {
        let checker = (self.checkers)(guarantee.model)?;
        let found = self.history_monitor.borrow_mut().check(&self.recorder.client_history, guarantee, checker);
        let HistoryViolation { at, message, client, process } = found?;
        let message = labelled(row_name(self.world.roster().name(client), process.as_deref()).into(), message);
        Some(Violation { at, message, nodes: vec![client] })
    }

    /// The milestone that a condition names, and how often it must be reached. `leader elected` parses like `leader n1`.
    fn milestone(&self, condition: &Condition) -> Option<(&'static str, u32)> {
        let find = |name: &str| self.legacy.milestone(P::milestones(), name);
        match condition {
            Condition::Milestone { name, times } => Some((find(name)?, *times)),
            Condition::Leader { node } if !NodeSelector::looks_like_node(&node.0) => {
                Some((find(&format!("leader {node}"))?, 1))
            }
            _ => None,
        }
    }

    /// Checks that a condition names only nodes, milestones, counters and properties that exist.
    pub(super) fn validate_names(&self, condition: &Condition) -> Result<(), (Text, Text)> {
        if self.milestone(condition).is_some() {
            return Ok(());
        }
        match condition {
            Condition::Counter { node, name, .. } => {
                self.validate_selector(node)?;
                let all: Vec<_> = self.world.roster().ids().flat_map(|id| self.progress(id)).collect();
                require_known("counter", name, all.iter().map(|progress| progress.stage.as_str()))
            }
            Condition::Milestone { name, .. } => {
                require_known("milestone or condition", name, P::milestones().iter().map(|milestone| milestone.name))
            }
            Condition::Property { name, .. } | Condition::Unchecked { name } => {
                let properties = P::properties().iter().map(|property| property.name);
                require_known(
                    "property",
                    name,
                    properties.chain([ASSERTIONS_PROPERTY]).chain(self.guarantee_property().map(|(name, _)| name)),
                )
            }
            Condition::Leader { node } => self.validate_selector(node).map_err(|(message, hint)| {
                // If the word is a milestone, as in `until leader elected`, suggest waiting for that.
                let meant = self.legacy.milestone(P::milestones(), &node.0);
                (message, meant.map_or(hint, |name| example(&format!("until {name}"))))
            }),
            Condition::State { node, .. } | Condition::LastOperation { client: node, .. } => {
                self.validate_selector(node)
            }
            Condition::NoLeader | Condition::KeptWrites(_) | Condition::LostWrites(_) => Ok(()),
        }
    }

    pub(super) fn evaluate_condition(&self, condition: &Condition, since: &MilestoneCounts) -> bool {
        if let Some((name, times)) = self.milestone(condition) {
            let reached = self.recorder.milestone_counts.get(name).copied().unwrap_or_default();
            return reached >= since.count(name).saturating_add(times);
        }
        match condition {
            Condition::Milestone { .. } => false,
            Condition::Property { name, holds: true } => self.current_status(name) == Some(PropertyStatus::Holds),
            Condition::Property { name, holds: false } => {
                matches!(self.current_status(name), Some(PropertyStatus::Violated(_)))
            }
            Condition::Unchecked { name } => matches!(self.current_status(name), Some(PropertyStatus::Unchecked(_))),
            Condition::State { node, label: words, expected } => {
                let words = P::migrate_label(words);
                self.resolve_node(node)
                    .is_ok_and(|id| self.legacy.matches(&self.label(id), |label| affirms(label, &words)) == *expected)
            }
            Condition::Counter { node, name, at_least, expected } => {
                let has =
                    |id| self.progress(id).iter().any(|progress| progress.stage == *name && progress.upto >= *at_least);
                self.resolve_node(node).is_ok_and(|id| has(id) == *expected)
            }
            Condition::LastOperation { client, outcome, result } => {
                let Ok(id) = self.resolve_node(client) else { return false };
                let Some(last) = self.recorder.operations.last(id) else { return *outcome == ExpectedOutcome::Idle };
                let outcome_matches = match outcome {
                    ExpectedOutcome::Ok => last.outcome == Outcome::Ok,
                    ExpectedOutcome::Failed => last.outcome == Outcome::Failed,
                    ExpectedOutcome::Indeterminate => last.outcome == Outcome::Indeterminate,
                    ExpectedOutcome::Pending => last.outcome == Outcome::Pending,
                    ExpectedOutcome::Idle => last.outcome != Outcome::Pending,
                };
                let has_result = |expected: &String| {
                    let is_expected = |result: &str| is_same_result(result, expected);
                    last.result.as_ref().is_some_and(|result| self.legacy.matches(result, is_expected))
                };
                outcome_matches && result.as_ref().is_none_or(has_result)
            }
            Condition::Leader { node } => {
                self.resolve_node(node).is_ok_and(|id| P::leader(&self.world).is_some_and(|(leader, _)| leader == id))
            }
            Condition::NoLeader => P::leader(&self.world).is_none(),
            Condition::KeptWrites(n) => P::acked_writes(&self.world).kept == *n,
            Condition::LostWrites(n) => P::acked_writes(&self.world).lost == *n,
        }
    }

    /// Why a condition can never hold, if that is certain: its client has no pending operation and will start none.
    pub(super) fn condition_unreachable_reason(&self, condition: &Condition) -> Option<Text> {
        let Condition::LastOperation { client, outcome, .. } = condition else { return None };
        // Nodes other than clients may start operations on their own.
        let id = self.resolve_node(client).ok().filter(|id| self.world.roster().get(*id).kind == NodeKind::Client)?;
        let last = self.recorder.operations.last(id);
        let is_pending = last.is_some_and(|last| last.outcome == Outcome::Pending);
        let has_workload = self.workloads.iter().any(|workload| workload.node == id);
        let is_busy =
            is_pending || has_workload || last.is_some() && !self.is_quiescent() || *outcome == ExpectedOutcome::Idle;
        (!is_busy).then(|| text!("{client} has no pending operation and no workload"))
    }

    /// Describes the current state of a condition that does not hold.
    pub(super) fn explain_condition(&self, condition: &Condition) -> Text {
        if let Some((name, _)) = self.milestone(condition) {
            return text!("`{name}` was not reached", name = Text::verbatim(name));
        }
        match condition {
            Condition::Milestone { name, .. } => unknown_name("milestone or condition", name),
            Condition::Property { name, .. } | Condition::Unchecked { name } => match self.current_status(name) {
                Some(PropertyStatus::Violated(description)) => text!("violated: {description}"),
                Some(PropertyStatus::Unchecked(description)) => description,
                _ => text!("it holds"),
            },
            Condition::State { node, .. } => self
                .resolve_node(node)
                .map_or_else(|no_effect| no_effect.0, |id| text!("{node} is {label}", label = self.label(id))),
            Condition::Counter { node, .. } => self.resolve_node(node).map_or_else(
                |no_effect| no_effect.0,
                |id| {
                    let has = self
                        .progress(id)
                        .iter()
                        .map(|progress| format!("{} {}", progress.stage, progress.upto))
                        .collect::<Vec<_>>();
                    if has.is_empty() {
                        text!("{node} has no counters")
                    } else {
                        text!("{node} has {counters}", counters = Text::verbatim(has.join(", ")))
                    }
                },
            ),
            Condition::LastOperation { client, .. } => {
                let last = self.resolve_node(client).ok().and_then(|id| self.recorder.operations.last(id));
                last.map_or_else(
                    || text!("{client} has not sent a request yet"),
                    |frame| operation_line(&client.0, frame),
                )
            }
            Condition::Leader { .. } | Condition::NoLeader => match P::leader(&self.world) {
                Some((id, _)) => text!("the leader is {node}", node = self.world.roster().name(id)),
                None => text!("there is no leader"),
            },
            Condition::KeptWrites(_) | Condition::LostWrites(_) => {
                let acked_writes = P::acked_writes(&self.world);
                text!(
                    "acknowledged writes: {kept} kept, {lost} lost",
                    kept = acked_writes.kept,
                    lost = acked_writes.lost
                )
            }
        }
    }

    fn progress(&self, id: NodeId) -> Vec<describe::LogProgress> {
        P::node_view(&self.world, id).progress
    }

    /// The label that `is` conditions match, prefixed with `paused` or `down` if the node is not running.
    fn label(&self, id: NodeId) -> Text {
        let view = P::node_view(&self.world, id);
        let label = if view.detail.is_empty() { view.label } else { Text::clauses([view.label, view.detail]) };
        match self.world.host(id).health {
            Health::Up => label,
            Health::Paused => text!("paused {label}"),
            Health::Crashed | Health::PowerLost => text!("down {label}"),
        }
    }
}

/// Whether `label` contains `words` other than directly after "no" or "not".
fn affirms(label: &str, words: &str) -> bool {
    label.match_indices(words).any(|(at, _)| {
        let before = label[..at].strip_suffix(' ').unwrap_or_default();
        !matches!(before.rsplit(|char: char| !char.is_alphanumeric()).next(), Some("no" | "not"))
    })
}

#[cfg(test)]
mod tests {
    use super::affirms;

    #[test]
    fn negated_words_do_not_match() {
        assert!(!affirms("follower, no leader", "leader") && !affirms("not voting", "voting"));
        assert!(affirms("follower, no leader", "no leader") && affirms("leader, no leader lease", "leader"));
        assert!(affirms("cannot vote", "vote"));
    }
}
