//! Requests to a full worker that is started only for them.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use worker_api::comparison::ComparisonReply;
use worker_api::{Envelope, Reply, Request, decode};

use super::thread::Thread;
use crate::browser::site::FULL_WORKER;

/// A running worker; dropping this terminates it.
pub struct Asked(Rc<Mailbox>);

#[derive(Default)]
struct Mailbox {
    thread: RefCell<Option<Thread>>,
    /// Requests sent before the worker listens would be lost.
    listens: Cell<bool>,
    pending: Cell<Option<Request>>,
}

impl Mailbox {
    fn flush(&self) {
        if let (Some(thread), true) = (&*self.thread.borrow(), self.listens.get())
            && let Some(body) = self.pending.take()
        {
            thread.send(&Envelope { id: 0, body });
        }
    }
}

impl Asked {
    /// Sends another comparison question. While the worker is starting, it replaces the previous one.
    pub fn ask(&self, question: &[u8]) {
        self.0.pending.set(Some(Request::CompareRuns { request: question.to_vec() }));
        self.0.flush();
    }
}

/// Starts a worker for a comparison question; `on_finding` gets the answer to it and to each later one.
pub fn ask(question: &[u8], on_finding: impl Fn(ComparisonReply) + 'static) -> Asked {
    request(Request::CompareRuns { request: question.to_vec() }, move |reply| {
        if let Reply::RunComparison { reply: finding } = reply
            && let Some(finding) = decode(&finding)
        {
            on_finding(finding);
        }
    })
}

/// Starts a worker and sends it `request`.
pub fn request(request: Request, on_reply: impl Fn(Reply) + 'static) -> Asked {
    let mailbox = Rc::new(Mailbox { pending: Cell::new(Some(request)), ..Mailbox::default() });
    let weak = Rc::downgrade(&mailbox);
    let started = Thread::start(FULL_WORKER, move |bytes| {
        if bytes.is_empty() {
            if let Some(mailbox) = weak.upgrade() {
                mailbox.listens.set(true);
                mailbox.flush();
            }
        } else if let Some(Envelope { body, .. }) = decode(&bytes) {
            on_reply(body);
        }
    });
    *mailbox.thread.borrow_mut() = started;
    Asked(mailbox)
}
