//! A frame: the complete visible state of a run at one position, as plain data.

use describe::board::Section;
use describe::calls::CallsView;
use describe::diagram::Diagram;
use describe::{
    AckedWrite, Deadline, LegendLine, LockView, MembershipMatrix, MessageView, NodeGroup, NodeView, Table, TimeSeries,
    WaitsFor,
};
use serde::{Deserialize, Serialize};
use sim::{NodeId, NodeKind, OperationId, Span, Time};
use text::Text;

use crate::outage::Outage;
use crate::stage_plan::StagePlan;
use crate::status::ClusterStatus;

pub use sim::{Roster, Topology, TopologyPreset};

/// One instant of one branch. Nodes are listed in roster order, so that `nodes[id.0]` is the node `id`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Frame {
    pub at: Position,
    pub nodes: Vec<NodeFrame>,
    pub zones: Vec<ZoneFrame>,
    pub links: Vec<LinkFrame>,
    pub in_flight: Vec<InFlightMessage>,
    pub operations: Vec<OperationFrame>,
    pub node_groups: Vec<NodeGroup>,
    pub waits: Vec<WaitsFor>,
    /// The things that are missing because of faults, such as a quorum.
    pub outages: Vec<Outage>,
    /// Timeouts and expiries that will end a wait.
    pub deadlines: Vec<Deadline>,
    pub legend: Vec<LegendLine>,
    pub stats: RunStats,
    pub properties: Vec<PropertyFrame>,
    pub time_series: Vec<TimeSeries>,
    pub tables: Vec<Table>,
    pub membership: MembershipMatrix,
    pub board: Vec<Section>,
    /// The locks of the cluster; see [`ClusterView::locks`](describe::ClusterView::locks).
    pub locks: Vec<LockView>,
    pub diagram: Option<Diagram>,
    /// Present if calls to a service are the run's subject.
    pub calls: Option<CallsView>,
    /// Set by a session. Without one, the stage fits this frame alone.
    pub plan: Option<StagePlan>,
    pub status: ClusterStatus,
}

/// A point in a run: the simulated time, and the number of events that have already happened in that microsecond.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Position {
    pub time: Time,
    pub seq: u32,
}

impl Position {
    /// The position before the first event at `time`.
    pub fn at(time: Time) -> Position {
        Position { time, seq: 0 }
    }

