//! The links that the stage draws. Drawing, pointing, strokes and the keyboard all use this list, so every line can be
//! cut.

use describe::{NodeId, NodeKind, Shape};
use itertools::Itertools;
use litemap::LiteMap;
use worker_api::frame::{Frame, LinkDirection, LinkFrame, LinkState, NodeFrame};

use crate::placement::layout::{Layout, Pattern};
use crate::selection::Selection;

/// With more servers, the links between them would hide everything else.
const MAX_MESH_SERVERS: usize = 9;
/// The same for the links of clients and instances.
const MAX_SPOKES: usize = 12;
const MAX_INSTANCE_SPOKES: usize = 16;
/// Faulty links beyond this number of lines are left out.
const MAX_LINES: usize = 120;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawnLink {
    pub link: LinkFrame,
    /// Whether it holds the cluster together: it joins two servers, or a node and the one that it depends on.
    pub is_structural: bool,
    /// Whether it carries a non-routine message.
    pub is_busy: bool,
    /// Whether its ends are on different sides of a partition.
    pub crosses_wall: bool,
}

/// Returns the link between two nodes, also if the frame omits it because it has neither a connection nor a fault.
pub fn link_between(frame: &Frame, a: NodeId, b: NodeId) -> LinkFrame {
    let (a, b) = (a.min(b), a.max(b));
    frame.links.iter().find(|link| (link.a, link.b) == (a, b)).cloned().unwrap_or_else(|| idle_link(a, b))
}

fn idle_link(a: NodeId, b: NodeId) -> LinkFrame {
    LinkFrame { a, b, state: LinkState::Idle, a_to_b: LinkDirection::default(), b_to_a: LinkDirection::default() }
}

pub fn is_cut(link: &LinkFrame) -> bool {
    link.a_to_b.is_cut && link.b_to_a.is_cut
}

pub fn is_faulty(link: &LinkFrame) -> bool {
    [link.a_to_b, link.b_to_a].iter().any(|lane| LinkDirection { stalled: 0, ..*lane } != LinkDirection::default())
}

/// Whether nodes of this kind serve others and are linked to each other.
pub fn is_core(kind: NodeKind) -> bool {
    matches!(kind, NodeKind::Server | NodeKind::Broker | NodeKind::Coordinator)
}

/// Returns the links to draw, sorted: those in use, those with a fault that no wall shows, and those of `focus`.
pub fn drawn_links(frame: &Frame, layout: &Layout, focus: Option<Selection>) -> Vec<DrawnLink> {
    let mut links = Links { layout, drawn: LiteMap::new() };
    for (a, b) in structural_pairs(frame, layout) {
        links.add(a, b).into_iter().for_each(|drawn| drawn.is_structural = true);
    }
    for message in frame.in_flight.iter().filter(|message| message.view.shape != Shape::Routine) {
        if message.stalled_index.is_none() && links.drawn.len() < MAX_LINES {
            links.add(message.from, message.to).into_iter().for_each(|drawn| drawn.is_busy = true);
        }
    }
    // A client that believes it holds a lock may write to the resource.
    let resource = layout.placements.iter().filter(|placement| placement.kind == NodeKind::Resource).exactly_one().ok();
    for (node, resource) in frame.nodes.iter().filter(|node| !node.view.beliefs.is_empty()).cartesian_product(resource)
    {
        links.add(node.id, resource.id);
    }
    if let Some(Selection::Link(a, b)) = focus {
        links.add(a, b);
    }
    let is_focused = |id| focus == Some(Selection::Node(id));
    // Instances do not call each other.
    let joins_rows =
        |link: &LinkFrame| [link.a, link.b].iter().all(|id| layout.placement(*id).is_some_and(|it| it.is_row()));
    for link in &frame.links {
        let is_wanted = if is_faulty(link) {
            links.drawn.len() < MAX_LINES && !layout.are_divided(link.a, link.b) && !joins_rows(link)
        } else {
            link.state == LinkState::Open && (is_focused(link.a) || is_focused(link.b))
        };
        let drawn = if is_wanted { links.add(link.a, link.b) } else { links.drawn.get_mut(&(link.a, link.b)) };
        drawn.into_iter().for_each(|drawn| drawn.link = link.clone());
    }
    links.drawn.into_iter().map(|(_, drawn)| drawn).collect()
}

