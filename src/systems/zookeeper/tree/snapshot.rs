//! Serializes the tree for snapshots.

use machines::key_value::Word;
use serde::{Deserialize, Serialize};
use sim::Span;

use super::{DataTree, Znode};

#[derive(Serialize, Deserialize)]
struct Snapshot {
    nodes: Vec<(Word, Znode)>,
    sessions: Vec<(u64, Span)>,
    last_session_id: u64,
}

pub fn encode(tree: &DataTree) -> Vec<u8> {
    let snapshot = Snapshot {
        nodes: tree.nodes.iter().map(|(path, node)| (path.clone(), node.clone())).collect(),
        sessions: tree.sessions.iter().map(|(session, timeout)| (*session, *timeout)).collect(),
        last_session_id: tree.last_session_id,
    };
    postcard::to_allocvec(&snapshot).unwrap_or_default()
}

/// Returns an empty tree for corrupt input, which the caller detects by the digest.
pub fn decode(bytes: &[u8]) -> DataTree {
    let Ok(Snapshot { nodes, sessions, last_session_id }) = postcard::from_bytes(bytes) else {
        return DataTree::default();
    };
    DataTree {
        nodes: nodes.into_iter().collect(),
        sessions: sessions.into_iter().collect(),
        last_session_id,
        pending_changes: Vec::new(),
    }
}
