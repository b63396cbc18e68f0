//! Divides a run into bursts of activity and the idle gaps between them, to set the automatic playback speed.
//!
//! The division depends only on the run, so playing, seeking and opening a link all agree. A script plays as described
//! here, with its idle gaps compressed; `free_play` sets the speed after it.

mod free_play;

use sim::ChunkedLog;
use sim::{Span, Time};
use worker_api::pace::{bulk_traffic_ms, flight_ms, idle_ms};
use worker_api::{Pace, PaceSegment};

pub use self::free_play::Consequence;
use self::free_play::FaultLog;

/// A maximal sequence of overlapping non-routine messages, disk syncs and thread steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Burst {
    pub from: Time,
    pub to: Time,
    pub median_latency: Span,
    /// The number of earlier bursts with the same kinds of activity since the last reset. Repeats play faster.
    pub repeats: u8,
}

/// One bit per message kind, one for thread steps and one for disk syncs.
type KindSet = u64;
const STEPS: KindSet = 1 << 62;
const WRITES: KindSet = 1 << 63;

#[derive(Clone, Debug, Default)]
pub struct Pacing {
    bursts: ChunkedLog<Burst>,
    open_burst: Option<OpenBurst>,
    /// The number of bursts with each set of kinds since the last reset.
    repeat_counts: Vec<(KindSet, u8)>,
    /// Added to the repeat count of every burst.
    initial_repeats: u8,
    /// The intervals with bulk traffic.
    bulk_traffic: Vec<(Time, Time)>,
    /// The time of the first `workload on` or `workload off`.
    free_play_start: Option<Time>,
    faults: FaultLog,
}

#[derive(Clone, Debug)]
struct OpenBurst {
    from: Time,
    to: Time,
    kinds: KindSet,
    /// The first latencies of the burst, sorted.
    latencies: Vec<Span>,
}

/// Enough samples for a median.
const MAX_LATENCY_SAMPLES: usize = 31;
/// Continuous traffic is split into bursts of this many median latencies, so that it speeds up too.
const MAX_BURST_LATENCIES: u64 = 8;
/// A burst ends after this many median latencies. The rest of a much slower message plays as an idle gap.
const MAX_TAIL_LATENCIES: u64 = 16;
/// A longer idle gap is split into several segments.
const MAX_IDLE_SEGMENT: Span = Span::seconds(60);
/// An interval of bulk traffic ends after a pause of this length.
const BULK_TRAFFIC_GAP: Span = Span::seconds(1);
/// The pace of bulk traffic is set only once this much of it has been computed.
const BULK_TRAFFIC_LOOKAHEAD: Span = Span::millis(250);
/// A shorter idle gap gets no label.
const MIN_LABELLED_IDLE: Span = Span::millis(100);

impl OpenBurst {
    fn median(&self) -> Span {
        self.latencies.get(self.latencies.len() / 2).copied().unwrap_or_default().max(Span(1))
    }

    fn add_sample(&mut self, latency: Span) {
        if self.latencies.len() < MAX_LATENCY_SAMPLES {
            let index = self.latencies.partition_point(|other| *other <= latency);
            self.latencies.insert(index, latency);
        }
    }
}

impl Pacing {
    /// For systems with service calls: the calls matter most, so the registry's own messages play faster from the
    /// start.
    pub fn for_service_calls() -> Pacing {
        Pacing { initial_repeats: 4, ..Pacing::default() }
    }

    /// Records a message that is sent now and arrives after `duration`.
    pub fn record_message(&mut self, now: Time, kind: u8, duration: Span) {
        self.extend_burst(now, 1 << (kind % 62), duration);
    }

    /// Records a disk sync that starts now.
    pub fn record_sync(&mut self, now: Time, duration: Span) {
        self.extend_burst(now, WRITES, duration);
    }

    /// Records a thread's instruction. The next one follows after `duration`.
    pub fn record_thread_step(&mut self, now: Time, duration: Span) {
        self.extend_burst(now, STEPS, duration);
    }

    /// Records one message of bulk traffic.
    pub fn record_bulk_traffic(&mut self, now: Time) {
        match self.bulk_traffic.last_mut() {
            Some((_, to)) if now <= *to => *to = now + BULK_TRAFFIC_GAP,
            _ => self.bulk_traffic.push((now, now + BULK_TRAFFIC_GAP)),
        }
    }

