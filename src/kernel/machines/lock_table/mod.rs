//! A table of locks with FIFO queues, leases and fencing tokens.
//!
//! It reads no clock: lease expiry and wait timeouts are operations, submitted by the server that has the timers. The
//! table can therefore be replayed from disk or replicated by a log.
//!
//! A grant is identified by its unique request id and by its token. Tokens come from one increasing counter for all locks.

use std::collections::VecDeque;
use std::fmt;

use litemap::LiteMap;
use text::Inspect;

use super::key_value::Word;

mod replicated;
#[cfg(test)]
mod tests;

pub use replicated::{Entry, Outcomes};

/// Identifies a request. Ids of one client increase with its incarnation and then with the request number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RequestId {
    pub client: u16,
    pub incarnation: u32,
    pub number: u32,
}

text::inspect_as_display!(RequestId);

impl fmt::Display for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "c{}.{}.{}", self.client + 1, self.incarnation, self.number)
    }
}

/// An operation on the table. Durations are in microseconds; a `wait` of `None` never times out.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Op {
    Acquire {
        request: RequestId,
        resource: Word,
        wait: Option<u64>,
        lease: u64,
    },
    /// The client acknowledges an offer, which starts its lease.
    Accept {
        request: RequestId,
        resource: Word,
        token: u64,
    },
    Release {
        request: RequestId,
        resource: Word,
        token: u64,
    },
    Cancel {
        request: RequestId,
        resource: Word,
    },
    /// The client has the final response to all its requests up to this one, so the table may forget them.
    Confirm {
        upto: RequestId,
    },
    /// The wait timed out.
    TimeOut {
        request: RequestId,
        resource: Word,
    },
    /// The lease expired.
    Expire {
        request: RequestId,
        resource: Word,
        token: u64,
    },
    /// The offer was not acknowledged in time.
    #[inspect(name = "Pass")]
    ExpireOffer {
        request: RequestId,
        resource: Word,
        token: u64,
    },
    /// Grants the lock to a waiter even if it is held. Only seeded bugs use this.
    Seize {
        request: RequestId,
        resource: Word,
    },
}

/// Variants of the table's behaviour. The default is correct and hands a free lock to the first waiter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Rules {
    /// Notifies all waiters of a free lock and lets them retry (thundering herd).
    pub wakes_all: bool,
    /// Seeded bug: a duplicate request is treated as a new one.
    pub forgets_requests: bool,
    /// Seeded bug: any client can release a lock.
    pub trusts_releases: bool,
    /// Seeded bug: a waiter stays in the queue after its timeout.
    pub keeps_timed_out: bool,
}

/// Why a grant ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum EndReason {
    Released,
    Cancelled,
    Expired,
    #[inspect(name = "Passed")]
    OfferExpired,
}

/// One result of applying an operation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Outcome {
    Enqueued {
        request: RequestId,
        resource: Word,
        wait: Option<u64>,
    },
    /// The request left the queue without getting the lock.
    Left {
        request: RequestId,
    },
    Offered {
        request: RequestId,
        resource: Word,
        token: u64,
    },
    /// The offer was acknowledged: the lease begins.
    Held {
        request: RequestId,
        resource: Word,
        token: u64,
        lease: u64,
    },
    /// A grant ended. `presented_token` is the token in the operation that ended it.
    Ended {
        request: RequestId,
        resource: Word,
        token: u64,
        #[inspect(name = "how")]
        reason: EndReason,
        #[inspect(name = "said")]
        presented_token: u64,
    },
    /// The request is a duplicate and was not executed again.
    Repeated {
        request: RequestId,
    },
    Forgotten {
        upto: RequestId,
    },
    #[inspect(name = "Tell")]
    Notify {
        request: RequestId,
        resource: Word,
        #[inspect(name = "news")]
        notification: Notification,
    },
}

/// A message to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Notification {
    Queued {
        place: u32,
    },
    Granted {
        token: u64,
        lease: u64,
    },
    /// The lease started or was renewed.
    Renewed {
        token: u64,
    },
    /// The client does not hold the lock, or no longer does.
    Lost {
        token: u64,
    },
    Released {
        token: u64,
    },
    NotHolder {
        token: u64,
    },
    TimedOut,
    Cancelled,
    /// The lock is free; the client should retry.
    Free,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Grant {
    pub request: RequestId,
    pub token: u64,
    pub lease: u64,
    /// Whether the client acknowledged the offer.
    pub is_held: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "Ticket")]
