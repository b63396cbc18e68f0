//! Node IDs. A server that has lost its `node-id` file comes back as a new Raft peer at the old address.
//!
//! Consul gossips the ID as a Serf tag and keeps it in the Raft configuration. Here gossip and Raft identify a server by
//! its address, so the server sends a changed ID to the leader, which records it in the store.

use raft::members::{Change, ChangeStep};
use sim::NodeId;
use swim::Status;

use super::Server;
use crate::disk::{NODE_ID_FILE, Record};
use crate::store::Request;
use crate::{Ctx, Message, config};

/// Generates and persists a node ID (`setupNodeID`). The time makes it differ from all earlier IDs of this server.
pub(super) fn generate(ctx: &mut Ctx<'_>) -> u64 {
    let node_id = ctx.monotonic().0 + 1;
    ctx.note("{0} has no node ID and generates a new one", [ctx.me().into()]);
    ctx.write(Record::NodeId(node_id));
    ctx.sync(NODE_ID_FILE);
    node_id
}

impl Server {
    /// Whether this server's store lists it under another node ID.
    pub fn has_unrecorded_node_id(&self) -> bool {
        self.raft.machine.node_id(self.raft.me) != self.node_id
    }

    /// Called on each of the leader's heartbeats, so that the ID is sent again until it is recorded.
    pub(super) fn announce_node_id(&self, leader: NodeId, ctx: &mut Ctx<'_>) {
        if self.has_unrecorded_node_id() {
            ctx.send(leader, Message::NodeId(self.node_id));
        }
    }

    /// Replaces a voter whose node ID has changed with a non-voter (Autopilot's `AddServer`). Does nothing if that is not
    /// possible now.
    pub(super) fn on_node_id(&mut self, server: NodeId, node_id: u64, ctx: &mut Ctx<'_>) {
        let is_current = self.leader.as_ref().is_some_and(|leader| self.raft.applied >= leader.barrier);
        if !is_current || self.raft.machine.node_id(server) == node_id || self.lan.peer(server).status != Status::Alive
        {
            return;
        }
        if self.raft.members.is_voter(server) && !self.remove_duplicate_address(server, ctx) {
            return;
        }
        self.submit(&Request::SetNodeId { server, node_id }, ctx);
        let Some(leader) = &mut self.leader else { return };
        leader.barrier = self.raft.log.last_index();
        leader.stable_since.remove(&server);
        leader.changes.retain(|step| step.server() != server);
        leader.changes.push(ChangeStep::AddLearner(server));
    }

    /// Starts to remove a voter. Returns false if another change is in progress or the other voters are not a majority.
    fn remove_duplicate_address(&mut self, server: NodeId, ctx: &mut Ctx<'_>) -> bool {
        if !self.raft.members.has_quorum(&|id| id != server) {
            return false;
        }
        let mut is_started = false;
        let change = Change(vec![ChangeStep::Remove(server)]);
        self.with_raft(&mut |raft, ctx| is_started = raft.propose_own_change(change.clone(), ctx), ctx);
        if is_started {
            ctx.note(
                "{0} removes {1} from the Raft configuration: its node ID has changed",
                [ctx.me().into(), server.into()],
            );
            ctx.mark_as(config::SERVER_REMOVED, "server {0} removed", [server.into()]);
        }
        is_started
    }
}
