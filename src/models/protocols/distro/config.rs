//! Options, seeded bugs and milestones.

use sim::{Milestone, OptionSpec, SeededBug, Settings, Span};

/// The timeout of a sync or a snapshot request, and the delay before a failed sync is retried.
pub const SYNC_TIMEOUT: Span = Span::seconds(3);
/// The interval at which unverified clients expire.
pub const CLEAN_INTERVAL: Span = Span::seconds(5);
/// The interval of `UnhealthyMemberInfoReportTask`.
pub const UNHEALTHY_REPORT_INTERVAL: Span = Span::seconds(5);

pub const OPTIONS: [OptionSpec; 5] = [
    OptionSpec::span(
        "sync_delay",
        "1s",
        "Distro sync delay: changes to a client are merged for this long (data.sync.delayMs)",
    ),
    OptionSpec::span("verify", "5s", "Interval at which servers verify client revisions (data.verify.intervalMs)"),
    OptionSpec::span("load_retry", "30s", "Retry delay after a failed snapshot load (data.load.retryDelayMs)"),
    OptionSpec::span(
        "client_expiry",
        "3min",
        "Expiry time of a replicated client that no server verifies (client.expired.time)",
    ),
    OptionSpec::span("report", "2s", "Member report interval: each report goes to the next peer in turn"),
];

pub const SEEDED_BUGS: [SeededBug; 3] = [
    SeededBug {
        name: "snapshot_over_own",
        title: "Loading a snapshot overwrites the server's own clients (Nacos #15857)",
        violates: "single_writer_per_client",
        scenario: "whole_cluster_restarts",
    },
    SeededBug {
        name: "no_verify",
        title: "Servers never verify client revisions",
        violates: "servers_agree_on_clients",
        scenario: "never_compared",
    },
    SeededBug {
        name: "no_expiry",
        title: "A replicated client that no server verifies never expires",
        violates: "orphaned_clients_expire",
        scenario: "ghost_instance",
    },
];

pub const LOADED: &str = "snapshot loaded";
pub const REPAIRED: &str = "replica repaired";
pub const EXPIRED: &str = "client expired";
pub const DOWN: &str = "server marked down";

pub const MILESTONES: [Milestone; 4] = [
    Milestone { name: LOADED, title: "A server has loaded a full snapshot from a peer" },
    Milestone { name: REPAIRED, title: "Revision verification finds a stale or missing replica" },
    Milestone { name: EXPIRED, title: "A server removes a client that has not been verified within the expiry time" },
    Milestone { name: DOWN, title: "A server marks an unresponsive peer as DOWN" },
];

/// The enabled seeded bugs; see [`SEEDED_BUGS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub snapshot_over_own: bool,
    pub no_verify: bool,
    pub no_expiry: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub servers: u16,
    pub sync_delay: Span,
    pub verify_interval: Span,
    pub load_retry_delay: Span,
    pub client_expiry: Span,
    pub report_interval: Span,
    pub bugs: Bugs,
}

impl Config {
    pub fn new(settings: &Settings, servers: u16) -> Config {
        Config {
            servers,
            sync_delay: settings.span("sync_delay"),
            verify_interval: settings.span("verify"),
            load_retry_delay: settings.span("load_retry"),
            client_expiry: settings.span("client_expiry"),
            report_interval: settings.span("report"),
            bugs: Bugs {
                snapshot_over_own: settings.has_bug("snapshot_over_own"),
                no_verify: settings.has_bug("no_verify"),
                no_expiry: settings.has_bug("no_expiry"),
            },
        }
    }
}
