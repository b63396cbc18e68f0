//! The playback speed of free play: real time between bursts, and slow motion during them.
//!
//! The one exception is a *recovery*, the time from a fault to its last consequence. If it would take too long on screen,
//! the waiting is fast-forwarded, and the bursts around each consequence keep their slow motion.

use sim::{ChunkedLog, Span, Time};
use worker_api::pace::flight_ms;
use worker_api::{Pace, PaceSegment};

use super::{Burst, Pacing, partition_point};

/// Simulated microseconds per second on screen.
const REAL_TIME: u64 = 1_000_000;
/// The screen time of a message with median latency: when it is repeated, and at most.
const MIN_FLIGHT_MS: u64 = 220;
const MAX_FLIGHT_MS: u64 = 400;
/// Real time is split at multiples of this, so that little look-ahead is needed.
const MAX_QUIET_SEGMENT: Span = Span::seconds(2);

/// Later events do not count as the consequences of a fault.
const MAX_RECOVERY: Span = Span::seconds(45);
/// The result of an operation is a consequence only if none has succeeded for this long since the fault.
const MIN_OUTAGE: Span = Span::seconds(5);
/// The screen time of a recovery, the part of it for the bursts around consequences, and the part reserved for waiting.
const RECOVERY_MS: u64 = 8_500;
const MAX_CONSEQUENCES_MS: u64 = 6_000;
const MIN_WAITING_MS: u64 = 2_500;
/// The bursts this long before and after a consequence belong to it: an election's votes, or a lock's next grant.
const BEFORE_CONSEQUENCE: Span = Span::millis(250);
const AFTER_CONSEQUENCE: Span = Span::millis(10);

/// The slow motion around a step of a story, in median latencies.
const LATENCIES_BEFORE_STEP: u64 = 3;
const LATENCIES_AFTER_STEP: u64 = 2;
/// The screen time of the fast-forwarded part of the wait for a step.
const SKIP_MS: u64 = 1_200;

/// An event that a fault may lead to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Consequence {
    NewLeader,
    /// One of [`Protocol::RECOVERY_MILESTONES`](sim::Protocol::RECOVERY_MILESTONES).
    Milestone(&'static str),
    /// A client's operation has succeeded.
    Success,
    /// A client's operation has failed or timed out.
    Failure,
}

/// The times at which faults were injected or healed, and of the first consequence of each kind after them.
#[derive(Clone, Debug, Default)]
pub(super) struct FaultLog {
    faults: ChunkedLog<Time>,
    consequences: ChunkedLog<Time>,
    /// The kinds since the last fault.
    seen: Vec<Consequence>,
}

impl FaultLog {
    /// The last fault up to `now`, and the first after it.
    fn around(&self, now: Time) -> (Option<Time>, Option<Time>) {
        let count = partition_point(&self.faults, |at| *at <= now);
        let get = |index: u64| self.faults.get(self.faults.first_index() + index).copied();
        (count.checked_sub(1).and_then(get), get(count))
    }

    fn consequences(&self, fault: Time, next_fault: Time) -> Vec<Time> {
        let first = self.consequences.first_index() + partition_point(&self.consequences, |at| *at <= fault);
        self.consequences.iter_from(first).map(|(_, at)| *at).take_while(|at| *at <= next_fault).collect()
    }
}

impl Pacing {
    pub fn start_free_play(&mut self, now: Time) {
        self.free_play_start.get_or_insert(now);
    }

    /// The time of the first `workload on` or `workload off`, if there has been one.
    pub fn free_play_start(&self) -> Option<Time> {
        self.free_play_start
    }

    /// Records that a fault was injected or healed.
    pub fn record_fault(&mut self, now: Time) {
        if self.faults.faults.last() != Some(&now) {
            self.faults.faults.push(now);
            self.faults.seen.clear();
        }
    }

    pub fn record_consequence(&mut self, now: Time, kind: Consequence) {
        let log = &mut self.faults;
        let Some(delay) = log.faults.last().map(|fault| now.since(*fault)) else { return };
        if delay <= MAX_RECOVERY && !log.seen.contains(&kind) {
            let is_outage = delay >= MIN_OUTAGE && !log.seen.contains(&Consequence::Success);
            log.seen.push(kind);
            if is_outage || !matches!(kind, Consequence::Success | Consequence::Failure) {
                log.consequences.push(now);
            }
        }
    }

