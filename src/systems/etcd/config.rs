//! What can be chosen before a run: etcd's flags, sessions, flaws, and the milestones that scripts wait for.

use collections::joined;
use sim::{Flaw, Milestone, NodeId, OptionSpec, Protocol, Range, Settings};

use raft::Raft;

const SWITCH: &[&str] = &["on", "off"];

const OWN_OPTIONS: [OptionSpec; 13] = [
    OptionSpec::number("members", "3", 1, 7, "How many members the cluster has at first"),
    OptionSpec::number("spares", "0", 0, 3, "How many servers are there to be added"),
    OptionSpec {
        name: "initial_cluster_state",
        title: "How spares are started: to join the cluster, or as a new one of their own (initial-cluster-state)",
        default: "existing",
        range: Range::Choice(&["existing", "new"]),
    },
    OptionSpec::number("clients", "3", 0, 8, "How many clients there are"),
    OptionSpec::span("heartbeat", "100ms", "How often a leader says that it is there (heartbeat-interval)"),
    OptionSpec::span("election_timeout", "1s", "How long a member bears silence, at least (election-timeout)"),
    OptionSpec::choice(
        "pre_vote",
        "on",
        "Whether a member asks if it could win before it begins a new term (pre-vote)",
        SWITCH,
    ),
    OptionSpec::number("snapshot_count", "10000", 1, 1_000_000, "Entries applied between snapshots (snapshot-count)"),
    OptionSpec::number("catch_up", "5000", 0, 1_000_000, "Entries kept behind a snapshot, for members that are late"),
    OptionSpec::number("quota", "2147483648", 64, 1 << 40, "Bytes that a member's file may have (quota-backend-bytes)"),
    OptionSpec::span("ttl", "10s", "How long the lease of a client's session lasts without renewal"),
    OptionSpec::choice(
        "failover",
        "on",
        "Whether a client turns to another member when its own does not answer",
        SWITCH,
    ),
    OptionSpec::span("request_timeout", "5s", "How long a client waits for an answer"),
];

pub const OPTIONS: [OptionSpec; OWN_OPTIONS.len() + services::config::OPTIONS.len()] =
    joined(&OWN_OPTIONS, &services::config::OPTIONS);

const OWN_FLAWS: [Flaw; 4] = [
    Flaw {
        name: "no_fencing",
        title: "The resource takes every write and looks at no revision",
        violates: "accepted_revisions_never_decrease",
        scenario: "paused_holder_no_fencing",
    },
    Flaw {
        name: "no_second_look",
        title: "Whoever has waited for a lock takes it without looking whether its own key is still there (Jepsen, 3.4.3)",
        violates: "holders_have_their_key",
        scenario: "lock_after_the_lease",
    },
    Flaw {
        name: "tombstone_lost",
        title: "A compaction forgets a deletion at its very revision (etcd #18089)",
        violates: "watchers_miss_nothing",
        scenario: "tombstone_lost",
    },
    Flaw {
        name: "applied_ahead",
        title: "After a crash a member takes its last committed entry for performed (etcd #13766)",
        violates: "state_machine_safety",
        scenario: "members_differ",
    },
];

pub const FLAWS: [Flaw; OWN_FLAWS.len() + services::config::FLAWS.len()] = joined(&OWN_FLAWS, &services::config::FLAWS);

pub const GRANTED: &str = "lock taken";
pub const GIVEN_BACK: &str = "lock given back";
pub const SESSION_OVER: &str = "session ended";
pub const LEASE_OVER: &str = "lease ended";
pub const LEASES_ANEW: &str = "leases begin anew";
pub const COMPACTED: &str = "watch compacted away";
pub const NO_LEADER: &str = "watch ended without a leader";
pub const NO_SPACE: &str = "no space";
pub const ACCEPTED: &str = "write accepted";
pub const REFUSED: &str = "write refused";
pub const MOVED: &str = "client turned to another member";

const OWN: [Milestone; 11] = [
    Milestone { name: GRANTED, title: "A client has a lock, as far as it knows" },
    Milestone { name: GIVEN_BACK, title: "A client has given its lock back" },
    Milestone { name: SESSION_OVER, title: "A client has learned that its lease is over" },
    Milestone { name: LEASE_OVER, title: "The leader ends a lease that nobody has renewed" },
    Milestone { name: LEASES_ANEW, title: "A new leader gives every lease its full time again" },
    Milestone { name: COMPACTED, title: "A watcher wanted changes that are compacted away, and has to list again" },
    Milestone { name: NO_LEADER, title: "A member ends a watch because it has heard no leader for too long" },
    Milestone { name: NO_SPACE, title: "A member's file has reached its quota: the alarm is raised" },
    Milestone { name: ACCEPTED, title: "The resource has taken a write" },
    Milestone { name: REFUSED, title: "The resource has seen a later revision and refuses a write" },
    Milestone { name: MOVED, title: "A client turns to another member" },
];

const RAFTS: &[Milestone] = raft::config::MILESTONES;

const WITHOUT_SERVICES: [Milestone; RAFTS.len() + OWN.len()] = joined(RAFTS, &OWN);

pub const MILESTONES: [Milestone; WITHOUT_SERVICES.len() + services::config::MILESTONES.len()] =
    joined(&WITHOUT_SERVICES, &services::config::MILESTONES);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Flaws {
    pub no_fencing: bool,
    pub no_second_look: bool,
    pub tombstone_lost: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub raft: raft::Config,
    pub clients: u16,
    pub quota: u64,
    /// In whole seconds.
    pub ttl: u64,
    pub fails_over: bool,
    pub services: services::Config,
    pub flaws: Flaws,
}

impl Config {
    /// Members come first in the roster, then clients, the resource, and who takes part in a service.
    pub fn new(settings: &Settings) -> Config {
        let inner = settings.for_part(
            Raft::options(),
            &[
                ("voters", "members"),
                ("spares", "spares"),
                ("heartbeat", "heartbeat"),
                ("election_timeout", "election_timeout"),
                ("lease", "election_timeout"),
                ("pre_vote", "pre_vote"),
                ("snapshot_count", "snapshot_count"),
                ("catch_up", "catch_up"),
                ("request_timeout", "request_timeout"),
            ],
        );
        let mut raft = raft::Config::new(&inner);
        raft.has_two_clusters = settings.is("initial_cluster_state", "new");
        raft.flaws.applied_ahead = settings.has_flaw("applied_ahead");
        let clients = settings.number("clients") as u16;
        Config {
            services: services::Config::new(settings, raft.servers() + clients + u16::from(clients > 0)),
            raft,
            clients,
            quota: settings.number("quota"),
            ttl: settings.span("ttl").0.div_ceil(1_000_000),
            fails_over: settings.is("failover", "on"),
            flaws: Flaws {
                no_fencing: settings.has_flaw("no_fencing"),
                no_second_look: settings.has_flaw("no_second_look"),
                tombstone_lost: settings.has_flaw("tombstone_lost"),
            },
        }
    }

    pub fn resource(&self) -> NodeId {
        NodeId(self.raft.servers() + self.clients)
    }
}
