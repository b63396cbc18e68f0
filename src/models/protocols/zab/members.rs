//! Configurations: voters, their weights, and observers. Two configurations apply during a reconfig.

use std::fmt;
use std::sync::Arc;

use litemap::LiteMap;
use sim::NodeId;

use super::change::{Change, ChangeStep};
use super::config::Config;
use super::zxid::Zxid;

/// A configuration (`QuorumMaj`, `QuorumHierarchical`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub struct Members {
    /// The zxid of the reconfig that created it; zero for the initial configuration.
    pub version: Zxid,
    pub voters: LiteMap<NodeId, VoterWeight>,
    pub observers: Vec<NodeId>,
}

/// A voter's weight and group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
#[inspect(name = "Share")]
pub struct VoterWeight {
    pub weight: u8,
    pub group: u8,
}

const DEFAULT_WEIGHT: VoterWeight = VoterWeight { weight: 1, group: 0 };
const HEAVY_WEIGHT: u8 = 2;

impl Members {
    /// The initial configuration.
    pub fn initial(config: &Config) -> Members {
        let Config { first_server, voters, heavy_voters, weightless_voters, groups, .. } = *config;
        // At least one voter keeps its weight.
        let weighted_voters = voters - weightless_voters.min(voters - 1);
        let weight_at = |position: u16| VoterWeight {
            weight: match position {
                _ if position >= weighted_voters => 0,
                _ if position < heavy_voters => HEAVY_WEIGHT,
                _ => DEFAULT_WEIGHT.weight,
            },
            group: (position * groups / voters) as u8,
        };
        Members {
            version: Zxid::ZERO,
            voters: (0..voters).map(|position| (NodeId(first_server + position), weight_at(position))).collect(),
            observers: (first_server + voters..first_server + voters + config.observers).map(NodeId).collect(),
        }
    }

    pub fn is_voter(&self, id: NodeId) -> bool {
        self.voters.contains_key(&id)
    }

    pub fn is_observer(&self, id: NodeId) -> bool {
        self.observers.contains(&id)
    }

    /// A server outside the configuration has weight 1 (`QuorumMaj.getWeight`).
    pub fn weight(&self, id: NodeId) -> u8 {
        self.voters.get(&id).map_or(DEFAULT_WEIGHT.weight, |voter| voter.weight)
    }

    /// Whether this is a plain majority quorum, without weights or groups.
    pub fn is_majority(&self) -> bool {
        self.voters.values().all(|voter| *voter == DEFAULT_WEIGHT)
    }

    /// More than half of the weight, in more than half of the groups. Groups without any weight do not count.
    pub fn has_quorum(&self, is_included: &dyn Fn(NodeId) -> bool) -> bool {
        let last = self.voters.values().map(|voter| voter.group).max().unwrap_or_default();
        let (mut groups, mut won) = (0, 0);
        for group in 0..=last {
            let (mut total_weight, mut included_weight) = (0, 0);
            for (id, voter) in self.voters.iter().filter(|(_, voter)| voter.group == group) {
                total_weight += u32::from(voter.weight);
                included_weight += if is_included(*id) { u32::from(voter.weight) } else { 0 };
            }
            groups += u32::from(total_weight > 0);
            won += u32::from(2 * included_weight > total_weight);
        }
        2 * won > groups
    }

    /// The minimum number of additional voters needed for a quorum.
    pub fn votes_needed(&self, is_included: &dyn Fn(NodeId) -> bool) -> u32 {
        let missing: Vec<NodeId> = self.voters.keys().filter(|id| !is_included(**id)).copied().collect();
        if self.is_majority() {
            let have = self.voters.len() - missing.len();
            return (self.voters.len() / 2 + 1).saturating_sub(have) as u32;
        }
        let sets = 0..1_u32 << missing.len();
        let joins = |set: u32, id| missing.iter().position(|other| *other == id).is_some_and(|at| set >> at & 1 == 1);
        let enough = sets.filter(|set| self.has_quorum(&|id| is_included(id) || joins(*set, id)));
        enough.map(u32::count_ones).min().unwrap_or_default()
    }

    /// The configuration after `change`.
    #[must_use]
    pub fn with_change(&self, change: &Change, version: Zxid) -> Members {
        let mut next = Members { version, ..self.clone() };
        for step in &change.steps {
            let (ChangeStep::Add(id) | ChangeStep::Observe(id) | ChangeStep::Remove(id)) = *step;
            next.voters.remove(&id);
            next.observers.retain(|other| *other != id);
            match step {
                ChangeStep::Add(_) => {
                    next.voters.insert(id, DEFAULT_WEIGHT);
                }
                ChangeStep::Observe(_) => next.observers.push(id),
                ChangeStep::Remove(_) => {}
            }
        }
        next
    }
}

impl fmt::Display for Members {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, (id, voter)) in self.voters.iter().enumerate() {
            write!(f, "{}n{}", if position == 0 { "" } else { ", " }, id.0 + 1)?;
            if voter.weight != DEFAULT_WEIGHT.weight {
                write!(f, " ×{}", voter.weight)?;
            }
        }
        Ok(())
    }
}

/// The active configuration and the latest proposed one (`QuorumPeer.quorumVerifier`, `lastSeenQuorumVerifier`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
#[inspect(name = "Electorate")]
pub struct QuorumConfigs {
    pub current: Arc<Members>,
    pub last_seen: Arc<Members>,
}

impl QuorumConfigs {
    pub fn initial(config: &Config) -> QuorumConfigs {
        let members = Arc::new(Members::initial(config));
        QuorumConfigs { current: Arc::clone(&members), last_seen: members }
    }

    /// The configuration that is proposed and not known to be committed.
    pub fn pending(&self) -> Option<&Arc<Members>> {
        Some(&self.last_seen).filter(|members| members.version > self.current.version)
    }

    pub fn configurations(&self) -> impl Iterator<Item = &Members> {
        [Some(&self.current), self.pending()].into_iter().flatten().map(|members| &**members)
    }

    /// A quorum of each (`SyncedLearnerTracker.hasAllQuorums`).
    pub fn has_quorum(&self, is_included: &dyn Fn(NodeId) -> bool) -> bool {
        self.configurations().all(|members| members.has_quorum(is_included))
    }

    pub fn votes_needed(&self, is_included: &dyn Fn(NodeId) -> bool) -> u32 {
        self.configurations().map(|members| members.votes_needed(is_included)).max().unwrap_or_default()
    }

    pub fn is_voter(&self, id: NodeId) -> bool {
        self.configurations().any(|members| members.is_voter(id))
    }

    /// The voters of both configurations, sorted (`QuorumPeer.getCurrentAndNextConfigVoters`).
    pub fn voters(&self) -> Vec<NodeId> {
        let mut voters: Vec<NodeId> = self.current.voters.keys().copied().collect();
        if let Some(pending) = self.pending() {
            voters.extend(pending.voters.keys().filter(|id| !self.current.is_voter(**id)));
            voters.sort();
        }
        voters
    }
}
