//! The KV service, and the conversions between its messages and the store's.

use etcd::store::{self, Keys, Operand, Operator, Request, ResponseBody, SortOrder, SortTarget, StoreError};
use tonic::Status;

use crate::errors;
use crate::link::Caller;
use crate::members::response_header;
use crate::proto::kv::{
    CompactionRequest, Compare, DeleteRangeRequest, DeleteRangeResponse, KeyValue, PutRequest, PutResponse,
    RangeRequest, RangeResponse, RequestOp, ResponseOp, TxnRequest, TxnResponse,
};
use crate::proto::{HeaderResponse, ResponseHeader};

pub async fn range(caller: &Caller, request: RangeRequest) -> Result<RangeResponse, Status> {
    execute(caller, range_request(request)?).await?.response_range.ok_or_else(errors::unexpected_response)
}

pub async fn put(caller: &Caller, request: PutRequest) -> Result<PutResponse, Status> {
    execute(caller, put_request(request)).await?.response_put.ok_or_else(errors::unexpected_response)
}

pub async fn delete_range(caller: &Caller, request: DeleteRangeRequest) -> Result<DeleteRangeResponse, Status> {
    execute(caller, delete_request(request)).await?.response_delete_range.ok_or_else(errors::unexpected_response)
}

pub async fn txn(caller: &Caller, request: TxnRequest) -> Result<TxnResponse, Status> {
    execute(caller, txn_request(request)?).await?.response_txn.ok_or_else(errors::unexpected_response)
}

pub async fn compact(caller: &Caller, request: CompactionRequest) -> Result<HeaderResponse, Status> {
    let revision = u64::try_from(request.revision).map_err(|_| store_error(StoreError::Compacted))?;
    let (header, _) = caller.request(Request::Compact { revision, drops_tombstone: false }).await?;
    Ok(HeaderResponse { header: response_header(header) })
}

async fn execute(caller: &Caller, request: Request) -> Result<ResponseOp, Status> {
    // The member would refuse an invalid request too, but an oversized one should not fill the recording.
    request.validate().map_err(store_error)?;
    let (header, body) = caller.request(request).await?;
    Ok(response_op(response_header(header), body))
}

fn store_error(error: StoreError) -> Status {
    errors::status(error.message())
}

fn positive(number: i64) -> Option<u64> {
    u64::try_from(number).ok().filter(|number| *number > 0)
}

pub fn range_request(request: RangeRequest) -> Result<Request, Status> {
    if request.key.is_empty() {
        return Err(store_error(StoreError::EmptyKey));
    }
    let orders = [None, Some(SortOrder::Ascend), Some(SortOrder::Descend)];
    let targets = [SortTarget::Key, SortTarget::Version, SortTarget::Create, SortTarget::Mod, SortTarget::Value];
    let (Some(&order), Some(&sort_by)) =
        (orders.get(request.sort_order as usize), targets.get(request.sort_target as usize))
    else {
        return Err(errors::status(errors::INVALID_SORT_OPTION));
    };
    Ok(Request::range(store::Range {
        keys: Keys::from_wire(request.key.into(), request.range_end.into()),
        revision: Some(request.revision).filter(|revision| *revision != 0),
        is_serializable: request.serializable,
        limit: positive(request.limit),
        order,
        sort_by,
        keys_only: request.keys_only,
        count_only: request.count_only,
        min_mod_revision: request.min_mod_revision,
        max_mod_revision: request.max_mod_revision,
        min_create_revision: request.min_create_revision,
        max_create_revision: request.max_create_revision,
        ..store::Range::default()
    }))
}

fn put_request(PutRequest { key, value, lease, prev_kv, ignore_value, ignore_lease }: PutRequest) -> Request {
    let lease = (lease != 0).then_some(lease as u64);
    Request::Put(store::Put { key: key.into(), value: value.into(), lease, prev_kv, ignore_value, ignore_lease })
}

fn delete_request(DeleteRangeRequest { key, range_end, prev_kv }: DeleteRangeRequest) -> Request {
    Request::Delete(store::Delete { keys: Keys::from_wire(key.into(), range_end.into()), prev_kv })
}

pub fn txn_request(request: TxnRequest) -> Result<Request, Status> {
    nested_txn_request(request, store::MAX_TXN_OPS)
}

