//! Options, seeded bugs and milestones.

use raft::Raft;
use services::Address;
use sim::{Milestone, NodeId, OptionRange, OptionSpec, Protocol, SeededBug, Settings, Span, concat_slices};

/// `cacheMillis`, the poll interval of a 1.x subscriber.
const DEFAULT_POLL_INTERVAL: Span = Span::seconds(10);

const OWN_OPTIONS: &[OptionSpec] = &[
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
        "Where configurations are stored: in Raft (embedded), or in MySQL. A real cluster defaults to MySQL, where publishing needs no Raft majority",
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

pub const OPTIONS: &[OptionSpec] = concat_slices![OWN_OPTIONS, distro::config::OPTIONS, services::config::OPTIONS];

const OWN_SEEDED_BUGS: &[SeededBug] = &[
    SeededBug {
        name: "loads_before_it_serves",
        title: "A server rejects clients until it has loaded a Distro snapshot (an alternative fix for Nacos #15857)",
        violates: "servers_stay_available",
        scenario: "loads_before_it_serves",
    },
    SeededBug {
        name: "index_lost",
        title: "Persistent instances restored from a snapshot are missing from the service index (Nacos #6684)",
        violates: "registrations_converge",
        scenario: "gone_after_the_restart",
    },
    SeededBug {
        name: "told_once",
        title: "Servers reload a configuration only on a single notification from the publishing server (Nacos #4906)",
        violates: "configurations_converge",
        scenario: "configuration_missed",
    },
    SeededBug {
        name: "clock_in_the_lock",
        title: "Servers expire locks by their own clocks while applying the log. Nacos always does; this only turns on the check",
        violates: "state_machine_safety",
        scenario: "clock_in_the_lock",
    },
    SeededBug {
        name: "anyone_unlocks",
        title: "Unlock does not check the lock's owner (Nacos 3.0)",
        violates: "only_the_holder_releases",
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

pub const SEEDED_BUGS: &[SeededBug] =
    concat_slices![OWN_SEEDED_BUGS, distro::config::SEEDED_BUGS, services::config::SEEDED_BUGS];

pub const INSTANCE_UNHEALTHY: &str = "instance unhealthy";
pub const INSTANCE_REMOVED: &str = "instance removed";
pub const CHANGE_PUSHED: &str = "change pushed";
pub const PROTECTION_REACHED: &str = "protection threshold reached";
pub const SERVER_SWITCHED: &str = "client switched server";
pub const CONFIG_LOADED: &str = "configuration loaded";
pub const CONFIG_RECEIVED: &str = "configuration received";
pub const LOCK_ACQUIRED: &str = "lock acquired";
pub const LOCK_LOST: &str = "lock lost";
pub const LOCK_EXPIRED: &str = "lock expired";
pub const WATCHDOG_STOPPED: &str = "watchdog stopped";
pub const PUSH_RETRIED: &str = "push retried";
pub const EMPTY_LIST_IGNORED: &str = "empty list ignored";
pub const LOCAL_SNAPSHOT_USED: &str = "local snapshot used";
pub const START_FAILED: &str = "startup failed";

const OWN_MILESTONES: &[Milestone] = &[
    Milestone {
        name: INSTANCE_UNHEALTHY,
        title: "A server marked an instance unhealthy after missed heartbeats or failed probes",
    },
    Milestone { name: INSTANCE_REMOVED, title: "A server removed the instances of a client that timed out" },
    Milestone { name: CHANGE_PUSHED, title: "A server pushed a service's new instance list to its subscribers" },
    Milestone { name: PROTECTION_REACHED, title: "Too few instances are healthy, so all are reported healthy" },
    Milestone { name: SERVER_SWITCHED, title: "A client switched to another server" },
    Milestone { name: CONFIG_LOADED, title: "A server started serving a new value of a configuration" },
    Milestone { name: CONFIG_RECEIVED, title: "A listener received a new value of a configuration" },
    Milestone { name: LOCK_ACQUIRED, title: "A client acquired a lock" },
    Milestone { name: LOCK_LOST, title: "A client's unlock was rejected, because it no longer held the lock" },
    Milestone { name: LOCK_EXPIRED, title: "The leader released a lock whose deadline had passed by its clock" },
    Milestone { name: WATCHDOG_STOPPED, title: "A client stopped renewing a lock after one failed renewal" },
    Milestone { name: PUSH_RETRIED, title: "A server repeated a push that the subscriber had not acknowledged" },
    Milestone { name: EMPTY_LIST_IGNORED, title: "Empty-push protection kept a subscriber's old instance list" },
    Milestone {
        name: LOCAL_SNAPSHOT_USED,
        title: "A client could not read a configuration and used its local snapshot",
    },
    Milestone { name: START_FAILED, title: "A server could not start because MySQL is unreachable" },
];

pub const MILESTONES: &[Milestone] =
    concat_slices![raft::config::MILESTONES, OWN_MILESTONES, distro::config::MILESTONES, services::config::MILESTONES];

/// The parsed options of a run.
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
    pub beat_interval: Span,
    pub beat_timeout: Span,
    pub delete_timeout: Span,
    /// `None` if subscribers do not poll.
    pub poll_interval: Option<Span>,
    pub request_timeout: Span,
    pub compare_interval: Span,
    pub dump_all_interval: Span,
    pub lock_ttl: Span,
    pub checks_linearizability: bool,
    pub bugs: Bugs,
}

/// The enabled seeded bugs. [`SEEDED_BUGS`] describes them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub rejects_until_loaded: bool,
    pub index_lost: bool,
    pub notifies_once: bool,
    pub compares_lock_results: bool,
    pub skips_owner_check: bool,
    pub switch_without_health_check: bool,
    pub redo_only_after_success: bool,
    pub no_subscriber_redo: bool,
}

impl Config {
    /// The roster has the servers, the clients, the nodes of the service, and MySQL, in this order.
    pub fn new(settings: &Settings) -> Config {
        let raft_options = [
            ("voters", "servers"),
            ("election_timeout", "election_timeout"),
            ("lease", "election_timeout"),
            ("request_timeout", "request_timeout"),
            ("snapshot_count", "snapshot_count"),
        ];
        let mut raft = raft::Config::new(&settings.for_child(Raft::OPTIONS, &raft_options));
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
            beat_interval: settings.span("beat"),
            beat_timeout: settings.span("beat_timeout"),
            delete_timeout: settings.span("delete_timeout"),
            poll_interval: match settings.span("pull") {
                Span::ZERO => (!is_grpc).then_some(DEFAULT_POLL_INTERVAL),
                interval => Some(interval),
            },
            request_timeout: settings.span("request_timeout"),
            compare_interval: settings.span("compare"),
            dump_all_interval: settings.span("dump_all"),
            lock_ttl: settings.span("lock_ttl"),
            checks_linearizability: settings.is("judged", "on"),
            bugs: Bugs {
                rejects_until_loaded: settings.has_bug("loads_before_it_serves"),
                index_lost: settings.has_bug("index_lost"),
                notifies_once: settings.has_bug("told_once"),
                compares_lock_results: settings.has_bug("clock_in_the_lock"),
                skips_owner_check: settings.has_bug("anyone_unlocks"),
                switch_without_health_check: settings.has_bug("switch_without_health_check"),
                redo_only_after_success: settings.has_bug("redo_only_after_success"),
                no_subscriber_redo: settings.has_bug("no_subscriber_redo"),
            },
        }
    }

    /// Whether a 1.x instance sends a heartbeat within each of its timeouts (`NamingUtils.checkInstanceIsLegal`).
    pub fn is_beat_valid(&self) -> bool {
        self.is_grpc || self.beat_interval <= self.beat_timeout.min(self.delete_timeout)
    }

    /// The node on which the instance with this address runs.
    pub fn node_of_address(&self, address: &str) -> Option<NodeId> {
        match Address::parse(address) {
            Some(address) => Some(self.services.node(address.instance)),
            None if address.starts_with('c') => crate::Nacos::roster(self).find(address),
            None => None,
        }
    }
}
