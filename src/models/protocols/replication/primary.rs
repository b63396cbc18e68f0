//! The primary role: replicates the log to the backups and advances the commit index.

use litemap::LiteMap;
use sim::NodeId;
use text::Text;

use super::Timer;
use super::config;
use super::ghost::Output;
use super::log::{Entry, EpochRun, common_prefix_len};
use super::message::{BackupProgress, Message, Reply};
use super::node::{Ctx, Server, ServerRole};
use super::pending_write::PendingWrite;
use super::reason::Reason;
use super::snapshot::OutgoingSnapshot;

const MAX_ENTRIES_PER_APPEND: usize = 16;
/// The flow control window per backup.
const MAX_INFLIGHT_ENTRIES: u64 = 128;

/// The volatile state of a server in the primary role.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Primary {
    pub backups: LiteMap<NodeId, PeerState>,
    /// Writes whose clients have no response yet, by log index.
    pub pending_writes: LiteMap<u64, PendingWrite>,
    /// The last index known to have as many replicas as the mode requires.
    pub confirmed: u64,
    /// The last index considered for a semi-sync timer.
    pub timer_index: u64,
    /// Semi-sync has timed out: writes do not wait for backups until enough of them have caught up.
    pub is_async_fallback: bool,
    /// The last index when this server became primary. Reads are rejected until it is applied, because an earlier
    /// primary may have acknowledged some of those entries.
    pub inherited_index: u64,
    pub is_ready: bool,
}

/// The primary's view of one backup.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct PeerState {
    pub state: FollowerProgress,
    /// The last index sent.
    pub sent: u64,
    /// The last index that the backup has acknowledged as flushed.
    pub flushed: u64,
    /// The written and applied indexes that the backup last reported.
    pub written: u64,
    pub applied: u64,
    /// Heartbeats sent since the backup's last message.
    pub missed_heartbeats: u64,
    /// Consecutive connection failures, for the backoff.
    pub reconnect_attempts: u8,
    /// The backup counts as joined once it has flushed this index.
    pub catch_up_index: Option<u64>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum FollowerProgress {
    /// No connection.
    #[default]
    Disconnected,
    /// `Lead` was sent, and `Join` is expected.
    Handshaking,
    /// A snapshot is being sent.
    Snapshot(OutgoingSnapshot),
    /// Entries are sent as they become durable on the primary.
    Replicating,
}

impl PeerState {
    pub fn is_replicating(&self) -> bool {
        self.state == FollowerProgress::Replicating
    }

    /// Whether a `Join` is expected: after `Lead` or a complete snapshot. A backup that was paused may respond to
    /// several `Lead` messages at once.
    fn may_join(&self) -> bool {
        match &self.state {
            FollowerProgress::Handshaking => true,
            FollowerProgress::Snapshot(transfer) => transfer.is_complete(),
            FollowerProgress::Disconnected | FollowerProgress::Replicating => false,
        }
    }
}

impl Server {
    /// Becomes the primary. The promotion must be durable.
    pub fn become_primary(&mut self, ctx: &mut Ctx<'_>) {
        let was_promoted = matches!(&self.role, ServerRole::Backup(backup) if backup.was_promoted);
        let log = self.journal.log();
        let backups = self.peers().map(|peer| (peer, PeerState::default())).collect();
        let inherited_index = log.last().index;
        ctx.output(Output::BecamePrimary { promotion: self.promotion.number, runs: log.runs().to_vec() });
        let (confirmed, timer_index) = (self.committed, inherited_index);
        self.role =
            ServerRole::Primary(Primary { backups, inherited_index, confirmed, timer_index, ..Primary::default() });
        self.start_semi_sync_timer(inherited_index, ctx);
        ctx.cancel_timer(Timer::Failure);
        ctx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        if was_promoted {
            ctx.mark(config::PROMOTED);
        }
        for peer in self.peers() {
            if self.connected_peers.contains(&peer) {
                self.send_lead(peer, ctx);
            } else {
                ctx.connect(peer, 0);
            }
        }
        for request in std::mem::take(&mut self.delayed_reads) {
            self.reply(&request, Reply::Refused(Reason::NotReady), ctx);
        }
        self.advance_commit(ctx);
    }

    /// Becomes a backup. All pending writes are reported as indeterminate.
    pub fn step_down(&mut self, reason: Reason, ctx: &mut Ctx<'_>) {
        let ServerRole::Primary(primary) =
            std::mem::replace(&mut self.role, ServerRole::Backup(super::backup::Backup::default()))
        else {
            return;
        };
        self.cancel_semi_sync_timer(primary.inherited_index, ctx);
        for (index, write) in primary.pending_writes {
            self.cancel_semi_sync_timer(index, ctx);
            self.reply(&write.request, Reply::Indeterminate(reason), ctx);
        }
        ctx.cancel_timer(Timer::Heartbeat);
        for peer in self.peers() {
            ctx.cancel_timer(Timer::Reconnect(peer));
        }
    }

