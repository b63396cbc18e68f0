//! Buffers the lines of a live cluster, and decides when to pass them to the worker. It uses no browser API.

use std::collections::VecDeque;

use describe::{Span, Time};
use worker_api::Request;
use worker_api::live::LiveProgress;

/// A request takes further batches until it has this size. Appending is much cheaper than computing, and the worker
/// can tell how far it is behind only from the lines that it has.
const MAX_REQUEST_BYTES: usize = 8 << 20;

#[derive(Debug, Default)]
pub struct Feed {
    /// Each batch ends with the horizon, so it is never split.
    batches: VecDeque<String>,
    /// The real time since the last request.
    elapsed_ms: f64,
    is_waiting: bool,
}

/// The displayed time, and the mode of playback.
#[derive(Clone, Copy)]
pub struct Playhead {
    pub time: Time,
    pub is_following: bool,
    /// The least real time between two requests, unless the worker is catching up.
    pub interval_ms: f64,
}

impl Feed {
    pub fn push(&mut self, batch: String) {
        self.batches.push_back(batch);
    }

    pub fn discard_batches(&mut self) {
        self.batches.clear();
    }

    /// Whether the worker has all lines, and has replied.
    pub fn is_drained(&self) -> bool {
        self.batches.is_empty() && !self.is_waiting
    }

    pub fn on_reply(&mut self) {
        self.is_waiting = false;
    }

    /// Returns the request for this animation frame, if any. If `is_over`, the last one ends the live run.
    pub fn poll(&mut self, elapsed_ms: f64, live: LiveProgress, playhead: Playhead, is_over: bool) -> Option<Request> {
        self.elapsed_ms += elapsed_ms;
        if self.is_waiting {
            return None;
        }
        let has_work = !self.batches.is_empty()
            || live.computed < live.edge
            || playhead.is_following != live.is_following
            || playhead.is_following && playhead.time < live.edge;
        let is_due = self.elapsed_ms >= playhead.interval_ms || super::is_far_behind(live.computed, live);
        let request = if is_over && self.batches.is_empty() {
            Request::EndLive
        } else if has_work && is_due {
            let elapsed = Span((self.elapsed_ms * 1e3) as u64);
            Request::Follow { lines: self.take_lines(), elapsed: playhead.is_following.then_some(elapsed) }
        } else {
            return None;
        };
        (self.elapsed_ms, self.is_waiting) = (0.0, true);
        Some(request)
    }

    fn take_lines(&mut self) -> String {
        let mut lines = String::new();
        while lines.len() < MAX_REQUEST_BYTES
            && let Some(batch) = self.batches.pop_front()
        {
            lines.push_str(&batch);
            lines.push('\n');
        }
        lines
    }
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    const AT_EDGE: LiveProgress = LiveProgress { edge: Time(9), computed: Time(9), is_following: true };
    const FOLLOWING: Playhead = Playhead { time: Time(9), is_following: true, interval_ms: 0.0 };

    fn follow(lines: &str, elapsed: Option<Span>) -> Option<Request> {
        Some(Request::Follow { lines: lines.to_owned(), elapsed })
    }

    #[wasm_bindgen_test]
    fn lines_and_time_accumulate_while_a_request_is_outstanding() {
        let mut feed = Feed::default();
        assert_eq!(feed.poll(0.0, AT_EDGE, FOLLOWING, false), None, "nothing is new");
        feed.push("at 1s".to_owned());
        assert_eq!(feed.poll(16.0, AT_EDGE, FOLLOWING, false), follow("at 1s\n", Some(Span::millis(16))));
        feed.push("at 2s".to_owned());
        assert_eq!(feed.poll(16.0, AT_EDGE, FOLLOWING, false), None);
        feed.push("at 3s".to_owned());
        feed.on_reply();
        assert_eq!(feed.poll(16.0, AT_EDGE, FOLLOWING, false), follow("at 2s\nat 3s\n", Some(Span::millis(32))));
    }

    #[wasm_bindgen_test]
    fn a_paused_view_is_fed_at_its_interval_without_moving() {
        let (mut feed, paused) = (Feed::default(), Playhead { is_following: false, interval_ms: 250.0, ..FOLLOWING });
        feed.push("at 1s".to_owned());
        assert_eq!(feed.poll(200.0, AT_EDGE, paused, false), None);
        assert_eq!(feed.poll(50.0, AT_EDGE, paused, false), follow("at 1s\n", None));
    }

    #[wasm_bindgen_test]
    fn the_run_ends_after_its_last_lines() {
        let mut feed = Feed::default();
        let large = "x".repeat(MAX_REQUEST_BYTES);
        feed.push(large.clone());
        feed.push("at 2s".to_owned());
        let sent = [follow(&(large + "\n"), Some(Span(0))), follow("at 2s\n", Some(Span(0))), Some(Request::EndLive)];
        for request in sent {
            assert_eq!(feed.poll(0.0, AT_EDGE, FOLLOWING, true), request);
            feed.on_reply();
        }
    }
}
