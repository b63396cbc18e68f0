//! The lock table (`LockOperationServiceImpl`, `AbstractAtomicLock`): reentrant locks with an owner and a FIFO queue.
//!
//! Applying a request reads the server's wall clock, as in Nacos. Two servers can therefore have different tables after
//! the same log entries.

use std::fmt;

use distro::ClientId;
use litemap::LiteMap;
use machines::key_value::Word;
use sim::{NodeId, Span};
use text::{Inspect, Text, text};

/// How long a waiter stays in the queue (`NacosLock.DEFAULT_SERVER_WAIT_TIME_MS`).
const WAIT_TIME: Span = Span::seconds(300);

/// One server's locks. Its times are wall-clock microseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Locks {
    /// The locks that have a holder or a waiter.
    pub by_name: LiteMap<Word, Lock>,
    /// Changes that the server has not yet consumed. They are not part of snapshots.
    pub events: Vec<LockEvent>,
}

/// A lock. A release does not hand it over: the first waiter is notified, and requests it again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Lock {
    pub holder: Option<Entry>,
    /// How often the holder has acquired it.
    pub count: u32,
    /// In FIFO order.
    pub waiters: Vec<Entry>,
}

/// A holder or a waiter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Entry {
    pub owner: Owner,
    /// The connection on which the owner requested the lock. A renewal does not change it.
    pub connection: ClientId,
    pub expires_at: i64,
}

/// A client process. After a restart, a client is another owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Owner {
    pub client: NodeId,
    pub started_at: u64,
}

/// What a client asks for (`LockOperationEnum`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Action {
    /// `is_retry` marks every request of a `lock()` call after the first (`waiterRetry`).
    Acquire {
        is_retry: bool,
    },
    /// `checks_owner` is false only with the seeded bug `anyone_unlocks`.
    Release {
        checks_owner: bool,
    },
    Renew,
    CancelWait,
}

/// A client's request. Its server fills in `connection` and `proposed_at`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct LockRequest {
    pub name: Word,
    pub action: Action,
    pub owner: Owner,
    pub connection: ClientId,
    /// The wall clock of the client's server, from which the TTL counts.
    pub proposed_at: i64,
    pub ttl: Span,
}

/// The result of a lock operation. It has no fencing token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum LockResult {
    /// With the holder's reentrant count.
    Acquired(u32),
    Queued,
    /// A retry by a client that is not the first waiter. It does not join the queue.
    NotFirst,
    /// With the remaining reentrant count.
    Released(u32),
    /// A release by a client that does not hold the lock.
    NotHeld,
    /// Whether the client held the lock.
    Renewed(bool),
    Cancelled,
}

/// A change to a lock.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum LockEvent {
    Released {
        name: Word,
        holder: Owner,
        cause: Cause,
    },
    /// The first waiter, on this connection, is to be notified.
    Available {
        name: Word,
        connection: ClientId,
    },
}

/// Why a holder no longer has its lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Cause {
    Unlock(Owner),
    Expiry,
    Disconnect,
}

impl fmt::Display for LockRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verb = match self.action {
            Action::Acquire { .. } => "lock",
            Action::Release { .. } => "unlock",
            Action::Renew => "renew",
            Action::CancelWait => "cancel",
        };
        write!(f, "{verb} {}", self.name)
    }
}

impl LockResult {
    pub fn text(self) -> Text {
        match self {
            LockResult::Queued => text!("queued"),
            LockResult::NotFirst => text!("not first in the queue"),
            LockResult::NotHeld | LockResult::Renewed(false) => text!("lock not held"),
            _ => text!("ok"),
        }
    }
}

impl Lock {
    pub fn is_held_by(&self, owner: Owner) -> bool {
        self.holder.is_some_and(|holder| holder.owner == owner)
    }

    pub fn is_expired(&self, now: i64) -> bool {
        self.holder.is_some_and(|holder| now > holder.expires_at)
    }

    /// Discards the expired waiters at the head of the queue, and returns the next (`peekFirstWaiter`).
    fn first_waiter(&mut self, now: i64) -> Option<Entry> {
        let expired = self.waiters.iter().take_while(|waiter| now >= waiter.expires_at).count();
        self.waiters.drain(..expired);
        self.waiters.first().copied()
    }
}

/// A lock while one log entry is applied to it.
struct Update<'a> {
    name: &'a Word,
    lock: &'a mut Lock,
    now: i64,
    events: &'a mut Vec<LockEvent>,
}

