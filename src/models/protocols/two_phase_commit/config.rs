//! Options, seeded bugs and milestones.

use machines::bank::Account;
use sim::{Milestone, NodeId, OptionRange, OptionSpec, SeededBug, Settings, Span, Unhashed};

const fn span_option(name: &'static str, title: &'static str, default: &'static str) -> OptionSpec {
    OptionSpec { name, title, default, range: OptionRange::Span { from: Span::millis(1), to: Span::seconds(3_600) } }
}

pub const OPTIONS: &[OptionSpec] = &[
    OptionSpec {
        name: "participants",
        title: "Number of participants",
        default: "3",
        range: OptionRange::Number { from: 1, to: 8 },
    },
    OptionSpec {
        name: "clients",
        title: "Number of clients",
        default: "2",
        range: OptionRange::Number { from: 1, to: 8 },
    },
    OptionSpec {
        name: "termination",
        title: "Termination protocol: an in-doubt participant also asks its peers, or only the coordinator",
        default: "cooperative",
        range: OptionRange::Choice(&["cooperative", "coordinator"]),
    },
    span_option("vote_timeout", "Coordinator timeout for execution and votes", "2s"),
    span_option("work_timeout", "Participant timeout for locks and for PREPARE", "1s"),
    span_option("inquiry", "Delay before an in-doubt participant first asks for the outcome", "500ms"),
    span_option("resend", "Delay before the coordinator first resends an unacknowledged commit", "500ms"),
    span_option("request_timeout", "Client request timeout", "10s"),
    OptionSpec::choice(
        "statements",
        "parallel",
        "Whether a transaction requests all its locks at once, or runs its statements in order, as with SQL",
        &["parallel", "sequential"],
    ),
    OptionSpec::choice(
        "one_phase",
        "on",
        "Commit a transaction with only one participant in one phase",
        &["on", "off"],
    ),
    OptionSpec::choice(
        "recovery",
        "scan",
        "Whether a restarted coordinator contacts all participants (scan), or waits for their next inquiry",
        &["scan", "inquiry"],
    ),
    OptionSpec {
        name: "transaction_timeout",
        title: "Timeout of an open transaction that is not prepared; 0s for none",
        default: "60s",
        range: OptionRange::Span { from: Span::ZERO, to: Span::seconds(3_600) },
    },
];

pub const SEEDED_BUGS: &[SeededBug] = &[
    SeededBug {
        name: "majority",
        title: "The coordinator commits with only a majority of yes votes",
        violates: "atomicity",
        scenario: "majority",
    },
    SeededBug {
        name: "decision_not_forced",
        title: "The coordinator sends a commit decision before it is durable",
        violates: "commit_is_durable_before_send",
        scenario: "decision_not_forced",
    },
    SeededBug {
        name: "prepared_not_forced",
        title: "A participant votes yes before its prepare record is durable",
        violates: "prepare_is_durable_before_vote",
        scenario: "prepared_not_forced",
    },
    SeededBug {
        name: "timeout_decides",
        title: "An in-doubt participant aborts unilaterally after a timeout",
        violates: "atomicity",
        scenario: "timeout_decides",
    },
    SeededBug {
        name: "no_overlooked",
        title: "The coordinator counts a no vote as a yes",
        violates: "abort_after_a_no_vote",
        scenario: "no_overlooked",
    },
    SeededBug {
        name: "participants_not_logged",
        title: "The commit record omits the list of participants",
        violates: "atomicity",
        scenario: "participants_not_logged",
    },
    SeededBug {
        name: "late_yes_revives",
        title: "A late yes vote makes the coordinator commit a transaction that it has aborted",
        violates: "decisions_are_final",
        scenario: "late_yes_revives",
    },
];

pub const STARTED: &str = "transaction started";
pub const OPEN: &str = "transaction open";
pub const PREPARED: &str = "prepared";
pub const UNANIMOUS: &str = "all voted yes";
pub const DECIDED_COMMIT: &str = "commit decided";
pub const DECIDED_ABORT: &str = "abort decided";
pub const COMMITTED: &str = "committed";
pub const ABORTED: &str = "aborted";
pub const FORGOTTEN: &str = "forgotten";
pub const HEURISTIC_DECISION: &str = "heuristic decision";
pub const HEURISTIC_OUTCOME: &str = "heuristic outcome";
pub const LOCK_WAIT: &str = "lock wait";
pub const RECOVERED_IN_DOUBT: &str = "recovered in doubt";
pub const RESOLVED_BY_PEER: &str = "resolved by a peer";
pub const PEER_IN_DOUBT: &str = "peer also in doubt";

