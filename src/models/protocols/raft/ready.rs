//! Persist-before-send ordering (Figure 2; etcd-io/raft's `Ready` and `Advance`).
//!
//! Votes and acknowledgements are sent only after the state that they describe is on disk. One batch is written at a
//! time and later messages wait for it, so a slow disk also delays heartbeats, as in etcd's `raftNode` loop. The leader
//! sends entries in parallel with its own write (dissertation, §10.2.1).

use std::sync::Arc;

use sim::NodeId;

use super::config;
use super::log::Snapshot;
use super::machine::{KeyValue, Machine};
use super::message::Message;
use super::server::{Ctx, Server};
use super::storage::{HardState, Record, SNAP_FILE, WAL_FILE};

type Envelope<M> = (NodeId, Message<M>);

/// The state of a server's disk writes, and the messages that wait for them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct DiskWriter<M: Machine = KeyValue> {
    /// The hard state that was last written.
    hard_state: HardState,
    /// The index of the first entry that is not written yet.
    first_unwritten_index: u64,
    /// The index of the last entry that is synced.
    pub durable_index: u64,
    /// With `Config::syncs_commit`: a commit index has been written since the last sync.
    has_unsynced_commit: bool,
    /// Sent with the next batch (`raft.msgs`).
    messages: Vec<Envelope<M>>,
    /// Sent once the next batch is on disk (`raft.msgsAfterAppend`).
    messages_after_append: Vec<Envelope<M>>,
    batch: Option<WriteBatch<M>>,
    installing: Option<PendingInstall<M>>,
    saving: Option<PendingSnapshot<M>>,
}

/// A snapshot that has replaced the log in memory and is not on disk yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct PendingInstall<M: Machine> {
    snapshot: Arc<Snapshot<M>>,
    /// The snapshot file is synced; the WAL marker comes next.
    has_file: bool,
    /// It comes from an unsafe recovery, not from the leader.
    is_recovery: bool,
}

/// A local snapshot that is being written: first its file, then its WAL marker.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct PendingSnapshot<M: Machine> {
    snapshot: Arc<Snapshot<M>>,
    file: u8,
    record: u64,
}

/// Records that are written and not yet synced.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct WriteBatch<M: Machine> {
    file: u8,
    /// The number of its last record.
    record: u64,
    last_index: u64,
    messages: Vec<Envelope<M>>,
}

impl<M: Machine> DiskWriter<M> {
    pub(crate) fn recovered(hard_state: HardState, last_index: u64) -> DiskWriter<M> {
        DiskWriter {
            hard_state,
            first_unwritten_index: last_index + 1,
            durable_index: last_index,
            has_unsynced_commit: false,
            messages: Vec::new(),
            messages_after_append: Vec::new(),
            batch: None,
            installing: None,
            saving: None,
        }
    }

    /// The entries after `index` were removed from the log.
    pub(crate) fn on_truncate(&mut self, index: u64) {
        self.first_unwritten_index = self.first_unwritten_index.min(index + 1);
        self.durable_index = self.durable_index.min(index);
    }
}

impl<M: Machine> Server<M> {
    #[inline]
    pub(crate) fn send(&mut self, to: NodeId, body: Message<M>) {
        self.trace_sent(to, &body);
        self.disk.messages.push((to, body));
    }

    /// Sends a message once the server's current state is on disk. A message to the server itself is handled then.
    #[inline]
    pub(crate) fn send_after_sync(&mut self, to: NodeId, body: Message<M>) {
        self.trace_sent(to, &body);
        self.disk.messages_after_append.push((to, body));
    }

    /// Persists a snapshot that has replaced the log. The state machine switches to it once it is on disk.
    pub(crate) fn install_snapshot(&mut self, snapshot: Arc<Snapshot<M>>, is_recovery: bool) {
        self.disk.on_truncate(snapshot.last_included.index);
        self.disk.first_unwritten_index = snapshot.last_included.index + 1;
        self.disk.saving = None;
        self.disk.installing = Some(PendingInstall { snapshot, has_file: false, is_recovery });
    }

    #[inline]
    pub fn is_installing(&self) -> bool {
        self.disk.installing.is_some()
    }

    fn hard_state(&self) -> HardState {
        let vote = self.vote.filter(|_| !self.config.bugs.vote_not_persisted);
        HardState { term: self.term, vote, commit: self.committed }
    }

    /// Applies committed entries, writes new state and sends messages, until nothing is left or an fsync is pending.
    pub fn flush(&mut self, ctx: &mut Ctx<'_, M>) {
        while self.disk.batch.is_none() && self.process_ready(ctx) {}
        self.output_tla_events(ctx);
    }

    /// Handles one `Ready`. Returns false if there was none.
    fn process_ready(&mut self, ctx: &mut Ctx<'_, M>) -> bool {
        self.apply(ctx);
        self.maybe_save_snapshot(ctx);
        if let Some(PendingInstall { snapshot, has_file: false, .. }) = &self.disk.installing {
            let record = ctx.write(Record::Snapshot(Arc::clone(snapshot)));
            ctx.sync(SNAP_FILE);
            let last_index = snapshot.last_included.index;
            self.disk.batch = Some(WriteBatch { file: SNAP_FILE, record, last_index, messages: Vec::new() });
            return true;
        }
        let (state, old, last_index) = (self.hard_state(), self.disk.hard_state, self.log.last_index());
        // `raft.MustSync`. The TLA+ specification also treats the commit index as durable.
        let must_sync = self.disk.first_unwritten_index <= last_index
            || (state.term, state.vote) != (old.term, old.vote)
            || self.is_installing()
            || (self.config.traces_tla && state != old);
        if !must_sync && state == old && self.disk.messages.is_empty() && self.disk.messages_after_append.is_empty() {
            return false;
        }
        self.trace_state("Ready");
        if self.is_leader() {
            for (to, body) in self.disk.messages.drain(..) {
                ctx.send(to, body);
            }
        }
        let mut messages = std::mem::take(&mut self.disk.messages);
        messages.append(&mut self.disk.messages_after_append);
        let record = self.write_wal(state, last_index, ctx);
        if must_sync {
            ctx.sync(WAL_FILE);
            self.disk.has_unsynced_commit = false;
            if !self.config.bugs.ack_before_disk || self.is_installing() {
                self.disk.batch = Some(WriteBatch { file: WAL_FILE, record, last_index, messages });
                return true;
            }
            self.disk.durable_index = last_index;
        } else if state != old {
            self.disk.has_unsynced_commit = self.config.syncs_commit;
        }
        self.deliver(messages, ctx);
        true
    }

