//! Options, seeded bugs and milestones.

use machines::fence::FenceBugs;
use sim::{
    InvalidSetting, Milestone, NodeId, OptionRange, OptionSpec, Protocol, Roster, SeededBug, Settings, Span,
    concat_slices,
};
use text::text;

use raft::Raft;

/// The longest election timeout with which etcd starts (`maxElectionMs`).
const MAX_ELECTION_TIMEOUT: Span = Span::seconds(50);
/// gRPC raises a shorter keepalive time to this (`KeepaliveMinPingTime`).
const MIN_KEEPALIVE_TIME: Span = Span::seconds(10);

/// A shorter period of auto-compaction is raised to this.
const MIN_COMPACTION_PERIOD: Span = Span::millis(100);

const ON_OFF: &[&str] = &["on", "off"];

const OWN_OPTIONS: &[OptionSpec] = &[
    OptionSpec::number("members", "3", 1, 7, "Initial number of members"),
    OptionSpec::number("spares", "0", 0, 3, "Number of spare servers that can be added"),
    OptionSpec {
        name: "initial_cluster_state",
        title: "Whether spares start by joining the cluster or by bootstrapping a new one (initial-cluster-state)",
        default: "existing",
        range: OptionRange::Choice(&["existing", "new"]),
    },
    OptionSpec::number("clients", "3", 0, 8, "Number of clients"),
    OptionSpec::span("heartbeat", "100ms", "Heartbeat interval (heartbeat-interval)"),
    OptionSpec::span("election_timeout", "1s", "Minimum election timeout (election-timeout)"),
    OptionSpec::choice(
        "pre_vote",
        "on",
        "PreVote: a member checks that it could win before it increments its term (pre-vote)",
        ON_OFF,
    ),
    OptionSpec::number("snapshot_count", "10000", 1, 1_000_000, "Entries applied between snapshots (snapshot-count)"),
    OptionSpec::number("catch_up", "5000", 0, 1_000_000, "Entries retained after a snapshot for lagging followers"),
    OptionSpec::number("quota", "2147483648", 64, 1 << 40, "Maximum DB size in bytes (quota-backend-bytes)"),
    OptionSpec::span("ttl", "10s", "TTL of a client's session lease"),
    OptionSpec::choice(
        "failover",
        "on",
        "Client endpoints: all initial members, used round robin (on), or a single member (off)",
        ON_OFF,
    ),
    OptionSpec::span("request_timeout", "5s", "Client deadline for a request, including its retries (command-timeout)"),
    OptionSpec::number("max_unary_retries", "100", 1, 100, "Maximum attempts of a client request (MaxUnaryRetries)"),
    OptionSpec::span("keepalive_time", "30s", "Silence after which a client pings a member (DialKeepAliveTime)"),
    OptionSpec::span("keepalive_timeout", "10s", "Time that a client waits for a ping response (DialKeepAliveTimeout)"),
    OptionSpec::choice(
        "strict_reconfig_check",
        "on",
        "Reject membership changes that would lose quorum (strict-reconfig-check)",
        ON_OFF,
    ),
];

/// The options for runs with real clients. They come last, because the fuzzer samples none from the first of them on.
const SERVING_OPTIONS: &[OptionSpec] = &[
    OptionSpec::number(
        sim::EXTERNAL_CLIENTS,
        "0",
        0,
        8,
        "Number of external clients, which relay the requests of real applications",
    ),
    OptionSpec {
        name: "progress_notify_interval",
        title: "Interval of watch progress notifications (watch-progress-notify-interval)",
        default: "10min",
        range: OptionRange::Span { from: Span::millis(100), to: Span::seconds(3_600) },
    },
    OptionSpec {
        name: "auto_compaction_period",
        title: "Periodic auto-compaction: how long history is retained; 0s is off (auto-compaction-retention)",
        default: "0s",
        range: OptionRange::Span { from: Span::ZERO, to: Span::seconds(3_600) },
    },
    OptionSpec::number(
        "auto_compaction_revisions",
        "0",
        0,
        1_000_000_000,
        "Auto-compaction every 5 minutes: how many revisions are retained; 0 is off (auto-compaction-mode=revision)",
    ),
];

pub const OPTIONS: &[OptionSpec] = concat_slices![OWN_OPTIONS, services::config::OPTIONS, SERVING_OPTIONS];

