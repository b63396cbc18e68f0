//! How a write waits for backups, and how its wait ends: it is confirmed, it is cancelled, or the primary gives up.

use machines::key_value::Response;
use sim::NodeId;

use super::Timer;
use super::config::{self, Durability, WaitPoint};
use super::ghost::Output;
use super::message::Reply;
use super::node::{Ctx, Duty, Server};
use super::primary::Primary;
use super::reason::Reason;
use super::request::Request;

/// A write in the log, whose client has no answer yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Waiting {
    pub request: Request,
    /// Since it was performed.
    answer: Option<Response>,
    /// Somebody has ended its wait for backups.
    is_cancelled: bool,
}

impl Waiting {
    pub fn new(request: Request) -> Waiting {
        Waiting { request, answer: None, is_cancelled: false }
    }
}

impl Server {
    /// More may be on as many disks as the mode asks for.
    pub fn on_confirmed(&mut self, upto: u64, ctx: &mut Ctx<'_>) {
        let (durable, enough) = (self.journal.durable(), self.has_enough_backups());
        let Duty::Primary(primary) = &mut self.duty else { return };
        primary.confirmed = primary.confirmed.max(upto);
        if primary.is_alone && enough && upto == durable {
            primary.is_alone = false;
            ctx.mark(config::SEMI_SYNC_ON);
        }
        let begun = primary.timed.max(primary.confirmed);
        primary.timed = durable;
        if !primary.is_alone {
            for index in begun + 1..=durable {
                self.begin_wait(index, ctx);
            }
        }
    }

    /// How far the primary performs its log.
    pub fn commit_point(&self, primary: &Primary) -> u64 {
        let durable = self.journal.durable();
        if primary.is_alone || self.config.wait_point == WaitPoint::AfterCommit {
            return durable;
        }
        // There is one log, performed in order: what stands before a write whose wait was cancelled is shown with it.
        let cancelled = primary.waiting.iter().filter(|(index, waiting)| waiting.is_cancelled && **index <= durable);
        cancelled.map(|(index, _)| *index).fold(primary.confirmed, u64::max)
    }

    pub fn begin_wait(&self, index: u64, ctx: &mut Ctx<'_>) {
        if self.can_give_up() {
            ctx.set_timer(Timer::Wait(index), self.config.semi_sync_timeout);
        }
    }

    pub fn end_wait(&self, index: u64, ctx: &mut Ctx<'_>) {
        if self.can_give_up() {
            ctx.cancel_timer(Timer::Wait(index));
        }
    }

    fn can_give_up(&self) -> bool {
        self.config.durability == Durability::Preferred && self.config.needed() > 0
    }

    /// A write has waited for too long, or a new primary for the backups that it is to begin with.
    pub fn on_waited(&mut self, ctx: &mut Ctx<'_>) {
        let Duty::Primary(primary) = &mut self.duty else { return };
        primary.is_alone = true;
        ctx.mark(config::SEMI_SYNC_OFF);
        ctx.note("{0} times out waiting for backups and falls back to asynchronous replication", [self.me.into()]);
        self.commit(ctx);
    }

    /// A client asks not to wait any longer.
    pub fn on_cancel(&mut self, client: NodeId, number: u64, ctx: &mut Ctx<'_>) {
        let is_its = |request: &Request| request.client == client && request.number == number;
        if let Some(place) = self.parked.iter().position(is_its) {
            let request = self.parked.remove(place);
            self.reply(&request, Reply::Refused(Reason::Cancelled), ctx);
            return;
        }
        self.cancel(|waiting| is_its(&waiting.request), ctx);
    }

    /// The operator's word: no write that waits now is to wait any longer.
    pub fn cancel_all(&mut self, ctx: &mut Ctx<'_>) {
        self.cancel(|_| true, ctx);
    }

    fn cancel(&mut self, is_meant: impl Fn(&Waiting) -> bool, ctx: &mut Ctx<'_>) {
        let mut is_any = false;
        if let Duty::Primary(primary) = &mut self.duty {
            for (_, waiting) in primary.waiting.iter_mut().filter(|(_, waiting)| is_meant(waiting)) {
                waiting.is_cancelled = true;
                is_any = true;
            }
        }
        if !is_any {
            ctx.note("{0} has no pending write to cancel", [self.me.into()]);
            return;
        }
        ctx.mark(config::WAIT_CANCELLED);
        self.commit(ctx);
    }

    /// The entry just performed may be one that a client waits for.
    pub fn answer_writer(&mut self, answer: Response, ctx: &mut Ctx<'_>) {
        let Duty::Primary(primary) = &mut self.duty else { return };
        let Some(waiting) = primary.waiting.get_mut(&self.applied) else { return };
        waiting.answer = Some(answer);
        self.answer_writers(ctx);
    }

    /// Answers those whose write was performed and need not wait any longer.
    pub fn answer_writers(&mut self, ctx: &mut Ctx<'_>) {
        let Duty::Primary(primary) = &self.duty else { return };
        let (confirmed, is_alone) = (primary.confirmed, primary.is_alone);
        let may_end = |index: u64, waiting: &Waiting| index <= confirmed || is_alone || waiting.is_cancelled;
        let performed = primary.waiting.iter().filter(|(_, waiting)| waiting.answer.is_some());
        let ended: Vec<u64> =
            performed.filter(|(index, waiting)| may_end(**index, waiting)).map(|(index, _)| *index).collect();
        for index in ended {
            self.answer(index, index <= confirmed, ctx);
        }
    }

    fn answer(&mut self, index: u64, is_confirmed: bool, ctx: &mut Ctx<'_>) {
        let Duty::Primary(primary) = &mut self.duty else { return };
        let Some(Waiting { request, answer: Some(answer), is_cancelled }) = primary.waiting.remove(&index) else {
            return;
        };
        let at = self.journal.log().at(index).unwrap_or_default();
        self.end_wait(index, ctx);
        ctx.output(Output::Acknowledged { position: at, is_confirmed });
        let is_warned = is_cancelled && !is_confirmed;
        let reply = if is_warned { Reply::DoneWithWarning { answer, at } } else { Reply::Done { answer, at } };
        self.reply(&request, reply, ctx);
    }
}
