//! Options, seeded bugs and milestones.

use machines::fence::FenceBugs;
use sim::{Milestone, NodeId, OptionRange, OptionSpec, Protocol, SeededBug, Settings, Span, concat_slices};
use zab::Zab;

use super::ZooKeeper;
use super::tree::Rules;
use sim::Omissible;

/// With external clients, servers take a snapshot this often and purge their logs, so that memory stays bounded.
const LIVE_SNAP_COUNT: u64 = 2_000;
const LIVE_SNAP_RETAIN_COUNT: u64 = 3;
/// More than all external clients can have in flight. A `sync` could overtake a write that waits beyond the limit.
const LIVE_OUTSTANDING_LIMIT: u64 = 100_000;

const OWN_OPTIONS: &[OptionSpec] = &[
    OptionSpec::number("servers", "3", 1, 7, "Number of voting servers"),
    OptionSpec::number("observers", "0", 0, 5, "Number of observers (non-voting servers)"),
    OptionSpec::number("spares", "0", 0, 3, "Number of spare servers that reconfig can add"),
    OptionSpec::number("clients", "3", 0, 8, "Number of clients"),
    OptionSpec::span("tick_time", "2s", "tickTime: the base unit of timeouts"),
    OptionSpec::number(
        "init_limit",
        "10",
        1,
        1_000,
        "initLimit: ticks that a follower has to connect to the leader and synchronize",
    ),
    OptionSpec::number(
        "sync_limit",
        "5",
        1,
        1_000,
        "syncLimit: ticks without a response before a leader or follower drops the connection",
    ),
    OptionSpec::span(
        "session_timeout",
        "10s",
        "Session timeout that clients request; the server clamps it to between 2 and 20 ticks",
    ),
    OptionSpec::choice(
        "waits_for",
        "predecessor",
        "What a lock waiter watches: only its predecessor, or all children of the lock znode (herd effect)",
        &["predecessor", "everybody"],
    ),
    OptionSpec::choice(
        "suspended",
        "stop",
        "What a lock holder does while disconnected: stop, continue until its session has expired, or ignore even that, as Curator's mutex does without a listener",
        &["stop", "continue", "ignore"],
    ),
    OptionSpec::number("heavy", "0", 0, 7, "Number of servers, starting at n1, whose vote has weight 2 (weight)"),
    OptionSpec::number(
        "weightless",
        "0",
        0,
        6,
        "Number of voters, counted from the last, that have weight 0 and never become leader",
    ),
    zab::config::GROUPS,
    OptionSpec::choice(
        "read_only",
        "off",
        "Read-only mode: a server without a quorum serves reads, and clients accept that \
         (readonlymode.enabled, localSessionsEnabled, canBeReadOnly)",
        &["off", "on"],
    ),
    OptionSpec::choice(
        "client_release",
        "3.9.3",
        "Release of the client library: since 3.9.3 it expires its own session after 4/3 of the timeout (ZOOKEEPER-4508)",
        &["3.9.3", "3.9.2"],
    ),
    OptionSpec::choice("extended_types", "off", "extendedTypesEnabled: allow TTL znodes", &["off", "on"]),
    OptionSpec::choice(
        "tcp_keep_alive",
        "off",
        "tcpKeepAlive: enable TCP keepalive on election connections, which are idle between elections",
        &["off", "on"],
    ),
    OptionSpec {
        name: "keepalive_time",
        title: "Idle time after which TCP keepalive detects a dead connection (net.ipv4.tcp_keepalive_time)",
        default: "2h",
        range: OptionRange::Span { from: Span::seconds(1), to: Span::seconds(4 * 3_600) },
    },
];

/// The fuzzer samples only the options before these.
const LIVE_OPTIONS: &[OptionSpec] = &[OptionSpec::number(
    sim::EXTERNAL_CLIENTS,
    "0",
    0,
    128,
    "Number of external clients: the connections that netsplit serve accepts at once",
)];

