//! Options with ZooKeeper's defaults, seeded bugs and milestones.

use sim::{InvalidSetting, Milestone, NodeId, OptionRange, OptionSpec, SeededBug, Settings, Span};
use text::text;

use super::{Call, Machine};

pub const GROUPS: OptionSpec = OptionSpec::number(
    "groups",
    "1",
    1,
    3,
    "Number of groups in a hierarchical quorum, which needs a majority within a majority of the groups (group)",
);

pub const OPTIONS: &[OptionSpec] = &[
    OptionSpec::number("voters", "5", 1, 9, "Number of voting servers"),
    OptionSpec::number("observers", "0", 0, 40, "Number of observers (non-voting servers)"),
    OptionSpec::number("spares", "0", 0, 4, "Number of spare servers that reconfig can add"),
    OptionSpec::number("clients", "2", 1, 8, "Number of clients"),
    OptionSpec::span("tick_time", "2s", "tickTime: the base unit of timeouts (2 s in zoo_sample.cfg, 3 s if unset)"),
    OptionSpec::number(
        "init_limit",
        "10",
        1,
        1_000,
        "initLimit: ticks that a learner has to connect to the leader and synchronize",
    ),
    OptionSpec::number(
        "sync_limit",
        "5",
        1,
        1_000,
        "syncLimit: ticks without a response before a leader or learner drops the connection",
    ),
    OptionSpec {
        name: "release",
        title: "ZooKeeper release whose learner synchronization is modelled; older ones have known bugs \
                (ZOOKEEPER-4643, 4646, 4394)",
        default: "3.9.3",
        range: OptionRange::Choice(&["3.9.3", "3.9.2", "3.9.0"]),
    },
    OptionSpec {
        name: "election",
        title: "Election algorithm: FastLeaderElection, or an oracle that may name any leader at any time \
                (for model checking)",
        default: "fast",
        range: OptionRange::Choice(&["fast", "oracle"]),
    },
    OptionSpec::span(
        "finalize_wait",
        "200ms",
        "finalizeWait: how long a server waits for a better vote once a quorum agrees",
    ),
    OptionSpec::span("notification_min", "200ms", "Initial interval between resends of a vote"),
    OptionSpec::span("notification_max", "60s", "Maximum interval between resends of a vote (exponential backoff)"),
    OptionSpec::number(
        "commit_log",
        "500",
        1,
        1_000_000,
        "commitLogCount: committed transactions kept in memory for DIFF sync (ZooKeeper's minimum is 500)",
    ),
    OptionSpec::number(
        "snap_count",
        "100000",
        2,
        1_000_000,
        "snapCount: transactions between snapshots, randomized between half and all of this value",
    ),
    OptionSpec {
        name: "purge",
        title: "autopurge: delete the transaction log before the oldest retained snapshot",
        default: "off",
        range: OptionRange::Choice(&["on", "off"]),
    },
    OptionSpec::number(
        "retain",
        "3",
        1,
        100,
        "snapRetainCount: snapshots that a purge keeps (ZooKeeper's minimum is 3)",
    ),
    OptionSpec::number(
        "snapshot_factor",
        "33",
        0,
        1_000,
        "snapshotSizeFactor: most on-disk log to send instead of a snapshot, in percent of the \
         snapshot size (0: no limit)",
    ),
    OptionSpec::number("snapshot_chunk", "1024", 4, 65_536, "Snapshot bytes per message"),
    OptionSpec::number(
        "outstanding_limit",
        "1000",
        1,
        100_000,
        "Maximum number of outstanding proposals at the leader",
    ),
    OptionSpec::span("session_timeout", "30s", "Session timeout; a client's request times out after two thirds of it"),
    OptionSpec::number("pipeline", "16", 1, 256, "Maximum number of requests in flight per client"),
    OptionSpec::number("heavy", "0", 0, 9, "Number of servers, starting at n1, whose vote has weight 2 (weight)"),
    OptionSpec::number(
        "weightless",
        "0",
        0,
        8,
        "Number of voters, counted from the last, that have weight 0 and never become leader",
    ),
    GROUPS,
];

