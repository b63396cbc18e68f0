//! What no log has: when sessions end that nobody renews, by the leader's clock; and which keys are to be left alone yet, since whoever
//! had them may not know that it is over. A new leader gives every session its full time again.

use litemap::LiteMap;
use machines::key_value::Word;
use raft::log::{Command, Entry};
use sim::{Span, Time};

use crate::store::{Request, Store, Turn, Verdict};

/// A session ends after so many times its own time: its agent has given it up before.
const PATIENCE: u64 = 2;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Locks {
    /// Empty at everyone but the leader.
    pub ends: LiteMap<u64, Time>,
    pub delays: LiteMap<Word, Time>,
}

impl Locks {
    pub fn begin_anew(&mut self) {
        self.ends = LiteMap::new();
    }

    /// Times for sessions that have none yet, and none for those that are over.
    pub fn follow(&mut self, store: &Store, now: Time) {
        self.ends.retain(|session, _| store.sessions.contains_key(session));
        for (id, session) in store.sessions.iter().filter(|(_, session)| session.ttl > 0) {
            self.ends.entry(*id).or_insert_with(|| now + Span::seconds(session.ttl * PATIENCE));
        }
    }

    /// Whether it is there.
    pub fn renew(&mut self, id: u64, store: &Store, now: Time) -> bool {
        let Some(session) = store.sessions.get(&id) else { return false };
        if session.ttl > 0 {
            self.ends.insert(id, now + Span::seconds(session.ttl * PATIENCE));
        }
        true
    }

    /// Each is told once; if that leads to nothing, again after its time.
    pub fn over(&mut self, store: &Store, now: Time) -> Vec<u64> {
        let over: Vec<u64> = self.ends.iter().filter(|(_, end)| **end <= now).map(|(id, _)| *id).collect();
        for id in &over {
            self.renew(*id, store, now);
        }
        over
    }

    pub fn on_turn(&mut self, turn: &Turn, now: Time) {
        self.delays.retain(|_, until| *until > now);
        if turn.delay > 0 {
            self.delays.insert(turn.key.clone(), now + Span::seconds(turn.delay));
        }
    }

    pub fn has_to_wait(&self, key: &Word, now: Time) -> bool {
        self.delays.get(key).is_some_and(|until| *until > now)
    }
}

/// Whether it may end a session.
pub fn may_free(entry: &Entry<Store>) -> bool {
    let Some(Command::Execute(request)) = entry.request.as_ref().map(|request| &request.command) else { return false };
    match request {
        Request::DestroySession(_) | Request::Deregister { .. } => true,
        Request::Register { registration, .. } => !registration.is_passing,
        Request::Reconcile(members) => members.iter().any(|(_, verdict)| *verdict != Verdict::Alive),
        _ => false,
    }
}
