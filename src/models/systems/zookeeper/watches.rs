//! A server's watches (`WatchManager`). One-time watches are removed when they fire.

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};

use machines::key_value::Word;
use sim::NodeId;
use zab::Zxid;

use super::tree::{Change, EventType, ROOT, Request, Response, Znode, parent};

/// The type of a watch, which determines the events that fire it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, text::Inspect)]
pub enum WatchMode {
    /// Set by `get`, or by `stat` of an existing znode.
    Data,
    /// Set by `stat` of a missing znode.
    Exist,
    /// Set by `ls`.
    Children,
    Persistent,
    Recursive,
}

impl WatchMode {
    /// Whether the watch is removed when it fires.
    pub fn is_one_time(self) -> bool {
        !matches!(self, WatchMode::Persistent | WatchMode::Recursive)
    }

    /// Returns the mode of the watch that a read with this response would set, or `None` if it can set none.
    pub fn set_by(request: &Request, response: &Response) -> Option<WatchMode> {
        match (request, response) {
            (Request::Exists { .. }, Response::Refused(_)) => Some(WatchMode::Exist),
            (_, Response::Refused(_)) => None,
            (Request::AddWatch { is_recursive: true, .. }, _) => Some(WatchMode::Recursive),
            (Request::AddWatch { .. }, _) => Some(WatchMode::Persistent),
            (Request::Children { .. }, _) => Some(WatchMode::Children),
            (Request::Get { .. } | Request::Exists { .. }, _) => Some(WatchMode::Data),
            _ => None,
        }
    }

    /// Returns the event that a watch on `node` has missed after `last_zxid_seen` (`DataTree.setWatches`). Without a zxid,
    /// every znode counts as changed.
    pub fn missed_event(self, node: Option<&Znode>, last_zxid_seen: Option<Zxid>) -> Option<EventType> {
        let is_new = |zxid| last_zxid_seen.is_none_or(|seen| zxid > seen.to_u64());
        match (self, node) {
            (WatchMode::Persistent | WatchMode::Recursive, _) | (WatchMode::Exist, None) => None,
            (WatchMode::Exist, Some(_)) => Some(EventType::NodeCreated),
            (_, None) => Some(EventType::NodeDeleted),
            (WatchMode::Data, Some(node)) => is_new(node.mzxid).then_some(EventType::NodeDataChanged),
            (WatchMode::Children, Some(node)) => is_new(node.pzxid).then_some(EventType::NodeChildrenChanged),
        }
    }

    /// Whether a watch on `path` fires for an event on `event_path`.
    pub fn covers(self, path: &str, event_path: &str, event_type: EventType) -> bool {
        match self {
            WatchMode::Data | WatchMode::Exist => event_path == path && event_type != EventType::NodeChildrenChanged,
            WatchMode::Children => {
                event_path == path && matches!(event_type, EventType::NodeChildrenChanged | EventType::NodeDeleted)
            }
            WatchMode::Persistent => event_path == path,
            WatchMode::Recursive => {
                let is_below = event_path.strip_prefix(path).is_some_and(|rest| path == "/" || rest.starts_with('/'));
                event_type != EventType::NodeChildrenChanged && (event_path == path || is_below)
            }
        }
    }
}

/// The watches that a client checks or removes (`Watcher.WatcherType`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum WatcherType {
    Children,
    Data,
    Any,
    Persistent,
    Recursive,
}

impl WatcherType {
    pub fn includes(self, mode: WatchMode) -> bool {
        match self {
            WatcherType::Children => mode == WatchMode::Children,
            WatcherType::Data => matches!(mode, WatchMode::Data | WatchMode::Exist),
            WatcherType::Any => true,
            WatcherType::Persistent => mode == WatchMode::Persistent,
            WatcherType::Recursive => mode == WatchMode::Recursive,
        }
    }
}

/// One watch of one client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Watcher {
    /// Clients are notified in the order in which they set their watches.
    number: u64,
    client: NodeId,
    mode: WatchMode,
}

/// The watches of a server's connected clients, without duplicates.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WatchManager {
    /// No list is empty.
    by_path: BTreeMap<Word, Vec<Watcher>>,
    last_number: u64,
}

impl WatchManager {
    pub fn add(&mut self, client: NodeId, path: Word, mode: WatchMode) {
        let watchers = self.by_path.entry(path).or_default();
        if !watchers.iter().any(|watcher| (watcher.client, watcher.mode) == (client, mode)) {
            self.last_number += 1;
            watchers.push(Watcher { number: self.last_number, client, mode });
        }
    }

    /// All watches, sorted by path.
    pub fn iter(&self) -> impl Iterator<Item = (NodeId, &Word, WatchMode)> {
        self.numbered().map(|(_, watch)| watch)
    }

    fn numbered(&self) -> impl Iterator<Item = (u64, (NodeId, &Word, WatchMode))> {
        self.by_path.iter().flat_map(|(path, watchers)| {
            watchers.iter().map(move |watcher| (watcher.number, (watcher.client, path, watcher.mode)))
        })
    }

    pub fn on_path(&self, path: &str) -> impl Iterator<Item = (NodeId, WatchMode)> + use<'_> {
        self.by_path.get(path).into_iter().flatten().map(|watcher| (watcher.client, watcher.mode))
    }

    pub fn remove(&mut self, client: NodeId, path: &str, watcher_type: WatcherType) {
        self.retain_on(path, &mut |watcher| watcher.client != client || !watcher_type.includes(watcher.mode));
    }

    pub fn remove_client(&mut self, client: NodeId) {
        self.by_path.retain(|_, watchers| {
            watchers.retain(|watcher| watcher.client != client);
            !watchers.is_empty()
        });
    }

    fn retain_on(&mut self, path: &str, keeps: &mut dyn FnMut(&Watcher) -> bool) {
        let Some(watchers) = self.by_path.get_mut(path) else { return };
        watchers.retain(keeps);
        if watchers.is_empty() {
            self.by_path.remove(path);
        }
    }

    /// Returns the clients to notify, each once, and removes their one-time watches (`WatchManager.triggerWatch`).
    pub fn trigger(&mut self, change: &Change) -> Vec<NodeId> {
        if self.by_path.is_empty() {
            return Vec::new();
        }
        let mut fired = Vec::new();
        for path in std::iter::successors(Some(&*change.path), |path| (*path != ROOT).then(|| parent(path))) {
            self.retain_on(path, &mut |watcher| {
                let fires = watcher.mode.covers(path, &change.path, change.event_type);
                if fires {
                    fired.push((watcher.number, watcher.client));
                }
                !(fires && watcher.mode.is_one_time())
            });
        }
        fired.sort_unstable();
        let mut notified = Vec::new();
        for (_, client) in fired {
            if !notified.contains(&client) {
                notified.push(client);
            }
        }
        notified
    }
}

/// Hashes the watches in order, without their numbers.
impl Hash for WatchManager {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let mut watches: Vec<_> = self.numbered().collect();
        watches.sort_unstable_by_key(|(number, _)| *number);
        watches.into_iter().map(|(_, watch)| watch).collect::<Vec<_>>().hash(state);
    }
}
