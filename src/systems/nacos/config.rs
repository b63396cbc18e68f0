//! What can be chosen before a run, flaws, and the milestones that scripts wait for.

use raft::Raft;
use services::Address;
use sim::joined;
use sim::{Flaw, Milestone, NodeId, OptionSpec, Protocol, Range, Settings, Span};

const OWN_OPTIONS: [OptionSpec; 16] = [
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
    OptionSpec::span("beat", "5s", "Client heartbeat interval"),
    OptionSpec::span("beat_timeout", "15s", "Heartbeat timeout after which a 1.x instance is marked unhealthy"),
    OptionSpec::span("delete_timeout", "30s", "Heartbeat timeout after which a 1.x instance is removed"),
    OptionSpec::span("pull", "10s", "Interval at which a subscriber polls the instance list, in addition to pushes"),
    OptionSpec::span(
        "compare",
        "5min",
        "Interval at which a listener checks all its configurations, in addition to notifications",
    ),
    OptionSpec {
        name: "dump_all",
        title: "Interval at which a server reloads all configurations (full dump)",
        default: "360min",
        range: Range::Span { from: Span::millis(100), to: Span::seconds(86_400) },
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
    joined(&OWN_OPTIONS, &distro::config::OPTIONS);

pub const OPTIONS: [OptionSpec; WITH_DISTRO.len() + services::config::OPTIONS.len()] =
    joined(&WITH_DISTRO, &services::config::OPTIONS);

const OWN_FLAWS: [Flaw; 5] = [
    Flaw {
        name: "loads_before_it_serves",
        title: "A server rejects clients until it has loaded a Distro snapshot (an alternative fix for Nacos #15857)",
        violates: "every_server_answers",
        scenario: "loads_before_it_serves",
    },
    Flaw {
        name: "index_lost",
        title: "Persistent instances restored from a snapshot are missing from the service index (Nacos #6684)",
        violates: "registrations_last",
        scenario: "gone_after_the_restart",
    },
    Flaw {
        name: "told_once",
        title: "Servers reload a configuration only on a single notification from the publishing server (Nacos #4906)",
        violates: "configurations_come_right",
        scenario: "configuration_missed",
    },
    Flaw {
        name: "clock_in_the_lock",
        title: "Each server expires locks by its local clock while applying the log (Nacos 3.0)",
        violates: "state_machine_safety",
        scenario: "clock_in_the_lock",
    },
    Flaw {
        name: "anyone_unlocks",
        title: "Unlock does not check the lock's owner (Nacos 3.0)",
        violates: "only_the_holder_gives_back",
        scenario: "anyone_unlocks",
    },
];

const WITH_DISTROS: [Flaw; OWN_FLAWS.len() + distro::config::FLAWS.len()] = joined(&OWN_FLAWS, &distro::config::FLAWS);

pub const FLAWS: [Flaw; WITH_DISTROS.len() + services::config::FLAWS.len()] =
    joined(&WITH_DISTROS, &services::config::FLAWS);

pub const UNHEALTHY: &str = "instance unhealthy";
pub const REMOVED: &str = "instance removed";
pub const PUSHED: &str = "change pushed";
pub const PROTECTED: &str = "protection threshold reached";
pub const MOVED: &str = "client switched server";
pub const LOADED: &str = "configuration loaded";
pub const HEARD: &str = "configuration received";
pub const LOCKED: &str = "lock acquired";
pub const LOST: &str = "lock lost";
pub const LOCK_OVER: &str = "lock expired";

const OWN: [Milestone; 10] = [
    Milestone {
        name: UNHEALTHY,
        title: "A server marked an instance unhealthy after missed heartbeats or failed probes",
    },
    Milestone { name: REMOVED, title: "A server removed the instances of a client that timed out" },
    Milestone { name: PUSHED, title: "A server pushed a service's new instance list to its subscribers" },
    Milestone { name: PROTECTED, title: "Too few instances are healthy, so all are reported healthy" },
    Milestone { name: MOVED, title: "A client switched to another server" },
    Milestone { name: LOADED, title: "A server started serving a new value of a configuration" },
    Milestone { name: HEARD, title: "A listener received a new value of a configuration" },
    Milestone { name: LOCKED, title: "A client acquired a lock" },
    Milestone { name: LOST, title: "A client learned that it no longer holds its lock" },
    Milestone { name: LOCK_OVER, title: "The leader expired a lock that was not renewed" },
];

const RAFTS: &[Milestone] = raft::config::MILESTONES;
const WITH_RAFT: [Milestone; RAFTS.len() + OWN.len()] = joined(RAFTS, &OWN);
const INNER: [Milestone; WITH_RAFT.len() + distro::config::MILESTONES.len()] =
    joined(&WITH_RAFT, &distro::config::MILESTONES);

pub const MILESTONES: [Milestone; INNER.len() + services::config::MILESTONES.len()] =
    joined(&INNER, &services::config::MILESTONES);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub raft: raft::Config,
    pub distro: distro::Config,
    pub services: services::Config,
    pub clients: u16,
    /// Clients have a connection that tells whether they are there.
    pub by_connection: bool,
    pub is_persistent: bool,
    pub protect_threshold: u32,
    pub beat: Span,
    pub beat_timeout: Span,
    pub delete_timeout: Span,
    pub pull: Span,
    pub request_timeout: Span,
    pub compare: Span,
    pub dump_all: Span,
    pub lock_ttl: Span,
    pub is_judged: bool,
    pub flaws: Flaws,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Flaws {
    pub loads_before_it_serves: bool,
    pub index_lost: bool,
    pub told_once: bool,
    pub clock_in_the_lock: bool,
    pub anyone_unlocks: bool,
}

impl Config {
    /// Servers come first in the roster, then clients, and who takes part in a service.
    pub fn new(settings: &Settings) -> Config {
        let named = [
            ("voters", "servers"),
            ("election_timeout", "election_timeout"),
            ("lease", "election_timeout"),
            ("request_timeout", "request_timeout"),
            ("snapshot_count", "snapshot_count"),
        ];
        let mut raft = raft::Config::new(&settings.for_part(Raft::options(), &named));
        // As sofa-jraft does: a tenth of the time-out, and a leader gives up before others begin.
        raft.heartbeat = Span((raft.election_timeout.0 / 10).max(1));
        raft.lease = Span(raft.election_timeout.0 / 10 * 9);
        raft.members_appended = true;
        let clients = settings.number("clients") as u16;
        let servers = raft.servers();
        Config {
            raft,
            distro: distro::Config::new(settings, servers),
            services: services::Config::new(settings, servers + clients),
            clients,
            by_connection: settings.is("sdk", "2.x"),
            is_persistent: settings.is("registration", "persistent"),
            protect_threshold: settings.number("protect_threshold") as u32,
            beat: settings.span("beat"),
            beat_timeout: settings.span("beat_timeout"),
            delete_timeout: settings.span("delete_timeout"),
            pull: settings.span("pull"),
            request_timeout: settings.span("request_timeout"),
            compare: settings.span("compare"),
            dump_all: settings.span("dump_all"),
            lock_ttl: settings.span("lock_ttl"),
            is_judged: settings.is("judged", "on"),
            flaws: Flaws {
                loads_before_it_serves: settings.has_flaw("loads_before_it_serves"),
                index_lost: settings.has_flaw("index_lost"),
                told_once: settings.has_flaw("told_once"),
                clock_in_the_lock: settings.has_flaw("clock_in_the_lock"),
                anyone_unlocks: settings.has_flaw("anyone_unlocks"),
            },
        }
    }

    /// Where an instance is.
    pub fn node(&self, address: &str) -> Option<NodeId> {
        match (Address::parse(address), address.strip_prefix('c').and_then(|number| number.parse::<u16>().ok())) {
            (Some(address), _) => Some(self.services.node(address.instance)),
            (None, Some(client)) => Some(NodeId(self.raft.servers() + client.checked_sub(1)?)),
            (None, None) => None,
        }
    }
}
