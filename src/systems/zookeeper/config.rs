//! What can be chosen before a run: ZooKeeper's settings, what clients do, flaws, and the milestones that scripts wait for.

use collections::joined;
use sim::{Flaw, Milestone, NodeId, OptionSpec, Protocol, Settings, Span};
use zab::Zab;

use super::tree::Rules;

const OWN_OPTIONS: [OptionSpec; 14] = [
    OptionSpec::number("servers", "3", 1, 7, "How many servers vote"),
    OptionSpec::number("observers", "0", 0, 5, "How many servers follow without a vote"),
    OptionSpec::number("spares", "0", 0, 3, "How many servers are there to be added"),
    OptionSpec::number("clients", "3", 0, 8, "How many clients there are"),
    OptionSpec::span("tick_time", "2s", "The unit of all limits (tickTime)"),
    OptionSpec::number(
        "init_limit",
        "10",
        1,
        1_000,
        "Ticks that a server may take to catch up with a leader (initLimit)",
    ),
    OptionSpec::number("sync_limit", "5", 1, 1_000, "Ticks of silence that leader and followers bear (syncLimit)"),
    OptionSpec::span("session_timeout", "10s", "What clients ask for; a server grants between 2 and 20 ticks"),
    OptionSpec::choice(
        "waits_for",
        "predecessor",
        "What a client in line watches: the one before it, or everybody, who then all look at once",
        &["predecessor", "everybody"],
    ),
    OptionSpec::choice(
        "suspended",
        "stop",
        "What a holder does while its connection is lost: it stops, or goes on until it learns that its session is over",
        &["stop", "continue"],
    ),
    OptionSpec::number("heavy", "0", 0, 7, "How many of the first servers have two votes (weight)"),
    OptionSpec::number("weightless", "0", 0, 6, "How many of the last voters have a vote of weight 0, and never lead"),
    zab::config::GROUPS,
    OptionSpec::choice(
        "read_only",
        "off",
        "Whether a server without a quorum serves reads, and clients take that (readonlymode.enabled, canBeReadOnly)",
        &["off", "on"],
    ),
];

pub const OPTIONS: [OptionSpec; OWN_OPTIONS.len() + services::config::OPTIONS.len()] =
    joined(&OWN_OPTIONS, &services::config::OPTIONS);

const OWN_FLAWS: [Flaw; 8] = [
    Flaw {
        name: "no_fencing",
        title: "The resource takes every write and looks at no zxid",
        violates: "accepted_zxids_never_decrease",
        scenario: "paused_holder_no_fencing",
    },
    Flaw {
        name: "no_unique_id",
        title: "The name of a node in line tells nobody whose it is, and its client creates a second one (Curator #3)",
        violates: "nobody_waits_for_itself",
        scenario: "orphan_lock_no_id",
    },
    Flaw {
        name: "trusts_sessions",
        title: "A node can be created for a session that is over, and stays for ever (ZOOKEEPER-1208)",
        violates: "ephemerals_have_a_session",
        scenario: "ephemeral_for_ever",
    },
    Flaw {
        name: "sessions_forgotten",
        title: "A new leader times only sessions that it has heard from; the others never end (ZOOKEEPER-1367)",
        violates: "every_session_is_timed",
        scenario: "sessions_forgotten",
    },
    Flaw {
        name: "counts_children",
        title: "A sequential node is numbered by the children that are there, not by all that ever were (ZOOKEEPER-1046)",
        violates: "numbers_are_given_once",
        scenario: "number_given_twice",
    },
    Flaw {
        name: "keeps_halves",
        title: "What a multi did before it was refused stays (ZOOKEEPER-1624)",
        violates: "all_or_nothing",
        scenario: "half_a_multi",
    },
    Flaw {
        name: "watches_kept_blindly",
        title: "A client that comes back has its watches set again, and is not told what it missed (ZOOKEEPER-1667)",
        violates: "no_news_before_its_event",
        scenario: "missed_while_away",
    },
    Flaw {
        name: "closes_quietly",
        title: "A parent is not marked as changed when a session's nodes go, and who was away is not told (ZOOKEEPER-3145)",
        violates: "no_news_before_its_event",
        scenario: "closed_quietly",
    },
];

pub const FLAWS: [Flaw; OWN_FLAWS.len() + services::config::FLAWS.len()] = joined(&OWN_FLAWS, &services::config::FLAWS);

pub const CONNECTED: &str = "connected";
pub const CONNECTED_READ_ONLY: &str = "connected, read-only";
pub const SUSPENDED: &str = "suspended";
pub const EXPIRED: &str = "expired";
pub const SESSION_OVER: &str = "session ended";
pub const SESSIONS_ANEW: &str = "sessions begin anew";
pub const TOO_NEW: &str = "client has seen more";
pub const WATCH_FIRED: &str = "watch fired";
pub const GRANTED: &str = "lock taken";
pub const GIVEN_BACK: &str = "lock given back";
pub const ACCEPTED: &str = "write accepted";
pub const REFUSED: &str = "write refused";

