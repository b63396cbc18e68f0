//! Options, seeded bugs and milestones.

use machines::fence::FenceBugs;
use machines::lock_table::Rules;
use sim::{Milestone, NodeId, OptionRange, OptionSpec, SeededBug, Settings, Span};

use super::delivery::{self, BrokerLimits};

/// The options of clients, leases and resources, shared with `lock_service`.
pub const LOCK_OPTIONS: &[OptionSpec] = &[
    OptionSpec {
        name: "clients",
        title: "Number of clients",
        default: "3",
        range: OptionRange::Number { from: 2, to: 12 },
    },
    OptionSpec {
        name: "resources",
        title: "Number of resources: printer, scanner, ledger, orders",
        default: "1",
        range: OptionRange::Number { from: 1, to: 4 },
    },
    OptionSpec {
        name: "wait",
        title: "Default lock wait timeout",
        default: "30s",
        range: OptionRange::Span { from: Span::millis(1), to: Span::seconds(3_600) },
    },
    OptionSpec {
        name: "lease",
        title: "Default lease duration",
        default: "10s",
        range: OptionRange::Span { from: Span::millis(10), to: Span::seconds(3_600) },
    },
    OptionSpec {
        name: "margin",
        title: "Safety margin: a client treats its lease as expired this much earlier",
        default: "500ms",
        range: OptionRange::Span { from: Span::ZERO, to: Span::seconds(60) },
    },
    OptionSpec {
        name: "renewal",
        title: "Lease renewal: holders renew every third of the lease duration",
        default: "on",
        range: OptionRange::Choice(&["on", "off"]),
    },
    OptionSpec {
        name: "grant_timeout",
        title: "Grant timeout: an unacknowledged offer then goes to the next waiter",
        default: "3s",
        range: OptionRange::Span { from: Span::millis(1), to: Span::seconds(600) },
    },
    OptionSpec {
        name: "retry",
        title: "Client retry interval",
        default: "1s",
        range: OptionRange::Span { from: Span::millis(1), to: Span::seconds(600) },
    },
    OptionSpec {
        name: "write_timeout",
        title: "Timeout for a write to the resource",
        default: "2s",
        range: OptionRange::Span { from: Span::millis(1), to: Span::seconds(600) },
    },
    OptionSpec {
        name: "notify",
        title: "On release, grant the lock to the next waiter, or wake all waiters to retry (thundering herd)",
        default: "next",
        range: OptionRange::Choice(&["next", "all"]),
    },
];

pub const OPTIONS: &[OptionSpec] = sim::concat_slices![LOCK_OPTIONS, delivery::OPTIONS];

