//! `netsplit compare`: what differs between two runs, or what one partition does to the stores of some systems.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::ExitCode;

use catalogue::SYSTEMS;
use clap::Args;
use serde_json::{Value, json};
use sim::Time;
use worker_api::Problem;
use worker_api::beside::{self, Account, CallsParted, Difference, End, Happened, Measured, Reads, SideAccount};
use worker_api::frame::Outcome;
use worker_api::hearing::Ruling;

use super::{BadInput, cannot_be, millis, print, progress, read, span};

const THEOREM: &str = "\n\nWhile a partition lasts, a system cannot both answer everybody and be linearizable. Nobody chooses partitions away:\n\
                       the choice is made for each operation while one lasts, and without one the price is latency.\n";

#[derive(Args)]
pub struct CompareArgs {
    /// Two runs, each a script file or SYSTEM/SCENARIO, or both in one file as the page saves them; or systems, whose stores go through the same partition. Without any,
    /// all that keep data do.
    what: Vec<String>,
    /// Up to when two runs are compared, as `20s`; without this, to the later end.
    #[arg(long, value_name = "TIME")]
    until: Option<String>,
    #[arg(long)]
    json: bool,
}

pub fn compare(args: &CompareArgs) -> Result<ExitCode, BadInput> {
    let is_run = |name: &String| name.contains('/') || Path::new(name).exists();
    match &args.what[..] {
        [left, right] if is_run(left) && is_run(right) => {
            let scripts = [read(left)?.0.source, read(right)?.0.source];
            differ([left, right], &scripts, args)
        }
        [both] if Path::new(both).exists() => {
            let text = std::fs::read_to_string(both).map_err(|error| cannot_be("read", both, &error))?;
            let hint = "a file with two runs has the word beside on a line between them; or name two files";
            let one = || BadInput { source: both.clone(), problem: Problem::new("it has one run", hint) };
            let scripts = beside::two(&text).ok_or_else(one)?.map(str::to_owned);
            differ([&"left".to_owned(), &"right".to_owned()], &scripts, args)
        }
        systems => partition(systems, args.json),
    }
}

fn differ(runs: [&String; 2], scripts: &[String; 2], args: &CompareArgs) -> Result<ExitCode, BadInput> {
    let until = args.until.as_deref().map(|text| span("until", text)).transpose()?;
    let until = until.map_or(Time::MAX, |until| Time::ZERO + until);
    let found = compare::differ(SYSTEMS, scripts, until);
    let found = found.map_err(|problem| BadInput { source: runs.map(String::as_str).join(" "), problem })?;
    print(&if args.json { format!("{}\n", as_json(&found)) } else { as_text(&found, runs) });
    Ok(ExitCode::SUCCESS)
}

