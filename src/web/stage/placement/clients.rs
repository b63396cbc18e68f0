//! Places clients and their operation bubbles. A few clients take the freest positions around the servers; more form a
//! column at each edge.

use describe::NodeKind;

use super::geometry::{Area, Point, point};
use super::layout::{Layout, NodePlacement, Side};
use super::pattern::LayoutPattern;

/// More clients than this are placed in columns. The fan layout has space for one more.
pub const MAX_FREE_CLIENTS: usize = 2;
const BUBBLE_WIDTH_PX: f64 = 118.0;
const THREE_BUBBLES_HEIGHT_PX: f64 = 84.0;
pub const BUBBLE_PITCH_PX: f64 = 30.0;
pub const ICON_WIDTH_PX: f64 = 20.0;
pub const ICON_HEIGHT_PX: f64 = 18.0;
/// The gap between a client and the bubbles next to it.
const BUBBLE_GAP_PX: f64 = 13.0;
const CLIENT_GAP_PX: f64 = 16.0;
const EDGE_MARGIN_PX: f64 = 10.0;
const BUBBLE_GAP_BELOW_PX: f64 = 8.0;

/// Returns how many operations fit in an area, and whether as text bubbles (stacked) or as icons (in a row).
pub fn bubble_capacity(bubbles: &Area) -> (usize, bool) {
    let has_text = bubbles.w > 4.0 * ICON_WIDTH_PX;
    let count = if has_text { (bubbles.h + 6.0) / BUBBLE_PITCH_PX } else { bubbles.w / ICON_WIDTH_PX };
    ((count as usize).max(1), has_text)
}

/// Returns the area for three operations below a client.
fn below(at: Point, half: Point, compact: bool) -> Area {
    if compact {
        Area { x: at.x - half.x - 2.0, y: at.y + half.y + 4.0, w: 3.0 * ICON_WIDTH_PX, h: ICON_HEIGHT_PX }
    } else {
        Area { x: (at.x - 46.0).max(8.0), y: at.y + half.y + 10.0, w: BUBBLE_WIDTH_PX, h: THREE_BUBBLES_HEIGHT_PX }
    }
}

/// Sizes the bubble area of a client in the fan layout, so that it ends before the next client and the legend.
pub fn place_beside_fan(layout: &Layout, placement: &NodePlacement, clients: usize) -> NodePlacement {
    let NodePlacement { at, half_size, .. } = *placement;
    let bubbles = below(at, half_size, layout.is_compact);
    let before_next = layout.height * 0.29 / (clients.max(2) - 1) as f64 - 2.0 * half_size.y - 2.0 * CLIENT_GAP_PX;
    let available = before_next.min(layout.height - 98.0 - bubbles.y);
    let has_text = available >= 24.0 && layout.width * 0.235 - layout.radius > BUBBLE_WIDTH_PX + 16.0;
    let bubbles = if has_text { Area { h: bubbles.h.min(available), ..bubbles } } else { below(at, half_size, true) };
    let x = bubbles.x.min(layout.width - bubbles.w - 2.0);
    NodePlacement { bubbles: Area { x, ..bubbles }, ..placement.clone() }
}

fn half(layout: &Layout) -> Point {
    if layout.is_compact { point(21.0, 14.0) } else { point(29.0, 19.0) }
}

fn client_placement(at: Point, half_size: Point, right: bool, bubbles: Area) -> NodePlacement {
    let menu_side = if right { Side::Left } else { Side::Right };
    let outward = point(if right { 1.0 } else { -1.0 }, 0.0);
    NodePlacement { at, kind: NodeKind::Client, half_size, outward, menu_side, bubbles }
}

