//! The calls and streams of one application to one member, which share the relay's simulated connection.

use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use etcd::relay::{Body, Call, Header, Input, Output, StreamKind, StreamRequest};
use etcd::store::{Request, ResponseBody};
use live::{Cluster, Endpoint};
use sim::NodeId;
use tokio::sync::{Semaphore, SemaphorePermit, broadcast, mpsc, oneshot, watch};
use tonic::Status;

use crate::errors;
use crate::members::PeerUrls;
use crate::metrics::Counters;
use crate::services::auth::AuthStore;
use crate::subscription::{self, Delivery, Publisher, Subscriber};

/// The limit on the total size of a link's unanswered calls.
const MAX_BYTES_IN_FLIGHT: usize = 64 << 20;
/// A smaller call counts as this large, which limits the number of calls to 8,192.
const MIN_CALL_BYTES: usize = 8 << 10;

/// How a member closes its real connections.
#[derive(Clone, Copy)]
pub enum Shutdown {
    /// Accept no new requests, and close when the open ones have ended.
    Graceful,
    Immediate,
}

/// Where the outputs for one ID go.
enum Route {
    Call(oneshot::Sender<Body>),
    Stream(Publisher),
}

/// The state of one port.
pub struct Link {
    pub cluster: Cluster,
    pub relay: NodeId,
    pub member: NodeId,
    pub peer_urls: Arc<PeerUrls>,
    pub auth_store: Arc<Mutex<AuthStore>>,
    /// Shared by all links to the member.
    pub counters: Arc<Counters>,
    /// The number of real connections that a crash or a network fault has closed.
    pub lost_connections: AtomicU64,
    /// The number of canceled Lock and Campaign calls whose keys are being removed.
    pub running_cleanups: watch::Sender<usize>,
    routes: Mutex<HashMap<u64, Route>>,
    next_sequence: AtomicU64,
    bytes_in_flight: Semaphore,
    connections: AtomicUsize,
    shutdown: broadcast::Sender<Shutdown>,
}

impl Link {
    pub fn new(
        cluster: Cluster,
        endpoint: Endpoint,
        peer_urls: Arc<PeerUrls>,
        auth_store: Arc<Mutex<AuthStore>>,
        counters: Arc<Counters>,
    ) -> Arc<Link> {
        Arc::new(Link {
            cluster,
            relay: endpoint.relay,
            member: endpoint.member,
            peer_urls,
            auth_store,
            counters,
            lost_connections: AtomicU64::new(0),
            running_cleanups: watch::Sender::new(0),
            routes: Mutex::default(),
            next_sequence: AtomicU64::new(1),
            bytes_in_flight: Semaphore::new(MAX_BYTES_IN_FLIGHT),
            connections: AtomicUsize::new(0),
            shutdown: broadcast::Sender::new(4),
        })
    }

    /// Counts a new real connection. Call [`Link::disconnect`] when it has closed.
    pub fn connect(&self) -> broadcast::Receiver<Shutdown> {
        self.connections.fetch_add(1, Ordering::Relaxed);
        self.shutdown.subscribe()
    }

    pub fn disconnect(&self) {
        if self.connections.fetch_sub(1, Ordering::Relaxed) == 1 {
            self.routes().clear();
            self.send(&Input::Close { member: self.member });
        }
    }

    /// Reserves room for a call of this size, until the permit is dropped.
    pub fn admit(&self, bytes: usize) -> Result<SemaphorePermit<'_>, Status> {
        let permits = bytes.clamp(MIN_CALL_BYTES, MAX_BYTES_IN_FLIGHT) as u32;
        self.bytes_in_flight.try_acquire_many(permits).map_err(|_| errors::status(errors::TOO_MANY_REQUESTS))
    }

    fn send(&self, input: &Input) {
        self.cluster.send(self.relay, input.to_string(), || crate::summary::summarize(input, self));
    }

    fn routes(&self) -> MutexGuard<'_, HashMap<u64, Route>> {
        self.routes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn deliver(&self, id: u64, body: Body) {
        // The client learns of a broken connection from its socket, which `ConnectionLost` closes.
        if matches!(body, Body::Failed(error) if etcd::errors::is_transport(error)) {
            return;
        }
        let mut routes = self.routes();
        match (routes.get_mut(&id), body) {
            (Some(Route::Stream(publisher)), Body::Stream(header, response)) => {
                if let Some(watch) = publisher.publish(header, response) {
                    self.send(&Input::Send { id, request: StreamRequest::Unwatch { watch } });
                }
            }
            (_, body) => match (routes.remove(&id), body) {
                (Some(Route::Call(caller)), body) => drop(caller.send(body)),
                (Some(Route::Stream(publisher)), Body::Failed(error)) => publisher.fail(error),
                _ => {}
            },
        }
    }
}

