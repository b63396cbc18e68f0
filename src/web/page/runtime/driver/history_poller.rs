//! Decides when to fetch the client history again: while it is displayed and has changed, with a backoff so that
//! fetching does not dominate the worker's time.

use worker_api::TimelineView;

/// After a response, the poller waits this many times as long as the request took, and at least `MIN_BACKOFF_MS`.
const BACKOFF_FACTOR: f64 = 8.0;
const MIN_BACKOFF_MS: f64 = 250.0;

#[derive(Debug, Default)]
pub struct HistoryPoller {
    pub is_enabled: bool,
    /// The revision and the event count of the last history fetched.
    fetched: Option<(u32, u64)>,
    /// The start of the outstanding request.
    requested_ms: Option<f64>,
    next_poll_ms: f64,
}

impl HistoryPoller {
    /// Returns whether to send a request now, and if so records it as sent. A new revision skips the backoff.
    pub fn try_begin_request(&mut self, timeline: &TimelineView, now: f64) -> bool {
        let is_current = self.fetched == Some((timeline.revision, timeline.history_len));
        let is_new_revision = self.fetched.is_none_or(|(revision, _)| revision != timeline.revision);
        let is_due = self.is_enabled
            && !is_current
            && self.requested_ms.is_none()
            && (is_new_revision || now >= self.next_poll_ms);
        if is_due {
            self.requested_ms = Some(now);
        }
        is_due
    }

    pub fn on_response(&mut self, revision: u32, event_count: u64, now: f64) {
        let took = self.requested_ms.take().map_or(0.0, |requested_ms| now - requested_ms);
        self.next_poll_ms = now + (took * BACKOFF_FACTOR).max(MIN_BACKOFF_MS);
        self.fetched = Some((revision, event_count));
    }

    /// Forgets the outstanding request and the fetched history, after the worker was replaced.
    pub fn reset(&mut self) {
        *self = HistoryPoller { is_enabled: self.is_enabled, ..HistoryPoller::default() };
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn timeline(revision: u32, length: u64) -> TimelineView {
        TimelineView { revision, history_len: length, ..TimelineView::default() }
    }

    #[wasm_bindgen_test]
    fn polls_for_new_operations_with_backoff() {
        let mut poller = HistoryPoller { is_enabled: true, ..HistoryPoller::default() };
        assert!(poller.try_begin_request(&timeline(1, 0), 0.0), "an empty history still names its consistency model");
        assert!(!poller.try_begin_request(&timeline(1, 5), 10.0), "a request is in flight");
        poller.on_response(1, 5, 100.0);
        assert!(!poller.try_begin_request(&timeline(1, 5), 5_000.0), "nothing new");
        assert!(!poller.try_begin_request(&timeline(1, 6), 500.0), "the slow response causes a backoff");
        assert!(poller.try_begin_request(&timeline(1, 6), 1_000.0));
        poller.on_response(1, 6, 1_001.0);
        assert!(poller.try_begin_request(&timeline(2, 6), 1_002.0), "a new revision skips the backoff");
    }

    #[wasm_bindgen_test]
    fn does_not_poll_while_disabled() {
        assert!(!HistoryPoller::default().try_begin_request(&timeline(1, 3), 0.0));
    }

    #[wasm_bindgen_test]
    fn polls_again_after_a_reset() {
        let mut poller = HistoryPoller { is_enabled: true, ..HistoryPoller::default() };
        assert!(poller.try_begin_request(&timeline(1, 3), 0.0));
        poller.reset();
        assert!(poller.try_begin_request(&timeline(1, 3), 1.0));
    }
}