    /// Formats the position in script syntax: `2.5s #3`.
    pub fn to_script(self) -> String {
        let span = Span(self.time.0);
        if self.seq > 0 { format!("{span} #{}", self.seq) } else { span.to_string() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeFrame {
    pub id: NodeId,
    pub name: String,
    /// Its name in the configuration files from which the cluster was imported.
    pub own_name: Option<String>,
    pub kind: NodeKind,
    pub health: Health,
    /// The protocol's description of the node. While the node is down, it reflects only the disk.
    pub view: NodeView,
    /// The node's wall clock minus simulated time, in microseconds.
    pub clock_offset: i64,
    pub clock_drift_ppm: i32,
    /// Events buffered while the node is paused.
    pub inbox_len: u32,
    /// Records written and not yet synced.
    pub unsynced_records: u32,
    pub actions: Vec<NodeAction>,
    pub armed_faults: Vec<ArmedFault>,
    /// Whether it has not been added yet, or has been removed. That is no fault, so it is reported as up and idle.
    pub is_absent: bool,
    /// The process has been restarted, but is down until its start-up time has passed.
    pub is_starting: bool,
}

/// A crash or pause that waits for a step of its node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArmedFault {
    /// The health that the node will have.
    pub effect: Health,
    /// `Crash before sending the decision`
    pub label: Text,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZoneFrame {
    pub name: String,
    /// In roster order; may be empty.
    pub members: Vec<NodeId>,
    /// The round-trip time to each zone of the frame, including this one; `None` where the `latency` option applies.
    pub round_trips: Vec<Option<Span>>,
    pub actions: Vec<NodeAction>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Health {
    Up,
    Paused,
    /// The process crashed, and its host closed the connections.
    Crashed,
    /// The host lost power, so peers were not notified.
    PowerLost,
}

impl Health {
    /// Whether the process is gone and only its disk is left.
    pub fn is_down(self) -> bool {
        matches!(self, Health::Crashed | Health::PowerLost)
    }
}

/// An entry of a node's or a zone's action menu.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeAction {
    /// The button's label: `Crash`.
    pub label: Text,
    /// The script line that performs the action: `crash n2`.
    pub command: String,
    /// Why the action is unavailable now, if it is.
    pub disabled_reason: Option<Text>,
    /// Whether it is shown at once rather than under "more".
    pub is_primary: bool,
}

/// The link between two nodes, `a` before `b` in the roster. Links to clients are omitted if they have neither a
/// connection nor a fault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkFrame {
    pub a: NodeId,
    pub b: NodeId,
    pub state: LinkState,
    pub a_to_b: LinkDirection,
    pub b_to_a: LinkDirection,
}

/// The state of a connection as its two ends see it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LinkState {
    /// No connection is open or being opened. Datagrams may still pass.
    Idle,
    Opening,
    Open,
    /// Only one end considers it open, or a firewall has dropped it silently.
    HalfOpen,
    /// The connection broke. The link itself may be healthy.
    Lost,
}

/// One direction of a link.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkDirection {
    pub is_cut: bool,
    /// Messages that wait for the link to heal or the send window to open.
    pub stalled: u32,
    pub extra_delay: Span,
    /// The shares of datagrams that are dropped and duplicated.
    pub loss_percent: u8,
    pub duplicate_percent: u8,
    /// Bytes per second; `None` means unlimited.
    pub bandwidth: Option<u64>,
    /// Whether messages wait for a `deliver` command.
    pub is_held: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InFlightMessage {
    /// The packed packet id. It is the same in every frame and every replay.
    pub id: u64,
    pub from: NodeId,
    pub to: NodeId,
    pub sent_at: Time,
    /// `None` while the message is stalled or held.
    pub arrives_at: Option<Time>,
    /// The position in the queue of stalled messages, from 0.
    pub stalled_index: Option<u32>,
    pub bytes: u32,
    pub view: MessageView,
    /// How a script selects it among the messages in flight on its link: `ACK`, or `ACK #2` for the second.
    pub script_name: String,
    /// Whether it waits for a `deliver` command.
    pub is_held: bool,
}

/// A pending or recent client operation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperationFrame {
    /// The same in every replay.
    pub id: OperationId,
    /// The client's process that invoked it, if the client has several.
    pub process: Option<String>,
    pub request: String,
    pub outcome: Outcome,
    /// The response or the failure reason, once the operation has completed.
    pub result: Option<Text>,
    pub invoked_at: Time,
    pub completed_at: Option<Time>,
}

/// The state of a client operation. A failed one was certainly not applied; an indeterminate one may have been.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    Pending,
    Ok,
    Failed,
    Indeterminate,
}

/// The measurements of a run so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunStats {
    /// Total time without a leader; `None` if the system has no leader role.
    pub leaderless: Option<Span>,
    /// The length of the latest period without a leader, which may be ongoing.
    pub last_leaderless: Span,
    /// The time from the start to the first leader; `None` until then. It is part of `leaderless`.
    pub first_election: Option<Span>,
    /// Why the system is not serving its clients now, if it is not.
    pub unavailable: Option<Text>,
    /// The numbers of ok, failed and indeterminate operations in the whole run.
    pub operations: [u32; 3],
    /// The calls between services in the whole run, by outcome. The first outcome is success.
    pub calls: Vec<(Text, u32)>,
    /// The current leader, as recognized by a quorum or by the operator.
    pub leader: Option<NodeId>,
    /// One entry per side of the current partition, or a single entry without one.
    pub sides: Vec<PartitionSide>,
    /// The time from which `sides` counts operations, and the network change at that time.
    pub counted_since: Option<(Time, Text)>,
    /// The newest acknowledged writes (at most 400), oldest first.
    pub acked_writes: Vec<AckedWrite>,
    pub kept_writes: u32,
    pub lost_writes: u32,
    /// The operations whose writes were lost, with their requests, as far as they can be told from concurrent ones.
    pub lost_operations: Vec<(OperationId, String)>,
    pub voters: u32,
    /// The protocol's own metrics.
    pub metrics: Vec<MetricFrame>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MetricFrame {
    pub label: Text,
    pub value: MetricValue,
    /// Whether it is displayed prominently.
    pub is_main: bool,
    /// Whether any value other than zero indicates a problem.
    pub is_bad: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MetricValue {
    Count(u64),
    Text(Text),
    /// A duration as of the frame's position. While it is running, it grows with the clock.
    Duration {
        elapsed: Span,
        is_running: bool,
    },
}

/// Servers that can reach each other, and the outcomes of the operations sent to them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartitionSide {
    pub members: Vec<NodeId>,
    pub ok: u32,
    pub failed: u32,
    pub indeterminate: u32,
}

