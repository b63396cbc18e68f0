//! A member's exit: on SIGTERM (`embed.Etcd.Close`), or after its removal from the cluster.

use raft::message::CLIENT_CHANNEL;
use sim::{DisconnectReason, Event, Span};

use super::Server;
use crate::message::Message;
use crate::{Ctx, Timer, config};

/// The time from learning of its removal until a follower has exited.
const FOLLOWER_EXIT_DELAY: Span = Span::millis(100);
/// A removed leader stays for this long, so that the others learn that its removal is committed (`stopWithDelay`).
const LEADER_EXIT_DELAY: Span = Span::seconds(1);

/// The phases of a graceful shutdown, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Shutdown {
    /// Waiting for the clients' requests and streams to end (`GracefulStop`).
    Draining,
    /// Waiting for the new leader (`TryTransferLeadershipOnShutdown`).
    Transferring,
}

impl Server {
    pub(super) fn stop(&mut self, ctx: &mut Ctx<'_>) {
        if self.shutdown.is_none() {
            ctx.note("{0} shuts down and accepts no new client requests", [ctx.me().into()]);
            self.shutdown = Some(Shutdown::Draining);
            ctx.broadcast(self.clients.iter().copied(), Message::GoAway);
            ctx.set_timer(Timer::Shutdown, self.config.raft.server_timeout);
        }
    }

    pub(super) fn advance_shutdown(&mut self, ctx: &mut Ctx<'_>) {
        match self.shutdown {
            Some(Shutdown::Draining) if self.clients.is_empty() => {
                let mut transferee = None;
                self.with_raft(ctx, |raft, ctx| transferee = raft.transfer_leadership(ctx));
                if transferee.is_none() {
                    return exit(ctx);
                }
                self.shutdown = Some(Shutdown::Transferring);
                ctx.set_timer(Timer::Shutdown, self.config.raft.server_timeout);
            }
            Some(Shutdown::Transferring) if self.raft.lead.is_some_and(|leader| leader != ctx.me()) => exit(ctx),
            None if !self.is_exiting && self.raft.was_removed() => {
                self.is_exiting = true;
                let delay = if self.was_leader { LEADER_EXIT_DELAY } else { FOLLOWER_EXIT_DELAY };
                ctx.set_timer(Timer::Shutdown, delay);
            }
            _ => {}
        }
        self.was_leader = self.raft.is_leader();
    }

    pub(super) fn on_shutdown_timer(&mut self, ctx: &mut Ctx<'_>) {
        match self.shutdown {
            Some(Shutdown::Draining) => {
                while let Some(&peer) = self.clients.first() {
                    ctx.close(peer, CLIENT_CHANNEL);
                    self.remove_client(peer, ctx);
                    self.step_raft(
                        Event::Disconnected { peer, channel: CLIENT_CHANNEL, reason: DisconnectReason::Closed },
                        ctx,
                    );
                }
            }
            Some(Shutdown::Transferring) => exit(ctx),
            None if self.raft.was_removed() => {
                ctx.note("{0} has been permanently removed from the cluster", [ctx.me().into()]);
                exit(ctx);
            }
            // The member was replaying its log, and a later entry added it again.
            None => self.is_exiting = false,
        }
    }
}

fn exit(ctx: &mut Ctx<'_>) {
    ctx.mark(config::MEMBER_STOPPED);
    ctx.exit();
}