fn as_text(found: &Difference, runs: [&String; 2]) -> String {
    let mut lines = vec![("".to_owned(), runs.map(Clone::clone))];
    let mut row = |label: String, cell: &dyn Fn(&Account) -> String| {
        lines.push((label, [cell(&found.accounts[0]), cell(&found.accounts[1])]));
    };
    row("without a leader".into(), &|account| {
        account.leaderless.map_or_else(|| "nobody leads".to_owned(), |span| span.to_string())
    });
    let counted = |operations: [u32; 3]| operations.map(|count| count.to_string()).join(", ");
    row("answered, refused, unknown".into(), &|account| counted(account.operations));
    let sides = found.accounts.iter().map(|account| account.sides.len()).max().unwrap_or_default();
    for side in 0..sides {
        row("  in the partition".into(), &|account| {
            let side = account.sides.get(side);
            side.map_or_else(String::new, |side| format!("{} at {}", counted(side.operations), side.members.join(" ")))
        });
    }
    row("writes lost".into(), &|account| {
        account.lost.map_or_else(String::new, |(lost, all)| format!("{lost} of {all}"))
    });
    row("old reads".into(), &|account| old(account.reads));
    for (place, (part, _)) in found.accounts[0].calls.iter().enumerate() {
        row(format!("calls {part}"), &|account| {
            account.calls.get(place).map_or_else(String::new, |(_, count)| count.to_string())
        });
    }
    row("broken promises".into(), &|account| account.violated.join("; "));
    let width =
        |texts: &mut dyn Iterator<Item = &String>| texts.map(|text| text.chars().count()).max().unwrap_or_default();
    let (first, second) =
        (width(&mut lines.iter().map(|(label, _)| label)), width(&mut lines.iter().map(|(_, [left, _])| left)));
    let mut text = match &found.parted {
        Some(parted) => {
            let end = |end: &Option<End>| {
                end.as_ref().map_or_else(
                    || "never asked".to_owned(),
                    |end| format!("{}, after {} ({} s)", said(end), end.took, end.at),
                )
            };
            let [left, right] = [end(&parted.ends[0]), end(&parted.ends[1])];
            format!("First to differ: {} {}\n  {left}\n  {right}\n\n", parted.client, parted.asked)
        }
        None if found.calls.is_some() => String::new(),
        None => format!("Clients saw the same up to {} s\n\n", found.until),
    };
    if let Some(CallsParted { at, answered: [left, right] }) = found.calls {
        text.push_str(&format!("Calls differ from {at} s on:\n  {left} % answered\n  {right} % answered\n\n"));
    }
    if let Some(happened) = &found.happened {
        let told = |happened: &Option<Happened>| {
            happened.as_ref().map_or_else(|| "nothing more".to_owned(), |one| format!("{} ({} s)", one.words, one.at))
        };
        let [left, right] = happened.each_ref().map(told);
        text.push_str(&format!("What happened next:\n  {left}\n  {right}\n\n"));
    }
    for (label, [left, right]) in lines.iter().filter(|(_, cells)| !cells.concat().is_empty()) {
        text.push_str(format!("{label:first$}  {left:second$}  {right}").trim_end());
        text.push('\n');
    }
    text
}

fn said(end: &End) -> String {
    match end.outcome {
        Outcome::Pending => "no answer yet".to_owned(),
        Outcome::Done => end.answered.clone(),
        Outcome::Refused => format!("refused: {}", end.answered),
        Outcome::Unknown => format!("unknown: {}", end.answered),
    }
}

fn old(reads: Reads) -> String {
    match reads {
        Reads { all: 0, .. } => String::new(),
        Reads { old: 0, all, .. } => format!("0 of {all}"),
        Reads { old, all, oldest } => format!("{old} of {all}, up to {oldest}"),
    }
}

fn reads(reads: Reads) -> Value {
    json!({"all": reads.all, "old": reads.old, "oldest_ms": millis(reads.oldest.0)})
}

fn as_json(found: &Difference) -> Value {
    let operations =
        |[answered, refused, unknown]: [u32; 3]| json!({"answered": answered, "refused": refused, "unknown": unknown});
    let side = |side: &SideAccount| json!({"members": side.members, "operations": operations(side.operations)});
    let account = |account: &Account| {
        json!({
            "system": account.system,
            "leaderless_ms": account.leaderless.map(|span| millis(span.0)),
            "operations": operations(account.operations),
            "sides": account.sides.iter().map(side).collect::<Vec<_>>(),
            "lost": account.lost.map(|(lost, _)| lost),
            "acknowledged": account.lost.map(|(_, all)| all),
            "reads": reads(account.reads),
            "calls": account.calls.iter().cloned().collect::<BTreeMap<_, _>>(),
            "violated": account.violated,
        })
    };
    let parted = found.parted.as_ref().map(|parted| {
        let end = |end: &Option<End>| {
            end.as_ref().map(|end| json!({"at_ms": millis(end.at.0), "took_ms": millis(end.took.0), "says": said(end)}))
        };
        json!({"client": parted.client, "asked": parted.asked, "ends": [end(&parted.ends[0]), end(&parted.ends[1])]})
    });
    let happened = found.happened.as_ref().map(|happened| {
        happened.each_ref().map(|one| one.as_ref().map(|one| json!({"at_ms": millis(one.at.0), "says": one.words})))
    });
    json!({
        "until_ms": millis(found.until.0),
        "parted": parted,
        "calls_parted": found.calls.map(|calls| json!({"at_ms": millis(calls.at.0), "answered_percent": calls.answered})),
        "happened": happened,
        "runs": found.accounts.iter().map(account).collect::<Vec<_>>(),
    })
}

