//! The lock as redesigned after Nacos 3.1: reentrant, with an owner and a FIFO queue. The state machine reads no clock;
//! a lock expires by a log entry of its own.

use litemap::LiteMap;
use machines::key_value::Word;
use sim::NodeId;
use text::Inspect;

/// The replicated lock table. Tokens increase across all locks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Locks {
    pub held: LiteMap<Word, Lock>,
    /// The number of grants so far, which is the last token.
    #[inspect(name = "granted")]
    last_token: u64,
}

/// A held lock, with its fencing token and its waiters.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Lock {
    pub holder: Owner,
    pub token: u64,
    /// In FIFO order.
    pub waiting: Vec<Owner>,
    /// For the seeded bug `clock_in_the_lock`: the expiry time, by the wall clock of the server that got the request.
    pub expires_at: i64,
}

/// A holder or waiter, with the request of each acquisition. Each needs its own unlock.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Owner {
    pub client: NodeId,
    pub requests: Vec<u64>,
}

/// A change to a lock, for the ghost state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum LockEvent {
    Granted {
        to: NodeId,
        token: u64,
    },
    /// Released by a client, or by expiry if `by` is `None`.
    Released {
        token: u64,
        by: Option<NodeId>,
    },
}

impl Locks {
    /// Returns the token if the client now holds the lock, or `None` if it is queued. Idempotent per `request`.
    pub fn acquire(
        &mut self,
        name: &Word,
        client: NodeId,
        request: u64,
        expires_at: i64,
        events: &mut Vec<LockEvent>,
    ) -> Option<u64> {
        let owner = Owner { client, requests: vec![request] };
        let Some(lock) = self.held.get_mut(name) else {
            return Some(self.grant(name, owner, Vec::new(), expires_at, events));
        };
        let is_holder = lock.holder.client == client;
        let existing = if is_holder {
            Some(&mut lock.holder)
        } else {
            lock.waiting.iter_mut().find(|owner| owner.client == client)
        };
        match existing {
            Some(existing) if existing.requests.contains(&request) => {}
            Some(existing) => existing.requests.push(request),
            None => lock.waiting.push(owner),
        }
        is_holder.then_some(lock.token)
    }

    fn grant(
        &mut self,
        name: &Word,
        holder: Owner,
        waiting: Vec<Owner>,
        expires_at: i64,
        events: &mut Vec<LockEvent>,
    ) -> u64 {
        self.last_token += 1;
        let token = self.last_token;
        events.push(LockEvent::Granted { to: holder.client, token });
        self.held.insert(name.clone(), Lock { holder, token, waiting, expires_at });
        token
    }

    /// Undoes the acquisition `request`. Returns whether the client held or awaited the lock by it.
    pub fn unlock(
        &mut self,
        name: &Word,
        client: NodeId,
        request: u64,
        checks_owner: bool,
        events: &mut Vec<LockEvent>,
    ) -> bool {
        let Some(lock) = self.held.get_mut(name) else { return false };
        let token = lock.token;
        if !checks_owner {
            return self.release(name, token, Some(client), events);
        }
        let owners = [&mut lock.holder].into_iter().chain(&mut lock.waiting);
        let Some(owner) = owners.into_iter().find(|owner| owner.client == client) else { return false };
        let before = owner.requests.len();
        owner.requests.retain(|existing| *existing != request);
        let was_present = owner.requests.len() < before;
        lock.waiting.retain(|waiting| !waiting.requests.is_empty());
        if lock.holder.requests.is_empty() {
            self.release(name, token, Some(client), events);
        }
        was_present
    }

    pub fn held_by(&self, client: NodeId) -> impl Iterator<Item = (&Word, &Lock)> {
        self.held.iter().filter(move |(_, lock)| lock.holder.client == client)
    }

    /// Releases the lock if it still has `token`, and grants it to the first waiter.
    pub fn release(&mut self, name: &Word, token: u64, by: Option<NodeId>, events: &mut Vec<LockEvent>) -> bool {
        let Some(lock) = self.held.get(name).filter(|lock| lock.token == token) else { return false };
        let (mut waiting, expires_at) = (lock.waiting.clone(), lock.expires_at);
        self.held.remove(name);
        events.push(LockEvent::Released { token, by });
        if !waiting.is_empty() {
            let next = waiting.remove(0);
            self.grant(name, next, waiting, expires_at, events);
        }
        true
    }

    /// The seeded bug `clock_in_the_lock`: expires the lock by the applying server's clock.
    pub fn expire_by_clock(&mut self, name: &Word, clock: i64, events: &mut Vec<LockEvent>) {
        if let Some(lock) = self.held.get(name).filter(|lock| clock >= lock.expires_at) {
            let token = lock.token;
            self.release(name, token, None, events);
        }
    }

    /// Encodes the table for a snapshot: a header line, then one line per lock.
    pub fn encode(&self) -> String {
        let owner = |owner: &Owner| {
            let requests: Vec<String> = owner.requests.iter().map(ToString::to_string).collect();
            format!(" {}:{}", owner.client.0, requests.join(","))
        };
        let mut text = format!("locks {}\n", self.last_token);
        for (name, lock) in &self.held {
            text += &format!("lock {name} {} {}", lock.token, lock.expires_at);
            text.extend([&lock.holder].into_iter().chain(&lock.waiting).map(owner));
            text.push('\n');
        }
        text
    }

    /// Decodes one line of [`Locks::encode`].
    pub fn decode_line(&mut self, words: &[&str]) -> Option<()> {
        match words {
            ["locks", last_token] => self.last_token = last_token.parse().ok()?,
            ["lock", name, token, expires_at, owners @ ..] => {
                let owner = |text: &&str| {
                    let (client, requests) = text.split_once(':')?;
                    let requests = requests.split(',').map(|request| request.parse().ok()).collect::<Option<_>>()?;
                    Some(Owner { client: NodeId(client.parse().ok()?), requests })
                };
                let mut waiting = owners.iter().map(owner).collect::<Option<Vec<Owner>>>()?;
                let holder = (!waiting.is_empty()).then(|| waiting.remove(0))?;
                let lock = Lock { holder, token: token.parse().ok()?, waiting, expires_at: expires_at.parse().ok()? };
                self.held.insert((*name).into(), lock);
            }
            _ => {}
        }
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn locks_are_fifo_and_reentrant() {
        let (mut locks, mut events, printer) = (Locks::default(), Vec::new(), Word::from("printer"));
        let mut acquire = |client, request| locks.acquire(&printer, NodeId(client), request, 0, &mut events);
        assert_eq!(
            [acquire(1, 1), acquire(2, 1), acquire(3, 1), acquire(1, 2), acquire(1, 2)],
            [Some(1), None, None, Some(1), Some(1)]
        );
        let mut copy = Locks::default();
        locks
            .encode()
            .lines()
            .for_each(|line| copy.decode_line(&line.split(' ').collect::<Vec<_>>()).expect("a valid line"));
        assert_eq!(copy, locks);
        let mut unlock = |client, request| locks.unlock(&printer, NodeId(client), request, true, &mut events);
        assert_eq!(
            [unlock(4, 1), unlock(1, 2), unlock(1, 2), unlock(3, 1), unlock(1, 1)],
            [false, true, false, true, true]
        );
        assert_eq!(locks.held.get(&printer).map(|lock| (lock.holder.client, lock.token)), Some((NodeId(2), 2)));
        assert!(!locks.release(&printer, 1, None, &mut events) && locks.release(&printer, 2, None, &mut events));
        assert!(locks.held.is_empty());
    }
}
