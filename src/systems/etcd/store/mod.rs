//! The store that every member has a copy of: keys with all their versions, under one revision that counts changes.
//!
//! Whatever changes something is one revision, a whole transaction too; what only looks, or deletes nothing, is none. Old
//! versions stay until they are compacted, so that the past can be read and watchers can catch up.

mod answer;
mod coding;
mod request;

use std::sync::Arc;

use litemap::LiteMap;
use machines::Machine;
use machines::key_value::Word;
use sim::fingerprint::hash_of;
use text::Inspect;

pub use answer::{Answer, Body, Change, Pair, Refusal};
pub use request::{Compare, Keys, Pick, Range, Request, Target};

/// A lease is at least this long, in seconds: one and a half election time-outs, rounded up.
const SHORTEST: u64 = 2;
/// By how much a restored store's revision is raised.
const RAISE: u64 = 1_000_000;
/// What a version takes besides its key and value, in bytes.
const OVERHEAD: u64 = 32;

/// What a key was from a revision on; without a value it was deleted there.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
struct Version {
    revision: u64,
    /// Its place among the changes of that revision.
    place: u64,
    value: Option<Value>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
struct Value {
    text: Word,
    created: u64,
    version: u64,
    lease: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Store {
    pub revision: u64,
    /// What was before this revision is forgotten.
    pub compacted: u64,
    keys: LiteMap<Word, Vec<Version>>,
    /// With their seconds. When they end only the leader's clock knows.
    pub leases: LiteMap<u64, u64>,
    granted: u64,
    /// There is no space: only what needs none is done.
    pub alarm: bool,
    /// What all versions take.
    pub bytes: u64,
    /// The sum of their digests.
    sum: u64,
    /// A copy that somebody has kept, outside of the cluster.
    saved: Option<Arc<Store>>,
    /// How often it was restored: whoever watches has to begin again.
    pub restored: u64,
    /// What has happened since whoever keeps the store last took note of it. It is no part of what is copied.
    pub news: Vec<Change>,
}

impl Default for Store {
    fn default() -> Store {
        Store {
            revision: 1,
            compacted: 0,
            keys: LiteMap::new(),
            leases: LiteMap::new(),
            granted: 0,
            alarm: false,
            bytes: 0,
            sum: 0,
            saved: None,
            restored: 0,
            news: Vec::new(),
        }
    }
}

/// The revision that a request makes, if it changes anything.
struct Turn {
    revision: u64,
    changes: u64,
}

impl Store {
    fn add(&mut self, key: &Word, version: Version) {
        self.bytes += size(key, &version);
        self.sum = self.sum.wrapping_add(hash_of(&(key, &version)));
        self.keys.entry(key.clone()).or_default().push(version);
    }

    /// The newest version of a key that is there.
    fn value(&self, key: &str) -> Option<(&Version, &Value)> {
        let version = self.keys.get(key)?.last()?;
        Some((version, version.value.as_ref()?))
    }

    /// All that is there now, in the order of the keys.
    pub fn pairs(&self) -> impl Iterator<Item = Pair> {
        self.keys.iter().filter_map(|(key, versions)| pair(key, versions.last()?))
    }

    fn is_out_of_reach(&self, range: &Range) -> Option<Refusal> {
        match range.revision? {
            revision if revision > self.revision => Some(Refusal::NotYet),
            revision if revision < self.compacted => Some(Refusal::Compacted),
            _ => None,
        }
    }

    fn range(&self, range: &Range) -> Body {
        if let Some(why) = self.is_out_of_reach(range) {
            return Body::Refused(why);
        }
        // A transaction sees what it has changed so far.
        let revision = range.revision.unwrap_or(u64::MAX);
        let fitting = self.keys.iter().filter(|(key, _)| range.keys.has(key));
        let pairs = fitting
            .filter_map(|(key, versions)| pair(key, versions.iter().rfind(|version| version.revision <= revision)?));
        Body::Got(match range.pick {
            Pick::All => pairs.collect(),
            Pick::First => pairs.min_by_key(|pair| pair.created).into_iter().collect(),
            Pick::LastBefore(end) => {
                pairs.filter(|pair| pair.created < end).max_by_key(|pair| pair.created).into_iter().collect()
            }
        })
    }

