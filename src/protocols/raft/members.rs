//! Who votes and who only follows, and how that changes: by one server, or by several through a joint configuration in which
//! a majority of the old voters and one of the new have to agree (`confchange`).

use std::fmt;

use sim::NodeId;
use text::{Inspect, Text, text};

/// Servers that a configuration has at most.
pub const MOST: usize = 16;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Members {
    pub voters: Vec<NodeId>,
    /// The voters of the configuration that is being left; empty unless two are joint.
    pub outgoing: Vec<NodeId>,
    /// They follow without a vote.
    pub learners: Vec<NodeId>,
    /// Outgoing voters that will be learners.
    demoted: Vec<NodeId>,
    /// Former members that have not been added again.
    pub removed: Vec<NodeId>,
    /// After an unsafe recovery: the changes from the old configuration that are not in the log yet.
    pub(crate) forced: Vec<Step>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Step {
    AddVoter(NodeId),
    AddLearner(NodeId),
    Remove(NodeId),
}

impl Step {
    pub fn who(self) -> NodeId {
        let (Step::AddVoter(id) | Step::AddLearner(id) | Step::Remove(id)) = self;
        id
    }
}

/// One step is a change at once; several make a joint configuration, and none leaves it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Change(pub Vec<Step>);

/// What a vote has come to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VoteResult {
    Won,
    Lost,
    Pending,
}

fn is_majority(ids: &[NodeId], has: &dyn Fn(NodeId) -> bool) -> bool {
    ids.is_empty() || 2 * ids.iter().filter(|id| has(**id)).count() > ids.len()
}

/// The highest position that a majority has reached.
fn reached(ids: &[NodeId], position: &dyn Fn(NodeId) -> u64) -> u64 {
    let mut positions = [0; MOST];
    let count = ids.len().min(MOST);
    if count == 0 {
        return u64::MAX;
    }
    for (place, id) in positions.iter_mut().zip(ids) {
        *place = position(*id);
    }
    let positions = &mut positions[..count];
    positions.sort_unstable();
    positions[(count - 1) / 2]
}

impl Members {
    pub fn of(voters: impl Iterator<Item = NodeId>) -> Members {
        Members { voters: voters.collect(), ..Members::default() }
    }

    pub fn has_quorum(&self, has: &dyn Fn(NodeId) -> bool) -> bool {
        is_majority(&self.voters, has) && is_majority(&self.outgoing, has)
    }

    pub fn reached(&self, position: &dyn Fn(NodeId) -> u64) -> u64 {
        reached(&self.voters, position).min(reached(&self.outgoing, position))
    }

    pub fn vote_result(&self, vote: &dyn Fn(NodeId) -> Option<bool>) -> VoteResult {
        if self.has_quorum(&|id| vote(id) == Some(true)) {
            VoteResult::Won
        } else if self.has_quorum(&|id| vote(id) != Some(false)) {
            VoteResult::Pending
        } else {
            VoteResult::Lost
        }
    }

    pub fn is_voter(&self, id: NodeId) -> bool {
        self.voters.contains(&id) || self.outgoing.contains(&id)
    }

    /// Whether this is the only one that decides anything.
    pub fn is_alone(&self, id: NodeId) -> bool {
        self.voters == [id] && self.outgoing.is_empty()
    }

    pub fn is_joint(&self) -> bool {
        !self.outgoing.is_empty()
    }

    /// Everyone with a vote, each once, in order.
    pub fn electorate(&self) -> Vec<NodeId> {
        united(&self.voters, &self.outgoing)
    }

    pub fn everyone(&self) -> Vec<NodeId> {
        united(&self.electorate(), &self.learners)
    }

    pub fn contains(&self, id: NodeId) -> bool {
        self.is_voter(id) || self.learners.contains(&id)
    }

    /// Whether this configuration comes from an unsafe recovery that no leader has replicated yet.
    pub fn is_forced(&self) -> bool {
        !self.forced.is_empty()
    }

    /// The configuration in which exactly `voters` are members, as set by an unsafe recovery.
    pub(crate) fn force(&self, voters: &[NodeId]) -> Members {
        let added = voters.iter().filter(|id| !self.voters.contains(id)).map(|id| Step::AddVoter(*id));
        let dropped = self.everyone().into_iter().filter(|id| !voters.contains(id)).map(Step::Remove);
        let mut forced: Vec<Step> = self.forced.iter().copied().chain(added).chain(dropped).collect();
        if forced.is_empty() {
            forced.extend(voters.first().copied().map(Step::AddVoter));
        }
        self.succeeded_by(Members { voters: voters.to_vec(), forced, ..Members::default() })
    }

    /// Records in `next` the members that it no longer has.
    fn succeeded_by(&self, mut next: Members) -> Members {
        next.removed = united(&self.removed, &self.everyone()).into_iter().filter(|id| !next.contains(*id)).collect();
        next
    }

