//! Options, seeded bugs and milestones.

use raft::Raft;
use services::Address;
use sim::concat;
use sim::{Milestone, NodeId, OptionRange, OptionSpec, Protocol, SeededBug, Settings, Span};

/// `cacheMillis`, the poll interval of a 1.x subscriber.
const DEFAULT_PULL: Span = Span::seconds(10);

const OWN_OPTIONS: [OptionSpec; 20] = [
    OptionSpec::number("servers", "3", 1, 7, "Number of servers"),
    OptionSpec::number("clients", "3", 0, 8, "Number of clients"),
    OptionSpec::choice(
        "sdk",
        "2.x",
        "Client SDK: a long-lived connection (2.x and 3.x), or heartbeats and UDP push (1.x)",
        &["2.x", "1.x"],
    ),
    OptionSpec::choice(
        "registration",
        "ephemeral",
        "Whether the service's instances register as ephemeral or persistent",
        &["ephemeral", "persistent"],
    ),
    OptionSpec::number(
        "protect_threshold",
        "0",
        0,
        100,
        "Protection threshold in percent: at or below it, all instances are reported healthy (protectThreshold)",
    ),
    OptionSpec::choice(
        "service_metadata",
        "off",
        "Whether services were created or edited in the console, which enables a protection threshold of 0",
        &["off", "on"],
    ),
    OptionSpec::choice(
        "push_empty_protection",
        "off",
        "Subscribers ignore a list without a usable instance (namingPushEmptyProtection)",
        &["off", "on"],
    ),
    OptionSpec::choice(
        "storage",
        "embedded",
        "Where configurations are stored: in Raft (embedded) or in an external database",
        &["embedded", "mysql"],
    ),
    OptionSpec::span(
        "shutdown_time",
        "2s",
        "How long a server keeps running after `stop` has closed its client connections",
    ),
    OptionSpec::span("beat", "5s", "Heartbeat interval (1.x), or idle time before a connection's health check (2.x)"),
    OptionSpec::span("beat_timeout", "15s", "Heartbeat timeout after which a 1.x instance is marked unhealthy"),
    OptionSpec::span("delete_timeout", "30s", "Heartbeat timeout after which a 1.x instance is removed"),
    OptionSpec {
        name: "pull",
        title: "Interval at which a subscriber polls the instance list; 0 is the SDK's default (1.x: 10 s, 2.x: never)",
        default: "0s",
        range: OptionRange::Span { from: Span::ZERO, to: Span::seconds(3_600) },
    },
    OptionSpec::span(
        "compare",
        "3min",
        "Interval at which a listener checks all its configurations, in addition to notifications",
    ),
    OptionSpec {
        name: "dump_all",
        title: "Interval at which a server reloads all configurations (full dump)",
        default: "360min",
        range: OptionRange::Span { from: Span::millis(100), to: Span::seconds(86_400) },
    },
    OptionSpec::number("snapshot_count", "10000", 1, 1_000_000, "Raft log entries between snapshots"),
    OptionSpec::choice(
        "judged",
        "off",
        "Check the registry and configurations for linearizability, which Nacos does not guarantee",
        &["off", "on"],
    ),
    OptionSpec::span("lock_ttl", "30s", "Lock TTL: how long a lock lasts without renewal"),
    OptionSpec::span("election_timeout", "5s", "Minimum Raft election timeout"),
    OptionSpec::span("request_timeout", "3s", "Client request timeout"),
];

const WITH_DISTRO: [OptionSpec; OWN_OPTIONS.len() + distro::config::OPTIONS.len()] =
    concat(&OWN_OPTIONS, &distro::config::OPTIONS);

pub const OPTIONS: [OptionSpec; WITH_DISTRO.len() + services::config::OPTIONS.len()] =
    concat(&WITH_DISTRO, &services::config::OPTIONS);

