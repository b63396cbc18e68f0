//! Cluster configurations and membership changes (`confchange`): one server at a time (dissertation, §4.1), or several
//! through joint consensus, which needs a majority of both the old and the new voters (§6).

use std::fmt;

use sim::NodeId;
use text::{Inspect, Inspected, Text, text};

/// An upper bound on the voters of a configuration.
pub const MAX_VOTERS: usize = 16;

/// A configuration (`tracker.Config`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Members {
    pub voters: Vec<NodeId>,
    /// The old voters during joint consensus; otherwise empty.
    pub outgoing: Vec<NodeId>,
    /// Non-voting members.
    pub learners: Vec<NodeId>,
    /// Outgoing voters that become learners when the joint configuration ends (`LearnersNext`).
    demoted: Vec<NodeId>,
    /// Former members that have not been added again.
    pub removed: Vec<NodeId>,
    /// After an unsafe recovery: the changes from the old configuration that are not in the log yet.
    pub(crate) forced: Vec<ChangeStep>,
    /// Servers that were added again after a removal. In etcd they are new members, with new IDs.
    pub readded: Vec<NodeId>,
}

/// Leaves out `readded`, so that the trace hashes in shared links stay valid.
impl Inspect for Members {
    fn inspect(&self) -> Inspected {
        Inspected::record(
            "Members",
            &[
                ("voters", &self.voters),
                ("outgoing", &self.outgoing),
                ("learners", &self.learners),
                ("demoted", &self.demoted),
                ("removed", &self.removed),
                ("forced", &self.forced),
            ],
        )
    }
}

/// The change of one server (`ConfChangeSingle`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum ChangeStep {
    AddVoter(NodeId),
    AddLearner(NodeId),
    Remove(NodeId),
}

impl ChangeStep {
    pub fn server(self) -> NodeId {
        let (ChangeStep::AddVoter(id) | ChangeStep::AddLearner(id) | ChangeStep::Remove(id)) = self;
        id
    }
}

/// A membership change (`ConfChangeV2`). One step takes effect directly, several enter a joint configuration, and an
/// empty change leaves it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Change(pub Vec<ChangeStep>);

/// The outcome of an election so far (`quorum.VoteResult`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VoteResult {
    Won,
    Lost,
    Pending,
}

#[inline]
fn is_majority(ids: &[NodeId], is_included: &dyn Fn(NodeId) -> bool) -> bool {
    ids.is_empty() || 2 * ids.iter().filter(|id| is_included(**id)).count() > ids.len()
}

/// The highest value that a majority of `ids` has reached; `u64::MAX` for no ids (`MajorityConfig.CommittedIndex`).
fn quorum_value(ids: &[NodeId], value: &dyn Fn(NodeId) -> u64) -> u64 {
    let mut values = [0; MAX_VOTERS];
    let count = ids.len().min(MAX_VOTERS);
    if count == 0 {
        return u64::MAX;
    }
    for (slot, id) in values.iter_mut().zip(ids) {
        *slot = value(*id);
    }
    let values = &mut values[..count];
    values.sort_unstable();
    values[(count - 1) / 2]
}

impl Members {
    pub fn from_voters(voters: impl Iterator<Item = NodeId>) -> Members {
        Members { voters: voters.collect(), ..Members::default() }
    }

    /// Whether the selected servers are a majority of the voters and, during joint consensus, of the outgoing voters.
    #[inline]
    pub fn has_quorum(&self, is_included: &dyn Fn(NodeId) -> bool) -> bool {
        is_majority(&self.voters, is_included) && is_majority(&self.outgoing, is_included)
    }

    /// The highest value, such as a match index, that a quorum has reached (`JointConfig.CommittedIndex`).
    pub fn quorum_value(&self, value: &dyn Fn(NodeId) -> u64) -> u64 {
        quorum_value(&self.voters, value).min(quorum_value(&self.outgoing, value))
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

    pub fn is_only_voter(&self, id: NodeId) -> bool {
        self.voters == [id] && self.outgoing.is_empty()
    }

    #[inline]
    pub fn is_joint(&self) -> bool {
        !self.outgoing.is_empty()
    }

    /// The voters and the outgoing voters, sorted.
    pub fn all_voters(&self) -> Vec<NodeId> {
        sorted_union(&self.voters, &self.outgoing)
    }

    /// All voters and learners, sorted.
    pub fn all_members(&self) -> Vec<NodeId> {
        sorted_union(&self.all_voters(), &self.learners)
    }

    pub fn contains(&self, id: NodeId) -> bool {
        self.is_voter(id) || self.learners.contains(&id)
    }

    /// Whether this configuration comes from an unsafe recovery that no leader has replicated yet.
    #[inline]
    pub fn is_forced(&self) -> bool {
        !self.forced.is_empty()
    }

    /// The configuration in which exactly `voters` are members, as set by an unsafe recovery.
    pub(crate) fn force(&self, voters: &[NodeId]) -> Members {
        let added = voters.iter().filter(|id| !self.voters.contains(id)).map(|id| ChangeStep::AddVoter(*id));
        let dropped = self.all_members().into_iter().filter(|id| !voters.contains(id)).map(ChangeStep::Remove);
        let mut forced: Vec<ChangeStep> = self.forced.iter().copied().chain(added).chain(dropped).collect();
        if forced.is_empty() {
            forced.extend(voters.first().copied().map(ChangeStep::AddVoter));
        }
        self.record_removed(Members { voters: voters.to_vec(), forced, ..Members::default() })
    }

    /// Records in `next` the members that it no longer has, and the removed ones that it has again.
    fn record_removed(&self, mut next: Members) -> Members {
        let readded: Vec<NodeId> = self.removed.iter().copied().filter(|id| next.contains(*id)).collect();
        next.readded = sorted_union(&self.readded, &readded);
        next.removed =
            sorted_union(&self.removed, &self.all_members()).into_iter().filter(|id| !next.contains(*id)).collect();
        next
    }

    /// The configuration after a change.
    pub fn with_change(&self, Change(steps): &Change) -> Members {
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
            return self.record_removed(next);
        }
        if steps.len() > 1 {
            next.outgoing.clone_from(&self.voters);
        }
        for step in steps {
            let id = step.server();
            for list in [&mut next.voters, &mut next.learners, &mut next.demoted] {
                list.retain(|other| *other != id);
            }
            match step {
                ChangeStep::AddVoter(_) => next.voters.push(id),
                ChangeStep::AddLearner(_) if next.outgoing.contains(&id) => next.demoted.push(id),
                ChangeStep::AddLearner(_) => next.learners.push(id),
                ChangeStep::Remove(_) => {}
            }
        }
        next.voters.sort();
        next.learners.sort();
        self.record_removed(next)
    }
}