/// A property and its status at the frame's position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PropertyFrame {
    /// The property's name: `acknowledged_writes_survive`.
    pub name: String,
    /// The property as a sentence.
    pub description: Text,
    pub kind: PropertyKind,
    /// How many checks so far were not vacuous.
    pub times_exercised: u64,
    pub violation: Option<Violation>,
    /// Since when and why the property is no longer checked.
    pub unchecked_reason: Option<Text>,
    pub known_problem: Option<KnownProblemFrame>,
}

/// A stall or flood that keeps a liveness property from holding, and that the real product has too.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownProblemFrame {
    pub name: String,
    pub summary: Text,
    pub explanation: Text,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PropertyKind {
    Always,
    Sometimes,
    Eventually,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    pub at: Position,
    pub message: Text,
    pub nodes: Vec<NodeId>,
}

impl Frame {
    /// Whether the stage shows a node. One that takes no part in the run is hidden, unless it is down or paused.
    pub fn shows(&self, node: &NodeFrame) -> bool {
        !node.view.is_idle || node.health != Health::Up || node.id.0 < self.membership.members && !node.is_absent
    }

    /// Returns the first outage that affects the whole cluster, such as a missing leader or quorum.
    pub fn cluster_outage(&self) -> Option<&Outage> {
        self.outages.iter().find(|outage| outage.waiter.is_none())
    }

    /// Returns the zones as settings.
    pub fn topology(&self) -> Topology {
        let mut topology = Topology::default();
        for (index, zone) in self.zones.iter().enumerate() {
            topology.add_zone(&zone.name);
            for id in &zone.members {
                topology.assign(&self.nodes[usize::from(id.0)].name, &zone.name);
            }
            for (other, rtt) in self.zones[..=index].iter().zip(&zone.round_trips) {
                rtt.iter().for_each(|rtt| topology.set_rtt(&other.name, &zone.name, *rtt));
            }
        }
        topology
    }

    pub fn roster(&self) -> Roster<()> {
        let mut roster = Roster::default();
        for node in &self.nodes {
            roster.add(node.kind, ());
        }
        roster
    }

    /// Returns a frame for tests: fully connected servers from n1 on, and clients connected to n1. All views are empty.
    pub fn cluster(servers: u16, clients: u16) -> Frame {
        let node = |id: u16| NodeFrame {
            id: NodeId(id),
            name: if id < servers { format!("n{}", id + 1) } else { format!("c{}", id - servers + 1) },
            own_name: None,
            kind: if id < servers { NodeKind::Server } else { NodeKind::Client },
            health: Health::Up,
            view: Default::default(),
            clock_offset: 0,
            clock_drift_ppm: 0,
            inbox_len: 0,
            unsynced_records: 0,
            actions: Vec::new(),
            armed_faults: Vec::new(),
            is_absent: false,
            is_starting: false,
        };
        let link = |(a, b)| LinkFrame {
            a: NodeId(a),
            b: NodeId(b),
            state: LinkState::Open,
            a_to_b: LinkDirection::default(),
            b_to_a: LinkDirection::default(),
        };
        let server_pairs = (0..servers).flat_map(|a| (a + 1..servers).map(move |b| (a, b)));
        let links = server_pairs.chain((0..clients).map(|client| (0, servers + client))).map(link).collect();
        Frame { nodes: (0..servers + clients).map(node).collect(), links, ..Frame::default() }
    }
}