/// Places the client with this index. Clients alternate between right and left, and take the freest position on their
/// side: never on `nodes` if that can be avoided, and preferably not in the areas `reserved` for labels.
pub fn place_freely(layout: &Layout, index: usize, nodes: &[Area], reserved: &[Area]) -> NodePlacement {
    let right = index.is_multiple_of(2);
    let half = half(layout);
    let x = match (layout.is_compact, right) {
        (true, true) => layout.width - 42.0,
        (true, false) => 40.0,
        (false, true) => layout.width - (layout.width * 0.187).clamp(134.0, 210.0),
        (false, false) => (layout.width * 0.092).clamp(60.0, 110.0),
    };
    let fractions: &[f64] = match (layout.is_compact, right) {
        (true, true) => &[0.11, 0.86, 0.78, 0.68, 0.62, 0.5, 0.22],
        (true, false) => &[0.26, 0.86, 0.78, 0.5],
        (false, true) => &[0.155, 0.27, 0.4, 0.5, 0.62, 0.74, 0.84],
        (false, false) => &[0.4, 0.3, 0.5, 0.6, 0.7],
    };
    let candidates = fractions.iter().map(|fraction| {
        let at = point(x, fraction * layout.height);
        let bubbles = if right && !layout.is_compact {
            let x = at.x + half.x + BUBBLE_GAP_PX;
            Area { x, y: at.y - 27.0, w: layout.width - 4.0 - x, h: THREE_BUBBLES_HEIGHT_PX }
        } else {
            below(at, half, layout.is_compact)
        };
        client_placement(at, half, right, bubbles)
    });
    let best = freest(layout, candidates, nodes, reserved);
    if nodes.iter().all(|node| node.overlap(&best.glyph()) <= 0.0) {
        return best;
    }
    // On a crowded stage the client moves to the edge, and shows its operations as icons.
    let x = if right { layout.width - 42.0 } else { 40.0 };
    let along_edge = (2..=18).map(|step| {
        let at = point(x, f64::from(step) * 0.05 * layout.height);
        client_placement(at, half, right, below(at, half, true))
    });
    freest(layout, along_edge, nodes, reserved)
}

fn freest(
    layout: &Layout,
    candidates: impl Iterator<Item = NodePlacement>,
    nodes: &[Area],
    reserved: &[Area],
) -> NodePlacement {
    let overlays: Vec<Area> = layout.overlays_and_banner().collect();
    let mut best: Option<(f64, NodePlacement)> = None;
    for placement in candidates {
        let area = layout.client_area(&placement);
        let gap = |areas: &[Area]| areas.iter().map(|other| area.gap(other)).fold(14.0, f64::min);
        let score = gap(reserved) + gap(nodes).min(gap(&overlays)).min(0.0) * 100.0;
        if best.as_ref().is_none_or(|(most, _)| score > *most) {
            best = Some((score, placement));
        }
    }
    best.map(|(_, placement)| placement).expect("each side has candidate positions")
}

/// How a client in a column shows its operations. "Beside" is towards the edge of the stage.
#[derive(Clone, Copy, PartialEq)]
enum BubbleStyle {
    TextBeside,
    TextBelow,
    IconsBelow,
    IconsBeside,
}

impl BubbleStyle {
    /// Returns the minimum size of a client with its operations.
    fn size(self, half: Point) -> Point {
        let (beside, below) = match self {
            BubbleStyle::TextBeside => (self.gap() + BUBBLE_WIDTH_PX, 0.0),
            BubbleStyle::TextBelow => (BUBBLE_WIDTH_PX - 2.0 * half.x, BUBBLE_GAP_BELOW_PX + BUBBLE_PITCH_PX - 6.0),
            BubbleStyle::IconsBelow => (0.0, 6.0 + ICON_HEIGHT_PX),
            BubbleStyle::IconsBeside => (self.gap() + 2.0 * ICON_WIDTH_PX, 0.0),
        };
        point(2.0 * half.x + beside, 2.0 * half.y + below)
    }

    fn gap(self) -> f64 {
        if self == BubbleStyle::TextBeside { BUBBLE_GAP_PX } else { 8.0 }
    }
}

