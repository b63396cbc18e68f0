//! Lease deadlines (`lease/lessor.go`). Only the leader tracks them, and it revokes expired leases through Raft. A new
//! leader gives every lease its full TTL again, so a lease can outlive its TTL but never expires early.

use litemap::LiteMap;
use raft::Machine;
use sim::{Span, Time};

use super::requests::InternalRequest;
use super::{Server, report_to_ghost};
use crate::store::{Request, ResponseBody};
use crate::{Ctx, Output, config};

/// The interval at which the leader looks for expired leases.
pub const LEASE_CHECK_INTERVAL: Span = Span::millis(500);
/// The time after which an unfinished revocation is proposed again (`defaultExpiredleaseRetryInterval`).
const REVOKE_RETRY_INTERVAL: Span = Span::seconds(3);
/// A leader that has not run for this many heartbeat intervals may have been replaced (`isActive`).
const INACTIVE_TICKS: u64 = 3;

/// A member's lease deadlines. Only the primary lessor, at the leader, has any.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Lessor {
    /// The term in which this member is the primary lessor.
    primary_term: Option<u32>,
    /// When each lease expires, by this member's clock. Empty unless it is the primary.
    pub expiry: LiteMap<u64, Time>,
    /// When each expired lease's revocation was last proposed.
    revoking: LiteMap<u64, Time>,
    /// The store's digest of its leases when `expiry` was last brought in line with them.
    synced_digest: Option<u64>,
}

impl Lessor {
    pub fn is_primary(&self) -> bool {
        self.primary_term.is_some()
    }
}

impl Server {
    /// Promotes the lessor once the leader has applied an entry of its own term, demotes it when the leader steps down,
    /// and keeps the deadlines in line with the store's leases.
    pub(super) fn update_lessor(&mut self, ctx: &mut Ctx<'_>) {
        let raft = &self.raft;
        let is_primary = raft.is_leader() && raft.log.term_at(raft.applied) == Some(raft.term);
        let primary_term = is_primary.then_some(raft.term);
        let leases = &raft.machine.leases;
        let mut start = ctx.monotonic();
        if primary_term != self.lessor.primary_term {
            self.lessor = Lessor { primary_term, ..Lessor::default() };
            report_to_ghost(&self.config, Output::Primary(is_primary), ctx);
            start += self.config.raft.election_timeout;
            if is_primary && !leases.is_empty() {
                ctx.mark(config::LEASES_RESET);
            }
        }
        let digest = raft.machine.leases_digest;
        if is_primary && self.lessor.synced_digest.replace(digest) != Some(digest) {
            self.lessor.expiry.retain(|lease, _| leases.contains_key(lease));
            self.lessor.revoking.retain(|lease, _| leases.contains_key(lease));
            for (lease, ttl) in leases {
                self.lessor.expiry.entry(*lease).or_insert_with(|| start + Span::seconds(*ttl));
            }
        }
    }

    /// After a stall, the leader confirms its leadership with a linearizable read before it renews or revokes a lease
    /// (`ensureLeadership`).
    pub(super) fn ensure_leadership(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let stall = now.since(std::mem::replace(&mut self.last_step, now));
        let is_inactive = stall > self.config.raft.heartbeat_interval.times(INACTIVE_TICKS);
        if is_inactive && !self.lessor.expiry.is_empty() && !self.config.bugs.stale_leader_expires {
            self.start_internal_read(InternalRequest::EnsureLeadership, ctx);
        }
    }

    fn is_confirming_leadership(&self) -> bool {
        self.internal_requests.iter().any(|(_, purpose)| *purpose == InternalRequest::EnsureLeadership)
    }

    /// Renews a lease at the primary and returns its TTL, or 0 if it does not exist (`lessor.Renew`).
    ///
    /// Returns `None` if the caller has to wait. In particular, an expired lease is not reported as gone until its
    /// revocation is applied: this member may no longer be the leader.
    pub(super) fn renew(&mut self, lease: u64, ctx: &mut Ctx<'_>) -> Option<u64> {
        if self.is_confirming_leadership() {
            return None;
        }
        let now = ctx.monotonic();
        match self.lessor.expiry.get_mut(&lease).zip(self.raft.machine.leases.get(&lease)) {
            Some((expiry, ttl)) if *expiry > now => {
                *expiry = now + Span::seconds(*ttl);
                return Some(*ttl);
            }
            Some(_) if !self.config.bugs.stale_leader_expires => return None,
            None if self.raft.applied < self.raft.committed => return None,
            _ => {}
        }
        report_to_ghost(
            &self.config,
            Output::LeaseNotFound { lease, term: self.raft.term, applied: self.raft.applied },
            ctx,
        );
        Some(0)
    }

    /// Looks up a lease at the primary (`leaseTimeToLive`). Returns `None` until it has applied all committed entries.
    pub(super) fn time_to_live(&self, lease: u64, with_keys: bool, ctx: &Ctx<'_>) -> Option<ResponseBody> {
        if self.raft.applied < self.raft.committed {
            return None;
        }
        let mut body = self.raft.machine.read(&Request::TimeToLive { lease, with_keys }).body;
        if let ResponseBody::TimeToLive { ttl, .. } = &mut body {
            *ttl = self.lessor.expiry.get(&lease).map(|expiry| expiry.since(ctx.monotonic()).0 / 1_000_000);
        }
        Some(body)
    }

    pub(super) fn revoke_expired_leases(&mut self, ctx: &mut Ctx<'_>) {
        if self.is_confirming_leadership() {
            return;
        }
        let now = ctx.monotonic();
        let Lessor { expiry, revoking, .. } = &self.lessor;
        let is_due =
            |lease: &u64| revoking.get(lease).is_none_or(|proposed| now.since(*proposed) >= REVOKE_RETRY_INTERVAL);
        let expired = expiry.iter().filter(|(lease, expiry)| **expiry <= now && is_due(lease));
        for lease in expired.map(|(lease, _)| *lease).collect::<Vec<u64>>() {
            if self.lessor.revoking.insert(lease, now).is_none() {
                ctx.note("{1} revokes lease {0}, which was not renewed in time", [lease.into(), ctx.me().into()]);
                ctx.mark_as(config::LEASE_EXPIRED, "lease {0} expired", [lease.into()]);
                report_to_ghost(&self.config, Output::LeaseExpired { lease, term: self.raft.term }, ctx);
            }
            self.propose(Request::Revoke { lease }, ctx);
        }
    }
}