fn sorted_union(one: &[NodeId], other: &[NodeId]) -> Vec<NodeId> {
    let mut all: Vec<NodeId> = one.iter().chain(other.iter().filter(|id| !one.contains(id))).copied().collect();
    all.sort();
    all
}

impl Change {
    /// Parses a sequence of `add n4`, `learn n4` and `remove n2`.
    ///
    /// # Errors
    /// The sequence is empty, or has an unknown word or an invalid server name.
    pub fn parse(text: &str) -> Result<Change, Text> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let step = |pair: &[&str]| {
            let id = parse_server(pair.get(1).copied().unwrap_or_default())?;
            match pair[0] {
                "add" => Ok(ChangeStep::AddVoter(id)),
                "learn" => Ok(ChangeStep::AddLearner(id)),
                "remove" => Ok(ChangeStep::Remove(id)),
                other => {
                    Err(text!("unknown membership change `{other}`; expected `add n4`, `learn n4` or `remove n2`"))
                }
            }
        };
        let steps: Vec<ChangeStep> = words.chunks(2).map(step).collect::<Result<_, Text>>()?;
        if steps.is_empty() {
            return Err(text!(
                "missing membership change; expected `member add n4`, `member learn n4` or `member remove n2`"
            ));
        }
        Ok(Change(steps))
    }
}

/// Parses a server's name. Servers come first in the roster, so the name determines the id.
///
/// # Errors
/// The name does not have the form `n2`.
pub fn parse_server(name: &str) -> Result<NodeId, Text> {
    let number = name.strip_prefix('n').and_then(|number| number.parse::<u16>().ok());
    number
        .and_then(|number| number.checked_sub(1))
        .map(NodeId)
        .ok_or_else(|| text!("invalid server `{name}`; expected a name such as `n2`"))
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, step) in self.0.iter().enumerate() {
            let (word, id) = match step {
                ChangeStep::AddVoter(id) => ("add", id),
                ChangeStep::AddLearner(id) => ("learn", id),
                ChangeStep::Remove(id) => ("remove", id),
            };
            write!(f, "{}{word} n{}", if position == 0 { "" } else { " " }, id.0 + 1)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn members(voters: &[u16]) -> Members {
        Members::from_voters(voters.iter().copied().map(NodeId))
    }

    #[test]
    fn a_vote_is_won_by_a_majority() {
        for (count, needed) in [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3)] {
            let all = members(&(0..count).collect::<Vec<u16>>());
            for granted in 0..=count {
                let outcome = all.vote_result(&|id| (id.0 < granted).then_some(true));
                assert_eq!(outcome == VoteResult::Won, granted >= needed, "{granted} of {count}");
            }
        }
        let four = members(&[0, 1, 2, 3]);
        assert_eq!(four.vote_result(&|id| Some(id.0 < 2)), VoteResult::Lost, "a tie is lost");
        assert_eq!(four.quorum_value(&|id| u64::from(id.0) + 5), 6, "three of four have reached 6");
    }

    #[test]
    fn joint_consensus_needs_a_majority_of_both_configurations() {
        let change = Change::parse("add n4 remove n1 learn n2").expect("a valid change");
        let joint = members(&[0, 1, 2]).with_change(&change);
        assert_eq!((joint.voters.len(), joint.outgoing.len(), joint.learners.len()), (2, 3, 0));
        assert!(!joint.has_quorum(&|id| id.0 <= 1), "a majority of the old voters only");
        assert!(joint.has_quorum(&|id| id.0 >= 1));
        let left = joint.with_change(&Change::default());
        assert_eq!(left.voters, [NodeId(2), NodeId(3)]);
        assert_eq!(left.learners, [NodeId(1)]);
        assert!(!left.is_joint());
        assert_eq!(change.to_string(), "add n4 remove n1 learn n2");
        for invalid in ["", "add", "add c1", "grow n4"] {
            assert!(Change::parse(invalid).is_err(), "{invalid}");
        }
    }
}
