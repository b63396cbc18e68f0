//! An engine as the page sees it: a system's own program, away from the page's thread. Requests go in, replies come out, and
//! it may die. It is ended by being let go, whatever it does.

use worker_api::{Envelope, Reply, Request, decode};

use super::queue::Queue;
use super::thread::Thread;

/// Silence, in milliseconds of waking time, after which it is given up.
const PATIENCE: f64 = 20_000.0;
/// A slow network is no fault of it: loading may take longer.
const PATIENCE_AT_START: f64 = 60_000.0;

pub struct Engine {
    thread: Thread,
    queue: Queue,
    /// It speaks first, for what is sent before it listens is lost.
    awake: bool,
    waited: f64,
}

impl Engine {
    /// Starts the program of a system; `hear` gets the bytes of each of its messages.
    pub fn start(system: &str, hear: impl Fn(Vec<u8>) + 'static) -> Option<Engine> {
        let thread = Thread::start(system, hear)?;
        Some(Engine { thread, queue: Queue::default(), awake: false, waited: 0.0 })
    }

    pub fn ask(&mut self, request: Request) {
        self.queue.push(request);
        self.send_next();
    }

    pub fn is_idle(&self) -> bool {
        self.awake && self.is_free()
    }

    /// All that was asked is answered; it may still be on its way.
    pub fn is_free(&self) -> bool {
        self.queue.is_idle()
    }

    pub fn is_awake(&self) -> bool {
        self.awake
    }

    /// What a message of it means, with the request that it answers. After the last answer the next request is on its way.
    pub fn take(&mut self, bytes: &[u8]) -> Option<(Request, Reply)> {
        self.waited = 0.0;
        if bytes.is_empty() {
            self.awake = true;
            self.send_next();
            return None;
        }
        let Some(Envelope { id: number, body }) = decode::<Envelope<Reply>>(bytes) else {
            self.thread.fail();
            return None;
        };
        let request = self.queue.answered(number, body.is_final())?;
        self.send_next();
        Some((request, body))
    }

    /// Called each animation frame: true once it has failed, or has been silent for too long.
    pub fn is_dead(&mut self, milliseconds: f64) -> bool {
        let patience = match self.queue.out() {
            _ if !self.awake => PATIENCE_AT_START,
            // These take as long as they take.
            None
            | Some(
                Request::Fuzz { .. }
                | Request::Shrink { .. }
                | Request::Why { .. }
                | Request::CheckRecording { .. }
                | Request::CompareRuns { .. },
            ) => f64::INFINITY,
            Some(_) => PATIENCE,
        };
        self.waited += milliseconds;
        self.thread.has_failed() || self.waited > patience
    }

    fn send_next(&mut self) {
        if !self.awake {
            return;
        }
        if let Some((number, body)) = self.queue.next() {
            self.thread.send(&Envelope { id: number, body });
            self.waited = 0.0;
        }
    }
}
