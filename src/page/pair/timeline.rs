//! What was in both runs, on one axis: who led in each, the faults of both, and what is worth going back to.

use std::rc::Rc;

use describe::Time;
use web_sys::{Element, PointerEvent};
use worker_api::frame::Position;
use worker_api::{FaultBar, PaceSegment, TimelineView};
use yew::{AttrValue, Callback, Html, Properties, component, html, use_mut_ref, use_node_ref};

use crate::axis::{Axis, Scale};
use crate::driver::Driver;
use crate::hooks::use_size;
use crate::intent::Intent;
use crate::panels::tenure_rows::{row, truths};
use crate::panels::tracks::{from_mark_to_mark, labels, leaders, marks, rows, time_under, told, use_playhead, zigzags};
use crate::state::seen::Seen;
use crate::words::{Words, digits};

#[derive(Properties, PartialEq)]
pub struct TimelineProps {
    pub words: &'static Words,
    /// The run whose driver moves the playhead.
    pub driver: Rc<Driver>,
    pub seen: [Seen; 2],
    pub names: [AttrValue; 2],
    pub scale: Scale,
    pub on: Callback<Intent>,
}

#[component]
pub fn Timeline(props: &TimelineProps) -> Html {
    let TimelineProps { words, driver, seen, names, scale, on } = props;
    let field = use_node_ref();
    let (width, _) = use_size(&field);
    let now = seen[0].frame.at.time;
    let whole = both(&seen[0].timeline, &seen[1].timeline);
    let axis = Axis::new(*scale, &whole, now);
    let (playhead, flag) = use_playhead(driver, &axis);
    let dragging = use_mut_ref(|| false);
    let seek = {
        let (field, on, axis) = (field.clone(), on.clone(), axis.clone());
        move |event: &PointerEvent| {
            let time = time_under(&field, event, &axis);
            time.into_iter().for_each(|time| on.emit(Intent::Seek(Position::at(time))));
        }
    };
    let on_down = {
        let (dragging, seek, field) = (dragging.clone(), seek.clone(), field.clone());
        Callback::from(move |event: PointerEvent| {
            if let Some(element) = field.cast::<Element>().filter(|_| event.button() == 0) {
                let _ = element.set_pointer_capture(event.pointer_id());
                *dragging.borrow_mut() = true;
                seek(&event);
            }
        })
    };
    let on_move = {
        let dragging = dragging.clone();
        Callback::from(move |event: PointerEvent| {
            if *dragging.borrow() {
                seek(&event);
            }
        })
    };
    let on_up = Callback::from(move |_: PointerEvent| *dragging.borrow_mut() = false);
    let on_key = from_mark_to_mark(on);
    let end = whole.end.max(now);
    let value = format!("{} s", digits::stamp(now));
    let led = |seen: &Seen| {
        let truths = truths(&seen.timeline, now);
        match truths.first() {
            Some((_, bars)) => {
                html! { <div class="track tenures">{ row(bars, end, |from, to| axis.bar(from, to)) }</div> }
            }
            None => html! { <div class="track leaders">{ leaders(seen, &axis, width, words) }</div> },
        }
    };
    let (places, count) = rows(&whole.faults);
    let fault = |(bar, place): (&FaultBar, usize)| {
        let high = 24.0 / count as f64;
        let style = format!(
            "{};top:{:.1}px;height:{:.1}px",
            axis.bar(bar.from, bar.to.unwrap_or(end)),
            3.0 + high * place as f64,
            high - 1.0
        );
        let class = if bar.to.is_some() { "fault" } else { "fault lasting" };
        html! { <div {class} {style} title={bar.label.clone()}>if count == 1 { <span>{ told(bar, words) }</span> }</div> }
    };
    html! {
        <div class="tracks">
            <div class="track-names" aria-hidden="true">
                <span class="over-ruler"></span>
                <span>{ &names[0] }</span><span>{ &names[1] }</span><span>{ words.track_faults }</span>
                { for names.iter().map(|_| html! { <span class="of-marks">{ words.track_marks }</span> }) }
            </div>
            <div class="field" ref={field.clone()} onpointerdown={on_down} onpointermove={on_move} onpointerup={on_up.clone()} onpointercancel={on_up}>
                <div class="ruler" role="slider" tabindex="0" aria-label={words.timeline} aria-valuemin="0" aria-valuemax={(end.0 / 1000).to_string()}
                    aria-valuenow={(now.0 / 1000).to_string()} aria-valuetext={value.clone()} onkeydown={on_key}>
                    { for labels(&axis, *scale, width, &whole, now) }
                </div>
                { zigzags(&axis, width) }
                { for seen.iter().map(led) }
                <div class="track faults" style="--high:30px">{ for whole.faults.iter().zip(places).map(fault) }</div>
                { for seen.iter().map(|seen| html! { <div class="track marks">{ for marks(&seen.timeline, &axis, width, seen.frame.at, on) }</div> }) }
                <div class="playhead" ref={playhead} style={format!("--at:{:.5}", axis.at(now))}><span class="flag" ref={flag}>{ value }</span></div>
            </div>
        </div>
    }
}

