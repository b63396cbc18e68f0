//! A server's watches (`WatchManager`). One-time watches are removed when they fire.

use machines::key_value::Word;
use sim::NodeId;

use super::tree::{Change, DataTree, EventType, Request, Response};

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

/// One watch of one client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Watcher {
    pub client: NodeId,
    pub path: Word,
    pub mode: WatchMode,
}

/// The watches of a server's connected clients, without duplicates.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct WatchManager(pub Vec<Watcher>);

impl WatchManager {
    pub fn add(&mut self, client: NodeId, path: Word, mode: WatchMode) {
        let watcher = Watcher { client, path, mode };
        if !self.0.contains(&watcher) {
            self.0.push(watcher);
        }
    }

    pub fn remove_client(&mut self, client: NodeId) {
        self.0.retain(|watcher| watcher.client != client);
    }

    /// Returns the clients to notify, each once, and removes their one-time watches (`WatchManager.triggerWatch`).
    pub fn trigger(&mut self, change: &Change) -> Vec<NodeId> {
        let mut notified = Vec::new();
        self.0.retain(|Watcher { client, path, mode }| {
            let fires = mode.covers(path, &change.path, change.event_type);
            if fires && !notified.contains(client) {
                notified.push(*client);
            }
            !(fires && mode.is_one_time())
        });
        notified
    }

    /// Restores a watch after a reconnect, or returns the event for a change after `last_zxid_seen`
    /// (`DataTree.setWatches`).
    pub fn restore(
        &mut self,
        client: NodeId,
        path: &Word,
        mode: WatchMode,
        last_zxid_seen: u64,
        tree: &DataTree,
    ) -> Option<EventType> {
        let missed = match (mode, tree.get(path)) {
            (WatchMode::Persistent | WatchMode::Recursive, _) | (WatchMode::Exist, None) => None,
            (WatchMode::Exist, Some(_)) => Some(EventType::NodeCreated),
            (_, None) => Some(EventType::NodeDeleted),
            (WatchMode::Data, Some(node)) => (node.mzxid > last_zxid_seen).then_some(EventType::NodeDataChanged),
            (WatchMode::Children, Some(node)) => {
                (node.pzxid > last_zxid_seen).then_some(EventType::NodeChildrenChanged)
            }
        };
        if missed.is_none() {
            self.add(client, path.clone(), mode);
        }
        missed
    }
}
