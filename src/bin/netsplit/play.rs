//! `netsplit play`: runs a script and prints its transcript.

use std::path::Path;
use std::process::ExitCode;

use clap::Args;
use engine::system::Keep;
use serde_json::json;

use crate::error::BadInput;
use crate::millis;
use crate::run::RunArgs;
use crate::terminal::{BAD, GOOD, print, styled};

#[derive(Args)]
pub struct PlayArgs {
    #[command(flatten)]
    run: RunArgs,
    /// Print a JSON report instead of the transcript
    #[arg(long)]
    json: bool,
}

pub fn play(PlayArgs { run, json }: &PlayArgs) -> Result<ExitCode, BadInput> {
    let (played, _) = run.play(Keep { hash: *json, ..Keep::default() })?;
    if *json {
        let name = Path::new(&run.script).file_stem().map_or(run.script.as_str().into(), |stem| stem.to_string_lossy());
        let violations: Vec<_> = played
            .engine
            .claims()
            .into_iter()
            .filter_map(|claim| {
                claim.violation.map(|violation| {
                    json!({"property": claim.name, "at_ms": millis(violation.at.time.0), "says": violation.says})
                })
            })
            .collect();
        let report = json!({
            "system": played.system.name(),
            "scenario": name,
            "seed": played.settings.seed,
            "ok": played.ok(),
            "virtual_ms": millis(played.end.time.0),
            "actions": played.engine.events() + played.schedule.len() as u64,
            "violations": violations,
            "failures": played.failures.iter().map(|(line, why)| json!({"line": line, "says": why})).collect::<Vec<_>>(),
            "trace_hash": format!("{:016x}", played.engine.trace_hash()),
        });
        print(&format!("{report}\n"));
    } else {
        print(&coloured(&played.transcript));
    }
    for (line, why) in &played.failures {
        anstream::eprintln!("{}:{line}: {}", run.script, styled(BAD, why));
    }
    Ok(if played.ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Colours the lines of a transcript that are verdicts.
fn coloured(transcript: &str) -> String {
    let colour = |line: &str| {
        // `show times` puts the time first.
        let words = line.trim_start_matches(|char: char| char.is_ascii_digit() || ". ".contains(char));
        match words.split([' ', ':']).next() {
            Some("expect") if words.ends_with(": ok") => styled(GOOD, line),
            Some("expect" | "violated") => styled(BAD, line),
            _ => line.to_owned(),
        }
    };
    transcript.lines().map(|line| colour(line) + "\n").collect()
}