/// Places clients in two columns, alternating between right and left.
pub fn place_in_columns(layout: &Layout, count: usize, nodes: &[Area]) -> Vec<NodePlacement> {
    let sides = [column(layout, true, count.div_ceil(2), nodes), column(layout, false, count / 2, nodes)];
    (0..count).map(|index| sides[index % 2][index / 2].clone()).collect()
}

/// Spaces clients evenly along one edge, with the most detailed bubble style that fits.
fn column(layout: &Layout, right: bool, count: usize, nodes: &[Area]) -> Vec<NodePlacement> {
    let half = half(layout);
    let (mut style, mut top, mut pitch, mut spare) = (BubbleStyle::TextBeside, 0.0, 0.0, f64::MIN);
    for other in [BubbleStyle::TextBeside, BubbleStyle::TextBelow, BubbleStyle::IconsBelow, BubbleStyle::IconsBeside] {
        let size = other.size(half);
        let width = size.x + EDGE_MARGIN_PX;
        let (from, to) = free_span(layout, right, width, nodes);
        let each = (to - from) / count.max(1) as f64;
        let left = each - size.y - CLIENT_GAP_PX;
        // Leave space for partition outlines, which must not enclose a client of another side.
        let is_apart = |node: &Area| {
            let middle = node.x + node.w / 2.0;
            (if right { layout.width - middle } else { middle }) > width + layout.partition_margin()
        };
        let is_possible = match other {
            BubbleStyle::TextBeside | BubbleStyle::TextBelow
                if layout.is_compact || layout.pattern == LayoutPattern::Fan =>
            {
                false
            }
            BubbleStyle::TextBeside => nodes.iter().all(is_apart),
            _ => true,
        };
        if is_possible && spare < 0.0 && left >= spare {
            (style, top, pitch, spare) = (other, from, each, left);
        }
    }
    let inner = EDGE_MARGIN_PX
        + if style == BubbleStyle::TextBelow { BUBBLE_WIDTH_PX / 2.0 } else { style.size(half).x - half.x };
    let x = if right { layout.width - inner } else { inner };
    // Shrink the clients' height before letting them overlap.
    let half = point(half.x, half.y.min(((pitch - CLIENT_GAP_PX) / 2.0).floor()));
    let below = if style == BubbleStyle::TextBelow { 2.0 * half.y + BUBBLE_GAP_BELOW_PX } else { 0.0 };
    let rows = ((pitch - CLIENT_GAP_PX - below + 6.0) / BUBBLE_PITCH_PX).floor().clamp(1.0, 3.0);
    // The client's offset above the middle of its slot, and the bubbles' size and offset below the client.
    let (lift, w, h, drop) = match style {
        BubbleStyle::TextBeside => {
            let drop = if rows < 2.0 { -12.0 } else { -27.0 };
            ((rows - 2.0).max(0.0) * BUBBLE_PITCH_PX / 2.0, BUBBLE_WIDTH_PX, rows * BUBBLE_PITCH_PX - 6.0, drop)
        }
        BubbleStyle::TextBelow => {
            let high = rows * BUBBLE_PITCH_PX - 6.0;
            ((BUBBLE_GAP_BELOW_PX + high) / 2.0, BUBBLE_WIDTH_PX, high, half.y + BUBBLE_GAP_BELOW_PX)
        }
        BubbleStyle::IconsBelow => (
            3.0 + ICON_HEIGHT_PX / 2.0,
            (2.0 * half.x / ICON_WIDTH_PX).round() * ICON_WIDTH_PX,
            ICON_HEIGHT_PX,
            half.y + 6.0,
        ),
        BubbleStyle::IconsBeside => (0.0, 2.0 * ICON_WIDTH_PX, ICON_HEIGHT_PX, -ICON_HEIGHT_PX / 2.0),
    };
    let left = match style {
        BubbleStyle::TextBelow | BubbleStyle::IconsBelow => x - w / 2.0,
        _ if right => x + half.x + style.gap(),
        _ => x - half.x - style.gap() - w,
    };
    let place_nth = |i: usize| {
        let at = point(x, top + pitch * (i as f64 + 0.5) - lift);
        client_placement(at, half, right, Area { x: left, y: at.y + drop, w, h })
    };
    (0..count).map(place_nth).collect()
}