pub const MILESTONES: &[Milestone] = &[
    Milestone { name: STARTED, title: "A coordinator started a transaction" },
    Milestone { name: OPEN, title: "A transaction has executed and is waiting for its client to commit or roll back" },
    Milestone { name: PREPARED, title: "A participant logged its prepare record and is now in doubt" },
    Milestone { name: UNANIMOUS, title: "Every participant voted yes or read-only" },
    Milestone { name: DECIDED_COMMIT, title: "A coordinator decided to commit and is sending the decision" },
    Milestone { name: DECIDED_ABORT, title: "A coordinator decided to abort" },
    Milestone { name: COMMITTED, title: "A participant committed" },
    Milestone { name: ABORTED, title: "A participant aborted" },
    Milestone {
        name: FORGOTTEN,
        title: "Every participant has acknowledged the commit, so the coordinator can drop its record",
    },
    Milestone {
        name: HEURISTIC_DECISION,
        title: "An operator committed or rolled back an in-doubt transaction on a participant",
    },
    Milestone {
        name: HEURISTIC_OUTCOME,
        title: "A participant's outcome is found to differ from the coordinator's decision",
    },
    Milestone { name: LOCK_WAIT, title: "A transaction is waiting for a lock" },
    Milestone { name: RECOVERED_IN_DOUBT, title: "A restarted participant found a prepared transaction in its log" },
    Milestone { name: RESOLVED_BY_PEER, title: "An in-doubt participant learned the outcome from another participant" },
    Milestone {
        name: PEER_IN_DOUBT,
        title: "An in-doubt participant asked a peer that does not know the outcome either",
    },
];

/// The enabled seeded bugs; see [`SEEDED_BUGS`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub majority: bool,
    pub decision_not_forced: bool,
    pub prepared_not_forced: bool,
    pub timeout_decides: bool,
    pub no_overlooked: bool,
    pub participants_not_logged: bool,
    pub late_yes_revives: bool,
}

/// The parsed options of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub participants: u16,
    pub clients: u16,
    pub cooperative: bool,
    pub vote_timeout: Span,
    pub work_timeout: Span,
    pub inquiry: Span,
    pub resend: Span,
    pub request_timeout: Span,
    pub bugs: Bugs,
    variant: Unhashed<Variant>,
}

/// The choices in which XA transaction managers differ from the textbook.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Variant {
    pub is_sequential: bool,
    pub allows_one_phase: bool,
    pub scans_at_start: bool,
    pub transaction_timeout: Option<Span>,
}

/// The server that only coordinates. The participants follow it in the roster.
pub const DEDICATED_COORDINATOR: NodeId = NodeId(0);

impl Config {
    pub fn new(settings: &Settings) -> Config {
        Config {
            participants: (settings.number("participants") as u16).max(1),
            clients: settings.number("clients") as u16,
            cooperative: settings.is("termination", "cooperative"),
            vote_timeout: settings.span("vote_timeout"),
            work_timeout: settings.span("work_timeout"),
            inquiry: settings.span("inquiry"),
            resend: settings.span("resend"),
            request_timeout: settings.span("request_timeout"),
            variant: Unhashed(Variant {
                is_sequential: settings.is("statements", "sequential"),
                allows_one_phase: settings.is("one_phase", "on"),
                scans_at_start: settings.is("recovery", "scan"),
                transaction_timeout: Some(settings.span("transaction_timeout")).filter(|span| *span > Span::ZERO),
            }),
            bugs: Bugs {
                majority: settings.has_bug("majority"),
                decision_not_forced: settings.has_bug("decision_not_forced"),
                prepared_not_forced: settings.has_bug("prepared_not_forced"),
                timeout_decides: settings.has_bug("timeout_decides"),
                no_overlooked: settings.has_bug("no_overlooked"),
                participants_not_logged: settings.has_bug("participants_not_logged"),
                late_yes_revives: settings.has_bug("late_yes_revives"),
            },
        }
    }

    pub(crate) fn variant(&self) -> Variant {
        self.variant.0
    }

    /// Returns the servers that store accounts.
    pub fn participant_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=self.participants).map(NodeId)
    }

    /// Whether the node is a server. Any server can coordinate.
    pub fn is_server(&self, node: NodeId) -> bool {
        node.0 <= self.participants
    }

    /// Returns the server that stores an account. Accounts are assigned round-robin: a on n1, b on n2.
    pub fn participant_of(&self, account: Account) -> NodeId {
        NodeId(1 + u16::from(account.0) % self.participants)
    }

    pub fn first_client(&self) -> u16 {
        self.participants + 1
    }
}