    /// Whether there is bulk traffic at `now`, and when that changes.
    fn bulk_traffic_at(&self, now: Time) -> (bool, Time) {
        let next = self.bulk_traffic.partition_point(|(from, _)| *from <= now);
        match next.checked_sub(1).map(|last| self.bulk_traffic[last]) {
            Some((_, to)) if now < to => (true, to),
            _ => (false, self.bulk_traffic.get(next).map_or(Time(u64::MAX), |(from, _)| *from)),
        }
    }

    fn extend_burst(&mut self, now: Time, kinds: KindSet, duration: Span) {
        let mut end = now + duration;
        let continues = self.open_burst.as_ref().is_some_and(|burst| {
            end = end.max(burst.to);
            now <= burst.to && now.since(burst.from) < burst.median().times(MAX_BURST_LATENCIES)
        });
        if !continues {
            end = if self.is_in_burst(now) { end } else { now + duration };
            self.close_burst(now);
            self.open_burst = Some(OpenBurst { from: now, to: end, kinds: 0, latencies: Vec::new() });
        }
        if let Some(burst) = &mut self.open_burst {
            burst.to = end;
            burst.kinds |= kinds;
            burst.add_sample(duration);
        }
    }

    fn is_in_burst(&self, now: Time) -> bool {
        self.open_burst.as_ref().is_some_and(|burst| now <= burst.to)
    }

    /// Makes the following bursts play slowly again. Called for a fault, a change of leader, a failure or a violation.
    pub fn reset_repeats(&mut self, now: Time) {
        if !self.is_in_burst(now) {
            self.close_burst(now);
        }
        self.repeat_counts.clear();
    }

    fn close_burst(&mut self, now: Time) {
        if let Some(burst) = self.current_burst() {
            self.bursts.push(Burst { to: burst.to.min(now), ..burst });
        }
        if let Some(OpenBurst { kinds, .. }) = self.open_burst.take() {
            match self.repeat_counts.iter_mut().find(|(kind_set, _)| *kind_set == kinds) {
                Some((_, count)) => *count = count.saturating_add(1),
                None => self.repeat_counts.push((kinds, 1)),
            }
        }
    }

    /// The open burst, as if nothing more were added to it.
    fn current_burst(&self) -> Option<Burst> {
        let burst = self.open_burst.as_ref()?;
        let repeats = self
            .repeat_counts
            .iter()
            .find(|(kind_set, _)| *kind_set == burst.kinds)
            .map_or(0, |(_, count)| *count)
            .saturating_add(self.initial_repeats);
        let median_latency = burst.median();
        Some(Burst {
            from: burst.from,
            to: burst.to.min(burst.from + median_latency.times(MAX_TAIL_LATENCIES)),
            median_latency,
            repeats,
        })
    }

