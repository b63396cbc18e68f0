//! The network and disk parameters of a run.

use std::sync::Arc;

use super::id::{NodeId, Roster};
use super::random::Latency;
use super::settings::Settings;
use super::time::Span;
use super::topology::Topology;

/// Propagation delay is constant and only queueing varies, so jitter applies to one part in this many of a long link's
/// latency.
const WAN_JITTER_DIVISOR: u64 = 20;

/// The parsed values of [`NETWORK_OPTIONS`](crate::NETWORK_OPTIONS), the seed and the zones.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct NetworkConfig {
    pub seed: u64,
    /// Of links without a round-trip time.
    pub latency: Latency,
    zones: Option<Arc<NodeZones>>,
    pub disk_latency: Latency,
    pub loss_percent: u8,
    pub transport_timeout: Span,
    pub connect_timeout: Span,
    pub start_time: Span,
    /// Bytes.
    pub send_window: u32,
    /// Bytes per second.
    pub bandwidth: u64,
    pub delivery: Delivery,
    /// Whether connections open immediately, without a handshake.
    pub instant_connections: bool,
    /// Whether [`Context::random`](crate::Context::random) always returns 0.
    pub always_lowest: bool,
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct NodeZones {
    topology: Topology,
    /// The index of each node's zone.
    by_node: Vec<Option<u16>>,
}

impl NodeZones {
    fn new(topology: &Topology, roster: &Roster<()>) -> NodeZones {
        let by_node = roster.ids().map(|id| topology.zone_index_of(roster.name(id)).map(|index| index as u16));
        NodeZones { topology: topology.clone(), by_node: by_node.collect() }
    }

    fn rtt(&self, from: NodeId, to: NodeId) -> Option<Span> {
        let zone = |id: NodeId| self.by_node[usize::from(id.0)].map(usize::from);
        self.topology.rtt_by_index(zone(from)?, zone(to)?)
    }
}

/// The one-way latency of a link without faults.
#[derive(Clone, Copy, Debug)]
pub(super) struct LinkLatency {
    fixed: Span,
    variable: Latency,
}

impl LinkLatency {
    #[inline]
    pub fn median(self) -> Span {
        self.fixed + self.variable.median()
    }

    /// Maps 64 uniform bits to a latency.
    #[inline]
    pub fn sample(self, bits: u64) -> Span {
        self.fixed + self.variable.sample(bits)
    }
}

/// Which messages may be delivered next when delivery is manual or model-checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Delivery {
    /// The first message of each channel.
    Fifo,
    /// Any message.
    Unordered,
    /// Any message ever sent, any number of times.
    Set,
}

impl NetworkConfig {
    pub fn new(settings: &Settings, roster: &Roster<()>) -> NetworkConfig {
        let latency = |name| {
            let median = settings.span(name);
            if settings.is("jitter", "on") { Latency::Jittered(median) } else { Latency::Constant(median) }
        };
        NetworkConfig {
            seed: settings.seed,
            latency: latency("latency"),
            zones: (!settings.topology.is_empty()).then(|| Arc::new(NodeZones::new(&settings.topology, roster))),
            disk_latency: latency("disk"),
            loss_percent: settings.number("loss") as u8,
            transport_timeout: settings.span("transport_timeout"),
            connect_timeout: settings.span("connect_timeout"),
            start_time: settings.span("start_time"),
            send_window: settings.number("send_window") as u32,
            bandwidth: settings.number("bandwidth").max(1),
            delivery: match settings.text("delivery") {
                "unordered" => Delivery::Unordered,
                "set" => Delivery::Set,
                _ => Delivery::Fifo,
            },
            instant_connections: settings.is("connections", "given"),
            always_lowest: settings.is("chance", "lowest"),
        }
    }

    /// Returns half the round-trip time between the nodes' zones, or else the `latency` option.
    #[inline]
    pub(super) fn link_latency(&self, from: NodeId, to: NodeId) -> LinkLatency {
        let Some(rtt) = self.zones.as_ref().and_then(|zones| zones.rtt(from, to)) else {
            return LinkLatency { fixed: Span::ZERO, variable: self.latency };
        };
        let one_way = (rtt.0 / 2).max(1);
        let variable = match self.latency {
            Latency::Constant(_) => Latency::Constant(Span::ZERO),
            Latency::Jittered(local) => Latency::Jittered(Span(local.0.max(one_way / WAN_JITTER_DIVISOR).min(one_way))),
        };
        LinkLatency { fixed: Span(one_way - variable.median().0), variable }
    }
}
