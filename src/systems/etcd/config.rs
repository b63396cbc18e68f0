//! What can be chosen before a run: etcd's flags, sessions, flaws, and the milestones that scripts wait for.

use sim::joined;
use sim::{Flaw, Milestone, NodeId, OptionSpec, Protocol, Range, Settings};

use raft::Raft;

const SWITCH: &[&str] = &["on", "off"];

const OWN_OPTIONS: [OptionSpec; 13] = [
    OptionSpec::number("members", "3", 1, 7, "Initial number of members"),
    OptionSpec::number("spares", "0", 0, 3, "Number of spare servers that can be added"),
    OptionSpec {
        name: "initial_cluster_state",
        title: "Whether spares start by joining the cluster or by bootstrapping a new one (initial-cluster-state)",
        default: "existing",
        range: Range::Choice(&["existing", "new"]),
    },
    OptionSpec::number("clients", "3", 0, 8, "Number of clients"),
    OptionSpec::span("heartbeat", "100ms", "Heartbeat interval (heartbeat-interval)"),
    OptionSpec::span("election_timeout", "1s", "Minimum election timeout (election-timeout)"),
    OptionSpec::choice(
        "pre_vote",
        "on",
        "PreVote: a member checks that it could win before it increments its term (pre-vote)",
        SWITCH,
    ),
    OptionSpec::number("snapshot_count", "10000", 1, 1_000_000, "Entries applied between snapshots (snapshot-count)"),
    OptionSpec::number("catch_up", "5000", 0, 1_000_000, "Entries retained after a snapshot for lagging followers"),
    OptionSpec::number("quota", "2147483648", 64, 1 << 40, "Maximum DB size in bytes (quota-backend-bytes)"),
    OptionSpec::span("ttl", "10s", "TTL of a client's session lease"),
    OptionSpec::choice(
        "failover",
        "on",
        "Client failover: switch to the next endpoint when the current one does not respond",
        SWITCH,
    ),
    OptionSpec::span("request_timeout", "5s", "Client request timeout"),
];

pub const OPTIONS: [OptionSpec; OWN_OPTIONS.len() + services::config::OPTIONS.len()] =
    joined(&OWN_OPTIONS, &services::config::OPTIONS);

const OWN_FLAWS: [Flaw; 4] = [
    Flaw {
        name: "no_fencing",
        title: "The resource does not check fencing tokens",
        violates: "accepted_revisions_never_decrease",
        scenario: "paused_holder_no_fencing",
    },
    Flaw {
        name: "no_second_look",
        title: "A waiter takes the lock without checking that its own key still exists (Jepsen, etcd 3.4.3)",
        violates: "holders_have_their_key",
        scenario: "lock_after_the_lease",
    },
    Flaw {
        name: "tombstone_lost",
        title: "Compaction drops a tombstone at the compaction revision (etcd #18089)",
        violates: "watchers_miss_nothing",
        scenario: "tombstone_lost",
    },
    Flaw {
        name: "applied_ahead",
        title: "The consistent index is saved before the entry is applied, so a crash skips the entry (etcd #13766)",
        violates: "state_machine_safety",
        scenario: "members_differ",
    },
];

pub const FLAWS: [Flaw; OWN_FLAWS.len() + services::config::FLAWS.len()] = joined(&OWN_FLAWS, &services::config::FLAWS);

pub const GRANTED: &str = "lock acquired";
pub const GIVEN_BACK: &str = "lock released";
pub const SESSION_OVER: &str = "session expired";
pub const LEASE_OVER: &str = "lease expired";
pub const LEASES_ANEW: &str = "lease TTLs reset";
pub const COMPACTED: &str = "watch compacted";
pub const NO_LEADER: &str = "watch canceled";
pub const NO_SPACE: &str = "NOSPACE alarm";
pub const ACCEPTED: &str = "write accepted";
pub const REFUSED: &str = "write rejected";
pub const MOVED: &str = "endpoint switched";

const OWN: [Milestone; 11] = [
    Milestone { name: GRANTED, title: "A client acquires a lock" },
    Milestone { name: GIVEN_BACK, title: "A client releases a lock" },
    Milestone { name: SESSION_OVER, title: "A client finds that its session lease has expired" },
    Milestone { name: LEASE_OVER, title: "The leader revokes a lease that was not renewed in time" },
    Milestone { name: LEASES_ANEW, title: "A new leader resets every lease to its full TTL" },
    Milestone { name: COMPACTED, title: "A watch fails because its start revision has been compacted" },
    Milestone { name: NO_LEADER, title: "A member without a leader cancels a watch that requires one" },
    Milestone { name: NO_SPACE, title: "A member's DB reaches its quota and raises the NOSPACE alarm" },
    Milestone { name: ACCEPTED, title: "The resource accepts a write" },
    Milestone { name: REFUSED, title: "The resource rejects a write with a stale fencing token" },
    Milestone { name: MOVED, title: "A client switches to another member" },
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
