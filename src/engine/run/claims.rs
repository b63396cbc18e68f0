//! What is so of this run: its claims, the guarantee to its clients, and the conditions of scripts.

use describe::{Describe, Guarantee, Property};
use sim::{Expectation, Health, Kind, NodeId, Time, Verdict};
use worker_api::MarkKind;
use worker_api::frame::{Outcome, Violation};

use super::Run;
use super::orders::known;
use crate::chronicle::{OWN_CODE, Over};
use crate::script::{Condition, LastOutcome};
use crate::telling::operation_line;
use crate::testimony::{Contradiction, row_name};
use crate::{Claim, Engine, Promise, Reached};

/// A property as a claim: its name, and what it says.
pub fn claim_of(property: Property) -> (&'static str, &'static str) {
    match property {
        Property::Linearizable => (
            "linearizable",
            "One order explains all that clients saw, and each operation stands in it between call and answer",
        ),
        Property::SequentiallyConsistent => (
            "sequentially_consistent",
            "One order explains all that clients saw, and has each client's operations in its own order",
        ),
    }
}

impl<P: Describe> Run<P> {
    pub(super) fn judge_claims(&mut self, now: Time) {
        if self.chronicle.unpromised.is_none()
            && let Some(why) = P::over(&self.world)
        {
            self.chronicle.unpromised = Some(self.over(now, why));
        }
        if self.chronicle.disk_lost.is_some() {
            return;
        }
        for (index, claim) in P::claims().iter().enumerate() {
            if claim.expectation == Expectation::Eventually || self.chronicle.verdicts[index].violation.is_some() {
                continue;
            }
            match (claim.check)(&self.world) {
                Verdict::Vacuous => {}
                Verdict::Holds => self.chronicle.verdicts[index].premises += 1,
                Verdict::Violated { says, nodes } => {
                    if claim.expectation == Expectation::Always {
                        let at = self.position();
                        self.chronicle.verdicts[index].premises += 1;
                        self.chronicle.verdicts[index].violation = Some(Violation { at, says: says.clone(), nodes });
                        self.chronicle.violated.get_or_insert(claim.name);
                        self.chronicle.mark(now, says, MarkKind::Violation);
                    }
                }
            }
        }
    }

    /// From now on nothing is promised.
    pub(super) fn over(&self, now: Time, why: &str) -> Over {
        // Whoever does not look at the run does not ask, and judging takes its time.
        let promised = self.chronicle.promised.as_ref().filter(|_| self.chronicle.is_shown);
        let contradiction = promised.and_then(|promised| self.contradiction_of(promised));
        Over { says: format!("it promises nothing since {now} s: {why}"), contradiction }
    }

    /// The guarantee that clients have, or had until it was over.
    fn promised(&self) -> Option<(&'static str, &'static str)> {
        let now = P::guarantee(&self.world);
        now.as_ref().or(self.chronicle.promised.as_ref()).map(|guarantee| claim_of(guarantee.property))
    }

    fn clients_over(&self) -> Option<&Over> {
        self.chronicle.unpromised.as_ref().or(self.chronicle.disk_lost.as_ref())
    }

    /// The claims of the protocol, the guarantee to its clients, and what its code expects of itself once that was not so.
    pub(super) fn all_claims(&self) -> Vec<Claim> {
        let own = P::claims().iter().zip(&self.chronicle.verdicts).map(|(claim, verdict)| Claim {
            name: claim.name,
            says: claim.says,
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
            says: "What the protocol's code expects of itself is so",
            expectation: Expectation::Always,
            premises: 1,
            violation: Some(violation.clone()),
            over: None,
        });
        own.chain(guarantee).chain(broken).collect()
    }

    /// What a protocol promises of every state, it promises on disks that keep what they have.
    fn own_over(&self, expectation: Expectation) -> Option<String> {
        let lost = self.chronicle.disk_lost.as_ref().filter(|_| expectation == Expectation::Always);
        lost.map(|over| over.says.clone())
    }

