//! The ghost state of the properties: Raft's, the store's history of changes, the leases, and the resource's highest
//! token.

mod leases;

use litemap::LiteMap;
use machines::Bytes;
use sim::{ChunkedLog, NodeId, Observation, PropertyChecks, Time, TraceEvent};
use text::{Inspect, Text, text};

use self::leases::LeaseChecker;
pub use self::leases::{MIN_HEALTHY_BANDWIDTH, SessionEnd, SessionLoss};
use super::client::registry;
use super::store::{Change, Keys, ResponseBody, Store};
use super::{Etcd, Input, Message, relay};

/// The events that nodes report to the ghost.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Output {
    Raft(raft::Output<Store>),
    Service(services::Output),
    /// A member has applied these changes.
    Changed(Vec<Change>),
    /// A member has restored the saved snapshot.
    Restored,
    /// A member's lessor was promoted or demoted.
    Primary(bool),
    /// The leader of this term has found a lease expired.
    LeaseExpired {
        lease: u64,
        term: u32,
    },
    /// The leader of this term answers a renewal with TTL 0.
    LeaseNotFound {
        lease: u64,
        term: u32,
        applied: u64,
    },
    SessionLost(Box<SessionLoss>),
    /// A watch that asked to start at `from` was created or resumed at a member with this revision.
    WatchCreated {
        id: u64,
        keys: Keys,
        from: u64,
        revision: u64,
    },
    /// A watch has received the events of the revisions `from..=upto`.
    EventsReceived {
        id: u64,
        keys: Keys,
        from: u64,
        upto: u64,
        changes: Vec<Change>,
    },
    /// A client has acquired a lock or won an election, based on a response at this revision.
    LockAcquired {
        key: Bytes,
        revision: u64,
        token: u64,
        is_election: bool,
    },
    /// The resource has accepted a write.
    Accepted {
        token: u64,
    },
    /// A relay has news for its real application.
    External(relay::Output),
}

/// The invariants that are checked event by event.
#[derive(Clone, Copy)]
pub enum Invariant {
    WatchEvents,
    WatchStart,
    Holders,
    Fencing,
    /// A live lease is not reported as gone to its client.
    LeaseDenied,
    /// A healthy client renews its lease in time.
    LeaseRenewed,
}

/// The keys of a lock as of a revision, oldest first, with their create revisions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct LockQueue {
    revision: u64,
    keys: Vec<(Bytes, u64)>,
}

/// The history that the properties need and that no node keeps.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub raft: raft::Ghost,
    pub services: services::Ghost,
    /// The changes of each revision.
    history: ChunkedLog<Vec<Change>>,
    /// The creation revision of each watch that has no start revision and has had no event yet.
    created_at: LiteMap<(NodeId, u64), u64>,
    /// Each lock's queue when it was last checked, by prefix, so that the next check reads only the later changes.
    lock_queues: LiteMap<Bytes, LockQueue>,
    leases: LeaseChecker,
    /// The highest fencing token among the writes that the resource has acknowledged.
    highest_token: u64,
    /// The first reason for which the store no longer follows from the clients' operations.
    pub history_break: Option<&'static str>,
    pub checks: PropertyChecks,
}

impl Default for Ghost {
    fn default() -> Ghost {
        Ghost {
            raft: raft::Ghost::default(),
            services: services::Ghost::default(),
            // The first change creates revision 2.
            history: ChunkedLog::starting_at(2),
            created_at: LiteMap::new(),
            lock_queues: LiteMap::new(),
            leases: LeaseChecker::default(),
            highest_token: 0,
            history_break: None,
            checks: PropertyChecks::default(),
        }
    }
}

