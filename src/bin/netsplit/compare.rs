//! `netsplit compare`: compares two runs, or the data stores under one network partition.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::ExitCode;

use catalogue::SYSTEMS;
use clap::Args;
use serde_json::{Value, json};
use sim::Time;
use worker_api::comparison::{
    self, CallDivergence, MilestoneEvent, OperationResult, ReadStaleness, RunDiff, RunSummary, SideSummary, StoreReport,
};
use worker_api::frame::Outcome;
use worker_api::history::Verdict;

use crate::error::BadInput;
use crate::millis;
use crate::run::{duration, find_system, read_input, read_text};
use crate::terminal::{BAD, GOOD, UNDECIDED, columns, print, progress_bar, styled};

const CAP_FOOTER: &str = "\n\nCAP: during a partition, a system cannot be both available on every side and linearizable.\n\
                       Each row is one run with one seed: it shows observed behaviour, not a guarantee.\n";

/// The JSON keys of the outcomes of calls, in their order. They are released, so they do not follow the labels.
const CALL_KEYS: [&str; 5] = ["answered", "too late", "refused", "failed", "sent to the dead"];

#[derive(Args)]
pub struct CompareArgs {
    /// Two runs (script files or SYSTEM/SCENARIO), one file with two runs saved from the page, or systems for the CAP comparison
    /// [default: all systems that store data]
    #[arg(value_name = "RUN|SYSTEM")]
    targets: Vec<String>,
    /// Compare two runs up to this time, such as `20s` [default: the end of the longer run]
    #[arg(long, value_name = "TIME")]
    until: Option<String>,
    /// Print a JSON report
    #[arg(long)]
    json: bool,
}

pub fn compare(args: &CompareArgs) -> Result<ExitCode, BadInput> {
    let is_run = |name: &String| name.contains('/') || Path::new(name).exists();
    match &args.targets[..] {
        [left, right] if is_run(left) && is_run(right) => {
            let scripts = [read_input(left)?.script.source, read_input(right)?.script.source];
            compare_runs([left, right], &scripts, args)
        }
        [both] if Path::new(both).exists() => {
            let text = read_text(both)?;
            let hint = "separate the two runs by a line `beside`, or give two files";
            let only_one_run = || BadInput::new(both, "the file contains only one run", hint);
            let scripts = comparison::split_scripts(&text).ok_or_else(only_one_run)?.map(str::to_owned);
            compare_runs([&"left".to_owned(), &"right".to_owned()], &scripts, args)
        }
        systems => compare_stores(systems, args.json),
    }
}

fn compare_runs(runs: [&String; 2], scripts: &[String; 2], args: &CompareArgs) -> Result<ExitCode, BadInput> {
    let until = args.until.as_deref().map(|text| duration("until", text)).transpose()?;
    let until = until.map_or(Time::MAX, |until| Time::ZERO + until);
    let difference = lab::comparison::diff_runs(SYSTEMS, scripts, until);
    let difference = difference.map_err(|diagnostic| BadInput::of(runs.map(String::as_str).join(" "), diagnostic))?;
    print(&if args.json { format!("{}\n", as_json(&difference)) } else { as_text(&difference, runs) });
    Ok(ExitCode::SUCCESS)
}

