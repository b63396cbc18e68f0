//! Commands: the script lines that act on a run. A click, a typed line and a scenario file all produce the same [`Command`].
//!
//! Commands select nodes and messages by name, never by an internal id. They are total: a command that no longer applies
//! after an edit stays in the schedule and reports why it had no effect.

use std::fmt;

use sim::{CrashKind, NodeKind, Span, Time};
use text::{Text, text};
use worker_api::closest;

use crate::lexer::{Lexer, Word, Wrong, example, unknown_name};
use crate::script::KEYWORDS;

/// Selects a node by name (`n2`) or by its role at the time the command is executed (`primary`).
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
    /// Crashes or pauses a node just before its `nth` next effect of one kind. `before` is a message's short name, `write`,
    /// `sync` or `answer`.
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
    ("heal", "heal, or heal n1 n3, or heal n1 -> n3, or heal n1 n2 | n3"),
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
    ("workload", "workload c1 KIND every 2s [until 30s], or workload c1 off"),
    ("say", "say \"a sentence\""),
];

/// Words that users are likely to try, and the hint for each group.
const SYNONYMS: &[(&[&str], &str)] = &[
    (&["kill"], "use `crash n2`, or `crash n2 power` for a power loss"),
    (&["shutdown", "terminate"], "use `stop n2` for an orderly shutdown"),
    (&["freeze"], "use `crash n2` to kill a process, or `pause n2` to suspend it"),
    (&["start", "boot"], "use `restart n2`"),
    (&["unpause"], "use `resume n2`"),
    (&["sleep", "wait"], "use `run 5s`, or `until` with a condition"),
    (&["disconnect"], "use `cut n1 n3`, or `isolate n2` for all links of a node"),
    (&["connect", "reconnect"], "use `heal n1 n3`, or `rejoin n2` for all links of a node"),
    (&["split"], "use `partition n1 n2 | n3`"),
    (&["delay", "lag", "latency"], "use `slow n1 n2 20ms`"),
    (&["repair", "fix"], "use `heal`"),
    (&["assert"], "use `expect` with a condition"),
    (&["print", "echo"], "use `say` with text in double quotes"),
    (&["disk-full"], "use `disk-error n2` to make disk writes fail"),
    (
        &["get", "put", "set", "delete", "create", "lock", "watch"],
        "start a client command with the client's name, as in `c1 get x`",
    ),
];

fn unknown_command(line: &Lexer<'_>, verb: Word<'_>) -> Wrong {
    let lowercase = verb.text.to_ascii_lowercase();
    let synonym = SYNONYMS.iter().find(|(words, _)| words.contains(&lowercase.as_str()));
    let known = VERBS.iter().map(|(name, _)| *name).chain(KEYWORDS.iter().copied());
    let hint = match (synonym, closest(verb.text, known)) {
        (Some((_, hint)), _) => Text::from(*hint),
        (None, Some(name)) => text!("did you mean `{name}`?"),
        (None, None) => text!("common commands: crash, restart, pause, partition, heal, run, until, expect"),
    };
    line.error_at(verb, unknown_name("command", verb.text), hint)
}

