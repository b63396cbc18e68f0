//! The timeline and its tracks: leaders, faults, writes, markers and branches. A click seeks, and faults can be dragged.

mod resource_writes;
mod branches;
mod faults;
mod leaders;
mod acknowledged_writes;
mod levels;
mod markers;
mod measure;
mod heights;
mod ruler;

use std::rc::Rc;

use describe::Time;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, KeyboardEvent, PointerEvent};
use worker_api::frame::Position;
use yew::{Callback, Html, NodeRef, Properties, component, hook, html, use_effect_with, use_mut_ref, use_node_ref};

use super::interval_rows::{IntervalRow, actual_rows, interval_bars, level_rows};
use crate::axis::{TimeAxis, TimeScale};
use crate::driver::Driver;
use crate::driver::instruments::bind;
use crate::hooks::{use_media_query, use_size};
use crate::intent::Intent;
use crate::state::cursors::Cursors;
use crate::state::shared_view::SharedView;
use crate::strings::Strings;
use crate::strings::format;
use branches::branch_track;
pub use branches::{branch_letter, branch_name, branch_origin};
use faults::FaultTrack;
pub use faults::{assign_fault_rows, fault_label};
use heights::TrackHeights;
pub use leaders::leader_bars;
use levels::step_chart;
pub use markers::markers;
use measure::measurement;
pub use ruler::{notable_times, ruler_labels, zigzags};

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
    let (playhead, flag) = use_playhead(driver, &axis);
    let is_dragging = use_mut_ref(|| false);
    let is_measuring = cursors.is_some();
    let seek = {
        let (field, on_intent, axis, cursors) = (field.clone(), on_intent.clone(), axis.clone(), *cursors);
        Callback::from(move |(event, is_start): (PointerEvent, bool)| {
            let Some(time) = time_at_pointer(&field, &event, &axis) else { return };
            let is_near =
                |other: Time| ((axis.fraction_at(other) - axis.fraction_at(time)) * width).abs() < CURSOR_GRAB_PX;
            on_intent.emit(match (cursors, is_start) {
                (Some(cursors), true) => Intent::SetCursors(Some(cursors.grab(time, is_near))),
                (Some(cursors), false) => Intent::SetCursors(Some(Cursors { to: time, ..cursors })),
                (None, _) => Intent::Seek(Position::at(time)),
            });
        })
    };
    let on_down = {
        let (is_dragging, seek, field) = (is_dragging.clone(), seek.clone(), field.clone());
        Callback::from(move |event: PointerEvent| {
            let others = if is_measuring { ".measured button" } else { "button, .bar-verbs" };
            let on_other = event
                .target()
                .and_then(|target| target.dyn_into::<Element>().ok())
                .is_some_and(|element| element.closest(others).ok().flatten().is_some());
            if event.button() != 0 || on_other {
                return;
            }
            *is_dragging.borrow_mut() = true;
            if let Some(element) = field.cast::<Element>() {
                let _ = element.set_pointer_capture(event.pointer_id());
            }
            seek.emit((event, true));
        })
    };
    let on_move = {
        let is_dragging = is_dragging.clone();
        Callback::from(move |event: PointerEvent| {
            if *is_dragging.borrow() {
                seek.emit((event, false));
            }
        })
    };
    let on_up = Callback::from(move |_: PointerEvent| *is_dragging.borrow_mut() = false);
    let on_key = on_ruler_key(on_intent);
    let value = format!("{} s", format::timestamp(now));
    let actual = actual_rows(timeline, now);
    let shows_leader = has_leader_track(view, &actual);
    let mut levels = level_rows(timeline);
    levels.truncate(if *is_narrow { 0 } else { MAX_ROWS_WITH_LEVELS.saturating_sub(actual.len()) });
    let available = TrackHeights::available(shows_leader, actual.len() + levels.len(), is_short_window);
    let heights = TrackHeights::new(available, assign_fault_rows(&timeline.faults).1, timeline.branches.len());
    let name_column = track_names(strings, view, shows_leader, &actual, &levels, heights);
    html! {
        <div class="tracks" style={format!("--spare:{}px", heights.spare)}>
            if !*is_narrow { { name_column } }
            <div class={if is_measuring { "field measuring" } else { "field" }} ref={field.clone()} onpointerdown={on_down} onpointermove={on_move}
                onpointerup={on_up.clone()} onpointercancel={on_up}>
                <div class="ruler" role="slider" tabindex="0" aria-label={strings.timeline} aria-valuemin="0"
                    aria-valuemax={(timeline.end.max(now).0 / 1000).to_string()} aria-valuenow={(now.0 / 1000).to_string()}
                    aria-valuetext={value.clone()} onkeydown={on_key}>
                    { for ruler_labels(&axis, *scale, width, timeline, now) }
                </div>
                { zigzags(&axis, width) }
                if shows_leader {
                    <div class="track leaders">{ leader_bars(view, &axis, width, strings) }</div>
                }
                { for actual.iter().map(|(name, bars)| html! {
                    <div class="track tenures" key={name.clone()}>{ interval_bars(bars, timeline.end.max(now), |from, to| axis.bar_style(from, to)) }</div>
                }) }
                <FaultTrack strings={*strings} view={view.clone()} axis={axis.clone()} width={width} height={heights.faults} selected={*fault} {is_measuring} field={field.clone()} on_intent={on_intent.clone()} />
                if !*is_narrow && timeline.faults.is_empty() && timeline.branches.len() < 2 { <p class="dock-hint">{ strings.dock_hint }</p> }
                { for levels.iter().map(|(name, bars)| html! {
                    <div class="track tenures" key={name.clone()}>{ step_chart(bars, timeline.end.max(now), &axis, width) }</div>
                }) }
                <div class="track writes">
                    if timeline.arrivals.is_empty() { { acknowledged_writes::acknowledged_writes(view, &axis, width) } } else { { resource_writes::resource_writes(view, &axis, width) } }
                </div>
                <div class="track marks">{ for markers(timeline, &axis, width, view.frame.at, on_intent) }</div>
                if !*is_narrow && heights.lanes > 0 { { branch_track(timeline, heights, &axis, width, strings, on_intent) } }
                if let Some(cursors) = cursors { { measurement(strings, driver, &axis, *cursors, on_intent) } }
                <div class="playhead" ref={playhead} style={format!("--at:{:.5}", axis.fraction_at(now))}><span class="flag" ref={flag}>{ value }</span></div>
            </div>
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

/// Returns references for the playhead and its flag, which the driver moves on every frame without a render.
#[hook]
pub fn use_playhead(driver: &Rc<Driver>, axis: &TimeAxis) -> (NodeRef, NodeRef) {
    let (playhead, flag) = (use_node_ref(), use_node_ref());
    *driver.renderer.instruments.axis.borrow_mut() = Some(axis.clone());
    {
        let (driver, playhead, flag) = (driver.clone(), playhead.clone(), flag.clone());
        use_effect_with((), move |()| {
            bind(&driver.renderer.instruments.playhead, &playhead);
            bind(&driver.renderer.instruments.playhead_label, &flag);
        });
    }
    (playhead, flag)
}

pub fn time_at_pointer(field: &NodeRef, event: &PointerEvent, axis: &TimeAxis) -> Option<Time> {
    let bounds = field.cast::<HtmlElement>()?.get_bounding_client_rect();
    let fraction = (f64::from(event.client_x()) - bounds.left()) / bounds.width().max(1.0);
    Some(axis.time_at(fraction))
}

/// Returns whether to show the leader track: the system has leaders, and no interval tracks replace it.
pub fn has_leader_track(view: &SharedView, actual: &[IntervalRow]) -> bool {
    actual.is_empty() && view.frame.stats.leaderless.is_some()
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
            <span class="over-ruler"></span>
            if shows_leader { <span>{ strings.track_leader }</span> }
            { for actual.iter().map(|(name, _)| html! { <span class="tenures">{ name }</span> }) }
            <span style={height_style(heights.faults)}>{ strings.track_faults }</span>
            { for levels.iter().map(|(name, _)| html! { <span class="tenures">{ name }</span> }) }
            <span>{ resource_writes::track_title(view, strings) }</span><span class="of-marks">{ strings.track_markers }</span>
            if heights.lanes > 0 { <span style={height_style(heights.branches)}>{ strings.track_branches }</span> }
        </div>
    }
}
