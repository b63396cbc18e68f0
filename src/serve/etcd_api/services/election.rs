//! The Election service (`api/v3election`, `concurrency.Election`).

use etcd::relay::Header;
use etcd::store::{KeyValue, Keys, Request, ResponseBody};
use futures_util::{StreamExt, stream};
use tonic::Status;

use super::concurrency::{
    Cleanup, Watch, enqueue, execute, first_pair, get, get_first, if_created_at, is_from_interceptor, queue_key,
    session_lease, wait_for_put, wait_for_turn, without_leader_check,
};
use super::kv::key_value;
use super::{Format, Messages};
use crate::link::Caller;
use crate::members::response_header;
use crate::proto::HeaderResponse;
use crate::proto::concurrency::{
    CampaignRequest, CampaignResponse, LeaderKey, LeaderRequest, LeaderResponse, ProclaimRequest, ResignRequest,
};

/// Waits until no earlier candidate is left. Like etcd, this does not check that the candidate's own key still exists.
pub async fn campaign(caller: &Caller, request: CampaignRequest) -> Result<CampaignResponse, Status> {
    let CampaignRequest { name, lease, value } = request;
    let lease = session_lease(caller, lease).await?;
    let key = queue_key(&name, lease);
    let txn = if_created_at(&key, 0, vec![Request::put(key.clone(), value.clone(), Some(lease))], vec![get(&key)]);
    let (header, responses) = enqueue(caller, txn).await?;
    let existing = responses.first().and_then(first_pair);
    let create_revision = existing.map_or(header.revision, |pair| pair.create_revision);
    let leader = LeaderKey { name, key, rev: create_revision as i64, lease: lease as i64 };
    let caller = &without_leader_check(caller);
    if existing.is_some_and(|pair| *pair.value != *value)
        && let Err(error) = put_value(caller, &leader, value).await
    {
        Cleanup::new(caller, resignation(&leader)).run().await;
        return Err(error);
    }
    let cleanup = Cleanup::new(caller, resignation(&leader));
    match wait_for_turn(caller, &leader.name, create_revision).await {
        Err(error) if error.message() == etcd::errors::CANCELED => Err(error),
        // After any other error, etcd leaves the key in the queue.
        result => {
            cleanup.dismiss();
            result.map(|()| CampaignResponse { header: response_header(header), leader: Some(leader) })
        }
    }
}

pub async fn proclaim(caller: &Caller, request: ProclaimRequest) -> Result<HeaderResponse, Status> {
    let leader = resume(caller, request.leader).await?;
    Ok(HeaderResponse { header: response_header(put_value(caller, &leader, request.value).await?) })
}

pub async fn resign(caller: &Caller, request: ResignRequest) -> Result<HeaderResponse, Status> {
    let leader = resume(caller, request.leader).await?;
    let (header, _) = execute(caller, resignation(&leader)).await?;
    Ok(HeaderResponse { header: response_header(header) })
}

/// The leader key of a request, with a new lease if it has none (`ResumeElection`).
async fn resume(caller: &Caller, leader: Option<LeaderKey>) -> Result<LeaderKey, Status> {
    let mut leader = leader.ok_or_else(|| Status::unknown("\"leader\" field must be provided"))?;
    leader.lease = session_lease(caller, leader.lease).await? as i64;
    Ok(leader)
}

async fn put_value(caller: &Caller, leader: &LeaderKey, value: Vec<u8>) -> Result<Header, Status> {
    let put = Request::put(leader.key.clone(), value, Some(leader.lease as u64));
    match execute(caller, if_created_at(&leader.key, leader.rev, vec![put], Vec::new())).await? {
        (header, ResponseBody::Txn { succeeded: true, .. }) => Ok(header),
        _ => Err(Status::unknown("election: not leader")),
    }
}

fn resignation(leader: &LeaderKey) -> Request {
    if_created_at(&leader.key, leader.rev, vec![Request::delete(Keys::exact(leader.key.clone()))], Vec::new())
}

pub async fn leader(caller: &Caller, request: LeaderRequest) -> Result<LeaderResponse, Status> {
    let (header, body) = execute(caller, get_first(&request.name)).await?;
    let pair = first_pair(&body).ok_or_else(|| Status::unknown("election: no leader"))?;
    Ok(leader_response(header, pair))
}

fn leader_response(header: Header, pair: &KeyValue) -> LeaderResponse {
    LeaderResponse { header: response_header(header), kv: Some(key_value(pair)) }
}

/// Streams each new leader and each value that it proclaims. As in etcd, a failed read or watch ends the stream
/// without an error.
pub fn observe(caller: Caller, format: Format, request: LeaderRequest) -> Messages {
    let observer = Observer { caller, name: request.name, leader_watch: None };
    stream::try_unfold(observer, move |mut observer| async move {
        match observer.next().await {
            Ok(response) => Ok(Some((format.encode(&response), observer))),
            Err(error) if is_from_interceptor(&error) => Err(error),
            Err(_) => Ok(None),
        }
    })
    .boxed()
}

struct Observer {
    caller: Caller,
    name: Vec<u8>,
    /// The watch on the key of the last reported leader.
    leader_watch: Option<Watch>,
}

impl Observer {
    async fn next(&mut self) -> Result<LeaderResponse, Status> {
        if let Some(watch) = &mut self.leader_watch {
            let (header, event) = watch.next().await?;
            if !event.is_delete {
                return Ok(leader_response(header, &event.kv));
            }
        }
        self.leader_watch = None;
        let (header, body) = execute(&self.caller, get_first(&self.name)).await?;
        let (header, pair) = match first_pair(&body) {
            Some(pair) => (header, pair.clone()),
            None => wait_for_put(&self.caller, &self.name, header.revision).await?,
        };
        self.leader_watch = Some(Watch::open(&self.caller, Keys::exact(pair.key.clone()), header.revision + 1));
        Ok(leader_response(header, &pair))
    }
}