/// Checks each part as it converts it, so that the first error is etcd's (`checkTxnRequest`) even if a later part
/// cannot be converted.
fn nested_txn_request(request: TxnRequest, max_operations: usize) -> Result<Request, Status> {
    let operations = request.compare.len().max(request.success.len()).max(request.failure.len());
    let left = max_operations.checked_sub(operations).ok_or_else(|| store_error(StoreError::TooManyOps))?;
    let branch = |ops: Vec<RequestOp>| ops.into_iter().map(|op| op_request(op, left)).collect::<Result<Vec<_>, _>>();
    Ok(Request::Txn {
        when: request.compare.into_iter().map(comparison).collect::<Result<_, _>>()?,
        then: branch(request.success)?,
        otherwise: branch(request.failure)?,
    })
}

fn op_request(op: RequestOp, max_operations: usize) -> Result<Request, Status> {
    let request = match op {
        RequestOp { request_range: Some(range), .. } => range_request(range)?,
        RequestOp { request_put: Some(put), .. } => put_request(put),
        RequestOp { request_delete_range: Some(delete), .. } => delete_request(delete),
        RequestOp { request_txn: Some(txn), .. } => return nested_txn_request(txn, max_operations),
        _ => return Err(store_error(StoreError::KeyNotFound)),
    };
    store::check_fields(&request, max_operations).map_err(store_error)?;
    Ok(request)
}

fn comparison(compare: Compare) -> Result<store::Compare, Status> {
    if compare.key.is_empty() {
        return Err(store_error(StoreError::EmptyKey));
    }
    let operator = match compare.result {
        0 => Operator::Equal,
        1 => Operator::Greater,
        2 => Operator::Less,
        3 => Operator::NotEqual,
        other => return Err(Status::invalid_argument(format!("unknown comparison result {other}"))),
    };
    let operand = match compare.target {
        0 => Operand::Version(compare.version),
        1 => Operand::Create(compare.create_revision),
        2 => Operand::Mod(compare.mod_revision),
        3 => Operand::Value(compare.value.into()),
        4 => Operand::Lease(compare.lease),
        other => return Err(Status::invalid_argument(format!("unknown comparison target {other}"))),
    };
    Ok(store::Compare { keys: Keys::from_wire(compare.key.into(), compare.range_end.into()), operator, operand })
}

pub fn key_value(pair: &store::KeyValue) -> KeyValue {
    KeyValue {
        key: pair.key.to_vec(),
        create_revision: pair.create_revision as i64,
        mod_revision: pair.mod_revision as i64,
        version: pair.version as i64,
        value: pair.value.to_vec(),
        lease: pair.lease.unwrap_or(0) as i64,
    }
}

/// Converts the response to a range, put, delete or txn. No field is set for any other response.
pub fn response_op(header: Option<ResponseHeader>, body: ResponseBody) -> ResponseOp {
    let revision = header.as_ref().map_or(0, |header| header.revision);
    // A txn that writes makes one revision. Until its first write, it reads the previous one.
    let mut current = if has_written(&body) { revision - 1 } else { revision };
    convert_response(header, body, &mut current, revision)
}

fn has_written(body: &ResponseBody) -> bool {
    match body {
        ResponseBody::Done | ResponseBody::Replaced(_) => true,
        ResponseBody::Deleted(deletion) => deletion.count > 0,
        ResponseBody::Txn { responses, .. } => responses.iter().any(has_written),
        _ => false,
    }
}

/// `current` is the revision that the operations of a txn have reached, and `last` the one after all of them.
fn convert_response(header: Option<ResponseHeader>, body: ResponseBody, current: &mut i64, last: i64) -> ResponseOp {
    let mut op = ResponseOp::default();
    match body {
        ResponseBody::Range(result) => {
            let kvs = result.pairs.iter().map(key_value).collect();
            op.response_range = Some(RangeResponse { header, kvs, more: result.more, count: result.count as i64 });
        }
        ResponseBody::Done => op.response_put = Some(PutResponse { header, prev_kv: None }),
        ResponseBody::Replaced(pair) => op.response_put = Some(PutResponse { header, prev_kv: Some(key_value(&pair)) }),
        ResponseBody::Deleted(deletion) => {
            let prev_kvs = deletion.previous.iter().map(key_value).collect();
            op.response_delete_range = Some(DeleteRangeResponse { header, deleted: deletion.count as i64, prev_kvs });
        }
        ResponseBody::Txn { succeeded, responses } => {
            let convert = |body: ResponseBody| {
                // An inner header has only the revision, and that of a nested txn is empty.
                let is_txn = matches!(body, ResponseBody::Txn { .. });
                if !is_txn && has_written(&body) {
                    *current = last;
                }
                let header = ResponseHeader { revision: if is_txn { 0 } else { *current }, ..Default::default() };
                convert_response(Some(header), body, current, last)
            };
            let responses = responses.into_iter().map(convert).collect();
            op.response_txn = Some(TxnResponse { header, succeeded, responses });
        }
        _ => {}
    }
    op
}
