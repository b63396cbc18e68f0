//! The timeline in presentation mode: leaders and faults up to the playhead, with at most six labels. A click seeks.

use std::rc::Rc;

use describe::{Certainty, Time};
use ui_strings::{Strings, format};
use web_sys::PointerEvent;
use worker_api::frame::Position;
use worker_api::{FaultBar, TimelineView, TrackInterval};
use yew::{Callback, Html, Properties, classes, component, html, use_node_ref};

use crate::model::axis::{TimeAxis, TimeScale};
use crate::model::intent::Intent;
use crate::model::loop_range::LoopRange;
use crate::model::shared_view::SharedView;
use crate::platform::hooks::use_size;
use crate::runtime::driver::Driver;
use crate::ui::panels::interval_rows::{actual_rows, interval_bars};
use crate::ui::panels::tracks::{
    assign_fault_rows, fault_label, has_leader_track, leader_bars, notable_times, time_at_pointer, use_playhead,
};

#[derive(Properties, PartialEq)]
pub struct TimelineProps {
    pub driver: Rc<Driver>,
    pub strings: &'static Strings,
    /// Has no future events.
    pub view: SharedView,
    pub scale: TimeScale,
    pub loop_range: Option<LoopRange>,
    pub on_intent: Callback<Intent>,
}

const MAX_LABELS: u64 = 6;
/// The only interval row is chosen among this many that are nearest to the playhead.
const MAX_CANDIDATE_ROWS: usize = 4;

/// The size of the text relative to the normal timeline.
const TEXT_SCALE: f64 = 2.2;
/// The height of all rows below the ruler. These heights are in units of the projected page.
const ROWS_HEIGHT: f64 = 124.0;
const TOP_ROW_HEIGHT: f64 = 52.0;
/// The minimum for a readable label.
const MIN_ROW_HEIGHT: f64 = 36.0;

#[component]
pub fn Timeline(props: &TimelineProps) -> Html {
    let TimelineProps { driver, strings, view, scale, loop_range, on_intent } = props;
    let field = use_node_ref();
    let width = use_size(&field).0 / TEXT_SCALE;
    let timeline = &view.timeline;
    let now = view.frame.at.time;
    let axis = TimeAxis::new(*scale, timeline, now);
    let playhead = use_playhead(driver, &axis, &field, width * TEXT_SCALE);
    let seek = {
        let (field, on_intent, axis) = (field.clone(), on_intent.clone(), axis.clone());
        Callback::from(move |event: PointerEvent| {
            if let Some(time) = time_at_pointer(&field, &event, &axis) {
                // The future is hidden, so a click cannot seek into it.
                on_intent.emit(Intent::Seek(Position::at(time.min(now))));
            }
        })
    };
    let actual = actual_rows(timeline, now, MAX_CANDIDATE_ROWS);
    let shows_leader = has_leader_track(view) && actual.is_empty();
    let top = if shows_leader || !actual.is_empty() { TOP_ROW_HEIGHT } else { 0.0 };
    html! {
        <div class="projector-timeline" ref={field} onpointerdown={seek} aria-label={strings.timeline} role="group">
            <div class="projector-ruler">
                { for labels(&axis, *scale, width, timeline).into_iter().map(|(at, text)| html! { <span style={format!("left:{:.3}%", at * 100.0)}>{ text }</span> }) }
            </div>
            if shows_leader {
                <div class="projector-leaders">{ leader_bars(view, &axis, width, strings) }</div>
            } else if let Some(bars) = most_relevant_row(&actual, now) {
                <div class="projector-leaders intervals">{ interval_bars(bars, now, |from, to| axis.bar_style(from, to)) }</div>
            }
            <div class="projector-faults">{ fault_bars(timeline, now, &axis, ROWS_HEIGHT - top, strings) }</div>
            if let Some(loop_range) = loop_range {
                <div class="loop-span" style={axis.bar_style(loop_range.from, loop_range.to.unwrap_or(now).max(loop_range.from))}></div>
            }
            { playhead }
        </div>
    }
}

