//! Options, seeded bugs and milestones.

use sim::{Milestone, NodeId, NodeKind, Omissible, OptionSpec, SeededBug, Settings, Span};

use super::Role;
use super::balancer::Policy;
use super::input::MAX_RATE;

pub const OPTIONS: [OptionSpec; 21] = [
    OptionSpec::number("instances", "0", 0, 60, "Initial number of service instances"),
    OptionSpec::number("standby", "0", 0, 20, "Number of standby instances that can be started"),
    OptionSpec::number("callers", "0", 0, 8, "Number of callers (service consumers)"),
    OptionSpec::number("rate", "10", 0, MAX_RATE, "Requests per second from each caller"),
    OptionSpec::choice("balancer", "round_robin", "Load balancing policy", &Policy::NAMES),
    OptionSpec::number("capacity", "4", 1, 64, "Concurrent requests per instance"),
    OptionSpec::number("backlog", "20", 0, 1_000, "Queue length per instance; further requests are rejected"),
    OptionSpec::span("service_time", "20ms", "Mean service time of a request"),
    OptionSpec::span("call_timeout", "1s", "Caller's request timeout"),
    OptionSpec::number("retries", "2", 0, 10, "Maximum retries per request"),
    OptionSpec::span("warm_up", "5s", "Warm-up time of a new instance, which starts four times slower"),
    OptionSpec::number("weak", "0", 0, 60, "Number of instances with half the capacity and half the weight"),
    OptionSpec::choice(
        "keys",
        "even",
        "Key distribution: uniform, or one hot key in half of the requests",
        &["even", "hot"],
    ),
    OptionSpec::number(
        "miss",
        "0",
        0,
        1_000,
        "Cache miss penalty in milliseconds, the first time an instance sees a key",
    ),
    OptionSpec::number(
        "database",
        "0",
        0,
        64,
        "Concurrent queries of a shared database that every request uses; 0 for no database",
    ),
    OptionSpec::choice(
        "scaling",
        "by_hand",
        "Scaling: manual, autoscaling on load, or autoscaling without a stabilization window",
        &["by_hand", "by_load", "hasty"],
    ),
    OptionSpec::choice(
        "retry_on",
        "any",
        "Target of a retry: any instance, or one that the request has not tried, as in nginx",
        &["any", "untried"],
    ),
    OptionSpec::choice(
        "retry_budget",
        "on",
        "Limit retries to 20% of requests; nginx has no such limit",
        &["on", "off"],
    ),
    OptionSpec::number(
        "max_fails",
        "0",
        0,
        100,
        "Failures after which a caller ejects an instance; 0 for never, 1 in nginx",
    ),
    OptionSpec::span("fail_timeout", "10s", "How long an ejected instance is skipped"),
    OptionSpec::choice(
        "breaker",
        "off",
        "Circuit breaker: fail calls at once for 5 s if half of the last 20 attempts failed",
        &["off", "on"],
    ),
];

/// The options of [`Remedies`].
pub const REMEDY_OPTIONS: &[&str] = &["retry_on", "retry_budget", "max_fails", "fail_timeout", "breaker"];

pub const SEEDED_BUGS: [SeededBug; 5] = [
    SeededBug {
        name: "registers_for_good",
        title: "Instances register without a lease, so dead instances stay registered",
        violates: "instance_lists_converge",
        scenario: "known_for_ever",
    },
    SeededBug {
        name: "balancer_remembers",
        title: "The load balancer caches the instance list and refreshes it every 30 seconds (Ribbon's default)",
        violates: "no_requests_to_removed_instances",
        scenario: "two_lists",
    },
    SeededBug {
        name: "stops_at_once",
        title: "No graceful shutdown: a draining instance stops with requests in flight",
        violates: "draining_completes_requests",
        scenario: "rolling_restart_loses",
    },
    SeededBug {
        name: "no_retry_budget",
        title: "No retry budget: callers retry every failed request",
        violates: "retries_within_budget",
        scenario: "retry_storm",
    },
    SeededBug {
        name: "no_slow_start",
        title: "No slow start: a new instance gets its full share of traffic at once",
        violates: "slow_start_limits_traffic",
        scenario: "cold_instance",
    },
];

pub const INSTANCE_READY: &str = "instance ready";
pub const INSTANCE_STOPPED: &str = "instance stopped";
pub const INSTANCE_DELISTED: &str = "instance delisted";
pub const SCALED: &str = "scaled";

pub const MILESTONES: [Milestone; 4] = [
    Milestone { name: INSTANCE_READY, title: "A newly started instance is ready for requests" },
    Milestone { name: INSTANCE_STOPPED, title: "A drained instance has shut down" },
    Milestone { name: INSTANCE_DELISTED, title: "A caller removes an instance from its list" },
    Milestone { name: SCALED, title: "The autoscaler starts or drains instances" },
];

