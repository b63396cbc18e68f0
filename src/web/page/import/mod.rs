//! Importing a cluster from its configuration files. A worker parses them, so that the page links no parser.

mod dialog;
mod strings;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use futures_channel::oneshot;
use gloo::timers::callback::Interval;
use js_sys::{Array, Uint8Array};
use wasm_bindgen_futures::JsFuture;
use web_sys::File;
use worker_api::import::{ImportError, ImportReply, ImportRequest, InputFile, MAX_FILE_BYTES};
use worker_api::{Diagnostic, Reply, Request, decode, encode};

use crate::workers::client::WorkerClient;
use crate::workers::recordings::IMPORT_WORKER;

pub use self::dialog::import_dialog;
pub use self::strings::for_language;

const POLL_INTERVAL_MS: u32 = 500;

/// A finished import, and what is needed to repeat it.
#[derive(Clone, Debug, PartialEq)]
pub struct ImportOutcome {
    pub files: Vec<File>,
    pub with_sessions: bool,
    pub reply: ImportReply,
}

/// A file with this content.
pub fn text_file(name: &str, text: &str) -> Option<File> {
    File::new_with_str_sequence(&Array::of1(&text.into()), name).ok()
}

/// Imports the files of one cluster. The reply is not translated yet.
pub async fn import_files(files: &[File], with_sessions: bool) -> ImportReply {
    let failure = |file, diagnostic| ImportError { file, diagnostic, is_unknown_kind: false };
    let mut request = ImportRequest { files: Vec::new(), with_sessions };
    for (file, index) in files.iter().zip(0..) {
        let unreadable =
            || failure(index, Diagnostic::new("the file cannot be read", "it may have been moved or deleted"));
        let bytes = read_start(file, MAX_FILE_BYTES + 1).await.ok_or_else(unreadable)?;
        request.files.push(InputFile { name: file.name(), bytes });
    }
    let reply = send(&request).await;
    reply.unwrap_or_else(|| Err(failure(0, Diagnostic::new("the importer did not start", "reload the page"))))
}

/// Returns at most `length` bytes, or `None` if the browser cannot read the file.
pub async fn read_start(file: &File, length: usize) -> Option<Vec<u8>> {
    let start = file.slice_with_f64_and_f64(0.0, length as f64).ok()?;
    Some(Uint8Array::new(&JsFuture::from(start.array_buffer()).await.ok()?).to_vec())
}

/// Starts a worker for one request. Returns `None` if the worker fails.
async fn send(request: &ImportRequest) -> Option<ImportReply> {
    let (sender, receiver) = oneshot::channel();
    let (sender, client) = (Rc::new(Cell::new(Some(sender))), Rc::new(RefCell::new(None::<WorkerClient>)));
    let (on_reply, weak) = (sender.clone(), Rc::downgrade(&client));
    let mut started = WorkerClient::start(IMPORT_WORKER, move |bytes| {
        let reply = weak.upgrade().and_then(|client| client.borrow_mut().as_mut()?.receive(&bytes));
        if let Some((_, reply)) = reply
            && let Some(sender) = on_reply.take()
        {
            let _ = sender.send(reply);
        }
    })?;
    started.send(Request::Import { request: encode(request) });
    *client.borrow_mut() = Some(started);
    let _watchdog = Interval::new(POLL_INTERVAL_MS, move || {
        if client.borrow_mut().as_mut().is_some_and(|client| client.poll_failed(POLL_INTERVAL_MS.into())) {
            sender.take();
        }
    });
    match receiver.await.ok()? {
        Reply::Encoded { bytes } => decode(&bytes),
        _ => None,
    }
}
