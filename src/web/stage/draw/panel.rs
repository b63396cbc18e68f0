//! The objects that belong to no node: the diagram, each lock with its holder and its queue, and the writes that were lost.

use describe::{Certainty, Holder, LockView, NodeId};
use worker_api::frame::{Frame, Health};

use super::Scene;
use super::diagram::draw_diagram;
use super::header::remaining_fraction;
use super::key_ring::draw_key_ring;
use super::service_panel::{draw_autoscaler, draw_registry};
use super::strip::strike_out;
use super::symbols::draw_padlock;
use crate::brush::Align;
use crate::placement::diagram::DiagramLayout;
use crate::placement::geometry::{Area, Point, point};
use crate::placement::layout::Layout;
use crate::placement::panels::{PANEL_HEIGHT_PX, SLIM_HEIGHT_PX};
use crate::placement::roster::Panel;
use crate::transitions::{Key, Transitions};

pub(crate) fn draw_panels(scene: Scene, transitions: &mut Transitions) {
    for &(panel, area) in &scene.layout.panels {
        let row = PanelRow { scene, area, scale: scale_of(area) };
        match panel {
            Panel::Lock(index) => {
                scene.frame.locks.get(index).into_iter().for_each(|lock| row.draw_lock(lock, transitions));
            }
            Panel::Registry => draw_registry(scene, area),
            Panel::Autoscaler => draw_autoscaler(scene, area),
            Panel::KeyRing => draw_key_ring(scene, area),
            Panel::LostWrites => row.draw_lost_writes(),
            Panel::Diagram => scene.frame.diagram.iter().for_each(|it| draw_diagram(scene, it, area, transitions)),
        }
    }
}

/// Returns the node that a click on a panel selects: the one under the pointer, or else the lock's holder.
pub fn panel_node_at(layout: &Layout, frame: &Frame, at: Point) -> Option<NodeId> {
    match *layout.panels.iter().find(|(_, area)| area.distance(at) == 0.0)? {
        (Panel::Lock(index), area) => lock_client_at(frame.locks.get(index)?, area, at),
        (Panel::Diagram, area) => {
            let rows = DiagramLayout::new(frame.diagram.as_ref()?, area).rows;
            let placed = rows.iter().find(|placed| placed.body.union(&placed.caption).distance(at) == 0.0)?;
            let index = placed.tiles.iter().position(|tile| tile.distance(at) == 0.0);
            placed.row.tiles.get(index.or(placed.row.is_queue.then_some(0))?)?.node
        }
        (Panel::LostWrites | Panel::Registry | Panel::Autoscaler | Panel::KeyRing, _) => None,
    }
}

fn lock_client_at(lock: &LockView, area: Area, at: Point) -> Option<NodeId> {
    let place = ((at.x - area.x) / scale_of(area) - QUEUE_PX) / (ticket_width(lock) + TICKET_GAP_PX);
    let waiter = lock.waiters.get(place as usize).filter(|_| place >= 0.0);
    waiter.map_or_else(|| lock.holders.first()?.node, |waiter| waiter.node)
}

fn is_slim(area: Area) -> bool {
    area.h <= SLIM_HEIGHT_PX
}

fn scale_of(area: Area) -> f64 {
    if is_slim(area) { 0.8 } else { area.h / PANEL_HEIGHT_PX }
}

fn ticket_width(lock: &LockView) -> f64 {
    let longest = lock.waiters.iter().map(|waiter| waiter.name.chars().count()).max().unwrap_or_default();
    (18.0 + 8.0 * longest as f64).min(76.0)
}

/// A line of tickets, with captions above it unless the panel is slim.
/// Horizontal positions are in pixels at scale 1, from the panel's left edge.
struct PanelRow<'a> {
    scene: Scene<'a>,
    area: Area,
    scale: f64,
}

const INSET_PX: f64 = 12.0;
const HOLDER_PX: f64 = 104.0;
const HOLDER_WIDTH_PX: f64 = 126.0;
const QUEUE_PX: f64 = HOLDER_PX + HOLDER_WIDTH_PX + 24.0;
const TICKET_GAP_PX: f64 = 5.0;