impl Update<'_> {
    /// A new request queues behind any waiter, even if it is the holder's (`acquireLock`, `tryLockAsQueueHead`).
    fn acquire(&mut self, request: &LockRequest, is_retry: bool) -> LockResult {
        let first = self.lock.first_waiter(self.now);
        if is_retry && !first.is_some_and(|first| first.is_of(request)) {
            return LockResult::NotFirst;
        }
        if is_retry || first.is_none() {
            self.expire();
            if self.lock.holder.is_none() || self.lock.is_held_by(request.owner) {
                self.lock.holder = Some(Entry::new(request, request.proposed_at, request.ttl));
                self.lock.count += 1;
                self.lock.waiters.retain(|waiter| !waiter.is_of(request));
                return LockResult::Acquired(self.lock.count);
            }
        }
        let entry = Entry::new(request, self.now, WAIT_TIME);
        match self.lock.waiters.iter_mut().find(|waiter| waiter.is_of(request)) {
            Some(waiter) => *waiter = entry,
            None => self.lock.waiters.push(entry),
        }
        LockResult::Queued
    }

    fn release(&mut self, owner: Owner, checks_owner: bool) -> LockResult {
        let is_allowed = self.lock.is_held_by(owner) || !checks_owner && self.lock.holder.is_some();
        if is_allowed {
            self.lock.count -= 1;
        }
        if self.lock.count == 0 {
            self.remove_holder(Cause::Unlock(owner));
            self.notify_first_waiter();
        }
        if is_allowed { LockResult::Released(self.lock.count) } else { LockResult::NotHeld }
    }

    /// Succeeds even after the deadline, as long as nothing has expired the lock.
    fn renew(&mut self, request: &LockRequest) -> LockResult {
        let holder = self.lock.holder.as_mut().filter(|holder| holder.owner == request.owner);
        let expires_at = request.proposed_at + request.ttl.0 as i64;
        LockResult::Renewed(holder.map(|holder| holder.expires_at = expires_at).is_some())
    }

    fn cancel_wait(&mut self, request: &LockRequest) -> LockResult {
        if let Some(index) = self.lock.waiters.iter().position(|waiter| waiter.is_of(request)) {
            self.lock.waiters.remove(index);
            self.notify_first_waiter();
        }
        LockResult::Cancelled
    }

    /// `cleanupSingleLock`: a lock that was already free notifies no waiter.
    fn clean_up(&mut self, connection: ClientId) {
        self.lock.waiters.retain(|waiter| waiter.connection != connection);
        let Some(holder) = self.lock.holder else { return };
        if holder.connection == connection {
            self.remove_holder(Cause::Disconnect);
        }
        self.notify_first_waiter();
    }

    /// Removes the holder if its deadline has passed by this server's clock (`autoExpire`). Returns whether it has.
    fn expire(&mut self) -> bool {
        let is_expired = self.lock.is_expired(self.now);
        if is_expired {
            self.remove_holder(Cause::Expiry);
        }
        is_expired
    }

    fn remove_holder(&mut self, cause: Cause) {
        self.lock.count = 0;
        if let Some(holder) = self.lock.holder.take() {
            self.events.push(LockEvent::Released { name: self.name.clone(), holder: holder.owner, cause });
        }
    }

    fn notify_first_waiter(&mut self) {
        if let Some(waiter) = self.lock.first_waiter(self.now) {
            self.events.push(LockEvent::Available { name: self.name.clone(), connection: waiter.connection });
        }
    }
}

impl Entry {
    fn new(request: &LockRequest, from: i64, span: Span) -> Entry {
        Entry { owner: request.owner, connection: request.connection, expires_at: from + span.0 as i64 }
    }

    fn is_of(&self, request: &LockRequest) -> bool {
        (self.owner, self.connection) == (request.owner, request.connection)
    }

    fn encode(&self) -> String {
        let Entry { owner, connection, expires_at } = self;
        let server = connection.server.unwrap_or(owner.client);
        format!("{} {} {} {} {expires_at}", owner.client.0, owner.started_at, server.0, connection.number)
    }

    fn decode(words: &[&str]) -> Option<Entry> {
        let [client, started_at, server, number, expires_at] = words else { return None };
        let (client, server) = (NodeId(client.parse().ok()?), NodeId(server.parse().ok()?));
        Some(Entry {
            owner: Owner { client, started_at: started_at.parse().ok()? },
            connection: ClientId { client, server: Some(server), number: number.parse().ok()? },
            expires_at: expires_at.parse().ok()?,
        })
    }
}

impl Locks {
    /// Applies a client's request at the wall-clock time `now`.
    pub fn apply(&mut self, request: &LockRequest, now: i64) -> LockResult {
        self.update(&request.name, now, |update| match request.action {
            Action::Acquire { is_retry } => update.acquire(request, is_retry),
            Action::Release { checks_owner } => update.release(request.owner, checks_owner),
            Action::Renew => update.renew(request),
            Action::CancelWait => update.cancel_wait(request),
        })
    }

    /// Releases the lock if its deadline has passed at `now` (`expireLock`). Returns whether it has.
    pub fn expire(&mut self, name: &Word, now: i64) -> bool {
        self.update(name, now, |update| {
            let is_expired = update.expire();
            if is_expired {
                update.notify_first_waiter();
            }
            is_expired
        })
    }

    /// Releases the locks of a closed connection, and removes its waiters.
    pub fn clean_up(&mut self, connection: ClientId, now: i64) {
        for name in self.by_name.keys().cloned().collect::<Vec<Word>>() {
            self.update(&name, now, |update| update.clean_up(connection));
        }
    }