    /// How far the run must be recorded to determine the speed of free play at `now`.
    pub fn free_play_horizon(&self, now: Time) -> Time {
        let (fault, next_fault) = self.faults.around(now);
        let recovery = fault.map_or(now, |fault| (fault + MAX_RECOVERY).min(next_fault.unwrap_or(Time::MAX)));
        recovery.max(now + MAX_QUIET_SEGMENT)
    }

    /// The speed of free play at `now`. The run must be recorded up to [`Pacing::free_play_horizon`].
    pub fn free_play_pace(&self, now: Time) -> Pace {
        self.recovery_paces(now).first().copied().unwrap_or_else(|| self.steady_pace(now))
    }

    /// The speed between two sentences of a story. The messages around each play in slow motion, and the last `countdown` of
    /// a long wait in real time.
    pub fn story_pace(&self, now: Time, from: Time, to: Time, countdown: Span, latency: Span) -> Pace {
        let before_end = |span: Span| Time(to.0.saturating_sub(span.0));
        let lead_out = from + latency.times(LATENCIES_AFTER_STEP);
        let lead_in = before_end(latency.times(LATENCIES_BEFORE_STEP));
        let countdown = before_end(countdown);

        if now < lead_out || now >= lead_in {
            let pace = self.steady_pace(now);
            let end = if now < lead_out { lead_out.min(to) } else { to };
            Pace { until: pace.until.min(end).max(now + Span(1)), ..pace }
        } else if now < countdown {
            quiet_pace(countdown.min(lead_in), (countdown.since(from).0 * 1_000 / SKIP_MS).max(REAL_TIME))
        } else {
            quiet_pace(lead_in, REAL_TIME)
        }
    }

    /// Divides a period of free play into contiguous segments.
    pub fn free_play_segments(&self, mut from: Time, until: Time) -> Vec<PaceSegment> {
        let mut segments = Vec::new();
        while from < until {
            let recovery = self.recovery_paces(from);
            for pace in if recovery.is_empty() { vec![self.steady_pace(from)] } else { recovery } {
                let (to, Pace { is_idle, is_burst, .. }) = (pace.until.min(until), pace);
                if from < to {
                    let screen_ms = screen_ms(to.since(from), pace.rate) as u32;
                    segments.push(PaceSegment { until: to, screen_ms, is_idle, is_burst });
                    from = to;
                }
            }
        }
        segments
    }

    /// The bursts that end after `now`.
    fn bursts_after(&self, now: Time) -> impl Iterator<Item = Burst> + '_ {
        let first = self.bursts.first_index() + partition_point(&self.bursts, |burst| burst.to <= now);
        let bursts = self.bursts.iter_from(first).map(|(_, burst)| *burst).chain(self.current_burst());
        bursts.filter(move |burst| burst.to > now && burst.from < burst.to)
    }

    fn steady_pace(&self, now: Time) -> Pace {
        let next_fault = self.faults.around(now).1.unwrap_or(Time::MAX);
        match self.bursts_after(now).next() {
            Some(burst) if burst.from <= now => {
                let flight_ms = flight_ms(burst.repeats).clamp(MIN_FLIGHT_MS, MAX_FLIGHT_MS);
                burst_pace(Burst { to: burst.to.min(next_fault), ..burst }, flight_ms)
            }
            next => {
                let split = Time((now.0 + 1).next_multiple_of(MAX_QUIET_SEGMENT.0));
                quiet_pace(next.map_or(split, |burst| burst.from.min(split)).min(next_fault), REAL_TIME)
            }
        }
    }

    /// The speeds from `now` to the end of the recovery that it is in; empty if it is in none.
    fn recovery_paces(&self, now: Time) -> Vec<Pace> {
        let (Some(fault), next_fault) = self.faults.around(now) else { return Vec::new() };
        let next_fault = next_fault.unwrap_or(Time::MAX);
        let consequences = self.faults.consequences(fault, next_fault);
        let end = consequences.last().map(|last| (*last + AFTER_CONSEQUENCE).min(next_fault));
        let Some(end) = end.filter(|end| now < *end) else { return Vec::new() };
        let bursts = self.bursts_after(fault).take_while(|burst| burst.from < end);
        let bursts = bursts.map(|burst| Burst { from: burst.from.max(fault), to: burst.to.min(end), ..burst });
        let (shown, waiting_ms) = select_bursts(bursts.collect(), &consequences, end.since(fault));
        let waiting = end.since(fault).0 - shown.iter().map(|(burst, _)| burst.to.since(burst.from).0).sum::<u64>();
        let waiting_rate = (waiting * 1_000 / waiting_ms).max(REAL_TIME);
        let (mut paces, mut from) = (Vec::new(), fault);
        for (burst, flight_ms) in shown {
            paces.extend((from < burst.from).then(|| quiet_pace(burst.from, waiting_rate)));
            paces.push(burst_pace(burst, flight_ms));
            from = burst.to;
        }
        paces.extend((from < end).then(|| quiet_pace(end, waiting_rate)));
        paces.retain(|pace| now < pace.until);
        paces
    }
}

