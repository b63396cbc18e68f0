//! The page's cache of the trace, with queries for causes, messages and counts.

pub mod filter;
pub mod histogram;
pub mod operation;

use std::collections::VecDeque;
use std::collections::vec_deque::Iter;
use std::ops::Range;

use describe::{NodeId, Time};
use rustc_hash::FxHashMap;
use worker_api::frame::{Outcome, Position};
use worker_api::{TimelineView, TraceChunk, TraceKind, TraceLine};

/// The cache's capacity. Beyond it, the oldest entries are evicted.
const MAX_ENTRIES: usize = 120_000;
/// Limits prefetching, which would otherwise evict the entries around the playhead in a long run.
const MAX_ENTRIES_AHEAD: usize = MAX_ENTRIES / 2;
const EVICTION_BATCH: usize = 10_000;

#[derive(Debug, Default)]
pub struct TraceCache {
    revision: u32,
    /// The visible entries. Their numbers are consecutive.
    entries: VecDeque<TraceLine>,
    /// Entries after this position are hidden.
    visible_until: Option<Position>,
    /// The fetched entries after `visible_until`.
    hidden: VecDeque<TraceLine>,
    message_names: Vec<String>,
    /// For each message, the numbers of its send entry and its deliver or drop entry; 0 if unknown.
    message_entries: FxHashMap<u64, (u32, u32)>,
    downtimes: Vec<Downtime>,
    /// Whether the worker had no further entries at the last fetch.
    is_complete: bool,
    /// Like `is_complete`, but it stays set when the run grows.
    has_caught_up: bool,
    /// Whether `MAX_ENTRIES_AHEAD` entries after the playhead are cached.
    has_enough_ahead: bool,
    known_until: Time,
    /// Incremented on every change, so that views can cache their drawing.
    version: u32,
}

/// An interval during which a node was down or paused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Downtime {
    pub node: NodeId,
    pub from: Time,
    /// `None` while it is ongoing.
    pub to: Option<Time>,
    pub is_pause: bool,
}

/// A set of trace entries that are causally related to one entry.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CausalCone {
    /// Entry numbers, ascending.
    pub numbers: Vec<u32>,
}

impl CausalCone {
    pub fn contains(&self, number: u32) -> bool {
        self.numbers.binary_search(&number).is_ok()
    }

    pub fn count_in(&self, numbers: &Range<u32>) -> usize {
        let [from, to] = [numbers.start, numbers.end].map(|end| self.numbers.partition_point(|number| *number < end));
        to - from
    }
}

impl TraceCache {
    /// Discards entries that a new timeline revision has invalidated. Returns true if more should be fetched.
    pub fn sync(&mut self, timeline: &TimelineView, now: Position) -> bool {
        // The playhead is before the oldest cached entry, so start again from the beginning.
        if self.all().next().is_some_and(|first| first.number > 1 && first.at > now) {
            self.clear();
        }
        if timeline.revision != self.revision {
            self.entries.append(&mut self.hidden);
            let kept =
                if timeline.revision == self.revision + 1 { timeline.unchanged_until } else { Position::default() };
            let length = self.entries.partition_point(|entry| entry.at < kept);
            self.entries.truncate(length);
            (self.message_entries, self.downtimes) = Default::default();
            let kept = std::mem::take(&mut self.entries);
            kept.iter().for_each(|entry| self.index_entry(entry));
            self.entries = kept;
            self.hide_after(self.visible_until);
            self.revision = timeline.revision;
            self.is_complete = false;
            self.version += 1;
        }
        let known_until = timeline.pacing.last().map_or(Time::ZERO, |last| last.until);
        if known_until != self.known_until {
            self.known_until = known_until;
            self.is_complete = false;
        }
        let visible_ahead = self.entries.len() - self.index_at(now);
        self.has_enough_ahead = visible_ahead + self.hidden.len() >= MAX_ENTRIES_AHEAD;
        !self.is_complete && !self.has_enough_ahead
    }

    /// Empties the cache and resets its revision, so that outstanding replies are ignored.
    pub fn clear(&mut self) {
        *self = TraceCache { version: self.version + 1, visible_until: self.visible_until, ..TraceCache::default() };
    }

    /// Hides the entries after `now`. `None` reveals all.
    pub fn hide_after(&mut self, now: Option<Position>) {
        self.visible_until = now;
        let before = self.entries.len();
        while let Some(entry) = self.hidden.pop_front_if(|entry| now.is_none_or(|now| entry.at <= now)) {
            self.entries.push_back(entry);
        }
        while let Some(entry) = self.entries.pop_back_if(|entry| now.is_some_and(|now| entry.at > now)) {
            self.hidden.push_front(entry);
        }
        self.version += u32::from(self.entries.len() != before);
    }

