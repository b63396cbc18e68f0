//! The layers of a frame: links, nodes, markers, labels and messages.

use describe::{NodeGroup, NodeId, NodeKind, Shape};
use itertools::Itertools;
use ui_strings::fill;
use worker_api::frame::{Frame, Health, InFlightMessage, LinkFrame, LinkState, NodeFrame};

use super::brush::{Align, Brush};
use super::transitions::Transitions;
use crate::cut_gesture::is_drawn;
use crate::draw::label::{Label, LabelLine, LabelOptions, build_label, draw_label, label_lines, underline_terms};
use crate::draw::large_cluster::{MAX_MESSAGE_GLYPHS, draw_dot, draw_merged, merge_by_link};
use crate::draw::link::{
    LinkStyle, connectionless_links, draw_connectionless_links, draw_impairments, draw_link, stub_length,
};
use crate::draw::lock::{draw_lock_state, lock_state_areas};
use crate::draw::message::{draw_direction_arrows, draw_in_flight, draw_names, draw_queue_counts};
use crate::draw::node::{NodeStyle, draw_node, inbox_area};
use crate::draw::operation::{OperationBubbles, draw_operations};
use crate::draw::peer_status::{draw_peer_status, peer_status_axis};
use crate::draw::resource_writes::draw_resource_writes;
use crate::draw::side_tables::draw_side_tables;
use crate::draw::threads::draw_threads;
use crate::draw::traffic::is_in_stream;
use crate::draw::vote_arrow::{draw_vote_arrow, vote_arrow_axis};
use crate::draw::{attachment_areas, partition, traffic};
use crate::paint::RenderOptions;
use crate::placement::geometry::{Area, Segment, point};
use crate::placement::hit_test::Hit;
use crate::placement::labels::{LabelRequest, Obstacles};
use crate::placement::layout::{Layout, NodePlacement, Screen};
use crate::placement::menu::{MenuLayout, ROW_PITCH_PX, TYPICAL_ROWS};
use crate::placement::pattern::LayoutPattern;
use crate::selection::Selection;

/// The inputs that all layers share.
pub struct Layers<'a> {
    pub brush: &'a Brush<'a>,
    pub layout: &'a Layout,
    pub frame: &'a Frame,
    pub options: &'a RenderOptions,
}

