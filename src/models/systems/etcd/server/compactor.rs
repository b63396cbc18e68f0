//! Automatic compaction (`api/v3compactor`). Every member samples its revision, and the leader proposes.

use std::collections::VecDeque;

use sim::Span;

use super::Server;
use crate::config::AutoCompaction;
use crate::store::Request;
use crate::{Ctx, Timer};

/// The periodic compactor samples the revision this many times per period (`retryDivisor`).
const SAMPLES_PER_PERIOD: u64 = 10;
/// The interval of the revision compactor (`revInterval`).
const REVISION_INTERVAL: Span = Span::seconds(300);

/// The state of the periodic compactor.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Compactor {
    /// The revisions sampled during the last period, the oldest first.
    revisions: VecDeque<u64>,
    /// The samples since the start or since the last compaction that this member proposed.
    samples_since: u64,
}

impl Server {
    /// Proposes a compaction if one is due, and schedules the next check. Also called at start-up.
    pub(super) fn run_compactor(&mut self, ctx: &mut Ctx<'_>) {
        let current = self.raft.machine.revision;
        let (revision, interval) = match self.config.auto_compaction {
            AutoCompaction::Off => return,
            AutoCompaction::Revisions(retained) => (current.checked_sub(retained), REVISION_INTERVAL),
            AutoCompaction::Periodic(period) => {
                let Compactor { revisions, samples_since } = &mut self.compactor;
                revisions.push_back(current);
                *samples_since += 1;
                let is_full = revisions.len() as u64 > SAMPLES_PER_PERIOD;
                let oldest = if is_full { revisions.pop_front() } else { None };
                (oldest.filter(|_| *samples_since >= SAMPLES_PER_PERIOD), Span(period.0 / SAMPLES_PER_PERIOD))
            }
        };
        ctx.set_timer(Timer::Compactor, interval);
        let Some(revision) = revision.filter(|revision| *revision > self.raft.machine.compacted) else { return };
        if self.raft.is_leader() {
            self.compactor.samples_since = 0;
            ctx.note("{0} compacts the history before revision {1}", [ctx.me().into(), revision.into()]);
            self.propose(Request::Compact { revision, drops_tombstone: self.config.bugs.tombstone_lost }, ctx);
        }
    }
}