    /// A claim by its name, as it is in this very state.
    pub(super) fn judge_now(&self, name: &str) -> Option<Promise> {
        let unless =
            |broken: Option<Violation>| broken.map_or(Promise::Kept, |violation| Promise::Broken(violation.says));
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
        let index = P::claims().iter().position(|claim| claim.name == name)?;
        let claim = &P::claims()[index];
        if let Some(violation) = &self.chronicle.verdicts[index].violation {
            return Some(Promise::Broken(violation.says.clone()));
        }
        if let Some(says) = self.own_over(claim.expectation) {
            return Some(Promise::Over(says));
        }
        Some(match claim.expectation {
            Expectation::Sometimes if self.chronicle.verdicts[index].premises == 0 => {
                Promise::Broken("it never was so".to_owned())
            }
            Expectation::Sometimes | Expectation::Always => Promise::Kept,
            Expectation::Eventually => match (claim.check)(&self.world) {
                Verdict::Violated { says, .. } => Promise::Broken(says),
                Verdict::Holds | Verdict::Vacuous => Promise::Kept,
            },
        })
    }

    /// Where the clients' history breaks that guarantee.
    pub(super) fn contradiction(&self) -> Option<Violation> {
        self.contradiction_of(&P::guarantee(&self.world)?)
    }

    fn contradiction_of(&self, guarantee: &Guarantee) -> Option<Violation> {
        let found = self.watch.borrow_mut().contradiction(&self.chronicle.testimony, guarantee);
        let Contradiction { at, says, client, process } = found?;
        let says = format!("{}: {says}", row_name(self.world.roster().name(client), process.as_deref()));
        Some(Violation { at, says, nodes: vec![client] })
    }

    /// Whether a condition names what exists here.
    pub(super) fn check_names(&self, condition: &Condition) -> Result<(), (String, String)> {
        match condition {
            Condition::Has { node, word, .. } => {
                self.check_pick(node)?;
                let all: Vec<_> = self.world.roster().ids().flat_map(|id| self.progress(id)).collect();
                known("nothing that a node has is called", word, all.iter().map(|progress| progress.word.as_str()))
            }
            Condition::Milestone { name, .. } => known(
                "no milestone or condition is called",
                name,
                P::milestones().iter().map(|milestone| milestone.name),
            ),
            Condition::Claim { name, .. } | Condition::Over { name } => {
                let claims = P::claims().iter().map(|claim| claim.name);
                known(
                    "no promise is called",
                    name,
                    claims.chain([OWN_CODE]).chain(self.promised().map(|(name, _)| name)),
                )
            }
            Condition::Leader { node } => self.check_pick(node).map_err(|(message, hint)| {
                // `until leader elected` means what is reached then.
                let meant = P::milestones().iter().find(|milestone| milestone.name == node.0);
                (message, meant.map_or(hint, |milestone| format!("write until {}", milestone.name)))
            }),
            Condition::Is { node, .. } | Condition::Last { client: node, .. } => self.check_pick(node),
            Condition::NoLeader | Condition::Kept(_) | Condition::Lost(_) => Ok(()),
        }
    }

    pub(super) fn is_so(&self, condition: &Condition, since: &Reached) -> bool {
        match condition {
            Condition::Milestone { name, times } => {
                let reached = self.chronicle.reached.iter().find(|(known, _)| *known == name).map_or(0, |(_, n)| *n);
                reached >= since.count(name) + times
            }
            Condition::Claim { name, holds: true } => self.judge_now(name) == Some(Promise::Kept),
            Condition::Claim { name, holds: false } => matches!(self.judge_now(name), Some(Promise::Broken(_))),
            Condition::Over { name } => matches!(self.judge_now(name), Some(Promise::Over(_))),
            Condition::Is { node, words, so } => {
                let words = P::in_todays_words(words);
                self.find(node).is_ok_and(|id| self.label(id).contains(&words) == *so)
            }
            Condition::Has { node, word, upto, so } => {
                let has =
                    |id| self.progress(id).iter().any(|progress| progress.word == *word && progress.upto >= *upto);
                self.find(node).is_ok_and(|id| has(id) == *so)
            }
            Condition::Last { client, outcome, answer } => {
                let Ok(id) = self.find(client) else { return false };
                let Some(last) = self.chronicle.operations.last(id) else { return *outcome == LastOutcome::Idle };
                let fits = match outcome {
                    LastOutcome::Done => last.outcome == Outcome::Done,
                    LastOutcome::Refused => last.outcome == Outcome::Refused,
                    LastOutcome::Unknown => last.outcome == Outcome::Unknown,
                    LastOutcome::Pending => last.outcome == Outcome::Pending,
                    LastOutcome::Idle => last.outcome != Outcome::Pending,
                };
                fits && answer.as_ref().is_none_or(|answer| last.answer.as_ref() == Some(answer))
            }
            Condition::Leader { node } => {
                self.find(node).is_ok_and(|id| P::leader(&self.world).is_some_and(|(leader, _)| leader == id))
            }
            Condition::NoLeader => P::leader(&self.world).is_none(),
            Condition::Kept(n) => P::ledger(&self.world).kept == *n,
            Condition::Lost(n) => P::ledger(&self.world).lost == *n,
        }
    }