/// Returns the top and bottom of the free space along one edge.
fn free_span(layout: &Layout, right: bool, width: f64, nodes: &[Area]) -> (f64, f64) {
    let x = if right { layout.width - width } else { 0.0 };
    let column = Area { x, y: 0.0, w: width, h: layout.height };
    let (mut top, mut bottom) = (2.0_f64, layout.height - 2.0);
    let mut obstacles: Vec<Area> = layout.overlays_and_banner().collect();
    obstacles.extend(nodes.iter().map(|node| node.grown(8.0)));
    for Area { y, h, .. } in obstacles.into_iter().filter(|area| area.overlap(&column) > 0.0) {
        if y + h / 2.0 < layout.height / 2.0 {
            top = top.max(y + h);
        } else {
            bottom = bottom.min(y);
        }
    }
    (top, bottom)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::layout::Screen;

    const SIZES: [(f64, f64); 7] = [
        (1040.0, 620.0),
        (1520.0, 804.0),
        (620.0, 620.0),
        (494.0, 620.0),
        (700.0, 380.0),
        (390.0, 400.0),
        (390.0, 320.0),
    ];

    fn rosters() -> Vec<Vec<NodeKind>> {
        let clients = |count: usize| vec![NodeKind::Client; count];
        let rings = (1..=9).flat_map(|servers| (1..=8).map(move |count| (vec![NodeKind::Server; servers], count)));
        let fans = (1..=8).flat_map(|servers| {
            (1..=8).map(move |count| ([vec![NodeKind::Coordinator], vec![NodeKind::Server; servers]].concat(), count))
        });
        rings.chain(fans).map(|(others, count)| [others, clients(count)].concat()).collect()
    }

    #[test]
    fn operation_bubbles_overlap_nothing() {
        for (width, height) in SIZES {
            for kinds in rosters() {
                let screen = if width < 400.0 { Screen::Phone } else { Screen::Desktop };
                let layout = Layout::new(screen, &kinds, width, height);
                let case = |failure: &str, placement: &NodePlacement| {
                    format!("{failure}: {kinds:?} at {width}x{height}: {placement:?}")
                };
                let areas: Vec<Area> =
                    layout.placements.iter().map(|placement| layout.client_area(placement)).collect();
                for (i, placement) in
                    layout.placements.iter().enumerate().filter(|(_, placement)| placement.kind == NodeKind::Client)
                {
                    let area = areas[i];
                    let beyond = area.x.min(area.y).min(width - area.x - area.w).min(height - area.y - area.h);
                    assert!(beyond >= 0.0, "{}", case("not on the stage", placement));
                    for (other, there) in layout.placements.iter().zip(&areas).skip(i + 1) {
                        assert!(area.gap(there) >= 0.0, "{} {other:?}", case("under another client", placement));
                    }
                    for other in layout.placements.iter().filter(|other| other.kind != NodeKind::Client) {
                        let node = Area::around(other.at, other.half_size.x, other.half_size.y);
                        assert!(area.gap(&node) >= 0.0, "{} {other:?}", case("under a node", placement));
                    }
                    for other in layout.overlays_and_banner() {
                        assert!(area.gap(&other) >= 0.0, "{} {other:?}", case("under an overlay", placement));
                    }
                }
            }
        }
    }

    #[test]
    fn an_area_holds_text_or_icons() {
        assert_eq!(
            bubble_capacity(&Area { x: 0.0, y: 0.0, w: BUBBLE_WIDTH_PX, h: THREE_BUBBLES_HEIGHT_PX }),
            (3, true)
        );
        assert_eq!(bubble_capacity(&Area { x: 0.0, y: 0.0, w: BUBBLE_WIDTH_PX, h: 24.0 }), (1, true));
        assert_eq!(bubble_capacity(&below(point(40.0, 20.0), point(21.0, 14.0), true)), (3, false));
    }
}
