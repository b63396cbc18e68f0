//! Compares runs in a background worker.

use worker_api::comparison::{ComparisonReply, ComparisonRequest};
use worker_api::{Request, decode, encode};

use crate::runtime::workers::pool;

/// Returns `None` if the worker fails.
pub async fn compare(request: &ComparisonRequest) -> Option<ComparisonReply> {
    decode(&pool::request_encoded(&Request::CompareRuns { request: encode(request) }).await?)
}
