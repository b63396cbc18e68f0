//! Ghost state: that of `lock_queue`, fed in log order, and the digests of the table's replicas.

use std::collections::BTreeMap;

use sim::{NodeId, Observation, TraceEvent};
use text::{Text, text};
use zab::Zxid;

use super::LockService;

/// Events that nodes report to the ghost state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output {
    /// A leader took over the table, with the log applied up to `upto`.
    BecameLeader { epoch: u32, upto: Zxid },
    /// A replica has this digest after applying `zxid`.
    Applied { zxid: Zxid, digest: u64 },
    /// An event for the `lock_queue` ghost state, with the log entry that caused it, if any.
    Lock { at: Option<Zxid>, output: lock_queue::Output },
}

const MAX_TRACKED_DIGESTS: usize = 256;

/// The ghost state of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub locks: lock_queue::Ghost,
    /// The highest epoch that has had a leader, and that leader.
    leader: Option<(u32, NodeId)>,
    /// The zxid at which the newest leader took over. Lock events up to it are late reports from a former leader.
    leader_start_zxid: Zxid,
    digests: BTreeMap<Zxid, u64>,
    pub diverged: Option<Text>,
}

impl Ghost {
    /// Whether a replica has applied `zxid` as committed. Only recent zxids are tracked.
    pub fn is_committed(&self, zxid: Zxid) -> bool {
        zxid == Zxid::ZERO || self.digests.contains_key(&zxid)
    }

    pub fn observe(&mut self, observation: &Observation<'_, LockService>) {
        let TraceEvent::Output { output } = observation.event else { return };
        match output {
            Output::BecameLeader { epoch, upto } => {
                // Ignore a deposed leader that learns of its election late.
                if self.leader.is_none_or(|(newest, _)| *epoch > newest) {
                    self.leader = Some((*epoch, observation.node));
                    self.leader_start_zxid = *upto;
                }
            }
            Output::Applied { zxid, digest } => self.compare_digest(*zxid, *digest),
            Output::Lock { at: Some(zxid), .. } if *zxid <= self.leader_start_zxid => {}
            Output::Lock { output: lock_queue::Output::Recovered { .. }, .. }
                if self.leader.is_none_or(|(_, newest)| newest != observation.node) => {}
            Output::Lock { output, .. } => self.locks.on_output(observation.node, output),
        }
    }

    fn compare_digest(&mut self, zxid: Zxid, digest: u64) {
        let known = *self.digests.entry(zxid).or_insert(digest);
        if known != digest && self.diverged.is_none() {
            self.diverged = Some(text!("two replicas of the lock table differ after zxid {zxid}"));
        }
        if self.digests.len() > MAX_TRACKED_DIGESTS {
            self.digests.pop_first();
        }
    }

    pub fn has_applied(&self) -> bool {
        !self.digests.is_empty()
    }
}
