//! Options with etcd's defaults, seeded bugs and milestones.

use sim::{InvalidSetting, Milestone, NodeId, OptionRange, OptionSpec, SeededBug, Settings, Span};
use text::text;

use crate::{Call, Machine};

const ON_OFF: &[&str] = &["on", "off"];

pub const OPTIONS: &[OptionSpec] = &[
    OptionSpec::number("voters", "5", 1, 9, "Initial number of voters"),
    OptionSpec::number("spares", "0", 0, 4, "Number of spare servers that can be added"),
    OptionSpec::number("clients", "2", 1, 8, "Number of clients"),
    OptionSpec::choice(
        "rules",
        "etcd",
        "Rules for elections, the leader lease and forwarded requests: etcd-io/raft, hashicorp/raft (Consul) or SOFAJRaft (Nacos)",
        &["etcd", "hashicorp", "jraft"],
    ),
    OptionSpec::span("heartbeat", "100ms", "Heartbeat interval (heartbeat-interval)"),
    OptionSpec::span(
        "election_timeout",
        "1s",
        "Minimum election timeout; randomized up to twice this value (election-timeout)",
    ),
    OptionSpec::choice(
        "pre_vote",
        "on",
        "PreVote: a server checks that it could win before it increments its term",
        ON_OFF,
    ),
    OptionSpec::choice(
        "check_quorum",
        "on",
        "CheckQuorum: a leader without a quorum steps down, and followers of a live leader ignore vote requests",
        ON_OFF,
    ),
    OptionSpec::span(
        "lease",
        "1s",
        "Leader lease of the hashicorp and jraft rules: a leader steps down if no quorum responds within it",
    ),
    OptionSpec {
        name: "members",
        title: "When a membership change takes effect: once applied (etcd) or once appended (Consul)",
        default: "applied",
        range: OptionRange::Choice(&["applied", "appended"]),
    },
    OptionSpec {
        name: "reads",
        title: "Read mode: ReadIndex confirmed by a quorum, or lease reads that rely on the leader's clock",
        default: "quorum",
        range: OptionRange::Choice(&["quorum", "lease"]),
    },
    OptionSpec::number("snapshot_count", "10000", 1, 1_000_000, "Entries applied between snapshots (snapshot-count)"),
    OptionSpec::number("catch_up", "5000", 0, 1_000_000, "Entries retained after a snapshot for lagging followers"),
    OptionSpec::number("batch", "64", 1, 10_000, "Maximum entries per append message"),
    OptionSpec::number("inflight", "512", 1, 10_000, "Maximum in-flight append messages per follower"),
    OptionSpec::number("snapshot_chunk", "1024", 4, 65_536, "Snapshot chunk size in bytes"),
    OptionSpec::span("request_timeout", "5s", "Client request timeout"),
    OptionSpec {
        name: "tla",
        title: "Log each step in the format of etcd's TLA+ trace validation",
        default: "off",
        range: OptionRange::Choice(&["on", "off"]),
    },
];

/// The options in which Consul (hashicorp/raft, with a `raft_multiplier` of 5) differs from the defaults.
pub const CONSUL_OPTIONS: &[(&str, &str)] = &[
    ("rules", "hashicorp"),
    ("heartbeat", "500ms"),
    ("election_timeout", "5s"),
    ("lease", "2500ms"),
    ("members", "appended"),
    ("snapshot_count", "8192"),
    ("catch_up", "10240"),
];

/// The options in which Nacos (SOFAJRaft) differs from the defaults.
pub const NACOS_OPTIONS: &[(&str, &str)] = &[
    ("rules", "jraft"),
    ("heartbeat", "500ms"),
    ("election_timeout", "5s"),
    ("lease", "4500ms"),
    ("members", "appended"),
];