    fn put(&mut self, key: &Word, text: &Word, lease: Option<u64>, turn: &mut Turn) -> Body {
        let (created, version) =
            self.value(key).map_or((turn.revision, 1), |(_, value)| (value.created, value.version + 1));
        let value = Some(Value { text: text.clone(), created, version, lease });
        self.change(key, value, turn);
        Body::Done
    }

    fn change(&mut self, key: &Word, value: Option<Value>, turn: &mut Turn) {
        let text = value.as_ref().map(|value| value.text.clone());
        self.news.push(Change { revision: turn.revision, key: key.clone(), value: text });
        self.add(key, Version { revision: turn.revision, place: turn.changes, value });
        turn.changes += 1;
    }

    fn delete(&mut self, fits: impl Fn(&Word, &Value) -> bool, turn: &mut Turn) -> Body {
        let there = self.keys.keys().filter(|key| self.value(key).is_some_and(|(_, value)| fits(key, value)));
        let keys: Vec<Word> = there.cloned().collect();
        for key in &keys {
            self.change(key, None, turn);
        }
        Body::Deleted(keys.len() as u64)
    }

    fn holds(&self, Compare { target, key, number }: &Compare) -> bool {
        let known =
            self.value(key).map_or((0, 0, 0), |(version, value)| (value.created, version.revision, value.version));
        *number
            == match target {
                Target::Create => known.0,
                Target::Mod => known.1,
                Target::Version => known.2,
            }
    }

    /// Why requests cannot be done as things are.
    fn objection(&self, requests: &[Request]) -> Option<Refusal> {
        requests.iter().find_map(|request| match request {
            Request::Put { lease: Some(lease), .. } if !self.leases.contains_key(lease) => Some(Refusal::NoLease),
            Request::Range(range) => self.is_out_of_reach(range),
            _ => None,
        })
    }

    fn perform(&mut self, request: &Request, turn: &mut Turn) -> Body {
        match request {
            Request::Range(range) => self.range(range),
            Request::Put { key, value, lease } => self.put(key, value, *lease, turn),
            Request::Delete(keys) => self.delete(|key, _| keys.has(key), turn),
            Request::Txn { when, then, otherwise } => {
                if has_duplicates(then) || has_duplicates(otherwise) {
                    return Body::Refused(Refusal::Duplicate);
                }
                let succeeded = when.iter().all(|compare| self.holds(compare));
                let requests = if succeeded { then } else { otherwise };
                if let Some(why) = self.objection(requests) {
                    return Body::Refused(why);
                }
                let answers = requests.iter().map(|request| self.perform(request, turn)).collect();
                Body::Txn { succeeded, answers }
            }
            Request::Compact { revision, drops_tombstone } => self.compact(*revision, *drops_tombstone),
            Request::Grant { ttl } => {
                self.granted += 1;
                let (lease, ttl) = (self.granted, (*ttl).max(SHORTEST));
                self.leases.insert(lease, ttl);
                Body::Granted { lease, ttl }
            }
            Request::Revoke { lease } => {
                if self.leases.remove(lease).is_none() {
                    return Body::Refused(Refusal::NoLease);
                }
                self.delete(|_, value| value.lease == Some(*lease), turn);
                Body::Done
            }
            Request::Alarm { is_on } => {
                self.alarm = *is_on;
                Body::Done
            }
            Request::Defragment => Body::Done,
            Request::Save => {
                self.saved = Some(Arc::new(Store { saved: None, news: Vec::new(), ..self.clone() }));
                Body::Done
            }
            Request::Restore { bumps_revision } => self.restore(*bumps_revision),
        }
    }