    /// Syncs the commit index in the background. Called once per heartbeat.
    pub(crate) fn sync_commit_index(&mut self, ctx: &mut Ctx<'_, M>) {
        if std::mem::take(&mut self.disk.has_unsynced_commit) {
            ctx.sync(WAL_FILE);
        }
    }

    /// Writes the batch to the WAL and returns the number of its last record.
    fn write_wal(&mut self, state: HardState, last_index: u64, ctx: &mut Ctx<'_, M>) -> u64 {
        let mut record = 0;
        if let Some(PendingInstall { snapshot, .. }) = &self.disk.installing {
            record = ctx.write(Record::SnapshotMarker {
                last_included: snapshot.last_included,
                prefix_hash: snapshot.prefix_hash,
            });
        }
        for (index, entry) in self.log.iter_from(self.disk.first_unwritten_index) {
            record = ctx.write(Record::Entry { index, entry: entry.clone() });
        }
        self.disk.first_unwritten_index = last_index + 1;
        if state != self.disk.hard_state {
            record = ctx.write(Record::State(state));
            self.disk.hard_state = state;
        }
        record
    }

    fn deliver(&mut self, mut messages: Vec<Envelope<M>>, ctx: &mut Ctx<'_, M>) {
        for (to, body) in messages.drain(..) {
            if to == self.me {
                self.on_message(to, body, ctx);
            } else {
                ctx.send(to, body);
            }
        }
        // The next batch reuses the allocation.
        if self.disk.messages.is_empty() {
            self.disk.messages = messages;
        }
    }

    pub(crate) fn on_durable(&mut self, file: u8, upto: u64, ctx: &mut Ctx<'_, M>) {
        if self.disk.saving.as_ref().is_some_and(|saving| saving.file == file && saving.record <= upto) {
            self.on_snapshot_synced(ctx);
        }
        let Some(batch) = self.disk.batch.take_if(|batch| batch.file == file && batch.record <= upto) else { return };
        if file == SNAP_FILE {
            if let Some(installing) = &mut self.disk.installing {
                // A later snapshot that arrived during the write needs a file of its own.
                installing.has_file = installing.snapshot.last_included.index == batch.last_index;
            }
            return;
        }
        // Entries that were truncated during the write are not durable in their new form.
        self.disk.durable_index = batch.last_index.min(self.disk.first_unwritten_index - 1);
        if let Some(PendingInstall { snapshot, is_recovery, .. }) =
            self.disk.installing.take_if(|installing| installing.has_file)
        {
            self.machine = snapshot.state.clone();
            self.applied = snapshot.last_included.index;
            self.snapshot = snapshot;
            if !is_recovery {
                ctx.note("{0} installs the leader's snapshot", [self.me.into()]);
                ctx.mark(config::SNAPSHOT_INSTALLED);
            }
        }
        self.deliver(batch.messages, ctx);
    }

    /// Starts writing a snapshot in the background every `snapshot_count` entries (§7).
    fn maybe_save_snapshot(&mut self, ctx: &mut Ctx<'_, M>) {
        let is_due = self.applied >= self.snapshot.last_included.index + self.config.snapshot_count;
        if !is_due || self.applied > self.disk.durable_index || self.disk.saving.is_some() || self.is_installing() {
            return;
        }
        let snapshot = Arc::new(self.create_snapshot());
        let record = ctx.write(Record::Snapshot(Arc::clone(&snapshot)));
        ctx.sync(SNAP_FILE);
        self.disk.saving = Some(PendingSnapshot { snapshot, file: SNAP_FILE, record });
    }

    pub(crate) fn create_snapshot(&self) -> Snapshot<M> {
        Snapshot {
            last_included: self.last_applied(),
            prefix_hash: self.log.prefix_hash(self.applied).unwrap_or_default(),
            members: if self.config.changes_members_on_append {
                self.members_at(self.applied)
            } else {
                self.members.clone()
            },
            state: self.machine.clone(),
        }
    }

    /// Writes the WAL marker after the snapshot file. After the marker, compacts the log except for `catch_up` entries.
    fn on_snapshot_synced(&mut self, ctx: &mut Ctx<'_, M>) {
        let Some(PendingSnapshot { snapshot, file, .. }) = self.disk.saving.take() else { return };
        if file == SNAP_FILE {
            let record = ctx.write(Record::SnapshotMarker {
                last_included: snapshot.last_included,
                prefix_hash: snapshot.prefix_hash,
            });
            ctx.sync(WAL_FILE);
            self.disk.saving = Some(PendingSnapshot { snapshot, file: WAL_FILE, record });
            return;
        }
        self.log.compact(snapshot.last_included.index.saturating_sub(self.config.snapshot_catch_up_entries));
        self.snapshot = snapshot;
        ctx.mark(config::SNAPSHOT_TAKEN);
    }
}
