//! What the servers keep by Raft: keys, and the catalog. One index counts all changes, and what changes nothing counts as none.

pub mod catalog;
mod coding;
mod request;
mod sessions;

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use litemap::LiteMap;
use machines::Machine;
use machines::key_value::Word;
use sim::fingerprint::Stable;

pub use self::catalog::{Catalog, Host, Listed, Registration};
pub use self::request::{Answer, Body, Request, Verdict};
pub use self::sessions::{Behaviour, Session, Turn};

/// A key's value, and when it was created and last changed.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Entry {
    pub value: Word,
    /// A number that clients give it, and that means nothing here.
    pub flags: u64,
    pub created: u64,
    pub modified: u64,
    /// How often a session has taken it since it was created.
    pub locked: u64,
    pub session: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Store {
    pub index: u64,
    pub keys: LiteMap<Word, Entry>,
    /// When any key last changed.
    keys_changed: u64,
    pub catalog: Catalog,
    pub sessions: LiteMap<u64, Session>,
    /// How many sessions there ever were, by which they are named: two never have one name, not even after a restore.
    named: u64,
    /// A copy of the store, and how often it was restored: whoever waits for an index is then told.
    saved: Option<Arc<Store>>,
    pub restored: u64,
    /// Who has had keys since whoever keeps the store last took note of it. It is no part of what is copied.
    pub turns: Vec<Turn>,
}

impl Default for Store {
    fn default() -> Store {
        Store {
            index: 1,
            keys: LiteMap::new(),
            keys_changed: 1,
            catalog: Catalog::default(),
            sessions: LiteMap::new(),
            named: 0,
            saved: None,
            restored: 0,
            turns: Vec::new(),
        }
    }
}

impl Store {
    /// Whether the key is as its client last saw it; 0: not there.
    fn is_as_seen(&self, key: &str, cas: Option<u64>) -> bool {
        cas.is_none_or(|index| self.keys.get(key).map_or(0, |entry| entry.modified) == index)
    }

    fn change_key(&mut self) -> u64 {
        self.index += 1;
        self.keys_changed = self.index;
        self.index
    }

    fn put(&mut self, key: &Word, value: &Word, flags: u64) {
        let known = self.keys.get(key);
        if known.is_some_and(|known| known.value == *value && known.flags == flags) {
            return;
        }
        let known = known.cloned();
        let modified = self.change_key();
        let new = || Entry { value: value.clone(), flags, created: modified, modified, locked: 0, session: None };
        let entry = known.map_or_else(new, |known| Entry { value: value.clone(), flags, modified, ..known });
        self.keys.insert(key.clone(), entry);
    }

    /// What was copied has its old indexes again, and the next change one that there never was: the log goes on.
    fn restore(&mut self) -> Body {
        let Some(saved) = self.saved.take() else { return Body::Unchanged };
        let (index, named, restored) = (self.index + 1, self.named, self.restored + 1);
        *self = Store { index, saved: Some(Arc::clone(&saved)), named, restored, ..(*saved).clone() };
        Body::Done
    }

    /// The index of a key that is not there is that of all keys: whoever waits for it is woken by others, too.
    fn get(&self, key: &Word) -> Answer {
        let entry = self.keys.get(key);
        let index = entry.map_or(self.keys_changed, |entry| entry.modified);
        Answer { index, body: Body::Found(entry.cloned()) }
    }
}

impl Machine for Store {
    type Op = Request;
    type Answer = Answer;