pub const OPTIONS: &[OptionSpec] = concat_slices![OWN_OPTIONS, services::config::OPTIONS, LIVE_OPTIONS];

const OWN_SEEDED_BUGS: &[SeededBug] = &[
    SeededBug {
        name: "no_fencing",
        title: "The resource does not check fencing tokens",
        violates: "accepted_zxids_never_decrease",
        scenario: "paused_holder_no_fencing",
    },
    SeededBug {
        name: "no_unique_id",
        title: "Lock znodes have no unique id, so after a connection loss the client creates a second one (Curator #3)",
        violates: "no_client_waits_for_itself",
        scenario: "orphan_lock_no_id",
    },
    SeededBug {
        name: "trusts_sessions",
        title: "An ephemeral znode can be created for an expired session and is never deleted (ZOOKEEPER-1208)",
        violates: "ephemerals_have_a_session",
        scenario: "ephemeral_for_ever",
    },
    SeededBug {
        name: "sessions_forgotten",
        title: "A new leader tracks only the sessions that it hears from, so the others never expire (ZOOKEEPER-1367)",
        violates: "leader_tracks_every_session",
        scenario: "sessions_forgotten",
    },
    SeededBug {
        name: "counts_children",
        title: "Sequence numbers come from the current number of children, not from a counter of all \
                creations (ZOOKEEPER-1046)",
        violates: "sequence_numbers_are_unique",
        scenario: "number_given_twice",
    },
    SeededBug {
        name: "keeps_halves",
        title: "A failed multi is not rolled back (ZOOKEEPER-1624)",
        violates: "multi_is_atomic",
        scenario: "half_a_multi",
    },
    SeededBug {
        name: "watches_kept_blindly",
        title: "On reconnect, watches are restored without firing for the changes that the client \
                missed (ZOOKEEPER-1667)",
        violates: "watch_event_precedes_data",
        scenario: "missed_while_away",
    },
    SeededBug {
        name: "closes_quietly",
        title: "Deleting a session's ephemeral znodes does not update the parent's pzxid, so a reconnecting \
                watcher misses it (ZOOKEEPER-3145)",
        violates: "watch_event_precedes_data",
        scenario: "closed_quietly",
    },
    SeededBug {
        name: "event_advances_zxid",
        title: "A watch event advances the client's last zxid, so a reconnect loses the other events of that transaction",
        violates: "watches_miss_no_event",
        scenario: "second_event_lost",
    },
    SeededBug {
        name: "no_failover",
        title: "A disconnected client only tries the same server again",
        violates: "healthy_clients_keep_their_session",
        scenario: "no_failover",
    },
    SeededBug {
        name: "keeps_unsent_requests",
        title: "A request made while disconnected waits for a connection instead of failing with ConnectionLoss",
        violates: "disconnected_requests_fail",
        scenario: "request_hangs",
    },
    SeededBug {
        name: "pings_overtake",
        title: "A server answers pings ahead of pending writes, so a client never notices a stalled server",
        violates: "replies_in_order",
        scenario: "pings_overtake",
    },
    SeededBug {
        name: "forgets_token",
        title: "The resource does not persist its highest fencing token, and forgets it on restart",
        violates: "accepted_zxids_never_decrease",
        scenario: "resource_forgets_token",
    },
];

pub const SEEDED_BUGS: &[SeededBug] = concat_slices![OWN_SEEDED_BUGS, services::config::SEEDED_BUGS];

pub const CONNECTED: &str = "connected";
pub const CONNECTED_READ_ONLY: &str = "connected, read-only";
pub const SUSPENDED: &str = "suspended";
pub const SESSION_EXPIRED: &str = "expired";
pub const SESSION_TIMED_OUT: &str = "session ended";
pub const TIMEOUTS_RESET: &str = "session timeouts reset";
pub const CLIENT_AHEAD: &str = "client ahead of server";
pub const WATCH_FIRED: &str = "watch fired";
pub const LOCK_ACQUIRED: &str = "lock acquired";
pub const LOCK_RELEASED: &str = "lock released";
pub const WRITE_ACCEPTED: &str = "write accepted";
pub const WRITE_REJECTED: &str = "write rejected";

