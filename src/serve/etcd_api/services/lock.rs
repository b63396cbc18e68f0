//! The Lock service (`api/v3lock`, `concurrency.Mutex`).

use etcd::relay::Header;
use etcd::store::{Keys, Request};
use tonic::Status;

use super::concurrency::{
    Cleanup, enqueue, execute, first_pair, get, get_first, if_created_at, queue_key, session_lease, wait_for_turn,
    without_leader_check,
};
use crate::link::Caller;
use crate::members::response_header;
use crate::proto::HeaderResponse;
use crate::proto::concurrency::{LockRequest, LockResponse, UnlockRequest};

/// Waits for the lock. A lease that is in the queue already keeps its place.
pub async fn lock(caller: &Caller, LockRequest { name, lease }: LockRequest) -> Result<LockResponse, Status> {
    let lease = session_lease(caller, lease).await?;
    let key = queue_key(&name, lease);
    let put = Request::put(key.clone(), "", Some(lease));
    let txn = if_created_at(&key, 0, vec![put, get_first(&name)], vec![get(&key), get_first(&name)]);
    let (mut header, responses) = enqueue(caller, txn).await?;
    let create_revision_at = |index: usize| responses.get(index).and_then(first_pair).map(|pair| pair.create_revision);
    let create_revision = create_revision_at(0).unwrap_or(header.revision);
    if create_revision_at(1) != Some(create_revision) {
        header = wait_for_lock(&without_leader_check(caller), &name, &key, create_revision).await?;
    }
    Ok(LockResponse { header: response_header(header), key })
}

async fn wait_for_lock(caller: &Caller, name: &[u8], key: &[u8], create_revision: u64) -> Result<Header, Status> {
    let cleanup = Cleanup::new(caller, Request::delete(Keys::exact(key)));
    let wait = async {
        wait_for_turn(caller, name, create_revision).await?;
        execute(caller, get(key)).await
    };
    match wait.await {
        Ok((header, body)) => {
            cleanup.dismiss();
            first_pair(&body).map(|_| header).ok_or_else(|| Status::unknown(etcd::errors::SESSION_EXPIRED))
        }
        Err(error) => {
            cleanup.run().await;
            Err(error)
        }
    }
}

pub async fn unlock(caller: &Caller, request: UnlockRequest) -> Result<HeaderResponse, Status> {
    let (header, _) = execute(caller, Request::delete(Keys::exact(request.key))).await?;
    Ok(HeaderResponse { header: response_header(header) })
}
