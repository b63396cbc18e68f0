//! Shared and exclusive locks with a FIFO queue per key. An owner releases all of its locks at once, as strict
//! two-phase locking requires (Bernstein, Hadzilacos and Goodman, *Concurrency Control and Recovery in Database
//! Systems*, chapter 3). For a lock server's table with leases and tokens, see `machines::lock_table`.

use litemap::LiteMap;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LockMode {
    Shared,
    Exclusive,
}

/// The holders of one key, and its waiters in arrival order.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lock<O> {
    pub holders: Vec<(O, LockMode)>,
    pub waiters: Vec<(O, LockMode)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StrictLocks<K, O> {
    locks: LiteMap<K, Lock<O>>,
}

impl<K, O> Default for StrictLocks<K, O> {
    fn default() -> Self {
        StrictLocks { locks: LiteMap::new() }
    }
}

impl<K: Copy + Ord, O: Copy + Ord> StrictLocks<K, O> {
    /// Returns true if the lock is granted; otherwise queues the owner. There are no upgrades: a repeated request keeps
    /// the first one's mode.
    pub fn request(&mut self, key: K, owner: O, mode: LockMode) -> bool {
        let lock = self.locks.entry(key).or_insert_with(|| Lock { holders: Vec::new(), waiters: Vec::new() });
        if lock.holders.iter().any(|(holder, _)| *holder == owner) {
            return true;
        }
        if lock.waiters.is_empty() && lock.is_compatible(mode) {
            lock.holders.push((owner, mode));
            lock.holders.sort();
            return true;
        }
        if lock.waiters.iter().all(|(waiter, _)| *waiter != owner) {
            lock.waiters.push((owner, mode));
        }
        false
    }

    /// Releases all of the owner's locks and requests. Returns the owners that were granted a lock as a result, sorted.
    pub fn release(&mut self, owner: O) -> Vec<O> {
        let mut granted = Vec::new();
        for (_, lock) in self.locks.iter_mut() {
            lock.holders.retain(|(holder, _)| *holder != owner);
            lock.waiters.retain(|(waiter, _)| *waiter != owner);
            while let Some(&(next, mode)) = lock.waiters.first() {
                if !lock.is_compatible(mode) {
                    break;
                }
                lock.waiters.remove(0);
                lock.holders.push((next, mode));
                lock.holders.sort();
                granted.push(next);
            }
        }
        self.locks.retain(|_, lock| !lock.holders.is_empty());
        granted.sort();
        granted.dedup();
        granted
    }

    /// Whether the owner has no queued request.
    pub fn has_all(&self, owner: O) -> bool {
        self.locks.values().all(|lock| lock.waiters.iter().all(|(waiter, _)| *waiter != owner))
    }

    /// Returns the number of keys that the owner holds.
    pub fn held_by(&self, owner: O) -> u32 {
        self.locks.values().filter(|lock| lock.holders.iter().any(|(holder, _)| *holder == owner)).count() as u32
    }

    /// Returns the owners queued for a key that `owner` holds, sorted.
    pub fn blocked_by(&self, owner: O) -> Vec<O> {
        let held = self.locks.values().filter(|lock| lock.holders.iter().any(|(holder, _)| *holder == owner));
        let mut blocked: Vec<O> = held.flat_map(|lock| lock.waiters.iter().map(|(waiter, _)| *waiter)).collect();
        blocked.sort();
        blocked.dedup();
        blocked
    }

    pub fn iter(&self) -> impl Iterator<Item = (K, &Lock<O>)> {
        self.locks.iter().map(|(key, lock)| (*key, lock))
    }
}

impl<O> Lock<O> {
    fn is_compatible(&self, mode: LockMode) -> bool {
        self.holders.is_empty()
            || mode == LockMode::Shared && self.holders.iter().all(|(_, held)| *held == LockMode::Shared)
    }
}

#[cfg(test)]
mod tests {
    use LockMode::{Exclusive, Shared};

    use super::*;

    #[test]
    fn requests_are_granted_if_compatible_and_first_in_the_queue() {
        // Each case is a sequence of requests for one key, with whether each is granted immediately.
        let cases: [&[(u32, LockMode, bool)]; 5] = [
            &[(1, Exclusive, true), (2, Exclusive, false), (3, Shared, false)],
            &[(1, Shared, true), (2, Shared, true), (3, Exclusive, false)],
            // A reader does not overtake a waiting writer.
            &[(1, Shared, true), (2, Exclusive, false), (3, Shared, false)],
            &[(1, Exclusive, true), (1, Exclusive, true)],
            &[(1, Exclusive, true), (2, Shared, false), (2, Shared, false)],
        ];
        for case in cases {
            let mut table = StrictLocks::default();
            for (owner, mode, granted) in case {
                assert_eq!(table.request('x', *owner, *mode), *granted, "{case:?} {owner}");
            }
        }
    }

    #[test]
    fn a_release_grants_in_fifo_order() {
        let mut table = StrictLocks::default();
        for (owner, mode) in [(1, Exclusive), (2, Shared), (3, Shared), (4, Exclusive)] {
            table.request('x', owner, mode);
        }
        assert_eq!(table.blocked_by(1), [2, 3, 4]);
        assert_eq!(table.release(1), [2, 3]);
        assert!(!table.has_all(4));
        assert!(table.release(2).is_empty());
        assert_eq!(table.release(3), [4]);
        assert_eq!((table.has_all(4), table.held_by(4)), (true, 1));
        table.release(4);
        assert_eq!(table, StrictLocks::default());
    }

    #[test]
    fn a_cancelled_waiter_unblocks_the_next() {
        let mut table = StrictLocks::default();
        for (owner, mode) in [(1, Shared), (2, Exclusive), (3, Shared)] {
            table.request('x', owner, mode);
        }
        assert_eq!(table.release(2), [3]);
    }
}
