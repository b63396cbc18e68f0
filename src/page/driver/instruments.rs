//! What changes with every frame and is too quick for the virtual DOM: the clock, the needle, the playhead.

use std::cell::{Cell, RefCell};

use describe::Time;
use web_sys::{Element, HtmlElement};
use worker_api::View;
use yew::NodeRef;

use crate::axis::Axis;
use crate::words::{Words, digits};

#[derive(Default)]
pub struct Instruments {
    pub clock: RefCell<Option<HtmlElement>>,
    pub clock_tail: RefCell<Option<HtmlElement>>,
    pub speed: RefCell<Option<HtmlElement>>,
    pub needle: RefCell<Option<HtmlElement>>,
    pub silence: RefCell<Option<HtmlElement>>,
    pub playhead: RefCell<Option<HtmlElement>>,
    pub flag: RefCell<Option<HtmlElement>>,
    /// The scale on which the tracks were last drawn.
    pub axis: RefCell<Option<Axis>>,
    /// How the speed is told, and whether the clock chooses it.
    pub words: Cell<Option<&'static Words>>,
    pub is_auto: Cell<bool>,
    /// Where the present silence began and ends.
    silence_span: Cell<Option<(Time, Time)>>,
}

impl Instruments {
    /// `rate` is virtual microseconds for a second of screen, none where the clock rests; `crosses` is true where silences
    /// are crossed by themselves.
    pub fn show(&self, view: &View, rate: Option<f64>, crosses: bool) {
        let now = view.frame.at.time;
        let (head, tail) = digits::clock(now);
        write(&self.clock, &head);
        write(&self.clock_tail, &tail);
        if let Some(rate) = rate {
            write(&self.speed, &self.speed_words(rate));
            style(&self.needle, "left", &format!("{:.2}%", digits::on_scale(rate) * 100.0));
        } else {
            write(&self.speed, self.words.get().map_or("", |words| words.at_rest));
        }
        write(&self.silence, &self.silence_words(view, crosses));
        let left = self.axis.borrow().as_ref().map_or(0.0, |axis| axis.at(now));
        style(&self.playhead, "--at", &format!("{left:.5}"));
        write(&self.flag, &format!("{} s", digits::stamp(now)));
    }

    fn speed_words(&self, rate: f64) -> String {
        let Some(words) = self.words.get() else { return String::new() };
        let by_itself = if self.is_auto.get() { words.by_itself } else { "" };
        format!("{}{by_itself}", digits::speed(rate, words))
    }

    fn silence_words(&self, view: &View, crosses: bool) -> String {
        if !view.pace.is_idle || !crosses {
            self.silence_span.set(None);
            return String::new();
        }
        let now = view.frame.at.time;
        let (from, to) = match self.silence_span.get() {
            Some((from, to)) if to == view.pace.until => (from, to),
            _ => (now, view.pace.until),
        };
        self.silence_span.set(Some((from, to)));
        format!("▸▸ {}", digits::span_text(to.since(from)))
    }
}

/// Keeps a rendered element at hand, to be written to without the virtual DOM.
pub fn hold(slot: &RefCell<Option<HtmlElement>>, node: &NodeRef) {
    *slot.borrow_mut() = node.cast::<HtmlElement>();
}

fn write(place: &RefCell<Option<HtmlElement>>, words: &str) {
    if let Some(element) = &*place.borrow() {
        let element: &Element = element;
        if element.text_content().as_deref() == Some(words) {
            return;
        }
        match element.first_child() {
            // Costs less than another text in its place.
            Some(text) => text.set_node_value(Some(words)),
            None => element.set_text_content(Some(words)),
        }
    }
}

fn style(place: &RefCell<Option<HtmlElement>>, property: &str, value: &str) {
    if let Some(element) = &*place.borrow() {
        let _ = element.style().set_property(property, value);
    }
}
