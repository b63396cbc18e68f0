//! The client side of the worker protocol: one request at a time, its progress, and the detection of a dead worker.

use worker_api::{Reply, Request, decode, encode};

use crate::platform::site;
use crate::platform::web_worker::WebWorker;

/// The worker counts as dead after this long without a message.
const REPLY_TIMEOUT_MS: u32 = 20_000;
/// Longer, because the worker has to be downloaded first.
const START_TIMEOUT_MS: u32 = 60_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkerFailure {
    NotStarted,
    /// It had an error, timed out, or sent something undecodable.
    Crashed,
}

/// Dropping it terminates the worker. So does a request that fails or is abandoned, after which all requests fail.
pub struct WorkerClient {
    worker: Option<WebWorker>,
    /// Whether the worker has sent its first, empty message. A request sent before that would be lost.
    is_ready: bool,
}

impl WorkerClient {
    /// Starts the smallest worker that serves `name`; see [`site::worker_url`].
    pub fn start(name: &str) -> WorkerClient {
        WorkerClient { worker: WebWorker::start(&site::worker_url(name)), is_ready: false }
    }

    pub fn is_alive(&self) -> bool {
        self.worker.is_some()
    }

    /// Waits until the worker has loaded.
    pub async fn ready(&mut self) -> Result<(), WorkerFailure> {
        if !self.is_ready {
            let mut worker = self.worker.take().ok_or(WorkerFailure::NotStarted)?;
            worker.receive(Some(START_TIMEOUT_MS)).await.ok_or(WorkerFailure::NotStarted)?;
            (self.worker, self.is_ready) = (Some(worker), true);
        }
        Ok(())
    }

    /// Returns the final reply.
    pub async fn request(&mut self, request: &Request) -> Result<Reply, WorkerFailure> {
        self.request_with_progress(request, &mut drop).await
    }

    /// Returns the final reply, and passes those before it to `on_progress`.
    pub async fn request_with_progress(
        &mut self,
        request: &Request,
        on_progress: &mut dyn FnMut(Reply),
    ) -> Result<Reply, WorkerFailure> {
        self.request_with_decoder(request, on_progress, &mut |bytes| decode(bytes)).await
    }

    /// Like [`Self::request_with_progress`], with another function to decode the worker's messages.
    pub async fn request_with_decoder(
        &mut self,
        request: &Request,
        on_progress: &mut dyn FnMut(Reply),
        decode: &mut Decoder<'_>,
    ) -> Result<Reply, WorkerFailure> {
        self.ready().await?;
        let mut worker = self.worker.take().ok_or(WorkerFailure::Crashed)?;
        worker.send(&encode(request)).ok_or(WorkerFailure::Crashed)?;
        loop {
            let bytes = worker.receive(timeout_ms(request)).await;
            let reply = bytes.and_then(|bytes| decode(&bytes)).ok_or(WorkerFailure::Crashed)?;
            if reply.is_final() {
                self.worker = Some(worker);
                return Ok(reply);
            }
            on_progress(reply);
        }
    }
}

type Decoder<'a> = dyn FnMut(&[u8]) -> Option<Reply> + 'a;

/// `None` for a request whose duration has no bound.
fn timeout_ms(request: &Request) -> Option<u32> {
    match request {
        Request::Assess { .. }
        | Request::CheckRecording { .. }
        | Request::CompareRuns { .. }
        | Request::File { .. }
        | Request::Fuzz { .. }
        | Request::Shrink { .. }
        | Request::Why { .. } => None,
        _ => Some(REPLY_TIMEOUT_MS),
    }
}