pub const SEEDED_BUGS: &[SeededBug] = &[
    SeededBug {
        name: "no_fencing",
        title: "The resource does not check fencing tokens",
        violates: "accepted_tokens_never_decrease",
        scenario: "paused_holder_no_fencing",
    },
    SeededBug {
        name: "volatile_tokens",
        title: "The fencing token counter is not persisted and resets on restart",
        violates: "fencing_tokens_increase",
        scenario: "volatile_tokens",
    },
    SeededBug {
        name: "release_unchecked",
        title: "Release does not check the lock's owner",
        violates: "stale_releases_are_ignored",
        scenario: "late_release_unchecked",
    },
    SeededBug {
        name: "grant_unacknowledged",
        title: "Offers never time out, so a dead client at the head of the queue blocks all waiters",
        violates: "unacknowledged_offers_expire",
        scenario: "dead_head_blocks_all",
    },
    SeededBug {
        name: "no_deduplication",
        title: "Duplicate requests are not detected",
        violates: "a_request_is_served_once",
        scenario: "request_queued_twice",
    },
    SeededBug {
        name: "timed_out_is_granted",
        title: "A request that timed out stays in the wait queue",
        violates: "no_grant_after_timeout",
        scenario: "timed_out_is_granted",
    },
    SeededBug {
        name: "redelivery_is_the_lock",
        title: "A redelivered request is treated as proof that the holder has died",
        violates: "one_grant_at_a_time",
        scenario: "redelivery_is_the_lock",
    },
    SeededBug {
        name: "wall_clock_leases",
        title: "Leases expire by the wall clock, which can jump",
        violates: "no_early_lease_expiry",
        scenario: "wall_clock_stepped",
    },
    SeededBug {
        name: "lease_ignored",
        title: "A client keeps working without checking whether its lease has expired",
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

pub const QUEUED: &str = "request queued";
pub const OFFERED: &str = "lock offered";
pub const HELD: &str = "lock held";
pub const RELEASED: &str = "lock released";
pub const LEASE_EXPIRED: &str = "lease expired";
pub const OFFER_EXPIRED: &str = "offer expired";
pub const TIMED_OUT: &str = "waiter timed out";
pub const CANCELLED: &str = "request cancelled";
pub const DUPLICATE_REQUEST: &str = "duplicate request";
pub const REQUEST_COMPLETED: &str = "request completed";
pub const STALE_RELEASE: &str = "stale release refused";
pub const REDELIVERED: &str = "messages redelivered";
pub const HEARTBEATS_MISSED: &str = "heartbeats missed";
pub const ACK_TIMED_OUT: &str = "acknowledgement timed out";
pub const DROPPED: &str = "message dropped";
pub const CONFIRMED: &str = "message confirmed";
pub const RECOVERED: &str = "server recovered";
pub const DEADLOCK: &str = "deadlock";
pub const GAVE_UP: &str = "client gave up its lock";
pub const WRITE_ACCEPTED: &str = "write accepted";
pub const STALE_WRITE_REFUSED: &str = "stale write refused";
pub const STALE_WRITE_ACCEPTED: &str = "stale write accepted";

pub const MILESTONES: &[Milestone] = &[
    Milestone { name: QUEUED, title: "A request joins the wait queue" },
    Milestone { name: OFFERED, title: "The server offers a lock to a client" },
    Milestone { name: HELD, title: "The client acknowledges the offer, and its lease starts" },
    Milestone { name: RELEASED, title: "The holder releases the lock" },
    Milestone { name: LEASE_EXPIRED, title: "A lease expires without renewal" },
    Milestone {
        name: OFFER_EXPIRED,
        title: "An offer is not acknowledged in time, and the lock goes to the next waiter",
    },
    Milestone { name: TIMED_OUT, title: "A request reaches its wait timeout" },
    Milestone { name: CANCELLED, title: "A client cancels its request" },
    Milestone { name: DUPLICATE_REQUEST, title: "A duplicate request is detected and not applied again" },
    Milestone {
        name: REQUEST_COMPLETED,
        title: "The client confirms the final response, and the server drops the request's deduplication entry",
    },
    Milestone { name: STALE_RELEASE, title: "A release from a former holder is rejected" },
    Milestone { name: REDELIVERED, title: "The broker redelivers unacknowledged messages" },
    Milestone {
        name: HEARTBEATS_MISSED,
        title: "The broker misses its consumer's heartbeats and considers the connection dead",
    },
    Milestone {
        name: ACK_TIMED_OUT,
        title: "A delivery acknowledgement times out, and the broker closes the connection",
    },
    Milestone { name: DROPPED, title: "The broker drops a message that exceeded the delivery limit" },
    Milestone { name: CONFIRMED, title: "A client receives a publisher confirm" },
    Milestone { name: RECOVERED, title: "The server recovers its lock table from disk and restarts all lease timers" },
    Milestone { name: DEADLOCK, title: "Clients wait for each other's locks in a cycle" },
    Milestone {
        name: GAVE_UP,
        title: "A client stops using its lock: the lease ran out on its own clock, or the server reported it lost",
    },
    Milestone { name: WRITE_ACCEPTED, title: "The resource accepts a write" },
    Milestone { name: STALE_WRITE_REFUSED, title: "The resource rejects a write with a stale fencing token" },
    Milestone { name: STALE_WRITE_ACCEPTED, title: "The resource accepts a write with a stale fencing token" },
];

/// The enabled seeded bugs, except those of the lock table, which are in [`Config::rules`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub resource: FenceBugs,
    pub volatile_tokens: bool,
    pub grant_unacknowledged: bool,
    pub redelivery_is_the_lock: bool,
    pub wall_clock_leases: bool,
    pub lease_ignored: bool,
}

/// The parsed options of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub clients: u16,
    pub resources: u16,
    pub wait: Span,
    pub lease: Span,
    pub margin: Span,
    pub renews: bool,
    pub grant_timeout: Span,
    pub retry: Span,
    pub write_timeout: Span,
    /// The roster index of the first resource. Clients start at index 0.
    pub first_resource: u16,
    pub rules: Rules,
    pub bugs: Bugs,
    pub delivery: BrokerLimits,
}

impl Config {
    /// Parses [`LOCK_OPTIONS`] and the seeded bugs. The broker's limits are left at zero.
    pub fn new(settings: &Settings) -> Config {
        Config {
            clients: settings.number("clients") as u16,
            resources: settings.number("resources") as u16,
            wait: settings.span("wait"),
            lease: settings.span("lease"),
            margin: settings.span("margin"),
            renews: settings.is("renewal", "on"),
            grant_timeout: settings.span("grant_timeout"),
            retry: settings.span("retry"),
            write_timeout: settings.span("write_timeout"),
            first_resource: settings.number("clients") as u16 + 2,
            rules: Rules {
                wakes_all: settings.is("notify", "all"),
                forgets_requests: settings.has_bug("no_deduplication"),
                trusts_releases: settings.has_bug("release_unchecked"),
                keeps_timed_out: settings.has_bug("timed_out_is_granted"),
            },
            bugs: Bugs {
                resource: FenceBugs::new(settings),
                volatile_tokens: settings.has_bug("volatile_tokens"),
                grant_unacknowledged: settings.has_bug("grant_unacknowledged"),
                redelivery_is_the_lock: settings.has_bug("redelivery_is_the_lock"),
                wall_clock_leases: settings.has_bug("wall_clock_leases"),
                lease_ignored: settings.has_bug("lease_ignored"),
            },
            delivery: BrokerLimits::default(),
        }
    }

    pub fn broker(&self) -> NodeId {
        NodeId(self.clients)
    }

    pub fn server(&self) -> NodeId {
        NodeId(self.clients + 1)
    }

    /// Returns the node of the named resource, if it exists in this run.
    pub fn resource(&self, name: &str) -> Option<NodeId> {
        let index = super::input::RESOURCES.iter().position(|known| *known == name)? as u16;
        (index < self.resources).then_some(NodeId(self.first_resource + index))
    }

    pub fn resource_name(&self, id: NodeId) -> &'static str {
        super::input::RESOURCES.get(usize::from(id.0.saturating_sub(self.first_resource))).copied().unwrap_or("nothing")
    }
}