const OWN_FLAWS: [SeededBug; 8] = [
    SeededBug {
        name: "loads_before_it_serves",
        title: "A server rejects clients until it has loaded a Distro snapshot (an alternative fix for Nacos #15857)",
        violates: "every_server_answers",
        scenario: "loads_before_it_serves",
    },
    SeededBug {
        name: "index_lost",
        title: "Persistent instances restored from a snapshot are missing from the service index (Nacos #6684)",
        violates: "registrations_last",
        scenario: "gone_after_the_restart",
    },
    SeededBug {
        name: "told_once",
        title: "Servers reload a configuration only on a single notification from the publishing server (Nacos #4906)",
        violates: "configurations_come_right",
        scenario: "configuration_missed",
    },
    SeededBug {
        name: "clock_in_the_lock",
        title: "Each server expires locks by its local clock while applying the log (Nacos 3.0)",
        violates: "state_machine_safety",
        scenario: "clock_in_the_lock",
    },
    SeededBug {
        name: "anyone_unlocks",
        title: "Unlock does not check the lock's owner (Nacos 3.0)",
        violates: "only_the_holder_gives_back",
        scenario: "anyone_unlocks",
    },
    SeededBug {
        name: "switch_without_health_check",
        title: "A client switches servers after any failed request, without checking its connection first",
        violates: "reachable_clients_keep_instances",
        scenario: "needless_switch",
    },
    SeededBug {
        name: "redo_only_after_success",
        title: "A client records an instance for redo only after its registration has succeeded",
        violates: "ephemeral_instances_are_restored",
        scenario: "registration_forgotten",
    },
    SeededBug {
        name: "no_subscriber_redo",
        title: "A client does not subscribe again after a reconnect",
        violates: "subscribers_converge",
        scenario: "subscription_forgotten",
    },
];

const FLAWS_WITH_DISTRO: [SeededBug; OWN_FLAWS.len() + distro::config::SEEDED_BUGS.len()] =
    concat(&OWN_FLAWS, &distro::config::SEEDED_BUGS);

pub const FLAWS: [SeededBug; FLAWS_WITH_DISTRO.len() + services::config::SEEDED_BUGS.len()] =
    concat(&FLAWS_WITH_DISTRO, &services::config::SEEDED_BUGS);

pub const UNHEALTHY: &str = "instance unhealthy";
pub const REMOVED: &str = "instance removed";
pub const PUSHED: &str = "change pushed";
pub const PROTECTED: &str = "protection threshold reached";
pub const MOVED: &str = "client switched server";
pub const LOADED: &str = "configuration loaded";
pub const RECEIVED: &str = "configuration received";
pub const LOCKED: &str = "lock acquired";
pub const LOST: &str = "lock lost";
pub const LOCK_EXPIRED: &str = "lock expired";
pub const PUSH_RETRIED: &str = "push retried";
pub const IGNORED: &str = "empty list ignored";
pub const FELL_BACK: &str = "local snapshot used";
pub const START_FAILED: &str = "startup failed";

const OWN: [Milestone; 14] = [
    Milestone {
        name: UNHEALTHY,
        title: "A server marked an instance unhealthy after missed heartbeats or failed probes",
    },
    Milestone { name: REMOVED, title: "A server removed the instances of a client that timed out" },
    Milestone { name: PUSHED, title: "A server pushed a service's new instance list to its subscribers" },
    Milestone { name: PROTECTED, title: "Too few instances are healthy, so all are reported healthy" },
    Milestone { name: MOVED, title: "A client switched to another server" },
    Milestone { name: LOADED, title: "A server started serving a new value of a configuration" },
    Milestone { name: RECEIVED, title: "A listener received a new value of a configuration" },
    Milestone { name: LOCKED, title: "A client acquired a lock" },
    Milestone { name: LOST, title: "A client learned that it no longer holds its lock" },
    Milestone { name: LOCK_EXPIRED, title: "The leader expired a lock that was not renewed" },
    Milestone { name: PUSH_RETRIED, title: "A server repeated a push that the subscriber had not acknowledged" },
    Milestone { name: IGNORED, title: "Empty-push protection kept a subscriber's old instance list" },
    Milestone { name: FELL_BACK, title: "A client could not read a configuration and used its local snapshot" },
    Milestone { name: START_FAILED, title: "A server could not start because MySQL is unreachable" },
];

const RAFT: &[Milestone] = raft::config::MILESTONES;
const WITH_RAFT: [Milestone; RAFT.len() + OWN.len()] = concat(RAFT, &OWN);
const INNER: [Milestone; WITH_RAFT.len() + distro::config::MILESTONES.len()] =
    concat(&WITH_RAFT, &distro::config::MILESTONES);

