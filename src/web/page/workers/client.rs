//! The client side of the worker protocol: sends one request at a time, matches replies, and detects a dead worker.

use worker_api::{Envelope, Reply, Request, decode};

use super::queue::RequestQueue;
use super::web_worker::WebWorker;

/// The worker counts as dead after this long without a message. Only animation frames add to the time, so a hidden tab
/// does not time out.
const REPLY_TIMEOUT_MS: f64 = 20_000.0;
/// Longer, because the worker has to be downloaded first.
const START_TIMEOUT_MS: f64 = 60_000.0;

type Decode<'a> = &'a mut dyn FnMut(Option<&Request>) -> Option<Envelope<Reply>>;

/// A worker and its request queue. Dropping it terminates the worker, even in the middle of a request.
pub struct WorkerClient {
    worker: WebWorker,
    queue: RequestQueue,
    /// Whether the worker has sent its first, empty message. Requests sent before that would be lost.
    is_ready: bool,
    waited_ms: f64,
}

impl WorkerClient {
    /// Starts the worker for `system`. `on_message` gets each raw message and must pass it to [`Self::receive`].
    pub fn start(system: &str, on_message: impl Fn(Vec<u8>) + 'static) -> Option<WorkerClient> {
        let worker = WebWorker::start(system, on_message)?;
        Some(WorkerClient { worker, queue: RequestQueue::default(), is_ready: false, waited_ms: 0.0 })
    }

    pub fn send(&mut self, request: Request) {
        self.queue.push(request);
        self.send_next();
    }

    pub fn is_idle(&self) -> bool {
        self.is_ready && self.has_no_requests()
    }

    /// Returns whether every request has its final reply. The worker may still be loading.
    pub fn has_no_requests(&self) -> bool {
        self.queue.is_idle()
    }

    pub fn is_ready(&self) -> bool {
        self.is_ready
    }

    /// Decodes a message and returns the reply with its request. After a final reply, sends the next request.
    ///
    /// Returns `None` for the ready signal, for a reply to another request, and for an undecodable message, which also
    /// marks the worker as failed.
    pub fn receive(&mut self, bytes: &[u8]) -> Option<(Request, Reply)> {
        self.receive_with(bytes, &mut |_| decode(bytes))
    }

    /// Like [`Self::receive`], with a function that decodes `bytes`. It gets the request that is in flight.
    pub fn receive_with(&mut self, bytes: &[u8], decode: Decode<'_>) -> Option<(Request, Reply)> {
        self.waited_ms = 0.0;
        if bytes.is_empty() {
            self.is_ready = true;
            self.send_next();
            return None;
        }
        let Some(Envelope { id, body }) = decode(self.queue.in_flight()) else {
            self.worker.mark_failed();
            return None;
        };
        let request = self.queue.on_reply(id, body.is_final())?;
        self.send_next();
        Some((request, body))
    }

    /// Called on each animation frame. Returns whether the worker has failed or timed out.
    pub fn poll_failed(&mut self, elapsed_ms: f64) -> bool {
        let timeout_ms = match self.queue.in_flight() {
            _ if !self.is_ready => START_TIMEOUT_MS,
            // These requests have no bound on their duration.
            None
            | Some(
                Request::Fuzz { .. }
                | Request::Shrink { .. }
                | Request::Why { .. }
                | Request::Assess { .. }
                | Request::CheckRecording { .. }
                | Request::CompareRuns { .. },
            ) => f64::INFINITY,
            Some(_) => REPLY_TIMEOUT_MS,
        };
        self.waited_ms += elapsed_ms;
        self.worker.has_failed() || self.waited_ms > timeout_ms
    }

    fn send_next(&mut self) {
        if !self.is_ready {
            return;
        }
        if let Some((id, body)) = self.queue.start_next() {
            self.worker.send(&Envelope { id, body });
            self.waited_ms = 0.0;
        }
    }
}
