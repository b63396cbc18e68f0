//! The deadlines of offers and leases on the server's clock. They are not persisted.

use litemap::LiteMap;
use machines::key_value::Word;
use machines::lock_table::RequestId;
use sim::{Span, Time};

use super::{Config, Ctx, Timer};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct GrantDeadline {
    pub request: RequestId,
    pub token: u64,
    /// The start and the duration, on the monotonic clock.
    pub since: Time,
    pub span: Span,
    /// The deadline on the wall clock, used only by the seeded bug `wall_clock_leases`.
    wall_end: i64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Deadlines {
    pub leases: LiteMap<Word, GrantDeadline>,
    pub offers: LiteMap<Word, GrantDeadline>,
}

/// Used only by the seeded bug `wall_clock_leases`.
const WALL_CLOCK_POLL_INTERVAL: Span = Span::millis(100);

fn new_deadline(request: RequestId, token: u64, span: Span, ctx: &Ctx<'_>) -> GrantDeadline {
    GrantDeadline { request, token, since: ctx.monotonic(), span, wall_end: ctx.wall().saturating_add(span.0 as i64) }
}

impl Deadlines {
    /// Starts the grant timeout of an offer.
    pub fn start_offer(&mut self, resource: &Word, request: RequestId, token: u64, config: &Config, ctx: &mut Ctx<'_>) {
        self.clear(resource, ctx);
        self.offers.insert(resource.clone(), new_deadline(request, token, config.grant_timeout, ctx));
        if !config.bugs.grant_unacknowledged {
            ctx.set_timer(Timer::Offer(resource.clone()), config.grant_timeout);
        }
    }

    /// Starts or restarts a lease.
    pub fn start_lease(
        &mut self,
        resource: &Word,
        request: RequestId,
        token: u64,
        span: Span,
        config: &Config,
        ctx: &mut Ctx<'_>,
    ) {
        self.clear(resource, ctx);
        self.leases.insert(resource.clone(), new_deadline(request, token, span, ctx));
        if config.bugs.wall_clock_leases {
            ctx.set_timer(Timer::WallClockCheck, WALL_CLOCK_POLL_INTERVAL);
        } else {
            ctx.set_timer(Timer::Lease(resource.clone()), span);
        }
    }

    pub fn clear(&mut self, resource: &Word, ctx: &mut Ctx<'_>) {
        if self.offers.remove(resource).is_some() {
            ctx.cancel_timer(Timer::Offer(resource.clone()));
        }
        if self.leases.remove(resource).is_some() {
            ctx.cancel_timer(Timer::Lease(resource.clone()));
        }
    }

    /// Returns the leases that have expired on the wall clock, and schedules the next poll while any lease exists.
    pub fn expired_by_wall_clock(&self, ctx: &mut Ctx<'_>) -> Vec<(Word, GrantDeadline)> {
        if !self.leases.is_empty() {
            ctx.set_timer(Timer::WallClockCheck, WALL_CLOCK_POLL_INTERVAL);
        }
        let wall = ctx.wall();
        self.leases
            .iter()
            .filter(|(_, deadline)| deadline.wall_end <= wall)
            .map(|(resource, deadline)| (resource.clone(), *deadline))
            .collect()
    }
}
