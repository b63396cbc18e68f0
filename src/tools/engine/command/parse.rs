//! Parses a command from a script line.

use sim::{CrashKind, Span, Time};
use text::{Diagnostic, Text, text};
use worker_api::closest;

use super::{Command, LinkSelector, MessageSelector, NodeSelector, VERBS};
use crate::lexer::{Lexer, example, unknown_name};
use crate::script::KEYWORDS;

impl Command {
    /// Parses one command, which must extend to the end of the line.
    ///
    /// # Errors
    /// The line is not a valid command. The error has a column but no line number.
    pub fn parse(line: &mut Lexer<'_>) -> Result<Command, Diagnostic> {
        let verb = line.word("a command")?;
        let arguments = line.clone().rest("").unwrap_or_default();
        // `mend`, `double`, `narrow` and `rest` are spellings of earlier releases.
        let command = match verb.text.to_ascii_lowercase().as_str() {
            "crash" => parse_crash(line)?,
            "pause" => {
                let node = parse_node(line)?;
                match parse_before(line)? {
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
            "partition" => Command::Partition(parse_sides(line)?),
            "heal" if arguments.is_empty() => Command::HealAll,
            "heal" if arguments.eq_ignore_ascii_case("all") => {
                line.word("")?;
                Command::RecoverAll
            }
            "heal" | "mend" if arguments.contains('|') => Command::HealPartition(parse_sides(line)?),
            "heal" | "mend" => Command::HealLink(parse_link(line)?),
            "slow" => Command::Slow { link: parse_link(line)?, by: parse_duration(line)? },
            "lose" => Command::Lose { link: parse_link(line)?, percent: parse_percent(line)? },
            "double" => Command::DuplicateRandomly { link: parse_link(line)?, percent: parse_percent(line)? },
            "duplicate" if arguments.ends_with('%') => {
                Command::DuplicateRandomly { link: parse_link(line)?, percent: parse_percent(line)? }
            }
            "bandwidth" | "narrow" => {
                Command::LimitBandwidth { link: parse_link(line)?, bandwidth: parse_bandwidth(line)? }
            }
            "reset" => Command::Reset { a: parse_node(line)?, b: parse_node(line)? },
            "forget" => Command::Forget { a: parse_node(line)?, b: parse_node(line)? },
            "drop" => Command::Drop(parse_message(line)?),
            "duplicate" => Command::Duplicate(parse_message(line)?),
            "hold" => Command::Hold(parse_optional_link(line)?),
            "release" => Command::Release(parse_optional_link(line)?),
            "deliver" => Command::Deliver(parse_message(line)?),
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
            "add-node" => Command::AddNode { node: parse_node(line)? },
            "remove-node" => Command::RemoveNode { node: parse_node(line)? },
            "save-disk" => Command::SaveDisk { node: parse_node(line)? },
            "restore-disk" => Command::RestoreDisk { node: parse_node(line)? },
            "workload" if arguments.eq_ignore_ascii_case("on") || arguments.eq_ignore_ascii_case("off") => {
                Command::BackgroundWorkload { is_on: line.word("")?.text.eq_ignore_ascii_case("on") }
            }
            "workload" => parse_workload(line)?,
            "rest" => Command::StopWorkload { node: parse_node(line)? },
            "say" => Command::Say(line.quoted()?),
            name if NodeSelector::looks_like_node(name) || may_be_addressee(name) && !arguments.is_empty() => {
                Command::Input { node: NodeSelector::new(name), text: line.rest("a command for this node")?.to_owned() }
            }
            _ => return Err(line.error_at(verb, unknown_name("command", verb.text), command_hint(verb.text, &[]))),
        };
        line.expect_end()?;
        Ok(command)
    }
}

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
    (&["region", "rack", "az", "datacenter"], "use `zone a n1 n2`, and `rtt a b 30ms` for the time between zones"),
    (&["zone", "rtt"], "zones are part of the setup: change them in the options or in the script"),
    (&["repair", "fix"], "use `heal`"),
    (&["assert"], "use `expect` with a condition"),
    (&["print", "echo"], "use `say` with text in double quotes"),
    (&["disk-full"], "use `disk-error n2` to make disk writes fail"),
    (
        &["get", "put", "set", "delete", "create", "lock", "watch"],
        "start a client command with the client's name, as in `c1 get x`",
    ),
];

/// The words with which a line can start, other than nodes and roles.
fn first_words() -> impl Iterator<Item = &'static str> {
    VERBS.iter().map(|(name, _)| *name).chain(KEYWORDS.iter().copied())
}

fn synonym_hint(word: &str) -> Option<&'static str> {
    let is_listed = |words: &[&str]| words.iter().any(|other| other.eq_ignore_ascii_case(word));
    SYNONYMS.iter().find(|(words, _)| is_listed(words)).map(|(_, hint)| *hint)
}

