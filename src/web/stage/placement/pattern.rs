//! Arranges the nodes of the cluster or of one zone, in a pattern that follows from the kinds of nodes in the cluster.

use describe::NodeKind;
use itertools::iproduct;

use super::block::{Axis, Block, Item};
use super::card::{COMPACT, Card, Metrics};
use super::geometry::{Area, Point, point};
use super::roster::{Roster, RosterNode};

/// With more nodes of one kind, they are dots.
const MAX_SERVER_CARDS: usize = 12;
const MAX_OTHER_CARDS: usize = 8;
const MAX_INSTANCE_ROWS: usize = 16;
/// Dots shrink from the largest size so that this many pixels hold all of a ring.
const DOT_RING_PX: f64 = 1_000.0;
const MAX_DOT_PX: f64 = 40.0;
/// The ratios of a ring's width to its height that are tried, with how much each is preferred.
const RING_ASPECTS: [(f64, f64); 5] = [(1.4, 1.04), (1.0, 1.02), (1.9, 1.0), (0.7, 1.0), (2.6, 0.9)];
/// The lengths of a line of cards that are tried. Links to a second line are harder to follow.
const LINE_LENGTHS: [(usize, f64); 3] = [(8, 1.2), (4, 1.05), (3, 1.0)];

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Pattern {
    /// Servers on a ring, with the clients around it.
    #[default]
    Ring,
    /// Clients, then a broker or coordinator, then the servers behind it.
    Hub,
    /// A registry, then callers, service instances and their database.
    Service,
}

/// The choices that are the same for all groups of one layout.
pub struct Style<'a> {
    pub roster: &'a Roster,
    /// `None` draws every node as a dot.
    pub metrics: Option<&'static Metrics>,
}

impl Style<'_> {
    pub fn pattern(&self) -> Pattern {
        let has = |kind| self.roster.count(kind) > 0;
        if has(NodeKind::Instance) {
            Pattern::Service
        } else if has(NodeKind::Broker) || has(NodeKind::Coordinator) {
            Pattern::Hub
        } else {
            Pattern::Ring
        }
    }

    /// The metrics that set the distances, also between dots.
    pub fn distances(&self) -> &'static Metrics {
        self.metrics.unwrap_or(&COMPACT)
    }

    fn gap(&self) -> Point {
        self.distances().gap
    }

    /// Returns the arrangement of `nodes` that can be drawn largest in `space`.
    pub fn arrange(&self, nodes: &[RosterNode], space: Point) -> Block {
        let natural = if space.x >= space.y { Axis::Horizontal } else { Axis::Vertical };
        let pattern = self.pattern();
        let aspects = &RING_ASPECTS[..if pattern == Pattern::Hub { 1 } else { RING_ASPECTS.len() }];
        let lengths = &LINE_LENGTHS[..if pattern == Pattern::Ring { 1 } else { LINE_LENGTHS.len() }];
        let candidates = iproduct!([(natural, 1.08), (natural.other(), 1.0)], aspects, lengths);
        let candidates = candidates.map(|((axis, of_axis), &(aspect, of_aspect), &(per_line, of_length))| {
            let group = Group { style: self, nodes, axis, aspect, per_line };
            (group.arrange(pattern), of_axis * of_aspect * of_length)
        });
        Block::best(space, candidates)
    }

    fn metrics_for(&self, kind: NodeKind) -> Option<&'static Metrics> {
        let limit = match kind {
            NodeKind::Server => MAX_SERVER_CARDS,
            NodeKind::Instance if self.roster.service_panels.is_some() => MAX_INSTANCE_ROWS,
            _ => MAX_OTHER_CARDS,
        };
        self.metrics.filter(|_| self.roster.count(kind) <= limit)
    }

    fn dot_size(&self, kind: NodeKind) -> f64 {
        let count = self.roster.count(kind) as f64;
        // The other kinds stand in a grid, which holds many more.
        let room = if kind == NodeKind::Server { DOT_RING_PX / count } else { DOT_RING_PX / 4.0 / count.sqrt() };
        room.min(MAX_DOT_PX)
    }
}