fn as_text(difference: &RunDiff, runs: [&String; 2]) -> String {
    let mut lines = vec![("".to_owned(), runs.map(Clone::clone))];
    let mut row = |label: String, cell: &dyn Fn(&RunSummary) -> String| {
        lines.push((label, [cell(&difference.summaries[0]), cell(&difference.summaries[1])]));
    };
    row("time without a leader".into(), &|summary| {
        summary.leaderless.map_or_else(|| "no leader role".to_owned(), |span| span.to_string())
    });
    let counts = |operations: [u32; 3]| operations.map(|count| count.to_string()).join(", ");
    row("ok, failed, indeterminate".into(), &|summary| counts(summary.operations));
    let sides = difference.summaries.iter().map(|summary| summary.sides.len()).max().unwrap_or_default();
    for side in 0..sides {
        row("  during the partition".into(), &|summary| {
            let side = summary.sides.get(side);
            side.map_or_else(String::new, |side| format!("{} at {}", counts(side.operations), side.members.join(" ")))
        });
    }
    row("writes lost".into(), &|summary| {
        summary.lost_writes.map_or_else(String::new, |(lost, all)| format!("{lost} of {all}"))
    });
    row("stale reads".into(), &|summary| stale_reads_cell(summary.reads));
    for (index, (part, _)) in difference.summaries[0].calls.iter().enumerate() {
        row(format!("calls {part}"), &|summary| {
            summary.calls.get(index).map_or_else(String::new, |(_, count)| count.to_string())
        });
    }
    row("violated invariants".into(), &|summary| {
        summary.violated.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ")
    });
    let mut text = match &difference.first_divergence {
        Some(divergence) => {
            let end = |end: &Option<OperationResult>| {
                end.as_ref().map_or_else(
                    || "never sent".to_owned(),
                    |end| format!("{}, after {} ({} s)", outcome_text(end), end.duration, end.at),
                )
            };
            let [left, right] = [end(&divergence.results[0]), end(&divergence.results[1])];
            format!(
                "First operation that differs: {} {}\n  {left}\n  {right}\n\n",
                divergence.client, divergence.request
            )
        }
        None if difference.call_divergence.is_some() => String::new(),
        None => format!("Clients saw the same results up to {} s\n\n", difference.until),
    };
    if let Some(CallDivergence { at, success_percent: [left, right] }) = difference.call_divergence {
        text.push_str(&format!("Calls differ from {at} s:\n  {left} % ok\n  {right} % ok\n\n"));
    }
    if let Some(events) = &difference.milestone_divergence {
        let describe = |events: &Option<MilestoneEvent>| {
            events
                .as_ref()
                .map_or_else(|| "no further event".to_owned(), |event| format!("{} ({} s)", event.text, event.at))
        };
        let [left, right] = events.each_ref().map(describe);
        text.push_str(&format!("First event that differs:\n  {left}\n  {right}\n\n"));
    }
    let rows = lines.into_iter().filter(|(_, cells)| !cells.concat().is_empty());
    text + &columns("", &rows.map(|(label, [left, right])| vec![label, left, right]).collect::<Vec<_>>())
}

fn outcome_text(end: &OperationResult) -> String {
    match end.outcome {
        Outcome::Pending => "pending".to_owned(),
        Outcome::Ok => end.response.to_string(),
        Outcome::Failed => format!("failed: {}", end.response),
        Outcome::Indeterminate => format!("indeterminate: {}", end.response),
    }
}

fn stale_reads_cell(reads: ReadStaleness) -> String {
    match reads {
        ReadStaleness { total: 0, .. } => String::new(),
        ReadStaleness { stale: 0, total, .. } => format!("0 of {total}"),
        ReadStaleness { stale, total, max_staleness } => format!("{stale} of {total}, up to {max_staleness}"),
    }
}

fn reads_json(reads: ReadStaleness) -> Value {
    json!({"all": reads.total, "old": reads.stale, "oldest_ms": millis(reads.max_staleness.0)})
}

fn as_json(difference: &RunDiff) -> Value {
    let operations =
        |[ok, failed, indeterminate]: [u32; 3]| json!({"answered": ok, "refused": failed, "unknown": indeterminate});
    let side = |side: &SideSummary| json!({"members": side.members, "operations": operations(side.operations)});
    let summary = |summary: &RunSummary| {
        json!({
            "system": summary.system,
            "leaderless_ms": summary.leaderless.map(|span| millis(span.0)),
            "operations": operations(summary.operations),
            "sides": summary.sides.iter().map(side).collect::<Vec<_>>(),
            "lost": summary.lost_writes.map(|(lost, _)| lost),
            "acknowledged": summary.lost_writes.map(|(_, all)| all),
            "reads": reads_json(summary.reads),
            "calls": CALL_KEYS.iter().zip(summary.calls.iter().map(|(_, count)| count)).collect::<BTreeMap<_, _>>(),
            "violated": summary.violated,
        })
    };
    let divergence = difference.first_divergence.as_ref().map(|divergence| {
        let end = |end: &Option<OperationResult>| {
            end.as_ref()
                .map(|end| json!({"at_ms": millis(end.at.0), "took_ms": millis(end.duration.0), "says": outcome_text(end)}))
        };
        json!({"client": divergence.client, "asked": divergence.request, "ends": [end(&divergence.results[0]), end(&divergence.results[1])]})
    });
    let events = difference.milestone_divergence.as_ref().map(|events| {
        events
            .each_ref()
            .map(|event| event.as_ref().map(|event| json!({"at_ms": millis(event.at.0), "says": event.text})))
    });
    json!({
        "until_ms": millis(difference.until.0),
        "parted": divergence,
        "calls_parted": difference.call_divergence.map(|calls| json!({"at_ms": millis(calls.at.0), "answered_percent": calls.success_percent})),
        "happened": events,
        "runs": difference.summaries.iter().map(summary).collect::<Vec<_>>(),
    })
}

