//! A server's watches (`WatchManager`). One-time watches are removed when they fire.

use machines::key_value::Word;
use sim::NodeId;

use super::tree::{Body, Change, Request, Tree, What};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, text::Inspect)]
pub enum Mode {
    /// Set by `get`, or by `stat` of an existing znode.
    Data,
    /// Set by `stat` of a missing znode.
    Exist,
    /// Set by `ls`.
    Children,
    Persistent,
    Recursive,
}

impl Mode {
    pub fn is_once(self) -> bool {
        !matches!(self, Mode::Persistent | Mode::Recursive)
    }

    /// The mode of the watch that a read with this reply sets, if it asks for one.
    pub fn set_by(request: &Request, answer: &Body) -> Option<Mode> {
        match (request, answer) {
            (Request::Exists { .. }, Body::Refused(_)) => Some(Mode::Exist),
            (_, Body::Refused(_)) => None,
            (Request::AddWatch { is_recursive: true, .. }, _) => Some(Mode::Recursive),
            (Request::AddWatch { .. }, _) => Some(Mode::Persistent),
            (Request::Children { .. }, _) => Some(Mode::Children),
            (Request::Get { .. } | Request::Exists { .. }, _) => Some(Mode::Data),
            _ => None,
        }
    }

    /// Whether a watch on `path` fires for an event on `at`.
    pub fn covers(self, path: &str, at: &str, what: What) -> bool {
        match self {
            Mode::Data | Mode::Exist => at == path && what != What::Children,
            Mode::Children => at == path && matches!(what, What::Children | What::Deleted),
            Mode::Persistent => at == path,
            Mode::Recursive => {
                let is_below = at.strip_prefix(path).is_some_and(|rest| path == "/" || rest.starts_with('/'));
                what != What::Children && (at == path || is_below)
            }
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Watcher {
    pub client: NodeId,
    pub path: Word,
    pub mode: Mode,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Watches(pub Vec<Watcher>);

impl Watches {
    pub fn add(&mut self, client: NodeId, path: Word, mode: Mode) {
        let watcher = Watcher { client, path, mode };
        if !self.0.contains(&watcher) {
            self.0.push(watcher);
        }
    }

    pub fn forget(&mut self, client: NodeId) {
        self.0.retain(|watcher| watcher.client != client);
    }

    /// Returns the clients to notify, each once, and removes their one-time watches (`WatchManager.triggerWatch`).
    pub fn fire(&mut self, change: &Change) -> Vec<NodeId> {
        let mut notified = Vec::new();
        self.0.retain(|Watcher { client, path, mode }| {
            let fires = mode.covers(path, &change.path, change.what);
            if fires && !notified.contains(client) {
                notified.push(*client);
            }
            !(fires && mode.is_once())
        });
        notified
    }

    /// Restores a watch after a reconnect, or returns the event for a change after zxid `seen` (`DataTree.setWatches`).
    pub fn resume(&mut self, client: NodeId, path: &Word, mode: Mode, seen: u64, tree: &Tree) -> Option<What> {
        let missed = match (mode, tree.get(path)) {
            (Mode::Persistent | Mode::Recursive, _) | (Mode::Exist, None) => None,
            (Mode::Exist, Some(_)) => Some(What::Created),
            (_, None) => Some(What::Deleted),
            (Mode::Data, Some(node)) => (node.modified > seen).then_some(What::Data),
            (Mode::Children, Some(node)) => (node.children_changed > seen).then_some(What::Children),
        };
        if missed.is_none() {
            self.add(client, path.clone(), mode);
        }
        missed
    }
}
