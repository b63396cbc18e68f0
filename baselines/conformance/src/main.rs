//! Injects faults into real etcd, ZooKeeper and Consul clusters on loopback and records the clients' observations.
//!
//! `cargo xtask conformance` runs this program. docs/conformance.md describes the method, and tests/it/conformance.rs
//! runs the same experiments in the simulator.

mod cluster;
mod consul;
mod etcd;
mod net;
mod probes;
mod process;
mod relay;
mod zookeeper;

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Mutex;
use std::{env, fs, thread};

use cluster::Run;
use probes::Sample;

type Result<T = (), E = Box<dyn std::error::Error + Send + Sync>> = std::result::Result<T, E>;

/// Starts a cluster, injects one fault and returns the observations.
type Experiment = fn(&Run) -> Result<Vec<Sample>>;

struct Product {
    name: &'static str,
    /// Returns the installed version, or an error that says how to install the product.
    version: fn() -> Result<String>,
    experiments: &'static [(&'static str, Experiment)],
    /// How many clusters run at once. They mostly sleep.
    parallel_clusters: usize,
}

const PRODUCTS: [Product; 3] = [etcd::PRODUCT, zookeeper::PRODUCT, consul::PRODUCT];

fn main() -> ExitCode {
    match measure_products() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("conformance: {error}");
            ExitCode::FAILURE
        }
    }
}

fn measure_products() -> Result {
    let args: Vec<String> = env::args().skip(1).collect();
    let [output, runs, names @ ..] = &args[..] else {
        return Err("usage: conformance OUTPUT_FOLDER RUNS PRODUCT...".into());
    };
    let runs = runs.parse().ok().filter(|runs| *runs > 0).ok_or("the number of runs must be a positive integer")?;
    // A missing product is reported before minutes are spent on the others.
    let mut installed = Vec::new();
    for name in names {
        let product = PRODUCTS.iter().find(|product| product.name == name);
        let product = product.ok_or_else(|| format!("unknown product `{name}`"))?;
        installed.push((product, (product.version)()?));
    }
    fs::create_dir_all(output).map_err(|error| format!("{output}: {error}"))?;
    let scratch = env::temp_dir().join(format!("netsplit-conformance-{}", std::process::id()));
    fs::create_dir(&scratch).map_err(|error| format!("{}: {error}", scratch.display()))?;
    process::clean_up_on_signal(scratch.clone())?;
    for (product, version) in installed {
        let samples = measure(product, runs, &scratch)?;
        let header = format!(
            "# Written by `cargo xtask conformance`. Do not edit.\n# version {version}\n\
             # experiment\tmeasurement\trun\toutcome\tseconds\n"
        );
        fs::write(PathBuf::from(output).join(format!("{}.tsv", product.name)), header + &samples)?;
    }
    Ok(fs::remove_dir_all(scratch)?)
}

/// Runs each experiment `runs` times, each time on a new cluster, and returns one line per sample.
///
/// No run is dropped or repeated: the first one that fails ends the measurement, and its logs are kept.
fn measure(product: &Product, runs: u32, scratch: &Path) -> Result<String> {
    let jobs = (0..product.experiments.len()).flat_map(|experiment| (1..=runs).map(move |number| (experiment, number)));
    let queue = Mutex::new(jobs.rev().collect::<Vec<_>>());
    let next_job = || queue.lock().expect("no panic under the lock").pop();
    let work = || -> Result<Vec<_>> {
        let mut rows = Vec::new();
        while let Some((index, number)) = next_job() {
            let (name, experiment) = product.experiments[index];
            let run = Run { number, folder: scratch.join(format!("{}-{index}-{number}", product.name)) };
            fs::create_dir(&run.folder)?;
            let title = format!("{}: {name}, run {number} of {runs}", product.name);
            let samples = experiment(&run).map_err(|error| {
                queue.lock().expect("no panic under the lock").clear();
                format!("{title}: {error} (logs are in {})", run.folder.display())
            })?;
            eprintln!("{title}");
            fs::remove_dir_all(&run.folder)?;
            rows.extend(samples.into_iter().enumerate().map(|(order, sample)| ((index, order, number), sample)));
        }
        Ok(rows)
    };
    let mut rows: Vec<_> = thread::scope(|scope| {
        let workers: Vec<_> = (0..product.parallel_clusters).map(|_| scope.spawn(work)).collect();
        workers.into_iter().map(|worker| worker.join().expect("a worker panicked")).collect::<Result<Vec<_>>>()
    })?
    .into_iter()
    .flatten()
    .collect();
    rows.sort_by_key(|(key, _)| *key);
    let mut text = String::new();
    for ((index, _, number), Sample { measurement, outcome, time }) in rows {
        let seconds = time.map_or("-".to_owned(), |time| format!("{:.2}", time.as_secs_f64()));
        let outcome = outcome.split_whitespace().collect::<Vec<_>>().join(" ");
        writeln!(text, "{}\t{measurement}\t{number}\t{outcome}\t{seconds}", product.experiments[index].0)?;
    }
    Ok(text)
}