pub const SEEDED_BUGS: &[SeededBug] = &[
    SeededBug {
        name: "vote_not_persisted",
        title: "The vote is not persisted",
        violates: "one_vote_per_term",
        scenario: "vote_not_persisted",
    },
    SeededBug {
        name: "vote_without_log_check",
        title: "Votes are granted without checking that the candidate's log is up to date",
        violates: "leader_completeness",
        scenario: "vote_without_log_check",
    },
    SeededBug {
        name: "vote_reset",
        title: "A server clears its vote when it becomes a follower, even within the same term",
        violates: "one_vote_per_term",
        scenario: "vote_reset",
    },
    SeededBug {
        name: "ack_before_disk",
        title: "Entries are acknowledged and counted toward the quorum before fsync (etcd #14370)",
        violates: "committed_on_a_quorum",
        scenario: "ack_before_disk",
    },
    SeededBug {
        name: "commit_without_quorum",
        title: "The leader commits entries without waiting for a quorum",
        violates: "committed_on_a_quorum",
        scenario: "commit_without_quorum",
    },
    SeededBug {
        name: "commit_of_old_terms",
        title: "Entries from earlier terms are committed by counting replicas, and a new leader appends no no-op entry",
        violates: "leader_completeness",
        scenario: "figure_8",
    },
    SeededBug {
        name: "append_without_check",
        title: "Followers append entries without checking the previous entry's term",
        violates: "log_matching",
        scenario: "append_without_check",
    },
    SeededBug {
        name: "truncate_always",
        title: "Followers truncate their log on every append, even without a conflict",
        violates: "committed_on_a_quorum",
        scenario: "truncate_always",
    },
    SeededBug {
        name: "commit_beyond_match",
        title: "Followers advance their commit index beyond the match index",
        violates: "state_machine_safety",
        scenario: "commit_beyond_match",
    },
    SeededBug {
        name: "change_before_own_commit",
        title: "A new leader changes membership before committing an entry in its own term (raft-dev, 2015)",
        violates: "leader_completeness",
        scenario: "change_before_own_commit",
    },
    SeededBug {
        name: "applied_ahead",
        title: "The consistent index is saved before the entry is applied, so a crash skips the entry (etcd #13766)",
        violates: "state_machine_safety",
        scenario: "applied_ahead",
    },
    SeededBug {
        name: "read_without_quorum",
        title: "The leader serves reads without confirming its leadership",
        violates: "linearizable",
        scenario: "read_without_quorum",
    },
];

pub const CAMPAIGNS: &str = "campaigns";
pub const ELECTED: &str = "elected";
pub const STEPPED_DOWN: &str = "stepped down";
pub const COMMITTED: &str = "committed";
pub const LOG_TRUNCATED: &str = "log truncated";
pub const SNAPSHOT_TAKEN: &str = "snapshot taken";
pub const SNAPSHOT_SENT: &str = "snapshot sent";
pub const SNAPSHOT_INSTALLED: &str = "snapshot installed";
pub const MEMBERS_CHANGED: &str = "members changed";
pub const TRANSFER_STARTED: &str = "transfer started";
pub const CLUSTER_ID_MISMATCH: &str = "cluster ID mismatch";
pub const RECOVERED: &str = "cluster recovered";

pub const MILESTONES: &[Milestone] = &[
    Milestone { name: CAMPAIGNS, title: "A server starts an election in a new term" },
    Milestone { name: ELECTED, title: "A candidate wins a majority of the votes and becomes leader" },
    Milestone { name: STEPPED_DOWN, title: "A leader steps down" },
    Milestone { name: COMMITTED, title: "The leader commits an entry that a majority has on disk" },
    Milestone { name: LOG_TRUNCATED, title: "A follower truncates entries that conflict with the leader's log" },
    Milestone { name: SNAPSHOT_TAKEN, title: "A server saves a snapshot" },
    Milestone { name: SNAPSHOT_SENT, title: "The leader sends a snapshot to a follower" },
    Milestone { name: SNAPSHOT_INSTALLED, title: "A follower installs the leader's snapshot" },
    Milestone { name: MEMBERS_CHANGED, title: "A server applies a membership change" },
    Milestone { name: TRANSFER_STARTED, title: "The leader starts a leadership transfer" },
    Milestone { name: CLUSTER_ID_MISMATCH, title: "A server rejects a message from another cluster" },
    Milestone { name: RECOVERED, title: "A server forces a new configuration at start-up (unsafe recovery)" },
];

/// The library whose rules for elections, the leader lease and client requests apply. Log replication is etcd's,
/// except for a follower that has lost entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rules {
    /// etcd-io/raft inside the etcd server.
    Etcd,
    /// hashicorp/raft inside Consul.
    Hashicorp,
    /// SOFAJRaft inside Nacos.
    Jraft,
}