pub struct Waiter {
    pub request: RequestId,
    pub wait: Option<u64>,
    pub lease: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Lock {
    pub grant: Option<Grant>,
    #[inspect(name = "line")]
    pub queue: VecDeque<Waiter>,
}

/// The state of a request, kept to detect duplicates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum RequestStatus {
    #[inspect(name = "Waits")]
    Waiting,
    #[inspect(name = "Has")]
    Granted,
    Released,
    TimedOut,
    Cancelled,
    Lost,
}

impl RequestStatus {
    fn is_open(self) -> bool {
        matches!(self, RequestStatus::Waiting | RequestStatus::Granted)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct LockTable {
    #[inspect(name = "tokens")]
    last_token: u64,
    locks: LiteMap<Word, Lock>,
    #[inspect(name = "fates")]
    statuses: LiteMap<RequestId, RequestStatus>,
    /// Per client, the highest confirmed request. Duplicates up to it are ignored.
    #[inspect(name = "floors")]
    confirmed: LiteMap<u16, RequestId>,
}

/// The application of one operation.
struct Transition<'a> {
    table: &'a mut LockTable,
    rules: Rules,
    outcomes: Vec<Outcome>,
    changed: bool,
}

impl LockTable {
    /// Applies an operation. Returns its outcomes in order, and whether the table changed.
    pub fn apply(&mut self, op: &Op, rules: Rules) -> (Vec<Outcome>, bool) {
        let mut transition = Transition { table: self, rules, outcomes: Vec::new(), changed: false };
        match op {
            Op::Acquire { request, resource, wait, lease } => {
                transition.acquire(Waiter { request: *request, wait: *wait, lease: *lease }, resource);
            }
            Op::Accept { request, resource, token } => transition.accept(*request, resource, *token),
            Op::Release { request, resource, token } => transition.release(*request, resource, *token),
            Op::Cancel { request, resource } => transition.cancel(*request, resource),
            Op::Confirm { upto } => transition.confirm(*upto),
            Op::TimeOut { request, resource } => transition.time_out(*request, resource),
            Op::Expire { request, resource, token } => {
                transition.revoke(*request, resource, *token, EndReason::Expired)
            }
            Op::ExpireOffer { request, resource, token } => {
                transition.revoke(*request, resource, *token, EndReason::OfferExpired)
            }
            Op::Seize { request, resource } => transition.seize(*request, resource),
        }
        (transition.outcomes, transition.changed)
    }

    pub fn locks(&self) -> impl Iterator<Item = (&Word, &Lock)> {
        self.locks.iter()
    }

    pub fn grant(&self, resource: &str) -> Option<Grant> {
        self.locks.get(resource).and_then(|lock| lock.grant)
    }

    pub fn queue_len(&self, resource: &str) -> usize {
        self.locks.get(resource).map_or(0, |lock| lock.queue.len())
    }

    /// Returns the most recently issued token.
    pub fn last_token(&self) -> u64 {
        self.last_token
    }

    /// Simulates a token counter that was not persisted.
    pub fn reset_token_counter(&mut self) {
        self.last_token = 0;
    }

    /// Returns the number of requests kept for duplicate detection.
    pub fn tracked_requests(&self) -> u64 {
        self.statuses.len() as u64
    }

    pub fn status(&self, request: RequestId) -> Option<RequestStatus> {
        self.statuses.get(&request).copied()
    }

    /// Whether the client has confirmed this request.
    fn is_confirmed(&self, request: RequestId) -> bool {
        self.confirmed.get(&request.client).is_some_and(|floor| request <= *floor)
    }

    /// Finds a deadlock through `client`. Returns the cycle from that client on, each with the lock that it waits for.
    pub fn find_cycle(&self, client: u16) -> Option<Vec<(u16, Word)>> {
        let mut path = Vec::new();
        self.walk(client, client, &mut path).then_some(path)
    }

    fn walk(&self, from: u16, goal: u16, path: &mut Vec<(u16, Word)>) -> bool {
        if path.iter().any(|(client, _)| *client == from) {
            return false;
        }
        for (resource, lock) in &self.locks {
            let waits = lock.queue.iter().any(|waiter| waiter.request.client == from);
            let Some(grant) = lock.grant.filter(|grant| waits && grant.request.client != from) else { continue };
            let holder = grant.request.client;
            path.push((from, resource.clone()));
            if holder == goal || self.walk(holder, goal, path) {
                return true;
            }
            path.pop();
        }
        false
    }

