//! What is fetched beside the picture while somebody looks at it: the trace, and what clients saw.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use describe::OperationId;
use worker_api::Request;
use worker_api::frame::Position;
use worker_api::why::Outage;

use super::{Driver, Report};
use crate::animation::performance_now;
use crate::state::DrawerView;
use crate::state::selection::Selection;
use crate::trail::Trail;
use crate::trail::course::Course;
use crate::workers::listener::Listener;

#[derive(Default)]
pub struct Reading {
    /// The trace, fetched while somebody looks at it.
    pub trail: RefCell<Trail>,
    /// No future is to be seen.
    veiled: Cell<bool>,
    /// The instant whose event is to be picked out, once it has been fetched.
    pub pointing: Cell<Option<Position>>,
    /// The drawer shows the trace; two cursors measure it.
    is_open: Cell<bool>,
    measures: Cell<bool>,
    /// A part of it is on its way.
    pub fetching: Cell<bool>,
    /// The schedule is run under many seeds.
    pub sampling: Cell<bool>,
    /// Asks for what clients saw, while somebody looks at it.
    pub listener: RefCell<Listener>,
    /// What was missing when it was last asked what a mend would bring, and in which past.
    foreseen: RefCell<Option<(u32, Outage)>>,
}

impl Driver {
    /// All is fetched once more: it is told in another language.
    pub(super) fn read_again(&self) {
        self.reading.trail.borrow_mut().forget();
        self.fetch();
        self.reading.listener.borrow_mut().forget();
    }

    /// What was on its way will not come.
    pub(super) fn forget_reading(&self) {
        self.reading.trail.borrow_mut().forget();
        self.reading.fetching.set(false);
        self.reading.listener.borrow_mut().forget();
        if self.reading.sampling.get() {
            self.sample(false);
        }
    }

    /// The drawer shows another view; some need the trace.
    pub fn show_drawer(&self, view: Option<DrawerView>) {
        self.reading.is_open.set(view.is_some_and(DrawerView::reads_trace));
        if !self.reading.is_open.get() {
            self.reading.pointing.set(None);
        }
        self.fetch();
        self.reading.listener.borrow_mut().listens = view == Some(DrawerView::History);
    }

    /// The trace tells nothing beyond the instant on the screen, or all again.
    pub fn veil(&self, on: bool) {
        self.reading.veiled.set(on);
        self.tell();
    }

    pub(super) fn tell(&self) {
        let until = self.reading.veiled.get().then(|| self.position());
        self.reading.trail.borrow_mut().tell_until(until);
    }

    pub fn select(&self, selection: Option<Selection>) {
        self.look(|look| look.selection = selection);
        self.follow();
        self.fetch();
    }

    /// The operation that is followed.
    fn operation(&self) -> Option<OperationId> {
        match self.picture.look.borrow().selection {
            Some(Selection::Operation(id)) => Some(id),
            _ => None,
        }
    }

    pub(super) fn follow(&self) {
        let course = self.operation().and_then(|id| Course::of(&self.reading.trail.borrow(), id));
        if self.course().as_deref() != course.as_ref() {
            self.look(|look| look.course = course.map(Rc::new));
            self.chrome.unpublished.set(true);
        }
    }

    /// What the selected operation has caused.
    pub fn course(&self) -> Option<Rc<Course>> {
        self.picture.look.borrow().course.clone()
    }

    pub fn measure(&self, on: bool) {
        self.reading.measures.set(on);
        self.fetch();
    }

    /// Picks out the event of an instant, as soon as it has been fetched.
    pub fn point_at(&self, at: Position) {
        self.reading.pointing.set(Some(at));
        self.point();
    }

    pub(super) fn point(&self) {
        let Some(view) = self.view() else { return };
        let event = self.reading.pointing.get().and_then(|at| self.reading.trail.borrow().event_at(at, &view.timeline));
        if let Some(event) = event {
            self.reading.pointing.set(None);
            self.report(Report::Pointed(event));
        }
    }

    /// Asks for the next part of the trace, if somebody looks and there is more.
    pub(super) fn fetch(&self) {
        let Some(view) = self.view() else { return };
        let asked =
            matches!(self.picture.look.borrow().selection, Some(Selection::Operation(_) | Selection::Flight(_)));
        let wanted = self.reading.is_open.get() || self.reading.measures.get() || asked;
        if !wanted || self.reading.fetching.get() {
            return;
        }
        if !self.reading.trail.borrow_mut().follow(&view.timeline, view.frame.at) {
            return self.point();
        }
        let after = self.reading.trail.borrow().last();
        self.reading.fetching.set(true);
        self.ask(Request::Trace { after });
    }

    /// Asks once for each outage what the end of its faults would bring.
    pub(super) fn foresee(&self) {
        let Some(view) = self.view() else { return };
        let outage = view.frame.outages.first().map(|outage| (view.timeline.revision, outage.clone()));
        if *self.reading.foreseen.borrow() == outage {
            return;
        }
        let is_out = outage.is_some();
        *self.reading.foreseen.borrow_mut() = outage;
        self.report(Report::Prospects(Vec::new()));
        if is_out {
            self.ask(Request::WhatIfs);
        }
    }

    /// Asks for what clients saw, if somebody looks and there is more.
    pub(super) fn listen(&self) {
        let Some(view) = self.view() else { return };
        if self.reading.listener.borrow_mut().asks(&view.timeline, performance_now()) {
            self.ask(Request::History);
        }
    }
}
