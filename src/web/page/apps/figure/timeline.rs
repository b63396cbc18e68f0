//! A figure's timeline: the leaders or owners and the faults within its range, and a slider. The part after the
//! playhead is hidden, so that it does not give the outcome away.

use std::rc::Rc;

use describe::Time;
use stage::selection::node_name;
use stage::tint::{epoch_label, tint_index};
use ui_strings::{Strings, format};
use web_sys::HtmlInputElement;
use worker_api::frame::Position;
use yew::{Callback, Html, InputEvent, Properties, TargetCast, component, html, use_effect_with, use_node_ref};

use crate::model::axis::{TimeAxis, TimeScale};
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::subject::has_leader_track;
use crate::runtime::driver::Driver;
use crate::ui::panels::interval_rows::{actual_rows, interval_bars};
use crate::ui::panels::tracks::{call_chart, fault_label};
use crate::ui::widgets::icons::{Icon, icon};

const SLIDER_STEPS: f64 = 200.0;

#[derive(Properties, PartialEq)]
pub struct TimelineProps {
    pub strings: &'static Strings,
    pub driver: Rc<Driver>,
    pub view: SharedView,
    pub start: Position,
    pub end: Option<Position>,
    pub is_locked: bool,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn Timeline(TimelineProps { strings, driver, view, start, end, is_locked, on_intent }: &TimelineProps) -> Html {
    let (timeline, now) = (&view.timeline, view.frame.at.time);
    let axis = TimeAxis::new(TimeScale::Paced, timeline, now);
    let field = use_node_ref();
    *driver.renderer.instruments.playhead.axis.borrow_mut() = Some((axis.clone(), 0.0));
    {
        let driver = driver.clone();
        use_effect_with(field.clone(), move |field| driver.renderer.instruments.playhead.slider.bind(field));
    }
    let last = end.map(|end| end.time).filter(|end| *end >= now).unwrap_or_else(|| axis.time_at(1.0));
    let first = axis.fraction_at(start.time);
    let length = (axis.fraction_at(last) - first).max(1e-6);
    let fraction = |time: Time| ((axis.fraction_at(time) - first) / length).clamp(0.0, 1.0);
    let bar_style = |from: Time, to: Time| match (fraction(from), fraction(to)) {
        _ if to <= start.time || from > now => "display:none".to_owned(),
        (left, right) => format!("left:{:.2}%;width:{:.2}%", left * 100.0, (right - left) * 100.0),
    };
    let on_input = {
        let (axis, end) = (axis.clone(), end.filter(|end| end.time == last));
        on_intent.reform(move |event: InputEvent| {
            let fraction = event.target_unchecked_into::<HtmlInputElement>().value_as_number() / SLIDER_STEPS;
            let at = Position::at(axis.time_at(first + fraction * length));
            Intent::Seek(end.filter(|_| fraction >= 1.0).unwrap_or(at))
        })
    };
    let leaders = timeline.leaders.iter().map(|bar| {
        let (class, symbol) = if bar.is_unconfirmed { (" unconfirmed", Icon::CrownHollow) } else { ("", Icon::Crown) };
        html! {
            <div
                class={format!("leader-bar epoch-{}{class}", tint_index(bar.epoch))}
                style={bar_style(bar.from, bar.to.unwrap_or(last))}
            >
                { icon(symbol) }
                <b>{ node_name(&view.frame, bar.node) }</b>
                <span>{ bar.epoch.map(epoch_label) }</span>
            </div>
        }
    });
    let faults = timeline.faults.iter().map(|bar| {
        html! {
            <div class="figure-fault" style={bar_style(bar.from, bar.to.unwrap_or(last))}>
                { fault_label(bar, strings) }
            </div>
        }
    });
    let seconds = |time: Time| format!("{} s", format::timestamp(time));
    html! {
        <>
            <div
                class="figure-scrubber"
                ref={field}
                style={format!(
                    "--playhead:{:.5};--range-start:{first:.5};--range-length:{length:.6}",
                    axis.fraction_at(now)
                )}
            >
                <div class="figure-lanes" aria-hidden="true">
                    <div>
                        if view.frame.calls.is_some() {
                            { call_chart(&timeline.calls.until(now), fraction) }
                        } else if has_leader_track(view) {
                            { for leaders }
                        } else if let Some((_, bars)) = actual_rows(timeline, now, 1).first() {
                            { interval_bars(bars, last, bar_style) }
                        }
                    </div>
                    <div>{ for faults }</div>
                </div>
                <input
                    type="range"
                    min="0"
                    max={SLIDER_STEPS.to_string()}
                    value={format!("{:.0}", fraction(now) * SLIDER_STEPS)}
                    disabled={*is_locked}
                    aria-label={strings.timeline}
                    aria-valuetext={seconds(now)}
                    oninput={on_input}
                />
            </div>
            <p class="figure-range" aria-hidden="true">
                <span>{ seconds(start.time) }</span>
                <span>{ seconds(last) }</span>
            </p>
        </>
    }
}