impl PanelRow<'_> {
    fn width(&self) -> f64 {
        self.area.w / self.scale
    }

    fn slot(&self, x: f64, w: f64) -> Area {
        let (area, scale) = (self.area, self.scale);
        let (top, h) = if is_slim(area) { (3.5, area.h - 7.0) } else { (23.0 * scale, 28.0 * scale) };
        Area { x: area.x + x * scale, y: area.y + top, w: w * scale, h }
    }

    fn caption(&self, text: &str, x: f64, w: f64, colour: &str) {
        if is_slim(self.area) {
            return;
        }
        let (brush, line) =
            (self.scene.brush, Area { y: self.area.y + 5.0 * self.scale, h: 16.0 * self.scale, ..self.slot(x, w) });
        brush.text_in(text, line, brush.palette.sans(500, 12.0 * self.scale), colour, Align::Left);
    }

    fn draw_frame(&self, fill: &str, line: &str, width: f64) {
        self.scene.brush.rounded_area(self.area, 12.0 * self.scale);
        self.scene.brush.fill(fill);
        self.scene.brush.stroke(line, width);
    }

    fn draw_lock(&self, lock: &LockView, transitions: &mut Transitions) {
        let (brush, palette, words) = (self.scene.brush, self.scene.brush.palette, self.scene.words());
        self.draw_frame(&palette.background, &palette.border_strong, 1.1);
        let holder = lock.holders.first();
        let is_offered = holder.is_some_and(|holder| holder.certainty == Certainty::Waiting && holder.node.is_some());
        self.caption(words.lock, INSET_PX, HOLDER_PX - INSET_PX, &palette.text_muted);
        self.caption(
            if is_offered { words.offered } else { words.holder },
            HOLDER_PX,
            HOLDER_WIDTH_PX,
            &palette.text_muted,
        );
        self.caption(words.queue, QUEUE_PX, self.width() - QUEUE_PX, &palette.text_muted);
        draw_padlock(brush, self.slot(INSET_PX, 14.0).centre(), 8.0 * self.scale, &palette.text, holder.is_some());
        let name = self.slot(INSET_PX + 21.0, HOLDER_PX - INSET_PX - 26.0);
        brush.text_in(&lock.resource, name, palette.sans(650, 14.0 * self.scale), &palette.text, Align::Left);
        let arrow = self.slot(HOLDER_PX + HOLDER_WIDTH_PX + 8.0, 8.0);
        let (tip, back) = (point(arrow.x, arrow.centre().y), arrow.w * 0.7);
        brush.path(&[tip.plus(point(1.0, -1.0), back), tip, tip.plus(point(1.0, 1.0), back)], false);
        brush.stroke(&palette.text_faint, 1.6);
        // A ticket slides from its place in the queue.
        let mut slide = |name: &str, x: f64| transitions.follow(Key::ticket(&lock.resource, name), None, x);
        match holder {
            Some(holder) => self.draw_holder(holder, lock.holders.len(), slide(&holder.name, HOLDER_PX)),
            None => {
                let slot = self.slot(HOLDER_PX, HOLDER_WIDTH_PX);
                brush.rounded_area(slot, 7.0 * self.scale);
                brush.fill(&palette.background_subtle);
                brush.text_in(
                    words.free,
                    slot,
                    palette.sans(500, 13.0 * self.scale),
                    &palette.text_muted,
                    Align::Centre,
                );
            }
        }
        let w = ticket_width(lock);
        let shown = self.fitting(lock.waiters.len(), QUEUE_PX, w);
        for (index, waiter) in lock.waiters[..shown].iter().enumerate() {
            let x = QUEUE_PX + (w + TICKET_GAP_PX) * index as f64;
            // A former holder joins the queue at its end, without passing the others.
            let is_repeated = lock
                .holders
                .iter()
                .map(|holder| &holder.name)
                .chain(lock.waiters[..index].iter().map(|other| &other.name))
                .any(|name| *name == waiter.name);
            let slot = self.slot(if is_repeated { x } else { slide(&waiter.name, x).max(x) }, w);
            brush.rounded_area(slot, 7.0 * self.scale);
            brush.fill(&palette.background);
            brush.stroke(if self.is_faulty(waiter.node) { &palette.fault } else { &palette.text_muted }, 1.3);
            brush.text_in(&waiter.name, slot, palette.sans(600, 13.5 * self.scale), &palette.text, Align::Centre);
        }
        self.draw_count(lock.waiters.len() - shown, QUEUE_PX + (w + TICKET_GAP_PX) * shown as f64);
    }

    /// Returns how many of `count` tickets of width `w` fit from `x` on. If not all do, space is left for a count.
    fn fitting(&self, count: usize, x: f64, w: f64) -> usize {
        let fit = |reserved: f64| ((self.width() - x - reserved).max(0.0) / (w + TICKET_GAP_PX)) as usize;
        if count <= fit(4.0) { count } else { fit(30.0) }
    }

    fn draw_count(&self, count: usize, x: f64) {
        let brush = self.scene.brush;
        if count > 0 {
            let font = brush.palette.sans(600, 12.5 * self.scale);
            brush.text_in(&format!("+{count}"), self.slot(x, 28.0), font, &brush.palette.text_secondary, Align::Left);
        }
    }

    /// Whether a node is down, paused, or on a side that cannot serve.
    fn is_faulty(&self, id: Option<NodeId>) -> bool {
        let (frame, Some(id)) = (self.scene.frame, id) else { return false };
        frame.nodes.get(usize::from(id.0)).is_some_and(|node| node.health != Health::Up)
            || frame.status.sides.iter().any(|side| !side.can_serve && side.members.contains(&id))
    }

    /// Draws the first of `count` holders, with its fencing token and the rest of its lease.
    fn draw_holder(&self, holder: &Holder, count: usize, x: f64) {
        let (brush, palette, scale) = (self.scene.brush, self.scene.brush.palette, self.scale);
        let is_held = holder.certainty == Certainty::Settled;
        let colour = if self.is_faulty(holder.node) { &palette.fault } else { &palette.text };
        let (fill, ink) = if is_held { (colour, &palette.background) } else { (&palette.background, &palette.text) };
        brush.rounded_area(self.slot(x, HOLDER_WIDTH_PX), 7.0 * scale);
        brush.fill(fill);
        if !is_held {
            brush.dash(&[4.0, 3.0]);
            brush.stroke(colour, 1.4);
            brush.solid();
        }
        let mut line = self.slot(x + 9.0, HOLDER_WIDTH_PX - 16.0);
        if let Some(gauge) = &holder.gauge {
            let seconds = gauge.ends_at.since(self.scene.frame.at.time).0.div_ceil(1_000_000);
            line.w -= brush.text_in(&format!("{seconds} s"), line, palette.sans(500, 12.0 * scale), ink, Align::Right);
            line.w -= 17.0 * scale;
            let dial = point(line.x + line.w + 8.0 * scale, line.centre().y);
            brush.remaining_arc(dial, 4.6 * scale, remaining_fraction(self.scene, gauge));
            brush.stroke(ink, 2.2 * scale);
        }
        let name = if count > 1 { format!("{} +{}", holder.name, count - 1) } else { holder.name.clone() };
        let taken = brush.text_in(&name, line, palette.sans(700, 14.0 * scale), ink, Align::Left) + 5.0 * scale;
        let (token, font) = (holder.token.as_deref().unwrap_or_default(), palette.sans(400, 11.5 * scale));
        if brush.measure(token, font) <= line.w - taken {
            brush.text_in(token, Area { x: line.x + taken, w: line.w - taken, ..line }, font, ink, Align::Left);
        }
    }

    fn draw_lost_writes(&self) {
        let (brush, palette, stats) = (self.scene.brush, self.scene.brush.palette, &self.scene.frame.stats);
        self.draw_frame(&palette.harm_fill, &palette.harm, 2.0);
        let sign = self.slot(INSET_PX, 26.0);
        let (centre, radius) = (point(sign.centre().x, self.area.centre().y), sign.w.min(sign.h) / 2.0);
        brush.path(&[(0.0, -1.0), (1.1, 0.9), (-1.1, 0.9)].map(|(x, y)| centre.plus(point(x, y), radius)), true);
        brush.fill(&palette.harm);
        let font = palette.sans(800, radius * 1.3);
        brush.text("!", point(centre.x, centre.y + radius * 0.65), font, &palette.background, Align::Centre);
        let mut left = INSET_PX + 42.0;
        self.caption(self.scene.words().lost_writes, left, self.width() - left, &palette.text);
        if is_slim(self.area) {
            let line = self.slot(left, self.width() / 2.0);
            let taken = brush.text_in(
                self.scene.words().lost_writes,
                line,
                palette.sans(500, 11.5),
                &palette.text,
                Align::Left,
            );
            left += taken / self.scale + INSET_PX;
        }
        let lost: Vec<&str> = stats.lost_operations.iter().map(|(_, request)| request.as_str()).collect();
        let w =
            (16.0 + 8.0 * lost.iter().map(|label| label.chars().count()).max().unwrap_or_default() as f64).min(150.0);
        let shown = self.fitting(lost.len().max(stats.lost_writes as usize), left, w).min(lost.len());
        for (index, label) in lost[..shown].iter().enumerate() {
            let slot = self.slot(left + (w + TICKET_GAP_PX) * index as f64, w);
            brush.rounded_area(slot, 7.0 * self.scale);
            brush.fill(&palette.background);
            brush.stroke(&palette.harm, 1.3);
            brush.text_in(label, slot, palette.mono(600, 13.0 * self.scale), &palette.text, Align::Centre);
            strike_out(brush, slot.grown(-2.0), &palette.harm);
        }
        self.draw_count((stats.lost_writes as usize).saturating_sub(shown), left + (w + TICKET_GAP_PX) * shown as f64);
    }
}
