//! Ghost state: that of `lock_queue`, fed in log order, and the digests of the table's replicas.

use sim::{ChunkedMap, NodeId, Observation, TraceEvent};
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

/// The ghost state of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub locks: lock_queue::Ghost,
    /// The highest epoch that has had a leader, and that leader.
    leader: Option<(u32, NodeId)>,
    /// The zxid at which the newest leader took over. Lock events up to it are late reports from a former leader.
    leader_start_zxid: Zxid,
    /// A replica can lag by any number of operations, so none is forgotten.
    digests: ChunkedMap<Zxid, u64>,
    pub diverged: Option<Text>,
}

impl Ghost {
    /// Whether a replica has applied `zxid` as committed.
    pub fn is_committed(&self, zxid: Zxid) -> bool {
        zxid == Zxid::ZERO || self.digests.get(zxid).is_some()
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
        let Some(&known) = self.digests.get(zxid) else { return self.digests.insert(zxid, digest) };
        if known != digest && self.diverged.is_none() {
            self.diverged = Some(text!("two replicas of the lock table differ after zxid {zxid}"));
        }
    }

    pub fn has_applied(&self) -> bool {
        self.digests.iter_from(Zxid::ZERO).next().is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_replica_that_lags_far_behind_is_still_compared() {
        let mut ghost = Ghost::default();
        for counter in 1..1_000 {
            ghost.compare_digest(Zxid { epoch: 1, counter }, 7);
        }
        assert_eq!(ghost.diverged, None);

        ghost.compare_digest(Zxid { epoch: 1, counter: 1 }, 8);
        assert!(ghost.diverged.is_some());
    }
}
