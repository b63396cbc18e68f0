//! The ruler of the timeline.

use describe::Time;
use ui_strings::{Strings, format};
use web_sys::KeyboardEvent;
use worker_api::TimelineView;
use yew::{Callback, Html, html};

use crate::model::axis::{TimeAxis, TimeScale};
use crate::model::intent::Intent;

/// The maximum number of round times that are offered as labels.
const ROUND_TICK_COUNT: u64 = 8;

const FLAG_HALF_WIDTH_PX: f64 = 46.0;
const CHAR_WIDTH_PX: f64 = 7.0;

/// The ruler, which is also the timeline's slider for keyboards and screen readers.
pub fn ruler(
    strings: &Strings,
    axis: &TimeAxis,
    scale: TimeScale,
    width: f64,
    timeline: &TimelineView,
    now: Time,
    on_intent: &Callback<Intent>,
) -> Html {
    html! {
        <div class="ruler" role="slider" tabindex="0" aria-label={strings.timeline} aria-valuemin="0"
            aria-valuemax={(timeline.end.max(now).0 / 1000).to_string()} aria-valuenow={(now.0 / 1000).to_string()}
            aria-valuetext={format!("{} s", format::timestamp(now))} onkeydown={on_ruler_key(on_intent)}>
            { for ruler_labels(axis, scale, width, timeline, now) }
        </div>
    }
}

/// The ruler's key handler: Up and Down go to the next and the previous marker.
pub fn on_ruler_key(on_intent: &Callback<Intent>) -> Callback<KeyboardEvent> {
    let on_intent = on_intent.clone();
    Callback::from(move |event: KeyboardEvent| {
        let forward = match event.key().as_str() {
            "ArrowDown" => false,
            "ArrowUp" => true,
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        on_intent.emit(Intent::StepMark { forward });
    })
}

fn ruler_labels(axis: &TimeAxis, scale: TimeScale, width: f64, timeline: &TimelineView, now: Time) -> Vec<Html> {
    let flag = axis.fraction_at(now) * width;
    axis.ticks(scale, width, &notable_times(timeline))
        .into_iter()
        // A label that the playhead's flag covers in part would read as another number.
        .filter(|tick| {
            tick.left > flag + FLAG_HALF_WIDTH_PX
                || tick.left + tick.label.chars().count() as f64 * CHAR_WIDTH_PX < flag - FLAG_HALF_WIDTH_PX
        })
        .map(|tick| {
            let mark = format!("left:{:.1}px", tick.at - tick.left);
            let class = tick.is_idle_period.then_some("idle");
            html! {
                <span {class} style={format!("left:{:.1}px", tick.left)}>
                    { tick.label }
                    if !tick.is_idle_period { <i style={mark}></i> }
                </span>
            }
        })
        .collect()
}

/// Returns the times worth a label, most important first: starts of faults, new leaders, ends of faults, the end of the
/// run, and round times.
fn notable_times(timeline: &TimelineView) -> Vec<Time> {
    let fault_starts = timeline.faults.iter().map(|bar| bar.from);
    let elections = timeline.leaders.iter().filter(|bar| !bar.is_unconfirmed).map(|bar| bar.from);
    let fault_ends = timeline.faults.iter().filter_map(|bar| bar.to);
    let end = std::iter::once(timeline.end);
    let step = format::ruler_step(timeline.end.0.max(1), ROUND_TICK_COUNT);
    let round = (1..=timeline.end.0 / step).map(|nth| Time(nth * step));
    fault_starts.chain(elections).chain(fault_ends).chain(end).chain(round).collect()
}
