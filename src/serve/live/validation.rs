//! Checks that script lines can run on a live cluster.

use engine::Engine;
use engine::command::{Command, NodeSelector};
use engine::script::{Condition, Script, Statement};
use text::Diagnostic;

use crate::cluster::ClusterInfo;
use crate::failpoint;

/// The first words of the lines that describe a run instead of acting on it.
const SETUP_WORDS: &[&str] =
    &["system", "seed", "option", "zone", "rtt", "flaw", "bug", "playhead", "select", "digest", "trace-hash", "---"];

/// Parses the body of a request: script lines without a setup.
pub(crate) fn parse_lines(text: &str) -> Result<Script, Diagnostic> {
    let text = worker_api::normalize_line_ends(text);
    for (line, number) in text.lines().zip(1..) {
        let word = line.split_whitespace().next().unwrap_or_default().to_ascii_lowercase();
        if SETUP_WORDS.contains(&word.as_str()) {
            let message = format!("`{word}` cannot be used on a running cluster");
            let hint = "the setup is fixed at the start: give `netsplit serve` a script, or --option NAME=VALUE";
            return Err(Diagnostic::new(message, hint).at(number, first_column(line)));
        }
    }
    // The `system` line comes last, so that line numbers are those of the request.
    let script = Script::parse(&format!("{text}\nsystem any"))?;
    if script.statements.is_empty() {
        return Err(
            Diagnostic::new("the request has no script line", "send plain text, such as `crash leader`").at(1, 1)
        );
    }
    Ok(script)
}

/// Checks the names in a script, and that each of its statements is possible in wall-clock time.
pub(crate) fn validate(script: &Script, engine: &dyn Engine, info: &ClusterInfo) -> Result<(), Diagnostic> {
    engine::play::validate_statements(engine, script).map_err(|mut error| {
        let statement = script.statements.iter().find(|(line, _)| *line == error.line);
        if let Some((_, Statement::Command(Command::SetFailpoint { node, .. }))) = statement
            && engine.validate_command(&Command::Pause { node: node.clone() }).is_ok()
        {
            error.hint = format!("{} (`netsplit list {}` shows all message names)", error.hint, info.system).into();
        }
        error
    })?;
    for (line, statement) in &script.statements {
        if let Some(error) = refusal(statement, info) {
            return Err(
                error.at(*line, first_column(script.source.lines().nth(*line as usize - 1).unwrap_or_default()))
            );
        }
    }
    Ok(())
}

/// Whether a statement asks about invariants or ghost state, which a live cluster does not keep.
pub(crate) fn needs_replay(statement: &Statement) -> bool {
    let (Statement::Expect(condition) | Statement::Until { condition, .. }) = statement else { return false };
    matches!(
        condition,
        Condition::Property { .. }
            | Condition::KnownProblem { .. }
            | Condition::Unchecked { .. }
            | Condition::KeptWrites(_)
            | Condition::LostWrites(_)
    )
}

fn refusal(statement: &Statement, info: &ClusterInfo) -> Option<Diagnostic> {
    let is_relay = |node: &NodeSelector| info.roster.find(&node.0).is_some_and(|id| info.relays.contains(&id));
    match statement {
        Statement::Command(Command::Hold(_) | Command::Release(_) | Command::Deliver(_) | Command::Persist { .. }) => {
            Some(Diagnostic::new(
                "a live cluster cannot be held or stepped, because the clocks of real clients keep running",
                "use `pause n1`, `cut n1 n2` or `slow n1 n2 2s`",
            ))
        }
        Statement::Command(Command::Input { node, .. } | Command::Workload { node, .. }) if is_relay(node) => {
            Some(Diagnostic::new(
                format!("{node} is an external client, so its requests come from real connections"),
                "use a simulated client; `--option clients=1` adds one",
            ))
        }
        Statement::Command(Command::Input { node, .. }) if info.roster.find(&node.0).is_none() => {
            Some(Diagnostic::new(
                format!("the role `{node}` could select an external client, whose requests come from real connections"),
                "use the name of a node, as in `c1 get x`",
            ))
        }
        Statement::Command(Command::SetFailpoint { node, before, .. }) => failpoint::refusal(node, before, info),
        _ if needs_replay(statement) => Some(Diagnostic::new(
            "properties are not checked on a live cluster",
            "`netsplit play` checks them on the recording: use --record FILE, or GET /script",
        )),
        _ => None,
    }
}

pub(crate) fn first_column(line: &str) -> u32 {
    line.chars().take_while(|char| char.is_whitespace()).count() as u32 + 1
}
