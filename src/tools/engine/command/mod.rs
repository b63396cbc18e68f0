//! Commands: the script lines that act on a run. A click, a typed line and a scenario file all produce the same
//! [`Command`].
//!
//! Commands select nodes and messages by name, never by an internal id. They are total: a command that no longer
//! applies after an edit stays in the schedule and reports why it had no effect.

mod format;
mod parse;

use sim::{CrashKind, NodeKind, Span, Time};

pub(crate) use self::parse::command_hint;
use crate::script::is_zone_name;

/// Selects a node by name (`n2`) or by its role at the time the command is executed (`primary`), or all nodes of a
/// zone by the zone's name.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct NodeSelector(pub String);

/// Selects the `nth` message (from 1) with this short name among those in flight on a link.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct MessageSelector {
    pub from: NodeSelector,
    pub to: NodeSelector,
    pub name: String,
    pub nth: u32,
}

/// Selects a link in one direction (`n1 -> n3`) or both (`n1 n3`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LinkSelector {
    pub a: NodeSelector,
    pub b: NodeSelector,
    pub one_way: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    Crash {
        node: NodeSelector,
        kind: CrashKind,
    },
    /// Orderly shutdown (SIGTERM).
    Stop {
        node: NodeSelector,
    },
    Restart {
        node: NodeSelector,
    },
    /// `flags` is the rest of the line, from `--` on.
    RestartWithFlags {
        node: NodeSelector,
        flags: String,
    },
    Pause {
        node: NodeSelector,
    },
    Resume {
        node: NodeSelector,
    },
    Isolate {
        node: NodeSelector,
    },
    /// Heals every link of a node.
    Rejoin {
        node: NodeSelector,
    },
    Cut(LinkSelector),
    HealLink(LinkSelector),
    Partition(Vec<Vec<NodeSelector>>),
    /// Heals every link between nodes of different sides.
    HealPartition(Vec<Vec<NodeSelector>>),
    /// Heals all links and disks, releases holds and clears failpoints. Nodes that are down stay down.
    HealAll,
    /// `heal all`: like `HealAll`, and also restarts crashed nodes, resumes paused ones and stops clock drift.
    RecoverAll,
    AddNode {
        node: NodeSelector,
    },
    RemoveNode {
        node: NodeSelector,
    },
    Slow {
        link: LinkSelector,
        by: Span,
    },
    Lose {
        link: LinkSelector,
        percent: u8,
    },
    DuplicateRandomly {
        link: LinkSelector,
        percent: u8,
    },
    /// Bytes per second; `None` removes the limit.
    LimitBandwidth {
        link: LinkSelector,
        bandwidth: Option<u64>,
    },
    Reset {
        a: NodeSelector,
        b: NodeSelector,
    },
    /// A firewall silently drops the existing connections.
    Forget {
        a: NodeSelector,
        b: NodeSelector,
    },
    Drop(MessageSelector),
    Duplicate(MessageSelector),
    Hold(Option<LinkSelector>),
    Release(Option<LinkSelector>),
    Deliver(MessageSelector),
    Fire {
        node: NodeSelector,
        timer: String,
    },
    Persist {
        node: NodeSelector,
        file: String,
    },
    StepClock {
        node: NodeSelector,
        by_micros: i64,
    },
    SkewClock {
        node: NodeSelector,
        ppm: i32,
    },
    SlowDisk {
        node: NodeSelector,
        by: Span,
    },
    /// Makes the node's disk writes fail, or work again.
    FailDisk {
        node: NodeSelector,
        fails: bool,
    },
    /// Erases the disk, or one file, of a node that is down.
    Wipe {
        node: NodeSelector,
        file: Option<String>,
    },
    /// Copies the durable contents of a node's disk.
    SaveDisk {
        node: NodeSelector,
    },
    /// Rolls the disk of a node that is down back to its saved copy.
    RestoreDisk {
        node: NodeSelector,
    },
    /// Crashes or pauses a node just before its `nth` next effect of one kind. `before` is a message's short name,
    /// `write`, `sync` or `answer`.
    SetFailpoint {
        node: NodeSelector,
        pause: bool,
        kind: CrashKind,
        before: String,
        nth: u32,
    },
    /// A command that the protocol parses itself: `c1 put x 1`, `n2 promote`.
    Input {
        node: NodeSelector,
        text: String,
    },
    Workload {
        node: NodeSelector,
        kind: String,
        every: Span,
        until: Option<Time>,
    },
    StopWorkload {
        node: NodeSelector,
    },
    /// `workload on` starts the system's background workload. `workload off` stops it, and every other workload.
    BackgroundWorkload {
        is_on: bool,
    },
    Say(String),
}

