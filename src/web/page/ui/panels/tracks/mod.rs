//! The timeline and its tracks: leaders, faults, writes, markers and branches. A click seeks, and faults can be
//! dragged.

mod acknowledged_writes;
mod branches;
mod calls;
mod fault_editor;
mod faults;
mod heights;
mod leaders;
mod levels;
mod markers;
mod measure;
mod playhead;
mod resource_writes;
mod ruler;
mod slim;

use std::rc::Rc;

use branches::branch_track;
pub use branches::{branch_letter, branch_name, branch_origin};
use calls::CallStrings;
pub use calls::{call_chart, call_legend};
use describe::Time;
use faults::FaultTrack;
pub use faults::{assign_fault_rows, fault_label};
use heights::TrackHeights;
pub use leaders::leader_bars;
use levels::step_chart;
pub use markers::markers;
use measure::measurement;
pub use playhead::{ScrubHandlers, use_playhead, use_scrubbing};
pub use ruler::ruler;
pub use slim::SlimTimeline;
use ui_strings::Strings;
use worker_api::frame::Position;
use yew::{Callback, Html, Properties, component, html, use_node_ref};

use super::interval_rows::{IntervalRow, actual_rows, interval_bars, level_rows};
use super::leader_terms;
use crate::model::axis::{TimeAxis, TimeScale};
use crate::model::cursors::Cursors;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::subject::has_leader_track;
use crate::platform::hooks::{use_media_query, use_size};
use crate::runtime::driver::Driver;

/// The number of leader and interval tracks that fit in the dock.
const MAX_ROWS: usize = 4;
const MAX_PHONE_ROWS: usize = 2;
/// Level tracks are added only until there are this many interval and level tracks together.
const MAX_ROWS_WITH_LEVELS: usize = 3;
/// A press this close to a measuring cursor drags it.
const CURSOR_GRAB_PX: f64 = 8.0;

