//! The queue of keys behind the Lock and Election services (`client/v3/concurrency`).
//!
//! Each contender puts the key `NAME/LEASE` and waits until all keys with a lower create revision are deleted. etcd
//! makes these requests inside the member. Here they cross the relay, so they are recorded and checked like any other.

use std::collections::VecDeque;
use std::sync::atomic::Ordering;
use std::time::Duration;

use etcd::relay::{Header, StreamKind, StreamRequest, StreamResponse, WatchOptions, WatchRequest};
use etcd::store::{
    Compare, Event, KeyValue, Keys, Operand, Operator, Range, Request, ResponseBody, SortOrder, SortTarget, StoreError,
};
use etcd::{Etcd, Node};
use sim::World;
use tokio::runtime::Handle;
use tokio::task::JoinHandle;
use tonic::Status;

use crate::errors;
use crate::link::{Caller, Stream};
use crate::subscription::Delivery;

/// The TTL of the lease that a request without one gets, in seconds (`defaultSessionTTL`).
const DEFAULT_SESSION_TTL: u64 = 60;
/// Ends a cleanup that gets no response, as when the member crashes.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(10);

/// Whether etcd's interceptors report this error before the service runs.
pub fn is_from_interceptor(error: &Status) -> bool {
    [etcd::errors::NO_LEADER, etcd::errors::NOT_FOR_LEARNER].contains(&error.message())
}

/// The services return the errors of etcd's in-process client, which have no gRPC code.
fn without_code(error: Status) -> Status {
    if is_from_interceptor(&error) { error } else { Status::unknown(error.message()) }
}

pub async fn execute(caller: &Caller, request: Request) -> Result<(Header, ResponseBody), Status> {
    request.validate().map_err(|error| Status::unknown(error.message()))?;
    caller.request(request).await.map_err(without_code)
}

/// Executes the txn that joins a queue, and returns its responses. It first waits for the port's cleanups, so that
/// the retry of a canceled call does not lose its key to one of them.
pub async fn enqueue(caller: &Caller, txn: Request) -> Result<(Header, Vec<ResponseBody>), Status> {
    drop(caller.link.running_cleanups.subscribe().wait_for(|count| *count == 0).await);
    match execute(caller, txn).await? {
        (header, ResponseBody::Txn { responses, .. }) => Ok((header, responses)),
        _ => Err(errors::unexpected_response()),
    }
}

/// The caller for the later requests of a unary call, since etcd checks `hasleader` only when the call starts.
pub fn without_leader_check(caller: &Caller) -> Caller {
    Caller { require_leader: false, ..caller.clone() }
}

/// The request's lease, or a new one if it has none (`NewSession`). Only the client keeps it alive.
pub async fn session_lease(caller: &Caller, lease: i64) -> Result<u64, Status> {
    if lease != 0 {
        return Ok(lease as u64);
    }
    match execute(caller, Request::Grant { ttl: DEFAULT_SESSION_TTL, id: None }).await? {
        (_, ResponseBody::Granted { lease, .. }) => Ok(lease),
        _ => Err(errors::unexpected_response()),
    }
}

fn queue(name: &[u8]) -> Keys {
    Keys::with_prefix([name, b"/"].concat())
}

/// A contender's key. Go writes a negative lease ID with a sign.
pub fn queue_key(name: &[u8], lease: u64) -> Vec<u8> {
    let sign = if (lease as i64) < 0 { "-" } else { "" };
    [name, format!("/{sign}{:x}", (lease as i64).unsigned_abs()).as_bytes()].concat()
}

/// A txn that tests a key's create revision, which is 0 if the key is missing.
pub fn if_created_at(key: &[u8], revision: i64, then: Vec<Request>, otherwise: Vec<Request>) -> Request {
    let compare = Compare { keys: Keys::exact(key), operator: Operator::Equal, operand: Operand::Create(revision) };
    Request::Txn { when: vec![compare], then, otherwise }
}

pub fn get(key: &[u8]) -> Request {
    Request::range(Range { keys: Keys::exact(key), ..Range::default() })
}

fn one_by_create_revision(name: &[u8], order: SortOrder) -> Range {
    Range { keys: queue(name), limit: Some(1), order: Some(order), sort_by: SortTarget::Create, ..Range::default() }
}

/// Reads the key of the lock's holder or the election's leader (`WithFirstCreate`).
pub fn get_first(name: &[u8]) -> Request {
    Request::range(one_by_create_revision(name, SortOrder::Ascend))
}

/// The first key that a response has read, if any.
pub fn first_pair(body: &ResponseBody) -> Option<&KeyValue> {
    if let ResponseBody::Range(result) = body { result.pairs.first() } else { None }
}

