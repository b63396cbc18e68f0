//! `netsplit check`: whether a recorded history is linearizable.

mod input;
mod session;

use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::{Args, ValueEnum};
use recordings::file::FileReport;
use recordings::{Conflict, Fault, History, HistoryViolation, NilReads, ParsedHistory, Verdict};
use serde_json::{Value as Json, json};
use worker_api::history::CheckOptions;

use crate::error::BadInput;
use crate::terminal::{BAD, GOOD, UNDECIDED, print, styled, time_limit_bar};

const EXIT_UNKNOWN: u8 = 3;

#[derive(Args)]
pub struct CheckArgs {
    /// The recorded history, or a session from `netsplit serve --record`, optionally gzipped; `-` reads standard input
    file: String,
    /// The data type: register, cas-register, multi-register, key-value, queue, mutex, fenced-lock, bank, set or list-append
    /// [default: inferred from the operations]
    #[arg(long)]
    model: Option<String>,
    /// The file format: jepsen-edn, jepsen-log, porcupine-kv or jsonl [default: inferred from the content]
    #[arg(long)]
    format: Option<String>,
    /// The initial state, such as `0`, `nil`, `"text"` or `{x 1, y 2}`
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true)]
    initial: Option<String>,
    /// The meaning of a register read that returned nil [default: inferred from the history]
    #[arg(long, value_enum, value_name = "MEANING")]
    nil_reads: Option<NilReadsArg>,
    /// Give up after this long, with the verdict "unknown" and exit code 3
    #[arg(long, value_name = "SECONDS", default_value_t = netsplit::CHECK_TIME_LIMIT.as_secs())]
    limit: u64,
    /// Print a JSON report
    #[arg(long)]
    json: bool,
}

#[derive(Clone, Copy, ValueEnum)]
enum NilReadsArg {
    /// The register was empty
    Empty,
    /// The client did not learn the value, and registers start at 0 (Knossos' convention)
    Unknown,
}

pub fn check(args: &CheckArgs) -> Result<ExitCode, BadInput> {
    let bad = |diagnostic| BadInput::of(args.file.clone(), diagnostic);
    let options =
        CheckOptions { model: args.model.clone(), format: args.format.clone(), initial: args.initial.clone() };
    let (kind, format) = recordings::resolve_names(&options).map_err(bad)?;
    if let (Some(kind), Some(text)) = (kind, &options.initial) {
        // Report an error in the flag as such, not as a position in the file.
        recordings::parse_initial(text, kind)
            .map_err(|diagnostic| BadInput::of(format!("--initial {text}"), diagnostic))?;
    }
    let text = input::read(&args.file, format)?;
    if engine::script::is_recording(text.as_bytes()) {
        return session::check(args, &text);
    }

    let start = Instant::now();
    let limit = Duration::from_secs(args.limit);
    let progress = time_limit_bar(limit);
    let mut keep_going = |_, _| {
        progress.set_position(start.elapsed().as_millis() as u64);
        start.elapsed() < limit
    };
    let nil_reads = args.nil_reads.map(|meaning| match meaning {
        NilReadsArg::Empty => NilReads::Empty,
        NilReadsArg::Unknown => NilReads::Unknown,
    });
    let report = recordings::file::check_file_with(&text, &options, nil_reads, &mut keep_going);
    drop(progress);
    let report = report.map_err(|diagnostic| BadInput::in_file(&args.file, &text, diagnostic))?;
    let FileReport { parsed: ParsedHistory { history, faults, format }, kind, report, conflict, assumption, notes } =
        report;
    let seconds = start.elapsed().as_secs_f64();
    let (label, style) = match report.verdict {
        Verdict::Holds => ("linearizable", GOOD),
        Verdict::Violated => ("not linearizable", BAD),
        Verdict::Unknown => ("unknown", UNDECIDED),
    };
    if args.json {
        let first = report.violation.as_ref().map(|violation| violation_json(&history, violation));
        let operations = history.operations.len();
        let conflict = conflict.map(|conflict| json!({"says": conflict.messages, "operations": conflict.operations}));
        let assumption = assumption.map(|assumption| {
            let (initial, nil_reads) = (assumption.initial.to_string(), assumption.nil_reads.name());
            json!({"initial": initial, "nil_reads": nil_reads, "flag": assumption.flag, "says": assumption.clause()})
        });
        let report = json!({
            "verdict": label, "operations": operations, "seconds": seconds, "first_illegal": first, "conflict": conflict,
            "assumption": assumption, "notes": notes,
        });
        print(&format!("{report}\n"));
    } else {
        let assuming = assumption.map(|assumption| format!(", {}", assumption.clause())).unwrap_or_default();
        print(&format!(
            "{}: {} operations, model {}, format {}{assuming}; {} states searched in {seconds:.3} s\n",
            styled(style, label),
            history.operations.len(),
            kind.name(),
            format.name(),
            report.explored
        ));
        if let Some(violation) = &report.violation {
            print(&explain_violation(&history, violation, conflict.as_ref(), &faults));
        }
        notes.iter().for_each(|note| print(&format!("{note}\n")));
    }
    Ok(exit_code(report.verdict))
}