#[derive(Properties, PartialEq)]
pub struct TracksProps {
    pub driver: Rc<Driver>,
    pub strings: &'static Strings,
    pub view: SharedView,
    pub scale: TimeScale,
    pub cursors: Option<Cursors>,
    /// The schedule index of the selected fault.
    pub fault: Option<u32>,
    /// Changes when more of the trace has loaded while measuring, which triggers a render.
    pub trace_version: u32,
    pub is_narrow: bool,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn Tracks(props: &TracksProps) -> Html {
    let TracksProps { driver, strings, view, scale, cursors, fault, is_narrow, on_intent, .. } = props;
    let field = use_node_ref();
    let (width, _) = use_size(&field);
    let is_short_window = use_media_query("(max-height: 760px)");
    let timeline = &view.timeline;
    let now = view.frame.at.time;
    let axis = TimeAxis::new(*scale, timeline, now);
    let playhead = use_playhead(driver, &axis, &field, width);

    let is_measuring = cursors.is_some();
    let on_scrub = {
        let (axis, cursors) = (axis.clone(), *cursors);
        on_intent.reform(move |(time, is_start): (Time, bool)| {
            let is_near =
                |other: Time| ((axis.fraction_at(other) - axis.fraction_at(time)) * width).abs() < CURSOR_GRAB_PX;
            match (cursors, is_start) {
                (Some(cursors), true) => Intent::SetCursors(Some(cursors.grab(time, is_near))),
                (Some(cursors), false) => Intent::SetCursors(Some(Cursors { to: time, ..cursors })),
                (None, _) => Intent::Seek(Position::at(time)),
            }
        })
    };
    let controls = if is_measuring { ".measure-result button" } else { "button, .fault-actions" };
    let ScrubHandlers { on_down, on_move, on_up } = use_scrubbing(&field, &axis, Some(controls), on_scrub);

    let shows_leader = has_leader_track(view);
    let shows_calls = view.frame.calls.is_some();
    let max_rows = if *is_narrow { MAX_PHONE_ROWS } else { MAX_ROWS };
    let actual = actual_rows(timeline, now, max_rows - usize::from(shows_leader) - usize::from(shows_calls));
    let mut levels = level_rows(timeline);
    levels.truncate(if *is_narrow {
        0
    } else {
        MAX_ROWS_WITH_LEVELS.saturating_sub(actual.len() + usize::from(shows_leader))
    });
    let available =
        TrackHeights::available(shows_leader, actual.len() + levels.len() + usize::from(shows_calls), is_short_window);
    let heights = TrackHeights::new(available, assign_fault_rows(&timeline.faults).1, timeline.branches.len());
    let name_column = track_names(strings, view, shows_leader, &actual, &levels, heights);

    let end = timeline.end.max(now);
    let interval_tracks = actual
        .iter()
        .map(|(name, bars)| keyed_track(name, interval_bars(bars, end, |from, to| axis.bar_style(from, to))));
    let level_tracks = levels.iter().map(|(name, bars)| keyed_track(name, step_chart(bars, end, &axis, width)));

    html! {
        <div class="tracks">
            if !*is_narrow { { name_column } }
            <div
                class={if is_measuring { "track-area measuring" } else { "track-area" }}
                ref={field.clone()}
                onpointerdown={on_down}
                onpointermove={on_move}
                onpointerup={on_up.clone()}
                onpointercancel={on_up}
            >
                { ruler(strings, &axis, *scale, width, timeline, now, on_intent) }
                if shows_calls {
                    <div class="track intervals">{ call_chart(&timeline.calls, |time| axis.fraction_at(time)) }</div>
                }
                if shows_leader {
                    <div class="track leaders">{ leader_bars(view, &axis, width, strings) }</div>
                }
                { for interval_tracks }
                if !timeline.faults.is_empty() {
                    <FaultTrack
                        strings={*strings}
                        view={view.clone()}
                        axis={axis.clone()}
                        width={width}
                        height={heights.faults}
                        selected={*fault}
                        {is_measuring}
                        field={field.clone()}
                        on_intent={on_intent.clone()}
                    />
                }
                { for level_tracks }
                if has_writes(view) { { writes_track(view, &axis, width) } }
                <div class="track markers">{ for markers(timeline, &axis, width, view.frame.at, on_intent) }</div>
                if !*is_narrow && heights.lanes > 0 {
                    { branch_track(timeline, heights, &axis, width, strings, on_intent) }
                }
                if let Some(cursors) = cursors { { measurement(strings, driver, &axis, *cursors, on_intent) } }
                { playhead }
            </div>
        </div>
    }
}

fn keyed_track(name: &str, content: Html) -> Html {
    html! { <div class="track intervals" key={name}>{ content }</div> }
}

fn writes_track(view: &SharedView, axis: &TimeAxis, width: f64) -> Html {
    let writes = if view.timeline.arrivals.is_empty() {
        acknowledged_writes::acknowledged_writes(view, axis, width)
    } else {
        resource_writes::resource_writes(view, axis, width)
    };
    html! { <div class="track writes">{ writes }</div> }
}

fn has_writes(view: &SharedView) -> bool {
    !(view.timeline.writes.is_empty() && view.timeline.arrivals.is_empty() && view.frame.stats.acked_writes.is_empty())
}

/// The column of track names, each as high as its track.
fn track_names(
    strings: &Strings,
    view: &SharedView,
    shows_leader: bool,
    actual: &[IntervalRow],
    levels: &[IntervalRow],
    heights: TrackHeights,
) -> Html {
    let height_style = |height: f64| format!("height:{height}px");
    html! {
        <div class="track-names" aria-hidden="true">
            <span class="ruler-spacer"></span>
            if view.frame.calls.is_some() { <span class="intervals">{ CallStrings::of(strings).calls }</span> }
            if shows_leader { <span>{ leader_terms(view, strings).leader }</span> }
            { for actual.iter().map(|(name, _)| html! {
                <span class="intervals" title={name.clone()}>{ name }</span>
            }) }
            if !view.timeline.faults.is_empty() {
                <span style={height_style(heights.faults)}>{ strings.track_faults }</span>
            }
            { for levels.iter().map(|(name, _)| html! {
                <span class="intervals" title={name.clone()}>{ name }</span>
            }) }
            if has_writes(view) { <span>{ resource_writes::track_title(view, strings) }</span> }
            <span class="markers">{ strings.track_markers }</span>
            if heights.lanes > 0 { <span style={height_style(heights.branches)}>{ strings.track_branches }</span> }
        </div>
    }
}