/// The enabled seeded bugs; see [`SEEDED_BUGS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub registers_for_good: bool,
    pub balancer_remembers: bool,
    pub stops_at_once: bool,
    pub no_retry_budget: bool,
    pub no_slow_start: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Scaling {
    Manual,
    Auto,
    /// Autoscaling without a stabilization window.
    Unstabilized,
}

/// How callers deal with failures, beyond plain retries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Remedies {
    pub skips_tried_instances: bool,
    pub has_no_retry_budget: bool,
    pub ejection: Option<Ejection>,
    pub has_breaker: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Ejection {
    pub max_fails: u32,
    pub fail_timeout: Span,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    /// The roster index of the first instance. The others follow, then the database, the callers and the scaler.
    pub first_node: u16,
    pub initial_instances: u16,
    pub standby: u16,
    pub callers: u16,
    pub rate: u64,
    pub policy: Policy,
    pub capacity: u32,
    pub backlog: u32,
    pub service_time: Span,
    pub call_timeout: Span,
    pub retries: u32,
    pub warm_up: Span,
    pub weak_instances: u16,
    pub has_hot_key: bool,
    pub cache_miss_penalty: Span,
    pub database: u32,
    pub scaling: Scaling,
    pub remedies: Omissible<Remedies>,
    pub bugs: Bugs,
}

impl Config {
    /// `first_node` is the number of nodes before the first instance in the roster.
    pub fn new(settings: &Settings, first_node: u16) -> Config {
        let number = |name| settings.number(name) as u32;
        let has_bug = |name| settings.has_bug(name);
        let ejection = Ejection { max_fails: number("max_fails"), fail_timeout: settings.span("fail_timeout") };
        Config {
            first_node,
            initial_instances: number("instances") as u16,
            standby: number("standby") as u16,
            callers: number("callers") as u16,
            rate: settings.number("rate"),
            policy: Policy::parse(settings.text("balancer")).unwrap_or_default(),
            capacity: number("capacity"),
            backlog: number("backlog"),
            service_time: settings.span("service_time"),
            call_timeout: settings.span("call_timeout"),
            retries: number("retries"),
            warm_up: settings.span("warm_up"),
            weak_instances: number("weak") as u16,
            has_hot_key: settings.is("keys", "hot"),
            cache_miss_penalty: Span::millis(settings.number("miss")),
            database: number("database"),
            scaling: match () {
                () if settings.is("scaling", "by_load") => Scaling::Auto,
                () if settings.is("scaling", "hasty") => Scaling::Unstabilized,
                () => Scaling::Manual,
            },
            remedies: Omissible(Remedies {
                skips_tried_instances: settings.is("retry_on", "untried"),
                has_no_retry_budget: settings.is("retry_budget", "off"),
                ejection: (ejection.max_fails > 0).then_some(ejection),
                has_breaker: settings.is("breaker", "on"),
            }),
            bugs: Bugs {
                registers_for_good: has_bug("registers_for_good"),
                balancer_remembers: has_bug("balancer_remembers"),
                stops_at_once: has_bug("stops_at_once"),
                no_retry_budget: has_bug("no_retry_budget"),
                no_slow_start: has_bug("no_slow_start"),
            },
        }
    }

    /// The roles and their node counts, in roster order.
    pub fn role_counts(&self) -> [(Role, NodeKind, u16); 4] {
        [
            (Role::Instance, NodeKind::Instance, self.instance_count()),
            (Role::Database, NodeKind::Resource, u16::from(self.has_database())),
            (Role::Caller, NodeKind::Client, self.callers),
            (Role::Scaler, NodeKind::Client, u16::from(self.instance_count() > 0 && self.scaling != Scaling::Manual)),
        ]
    }

    /// The number of instances, including standby ones.
    pub fn instance_count(&self) -> u16 {
        self.initial_instances + self.standby
    }

    pub fn has_database(&self) -> bool {
        self.database > 0 && self.instance_count() > 0
    }

    pub fn node(&self, instance: u16) -> NodeId {
        NodeId(self.first_node + instance)
    }

    /// The instance that runs on `node`, if any.
    pub fn instance(&self, node: NodeId) -> Option<u16> {
        node.0.checked_sub(self.first_node).filter(|instance| *instance < self.instance_count())
    }

    /// The database's node, which follows the instances in the roster.
    pub fn database(&self) -> Option<NodeId> {
        self.has_database().then(|| self.node(self.instance_count()))
    }

    /// The configured weight of an instance, in hundredths.
    pub fn weight(&self, instance: u16) -> u32 {
        if instance < self.weak_instances { 50 } else { 100 }
    }

    pub fn capacity(&self, instance: u16) -> u32 {
        if instance < self.weak_instances { self.capacity.div_ceil(2) } else { self.capacity }
    }
}
