//! Checks ZooKeeper's delivery guarantee for watches.
//!
//! A server sends a watch event before any reply that reflects the change. So once a client has a reply or a ping reply
//! at some zxid, every watch must have fired for the changes up to that zxid. There are two documented exceptions, both
//! for changes made while the client was disconnected: persistent watches miss them, and a watch for a znode's creation
//! misses it if the znode was deleted again.

use machines::key_value::Word;
use sim::{ChunkedLog, NodeId};

use crate::tree::Change;
use crate::watches::WatchMode;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Watch {
    client: NodeId,
    path: Word,
    mode: WatchMode,
    /// Changes up to this zxid are checked or exempt. None from a disconnection until the next reply, for the two
    /// exceptions.
    checked_upto: Option<u64>,
}

/// Tracks committed changes, registered watches and delivered events.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct WatchChecker {
    /// Committed changes in zxid order. A transaction that servers only applied while synchronizing is missing.
    changes: ChunkedLog<Change>,
    watches: Vec<Watch>,
    /// Events that each client has received since its last reply.
    events: Vec<(NodeId, Change)>,
}

impl WatchChecker {
    /// Records a transaction's changes when the first server applies it.
    pub fn record_changes(&mut self, changes: &[Change]) {
        let last = self.changes.last().map_or(0, |change| change.zxid);
        for change in changes.iter().filter(|change| change.zxid > last) {
            self.changes.push(change.clone());
        }
    }

    /// Tracks a watch that was set by a reply at `zxid`.
    pub fn add(&mut self, client: NodeId, path: Word, mode: WatchMode, zxid: u64) {
        self.watches.push(Watch { client, path, mode, checked_upto: Some(zxid) });
    }

    /// Records a delivered event, and removes the one-time watches that it fires.
    pub fn record_event(&mut self, client: NodeId, event: Change) {
        let fires =
            |watch: &Watch| watch.client == client && watch.mode.covers(&watch.path, &event.path, event.event_type);
        self.watches.retain(|watch| !(fires(watch) && watch.mode.is_one_time()));
        if self.watches.iter().any(fires) {
            self.events.push((client, event));
        }
    }

    /// Exempts the client's persistent and existence watches until its next reply.
    pub fn on_disconnected(&mut self, client: NodeId) {
        for watch in self.watches.iter_mut().filter(|watch| watch.client == client) {
            if !matches!(watch.mode, WatchMode::Data | WatchMode::Children) {
                watch.checked_upto = None;
            }
        }
    }

    /// Removes a client's watches: those on `path`, or all.
    pub fn remove(&mut self, client: NodeId, path: Option<&Word>) {
        self.watches.retain(|watch| watch.client != client || path.is_some_and(|path| watch.path != *path));
    }

    /// Checks a client's watches after a reply at `zxid`. Returns None if it has none, and otherwise the first missed
    /// change.
    pub fn check(&mut self, client: NodeId, zxid: u64) -> Option<Result<(), Change>> {
        let WatchChecker { changes, watches, events } = self;
        let mut result = None;
        for watch in watches.iter_mut().filter(|watch| watch.client == client) {
            let from = watch.checked_upto.unwrap_or(zxid);
            watch.checked_upto = Some(from.max(zxid));
            let newest_first =
                (changes.first_index()..changes.next_index()).rev().filter_map(|index| changes.get(index));
            let due = newest_first.take_while(|change| change.zxid > from).filter(|change| change.zxid <= zxid);
            let is_delivered = |change: &Change| events.iter().any(|(to, event)| *to == client && event == change);
            let missed = due.filter(|change| watch.mode.covers(&watch.path, &change.path, change.event_type));
            match missed.filter(|change| !is_delivered(change)).last() {
                Some(change) => return Some(Err(change.clone())),
                None => result = Some(Ok(())),
            }
        }
        events.retain(|(to, _)| *to != client);
        result
    }
}
