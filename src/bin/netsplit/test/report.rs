//! Prints the result of `netsplit test`, and chooses the exit code.

use std::process::ExitCode;
use std::time::Duration;

use fault_search::{Abort, Coverage, Evidence, KindCoverage, Log, Report, Request, Verdict};

use super::files::{self, Files};
use super::summary::{counted, headline, hint, quote, repeat_command, rounded_time};
use super::{TestArgs, json, tester};
use crate::error::BadInput;
use crate::terminal::{BAD, GOOD, UNDECIDED, columns, print, styled};

const SHOWN_OUTPUT_LINES: usize = 10;
const SHOWN_LINE_LENGTH: usize = 200;
const SHOWN_REQUEST_LINES: usize = 8;

pub fn show(report: &Report, args: &TestArgs, elapsed: Duration) -> Result<ExitCode, BadInput> {
    let (name, style, code) = match &report.verdict {
        Verdict::Passed => ("passed", GOOD, 0),
        Verdict::Failed(_) => ("failed", BAD, 1),
        Verdict::Incomplete => ("incomplete", UNDECIDED, 3),
        Verdict::Flaky(_) => ("flaky", UNDECIDED, 3),
        Verdict::FailsWithoutFaults(_) | Verdict::NoRequests(_) | Verdict::NotInjected => ("untested", UNDECIDED, 3),
        Verdict::Aborted(Abort::Cancelled) => ("interrupted", UNDECIDED, 130),
        Verdict::Aborted(Abort::Error(error)) => return Err(BadInput::new("netsplit test", error.clone(), "")),
    };
    let run = report.verdict.run();
    let headline = headline(report, args);

    // The result of a long search is still printed if its files cannot be written.
    let mut warnings = tester::warnings();
    let files = run.filter(|run| run.failure.is_some()).and_then(|run| {
        let warn = |error| warnings.push(format!("cannot write to {}: {error}", args.output.display()));
        files::save(run, &headline, &args.output).map_err(warn).ok()
    });
    for warning in &warnings {
        anstream::eprintln!("netsplit test: {warning}");
    }

    if args.json {
        print(&format!("{}\n", json::result(name, report, args, files.as_ref(), elapsed, &warnings)));
    } else {
        print(&run.map(|run| output_end(&run.output)).unwrap_or_default());
        let rows = columns("  ", &details(report, args, files.as_ref(), elapsed));
        print(&format!("{}: {headline}\n{rows}", styled(style, name.to_uppercase())));
    }
    Ok(ExitCode::from(code))
}

fn details(report: &Report, args: &TestArgs, files: Option<&Files>, elapsed: Duration) -> Vec<Vec<String>> {
    let Report { verdict, coverage, timeout, is_timeout_extended } = report;
    let mut rows = Vec::new();
    let mut add = |mut name: &str, text: String| {
        rows.extend(text.lines().map(|line| vec![std::mem::take(&mut name).to_owned(), line.to_owned()]));
    };

    let faulty_log = verdict.run().map(|run| &run.log).filter(|log| !log.injections.is_empty());
    if let Some(log) = faulty_log {
        add("Afterwards", requests_after_fault(log));
    }

    if coverage.single_faults() > 0 {
        add("Tried", totals(coverage, elapsed));
        if verdict.run().is_none() {
            add("Coverage", columns("", &coverage.kinds.iter().map(coverage_row).collect::<Vec<_>>()));
        }
        if verdict.run().is_none() && coverage.untried() > 0 {
            add("Needs", format!("about {} more", rounded_time(coverage.time_needed)));
        }
        if coverage.missed_runs > 0 {
            add(
                "Missed",
                format!("in {}, a fault's request or reply never came", counted(coverage.missed_runs, "run")),
            );
        }
    }
    if *is_timeout_extended {
        add("Timeout", format!("raised to {} s after a run timed out; --timeout sets a fixed one", timeout.as_secs()));
    }

    let Evidence { repeats, repeated_failures, control_runs, control_failures } = verdict.evidence();
    if repeats > 0 {
        add("Repeated", format!("failed in {repeated_failures} of {} with the same faults", counted(repeats, "run")));
    }
    if control_runs > 0 {
        add("Control", format!("failed in {control_failures} of {} without faults", counted(control_runs, "run")));
    }

    if let Some(log) = faulty_log {
        add("Repeat it", repeat_command(&log.faults(), *timeout, args));
    }
    if let Some(Files { recording, output }) = files {
        add("Recording", format!("netsplit open {}", quote(recording)));
        add("Output", output.clone());
    }
    if let Some(hint) = hint(report, args) {
        add("Hint", hint.to_owned());
    }
    rows
}

fn totals(coverage: &Coverage, elapsed: Duration) -> String {
    format!(
        "{} of {} aimed at {}, and {}, in {:.0} s",
        coverage.tried(),
        counted(coverage.single_faults(), "single fault"),
        counted(coverage.requests, "request"),
        counted(coverage.combination_runs, "combination"),
        elapsed.as_secs_f64()
    )
}

fn coverage_row(coverage: &KindCoverage) -> Vec<String> {
    let counts = match (coverage.total(), coverage.unreachable) {
        (0, _) => "does not apply".to_owned(),
        (total, 0) => format!("{} of {total}", coverage.tried),
        (total, unreachable) => format!("{} of {total}, {unreachable} unreachable", coverage.tried),
    };
    vec![coverage.kind.name().to_owned(), counts]
}

/// The first requests and watch events after the last fault. Repetitions share a line.
fn requests_after_fault(log: &Log) -> String {
    let (fault_time, requests) = log.after_last_fault();
    if requests.is_empty() {
        return "the cluster got no further request".to_owned();
    }

    let describe = |request: &Request| {
        let arrow = if request.is_event() { "<-" } else { "->" };
        format!("{} {arrow} {}  {}", request.client, request.member, request.label)
    };
    let row = |group: &[Request]| {
        let delay = Duration::from_micros(group[0].sent_at.since(fault_time).0);
        let repetitions = if group.len() > 1 { format!(" ({} times)", group.len()) } else { String::new() };
        vec![format!("+{:.3} s", delay.as_secs_f64()), describe(&group[0]) + &repetitions]
    };
    let mut groups = requests.chunk_by(|earlier, later| describe(earlier) == describe(later));
    let shown = columns("", &groups.by_ref().take(SHOWN_REQUEST_LINES).map(row).collect::<Vec<_>>());

    match groups.flatten().count() {
        0 => shown,
        others => format!("{shown}and {others} more"),
    }
}

/// The last lines of the command's output, marked as a quotation.
fn output_end(output: &str) -> String {
    let lines: Vec<&str> = output.trim_end().lines().collect();
    let mut text = String::new();
    for line in &lines[lines.len().saturating_sub(SHOWN_OUTPUT_LINES)..] {
        text.push_str("| ");
        text.extend(line.chars().take(SHOWN_LINE_LENGTH));
        text.push('\n');
    }
    text
}
