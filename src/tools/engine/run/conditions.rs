//! Validates and evaluates the conditions of `until` and `expect`.

use describe::Describe;
use sim::{NoEffect, NodeId, NodeKind};
use text::{Diagnostic, Text, text};
use worker_api::frame::Outcome;

use super::Run;
use super::validation::require_known;
use crate::command::NodeSelector;
use crate::lexer::{example, unknown_name};
use crate::play::{format_condition, known_problem_text};
use crate::quoting::is_same_result;
use crate::script::{Condition, ExpectedOutcome};
use crate::trace_text::operation_line;
use crate::{ConditionEvaluation, MilestoneCounts, PropertyChecking, PropertyStatus, Stepping};

impl<P: Describe> ConditionEvaluation for Run<P> {
    fn validate_condition(&self, condition: &Condition) -> Result<(), Diagnostic> {
        if self.milestone(condition).is_some() {
            return Ok(());
        }
        let require_milestone = |name: &str| {
            require_known("milestone or condition", name, P::MILESTONES.iter().map(|milestone| milestone.name))
        };
        match condition {
            Condition::Counter { node, name, .. } => {
                self.validate_selector(node)?;
                let all: Vec<_> = self.world.roster().ids().flat_map(|id| self.progress(id)).collect();
                require_known("counter", name, all.iter().map(|progress| progress.stage.as_str()))
            }
            Condition::Milestone { name, .. } => require_milestone(name),
            Condition::LastOperation { client, .. } if !Self::is_node_or_role(client) => {
                require_milestone(&format_condition(condition))
            }
            Condition::Property { name, .. } | Condition::Unchecked { name } => {
                require_known("property", self.property_name(name).unwrap_or(name), self.property_names())
            }
            Condition::KnownProblem { name } => {
                require_known("problem", name, P::KNOWN_PROBLEMS.iter().map(|problem| problem.name))
            }
            Condition::Leader { node } => self.validate_selector(node).map_err(|error| {
                // If the word is a milestone, as in `until leader elected`, suggest waiting for that.
                let milestone = self.legacy.milestone(P::MILESTONES, &node.0);
                let hint = milestone.map_or(error.hint, |name| example(&format!("until {name}")));
                Diagnostic { hint, ..error }
            }),
            Condition::State { node, label, .. } => {
                self.validate_selector(node).and_then(|()| Self::validate_state(label))
            }
            Condition::LastOperation { client, .. } => self.validate_selector(client),
            Condition::NoLeader | Condition::KeptWrites(_) | Condition::LostWrites(_) => Ok(()),
        }
    }