/// The last decimal digits of an ID are the member's index, so that IDs are unique among a relay's links.
const MEMBERS_PER_RELAY: u64 = 100;

/// Hands each output of the relays to its link.
pub async fn route_outputs(mut outputs: mpsc::UnboundedReceiver<(NodeId, Output)>, links: Vec<Arc<Link>>) {
    while let Some((relay, output)) = outputs.recv().await {
        let member = match output {
            Output::Rpc { id, .. } => NodeId((id % MEMBERS_PER_RELAY) as u16),
            Output::GoAway { member } | Output::ConnectionLost { member, .. } => member,
        };
        let Some(link) = links.iter().find(|link| (link.relay, link.member) == (relay, member)) else { continue };
        // A broadcast fails if there is no connection.
        match output {
            Output::Rpc { id, body } => link.deliver(id, body),
            Output::GoAway { .. } => drop(link.shutdown.send(Shutdown::Graceful)),
            Output::ConnectionLost { .. } => drop(link.shutdown.send(Shutdown::Immediate)),
        }
    }
}

/// The ID of an open call or stream. Dropping it cancels the call or stream, unless that has ended.
struct Registration {
    link: Arc<Link>,
    id: u64,
}

impl Registration {
    fn new(link: &Arc<Link>, route: Route) -> Registration {
        let id = link.next_sequence.fetch_add(1, Ordering::Relaxed) * MEMBERS_PER_RELAY + u64::from(link.member.0);
        link.routes().insert(id, route);
        Registration { link: link.clone(), id }
    }
}

impl Drop for Registration {
    fn drop(&mut self) {
        if self.link.routes().remove(&self.id).is_some() {
            self.link.send(&Input::Cancel { id: self.id });
        }
    }
}

/// A link with the metadata of one request.
#[derive(Clone)]
pub struct Caller {
    pub link: Arc<Link>,
    /// The request has the metadata `hasleader: true`.
    pub require_leader: bool,
}

impl Caller {
    /// Makes a unary call. Dropping the future cancels it.
    pub async fn call(&self, call: Call) -> Result<(Header, ResponseBody), Status> {
        let Caller { link, require_leader } = self;
        let (sender, response) = oneshot::channel();
        let registration = Registration::new(link, Route::Call(sender));
        link.send(&Input::Call { id: registration.id, member: link.member, require_leader: *require_leader, call });
        match response.await {
            Ok(Body::Response(header, body)) => Ok((header, body)),
            Ok(Body::Failed(error)) => Err(errors::status(error)),
            Ok(Body::Stream(..)) => Err(errors::unexpected_response()),
            Err(_) => Err(errors::status(etcd::errors::CANCELED)),
        }
    }

    pub async fn request(&self, request: Request) -> Result<(Header, ResponseBody), Status> {
        let proposal = self.link.counters.start_proposal(&request);
        let response = self.call(Call::Store(request)).await;
        if let Some(proposal) = proposal {
            proposal.finish(response.as_ref().err());
        }
        response
    }

    pub fn open(&self, kind: StreamKind) -> Stream {
        let Caller { link, require_leader } = self;
        let (publisher, subscriber) = subscription::channel();
        let registration = Registration::new(link, Route::Stream(publisher));
        link.send(&Input::Open { id: registration.id, member: link.member, require_leader: *require_leader, kind });
        Stream { registration, subscriber }
    }
}

/// A bidirectional stream to a member. Dropping it closes the stream.
pub struct Stream {
    registration: Registration,
    subscriber: Subscriber,
}

impl Stream {
    pub fn send(&self, request: StreamRequest) {
        let Registration { link, id } = &self.registration;
        link.send(&Input::Send { id: *id, request });
    }

    /// Waits for the member's next message. Cancel safe.
    ///
    /// # Errors
    /// The status with which the stream has ended.
    pub async fn receive(&mut self) -> Result<Delivery, Status> {
        self.subscriber.receive().await.map_err(errors::status)
    }
}
