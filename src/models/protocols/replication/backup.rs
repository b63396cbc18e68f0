//! The backup role: follows the highest epoch it has seen, appends the primary's entries and acknowledges them.

use machines::Machine;
use machines::key_value::KeyValue;
use sim::NodeId;
use text::Text;

use super::Timer;
use super::config;
use super::disk::{self, Promotion};
use super::log::{Entry, Position};
use super::message::Message;
use super::node::{Ctx, Server, ServerRole};
use super::reason::Reason;
use super::snapshot::IncomingSnapshot;

/// The volatile state of a server in the backup role.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Backup {
    /// The primary has sent `Lead` on the current connection and expects a `Join`.
    pub received_lead: bool,
    /// On the current connection, the log is known to be a prefix of the primary's.
    pub is_matched: bool,
    /// The log has matched a primary's at least once since boot, so the commit index is known and reads may be served.
    pub has_joined: bool,
    /// The snapshot being received, if any.
    pub incoming: Option<IncomingSnapshot>,
    /// The failure timeout has expired without a message from the primary.
    pub suspects_primary: bool,
    /// The operator has promoted this server, which becomes primary once the promotion and its log are durable.
    pub was_promoted: bool,
}

impl Server {
    pub fn backup_mut(&mut self) -> Option<&mut Backup> {
        match &mut self.role {
            ServerRole::Backup(backup) => Some(backup),
            ServerRole::Primary(_) => None,
        }
    }

    /// Whether a snapshot received from the primary is being written to disk.
    pub fn is_installing(&self) -> bool {
        self.unsynced_snapshot.as_ref().is_some_and(|unsynced| unsynced.is_from_primary)
    }

    /// Returns the index below which the log cannot be truncated: that of the newest snapshot, durable or not.
    pub fn truncation_floor(&self) -> u64 {
        let unsynced = self.unsynced_snapshot.as_ref().map_or(0, |unsynced| unsynced.snapshot.index());
        self.snapshot.index().max(unsynced)
    }

    /// Restarts the failure timer if another server is the primary; cancels it otherwise.
    pub fn reset_failure_timer(&mut self, ctx: &mut Ctx<'_>) {
        if self.promotion.primary.is_some_and(|primary| primary != self.me) {
            ctx.set_timer(Timer::Failure, self.config.failure_timeout);
        } else {
            ctx.cancel_timer(Timer::Failure);
        }
    }

    /// Handles the operator's `promote`: starts this server's next epoch above every epoch it has seen.
    ///
    /// Epochs are assigned round-robin, like Paxos ballots: of three servers, n1 owns 1, 4, 7 and n2 owns 2, 5, 8. Two
    /// servers therefore never use the same epoch, even if they have not heard of each other's promotion.
    pub fn on_promote(&mut self, ctx: &mut Ctx<'_>) {
        let ServerRole::Backup(backup) = &self.role else {
            ctx.note("{0} is already the primary", [self.me.into()]);
            return;
        };
        if backup.was_promoted || self.is_installing() {
            ctx.note("{0} cannot be promoted during another promotion or a snapshot install", [self.me.into()]);
            return;
        }
        let (servers, own_number) = (u64::from(self.config.server_count()), u64::from(self.me.0) + 1);
        let highest_seen = self.promotion.number;
        let number = highest_seen + 1 + (own_number + servers - (highest_seen + 1) % servers) % servers;
        self.role =
            ServerRole::Backup(Backup { was_promoted: true, has_joined: backup.has_joined, ..Backup::default() });
        self.persist_promotion(Promotion { number, primary: Some(self.me) }, ctx);
        self.reset_failure_timer(ctx);
    }

    /// Becomes a backup in a higher epoch, stepping down if necessary. `Join` is sent only once the epoch is durable.
    pub fn become_backup(&mut self, promotion: Promotion, ctx: &mut Ctx<'_>) {
        if matches!(self.role, ServerRole::Primary(_)) {
            ctx.mark(config::SUPERSEDED);
            ctx.note("{0} learns of epoch {1} and steps down", [self.me.into(), promotion.number.into()]);
            self.step_down(Reason::Superseded, ctx);
        }
        let has_joined = self.backup_mut().is_some_and(|backup| backup.has_joined);
        self.role = ServerRole::Backup(Backup { has_joined, ..Backup::default() });
        self.persist_promotion(promotion, ctx);
        self.reset_failure_timer(ctx);
    }

    pub fn on_lead(&mut self, from: NodeId, promotion: u64, ctx: &mut Ctx<'_>) {
        let offered = Promotion { number: promotion, primary: Some(from) };
        if promotion > self.promotion.number {
            self.become_backup(offered, ctx);
        } else if !self.check_primary(from, promotion, ctx) {
            return;
        }
        self.discard_incoming_snapshot(ctx);
        if let Some(backup) = self.backup_mut() {
            backup.received_lead = true;
            backup.is_matched = false;
        }
        self.send_join(ctx);
    }

    /// Returns whether `from` is the primary of the current epoch, and if so restarts the failure timer.
    ///
    /// A primary with a stale epoch is sent `Superseded`, unless this server's own promotion is not yet durable.
    pub fn check_primary(&mut self, from: NodeId, promotion: u64, ctx: &mut Ctx<'_>) -> bool {
        let current = self.promotion;
        if current == (Promotion { number: promotion, primary: Some(from) }) {
            ctx.set_timer(Timer::Failure, self.config.failure_timeout);
            if let Some(backup) = self.backup_mut() {
                backup.suspects_primary = false;
            }
            return true;
        }
        if promotion < current.number && (self.unsynced_promotion.is_none() || current.primary != Some(self.me)) {
            ctx.note(
                "{2} rejects primary {0}: epoch {1} is stale (current epoch {3})",
                [from.into(), promotion.into(), self.me.into(), current.number.into()],
            );
            ctx.send(from, Message::Superseded { by: current.number, primary: current.primary });
        } else {
            ctx.note("{0} is not ready to follow {1} and ignores its message", [self.me.into(), from.into()]);
        }
        false
    }

