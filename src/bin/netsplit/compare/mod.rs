//! `netsplit compare`: compares two runs, or the data stores under one network partition.

mod runs;
mod stores;

use std::path::Path;
use std::process::ExitCode;

use clap::Args;
use serde_json::{Value, json};
use worker_api::cap::DEFAULT_SEEDS;
use worker_api::comparison::{self, ReadStaleness};

use crate::error::BadInput;
use crate::millis;
use crate::run::{read_input, read_text};
use runs::compare_runs;
use stores::compare_stores;

#[derive(Args)]
pub struct CompareArgs {
    /// Two runs (script files or SYSTEM/SCENARIO), one file with two runs saved from the page, or systems for the CAP comparison
    /// [default: all systems that store data]
    #[arg(value_name = "RUN|SYSTEM")]
    targets: Vec<String>,
    /// Compare two runs up to this time, such as `20s` [default: the end of the longer run]
    #[arg(long, value_name = "TIME")]
    until: Option<String>,
    /// Run each store of the CAP comparison with this many seeds
    #[arg(long, value_name = "N", default_value_t = DEFAULT_SEEDS, value_parser = clap::value_parser!(u64).range(1..=1_000))]
    seeds: u64,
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
            let scripts = comparison::split_scripts(&text).ok_or_else(only_one_run)?;
            compare_runs([&"left".to_owned(), &"right".to_owned()], &scripts, args)
        }
        systems => compare_stores(systems, args.seeds, args.json),
    }
}

fn reads_json(reads: ReadStaleness) -> Value {
    json!({"all": reads.total, "old": reads.stale, "oldest_ms": millis(reads.max_staleness.0)})
}
