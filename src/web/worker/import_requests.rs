//! Answers [`Request::Import`](worker_api::Request::Import).

use worker_api::import::{ImportError, ImportReply, ImportRequest, MAX_FILE_BYTES};
use worker_api::{Reply, decode, encode};

pub fn handle(request: &[u8]) -> Reply {
    let request: ImportRequest = decode(request).unwrap_or_default();
    let reply: ImportReply = configurations::import(&request).map(|cluster| cluster.import).map_err(|error| {
        // The page offers a file of unknown kind to the history checker, whose errors do not list configurations.
        let is_unknown_kind =
            error.is_unknown_kind && request.files.first().is_some_and(|file| may_be_history(&file.bytes));
        ImportError { is_unknown_kind, ..error }
    });
    Reply::Encoded { bytes: encode(&reply) }
}

/// Whether a file is a history, or could be one that is compressed, cut short or damaged.
fn may_be_history(bytes: &[u8]) -> bool {
    bytes.len() > MAX_FILE_BYTES
        || bytes.starts_with(&[0x1f, 0x8b])
        || recordings::decode(bytes.to_vec()).is_ok_and(|text| {
            ["invoke", ":process", "\"process\""].iter().any(|word| text.contains(word))
                || recordings::parse(&text, None).is_ok()
        })
}