    /// Why a condition will never be so, where that is certain: whoever would have to ask has nothing to ask any more.
    pub(super) fn is_hopeless(&self, condition: &Condition) -> Option<String> {
        let Condition::Last { client, outcome, .. } = condition else { return None };
        // Others than clients may ask of their own accord.
        let id = self.find(client).ok().filter(|id| self.world.roster().get(*id).kind == Kind::Client)?;
        let last = self.chronicle.operations.last(id);
        let waits = last.is_some_and(|last| last.outcome == Outcome::Pending);
        let asks = self.workloads.iter().any(|workload| workload.node == id);
        let is_busy = waits || asks || last.is_some() && !self.is_calm() || *outcome == LastOutcome::Idle;
        (!is_busy).then(|| format!("{client} has nothing under way, and nobody asks it for anything"))
    }

    /// What is so where a condition is not.
    pub(super) fn state_of(&self, condition: &Condition) -> String {
        match condition {
            Condition::Milestone { name, .. } => format!("`{name}` was not reached"),
            Condition::Claim { name, .. } | Condition::Over { name } => match self.judge_now(name) {
                Some(Promise::Broken(says)) => format!("violated: {says}"),
                Some(Promise::Over(says)) => says,
                _ => "it holds".to_owned(),
            },
            Condition::Is { node, .. } => {
                self.find(node).map_or_else(|none| none.0, |id| format!("{node} is {}", self.label(id)))
            }
            Condition::Has { node, .. } => self.find(node).map_or_else(
                |none| none.0,
                |id| {
                    let has = self.progress(id).iter().map(|it| format!("{} {}", it.word, it.upto)).collect::<Vec<_>>();
                    format!("{node} has {}", if has.is_empty() { "nothing".to_owned() } else { has.join(", ") })
                },
            ),
            Condition::Last { client, .. } => {
                let last = self.find(client).ok().and_then(|id| self.chronicle.operations.last(id));
                last.map_or_else(|| format!("{client} has asked nothing yet"), |frame| operation_line(&client.0, frame))
            }
            Condition::Leader { .. } | Condition::NoLeader => match P::leader(&self.world) {
                Some((id, _)) => format!("the leader is {}", self.world.roster().name(id)),
                None => "nobody leads".to_owned(),
            },
            Condition::Kept(_) | Condition::Lost(_) => {
                let ledger = P::ledger(&self.world);
                format!("{} kept, {} lost", ledger.kept, ledger.lost)
            }
        }
    }

    fn progress(&self, id: NodeId) -> Vec<describe::Progress> {
        P::node(&self.world, id).progress
    }

    /// A node's label as conditions see it: its health where it is not well.
    fn label(&self, id: NodeId) -> String {
        let word = match self.world.slot(id).health {
            Health::Up => "",
            Health::Paused => "paused ",
            Health::Crashed | Health::PowerLost => "down ",
        };
        let view = P::node(&self.world, id);
        let detail = if view.detail.is_empty() { String::new() } else { format!(", {}", view.detail) };
        format!("{word}{}{detail}", view.label)
    }
}
