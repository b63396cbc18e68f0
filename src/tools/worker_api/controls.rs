//! The controls for the cluster as a whole: experiments, its size, and the quality of its network.

use describe::calls::TrafficControls;
use serde::{Deserialize, Serialize};
use sim::Span;
use text::Text;

/// The script line of the page's Heal all.
pub const HEAL_ALL: &str = "heal all";

/// The state of the controls at one position.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterControls {
    /// The labels of the experiments. Empty while none is on offer, as during a fault.
    pub experiments: Vec<Text>,
    /// Whether [`HEAL_ALL`] would change anything.
    pub has_faults: bool,
    /// The names of the members.
    pub servers: Vec<String>,
    /// `None` if the number of servers cannot change.
    pub server_change: Option<ServerChange>,
    /// `None` if no client can be added.
    pub client_count: Option<u32>,
    /// `None` if the cluster has no link, or too many to change at once.
    pub network: Option<NetworkFaults>,
    /// Present if calls to a service are the run's subject.
    pub traffic: Option<TrafficControls>,
}

/// How a server is added or removed; see [`describe::resizing`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerChange {
    /// The option that adds a server to the roster.
    pub option: String,
    /// Whether the run restarts, because the system has no membership change.
    pub restarts: bool,
}

/// The added latency and the loss that every link has at least.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NetworkFaults {
    pub extra_delay: Span,
    pub loss_percent: u8,
}

/// An action whose commands depend on the state of the run, so that the worker chooses them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Procedure {
    /// By its index in [`ClusterControls::experiments`].
    Experiment(u32),
    AddServer,
    /// By name. If the run restarts, it loses its last server instead.
    RemoveServer(String),
    AddClient,
    AddInstance,
    /// Returns to the moment before the latest fault, on a branch without it.
    TryDifferently,
}
