//! Phrases the result of a re-run: "If n3 had not been isolated at 4s, n1 would still be the leader".

use engine::action_text::selector_text;
use engine::command::{Command, LinkSelector, NodeSelector};
use engine::lexer::Lexer;
use sim::{CrashKind, Span, Topology};
use text::{Text, text};
use worker_api::why::{Cause, CauseKind, Removal};

use super::fact::rounded;

/// Combines the causes that a re-run left out with its outcome, a clause in the conditional.
pub fn describe_counterfactual(causes: &[&Cause], outcome: &Text, topology: &Topology) -> Text {
    let conditions = Text::join("{first} and {next}", causes.iter().map(|cause| condition(cause, topology)));
    text!("If {conditions}, {outcome}")
}

fn condition(cause: &Cause, topology: &Topology) -> Text {
    if let Removal::Setting(line) = &cause.undo {
        return setting(cause.kind, line);
    }
    let command = Command::parse(&mut Lexer::new(&cause.line)).ok();
    let line = Text::verbatim(&cause.line);
    let condition = command
        .as_ref()
        .and_then(|command| negated(command, topology))
        .unwrap_or_else(|| text!("the script had not run `{line}`"));
    match cause.at {
        Some(at) => text!("{condition} at {time}", time = rounded(Span(at.0))),
        None => condition,
    }
}

/// `line` undoes the setting: `flaw NAME off`, `option NAME VALUE`, or several `rtt` lines.
fn setting(kind: CauseKind, line: &str) -> Text {
    if line.starts_with("rtt ") {
        return text!("all nodes had been in one data center");
    }
    let mut words = line.splitn(3, ' ').skip(1);
    let [name, value] = [words.next(), words.next()].map(|word| Text::verbatim(word.unwrap_or_default()));
    match kind {
        CauseKind::SeededBug => text!("the seeded bug `{name}` had been off"),
        CauseKind::Default => text!("`{name}` had been set to {value}"),
        _ => text!("`{name}` had been left at its default ({value})"),
    }
}

/// Negates the common commands. Returns `None` for the others, and where a node is picked by a role other than leader.
fn negated(command: &Command, topology: &Topology) -> Option<Text> {
    let name = |selector: &NodeSelector| match selector.0.as_str() {
        "leader" => Some(text!("the leader")),
        name if topology.zone(name).is_some() => Some(selector_text(selector, topology)),
        name => NodeSelector::looks_like_node(name).then(|| Text::data(name)),
    };
    Some(match command {
        Command::Crash { node, kind: CrashKind::Process } => text!("{node} had not crashed", node = name(node)?),
        Command::Crash { node, .. } => text!("{node} had not lost power", node = name(node)?),
        Command::Restart { node } => text!("{node} had not restarted", node = name(node)?),
        Command::RestartWithFlags { node, flags } => {
            text!("{node} had not restarted with `{flags}`", node = name(node)?, flags = Text::verbatim(flags))
        }
        Command::Stop { node } => text!("{node} had not been shut down", node = name(node)?),
        Command::Forget { a, b } => {
            text!("the connections between {a} and {b} had not been silently dropped", a = name(a)?, b = name(b)?)
        }
        Command::Pause { node } => text!("{node} had not been paused", node = name(node)?),
        Command::Resume { node } => text!("{node} had not resumed", node = name(node)?),
        Command::Isolate { node } => text!("{node} had not been isolated", node = name(node)?),
        Command::Rejoin { node } => text!("{node} had not been reconnected", node = name(node)?),
        Command::Cut(LinkSelector { a, b, one_way: false }) => {
            text!("the link between {a} and {b} had not been cut", a = name(a)?, b = name(b)?)
        }
        Command::Cut(LinkSelector { a, b, .. }) => {
            text!("the link from {a} to {b} had not been cut", a = name(a)?, b = name(b)?)
        }
        Command::SlowDisk { node, by } if *by > Span::ZERO => {
            text!("the disk of {node} had not slowed down", node = name(node)?)
        }
        Command::Slow { link, by } if *by > Span::ZERO => {
            text!("the link between {a} and {b} had not slowed down", a = name(&link.a)?, b = name(&link.b)?)
        }
        Command::Lose { link, percent: 1.. } => {
            text!("the link between {a} and {b} had not become lossy", a = name(&link.a)?, b = name(&link.b)?)
        }
        Command::FailDisk { node, fails: true } => text!("the disk of {node} had not failed", node = name(node)?),
        Command::Wipe { node, file: None } => text!("the disk of {node} had not been wiped", node = name(node)?),
        Command::StepClock { node, .. } => text!("the clock of {node} had not jumped", node = name(node)?),
        Command::SetFailpoint { node, pause, before, .. } => {
            let (node, step) = (name(node)?, Text::verbatim(format!("`{before}`")));
            if *pause {
                text!("{node} had not been set to pause before {step}")
            } else {
                text!("{node} had not been set to crash before {step}")
            }
        }
        Command::Partition(_) => text!("the network had not been partitioned"),
        Command::HealAll | Command::RecoverAll => text!("the faults had not been healed"),
        Command::Input { node, text } => {
            text!("{node} had not run `{command}`", node = name(node)?, command = Text::verbatim(text))
        }
        _ => return None,
    })
}
