//! The things that a partition moves as one: a node, or the nodes that share a zone and a side.

use describe::NodeId;
use itertools::Itertools;

use super::bodies::Body;
use crate::placement::card::{COMPACT, Metrics};
use crate::placement::geometry::{Area, Point, point};
use crate::placement::layout::{Layout, NodePlacement};
use crate::placement::roster::Roster;
use crate::placement::tiles::{HEADER_PX, zone_label_width};

const SHRINK_STEP: f64 = 0.92;
/// Below this font size, compact cards replace wider ones.
const MIN_WIDE_FONT_PX: f64 = 10.4;

/// A size of the cards, and of the sides' labels.
#[derive(Clone, Copy)]
pub struct CardSize {
    pub metrics: &'static Metrics,
    pub scale: f64,
    pub label_font_px: f64,
}

impl CardSize {
    pub fn of(layout: &Layout) -> CardSize {
        let card = layout.placements.iter().find_map(|placement| placement.card);
        let metrics = card.map_or(&COMPACT, |card| card.metrics);
        CardSize { metrics, scale: layout.scale, label_font_px: (metrics.font * layout.scale).clamp(10.0, 15.0) }
    }

    pub fn smaller(self) -> CardSize {
        let scale = self.scale * SHRINK_STEP;
        if *self.metrics != COMPACT && self.metrics.font * scale < MIN_WIDE_FONT_PX {
            return CardSize { metrics: &COMPACT, scale: 1.0, label_font_px: COMPACT.font };
        }
        CardSize { scale, label_font_px: self.label_font_px * SHRINK_STEP.sqrt(), ..self }
    }
}

pub struct Piece {
    /// `None` for bridges, which reach several sides.
    pub side: Option<usize>,
    /// Whether each of its nodes has a wall around it, so that it can stand in any room.
    pub is_enclosed: bool,
    pub zone: Option<u8>,
    pub nodes: Vec<NodePlacement>,
    pub body: Body,
}

impl Piece {
    pub fn ids(&self) -> impl Iterator<Item = NodeId> {
        self.nodes.iter().map(|node| node.id)
    }
}

/// Returns the pieces at their homes, in the given size. An enclosed node stays among the others of its zone.
pub fn pieces(homes: &Layout, roster: &Roster, enclosed: &[NodeId], size: CardSize) -> Vec<Piece> {
    let mut pieces: Vec<Piece> = Vec::new();
    let nodes = roster.nodes.iter().zip(&homes.placements).sorted_by_key(|(node, _)| enclosed.contains(&node.id));
    for (node, home) in nodes {
        let is_enclosed = enclosed.contains(&node.id);
        let is_own = |piece: &&mut Piece| piece.zone == node.zone && (is_enclosed || piece.side == node.side);
        match pieces.iter_mut().find(is_own).filter(|_| node.zone.is_some()) {
            Some(piece) => piece.nodes.push(home.clone()),
            None => {
                let body = Body { area: home.area(), gap: Point::default() };
                pieces.push(Piece { side: node.side, is_enclosed, zone: node.zone, nodes: vec![home.clone()], body });
            }
        }
    }

    for piece in &mut pieces {
        resize(&mut piece.nodes, homes.scale, size);
        piece.body = body(piece, roster, size);
    }
    pieces
}

fn bounds(nodes: &[NodePlacement]) -> Area {
    nodes.iter().fold(nodes[0].area(), |all, node| all.union(&node.area()))
}

/// Shrinks the nodes, and their distances by as much as keeps them apart.
fn resize(nodes: &mut [NodePlacement], old_scale: f64, size: CardSize) {
    let centre = bounds(nodes).centre();
    let mut ratio = Point::default();
    for node in nodes.iter_mut() {
        let before = node.half_size;
        node.card.iter_mut().for_each(|card| card.metrics = size.metrics);
        node.half_size =
            node.card.map_or(before.times(size.scale / old_scale), |card| card.size().times(size.scale / 2.0));
        ratio = point(ratio.x.max(node.half_size.x / before.x), ratio.y.max(node.half_size.y / before.y));
    }

    for node in nodes {
        let offset = centre.to(node.at);
        node.at = point(centre.x + offset.x * ratio.x, centre.y + offset.y * ratio.y);
    }
}

/// The gaps are no wider than those between homes, so that only a wall makes a piece move.
fn body(piece: &Piece, roster: &Roster, CardSize { metrics, scale, .. }: CardSize) -> Body {
    let area = bounds(&piece.nodes);
    let Some(zone) = piece.zone else {
        if piece.nodes[0].is_row() {
            return Body { area, gap: point(metrics.spacing().x, metrics.row_gap()).times(scale) };
        }

        let is_dot = piece.nodes[0].card.is_none();
        // An enclosure needs space for itself, and for the links that pass around it.
        let area = if piece.is_enclosed && !is_dot { area.grown(metrics.gap.y * 0.35 * scale) } else { area };
        return Body {
            area,
            gap: if is_dot { point(area.w, area.h).times(0.15) } else { metrics.spacing().times(scale) },
        };
    };

    let padded = area.grown(metrics.zone_padding() * scale);
    let w = padded.w.max((zone_label_width(roster.zone_name_lengths[usize::from(zone)]) + 16.0) * scale);
    let header = HEADER_PX * scale;
    let area = Area { x: padded.centre().x - w / 2.0, y: padded.y - header, w, h: padded.h + header };
    Body { area, gap: point(10.0, 10.0).times(scale) }
}
