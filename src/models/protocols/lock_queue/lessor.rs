//! The lessor: times offers, leases and waits for the server that owns the lock table, and sends responses to clients.
//!
//! It never changes the table. An expiry is an ordinary operation, which the server applies through its own disk or
//! through a replicated log.

use machines::key_value::Word;
use machines::lock_table::{EndReason, Lock, LockTable, Notification, Op, Outcome, RequestId};
use sim::{NodeId, Span, Time};
use text::{Text, text};

use super::deadlines::{Deadlines, GrantDeadline};
use super::ghost::RecoveredLock;
use super::message::{LockCommand, Message};
use super::{Config, Ctx, Output, Timer, config};

/// The volatile timers that belong to a lock table.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lessor {
    pub config: Config,
    pub deadlines: Deadlines,
}

/// The action required by a renewal.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Renewal {
    /// Send this response. The table is unchanged, because lease extensions are not persisted.
    Respond(Notification),
    /// Apply this operation: the renewal also acknowledges a pending offer.
    Accept(Op),
}

impl LockCommand {
    /// Returns the table operation for this command; `None` for a renewal.
    pub fn op(&self) -> Option<Op> {
        Some(match self.clone() {
            LockCommand::Acquire { request, resource, wait, lease, .. } => {
                Op::Acquire { request, resource, wait, lease }
            }
            LockCommand::Accept { request, resource, token, .. } => Op::Accept { request, resource, token },
            LockCommand::Release { request, resource, token } => Op::Release { request, resource, token },
            LockCommand::Cancel { request, resource } => Op::Cancel { request, resource },
            LockCommand::Confirm { upto } => Op::Confirm { upto },
            LockCommand::Renew { .. } => return None,
        })
    }
}

impl Lessor {
    pub fn new(config: Config) -> Lessor {
        Lessor { config, deadlines: Deadlines::default() }
    }

    /// Takes over a table. Timers are not persisted, so every lease, offer and wait restarts at its full duration.
    pub fn promote(&mut self, table: &LockTable, ctx: &mut Ctx<'_>) {
        let recovered = |(resource, lock): (&Word, &Lock)| RecoveredLock {
            resource: resource.clone(),
            grant: lock.grant.map(|grant| (grant.request, grant.token)),
            waiters: lock.queue.iter().map(|waiter| waiter.request).collect(),
        };
        ctx.output(Output::Recovered { locks: table.locks().map(recovered).collect() });
        if table.locks().any(|(_, lock)| lock.grant.is_some() || !lock.queue.is_empty()) {
            ctx.note(
                "{0} has the lock table but no timers, so every lease and wait restarts in full",
                [ctx.me().into()],
            );
        }
        for (resource, lock) in table.locks() {
            match lock.grant {
                Some(grant) if grant.is_held => {
                    let span = Span(grant.lease);
                    self.deadlines.start_lease(resource, grant.request, grant.token, span, &self.config, ctx);
                }
                Some(grant) => {
                    self.deadlines.start_offer(resource, grant.request, grant.token, &self.config, ctx);
                    let notification = Notification::Granted { token: grant.token, lease: grant.lease };
                    respond(grant.request, resource, notification, None, true, ctx);
                }
                None => {}
            }
            for waiter in &lock.queue {
                start_wait_timer(waiter.request, waiter.wait, ctx);
            }
        }
    }

    /// Cancels all timers, because another server takes over the table.
    pub fn demote(&mut self, table: &LockTable, ctx: &mut Ctx<'_>) {
        for (resource, lock) in table.locks() {
            self.deadlines.clear(resource, ctx);
            for waiter in &lock.queue {
                ctx.cancel_timer(Timer::Wait(waiter.request));
            }
        }
    }

    /// Returns the table operations that an expired timer calls for.
    pub fn on_timer(&self, timer: &Timer, table: &LockTable, ctx: &mut Ctx<'_>) -> Vec<Op> {
        match timer {
            Timer::Wait(request) => {
                let is_queued = |(_, lock): &(&Word, &Lock)| lock.queue.iter().any(|waiter| waiter.request == *request);
                let lock = table.locks().find(is_queued);
                lock.map(|(resource, _)| Op::TimeOut { request: *request, resource: resource.clone() })
                    .into_iter()
                    .collect()
            }
            Timer::Offer(resource) => {
                let expired = |deadline: &GrantDeadline| Op::ExpireOffer {
                    request: deadline.request,
                    resource: resource.clone(),
                    token: deadline.token,
                };
                self.deadlines.offers.get(resource).map(expired).into_iter().collect()
            }
            Timer::Lease(resource) => {
                let expired = self.deadlines.leases.get(resource);
                expired.map(|deadline| self.expire(resource, *deadline, table, ctx)).into_iter().collect()
            }
            Timer::WallClockCheck => {
                let expired = self.deadlines.expired_by_wall_clock(ctx);
                expired.into_iter().map(|(resource, deadline)| self.expire(&resource, deadline, table, ctx)).collect()
            }
            _ => Vec::new(),
        }
    }

