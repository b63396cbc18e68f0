//! Serializes the tree for snapshots.

use machines::key_value::Word;
use serde::{Deserialize, Serialize};
use sim::Span;

use super::{Acl, DataTree, Znode};

#[derive(Serialize, Deserialize)]
struct Snapshot {
    nodes: Vec<(Word, Znode)>,
    sessions: Vec<(u64, Span)>,
    last_session_id: u64,
}

/// The ACLs and their versions that are not the default. They follow the snapshot if there are any.
type Acls = Vec<(Word, (Acl, u32))>;

pub fn encode(tree: &DataTree) -> Vec<u8> {
    let snapshot = Snapshot {
        nodes: tree.nodes.iter().map(|(path, node)| (path.clone(), node.clone())).collect(),
        sessions: tree.sessions.iter().map(|(session, timeout)| (*session, *timeout)).collect(),
        last_session_id: tree.last_session_id,
    };
    let mut bytes = postcard::to_allocvec(&snapshot).unwrap_or_default();
    let with_acl = tree.nodes.iter().filter(|(_, node)| !node.acl.is_default());
    let acls: Acls = with_acl.map(|(path, node)| (path.clone(), node.acl.0.clone())).collect();
    if !acls.is_empty() {
        bytes.extend(postcard::to_allocvec(&acls).unwrap_or_default());
    }
    bytes
}

/// Returns another tree for corrupt input, which the caller detects by the digest.
pub fn decode(bytes: &[u8]) -> DataTree {
    let Ok((Snapshot { nodes, sessions, last_session_id }, rest)) = postcard::take_from_bytes(bytes) else {
        return DataTree::default();
    };
    let mut tree = DataTree { sessions: sessions.into_iter().collect(), last_session_id, ..DataTree::default() };
    for (path, node) in nodes {
        tree.replace(path, Some(node));
    }
    for (path, acl) in postcard::from_bytes::<Acls>(rest).unwrap_or_default() {
        if let Some(node) = tree.nodes.get_mut(&path) {
            node.acl.0 = acl;
        }
    }
    tree
}
