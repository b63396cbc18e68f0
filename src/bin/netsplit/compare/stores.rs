//! The CAP comparison: each data store under the same network partition.

use std::process::ExitCode;

use catalogue::SYSTEMS;
use netsplit::Verdict;
use serde_json::{Value, json};
use worker_api::comparison::StoreReport;

use super::reads_json;
use crate::error::BadInput;
use crate::millis;
use crate::run::find_system;
use crate::terminal::{BAD, GOOD, UNDECIDED, columns, print, progress_bar, styled};

const CAP_FOOTER: &str = "\n\nCAP: during a partition, a system cannot be both available on every side and linearizable.\n\
                       Each row is one run with one seed: it shows observed behaviour, not a guarantee.\n";

pub fn compare_stores(systems: &[String], as_json: bool) -> Result<ExitCode, BadInput> {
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
    let name = |store: &StoreReport| match store.mode.is_empty() {
        true => store.title.to_string(),
        false => format!("{}, {}", store.title, store.mode),
    };
    let header = |cells: [&str; 8]| cells.map(str::to_owned).to_vec();
    let mut rows = vec![
        header(["", "writes ok", "reads ok", "writes", "stale", "time to", "latency", "history"]),
        header(["", "major/minor", "major/minor", "lost", "reads", "converge", "write, read", "linearizable"]),
    ];
    for store in results {
        let StoreReport { sides: [majority, minority], lost_writes, reads, convergence_time, latency, .. } = store;
        rows.push(vec![
            name(store),
            format!("{} / {}", percent(majority.writes), percent(minority.writes)),
            format!("{} / {}", percent(majority.reads), percent(minority.reads)),
            format!("{} of {}", lost_writes.0, lost_writes.1),
            format!("{} of {}", reads.stale, reads.total),
            convergence_time.map_or_else(|| "not yet".to_owned(), |span| span.to_string()),
            latency.map(|took| took.map_or_else(|| "-".to_owned(), |took| took.to_string())).join(", "),
            match store.linearizability.verdict {
                Verdict::Holds => styled(GOOD, "yes"),
                Verdict::Violated => styled(BAD, "no"),
                Verdict::Unknown => styled(UNDECIDED, "unknown"),
            },
        ]);
    }
    let setup =
        "Five servers, partitioned into a majority of three and a minority of two, with two clients on each side";
    let mut text = format!("{setup}\n\n{}", columns("", &rows));
    for store in results {
        if let Some(operation) = &store.linearizability.failing_operation {
            text.push_str(&format!("\n{}: cannot linearize {operation}", name(store)));
        }
    }
    text + CAP_FOOTER
}

fn store_json(store: &StoreReport) -> Value {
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
    } = store;
    let [larger, smaller] = sides.map(|side| {
        let part = |(ok, total): (u32, u32)| json!({"answered": ok, "asked": total});
        json!({"writes": part(side.writes), "reads": part(side.reads)})
    });
    let [write, read] = store.latency.map(|took| took.map(|took| millis(took.0)));
    json!({
        "system": system,
        "manner": mode,
        "larger_side": larger,
        "smaller_side": smaller,
        "linearizable": match linearizability.verdict { Verdict::Holds => Some(true), Verdict::Violated => Some(false), Verdict::Unknown => None },
        "against": linearizability.failing_operation,
        "lost": lost_writes.0,
        "acknowledged": lost_writes.1,
        "reads": reads_json(store.reads),
        "copies": distinct_replicas,
        "agreed_after_ms": convergence_time.map(|span| millis(span.0)),
        "latency_ms": {"write": write, "read": read},
        "script": script,
    })
}
