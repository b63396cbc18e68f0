//! What is so of this run: its claims, the guarantee to its clients, and the conditions of scripts.

use describe::{ConsistencyModel, Describe, Guarantee};
use sim::{Expectation, Health, NodeId, NodeKind, PropertyResult, Time};
use text::{Text, text};
use worker_api::MarkKind;
use worker_api::frame::{Outcome, Violation};

use super::Run;
use super::orders::known;
use crate::chronicle::{OWN_CODE, Over};
use crate::command::Pick;
use crate::quoting::is_same_answer;
use crate::script::{Condition, LastOutcome};
use crate::telling::{labelled, operation_line};
use crate::testimony::{Contradiction, row_name};
use crate::words::{example, unknown};
use crate::{Claim, Engine, Promise, Reached};

/// A property as a claim: its name, and what it says.
pub fn claim_of(property: ConsistencyModel) -> (&'static str, &'static str) {
    match property {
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
    pub(super) fn judge_claims(&mut self, now: Time) {
        if self.chronicle.unpromised.is_none()
            && let Some(why) = P::guarantee_voided(&self.world)
        {
            self.chronicle.unpromised = Some(self.over(now, why.into()));
        }
        if self.chronicle.disk_lost.is_some() {
            return;
        }
        for (index, claim) in P::properties().iter().enumerate() {
            if claim.expectation == Expectation::Eventually || self.chronicle.verdicts[index].violation.is_some() {
                continue;
            }
            match (claim.check)(&self.world) {
                PropertyResult::Vacuous => {}
                PropertyResult::Holds => self.chronicle.verdicts[index].premises += 1,
                PropertyResult::Violated { message: says, nodes } => {
                    if claim.expectation == Expectation::Always {
                        let at = self.position();
                        self.chronicle.verdicts[index].premises += 1;
                        self.chronicle.verdicts[index].violation = Some(Violation { at, message: says.clone(), nodes });
                        self.chronicle.violated.get_or_insert(claim.name);
                        self.chronicle.mark(now, says, MarkKind::Violation);
                    }
                }
            }
        }
    }

    /// From now on nothing is promised.
    pub(super) fn over(&self, now: Time, why: Text) -> Over {
        // Whoever does not look at the run does not ask, and judging takes its time.
        let promised = self.chronicle.promised.as_ref().filter(|_| self.chronicle.is_shown);
        let contradiction = promised.and_then(|promised| self.contradiction_of(promised));
        Over { says: text!("not checked after {now} s: {why}"), contradiction }
    }

    /// The guarantee that clients have, or had until it was over.
    fn promised(&self) -> Option<(&'static str, &'static str)> {
        let now = P::guarantee(&self.world);
        now.as_ref().or(self.chronicle.promised.as_ref()).map(|guarantee| claim_of(guarantee.consistency))
    }

    fn clients_over(&self) -> Option<&Over> {
        self.chronicle.unpromised.as_ref().or(self.chronicle.disk_lost.as_ref())
    }

    /// The claims of the protocol, the guarantee to its clients, and what its code expects of itself once that was not so.
    pub(super) fn all_claims(&self) -> Vec<Claim> {
        let own = P::properties().iter().zip(&self.chronicle.verdicts).map(|(claim, verdict)| Claim {
            name: claim.name,
            says: claim.description,
            expectation: claim.expectation,
            premises: verdict.premises,
            violation: verdict.violation.clone(),
            over: self.own_over(claim.expectation).filter(|_| verdict.violation.is_none()),
        });
        let guarantee = self.promised().map(|(name, says)| Claim {
            name,
            says,
            expectation: Expectation::Always,
            premises: self.chronicle.testimony.answers(),
            violation: match self.clients_over() {
                Some(over) => over.contradiction.clone(),
                None => self.contradiction(),
            },
            over: self.clients_over().filter(|over| over.contradiction.is_none()).map(|over| over.says.clone()),
        });
        let broken = self.chronicle.broken.iter().map(|violation| Claim {
            name: OWN_CODE,
            says: "The assertions in the protocol's code hold",
            expectation: Expectation::Always,
            premises: 1,
            violation: Some(violation.clone()),
            over: None,
        });
        own.chain(guarantee).chain(broken).collect()
    }

    /// What a protocol promises of every state, it promises on disks that keep what they have.
    fn own_over(&self, expectation: Expectation) -> Option<Text> {
        let lost = self.chronicle.disk_lost.as_ref().filter(|_| expectation == Expectation::Always);
        lost.map(|over| over.says.clone())
    }

    /// A claim by its name, as it is in this very state.
    pub(super) fn judge_now(&self, name: &str) -> Option<Promise> {
        let unless =
            |broken: Option<Violation>| broken.map_or(Promise::Kept, |violation| Promise::Broken(violation.message));
        if name == OWN_CODE {
            return Some(unless(self.chronicle.broken.clone()));
        }
        if self.promised().is_some_and(|(promised, _)| promised == name) {
            return Some(match self.clients_over() {
                Some(Over { contradiction: None, says }) => Promise::Over(says.clone()),
                Some(over) => unless(over.contradiction.clone()),
                None => unless(self.contradiction()),
            });
        }
        let index = P::properties().iter().position(|claim| claim.name == name)?;
        let claim = &P::properties()[index];
        if let Some(violation) = &self.chronicle.verdicts[index].violation {
            return Some(Promise::Broken(violation.message.clone()));
        }
        if let Some(says) = self.own_over(claim.expectation) {
            return Some(Promise::Over(says));
        }
        Some(match claim.expectation {
            Expectation::Sometimes if self.chronicle.verdicts[index].premises == 0 => {
                Promise::Broken(text!("it never happened in this run"))
            }
            Expectation::Sometimes | Expectation::Always => Promise::Kept,
            Expectation::Eventually => match (claim.check)(&self.world) {
                PropertyResult::Violated { message: says, .. } => Promise::Broken(says),
                PropertyResult::Holds | PropertyResult::Vacuous => Promise::Kept,
            },
        })
    }

    /// Where the clients' history breaks that guarantee.
    pub(super) fn contradiction(&self) -> Option<Violation> {
        self.contradiction_of(&P::guarantee(&self.world)?)
    }

    fn contradiction_of(&self, guarantee: &Guarantee) -> Option<Violation> {
        let checker = (self.checkers)(guarantee.model)?;
        let found = self.watch.borrow_mut().contradiction(&self.chronicle.testimony, guarantee, checker);
        let Contradiction { at, says, client, process } = found?;
        let says = labelled(row_name(self.world.roster().name(client), process.as_deref()).into(), says);
        Some(Violation { at, message: says, nodes: vec![client] })
    }

    /// The milestone that a condition names, and how often it must be reached. `leader elected` parses like `leader n1`.
    fn milestone(&self, condition: &Condition) -> Option<(&'static str, u32)> {
        let find = |name: &str| self.released.milestone(P::milestones(), name);
        match condition {
            Condition::Milestone { name, times } => Some((find(name)?, *times)),
            Condition::Leader { node } if !Pick::looks_like_node(&node.0) => {
                Some((find(&format!("leader {node}"))?, 1))
            }
            _ => None,
        }
    }

    /// Whether a condition names what exists here.
    pub(super) fn check_names(&self, condition: &Condition) -> Result<(), (Text, Text)> {
        if self.milestone(condition).is_some() {
            return Ok(());
        }
        match condition {
            Condition::Has { node, word, .. } => {
                self.check_pick(node)?;
                let all: Vec<_> = self.world.roster().ids().flat_map(|id| self.progress(id)).collect();
                known("counter", word, all.iter().map(|progress| progress.stage.as_str()))
            }
            Condition::Milestone { name, .. } => {
                known("milestone or condition", name, P::milestones().iter().map(|milestone| milestone.name))
            }
            Condition::Claim { name, .. } | Condition::Over { name } => {
                let claims = P::properties().iter().map(|claim| claim.name);
                known("property", name, claims.chain([OWN_CODE]).chain(self.promised().map(|(name, _)| name)))
            }
            Condition::Leader { node } => self.check_pick(node).map_err(|(message, hint)| {
                // `until leader elected` means what is reached then.
                let meant = self.released.milestone(P::milestones(), &node.0);
                (message, meant.map_or(hint, |name| example(&format!("until {name}"))))
            }),
            Condition::Is { node, .. } | Condition::Last { client: node, .. } => self.check_pick(node),
            Condition::NoLeader | Condition::Kept(_) | Condition::Lost(_) => Ok(()),
        }
    }

    pub(super) fn is_so(&self, condition: &Condition, since: &Reached) -> bool {
        if let Some((name, times)) = self.milestone(condition) {
            let reached = self.chronicle.reached.get(name).copied().unwrap_or_default();
            return reached >= since.count(name).saturating_add(times);
        }
        match condition {
            Condition::Milestone { .. } => false,
            Condition::Claim { name, holds: true } => self.judge_now(name) == Some(Promise::Kept),
            Condition::Claim { name, holds: false } => matches!(self.judge_now(name), Some(Promise::Broken(_))),
            Condition::Over { name } => matches!(self.judge_now(name), Some(Promise::Over(_))),
            Condition::Is { node, words, so } => {
                let words = P::migrate_label(words);
                self.find(node)
                    .is_ok_and(|id| self.released.matches(&self.label(id), |label| affirms(label, &words)) == *so)
            }
            Condition::Has { node, word, upto, so } => {
                let has =
                    |id| self.progress(id).iter().any(|progress| progress.stage == *word && progress.upto >= *upto);
                self.find(node).is_ok_and(|id| has(id) == *so)
            }
            Condition::Last { client, outcome, answer } => {
                let Ok(id) = self.find(client) else { return false };
                let Some(last) = self.chronicle.operations.last(id) else { return *outcome == LastOutcome::Idle };
                let fits = match outcome {
                    LastOutcome::Done => last.outcome == Outcome::Ok,
                    LastOutcome::Refused => last.outcome == Outcome::Failed,
                    LastOutcome::Unknown => last.outcome == Outcome::Indeterminate,
                    LastOutcome::Pending => last.outcome == Outcome::Pending,
                    LastOutcome::Idle => last.outcome != Outcome::Pending,
                };
                let has_answer = |expected: &String| {
                    let is_expected = |answer: &str| is_same_answer(answer, expected);
                    last.result.as_ref().is_some_and(|answer| self.released.matches(answer, is_expected))
                };
                fits && answer.as_ref().is_none_or(has_answer)
            }
            Condition::Leader { node } => {
                self.find(node).is_ok_and(|id| P::leader(&self.world).is_some_and(|(leader, _)| leader == id))
            }
            Condition::NoLeader => P::leader(&self.world).is_none(),
            Condition::Kept(n) => P::acked_writes(&self.world).kept == *n,
            Condition::Lost(n) => P::acked_writes(&self.world).lost == *n,
        }
    }

    /// Why a condition will never be so, where that is certain: whoever would have to ask has nothing to ask any more.
    pub(super) fn is_hopeless(&self, condition: &Condition) -> Option<Text> {
        let Condition::Last { client, outcome, .. } = condition else { return None };
        // Others than clients may ask of their own accord.
        let id = self.find(client).ok().filter(|id| self.world.roster().get(*id).kind == NodeKind::Client)?;
        let last = self.chronicle.operations.last(id);
        let waits = last.is_some_and(|last| last.outcome == Outcome::Pending);
        let asks = self.workloads.iter().any(|workload| workload.node == id);
        let is_busy = waits || asks || last.is_some() && !self.is_calm() || *outcome == LastOutcome::Idle;
        (!is_busy).then(|| text!("{client} has no pending operation and no workload"))
    }

    /// What is so where a condition is not.
    pub(super) fn state_of(&self, condition: &Condition) -> Text {
        if let Some((name, _)) = self.milestone(condition) {
            return text!("`{name}` was not reached", name = Text::verbatim(name));
        }
        match condition {
            Condition::Milestone { name, .. } => unknown("milestone or condition", name),
            Condition::Claim { name, .. } | Condition::Over { name } => match self.judge_now(name) {
                Some(Promise::Broken(says)) => text!("violated: {says}"),
                Some(Promise::Over(says)) => says,
                _ => text!("it holds"),
            },
            Condition::Is { node, .. } => {
                self.find(node).map_or_else(|none| none.0, |id| text!("{node} is {label}", label = self.label(id)))
            }
            Condition::Has { node, .. } => self.find(node).map_or_else(
                |none| none.0,
                |id| {
                    let has =
                        self.progress(id).iter().map(|it| format!("{} {}", it.stage, it.upto)).collect::<Vec<_>>();
                    if has.is_empty() {
                        text!("{node} has no counters")
                    } else {
                        text!("{node} has {counters}", counters = Text::verbatim(has.join(", ")))
                    }
                },
            ),
            Condition::Last { client, .. } => {
                let last = self.find(client).ok().and_then(|id| self.chronicle.operations.last(id));
                last.map_or_else(
                    || text!("{client} has not sent a request yet"),
                    |frame| operation_line(&client.0, frame),
                )
            }
            Condition::Leader { .. } | Condition::NoLeader => match P::leader(&self.world) {
                Some((id, _)) => text!("the leader is {node}", node = self.world.roster().name(id)),
                None => text!("there is no leader"),
            },
            Condition::Kept(_) | Condition::Lost(_) => {
                let ledger = P::acked_writes(&self.world);
                text!("acknowledged writes: {kept} kept, {lost} lost", kept = ledger.kept, lost = ledger.lost)
            }
        }
    }

    fn progress(&self, id: NodeId) -> Vec<describe::LogProgress> {
        P::node_view(&self.world, id).progress
    }

    /// A node's label as conditions see it: its health where it is not well.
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
