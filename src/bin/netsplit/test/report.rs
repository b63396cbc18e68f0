//! The result of `netsplit test`: text or JSON, the files of a failed run, and the exit code.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;

use fault_search::{Abort, Counterexample, Coverage, Failure, Fault, Report, Run, Verdict, sentence};
use serde_json::{Value, json};

use super::{TestArgs, tester};
use crate::error::BadInput;
use crate::terminal::{BAD, GOOD, UNDECIDED, columns, print, styled};

const SHOWN_OUTPUT_LINES: usize = 10;
const SHOWN_LINE_LENGTH: usize = 200;

/// The paths of a failed run's files.
struct Files {
    recording: String,
    output: String,
}

pub fn show(report: &Report, args: &TestArgs, elapsed: Duration) -> Result<ExitCode, BadInput> {
    let (name, style, code, run) = match &report.verdict {
        Verdict::Passed => ("passed", GOOD, 0, None),
        Verdict::Failed(Counterexample { run, .. }) => ("failed", BAD, 1, Some(run)),
        Verdict::FailsWithoutFaults { run, .. } | Verdict::NoRequests(run) => ("untested", UNDECIDED, 3, Some(run)),
        Verdict::NotInjected => ("untested", UNDECIDED, 3, None),
        Verdict::Aborted(Abort::Cancelled) => ("interrupted", UNDECIDED, 130, None),
        Verdict::Aborted(Abort::Error(error)) => return Err(BadInput::new("netsplit test", error.clone(), "")),
    };
    let mut warnings = tester::warnings();
    // The result of a long search is still printed if its files cannot be written.
    let files = run.filter(|run| run.failure.is_some()).and_then(|run| {
        let warn = |error| warnings.push(format!("cannot write to {}: {error}", args.output.display()));
        save(run, &args.output).map_err(warn).ok()
    });
    for warning in &warnings {
        anstream::eprintln!("netsplit test: {warning}");
    }
    let says = headline(report, args);
    if args.json {
        let Coverage { requests, single_faults, single_runs, combination_runs, missed_runs } = report.coverage;
        let failure = run.and_then(|run| failure_json(run, report, args, files.as_ref()));
        let result = json!({
            "verdict": name, "says": says, "seconds": elapsed.as_secs_f64(), "timeout": report.timeout.as_secs_f64(),
            "requests": requests, "single_faults": single_faults, "single_runs": single_runs,
            "combination_runs": combination_runs, "missed_runs": missed_runs, "failure": failure, "warnings": warnings,
        });
        print(&format!("{result}\n"));
    } else {
        print(&run.map(|run| output_end(&run.output)).unwrap_or_default());
        let rows = columns("  ", &details(report, args, files.as_ref(), elapsed));
        print(&format!("{}: {says}\n{rows}", styled(style, name.to_uppercase())));
    }
    Ok(ExitCode::from(code))
}

fn headline(report: &Report, args: &TestArgs) -> String {
    let ending = |run: &Run| run.failure.map(Failure::description).unwrap_or_default();
    match &report.verdict {
        Verdict::Passed if args.faults.is_empty() => {
            let Coverage { single_faults, single_runs, missed_runs, .. } = report.coverage;
            let runs = counted(report.coverage.runs() - missed_runs, "run");
            match single_faults.saturating_sub(single_runs) {
                0 => format!("the command passed {runs} with faults"),
                untried => format!("the command passed {runs} with faults; single faults not tried: {untried}"),
            }
        }
        Verdict::Passed => format!("the command passed when {}", sentence(&args.faults)),
        Verdict::Failed(Counterexample { run, .. }) => {
            format!("the command {} when {}", ending(run), sentence(&run.log.faults()))
        }
        Verdict::FailsWithoutFaults { run, is_first: true } => format!("the command {} without any fault", ending(run)),
        Verdict::FailsWithoutFaults { run, is_first: false } => {
            format!("the command passed once, but then {} without any fault", ending(run))
        }
        Verdict::NoRequests(_) => "the command passed, but sent no request to the cluster".to_owned(),
        Verdict::NotInjected if args.faults.is_empty() => {
            "the command passed, but no run got all its faults".to_owned()
        }
        Verdict::NotInjected => "the command passed, but not every fault was injected".to_owned(),
        Verdict::Aborted(_) => format!("no failure in {} with faults", counted(report.coverage.runs(), "run")),
    }
}