    fn set_status(&mut self, request: RequestId, status: RequestStatus) {
        if self.is_confirmed(request) && !status.is_open() {
            self.statuses.remove(&request);
        } else {
            self.statuses.insert(request, status);
        }
    }
}

impl Transition<'_> {
    fn lock(&mut self, resource: &Word) -> &mut Lock {
        self.table.locks.entry(resource.clone()).or_default()
    }

    fn notify(&mut self, request: RequestId, resource: &Word, notification: Notification) {
        self.outcomes.push(Outcome::Notify { request, resource: resource.clone(), notification });
    }

    fn acquire(&mut self, waiter: Waiter, resource: &Word) {
        let request = waiter.request;
        if self.table.is_confirmed(request) {
            self.outcomes.push(Outcome::Repeated { request });
            return;
        }
        if let Some(status) = self.table.status(request).filter(|_| !self.rules.forgets_requests) {
            self.answer_duplicate(request, resource, status);
            return;
        }
        self.changed = true;
        let wakes_all = self.rules.wakes_all;
        let lock = self.lock(resource);
        if lock.grant.is_none() && (wakes_all || lock.queue.is_empty()) {
            self.offer(waiter, resource);
            return;
        }
        lock.queue.push_back(waiter);
        let place = lock.queue.len() as u32;
        self.table.set_status(request, RequestStatus::Waiting);
        self.outcomes.push(Outcome::Enqueued { request, resource: resource.clone(), wait: waiter.wait });
        self.notify(request, resource, Notification::Queued { place });
    }

    /// Repeats the response to a known request. With `wakes_all`, a waiter's retry takes a free lock instead.
    fn answer_duplicate(&mut self, request: RequestId, resource: &Word, status: RequestStatus) {
        let wakes_all = self.rules.wakes_all;
        let lock = self.lock(resource);
        let place = lock.queue.iter().position(|waiter| waiter.request == request);
        if let Some(place) = place.filter(|_| wakes_all && lock.grant.is_none())
            && let Some(waiter) = lock.queue.remove(place)
        {
            self.changed = true;
            self.offer(waiter, resource);
            return;
        }
        let notification = match status {
            RequestStatus::Waiting => Notification::Queued { place: place.map_or(0, |place| place as u32 + 1) },
            RequestStatus::Granted => match lock.grant {
                Some(grant) => Notification::Granted { token: grant.token, lease: grant.lease },
                None => Notification::Lost { token: 0 },
            },
            RequestStatus::TimedOut => Notification::TimedOut,
            RequestStatus::Cancelled => Notification::Cancelled,
            RequestStatus::Released | RequestStatus::Lost => Notification::Lost { token: 0 },
        };
        self.outcomes.push(Outcome::Repeated { request });
        self.notify(request, resource, notification);
    }

    fn offer(&mut self, waiter: Waiter, resource: &Word) {
        let Waiter { request, lease, .. } = waiter;
        self.table.last_token += 1;
        let token = self.table.last_token;
        self.lock(resource).grant = Some(Grant { request, token, lease, is_held: false });
        self.table.set_status(request, RequestStatus::Granted);
        self.outcomes.push(Outcome::Offered { request, resource: resource.clone(), token });
        self.notify(request, resource, Notification::Granted { token, lease });
    }

    /// Offers a free lock to the first waiter or, with `wakes_all`, notifies all waiters.
    fn hand_over(&mut self, resource: &Word) {
        if self.rules.wakes_all {
            let waiting: Vec<RequestId> = self.lock(resource).queue.iter().map(|waiter| waiter.request).collect();
            for request in waiting {
                self.notify(request, resource, Notification::Free);
            }
        } else if let Some(waiter) = self.lock(resource).queue.pop_front() {
            self.offer(waiter, resource);
            self.notify_positions(resource, 0);
        }
    }

    /// Sends their new positions to the waiters from index `from` on.
    fn notify_positions(&mut self, resource: &Word, from: usize) {
        let moved: Vec<(u32, RequestId)> = self
            .lock(resource)
            .queue
            .iter()
            .zip(1..)
            .skip(from)
            .map(|(waiter, place)| (place, waiter.request))
            .collect();
        for (place, request) in moved {
            self.notify(request, resource, Notification::Queued { place });
        }
    }

    /// Returns the lock's grant if it matches the request and the token.
    fn current_grant(&mut self, request: RequestId, resource: &Word, token: u64) -> Option<&mut Grant> {
        self.lock(resource).grant.as_mut().filter(|grant| (grant.request, grant.token) == (request, token))
    }

