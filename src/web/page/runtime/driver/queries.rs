//! Data that is fetched only while a view needs it: the trace, the client history and the what-if predictions.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use describe::OperationId;
use stage::selection::Selection;
use worker_api::Request;
use worker_api::frame::Position;
use worker_api::outage::Outage;

use super::{Driver, DriverEvent};
use crate::model::panel::DrawerView;
use crate::model::trace_cache::TraceCache;
use crate::model::trace_cache::operation::OperationTrace;
use crate::platform::animation::performance_now;
use crate::runtime::driver::history_poller::HistoryPoller;

/// A trace entry to select once it has been fetched.
pub enum PendingEvent {
    At(Position),
    Send { message: u64, on_found: Box<dyn FnOnce(u32)> },
}

#[derive(Default)]
pub struct Queries {
    pub trace: RefCell<TraceCache>,
    operation_trace: RefCell<Option<Rc<OperationTrace>>>,
    /// Whether trace entries after the playhead are hidden.
    hides_future: Cell<bool>,
    pub pending_event: Cell<Option<PendingEvent>>,
    drawer_needs_trace: Cell<bool>,
    is_measuring: Cell<bool>,
    /// Whether a `Request::Trace` is outstanding.
    pub is_fetching: Cell<bool>,
    /// Whether the schedule is being re-run with many seeds.
    pub is_sampling: Cell<bool>,
    pub history_poller: RefCell<HistoryPoller>,
    skips_what_ifs: Cell<bool>,
    /// The timeline revision and outage for which what-ifs were last requested.
    last_outage: RefCell<Option<(u32, Outage)>>,
    /// The position for which they were last requested.
    last_what_if_position: Cell<Position>,
}

impl Driver {
    /// Fetches everything again, after a change of language.
    pub(super) fn refetch(&self) {
        self.queries.trace.borrow_mut().clear();
        self.fetch_trace();
        self.queries.history_poller.borrow_mut().reset();
    }

    /// Discards cached data and outstanding requests, whose replies will never arrive.
    pub(super) fn reset_queries(&self) {
        self.queries.trace.borrow_mut().clear();
        self.queries.is_fetching.set(false);
        self.queries.history_poller.borrow_mut().reset();
        if self.queries.is_sampling.get() {
            self.set_sampling(false);
        }
    }

    /// Starts or stops fetching the data that a drawer view needs.
    pub fn set_drawer(&self, view: Option<DrawerView>) {
        self.queries.drawer_needs_trace.set(view.is_some_and(DrawerView::needs_trace));
        if !self.queries.drawer_needs_trace.get() {
            self.queries.pending_event.set(None);
        }
        self.fetch_trace();
        self.queries.history_poller.borrow_mut().is_enabled = view == Some(DrawerView::History);
    }

    /// Hides or reveals the trace entries after the playhead.
    pub fn set_future_hidden(&self, enabled: bool) {
        self.queries.hides_future.set(enabled);
        self.update_trace_limit();
    }

    pub(super) fn update_trace_limit(&self) {
        let until = self.queries.hides_future.get().then(|| self.position());
        self.queries.trace.borrow_mut().hide_after(until);
    }

    pub fn select(&self, selection: Option<Selection>) {
        self.update_options(|options| options.selection = selection);
        self.update_operation_trace();
        self.fetch_trace();
    }

    fn selected_operation(&self) -> Option<OperationId> {
        match self.renderer.options.borrow().selection {
            Some(Selection::Operation(id)) => Some(id),
            _ => None,
        }
    }

    pub(super) fn update_operation_trace(&self) {
        let operation_trace =
            self.selected_operation().and_then(|id| OperationTrace::extract(&self.queries.trace.borrow(), id));
        if self.operation_trace().as_deref() != operation_trace.as_ref() {
            let followed = operation_trace.as_ref().map(|trace| Rc::new(trace.followed()));
            self.update_options(|options| options.followed_operation = followed);
            self.queries.operation_trace.replace(operation_trace.map(Rc::new));
            self.publisher.is_stale.set(true);
        }
    }