const OWN_MILESTONES: &[Milestone] = &[
    Milestone { name: zab::config::ELECTED, title: "A server won the election; it has no new epoch yet" },
    Milestone { name: zab::config::EPOCH_ACCEPTED, title: "A quorum accepted the new epoch" },
    Milestone { name: zab::config::ESTABLISHED, title: "A quorum synchronized with the leader, which starts serving" },
    Milestone { name: zab::config::SYNCED, title: "A learner synchronized with the leader and starts serving" },
    Milestone { name: zab::config::LEFT, title: "A server stopped leading or following" },
    Milestone { name: zab::config::SUPERSEDED, title: "A former leader now follows the leader of a newer epoch" },
    Milestone { name: zab::config::LEARNER_LOST, title: "A leader lost its connection to a learner" },
    Milestone { name: zab::config::COMMITTED, title: "A transaction was committed" },
    Milestone { name: zab::config::SNAP_SENT, title: "The leader sent a learner a full snapshot (SNAP)" },
    Milestone { name: zab::config::MEMBERS_CHANGED, title: "A server activated a new configuration" },
    Milestone {
        name: zab::config::HANDED_OVER,
        title: "After a reconfig, a server switched to the designated leader without an election",
    },
    Milestone { name: CONNECTED, title: "A client connected and has a valid session" },
    Milestone { name: CONNECTED_READ_ONLY, title: "A client connected to a server in read-only mode" },
    Milestone {
        name: SUSPENDED,
        title: "A client lost its connection and does not know whether its session is still alive",
    },
    Milestone { name: SESSION_EXPIRED, title: "A client learned or decided that its session has expired" },
    Milestone { name: SESSION_TIMED_OUT, title: "The leader expired a session that timed out" },
    Milestone { name: TIMEOUTS_RESET, title: "A new leader restarted the timeout of every session" },
    Milestone {
        name: CLIENT_AHEAD,
        title: "A server rejected a client that has seen a higher zxid than the server has",
    },
    Milestone { name: WATCH_FIRED, title: "A client received a watch event" },
    Milestone { name: LOCK_ACQUIRED, title: "A client acquired a lock or leader latch, as far as it knows" },
    Milestone { name: LOCK_RELEASED, title: "A client is releasing a lock or leaving a latch, barrier or group" },
    Milestone { name: WRITE_ACCEPTED, title: "The resource accepted a write" },
    Milestone { name: WRITE_REJECTED, title: "The resource rejected a write with a stale fencing token" },
];

pub const MILESTONES: &[Milestone] = concat_slices![OWN_MILESTONES, services::config::MILESTONES];

/// The enabled seeded bugs of clients, servers and the resource. [`Rules`] has those of the data tree, and
/// [`SEEDED_BUGS`] describes all.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub resource: FenceBugs,
    pub no_unique_id: bool,
    pub sessions_forgotten: bool,
    pub restores_watches_without_firing: bool,
    pub event_advances_zxid: bool,
    pub no_failover: bool,
    pub keeps_unsent_requests: bool,
    pub pings_overtake: bool,
}

/// The relays, which are the last nodes of the roster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct ExternalClients {
    pub first: u16,
    pub count: u16,
}

/// The parsed options of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub zab: zab::Config,
    pub clients: u16,
    pub session_timeout: Span,
    /// The client expires its own session (3.9.3 and later).
    pub client_expires: bool,
    /// A waiter watches all children instead of its predecessor.
    pub watches_all: bool,
    /// A lock holder keeps writing while it is disconnected.
    pub ignores_suspended: bool,
    /// Whether a lock holder has a `ConnectionStateListener`. A leader latch always has its own.
    pub has_lock_listener: bool,
    /// A server without a quorum serves reads.
    pub read_only: bool,
    /// Settings that affect how transactions are applied.
    pub rules: Rules,
    pub services: services::Config,
    pub bugs: Bugs,
    pub external_clients: Omissible<ExternalClients>,
}