const OWN_MILESTONES: [Milestone; 23] = [
    Milestone { name: zab::config::ELECTED, title: "A server is elected; it has no epoch yet" },
    Milestone { name: zab::config::EPOCH_ACCEPTED, title: "A quorum has promised to follow the new epoch" },
    Milestone { name: zab::config::ESTABLISHED, title: "A quorum has the leader's history on disk: the leader serves" },
    Milestone { name: zab::config::SYNCED, title: "A server has caught up with the leader" },
    Milestone { name: zab::config::LEFT, title: "A server left its leader, or its leadership" },
    Milestone { name: zab::config::SUPERSEDED, title: "A former leader has learned that another one was established" },
    Milestone { name: zab::config::LEARNER_LOST, title: "A leader lost a follower" },
    Milestone { name: zab::config::COMMITTED, title: "A transaction was committed" },
    Milestone { name: zab::config::SNAP_SENT, title: "The leader sends a server the whole tree" },
    Milestone { name: zab::config::MEMBERS_CHANGED, title: "A server knows that other members are in force" },
    Milestone {
        name: zab::config::HANDED_OVER,
        title: "A server goes on under the leader that comes with new members, without an election",
    },
    Milestone { name: CONNECTED, title: "A client is connected, with a session" },
    Milestone {
        name: CONNECTED_READ_ONLY,
        title: "A client is connected to a server without a quorum: it can only read",
    },
    Milestone {
        name: SUSPENDED,
        title: "A client has lost its connection, and cannot know whether its session is over",
    },
    Milestone { name: EXPIRED, title: "A client has learned that its session is over" },
    Milestone { name: SESSION_OVER, title: "The leader ends a session whose client it has not heard from" },
    Milestone { name: SESSIONS_ANEW, title: "A new leader gives every session its full time again" },
    Milestone { name: TOO_NEW, title: "A server refuses a client that has seen a later zxid than itself" },
    Milestone { name: WATCH_FIRED, title: "A client is told that something changed which it watches" },
    Milestone { name: GRANTED, title: "A client is first in line, as far as it knows" },
    Milestone { name: GIVEN_BACK, title: "A client has left its line" },
    Milestone { name: ACCEPTED, title: "The resource has taken a write" },
    Milestone { name: REFUSED, title: "The resource has seen a later zxid and refuses a write" },
];

pub const MILESTONES: [Milestone; OWN_MILESTONES.len() + services::config::MILESTONES.len()] =
    joined(&OWN_MILESTONES, &services::config::MILESTONES);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Flaws {
    pub no_fencing: bool,
    pub no_unique_id: bool,
    pub sessions_forgotten: bool,
    pub watches_kept_blindly: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub zab: zab::Config,
    pub clients: u16,
    pub session_timeout: Span,
    /// Whoever is in line watches all of it.
    pub watches_all: bool,
    /// A holder without a connection goes on.
    pub goes_on: bool,
    /// A server without a quorum serves reads.
    pub read_only: bool,
    /// What transactions are performed by.
    pub rules: Rules,
    pub services: services::Config,
    pub flaws: Flaws,
}

impl Config {
    /// Servers come first in the roster, then clients, the resource, and who takes part in a service.
    pub fn new(settings: &Settings) -> Config {
        let inner = settings.for_part(
            Zab::options(),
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
        let flaw = |name| settings.has_flaw(name);
        let zab = zab::Config::new(&inner);
        let clients = settings.number("clients") as u16;
        Config {
            services: services::Config::new(settings, zab.servers() + clients + u16::from(clients > 0)),
            zab,
            clients,
            session_timeout: settings.span("session_timeout"),
            watches_all: settings.is("waits_for", "everybody"),
            goes_on: settings.is("suspended", "continue"),
            read_only: settings.is("read_only", "on"),
            rules: Rules {
                trusts_sessions: flaw("trusts_sessions"),
                counts_children: flaw("counts_children"),
                keeps_halves: flaw("keeps_halves"),
                closes_quietly: flaw("closes_quietly"),
            },
            flaws: Flaws {
                no_fencing: flaw("no_fencing"),
                no_unique_id: flaw("no_unique_id"),
                sessions_forgotten: flaw("sessions_forgotten"),
                watches_kept_blindly: flaw("watches_kept_blindly"),
            },
        }
    }

    pub fn resource(&self) -> NodeId {
        NodeId(self.zab.servers() + self.clients)
    }

    /// How often a leader pings, and sessions are looked at.
    pub fn half_tick(&self) -> Span {
        Span(self.zab.tick_time.0 / 2)
    }
}