/// Chooses the only row that fits: the oldest with an unsettled interval at `now`, or else the newest.
fn most_relevant_row<'a, 'b>(
    rows: &'a [(String, Vec<&'b TrackInterval>)],
    now: Time,
) -> Option<&'a [&'b TrackInterval]> {
    let is_unsettled =
        |bar: &&TrackInterval| bar.to.is_none_or(|to| to > now) && bar.value.certainty != Certainty::Settled;
    rows.iter().find(|(_, bars)| bars.iter().any(is_unsettled)).or(rows.last()).map(|(_, bars)| &bars[..])
}

/// Returns `(fraction of the width, text)` labels: evenly spaced on the linear scale, otherwise at notable times.
fn labels(axis: &TimeAxis, scale: TimeScale, width: f64, timeline: &TimelineView) -> Vec<(f64, String)> {
    if scale == TimeScale::Linear {
        return ruler_ticks(axis.length() as u64).map(|time| (axis.fraction_at(time), short_seconds(time))).collect();
    }
    let mut times = notable_times(timeline);
    // The playhead's flag already labels the end.
    times.retain(|time| *time < timeline.end);
    times.truncate(MAX_LABELS as usize - 1);
    let ticks = axis.ticks(scale, width, &times).into_iter().filter(|tick| !tick.is_idle_period);
    ticks.map(|tick| (tick.at / width, tick.label)).collect()
}

fn ruler_ticks(horizon: u64) -> impl Iterator<Item = Time> {
    let step = format::ruler_step(horizon, MAX_LABELS - 1);
    (0..=horizon / step).map(move |i| Time(i * step))
}

/// Formats seconds without trailing zeros, such as `2.5` or `14`.
fn short_seconds(time: Time) -> String {
    let text = format!("{:.3}", time.0 as f64 / 1e6);
    text.trim_end_matches('0').trim_end_matches('.').to_string()
}

/// Puts overlapping faults in readable rows. If they do not fit, the oldest are omitted and counted.
fn fault_bars(timeline: &TimelineView, now: Time, axis: &TimeAxis, height: f64, strings: &Strings) -> Html {
    let max_rows = (height / MIN_ROW_HEIGHT).floor().max(1.0) as usize;
    let mut shown = timeline.faults.clone();
    let (fault_rows, row_height) = loop {
        let (fault_rows, count) = assign_fault_rows(&shown);
        if count <= max_rows {
            break (fault_rows, (height / count as f64).min(TOP_ROW_HEIGHT));
        }
        // Drop the oldest of the overlapping faults, so that the newest stays visible.
        let crowded = fault_rows.iter().position(|index| *index >= max_rows).unwrap_or(0);
        let overlaps = |bar: &FaultBar| bar.to.is_none_or(|to| to > shown[crowded].from);
        let oldest = shown[..crowded].iter().position(overlaps).unwrap_or(0);
        shown.remove(oldest);
    };
    let omitted = timeline.faults.len() - shown.len();
    let bar = |(fault, index): (&FaultBar, usize)| {
        let class = classes!("fault-bar", fault.to.is_none().then_some("ongoing"));
        let style = format!(
            "{};--row-index:{index};--row-pitch:{row_height:.1}",
            axis.bar_style(fault.from, fault.to.unwrap_or(now))
        );
        html! { <div {class} {style} title={fault.label.clone()}><span>{ fault_label(fault, strings) }</span></div> }
    };
    html! {
        <>
            { for shown.iter().zip(fault_rows).map(bar) }
            if omitted > 0 { <b class="omitted-count">{ format!("+{omitted}") }</b> }
        </>
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn the_ruler_has_at_most_six_labels() {
        for end in [1, 900_000, 14_000_000, 25_501_100, 3_600_000_000] {
            let count = ruler_ticks(format::horizon(end)).count() as u64;
            assert!((2..=MAX_LABELS).contains(&count), "{count} for {end}");
        }
    }

    #[wasm_bindgen_test]
    fn trailing_zeros_are_dropped() {
        assert_eq!(short_seconds(Time(2_500_000)), "2.5");
        assert_eq!(short_seconds(Time(14_000_000)), "14");
    }
}