    /// Leases are part of the copy, as the alarm is.
    fn restore(&mut self, bumps_revision: bool) -> Body {
        let Some(saved) = self.saved.clone() else { return Body::Refused(Refusal::NoSnapshot) };
        let restored = self.restored + 1;
        *self = Store { saved: self.saved.take(), restored, ..(*saved).clone() };
        if bumps_revision {
            self.revision += RAISE;
            self.compacted = self.revision;
        }
        Body::Done
    }

    /// Forgets what was before a revision. What was there then stays readable, and so does a deletion at that very revision:
    /// a watcher may begin with it.
    fn compact(&mut self, revision: u64, drops_tombstone: bool) -> Body {
        if revision <= self.compacted {
            return Body::Refused(Refusal::Compacted);
        }
        if revision > self.revision {
            return Body::Refused(Refusal::NotYet);
        }
        self.compacted = revision;
        for (key, versions) in std::mem::take(&mut self.keys) {
            let newest = versions.iter().rposition(|version| version.revision <= revision);
            for (place, version) in versions.into_iter().enumerate() {
                let is_over = version.value.is_none() && (version.revision < revision || drops_tombstone);
                let is_kept = version.revision > revision || (Some(place) == newest && !is_over);
                if is_kept {
                    self.keys.entry(key.clone()).or_default().push(version);
                } else {
                    self.bytes -= size(&key, &version);
                    self.sum = self.sum.wrapping_sub(hash_of(&(&key, &version)));
                }
            }
        }
        Body::Done
    }

    /// What has happened to some keys from a revision on, in order.
    pub fn changes(&self, keys: &Keys, from: u64) -> Vec<Change> {
        let mut changes = Vec::new();
        for (key, versions) in self.keys.iter().filter(|(key, _)| keys.has(key)) {
            for Version { revision, place, value } in versions.iter().rev().take_while(|old| old.revision >= from) {
                let value = value.as_ref().map(|value| value.text.clone());
                changes.push(((*revision, *place), Change { revision: *revision, key: key.clone(), value }));
            }
        }
        changes.sort_unstable_by_key(|(place, _)| *place);
        changes.into_iter().map(|(_, change)| change).collect()
    }
}

/// Whether requests that are done at once change a key twice.
fn has_duplicates(requests: &[Request]) -> bool {
    let mut put: Vec<&Word> = Vec::new();
    for request in requests {
        if let Request::Put { key, .. } = request {
            if put.contains(&key) {
                return true;
            }
            put.push(key);
        }
    }
    let deleted = |key: &Word| requests.iter().any(|other| matches!(other, Request::Delete(keys) if keys.has(key)));
    put.into_iter().any(deleted)
}

fn size(key: &Word, version: &Version) -> u64 {
    let text = version.value.as_ref().map_or(0, |value| value.text.len());
    OVERHEAD + (key.len() + text) as u64
}

fn pair(key: &Word, version: &Version) -> Option<Pair> {
    let Value { text, created, version: count, lease } = version.value.as_ref()?;
    let (key, value) = (key.clone(), text.clone());
    Some(Pair { key, value, created: *created, modified: version.revision, version: *count, lease: *lease })
}

impl Machine for Store {
    type Op = Request;
    type Answer = Answer;

    fn apply(&mut self, request: &Request) -> Answer {
        let objection = match request {
            _ if self.alarm && request.needs_space() => Some(Refusal::NoSpace),
            Request::Put { .. } => self.objection(std::slice::from_ref(request)),
            _ => None,
        };
        let mut turn = Turn { revision: self.revision + 1, changes: 0 };
        let body = objection.map_or_else(|| self.perform(request, &mut turn), Body::Refused);
        if turn.changes > 0 {
            self.revision = turn.revision;
        }
        Answer { revision: self.revision, body }
    }

    fn is_read(request: &Request) -> bool {
        matches!(request, Request::Range(_) | Request::Defragment)
    }

