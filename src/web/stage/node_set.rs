//! A `Copy` set of node ids. It holds ids below 128 and ignores others.

use describe::NodeId;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NodeSet(pub(crate) u128);

impl NodeSet {
    pub fn contains(self, id: NodeId) -> bool {
        self.0 & bit(id) != 0
    }

    pub fn toggle(&mut self, id: NodeId) {
        self.0 ^= bit(id);
    }

    pub fn len(self) -> u32 {
        self.0.count_ones()
    }

    pub fn is_empty(self) -> bool {
        self.len() == 0
    }

    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        (0..128).map(NodeId).filter(move |&id| self.contains(id))
    }
}

impl FromIterator<NodeId> for NodeSet {
    fn from_iter<I: IntoIterator<Item = NodeId>>(ids: I) -> NodeSet {
        NodeSet(ids.into_iter().fold(0, |bits, id| bits | bit(id)))
    }
}

/// Returns 0 for an id of 128 or more.
fn bit(id: NodeId) -> u128 {
    1u128.checked_shl(u32::from(id.0)).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn toggling_ignores_ids_beyond_the_capacity() {
        let mut nodes: NodeSet = [NodeId(2), NodeId(0)].into_iter().collect();
        nodes.toggle(NodeId(2));
        nodes.toggle(NodeId(127));
        assert_eq!(nodes.iter().collect::<Vec<_>>(), [NodeId(0), NodeId(127)]);
        nodes.toggle(NodeId(200));
        assert_eq!(nodes.len(), 2, "the id is out of range");
    }
}