fn exit_code(verdict: Verdict) -> ExitCode {
    match verdict {
        Verdict::Holds => ExitCode::SUCCESS,
        Verdict::Violated => ExitCode::FAILURE,
        Verdict::Unknown => ExitCode::from(EXIT_UNKNOWN),
    }
}

fn violation_json(history: &History, violation: &HistoryViolation) -> Json {
    let operation = &history.operations[violation.operation as usize];
    let anomaly = violation.anomaly.as_ref().map(|anomaly| {
        let operations: Vec<u32> = anomaly.steps.iter().map(|step| step.operation).collect();
        let messages: Vec<&str> = anomaly.steps.iter().map(|step| &*step.description).collect();
        json!({"name": anomaly.name, "operations": operations, "says": messages})
    });
    json!({
        "operation": violation.operation,
        "line": operation.position.line,
        "entry": (operation.position.entry > 0).then_some(operation.position.entry),
        "process": operation.process.to_string(),
        "says": operation.to_string(),
        "events": violation.prefix,
        "longest_partial": violation.partial_orders.first(),
        "anomaly": anomaly,
    })
}

/// The number of operations shown of the longest linearization.
const SHOWN_OPERATIONS: usize = 8;

fn explain_violation(
    history: &History,
    violation: &HistoryViolation,
    conflict: Option<&Conflict>,
    faults: &[Fault],
) -> String {
    let describe = |index: u32| {
        let operation = &history.operations[index as usize];
        format!("{}, {operation}\n", operation.position)
    };
    let mut text = format!("cannot linearize {}", describe(violation.operation));
    if let Some(conflict) = conflict {
        conflict.messages.iter().for_each(|message| text += &format!("{message}\n"));
    }
    let shortest = if violation.is_shortest { " (the shortest such prefix)" } else { "" };
    text += &format!("the first {} calls and returns are not linearizable{shortest}\n", violation.prefix);
    let called = history.operations[violation.operation as usize].called_at;
    let is_concurrent = |fault: &&Fault| fault.from < violation.prefix && fault.to.is_none_or(|to| to > called);
    for fault in faults.iter().filter(is_concurrent) {
        text += &format!("concurrent fault, from line {}: {}\n", fault.line, fault.description);
    }
    if let Some(anomaly) = &violation.anomaly {
        text += &format!("{}:\n", anomaly.name);
        for step in &anomaly.steps {
            text += &format!("  {}    {}\n", describe(step.operation), step.description);
        }
    }
    if let Some(longest) = violation.partial_orders.first() {
        let hidden = longest.len().saturating_sub(SHOWN_OPERATIONS);
        text += &format!("the longest linearization without it has {} operations", longest.len());
        text += if hidden > 0 { ", ending with\n" } else { "\n" };
        for &index in &longest[hidden..] {
            text += &format!("  {}", describe(index));
        }
    }
    text
}
