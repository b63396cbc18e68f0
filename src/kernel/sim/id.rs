//! Node identity. Nodes are numbered in roster order and named by their kind's letter.

use std::fmt;

use serde::{Deserialize, Serialize};
use text::{Inspect, Inspected};

/// A node's index in the [`Roster`], which also has its name (`n1`, `c2`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct NodeId(pub u16);

/// The protocol-independent type of a node. It determines the node's name and its shape on the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum NodeKind {
    Server,
    Client,
    Broker,
    Resource,
    Coordinator,
    /// One of several instances of the same service.
    Instance,
}

impl NodeKind {
    pub const ALL: [NodeKind; 6] = [
        NodeKind::Server,
        NodeKind::Client,
        NodeKind::Broker,
        NodeKind::Resource,
        NodeKind::Coordinator,
        NodeKind::Instance,
    ];

    /// Returns the prefix of node names of this kind.
    pub fn letter(self) -> char {
        match self {
            NodeKind::Server => 'n',
            NodeKind::Client => 'c',
            NodeKind::Broker => 'b',
            NodeKind::Resource => 'r',
            NodeKind::Coordinator => 't',
            NodeKind::Instance => 'i',
        }
    }
}

/// The nodes of a run, in order, with the kind and the protocol role of each.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Roster<R> {
    members: Vec<Member<R>>,
}

/// A node in the roster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member<R> {
    pub name: String,
    pub kind: NodeKind,
    pub role: R,
}

impl<R> Default for Roster<R> {
    fn default() -> Self {
        Roster { members: Vec::new() }
    }
}

impl<R> Roster<R> {
    /// Adds a node, named by its kind's letter and its number among nodes of that kind.
    pub fn add(&mut self, kind: NodeKind, role: R) -> NodeId {
        let number = self.members.iter().filter(|m| m.kind == kind).count() + 1;
        let id = NodeId(self.members.len() as u16);
        self.members.push(Member { name: format!("{}{number}", kind.letter()), kind, role });
        id
    }

    pub fn without_roles(&self) -> Roster<()> {
        let strip_role = |member: &Member<R>| Member { name: member.name.clone(), kind: member.kind, role: () };
        Roster { members: self.members.iter().map(strip_role).collect() }
    }

    #[inline]
    pub fn len(&self) -> usize {
        self.members.len()
    }

    pub fn is_empty(&self) -> bool {
        self.members.is_empty()
    }

    #[inline]
    pub fn ids(&self) -> impl Iterator<Item = NodeId> + use<R> {
        (0..self.members.len() as u16).map(NodeId)
    }

    #[inline]
    pub fn of_kind(&self, kind: NodeKind) -> impl Iterator<Item = NodeId> + '_ {
        self.ids().filter(move |&id| self.get(id).kind == kind)
    }

    /// Returns the nodes with this role, in order.
    pub fn with_role(&self, role: &R) -> Vec<NodeId>
    where
        R: PartialEq,
    {
        self.ids().filter(|id| self.get(*id).role == *role).collect()
    }

    #[inline]
    pub fn get(&self, id: NodeId) -> &Member<R> {
        &self.members[id.0 as usize]
    }

    pub fn name(&self, id: NodeId) -> &str {
        &self.get(id).name
    }

    /// Looks up a node by name.
    pub fn find(&self, name: &str) -> Option<NodeId> {
        self.members.iter().position(|m| m.name == name).map(|i| NodeId(i as u16))
    }
}

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "#{}", self.0)
    }
}

impl Inspect for NodeId {
    fn inspect(&self) -> Inspected {
        Inspected::Node(self.0)
    }
}
