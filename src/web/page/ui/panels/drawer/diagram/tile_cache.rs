//! Caches the diagram's tiles. Between frames little changes except the playhead, so a tile is rebuilt only when it
//! would look different.

use std::ops::Range;

use describe::{NodeId, Time};
use rustc_hash::FxHashMap;
use worker_api::TraceKind;

use super::draw::Scene;
use super::tile::Tile;

/// The size of the tile with the playhead, which is rebuilt in every frame. Other tiles are larger, because fewer tiles
/// are faster to composite.
const MIN_TILE_ENTRIES: u32 = 512;
/// The tile size doubles or halves to keep the number of visible tiles in this range.
const VISIBLE_TILES: Range<usize> = 4..24;
/// A tile is rebuilt if a change of the axis moves its content by this much.
const MAX_DRIFT_PX: f64 = 0.2;

pub struct TileCache {
    key: CacheKey,
    /// The number of entries in a tile far from the playhead.
    tile_size: u32,
    /// Keyed by the range of entry numbers.
    tiles: FxHashMap<Range<u32>, CachedTile>,
}

/// The trace revision, the x of the first two nodes, and the selected entry. A change invalidates all tiles.
type CacheKey = (u32, [f64; 2], Option<u32>);

struct CachedTile {
    tile: Tile,
    signature: TileSignature,
    /// Sample times: the quartiles and the end of the tile's entries, then the latest arrival of its messages.
    times: [Time; 5],
    /// The messages that were in flight when the tile was built.
    in_flight: Vec<u64>,
    /// The send entries, in earlier tiles, of messages that end in this one.
    earlier_sends: Vec<u32>,
}

/// A cheap summary that changes when a tile would look different.
struct TileSignature {
    /// The number of entries, the first entry after the playhead, and the number of entries related to the selection.
    counts: [usize; 3],
    /// The y of each sample time, relative to the tile's start.
    heights: [f64; 5],
}

impl Default for TileCache {
    fn default() -> Self {
        TileCache { key: CacheKey::default(), tile_size: MIN_TILE_ENTRIES, tiles: FxHashMap::default() }
    }
}

impl TileCache {
    /// Returns the tiles to draw, rebuilding the stale ones and evicting the others.
    pub fn visible_tiles(&mut self, scene: &Scene<'_>) -> Vec<&Tile> {
        let nodes = [0, 1].map(|node| scene.layout.x(NodeId(node)));
        let key = (scene.trace.revision(), nodes, scene.selected.map(|(number, _)| number));
        let mut visible = scene.layout.visible_entries(scene.trace);
        let tile_size = self.tile_size_for(visible.len());
        if (self.key, self.tile_size) != (key, tile_size) {
            *self = TileCache { key, tile_size, tiles: FxHashMap::default() };
        }
        let Some(first) = visible.next() else { return Vec::new() };
        let last = visible.next_back().unwrap_or(first);
        let playhead_entry = scene.trace.last_at(scene.now);
        let ranges_of = |at: u32| split_at_playhead(at * tile_size..(at + 1) * tile_size, playhead_entry);
        let mut shown: Vec<Range<u32>> =
            (first.number / tile_size..=last.number / tile_size).flat_map(ranges_of).collect();
        // A visible arrow may start in a tile far above.
        let mut above = Vec::new();
        for numbers in &shown {
            let sends = self.refresh(scene, numbers).earlier_sends.iter().map(|number| number / tile_size);
            above.extend(sends.filter(|at| *at < first.number / tile_size));
        }
        above.sort();
        above.dedup();
        let above: Vec<Range<u32>> = above.into_iter().flat_map(ranges_of).collect();
        for numbers in &above {
            self.refresh(scene, numbers);
        }
        shown.splice(0..0, above);
        self.tiles.retain(|numbers, _| shown.contains(numbers));
        shown.iter().filter_map(|numbers| Some(&self.tiles.get(numbers)?.tile)).collect()
    }

    /// Returns the tile size for `entries` visible entries. It keeps the current size if possible, which keeps the
    /// cache.
    fn tile_size_for(&self, entries: usize) -> u32 {
        let mut tile_size = self.tile_size;
        while entries / tile_size as usize >= VISIBLE_TILES.end {
            tile_size *= 2;
        }
        while tile_size > MIN_TILE_ENTRIES && entries / (tile_size as usize) < VISIBLE_TILES.start {
            tile_size /= 2;
        }
        tile_size
    }

