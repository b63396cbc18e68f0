//! Snapshot transfer. A backup that needs compacted entries gets the primary's state, one acknowledged chunk at a
//! time, and then the log from that position.

use std::sync::Arc;

use machines::key_value::KeyValue;
use sim::NodeId;
use sim::fingerprint::hash_of;

use super::config;
use super::disk::{self, Record, Snapshot};
use super::log::EpochRun;
use super::message::{Message, SnapshotChunk};
use super::node::{Ctx, Server, UnsyncedSnapshot};
use super::primary::FollowerProgress;

/// A snapshot being sent by the primary.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct OutgoingSnapshot {
    pub runs: Vec<EpochRun>,
    pub bytes: Arc<[u8]>,
    pub checksum: u64,
    pub acked_bytes: u32,
    sent_bytes: u32,
}

/// A snapshot being received by a backup.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct IncomingSnapshot {
    pub runs: Vec<EpochRun>,
    pub bytes: Vec<u8>,
    pub length: u32,
    pub checksum: u64,
}

impl OutgoingSnapshot {
    pub fn is_complete(&self) -> bool {
        self.acked_bytes as usize == self.bytes.len()
    }

    fn next_chunk(&mut self, size: u32) -> SnapshotChunk {
        let upto = (self.acked_bytes + size).min(self.bytes.len() as u32);
        self.sent_bytes = upto;
        SnapshotChunk {
            runs: self.runs.clone(),
            offset: self.acked_bytes,
            bytes: Arc::from(&self.bytes[self.acked_bytes as usize..upto as usize]),
            length: self.bytes.len() as u32,
            checksum: self.checksum,
        }
    }
}

impl IncomingSnapshot {
    fn new(part: &SnapshotChunk) -> IncomingSnapshot {
        IncomingSnapshot { runs: part.runs.clone(), bytes: Vec::new(), length: part.length, checksum: part.checksum }
    }

    /// Whether the chunk belongs to this snapshot and starts at the expected offset.
    fn is_next_chunk(&self, part: &SnapshotChunk) -> bool {
        (part.offset, part.checksum, part.length) == (self.bytes.len() as u32, self.checksum, self.length)
            && part.runs == self.runs
    }

    pub fn is_complete(&self) -> bool {
        self.bytes.len() as u32 == self.length
    }

    /// Returns the percentage received.
    pub fn percent(&self) -> u8 {
        (self.bytes.len() as u64 * 100).checked_div(u64::from(self.length)).unwrap_or(100) as u8
    }
}

impl Server {
    /// Primary: starts sending a snapshot at the applied index or at `common_index`, whichever is higher.
    ///
    /// If `common_index` is higher, those entries are committed even though this server does not know it yet: the
    /// backup has them in a snapshot, and snapshots contain only committed entries.
    pub fn send_snapshot(&mut self, to: NodeId, common_index: u64, ctx: &mut Ctx<'_>) {
        let log = self.journal.log();
        let mut state = self.machine.clone();
        for (_, entry) in log.iter_from(self.applied + 1).take_while(|(index, _)| *index <= common_index) {
            state.apply(&entry.op);
        }
        let runs = log.runs_upto(self.applied.max(common_index));
        let bytes: Arc<[u8]> = state.encode().into();
        ctx.note(
            "{0} needs entries that {1} has compacted, so it gets a snapshot ({2} bytes)",
            [to.into(), self.me.into(), (bytes.len() as u64).into()],
        );
        ctx.mark_as(config::SNAPSHOT_STARTED, "snapshot started for {0}", [to.into()]);
        let checksum = hash_of(&bytes);
        let Some(peer_state) = self.peer_state_mut(to) else { return };
        peer_state.state =
            FollowerProgress::Snapshot(OutgoingSnapshot { runs, bytes, checksum, acked_bytes: 0, sent_bytes: 0 });
        self.send_chunk(to, ctx);
    }

    fn send_chunk(&mut self, to: NodeId, ctx: &mut Ctx<'_>) {
        let (promotion, size) = (self.promotion.number, self.config.snapshot_chunk);
        let Some(FollowerProgress::Snapshot(transfer)) =
            self.peer_state_mut(to).map(|peer_state| &mut peer_state.state)
        else {
            return;
        };
        let part = transfer.next_chunk(size);
        ctx.send(to, Message::Chunk { promotion, part });
    }