    /// Returns the number of the first entry at `at`: the event itself, not one of its effects.
    pub fn event_at(&self, at: Position, timeline: &TimelineView) -> Option<u32> {
        if timeline.revision != self.revision {
            return None;
        }
        let first = self.entries.partition_point(|entry| entry.at < at);
        self.entries.get(first).filter(|entry| entry.at == at).map(|entry| entry.number)
    }

    /// Returns the number of the last fetched entry, or 0 if there is none.
    pub fn last_number(&self) -> u32 {
        self.hidden.back().or(self.entries.back()).map_or(0, |entry| entry.number)
    }

    /// Adds a fetched part. Ignores it if it has another revision or does not continue the cached entries.
    pub fn append(&mut self, part: TraceChunk) {
        if part.revision != self.revision {
            return;
        }
        let next = self.last_number() + 1;
        let is_contiguous = part.entries.first().is_none_or(|first| first.number == next || next == 1);
        if !is_contiguous {
            return;
        }
        self.is_complete = !part.has_more;
        self.has_caught_up = self.is_complete;
        self.message_names = part.message_names;
        part.entries.iter().for_each(|entry| self.index_entry(entry));
        self.hidden.extend(part.entries);
        self.hide_after(self.visible_until);
        if self.entries.len() + self.hidden.len() > MAX_ENTRIES && self.entries.len() > EVICTION_BATCH {
            self.evict_oldest();
        }
        self.version += 1;
    }

    fn evict_oldest(&mut self) {
        self.entries.drain(..EVICTION_BATCH);
        let Some(first) = self.entries.front() else { return };
        let (number, time) = (first.number, first.at.time);
        self.message_entries.retain(|_, (_, ended)| *ended == 0 || *ended >= number);
        self.downtimes.retain(|downtime| downtime.to.is_none_or(|to| to >= time));
    }

    fn index_entry(&mut self, entry: &TraceLine) {
        let is_pause = match entry.kind {
            TraceKind::Send => {
                self.message_entries.entry(entry.detail).or_default().0 = entry.number;
                return;
            }
            TraceKind::Deliver | TraceKind::Drop => {
                self.message_entries.entry(entry.detail).or_default().1 = entry.number;
                return;
            }
            TraceKind::Crash => false,
            TraceKind::Pause => true,
            TraceKind::Boot | TraceKind::Resume => {
                let is_ongoing = |downtime: &&mut Downtime| downtime.node == entry.node && downtime.to.is_none();
                self.downtimes.iter_mut().filter(is_ongoing).for_each(|downtime| downtime.to = Some(entry.at.time));
                return;
            }
            _ => return,
        };
        self.downtimes.push(Downtime { node: entry.node, from: entry.at.time, to: None, is_pause });
    }

    /// Returns a message's send entry and its deliver or drop entry, if they are visible.
    pub fn send_and_end(&self, detail: u64) -> (Option<&TraceLine>, Option<&TraceLine>) {
        let (sent, ended) = self.message_entries.get(&detail).copied().unwrap_or_default();
        (self.get(sent), self.get(ended))
    }

    /// Returns the number of a message's send entry, if it has been fetched.
    pub fn send_number(&self, message: u64) -> Option<u32> {
        self.send_and_end(message).0.map(|entry| entry.number)
    }

    pub fn downtimes(&self) -> impl Iterator<Item = Downtime> {
        let is_visible = |time: Time| self.visible_until.is_none_or(|visible_until| time <= visible_until.time);
        let visible = self.downtimes.iter().filter(move |downtime| is_visible(downtime.from));
        visible.map(move |downtime| Downtime { to: downtime.to.filter(|to| is_visible(*to)), ..*downtime })
    }

    /// Returns the timeline revision. Entry numbers are comparable only within one revision.
    pub fn revision(&self) -> u32 {
        self.revision
    }

    pub fn version(&self) -> u32 {
        self.version
    }

    /// Whether nothing more needs to be fetched. A live run always has a little more, which does not count.
    pub fn is_loaded(&self, is_live: bool) -> bool {
        self.is_complete || is_live && self.has_caught_up || self.has_enough_ahead
    }

    /// Whether all entries between two times are cached.
    pub fn covers(&self, from: Time, to: Time) -> bool {
        let begins = self.entries.front().is_none_or(|first| first.number <= 1 || first.at.time < from);
        begins && (self.is_complete || self.all().next_back().is_some_and(|last| last.at.time > to))
    }

    pub fn entries(&self) -> &VecDeque<TraceLine> {
        &self.entries
    }

