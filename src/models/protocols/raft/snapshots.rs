//! InstallSnapshot (§7): a follower that needs compacted entries gets a snapshot, over a separate connection.

use std::sync::Arc;

use sim::{DisconnectReason, NodeId, Span};

use super::config;
use super::log::{EntryId, Log, Snapshot};
use super::machine::Machine;
use super::members::Members;
use super::message::{Message, SNAPSHOT_CHANNEL};
use super::progress::ProgressState;
use super::server::{Ctx, Server, ServerState};

/// The TCP keepalive of etcd's peer connections (`transport.NewTimeoutTransport`). Without it, a leader whose snapshot
/// has arrived would wait forever if the follower's end of the connection were lost.
const KEEP_ALIVE: Span = Span::seconds(30);

/// A snapshot that the leader is sending.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct OutgoingSnapshot<M: Machine> {
    snapshot: Arc<Snapshot<M>>,
    is_sent: bool,
}

/// A snapshot that a follower is receiving.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct IncomingSnapshot {
    from: NodeId,
    term: u32,
    last_included: EntryId,
    prefix_hash: u64,
    members: Members,
    bytes: u32,
    digest: u64,
    received: Vec<u8>,
}

impl IncomingSnapshot {
    pub fn new(
        from: NodeId,
        term: u32,
        last_included: EntryId,
        prefix_hash: u64,
        members: Members,
        bytes: u32,
        digest: u64,
    ) -> IncomingSnapshot {
        IncomingSnapshot { from, term, last_included, prefix_hash, members, bytes, digest, received: Vec::new() }
    }

    /// The share of the bytes that have arrived.
    pub fn percent(&self) -> u8 {
        (self.received.len() as u64 * 100 / u64::from(self.bytes.max(1))).min(100) as u8
    }
}

impl<M: Machine> Server<M> {
    /// Starts sending a snapshot, unless the follower is inactive. Returns whether it did (`raft.maybeSendSnapshot`).
    pub fn maybe_send_snapshot(&mut self, to: NodeId, ctx: &mut Ctx<'_, M>) -> bool {
        let ServerState::Leader(leader) = &mut self.state else { return false };
        let Some(progress) = leader.followers.get_mut(&to).filter(|progress| progress.recent_active) else {
            return false;
        };
        progress.become_snapshot(self.applied);
        let snapshot = Arc::new(self.create_snapshot());
        self.trace_snapshot(self.me, to, snapshot.last_included.index);
        ctx.note(
            "{0} has compacted the entries that {1} needs and sends a snapshot at index {2}",
            [self.me.into(), to.into(), snapshot.last_included.index.into()],
        );
        ctx.mark_as(config::SNAPSHOT_SENT, "snapshot sent to {0}", [to.into()]);
        self.outgoing_snapshots.insert(to, OutgoingSnapshot { snapshot, is_sent: false });
        // A half-open connection may remain from a time when this follower was the leader.
        ctx.close(to, SNAPSHOT_CHANNEL);
        ctx.connect(to, SNAPSHOT_CHANNEL);
        true
    }

    pub fn on_snapshot_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        let Some(outgoing) = self.outgoing_snapshots.get_mut(&peer).filter(|outgoing| !outgoing.is_sent) else {
            return;
        };
        outgoing.is_sent = true;
        ctx.keep_alive(peer, SNAPSHOT_CHANNEL, KEEP_ALIVE);
        let Snapshot { last_included, prefix_hash, members, state } = &*outgoing.snapshot;
        let bytes = state.encode();
        let header = Message::Snap {
            term: self.term,
            last_included: *last_included,
            prefix_hash: *prefix_hash,
            members: Box::new(members.clone()),
            bytes: bytes.len() as u32,
            digest: state.digest(),
        };
        ctx.send(peer, header);
        for chunk in bytes.chunks(self.config.snapshot_chunk_bytes as usize) {
            ctx.send(peer, Message::Chunk { bytes: chunk.into() });
        }
    }

    /// The follower closes the connection once it has the snapshot; any other disconnect is a failure. In both cases
    /// the leader returns to probing (`MsgSnapStatus`).
    pub fn on_snapshot_lost(&mut self, peer: NodeId, loss: DisconnectReason) {
        self.incoming_snapshot.take_if(|incoming| incoming.from == peer);
        let Some(outgoing) = self.outgoing_snapshots.remove(&peer) else { return };
        let ServerState::Leader(leader) = &mut self.state else { return };
        let Some(progress) = leader.followers.get_mut(&peer) else { return };
        if matches!(progress.state, ProgressState::Snapshot(_)) {
            if outgoing.is_sent && loss == DisconnectReason::Closed {
                progress.become_probe()
            } else {
                progress.on_snapshot_failed()
            }
            progress.flow_paused = true;
        }
    }

    pub fn on_chunk(&mut self, from: NodeId, bytes: &[u8], ctx: &mut Ctx<'_, M>) {
        let Some(incoming) = self.incoming_snapshot.as_mut().filter(|incoming| incoming.from == from) else { return };
        incoming.received.extend_from_slice(bytes);
        if incoming.received.len() < incoming.bytes as usize {
            return;
        }
        let Some(incoming) = self.incoming_snapshot.take() else { return };
        ctx.close(from, SNAPSHOT_CHANNEL);
        let state = M::decode(&incoming.received);
        if incoming.term == self.term && state.digest() == incoming.digest {
            let IncomingSnapshot { last_included, prefix_hash, members, .. } = incoming;
            self.restore(from, Snapshot { last_included, prefix_hash, members, state });
        }
    }

    /// Replaces the log with the snapshot, unless it is stale or the log contains its last entry (`raft.restore`).
    fn restore(&mut self, leader: NodeId, snapshot: Snapshot<M>) {
        let (term, last_included) = (self.term, snapshot.last_included);
        self.trace_snapshot(leader, self.me, last_included.index);
        if last_included.index > self.committed && self.log.contains(last_included) {
            self.committed = last_included.index;
        } else if last_included.index > self.committed {
            self.log = Log::starting_after(last_included, snapshot.prefix_hash);
            self.committed = last_included.index;
            self.members = snapshot.members.clone();
            self.install_snapshot(Arc::new(snapshot), false);
        }
        self.send_after_sync(leader, Message::AppResp { term, index: self.committed, hint: None });
    }
}