fn partition(systems: &[String], as_json: bool) -> Result<ExitCode, BadInput> {
    let bad = |source: &str| {
        let source = source.to_owned();
        move |problem| BadInput { source, problem }
    };
    for name in systems {
        let system = catalogue::find(name).map_err(bad(name))?;
        if system.stores().is_empty() {
            let keepers = SYSTEMS.iter().filter(|system| !system.stores().is_empty());
            let names = keepers.map(|system| system.name()).collect::<Vec<_>>().join(", ");
            return Err(bad(name)(Problem::new("it keeps no data for clients", format!("those that do: {names}"))));
        }
    }
    let mut found = Vec::new();
    for (system, store) in compare::stores(SYSTEMS) {
        if systems.is_empty() || systems.iter().any(|name| name == system.name()) {
            progress::say(&format!("{} {}", system.name(), store.manner));
            found.push(compare::measure(system, store).map_err(bad(system.name()))?);
        }
    }
    progress::end();
    if as_json {
        let found: Vec<Value> = found.iter().map(measured).collect();
        print(&format!("{}\n", json!(found)));
    } else {
        print(&table(&found));
    }
    Ok(ExitCode::SUCCESS)
}

fn share((answered, all): (u32, u32)) -> String {
    (answered * 100).checked_div(all).map_or_else(|| "-".to_owned(), |share| format!("{share} %"))
}

fn ruling(measured: &Measured) -> &'static str {
    match measured.judged.ruling {
        Ruling::Holds => "yes",
        Ruling::Violated => "no",
        Ruling::Unknown => "unknown",
    }
}

fn table(found: &[Measured]) -> String {
    let mut text = format!(
        "Five servers, cut into three and two with two clients on each side\n\n{:<38} {:^15} {:^15}\n{:<38} {:>7} {:>7} {:>7} {:>7}  {:<12} {:>8} {:>10} {:>10}  write, read before\n",
        "",
        "writes answered",
        "reads answered",
        "",
        "of 3",
        "of 2",
        "of 3",
        "of 2",
        "linearizable",
        "lost",
        "old reads",
        "one again",
    );
    for measured in found {
        let Measured { title, manner, sides: [larger, smaller], lost, reads, agreed, .. } = measured;
        let name = if manner.is_empty() { title.clone() } else { format!("{title}, {manner}") };
        let latency =
            measured.latency.map(|took| took.map_or_else(|| "-".to_owned(), |took| took.to_string())).join(", ");
        let again = agreed.map_or_else(|| "not yet".to_owned(), |span| span.to_string());
        text.push_str(&format!(
            "{name:<38} {:>7} {:>7} {:>7} {:>7}  {:<12} {:>8} {:>10} {again:>10}  {latency}\n",
            share(larger.writes),
            share(smaller.writes),
            share(larger.reads),
            share(smaller.reads),
            ruling(measured),
            format!("{} of {}", lost.0, lost.1),
            format!("{} of {}", reads.old, reads.all),
        ));
    }
    for measured in found {
        if let Some(against) = &measured.judged.against {
            text.push_str(&format!("\n{}, {}: no order explains {against}", measured.title, measured.manner));
        }
    }
    text + THEOREM
}

fn measured(measured: &Measured) -> Value {
    let Measured { system, manner, sides, judged, lost, copies, agreed, script, .. } = measured;
    let [larger, smaller] = sides.map(|side| {
        let part = |(answered, asked): (u32, u32)| json!({"answered": answered, "asked": asked});
        json!({"writes": part(side.writes), "reads": part(side.reads)})
    });
    let [write, read] = measured.latency.map(|took| took.map(|took| millis(took.0)));
    json!({
        "system": system,
        "manner": manner,
        "larger_side": larger,
        "smaller_side": smaller,
        "linearizable": match judged.ruling { Ruling::Holds => Some(true), Ruling::Violated => Some(false), Ruling::Unknown => None },
        "against": judged.against,
        "lost": lost.0,
        "acknowledged": lost.1,
        "reads": reads(measured.reads),
        "copies": copies,
        "agreed_after_ms": agreed.map(|span| millis(span.0)),
        "latency_ms": {"write": write, "read": read},
        "script": script,
    })
}