impl Command {
    /// Parses one command, which must extend to the end of the line.
    ///
    /// # Errors
    /// The line is not a valid command. The error has a column but no line number.
    pub fn parse(line: &mut Lexer<'_>) -> Result<Command, Wrong> {
        let verb = line.word("a command")?;
        let arguments = line.clone().rest("").unwrap_or_default();
        // `mend`, `double`, `narrow` and `rest` are spellings of earlier releases.
        let command = match verb.text.to_ascii_lowercase().as_str() {
            "crash" => parse_crash(line)?,
            "pause" => {
                let node = parse_node(line)?;
                match before(line)? {
                    Some((before, nth)) => {
                        Command::SetFailpoint { node, pause: true, kind: CrashKind::Process, before, nth }
                    }
                    None => Command::Pause { node },
                }
            }
            "stop" => Command::Stop { node: parse_node(line)? },
            "restart" => parse_restart(line)?,
            "resume" => Command::Resume { node: parse_node(line)? },
            "isolate" => Command::Isolate { node: parse_node(line)? },
            "rejoin" => Command::Rejoin { node: parse_node(line)? },
            "cut" => Command::Cut(parse_link(line)?),
            "partition" => Command::Partition(sides(line)?),
            "heal" if arguments.is_empty() => Command::HealAll,
            "heal" | "mend" if arguments.contains('|') => Command::HealPartition(sides(line)?),
            "heal" | "mend" => Command::HealLink(parse_link(line)?),
            "slow" => Command::Slow { link: parse_link(line)?, by: parse_duration(line)? },
            "lose" => Command::Lose { link: parse_link(line)?, percent: parse_percent(line)? },
            "double" => Command::DuplicateRandomly { link: parse_link(line)?, percent: parse_percent(line)? },
            "duplicate" if arguments.ends_with('%') => {
                Command::DuplicateRandomly { link: parse_link(line)?, percent: parse_percent(line)? }
            }
            "bandwidth" | "narrow" => Command::LimitBandwidth { link: parse_link(line)?, bandwidth: bandwidth(line)? },
            "reset" => Command::Reset { a: parse_node(line)?, b: parse_node(line)? },
            "forget" => Command::Forget { a: parse_node(line)?, b: parse_node(line)? },
            "drop" => Command::Drop(message(line)?),
            "duplicate" => Command::Duplicate(message(line)?),
            "hold" => Command::Hold(parse_optional_link(line)?),
            "release" => Command::Release(parse_optional_link(line)?),
            "deliver" => Command::Deliver(message(line)?),
            "fire" => Command::Fire { node: parse_node(line)?, timer: line.rest("a timer name")?.to_owned() },
            "persist" => Command::Persist { node: parse_node(line)?, file: line.word("a file name")?.text.to_owned() },
            "clock" => parse_clock(line)?,
            "slow-disk" => Command::SlowDisk { node: parse_node(line)?, by: parse_duration(line)? },
            "disk-error" => Command::FailDisk { node: parse_node(line)?, fails: !line.skip("off") },
            "wipe" => {
                let node = parse_node(line)?;
                let file = if line.is_at_end() { None } else { Some(line.word("a file name")?.text.to_owned()) };
                Command::Wipe { node, file }
            }
            "workload" => parse_workload(line)?,
            "rest" => Command::StopWorkload { node: parse_node(line)? },
            "say" => Command::Say(line.quoted()?),
            name if NodeSelector::looks_like_node(name) => {
                Command::Input { node: NodeSelector::new(name), text: line.rest("a command for this node")?.to_owned() }
            }
            _ => return Err(unknown_command(line, verb)),
        };
        line.expect_end()?;
        Ok(command)
    }

    /// The name under which the fuzzer counts this command. It is the verb of the first release, because saved tallies use it.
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
            Command::Input { .. } | Command::Workload { .. } | Command::StopWorkload { .. } | Command::Say(_)
        )
    }
}

impl Command {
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
}

impl Command {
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
            Command::Hold(None) | Command::Release(None) | Command::HealAll | Command::Say(_) => Vec::new(),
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

    /// Whether `text` is a node kind's letter followed by a number: `n1`, `c12`.
    pub fn looks_like_node(text: &str) -> bool {
        let mut chars = text.chars();
        let is_letter = |c: char| NodeKind::ALL.iter().any(|kind| kind.letter() == c);
        chars.next().is_some_and(is_letter) && text.len() > 1 && chars.all(|c| c.is_ascii_digit())
    }
}

fn parse_node(line: &mut Lexer<'_>) -> Result<NodeSelector, Wrong> {
    let word = line.word("a node, such as n2")?;
    if word.text.chars().all(|c| c.is_ascii_alphanumeric() || c == '_') {
        Ok(NodeSelector::new(word.text))
    } else {
        Err(line.error_at(
            word,
            text!("invalid node `{word}`", word = word.text),
            "use a node name such as n2, or a role such as leader",
        ))
    }
}

fn parse_duration(line: &mut Lexer<'_>) -> Result<Span, Wrong> {
    line.span("a duration, such as 200ms")
}

fn parse_percent(line: &mut Lexer<'_>) -> Result<u8, Wrong> {
    let word = line.word("a percentage, such as 30%")?;
    match word.text.trim_end_matches('%').parse::<u8>() {
        Ok(n) if n <= 100 => Ok(n),
        _ => Err(line.error_at(
            word,
            text!("invalid percentage `{word}`", word = word.text),
            "use an integer from 0% to 100%",
        )),
    }
}

fn parse_link(line: &mut Lexer<'_>) -> Result<LinkSelector, Wrong> {
    let a = parse_node(line)?;
    let one_way = line.skip("->");
    let b = parse_node(line)?;
    Ok(LinkSelector { a, b, one_way })
}

fn parse_optional_link(line: &mut Lexer<'_>) -> Result<Option<LinkSelector>, Wrong> {
    if line.is_at_end() { Ok(None) } else { parse_link(line).map(Some) }
}

fn message(line: &mut Lexer<'_>) -> Result<MessageSelector, Wrong> {
    let from = parse_node(line)?;
    if !line.skip("->") {
        let word = line.word("`->` and the receiver")?;
        return Err(line.error_at(word, "expected `->` between sender and receiver", example("drop n1 -> n3 Append")));
    }
    let to = parse_node(line)?;
    let name = line.word("a message name")?.text.to_owned();
    Ok(MessageSelector { from, to, name, nth: nth(line)? })
}