    pub fn send_lead(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let promotion = self.promotion.number;
        let Some(peer_state) = self.peer_state_mut(peer) else { return };
        *peer_state =
            PeerState { state: FollowerProgress::Handshaking, flushed: peer_state.flushed, ..PeerState::default() };
        ctx.cancel_timer(Timer::Reconnect(peer));
        ctx.send(peer, Message::Lead { promotion });
    }

    pub fn peer_state_mut(&mut self, peer: NodeId) -> Option<&mut PeerState> {
        match &mut self.role {
            ServerRole::Primary(primary) => primary.backups.get_mut(&peer),
            ServerRole::Backup(_) => None,
        }
    }

    /// Returns the sender's state and resets its missed heartbeats, or `None` if this server is not the primary of the
    /// message's epoch.
    pub fn check_backup(&mut self, from: NodeId, promotion: u64, ctx: &mut Ctx<'_>) -> Option<&mut PeerState> {
        if promotion != self.promotion.number || matches!(self.role, ServerRole::Backup(_)) {
            ctx.note(
                "{2} ignores {0}: it is not the primary of epoch {1}",
                [from.into(), promotion.into(), self.me.into()],
            );
            return None;
        }
        let peer_state = self.peer_state_mut(from)?;
        peer_state.missed_heartbeats = 0;
        Some(peer_state)
    }

    pub fn on_heartbeat_ack(&mut self, from: NodeId, promotion: u64, applied: u64, ctx: &mut Ctx<'_>) {
        if let Some(peer_state) = self.check_backup(from, promotion, ctx) {
            peer_state.applied = applied;
        }
    }

    /// Finds the point of divergence, and starts replicating from there or sends a snapshot.
    pub fn on_join(&mut self, from: NodeId, promotion: u64, runs: &[EpochRun], floor: u64, ctx: &mut Ctx<'_>) {
        let Some(peer_state) = self.check_backup(from, promotion, ctx) else { return };
        if !peer_state.may_join() {
            ctx.note("{0} has already joined; its duplicate JOIN is ignored", [from.into()]);
            return;
        }
        let log = self.journal.log();
        let (common_index, backup_last_index) =
            (common_prefix_len(log.runs(), runs), runs.last().map_or(0, |run| run.upto));
        if common_index < log.compacted_index() || common_index < floor {
            self.send_snapshot(from, common_index, ctx);
            return;
        }
        let args = [self.me.into(), from.into(), common_index.into()];
        if backup_last_index > common_index {
            ctx.note("The logs of {0} and {1} match up to {2}; {1} must discard its later entries", args);
        } else if log.last().index > common_index {
            ctx.note("The logs of {0} and {1} match up to {2}; {1} gets the missing entries", args);
        } else {
            ctx.note("The logs of {0} and {1} match up to {2}; {1} is up to date", args);
        }
        let target = self.journal.durable_index();
        let Some(peer_state) = self.peer_state_mut(from) else { return };
        peer_state.state = FollowerProgress::Replicating;
        peer_state.sent = common_index;
        peer_state.flushed = peer_state.flushed.min(common_index);
        peer_state.catch_up_index = Some(target);
        // Sent even if empty: it tells the backup where to truncate.
        self.send_append(from, ctx);
        self.replicate_to(from, ctx);
        self.advance_commit(ctx);
    }

    /// Sends a backup the durable entries that it lacks, up to the flow control window. Unsynced entries are never
    /// sent, so a primary that loses power cannot reuse a position that others know.
    pub fn replicate_to(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        loop {
            let (durable, compacted) = (self.journal.durable_index(), self.journal.log().compacted_index());
            let Some(peer_state) = self.peer_state_mut(peer) else { return };
            if !peer_state.is_replicating()
                || peer_state.sent >= durable
                || peer_state.sent >= peer_state.flushed + MAX_INFLIGHT_ENTRIES
            {
                return;
            }
            // The next entries were compacted while the window was full. After a new handshake it gets a snapshot.
            if peer_state.sent < compacted {
                return self.send_lead(peer, ctx);
            }
            self.send_append(peer, ctx);
        }
    }

    pub fn replicate_to_all(&mut self, ctx: &mut Ctx<'_>) {
        for peer in self.peers() {
            self.replicate_to(peer, ctx);
        }
    }

    fn send_append(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let (promotion, committed, durable) = (self.promotion.number, self.committed, self.journal.durable_index());
        let Some(sent) = self.peer_state_mut(peer).map(|peer_state| peer_state.sent) else { return };
        let log = self.journal.log();
        let previous = log.position_at(sent).unwrap_or_default();
        let entries: Vec<Entry> = log
            .iter_from(sent + 1)
            .take_while(|(index, _)| *index <= durable)
            .take(MAX_ENTRIES_PER_APPEND)
            .map(|(_, entry)| entry.clone())
            .collect();
        let upto = sent + entries.len() as u64;
        if let Some(peer_state) = self.peer_state_mut(peer) {
            peer_state.sent = upto;
        }
        ctx.send(peer, Message::Append { promotion, previous, entries, committed });
    }