    pub fn bursts(&self) -> impl Iterator<Item = Burst> + '_ {
        self.bursts.iter().map(|(_, burst)| *burst).chain(self.current_burst())
    }

    /// Divides the run up to `until` into contiguous segments of constant speed.
    pub fn segments(&self, until: Time) -> Vec<PaceSegment> {
        let mut segments = Vec::new();
        let mut before: Option<Burst> = None;
        for burst in self.bursts() {
            self.push_idle_segments(before, burst.from.min(until), &mut segments);
            if burst.from >= until {
                return segments;
            }
            segments.push(burst_segment(burst));
            before = Some(burst);
        }
        self.push_idle_segments(before, until, &mut segments);
        segments
    }

    /// Appends the segments from the end of `before` to `until`. They never play slower than that burst.
    fn push_idle_segments(&self, before: Option<Burst>, until: Time, segments: &mut Vec<PaceSegment>) {
        let mut from = before.map_or(Time::ZERO, |burst| burst.to);
        while from < until {
            let (is_bulk, changes) = self.bulk_traffic_at(from);
            let to = until.min(from + MAX_IDLE_SEGMENT).min(changes);
            let gap = to.since(from);
            let screen_ms = if is_bulk { bulk_traffic_ms(gap) } else { idle_ms(gap) };
            let screen = before.map_or(u64::MAX, |burst| screen_ms_at_burst_speed(burst, gap)).min(screen_ms);
            let is_idle = !is_bulk && gap >= MIN_LABELLED_IDLE;
            segments.push(PaceSegment { until: to, screen_ms: screen as u32, is_idle, is_burst: false });
            from = to;
        }
    }

    /// The pace at `now`, given that the run is recorded up to `known`. Returns `None` if that does not determine it
    /// yet.
    pub fn pace_at(&self, now: Time, known: Time) -> Option<Pace> {
        let (first, low) = (self.bursts.first_index(), partition_point(&self.bursts, |burst| burst.from <= now));
        let closed = low.checked_sub(1).and_then(|index| self.bursts.get(first + index).copied());
        let open = self.current_burst().filter(|burst| low == self.bursts.len() && burst.from <= now);
        if let Some(burst) = open.or(closed).filter(|burst| now < burst.to) {
            let is_complete = open.is_none() || burst.to <= known;
            let initial_rate = pace(burst.from, burst_segment(Burst { repeats: 0, ..burst })).rate;
            return is_complete.then(|| Pace { initial_rate, ..pace(burst.from, burst_segment(burst)) });
        }
        let before = open.or(closed);
        let next = match self.bursts.get(first + low) {
            Some(burst) => Some(burst.from),
            None if open.is_none() => self.current_burst().map(|burst| burst.from),
            None => None,
        };
        // Bulk traffic plays at a constant rate, regardless of the next burst.
        if let (true, ends) = self.bulk_traffic_at(now) {
            let until = next.unwrap_or(known).min(ends);
            return (next.is_some() || known >= now + BULK_TRAFFIC_LOOKAHEAD).then(|| {
                let rate = 1_000_000 * 1_000 / bulk_traffic_ms(Span::seconds(1));
                Pace { rate, initial_rate: rate, until, is_idle: false, is_burst: false, is_finished: false }
            });
        }
        // Without a next burst, the recorded part must cover a whole idle segment.
        let since = before.map_or(Time::ZERO, |burst| burst.to);
        let mut segments = Vec::new();
        self.push_idle_segments(before, next.unwrap_or(known.max(now + MAX_IDLE_SEGMENT)), &mut segments);
        let mut from = since;
        for segment in segments {
            if now < segment.until {
                return (next.is_some() || segment.until <= known).then(|| pace(from, segment));
            }
            from = segment.until;
        }
        None
    }
}

/// The number of entries at the start of a sorted log for which `is_before` holds.
fn partition_point<T: Clone>(log: &ChunkedLog<T>, is_before: impl Fn(&T) -> bool) -> u64 {
    let (mut low, mut high) = (0, log.len());
    while low < high {
        let middle = (low + high) / 2;
        if log.get(log.first_index() + middle).is_some_and(&is_before) { low = middle + 1 } else { high = middle }
    }
    low
}

fn pace(from: Time, segment: PaceSegment) -> Pace {
    let rate = (segment.until.since(from).0 * 1_000 / u64::from(segment.screen_ms.max(1))).max(1);
    Pace {
        rate,
        initial_rate: rate,
        until: segment.until,
        is_idle: segment.is_idle,
        is_burst: segment.is_burst,
        is_finished: false,
    }
}

fn burst_segment(burst: Burst) -> PaceSegment {
    let screen = screen_ms_at_burst_speed(burst, burst.to.since(burst.from));
    PaceSegment { until: burst.to, screen_ms: screen as u32, is_idle: false, is_burst: true }
}

fn screen_ms_at_burst_speed(burst: Burst, length: Span) -> u64 {
    length.0.saturating_mul(flight_ms(burst.repeats)) / burst.median_latency.0
}

#[cfg(test)]
mod tests {
    use super::*;

    const LATENCY: Span = Span(500);

    fn at(millis: u64) -> Time {
        Time(millis * 1_000)
    }

    #[test]
    fn overlapping_messages_form_one_burst() {
        let mut pacing = Pacing::default();
        pacing.record_message(Time(0), 1, LATENCY);
        pacing.record_message(Time(400), 2, LATENCY);
        pacing.record_message(Time(900), 1, LATENCY);
        pacing.record_message(at(10), 1, LATENCY);
        let bursts: Vec<(u64, u64)> = pacing.bursts().map(|burst| (burst.from.0, burst.to.0)).collect();
        assert_eq!(bursts, [(0, 1_400), (10_000, 10_500)]);
    }

