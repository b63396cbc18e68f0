//! What agents ask a server. Unless they take old answers, the leader says how far the store has to be; a blocking question then waits
//! here until its answer is newer than what its agent has seen.

use machines::Machine;
use sim::{NodeId, Span, Time};

use crate::message::{Message, Query};
use crate::store::Store;

/// How often questions are looked at that wait for time, or for a leader.
pub const LOOK: Span = Span::seconds(1);
/// So long a server waits for a leader before it says that there is none (`rpc_hold_timeout`).
const HOLD: Span = Span::seconds(7);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Open {
    client: NodeId,
    number: u64,
    pub query: Query,
    until: Time,
    /// How far the store has to be, once the leader has said so.
    floor: Option<u64>,
    /// When it was known last that somebody leads.
    led: Time,
    /// Of all that were asked here.
    order: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Queries {
    pub open: Vec<Open>,
    newest: u64,
    /// How far the store was when all were looked at; none if something is due.
    seen: Option<u64>,
    /// How often the store was restored then.
    restored: u64,
}

impl Queries {
    /// Its number among all, by which the leader is asked.
    pub fn add(&mut self, client: NodeId, number: u64, query: Query, now: Time) -> u64 {
        self.newest += 1;
        self.seen = None;
        let floor = query.is_stale.then_some(0);
        let until = now + query.wait;
        self.open.push(Open { client, number, query, until, floor, led: now, order: self.newest });
        self.newest
    }

    pub fn forget(&mut self, client: NodeId) {
        self.open.retain(|open| open.client != client);
    }

    /// All that were asked before the leader was are no older than this.
    pub fn on_here(&mut self, order: u64, applied: u64) {
        for open in self.open.iter_mut().filter(|open| open.order <= order) {
            open.floor.get_or_insert(applied);
        }
        self.seen = None;
    }

    /// The newest that the leader has not said anything about.
    pub fn unsure(&self) -> Option<u64> {
        self.open.iter().filter(|open| open.floor.is_none()).map(|open| open.order).max()
    }

    /// What can be answered now.
    pub fn answers(&mut self, store: &Store, applied: u64, now: Time) -> Vec<(NodeId, Message)> {
        if self.seen == Some(applied) {
            return Vec::new();
        }
        self.seen = Some(applied);
        // The index may have gone back: nobody is to wait for one of the other history.
        let is_restored = std::mem::replace(&mut self.restored, store.restored) != store.restored;
        let mut letters = Vec::new();
        self.open.retain(|open| {
            if open.floor.is_none_or(|floor| applied < floor) {
                return true;
            }
            let answer = store.read(&open.query.request);
            let is_due = open.query.index == 0 || answer.index > open.query.index || now >= open.until || is_restored;
            if is_due {
                letters.push((open.client, Message::QueryResp { number: open.number, answer }));
            }
            !is_due
        });
        letters
    }

    /// Time has passed. Whoever wants what is newest is told when nobody could know.
    pub fn look(&mut self, is_led: bool, now: Time) -> Vec<(NodeId, Message)> {
        self.seen = None;
        let mut letters = Vec::new();
        self.open.retain_mut(|open| {
            if is_led || open.query.is_stale {
                open.led = now;
            }
            let is_lost = now.since(open.led) > HOLD;
            if is_lost {
                letters.push((open.client, Message::NoLeader { number: open.number }));
            }
            !is_lost
        });
        letters
    }
}
