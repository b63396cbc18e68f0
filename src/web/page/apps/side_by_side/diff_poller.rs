//! Keeps the difference between two runs up to date by polling a separate worker.

use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use worker_api::comparison::{ComparisonReply, ComparisonRequest, RunDiff};
use yew::{UseStateSetter, hook, use_effect_with, use_state};

use super::pane::Pane;
use crate::platform::animation::performance_now;
use crate::platform::task::Task;
use crate::runtime::comparisons::compare;
use crate::runtime::driver::Driver;

const POLL_INTERVAL_MS: u32 = 400;
/// Each comparison replays both runs from the start. During playback, the poller then waits this many times as long as
/// the comparison took.
const BACKOFF_FACTOR: f64 = 4.0;

/// Compares the runs whenever they have changed.
async fn poll(runs: [Rc<Driver>; 2], difference: UseStateSetter<Option<RunDiff>>) {
    let (mut last_query, mut idle_until_ms) = (None, 0.0);
    loop {
        TimeoutFuture::new(POLL_INTERVAL_MS).await;
        let started_ms = performance_now();
        let scripts = runs.each_ref().map(|run| run.script());
        if runs[0].is_playing() && started_ms < idle_until_ms || scripts.iter().any(String::is_empty) {
            continue;
        }
        let query = ComparisonRequest::Diff { scripts, until: runs[0].position().time };
        if last_query.as_ref() == Some(&query) {
            continue;
        }
        let reply = compare(last_query.insert(query)).await;
        difference.set(if let Some(ComparisonReply::Diff(difference)) = reply { Some(*difference) } else { None });
        let now_ms = performance_now();
        idle_until_ms = now_ms + BACKOFF_FACTOR * (now_ms - started_ms);
    }
}

/// Returns the latest difference, untranslated. It may lag behind the playhead; `until` says how far it goes.
#[hook]
pub fn use_difference(panes: &[Pane; 2]) -> Option<RunDiff> {
    let difference = use_state(|| None);
    let (runs, setter) = (panes.each_ref().map(|pane| pane.driver.clone()), difference.setter());
    use_effect_with((), move |()| {
        let task = Task::spawn(poll(runs, setter));
        move || drop(task)
    });
    (*difference).clone()
}