    #[test]
    fn repeats_are_counted_until_reset() {
        let mut pacing = Pacing::default();
        for second in 0..3 {
            pacing.record_message(at(second * 1_000), 1, LATENCY);
        }
        pacing.record_message(at(3_000), 2, LATENCY);
        pacing.reset_repeats(at(4_000));
        pacing.record_message(at(5_000), 1, LATENCY);
        assert_eq!(pacing.bursts().map(|burst| burst.repeats).collect::<Vec<_>>(), [0, 1, 2, 0, 0]);
    }

    #[test]
    fn a_repeated_burst_keeps_its_initial_rate() {
        let mut pacing = Pacing::default();
        for second in 0..4 {
            pacing.record_message(at(second * 1_000), 1, LATENCY);
        }
        let pace = pacing.pace_at(at(3_000), at(4_000)).expect("the burst has ended");
        assert_eq!((pace.initial_rate, pace.rate), (LATENCY.0 * 1_000 / 700, LATENCY.0 * 1_000 / 247));
        let idle = pacing.pace_at(at(1_500), at(4_000)).expect("its end is known");
        assert_eq!(idle.initial_rate, idle.rate);
    }

    #[test]
    fn continuous_traffic_is_split_into_repeated_bursts() {
        let mut pacing = Pacing::default();
        for step in 0..100 {
            pacing.record_message(Time(step * 250), 1, LATENCY);
        }
        let repeats: Vec<u8> = pacing.bursts().map(|burst| burst.repeats).collect();
        assert_eq!(repeats, [0, 1, 2, 3, 4, 5, 6]);
        let ends: Vec<u64> = pacing.bursts().map(|burst| burst.to.0).collect();
        assert_eq!(ends[..2], [4_000, 8_000], "each begins where the last ended");
    }

    #[test]
    fn there_is_no_pace_until_the_segment_has_ended() {
        let mut pacing = Pacing::default();
        pacing.record_message(at(1_000), 1, LATENCY);
        assert!(pacing.pace_at(at(0), at(1_000)).is_some_and(|pace| pace.is_idle && pace.until == at(1_000)));
        assert_eq!(pacing.pace_at(at(1_000), at(1_000)), None, "the burst may continue");
        let burst = pacing.pace_at(at(1_000), at(1_001)).expect("the burst has ended");
        assert_eq!((burst.rate, burst.until), (500_000 / 700, Time(1_000_500)));
        assert_eq!(pacing.pace_at(at(1_001), at(2_000)), None, "the length of the idle gap is unknown");
        pacing.record_message(at(9_000), 1, LATENCY);
        assert_eq!(pacing.pace_at(at(1_001), at(9_000)).map(|pace| pace.until), Some(at(9_000)));
    }

    #[test]
    fn bulk_traffic_plays_at_a_constant_rate() {
        let mut pacing = Pacing::default();
        pacing.record_message(at(1_000), 1, LATENCY);
        for call in 0..1_000 {
            pacing.record_bulk_traffic(at(3_000 + call * 10));
        }
        pacing.record_message(at(12_000), 1, LATENCY);
        let bulk_pace =
            |now, known| pacing.pace_at(at(now), at(known)).map(|pace| (pace.rate, pace.until, pace.is_idle));
        assert_eq!(bulk_pace(5_000, 12_000), Some((2_000_000, at(12_000), false)));
        assert_eq!(bulk_pace(13_000, 13_100), None, "too little has been computed");
        assert_eq!(bulk_pace(13_000, 13_400), Some((2_000_000, at(13_400), false)));
        let idle_ends: Vec<u64> = pacing
            .segments(at(40_000))
            .iter()
            .filter(|segment| segment.is_idle)
            .map(|segment| segment.until.0 / 1_000)
            .collect();
        assert_eq!(idle_ends, [1_000, 3_000, 40_000], "before it and after it");
    }

    #[test]
    fn segments_are_contiguous() {
        let mut pacing = Pacing::default();
        for second in [1, 2, 200] {
            pacing.record_message(at(second * 1_000), 1, LATENCY);
        }
        let segments = pacing.segments(at(300_000));
        assert!(segments.windows(2).all(|two| two[0].until < two[1].until));
        assert_eq!(segments.last().map(|last| last.until), Some(at(300_000)));
        let longest = segments.iter().filter(|segment| segment.is_idle).map(|segment| segment.screen_ms).max();
        assert!(longest.is_some_and(|longest| longest <= 1_800), "{longest:?}");
    }
}