    /// Iterates over all entries, including hidden ones.
    pub fn all(&self) -> impl DoubleEndedIterator<Item = &TraceLine> {
        self.entries.iter().chain(&self.hidden)
    }

    /// Iterates over the entries after `number`, including hidden ones.
    pub fn after(&self, number: u32) -> impl Iterator<Item = &TraceLine> {
        let first = self.all().next().map_or(0, |entry| entry.number);
        self.all().skip((number + 1).saturating_sub(first) as usize)
    }

    /// Iterates over the visible entries from `from` to `to`, inclusive.
    pub fn between(&self, from: Time, to: Time) -> Iter<'_, TraceLine> {
        let first = self.entries.partition_point(|entry| entry.at.time < from);
        let end = self.entries.partition_point(|entry| entry.at.time <= to);
        self.entries.range(first..end.max(first))
    }

    /// Iterates over the visible entries whose numbers are in a range.
    pub fn range(&self, numbers: &Range<u32>) -> Iter<'_, TraceLine> {
        let [from, to] = [numbers.start, numbers.end].map(|number| self.index_of(number).min(self.entries.len()));
        self.entries.range(from..to)
    }

    /// Returns an entry's index in `entries`, or 0 if it was evicted.
    fn index_of(&self, number: u32) -> usize {
        let first = self.entries.front().map_or(0, |entry| entry.number);
        number.saturating_sub(first) as usize
    }

    pub fn get(&self, number: u32) -> Option<&TraceLine> {
        let first = self.entries.front()?.number;
        self.entries.get(number.checked_sub(first)? as usize)
    }

    /// Returns the short name of the entry's message, if it has one.
    pub fn message_name(&self, entry: &TraceLine) -> Option<&str> {
        self.message_names.get(usize::from(entry.subtype)).filter(|_| entry.kind.is_message()).map(String::as_str)
    }

    /// Returns the index of the first entry after `at`.
    pub fn index_at(&self, at: Position) -> usize {
        self.entries.partition_point(|entry| entry.at <= at)
    }

    /// Returns the number of the last entry at or before `at`, or 0 if there is none.
    pub fn last_at(&self, at: Position) -> u32 {
        self.entries.get(self.index_at(at).wrapping_sub(1)).map_or(0, |entry| entry.number)
    }

    /// Returns an entry followed by its transitive causes, newest first.
    pub fn cause_chain(&self, number: u32) -> Vec<&TraceLine> {
        let mut chain = Vec::new();
        let mut next = self.get(number);
        while let Some(entry) = next {
            chain.push(entry);
            next = self.get(entry.cause).filter(|cause| cause.number < entry.number);
        }
        chain
    }

    /// Returns an entry and its transitive causes.
    pub fn causal_past(&self, number: u32) -> CausalCone {
        CausalCone { numbers: self.cause_chain(number).iter().rev().map(|entry| entry.number).collect() }
    }

    /// Returns an entry with its transitive causes and effects.
    pub fn cone(&self, number: u32) -> CausalCone {
        let mut cone = self.causal_past(number);
        // A cause has a lower number than its effects, so one pass finds them all.
        for entry in self.after(number) {
            if entry.cause >= number && cone.contains(entry.cause) {
                cone.numbers.push(entry.number);
            }
        }
        cone
    }

    /// Counts the messages sent, their bytes and the operations completed between two times.
    pub fn count(&self, from: Time, to: Time) -> TrafficCounts {
        let mut counts = TrafficCounts::default();
        for entry in self.between(from, to) {
            match entry.kind {
                TraceKind::Send => {
                    counts.messages += 1;
                    counts.bytes += u64::from(entry.bytes);
                }
                TraceKind::Complete if entry.outcome() == Outcome::Ok => counts.succeeded += 1,
                TraceKind::Complete => counts.failed += 1,
                _ => {}
            }
        }
        counts
    }
}