    /// Primary: sends the next chunk. After the last one the backup installs the snapshot and joins again.
    pub fn on_chunk_ack(&mut self, from: NodeId, promotion: u64, upto: u32, ctx: &mut Ctx<'_>) {
        let Some(peer_state) = self.check_backup(from, promotion, ctx) else { return };
        let FollowerProgress::Snapshot(transfer) = &mut peer_state.state else { return };
        if upto != transfer.sent_bytes {
            ctx.note("{0} acknowledges an outdated snapshot chunk", [from.into()]);
            return;
        }
        transfer.acked_bytes = upto;
        if !transfer.is_complete() {
            self.send_chunk(from, ctx);
        }
    }

    /// Backup: appends a chunk. After the last one, verifies the checksum and persists the snapshot.
    pub fn on_chunk(&mut self, from: NodeId, promotion: u64, part: SnapshotChunk, ctx: &mut Ctx<'_>) {
        if !self.check_primary(from, promotion, ctx) {
            return;
        }
        let me = self.me;
        let Some(backup) = self.backup_mut() else { return };
        if part.offset == 0 {
            backup.incoming = Some(IncomingSnapshot::new(&part));
        }
        let Some(incoming) = backup.incoming.as_mut().filter(|incoming| incoming.is_next_chunk(&part)) else {
            ctx.expect(false, "snapshot chunk out of sequence");
            return;
        };
        incoming.bytes.extend_from_slice(&part.bytes);
        let upto = incoming.bytes.len() as u32;
        let complete = if incoming.is_complete() { backup.incoming.take() } else { None };
        ctx.send(from, Message::ChunkAck { promotion, upto });
        let Some(complete) = complete else { return };
        if hash_of(&Arc::<[u8]>::from(&complete.bytes[..])) != complete.checksum {
            ctx.mark(config::SNAPSHOT_DISCARDED);
            ctx.note("{0} rejects a snapshot: checksum mismatch", [me.into()]);
            self.send_join(ctx);
            return;
        }
        self.persist_incoming_snapshot(&complete, ctx);
    }

    /// Backup: discards a partial snapshot, after a disconnect or a new handshake.
    pub fn discard_incoming_snapshot(&mut self, ctx: &mut Ctx<'_>) {
        let (me, accepts_torn) = (self.me, self.config.bugs.torn_snapshot_accepted);
        let Some(incoming) = self.backup_mut().and_then(|backup| backup.incoming.take()) else { return };
        if accepts_torn {
            ctx.note(
                "{0} installs an incomplete snapshot ({1} of {2} bytes)",
                [me.into(), (incoming.bytes.len() as u64).into(), incoming.length.into()],
            );
            self.persist_incoming_snapshot(&incoming, ctx);
            return;
        }
        ctx.mark(config::SNAPSHOT_DISCARDED);
        ctx.note(
            "{0} discards an incomplete snapshot ({1} of {2} bytes)",
            [me.into(), (incoming.bytes.len() as u64).into(), incoming.length.into()],
        );
    }

    /// Writes a received snapshot to disk. The log and the state machine are unchanged until it is durable.
    fn persist_incoming_snapshot(&mut self, incoming: &IncomingSnapshot, ctx: &mut Ctx<'_>) {
        let snapshot = Arc::new(Snapshot { runs: incoming.runs.clone(), state: KeyValue::decode(&incoming.bytes) });
        let record = ctx.write(Record::Snapshot(Arc::clone(&snapshot)));
        ctx.sync(disk::SNAPSHOT);
        self.unsynced_snapshot = Some(UnsyncedSnapshot { record, snapshot, is_from_primary: true });
    }

    /// Resets the log and the state machine to the now durable snapshot, and joins again.
    pub fn install_snapshot(&mut self, ctx: &mut Ctx<'_>) {
        let snapshot = Arc::clone(&self.snapshot);
        self.journal.reset(snapshot.runs.clone(), ctx);
        self.machine = snapshot.state.clone();
        self.applied = snapshot.index();
        self.committed = snapshot.index();
        ctx.mark(config::SNAPSHOT_INSTALLED);
        self.report_applied(ctx);
        self.send_join(ctx);
    }
}
