//! Importing a cluster from its configuration files. A worker parses them, so that the page links no parser.

use web_sys::File;
use worker_api::import::{ImportError, ImportReply, ImportRequest, InputFile, MAX_FILE_BYTES};
use worker_api::{Diagnostic, Reply, Request, decode, encode};

use crate::platform::file::read_start;
use crate::platform::site::IMPORT_WORKER;
use crate::runtime::workers::WorkerClient;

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

/// Starts a worker for one request. Returns `None` if the worker fails.
async fn send(request: &ImportRequest) -> Option<ImportReply> {
    let request = Request::Import { request: encode(request) };
    match WorkerClient::start(IMPORT_WORKER).request(&request).await.ok()? {
        Reply::Encoded { bytes } => decode(&bytes),
        _ => None,
    }
}