pub const MILESTONES: [Milestone; INNER.len() + services::config::MILESTONES.len()] =
    concat(&INNER, &services::config::MILESTONES);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub raft: raft::Config,
    pub distro: distro::Config,
    pub services: services::Config,
    pub clients: u16,
    /// The external database, if configurations are stored there. It comes last in the roster.
    pub mysql: Option<NodeId>,
    /// Whether clients are 2.x, with a long-lived connection, rather than 1.x.
    pub is_grpc: bool,
    pub is_persistent: bool,
    /// In percent. `None` if services have no metadata, which is the case when they were created by registering.
    pub protect_threshold: Option<u32>,
    pub push_empty_protection: bool,
    pub shutdown_time: Span,
    pub beat: Span,
    pub beat_timeout: Span,
    pub delete_timeout: Span,
    /// `None` if subscribers do not poll.
    pub pull: Option<Span>,
    pub request_timeout: Span,
    pub compare: Span,
    pub dump_all: Span,
    pub lock_ttl: Span,
    pub is_checked: bool,
    pub flaws: Flaws,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Flaws {
    pub loads_before_it_serves: bool,
    pub index_lost: bool,
    pub told_once: bool,
    pub clock_in_the_lock: bool,
    pub anyone_unlocks: bool,
    pub switch_without_health_check: bool,
    pub redo_only_after_success: bool,
    pub no_subscriber_redo: bool,
}

impl Config {
    /// The roster has the servers, the clients, the nodes of the service, and MySQL, in this order.
    pub fn new(settings: &Settings) -> Config {
        let named = [
            ("voters", "servers"),
            ("election_timeout", "election_timeout"),
            ("lease", "election_timeout"),
            ("request_timeout", "request_timeout"),
            ("snapshot_count", "snapshot_count"),
        ];
        let mut raft = raft::Config::new(&settings.for_child(Raft::options(), &named));
        raft.use_jraft_rules();
        let clients = settings.number("clients") as u16;
        let servers = raft.server_count();
        let services = services::Config::new(settings, servers + clients);
        let nodes = servers + clients + services.role_counts().iter().map(|(.., count)| count).sum::<u16>();
        let is_grpc = settings.is("sdk", "2.x");
        let threshold = settings.number("protect_threshold") as u32;
        Config {
            raft,
            distro: distro::Config::new(settings, servers),
            services,
            clients,
            mysql: settings.is("storage", "mysql").then_some(NodeId(nodes)),
            is_grpc,
            is_persistent: settings.is("registration", "persistent"),
            protect_threshold: (threshold > 0 || settings.is("service_metadata", "on")).then_some(threshold),
            push_empty_protection: settings.is("push_empty_protection", "on"),
            shutdown_time: settings.span("shutdown_time"),
            beat: settings.span("beat"),
            beat_timeout: settings.span("beat_timeout"),
            delete_timeout: settings.span("delete_timeout"),
            pull: match settings.span("pull") {
                Span::ZERO => (!is_grpc).then_some(DEFAULT_PULL),
                interval => Some(interval),
            },
            request_timeout: settings.span("request_timeout"),
            compare: settings.span("compare"),
            dump_all: settings.span("dump_all"),
            lock_ttl: settings.span("lock_ttl"),
            is_checked: settings.is("judged", "on"),
            flaws: Flaws {
                loads_before_it_serves: settings.has_bug("loads_before_it_serves"),
                index_lost: settings.has_bug("index_lost"),
                told_once: settings.has_bug("told_once"),
                clock_in_the_lock: settings.has_bug("clock_in_the_lock"),
                anyone_unlocks: settings.has_bug("anyone_unlocks"),
                switch_without_health_check: settings.has_bug("switch_without_health_check"),
                redo_only_after_success: settings.has_bug("redo_only_after_success"),
                no_subscriber_redo: settings.has_bug("no_subscriber_redo"),
            },
        }
    }

    /// `NamingUtils.checkInstanceIsLegal`: a 1.x instance must beat at least once within each of its timeouts.
    pub fn is_beat_valid(&self) -> bool {
        self.is_grpc || self.beat <= self.beat_timeout.min(self.delete_timeout)
    }

    /// The node on which the instance with this address runs.
    pub fn node(&self, address: &str) -> Option<NodeId> {
        match (Address::parse(address), address.strip_prefix('c').and_then(|number| number.parse::<u16>().ok())) {
            (Some(address), _) => Some(self.services.node(address.instance)),
            (None, Some(client)) => Some(NodeId(self.raft.server_count() + client.checked_sub(1)?)),
            (None, None) => None,
        }
    }
}