/// Each verb with an example, for hints and help.
pub const VERBS: &[(&str, &str)] = &[
    ("crash", "crash n2 [power|torn]"),
    ("stop", "stop n2"),
    ("restart", "restart n2 [--FLAG]"),
    ("pause", "pause n2"),
    ("resume", "resume n2"),
    ("isolate", "isolate n2"),
    ("rejoin", "rejoin n2"),
    ("cut", "cut n1 n3, or cut n1 -> n3"),
    ("partition", "partition n1 n2 | n3"),
    ("heal", "heal, or heal all, or heal n1 n3, or heal n1 -> n3, or heal n1 n2 | n3"),
    ("slow", "slow n1 n2 20ms"),
    ("lose", "lose n1 n2 30%"),
    ("bandwidth", "bandwidth n1 n2 50000 (bytes per second), or bandwidth n1 n2 off"),
    ("reset", "reset n1 n2"),
    ("forget", "forget n1 n2"),
    ("drop", "drop n1 -> n3 Append [#2]"),
    ("duplicate", "duplicate n1 -> n3 Append [#2], or duplicate n1 n2 30%"),
    ("hold", "hold, or hold n1 -> n3"),
    ("release", "release, or release n1 -> n3"),
    ("deliver", "deliver n1 -> n3 Append [#2]"),
    ("fire", "fire n2 TIMER"),
    ("persist", "persist n2 log"),
    ("clock", "clock n2 +500ms, or clock n2 rate -200ppm"),
    ("slow-disk", "slow-disk n2 200ms"),
    ("disk-error", "disk-error n2, or disk-error n2 off"),
    ("wipe", "wipe n2, or wipe n2 log"),
    ("save-disk", "save-disk n2"),
    ("restore-disk", "restore-disk n2"),
    ("add-node", "add-node n4"),
    ("remove-node", "remove-node n2"),
    ("workload", "workload c1 KIND every 2s [until 30s], or workload c1 off, or workload on, or workload off"),
    ("say", "say \"a sentence\""),
];

impl Command {
    /// The name under which the fuzzer counts this command. It is the verb of the first release, because saved
    /// statistics use it.
    pub fn fault_name(&self) -> String {
        match self {
            Command::HealLink(_) | Command::HealPartition(_) => "mend".to_owned(),
            Command::DuplicateRandomly { .. } => "double".to_owned(),
            Command::LimitBandwidth { .. } => "narrow".to_owned(),
            Command::StopWorkload { .. } => "rest".to_owned(),
            _ => self.to_string().split(' ').next().unwrap_or_default().to_owned(),
        }
    }

    /// Whether the command applies to links, so that `all` is a valid selector.
    pub fn targets_links(&self) -> bool {
        matches!(
            self,
            Command::Cut(_)
                | Command::Reset { .. }
                | Command::HealLink(_)
                | Command::Slow { .. }
                | Command::Lose { .. }
                | Command::DuplicateRandomly { .. }
                | Command::LimitBandwidth { .. }
                | Command::Forget { .. }
                | Command::Hold(Some(_))
                | Command::Release(Some(_))
        )
    }

    /// Whether the command injects or heals a fault, as opposed to a request, a workload or a caption.
    pub fn is_fault(&self) -> bool {
        !matches!(
            self,
            Command::Input { .. }
                | Command::Workload { .. }
                | Command::StopWorkload { .. }
                | Command::BackgroundWorkload { .. }
                | Command::Say(_)
        )
    }