impl Config {
    /// The roster lists servers first, then clients, the resource, the nodes of the service, and external clients.
    pub fn new(settings: &Settings) -> Config {
        let zab_settings = settings.for_child(
            Zab::OPTIONS,
            &[
                ("voters", "servers"),
                ("observers", "observers"),
                ("spares", "spares"),
                ("heavy", "heavy"),
                ("weightless", "weightless"),
                ("groups", "groups"),
                ("tick_time", "tick_time"),
                ("init_limit", "init_limit"),
                ("sync_limit", "sync_limit"),
            ],
        );
        let has_bug = |name| settings.has_bug(name);
        let keep_alive = settings.is("tcp_keep_alive", "on").then(|| settings.span("keepalive_time"));
        let zab = zab::Config { keep_alive, ..zab::Config::new(&zab_settings) };
        let clients = settings.number("clients") as u16;
        let mut config = Config {
            services: services::Config::new(settings, zab.server_count() + clients + u16::from(clients > 0)),
            zab,
            clients,
            session_timeout: settings.span("session_timeout"),
            client_expires: settings.is("client_release", "3.9.3"),
            watches_all: settings.is("waits_for", "everybody"),
            ignores_suspended: settings.is("suspended", "continue"),
            has_lock_listener: !settings.is("suspended", "ignore"),
            read_only: settings.is("read_only", "on"),
            rules: Rules {
                extended_types: settings.is("extended_types", "on"),
                skips_session_check: has_bug("trusts_sessions"),
                sequence_from_child_count: has_bug("counts_children"),
                skips_multi_rollback: has_bug("keeps_halves"),
                skips_pzxid_on_close: has_bug("closes_quietly"),
                has_system_znodes: Omissible(false),
            },
            bugs: Bugs {
                resource: FenceBugs::new(settings),
                no_unique_id: has_bug("no_unique_id"),
                sessions_forgotten: has_bug("sessions_forgotten"),
                restores_watches_without_firing: has_bug("watches_kept_blindly"),
                event_advances_zxid: has_bug("event_advances_zxid"),
                no_failover: has_bug("no_failover"),
                keeps_unsent_requests: has_bug("keeps_unsent_requests"),
                pings_overtake: has_bug("pings_overtake"),
            },
            external_clients: Omissible::default(),
        };
        let count = settings.number(sim::EXTERNAL_CLIENTS) as u16;
        if count > 0 {
            config.external_clients.0 = ExternalClients { first: ZooKeeper::roster(&config).len() as u16, count };
            config.rules.has_system_znodes.0 = true;
            config.zab.snap_count = LIVE_SNAP_COUNT;
            config.zab.snap_retain_count = Some(LIVE_SNAP_RETAIN_COUNT);
            config.zab.outstanding_limit = LIVE_OUTSTANDING_LIMIT;
        }
        config
    }

    pub fn is_external(&self, id: NodeId) -> bool {
        let ExternalClients { first, count } = self.external_clients.0;
        (first..first + count).contains(&id.0)
    }

    /// The session timeout that a server grants: between 2 and 20 ticks (`ZooKeeperServer.processConnectRequest`).
    pub fn negotiated_timeout(&self, requested: Span) -> Span {
        requested.clamp(self.zab.tick_time.times(2), self.zab.tick_time.times(20))
    }

    /// Returns the ID of the protected resource, which exists only if there are clients.
    pub fn resource(&self) -> NodeId {
        NodeId(self.zab.server_count() + self.clients)
    }

    /// The interval of the leader's pings and of session checks.
    pub fn half_tick(&self) -> Span {
        Span(self.zab.tick_time.0 / 2)
    }
}
