//! Writes that wait for backups. The wait ends with enough acknowledgements, a cancellation or the semi-sync timeout.

use machines::key_value::Response;
use sim::NodeId;

use super::Timer;
use super::config::{self, Durability, WaitPoint};
use super::ghost::Output;
use super::message::Reply;
use super::node::{Ctx, Server, ServerRole};
use super::primary::Primary;
use super::reason::Reason;
use super::request::Request;

/// A logged write whose client has no response yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingWrite {
    pub request: Request,
    /// The result, once the write has been applied.
    answer: Option<Response>,
    /// The client or the operator has cancelled the wait for backups.
    is_cancelled: bool,
}

impl PendingWrite {
    pub fn new(request: Request) -> PendingWrite {
        PendingWrite { request, answer: None, is_cancelled: false }
    }
}

impl Server {
    /// Records the replicated index, resumes semi-sync if the backups have caught up, and starts the semi-sync timers
    /// of newly durable entries.
    pub fn on_replicated(&mut self, upto: u64, ctx: &mut Ctx<'_>) {
        let (durable, enough) = (self.journal.durable_index(), self.has_enough_backups());
        let ServerRole::Primary(primary) = &mut self.role else { return };
        primary.confirmed = primary.confirmed.max(upto);
        if primary.is_async_fallback && enough && upto == durable {
            primary.is_async_fallback = false;
            ctx.mark(config::SEMI_SYNC_ON);
        }
        let last_timed = primary.timer_index.max(primary.confirmed);
        primary.timer_index = durable;
        if !primary.is_async_fallback {
            for index in last_timed + 1..=durable {
                self.start_semi_sync_timer(index, ctx);
            }
        }
    }

    /// Returns the index up to which the primary may commit.
    pub fn target_commit_index(&self, primary: &Primary) -> u64 {
        let durable = self.journal.durable_index();
        if primary.is_async_fallback || self.config.wait_point == WaitPoint::AfterCommit {
            return durable;
        }
        // The log is applied in order, so a cancelled write also exposes all earlier ones.
        let cancelled = primary.pending_writes.iter().filter(|(index, write)| write.is_cancelled && **index <= durable);
        cancelled.map(|(index, _)| *index).fold(primary.confirmed, u64::max)
    }

    pub fn start_semi_sync_timer(&self, index: u64, ctx: &mut Ctx<'_>) {
        if self.can_fall_back_to_async() {
            ctx.set_timer(Timer::SemiSync(index), self.config.semi_sync_timeout);
        }
    }

    pub fn cancel_semi_sync_timer(&self, index: u64, ctx: &mut Ctx<'_>) {
        if self.can_fall_back_to_async() {
            ctx.cancel_timer(Timer::SemiSync(index));
        }
    }

    fn can_fall_back_to_async(&self) -> bool {
        self.config.durability == Durability::Preferred && self.config.required_acks() > 0
    }

    /// Falls back to asynchronous replication, after a write or a new primary has waited too long for backups.
    pub fn on_semi_sync_timeout(&mut self, ctx: &mut Ctx<'_>) {
        let ServerRole::Primary(primary) = &mut self.role else { return };
        primary.is_async_fallback = true;
        ctx.mark(config::SEMI_SYNC_OFF);
        ctx.note("{0} times out waiting for backups and falls back to asynchronous replication", [self.me.into()]);
        self.advance_commit(ctx);
    }

    /// Handles a client's `Cancel`: fails its delayed read, or ends its write's wait for backups.
    pub fn on_cancel(&mut self, client: NodeId, number: u64, ctx: &mut Ctx<'_>) {
        let is_target = |request: &Request| request.client == client && request.number == number;
        if let Some(index) = self.delayed_reads.iter().position(is_target) {
            let request = self.delayed_reads.remove(index);
            self.reply(&request, Reply::Refused(Reason::Cancelled), ctx);
            return;
        }
        self.cancel_waits(|write| is_target(&write.request), ctx);
    }

    /// Handles the operator's `cancel`: ends the wait of every pending write.
    pub fn cancel_all_waits(&mut self, ctx: &mut Ctx<'_>) {
        self.cancel_waits(|_| true, ctx);
    }

    fn cancel_waits(&mut self, is_target: impl Fn(&PendingWrite) -> bool, ctx: &mut Ctx<'_>) {
        let mut found = false;
        if let ServerRole::Primary(primary) = &mut self.role {
            for (_, write) in primary.pending_writes.iter_mut().filter(|(_, write)| is_target(write)) {
                write.is_cancelled = true;
                found = true;
            }
        }
        if !found {
            ctx.note("{0} has no pending write to cancel", [self.me.into()]);
            return;
        }
        ctx.mark(config::WAIT_CANCELLED);
        self.advance_commit(ctx);
    }

    /// Stores the result of the entry just applied, if a client is waiting for it.
    pub fn record_write_result(&mut self, answer: Response, ctx: &mut Ctx<'_>) {
        let ServerRole::Primary(primary) = &mut self.role else { return };
        let Some(write) = primary.pending_writes.get_mut(&self.applied) else { return };
        write.answer = Some(answer);
        self.reply_to_finished_writes(ctx);
    }

    /// Responds to every write that is applied and no longer has to wait for backups.
    pub fn reply_to_finished_writes(&mut self, ctx: &mut Ctx<'_>) {
        let ServerRole::Primary(primary) = &self.role else { return };
        let (confirmed, is_async_fallback) = (primary.confirmed, primary.is_async_fallback);
        let is_finished =
            |index: u64, write: &PendingWrite| index <= confirmed || is_async_fallback || write.is_cancelled;
        let applied = primary.pending_writes.iter().filter(|(_, write)| write.answer.is_some());
        let finished: Vec<u64> =
            applied.filter(|(index, write)| is_finished(**index, write)).map(|(index, _)| *index).collect();
        for index in finished {
            self.reply_to_write(index, index <= confirmed, ctx);
        }
    }

    fn reply_to_write(&mut self, index: u64, is_confirmed: bool, ctx: &mut Ctx<'_>) {
        let ServerRole::Primary(primary) = &mut self.role else { return };
        let Some(PendingWrite { request, answer: Some(answer), is_cancelled }) = primary.pending_writes.remove(&index)
        else {
            return;
        };
        let at = self.journal.log().position_at(index).unwrap_or_default();
        self.cancel_semi_sync_timer(index, ctx);
        ctx.output(Output::Acknowledged { position: at, is_confirmed });
        let needs_warning = is_cancelled && !is_confirmed;
        let reply = if needs_warning { Reply::DoneWithWarning { answer, at } } else { Reply::Done { answer, at } };
        self.reply(&request, reply, ctx);
    }
}
