//! Options, seeded bugs and milestones.

use sim::{Milestone, OptionRange, OptionSpec, SeededBug, Settings, Span};

pub const OPTIONS: &[OptionSpec] = &[
    OptionSpec {
        name: "backups",
        title: "Number of backups",
        default: "2",
        range: OptionRange::Number { from: 1, to: 8 },
    },
    OptionSpec {
        name: "clients",
        title: "Number of clients",
        default: "2",
        range: OptionRange::Number { from: 1, to: 8 },
    },
    OptionSpec {
        name: "mode",
        title: "Replication mode: a write waits for the primary only, for some backups, or for all",
        default: "semi_synchronous",
        range: OptionRange::Choice(&["asynchronous", "semi_synchronous", "synchronous"]),
    },
    OptionSpec {
        name: "acknowledgements",
        title: "Backup acknowledgements required per write in semi-synchronous mode",
        default: "1",
        range: OptionRange::Number { from: 1, to: 8 },
    },
    OptionSpec {
        name: "reads",
        title: "Read routing: the primary only, or any server",
        default: "primary",
        range: OptionRange::Choice(&["primary", "anywhere"]),
    },
    OptionSpec {
        name: "sessions",
        title: "Session consistency: a read waits until the server has caught up with the client",
        default: "on",
        range: OptionRange::Choice(&["on", "off"]),
    },
    OptionSpec {
        name: "heartbeat",
        title: "Heartbeat interval",
        default: "500ms",
        range: OptionRange::Span { from: Span::millis(1), to: Span::seconds(60) },
    },
    OptionSpec {
        name: "failure_timeout",
        title: "Failure detection timeout",
        default: "2s",
        range: OptionRange::Span { from: Span::millis(2), to: Span::seconds(600) },
    },
    OptionSpec {
        name: "request_timeout",
        title: "Client request timeout",
        default: "1s",
        range: OptionRange::Span { from: Span::millis(1), to: Span::seconds(600) },
    },
    OptionSpec {
        name: "keep_entries",
        title: "Log retention in applied entries; a backup further behind needs a snapshot",
        default: "100",
        range: OptionRange::Number { from: 1, to: 100_000 },
    },
    OptionSpec {
        name: "snapshot_chunk",
        title: "Snapshot chunk size in bytes",
        default: "256",
        range: OptionRange::Number { from: 4, to: 65_536 },
    },
    OptionSpec {
        name: "data_durability",
        title: "With too few backups: reject writes (required) or fall back to asynchronous (preferred)",
        default: "required",
        range: OptionRange::Choice(&["required", "preferred"]),
    },
    OptionSpec {
        name: "semi_sync_timeout",
        title: "Timeout before falling back to asynchronous (MySQL: rpl_semi_sync_source_timeout)",
        default: "10s",
        range: OptionRange::Span { from: Span::millis(1), to: Span::seconds(600) },
    },
    OptionSpec {
        name: "wait_point",
        title: "Show a write after or before backups acknowledge it (MySQL: rpl_semi_sync_source_wait_point)",
        default: "after_sync",
        range: OptionRange::Choice(&["after_sync", "after_commit"]),
    },
];

pub const SEEDED_BUGS: &[SeededBug] = &[
    SeededBug {
        name: "ack_before_sync",
        title: "A server acknowledges a write before fsync",
        violates: "acknowledged_writes_survive",
        scenario: "ack_before_sync",
    },
    SeededBug {
        name: "apply_out_of_order",
        title: "Parallel appliers on a backup apply entries out of order",
        violates: "prefixes_agree",
        scenario: "apply_out_of_order",
    },
    SeededBug {
        name: "torn_snapshot_accepted",
        title: "A backup installs an incomplete snapshot",
        violates: "prefixes_agree",
        scenario: "torn_snapshot_accepted",
    },
];

pub const PRIMARY_READY: &str = "primary ready";
pub const PROMOTED: &str = "promoted";
pub const DEMOTED: &str = "demoted";
pub const SUPERSEDED: &str = "primary superseded";
pub const SUSPECTED: &str = "primary suspected";
pub const BACKUP_JOINED: &str = "backup joined";
pub const BACKUP_LOST: &str = "backup lost";
pub const WRITE_COMMITTED: &str = "write committed";
pub const WRITE_REJECTED: &str = "write rejected";
pub const WAIT_CANCELLED: &str = "wait cancelled";
pub const SEMI_SYNC_OFF: &str = "semi-sync off";
pub const SEMI_SYNC_ON: &str = "semi-sync on";
pub const WRITES_DISCARDED: &str = "writes discarded";
pub const SNAPSHOT_STARTED: &str = "snapshot started";
pub const SNAPSHOT_INSTALLED: &str = "snapshot installed";
pub const SNAPSHOT_DISCARDED: &str = "snapshot discarded";

