//! Options, seeded bugs and milestones: those of `lock_queue` without the broker, and some of Zab's.

use lock_queue::config::LOCK_OPTIONS;
use sim::{Milestone, NodeId, OptionRange, OptionSpec, Protocol, SeededBug, Settings, Span};
use zab::{self, Zab};

const HOUR: Span = Span::seconds(3_600);

const SERVER_OPTIONS: &[OptionSpec] = &[
    OptionSpec {
        name: "servers",
        title: "Number of servers that replicate the lock table",
        default: "3",
        range: OptionRange::Number { from: 1, to: 7 },
    },
    OptionSpec {
        name: "tick_time",
        title: "Length of one tick, the unit of initLimit and syncLimit (tickTime)",
        default: "500ms",
        range: OptionRange::Span { from: Span::millis(1), to: HOUR },
    },
    OptionSpec {
        name: "init_limit",
        title: "Ticks allowed for a follower to connect and synchronize with the leader (initLimit)",
        default: "10",
        range: OptionRange::Number { from: 1, to: 1_000 },
    },
    OptionSpec {
        name: "sync_limit",
        title: "Heartbeat timeout between the leader and a follower, in ticks (syncLimit)",
        default: "4",
        range: OptionRange::Number { from: 1, to: 1_000 },
    },
    OptionSpec {
        name: "commit_log",
        title: "Committed operations kept in memory to catch up a lagging follower (commitLogCount)",
        default: "500",
        range: OptionRange::Number { from: 1, to: 1_000_000 },
    },
];

/// The lock options, then the server options.
pub const OPTIONS: &[OptionSpec] = sim::concat_slices![LOCK_OPTIONS, SERVER_OPTIONS];

pub const SEEDED_BUGS: &[SeededBug] = &[
    SeededBug {
        name: "no_fencing",
        title: "No fencing: the resource accepts writes without checking the token",
        violates: "accepted_tokens_never_decrease",
        scenario: "paused_across_failover_no_fencing",
    },
    SeededBug {
        name: "answered_before_commit",
        title: "The leader responds before a quorum has committed the operation",
        violates: "one_grant_at_a_time",
        scenario: "granted_in_a_minority",
    },
    SeededBug {
        name: "lease_ignored",
        title: "A client keeps using its lock after the lease has expired",
        violates: "no_write_after_lease_expiry",
        scenario: "lease_ignored",
    },
    SeededBug {
        name: "forgets_token",
        title: "The resource does not persist its highest fencing token, and forgets it on restart",
        violates: "accepted_tokens_never_decrease",
        scenario: "resource_forgets_token",
    },
];

pub const LEASES_RESTARTED: &str = "leases restarted";
pub const SWITCHED_SERVER: &str = "switched server";

pub const MILESTONES: &[Milestone] = &[
    Milestone {
        name: zab::config::ESTABLISHED,
        title: "A quorum has synchronized with the leader, which starts serving",
    },
    Milestone { name: zab::config::SYNCED, title: "A follower has synchronized with the leader" },
    Milestone { name: zab::config::LEFT, title: "A server stopped leading or following" },
    Milestone { name: zab::config::ELECTED, title: "A server won the election; it has no new epoch yet" },
    Milestone { name: zab::config::EPOCH_ACCEPTED, title: "A quorum accepted the new epoch" },
    Milestone { name: zab::config::SUPERSEDED, title: "A former leader now follows the leader of a newer epoch" },
    Milestone { name: zab::config::LEARNER_LOST, title: "A leader lost its connection to a follower" },
    Milestone { name: zab::config::COMMITTED, title: "An operation on the lock table was committed" },
    Milestone { name: zab::config::DIFF_SENT, title: "The leader sent a follower its missing operations (DIFF)" },
    Milestone {
        name: zab::config::TRUNC_SENT,
        title: "The leader told a follower to truncate uncommitted operations (TRUNC)",
    },
    Milestone { name: zab::config::SNAP_SENT, title: "The leader sent a follower a snapshot of the lock table (SNAP)" },
    Milestone {
        name: LEASES_RESTARTED,
        title: "A new leader took over and restarted all lease, offer and wait timers",
    },
    Milestone { name: SWITCHED_SERVER, title: "A client switched to another server" },
    Milestone { name: lock_queue::config::QUEUED, title: "A request joins the wait queue" },
    Milestone { name: lock_queue::config::OFFERED, title: "The leader offers a lock to a client" },
    Milestone { name: lock_queue::config::HELD, title: "The client acknowledges the offer, and its lease starts" },
    Milestone { name: lock_queue::config::RELEASED, title: "The holder releases the lock" },
    Milestone { name: lock_queue::config::LEASE_EXPIRED, title: "A lease expires without renewal" },
    Milestone {
        name: lock_queue::config::OFFER_EXPIRED,
        title: "An offer is not acknowledged in time, and the lock goes to the next waiter",
    },
    Milestone { name: lock_queue::config::TIMED_OUT, title: "A request reaches its wait timeout" },
    Milestone { name: lock_queue::config::CANCELLED, title: "A client cancels its request" },
    Milestone {
        name: lock_queue::config::DUPLICATE_REQUEST,
        title: "A duplicate request is detected and not applied again",
    },
    Milestone {
        name: lock_queue::config::REQUEST_COMPLETED,
        title: "The client confirms the final response, and the request's deduplication entry is dropped",
    },
    Milestone { name: lock_queue::config::STALE_RELEASE, title: "A release from a former holder is rejected" },
    Milestone { name: lock_queue::config::DEADLOCK, title: "Clients wait for each other's locks in a cycle" },
    Milestone {
        name: lock_queue::config::GAVE_UP,
        title: "A client stops using its lock: the lease ran out on its own clock, or the server reported it lost",
    },
    Milestone { name: lock_queue::config::WRITE_ACCEPTED, title: "The resource accepts a write" },
    Milestone {
        name: lock_queue::config::STALE_WRITE_REFUSED,
        title: "The resource rejects a write with a stale fencing token",
    },
    Milestone {
        name: lock_queue::config::STALE_WRITE_ACCEPTED,
        title: "The resource accepts a write with a stale fencing token",
    },
];

/// The parsed options of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub locks: lock_queue::Config,
    pub zab: zab::Config,
    pub responds_before_commit: bool,
}

impl Config {
    /// Clients come first in the roster, then servers, then resources.
    pub fn new(settings: &Settings) -> Config {
        let mut locks = lock_queue::Config::new(settings);
        let inner = settings.for_child(
            <Zab as Protocol>::OPTIONS,
            &[
                ("voters", "servers"),
                ("tick_time", "tick_time"),
                ("init_limit", "init_limit"),
                ("sync_limit", "sync_limit"),
                ("commit_log", "commit_log"),
            ],
        );
        let mut zab = zab::Config::new(&inner);
        zab.first_server = locks.clients;
        locks.first_resource = locks.clients + zab.server_count();
        Config { locks, zab, responds_before_commit: settings.has_bug("answered_before_commit") }
    }

    /// Returns the server at `index`, wrapping around.
    pub fn server(&self, index: u16) -> NodeId {
        NodeId(self.zab.first_server + index % self.zab.server_count())
    }
}
