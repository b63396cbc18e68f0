//! Gets the replies to requests about the course: from a generated file if there is one, and otherwise from a full
//! worker, which starts on the first such request.

use std::cell::Cell;
use std::rc::Rc;

use text::Text;
use wasm_bindgen_futures::spawn_local;
use worker_api::course::{CourseReply, CourseRequest, Language, Query};
use worker_api::{Diagnostic, Request, decode, encode};
use yew::{hook, use_effect_with, use_state};

use super::strings::LearnStrings;
use crate::runtime::site_files;
use crate::runtime::workers::pool;

async fn ask_worker(request: &CourseRequest) -> Option<CourseReply> {
    decode(&pool::request_encoded(&Request::Course { request: encode(request) }).await?)
}

/// Replies arrive in the order of their requests, unless they come from files.
pub async fn ask(language: Language, query: Query) -> CourseReply {
    let request = CourseRequest { language, query };
    let from_file = match request.file() {
        Some(path) => site_files::load_bytes(&path).await.and_then(|bytes| decode(&bytes)),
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
