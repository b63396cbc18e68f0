//! Runs "Why?" queries in a separate worker, which replays the run without each candidate cause.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use worker_api::why::{Explanation, WhyRequest};
use worker_api::{Diagnostic, Reply, Request};

use super::client::WorkerClient;
use crate::browser::site::FULL_WORKER;

/// The progress of a query.
#[derive(Clone, Debug, PartialEq)]
pub enum WhyUpdate {
    /// More updates will follow.
    Partial(Box<Explanation>),
    Complete(Box<Explanation>),
    Failed(Diagnostic),
}

type OnUpdate = Rc<dyn Fn(WhyUpdate)>;

struct Job {
    client: WorkerClient,
    on_update: OnUpdate,
}

/// Answers one query at a time. An idle worker is reused for the next query.
pub struct WhyRunner {
    this: Weak<WhyRunner>,
    job: RefCell<Option<Job>>,
}

impl WhyRunner {
    pub fn new() -> Rc<WhyRunner> {
        Rc::new_cyclic(|this| WhyRunner { this: this.clone(), job: RefCell::default() })
    }

    pub fn start(&self, query: WhyRequest, on_update: impl Fn(WhyUpdate) + 'static) {
        let on_update: OnUpdate = Rc::new(on_update);
        let idle = self.job.take().filter(|job| job.client.has_no_requests());
        let client = idle.map(|job| job.client).or_else(|| {
            let this = self.this.clone();
            WorkerClient::start(FULL_WORKER, move |bytes| {
                this.upgrade().into_iter().for_each(|runner| runner.on_message(&bytes))
            })
        });
        let Some(mut client) = client else {
            return on_update(WhyUpdate::Failed(Diagnostic::new("the simulator did not start", "reload the page")));
        };
        client.send(Request::Why { request: query });
        *self.job.borrow_mut() = Some(Job { client, on_update });
    }

    /// Terminates the worker. No further update is sent.
    pub fn stop(&self) {
        *self.job.borrow_mut() = None;
    }

    /// Called on each animation frame. Fails the current query if the worker has died.
    pub fn poll(&self, elapsed_ms: f64) {
        let is_dead = self.job.borrow_mut().as_mut().is_some_and(|job| job.client.poll_failed(elapsed_ms));
        if is_dead && let Some(job) = self.job.take().filter(|job| !job.client.has_no_requests()) {
            (job.on_update)(WhyUpdate::Failed(Diagnostic::new("the simulator crashed", "ask about an earlier moment")));
        }
    }

    fn on_message(&self, bytes: &[u8]) {
        let received =
            self.job.borrow_mut().as_mut().and_then(|job| Some((job.client.receive(bytes)?.1, job.on_update.clone())));
        match received {
            Some((Reply::WhyProgress(answer), on_update)) => on_update(WhyUpdate::Partial(answer)),
            Some((Reply::Explanation(answer), on_update)) => on_update(WhyUpdate::Complete(answer)),
            Some((Reply::Error(diagnostic), on_update)) => on_update(WhyUpdate::Failed(diagnostic)),
            _ => {}
        }
    }
}
