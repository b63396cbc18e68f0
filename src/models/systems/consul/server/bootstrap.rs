//! `bootstrap_expect` for a server that has lost Raft's data (`maybeBootstrap`).
//!
//! Such a server has no configuration, so it votes but does not campaign. It gets one from a leader, or forms a new
//! cluster once all expected servers have reported that they have none either.

use sim::{NodeId, Span};
use swim::Status;

use super::Server;
use crate::{Ctx, Message, Timer};

const RETRY_INTERVAL: Span = Span::seconds(1);

impl Server {
    pub(super) fn start_bootstrap(&mut self, ctx: &mut Ctx<'_>) {
        self.raft.needs_bootstrap = true;
        if self.raft.has_configuration() {
            return;
        }

        let me = ctx.me();
        ctx.note("{0} has no Raft configuration and does not campaign", [me.into()]);
        self.unconfirmed_peers = Some(self.config.raft.initial_voters(me).filter(|id| *id != me).collect());
        self.try_bootstrap(ctx);
    }

    pub(super) fn try_bootstrap(&mut self, ctx: &mut Ctx<'_>) {
        let Some(peers) = self.unconfirmed_peers.as_ref().filter(|_| !self.raft.has_configuration()) else { return };
        let Some(next) = peers.first() else {
            ctx.note("{0} bootstraps a new cluster: all expected servers are empty", [ctx.me().into()]);
            self.raft.needs_bootstrap = false;
            return;
        };

        if peers.iter().all(|id| self.lan.peer(*id).status == Status::Alive) {
            ctx.send(*next, Message::GetPeers);
        }
        ctx.set_timer(Timer::Bootstrap, RETRY_INTERVAL);
    }

    /// A server with a configuration is evidence of a cluster, whose data a new one would replace.
    pub(super) fn on_peers(&mut self, from: NodeId, has_configuration: bool, ctx: &mut Ctx<'_>) {
        if has_configuration {
            self.unconfirmed_peers = None;
        } else if let Some(peers) = self.unconfirmed_peers.as_mut().filter(|peers| peers.contains(&from)) {
            peers.retain(|id| *id != from);
            self.try_bootstrap(ctx);
        }
    }
}