/// What scripts wait for comes a little earlier in one run than in the other.
const TOGETHER: u64 = 50_000;

/// What the axis goes by. What was done to both is drawn once.
fn both(left: &TimelineView, right: &TimelineView) -> TimelineView {
    let verb = |bar: &FaultBar| bar.line.split(' ').next().map(str::to_owned);
    let is_same =
        |one: &FaultBar, other: &FaultBar| verb(one) == verb(other) && one.from.0.abs_diff(other.from.0) < TOGETHER;
    let own = right.faults.iter().filter(|bar| !left.faults.iter().any(|other| is_same(bar, other)));
    TimelineView {
        end: left.end.max(right.end),
        faults: left.faults.iter().chain(own).cloned().collect(),
        leaders: left.leaders.iter().chain(&right.leaders).cloned().collect(),
        pacing: story(&left.pacing, &right.pacing),
        ..TimelineView::default()
    }
}

/// Each moment takes as long as in the run where it takes longer.
fn story(left: &[PaceSegment], right: &[PaceSegment]) -> Vec<PaceSegment> {
    let mut ends: Vec<Time> = left.iter().chain(right).map(|stretch| stretch.until).collect();
    ends.sort_unstable();
    ends.dedup();
    let mut from = Time::ZERO;
    let mut runs = [left, right].map(|story| (Time::ZERO, story));
    let mut whole = Vec::new();
    for until in ends {
        let length = until.since(from).0 as f64;
        let mut stretch = PaceSegment { until, screen_ms: 0, is_idle: true, is_burst: false };
        for (began, rest) in &mut runs {
            let Some((first, others)) = rest.split_first() else { continue };
            let share = length / first.until.since(*began).0.max(1) as f64;
            stretch.screen_ms = stretch.screen_ms.max((f64::from(first.screen_ms) * share).round() as u32);
            stretch.is_idle &= first.is_idle;
            stretch.is_burst |= first.is_burst;
            if first.until == until {
                (*began, *rest) = (until, others);
            }
        }
        whole.push(stretch);
        from = until;
    }
    whole
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longer_of_two_stretches_counts() {
        let stretch = |until, screen_ms, beat: bool| PaceSegment {
            until: Time(until),
            screen_ms,
            is_idle: !beat,
            is_burst: beat,
        };
        let left = [stretch(1_000, 100, false), stretch(2_000, 700, true)];
        let right = [stretch(1_500, 300, false), stretch(4_000, 500, false)];
        let whole = story(&left, &right);
        let told: Vec<_> = whole.iter().map(|one| (one.until.0, one.screen_ms, one.is_burst, one.is_idle)).collect();
        assert_eq!(
            told,
            [
                (1_000, 200, false, true),
                (1_500, 350, true, false),
                (2_000, 350, true, false),
                (4_000, 400, false, true)
            ]
        );
    }
}
