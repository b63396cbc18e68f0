//! What can be chosen before a run, and the milestones that scripts wait for.

use machines::key_value::Word;
use raft::Raft;
use sim::joined;
use sim::{Flaw, Milestone, NodeId, OptionSpec, Protocol, Range, Settings, Span};
use swim::Swim;

const OWN_OPTIONS: [OptionSpec; 15] = [
    OptionSpec::number("servers", "3", 3, 7, "Number of servers"),
    OptionSpec::number("spares", "0", 0, 3, "Number of spare servers, which start powered off"),
    OptionSpec::number("clients", "3", 0, 30, "Number of client agents, not counting service instances and callers"),
    OptionSpec::number(
        "datacenters",
        "1",
        1,
        2,
        "Number of datacenters; dc2 has three servers, the last client agent and its own store",
    ),
    OptionSpec::number(
        "raft_multiplier",
        "5",
        1,
        10,
        "Scales Raft's timeouts (raft_multiplier): 5 by default, 1 for fast production hardware",
    ),
    OptionSpec::choice(
        "lifeguard",
        "on",
        "Lifeguard (since Consul 0.7): an unhealthy agent probes more slowly, and an unconfirmed suspicion lasts longer",
        &["on", "off"],
    ),
    OptionSpec::choice(
        "tcp_pings",
        "on",
        "Fall back to a TCP ping when a UDP ping is not acknowledged",
        &["on", "off"],
    ),
    OptionSpec::span(
        "sync_interval",
        "60s",
        "Anti-entropy interval: how often an agent syncs its local services to the catalog",
    ),
    OptionSpec {
        name: "session_ttl",
        title: "Session TTL; the leader invalidates a session that is not renewed for twice this time",
        default: "15s",
        range: Range::Span { from: Span::seconds(10), to: Span::seconds(86_400) },
    },
    OptionSpec {
        name: "lock_delay",
        title: "How long a key cannot be acquired after its session is invalidated (LockDelay)",
        default: "15s",
        range: Range::Span { from: Span::ZERO, to: Span::seconds(60) },
    },
    OptionSpec::choice(
        "behavior",
        "release",
        "Whether a session's keys are released or deleted when it is invalidated (Behavior)",
        &["release", "delete"],
    ),
    OptionSpec {
        name: "session_checks",
        title: "Health checks bound to a session: the node's serfHealth only, or also its service's check",
        default: "host",
        range: Range::Choice(&["host", "service"]),
    },
    OptionSpec::span(
        "server_stabilization_time",
        "10s",
        "How long a new server must be healthy before Autopilot promotes it to voter",
    ),
    OptionSpec::choice(
        "cleanup_dead_servers",
        "on",
        "Whether Autopilot removes failed servers from the Raft configuration, unless too many have failed",
        &["on", "off"],
    ),
    OptionSpec::span("request_timeout", "10s", "Timeout of an agent's requests"),
];

pub const OPTIONS: [OptionSpec; OWN_OPTIONS.len() + services::config::OPTIONS.len()] =
    joined(&OWN_OPTIONS, &services::config::OPTIONS);

const OWN_FLAWS: [Flaw; 3] = [
    Flaw {
        name: "no_lock_delay",
        title: "No lock-delay: a key can be acquired as soon as its session is invalidated",
        violates: "freed_keys_are_left_alone",
        scenario: "no_lock_delay",
    },
    Flaw {
        name: "session_without_checks",
        title: "Sessions are created without health checks or a TTL",
        violates: "no_lock_is_forgotten",
        scenario: "session_without_checks",
    },
    Flaw {
        name: "lock_index_anew",
        title: "LockIndex is used as the fencing token, but resets because keys are deleted with their session",
        violates: "earlier_holders_are_refused",
        scenario: "lock_index_anew",
    },
];

pub const FLAWS: [Flaw; OWN_FLAWS.len() + services::config::FLAWS.len()] = joined(&OWN_FLAWS, &services::config::FLAWS);

pub const CORRECTED: &str = "catalog corrected";
pub const FAILED: &str = "serfHealth critical";
pub const BACK: &str = "serfHealth passing";
pub const MOVED: &str = "switched server";

pub const SERVER_FOLLOWS: &str = "non-voter added";
pub const SERVER_VOTES: &str = "promoted to voter";
pub const SERVER_REMOVED: &str = "server removed";

pub const GRANTED: &str = "lock acquired";
pub const GIVEN_BACK: &str = "lock released";
pub const LOST: &str = "lock lost";
pub const SESSION_OVER: &str = "session ended";
pub const UNRENEWED: &str = "session expired";
pub const ACCEPTED: &str = "write accepted";
pub const REFUSED: &str = "write rejected";

const OWN: [Milestone; 14] = [
    Milestone { name: GRANTED, title: "An agent learned that it acquired a lock" },
    Milestone { name: GIVEN_BACK, title: "An agent released its lock" },
    Milestone { name: LOST, title: "An agent learned that it lost its lock" },
    Milestone {
        name: SESSION_OVER,
        title: "An agent found that its session was invalidated or could not be renewed in time",
    },
    Milestone { name: UNRENEWED, title: "The leader invalidated a session whose TTL expired" },
    Milestone { name: ACCEPTED, title: "The resource accepted a write" },
    Milestone { name: REFUSED, title: "The resource rejected a write because it has seen a higher fencing token" },
    Milestone { name: CORRECTED, title: "Anti-entropy found that the catalog differs from the agent's local services" },
    Milestone {
        name: FAILED,
        title: "Gossip reported a member as failed, and the leader marked its serfHealth check critical",
    },
    Milestone {
        name: BACK,
        title: "Gossip reported a member as alive again, and the leader marked its serfHealth check passing",
    },
    Milestone { name: SERVER_FOLLOWS, title: "The leader added a new server as a non-voter" },
    Milestone { name: SERVER_VOTES, title: "Autopilot promoted a server to voter after the stabilization time" },
    Milestone { name: SERVER_REMOVED, title: "The leader removed a departed server from the Raft configuration" },
    Milestone { name: MOVED, title: "An agent switched to another server" },
];