impl Rules {
    /// etcd's `ReqTimeout`, Consul's `rpc_hold_timeout` or Nacos's `rpc_request_timeout_ms`.
    fn server_timeout(self, election_timeout: Span) -> Span {
        match self {
            Rules::Etcd => Span::seconds(5) + election_timeout.times(2),
            Rules::Hashicorp => Span::seconds(7),
            Rules::Jraft => Span::seconds(5),
        }
    }
}

/// The enabled seeded bugs; see [`SEEDED_BUGS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub vote_not_persisted: bool,
    pub vote_without_log_check: bool,
    pub vote_reset: bool,
    pub ack_before_disk: bool,
    pub commit_without_quorum: bool,
    pub commit_of_old_terms: bool,
    pub append_without_check: bool,
    pub truncate_always: bool,
    pub commit_beyond_match: bool,
    pub change_before_own_commit: bool,
    pub applied_ahead: bool,
    pub read_without_quorum: bool,
}

/// The parsed options; see [`OPTIONS`]. Servers come first in the roster: the initial voters, then the spares.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub voters: u16,
    pub spares: u16,
    pub clients: u16,
    pub rules: Rules,
    pub heartbeat_interval: Span,
    pub election_timeout: Span,
    pub leader_lease: Span,
    /// A membership change takes effect when it is appended (dissertation, §4.1) instead of when it is applied.
    pub changes_members_on_append: bool,
    pub pre_vote: bool,
    pub check_quorum: bool,
    /// The leader serves reads without confirming its leadership (dissertation, §6.4.1).
    pub lease_reads: bool,
    pub snapshot_count: u64,
    pub snapshot_catch_up_entries: u64,
    pub max_append_entries: u64,
    pub max_inflight_messages: u64,
    pub snapshot_chunk_bytes: u32,
    pub request_timeout: Span,
    /// A server's deadline for a request.
    pub server_timeout: Span,
    /// Members keep streams to one another and reject removed members, as the etcd server does.
    pub peer_streams: bool,
    /// The commit index is synced within a heartbeat interval, like the consistent index in etcd's backend.
    pub syncs_commit: bool,
    /// Servers emit events for etcd's TLA+ trace validation.
    pub traces_tla: bool,
    /// The spares were started as a cluster of their own.
    pub has_two_clusters: bool,
    pub bugs: Bugs,
}

impl Config {
    pub fn new(settings: &Settings) -> Config {
        let has_bug = |name| settings.has_bug(name);
        let rules = match settings.text("rules") {
            "hashicorp" => Rules::Hashicorp,
            "jraft" => Rules::Jraft,
            _ => Rules::Etcd,
        };
        Config {
            rules,
            server_timeout: rules.server_timeout(settings.span("election_timeout")),
            peer_streams: false,
            syncs_commit: rules == Rules::Etcd,
            voters: settings.number("voters") as u16,
            spares: settings.number("spares") as u16,
            clients: settings.number("clients") as u16,
            heartbeat_interval: settings.span("heartbeat"),
            election_timeout: settings.span("election_timeout"),
            leader_lease: settings.span("lease"),
            changes_members_on_append: settings.is("members", "appended"),
            pre_vote: settings.is("pre_vote", "on"),
            check_quorum: settings.is("check_quorum", "on"),
            lease_reads: settings.is("reads", "lease"),
            snapshot_count: settings.number("snapshot_count"),
            snapshot_catch_up_entries: settings.number("catch_up"),
            max_append_entries: settings.number("batch"),
            max_inflight_messages: settings.number("inflight"),
            snapshot_chunk_bytes: settings.number("snapshot_chunk") as u32,
            request_timeout: settings.span("request_timeout"),
            traces_tla: settings.is("tla", "on"),
            has_two_clusters: false,
            bugs: Bugs {
                vote_not_persisted: has_bug("vote_not_persisted"),
                vote_without_log_check: has_bug("vote_without_log_check"),
                vote_reset: has_bug("vote_reset"),
                ack_before_disk: has_bug("ack_before_disk"),
                commit_without_quorum: has_bug("commit_without_quorum"),
                commit_of_old_terms: has_bug("commit_of_old_terms"),
                append_without_check: has_bug("append_without_check"),
                truncate_always: has_bug("truncate_always"),
                commit_beyond_match: has_bug("commit_beyond_match"),
                change_before_own_commit: has_bug("change_before_own_commit"),
                applied_ahead: has_bug("applied_ahead"),
                read_without_quorum: has_bug("read_without_quorum"),
            },
        }
    }