    fn satisfies(&self, condition: &Condition, since: &MilestoneCounts) -> bool {
        if let Some((name, times)) = self.milestone(condition) {
            let reached = self.recorder.milestone_counts.get(name).copied().unwrap_or_default();
            return reached >= since.count(name).saturating_add(times);
        }
        match condition {
            Condition::Milestone { .. } => false,
            Condition::Property { name, holds: true } => self.property_status(name) == Some(PropertyStatus::Holds),
            Condition::Property { name, holds: false } => {
                matches!(
                    self.property_status(name),
                    Some(PropertyStatus::Violated(_) | PropertyStatus::KnownProblem(_))
                )
            }
            Condition::KnownProblem { name } => self.known_problems().iter().any(|(_, problem)| problem.name == name),
            Condition::Unchecked { name } => matches!(self.property_status(name), Some(PropertyStatus::Unchecked(_))),
            Condition::State { node, label: words, expected } => {
                let words = P::migrate_label(words).to_lowercase();
                let holds = |id| self.is_in_state(id, &words) == *expected;
                self.resolve_nodes(node).is_ok_and(|ids| ids.into_iter().all(holds))
            }
            Condition::Counter { node, name, at_least, expected } => {
                let has =
                    |id| self.progress(id).iter().any(|progress| progress.stage == *name && progress.upto >= *at_least);
                self.nodes_with_counter(node, name).is_ok_and(|ids| ids.into_iter().all(|id| has(id) == *expected))
            }
            Condition::LastOperation { client, outcome, result } => {
                let Ok(id) = self.resolve_node(client) else { return false };
                let Some(last) = self.recorder.operations.last(id) else { return *outcome == ExpectedOutcome::Idle };
                let outcome_matches = match outcome {
                    ExpectedOutcome::Ok | ExpectedOutcome::Failed | ExpectedOutcome::Indeterminate
                        if self.recorder.operations.has_missed_request(id) =>
                    {
                        false
                    }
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
            Condition::Leader { node } => self
                .resolve_nodes(node)
                .is_ok_and(|ids| P::leader(&self.world).is_some_and(|(leader, _)| ids.contains(&leader))),
            Condition::NoLeader => P::leader(&self.world).is_none(),
            Condition::KeptWrites(n) => P::acked_writes(&self.world).kept == *n,
            Condition::LostWrites(n) => P::acked_writes(&self.world).lost == *n,
        }
    }

    fn explain(&self, condition: &Condition) -> Text {
        if let Some((name, _)) = self.milestone(condition) {
            return text!("`{name}` was not reached", name = Text::verbatim(name));
        }
        match condition {
            Condition::Milestone { name, .. } => unknown_name("milestone or condition", name),
            Condition::Property { name, .. } | Condition::Unchecked { name } => match self.property_status(name) {
                Some(PropertyStatus::Violated(description)) => text!("violated: {description}"),
                Some(PropertyStatus::Unchecked(description)) => description,
                Some(PropertyStatus::KnownProblem(problem)) => known_problem_text(problem),
                _ => text!("it holds"),
            },
            Condition::KnownProblem { .. } => text!("the run does not show that problem"),
            Condition::State { node, label, .. } => self.explain_each(node, &|node, id| {
                text!("{node} is {label}", label = self.describe_state(id, &label.to_lowercase()))
            }),
            Condition::Counter { node, .. } => self.explain_each(node, &|node, id| {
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
            }),
            Condition::LastOperation { client, .. } => {
                if self.resolve_node(client).is_ok_and(|id| self.recorder.operations.has_missed_request(id)) {
                    return text!("{client} was not running, and has not sent its latest request");
                }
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

    fn unreachable_reason(&self, condition: &Condition) -> Option<Text> {
        // Certain only for a client that has no pending operation and will start none.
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

    fn milestone_counts(&self) -> MilestoneCounts {
        MilestoneCounts(self.recorder.milestone_counts.iter().map(|(name, count)| (*name, *count)).collect())
    }
}

impl<P: Describe> Run<P> {
    /// The milestone that a condition names, and how often it must be reached. `leader elected` parses like
    /// `leader n1`.
    fn milestone(&self, condition: &Condition) -> Option<(&'static str, u32)> {
        let find = |name: &str| self.legacy.milestone(P::MILESTONES, name);
        match condition {
            Condition::Milestone { name, times } => Some((find(name)?, *times)),
            Condition::Leader { node } if !NodeSelector::looks_like_node(&node.0) => {
                Some((find(&format!("leader {node}"))?, 1))
            }
            _ => None,
        }
    }

    /// Explains a condition for the selected node, or for each member of a zone. `explain` gets the name to use.
    fn explain_each(&self, selector: &NodeSelector, explain: &dyn Fn(&str, NodeId) -> Text) -> Text {
        let is_zone = self.zones.members(selector).is_some();
        let explain = |id| explain(if is_zone { self.world.roster().name(id) } else { &selector.0 }, id);
        self.resolve_nodes(selector)
            .map_or_else(|no_effect| no_effect.0, |ids| Text::join("{first}; {next}", ids.into_iter().map(explain)))
    }

    /// The selected nodes that have a counter, so that a zone's clients do not count; all of them if none has it.
    fn nodes_with_counter(&self, selector: &NodeSelector, name: &str) -> Result<Vec<NodeId>, NoEffect> {
        let ids = self.resolve_nodes(selector)?;
        let has_counter = |id: &NodeId| self.progress(*id).iter().any(|progress| progress.stage == *name);
        Ok(if ids.iter().any(has_counter) { ids.into_iter().filter(has_counter).collect() } else { ids })
    }

    fn progress(&self, id: NodeId) -> Vec<describe::LogProgress> {
        P::node_view(&self.world, id).progress
    }
}