    fn expire(&self, resource: &Word, deadline: GrantDeadline, table: &LockTable, ctx: &mut Ctx<'_>) -> Op {
        let GrantDeadline { request, token, since, span, .. } = deadline;
        let lasted = ctx.monotonic().since(since);
        if table.grant(resource).is_some_and(|grant| (grant.request, grant.token) == (request, token)) {
            ctx.output(Output::LeaseExpired { token, lasted, term: span });
        }
        Op::Expire { request, resource: resource.clone(), token }
    }

    /// Restarts the lease if `request` and `token` still hold the lock.
    pub fn on_renew(
        &mut self,
        request: RequestId,
        resource: &Word,
        token: u64,
        table: &LockTable,
        ctx: &mut Ctx<'_>,
    ) -> Renewal {
        let current = table.grant(resource).filter(|grant| (grant.request, grant.token) == (request, token));
        match current {
            Some(grant) if grant.is_held => {
                // The lease timer starts, at its full duration, only once the acceptance is durable.
                if self.deadlines.leases.contains_key(resource) {
                    self.deadlines.start_lease(resource, request, token, Span(grant.lease), &self.config, ctx);
                }
                Renewal::Respond(Notification::Renewed { token })
            }
            Some(_) => Renewal::Accept(Op::Accept { request, resource: resource.clone(), token }),
            None => Renewal::Respond(Notification::Lost { token }),
        }
    }

    /// Acts on the outcomes of a table operation: starts and cancels timers, and responds to clients.
    ///
    /// `sent` is the client's timestamp, to be echoed. `is_retry` suppresses the duplicate note for a routine retry.
    pub fn announce(&mut self, outcomes: Vec<Outcome>, sent: Option<Time>, is_retry: bool, ctx: &mut Ctx<'_>) {
        let mut is_duplicate = false;
        for outcome in outcomes {
            match outcome {
                Outcome::Notify { request, resource, notification } => {
                    respond(request, &resource, notification, sent, is_duplicate, ctx)
                }
                Outcome::Repeated { request } => {
                    is_duplicate = true;
                    if !is_retry {
                        ctx.mark_as(
                            config::DUPLICATE_REQUEST,
                            "duplicate request from {0}",
                            [NodeId(request.client).into()],
                        );
                    }
                    // With `notify all`, every waiter retries after each release; that is not worth a note.
                    if !is_retry && !self.config.rules.wakes_all {
                        let client = NodeId(request.client);
                        ctx.note(
                            "{0} detects a duplicate request from {1} and does not apply it again",
                            [ctx.me().into(), client.into()],
                        );
                    }
                }
                outcome => {
                    is_duplicate = false;
                    self.handle_outcome(outcome, ctx);
                }
            }
        }
    }

