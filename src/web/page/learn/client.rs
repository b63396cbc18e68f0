//! Gets the replies to requests about the course: from a generated file if there is one, and otherwise from a full
//! worker, which starts on the first such request.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;

use futures_channel::oneshot;
use gloo::timers::callback::Interval;
use text::Text;
use wasm_bindgen_futures::spawn_local;
use worker_api::course::{CourseReply, CourseRequest, Language, Query};
use worker_api::{Diagnostic, Reply, Request, decode, encode};
use yew::{hook, use_effect_with, use_state};

use super::strings::LearnStrings;
use crate::browser::files;
use crate::browser::site::FULL_WORKER;
use crate::workers::client::WorkerClient;

const POLL_INTERVAL_MS: u32 = 500;

struct Connection {
    client: WorkerClient,
    /// One for each unanswered request, oldest first.
    waiting: VecDeque<oneshot::Sender<Reply>>,
    _watchdog: Interval,
}

thread_local! {
    static CONNECTION: RefCell<Option<Connection>> = const { RefCell::new(None) };
}

/// Starts the worker, so that it is ready for the first move.
pub fn connect() {
    CONNECTION.with_borrow_mut(|connection| {
        if connection.is_none() {
            *connection = WorkerClient::start(FULL_WORKER, receive).map(|client| Connection {
                client,
                waiting: VecDeque::new(),
                _watchdog: Interval::new(POLL_INTERVAL_MS, || spawn_local(async { drop_if_failed() })),
            });
        }
    });
}

fn receive(bytes: Vec<u8>) {
    let answered = CONNECTION.with_borrow_mut(|connection| {
        let connection = connection.as_mut()?;
        let (_, reply) = connection.client.receive(&bytes)?;
        Some((connection.waiting.pop_front()?, reply))
    });
    if let Some((sender, reply)) = answered {
        let _abandoned = sender.send(reply);
    }
}

/// Fails the waiting requests of a dead worker. The next request starts another.
fn drop_if_failed() {
    CONNECTION.with_borrow_mut(|connection| {
        connection.take_if(|connection| connection.client.poll_failed(f64::from(POLL_INTERVAL_MS)))
    });
}

async fn ask_worker(request: &CourseRequest) -> Option<CourseReply> {
    connect();
    let (sender, receiver) = oneshot::channel();
    CONNECTION.with_borrow_mut(|connection| {
        let connection = connection.as_mut()?;
        connection.waiting.push_back(sender);
        connection.client.send(Request::Course { request: encode(request) });
        Some(())
    })?;
    match receiver.await.ok()? {
        Reply::Encoded { bytes } => decode(&bytes),
        _ => None,
    }
}

/// Replies arrive in the order of their requests, unless they come from files.
pub async fn ask(language: Language, query: Query) -> CourseReply {
    let request = CourseRequest { language, query };
    let from_file = match request.file() {
        Some(path) => files::load_bytes(&path).await.and_then(|bytes| decode(&bytes)),
        None => None,
    };
    // Without a file the name is probably misspelled, and the worker knows similar ones.
    let reply = if from_file.is_some() { from_file } else { ask_worker(&request).await };
    reply.unwrap_or_else(|| {
        let words = LearnStrings::in_language(language);
        CourseReply::Error(Diagnostic::new(Text::verbatim(words.unreachable), Text::verbatim(words.try_again)))
    })
}

/// The reply to a query. While the language changes, it is the reply in the previous one.
#[hook]
pub fn use_reply(language: Language, query: Query) -> Option<Rc<CourseReply>> {
    let reply = use_state(|| None);
    let setter = reply.setter();
    use_effect_with((language, query), move |(language, query)| {
        let (language, query) = (*language, query.clone());
        let is_current = Rc::new(Cell::new(true));
        let is_wanted = is_current.clone();
        spawn_local(async move {
            let reply = ask(language, query).await;
            if is_wanted.get() {
                setter.set(Some(Rc::new(reply)));
            }
        });
        move || is_current.set(false)
    });
    (*reply).clone()
}