impl Ghost {
    /// Updates the history with one trace event, and checks the invariants that apply to it.
    pub fn observe(&mut self, observation: &Observation<'_, Etcd>) {
        self.raft.observe(observation);
        self.services.observe(observation);
        let (node, now) = (observation.node, observation.now);
        match observation.event {
            TraceEvent::Output { output } => self.on_output(node, output, now),
            TraceEvent::Input { input: Input::Register { value, .. } } if !value.is_empty() => {
                self.history_break.get_or_insert("`register` has written a key that is not in the history");
            }
            TraceEvent::Fault { fault } => self.leases.on_fault(fault, now),
            TraceEvent::Paused => self.leases.on_stalled(node, true, now),
            TraceEvent::Resumed => self.leases.on_stalled(node, false, now),
            TraceEvent::Booted => self.leases.on_booted(node, now),
            TraceEvent::Crashed { kind } => {
                self.leases.on_crashed(node, *kind, now);
                self.created_at.retain(|(client, _), _| *client != node);
            }
            TraceEvent::Delivered { body, .. } if matches!(***body, Message::KeepAliveResp { .. }) => {
                self.check(Invariant::LeaseDenied, true, node, Text::default);
            }
            _ => {}
        }
    }

    fn on_output(&mut self, node: NodeId, output: &Output, now: Time) {
        match output {
            Output::Raft(raft::Output::Applied { at, response: Some(response), .. }) => {
                match (self.leases.is_new_entry(at.index), &response.body) {
                    (true, ResponseBody::Granted { lease, .. }) => self.leases.on_granted(*lease, at.index),
                    (true, ResponseBody::Revoked { lease }) => self.leases.on_revoked(*lease),
                    _ => {}
                }
            }
            Output::Raft(raft::Output::Recovered { .. }) | Output::Restored => {
                self.leases.clear_leases();
                self.history_break.get_or_insert("the store may have gone back to an earlier state");
            }
            Output::Raft(_) | Output::Service(_) | Output::External(_) => {}
            Output::Changed(changes) => {
                self.record_changes(changes);
                for change in changes.iter().filter(|change| change.value.is_none()) {
                    let address = registry::instance_address(&change.key);
                    address.into_iter().for_each(|address| self.services.on_delisted(address, now));
                }
            }
            Output::Primary(is_primary) => self.leases.on_primary(node, *is_primary, now),
            Output::LeaseExpired { lease, term } if !self.is_stale_term(*term) => self.leases.on_expired(*lease),
            Output::LeaseNotFound { lease, term, applied } if self.is_stale_term(*term) => {
                self.leases.on_stale_denial(*lease, *applied);
            }
            Output::LeaseExpired { .. } | Output::LeaseNotFound { .. } => {}
            Output::SessionLost(loss) => self.on_session_lost(node, loss, now),
            Output::WatchCreated { id, keys, from, revision } => {
                self.on_watch_created(node, *id, keys, *from, *revision)
            }
            Output::EventsReceived { id, keys, from, upto, changes } => {
                let is_new = changes.first().is_none_or(|first| first.revision >= *from);
                let (from, upto) = (self.created_at.remove(&(node, *id)).map_or(*from, |created| created + 1), *upto);
                let delivered = changes.iter().filter(|change| change.revision >= from);
                let is_complete = self.changes(from, upto).filter(|change| keys.contains(&change.key)).eq(delivered);
                self.check(Invariant::WatchEvents, is_complete && is_new, node, || {
                    text!("missed watch events for `{keys}` between revisions {from} and {upto}")
                });
            }
            Output::LockAcquired { key, revision, token, is_election } => {
                let first = self.first_in_queue(key, *revision);
                // A campaign can succeed after its own key is gone, but not while an older key exists.
                let is_first = match &first {
                    Some((first, created)) => first == key || (*is_election && created > token),
                    None => *is_election,
                };
                self.check(Invariant::Holders, is_first, node, || match first {
                    Some((first, _)) => {
                        text!("acquired a lock at revision {revision} while {first} was ahead in the queue")
                    }
                    None => text!("acquired a lock at revision {revision} after its key was deleted"),
                });
            }
            Output::Accepted { token } => {
                let highest = self.highest_token;
                self.check(Invariant::Fencing, *token >= highest, node, || {
                    text!("accepted a write with fencing token {token} after one with token {highest}")
                });
                self.highest_token = highest.max(*token);
            }
        }
    }

