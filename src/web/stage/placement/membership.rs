//! The layout for large gossip clusters: a ring of members, with the membership matrix to its right.

use describe::NodeKind;

use super::geometry::{Area, point};
use super::layout::{DOT_RADIUS_PX, Layout};
use super::service::{grid, ring};

const RING_WIDTH_FRACTION: f64 = 0.43;
const COMPACT_RING_WIDTH_FRACTION: f64 = 0.36;
const ROW_HEADER_PX: f64 = 30.0;
/// Space for the title and the column names.
const COLUMN_HEADER_PX: f64 = 30.0;
const MATRIX_LEGEND_PX: f64 = 36.0;
/// Space for node names on either side of the ring.
const NAME_MARGIN_PX: f64 = 38.0;
const COMPACT_MARGIN_PX: f64 = 22.0;

impl Layout {
    /// Returns the width of the part of the stage that is left of the matrix.
    pub(super) fn membership_ring_width(&self) -> f64 {
        self.width * if self.is_compact { COMPACT_RING_WIDTH_FRACTION } else { RING_WIDTH_FRACTION }
    }

    /// The members must be the first nodes.
    pub(super) fn place_membership(&mut self, members: usize) {
        let [top, banner, foot] = self.margins();
        let across = self.membership_ring_width();
        let beside = if self.is_compact { COMPACT_MARGIN_PX } else { NAME_MARGIN_PX };
        let around = Area { x: beside, y: top, w: across - 2.0 * beside, h: self.height - top - foot - 16.0 };
        let (radius, spots) = ring(&around, members);
        self.radius = radius.min(DOT_RADIUS_PX);
        self.centre = around.centre();
        // Nodes that are not members go inside the ring.
        let (size, others) =
            grid(&Area::around(self.centre, around.w * 0.3, around.h * 0.3), self.placements.len() - members);
        for ((placement, at), index) in self.placements.iter_mut().zip(spots.into_iter().chain(others)).zip(0..) {
            let is_dot = index < members || placement.kind != NodeKind::Client;
            placement.half_size =
                if is_dot { point(self.radius, self.radius) } else { point(29.0 * size, 19.5 * size) };
            (placement.at, placement.outward) = (at, self.centre.to(at).unit());
            placement.bubbles = Area::around(at, 0.0, 0.0);
        }
        let room = Area {
            x: across + ROW_HEADER_PX,
            y: banner + COLUMN_HEADER_PX,
            w: self.width - across - ROW_HEADER_PX - 14.0,
            h: self.height - banner - foot - COLUMN_HEADER_PX - MATRIX_LEGEND_PX,
        };
        let half = room.w.min(room.h) / 2.0;
        self.matrix = Some(Area::around(room.centre(), half, half));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::layout::{NodePlacement, Roster, Screen};

    #[test]
    fn nodes_matrix_and_overlays_do_not_overlap() {
        for members in [13, 25, 60, 100, 300, 500] {
            for (screen, width, height) in [
                (Screen::Desktop, 1040.0, 620.0),
                (Screen::Desktop, 1160.0, 600.0),
                (Screen::Desktop, 620.0, 620.0),
                (Screen::Projector, 660.0, 390.0),
                (Screen::Phone, 390.0, 400.0),
            ] {
                // Three servers, their agents, and one node that is not a member.
                let kinds =
                    [vec![NodeKind::Server; 3], vec![NodeKind::Client; members - 3], vec![NodeKind::Resource]].concat();
                let layout = Layout::for_roster(screen, &Roster::of_kinds(&kinds, members as u16), width, height);
                let matrix = layout.matrix.expect("the cluster is large");
                let case = format!("{members} at {width}x{height}");
                assert!(matrix.w >= 190.0, "{case}: {matrix:?}");
                let overlays = layout.overlays();
                let free = overlays.iter().map(|other| other.gap(&matrix)).fold(f64::MAX, f64::min);
                assert!(free >= 0.0, "{case}: {matrix:?} {overlays:?}");
                for placement in &layout.placements {
                    let glyph = NodePlacement::glyph(placement);
                    assert!(glyph.gap(&matrix) > 8.0 && glyph.x > 0.0, "{case}: {glyph:?}");
                    assert!(overlays.iter().all(|other| other.gap(&glyph) > 0.0), "{case}: {glyph:?}");
                }
            }
        }
    }

    #[test]
    fn a_small_cluster_has_no_matrix() {
        assert!(
            Layout::for_roster(Screen::Desktop, &Roster::of_kinds(&[NodeKind::Server; 12], 12), 1040.0, 620.0)
                .matrix
                .is_none()
        );
    }
}
