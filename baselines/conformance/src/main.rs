//! Runs real clients on loopback against real etcd, ZooKeeper, Consul and nginx, and against `netsplit serve`: fault
//! experiments, other projects' test suites, and a benchmark.
//!
//! `cargo xtask conformance` and `cargo xtask bench` run this program. docs/systems/conformance.md describes the
//! method, and tests/it/conformance.rs runs the same experiments in the simulator.

mod bench;
mod cluster;
mod comparison;
mod consul;
mod etcd;
mod experiments;
mod net;
mod nginx;
mod probes;
mod process;
mod relay;
mod served;
mod server;
mod suites;
mod zookeeper;

use std::path::Path;
use std::process::ExitCode;
use std::{env, fs};

use cluster::Run;
use experiments::Selection;
use probes::Sample;

const USAGE: &str = "\
usage: conformance real OUTPUT_FOLDER RUNS PRODUCT... [-- EXPERIMENT...]
       conformance serve OUTPUT_FOLDER FOLDER_OF_REAL_RESULTS RUNS PRODUCT... [-- EXPERIMENT...]
       conformance suites DOWNLOAD_FOLDER SUITE_OR_PRODUCT... [-- PYTEST_ARGUMENT...]
       conformance bench [speed | memory]";

type Result<T = (), E = Box<dyn std::error::Error + Send + Sync>> = std::result::Result<T, E>;

/// Starts a cluster, injects one fault and returns the observations.
type Experiment = fn(&Run) -> Result<Vec<Sample>>;

struct Product {
    name: &'static str,
    /// Returns the installed version, or an error that says how to install the product.
    version: fn() -> Result<String>,
    experiments: &'static [(&'static str, Experiment)],
    /// How many real clusters run at once. They mostly sleep.
    parallel_clusters: usize,
    /// Whether `netsplit serve` speaks its protocol.
    can_be_served: bool,
}

fn main() -> ExitCode {
    let args: Vec<String> = env::args().skip(1).collect();
    match in_scratch_folder(|scratch| run(&args.iter().map(String::as_str).collect::<Vec<_>>(), scratch)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("conformance: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run(args: &[&str], scratch: &Path) -> Result {
    let mut parts = args.splitn(2, |arg| *arg == "--");
    let (args, rest) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
    let count = |runs: &str| runs.parse().ok().filter(|runs| *runs > 0).ok_or("RUNS must be a positive integer");
    match args {
        ["real", output, runs, products @ ..] => {
            let selection = Selection { products, experiments: rest, runs: count(runs)? };
            experiments::measure_real(Path::new(output), &selection, scratch)
        }
        ["serve", output, real, runs, products @ ..] => {
            let selection = Selection { products, experiments: rest, runs: count(runs)? };
            experiments::measure_served(Path::new(output), Path::new(real), &selection, scratch)
        }
        ["suites", downloads, names @ ..] => suites::run(names, &std::path::absolute(downloads)?, rest, scratch),
        ["bench"] => bench::speed(scratch).and_then(|()| bench::memory(scratch)),
        ["bench", "speed"] => bench::speed(scratch),
        ["bench", "memory"] => bench::memory(scratch),
        _ => Err(USAGE.into()),
    }
}

/// Calls `work` with a new temporary folder, which is removed unless a failure left logs in it.
fn in_scratch_folder(work: impl FnOnce(&Path) -> Result) -> Result {
    let scratch = env::temp_dir().join(format!("netsplit-conformance-{}", std::process::id()));
    fs::create_dir(&scratch).map_err(|error| format!("{}: {error}", scratch.display()))?;
    process::clean_up_on_signal(scratch.clone())?;
    let result = work(&scratch);
    let _ = if result.is_ok() { fs::remove_dir_all(scratch) } else { fs::remove_dir(scratch) };
    result
}