    fn handle_outcome(&mut self, outcome: Outcome, ctx: &mut Ctx<'_>) {
        match outcome {
            Outcome::Enqueued { request, resource, wait } => {
                ctx.mark_as(
                    config::QUEUED,
                    "{0} queued for lock \"{1}\"",
                    [NodeId(request.client).into(), Text::verbatim(&resource).into()],
                );
                ctx.output(Output::Enqueued { request, resource });
                start_wait_timer(request, wait, ctx);
            }
            Outcome::Left { request } => {
                ctx.cancel_timer(Timer::Wait(request));
                ctx.output(Output::Dequeued { request });
            }
            Outcome::Offered { request, resource, token } => {
                ctx.cancel_timer(Timer::Wait(request));
                let client = NodeId(request.client);
                ctx.mark_as(
                    config::OFFERED,
                    "lock \"{1}\" offered to {0} (token {2})",
                    [client.into(), Text::verbatim(&resource).into(), token.into()],
                );
                ctx.note(
                    "{0} offers lock \"{1}\" to {2} with fencing token {3}",
                    [ctx.me().into(), Text::verbatim(&resource).into(), client.into(), token.into()],
                );
                self.deadlines.start_offer(&resource, request, token, &self.config, ctx);
                let in_order = !self.config.rules.wakes_all;
                ctx.output(Output::Offered { request, resource, token, in_order });
            }
            Outcome::Held { request, resource, token, lease } => {
                ctx.mark_as(
                    config::HELD,
                    "lock \"{1}\" held by {0} (token {2})",
                    [NodeId(request.client).into(), Text::verbatim(&resource).into(), token.into()],
                );
                self.deadlines.start_lease(&resource, request, token, Span(lease), &self.config, ctx);
                ctx.output(Output::Held { resource, token });
            }
            Outcome::Ended { request, resource, token, reason, presented_token } => {
                self.deadlines.clear(&resource, ctx);
                let template = match reason {
                    EndReason::Released => "Lock \"{1}\", held by {0} with token {2}, is released",
                    EndReason::Cancelled => "{0} cancels its request, which frees lock \"{1}\"",
                    EndReason::Expired => "The lease of {0} on lock \"{1}\" expires (token {2})",
                    EndReason::OfferExpired => {
                        "{0} did not acknowledge the offer of lock \"{1}\" in time and loses its turn"
                    }
                };
                let client = NodeId(request.client);
                ctx.note(template, [client.into(), Text::verbatim(&resource).into(), token.into()]);
                let (milestone, template) = match reason {
                    EndReason::Released => (config::RELEASED, "lock \"{1}\" released (the holder was {0})"),
                    EndReason::Cancelled => (config::CANCELLED, "request of {0} for lock \"{1}\" cancelled"),
                    EndReason::Expired => (config::LEASE_EXPIRED, "lease of {0} on lock \"{1}\" expired"),
                    EndReason::OfferExpired => (config::OFFER_EXPIRED, "offer of lock \"{1}\" to {0} expired"),
                };
                ctx.mark_as(milestone, template, [client.into(), Text::verbatim(&resource).into()]);
                ctx.output(Output::Ended { resource, token, how: reason, request_token: presented_token });
            }
            Outcome::Forgotten { upto } => {
                ctx.mark_as(config::REQUEST_COMPLETED, "request of {0} completed", [NodeId(upto.client).into()]);
            }
            Outcome::Repeated { .. } | Outcome::Notify { .. } => {}
        }
    }

    /// Reports a deadlock if `client` is part of a cycle of waits.
    pub fn report_deadlock(table: &LockTable, client: u16, ctx: &mut Ctx<'_>) {
        let Some(cycle) = table.find_cycle(client) else { return };
        let wait = |(client, resource): &(u16, Word)| {
            text!(
                "{client} waits for lock \"{resource}\"",
                resource = Text::verbatim(resource),
                client = format!("c{}", client + 1)
            )
        };
        let is_queued = Text::clauses(cycle.iter().map(wait));
        ctx.mark_as(config::DEADLOCK, "deadlock: {0}", [is_queued.clone().into()]);
        ctx.note("Deadlock detected: {0}", [is_queued.into()]);
    }
}

fn respond(
    request: RequestId,
    resource: &Word,
    notification: Notification,
    sent: Option<Time>,
    is_duplicate: bool,
    ctx: &mut Ctx<'_>,
) {
    let args = || [NodeId(request.client).into(), Text::verbatim(resource).into()];
    match notification {
        Notification::NotHolder { .. } => {
            ctx.mark_as(config::STALE_RELEASE, "stale release of lock \"{1}\" by {0} refused", args());
            ctx.note("{0} tries to release lock \"{1}\" but is not the holder; the release is rejected", args());
        }
        Notification::TimedOut if !is_duplicate => {
            ctx.mark_as(config::TIMED_OUT, "{0} timed out waiting for lock \"{1}\"", args());
            ctx.note("{0} times out waiting for lock \"{1}\"", args());
            ctx.output(Output::EndReported { request });
        }
        Notification::Cancelled if !is_duplicate => {
            ctx.mark_as(config::CANCELLED, "request of {0} for lock \"{1}\" cancelled", args());
            ctx.output(Output::EndReported { request });
        }
        _ => {}
    }
    let resource = resource.clone();
    ctx.send(
        NodeId(request.client),
        Message::News { request, resource, news: notification, sent, duplicate: is_duplicate },
    );
}

fn start_wait_timer(request: RequestId, wait: Option<u64>, ctx: &mut Ctx<'_>) {
    if let Some(wait) = wait {
        ctx.set_timer(Timer::Wait(request), Span(wait));
    }
}
