//! What can be chosen before a run, and the milestones that scripts wait for.

use collections::joined;
use machines::key_value::Word;
use raft::Raft;
use sim::{Flaw, Milestone, NodeId, OptionSpec, Protocol, Range, Settings, Span};
use swim::Swim;

const OWN_OPTIONS: [OptionSpec; 15] = [
    OptionSpec::number("servers", "3", 3, 7, "How many servers there are"),
    OptionSpec::number("spares", "0", 0, 3, "How many more there are that are switched off at first"),
    OptionSpec::number("clients", "3", 0, 30, "How many client agents there are, beside those of services"),
    OptionSpec::number(
        "datacenters",
        "1",
        1,
        2,
        "With 2, three more servers and the last client agent are far away and keep a store of their own",
    ),
    OptionSpec::number(
        "raft_multiplier",
        "5",
        1,
        10,
        "How patient servers are with each other: 1 for good machines, 5 unless told (raft_multiplier)",
    ),
    OptionSpec::choice(
        "lifeguard",
        "on",
        "Whether a member doubts itself before it accuses others: since Consul 0.7",
        &["on", "off"],
    ),
    OptionSpec::choice(
        "tcp_pings",
        "on",
        "Whether a member that does not answer packets is asked over a connection as well",
        &["on", "off"],
    ),
    OptionSpec::span("sync_interval", "60s", "How often an agent compares what it offers with the catalog"),
    OptionSpec {
        name: "session_ttl",
        title: "How long a session lasts by its agent's clock if it is not renewed; the servers wait twice as long",
        default: "15s",
        range: Range::Span { from: Span::seconds(10), to: Span::seconds(86_400) },
    },
    OptionSpec {
        name: "lock_delay",
        title: "How long a key is left alone after its session has ended (LockDelay)",
        default: "15s",
        range: Range::Span { from: Span::ZERO, to: Span::seconds(60) },
    },
    OptionSpec::choice(
        "behavior",
        "release",
        "What becomes of a session's keys when it ends (Behavior)",
        &["release", "delete"],
    ),
    OptionSpec {
        name: "session_checks",
        title: "What ends a session beside its time: that its host fails, or also the service that it offers",
        default: "host",
        range: Range::Choice(&["host", "service"]),
    },
    OptionSpec::span(
        "server_stabilization_time",
        "10s",
        "How long a server that comes has to be well until it has a vote",
    ),
    OptionSpec::choice(
        "cleanup_dead_servers",
        "on",
        "Whether a server that fails loses its vote, unless too many have failed",
        &["on", "off"],
    ),
    OptionSpec::span("request_timeout", "10s", "How long an agent waits for an answer"),
];

pub const OPTIONS: [OptionSpec; OWN_OPTIONS.len() + services::config::OPTIONS.len()] =
    joined(&OWN_OPTIONS, &services::config::OPTIONS);

const OWN_FLAWS: [Flaw; 3] = [
    Flaw {
        name: "no_lock_delay",
        title: "Whoever comes first gets a key as soon as its session has ended",
        violates: "freed_keys_are_left_alone",
        scenario: "no_lock_delay",
    },
    Flaw {
        name: "session_without_checks",
        title: "A session hangs on no check, and nobody has to renew it",
        violates: "no_lock_is_forgotten",
        scenario: "session_without_checks",
    },
    Flaw {
        name: "lock_index_anew",
        title: "Keys go with their sessions, and writes come with the LockIndex, which then begins anew",
        violates: "earlier_holders_are_refused",
        scenario: "lock_index_anew",
    },
];

pub const FLAWS: [Flaw; OWN_FLAWS.len() + services::config::FLAWS.len()] = joined(&OWN_FLAWS, &services::config::FLAWS);

pub const CORRECTED: &str = "catalog corrected";
pub const FAILED: &str = "member failed in the catalog";
pub const BACK: &str = "member back in the catalog";
pub const MOVED: &str = "agent turned to another server";

pub const SERVER_FOLLOWS: &str = "server follows";
pub const SERVER_VOTES: &str = "server has a vote";
pub const SERVER_REMOVED: &str = "server removed";

pub const GRANTED: &str = "lock taken";
pub const GIVEN_BACK: &str = "lock given back";
pub const LOST: &str = "lock lost";
pub const SESSION_OVER: &str = "session ended";
pub const UNRENEWED: &str = "session not renewed";
pub const ACCEPTED: &str = "write accepted";
pub const REFUSED: &str = "write refused";

const OWN: [Milestone; 14] = [
    Milestone { name: GRANTED, title: "An agent has a lock, as far as it knows" },
    Milestone { name: GIVEN_BACK, title: "An agent has given its lock back" },
    Milestone { name: LOST, title: "An agent has learned that it does not have its lock any more" },
    Milestone { name: SESSION_OVER, title: "An agent has learned that its session is over" },
    Milestone { name: UNRENEWED, title: "The leader ends a session that nobody has renewed" },
    Milestone { name: ACCEPTED, title: "The resource has taken a write" },
    Milestone { name: REFUSED, title: "The resource has seen a later holder and refuses a write" },
    Milestone { name: CORRECTED, title: "An agent finds that the catalog has something else than it offers" },
    Milestone {
        name: FAILED,
        title: "The leader hears by gossip that a member does not answer, and the catalog has it",
    },
    Milestone { name: BACK, title: "The leader hears by gossip that a member is there again, and the catalog has it" },
    Milestone { name: SERVER_FOLLOWS, title: "The leader sends a new server the log, without a vote for it yet" },
    Milestone { name: SERVER_VOTES, title: "A server has been well for long enough and is given a vote" },
    Milestone { name: SERVER_REMOVED, title: "The leader takes a server that has left out of those who vote" },
    Milestone { name: MOVED, title: "An agent turns to another server" },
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
