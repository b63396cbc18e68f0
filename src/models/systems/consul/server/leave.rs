//! A server's graceful leave (`Server.Leave`).

use raft::members::ChangeStep;
use sim::{Event, Span};
use swim::Lifecycle;

use super::Server;
use crate::gossip::{self, Pool};
use crate::{Ctx, Timer};

/// How long a server that has left keeps running, so that agents can move to other servers (`leave_drain_time`).
const LEAVE_DRAIN_TIME: Span = Span::seconds(5);
/// How long it then waits to be removed from the Raft configuration (`raftRemoveGracePeriod`).
const RAFT_REMOVE_GRACE_PERIOD: Span = Span::seconds(5);

/// The phases of a leave, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LeavePhase {
    TransferringLeadership,
    LeavingWan,
    LeavingLan,
    Draining,
    AwaitingRemoval,
}

impl Server {
    pub fn is_leaving(&self) -> bool {
        self.leave.is_some()
    }

    /// Whether the server has left gossip and fails RPCs with `No cluster leader`, which agents retry elsewhere.
    pub(super) fn is_draining(&self) -> bool {
        self.leave >= Some(LeavePhase::Draining)
    }

    pub(super) fn start_leave(&mut self, ctx: &mut Ctx<'_>) {
        if self.leave.is_none() {
            self.leave = Some(LeavePhase::TransferringLeadership);
            self.with_raft(&mut |raft, ctx| _ = raft.transfer_leadership(ctx), ctx);
        }
    }

    /// Advances past every phase that has finished.
    pub(super) fn advance_leave(&mut self, ctx: &mut Ctx<'_>) {
        if self.leave == Some(LeavePhase::TransferringLeadership) && !self.raft.is_transferring() {
            // If the transfer failed, the leader removes itself.
            self.queue_change(ChangeStep::Remove(ctx.me()));
            self.leave = Some(LeavePhase::LeavingWan);
            self.step_gossip(Pool::Wan, Event::Input(swim::Input::Leave), ctx);
        }
        let has_left_wan = self.wan.as_ref().is_none_or(|wan| wan.lifecycle == Lifecycle::Shutdown);
        if self.leave == Some(LeavePhase::LeavingWan) && has_left_wan {
            self.leave = Some(LeavePhase::LeavingLan);
            self.step_gossip(Pool::Lan, Event::Input(swim::Input::Leave), ctx);
        }
        if self.leave == Some(LeavePhase::LeavingLan) && self.lan.lifecycle == Lifecycle::Shutdown {
            self.leave = Some(LeavePhase::Draining);
            ctx.set_timer(Timer::Shutdown, LEAVE_DRAIN_TIME);
        }
        if self.leave == Some(LeavePhase::AwaitingRemoval)
            && (self.raft.is_leader() || !self.raft.members.contains(ctx.me()))
        {
            gossip::exit(ctx);
        }
    }

    pub(super) fn on_leave_timer(&mut self, ctx: &mut Ctx<'_>) {
        if self.leave == Some(LeavePhase::Draining) {
            self.leave = Some(LeavePhase::AwaitingRemoval);
            ctx.set_timer(Timer::Shutdown, RAFT_REMOVE_GRACE_PERIOD);
        } else {
            gossip::exit(ctx);
        }
    }
}