    /// The checks of etcd-io/raft's `Config.validate` and hashicorp/raft's `ValidateConfig`.
    pub(crate) fn validate(&self) -> Result<(), InvalidSetting> {
        let (option, reason) = match self.rules {
            _ if self.election_timeout <= self.heartbeat_interval => {
                ("election_timeout", text!("the election timeout must be longer than the heartbeat interval"))
            }
            Rules::Etcd if self.lease_reads && !self.check_quorum => {
                ("reads", text!("lease reads need `check_quorum on`"))
            }
            Rules::Hashicorp if self.leader_lease > self.election_timeout => {
                ("lease", text!("the leader lease must not be longer than the election timeout"))
            }
            _ => return Ok(()),
        };
        Err(InvalidSetting { option, reason })
    }

    /// Selects hashicorp/raft's rules and Consul's defaults, scaled by `raft_multiplier`.
    pub fn use_hashicorp_rules(&mut self, multiplier: u64) {
        (self.rules, self.syncs_commit) = (Rules::Hashicorp, false);
        self.heartbeat_interval = Span::millis(100 * multiplier);
        self.election_timeout = Span::seconds(multiplier);
        self.leader_lease = Span::millis(500 * multiplier);
        self.changes_members_on_append = true;
        (self.snapshot_count, self.snapshot_catch_up_entries) = (8_192, 10_240);
        self.server_timeout = self.rules.server_timeout(self.election_timeout);
    }

    /// Selects SOFAJRaft's rules and Nacos's defaults. The heartbeat interval and the lease follow from the election
    /// timeout.
    pub fn use_jraft_rules(&mut self) {
        (self.rules, self.syncs_commit) = (Rules::Jraft, false);
        self.heartbeat_interval = Span((self.election_timeout.0 / 10).max(1));
        self.leader_lease = Span(self.election_timeout.0 / 10 * 9);
        (self.changes_members_on_append, self.pre_vote, self.lease_reads) = (true, true, false);
        self.server_timeout = self.rules.server_timeout(self.election_timeout);
    }

    #[inline]
    pub fn server_count(&self) -> u16 {
        self.voters + self.spares
    }

    #[inline]
    pub fn server_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.server_count()).map(NodeId)
    }

    #[inline]
    pub fn is_server(&self, id: NodeId) -> bool {
        id.0 < self.server_count()
    }

    /// Whether `id` is one of the spares that were started as a separate cluster.
    #[inline]
    pub fn is_in_second_cluster(&self, id: NodeId) -> bool {
        self.has_two_clusters && self.voters <= id.0 && self.is_server(id)
    }

    /// The initial voters of the cluster that `id` belongs to.
    pub fn initial_voters(&self, id: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        if self.is_in_second_cluster(id) { self.voters..self.server_count() } else { 0..self.voters }.map(NodeId)
    }

    /// Whether every server that the call names exists.
    pub fn knows_servers<M: Machine>(&self, call: &Call<M>) -> bool {
        match call {
            Call::Change(change) => change.0.iter().all(|step| self.is_server(step.server())),
            Call::Transfer(to) => self.is_server(*to),
            Call::Execute(_) | Call::Local(_) => true,
        }
    }

    /// The minimum election timeout in heartbeat intervals (`ElectionTick`).
    pub fn election_ticks(&self) -> u64 {
        (self.election_timeout.0 / self.heartbeat_interval.0.max(1)).max(1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn product_options_are_valid_and_match_their_scenarios() {
        let scenarios = [include_str!("scenarios/as_consul.txt"), include_str!("scenarios/as_nacos.txt")];
        for (options, scenario) in [CONSUL_OPTIONS, NACOS_OPTIONS].into_iter().zip(scenarios) {
            let mut settings = Settings::defaults(OPTIONS);
            for (name, value) in options {
                let spec = OPTIONS.iter().find(|spec| spec.name == *name).expect("an option");
                settings.set(spec, value).expect("allowed");
                assert!(scenario.contains(&format!("option {name} {value}\n")), "{name}");
            }
        }
    }
}