    fn apply(&mut self, request: &Request) -> Answer {
        match request {
            Request::Put { key, cas, .. } | Request::Delete { key, cas } if !self.is_as_seen(key, *cas) => {
                return Answer { index: self.index, body: Body::Unchanged };
            }
            Request::Put { key, value, flags, .. } => self.put(key, value, *flags),
            Request::Delete { key, .. } => {
                if self.keys.remove(key).is_some() {
                    self.change_key();
                    self.tell_turn(key, None);
                }
            }
            Request::Register { host, registration } => self.register(host, registration),
            Request::Deregister { host, service } => self.deregister(host, service),
            Request::Reconcile(members) => members.iter().for_each(|(host, verdict)| self.judge(host, *verdict)),
            Request::CreateSession(session) => {
                let body = self.create_session(session);
                return Answer { index: self.index, body };
            }
            Request::DestroySession(session) => self.destroy_session(*session),
            Request::Acquire { key, value, session, is_in_lock_delay } => {
                let body = if *is_in_lock_delay { Body::Unchanged } else { self.acquire(key, value, *session) };
                return Answer { index: self.index, body };
            }
            Request::Release { key, session } => {
                let body = self.release(key, *session);
                return Answer { index: self.index, body };
            }
            Request::Save => {
                self.saved = Some(Arc::new(Store { saved: None, turns: Vec::new(), ..self.clone() }));
                return Answer { index: self.index, body: Body::Done };
            }
            Request::Restore => {
                let body = self.restore();
                return Answer { index: self.index, body };
            }
            Request::Get(_) | Request::Instances { .. } | Request::NodeServices(_) => return self.read(request),
        }
        // What has failed or is gone takes its sessions with it.
        self.end_sessions();
        Answer { index: self.index, body: Body::Done }
    }

    fn is_read(request: &Request) -> bool {
        matches!(request, Request::Get(_) | Request::Instances { .. } | Request::NodeServices(_))
    }

    fn read(&self, request: &Request) -> Answer {
        match request {
            Request::Get(key) => self.get(key),
            Request::Instances { service, is_healthy } => self.instances(service, *is_healthy),
            Request::NodeServices(host) => self.offers(host),
            _ => Answer::default(),
        }
    }

    fn digest(&self) -> u64 {
        let mut hasher = Stable::default();
        let Store { index, keys, keys_changed, catalog, sessions, named, saved, restored, turns: _ } = self;
        (index, keys, keys_changed, catalog, sessions, named, saved, restored).hash(&mut hasher);
        hasher.finish()
    }

    fn encode(&self) -> Vec<u8> {
        coding::encode(self)
    }

