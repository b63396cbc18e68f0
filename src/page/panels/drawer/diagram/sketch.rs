//! From frame to frame little changes but the playhead. What happened is drawn in pieces, and each is kept for as long as it
//! looks the same.

use std::ops::Range;

use describe::{NodeId, Time};
use rustc_hash::FxHashMap;
use worker_api::TraceKind;

use super::draw::Scene;
use super::piece::Piece;

/// Entries in the piece with the playhead, which is drawn anew in each frame. The others are larger: the fewer they are, the
/// sooner they are put together.
const LEAST: u32 = 512;
const PIECES: Range<usize> = 4..24;
/// In pixels.
const SEEN: f64 = 0.2;

pub struct Sketch {
    ground: Ground,
    /// Entries in a piece far from the playhead.
    size: u32,
    /// By the numbers of their entries.
    pieces: FxHashMap<Range<u32>, Kept>,
}

/// What all pieces stand on: the run's past, where two nodes are, and what is selected.
type Ground = (u32, [f64; 2], Option<u32>);

struct Kept {
    piece: Piece,
    glance: Glance,
    /// Some of its times, the last one that of its last arrow's end.
    times: [Time; 5],
    /// Messages that were on their way.
    open: Vec<u64>,
    /// Entries with which messages left that end here.
    left: Vec<u32>,
}

/// What tells that a piece looks otherwise: how many entries it has, how many lie behind the playhead and how many belong
/// to the selection, and how far its times are from its first.
struct Glance {
    counts: [usize; 3],
    heights: [f64; 5],
}

impl Default for Sketch {
    fn default() -> Self {
        Sketch { ground: Ground::default(), size: LEAST, pieces: FxHashMap::default() }
    }
}

impl Sketch {
    /// The pieces in sight, as they look now.
    pub fn follow(&mut self, scene: &Scene<'_>) -> Vec<&Piece> {
        let nodes = [0, 1].map(|node| scene.lay.x(NodeId(node)));
        let ground = (scene.trail.revision(), nodes, scene.chosen.map(|(number, _)| number));
        let mut sight = scene.lay.in_sight(scene.trail);
        let size = self.suited(sight.len());
        if (self.ground, self.size) != (ground, size) {
            *self = Sketch { ground, size, pieces: FxHashMap::default() };
        }
        let Some(first) = sight.next() else { return Vec::new() };
        let last = sight.next_back().unwrap_or(first);
        let here = scene.trail.last_at(scene.now);
        let cut = |at: u32| pieces(at * size..(at + 1) * size, here);
        let mut shown: Vec<Range<u32>> = (first.number / size..=last.number / size).flat_map(cut).collect();
        // Arrows may begin far above.
        let mut above = Vec::new();
        for numbers in &shown {
            let left = self.refresh(scene, numbers).left.iter().map(|number| number / size);
            above.extend(left.filter(|at| *at < first.number / size));
        }
        above.sort();
        above.dedup();
        let above: Vec<Range<u32>> = above.into_iter().flat_map(cut).collect();
        for numbers in &above {
            self.refresh(scene, numbers);
        }
        shown.splice(0..0, above);
        self.pieces.retain(|numbers, _| shown.contains(numbers));
        shown.iter().filter_map(|numbers| Some(&self.pieces.get(numbers)?.piece)).collect()
    }

    /// Pieces of a size that is as good as another for so many entries stay as they are.
    fn suited(&self, entries: usize) -> u32 {
        let mut size = self.size;
        while entries / size as usize >= PIECES.end {
            size *= 2;
        }
        while size > LEAST && entries / (size as usize) < PIECES.start {
            size /= 2;
        }
        size
    }

    fn refresh(&mut self, scene: &Scene<'_>, numbers: &Range<u32>) -> &Kept {
        let kept = self.pieces.remove(numbers).filter(|kept| kept.is_fresh(scene, numbers)).unwrap_or_else(|| {
            let touch = |other: &Range<u32>| other.end == numbers.start || other.start == numbers.end;
            let around = self.pieces.iter().filter(|(other, _)| touch(other));
            Kept::draw(scene, numbers, &around.map(|(_, kept)| &kept.piece).collect::<Vec<_>>())
        });
        self.pieces.entry(numbers.clone()).or_insert(kept)
    }
}

/// Entries as one piece, or in halves if the playhead is among them, and so on.
fn pieces(numbers: Range<u32>, here: u32) -> Vec<Range<u32>> {
    if numbers.end - numbers.start <= LEAST || !numbers.contains(&here) {
        return vec![numbers];
    }
    let middle = u32::midpoint(numbers.start, numbers.end);
    [numbers.start..middle, middle..numbers.end].into_iter().flat_map(|half| pieces(half, here)).collect()
}

impl Kept {
    fn draw(scene: &Scene<'_>, numbers: &Range<u32>, around: &[&Piece]) -> Kept {
        let entries = || scene.trail.range(numbers);
        let piece = Piece::draw(scene, entries(), around);
        let (mut reach, mut open, mut earlier) = (Time::ZERO, Vec::new(), Vec::new());
        for entry in entries() {
            let (left, ended) = scene.trail.flight(entry.detail);
            match (entry.kind, ended) {
                (TraceKind::Send, Some(ended)) => reach = reach.max(ended.at.time),
                (TraceKind::Send, None) => open.push(entry.detail),
                (TraceKind::Deliver | TraceKind::Drop, _) => {
                    earlier.extend(left.map(|left| left.number).filter(|number| *number < numbers.start));
                }
                _ => {}
            }
        }
        let last = entries().len().saturating_sub(1);
        let time = |part: usize| entries().nth(last * part / 4).map_or(Time::ZERO, |entry| entry.at.time);
        let times = [time(1), time(2), time(3), time(4), reach.max(time(4))];
        let glance = Glance::at(scene, numbers, piece.from, &times);
        Kept { piece, glance, times, open, left: earlier }
    }

    fn is_fresh(&self, scene: &Scene<'_>, numbers: &Range<u32>) -> bool {
        let trail = scene.trail;
        let told = trail.entries().back().is_some_and(|last| last.at.time >= self.times[4]);
        let arrived = || self.open.iter().any(|flight| trail.flight(*flight).1.is_some());
        told && self.glance.is_like(&Glance::at(scene, numbers, self.piece.from, &self.times)) && !arrived()
    }
}

impl Glance {
    fn at(scene: &Scene<'_>, numbers: &Range<u32>, from: Time, times: &[Time; 5]) -> Glance {
        let entries = scene.trail.range(numbers);
        let kin = scene.chosen.map_or(0, |(_, cone)| cone.among(numbers));
        let lay = scene.lay.starting(from);
        Glance {
            counts: [
                entries.len(),
                (scene.trail.last_at(scene.now) + 1).clamp(numbers.start, numbers.end) as usize,
                kin,
            ],
            heights: times.map(|time| lay.y(time)),
        }
    }

    fn is_like(&self, other: &Glance) -> bool {
        let mut heights = self.heights.iter().zip(&other.heights);
        self.counts == other.counts && heights.all(|(one, other)| (one - other).abs() < SEEN)
    }
}
