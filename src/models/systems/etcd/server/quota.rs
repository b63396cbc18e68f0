//! The size of a member's DB file and its quota. Each member checks its own file, both when it receives a request
//! (`v3rpc/quota.go`) and when it applies one (`apply/quota.go`), and raises an alarm under its own ID.

use super::Server;
use crate::disk::{DB_FILE, DbSize, Record};
use crate::store::{Alarm, Request};
use crate::{Ctx, config};

/// A member's DB file, of which only the size is modelled.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Backend {
    /// The file's size in bytes. Compaction frees space inside the file; only defragmentation shrinks it.
    pub size: u64,
    /// The size that was last written to disk.
    recorded: DbSize,
}

impl Backend {
    pub fn recover(recorded: DbSize) -> Backend {
        Backend { size: recorded.bytes, recorded }
    }
}

impl Server {
    /// Whether `cost` more bytes fit under the quota (`BackendQuota.Available`).
    pub(super) fn has_space_for(&self, cost: u64) -> bool {
        cost == 0 || self.backend.size + cost < self.config.quota
    }

    /// Returns the request that raises this member's alarm.
    pub(super) fn raise_alarm(&self, ctx: &mut Ctx<'_>) -> Request {
        if !self.raft.machine.alarms.contains(&Alarm::no_space(self.raft.me)) {
            ctx.note("the DB of {0} has reached its quota", [ctx.me().into()]);
            ctx.mark(config::NO_SPACE);
        }
        Request::AlarmActivate(self.raft.me)
    }

    /// Accounts for the entries that were applied in this step.
    pub(super) fn update_backend(&mut self, ctx: &mut Ctx<'_>) {
        let cost = std::mem::take(&mut self.raft.machine.last_cost);
        // Entries that are replayed after a restart are already in the file.
        if self.raft.applied < self.backend.recorded.index {
            return;
        }
        let in_use = self.raft.machine.bytes;
        let is_exceeded = cost > 0 && (!self.has_space_for(cost) || in_use >= self.config.quota);
        self.backend.size = self.backend.size.max(in_use);
        // Without free space, the size follows from the store and needs no record.
        if self.backend.size > in_use.max(self.backend.recorded.bytes) {
            self.record_size(ctx);
        }
        if is_exceeded && self.raft.machine.alarms.is_empty() {
            let alarm = self.raise_alarm(ctx);
            self.propose(alarm, ctx);
        }
    }

    pub(super) fn defragment(&mut self, ctx: &mut Ctx<'_>) {
        self.backend.size = self.raft.machine.bytes;
        self.record_size(ctx);
    }

    fn record_size(&mut self, ctx: &mut Ctx<'_>) {
        self.backend.recorded = DbSize { bytes: self.backend.size, index: self.raft.applied };
        ctx.write(Record::DbSize(self.backend.recorded));
        ctx.sync(DB_FILE);
    }
}