    /// Whether a leader has been elected in a later term.
    fn is_stale_term(&self, term: u32) -> bool {
        self.raft.latest_leadership().is_some_and(|newest| newest.term > term)
    }

    fn check(&mut self, invariant: Invariant, holds: bool, node: NodeId, violation: impl FnOnce() -> Text) {
        self.checks.check(invariant as u8, holds, &[node], violation);
    }

    /// Records the changes of each revision when the first member applies them.
    fn record_changes(&mut self, changes: &[Change]) {
        for group in changes.chunk_by(|one, other| one.revision == other.revision) {
            let revision = group[0].revision;
            if self.history.get(revision).is_some_and(|known| known == group) {
                continue;
            }
            // A restored store reuses revisions for other changes, or continues far above them.
            if revision != self.history.next_index() {
                self.lock_queues.clear();
            }
            if revision > self.history.next_index() {
                self.history = ChunkedLog::starting_at(revision);
            }
            self.history.truncate_after(revision - 1);
            self.history.push(group.to_vec());
        }
    }

    /// The changes of the revisions `from..=upto`.
    fn changes(&self, from: u64, upto: u64) -> impl Iterator<Item = &Change> {
        let all = self.history.iter_from(from.max(2));
        all.take_while(move |(revision, _)| *revision <= upto).flat_map(|(_, changes)| changes)
    }

    /// The oldest key of the lock that `key` belongs to, as of a revision, with its create revision.
    fn first_in_queue(&mut self, key: &Bytes, revision: u64) -> Option<(Bytes, u64)> {
        let prefix = Bytes::from(&key[..=key.iter().rposition(|byte| *byte == b'/').unwrap_or(0)]);
        let known = self.lock_queues.remove(&prefix).filter(|queue| queue.revision <= revision);
        let LockQueue { revision: known_revision, mut keys } = known.unwrap_or_default();
        for change in self.changes(known_revision + 1, revision).filter(|change| change.key.starts_with(&prefix)) {
            match change.value {
                Some(_) if keys.iter().any(|(other, _)| *other == change.key) => {}
                Some(_) => keys.push((change.key.clone(), change.revision)),
                None => keys.retain(|(other, _)| *other != change.key),
            }
        }
        let first = keys.first().cloned();
        let revision = revision.min(self.history.next_index() - 1);
        self.lock_queues.insert(prefix, LockQueue { revision, keys });
        first
    }

    /// Checks that a watch without a start revision skips no event when it resumes.
    fn on_watch_created(&mut self, client: NodeId, id: u64, keys: &Keys, from: u64, revision: u64) {
        self.check(Invariant::WatchEvents, true, client, Text::default);
        if from == 0 {
            self.created_at.entry((client, id)).or_insert(revision);
        }
        let Some(&created) = self.created_at.get(&(client, id)) else { return };
        let start = if from == 0 { revision + 1 } else { from };
        let skips = self.changes(created + 1, start - 1).any(|change| keys.contains(&change.key));
        self.check(Invariant::WatchStart, !skips, client, || {
            text!(
                "its watch on `{keys}`, created at revision {created}, resumed at revision {start} and skipped events"
            )
        });
    }

    fn on_session_lost(&mut self, client: NodeId, loss: &SessionLoss, now: Time) {
        let lease = loss.lease;
        self.check(Invariant::LeaseDenied, !self.leases.was_misinformed(loss), client, || {
            text!("was told by a deposed leader that lease {lease} had expired, while the cluster still held it")
        });
        let voters = self.raft.committed.as_ref().map(|(_, members)| members.all_voters()).unwrap_or_default();
        if let Some(healthy) = self.leases.healthy_for(client, loss, &voters, now) {
            self.check(Invariant::LeaseRenewed, false, client, || {
                text!("lost lease {lease} although it had been connected to a healthy cluster for {healthy}")
            });
        }
    }
}