/// Waits until the queue has no key that was created before this revision (`waitDeletes`).
pub async fn wait_for_turn(caller: &Caller, name: &[u8], create_revision: u64) -> Result<(), Status> {
    let max_create_revision = create_revision as i64 - 1;
    let predecessor = Range { max_create_revision, ..one_by_create_revision(name, SortOrder::Descend) };
    loop {
        let (header, body) = execute(caller, Request::range(predecessor.clone())).await?;
        let Some(pair) = first_pair(&body) else { return Ok(()) };
        let mut watch = Watch::open(caller, Keys::exact(pair.key.clone()), header.revision);
        while !watch.next().await?.1.is_delete {}
    }
}

/// Waits for the first put to a queue from a revision on. The header has that put's revision.
pub async fn wait_for_put(caller: &Caller, name: &[u8], from: u64) -> Result<(Header, KeyValue), Status> {
    let mut watch = Watch::open(caller, queue(name), from);
    loop {
        if let (header, Event { kv, is_delete: false, .. }) = watch.next().await? {
            return Ok((Header { revision: kv.mod_revision, ..header }, kv));
        }
    }
}

/// A watch on a stream of its own.
pub struct Watch {
    caller: Caller,
    keys: Keys,
    stream: Stream,
    events: VecDeque<(Header, Event)>,
}

impl Watch {
    pub fn open(caller: &Caller, keys: Keys, from: u64) -> Watch {
        let stream = caller.open(StreamKind::Watch);
        let request = WatchRequest { watch: 0, keys: keys.clone(), from, options: WatchOptions::default() };
        stream.send(StreamRequest::Watch(request));
        Watch { caller: caller.clone(), keys, stream, events: VecDeque::new() }
    }

    /// Waits for the next event, and returns it with the header of its response.
    pub async fn next(&mut self) -> Result<(Header, Event), Status> {
        loop {
            if let Some(event) = self.events.pop_front() {
                return Ok(event);
            }
            match self.stream.receive().await.map_err(without_code)? {
                Delivery::Response(header, StreamResponse::Events { events, .. }) => {
                    self.events.extend(events.into_iter().map(|event| (header, event)));
                }
                Delivery::Response(_, StreamResponse::Compacted { .. }) => {
                    return Err(Status::unknown(StoreError::Compacted.message()));
                }
                Delivery::Response(..) => {}
                Delivery::Suspended { revision, .. } => *self = Watch::open(&self.caller, self.keys.clone(), revision),
            }
        }
    }
}

/// Removes a waiting contender's key when it is dropped, which happens when the call is canceled.
///
/// The key stays if a fault has closed the connection or keeps the request from the member. A crashed etcd member
/// cannot remove it either, and a delayed request could remove it after the client has acquired the lock elsewhere.
pub struct Cleanup {
    caller: Caller,
    /// `None` once it has been started or dismissed.
    request: Option<Request>,
    lost_connections: u64,
}

impl Cleanup {
    pub fn new(caller: &Caller, request: Request) -> Cleanup {
        let lost_connections = caller.link.lost_connections.load(Ordering::Relaxed);
        Cleanup { caller: caller.clone(), request: Some(request), lost_connections }
    }

    /// Keeps the key.
    pub fn dismiss(mut self) {
        self.request = None;
    }

    /// Removes the key, and waits for the response.
    pub async fn run(mut self) {
        if let Some(task) = self.start() {
            let _aborted = task.await;
        }
    }

    fn start(&mut self) -> Option<JoinHandle<()>> {
        let (request, runtime, caller) = (self.request.take()?, Handle::try_current().ok()?, self.caller.clone());
        if caller.link.lost_connections.load(Ordering::Relaxed) != self.lost_connections {
            return None;
        }
        let (relay, member) = (caller.link.relay, caller.link.member);
        let is_reachable = move |world: &World<Etcd>| {
            let is_serving = matches!(world.node(member), Some(Node::Server(server)) if server.shutdown.is_none());
            is_serving && world.host(relay).health == sim::Health::Up && !world.network().faults(relay, member).cut
        };
        // It counts as a connection, or the end of the client's last one would cancel the request.
        caller.link.connect();
        caller.link.running_cleanups.send_modify(|count| *count += 1);
        Some(runtime.spawn(async move {
            if caller.link.cluster.read(is_reachable).await == Some(true) {
                let _ignored = tokio::time::timeout(CLEANUP_TIMEOUT, caller.request(request)).await;
            }
            caller.link.running_cleanups.send_modify(|count| *count -= 1);
            caller.link.disconnect();
        }))
    }
}

impl Drop for Cleanup {
    fn drop(&mut self) {
        self.start();
    }
}