const RAFTS: &[Milestone] = raft::config::MILESTONES;
const GOSSIPS: &[Milestone] = swim::config::MILESTONES;
const WITH_GOSSIP: [Milestone; RAFTS.len() + GOSSIPS.len()] = joined(RAFTS, GOSSIPS);
const WITHOUT_SERVICES: [Milestone; WITH_GOSSIP.len() + OWN.len()] = joined(&WITH_GOSSIP, &OWN);

pub const MILESTONES: [Milestone; WITHOUT_SERVICES.len() + services::config::MILESTONES.len()] =
    joined(&WITHOUT_SERVICES, &services::config::MILESTONES);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Flaws {
    pub no_lock_delay: bool,
    pub session_without_checks: bool,
    pub lock_index_anew: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub raft: raft::Config,
    pub gossip: swim::Config,
    pub services: services::Config,
    pub clients: u16,
    /// Until a new server has a vote; and whether one that fails loses its own.
    pub stabilization: Span,
    pub buries_servers: bool,
    pub sync_interval: Span,
    pub request_timeout: Span,
    /// In whole seconds, as the other.
    pub session_ttl: u64,
    pub lock_delay: u64,
    /// Sessions end with the service that their host offers.
    pub hangs_on_service: bool,
    /// Keys go with their sessions.
    pub deletes: bool,
    pub flaws: Flaws,
}

impl Config {
    /// Servers come first in the roster, then client agents, and who takes part in a service.
    pub fn new(settings: &Settings) -> Config {
        let named = [("voters", "servers"), ("spares", "spares"), ("request_timeout", "request_timeout")];
        let mut raft = raft::Config::new(&settings.for_part(Raft::options(), &named));
        let multiplier = settings.number("raft_multiplier");
        raft.heartbeat = Span::millis(100 * multiplier);
        raft.election_timeout = Span::seconds(multiplier);
        raft.lease = Span::millis(500 * multiplier);
        raft.members_appended = true;
        (raft.snapshot_count, raft.catch_up) = (8_192, 10_240);
        raft.has_two_clusters = settings.number("datacenters") == 2;
        if raft.has_two_clusters {
            raft.spares = FAR_SERVERS;
        }
        let clients = settings.number("clients") as u16;
        let services = services::Config::new(settings, raft.servers() + clients);
        let named = [("lifeguard", "lifeguard"), ("tcp_pings", "tcp_pings")];
        let mut gossip = swim::Config::new(&settings.for_part(Swim::options(), &named));
        gossip.agents = services.first + services.parts().iter().map(|(_, _, count)| count).sum::<u16>();
        (gossip.seeds, gossip.seeks_all) = (raft.voters, true);
        gossip.are_apart = raft.has_two_clusters;
        let far_clients = u16::from(gossip.are_apart).min(clients);
        gossip.strangers = [(raft.voters, raft.spares), (raft.servers() + clients - far_clients, far_clients)];
        gossip.reconnect_timeout = FORGOTTEN;
        let seconds = |name| settings.span(name).0.div_ceil(1_000_000);
        Config {
            raft,
            gossip,
            services,
            clients,
            stabilization: settings.span("server_stabilization_time"),
            buries_servers: settings.is("cleanup_dead_servers", "on"),
            sync_interval: settings.span("sync_interval"),
            request_timeout: settings.span("request_timeout"),
            session_ttl: seconds("session_ttl"),
            lock_delay: seconds("lock_delay"),
            hangs_on_service: settings.is("session_checks", "service"),
            deletes: settings.is("behavior", "delete") || settings.has_flaw("lock_index_anew"),
            flaws: Flaws {
                no_lock_delay: settings.has_flaw("no_lock_delay"),
                session_without_checks: settings.has_flaw("session_without_checks"),
                lock_index_anew: settings.has_flaw("lock_index_anew"),
            },
        }
    }

    /// It stands behind all who gossip.
    pub fn resource(&self) -> NodeId {
        NodeId(self.gossip.agents)
    }

    /// Whether it is in the second datacenter.
    pub fn is_far(&self, id: NodeId) -> bool {
        self.gossip.are_apart && self.gossip.is_stranger(id)
    }

    /// The server to which an agent turns first.
    pub fn home(&self, id: NodeId) -> NodeId {
        let servers: Vec<NodeId> =
            self.raft.founders(NodeId(if self.is_far(id) { self.raft.voters } else { 0 })).collect();
        servers[usize::from(id.0 - self.raft.servers()) % servers.len()]
    }

    /// The servers of one datacenter.
    pub fn servers(&self, are_far: bool) -> impl Iterator<Item = NodeId> + use<> {
        let config = *self;
        self.raft.server_ids().filter(move |id| config.is_far(*id) == are_far)
    }

    /// The names of all hosts, by which the catalog has them.
    pub fn name(&self, id: NodeId) -> Word {
        super::Consul::roster(self).name(id).into()
    }
}

const FAR_SERVERS: u16 = 3;
/// How long a failed member is sought before it is forgotten.
const FORGOTTEN: Span = Span::seconds(72 * 3_600);