pub const SEEDED_BUGS: &[SeededBug] = &[
    SeededBug {
        name: "ack_before_flush",
        title: "A follower acknowledges NEWLEADER before the synchronized transactions are on disk \
                (ZOOKEEPER-3911, and 4646 up to 3.9.1)",
        violates: "committed_on_a_quorum",
        scenario: "zookeeper_3911",
    },
    SeededBug {
        name: "epoch_before_log",
        title: "A follower persists currentEpoch before the synchronized transactions (ZOOKEEPER-4643, up to 3.9.1)",
        violates: "leader_completeness",
        scenario: "epoch_before_log",
    },
    SeededBug {
        name: "keep_database",
        title: "The in-memory database is kept across an election even if it differs from the log (ZOOKEEPER-2845)",
        violates: "prefix_consistency",
        scenario: "zookeeper_2845",
    },
    SeededBug {
        name: "trunc_behind_snapshot",
        title: "After TRUNC a learner reloads a snapshot that is newer than the truncation point \
                (ZKDatabase.truncateLog)",
        violates: "prefix_consistency",
        scenario: "trunc_behind_snapshot",
    },
    SeededBug {
        name: "vote_by_id",
        title: "Votes are compared by server id only, ignoring epoch and zxid",
        violates: "elected_leader_is_up_to_date",
        scenario: "vote_by_id",
    },
    SeededBug {
        name: "propose_to_synced_only",
        title: "Proposals are not sent to followers that are still synchronizing",
        violates: "zxids_contiguous",
        scenario: "propose_to_synced_only",
    },
    SeededBug {
        name: "commit_without_quorum",
        title: "The leader commits a proposal once it is on its own disk, without a quorum",
        violates: "committed_on_a_quorum",
        scenario: "commit_without_quorum",
    },
    SeededBug {
        name: "accepted_epoch_not_persisted",
        title: "acceptedEpoch is not persisted",
        violates: "one_established_leader_per_epoch",
        scenario: "accepted_epoch_not_persisted",
    },
    SeededBug {
        name: "new_members_alone",
        title: "During a reconfig, proposals are committed by a quorum of the new configuration only",
        violates: "committed_on_a_quorum",
        scenario: "new_members_alone",
    },
];

pub const ELECTED: &str = "elected";
pub const EPOCH_ACCEPTED: &str = "epoch accepted";
pub const ESTABLISHED: &str = "established";
pub const SYNCED: &str = "synced";
pub const ABDICATED: &str = "abdicated";
pub const SUPERSEDED: &str = "superseded";
pub const LEFT: &str = "left";
pub const LEARNER_LOST: &str = "learner lost";
pub const COMMITTED: &str = "committed";
pub const DIFF_SENT: &str = "diff sent";
pub const TRUNC_SENT: &str = "trunc sent";
pub const SNAP_SENT: &str = "snap sent";
pub const SNAP_DISCARDED: &str = "snapshot discarded";
pub const SNAPSHOT_TAKEN: &str = "snapshot taken";
pub const MEMBERS_CHANGED: &str = "members changed";
pub const HANDED_OVER: &str = "handed over";

pub const MILESTONES: &[Milestone] = &[
    Milestone { name: ELECTED, title: "A server won the election; it has no new epoch yet" },
    Milestone { name: EPOCH_ACCEPTED, title: "A quorum accepted the new epoch" },
    Milestone { name: ESTABLISHED, title: "A quorum synchronized with the leader, which starts serving" },
    Milestone { name: SYNCED, title: "A learner synchronized with the leader and starts serving" },
    Milestone { name: ABDICATED, title: "An elected leader stepped down because a follower has a more recent history" },
    Milestone { name: SUPERSEDED, title: "A former leader now follows the leader of a newer epoch" },
    Milestone { name: LEFT, title: "A server stopped leading or following" },
    Milestone { name: LEARNER_LOST, title: "A leader lost its connection to a learner" },
    Milestone { name: COMMITTED, title: "A proposal was committed" },
    Milestone { name: DIFF_SENT, title: "The leader sent a learner the transactions that it is missing (DIFF)" },
    Milestone { name: TRUNC_SENT, title: "The leader told a learner to truncate its log (TRUNC)" },
    Milestone { name: SNAP_SENT, title: "The leader sent a learner a full snapshot (SNAP)" },
    Milestone { name: SNAP_DISCARDED, title: "A learner discarded an incomplete or corrupt snapshot" },
    Milestone { name: SNAPSHOT_TAKEN, title: "A server wrote a snapshot to disk" },
    Milestone { name: MEMBERS_CHANGED, title: "A server activated a new configuration" },
    Milestone {
        name: HANDED_OVER,
        title: "After a reconfig, a server switched to the designated leader without an election",
    },
];

/// The enabled seeded bugs; see [`SEEDED_BUGS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub ack_before_flush: bool,
    pub epoch_before_log: bool,
    pub keep_database: bool,
    pub trunc_behind_snapshot: bool,
    pub vote_by_id: bool,
    pub propose_to_synced_only: bool,
    pub commit_without_quorum: bool,
    pub accepted_epoch_not_persisted: bool,
    pub new_members_alone: bool,
}

/// The state that a learner has on disk when it acknowledges NEWLEADER (`Learner.syncWithLeader`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Release {
    /// 3.9.0 and 3.9.1: only the epoch; the log is written asynchronously.
    EpochFirst,
    /// 3.9.2: all proposals, then the epoch.
    LogsAll,
    /// Since 3.9.3: the committed transactions, then the epoch.
    LogsCommitted,
}