fn compare_stores(systems: &[String], as_json: bool) -> Result<ExitCode, BadInput> {
    for name in systems {
        if find_system(name)?.stores().is_empty() {
            let with_data = SYSTEMS.iter().filter(|system| !system.stores().is_empty());
            let names = with_data.map(|system| system.name()).collect::<Vec<_>>().join(", ");
            return Err(BadInput::new(name, "this system stores no client data", format!("choose from: {names}")));
        }
    }
    let is_chosen = |name: &str| systems.is_empty() || systems.iter().any(|chosen| chosen == name);
    let stores: Vec<_> = lab::comparison::stores(SYSTEMS).filter(|(system, _)| is_chosen(system.name())).collect();
    let progress = progress_bar(stores.len() as u64, "stores");
    let mut results = Vec::new();
    for (system, store) in progress.wrap_iter(stores.into_iter()) {
        results.push(
            lab::comparison::measure_store(system, store)
                .map_err(|diagnostic| BadInput::of(system.name(), diagnostic))?,
        );
    }
    drop(progress);
    if as_json {
        let results: Vec<Value> = results.iter().map(store_json).collect();
        print(&format!("{}\n", json!(results)));
    } else {
        print(&stores_table(&results));
    }
    Ok(ExitCode::SUCCESS)
}

fn percent((ok, all): (u32, u32)) -> String {
    (ok * 100).checked_div(all).map_or_else(|| "-".to_owned(), |share| format!("{share} %"))
}

fn stores_table(results: &[StoreReport]) -> String {
    let name = |measured: &StoreReport| match measured.mode.is_empty() {
        true => measured.title.to_string(),
        false => format!("{}, {}", measured.title, measured.mode),
    };
    let header = |cells: [&str; 8]| cells.map(str::to_owned).to_vec();
    let mut rows = vec![
        header(["", "writes ok", "reads ok", "writes", "stale", "time to", "latency", "history"]),
        header(["", "major/minor", "major/minor", "lost", "reads", "converge", "write, read", "linearizable"]),
    ];
    for measured in results {
        let StoreReport { sides: [majority, minority], lost_writes, reads, convergence_time, latency, .. } = measured;
        rows.push(vec![
            name(measured),
            format!("{} / {}", percent(majority.writes), percent(minority.writes)),
            format!("{} / {}", percent(majority.reads), percent(minority.reads)),
            format!("{} of {}", lost_writes.0, lost_writes.1),
            format!("{} of {}", reads.stale, reads.total),
            convergence_time.map_or_else(|| "not yet".to_owned(), |span| span.to_string()),
            latency.map(|took| took.map_or_else(|| "-".to_owned(), |took| took.to_string())).join(", "),
            match measured.linearizability.verdict {
                Verdict::Holds => styled(GOOD, "yes"),
                Verdict::Violated => styled(BAD, "no"),
                Verdict::Unknown => styled(UNDECIDED, "unknown"),
            },
        ]);
    }
    let setup =
        "Five servers, partitioned into a majority of three and a minority of two, with two clients on each side";
    let mut text = format!("{setup}\n\n{}", columns("", &rows));
    for measured in results {
        if let Some(against) = &measured.linearizability.failing_operation {
            text.push_str(&format!("\n{}: cannot linearize {against}", name(measured)));
        }
    }
    text + CAP_FOOTER
}

fn store_json(measured: &StoreReport) -> Value {
    let StoreReport {
        system,
        mode,
        sides,
        linearizability,
        lost_writes,
        distinct_replicas,
        convergence_time,
        script,
        ..
    } = measured;
    let [larger, smaller] = sides.map(|side| {
        let part = |(ok, total): (u32, u32)| json!({"answered": ok, "asked": total});
        json!({"writes": part(side.writes), "reads": part(side.reads)})
    });
    let [write, read] = measured.latency.map(|took| took.map(|took| millis(took.0)));
    json!({
        "system": system,
        "manner": mode,
        "larger_side": larger,
        "smaller_side": smaller,
        "linearizable": match linearizability.verdict { Verdict::Holds => Some(true), Verdict::Violated => Some(false), Verdict::Unknown => None },
        "against": linearizability.failing_operation,
        "lost": lost_writes.0,
        "acknowledged": lost_writes.1,
        "reads": reads_json(measured.reads),
        "copies": distinct_replicas,
        "agreed_after_ms": convergence_time.map(|span| millis(span.0)),
        "latency_ms": {"write": write, "read": read},
        "script": script,
    })
}
