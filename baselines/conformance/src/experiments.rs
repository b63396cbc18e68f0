//! Runs the fault experiments against real servers or `netsplit serve`, and writes the samples.

use std::fmt::Write as _;
use std::path::Path;
use std::sync::Mutex;
use std::{fs, thread};

use crate::cluster::{Run, Target};
use crate::comparison::{align_columns, compare_served};
use crate::probes::Sample;
use crate::{Product, Result, consul, etcd, served, zookeeper};

const PRODUCTS: [Product; 3] = [etcd::PRODUCT, zookeeper::PRODUCT, consul::PRODUCT];

/// `netsplit serve` is almost idle, so the limit comes from starting the clients.
const PARALLEL_SERVED_CLUSTERS: usize = 6;

/// Writes `PRODUCT.tsv` to `output` for each product in `names`.
pub fn measure_real(output: &Path, runs: u32, names: &[&str], scratch: &Path) -> Result {
    for (product, version) in installed(names)? {
        let samples = measure(product, Target::Real, runs, scratch)?;
        write(&output.join(format!("{}.tsv", product.name)), &version, &samples)?;
    }
    Ok(())
}

/// Writes `PRODUCT-serve.tsv` to `output` for each product in `names`, and compares it with `PRODUCT.tsv` in `real`.
pub fn measure_served(output: &Path, real: &Path, runs: u32, names: &[&str], scratch: &Path) -> Result {
    served::check_installed()?;
    let mut differences = Vec::new();
    for (product, version) in installed(names)? {
        if !product.can_be_served {
            return Err(format!("`netsplit serve` does not support {}", product.name).into());
        }
        let real = real.join(format!("{}.tsv", product.name));
        let real = fs::read_to_string(&real).map_err(|error| format!("{}: {error}", real.display()))?;
        let samples = measure(product, Target::Served, runs, scratch)?;
        write(&output.join(format!("{}-serve.tsv", product.name)), &format!("{version} (client)"), &samples)?;
        let (table, different) = compare_served(product.name, &real, &samples);
        println!("\n{}", align_columns(&table));
        differences.extend(different);
    }
    if differences.is_empty() {
        return Ok(());
    }
    Err(format!("these measurements differ (measurement | real | served):\n{}", differences.join("\n")).into())
}

/// The products with their versions. A missing one is reported before minutes are spent on the others.
fn installed(names: &[&str]) -> Result<Vec<(&'static Product, String)>> {
    let find = |name: &&str| {
        let product = PRODUCTS.iter().find(|product| product.name == *name);
        let product = product.ok_or_else(|| format!("unknown product `{name}`"))?;
        Ok((product, (product.version)()?))
    };
    names.iter().map(find).collect()
}

fn write(file: &Path, version: &str, samples: &str) -> Result {
    let text = format!(
        "# Written by `cargo xtask conformance`. Do not edit.\n# version {version}\n\
         # experiment\tmeasurement\trun\toutcome\tseconds\n{samples}"
    );
    let written = file.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(file, text));
    Ok(written.map_err(|error| format!("{}: {error}", file.display()))?)
}

/// Runs each experiment `runs` times, each time on a new cluster, and returns one line per sample.
///
/// No run is dropped or repeated: the first one that fails ends the measurement, and its logs are kept.
fn measure(product: &Product, target: Target, runs: u32, scratch: &Path) -> Result<String> {
    let jobs = (0..product.experiments.len()).flat_map(|experiment| (1..=runs).map(move |number| (experiment, number)));
    let queue = Mutex::new(jobs.rev().collect::<Vec<_>>());
    let next_job = || queue.lock().expect("no panic under the lock").pop();
    let work = || -> Result<Vec<_>> {
        let mut rows = Vec::new();
        while let Some((index, number)) = next_job() {
            let (name, experiment) = product.experiments[index];
            let run = Run::new(target, number, scratch.join(format!("{}-{index}-{number}", product.name)))?;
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
    let parallel_clusters = if target == Target::Real { product.parallel_clusters } else { PARALLEL_SERVED_CLUSTERS };
    let mut rows: Vec<_> = thread::scope(|scope| {
        let workers: Vec<_> = (0..parallel_clusters).map(|_| scope.spawn(work)).collect();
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