/// One candidate arrangement.
struct Group<'a> {
    style: &'a Style<'a>,
    nodes: &'a [RosterNode],
    /// The direction from clients to servers.
    axis: Axis,
    aspect: f64,
    per_line: usize,
}

impl Group<'_> {
    fn arrange(&self, pattern: Pattern) -> Block {
        use NodeKind::{Broker, Client, Coordinator, Instance, Resource, Server};
        let gap = self.axis.orient(self.style.gap()).x;
        // Links fan out between these lines, and need more space than those of a ring.
        let stack = |blocks: Vec<Block>| Block::stack(self.axis, gap * 1.5, blocks);
        match pattern {
            Pattern::Hub => {
                stack(vec![self.line(&[Client]), self.line(&[Broker, Coordinator]), self.line(&[Server, Resource])])
            }
            Pattern::Service
                if self.style.roster.service_panels.is_some() && self.style.metrics_for(Instance).is_some() =>
            {
                Block::stack(self.axis, gap, [self.ring(), self.calls()])
            }
            Pattern::Service => {
                stack(vec![self.ring(), self.line(&[Client]), self.line(&[Instance]), self.line(&[Resource])])
            }
            Pattern::Ring if self.style.roster.count(Client) > MAX_OTHER_CARDS || self.of_kind(Server).count() == 0 => {
                stack(vec![self.line(&[Client]), self.ring(), self.line(&[Resource])])
            }
            Pattern::Ring => self.with_satellites(self.ring()),
        }
    }

    fn of_kind(&self, kind: NodeKind) -> impl Iterator<Item = &RosterNode> {
        self.nodes.iter().filter(move |node| node.kind == kind)
    }

    fn blocks(&self, kind: NodeKind) -> Vec<Block> {
        let (metrics, dot) = (self.style.metrics_for(kind), self.style.dot_size(kind));
        let block = |node: &RosterNode| {
            let card = metrics.map(|metrics| Card::new(metrics, node.content));
            Block::single(Item::Node(node.id, card), card.map_or(point(dot, dot), |card| card.size()))
        };
        self.of_kind(kind).map(block).collect()
    }

    fn ring(&self) -> Block {
        let is_crowded = self.style.roster.count(NodeKind::Server) > MAX_SERVER_CARDS;
        let dot_gap = self.style.dot_size(NodeKind::Server) * 0.15;
        let gap = if is_crowded { point(dot_gap, dot_gap) } else { self.style.gap() };
        Block::ring(gap, self.aspect, self.blocks(NodeKind::Server))
    }

    /// The callers, the rows of the instances and their database, always from left to right.
    fn calls(&self) -> Block {
        let metrics = self.style.distances();
        let column = |kind| Group { axis: Axis::Horizontal, ..*self }.line(&[kind]);
        let rows = Block::stack(Axis::Vertical, metrics.row_gap(), self.blocks(NodeKind::Instance));
        let has_space = self.of_kind(NodeKind::Server).chain(self.of_kind(NodeKind::Resource)).next().is_none();
        let gap = metrics.call_gap * if has_space { 1.0 } else { 0.6 };
        Block::stack(Axis::Horizontal, gap, [column(NodeKind::Client), rows, column(NodeKind::Resource)])
    }

    /// The nodes of some kinds, in lines across the axis.
    fn line(&self, kinds: &[NodeKind]) -> Block {
        let blocks: Vec<Block> = kinds.iter().flat_map(|kind| self.blocks(*kind)).collect();
        if self.style.metrics_for(kinds[0]).is_some() {
            return Block::lines(self.axis.other(), self.style.distances().spacing(), self.per_line, &blocks);
        }
        let (gap, per_line) = (self.style.dot_size(kinds[0]) * 0.5, self.per_line.max(blocks.len().isqrt() + 1));
        Block::lines(self.axis.other(), point(gap, gap), per_line, &blocks)
    }

    /// Adds the clients and resources before and after a ring, each as close to its place as it can be.
    fn with_satellites(&self, mut ring: Block) -> Block {
        let axis = self.axis;
        let orient = |area: &Area| (axis.orient(area.centre()), axis.orient(point(area.w / 2.0, area.h / 2.0)));
        let servers: Vec<(Point, Point)> = ring.items.iter().map(|(_, area)| orient(area)).collect();
        let (gap, spacing) = (axis.orient(self.style.gap()).x, axis.orient(self.style.distances().spacing()).y);
        let size = axis.orient(ring.size);
        for (mut band, sign) in self.bands(&servers).into_iter().zip([-1.0, 1.0]) {
            band.sort_by(|one, other| one.0.y.total_cmp(&other.0.y));
            let wishes: Vec<(f64, f64)> = band.iter().map(|(at, block)| (at.y, axis.orient(block.size).y)).collect();
            for ((server, block), across) in band.into_iter().zip(spread(&wishes, spacing, size.y)) {
                let own = axis.orient(block.size);
                let is_in_the_way = |(at, half): &&(Point, Point)| {
                    *at == server || (at.y - across).abs() < half.y + own.y / 2.0 + spacing / 4.0
                };
                let edges = servers.iter().filter(is_in_the_way).map(|(at, half)| at.x * sign + half.x);
                let along = edges.fold(0.0, f64::max) + gap + own.x / 2.0;
                ring.insert(block, axis.orient(point(along * sign, across)));
            }
        }
        ring.trimmed()
    }

    /// Assigns each client and resource to the band before or after the ring, with the position of a server to stand beside.
    /// The clients take the servers in turn, whichever they use, so that a reconnection moves nothing.
    fn bands(&self, servers: &[(Point, Point)]) -> [Vec<(Point, Block)>; 2] {
        let mut bands = [Vec::new(), Vec::new()];
        for (block, &(server, _)) in self.blocks(NodeKind::Client).into_iter().zip(servers.iter().cycle()) {
            let is_in_the_middle = server.x.abs() < 1.0;
            let is_after = if is_in_the_middle { bands[1].len() < bands[0].len() } else { server.x > 0.0 };
            bands[usize::from(is_after)].push((server, block));
        }
        for block in self.blocks(NodeKind::Resource) {
            // The first corner is free in a ring of three or five, unless a client of the first server takes it.
            bands[1].push((point(0.0, f64::MIN), block));
        }
        bands
    }
}

/// Returns positions close to the wished ones, for sorted `(position, length)` pairs, that are `gap` apart and within
/// `span` around 0 if there is enough space.
fn spread(wishes: &[(f64, f64)], gap: f64, span: f64) -> Vec<f64> {
    let needed = wishes.iter().map(|(_, length)| length + gap).sum::<f64>() - gap;
    let end = span.max(needed) / 2.0;
    let (mut free_from, mut remaining) = (-end, needed);
    let place = |&(wish, length): &(f64, f64)| {
        let start = (wish - length / 2.0).min(end - remaining).max(free_from);
        (free_from, remaining) = (start + length + gap, remaining - length - gap);
        start + length / 2.0
    };
    wishes.iter().map(place).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spreading_keeps_free_wishes_and_separates_equal_ones() {
        assert_eq!(spread(&[(-50.0, 20.0), (50.0, 20.0)], 10.0, 200.0), [-50.0, 50.0]);
        assert_eq!(spread(&[(90.0, 20.0), (90.0, 20.0)], 10.0, 200.0), [60.0, 90.0]);
        assert_eq!(spread(&[(0.0, 20.0); 3], 10.0, 20.0), [-30.0, 0.0, 30.0], "the span is too short");
    }
}
