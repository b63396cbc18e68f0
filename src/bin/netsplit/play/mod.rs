//! `netsplit play`: runs a script and prints its transcript.

mod size;
mod teaching;

use std::path::Path;
use std::process::ExitCode;

use checkers::models::ConsistencyModel;
use clap::Args;
use engine::play::Playback;
use engine::system::RecordOptions;
use engine::{PropertyReport, consistency_property};
use serde_json::json;

use crate::error::BadInput;
use crate::run::RunArgs;
use crate::terminal::{BAD, GOOD, UNDECIDED, print, styled};
use crate::{VERSION, millis};

#[derive(Args)]
pub struct PlayArgs {
    #[command(flatten)]
    run: RunArgs,
    /// Print a JSON report instead of the transcript
    #[arg(long)]
    json: bool,
    /// Grade the solution, a link or a file of moves, against this challenge instead of a built-in one
    #[arg(long, value_name = "FILE")]
    challenge: Option<String>,
}

pub fn play(PlayArgs { run, json, challenge }: &PlayArgs) -> Result<ExitCode, BadInput> {
    [&run.script].into_iter().chain(challenge).try_for_each(|path| size::check_size(path))?;
    if let Some(job) = teaching::Job::of(&run.script, challenge.as_deref()) {
        if run.has_overrides() {
            let message = "a chapter or a challenge runs only with its own settings";
            return Err(BadInput::new("netsplit play", message, "leave out --option, --flaw and --seed"));
        }
        return job.run(*json);
    }
    let (mut playback, input) = run.play(RecordOptions { hash: *json, ..RecordOptions::default() })?;
    if let Some(recorded) = input.script.trace_hash.filter(|_| !run.has_overrides()) {
        verify_trace_hash(&mut playback, recorded, &input.script.source);
    }
    if playback.settings.external_clients() > 0 && !*json {
        report_guarantee(&mut playback);
    }
    let imported = input.imported.as_ref();
    if *json {
        let name = Path::new(&run.script).file_stem().map_or(run.script.as_str().into(), |stem| stem.to_string_lossy());
        let violations: Vec<_> = playback
            .engine
            .properties()
            .into_iter()
            .filter_map(|property| {
                property.violation.map(|violation| {
                    json!({
                        "property": playback.system.released_property_name(property.name),
                        "property_name": property.name,
                        "at_ms": millis(violation.at.time.0),
                        "says": violation.message,
                    })
                })
            })
            .collect();
        let report = json!({
            "system": playback.system.name(),
            "scenario": name,
            "seed": playback.settings.seed,
            "ok": playback.ok(),
            "virtual_ms": millis(playback.end.time.0),
            "actions": playback.engine.event_count() + playback.schedule.len() as u64,
            "violations": violations,
            "known_problems": known_problems(&playback),
            "failures": playback.failures.iter().map(|(line, reason)| json!({"line": line, "says": reason})).collect::<Vec<_>>(),
            "trace_hash": format!("{:016x}", playback.engine.trace_hash()),
            "configuration": imported.map(|imported| imported.to_json(&playback.settings)),
        });
        print(&format!("{report}\n"));
    } else {
        print(&imported.map(|imported| imported.report(&playback.settings)).unwrap_or_default());
        print(&coloured(&playback.transcript));
    }
    for (line, reason) in &playback.failures {
        anstream::eprintln!("{}:{line}: {}", run.script, styled(BAD, reason));
    }
    Ok(if playback.ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn known_problems(playback: &Playback) -> Vec<serde_json::Value> {
    let problems = playback.engine.known_problems().into_iter();
    problems
        .map(|(property, problem)| {
            json!({"name": problem.name, "property_name": property, "explanation": problem.explanation})
        })
        .collect()
}

/// Compares the run with the session that was recorded. Wording is part of the hash, so only the same release must
/// reproduce it.
fn verify_trace_hash(playback: &mut Playback, recorded: u64, script: &str) {
    let release = script.lines().find_map(|line| line.strip_prefix(live::RECORDED_BY));
    let replayed = playback.engine.trace_hash();
    if replayed == recorded {
        playback.transcript += &format!("trace hash {replayed:016x}: as recorded\n");
    } else if release != Some(VERSION) {
        anstream::eprintln!(
            "{}: the trace hash is {replayed:016x}, not {recorded:016x} as recorded by {}; \
             this is {VERSION}, whose wording or behaviour may differ",
            styled(UNDECIDED, "warning"),
            release.unwrap_or("an earlier release"),
        );
    } else {
        let reason = format!(
            "the trace hash is {replayed:016x}, not {recorded:016x} as recorded; \
             after an edit, remove the `trace-hash` line"
        );
        playback.transcript += &format!("FAILED: {reason}\n");
        playback.failures.push((0, reason.into()));
    }
}

/// Adds the checker's result for the history of real clients, unless it is a violation, which is already there.
fn report_guarantee(playback: &mut Playback) {
    // An invariant may have the same name as a guarantee.
    let guarantees =
        [ConsistencyModel::Linearizable, ConsistencyModel::SequentiallyConsistent].map(consistency_property);
    let is_guarantee = |property: &PropertyReport| guarantees.contains(&(property.name, property.description));
    playback.transcript += &match playback.engine.properties().into_iter().find(is_guarantee) {
        None => "the client history is not checked: the system gives no guarantee with these options\n".to_owned(),
        Some(PropertyReport { violation: Some(_), .. }) => String::new(),
        Some(PropertyReport { name, unchecked_reason: Some(reason), .. }) => format!("{name}: {reason}\n"),
        Some(PropertyReport { name, times_exercised, .. }) => {
            format!("{name}: no violation found in {times_exercised} successful operations\n")
        }
    };
}

/// Colours the lines of a transcript that are verdicts.
fn coloured(transcript: &str) -> String {
    let colour = |line: &str| {
        // `show times` puts the time first.
        let words = line.trim_start_matches(|char: char| char.is_ascii_digit() || ". ".contains(char));
        match words.split([' ', ':']).next() {
            Some("expect") if words.ends_with(": ok") => styled(GOOD, line),
            Some("expect" | "violated") => styled(BAD, line),
            Some("known") => styled(UNDECIDED, line),
            _ => line.to_owned(),
        }
    };
    transcript.lines().map(|line| colour(line) + "\n").collect()
}
