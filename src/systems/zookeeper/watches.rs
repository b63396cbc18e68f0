//! Who watches at a server. Most watches tell once and are gone; persistent ones stay, and recursive ones cover all that is below.

use machines::key_value::Word;
use sim::NodeId;

use super::tree::{Body, Change, Request, Tree, What};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, text::Inspect)]
pub enum Mode {
    /// Left by `get`, or by `stat` of a node that is there.
    Data,
    /// Left by `stat` of a node that is not there.
    Exist,
    /// Left by `ls`.
    Children,
    Persistent,
    Recursive,
}

impl Mode {
    pub fn is_once(self) -> bool {
        !matches!(self, Mode::Persistent | Mode::Recursive)
    }

    /// What a read leaves, or would: it follows from what it was answered.
    pub fn left_by(request: &Request, answer: &Body) -> Option<Mode> {
        match (request, answer) {
            (Request::Exists { .. }, Body::Refused(_)) => Some(Mode::Exist),
            (_, Body::Refused(_)) => None,
            (Request::Children { .. }, _) => Some(Mode::Children),
            (Request::Get { .. } | Request::Exists { .. }, _) => Some(Mode::Data),
            _ => None,
        }
    }

    /// Whether a watch at a path is told of something that happened at another, or the same.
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

    /// Who is to be told of a change, each once (`WatchManager.triggerWatch`).
    pub fn fire(&mut self, change: &Change) -> Vec<NodeId> {
        let mut told = Vec::new();
        self.0.retain(|Watcher { client, path, mode }| {
            let is_told = mode.covers(path, &change.path, change.what);
            if is_told && !told.contains(client) {
                told.push(*client);
            }
            !(is_told && mode.is_once())
        });
        told
    }

    /// A client that was away has watches from before: what has happened since it is told at once (`DataTree.setWatches`).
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