    pub fn after(&self, Change(steps): &Change) -> Members {
        let mut next = self.clone();
        // A forced configuration already includes its own steps.
        if self.is_forced() && self.forced[..1] == **steps {
            next.forced.remove(0);
            return next;
        }
        if steps.is_empty() {
            next.outgoing.clear();
            next.learners.append(&mut next.demoted);
            next.learners.sort();
            return self.succeeded_by(next);
        }
        if steps.len() > 1 {
            next.outgoing.clone_from(&self.voters);
        }
        for step in steps {
            let id = step.who();
            for list in [&mut next.voters, &mut next.learners, &mut next.demoted] {
                list.retain(|other| *other != id);
            }
            match step {
                Step::AddVoter(_) => next.voters.push(id),
                Step::AddLearner(_) if next.outgoing.contains(&id) => next.demoted.push(id),
                Step::AddLearner(_) => next.learners.push(id),
                Step::Remove(_) => {}
            }
        }
        next.voters.sort();
        next.learners.sort();
        self.succeeded_by(next)
    }
}

fn united(one: &[NodeId], other: &[NodeId]) -> Vec<NodeId> {
    let mut all: Vec<NodeId> = one.iter().chain(other.iter().filter(|id| !one.contains(id))).copied().collect();
    all.sort();
    all
}

impl Change {
    /// Reads `add n4`, `learn n4` and `remove n2`, one after the other.
    ///
    /// # Errors
    /// A sentence that says what is understood.
    pub fn parse(text: &str) -> Result<Change, Text> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let step = |pair: &[&str]| {
            let id = server(pair.get(1).copied().unwrap_or_default())?;
            match pair[0] {
                "add" => Ok(Step::AddVoter(id)),
                "learn" => Ok(Step::AddLearner(id)),
                "remove" => Ok(Step::Remove(id)),
                other => {
                    Err(text!("unknown membership change `{other}`; expected `add n4`, `learn n4` or `remove n2`"))
                }
            }
        };
        let steps: Vec<Step> = words.chunks(2).map(step).collect::<Result<_, Text>>()?;
        if steps.is_empty() {
            return Err(text!(
                "missing membership change; expected `member add n4`, `member learn n4` or `member remove n2`"
            ));
        }
        Ok(Change(steps))
    }
}

/// Servers come first in the roster, so that a name tells the place.
///
/// # Errors
/// A sentence that says how servers are named.
pub fn server(name: &str) -> Result<NodeId, Text> {
    let number = name.strip_prefix('n').and_then(|number| number.parse::<u16>().ok());
    number
        .and_then(|number| number.checked_sub(1))
        .map(NodeId)
        .ok_or_else(|| text!("invalid server `{name}`; expected a name such as `n2`"))
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, step) in self.0.iter().enumerate() {
            let (word, id) = match step {
                Step::AddVoter(id) => ("add", id),
                Step::AddLearner(id) => ("learn", id),
                Step::Remove(id) => ("remove", id),
            };
            write!(f, "{}{word} n{}", if place == 0 { "" } else { " " }, id.0 + 1)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn members(voters: &[u16]) -> Members {
        Members::of(voters.iter().copied().map(NodeId))
    }

    #[test]
    fn a_majority_decides() {
        for (count, needed) in [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3)] {
            let all = members(&(0..count).collect::<Vec<u16>>());
            for granted in 0..=count {
                let outcome = all.vote_result(&|id| (id.0 < granted).then_some(true));
                assert_eq!(outcome == VoteResult::Won, granted >= needed, "{granted} of {count}");
            }
        }
        let four = members(&[0, 1, 2, 3]);
        assert_eq!(four.vote_result(&|id| Some(id.0 < 2)), VoteResult::Lost, "a tie is lost");
        assert_eq!(four.reached(&|id| u64::from(id.0) + 5), 6, "three of four are there");
    }

    #[test]
    fn two_joint_configurations_need_a_majority_of_each() {
        let change = Change::parse("add n4 remove n1 learn n2").expect("it is one");
        let joint = members(&[0, 1, 2]).after(&change);
        assert_eq!((joint.voters.len(), joint.outgoing.len(), joint.learners.len()), (2, 3, 0));
        assert!(!joint.has_quorum(&|id| id.0 <= 1), "that is the old majority alone");
        assert!(joint.has_quorum(&|id| id.0 >= 1));
        let left = joint.after(&Change::default());
        assert_eq!(left.voters, [NodeId(2), NodeId(3)]);
        assert_eq!(left.learners, [NodeId(1)]);
        assert!(!left.is_joint());
        assert_eq!(change.to_string(), "add n4 remove n1 learn n2");
        for wrong in ["", "add", "add c1", "grow n4"] {
            assert!(Change::parse(wrong).is_err(), "{wrong}");
        }
    }
}