struct Links<'a> {
    layout: &'a Layout,
    drawn: LiteMap<(NodeId, NodeId), DrawnLink>,
}

impl Links<'_> {
    /// Returns `None` unless the ends are two visible nodes.
    fn add(&mut self, one: NodeId, other: NodeId) -> Option<&mut DrawnLink> {
        let (a, b) = (one.min(other), one.max(other));
        self.layout.placement(a).and(self.layout.placement(b)).filter(|_| a != b)?;
        let crosses_wall = self.layout.are_divided(a, b);
        let new = DrawnLink { link: idle_link(a, b), is_structural: false, is_busy: false, crosses_wall };
        Some(self.drawn.entry((a, b)).or_insert(new))
    }
}

fn structural_pairs(frame: &Frame, layout: &Layout) -> Vec<(NodeId, NodeId)> {
    let of_kind = |wanted: &dyn Fn(NodeKind) -> bool| -> Vec<&NodeFrame> {
        layout.nodes(frame).map(|(node, _)| node).filter(|node| wanted(node.kind)).collect()
    };
    let (core, clients) = (of_kind(&is_core), of_kind(&|kind| kind == NodeKind::Client));
    let mut pairs = Vec::new();
    if core.len() <= MAX_MESH_SERVERS || layout.pattern == Pattern::Hub {
        // The servers behind a hub do not talk to each other.
        let talk = |(a, b): &(&&NodeFrame, &&NodeFrame)| layout.pattern != Pattern::Hub || a.kind != b.kind;
        pairs.extend(core.iter().tuple_combinations().filter(talk).map(|(a, b)| (a.id, b.id)));
    }
    let hub = core.iter().find(|node| node.kind != NodeKind::Server).map(|node| node.id);
    let instances = of_kind(&|kind| kind == NodeKind::Instance);
    for client in &clients {
        let server = client.view.endpoint.or(hub).filter(|_| clients.len() <= MAX_SPOKES);
        let listed = client.view.listed_instances.iter().copied().filter(|_| instances.len() <= MAX_INSTANCE_SPOKES);
        let called = client.view.call_streams.iter().filter(|stream| !stream.is_suspicion()).map(|stream| stream.to);
        pairs.extend(server.into_iter().chain(listed).chain(called).map(|other| (client.id, other)));
    }
    // A resource that guards no lock is a database: that of the instances, or else of the servers.
    for database in of_kind(&|kind| kind == NodeKind::Resource).iter().filter(|node| node.view.resource_log.is_none()) {
        let users = if database.view.load.is_some() || !instances.is_empty() { &instances } else { &core };
        pairs.extend(users.iter().filter(|_| users.len() <= MAX_SPOKES).map(|user| (user.id, database.id)));
    }
    pairs
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::layout::tests::{layout_of, partitioned};

    /// Three servers, and a client that uses the second and has a connection to the first.
    fn cluster() -> Frame {
        let mut frame = Frame::cluster(3, 1);
        frame.nodes[3].view.endpoint = Some(NodeId(1));
        frame
    }

    fn client_links(frame: &Frame, focus: Option<Selection>) -> Vec<u16> {
        let links = drawn_links(frame, &layout_of(frame), focus);
        links.iter().filter(|drawn| drawn.link.b == NodeId(3)).map(|drawn| drawn.link.a.0).collect()
    }

    #[test]
    fn a_client_has_a_line_to_its_server_and_to_the_others_only_while_it_is_in_focus() {
        assert_eq!(client_links(&cluster(), None), [1]);
        assert_eq!(client_links(&cluster(), Some(Selection::Node(NodeId(3)))), [0, 1]);
    }

    #[test]
    fn an_unused_link_is_drawn_while_it_is_cut_unless_a_wall_shows_that() {
        let mut frame = cluster();
        frame.links[3].a_to_b.is_cut = true;
        assert_eq!(client_links(&frame, None), [0, 1]);
        assert_eq!(client_links(&partitioned(frame, &[0]), None), [1]);
    }
}
