//! The result of `netsplit test --json`.

use std::time::Duration;

use fault_search::{Failure, Fault, KindCoverage, Report, Request, Run};
use serde_json::{Value, json};

use super::TestArgs;
use super::files::Files;
use super::summary::{headline, hint, repeat_command};

const MAX_REQUESTS: usize = 32;

pub fn result(
    verdict: &str,
    report: &Report,
    args: &TestArgs,
    files: Option<&Files>,
    elapsed: Duration,
    warnings: &[String],
) -> Value {
    let coverage = &report.coverage;
    json!({
        "verdict": verdict,
        "says": headline(report, args),
        "hint": hint(report, args),
        "seconds": elapsed.as_secs_f64(),
        "seconds_needed": coverage.time_needed.as_secs_f64(),
        "timeout": report.timeout.as_secs_f64(),
        "timeout_extended": report.is_timeout_extended,
        "requests": coverage.requests,
        "single_faults": coverage.single_faults(),
        "single_runs": coverage.single_runs,
        "combination_runs": coverage.combination_runs,
        "missed_runs": coverage.missed_runs,
        "coverage": coverage.kinds.iter().map(kind_json).collect::<Vec<_>>(),
        "failure": report.verdict.run().and_then(|run| failure_json(run, report, args, files)),
        "warnings": warnings,
    })
}

fn kind_json(coverage: &KindCoverage) -> Value {
    let KindCoverage { kind, tried, untried, unreachable } = coverage;
    json!({"kind": kind.name(), "tried": tried, "untried": untried, "unreachable": unreachable})
}

fn failure_json(run: &Run, report: &Report, args: &TestArgs, files: Option<&Files>) -> Option<Value> {
    let (failure, faults) = (run.failure?, run.log.faults());
    let evidence = report.verdict.evidence();
    let (fault_time, requests) = run.log.after_last_fault();
    let request = |request: &Request| {
        let seconds = Duration::from_micros(request.sent_at.since(fault_time).0).as_secs_f64();
        json!({"seconds": seconds, "application": request.client, "member": request.member, "request": request.label})
    };
    let fault =
        |fault: &Fault| json!({"fault": fault.to_string(), "kind": fault.kind.name(), "says": fault.description()});

    Some(json!({
        "exit_code": if let Failure::ExitCode(code) = failure { Some(code) } else { None },
        "signal": if let Failure::Signal(signal) = failure { Some(signal) } else { None },
        "timed_out": matches!(failure, Failure::Timeout(_)),
        "faults": faults.iter().map(fault).collect::<Vec<_>>(),
        "repeats": evidence.repeats,
        "repeated_failures": evidence.repeated_failures,
        "control_runs": evidence.control_runs,
        "control_failures": evidence.control_failures,
        "requests_after": requests.iter().take(MAX_REQUESTS).map(request).collect::<Vec<_>>(),
        "command": (!faults.is_empty()).then(|| repeat_command(&faults, report.timeout, args)),
        "recording": files.map(|files| &files.recording),
        "output": files.map(|files| &files.output),
    }))
}
