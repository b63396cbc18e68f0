//! Dispatches the page's requests. The results of fuzzing and "Why?" do not depend on earlier requests, so several workers
//! can run them in parallel.

use engine::play;
use engine::script::Script;
use engine::system::{RecordOptions, Systems};
use worker_api::why::WhyRequest;
use worker_api::{Diagnostic, Reply, Request};

use crate::fuzz_requests::FuzzJob;
use crate::session::Session;
use crate::why::explain;

/// Answers a "Why?" query, and reports partial results on the way.
fn answer_why(systems: Systems, request: &WhyRequest, on_progress: &mut dyn FnMut(Reply)) -> Result<Reply, Diagnostic> {
    let playback = play::play(systems, &Script::parse(&request.script)?, RecordOptions::default())?;
    let explanation = explain(playback, request.at, &request.question, &mut |explanation| {
        on_progress(Reply::WhyProgress(Box::new(explanation.clone())));
        true
    });
    explanation.map(|explanation| Reply::Explanation(Box::new(explanation)))
}

pub struct Worker {
    session: Session,
    fuzz_job: Option<FuzzJob>,
    systems: Systems,
    /// Monotonic wall-clock time in microseconds.
    clock: Box<dyn Fn() -> u64>,
}

impl Worker {
    pub fn new(systems: Systems, clock: impl Fn() -> u64 + 'static) -> Worker {
        Worker { session: Session::new(systems), fuzz_job: None, systems, clock: Box::new(clock) }
    }

    /// Returns the final reply. Long requests report their progress through `on_progress`.
    pub fn handle(&mut self, request: Request, on_progress: &mut dyn FnMut(Reply)) -> Reply {
        let result = match request {
            Request::Fuzz { subject, seeds } => {
                FuzzJob::resume(&mut self.fuzz_job, self.systems, subject).map(|job| job.run_batch(seeds, &*self.clock))
            }
            Request::Shrink { subject, seed } => FuzzJob::resume(&mut self.fuzz_job, self.systems, subject)
                .map(|job| job.shrink(seed, &*self.clock, on_progress)),
            Request::Why { request } => answer_why(self.systems, &request, on_progress),
            request => return self.session.handle(request),
        };
        result.unwrap_or_else(Reply::Error)
    }
}