/// Chooses the bursts of a recovery that play in slow motion, each with the screen time of its messages, and returns the
/// screen time that is left for waiting. Bursts that do not fit are part of the waiting, the latest ones first.
fn select_bursts(bursts: Vec<Burst>, consequences: &[Time], length: Span) -> (Vec<(Burst, u64)>, u64) {
    let is_consequence = |burst: &Burst| {
        consequences.iter().any(|at| burst.from < *at + AFTER_CONSEQUENCE && *at <= burst.to + BEFORE_CONSEQUENCE)
    };
    let duration_ms = |burst: &Burst, flight_ms| screen_ms(burst.to.since(burst.from), burst_rate(burst, flight_ms));
    let total_ms =
        |flight_ms| bursts.iter().filter(|burst| is_consequence(burst)).map(move |burst| duration_ms(burst, flight_ms));
    let slowest_ms: u64 = total_ms(MAX_FLIGHT_MS).sum();
    let consequence_flight_ms = (MAX_FLIGHT_MS * MAX_CONSEQUENCES_MS / slowest_ms.max(MAX_CONSEQUENCES_MS)).max(1);
    let min_waiting_ms = screen_ms(length, REAL_TIME).clamp(1, MIN_WAITING_MS);
    let mut spare_ms = (RECOVERY_MS - min_waiting_ms).saturating_sub(total_ms(consequence_flight_ms).sum());
    // The other bursts get at most half of it, unless the waiting needs less.
    let mut others_ms =
        (spare_ms / 2).max(RECOVERY_MS.saturating_sub(slowest_ms + screen_ms(length, REAL_TIME))).min(spare_ms);
    let mut shown = Vec::new();
    for burst in &bursts {
        let needed_ms = duration_ms(burst, MIN_FLIGHT_MS);
        if is_consequence(burst) {
            shown.push((*burst, consequence_flight_ms));
        } else if needed_ms <= others_ms {
            (others_ms, spare_ms) = (others_ms - needed_ms, spare_ms - needed_ms);
            shown.push((*burst, MIN_FLIGHT_MS));
        } else {
            others_ms = 0;
        }
    }
    (shown, min_waiting_ms + spare_ms)
}

/// Never faster than real time, which matters for a thread that works for seconds.
fn burst_rate(burst: &Burst, flight_ms: u64) -> u64 {
    (burst.median_latency.0 * 1_000 / flight_ms).clamp(1, REAL_TIME)
}

fn burst_pace(burst: Burst, screen_flight_ms: u64) -> Pace {
    let (rate, initial_rate) = (burst_rate(&burst, screen_flight_ms), burst_rate(&burst, flight_ms(0)));
    Pace { rate, initial_rate, until: burst.to, is_idle: false, is_burst: true, is_finished: false }
}

fn quiet_pace(until: Time, rate: u64) -> Pace {
    Pace { rate, initial_rate: rate, until, is_idle: rate > 2 * REAL_TIME, is_burst: false, is_finished: false }
}

fn screen_ms(length: Span, rate: u64) -> u64 {
    length.0.saturating_mul(1_000).div_ceil(rate)
}
