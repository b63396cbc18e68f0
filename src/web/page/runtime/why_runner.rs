//! Runs "Why?" queries in a separate worker, which replays the run without each candidate cause.

use std::cell::Cell;

use worker_api::why::{Explanation, WhyRequest};
use worker_api::{Diagnostic, Reply, Request};

use crate::platform::task::Task;
use crate::runtime::workers::{WorkerFailure, pool};

/// The progress of a query.
#[derive(Clone, Debug, PartialEq)]
pub enum WhyUpdate {
    /// More updates will follow.
    Partial(Box<Explanation>),
    Complete(Box<Explanation>),
    Failed(Diagnostic),
}

/// Answers one query at a time.
#[derive(Default)]
pub struct WhyRunner(Cell<Option<Task>>);

impl WhyRunner {
    pub fn start(&self, query: WhyRequest, on_update: impl Fn(WhyUpdate) + 'static) {
        self.0.set(Some(Task::spawn(async move {
            let mut on_reply = |reply| match reply {
                Reply::WhyProgress(answer) => on_update(WhyUpdate::Partial(answer)),
                Reply::Explanation(answer) => on_update(WhyUpdate::Complete(answer)),
                Reply::Error(diagnostic) => on_update(WhyUpdate::Failed(diagnostic)),
                _ => {}
            };
            let mut worker = pool::take();
            let reply = worker.request_with_progress(&Request::Why { request: query }, &mut on_reply).await;
            pool::put_back(worker);
            on_reply(reply.unwrap_or_else(|failure| Reply::Error(explain_failure(failure))));
        })));
    }

    /// Terminates the worker if it is busy. No further update is sent.
    pub fn stop(&self) {
        self.0.take();
    }
}

fn explain_failure(failure: WorkerFailure) -> Diagnostic {
    match failure {
        WorkerFailure::NotStarted => Diagnostic::new("the simulator did not start", "reload the page"),
        WorkerFailure::Crashed => Diagnostic::new("the simulator crashed", "ask about an earlier moment"),
    }
}
