//! Serializes the tree for snapshots.

use machines::key_value::Word;
use serde::{Deserialize, Serialize};
use sim::Span;

use super::{Tree, Znode};

#[derive(Serialize, Deserialize)]
struct Snapshot {
    nodes: Vec<(Word, Znode)>,
    sessions: Vec<(u64, Span)>,
    opened: u64,
}

pub fn encode(tree: &Tree) -> Vec<u8> {
    let copy = Snapshot {
        nodes: tree.nodes.iter().map(|(path, node)| (path.clone(), node.clone())).collect(),
        sessions: tree.sessions.iter().map(|(session, timeout)| (*session, *timeout)).collect(),
        opened: tree.opened,
    };
    postcard::to_allocvec(&copy).unwrap_or_default()
}

/// Returns an empty tree for corrupt input, which the caller detects by the digest.
pub fn decode(bytes: &[u8]) -> Tree {
    let Ok(Snapshot { nodes, sessions, opened }) = postcard::from_bytes(bytes) else { return Tree::default() };
    Tree { nodes: nodes.into_iter().collect(), sessions: sessions.into_iter().collect(), opened, news: Vec::new() }
}
