//! One timeline for both runs: the leaders and markers of each, and their merged faults.

use std::rc::Rc;

use describe::Time;
use ui_strings::Strings;
use worker_api::frame::Position;
use worker_api::{FaultBar, PaceSegment, TimelineView};
use yew::{AttrValue, Callback, Html, Properties, component, html, use_node_ref};

use crate::model::axis::{TimeAxis, TimeScale};
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::platform::hooks::use_size;
use crate::runtime::driver::Driver;
use crate::ui::panels::interval_rows::{actual_rows, interval_bars};
use crate::ui::panels::tracks::{
    ScrubHandlers, assign_fault_rows, fault_label, leader_bars, markers, ruler, use_playhead, use_scrubbing,
};
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Properties, PartialEq)]
pub struct TimelineProps {
    pub strings: &'static Strings,
    /// The run whose driver moves the playhead.
    pub driver: Rc<Driver>,
    pub views: [SharedView; 2],
    pub names: [AttrValue; 2],
    pub scale: TimeScale,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn Timeline(props: &TimelineProps) -> Html {
    let TimelineProps { strings, driver, views, names, scale, on_intent } = props;
    let field = use_node_ref();
    let (width, _) = use_size(&field);
    let now = views[0].frame.at.time;
    let merged = merge_timelines(&views[0].timeline, &views[1].timeline);
    let axis = TimeAxis::new(*scale, &merged, now);
    let playhead = use_playhead(driver, &axis, &field, width);
    let seek = on_intent.reform(|(time, _)| Intent::Seek(Position::at(time)));
    let ScrubHandlers { on_down, on_move, on_up } = use_scrubbing(&field, &axis, None, seek);
    let end = merged.end.max(now);
    let leader_track = |view: &SharedView| {
        let actual = actual_rows(&view.timeline, now, 1);
        match actual.first() {
            Some((_, bars)) => {
                html! {
                    <div class="track intervals">{ interval_bars(bars, end, |from, to| axis.bar_style(from, to)) }</div>
                }
            }
            None => html! { <div class="track leaders">{ leader_bars(view, &axis, width, strings) }</div> },
        }
    };
    let (fault_rows, count) = assign_fault_rows(&merged.faults);
    let fault = |(bar, row): (&FaultBar, usize)| {
        let row_height = 24.0 / count as f64;
        let style = format!(
            "{};top:{:.1}px;height:{:.1}px",
            axis.bar_style(bar.from, bar.to.unwrap_or(end)),
            3.0 + row_height * row as f64,
            row_height - 1.0
        );
        let class = if bar.to.is_some() { "fault-bar" } else { "fault-bar ongoing" };
        html! {
            <div {class} {style} title={bar.label.clone()}>
                if count == 1 { <span>{ fault_label(bar, strings) }</span> }
            </div>
        }
    };
    html! {
        <div class="tracks">
            <div class="track-names" aria-hidden="true">
                <span class="ruler-spacer"></span>
                <span>{ &names[0] }</span>
                <span>{ &names[1] }</span>
                <span>{ strings.track_faults }</span>
                { for names.iter().map(|name| html! {
                    <span class="markers" title={name.clone()}>{ icon(Icon::Flag) }{ name }</span>
                }) }
            </div>
            <div
                class="track-area"
                ref={field.clone()}
                onpointerdown={on_down}
                onpointermove={on_move}
                onpointerup={on_up.clone()}
                onpointercancel={on_up}
            >
                { ruler(strings, &axis, *scale, width, &merged, now, on_intent) }
                { for views.iter().map(leader_track) }
                <div class="track faults" style="--track-height:30px">
                    { for merged.faults.iter().zip(fault_rows).map(fault) }
                </div>
                { for views.iter().map(|view| html! {
                    <div class="track markers">
                        { for markers(&view.timeline, &axis, width, view.frame.at, on_intent) }
                    </div>
                }) }
                { playhead }
            </div>
        </div>
    }
}

/// Faults of the same kind that start this close together count as one. Scripts wait for milestones, whose times differ
/// slightly between the runs.
const SAME_FAULT_TOLERANCE_MICROS: u64 = 50_000;

/// Merges two timelines for the shared axis. A mirrored fault appears once.
pub fn merge_timelines(left: &TimelineView, right: &TimelineView) -> TimelineView {
    let command = |bar: &FaultBar| bar.line.split(' ').next().map(str::to_owned);
    let is_same = |one: &FaultBar, other: &FaultBar| {
        command(one) == command(other) && one.from.0.abs_diff(other.from.0) < SAME_FAULT_TOLERANCE_MICROS
    };
    let right_only = right.faults.iter().filter(|bar| !left.faults.iter().any(|other| is_same(bar, other)));
    TimelineView {
        end: left.end.max(right.end),
        faults: left.faults.iter().chain(right_only).cloned().collect(),
        leaders: left.leaders.iter().chain(&right.leaders).cloned().collect(),
        pacing: merge_segments(&left.pacing, &right.pacing),
        ..TimelineView::default()
    }
}

/// Merges two lists of pace segments. Each period gets the longer of its two screen times.
fn merge_segments(left: &[PaceSegment], right: &[PaceSegment]) -> Vec<PaceSegment> {
    let mut ends: Vec<Time> = left.iter().chain(right).map(|segment| segment.until).collect();
    ends.sort();
    ends.dedup();
    let mut from = Time::ZERO;
    let mut runs = [left, right].map(|segments| (Time::ZERO, segments));
    let mut merged = Vec::new();
    for until in ends {
        let length = until.since(from).0 as f64;
        let mut segment = PaceSegment { until, screen_ms: 0, is_idle: true, is_burst: false };
        for (start, rest) in &mut runs {
            let Some((first, others)) = rest.split_first() else { continue };
            let fraction = length / first.until.since(*start).0.max(1) as f64;
            segment.screen_ms = segment.screen_ms.max((f64::from(first.screen_ms) * fraction).round() as u32);
            segment.is_idle &= first.is_idle;
            segment.is_burst |= first.is_burst;
            if first.until == until {
                (*start, *rest) = (until, others);
            }
        }
        merged.push(segment);
        from = until;
    }
    merged
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn merged_segments_take_the_longer_screen_time() {
        let segment = |until, screen_ms, is_burst: bool| PaceSegment {
            until: Time(until),
            screen_ms,
            is_idle: !is_burst,
            is_burst,
        };
        let left = [segment(1_000, 100, false), segment(2_000, 700, true)];
        let right = [segment(1_500, 300, false), segment(4_000, 500, false)];
        let merged = merge_segments(&left, &right);
        let actual: Vec<_> = merged.iter().map(|one| (one.until.0, one.screen_ms, one.is_burst, one.is_idle)).collect();
        assert_eq!(
            actual,
            [
                (1_000, 200, false, true),
                (1_500, 350, true, false),
                (2_000, 350, true, false),
                (4_000, 400, false, true)
            ]
        );
    }
}
