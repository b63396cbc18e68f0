//! Keeps the difference between two runs up to date by polling a separate worker.

use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;

use gloo::timers::callback::Interval;
use worker_api::comparison::{ComparisonReply, ComparisonRequest, RunDiff};
use worker_api::encode;
use yew::{UseStateSetter, hook, use_effect_with, use_state};

use super::pane::Pane;
use crate::animation::performance_now;
use crate::driver::Driver;
use crate::workers::on_demand::{self, OnDemandWorker};

const POLL_INTERVAL_MS: u32 = 400;
/// Each comparison replays both runs from the start. During playback, the poller then waits this many times as long as
/// the comparison took.
const BACKOFF_FACTOR: f64 = 4.0;

#[derive(Clone, Copy)]
enum PollState {
    BusySince(f64),
    IdleUntil(f64),
}

struct DiffPoller {
    runs: [Rc<Driver>; 2],
    worker: OnceCell<OnDemandWorker>,
    last_query: RefCell<Option<ComparisonRequest>>,
    state: Rc<Cell<PollState>>,
    difference: UseStateSetter<Option<RunDiff>>,
}

impl DiffPoller {
    fn poll(&self) {
        let now = performance_now();
        let is_free =
            matches!(self.state.get(), PollState::IdleUntil(until) if now >= until || !self.runs[0].is_playing());
        let scripts = self.runs.each_ref().map(|run| run.script().to_string());
        if !is_free || scripts.iter().any(String::is_empty) {
            return;
        }
        let query = ComparisonRequest::Diff { scripts, until: self.runs[0].position().time };
        if self.last_query.replace(Some(query.clone())).as_ref() != Some(&query) {
            self.state.set(PollState::BusySince(now));
            self.send(&encode(&query));
        }
    }

    fn send(&self, query: &[u8]) {
        if let Some(worker) = self.worker.get() {
            return worker.send_comparison(query);
        }
        let (state, difference) = (self.state.clone(), self.difference.clone());
        let on_result = move |result| {
            if let PollState::BusySince(start) = state.get() {
                let now = performance_now();
                state.set(PollState::IdleUntil(now + BACKOFF_FACTOR * (now - start)));
            }
            difference.set(if let ComparisonReply::Diff(difference) = result { Some(*difference) } else { None });
        };
        self.worker.get_or_init(|| on_demand::start_comparison(query, on_result));
    }
}

/// Returns the latest difference, untranslated. It may lag behind the playhead; `until` says how far it goes.
#[hook]
pub fn use_difference(panes: &[Pane; 2]) -> Option<RunDiff> {
    let difference = use_state(|| None);
    let (runs, setter) = (panes.each_ref().map(|pane| pane.driver.clone()), difference.setter());
    use_effect_with((), move |()| {
        let state = Rc::new(Cell::new(PollState::IdleUntil(0.0)));
        let poller =
            DiffPoller { runs, worker: OnceCell::new(), last_query: RefCell::default(), state, difference: setter };
        let interval = Interval::new(POLL_INTERVAL_MS, move || poller.poll());
        move || drop(interval)
    });
    (*difference).clone()
}
