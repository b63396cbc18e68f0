//! Checks of locks: holders, `LockIndex`, lock-delays and fencing.

use litemap::LiteMap;
use machines::key_value::Word;
use sim::{NodeId, PropertyChecks, Span, Time};
use text::text;

use super::Invariant;
use crate::store::LockChange;

/// The history of locks that their invariants need.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LockChecker {
    /// The newest change of each key.
    changes: LiteMap<Word, LockChange>,
    delays: Vec<LockDelay>,
    /// The highest acquisition index among the holders whose writes the resource has acknowledged.
    latest_writer: u64,
    /// The same for the writes that it has begun to persist, which a crash may keep without an acknowledgement.
    latest_admitted: u64,
}

/// A lock-delay that a leader must enforce.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct LockDelay {
    leader: NodeId,
    term: u32,
    key: Word,
    until: Time,
}

impl LockChecker {
    /// Clears the recorded changes, because a recovery has rewound the log.
    pub fn clear_changes(&mut self) {
        self.changes.clear();
    }

    pub fn on_write_admitted(&mut self, since: u64) {
        self.latest_admitted = self.latest_admitted.max(since);
    }

    /// Checks a change against the key's previous one, when the first server applies it.
    pub fn check_change(&mut self, node: NodeId, change: &LockChange, checks: &mut PropertyChecks) {
        let previous = self.changes.get(&change.key).cloned();
        if previous.as_ref().is_some_and(|previous| previous.index >= change.index) {
            return;
        }
        self.changes.insert(change.key.clone(), change.clone());
        let previous = previous.filter(|previous| previous.restores == change.restores);
        let (Some((before, holder)), Some((after, session))) =
            (previous.and_then(|previous| previous.state), change.state)
        else {
            return;
        };
        let is_exclusive = holder.is_none() || session.is_none() || holder == session;
        checks.check(Invariant::OneHolder as u8, is_exclusive, &[node], || {
            text!("granted key {key} to a second session while the first still held it", key = change.key)
        });
        checks.check(Invariant::LockIndex as u8, change.is_put || after >= before, &[node], || {
            text!("the LockIndex of key {key} went back from {before} to {after}", key = change.key)
        });
    }

    /// Checks that a leader grants no key during a lock-delay that began in its term.
    pub fn check_lock_delay(
        &mut self,
        leader: NodeId,
        term: u32,
        change: &LockChange,
        at: Time,
        checks: &mut PropertyChecks,
    ) {
        let position = self.delays.iter().position(|delay| delay.leader == leader && delay.key == change.key);
        let delay = position.map(|position| self.delays.remove(position)).filter(|delay| delay.term == term);
        if change.lock_delay > 0 {
            let (key, until) = (change.key.clone(), at + Span::seconds(change.lock_delay));
            self.delays.push(LockDelay { leader, term, key, until });
        } else if let Some(delay) = delay {
            let is_acquired = !change.is_put && matches!(change.state, Some((_, Some(_))));
            checks.check(Invariant::LockDelay as u8, !is_acquired || at >= delay.until, &[leader], || {
                text!(
                    "granted key {key} {early} before its lock-delay ended",
                    key = change.key,
                    early = delay.until.since(at)
                )
            });
            if !is_acquired {
                self.delays.push(delay);
            }
        }
    }

    /// Checks the resource's decision on a write of the holder that acquired the lock at index `since`.
    pub fn check_write(&mut self, resource: NodeId, since: u64, is_accepted: bool, checks: &mut PropertyChecks) {
        let latest = if is_accepted { self.latest_writer } else { self.latest_admitted };
        if is_accepted {
            checks.check(Invariant::WriteAccepted as u8, since >= latest, &[resource], || {
                text!("accepted a write from the holder that locked at index {since} after one from the holder that locked at index {latest}")
            });
            self.latest_writer = latest.max(since);
        } else {
            checks.check(Invariant::WriteRejected as u8, since < latest, &[resource], || {
                text!("rejected a write from the holder that locked at index {since}, although the latest writer locked at index {latest}")
            });
        }
    }
}