/// The parsed options; see [`OPTIONS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    /// The roster index of the first server. Voters come first, then observers, then spares.
    pub first_server: u16,
    pub voters: u16,
    pub observers: u16,
    /// Servers that follow but are not in the initial configuration.
    pub spares: u16,
    pub heavy_voters: u16,
    pub weightless_voters: u16,
    pub groups: u16,
    pub clients: u16,
    pub tick_time: Span,
    pub init_limit: u64,
    pub sync_limit: u64,
    pub release: Release,
    /// Elect by an oracle that may be wrong, as in the paper.
    pub uses_oracle: bool,
    pub finalize_wait: Span,
    pub notification_min: Span,
    pub notification_max: Span,
    pub commit_log_count: u64,
    pub snap_count: u64,
    /// How many snapshots a purge retains; none without purging.
    pub snap_retain_count: Option<u64>,
    pub snapshot_size_factor: u64,
    pub snapshot_chunk_bytes: u32,
    pub outstanding_limit: u64,
    pub session_timeout: Span,
    pub max_inflight_requests: u64,
    /// The keepalive time of election connections; None without `tcpKeepAlive`. Only an embedding system sets it.
    pub keep_alive: Option<Span>,
    pub bugs: Bugs,
}

impl Config {
    pub fn new(settings: &Settings) -> Config {
        let has_bug = |name| settings.has_bug(name);
        Config {
            first_server: 0,
            voters: settings.number("voters") as u16,
            observers: settings.number("observers") as u16,
            spares: settings.number("spares") as u16,
            heavy_voters: settings.number("heavy") as u16,
            weightless_voters: settings.number("weightless") as u16,
            groups: settings.number("groups") as u16,
            clients: settings.number("clients") as u16,
            tick_time: settings.span("tick_time"),
            init_limit: settings.number("init_limit"),
            sync_limit: settings.number("sync_limit"),
            release: match settings.text("release") {
                "3.9.0" => Release::EpochFirst,
                "3.9.2" => Release::LogsAll,
                _ => Release::LogsCommitted,
            },
            uses_oracle: settings.is("election", "oracle"),
            finalize_wait: settings.span("finalize_wait"),
            notification_min: settings.span("notification_min"),
            notification_max: settings.span("notification_max"),
            commit_log_count: settings.number("commit_log"),
            snap_count: settings.number("snap_count"),
            snap_retain_count: settings.is("purge", "on").then(|| settings.number("retain")),
            snapshot_size_factor: settings.number("snapshot_factor"),
            snapshot_chunk_bytes: settings.number("snapshot_chunk") as u32,
            outstanding_limit: settings.number("outstanding_limit"),
            session_timeout: settings.span("session_timeout"),
            max_inflight_requests: settings.number("pipeline"),
            keep_alive: None,
            bugs: Bugs {
                ack_before_flush: has_bug("ack_before_flush"),
                epoch_before_log: has_bug("epoch_before_log"),
                keep_database: has_bug("keep_database"),
                trunc_behind_snapshot: has_bug("trunc_behind_snapshot"),
                vote_by_id: has_bug("vote_by_id"),
                propose_to_synced_only: has_bug("propose_to_synced_only"),
                commit_without_quorum: has_bug("commit_without_quorum"),
                accepted_epoch_not_persisted: has_bug("accepted_epoch_not_persisted"),
                new_members_alone: has_bug("new_members_alone"),
            },
        }
    }

    /// Checks the constraints between options.
    ///
    /// # Errors
    /// ZooKeeper refuses to start with this configuration (`QuorumPeerConfig.parseDynamicConfig`).
    pub fn validate(&self) -> Result<(), InvalidSetting> {
        if self.voters == 1 && self.observers > 0 {
            let reason = text!("a single voter runs standalone: Observers w/o quorum is an invalid configuration");
            return Err(InvalidSetting { option: "observers", reason });
        }
        Ok(())
    }

    pub fn server_count(&self) -> u16 {
        self.voters + self.observers + self.spares
    }

    pub fn is_server(&self, id: NodeId) -> bool {
        (self.first_server..self.first_server + self.server_count()).contains(&id.0)
    }

    /// Whether every server that the call names exists.
    pub fn knows_servers<M: Machine>(&self, call: &Call<M>) -> bool {
        match call {
            Call::Reconfig(change) => change.servers().all(|id| self.is_server(id)),
            Call::Op(_) | Call::Sync => true,
        }
    }

    pub fn server_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (self.first_server..self.first_server + self.server_count()).map(NodeId)
    }

    /// How long a learner may take to register and to be synchronized.
    pub fn init_timeout(&self) -> Span {
        self.tick_time.times(self.init_limit)
    }

    /// The read timeout between a leader and a synchronized learner.
    pub fn sync_timeout(&self) -> Span {
        self.tick_time.times(self.sync_limit)
    }

    pub fn request_timeout(&self) -> Span {
        Span(self.session_timeout.0 / 3 * 2)
    }
}
