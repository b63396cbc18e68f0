//! Beside a node what it keeps for others, where there is room: what it gives away, and the log that others read.

use describe::{LockQueueView, NodeKind, Time};
use worker_api::frame::NodeFrame;

use super::{lane, queue};
use crate::stage::brush::Brush;
use crate::stage::place::geometry::{Area, Point, Segment, point};
use crate::stage::place::labels::{Scene, burden};
use crate::stage::place::layout::{Layout, Place};
use crate::stage::place::stations::Pattern;
use crate::words::Words;

/// About as wide as the line that says who has something and for how long.
const WIDTH: f64 = 216.0;
const MOST_QUEUES: usize = 4;
/// What has to be covered less for another place than the usual one.
const MUCH: f64 = 400.0;
/// A log that would cover as much is left out: the drawer has it too.
const TOO_MUCH: f64 = 1_500.0;

pub fn draw_desk(brush: &Brush, layout: &Layout, place: &Place, node: &NodeFrame, now: Time, words: &Words) {
    let Some(desk) = Desk::of(layout, place, node) else { return };
    if let Some(((title, shown), at)) = node.view.log_title.as_ref().zip(node.view.log.as_ref()).zip(desk.lane) {
        lane::draw_lane(brush, at, lane::size(layout), title, shown);
    }
    for (queue, at) in desk.queues() {
        queue::draw_queue(brush, layout, at, queue, now, words, desk.is_alone());
    }
}

/// What that fills, one box for each part.
pub fn desk_areas(layout: &Layout, place: &Place, node: &NodeFrame) -> Vec<Area> {
    let Some(desk) = Desk::of(layout, place, node) else { return Vec::new() };
    let lane = desk.lane.map(|at| area(layout, at, lane::size(layout)));
    let queue = |(queue, at)| area(layout, at, point(WIDTH.max(queue::width(queue)), queue::height(desk.is_alone())));
    lane.into_iter().chain(desk.queues().map(queue)).collect()
}

/// Around words that begin here.
fn area(layout: &Layout, at: Point, size: Point) -> Area {
    Area { x: at.x - 4.0, y: at.y - 14.0, w: size.x.min(layout.width - at.x), h: size.y }
}

/// Where the words of each part begin.
struct Desk<'a> {
    lane: Option<Point>,
    first: Point,
    queues: &'a [LockQueueView],
}

impl<'a> Desk<'a> {
    fn of(layout: &Layout, place: &Place, node: &'a NodeFrame) -> Option<Desk<'a>> {
        // In a fan servers stand side by side, and there is no room beside them. Nor is there beside many instances.
        if node.health.is_down() || matches!(layout.pattern, Pattern::Fan | Pattern::Service) {
            return None;
        }
        // On a phone clients show their places and keys themselves.
        let most = if layout.compact { 0 } else { MOST_QUEUES };
        let queues = &node.view.queues[..most.min(node.view.queues.len())];
        let size = point(WIDTH, queue::height(queues.len() == 1) * queues.len() as f64);
        let first = if queues.is_empty() { place.at } else { roomiest(layout, place, size, &[]).1 };
        let taken = if queues.is_empty() { Vec::new() } else { vec![area(layout, first, size)] };
        let lane = node.view.log_title.as_ref().map(|_| roomiest(layout, place, lane::size(layout), &taken));
        let lane = lane.filter(|(cost, _)| *cost < TOO_MUCH).map(|(_, at)| at);
        Some(Desk { lane, first, queues })
    }

    fn is_alone(&self) -> bool {
        self.queues.len() == 1
    }

    /// Each queue and where its name begins.
    fn queues(&self) -> impl Iterator<Item = (&'a LockQueueView, Point)> + use<'a> {
        let (first, high) = (self.first, queue::height(self.is_alone()));
        self.queues.iter().zip(0_u8..).map(move |(queue, row)| (queue, point(first.x, first.y + high * f64::from(row))))
    }
}

/// Where something covers least of ways between nodes, linked or not, and of other nodes, and how much that is: as a rule to the
/// right, and where links go out level with its middle above that.
fn roomiest(layout: &Layout, place: &Place, size: Point, taken: &[Area]) -> (f64, Point) {
    let Point { x: wide, y: tall } = size;
    let servers: Vec<Point> =
        layout.places.iter().filter(|other| other.kind != NodeKind::Client).map(|other| other.at).collect();
    let lines = servers.iter().zip(1..).flat_map(|(&a, next)| servers[next..].iter().map(move |&b| Segment { a, b }));
    let scene = Scene {
        furniture: layout.taken().collect(),
        areas: layout.places.iter().map(|other| layout.body(other)).collect(),
        lines: lines.collect(),
        width: layout.width,
        height: layout.height,
        ..Scene::default()
    };
    let (right, left) = (place.at.x + place.half.x + 28.0, place.at.x - place.half.x - 28.0 - wide);
    let (middle, above, below) = (place.at.y - tall / 2.0, place.at.y + 14.0 - tall, place.at.y - 14.0);
    let (over, under) = (place.at.y - place.half.y - 24.0 - tall, place.at.y + place.half.y + 46.0);
    let centred = place.at.x - wide / 2.0;
    let beside = if layout.pattern == Pattern::Ring { [above, middle, below] } else { [middle, above, below] };
    let sides = [right, left].into_iter().flat_map(|x| beside.map(|y| (x, y)));
    // What stands there already has room above or below as a rule.
    let stacked = taken.iter().flat_map(|area| [area.y - tall, area.y + area.h].map(|y| (area.x + 4.0, y + 14.0)));
    // Beside all servers there may be more.
    let edge =
        layout.places.iter().filter(|other| other.kind == NodeKind::Server).map(|other| other.at.x + other.half.x);
    let outside = (edge.fold(0.0, f64::max) + 28.0, below);
    let spots = stacked.chain(sides).chain([(centred, over), (centred, under), outside]);
    let cost = |(x, y): (f64, f64)| burden(&Area { x: x - 4.0, y: y - 14.0, w: wide, h: tall }, &scene, taken);
    // Of equals the first.
    let best = spots
        .map(|(x, y)| (x, y.max(14.0)))
        .map(|spot| (cost(spot), spot))
        .reduce(|best, other| if other.0 < best.0 - MUCH { other } else { best });
    best.map_or((0.0, place.at), |(cost, (x, y))| (cost, point(x, y)))
}