    /// Returns the events that the selected operation caused.
    pub fn operation_trace(&self) -> Option<Rc<OperationTrace>> {
        self.queries.operation_trace.borrow().clone()
    }

    pub fn set_measuring(&self, enabled: bool) {
        self.queries.is_measuring.set(enabled);
        self.fetch_trace();
    }

    /// Emits [`DriverEvent::EventLocated`] for the trace entry at `at`, as soon as it has been fetched.
    pub fn select_event_at(&self, at: Position) {
        self.queries.pending_event.set(Some(PendingEvent::At(at)));
        self.resolve_pending_event();
    }

    /// Like [`Driver::select_event_at`] for a message's send entry, and then calls `on_found` with its number.
    pub fn select_send_event(&self, message: u64, on_found: impl FnOnce(u32) + 'static) {
        self.queries.pending_event.set(Some(PendingEvent::Send { message, on_found: Box::new(on_found) }));
        self.resolve_pending_event();
    }

    pub(super) fn resolve_pending_event(&self) {
        let Some(view) = self.view() else { return };
        let Some(pending) = self.queries.pending_event.take() else { return };
        let event = match pending {
            PendingEvent::At(at) => self.trace().event_at(at, &view.timeline),
            PendingEvent::Send { message, .. } => self.trace().send_number(message),
        };
        let Some(event) = event else { return self.queries.pending_event.set(Some(pending)) };
        self.emit(DriverEvent::EventLocated(event));
        if let PendingEvent::Send { on_found, .. } = pending {
            on_found(event);
        }
    }

    /// Requests the next part of the trace if a view needs it and there is more.
    pub(super) fn fetch_trace(&self) {
        let Some(view) = self.view() else { return };
        let selection_needs_trace =
            matches!(self.renderer.options.borrow().selection, Some(Selection::Operation(_) | Selection::Message(_)));
        let is_needed =
            self.queries.drawer_needs_trace.get() || self.queries.is_measuring.get() || selection_needs_trace;
        if !is_needed || self.queries.is_fetching.get() {
            return;
        }
        if !self.queries.trace.borrow_mut().sync(&view.timeline, view.frame.at) {
            return self.resolve_pending_event();
        }
        let after = self.queries.trace.borrow().last_number();
        self.queries.is_fetching.set(true);
        self.send(Request::Trace { after });
    }

    /// Saves the work of the predictions where nothing displays them.
    pub fn disable_what_ifs(&self) {
        self.queries.skips_what_ifs.set(true);
    }

    /// Requests the predicted effect of healing each fault: once per outage, and again wherever playback is paused, since
    /// the predicted durations hold only for one position.
    pub(super) fn fetch_what_ifs(&self) {
        let Some(view) = self.view().filter(|_| !self.queries.skips_what_ifs.get()) else { return };
        let outage = Outage::to_repair(&view.frame).map(|outage| (view.timeline.revision, outage));
        let has_outage = outage.is_some();
        let is_new = *self.queries.last_outage.borrow() != outage;
        if is_new {
            *self.queries.last_outage.borrow_mut() = outage;
            self.emit(DriverEvent::WhatIfs(Vec::new()));
        }
        // The side-by-side page advances its runs without playing them.
        let is_paused = !self.is_playing() && !self.has_external_clock();
        if has_outage && (is_new || is_paused && self.queries.last_what_if_position.get() != view.frame.at) {
            self.queries.last_what_if_position.set(view.frame.at);
            self.send(Request::WhatIfs);
        }
    }

    /// Requests the client history if it is displayed and has grown.
    pub(super) fn poll_history(&self) {
        let Some(view) = self.view() else { return };
        if self.queries.history_poller.borrow_mut().try_begin_request(&view.timeline, performance_now()) {
            self.send(Request::History);
        }
    }
}
