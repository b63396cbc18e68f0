//! The handle through which tasks reach the engine's thread.

use std::sync::{Arc, mpsc};
use std::time::{Instant, SystemTime};

use sim::{Health, NodeId, Protocol, Roster, Settings, Time, World};
use tokio::sync::{oneshot, watch};

use crate::gate::Status;
use crate::runner::{Request, Runner};
use crate::{Advertised, Endpoint, MessageNames, RequestSummary};

/// A handle to a live cluster. Cloning is cheap.
#[derive(Clone)]
pub struct Cluster {
    pub(crate) info: Arc<ClusterInfo>,
    pub(crate) requests: mpsc::Sender<Request>,
    pub(crate) status: watch::Receiver<Status>,
}

/// The facts that do not change during a session.
pub(crate) struct ClusterInfo {
    pub system: &'static str,
    pub settings: Settings,
    pub roster: Roster<()>,
    pub members: Vec<NodeId>,
    pub relays: Vec<NodeId>,
    /// The first of `relays`.
    pub applications: Vec<NodeId>,
    pub endpoints: Vec<Endpoint>,
    pub advertised: Option<Advertised>,
    pub messages: &'static MessageNames,
    /// Whether requests are logged, for `netsplit test`.
    pub logs_requests: bool,
    /// Simulated time zero, on both clocks of the host.
    pub started: (Instant, SystemTime),
    pub warn: fn(&str),
}

impl ClusterInfo {
    /// The wall clock, as simulated time.
    pub fn now(&self) -> Time {
        Time(self.started.0.elapsed().as_micros() as u64)
    }

    pub fn advertised_address(&self, endpoint: &Endpoint) -> String {
        let Some(Advertised { host, first_port }) = &self.advertised else { return endpoint.address.to_string() };
        let index = self.endpoints.iter().position(|other| other == endpoint).unwrap_or_default();
        let port = first_port.map_or(endpoint.address.port().into(), |first| usize::from(first) + index);
        format!("{host}:{port}")
    }
}

impl Cluster {
    /// Gives a relay an input: a script line without the node's name. Inputs are executed in order. The queue is unbounded,
    /// so the caller must limit its requests in flight.
    ///
    /// `summarize` returns `None` for an input that is not a request, such as a ping. Only `netsplit test` calls it.
    pub fn send(&self, relay: NodeId, input: String, summarize: impl FnOnce() -> Option<RequestSummary>) {
        let summary = self.info.logs_requests.then(summarize).flatten();
        let _stopped = self.requests.send(Request::Input { relay, input, summary });
    }

    pub fn settings(&self) -> &Settings {
        &self.info.settings
    }

    pub fn roster(&self) -> &Roster<()> {
        &self.info.roster
    }

    /// The server nodes, including those that have not joined the cluster.
    pub fn members(&self) -> &[NodeId] {
        &self.info.members
    }

    pub fn relays(&self) -> &[NodeId] {
        &self.info.relays
    }

    /// The relays that have endpoints.
    pub fn applications(&self) -> &[NodeId] {
        &self.info.applications
    }

    /// The `HOST:PORT` that clients are told to use for an endpoint.
    pub fn advertised_address(&self, endpoint: &Endpoint) -> String {
        self.info.advertised_address(endpoint)
    }

    /// All endpoints, ordered by relay and then by member.
    pub fn endpoints(&self) -> &[Endpoint] {
        &self.info.endpoints
    }

    /// The wall clock, as simulated time.
    pub fn now(&self) -> Time {
        self.info.now()
    }

    /// The date and time of simulated time zero.
    pub fn started_at(&self) -> SystemTime {
        self.info.started.1
    }

    pub fn health(&self, node: NodeId) -> Health {
        self.status.borrow().health(node)
    }

    pub fn leader(&self) -> Option<NodeId> {
        self.status.borrow().leader
    }

    /// Reads the simulated world on the engine's thread, without a trace in the recording. Returns `None` if the cluster has
    /// stopped or does not run `P`.
    pub async fn read<P: Protocol, R: Send + 'static>(
        &self,
        read: impl FnOnce(&World<P>) -> R + Send + 'static,
    ) -> Option<R> {
        self.call(|runner| runner.engine.world().downcast_ref().map(read)).await?
    }

    /// Shows a message to the user who started the cluster.
    pub fn warn(&self, message: String) {
        (self.info.warn)(&message);
    }

    /// Calls a function on the engine's thread, between two events. Returns `None` if the cluster has stopped.
    pub(crate) async fn call<R: Send + 'static>(
        &self,
        function: impl FnOnce(&mut Runner) -> R + Send + 'static,
    ) -> Option<R> {
        let (sender, result) = oneshot::channel();
        let call = move |runner: &mut Runner| drop(sender.send(function(runner)));
        self.requests.send(Request::Call(Box::new(call))).ok()?;
        result.await.ok()
    }
}