    fn read(&self, request: &Request) -> Answer {
        let body = match request {
            Request::Range(range) => self.range(range),
            _ => Body::Done,
        };
        Answer { revision: self.revision, body }
    }

    fn digest(&self) -> u64 {
        hash_of(&(
            self.sum,
            self.revision,
            self.compacted,
            &self.leases,
            self.granted,
            self.alarm,
            self.restored,
            self.saved.as_ref().map(|saved| saved.digest()),
        ))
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

    pub fn after(lines: &[&str]) -> Store {
        let mut store = Store::default();
        for line in lines {
            store.apply(&Request::parse(line).expect(line));
        }
        store
    }

    #[test]
    fn requests_in_their_own_words() {
        let mut store = Store::default();
        for (line, answer, revision) in [
            ("get x", "not found", 1),
            ("put x 1", "ok", 2),
            ("put x 2", "ok", 3),
            ("get x --rev=2", "1", 3),
            ("get x --rev=9", "required revision is a future revision", 3),
            ("del y", "deleted 0", 3),
            ("txn create y = 0, version x = 2 then put y 7, get x else get y", "then: ok, 2", 4),
            ("txn create y = 0 then put y 8 else get y", "else: 7", 4),
            ("txn mod x = 3 then put z 1, put z 2", "duplicate key given in txn request", 4),
            ("lease grant 1", "lease 1 for 2 s", 4),
            ("put l 1 --lease=1", "ok", 5),
            ("put m 1 --lease=9", "requested lease not found", 5),
            ("lease revoke 1", "ok", 6),
            ("get l", "not found", 6),
            ("lease revoke 1", "requested lease not found", 6),
            ("compact 4", "ok", 6),
            ("get x --rev=3", "required revision has been compacted", 6),
            ("get x --rev=4", "2", 6),
            ("compact 4", "required revision has been compacted", 6),
            ("del x --prefix", "deleted 1", 7),
            ("put x 9", "ok", 8),
            ("txn create q = 0 then put q 1, get q", "then: ok, 1", 9),
            ("snapshot restore", "no snapshot was saved", 9),
        ] {
            let said = store.apply(&Request::parse(line).expect(line));
            assert_eq!((said.to_string().as_str(), said.revision), (answer, revision), "{line}");
        }
        let x = store.pairs().find(|pair| &*pair.key == "x").expect("it is there");
        assert_eq!((x.created, x.modified, x.version), (8, 8, 1), "a deletion ends its life");
    }

    #[test]
    fn compaction_keeps_what_was_there_and_a_deletion_at_its_revision() {
        // keyIndex's own example: put, put, delete, put, delete.
        let lines = ["put x 1", "put x 2", "del x", "put x 3", "del x"];
        for (revision, kept) in [(3, vec![3, 4, 5, 6]), (5, vec![5, 6]), (6, vec![6])] {
            let mut store = after(&lines);
            store.apply(&Request::Compact { revision, drops_tombstone: false });
            let changes = store.changes(&Keys::one("x"), 0);
            assert_eq!(changes.iter().map(|change| change.revision).collect::<Vec<_>>(), kept);
        }
        let mut store = after(&[&lines[..], &["put y 1"]].concat());
        store.apply(&Request::Compact { revision: 7, drops_tombstone: false });
        assert!(store.changes(&Keys::one("x"), 0).is_empty());
        assert_eq!(store.bytes, after(&["put y 1"]).bytes);
    }

    #[test]
    fn without_space_only_what_needs_none_is_done() {
        let mut store = after(&["put x 1"]);
        store.apply(&Request::Alarm { is_on: true });
        for (line, answer) in
            [("put x 2", "database space exceeded"), ("get x", "1"), ("del x", "deleted 1"), ("alarm disarm", "ok")]
        {
            assert_eq!(store.apply(&Request::parse(line).expect(line)).to_string(), answer);
        }
        assert_eq!(store.apply(&Request::parse("put x 2").expect("it is one")).to_string(), "ok");
    }
}