/// Parses an optional `#2` or `x2`. The default is 1.
fn nth(line: &mut Lexer<'_>) -> Result<u32, Wrong> {
    match line.peek() {
        Some(word) if word.text.starts_with(['#', 'x']) => {
            let word = line.word("#2")?;
            match word.text[1..].parse::<u32>() {
                Ok(n) if n > 0 => Ok(n),
                _ => Err(line.error_at(
                    word,
                    text!("invalid message number `{word}`", word = word.text),
                    "messages are counted from #1",
                )),
            }
        }
        _ => Ok(1),
    }
}

fn before(line: &mut Lexer<'_>) -> Result<Option<(String, u32)>, Wrong> {
    if line.skip("before") {
        let name = line.word("a message name, `write`, `sync` or `answer`")?.text.to_owned();
        Ok(Some((name, nth(line)?)))
    } else {
        Ok(None)
    }
}

fn parse_crash(line: &mut Lexer<'_>) -> Result<Command, Wrong> {
    let node = parse_node(line)?;
    let kind = if line.skip("power") {
        CrashKind::PowerLoss
    } else if line.skip("torn") {
        CrashKind::TornWrite
    } else {
        CrashKind::Process
    };
    Ok(match before(line)? {
        Some((before, nth)) => Command::SetFailpoint { node, pause: false, kind, before, nth },
        None => Command::Crash { node, kind },
    })
}

fn parse_restart(line: &mut Lexer<'_>) -> Result<Command, Wrong> {
    let node = parse_node(line)?;
    if !line.peek().is_some_and(|word| word.text.starts_with("--")) {
        return Ok(Command::Restart { node });
    }
    let words: Vec<&str> = line.rest("")?.split_whitespace().collect();
    Ok(Command::RestartWithFlags { node, flags: words.join(" ") })
}

fn bandwidth(line: &mut Lexer<'_>) -> Result<Option<u64>, Wrong> {
    if line.skip("off") { Ok(None) } else { line.number("a bandwidth in bytes per second", 1, 1 << 40).map(Some) }
}

/// Parses `n1 n2 | n3`.
fn sides(line: &mut Lexer<'_>) -> Result<Vec<Vec<NodeSelector>>, Wrong> {
    let mut sides: Vec<Vec<NodeSelector>> = vec![Vec::new()];
    while let Some(word) = line.peek() {
        if line.skip("|") {
            sides.push(Vec::new());
            continue;
        }
        let node = parse_node(line)?;
        if sides.iter().flatten().any(|other| *other == node) {
            return Err(line.error_at(word, text!("{node} is listed twice"), "list each node once"));
        }
        if let Some(side) = sides.last_mut() {
            side.push(node);
        }
    }
    if sides.len() < 2 || sides.iter().any(Vec::is_empty) {
        return Err(line.error_at_end("a partition needs at least two sides", example("partition n1 n2 | n3")));
    }
    Ok(sides)
}

fn parse_clock(line: &mut Lexer<'_>) -> Result<Command, Wrong> {
    let node = parse_node(line)?;
    if line.skip("rate") {
        let word = line.word("a clock drift, such as -200ppm")?;
        let ppm = word.text.strip_suffix("ppm").and_then(|n| n.parse::<i32>().ok());
        return match ppm {
            Some(ppm) if (-900_000..=9_000_000).contains(&ppm) => Ok(Command::SkewClock { node, ppm }),
            _ => Err(line.error_at(
                word,
                text!("invalid clock drift `{word}`", word = word.text),
                "use a value from -900000ppm to 9000000ppm",
            )),
        };
    }
    let word = line.word("a clock offset, such as +500ms")?;
    let (sign, text) = match word.text.split_at_checked(1) {
        Some(("-", rest)) => (-1, rest),
        Some(("+", rest)) => (1, rest),
        _ => (1, word.text),
    };
    let offset = line.span_in(word, text, "use an offset such as +500ms or -2s")?;
    Ok(Command::StepClock { node, by_micros: sign * offset.0 as i64 })
}

fn parse_workload(line: &mut Lexer<'_>) -> Result<Command, Wrong> {
    let node = parse_node(line)?;
    if line.skip("off") {
        return Ok(Command::StopWorkload { node });
    }
    let kind = line.word("a workload name, or `off`")?.text.to_owned();
    if !line.skip("every") {
        let word = line.word("`every` and an interval")?;
        return Err(line.error_at(word, "expected `every` and an interval", example("workload c1 writes every 2s")));
    }
    let at = line.peek();
    let every = parse_duration(line)?;
    if every == Span::ZERO {
        return Err(line.error_at_or_end(
            at,
            "the interval must be greater than zero",
            example("workload c1 writes every 2s"),
        ));
    }
    let until = if line.skip("until") { Some(Time::ZERO + parse_duration(line)?) } else { None };
    Ok(Command::Workload { node, kind, every, until })
}