fn hint(report: &Report, args: &TestArgs) -> Option<&'static str> {
    let Coverage { single_faults, single_runs, .. } = report.coverage;
    Some(match &report.verdict {
        Verdict::FailsWithoutFaults { is_first: false, .. } => {
            "it is flaky, or its runs share a file or a port: use $NETSPLIT_RUN_DIR, or --jobs 1"
        }
        Verdict::FailsWithoutFaults { run, .. } | Verdict::NoRequests(run) if run.log.requests.is_empty() => {
            "it must connect to $NETSPLIT_ENDPOINTS, and must not use a cached result (`go test -count=1`)"
        }
        Verdict::Passed | Verdict::NotInjected if single_runs < single_faults => {
            "raise --time-limit or --runs to try the other single faults; one that outlasts the time limit is skipped"
        }
        Verdict::NotInjected if single_faults == 0 && args.faults.is_empty() => {
            "the kinds in --only apply to none of its requests"
        }
        Verdict::NotInjected => "the request that a fault is aimed at must occur in every run",
        Verdict::Failed(Counterexample { repeats: 1.., repeated_failures: 0, .. }) => {
            "the failure also depends on timing or chance, and may not be due to these faults"
        }
        _ => return None,
    })
}

fn details(report: &Report, args: &TestArgs, files: Option<&Files>, elapsed: Duration) -> Vec<Vec<String>> {
    let mut rows = Vec::new();
    let mut add = |name: &str, value: String| rows.push(vec![name.to_owned(), value]);
    let Coverage { requests, single_faults, single_runs, combination_runs, missed_runs } = report.coverage;
    if single_faults > 0 {
        let (requests, combinations) = (counted(requests, "request"), counted(combination_runs, "combination"));
        let singles = format!("{single_runs} of {} aimed at {requests}", counted(single_faults, "single fault"));
        add("Tried", format!("{singles}, and {combinations}, in {:.0} s", elapsed.as_secs_f64()));
        if missed_runs > 0 {
            add("Missed", format!("in {}, a fault's request or reply never came", counted(missed_runs, "run")));
        }
    }
    if let Verdict::Failed(Counterexample { run, repeats, repeated_failures }) = &report.verdict {
        if *repeats > 0 {
            add("Repeated", format!("failed again in {repeated_failures} of {}", counted(*repeats, "run")));
        }
        add("Repeat it", repeat_command(&run.log.faults(), report.timeout, args));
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

fn failure_json(run: &Run, report: &Report, args: &TestArgs, files: Option<&Files>) -> Option<Value> {
    let (failure, faults) = (run.failure?, run.log.faults());
    let (repeats, repeated_failures) = match &report.verdict {
        Verdict::Failed(found) => (found.repeats, found.repeated_failures),
        _ => (0, 0),
    };
    let fault =
        |fault: &Fault| json!({"fault": fault.to_string(), "kind": fault.kind.name(), "says": fault.description()});
    Some(json!({
        "exit_code": if let Failure::ExitCode(code) = failure { Some(code) } else { None },
        "signal": if let Failure::Signal(signal) = failure { Some(signal) } else { None },
        "timed_out": matches!(failure, Failure::Timeout(_)),
        "faults": faults.iter().map(fault).collect::<Vec<_>>(),
        "repeats": repeats,
        "repeated_failures": repeated_failures,
        "command": (!faults.is_empty()).then(|| repeat_command(&faults, report.timeout, args)),
        "recording": files.map(|files| &files.recording),
        "output": files.map(|files| &files.output),
    }))
}

/// The shell command that makes one run with these faults.
fn repeat_command(faults: &[Fault], timeout: Duration, args: &TestArgs) -> String {
    let mut words = args.cluster.words();
    words.extend(["--timeout".to_owned(), timeout.as_secs_f64().to_string()]);
    words.extend(faults.iter().flat_map(|fault| ["--fault".to_owned(), fault.to_string()]));
    words.push("--".to_owned());
    let words: Vec<String> = words.iter().chain(&args.command).map(|word| quote(word)).collect();
    format!("netsplit test {}", words.join(" "))
}

fn quote(word: &str) -> String {
    // Quoting fails only for a NUL, which no argument contains.
    shlex::try_quote(word).map_or_else(|_| word.to_owned(), Into::into)
}

fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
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

fn save(run: &Run, folder: &Path) -> io::Result<Files> {
    fs::create_dir_all(folder)?;
    let write = |name: &str, text: &str| {
        let (path, mut options) = (folder.join(name), File::options());
        // The files contain the application's data.
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        options.write(true).create(true).truncate(true).open(&path)?.write_all(text.as_bytes())?;
        io::Result::Ok(path.display().to_string())
    };
    Ok(Files { recording: write("recording.txt", &run.recording)?, output: write("output.log", &run.output)? })
}