/// Extracts the receiver from the message number of a send, deliver or drop entry.
pub fn receiver(entry: &TraceLine) -> NodeId {
    NodeId((entry.detail >> 32) as u16)
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TrafficCounts {
    pub messages: u32,
    pub bytes: u64,
    pub succeeded: u32,
    pub failed: u32,
}

#[cfg(test)]
mod tests {
    use describe::NodeId;
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::PaceSegment;

    use super::*;

    fn line(number: u32, cause: u32, time: u64, kind: TraceKind) -> TraceLine {
        TraceLine {
            number,
            cause,
            at: Position { time: Time(time), seq: 1 },
            node: NodeId(0),
            kind,
            subtype: 0,
            detail: 0,
            bytes: 10,
            is_routine: false,
            text: "".into(),
            operation: None,
        }
    }

    fn timeline(revision: u32, known_until: u64, kept: u64) -> TimelineView {
        let until = PaceSegment { until: Time(known_until), screen_ms: 1, is_idle: false, is_burst: true };
        let unchanged_until = Position::at(Time(kept));
        TimelineView { revision, unchanged_until, pacing: vec![until], ..TimelineView::default() }
    }

    fn part(revision: u32, entries: Vec<TraceLine>, has_more: bool) -> TraceChunk {
        TraceChunk { revision, entries, has_more, message_names: Vec::new() }
    }

    fn trace() -> TraceCache {
        let mut trace = TraceCache::default();
        assert!(trace.sync(&timeline(1, 100, 0), Position::default()));
        let causes = [0, 1, 1, 2, 0, 4];
        let lines = (1..=6).zip(causes).map(|(n, cause)| line(n, cause, u64::from(n) * 10, TraceKind::Send)).collect();
        trace.append(part(1, lines, false));
        trace
    }

    #[wasm_bindgen_test]
    fn entries_after_the_limit_are_hidden() {
        let mut trace = trace();
        let at = |time: u64| Position { time: Time(time), seq: 9 };
        trace.hide_after(Some(at(35)));
        assert_eq!((trace.entries().len(), trace.last_number(), trace.get(4)), (3, 6, None));
        trace.append(part(1, vec![line(7, 6, 70, TraceKind::Send)], false));
        trace.hide_after(Some(at(40)));
        assert_eq!((trace.entries().len(), trace.last_number()), (4, 7));
        trace.hide_after(None);
        assert_eq!(trace.entries().iter().map(|entry| entry.number).collect::<Vec<_>>(), [1, 2, 3, 4, 5, 6, 7]);
    }

    /// The cached window follows the playhead, however long the run is.
    #[wasm_bindgen_test]
    fn a_long_run_is_fetched_around_the_playhead() {
        let known_until = timeline(1, 1_000_000, 0);
        let at = |time: u64| Position { time: Time(time), seq: 1 };
        let mut trace = TraceCache::default();
        let mut fetch = |now: u64| {
            let mut parts = 0;
            while trace.sync(&known_until, at(now)) {
                let from = trace.last_number() + 1;
                let lines = (from..from + 10_000).map(|n| line(n, 0, u64::from(n), TraceKind::Fire)).collect();
                trace.append(part(1, lines, true));
                parts += 1;
            }
            let kept =
                trace.entries().front().map(|entry| entry.number).zip(trace.entries().back().map(|entry| entry.number));
            (parts, kept)
        };
        assert_eq!(fetch(0), (6, Some((1, 60_000))));
        assert_eq!(fetch(500), (1, Some((1, 70_000))));
        assert_eq!(fetch(100_000), (9, Some((40_001, 160_000))));
        assert_eq!(fetch(60_000).0, 0, "the entries are still cached");
        assert_eq!(fetch(1_000), (7, Some((1, 70_000))), "evicted entries are fetched again");
    }

    #[wasm_bindgen_test]
    fn fetching_resumes_when_the_run_grows() {
        let mut trace = trace();
        assert!(!trace.sync(&timeline(1, 100, 0), Position::default()));
        assert!(trace.sync(&timeline(1, 120, 0), Position::default()));
        assert_eq!(trace.last_number(), 6);
    }

    #[wasm_bindgen_test]
    fn a_new_revision_keeps_the_common_prefix() {
        let mut trace = trace();
        assert!(trace.sync(&timeline(2, 100, 35), Position::default()));
        assert_eq!(trace.last_number(), 3);
        trace.append(part(1, vec![line(4, 0, 40, TraceKind::Send)], false));
        assert_eq!(trace.last_number(), 3, "a reply for the old revision is ignored");
        assert!(trace.sync(&timeline(4, 100, 35), Position::default()));
        assert_eq!(trace.last_number(), 0, "a skipped revision invalidates everything");
    }

    #[wasm_bindgen_test]
    fn causes_are_walked_both_ways() {
        let trace = trace();
        assert_eq!(trace.cause_chain(6).iter().map(|entry| entry.number).collect::<Vec<_>>(), [6, 4, 2, 1]);
        assert_eq!(trace.cone(2).numbers, [1, 2, 4, 6]);
        assert_eq!(trace.cone(1).numbers, [1, 2, 3, 4, 6]);
    }

    #[wasm_bindgen_test]
    fn traffic_is_counted_between_two_times() {
        let counts = trace().count(Time(20), Time(40));
        assert_eq!((counts.messages, counts.bytes, counts.succeeded), (3, 30, 0));
    }
}
