//! Lends out workers that have all systems. They are slow to start, so one is kept for the next job.

use std::cell::Cell;

use futures_channel::oneshot;
use worker_api::{Reply, Request};

use super::WorkerClient;
use crate::platform::site::FULL_WORKER;

thread_local! {
    /// At most one, because a worker never returns its memory.
    static IDLE: Cell<Option<WorkerClient>> = const { Cell::new(None) };
    /// Completes when the last call of [`request_encoded`] has ended.
    static LAST_REQUEST: Cell<Option<oneshot::Receiver<()>>> = const { Cell::new(None) };
}

/// Returns the idle worker, or starts one.
pub fn take() -> WorkerClient {
    IDLE.take().unwrap_or_else(|| WorkerClient::start(FULL_WORKER))
}

/// Keeps a worker for the next job, unless it is dead.
pub fn put_back(worker: WorkerClient) {
    if worker.is_alive() {
        IDLE.set(Some(worker));
    }
}

/// Starts a worker for a job that is likely to follow.
pub fn warm_up() {
    put_back(take());
}

/// Terminates the idle worker.
pub fn clear() {
    IDLE.take();
    LAST_REQUEST.take();
}

/// Returns the content of a [`Reply::Encoded`], or `None` after any other outcome. Concurrent calls take turns in the
/// order of their first poll, so they need only one worker.
pub async fn request_encoded(request: &Request) -> Option<Vec<u8>> {
    let (_ended_on_drop, ended) = oneshot::channel();
    if let Some(previous) = LAST_REQUEST.replace(Some(ended)) {
        let _ = previous.await;
    }
    let mut worker = take();
    let reply = worker.request(request).await;
    put_back(worker);
    match reply {
        Ok(Reply::Encoded { bytes }) => Some(bytes),
        _ => None,
    }
}
