//! The marker track: flags for milestones, faults, violations and notes, with labels that do not overlap.

use ui_strings::format;
use worker_api::frame::Position;
use worker_api::mark_dedup::is_first_occurrence;
use worker_api::{Mark, MarkKind, TimelineView};
use yew::{Callback, Classes, Html, classes, html};

use crate::model::axis::TimeAxis;
use crate::model::intent::Intent;

/// The minimum distance between clickable flags.
const MIN_TARGET_GAP_PX: f64 = 24.0;

const FLAG_WIDTH_PX: f64 = 22.0;
/// A violation's label is truncated to fit, down to this width. Other labels are hidden if they do not fit.
const MIN_VIOLATION_LABEL_PX: f64 = 40.0;

pub fn markers(
    timeline: &TimelineView,
    axis: &TimeAxis,
    width: f64,
    now: Position,
    on_intent: &Callback<Intent>,
) -> Vec<Html> {
    let x_of = |mark: &Mark| axis.fraction_at(mark.at.time) * width;
    let (mut flagged, mut repeated): (Vec<&Mark>, Vec<&Mark>) = Default::default();
    for (mark, is_new) in timeline.marks.iter().zip(is_first_occurrence(&timeline.marks)) {
        let group = if is_new { &mut flagged } else { &mut repeated };
        let is_crowded = group.last().is_some_and(|last| x_of(mark) - x_of(last) < 4.0);
        if !is_crowded || mark.kind == MarkKind::Violation {
            group.push(mark);
        }
    }
    // A flag too close to the previous clickable one is not clickable. Violations take precedence.
    let mut targets: Vec<usize> = Vec::new();
    for (i, mark) in flagged.iter().enumerate() {
        let is_near = targets.last().is_some_and(|&last| x_of(mark) - x_of(flagged[last]) < MIN_TARGET_GAP_PX);
        if is_near && mark.kind == MarkKind::Violation {
            targets.pop();
        }
        if !is_near || mark.kind == MarkKind::Violation {
            targets.push(i);
        }
    }
    let ticks =
        repeated.into_iter().map(|mark| html! { <i class="repeat-tick" style={axis.left_style(mark.at.time)}></i> });
    let flags = flagged.iter().enumerate().map(|(i, mark)| {
        let next = flagged.get(i + 1).map_or(width + 8.0, |next| x_of(next));
        let free_width = next - x_of(mark) - FLAG_WIDTH_PX;
        let min_width = if mark.kind == MarkKind::Violation { MIN_VIOLATION_LABEL_PX } else { text_width(&mark.text) };
        let label_width = (min_width.min(MAX_LABEL_PX) <= free_width).then_some(free_width.min(MAX_LABEL_PX));
        let flag = Flag { mark, axis, label_width, is_future: mark.at > now };
        if targets.binary_search(&i).is_ok() { flag.button(on_intent) } else { flag.plain() }
    });
    ticks.chain(flags).collect()
}

const MAX_LABEL_PX: f64 = 148.0;

/// Estimates the width of a track label, in pixels.
pub fn text_width(text: &str) -> f64 {
    text.chars().map(|char| if char.is_ascii() { 6.6 } else { 12.0 }).sum()
}

fn kind_class(mark: &Mark) -> &'static str {
    match mark.kind {
        MarkKind::Milestone => "milestone",
        MarkKind::Fault => "fault-marker",
        MarkKind::Violation => "violation",
        MarkKind::Caption => "caption-marker",
    }
}

struct Flag<'a> {
    mark: &'a Mark,
    axis: &'a TimeAxis,
    /// The label's maximum width, or `None` to hide it.
    label_width: Option<f64>,
    is_future: bool,
}

impl Flag<'_> {
    /// Returns the marker's text without backquotes.
    fn label(&self) -> String {
        self.mark.text.replace('`', "")
    }

    fn class(&self) -> Classes {
        classes!("marker", kind_class(self.mark), self.is_future.then_some("future"))
    }

    fn content(&self) -> Html {
        let label = |free_width| html! { <span style={format!("max-width:{free_width:.0}px")}>{ self.label() }</span> };
        html! { <><i></i>{ self.label_width.map(label) }</> }
    }

    fn plain(&self) -> Html {
        html! { <span class={self.class()} style={self.axis.left_style(self.mark.at.time)}>{ self.content() }</span> }
    }

    fn button(&self, on_intent: &Callback<Intent>) -> Html {
        let to = self.mark.at;
        let title = format!("{} · {} s", self.label(), format::timestamp(to.time));
        html! {
            <button
                class={self.class()}
                style={self.axis.left_style(to.time)}
                title={title.clone()}
                aria-label={title}
                onclick={Intent::Seek(to).on_click(on_intent)}
            >
                { self.content() }
            </button>
        }
    }
}
