//! The slim timeline of the default level and of presentations: one lane for the subject, with the faults above it.

use std::rc::Rc;

use describe::Time;
use ui_strings::{Strings, format};
use worker_api::frame::Position;
use worker_api::{FaultBar, TimelineView};
use yew::{Callback, Html, Properties, component, html, use_node_ref};

use super::calls::{call_chart, call_legend};
use super::leaders::leader_bars;
use super::playhead::{ScrubHandlers, use_playhead, use_scrubbing};
use super::ruler::on_ruler_key;
use crate::model::axis::{TimeAxis, TimeScale};
use crate::model::intent::Intent;
use crate::model::loop_range::LoopRange;
use crate::model::shared_view::SharedView;
use crate::model::subject::{Subject, subject};
use crate::platform::hooks::use_size;
use crate::runtime::driver::Driver;
use crate::ui::panels::interval_rows::interval_bars;

/// The timeline's height at the normal text size. A projector's is a multiple of it.
const NORMAL_HEIGHT_PX: f64 = 48.0;
/// A fault with less space before the next one has no label.
const MIN_LABEL_WIDTH_PX: f64 = 56.0;

#[derive(Properties, PartialEq)]
pub struct SlimTimelineProps {
    pub driver: Rc<Driver>,
    pub strings: &'static Strings,
    pub view: SharedView,
    pub scale: TimeScale,
    pub loop_range: Option<LoopRange>,
    /// A second run, which gets a lane of its own, and the merged timeline of both.
    #[prop_or_default]
    pub beside: Option<(SharedView, Rc<TimelineView>)>,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn SlimTimeline(props: &SlimTimelineProps) -> Html {
    let SlimTimelineProps { driver, strings, view, scale, loop_range, beside, on_intent } = props;
    let field = use_node_ref();
    let (width, height) = use_size(&field);
    let text_width = width / (height / NORMAL_HEIGHT_PX).max(1.0);
    let timeline: &TimelineView = match beside {
        Some((_, merged)) => merged,
        None => &view.timeline,
    };
    let now = view.frame.at.time;
    let end = timeline.end.max(now);
    let axis = TimeAxis::new(*scale, timeline, now);
    let playhead = use_playhead(driver, &axis, &field, width);
    let on_scrub = on_intent.reform(move |(time, _): (Time, bool)| Intent::Seek(Position::at(time.min(end))));
    let ScrubHandlers { on_down, on_move, on_up } = use_scrubbing(&field, &axis, None, on_scrub);
    let lane = |view: &SharedView| match subject(view) {
        Subject::Calls => call_chart(&view.timeline.calls, |time| axis.fraction_at(time)),
        Subject::Leader => leader_bars(view, &axis, text_width, strings),
        Subject::Intervals(bars) => interval_bars(&bars, end, |from, to| axis.bar_style(from, to)),
        Subject::None => Html::default(),
    };
    let slider = html! {
        <div
            class="slim-timeline"
            ref={field}
            role="slider"
            tabindex="0"
            aria-label={strings.timeline}
            aria-valuemin="0"
            aria-valuemax={(end.0 / 100_000).to_string()}
            aria-valuenow={(now.0 / 100_000).to_string()}
            aria-valuetext={format!("{} s", format::clock_parts(now).0)}
            onkeydown={on_ruler_key(on_intent)}
            onpointerdown={on_down}
            onpointermove={on_move}
            onpointerup={on_up.clone()}
            onpointercancel={on_up}
        >
            <div class="subject-lane">{ lane(view) }</div>
            if let Some((other, _)) = beside { <div class="subject-lane">{ lane(other) }</div> }
            <div class="fault-marks">{ fault_marks(timeline, end, &axis, text_width) }</div>
            if let Some(range) = loop_range {
                <div
                    class="loop-span"
                    style={axis.bar_style(range.from, range.to.unwrap_or(now).max(range.from))}
                ></div>
            }
            { playhead }
        </div>
    };
    html! {
        <>
            { slider }
            if view.frame.calls.is_some() && beside.is_none() { { call_legend(strings, &timeline.calls, now) } }
        </>
    }
}

/// A line for the duration of each fault, and its description where that fits before the next one.
fn fault_marks(timeline: &TimelineView, end: Time, axis: &TimeAxis, width: f64) -> Html {
    let mark = |(index, fault): (usize, &FaultBar)| {
        let next = timeline.faults.get(index + 1).map_or(1.0, |next| axis.fraction_at(next.from));
        let space = next - axis.fraction_at(fault.from);
        html! {
            <>
                <i
                    style={axis.bar_style(fault.from, fault.to.unwrap_or(end))}
                    title={fault.description.to_string()}
                ></i>
                if space * width >= MIN_LABEL_WIDTH_PX {
                    <span style={format!("{};max-width:{:.2}%", axis.left_style(fault.from), space * 100.0)}>
                        { fault.description.replace('`', "") }
                    </span>
                }
            </>
        }
    };
    html! { <>{ for timeline.faults.iter().enumerate().map(mark) }</> }
}
