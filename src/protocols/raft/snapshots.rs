//! A follower that lacks what the leader's log no longer has is sent the whole state, over a connection of its own.

use std::sync::Arc;

use sim::{DisconnectReason, NodeId};

use super::config;
use super::log::{Log, Place, Snapshot};
use super::machine::Machine;
use super::members::Members;
use super::message::{Message, SNAPSHOT};
use super::progress::ProgressState;
use super::server::{Ctx, Phase, Server};

/// On its way to a follower.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Outgoing<M: Machine> {
    snapshot: Arc<Snapshot<M>>,
    is_sent: bool,
}

/// On its way from the leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Incoming {
    from: NodeId,
    term: u32,
    place: Place,
    prefix: u64,
    members: Members,
    bytes: u32,
    digest: u64,
    received: Vec<u8>,
}

impl Incoming {
    pub fn new(
        from: NodeId,
        term: u32,
        place: Place,
        prefix: u64,
        members: Members,
        bytes: u32,
        digest: u64,
    ) -> Incoming {
        Incoming { from, term, place, prefix, members, bytes, digest, received: Vec::new() }
    }

    /// How much has come, in hundredths.
    pub fn percent(&self) -> u8 {
        (self.received.len() as u64 * 100 / u64::from(self.bytes.max(1))).min(100) as u8
    }
}

impl<M: Machine> Server<M> {
    /// Nothing is sent to one that has not been heard from. Returns whether a snapshot was begun.
    pub fn maybe_send_snapshot(&mut self, to: NodeId, ctx: &mut Ctx<'_, M>) -> bool {
        let snapshot = Arc::new(self.create_snapshot());
        let Phase::Leader(leader) = &mut self.phase else { return false };
        let Some(progress) = leader.followers.get_mut(&to).filter(|progress| progress.recent_active) else {
            return false;
        };
        progress.become_snapshot(snapshot.place.index);
        self.trace_snapshot(self.me, to, snapshot.place.index);
        ctx.note(
            "{0} has compacted the entries that {1} needs and sends a snapshot at index {2}",
            [self.me.into(), to.into(), snapshot.place.index.into()],
        );
        ctx.mark_as(config::SNAPSHOT_SENT, "snapshot sent to {0}", [to.into()]);
        self.outgoing.insert(to, Outgoing { snapshot, is_sent: false });
        // One that this follower once opened itself may be left, and nobody at its other end.
        ctx.close(to, SNAPSHOT);
        ctx.connect(to, SNAPSHOT);
        true
    }

    pub fn on_snapshot_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        let Some(outgoing) = self.outgoing.get_mut(&peer).filter(|outgoing| !outgoing.is_sent) else { return };
        outgoing.is_sent = true;
        let Snapshot { place, prefix, members, state } = &*outgoing.snapshot;
        let bytes = state.encode();
        let head = Message::Snap {
            term: self.term,
            place: *place,
            prefix: *prefix,
            members: members.clone(),
            bytes: bytes.len() as u32,
            digest: state.digest(),
        };
        ctx.send(peer, head);
        for part in bytes.chunks(self.config.snapshot_chunk as usize) {
            ctx.send(peer, Message::Chunk { bytes: part.into() });
        }
    }

    /// The follower closes the connection when it has everything; any other end is a failure, and it is probed again.
    pub fn on_snapshot_lost(&mut self, peer: NodeId, why: DisconnectReason) {
        self.incoming.take_if(|incoming| incoming.from == peer);
        let Some(outgoing) = self.outgoing.remove(&peer) else { return };
        let Phase::Leader(leader) = &mut self.phase else { return };
        let Some(progress) = leader.followers.get_mut(&peer) else { return };
        if matches!(progress.state, ProgressState::Snapshot(_)) {
            if outgoing.is_sent && why == DisconnectReason::Closed {
                progress.become_probe()
            } else {
                progress.abandon_snapshot()
            }
            progress.flow_paused = true;
        }
    }

    pub fn on_chunk(&mut self, from: NodeId, bytes: &[u8], ctx: &mut Ctx<'_, M>) {
        let Some(incoming) = self.incoming.as_mut().filter(|incoming| incoming.from == from) else { return };
        incoming.received.extend_from_slice(bytes);
        if incoming.received.len() < incoming.bytes as usize {
            return;
        }
        let Some(incoming) = self.incoming.take() else { return };
        ctx.close(from, SNAPSHOT);
        let state = M::decode(&incoming.received);
        if incoming.term == self.term && state.digest() == incoming.digest {
            let Incoming { place, prefix, members, .. } = incoming;
            self.restore(from, Snapshot { place, prefix, members, state });
        }
    }

    /// The state replaces the log, unless the log has that place already.
    fn restore(&mut self, leader: NodeId, snapshot: Snapshot<M>) {
        let (term, place) = (self.term, snapshot.place);
        self.trace_snapshot(leader, self.me, place.index);
        if place.index > self.committed && self.log.has(place) {
            self.committed = place.index;
        } else if place.index > self.committed {
            self.log = Log::after(place, snapshot.prefix);
            self.committed = place.index;
            self.members = snapshot.members.clone();
            self.install(Arc::new(snapshot), false);
        }
        self.send_after_sync(leader, Message::AppResp { term, index: self.committed, hint: None });
    }
}
