//! What one state cannot tell, remembered for the claims: what Raft's claims need, every change of the store, and the latest
//! revision by which the resource took a write.

use machines::key_value::Word;
use sim::ChunkedLog;
use sim::{Judgements, NodeId, What, Witness};
use text::{Inspect, Text, text};

use super::Etcd;
use super::client::serving;
use super::store::{Change, Keys, Store};

/// What nodes tell the ghost.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Output {
    Raft(raft::Output<Store>),
    Service(services::Output),
    /// A member's store has changed.
    Changed(Vec<Change>),
    /// A watcher was told what happened from a revision up to another.
    EventsReceived {
        keys: Keys,
        from: u64,
        upto: u64,
        changes: Vec<Change>,
    },
    /// A client takes itself to have a lock, by an answer of this revision.
    LockAcquired {
        key: Word,
        revision: u64,
    },
    /// The resource took a write.
    Accepted {
        token: u64,
    },
}

/// The claims that are judged here, as things happen.
#[derive(Clone, Copy)]
pub enum Judged {
    Watchers,
    Holders,
    Resource,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub raft: raft::Ghost,
    pub services: services::Ghost,
    /// What happened at each revision.
    history: ChunkedLog<Vec<Change>>,
    highest: u64,
    pub judgements: Judgements,
}

impl Default for Ghost {
    fn default() -> Ghost {
        // The first change makes revision 2.
        let history = ChunkedLog::starting_at(2);
        Ghost {
            raft: raft::Ghost::default(),
            services: services::Ghost::default(),
            history,
            highest: 0,
            judgements: Judgements::default(),
        }
    }
}

impl Ghost {
    pub fn witness(&mut self, seen: &Witness<'_, Etcd>) {
        self.raft.witness(seen);
        self.services.witness(seen);
        let What::Output { output } = seen.what else { return };
        let node = seen.node;
        match output {
            Output::Raft(_) | Output::Service(_) => {}
            Output::Changed(changes) => {
                self.remember(changes);
                for change in changes.iter().filter(|change| change.value.is_none()) {
                    let address = serving::address(&change.key);
                    address.into_iter().for_each(|address| self.services.on_dropped(address, seen.now));
                }
            }
            Output::EventsReceived { keys, from, upto, changes } => self.on_heard(node, keys, *from, *upto, changes),
            Output::LockAcquired { key, revision } => {
                let first = self.first_in_line(key, *revision);
                self.judge(Judged::Holders, first.as_ref() == Some(key), node, || match first {
                    Some(first) => text!("acquired a lock at revision {revision} while {first} was ahead in the queue"),
                    None => text!("acquired a lock at revision {revision} after its key was deleted"),
                });
            }
            Output::Accepted { token } => {
                let highest = self.highest;
                self.judge(Judged::Resource, *token >= highest, node, || {
                    text!("accepted a write with fencing token {token} after one with token {highest}")
                });
                self.highest = highest.max(*token);
            }
        }
    }

    fn judge(&mut self, claim: Judged, holds: bool, node: NodeId, says: impl FnOnce() -> Text) {
        self.judgements.judge(claim as u8, holds, &[node], says);
    }

    /// The first member to perform something tells what it was.
    fn remember(&mut self, changes: &[Change]) {
        for at_once in changes.chunk_by(|one, other| one.revision == other.revision) {
            let revision = at_once[0].revision;
            if self.history.get(revision).is_some_and(|known| known == at_once) {
                continue;
            }
            // A store that was restored makes other changes by the same revisions, or goes on far above them.
            if revision > self.history.next_index() {
                self.history = ChunkedLog::starting_at(revision);
            }
            self.history.truncate_after(revision - 1);
            self.history.push(at_once.to_vec());
        }
    }

    fn past(&self, from: u64, upto: u64) -> impl Iterator<Item = &Change> {
        let all = self.history.iter_from(from.max(2));
        all.take_while(move |(revision, _)| *revision <= upto).flat_map(|(_, changes)| changes)
    }

    /// Of the keys of a lock the one that was created first, as of a revision.
    fn first_in_line(&self, key: &Word, revision: u64) -> Option<Word> {
        let lock = Keys::under(&key[..=key.rfind('/').unwrap_or(0)]);
        let mut line: Vec<&Word> = Vec::new();
        for change in self.past(2, revision).filter(|change| lock.has(&change.key)) {
            match change.value {
                Some(_) if line.contains(&&change.key) => {}
                Some(_) => line.push(&change.key),
                None => line.retain(|other| **other != change.key),
            }
        }
        line.first().map(|first| (*first).clone())
    }

    fn on_heard(&mut self, node: NodeId, keys: &Keys, from: u64, upto: u64, changes: &[Change]) {
        // One that began now is judged from the first that it was told.
        let from = if from == 0 { changes.first().map_or(upto, |change| change.revision) } else { from };
        let missed = self.past(from, upto).filter(|change| keys.has(&change.key)).ne(changes);
        self.judge(Judged::Watchers, !missed, node, || {
            text!("missed watch events for `{keys}` between revisions {from} and {upto}")
        });
    }
}
