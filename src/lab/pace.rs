//! How fast the clock goes by itself: slow while something of interest flies, quick across silence.
//!
//! The law is a function of the run alone (`story` tells its beats and silences). At the edge of what is known, a copy
//! of the run goes ahead until the present stretch is known as a whole; that copy is thrown away.

use engine::pacing::Pacing;
use sim::{Span, Time};
use worker_api::Pace;
use worker_api::pace::flight_ms;

use crate::timeline::Timeline;

/// How far a look ahead goes.
const HORIZON: Span = Span::seconds(120);
const MOST_THINGS: u32 = 20_000;

/// The pace at the timeline's cursor; `told` is known to tell everything up to `known`.
pub fn pace(timeline: &Timeline, told: &Pacing, known: Time) -> Pace {
    Pace { is_finished: timeline.upcoming().is_none(), ..moving_pace(timeline, told, known) }
}

fn moving_pace(timeline: &Timeline, told: &Pacing, known: Time) -> Pace {
    let now = timeline.position().time;
    if let Some(pace) = told.pace_at(now, known) {
        return pace;
    }
    let mut ahead = timeline.look_ahead();
    let horizon = now + HORIZON;
    for _ in 0..MOST_THINGS {
        let next = ahead.upcoming().filter(|next| *next <= horizon);
        // Everything before the next thing has been told.
        let known = next.map_or(horizon, |next| Time(next.0.saturating_sub(1)));
        if let Some(pace) = ahead.engine().pacing().pace_at(now, known) {
            return pace;
        }
        if next.is_none() {
            break;
        }
        ahead.step(horizon);
    }
    // More happens at once than one look can take in: a little at a time, as the beat stands.
    let rate = |screen_ms: u64| (timeline.engine().median_latency().0 * 1_000 / screen_ms).max(1);
    let (rate, fresh) = (rate(flight_ms(u8::MAX)), rate(flight_ms(0)));
    Pace {
        rate,
        initial_rate: fresh,
        until: now + Span((rate / 10).max(1)),
        is_idle: false,
        is_burst: true,
        is_finished: false,
    }
}