    pub fn on_ack(&mut self, from: NodeId, promotion: u64, progress: BackupProgress, ctx: &mut Ctx<'_>) {
        let Some(peer_state) = self.check_backup(from, promotion, ctx) else { return };
        peer_state.flushed = peer_state.flushed.max(progress.flushed);
        (peer_state.written, peer_state.applied) = (progress.written, progress.applied);
        if peer_state.catch_up_index.take_if(|target| *target <= progress.flushed).is_some() {
            ctx.mark_as(config::BACKUP_JOINED, "backup {0} joined", [from.into()]);
        }
        self.replicate_to(from, ctx);
        self.advance_commit(ctx);
    }

    /// Returns the last index that has as many replicas as the mode requires.
    fn replicated_index(&self, primary: &Primary) -> u64 {
        let mut flushed: Vec<u64> = primary.backups.values().map(|peer_state| peer_state.flushed).collect();
        flushed.sort_unstable();
        let durable = self.journal.durable_index();
        match self.config.required_acks() {
            0 => durable,
            needed => durable.min(flushed.into_iter().rev().nth(usize::from(needed) - 1).unwrap_or(0)),
        }
    }

    pub fn has_enough_backups(&self) -> bool {
        let ServerRole::Primary(primary) = &self.role else { return false };
        let replicating = primary.backups.values().filter(|peer_state| peer_state.is_replicating()).count();
        replicating >= usize::from(self.config.required_acks())
    }

    /// Advances the commit index, applies entries, responds to clients and checks whether the primary is ready.
    pub fn advance_commit(&mut self, ctx: &mut Ctx<'_>) {
        let ServerRole::Primary(primary) = &self.role else { return };
        self.on_replicated(self.replicated_index(primary), ctx);
        let ServerRole::Primary(primary) = &self.role else { return };
        let (commit_index, confirmed) = (self.target_commit_index(primary), primary.confirmed);
        if commit_index > self.committed {
            self.committed = commit_index;
            ctx.mark(config::WRITE_COMMITTED);
            if commit_index > confirmed {
                ctx.output(Output::AppliedBeforeCommit);
            }
        }
        self.apply_committed(ctx);
        self.reply_to_finished_writes(ctx);
        let enough = self.has_enough_backups();
        let ServerRole::Primary(primary) = &mut self.role else { return };
        let inherited = primary.inherited_index;
        if !primary.is_ready && (enough || primary.is_async_fallback) && self.applied >= inherited {
            primary.is_ready = true;
            ctx.mark(config::PRIMARY_READY);
            self.cancel_semi_sync_timer(inherited, ctx);
        }
    }

    /// Sends heartbeats, and drops the backups that have missed too many.
    pub fn on_heartbeat_timer(&mut self, ctx: &mut Ctx<'_>) {
        let ServerRole::Primary(primary) = &mut self.role else { return };
        let max_missed = self.config.max_missed_heartbeats();
        let mut timed_out = Vec::new();
        let mut alive = Vec::new();
        for (peer, peer_state) in
            primary.backups.iter_mut().filter(|(_, peer_state)| peer_state.state != FollowerProgress::Disconnected)
        {
            peer_state.missed_heartbeats += 1;
            if peer_state.missed_heartbeats > max_missed { timed_out.push(*peer) } else { alive.push(*peer) }
        }
        ctx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        ctx.broadcast(alive, Message::Heartbeat { promotion: self.promotion.number, committed: self.committed });
        for peer in timed_out {
            ctx.close(peer, 0);
            self.connected_peers.remove(&peer);
            self.on_backup_lost(peer, "heartbeat timeout", ctx);
        }
    }

    /// Resets the backup's state and schedules a reconnect with exponential backoff.
    pub fn on_backup_lost(&mut self, peer: NodeId, reason: &'static str, ctx: &mut Ctx<'_>) {
        let (heartbeat, limit) = (self.config.heartbeat, self.config.failure_timeout);
        let me = self.me;
        let Some(peer_state) = self.peer_state_mut(peer) else { return };
        if peer_state.is_replicating() {
            ctx.mark_as(config::BACKUP_LOST, "backup {0} lost", [peer.into()]);
            ctx.note(
                "{0} drops its connection to {1} ({2}) and will reconnect",
                [me.into(), peer.into(), Text::from(reason).into()],
            );
        }
        let reconnect_attempts = peer_state.reconnect_attempts.saturating_add(1);
        *peer_state = PeerState { flushed: peer_state.flushed, reconnect_attempts, ..PeerState::default() };
        let backoff = heartbeat.times(1 << u64::from(reconnect_attempts.min(4) - 1)).min(limit);
        ctx.set_timer(Timer::Reconnect(peer), backoff);
    }

    pub fn on_reconnect_timer(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        if matches!(self.role, ServerRole::Primary(_)) && !self.connected_peers.contains(&peer) {
            ctx.connect(peer, 0);
        }
    }
}