/// Whether the first word of a line may be a role, rather than a misspelled command. Only the system can confirm it.
fn may_be_addressee(word: &str) -> bool {
    // The first letter tells the role `old` from a misspelled `hold`.
    let same_initial = first_words().filter(|known| known.get(..1) == word.get(..1));
    NodeSelector::may_be_role(word) && synonym_hint(word).is_none() && closest(word, same_initial).is_none()
}

/// The hint for a line that starts with an unknown word.
pub(crate) fn command_hint(word: &str, roles: &[&'static str]) -> Text {
    match (synonym_hint(word), closest(word, first_words().chain(roles.iter().copied()))) {
        (Some(hint), _) => Text::from(hint),
        (None, Some(name)) => text!("did you mean `{name}`?"),
        (None, None) => text!("common commands: crash, restart, pause, partition, heal, run, until, expect"),
    }
}

fn parse_node(line: &mut Lexer<'_>) -> Result<NodeSelector, Diagnostic> {
    let word = line.word("a node, such as n2")?;
    if NodeSelector::is_well_formed(word.text) {
        Ok(NodeSelector::new(word.text))
    } else {
        Err(line.error_at(
            word,
            text!("invalid node `{word}`", word = word.text),
            "use a node name such as n2, or a role such as leader",
        ))
    }
}

fn parse_duration(line: &mut Lexer<'_>) -> Result<Span, Diagnostic> {
    line.span("a duration, such as 200ms")
}

fn parse_percent(line: &mut Lexer<'_>) -> Result<u8, Diagnostic> {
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

fn parse_link(line: &mut Lexer<'_>) -> Result<LinkSelector, Diagnostic> {
    let a = parse_node(line)?;
    let one_way = line.skip("->");
    let b = parse_node(line)?;
    Ok(LinkSelector { a, b, one_way })
}

fn parse_optional_link(line: &mut Lexer<'_>) -> Result<Option<LinkSelector>, Diagnostic> {
    if line.is_at_end() { Ok(None) } else { parse_link(line).map(Some) }
}

fn parse_message(line: &mut Lexer<'_>) -> Result<MessageSelector, Diagnostic> {
    let from = parse_node(line)?;
    if !line.skip("->") {
        let word = line.word("`->` and the receiver")?;
        return Err(line.error_at(word, "expected `->` between sender and receiver", example("drop n1 -> n3 Append")));
    }
    let to = parse_node(line)?;
    let name = line.word("a message name")?.text.to_owned();
    Ok(MessageSelector { from, to, name, nth: parse_nth(line)? })
}

/// Parses an optional `#2` or `x2`. The default is 1.
fn parse_nth(line: &mut Lexer<'_>) -> Result<u32, Diagnostic> {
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

fn parse_before(line: &mut Lexer<'_>) -> Result<Option<(String, u32)>, Diagnostic> {
    if line.skip("before") {
        let name = line.word("a message name, `write`, `sync` or `answer`")?.text.to_owned();
        Ok(Some((name, parse_nth(line)?)))
    } else {
        Ok(None)
    }
}

fn parse_crash(line: &mut Lexer<'_>) -> Result<Command, Diagnostic> {
    let node = parse_node(line)?;
    let kind = if line.skip("power") {
        CrashKind::PowerLoss
    } else if line.skip("torn") {
        CrashKind::TornWrite
    } else {
        CrashKind::Process
    };
    Ok(match parse_before(line)? {
        Some((before, nth)) => Command::SetFailpoint { node, pause: false, kind, before, nth },
        None => Command::Crash { node, kind },
    })
}

fn parse_restart(line: &mut Lexer<'_>) -> Result<Command, Diagnostic> {
    let node = parse_node(line)?;
    if !line.peek().is_some_and(|word| word.text.starts_with("--")) {
        return Ok(Command::Restart { node });
    }
    let words: Vec<&str> = line.rest("")?.split_whitespace().collect();
    Ok(Command::RestartWithFlags { node, flags: words.join(" ") })
}

fn parse_bandwidth(line: &mut Lexer<'_>) -> Result<Option<u64>, Diagnostic> {
    if line.skip("off") { Ok(None) } else { line.number("a bandwidth in bytes per second", 1, 1 << 40).map(Some) }
}

/// Parses `n1 n2 | n3`.
fn parse_sides(line: &mut Lexer<'_>) -> Result<Vec<Vec<NodeSelector>>, Diagnostic> {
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

fn parse_clock(line: &mut Lexer<'_>) -> Result<Command, Diagnostic> {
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

fn parse_workload(line: &mut Lexer<'_>) -> Result<Command, Diagnostic> {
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