    fn accept(&mut self, request: RequestId, resource: &Word, token: u64) {
        let Some(grant) = self.current_grant(request, resource, token) else {
            self.notify(request, resource, Notification::Lost { token });
            return;
        };
        let lease = grant.lease;
        if !std::mem::replace(&mut grant.is_held, true) {
            self.changed = true;
            self.outcomes.push(Outcome::Held { request, resource: resource.clone(), token, lease });
        }
        self.notify(request, resource, Notification::Renewed { token });
    }

    fn release(&mut self, request: RequestId, resource: &Word, token: u64) {
        let is_current = self.current_grant(request, resource, token).is_some();
        if is_current || self.rules.trusts_releases && self.lock(resource).grant.is_some() {
            self.notify(request, resource, Notification::Released { token });
            self.end_grant(resource, EndReason::Released, RequestStatus::Released, token);
        } else if self.table.status(request) == Some(RequestStatus::Released) {
            self.outcomes.push(Outcome::Repeated { request });
            self.notify(request, resource, Notification::Released { token });
        } else {
            self.notify(request, resource, Notification::NotHolder { token });
        }
    }

    fn end_grant(&mut self, resource: &Word, reason: EndReason, status: RequestStatus, presented_token: u64) {
        let Some(Grant { request, token, .. }) = self.lock(resource).grant.take() else { return };
        self.changed = true;
        self.table.set_status(request, status);
        self.outcomes.push(Outcome::Ended { request, resource: resource.clone(), token, reason, presented_token });
        self.hand_over(resource);
    }

    fn dequeue(&mut self, request: RequestId, resource: &Word) -> bool {
        let queue = &mut self.lock(resource).queue;
        let Some(place) = queue.iter().position(|waiter| waiter.request == request) else { return false };
        queue.remove(place);
        self.changed = true;
        self.outcomes.push(Outcome::Left { request });
        self.notify_positions(resource, place);
        true
    }

    fn cancel(&mut self, request: RequestId, resource: &Word) {
        let status = self.table.status(request);
        match status {
            Some(RequestStatus::TimedOut) => return self.notify(request, resource, Notification::TimedOut),
            Some(RequestStatus::Cancelled | RequestStatus::Released | RequestStatus::Lost) => {
                return self.notify(request, resource, Notification::Cancelled);
            }
            None if self.table.is_confirmed(request) => return self.notify(request, resource, Notification::Cancelled),
            Some(RequestStatus::Waiting | RequestStatus::Granted) | None => {}
        }
        self.notify(request, resource, Notification::Cancelled);
        if let Some(grant) = self.lock(resource).grant.filter(|grant| grant.request == request) {
            self.end_grant(resource, EndReason::Cancelled, RequestStatus::Cancelled, grant.token);
            return;
        }
        // Record the cancellation even for an unknown request, which may still arrive.
        self.dequeue(request, resource);
        self.changed = true;
        self.table.set_status(request, RequestStatus::Cancelled);
    }

    fn confirm(&mut self, upto: RequestId) {
        if self.table.is_confirmed(upto) {
            return;
        }
        self.changed = true;
        self.table.confirmed.insert(upto.client, upto);
        self.table
            .statuses
            .retain(|request, status| request.client != upto.client || *request > upto || status.is_open());
        self.outcomes.push(Outcome::Forgotten { upto });
    }

    fn time_out(&mut self, request: RequestId, resource: &Word) {
        if self.table.status(request) != Some(RequestStatus::Waiting) {
            return;
        }
        self.changed = true;
        self.notify(request, resource, Notification::TimedOut);
        if !self.rules.keeps_timed_out {
            self.dequeue(request, resource);
        }
        self.table.set_status(request, RequestStatus::TimedOut);
    }

    fn revoke(&mut self, request: RequestId, resource: &Word, token: u64, reason: EndReason) {
        let is_applicable = |grant: &mut Grant| grant.is_held == (reason == EndReason::Expired);
        if self.current_grant(request, resource, token).is_some_and(is_applicable) {
            self.notify(request, resource, Notification::Lost { token });
            self.end_grant(resource, reason, RequestStatus::Lost, token);
        }
    }

    fn seize(&mut self, request: RequestId, resource: &Word) {
        let queue = &mut self.lock(resource).queue;
        let Some(place) = queue.iter().position(|waiter| waiter.request == request) else { return };
        let Some(waiter) = queue.remove(place) else { return };
        self.changed = true;
        if let Some(former) = self.lock(resource).grant {
            self.table.set_status(former.request, RequestStatus::Lost);
        }
        self.offer(waiter, resource);
    }
}