impl fmt::Display for NodeSelector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Display for LinkSelector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}{}", self.a, if self.one_way { " -> " } else { " " }, self.b)
    }
}

impl fmt::Display for MessageSelector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} -> {} {}", self.from, self.to, self.name)?;
        if self.nth > 1 { write!(f, " #{}", self.nth) } else { Ok(()) }
    }
}

/// Writes the form that [`Command::parse`] reads.
impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind_suffix = |kind: &CrashKind| match kind {
            CrashKind::Process => "",
            CrashKind::PowerLoss => " power",
            CrashKind::TornWrite => " torn",
        };
        match self {
            Command::Crash { node, kind } => write!(f, "crash {node}{}", kind_suffix(kind)),
            Command::Stop { node } => write!(f, "stop {node}"),
            Command::Restart { node } => write!(f, "restart {node}"),
            Command::RestartWithFlags { node, flags } => write!(f, "restart {node} {flags}"),
            Command::Pause { node } => write!(f, "pause {node}"),
            Command::Resume { node } => write!(f, "resume {node}"),
            Command::Isolate { node } => write!(f, "isolate {node}"),
            Command::Rejoin { node } => write!(f, "rejoin {node}"),
            Command::Cut(link) => write!(f, "cut {link}"),
            Command::HealLink(link) => write!(f, "heal {link}"),
            Command::Partition(sides) | Command::HealPartition(sides) => {
                f.write_str(if matches!(self, Command::Partition(_)) { "partition" } else { "heal" })?;
                for (i, side) in sides.iter().enumerate() {
                    if i > 0 {
                        f.write_str(" |")?;
                    }
                    side.iter().try_for_each(|node| write!(f, " {node}"))?;
                }
                Ok(())
            }
            Command::HealAll => f.write_str("heal"),
            Command::Slow { link, by } => write!(f, "slow {link} {by}"),
            Command::Lose { link, percent } => write!(f, "lose {link} {percent}%"),
            Command::DuplicateRandomly { link, percent } => write!(f, "duplicate {link} {percent}%"),
            Command::LimitBandwidth { link, bandwidth: Some(bandwidth) } => write!(f, "bandwidth {link} {bandwidth}"),
            Command::LimitBandwidth { link, bandwidth: None } => write!(f, "bandwidth {link} off"),
            Command::Reset { a, b } => write!(f, "reset {a} {b}"),
            Command::Forget { a, b } => write!(f, "forget {a} {b}"),
            Command::Drop(message) => write!(f, "drop {message}"),
            Command::Duplicate(message) => write!(f, "duplicate {message}"),
            Command::Hold(None) => f.write_str("hold"),
            Command::Hold(Some(link)) => write!(f, "hold {link}"),
            Command::Release(None) => f.write_str("release"),
            Command::Release(Some(link)) => write!(f, "release {link}"),
            Command::Deliver(message) => write!(f, "deliver {message}"),
            Command::Fire { node, timer } => write!(f, "fire {node} {timer}"),
            Command::Persist { node, file } => write!(f, "persist {node} {file}"),
            Command::StepClock { node, by_micros } => {
                let sign = if *by_micros < 0 { '-' } else { '+' };
                write!(f, "clock {node} {sign}{}", Span(by_micros.unsigned_abs()))
            }
            Command::SkewClock { node, ppm } => write!(f, "clock {node} rate {ppm}ppm"),
            Command::SlowDisk { node, by } => write!(f, "slow-disk {node} {by}"),
            Command::FailDisk { node, fails } => write!(f, "disk-error {node}{}", if *fails { "" } else { " off" }),
            Command::Wipe { node, file: None } => write!(f, "wipe {node}"),
            Command::Wipe { node, file: Some(file) } => write!(f, "wipe {node} {file}"),
            Command::SetFailpoint { node, pause, kind, before, nth } => {
                let verb = if *pause { "pause" } else { "crash" };
                write!(f, "{verb} {node}{} before {before}", kind_suffix(kind))?;
                if *nth > 1 { write!(f, " #{nth}") } else { Ok(()) }
            }
            Command::Input { node, text } => write!(f, "{node} {text}"),
            Command::Workload { node, kind, every, until } => {
                write!(f, "workload {node} {kind} every {every}")?;
                until.map_or(Ok(()), |time| write!(f, " until {}", Span(time.0)))
            }
            Command::StopWorkload { node } => write!(f, "workload {node} off"),
            Command::Say(text) => write!(f, "say \"{text}\""),
        }
    }
}