pub const MILESTONES: &[Milestone] = &[
    Milestone {
        name: PRIMARY_READY,
        title: "The primary can serve requests: its inherited log is sufficiently replicated",
    },
    Milestone { name: PROMOTED, title: "The operator promoted a backup to primary" },
    Milestone { name: DEMOTED, title: "The operator demoted a primary to backup" },
    Milestone { name: SUPERSEDED, title: "A primary saw a higher epoch and stepped down" },
    Milestone { name: SUSPECTED, title: "A backup timed out waiting for its primary's heartbeat" },
    Milestone { name: BACKUP_JOINED, title: "A backup caught up to the primary's position at the time it joined" },
    Milestone { name: BACKUP_LOST, title: "The primary dropped an unresponsive backup" },
    Milestone { name: WRITE_COMMITTED, title: "A write reached the required number of replicas and can be applied" },
    Milestone { name: WRITE_REJECTED, title: "A write was rejected because too few backups are available" },
    Milestone {
        name: WAIT_CANCELLED,
        title: "A write became visible without backup acknowledgements because its wait was cancelled",
    },
    Milestone {
        name: SEMI_SYNC_OFF,
        title: "Semi-sync timed out and the primary fell back to asynchronous replication",
    },
    Milestone { name: SEMI_SYNC_ON, title: "Enough backups caught up and semi-sync resumed" },
    Milestone { name: WRITES_DISCARDED, title: "A server truncated writes that the new primary does not have" },
    Milestone { name: SNAPSHOT_STARTED, title: "A snapshot transfer to a backup started" },
    Milestone { name: SNAPSHOT_INSTALLED, title: "A backup installed a snapshot" },
    Milestone { name: SNAPSHOT_DISCARDED, title: "A backup discarded an incomplete snapshot" },
];

/// The replication mode: which servers must flush a write before it is acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Mode {
    Asynchronous,
    SemiSynchronous,
    Synchronous,
}

/// The servers that may serve reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ReadRouting {
    Primary,
    Anywhere,
}

/// With too few backups, `Required` rejects writes and `Preferred` falls back to asynchronous replication.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Durability {
    Required,
    Preferred,
}

/// Whether the primary makes a write visible after backups acknowledge it (`AfterSync`) or before (`AfterCommit`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum WaitPoint {
    AfterSync,
    AfterCommit,
}

/// The enabled seeded bugs; see [`SEEDED_BUGS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub ack_before_sync: bool,
    pub apply_out_of_order: bool,
    pub torn_snapshot_accepted: bool,
}

/// The parsed options of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub backups: u16,
    pub clients: u16,
    pub mode: Mode,
    pub acknowledgements: u16,
    pub reads: ReadRouting,
    pub sessions: bool,
    pub heartbeat: Span,
    pub failure_timeout: Span,
    pub request_timeout: Span,
    pub keep_entries: u64,
    pub snapshot_chunk: u32,
    pub durability: Durability,
    pub semi_sync_timeout: Span,
    pub wait_point: WaitPoint,
    pub bugs: Bugs,
}

impl Config {
    pub fn new(settings: &Settings) -> Config {
        let backups = settings.number("backups") as u16;
        Config {
            backups,
            clients: settings.number("clients") as u16,
            mode: match settings.text("mode") {
                "asynchronous" => Mode::Asynchronous,
                "synchronous" => Mode::Synchronous,
                _ => Mode::SemiSynchronous,
            },
            acknowledgements: (settings.number("acknowledgements") as u16).clamp(1, backups),
            reads: if settings.is("reads", "anywhere") { ReadRouting::Anywhere } else { ReadRouting::Primary },
            sessions: settings.is("sessions", "on"),
            heartbeat: settings.span("heartbeat"),
            failure_timeout: settings.span("failure_timeout"),
            request_timeout: settings.span("request_timeout"),
            keep_entries: settings.number("keep_entries").max(1),
            snapshot_chunk: settings.number("snapshot_chunk") as u32,
            durability: if settings.is("data_durability", "preferred") {
                Durability::Preferred
            } else {
                Durability::Required
            },
            semi_sync_timeout: settings.span("semi_sync_timeout"),
            wait_point: if settings.is("wait_point", "after_commit") {
                WaitPoint::AfterCommit
            } else {
                WaitPoint::AfterSync
            },
            bugs: Bugs {
                ack_before_sync: settings.has_bug("ack_before_sync"),
                apply_out_of_order: settings.has_bug("apply_out_of_order"),
                torn_snapshot_accepted: settings.has_bug("torn_snapshot_accepted"),
            },
        }
    }

    pub fn server_count(&self) -> u16 {
        self.backups + 1
    }

    /// Returns the number of backups that must flush a write before it is acknowledged.
    pub fn required_acks(&self) -> u16 {
        match self.mode {
            Mode::Asynchronous => 0,
            Mode::SemiSynchronous => self.acknowledgements,
            Mode::Synchronous => self.backups,
        }
    }

    /// Returns the number of unanswered heartbeats after which the primary drops a backup; at least 1.
    pub fn max_missed_heartbeats(&self) -> u64 {
        (self.failure_timeout.0 / self.heartbeat.0.max(1)).max(1)
    }
}
