//! The Lease service. The model stores a lease ID as the `u64` with the same bits.

use etcd::relay::{StreamKind, StreamRequest, StreamResponse};
use etcd::store::{Request, ResponseBody};
use futures_util::{StreamExt, stream};
use tonic::Status;

use super::{Format, Messages};
use crate::errors;
use crate::link::{Caller, Stream};
use crate::members::response_header;
use crate::proto::lease::{
    LeaseGrantRequest, LeaseId, LeaseLeasesResponse, LeaseResponse, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse,
};
use crate::proto::{Empty, HeaderResponse};
use crate::subscription::Delivery;

pub async fn grant(caller: &Caller, LeaseGrantRequest { ttl, id }: LeaseGrantRequest) -> Result<LeaseResponse, Status> {
    let request = Request::Grant { ttl: ttl.max(0) as u64, id: (id != 0).then_some(id as u64) };
    let (header, ResponseBody::Granted { lease, ttl }) = caller.request(request).await? else {
        return Err(errors::unexpected_response());
    };
    Ok(LeaseResponse { header: response_header(header), id: lease as i64, ttl: ttl as i64 })
}

pub async fn revoke(caller: &Caller, request: LeaseId) -> Result<HeaderResponse, Status> {
    let (header, _) = caller.request(Request::Revoke { lease: request.id as u64 }).await?;
    Ok(HeaderResponse { header: response_header(header) })
}

pub async fn time_to_live(caller: &Caller, request: LeaseTimeToLiveRequest) -> Result<LeaseTimeToLiveResponse, Status> {
    let response = caller.request(Request::TimeToLive { lease: request.id as u64, with_keys: request.keys }).await?;
    let (header, ResponseBody::TimeToLive { ttl, granted_ttl, keys, .. }) = response else {
        return Err(errors::unexpected_response());
    };
    Ok(LeaseTimeToLiveResponse {
        header: response_header(header),
        id: request.id,
        ttl: ttl.map_or(-1, |ttl| ttl as i64),
        granted_ttl: granted_ttl as i64,
        keys: keys.iter().map(|key| key.to_vec()).collect(),
    })
}

pub async fn leases(caller: &Caller, _: Empty) -> Result<LeaseLeasesResponse, Status> {
    let (header, ResponseBody::Leases(leases)) = caller.request(Request::LeaseList).await? else {
        return Err(errors::unexpected_response());
    };
    let leases = leases.iter().map(|lease| LeaseId { id: *lease as i64 }).collect();
    Ok(LeaseLeasesResponse { header: response_header(header), leases })
}

/// Serves a keep-alive stream, which ends when the client has stopped sending and has all responses.
pub fn keep_alive(caller: &Caller, format: Format, requests: Messages) -> Messages {
    let state = (caller.open(StreamKind::KeepAlive), requests);
    stream::try_unfold(state, move |(mut member, mut requests)| async move {
        let response = renew(&mut member, &mut requests, format).await?;
        Ok(response.map(|response| (format.encode(&response), (member, requests))))
    })
    .boxed()
}

/// Serves the next request. Like etcd, this reads no further request until the lease has been renewed.
async fn renew(member: &mut Stream, requests: &mut Messages, format: Format) -> Result<Option<LeaseResponse>, Status> {
    let request = tokio::select! {
        request = requests.next() => request,
        delivery = member.receive() => return delivery.and(Err(errors::unexpected_response())),
    };
    let Some(request) = request else { return Ok(None) };
    let LeaseId { id } = format.decode(request?)?;
    member.send(StreamRequest::KeepAlive { lease: id as u64 });
    let Delivery::Response(header, StreamResponse::KeepAlive { ttl, .. }) = member.receive().await? else {
        return Err(errors::unexpected_response());
    };
    Ok(Some(LeaseResponse { header: response_header(header), id, ttl: ttl as i64 }))
}
