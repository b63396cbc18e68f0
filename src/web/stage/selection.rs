//! The user's selection, and its text form in links.

use describe::{NodeId, OperationId};
use worker_api::frame::Frame;

use super::node_set::NodeSet;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selection {
    Node(NodeId),
    /// The lower id comes first.
    Link(NodeId, NodeId),
    /// A message in flight, by its number, which is stable across replays.
    Message(u64),
    Operation(OperationId),
    /// Two nodes or more.
    Group(NodeSet),
    /// An index into the frame's zones.
    Zone(u8),
}

impl Selection {
    /// Formats the selection as `n3`, `n1 n3`, `#412`, `c1@7`, `n1+n2+n3` or a zone's name.
    pub fn to_text(self, frame: &Frame) -> String {
        match self {
            Selection::Node(id) => node_name(frame, id).to_string(),
            Selection::Link(a, b) => format!("{} {}", node_name(frame, a), node_name(frame, b)),
            Selection::Message(number) => format!("#{number}"),
            Selection::Operation(OperationId { client, number }) => format!("{}@{number}", node_name(frame, client)),
            Selection::Group(group) => group.iter().map(|id| node_name(frame, id)).collect::<Vec<_>>().join("+"),
            Selection::Zone(index) => {
                frame.zones.get(usize::from(index)).map(|zone| zone.name.clone()).unwrap_or_default()
            }
        }
    }

    pub fn parse(text: &str, frame: &Frame) -> Option<Selection> {
        let find = |name: &str| frame.nodes.iter().find(|node| node.name == name).map(|node| node.id);
        if let Some(number) = text.strip_prefix('#') {
            return number.parse().ok().map(Selection::Message);
        }
        if let Some((client, number)) = text.split_once('@') {
            let (client, number) = (find(client)?, number.parse().ok()?);
            return Some(Selection::Operation(OperationId { client, number }));
        }
        if text.contains('+') {
            return text.split('+').map(find).collect::<Option<NodeSet>>().and_then(Selection::from_nodes);
        }
        match text.split_once(' ') {
            None => {
                let zone = frame.zones.iter().position(|zone| zone.name == text);
                find(text).map(Selection::Node).or(zone.map(|index| Selection::Zone(index as u8)))
            }
            Some((a, b)) => {
                let (a, b) = (find(a)?, find(b)?);
                Some(Selection::Link(a.min(b), a.max(b)))
            }
        }
    }

    /// Whether all selected nodes exist in `frame`. A delivered message or completed operation stays selectable.
    pub fn exists(&self, frame: &Frame) -> bool {
        let is_present = |id: NodeId| usize::from(id.0) < frame.nodes.len();
        match *self {
            Selection::Node(id) => is_present(id),
            Selection::Link(a, b) => is_present(a) && is_present(b),
            Selection::Message(_) => true,
            Selection::Operation(operation) => is_present(operation.client),
            Selection::Group(group) => group.iter().all(is_present),
            Selection::Zone(index) => usize::from(index) < frame.zones.len(),
        }
    }

    /// Returns no selection, a node or a group, depending on the size of the set.
    pub fn from_nodes(group: NodeSet) -> Option<Selection> {
        match group.len() {
            0 => None,
            1 => group.iter().next().map(Selection::Node),
            _ => Some(Selection::Group(group)),
        }
    }

    /// Adds a node to the selection, or removes it if it is selected.
    pub fn toggled(selection: Option<Selection>, id: NodeId) -> Option<Selection> {
        let mut group = match selection {
            Some(Selection::Node(node)) => [node].into_iter().collect(),
            Some(Selection::Group(group)) => group,
            _ => NodeSet::default(),
        };
        group.toggle(id);
        Selection::from_nodes(group)
    }

    pub fn has_node(self, id: NodeId) -> bool {
        match self {
            Selection::Node(node) => node == id,
            Selection::Group(group) => group.contains(id),
            Selection::Link(..) | Selection::Message(_) | Selection::Operation(_) | Selection::Zone(_) => false,
        }
    }
}

/// Returns `?` for an unknown id.
pub fn node_name(frame: &Frame, id: NodeId) -> &str {
    frame.nodes.get(usize::from(id.0)).map_or("?", |node| node.name.as_str())
}

/// Joins the nodes' names with spaces.
pub fn node_names(frame: &Frame, ids: &[NodeId]) -> String {
    ids.iter().map(|&id| node_name(frame, id)).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn selections_round_trip_through_text() {
        let frame = Frame::cluster(3, 0);
        for selection in [Selection::Node(NodeId(1)), Selection::Link(NodeId(0), NodeId(2)), Selection::Message(412)] {
            assert_eq!(Selection::parse(&selection.to_text(&frame), &frame), Some(selection));
        }
        let pair = Selection::Group([NodeId(0), NodeId(2)].into_iter().collect());
        assert_eq!(Selection::parse(&pair.to_text(&frame), &frame), Some(pair));
        let operation = Selection::Operation(OperationId { client: NodeId(2), number: 7 });
        assert_eq!(operation.to_text(&frame), "n3@7");
        assert_eq!(Selection::parse("n3@7", &frame), Some(operation));
        assert_eq!(Selection::parse("n9@7", &frame), None);
        assert_eq!(Selection::parse("n3@x", &frame), None);
        assert_eq!(Selection::parse("n9", &frame), None);
        assert_eq!(Selection::parse("n1+n9", &frame), None);
        assert_eq!(Selection::parse("n3 n1", &frame), Some(Selection::Link(NodeId(0), NodeId(2))));
    }
    #[test]
    fn a_node_joins_and_leaves_a_group() {
        let both = Selection::toggled(Some(Selection::Node(NodeId(0))), NodeId(1));
        assert_eq!(both, Some(Selection::Group([NodeId(0), NodeId(1)].into_iter().collect())));
        let one = Selection::toggled(both, NodeId(0));
        assert_eq!(one, Some(Selection::Node(NodeId(1))));
        assert_eq!(Selection::toggled(one, NodeId(1)), None);
    }
}