impl Layers<'_> {
    /// Pairs each side of a partition with its clients.
    pub fn sides_with_clients<'a>(&'a self, sides: &'a [NodeGroup]) -> Vec<(&'a NodeGroup, Vec<&'a NodePlacement>)> {
        let mut with_clients: Vec<(&NodeGroup, Vec<&NodePlacement>)> =
            sides.iter().map(|side| (side, Vec::new())).collect();
        for (node, placement) in
            self.layout.nodes(self.frame).filter(|(_, placement)| placement.kind == NodeKind::Client)
        {
            let own = partition::side_of(sides, &self.frame.links, node.id);
            for (_, clients) in
                with_clients.iter_mut().filter(|(side, _)| own.is_some_and(|own| std::ptr::eq(own, *side)))
            {
                clients.push(placement);
            }
        }
        with_clients
    }

    pub fn draw_links(&self, transitions: &mut Transitions) {
        let Layers { brush, layout, frame, options } = *self;
        let pair_number = |a: NodeId, b: NodeId| u64::from(a.min(b).0) << 16 | u64::from(a.max(b).0);
        let busy = frame
            .in_flight
            .iter()
            .filter(|message| message.view.shape != Shape::Routine)
            .map(|message| pair_number(message.from, message.to));
        let mut busy = busy.collect_vec();
        busy.sort();
        let hovered = options.hover.and_then(|hit| match hit {
            Hit::Link(a, b) => Some((a, b)),
            Hit::Node(_) | Hit::Zone(_) => None,
        });
        let selected = options.selection.and_then(|selection| match selection {
            Selection::Link(a, b) => Some((a, b)),
            _ => None,
        });
        let sent = options.followed_operation.as_ref().and_then(|operation| operation.last_sent(frame.at));
        let followed = sent.map(|last| (last.from.min(last.to), last.from.max(last.to)));
        let highlights = transitions.highlights(hovered.into_iter().chain(selected));
        let (many, is_large) = (layout.has_many_servers(), layout.is_large_cluster());
        let mut highlighted: Vec<(&LinkFrame, f64, bool)> = Vec::new();
        let is_down = |id: NodeId| frame.nodes.get(usize::from(id.0)).is_some_and(|node| node.health.is_down());
        let mut connections = vec![0; frame.nodes.len()];
        for id in frame.links.iter().filter(|link| link.state == LinkState::Open).flat_map(|link| [link.a, link.b]) {
            connections[usize::from(id.0)] += 1;
        }
        let has_pool =
            |id: NodeId| frame.nodes[usize::from(id.0)].kind == NodeKind::Client && connections[usize::from(id.0)] > 2;
        draw_connectionless_links(brush, layout, frame);
        for link in &frame.links {
            let pair = (link.a, link.b);
            let cut = link.a_to_b.is_cut || link.b_to_a.is_cut;
            let is_busy = busy.binary_search(&pair_number(pair.0, pair.1)).is_ok();
            if let Some(&strength) = highlights.get(&pair) {
                highlighted.push((link, strength, is_busy));
            }
            if is_large && !cut {
                continue;
            }
            let plain = LinkStyle {
                is_highlighted: false,
                is_busy,
                is_followed: followed == Some(pair),
                is_endpoint_down: is_down(link.a) || is_down(link.b),
                is_pooled: has_pool(link.a) || has_pool(link.b),
            };
            if many && !cut && !is_busy {
                brush.with_alpha(0.45, || draw_link(brush, layout, link, &plain));
            } else {
                draw_link(brush, layout, link, &plain);
            }
        }
        for (link, strength, is_busy) in highlighted {
            let is_endpoint_down = is_down(link.a) || is_down(link.b);
            let style =
                LinkStyle { is_highlighted: true, is_busy, is_followed: false, is_endpoint_down, is_pooled: false };
            brush.with_alpha(strength, || draw_link(brush, layout, link, &style));
        }
        if !is_large {
            draw_impairments(brush, layout, &frame.links);
        }
    }

    pub fn draw_nodes(&self) {
        let Layers { brush, layout, frame, options } = *self;
        let now = frame.at.time;
        let violations = frame.properties.iter().filter_map(|property| property.violation.as_ref());
        let in_violation: Vec<NodeId> = violations.flat_map(|violation| violation.nodes.iter().copied()).collect();
        let is_large = layout.is_large_cluster();
        for (node, placement) in layout.nodes(frame) {
            let selected = options.selection.is_some_and(|selection| selection.has_node(node.id));
            let style = NodeStyle { selected, in_violation: in_violation.contains(&node.id) };
            let is_agent = node.kind == NodeKind::Client && node.id.0 < frame.membership.members;
            if is_large && (is_agent || node.kind != NodeKind::Client) {
                draw_dot(brush, placement, node, &style);
            } else {
                draw_node(brush, layout, placement, node, now, &style);
            }
            if is_large && is_agent {
                continue;
            }
            draw_threads(brush, layout, node, options.strings);
            self.draw_ownership(placement, node);
            if let Some(bubbles) = OperationBubbles::of(layout, frame, node.id) {
                let selected = options.selection.and_then(|selection| match selection {
                    Selection::Operation(id) => Some(id),
                    _ => None,
                });
                draw_operations(brush, &bubbles, selected);
            }
        }
    }

    /// Draws a node's lock queues, resource writes and client lock state.
    fn draw_ownership(&self, placement: &NodePlacement, node: &NodeFrame) {
        let Layers { brush, layout, frame, options } = *self;
        draw_side_tables(brush, layout, placement, node, frame.at.time, options.strings);
        if let Some(writes) = &node.view.resource_log {
            draw_resource_writes(brush, layout, placement, writes);
        }
        if node.kind == NodeKind::Client {
            draw_lock_state(brush, layout, placement, node, frame);
        }
    }

    /// Returns the areas that `draw_ownership` covers.
    fn ownership_areas(&self, placement: &NodePlacement, node: &NodeFrame) -> Vec<Area> {
        let Layers { layout, frame, .. } = *self;
        let mut areas = attachment_areas(layout, placement, node);
        if node.kind == NodeKind::Client {
            areas.extend(lock_state_areas(layout, placement, node, frame));
        }
        areas
    }

    /// Draws the vote arrows and returns their target axes, for labels to avoid.
    pub fn draw_vote_arrows(&self, transitions: &mut Transitions) -> Vec<Segment> {
        let Layers { brush, layout, frame, .. } = *self;
        let vote = |id: NodeId| frame.nodes.get(usize::from(id.0)).and_then(|node| node.view.vote_for);
        transitions.retain_vote_arrows(|voter| vote(voter).is_some());
        let mut drawn = Vec::new();
        for node in &frame.nodes {
            let target = node.view.vote_for.and_then(|candidate| vote_arrow_axis(layout, node.id, candidate));
            let (Some(target), Some(placement)) = (target, layout.placement(node.id)) else { continue };
            let axis = transitions.vote_arrow(node.id, placement.at, target);
            draw_vote_arrow(brush, layout, axis);
            drawn.push(target);
        }
        drawn
    }

    /// Draws the peer status markers and returns their axes, for labels to avoid.
    pub fn draw_peer_statuses(&self) -> Vec<Segment> {
        let Layers { brush, layout, frame, .. } = *self;
        let mut drawn = Vec::new();
        for node in frame.nodes.iter().filter(|node| node.health == Health::Up && !layout.is_large_cluster()) {
            for (other, kind) in &node.view.peers {
                let Some(axis) = peer_status_axis(layout, node.id, *other) else { continue };
                draw_peer_status(brush, axis, *kind, brush.palette.tint(node.view.epoch));
                drawn.push(axis);
            }
        }
        drawn
    }

    /// Places and draws the node labels. Returns their areas and their text lines.
    pub fn draw_labels(
        &self,
        transitions: &mut Transitions,
        markers: &[Segment],
    ) -> (Vec<(NodeId, Area)>, Vec<LabelLine>) {
        let Layers { brush, layout, options, .. } = *self;
        let (mut drawn, mut lines) = (Vec::new(), Vec::new());
        if layout.is_large_cluster() {
            return (drawn, lines);
        }
        let partition_progress = transitions.partition_progress;
        transitions.update_labels(
            |brevity| self.label_requests(&self.labels(brevity), partition_progress),
            self.obstacles(markers),
        );
        for (index, (label, (id, _))) in self.labels(transitions.brevity).iter().zip(layout.placed()).enumerate() {
            let Some(label) = label else { continue };
            if let Some((area, align)) = transitions.labels(index, label.size) {
                draw_label(brush, layout, label, area, align);
                drawn.push((id, area));
                lines.extend(label_lines(brush, layout, label, area, align));
            }
        }
        // Underlines are not legible on a projector.
        if !options.is_moving && options.screen != Screen::Projector {
            underline_terms(brush, &lines, &options.glossary);
        }
        (drawn, lines)
    }

    /// Builds each node's label at a given brevity.
    fn labels(&self, brevity: u8) -> Vec<Option<Label<'_>>> {
        let Layers { brush, layout, frame, options } = *self;
        let labels = layout.nodes(frame).map(|(node, _)| {
            let selected = options.selection.is_some_and(|selection| selection.has_node(node.id));
            let label_options = LabelOptions { selected, rate: options.rate, strings: options.strings, brevity };
            build_label(brush, layout, node, frame.at.time, &label_options)
        });
        labels.collect()
    }

    fn label_requests(&self, labels: &[Option<Label>], partition_progress: f64) -> Vec<Option<LabelRequest>> {
        let Layers { layout, frame, .. } = *self;
        let (near, far) = (16.0 * layout.scale().max(0.7), layout.partition_margin() + 10.0);
        let is_inside = |id: NodeId| frame.node_groups.iter().any(|side| side.members.contains(&id));
        let request = |(label, (id, placement)): (&Option<Label>, (NodeId, &NodePlacement))| {
            let label = label.as_ref()?;
            // A server's label goes outside its side's outline; a client's stays close to the client.
            let out = if placement.kind != NodeKind::Client && is_inside(id) { far } else { 0.0 };
            let is_selected = self.options.selection.is_some_and(|selection| selection.has_node(id));
            let near = if placement.kind == NodeKind::Client && !is_selected { 9.0 } else { near };
            let clear = |half: f64| half + near + (out - half - near).max(0.0) * partition_progress;
            let clearance = point(clear(placement.half_size.x), clear(placement.half_size.y));
            // The width is rounded up, so that a label does not move when it grows slightly.
            let size = point((label.size.x / 16.0).ceil() * 16.0, label.size.y);
            Some(LabelRequest {
                at: placement.at,
                clearance,
                outward: placement.outward,
                size,
                is_optional: label.is_optional,
            })
        };
        labels.iter().zip(layout.placed()).map(request).collect()
    }

    /// Returns everything that node labels must avoid.
    fn obstacles(&self, markers: &[Segment]) -> Obstacles {
        let Layers { layout, frame, options, .. } = *self;
        let mut areas: Vec<Area> = layout.zone_label_areas().collect();
        let rim = 9.0 * layout.scale().max(0.7);
        for (node, placement) in layout.nodes(frame) {
            areas.push(match placement.kind {
                NodeKind::Client if frame.node_groups.len() > 1 && layout.pattern != LayoutPattern::Columns => {
                    layout.client_area(placement).union(&partition::tag_area(placement))
                }
                NodeKind::Client => layout.client_area(placement),
                _ => Area::around(placement.at, placement.half_size.x + rim, placement.half_size.y + rim),
            });
            areas.extend(inbox_area(layout, placement, node));
            areas.extend(self.ownership_areas(placement, node));
        }
        if let Some(selection @ Selection::Node(_)) = options.selection.filter(|_| !layout.is_compact) {
            let menu = MenuLayout::of(layout, frame, selection, TYPICAL_ROWS, ROW_PITCH_PX);
            areas.extend(menu.iter().flat_map(MenuLayout::areas));
        }
        let is_instance =
            |id: NodeId| layout.placement(id).is_some_and(|placement| placement.kind == NodeKind::Instance);
        let drawn =
            frame.links.iter().filter(|link| is_drawn(frame, link) && !is_instance(link.a) && !is_instance(link.b));
        let mut lines =
            layout.link_segments(drawn.map(|link| (link.a, link.b)).chain(connectionless_links(layout, frame)));
        lines.extend(markers);
        traffic::traffic_lines(layout, frame).iter().for_each(|traffic| lines.extend(traffic.line.segments()));
        for side in &frame.node_groups {
            lines.extend(partition::outline_segments(layout, side));
        }
        let (overlays, transient) = match layout.banner_area() {
            Some(_) if options.has_banner => (layout.overlays_and_banner().collect(), Vec::new()),
            banner => (layout.overlays(), banner.into_iter().collect()),
        };
        Obstacles { overlays, transient, areas, lines, width: layout.width, height: layout.height }
    }

    pub fn draw_messages(&self) {
        let Layers { brush, layout, frame, options } = *self;
        let now = frame.at.time;
        draw_queue_counts(brush, layout, &frame.in_flight);
        if !layout.is_large_cluster() {
            self.draw_unlinked_paths();
        }
        let is_selected = |message: &InFlightMessage| {
            let is_caused = || options.followed_operation.as_ref().is_some_and(|operation| operation.caused(message));
            options.selection == Some(Selection::Message(message.id)) || is_caused()
        };
        let mut hidden = 0;
        if layout.is_large_cluster() {
            let (stalled, flying): (Vec<_>, Vec<_>) =
                frame.in_flight.iter().partition(|message| message.stalled_index.is_some());
            for message in stalled {
                draw_in_flight(brush, layout, message, now, is_selected(message));
            }
            let groups = merge_by_link(&flying, now);
            // Routine groups are sorted first, so they are dropped first.
            let skipped = groups.len().saturating_sub(MAX_MESSAGE_GLYPHS);
            hidden = groups[..skipped].iter().map(|(_, count)| count).sum();
            for group in &groups[skipped..] {
                draw_merged(brush, layout, *group, now, is_selected(group.0));
            }
        } else {
            // Other messages get the glyph budget first, and are drawn on top of routine ones.
            let mut budget = MAX_MESSAGE_GLYPHS;
            let chosen = [false, true].map(|routine| {
                let of_kind =
                    frame.in_flight.iter().filter(|message| (message.view.shape == Shape::Routine) == routine);
                let of_kind = of_kind.filter(|message| !is_in_stream(frame, message));
                let all: Vec<_> = of_kind.collect();
                let fits = all.len().min(budget);
                budget -= fits;
                hidden += all.len() - fits;
                all[..fits].to_vec()
            });
            for message in chosen.into_iter().rev().flatten() {
                draw_in_flight(brush, layout, message, now, is_selected(message));
            }
        }
        if hidden > 0 {
            let at = point(layout.width / 2.0, layout.height - 12.0);
            let text = fill(options.strings.more_in_flight, &[&hidden]);
            brush.outlined_text(&text, at, brush.palette.sans(400, 12.0), &brush.palette.text_secondary, Align::Centre);
        }
        if !options.is_moving && !layout.is_large_cluster() {
            draw_direction_arrows(brush, layout, &frame.in_flight, now);
        }
        if !options.is_moving && !layout.is_compact && !layout.is_large_cluster() {
            draw_names(brush, layout, &frame.in_flight, now);
        }
    }

    /// Draws a dotted path for each non-routine message whose link is not drawn.
    fn draw_unlinked_paths(&self) {
        let Layers { brush, layout, frame, .. } = *self;
        let is_joined = |message: &InFlightMessage| {
            let pair = (message.from.min(message.to), message.from.max(message.to));
            frame.links.iter().any(|link| (link.a, link.b) == pair && is_drawn(frame, link))
        };
        brush.dash(&[1.5, 4.5]);
        for message in
            frame.in_flight.iter().filter(|message| message.view.shape != Shape::Routine && !is_joined(message))
        {
            if let Some(path) = layout.lane(message.from, message.to) {
                brush.polyline(&path, &brush.palette.text_muted, 1.2);
            }
        }
        brush.solid();
    }

    /// Returns the areas that a side's label must avoid.
    pub fn side_label_obstacles(&self, label_boxes: &[(NodeId, Area)]) -> Vec<Area> {
        let nodes = self.layout.placements.iter().map(|placement| self.layout.padded_area(placement));
        let pairs = self.layout.nodes(self.frame);
        let beside = pairs.flat_map(|(node, placement)| attachment_areas(self.layout, placement, node));
        // Stalled messages and their counts gather at the start of a cut lane.
        let cut = self
            .frame
            .links
            .iter()
            .filter(|link| !self.layout.is_large_cluster() && link.a_to_b.is_cut && is_drawn(self.frame, link));
        let lanes = cut.flat_map(|link| [self.layout.lane(link.a, link.b), self.layout.lane(link.b, link.a)]).flatten();
        let stubs = lanes.map(|lane| Area::around(lane.locate(stub_length(self.layout)).0, 10.0, 10.0));
        nodes
            .chain(beside)
            .chain(stubs)
            .chain(self.layout.zone_label_areas())
            .chain(self.layout.overlays_and_banner())
            .chain(label_boxes.iter().map(|(_, area)| *area))
            .collect()
    }
}
