//! Autopilot (hashicorp/raft-autopilot): promotes stable non-voters and removes dead servers.

use raft::members::ChangeStep;
use sim::{NodeId, Span};
use swim::Status;

use super::Server;
use crate::{Ctx, Timer};

/// How often the servers' health is sampled (`ServerHealthInterval`).
const SERVER_HEALTH_INTERVAL: Span = Span::seconds(2);
/// How often Autopilot promotes and removes servers (`AutopilotInterval`).
const AUTOPILOT_INTERVAL: Span = Span::seconds(10);
/// A server that lags by more entries is unhealthy (`max_trailing_logs`).
const MAX_TRAILING_LOGS: u64 = 250;

impl Server {
    pub(super) fn start_autopilot(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::Autopilot, AUTOPILOT_INTERVAL);
        self.update_server_health(ctx);
    }

    /// Records since when each follower has been alive, in contact and caught up (`ServerState.isHealthy`).
    pub(super) fn update_server_health(&mut self, ctx: &mut Ctx<'_>) {
        let Some(leader) = &mut self.leader else { return };
        ctx.set_timer(Timer::ServerHealth, SERVER_HEALTH_INTERVAL);
        let (raft, now) = (&self.raft, ctx.monotonic());
        for id in self.config.raft.server_ids() {
            let is_healthy = self.lan.peer(id).status == Status::Alive
                && raft.last_contact(id).is_some_and(|at| now.since(at) <= self.config.raft.leader_lease)
                && raft
                    .progress(id)
                    .is_some_and(|progress| progress.matched + MAX_TRAILING_LOGS >= raft.log.last_index());
            if !is_healthy {
                leader.stable_since.remove(&id);
            } else if !leader.stable_since.contains_key(&id) {
                leader.stable_since.insert(id, now);
            }
        }
    }

    pub(super) fn run_autopilot(&mut self, ctx: &mut Ctx<'_>) {
        let Some(leader) = &mut self.leader else { return };
        ctx.set_timer(Timer::Autopilot, AUTOPILOT_INTERVAL);
        let is_stable = |id: &&NodeId| {
            let since = leader.stable_since.get(*id);
            since.is_some_and(|since| ctx.monotonic().since(*since) >= self.config.server_stabilization_time)
        };
        leader.changes.extend(self.raft.members.learners.iter().filter(is_stable).map(|id| ChangeStep::AddVoter(*id)));
        if self.config.cleanup_dead_servers {
            self.prune_dead_servers(ctx);
        }
    }

    /// Removes peers that Serf does not know and force-leaves failed ones, non-voters first (`pruneDeadServers`). Each
    /// group loses at most a minority of the known servers, and `min_quorum` of them remain (`adjudicateRemoval`).
    fn prune_dead_servers(&mut self, ctx: &mut Ctx<'_>) {
        let members = self.raft.members.clone();
        let mut known = members.all_members().into_iter().filter(|id| self.lan.peer(*id).is_listed()).count() as u64;
        for (is_stale, is_voter) in [(true, false), (true, true), (false, false), (false, true)] {
            let mut max_removals = known.saturating_sub(1) / 2;
            for &id in if is_voter { &members.voters } else { &members.learners } {
                let peer = self.lan.peer(id);
                let is_dead = if is_stale { !peer.is_listed() } else { peer.status == Status::Failed };
                if !is_dead || (is_voter && max_removals == 0) {
                    continue;
                }
                if is_stale {
                    self.queue_change(ChangeStep::Remove(id));
                } else if known <= self.config.min_quorum {
                    ctx.note(
                        "Autopilot on {0} keeps dead server {1} because of min_quorum",
                        [ctx.me().into(), id.into()],
                    );
                } else {
                    ctx.note("Autopilot on {0} cleans up dead server {1}", [ctx.me().into(), id.into()]);
                    (known, max_removals) = (known - 1, max_removals.saturating_sub(1));
                    self.remove_failed_node(id, ctx);
                }
            }
        }
    }
}