const OWN_SEEDED_BUGS: &[SeededBug] = &[
    SeededBug {
        name: "no_fencing",
        title: "The resource does not check fencing tokens",
        violates: "accepted_revisions_never_decrease",
        scenario: "paused_holder_no_fencing",
    },
    SeededBug {
        name: "no_second_look",
        title: "A waiter takes the lock without checking that its own key still exists (Jepsen, etcd 3.4.3)",
        violates: "holders_have_their_key",
        scenario: "lock_after_the_lease",
    },
    SeededBug {
        name: "tombstone_lost",
        title: "Compaction drops a tombstone at the compaction revision (etcd #18089)",
        violates: "watches_miss_no_event",
        scenario: "tombstone_lost",
    },
    SeededBug {
        name: "applied_ahead",
        title: "The consistent index is saved before the entry is applied, so a crash skips the entry (etcd #13766)",
        violates: "state_machine_safety",
        scenario: "members_differ",
    },
    SeededBug {
        name: "keepalive_not_retried",
        title: "The client stops renewing its lease after one failed keep-alive",
        violates: "healthy_clients_keep_leases",
        scenario: "keepalive_not_retried",
    },
    SeededBug {
        name: "stale_leader_expires",
        title: "A deposed leader reports a lease as expired by its own clock, and the client is told so",
        violates: "healthy_clients_keep_leases",
        scenario: "stale_leader_expires",
    },
    SeededBug {
        name: "watch_resumes_from_now",
        title: "A watch that has had no event yet resumes from the current revision after a reconnection",
        violates: "watches_start_at_creation",
        scenario: "watch_resumes_from_now",
    },
    SeededBug {
        name: "forgets_token",
        title: "The resource does not persist its highest fencing token, and forgets it on restart",
        violates: "accepted_revisions_never_decrease",
        scenario: "resource_forgets_token",
    },
];

pub const SEEDED_BUGS: &[SeededBug] = concat_slices![OWN_SEEDED_BUGS, services::config::SEEDED_BUGS];

pub const LOCK_ACQUIRED: &str = "lock acquired";
pub const LOCK_RELEASED: &str = "lock released";
pub const SESSION_EXPIRED: &str = "session expired";
pub const LEASE_EXPIRED: &str = "lease expired";
pub const LEASES_RESET: &str = "lease TTLs reset";
pub const WATCH_COMPACTED: &str = "watch compacted";
pub const WATCH_CANCELED: &str = "watch canceled";
pub const NO_SPACE: &str = "NOSPACE alarm";
pub const WRITE_ACCEPTED: &str = "write accepted";
pub const WRITE_REJECTED: &str = "write rejected";
pub const ENDPOINT_SWITCHED: &str = "endpoint switched";
pub const MEMBER_STOPPED: &str = "member stopped";

const OWN_MILESTONES: &[Milestone] = &[
    Milestone { name: LOCK_ACQUIRED, title: "A client acquires a lock" },
    Milestone { name: LOCK_RELEASED, title: "A client releases a lock" },
    Milestone { name: SESSION_EXPIRED, title: "A client finds that its session lease has expired" },
    Milestone { name: LEASE_EXPIRED, title: "The leader revokes a lease that was not renewed in time" },
    Milestone { name: LEASES_RESET, title: "A new leader resets every lease to its full TTL" },
    Milestone { name: WATCH_COMPACTED, title: "A watch fails because its start revision has been compacted" },
    Milestone { name: WATCH_CANCELED, title: "A member without a leader cancels a watch that requires one" },
    Milestone { name: NO_SPACE, title: "A member's DB reaches its quota and raises the NOSPACE alarm" },
    Milestone { name: WRITE_ACCEPTED, title: "The resource accepts a write" },
    Milestone { name: WRITE_REJECTED, title: "The resource rejects a write with a stale fencing token" },
    Milestone {
        name: ENDPOINT_SWITCHED,
        title: "A client moves a stream to another member, or is given other endpoints",
    },
    Milestone { name: MEMBER_STOPPED, title: "A member exits after a shutdown or after its removal" },
];

pub const MILESTONES: &[Milestone] =
    concat_slices![raft::config::MILESTONES, OWN_MILESTONES, services::config::MILESTONES];

/// The enabled seeded bugs. [`SEEDED_BUGS`] describes them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub resource: FenceBugs,
    pub skips_own_key_check: bool,
    pub tombstone_lost: bool,
    pub keepalive_not_retried: bool,
    pub stale_leader_expires: bool,
    pub watch_resumes_from_now: bool,
}

/// How much history the leader retains (`--auto-compaction-mode`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum AutoCompaction {
    Off,
    Periodic(Span),
    Revisions(u64),
}

/// The parsed options of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub raft: raft::Config,
    pub clients: u16,
    /// The number of relays.
    pub external_clients: u16,
    first_relay: u16,
    pub quota: u64,
    /// The TTL that sessions request, in seconds.
    pub ttl: u64,
    /// Clients start with all initial members as endpoints.
    pub failover: bool,
    pub max_unary_retries: u64,
    pub keepalive_time: Span,
    pub keepalive_timeout: Span,
    pub strict_reconfig_check: bool,
    pub progress_notify_interval: Span,
    pub auto_compaction: AutoCompaction,
    pub services: services::Config,
    pub bugs: Bugs,
}