    /// The command that heals the fault that this one injects, if there is one.
    pub fn inverse(&self) -> Option<Command> {
        Some(match self {
            Command::Crash { node, .. } | Command::Stop { node } => Command::Restart { node: node.clone() },
            Command::Pause { node } => Command::Resume { node: node.clone() },
            Command::Isolate { node } => Command::Rejoin { node: node.clone() },
            Command::Cut(link) => Command::HealLink(link.clone()),
            Command::Partition(sides) => Command::HealPartition(sides.clone()),
            Command::LimitBandwidth { link, .. } => Command::LimitBandwidth { link: link.clone(), bandwidth: None },
            Command::Slow { link, .. } => Command::Slow { link: link.clone(), by: Span::ZERO },
            Command::Lose { link, .. } => Command::Lose { link: link.clone(), percent: 0 },
            Command::DuplicateRandomly { link, .. } => Command::DuplicateRandomly { link: link.clone(), percent: 0 },
            Command::Hold(link) => Command::Release(link.clone()),
            Command::SlowDisk { node, .. } => Command::SlowDisk { node: node.clone(), by: Span::ZERO },
            Command::SkewClock { node, .. } => Command::SkewClock { node: node.clone(), ppm: 0 },
            Command::FailDisk { node, fails: true } => Command::FailDisk { node: node.clone(), fails: false },
            _ => return None,
        })
    }

    /// The node selectors in the command.
    pub fn selectors_mut(&mut self) -> Vec<&mut NodeSelector> {
        match self {
            Command::Crash { node, .. }
            | Command::Stop { node }
            | Command::Restart { node }
            | Command::RestartWithFlags { node, .. }
            | Command::Pause { node }
            | Command::Resume { node }
            | Command::Isolate { node }
            | Command::Rejoin { node }
            | Command::Fire { node, .. }
            | Command::Persist { node, .. }
            | Command::StepClock { node, .. }
            | Command::SkewClock { node, .. }
            | Command::SlowDisk { node, .. }
            | Command::FailDisk { node, .. }
            | Command::Wipe { node, .. }
            | Command::SaveDisk { node }
            | Command::AddNode { node }
            | Command::RemoveNode { node }
            | Command::RestoreDisk { node }
            | Command::SetFailpoint { node, .. }
            | Command::Input { node, .. }
            | Command::Workload { node, .. }
            | Command::StopWorkload { node } => vec![node],
            Command::Cut(link)
            | Command::HealLink(link)
            | Command::Slow { link, .. }
            | Command::Lose { link, .. }
            | Command::DuplicateRandomly { link, .. }
            | Command::LimitBandwidth { link, .. }
            | Command::Hold(Some(link))
            | Command::Release(Some(link)) => vec![&mut link.a, &mut link.b],
            Command::Partition(sides) | Command::HealPartition(sides) => sides.iter_mut().flatten().collect(),
            Command::Reset { a, b } | Command::Forget { a, b } => vec![a, b],
            Command::Drop(message) | Command::Duplicate(message) | Command::Deliver(message) => {
                vec![&mut message.from, &mut message.to]
            }
            Command::Hold(None)
            | Command::Release(None)
            | Command::HealAll
            | Command::RecoverAll
            | Command::BackgroundWorkload { .. }
            | Command::Say(_) => Vec::new(),
        }
    }
}

impl NodeSelector {
    /// Names and roles are case-insensitive, and stored in lower case.
    pub fn new(text: &str) -> NodeSelector {
        NodeSelector(text.to_ascii_lowercase())
    }

    /// Whether this is the wildcard `all`: every node except the link's other end.
    pub fn is_all(&self) -> bool {
        self.0 == "all"
    }

    /// Whether `text` has only the characters that the name of a node, role or zone can have.
    pub fn is_well_formed(text: &str) -> bool {
        text.starts_with(|char: char| char.is_ascii_alphanumeric() || char == '_')
            && text.chars().all(|char| char.is_ascii_alphanumeric() || "_-.".contains(char))
    }

    /// Whether `text` could be a role or a zone in some system.
    pub(crate) fn may_be_role(text: &str) -> bool {
        text == "leader" || is_zone_name(text)
    }

    /// Whether `text` is a node kind's letter followed by a number: `n1`, `c12`.
    pub fn looks_like_node(text: &str) -> bool {
        let mut chars = text.chars();
        let is_letter = |c: char| NodeKind::ALL.iter().any(|kind| kind.letter() == c);
        chars.next().is_some_and(is_letter) && text.len() > 1 && chars.all(|c| c.is_ascii_digit())
    }
}