    fn refresh(&mut self, scene: &Scene<'_>, numbers: &Range<u32>) -> &CachedTile {
        let cached = self.tiles.remove(numbers).filter(|cached| cached.is_fresh(scene, numbers)).unwrap_or_else(|| {
            let is_adjacent = |other: &Range<u32>| other.end == numbers.start || other.start == numbers.end;
            let neighbors = self.tiles.iter().filter(|(other, _)| is_adjacent(other));
            CachedTile::build(scene, numbers, &neighbors.map(|(_, cached)| &cached.tile).collect::<Vec<_>>())
        });
        self.tiles.entry(numbers.clone()).or_insert(cached)
    }
}

/// Halves the range that contains the playhead, recursively, down to `MIN_TILE_ENTRIES`.
fn split_at_playhead(numbers: Range<u32>, playhead_entry: u32) -> Vec<Range<u32>> {
    if numbers.end - numbers.start <= MIN_TILE_ENTRIES || !numbers.contains(&playhead_entry) {
        return vec![numbers];
    }
    let middle = u32::midpoint(numbers.start, numbers.end);
    [numbers.start..middle, middle..numbers.end]
        .into_iter()
        .flat_map(|half| split_at_playhead(half, playhead_entry))
        .collect()
}

impl CachedTile {
    fn build(scene: &Scene<'_>, numbers: &Range<u32>, neighbors: &[&Tile]) -> CachedTile {
        let entries = || scene.trace.range(numbers);
        let tile = Tile::build(scene, entries(), neighbors);
        let (mut last_arrival, mut in_flight, mut earlier) = (Time::ZERO, Vec::new(), Vec::new());
        for entry in entries() {
            let (send, arrival) = scene.trace.send_and_end(entry.detail);
            match (entry.kind, arrival) {
                (TraceKind::Send, Some(arrival)) => last_arrival = last_arrival.max(arrival.at.time),
                (TraceKind::Send, None) => in_flight.push(entry.detail),
                (TraceKind::Deliver | TraceKind::Drop, _) => {
                    earlier.extend(send.map(|send| send.number).filter(|number| *number < numbers.start));
                }
                _ => {}
            }
        }
        let last = entries().len().saturating_sub(1);
        let time = |part: usize| entries().nth(last * part / 4).map_or(Time::ZERO, |entry| entry.at.time);
        let times = [time(1), time(2), time(3), time(4), last_arrival.max(time(4))];
        let signature = TileSignature::new(scene, numbers, tile.from, &times);
        CachedTile { tile, signature, times, in_flight, earlier_sends: earlier }
    }

    fn is_fresh(&self, scene: &Scene<'_>, numbers: &Range<u32>) -> bool {
        let trace = scene.trace;
        let is_loaded = trace.entries().back().is_some_and(|last| last.at.time >= self.times[4]);
        let has_arrivals = || self.in_flight.iter().any(|flight| trace.send_and_end(*flight).1.is_some());
        is_loaded
            && self.signature.matches(&TileSignature::new(scene, numbers, self.tile.from, &self.times))
            && !has_arrivals()
    }
}

impl TileSignature {
    fn new(scene: &Scene<'_>, numbers: &Range<u32>, from: Time, times: &[Time; 5]) -> TileSignature {
        let entries = scene.trace.range(numbers);
        let related = scene.selected.map_or(0, |(_, cone)| cone.count_in(numbers));
        let layout = scene.layout.relative_to(from);
        TileSignature {
            counts: [
                entries.len(),
                (scene.trace.last_at(scene.now) + 1).clamp(numbers.start, numbers.end) as usize,
                related,
            ],
            heights: times.map(|time| layout.y(time)),
        }
    }

    fn matches(&self, other: &TileSignature) -> bool {
        let mut heights = self.heights.iter().zip(&other.heights);
        self.counts == other.counts && heights.all(|(one, other)| (one - other).abs() < MAX_DRIFT_PX)
    }
}
