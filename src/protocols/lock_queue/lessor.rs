//! The lessor: it times offers, leases and waits for whoever keeps the lock table, and tells clients what their requests
//! came to. It changes no table: that a time is over is an operation like any other, which its keeper performs, on its own
//! disk or by a log that several share.

use machines::key_value::Word;
use machines::lock_table::{EndReason, Lock, LockTable, Notification, Op, Outcome, RequestId};
use sim::{NodeId, Span, Time};
use text::{Text, text};

use super::ghost::Found;
use super::message::{Message, Order};
use super::terms::{Term, Terms};
use super::{Config, Ctx, Output, Timer, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lessor {
    pub config: Config,
    pub terms: Terms,
}

/// What to do for a renewal.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Renewal {
    /// It changes no table: that a lease lasts longer is on nobody's disk.
    Tell(Notification),
    /// The offer is acknowledged by it.
    Accept(Op),
}

impl Order {
    /// What the order asks of the table; a renewal asks nothing of it.
    pub fn op(&self) -> Option<Op> {
        Some(match self.clone() {
            Order::Acquire { request, resource, wait, lease, .. } => Op::Acquire { request, resource, wait, lease },
            Order::Accept { request, resource, token, .. } => Op::Accept { request, resource, token },
            Order::Release { request, resource, token } => Op::Release { request, resource, token },
            Order::Cancel { request, resource } => Op::Cancel { request, resource },
            Order::Confirm { upto } => Op::Confirm { upto },
            Order::Renew { .. } => return None,
        })
    }
}

impl Lessor {
    pub fn new(config: Config) -> Lessor {
        Lessor { config, terms: Terms::default() }
    }

