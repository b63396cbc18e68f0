//! The messages of the KV service.

use super::ResponseHeader;
use crate::json::Names;

const SORT_ORDERS: Names = &["NONE", "ASCEND", "DESCEND"];
const SORT_TARGETS: Names = &["KEY", "VERSION", "CREATE", "MOD", "VALUE"];
const COMPARE_RESULTS: Names = &["EQUAL", "GREATER", "LESS", "NOT_EQUAL"];
const COMPARE_TARGETS: Names = &["VERSION", "CREATE", "MOD", "VALUE", "LEASE"];

messages! {
    KeyValue {
        1 key: Vec<u8> [bytes = "vec"],
        2 create_revision: i64 [int64],
        3 mod_revision: i64 [int64],
        4 version: i64 [int64],
        5 value: Vec<u8> [bytes = "vec"],
        6 lease: i64 [int64],
    }

    RangeRequest {
        1 key: Vec<u8> [bytes = "vec"],
        2 range_end: Vec<u8> [bytes = "vec"],
        3 limit: i64 [int64],
        4 revision: i64 [int64],
        5 sort_order: i32 [int32] in SORT_ORDERS,
        6 sort_target: i32 [int32] in SORT_TARGETS,
        7 serializable: bool [bool],
        8 keys_only: bool [bool],
        9 count_only: bool [bool],
        10 min_mod_revision: i64 [int64],
        11 max_mod_revision: i64 [int64],
        12 min_create_revision: i64 [int64],
        13 max_create_revision: i64 [int64],
    }

    RangeResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 kvs: Vec<KeyValue> [message, repeated],
        3 more: bool [bool],
        4 count: i64 [int64],
    }

    PutRequest {
        1 key: Vec<u8> [bytes = "vec"],
        2 value: Vec<u8> [bytes = "vec"],
        3 lease: i64 [int64],
        4 prev_kv: bool [bool],
        5 ignore_value: bool [bool],
        6 ignore_lease: bool [bool],
    }

    PutResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 prev_kv: Option<KeyValue> [message, optional],
    }

    DeleteRangeRequest {
        1 key: Vec<u8> [bytes = "vec"],
        2 range_end: Vec<u8> [bytes = "vec"],
        3 prev_kv: bool [bool],
    }

    DeleteRangeResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 deleted: i64 [int64],
        3 prev_kvs: Vec<KeyValue> [message, repeated],
    }

    /// One of the fields is set.
    RequestOp {
        1 request_range: Option<RangeRequest> [message, optional],
        2 request_put: Option<PutRequest> [message, optional],
        3 request_delete_range: Option<DeleteRangeRequest> [message, optional],
        4 request_txn: Option<TxnRequest> [message, optional],
    }

    /// One of the fields is set.
    ResponseOp {
        1 response_range: Option<RangeResponse> [message, optional],
        2 response_put: Option<PutResponse> [message, optional],
        3 response_delete_range: Option<DeleteRangeResponse> [message, optional],
        4 response_txn: Option<TxnResponse> [message, optional],
    }

    /// `target` selects the operand among the fields 4 to 8.
    Compare {
        1 result: i32 [int32] in COMPARE_RESULTS,
        2 target: i32 [int32] in COMPARE_TARGETS,
        3 key: Vec<u8> [bytes = "vec"],
        4 version: i64 [int64],
        5 create_revision: i64 [int64],
        6 mod_revision: i64 [int64],
        7 value: Vec<u8> [bytes = "vec"],
        8 lease: i64 [int64],
        64 range_end: Vec<u8> [bytes = "vec"],
    }

    TxnRequest {
        1 compare: Vec<Compare> [message, repeated],
        2 success: Vec<RequestOp> [message, repeated],
        3 failure: Vec<RequestOp> [message, repeated],
    }

    TxnResponse {
        1 header: Option<ResponseHeader> [message, optional],
        2 succeeded: bool [bool],
        3 responses: Vec<ResponseOp> [message, repeated],
    }

    /// Without `physical`, because the model's compaction is always complete when it responds.
    CompactionRequest {
        1 revision: i64 [int64],
    }
}