impl Config {
    /// Members come first in the roster, then clients, the resource, the nodes of the service, and the relays.
    pub fn new(settings: &Settings) -> Config {
        let raft_settings = settings.for_child(
            Raft::OPTIONS,
            &[
                ("voters", "members"),
                ("spares", "spares"),
                ("heartbeat", "heartbeat"),
                ("election_timeout", "election_timeout"),
                ("pre_vote", "pre_vote"),
                ("snapshot_count", "snapshot_count"),
                ("catch_up", "catch_up"),
                ("request_timeout", "request_timeout"),
            ],
        );
        let mut raft = raft::Config::new(&raft_settings);
        raft.peer_streams = true;
        raft.syncs_commit = true;
        raft.has_two_clusters = settings.is("initial_cluster_state", "new");
        raft.bugs.applied_ahead = settings.has_bug("applied_ahead");
        let clients = settings.number("clients") as u16;
        let first_service_node = raft.server_count() + clients + u16::from(clients > 0);
        let services = services::Config::new(settings, first_service_node);
        let mut service_nodes = Roster::default();
        services::add_to_roster(&mut service_nodes, &services, |role| role);
        Config {
            services,
            external_clients: settings.number(sim::EXTERNAL_CLIENTS) as u16,
            first_relay: first_service_node + service_nodes.len() as u16,
            progress_notify_interval: settings.span("progress_notify_interval"),
            auto_compaction: match (
                settings.span("auto_compaction_period"),
                settings.number("auto_compaction_revisions"),
            ) {
                (Span::ZERO, 0) => AutoCompaction::Off,
                (Span::ZERO, revisions) => AutoCompaction::Revisions(revisions),
                (period, _) => AutoCompaction::Periodic(period.max(MIN_COMPACTION_PERIOD)),
            },
            raft,
            clients,
            quota: settings.number("quota"),
            ttl: settings.span("ttl").0.div_ceil(1_000_000),
            failover: settings.is("failover", "on"),
            max_unary_retries: settings.number("max_unary_retries"),
            keepalive_time: settings.span("keepalive_time").max(MIN_KEEPALIVE_TIME),
            keepalive_timeout: settings.span("keepalive_timeout"),
            strict_reconfig_check: settings.is("strict_reconfig_check", "on"),
            bugs: Bugs {
                resource: FenceBugs::new(settings),
                skips_own_key_check: settings.has_bug("no_second_look"),
                tombstone_lost: settings.has_bug("tombstone_lost"),
                keepalive_not_retried: settings.has_bug("keepalive_not_retried"),
                stale_leader_expires: settings.has_bug("stale_leader_expires"),
                watch_resumes_from_now: settings.has_bug("watch_resumes_from_now"),
            },
        }
    }

    /// The shortest TTL that a member grants: one and a half election timeouts, rounded up to seconds (`MinLeaseTTL`).
    pub fn min_lease_ttl(&self) -> u64 {
        self.raft.heartbeat_interval.times(3 * self.raft.election_ticks() / 2).0.div_ceil(1_000_000)
    }

    /// Whether a node of the roster is a relay.
    pub fn is_relay(&self, id: NodeId) -> bool {
        id.0 >= self.first_relay
    }

    /// Returns the ID of the protected resource, which exists only if there are clients.
    pub fn resource(&self) -> NodeId {
        NodeId(self.raft.server_count() + self.clients)
    }
}

/// Rejects the settings with which etcd does not start (`embed.Config.Validate`).
pub fn validate(settings: &Settings) -> Result<(), InvalidSetting> {
    if settings.span("auto_compaction_period") > Span::ZERO && settings.number("auto_compaction_revisions") > 0 {
        let reason = text!("auto-compaction has one mode; set `auto_compaction_period` or `auto_compaction_revisions`");
        return Err(InvalidSetting { option: "auto_compaction_revisions", reason });
    }
    let (heartbeat, election) = (settings.span("heartbeat"), settings.span("election_timeout"));
    let (heartbeat_ms, election_ms) = (heartbeat.0 / 1_000, election.0 / 1_000);
    let reason = if election < heartbeat.times(5) {
        text!(
            "--election-timeout[{election_ms}ms] should be at least as 5 times as --heartbeat-interval[{heartbeat_ms}ms]"
        )
    } else if election > MAX_ELECTION_TIMEOUT {
        text!("--election-timeout[{election_ms}ms] is too long, and should be set less than 50000ms")
    } else {
        return Ok(());
    };
    Err(InvalidSetting { option: "election_timeout", reason })
}