    /// Sends `Join` if the primary has asked for it and no promotion or snapshot install is waiting for the disk.
    pub fn send_join(&mut self, ctx: &mut Ctx<'_>) {
        let Promotion { number: promotion, primary: Some(primary) } = self.promotion else { return };
        let is_persisted = self.unsynced_promotion.is_none() && !self.is_installing();
        if !is_persisted || !self.backup_mut().is_some_and(|backup| backup.received_lead) {
            return;
        }
        let (runs, floor) = (self.journal.log().runs().to_vec(), self.truncation_floor());
        ctx.send(primary, Message::Join { promotion, runs, floor });
    }

    pub fn on_append(
        &mut self,
        from: NodeId,
        promotion: u64,
        previous: Position,
        entries: Vec<Entry>,
        committed: u64,
        ctx: &mut Ctx<'_>,
    ) {
        if !self.check_primary(from, promotion, ctx) {
            return;
        }
        let is_matched = self.backup_mut().is_some_and(|backup| backup.is_matched);
        let log = self.journal.log();
        let is_contiguous = if is_matched {
            log.last() == previous
        } else {
            log.contains(previous) && self.truncation_floor() <= previous.index
        };
        ctx.expect(is_contiguous, "appended entries do not continue the backup's log");
        if !is_contiguous {
            return;
        }
        if !is_matched {
            self.match_log(previous.index, ctx);
        }
        let has_entries = !entries.is_empty();
        for entry in entries {
            self.journal.append(entry, ctx);
        }
        if has_entries {
            ctx.sync(disk::LOG);
        }
        self.advance_commit_index(committed);
        if !has_entries || self.config.bugs.ack_before_sync {
            self.on_log_flushed(ctx);
        }
    }

    /// Truncates the log after `common_index`. The first `Append` after a `Join` marks the point of divergence.
    fn match_log(&mut self, common_index: u64, ctx: &mut Ctx<'_>) {
        if let Some(backup) = self.backup_mut() {
            backup.is_matched = true;
            backup.has_joined = true;
        }
        let last = self.journal.log().last().index;
        if last <= common_index {
            return;
        }
        ctx.mark(config::WRITES_DISCARDED);
        ctx.note(
            "{0} truncates its log from {1} to {2} (commit index {3}): the new primary does not have those entries",
            [self.me.into(), last.into(), common_index.into(), self.committed.into()],
        );
        let first = self.journal.log().get(common_index + 1).map(|entry| KeyValue::summarize(&entry.op));
        self.truncation.0 = first.map(|op| Box::new(describe::Truncation::new(ctx.monotonic(), &op)));
        self.journal.truncate_after(common_index, ctx);
        ctx.sync(disk::LOG);
        self.committed = self.committed.min(common_index);
        if self.applied > common_index {
            self.machine = self.snapshot.state.clone();
            self.applied = self.snapshot.index();
        }
    }

    fn advance_commit_index(&mut self, committed: u64) {
        let known = committed.min(self.journal.log().last().index);
        self.committed = self.committed.max(known);
    }

    /// Reports progress to the primary, provided that the log matches and the epoch is durable.
    pub fn send_ack(&mut self, ctx: &mut Ctx<'_>) {
        let (promotion, progress) = (self.promotion.number, self.progress());
        let Some(primary) = self.promotion.primary else { return };
        if self.unsynced_promotion.is_none() && self.backup_mut().is_some_and(|backup| backup.is_matched) {
            ctx.send(primary, Message::Ack { promotion, progress });
        }
    }

    pub fn on_heartbeat(&mut self, from: NodeId, promotion: u64, committed: u64, ctx: &mut Ctx<'_>) {
        if !self.check_primary(from, promotion, ctx) {
            return;
        }
        if self.backup_mut().is_some_and(|backup| backup.is_matched) {
            self.advance_commit_index(committed);
            self.apply_committed(ctx);
        }
        if self.unsynced_promotion.is_none() {
            ctx.send(from, Message::HeartbeatAck { promotion, applied: self.applied });
        }
    }

    /// Suspects the primary. There is no automatic failover: promotion is up to the operator.
    pub fn on_failure_timeout(&mut self, ctx: &mut Ctx<'_>) {
        let me = self.me;
        let Some(primary) = self.promotion.primary else { return };
        let Some(backup) = self.backup_mut() else { return };
        if !backup.suspects_primary {
            backup.suspects_primary = true;
            ctx.mark_as(config::SUSPECTED, "primary {0} suspected", [primary.into()]);
            ctx.note(
                "{0} gets no heartbeat from {1}, which may be crashed, partitioned or slow; failover is up to the \
                 operator",
                [me.into(), primary.into()],
            );
        }
    }

    pub fn on_primary_lost(&mut self, primary: NodeId, reason: &'static str, ctx: &mut Ctx<'_>) {
        ctx.note(
            "{0} loses its connection to {1} ({2}) and waits for it to reconnect",
            [self.me.into(), primary.into(), Text::from(reason).into()],
        );
        self.discard_incoming_snapshot(ctx);
        if let Some(backup) = self.backup_mut() {
            backup.is_matched = false;
            backup.received_lead = false;
        }
    }
}