    /// Takes over a table: no lease, offer or wait is on any disk, and each begins anew with its full term.
    pub fn begin(&mut self, table: &LockTable, ctx: &mut Ctx<'_>) {
        let found = |(resource, lock): (&Word, &Lock)| Found {
            resource: resource.clone(),
            grant: lock.grant.map(|grant| (grant.request, grant.token)),
            line: lock.queue.iter().map(|ticket| ticket.request).collect(),
        };
        ctx.output(Output::Recovered { locks: table.locks().map(found).collect() });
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
                    self.terms.lease(resource, grant.request, grant.token, span, &self.config, ctx);
                }
                Some(grant) => {
                    self.terms.offer(resource, grant.request, grant.token, &self.config, ctx);
                    let news = Notification::Granted { token: grant.token, lease: grant.lease };
                    tell(grant.request, resource, news, None, true, ctx);
                }
                None => {}
            }
            for ticket in &lock.queue {
                await_turn(ticket.request, ticket.wait, ctx);
            }
        }
    }

    /// Somebody else keeps the table from now on.
    pub fn end(&mut self, table: &LockTable, ctx: &mut Ctx<'_>) {
        for (resource, lock) in table.locks() {
            self.terms.end(resource, ctx);
            for ticket in &lock.queue {
                ctx.cancel_timer(Timer::Wait(ticket.request));
            }
        }
    }

    /// What the end of a time asks of the table.
    pub fn on_timer(&self, timer: &Timer, table: &LockTable, ctx: &mut Ctx<'_>) -> Vec<Op> {
        match timer {
            Timer::Wait(request) => {
                let waits = |(_, lock): &(&Word, &Lock)| lock.queue.iter().any(|ticket| ticket.request == *request);
                let found = table.locks().find(waits);
                found
                    .map(|(resource, _)| Op::TimeOut { request: *request, resource: resource.clone() })
                    .into_iter()
                    .collect()
            }
            Timer::Offer(resource) => {
                let over = |term: &Term| Op::ExpireOffer {
                    request: term.request,
                    resource: resource.clone(),
                    token: term.token,
                };
                self.terms.offers.get(resource).map(over).into_iter().collect()
            }
            Timer::Lease(resource) => {
                let over = self.terms.leases.get(resource);
                over.map(|term| self.expire(resource, *term, table, ctx)).into_iter().collect()
            }
            Timer::Wall => {
                let over = self.terms.over_by_wall(ctx);
                over.into_iter().map(|(resource, term)| self.expire(&resource, term, table, ctx)).collect()
            }
            _ => Vec::new(),
        }
    }

    fn expire(&self, resource: &Word, term: Term, table: &LockTable, ctx: &mut Ctx<'_>) -> Op {
        let Term { request, token, since, span, .. } = term;
        let lasted = ctx.monotonic().since(since);
        if table.grant(resource).is_some_and(|grant| (grant.request, grant.token) == (request, token)) {
            ctx.output(Output::LeaseExpired { token, lasted, term: span });
        }
        Op::Expire { request, resource: resource.clone(), token }
    }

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
                // Before the acceptance is on disk there is no lease yet; it begins in full then.
                if self.terms.leases.contains_key(resource) {
                    self.terms.lease(resource, request, token, Span(grant.lease), &self.config, ctx);
                }
                Renewal::Tell(Notification::Renewed { token })
            }
            Some(_) => Renewal::Accept(Op::Accept { request, resource: resource.clone(), token }),
            None => Renewal::Tell(Notification::Lost { token }),
        }
    }

    /// What an operation came to: times begin and end, and clients are told. `sent` is what the client wrote on what is
    /// answered; `quiet` that it only asked again to be sure, which is nothing new.
    pub fn announce(&mut self, outcomes: Vec<Outcome>, sent: Option<Time>, quiet: bool, ctx: &mut Ctx<'_>) {
        let mut again = false;
        for outcome in outcomes {
            match outcome {
                Outcome::Notify { request, resource, notification: news } => {
                    tell(request, &resource, news, sent, again, ctx)
                }
                Outcome::Repeated { request } => {
                    again = true;
                    if !quiet {
                        ctx.mark_as(config::REPEATED, "duplicate request from {0}", [NodeId(request.client).into()]);
                    }
                    // Where all are woken, all ask again.
                    if !quiet && !self.config.rules.wakes_all {
                        let client = NodeId(request.client);
                        ctx.note(
                            "{0} detects a duplicate request from {1} and does not apply it again",
                            [ctx.me().into(), client.into()],
                        );
                    }
                }
                outcome => {
                    again = false;
                    self.enact(outcome, ctx);
                }
            }
        }
    }

    fn enact(&mut self, outcome: Outcome, ctx: &mut Ctx<'_>) {
        match outcome {
            Outcome::Enqueued { request, resource, wait } => {
                ctx.mark_as(
                    config::QUEUED,
                    "{0} queued for lock \"{1}\"",
                    [NodeId(request.client).into(), Text::verbatim(&resource).into()],
                );
                ctx.output(Output::Enqueued { request, resource });
                await_turn(request, wait, ctx);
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
                self.terms.offer(&resource, request, token, &self.config, ctx);
                let in_order = !self.config.rules.wakes_all;
                ctx.output(Output::Offered { request, resource, token, in_order });
            }
            Outcome::Held { request, resource, token, lease } => {
                ctx.mark_as(
                    config::HELD,
                    "lock \"{1}\" held by {0} (token {2})",
                    [NodeId(request.client).into(), Text::verbatim(&resource).into(), token.into()],
                );
                self.terms.lease(&resource, request, token, Span(lease), &self.config, ctx);
                ctx.output(Output::Held { resource, token });
            }
            Outcome::Ended { request, resource, token, reason: how, presented_token: said } => {
                self.terms.end(&resource, ctx);
                let template = match how {
                    EndReason::Released => "Lock \"{1}\", held by {0} with token {2}, is released",
                    EndReason::Cancelled => "{0} cancels its request, which frees lock \"{1}\"",
                    EndReason::Expired => "The lease of {0} on lock \"{1}\" expires (token {2})",
                    EndReason::OfferExpired => {
                        "{0} did not acknowledge the offer of lock \"{1}\" in time and loses its turn"
                    }
                };
                let client = NodeId(request.client);
                ctx.note(template, [client.into(), Text::verbatim(&resource).into(), token.into()]);
                let (milestone, template) = match how {
                    EndReason::Released => (config::RELEASED, "lock \"{1}\" released (the holder was {0})"),
                    EndReason::Cancelled => (config::CANCELLED, "request of {0} for lock \"{1}\" cancelled"),
                    EndReason::Expired => (config::EXPIRED, "lease of {0} on lock \"{1}\" expired"),
                    EndReason::OfferExpired => (config::PASSED, "offer of lock \"{1}\" to {0} expired"),
                };
                ctx.mark_as(milestone, template, [client.into(), Text::verbatim(&resource).into()]);
                ctx.output(Output::Ended { resource, token, how, request_token: said });
            }
            Outcome::Forgotten { upto } => {
                ctx.mark_as(config::FORGOTTEN, "request of {0} completed", [NodeId(upto.client).into()]);
            }
            Outcome::Repeated { .. } | Outcome::Notify { .. } => {}
        }
    }

    pub fn look_for_circle(table: &LockTable, client: u16, ctx: &mut Ctx<'_>) {
        let Some(circle) = table.find_cycle(client) else { return };
        let wait = |(client, resource): &(u16, Word)| {
            text!(
                "{client} waits for lock \"{resource}\"",
                resource = Text::verbatim(resource),
                client = format!("c{}", client + 1)
            )
        };
        let waits = Text::clauses(circle.iter().map(wait));
        ctx.mark_as(config::DEADLOCK, "deadlock: {0}", [waits.clone().into()]);
        ctx.note("Deadlock detected: {0}", [waits.into()]);
    }
}

fn tell(request: RequestId, resource: &Word, news: Notification, sent: Option<Time>, again: bool, ctx: &mut Ctx<'_>) {
    let about = || [NodeId(request.client).into(), Text::verbatim(resource).into()];
    match news {
        Notification::NotHolder { .. } => {
            ctx.mark_as(config::STALE_RELEASE, "stale release of lock \"{1}\" by {0} refused", about());
            ctx.note("{0} tries to release lock \"{1}\" but is not the holder; the release is rejected", about());
        }
        Notification::TimedOut if !again => {
            ctx.mark_as(config::TIMED_OUT, "{0} timed out waiting for lock \"{1}\"", about());
            ctx.note("{0} times out waiting for lock \"{1}\" and leaves the queue", about());
            ctx.output(Output::EndReported { request });
        }
        Notification::Cancelled if !again => {
            ctx.mark_as(config::CANCELLED, "request of {0} for lock \"{1}\" cancelled", about());
            ctx.output(Output::EndReported { request });
        }
        _ => {}
    }
    let resource = resource.clone();
    ctx.send(NodeId(request.client), Message::News { request, resource, news, sent, duplicate: again });
}

fn await_turn(request: RequestId, wait: Option<u64>, ctx: &mut Ctx<'_>) {
    if let Some(wait) = wait {
        ctx.set_timer(Timer::Wait(request), Span(wait));
    }
}
