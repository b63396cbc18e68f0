//! The messages of the Watch service.

use super::kv::KeyValue;
use super::{Empty, ResponseHeader};
use crate::json::Names;

const FILTERS: Names = &["NOPUT", "NODELETE"];
pub const FILTER_NO_PUT: i32 = 0;
pub const FILTER_NO_DELETE: i32 = 1;

const EVENT_TYPES: Names = &["PUT", "DELETE"];
pub const EVENT_PUT: i32 = 0;
pub const EVENT_DELETE: i32 = 1;

messages! {
    /// One of the fields is set.
    WatchRequest {
        1 create_request: Option<WatchCreateRequest> [message, optional],
        2 cancel_request: Option<WatchCancelRequest> [message, optional],
        3 progress_request: Option<Empty> [message, optional],
    }

    WatchCreateRequest {
        1 key: Vec<u8> [bytes = "vec"],
        2 range_end: Vec<u8> [bytes = "vec"],
        3 start_revision: i64 [int64],
        4 progress_notify: bool [bool],
        5 filters: Vec<i32> [int32, repeated] in FILTERS,
        6 prev_kv: bool [bool],
        7 watch_id: i64 [int64],
        8 fragment: bool [bool],
    }

    WatchCancelRequest {
        1 watch_id: i64 [int64],
    }

    WatchResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 watch_id: i64 [int64],
        3 created: bool [bool],
        4 canceled: bool [bool],
        5 compact_revision: i64 [int64],
        6 cancel_reason: String [string],
        7 fragment: bool [bool],
        11 events: Vec<Event> [message, repeated],
    }

    Event {
        1 kind "type": i32 [int32] in EVENT_TYPES,
        2 kv: Option<KeyValue> [message, optional],
        3 prev_kv: Option<KeyValue> [message, optional],
    }
}
