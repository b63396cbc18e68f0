//! The clock, the speed and the playhead. They can change on every frame, so they are written directly to the DOM.

use std::cell::{Cell, RefCell};

use describe::{Span, Time};
use ui_strings::{Strings, format};
use web_sys::HtmlElement;
use worker_api::View;
use yew::NodeRef;

use crate::model::axis::TimeAxis;

/// The far part of the veil moves in steps of this many pixels.
const VEIL_STEP_PX: f64 = 64.0;
/// More than half the width of the playhead's flag.
const FLAG_REACH_PX: f64 = 200.0;

#[derive(Default)]
pub struct Instruments {
    pub clock: Slot,
    pub clock_tail: Slot,
    pub speed: Slot,
    pub idle_label: Slot,
    pub playhead: Playhead,
    pub strings: Cell<Option<&'static Strings>>,
    /// Whether the speed label says that the speed is automatic.
    pub is_auto: Cell<bool>,
    /// Whether the clock always has four decimals.
    pub is_precise: Cell<bool>,
    /// The start and end of the current idle period.
    idle_span: Cell<Option<(Time, Time)>>,
}

impl Instruments {
    /// `rate` is in simulated microseconds per real second, or `None` if the run is quiescent. `skips_idle` is true if
    /// playback fast-forwards through idle periods.
    pub fn update(&self, view: &View, rate: Option<f64>, skips_idle: bool) {
        let now = view.frame.at.time;
        let (head, tail) = format::clock_parts(now);
        self.clock.set_text(head);
        // In slow motion, the tenths of a second would seem to stand still.
        let is_slow = view.pace.is_burst || view.next_sentence.is_some() || now < Time::ZERO + Span::seconds(1);
        self.clock_tail.set_text(if self.is_precise.get() || is_slow { tail } else { String::new() });
        if let Some(rate) = rate {
            self.speed.set_text(self.speed_label(rate));
        } else {
            self.speed.set_text(self.strings.get().map_or("", |strings| strings.idle).to_owned());
        }
        self.idle_label.set_text(self.idle_text(view, skips_idle));
        self.playhead.move_to(now);
    }

    fn speed_label(&self, rate: f64) -> String {
        let Some(strings) = self.strings.get() else { return String::new() };
        let auto_suffix = if self.is_auto.get() { strings.auto_suffix } else { "" };
        format!("{}{auto_suffix}", format::speed(rate, strings))
    }

    fn idle_text(&self, view: &View, skips_idle: bool) -> String {
        if !view.pace.is_idle || !skips_idle {
            self.idle_span.set(None);
            return String::new();
        }
        let now = view.frame.at.time;
        let (from, to) = match self.idle_span.get() {
            Some((from, to)) if to == view.pace.until => (from, to),
            _ => (now, view.pace.until),
        };
        self.idle_span.set(Some((from, to)));
        format!("▸▸ {}", format::duration(to.since(from)))
    }
}

/// The playhead and the veil over the future. They move by transforms, which need neither layout nor painting.
///
/// A browser redraws the whole area of a layer that moves. So the veil has a wide far part that rarely moves, and a
/// narrow near part that is stretched between it and the line.
#[derive(Default)]
pub struct Playhead {
    pub line: Slot,
    pub flag: Slot,
    pub near_veil: Slot,
    pub far_veil: Slot,
    /// A figure has this in place of the other elements. Its style sheet uses the fraction of the axis.
    pub slider: Slot,
    /// The axis that the timeline was last rendered with, and its width in CSS pixels.
    pub axis: RefCell<Option<(TimeAxis, f64)>>,
    /// The CSS zoom of the timeline.
    pub zoom: Cell<f64>,
    pub pixel_ratio: Cell<f64>,
}

impl Playhead {
    pub fn move_to(&self, now: Time) {
        let Some((axis, width)) = &*self.axis.borrow() else { return };
        // A layer between two device pixels would be blurred.
        let ratio = (self.pixel_ratio.get() * self.zoom.get()).max(0.25);
        let snap = |x: f64| (x * ratio).round() / ratio;
        let fraction = axis.playhead_at(now);
        self.slider.set_style("--playhead", format!("{fraction:.5}"));
        let x = snap(fraction * width);
        let (near, far) = (x + snap(1.0), snap(((x / VEIL_STEP_PX).floor() + 1.5) * VEIL_STEP_PX));
        self.line.set_style("transform", format!("translateX({x:.3}px)"));
        self.near_veil.set_style("transform", format!("translateX({near:.3}px)scaleX({:.3})", far - near));
        self.far_veil.set_style("transform", format!("translateX({far:.3}px)"));
        self.flag.set_style("--space-right", format!("{:.0}px", (width - x).min(FLAG_REACH_PX)));
        self.flag.set_text(format!("{} s", format::timestamp(now)));
    }
}

/// An element whose text and one style property are written only when they change.
#[derive(Default)]
pub struct Slot {
    element: RefCell<Option<HtmlElement>>,
    text: RefCell<Option<String>>,
    style: RefCell<Option<String>>,
}

impl Slot {
    pub fn bind(&self, node: &NodeRef) {
        *self.element.borrow_mut() = node.cast();
        self.text.take();
        self.style.take();
    }

    fn set_text(&self, text: String) {
        self.write(&self.text, text, &|element, text| match element.first_child() {
            // Updating the text node is cheaper than replacing it.
            Some(node) => node.set_node_value(Some(text)),
            None => element.set_text_content(Some(text)),
        });
    }

    fn set_style(&self, property: &str, value: String) {
        self.write(&self.style, value, &|element, value| _ = element.style().set_property(property, value));
    }

    fn write(&self, shown: &RefCell<Option<String>>, value: String, apply: &dyn Fn(&HtmlElement, &str)) {
        let mut shown = shown.borrow_mut();
        if let Some(element) = self.element.borrow().as_ref().filter(|_| shown.as_ref() != Some(&value)) {
            apply(element, shown.insert(value).as_str());
        }
    }
}
