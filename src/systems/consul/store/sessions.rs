//! Sessions: what an agent's host holds in the store as long as the host is there, its checks pass, or somebody renews it. What ends a
//! session frees its keys, and each key is then left alone for a while: its holder may not know yet.

use litemap::LiteMap;
use machines::key_value::Word;

use super::catalog::Host;
use super::request::Body;
use super::{Entry, Store};

/// What becomes of a session's keys when it ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub enum Behaviour {
    #[default]
    Release,
    Delete,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Session {
    pub host: Word,
    /// It ends when gossip has its host for failed (`serfHealth`).
    pub needs_host: bool,
    /// It ends when the check of this service fails.
    pub service: Option<Word>,
    pub behaviour: Behaviour,
    /// In seconds, as the other; none if nobody has to renew it.
    pub ttl: u64,
    pub lock_delay: u64,
}

/// Somebody has a key from now on, or nobody.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Turn {
    /// How often the store was restored, and its index.
    pub at: (u64, u64),
    pub key: Word,
    /// How often the key was taken, and by whom the last time if that one still has it; none if there is no such key.
    pub held: Option<(u64, Option<u64>)>,
    /// It was freed because a session has ended, and is to be left alone for so many seconds.
    pub delay: u64,
}

impl Session {
    /// Whether all that it hangs on is well.
    fn is_well(&self, hosts: &LiteMap<Word, Host>) -> bool {
        let Some(host) = hosts.get(&self.host) else { return false };
        let passes = |service| host.registrations.get(service).is_some_and(|registration| registration.is_passing);
        (host.is_alive || !self.needs_host) && self.service.as_ref().is_none_or(passes)
    }
}

impl Store {
    pub(super) fn tell_turn(&mut self, key: &Word, delay: Option<u64>) {
        let held = self.keys.get(key).map(|entry| (entry.locked, entry.session));
        self.turns.push(Turn {
            at: (self.restored, self.index),
            key: key.clone(),
            held,
            delay: delay.unwrap_or_default(),
        });
    }

    pub(super) fn create_session(&mut self, session: &Session) -> Body {
        if !session.is_well(&self.catalog.hosts) {
            return Body::Unchanged;
        }
        self.index += 1;
        self.named += 1;
        self.sessions.insert(self.named, session.clone());
        Body::Session(self.named)
    }

    /// Those that hang on what has just failed.
    pub(super) fn end_sessions(&mut self) {
        let hosts = &self.catalog.hosts;
        let over = self.sessions.iter().filter(|(_, session)| !session.is_well(hosts)).map(|(id, _)| *id);
        for id in over.collect::<Vec<u64>>() {
            self.destroy_session(id);
        }
    }

    pub(super) fn destroy_session(&mut self, id: u64) {
        let Some(session) = self.sessions.remove(&id) else { return };
        let held = self.keys.iter().filter(|(_, entry)| entry.session == Some(id)).map(|(key, _)| key.clone());
        let held: Vec<Word> = held.collect();
        if held.is_empty() {
            self.index += 1;
        }
        for key in held {
            let modified = self.change_key();
            match session.behaviour {
                Behaviour::Release => {
                    if let Some(entry) = self.keys.get_mut(&key) {
                        (entry.session, entry.modified) = (None, modified);
                    }
                }
                Behaviour::Delete => _ = self.keys.remove(&key),
            }
            self.tell_turn(&key, Some(session.lock_delay));
        }
    }

    /// Who has the key already keeps it, and the number by which it has it.
    pub(super) fn acquire(&mut self, key: &Word, value: &Word, session: u64) -> Body {
        let known = self.keys.get(key);
        let holder = known.and_then(|entry| entry.session);
        if !self.sessions.contains_key(&session) || holder.is_some_and(|holder| holder != session) {
            return Body::Unchanged;
        }
        let locked = known.map_or(0, |entry| entry.locked) + u64::from(holder.is_none());
        let (created, flags) = known.map_or((None, 0), |entry| (Some(entry.created), entry.flags));
        let modified = self.change_key();
        let created = created.unwrap_or(modified);
        let entry = Entry { value: value.clone(), flags, created, modified, locked, session: Some(session) };
        self.keys.insert(key.clone(), entry);
        self.tell_turn(key, None);
        Body::Acquired(locked)
    }

    pub(super) fn release(&mut self, key: &Word, session: u64) -> Body {
        if self.keys.get(key).is_none_or(|entry| entry.session != Some(session)) {
            return Body::Unchanged;
        }
        let modified = self.change_key();
        if let Some(entry) = self.keys.get_mut(key) {
            (entry.session, entry.modified) = (None, modified);
        }
        self.tell_turn(key, None);
        Body::Done
    }
}
