//! What can be chosen before a run, flaws, and the milestones that scripts wait for.

use collections::joined;
use raft::Raft;
use services::Address;
use sim::{Flaw, Milestone, NodeId, OptionSpec, Protocol, Range, Settings, Span};

const OWN_OPTIONS: [OptionSpec; 16] = [
    OptionSpec::number("servers", "3", 1, 7, "How many servers the cluster has"),
    OptionSpec::number("clients", "3", 0, 8, "How many clients there are"),
    OptionSpec::choice(
        "sdk",
        "2.x",
        "How clients speak: by a connection (2.x and 3.x), or by heartbeats, and are told of changes by UDP (1.x)",
        &["2.x", "1.x"],
    ),
    OptionSpec::choice(
        "registration",
        "ephemeral",
        "Whether instances of the service are known while they live, or until they are taken back",
        &["ephemeral", "persistent"],
    ),
    OptionSpec::number(
        "protect_threshold",
        "0",
        0,
        100,
        "If at most so many of a hundred instances are healthy, all are said to be (protectThreshold)",
    ),
    OptionSpec::span("beat", "5s", "How often a client says that it is there"),
    OptionSpec::span("beat_timeout", "15s", "After which silence an instance of 1.x is unhealthy"),
    OptionSpec::span("delete_timeout", "30s", "After which silence an instance of 1.x is removed"),
    OptionSpec::span("pull", "10s", "How often a client asks again who is there, whatever it was told"),
    OptionSpec::span(
        "compare",
        "5min",
        "How often a client asks whether what it listens to has changed, whatever it was told",
    ),
    OptionSpec {
        name: "dump_all",
        title: "How often a server loads all configurations anew",
        default: "360min",
        range: Range::Span { from: Span::millis(100), to: Span::seconds(86_400) },
    },
    OptionSpec::number("snapshot_count", "10000", 1, 1_000_000, "Entries of the log between two snapshots"),
    OptionSpec::choice(
        "judged",
        "off",
        "Whether a judge holds the registry and configurations to what nobody promises: that a change is seen everywhere at once",
        &["off", "on"],
    ),
    OptionSpec::span("lock_ttl", "30s", "How long a lock lasts that nobody renews"),
    OptionSpec::span("election_timeout", "5s", "How long a server bears silence of Raft's leader, at least"),
    OptionSpec::span("request_timeout", "3s", "How long a client waits for an answer"),
];

const WITH_DISTRO: [OptionSpec; OWN_OPTIONS.len() + distro::config::OPTIONS.len()] =
    joined(&OWN_OPTIONS, &distro::config::OPTIONS);

pub const OPTIONS: [OptionSpec; WITH_DISTRO.len() + services::config::OPTIONS.len()] =
    joined(&WITH_DISTRO, &services::config::OPTIONS);

const OWN_FLAWS: [Flaw; 5] = [
    Flaw {
        name: "loads_before_it_serves",
        title: "A server that has not loaded yet turns clients away: the other remedy for Nacos #15857",
        violates: "every_server_answers",
        scenario: "loads_before_it_serves",
    },
    Flaw {
        name: "index_lost",
        title: "Persistent instances that a server has from a snapshot are in no list (Nacos #6684)",
        violates: "registrations_last",
        scenario: "gone_after_the_restart",
    },
    Flaw {
        name: "told_once",
        title: "Servers load a configuration only when the one that published it tells them, once (Nacos #4906)",
        violates: "configurations_come_right",
        scenario: "configuration_missed",
    },
    Flaw {
        name: "clock_in_the_lock",
        title: "Each server ends a lock by its own clock, while it applies the log (Nacos 3.0)",
        violates: "state_machine_safety",
        scenario: "clock_in_the_lock",
    },
    Flaw {
        name: "anyone_unlocks",
        title: "Whoever gives a lock back is not asked whether it has it (Nacos 3.0)",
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
pub const MOVED: &str = "client turned to another server";
pub const LOADED: &str = "configuration loaded";
pub const HEARD: &str = "configuration heard";
pub const LOCKED: &str = "lock taken";
pub const LOST: &str = "lock lost";
pub const LOCK_OVER: &str = "lock ended";

const OWN: [Milestone; 10] = [
    Milestone {
        name: UNHEALTHY,
        title: "A server has heard no heartbeat of an instance for long, and takes it for unhealthy",
    },
    Milestone {
        name: REMOVED,
        title: "A server has heard nothing of a client for too long, and removes its instances",
    },
    Milestone { name: PUSHED, title: "A server tells its subscribers who offers a service now" },
    Milestone { name: PROTECTED, title: "So few instances are healthy that all are said to be" },
    Milestone { name: MOVED, title: "A client turns to another server" },
    Milestone { name: LOADED, title: "A server says something else of a configuration from now on" },
    Milestone { name: HEARD, title: "A client that listens has read a new configuration" },
    Milestone { name: LOCKED, title: "A client has a lock" },
    Milestone { name: LOST, title: "A client has learned that its lock is over" },
    Milestone { name: LOCK_OVER, title: "The leader ends a lock that nobody has renewed" },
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
