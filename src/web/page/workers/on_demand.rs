//! Requests to a full worker that is started only for them.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use worker_api::comparison::ComparisonReply;
use worker_api::{Envelope, Reply, Request, decode};

use super::web_worker::WebWorker;
use crate::browser::site::FULL_WORKER;

/// A running worker; dropping this terminates it.
pub struct OnDemandWorker(Rc<Mailbox>);

#[derive(Default)]
struct Mailbox {
    worker: RefCell<Option<WebWorker>>,
    /// Requests sent before the worker listens would be lost.
    is_ready: Cell<bool>,
    pending: Cell<Option<Request>>,
}

impl Mailbox {
    fn flush(&self) {
        if let (Some(worker), true) = (&*self.worker.borrow(), self.is_ready.get())
            && let Some(body) = self.pending.take()
        {
            worker.send(&Envelope { id: 0, body });
        }
    }
}

impl OnDemandWorker {
    /// Sends another comparison query. While the worker is starting, it replaces the previous one.
    pub fn send_comparison(&self, query: &[u8]) {
        self.0.pending.set(Some(Request::CompareRuns { request: query.to_vec() }));
        self.0.flush();
    }
}

/// Starts a worker for a comparison query. `on_result` gets the result of this query and of each later one.
pub fn start_comparison(query: &[u8], on_result: impl Fn(ComparisonReply) + 'static) -> OnDemandWorker {
    start(Request::CompareRuns { request: query.to_vec() }, move |reply| {
        if let Reply::Encoded { bytes: result } = reply
            && let Some(result) = decode(&result)
        {
            on_result(result);
        }
    })
}

/// Starts a worker and sends it `request`.
pub fn start(request: Request, on_reply: impl Fn(Reply) + 'static) -> OnDemandWorker {
    let mailbox = Rc::new(Mailbox { pending: Cell::new(Some(request)), ..Mailbox::default() });
    let weak = Rc::downgrade(&mailbox);
    let started = WebWorker::start(FULL_WORKER, move |bytes| {
        if bytes.is_empty() {
            if let Some(mailbox) = weak.upgrade() {
                mailbox.is_ready.set(true);
                mailbox.flush();
            }
        } else if let Some(Envelope { body, .. }) = decode(&bytes) {
            on_reply(body);
        }
    });
    *mailbox.worker.borrow_mut() = started;
    OnDemandWorker(mailbox)
}