    fn decode(bytes: &[u8]) -> Store {
        coding::decode(bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn offer(service: &str, is_passing: bool) -> Registration {
        Registration { service: service.into(), address: "c1".into(), is_passing }
    }

    fn session(host: &str, behaviour: Behaviour) -> Request {
        let service = Some("web".into());
        let session = Session { host: host.into(), needs_host: true, service, behaviour, ttl: 10, lock_delay: 15 };
        Request::CreateSession(session)
    }

    fn acquire(key: &str, session: u64) -> Request {
        Request::Acquire { key: key.into(), value: "c1".into(), session, is_in_lock_delay: false }
    }

    /// With a host, a service, a session and a key that it has.
    fn held(behaviour: Behaviour) -> (Store, u64) {
        let mut store = Store::default();
        store.apply(&Request::Register { host: "c1".into(), registration: offer("web", true) });
        let Body::Session(id) = store.apply(&session("c1", behaviour)).body else { panic!("{store:?}") };
        assert_eq!(store.apply(&acquire("printer", id)).body, Body::Acquired(1));
        (store, id)
    }

    #[test]
    fn a_session_ends_with_what_it_hangs_on() {
        let gone = |verdict| Request::Reconcile(vec![("c1".into(), verdict)]);
        for end in [
            gone(Verdict::Failed),
            gone(Verdict::Gone),
            Request::Register { host: "c1".into(), registration: offer("web", false) },
            Request::Deregister { host: "c1".into(), service: "web".into() },
        ] {
            let (mut store, id) = held(Behaviour::Release);
            store.apply(&end);
            assert!(store.sessions.is_empty(), "{end}");
            assert!(store.keys.values().all(|entry| entry.session.is_none()), "{end}");
            assert_eq!(store.turns.last().map(|turn| turn.delay), Some(15), "{end}");
            assert_eq!(store.apply(&acquire("printer", id)).body, Body::Unchanged, "{end}");
            assert_eq!(store.apply(&session("c1", Behaviour::Release)).body, Body::Unchanged, "{end}");
        }
    }

    #[test]
    fn a_deleted_key_counts_its_holders_anew() {
        for (behaviour, locked) in [(Behaviour::Release, 2), (Behaviour::Delete, 1)] {
            let (mut store, id) = held(behaviour);
            store.apply(&Request::DestroySession(id));
            let Body::Session(id) = store.apply(&session("c1", behaviour)).body else { panic!("{store:?}") };
            assert_eq!(store.apply(&acquire("printer", id)).body, Body::Acquired(locked));
            assert_eq!(store.apply(&acquire("printer", id)).body, Body::Acquired(locked), "it has it already");
        }
    }

    #[test]
    fn bytes_and_back_and_cut_short() {
        let (mut store, _) = held(Behaviour::Delete);
        store.apply(&Request::Save);
        store.apply(&Request::Put { key: "x".into(), value: "1".into(), flags: 42, cas: None });
        store.turns.clear();
        let bytes = store.encode();
        assert_eq!(Store::decode(&bytes), store);
        for short in [0, 3, bytes.len() / 2, bytes.len() - 1] {
            assert_ne!(Store::decode(&bytes[..short]).digest(), store.digest(), "{short}");
        }
    }

    /// All but the names of sessions, which would then be given twice, and the index of what comes next.
    #[test]
    fn a_restore_takes_everything_back() {
        let mut store = Store::default();
        assert_eq!(store.apply(&Request::Restore).body, Body::Unchanged, "there is no copy");
        let put = |value: &str| Request::Put { key: "x".into(), value: value.into(), flags: 0, cas: None };
        store.apply(&put("1"));
        store.apply(&Request::Save);
        store.apply(&put("2"));
        store.apply(&Request::Register { host: "c1".into(), registration: offer("web", true) });
        let Body::Session(first) = store.apply(&session("c1", Behaviour::Release)).body else { panic!("{store:?}") };
        let before = store.index;
        assert_eq!(store.apply(&Request::Restore).index, before + 1);
        assert_eq!(store.get(&"x".into()).index, 2, "its own is the old one");
        assert_eq!(store.keys[&Word::from("x")].value, Word::from("1"));
        assert!(store.catalog.hosts.is_empty() && store.sessions.is_empty());
        store.apply(&Request::Register { host: "c1".into(), registration: offer("web", true) });
        assert_ne!(store.apply(&session("c1", Behaviour::Release)).body, Body::Session(first));
    }

    /// What changes nothing wakes nobody.
    #[test]
    fn an_index_counts_changes() {
        let mut store = Store::default();
        let put = |value: &str, cas| Request::Put { key: "x".into(), value: value.into(), flags: 0, cas };
        for (request, index) in [
            (put("1", None), 2),
            (put("1", None), 2),
            (put("2", Some(1)), 2),
            (put("2", Some(2)), 3),
            (Request::Register { host: "c1".into(), registration: offer("web", true) }, 4),
            (Request::Register { host: "c1".into(), registration: offer("web", true) }, 4),
            (Request::Reconcile(vec![("c1".into(), Verdict::Alive)]), 4),
            (Request::Reconcile(vec![("c1".into(), Verdict::Failed)]), 5),
        ] {
            assert_eq!(store.apply(&request).index, index, "{request}");
        }
        let health = Request::Instances { service: "web".into(), is_healthy: true };
        assert_eq!(store.read(&health), Answer { index: 5, body: Body::Instances(Vec::new()) });
        assert_eq!(store.read(&Request::Get("x".into())).index, 3);
        assert_eq!(store.read(&Request::Get("y".into())).index, 3, "that of all keys");
    }
}