    /// Forgets the free locks whose waiters have all expired. A server does this outside the log.
    pub fn remove_unused(&mut self, now: i64) {
        self.by_name
            .retain(|_, lock| lock.holder.is_some() || lock.waiters.iter().any(|waiter| now < waiter.expires_at));
    }

    fn update<T>(&mut self, name: &Word, now: i64, change: impl FnOnce(&mut Update<'_>) -> T) -> T {
        let mut lock = self.by_name.remove(name).unwrap_or_default();
        let result = change(&mut Update { name, lock: &mut lock, now, events: &mut self.events });
        if lock != Lock::default() {
            self.by_name.insert(name.clone(), lock);
        }
        result
    }

    /// Encodes the table for a snapshot: a header line, then one line per holder and waiter.
    pub fn encode(&self) -> String {
        let mut text = format!("locks {}\n", self.by_name.len());
        for (name, lock) in &self.by_name {
            text.extend(lock.holder.map(|holder| format!("holder {name} {} {}\n", lock.count, holder.encode())));
            text.extend(lock.waiters.iter().map(|waiter| format!("waiter {name} {}\n", waiter.encode())));
        }
        text
    }

    /// Decodes one line of [`Locks::encode`].
    pub fn decode_line(&mut self, words: &[&str]) -> Option<()> {
        match words {
            ["holder", name, count, entry @ ..] => {
                let lock =
                    Lock { holder: Some(Entry::decode(entry)?), count: count.parse().ok()?, waiters: Vec::new() };
                self.by_name.insert((*name).into(), lock);
            }
            ["waiter", name, entry @ ..] => {
                let waiter = Entry::decode(entry)?;
                self.update(&(*name).into(), 0, |update| update.lock.waiters.push(waiter));
            }
            _ => {}
        }
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use super::LockResult::{Acquired, NotFirst, NotHeld, Queued, Released, Renewed};
    use super::*;

    const LOCK: Action = Action::Acquire { is_retry: false };
    const RETRY: Action = Action::Acquire { is_retry: true };
    const UNLOCK: Action = Action::Release { checks_owner: true };

    fn connection(client: u16) -> ClientId {
        ClientId { client: NodeId(client), server: Some(NodeId(0)), number: 7 }
    }

    /// Applies each client's action at this second. The TTL is 30 s.
    fn apply<const N: usize>(locks: &mut Locks, second: i64, requests: [(u16, Action); N]) -> [LockResult; N] {
        requests.map(|(client, action)| {
            let (owner, now) = (Owner { client: NodeId(client), started_at: 1 }, second * 1_000_000);
            let (name, connection, ttl) = ("printer".into(), connection(client), Span::seconds(30));
            locks.apply(&LockRequest { name, action, owner, connection, proposed_at: now, ttl }, now)
        })
    }

    #[test]
    fn locks_are_reentrant_and_fifo() {
        let locks = &mut Locks::default();
        let results = apply(locks, 0, [(1, LOCK), (1, LOCK), (2, LOCK), (3, LOCK), (2, UNLOCK), (1, UNLOCK)]);
        assert_eq!(results, [Acquired(1), Acquired(2), Queued, Queued, NotHeld, Released(1)]);
        let results = apply(locks, 1, [(2, RETRY), (1, UNLOCK), (3, RETRY), (4, LOCK), (2, RETRY), (2, LOCK)]);
        assert_eq!(results, [Queued, Released(0), NotFirst, Queued, Acquired(1), Queued]);
    }

    #[test]
    fn a_late_renewal_succeeds_until_a_request_expires_the_lock() {
        let locks = &mut Locks::default();
        apply(locks, 0, [(1, LOCK)]);
        assert_eq!(apply(locks, 40, [(1, Action::Renew)]), [Renewed(true)]);
        assert!(!locks.expire(&"printer".into(), 70_000_000));
        assert_eq!(apply(locks, 71, [(2, LOCK), (1, Action::Renew)]), [Acquired(1), Renewed(false)]);
    }

    #[test]
    fn a_waiter_blocks_the_queue_for_five_minutes() {
        let locks = &mut Locks::default();
        apply(locks, 0, [(1, LOCK), (2, LOCK), (1, UNLOCK)]);
        assert_eq!(apply(locks, 299, [(3, LOCK), (3, RETRY)]), [Queued, NotFirst]);
        assert_eq!(apply(locks, 300, [(2, RETRY), (3, RETRY)]), [NotFirst, Acquired(1)]);
    }

    #[test]
    fn snapshots_keep_holders_and_waiters() {
        let mut locks = Locks::default();
        apply(&mut locks, -5, [(1, LOCK), (1, LOCK), (2, LOCK), (3, LOCK)]);
        let mut copy = Locks::default();
        for line in locks.encode().lines() {
            copy.decode_line(&line.split(' ').collect::<Vec<_>>()).expect("a valid line");
        }
        assert_eq!(copy, locks);
    }
}
