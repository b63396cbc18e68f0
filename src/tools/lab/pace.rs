//! The automatic playback speed: slow during bursts of activity, fast across idle gaps.
//!
//! The speed depends only on the run (see [`engine::pacing`]). At the end of the computed part, a temporary copy of the
//! run executes ahead until the current segment is complete.

use engine::pacing::Pacing;
use sim::{Span, Time};
use worker_api::Pace;
use worker_api::pace::flight_ms;

use crate::timeline::Timeline;

/// The limit of that look-ahead.
const HORIZON: Span = Span::seconds(120);
const MAX_STEPS: u32 = 20_000;

/// The pace at the timeline's cursor. `pacing` must cover the run up to `known`.
pub fn pace(timeline: &Timeline, pacing: &Pacing, known: Time) -> Pace {
    Pace { is_finished: timeline.next_position().is_none(), ..moving_pace(timeline, pacing, known) }
}

fn moving_pace(timeline: &Timeline, pacing: &Pacing, known: Time) -> Pace {
    let now = timeline.position().time;
    if let Some(pace) = pacing.pace_at(now, known) {
        return pace;
    }
    let mut replay = timeline.replay_from_cursor();
    let horizon = now + HORIZON;
    for _ in 0..MAX_STEPS {
        let next = replay.next_time().filter(|next| *next <= horizon);
        // Everything before the next step has been recorded.
        let known = next.map_or(horizon, |next| Time(next.0.saturating_sub(1)));
        if let Some(pace) = replay.engine().pacing().pace_at(now, known) {
            return pace;
        }
        if next.is_none() {
            break;
        }
        replay.step(horizon);
    }
    // Too many events for one look-ahead: advance a little, at the speed of a much-repeated burst.
    let rate = |screen_ms: u64| (timeline.engine().median_latency().0 * 1_000 / screen_ms).max(1);
    let (rate, initial_rate) = (rate(flight_ms(u8::MAX)), rate(flight_ms(0)));
    Pace {
        rate,
        initial_rate,
        until: now + Span((rate / 10).max(1)),
        is_idle: false,
        is_burst: true,
        is_finished: false,
    }
}
