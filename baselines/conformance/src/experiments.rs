//! Runs the fault experiments against real servers or `netsplit serve`, and writes the samples.

use std::fmt::Write as _;
use std::path::Path;
use std::sync::Mutex;
use std::{fs, thread};

use crate::cluster::{Run, Target};
use crate::comparison::{self, align_columns, compare_served, is_served};
use crate::probes::Sample;
use crate::{Product, Result, consul, etcd, nginx, served, zookeeper};

const PRODUCTS: [Product; 4] = [etcd::PRODUCT, zookeeper::PRODUCT, consul::PRODUCT, nginx::PRODUCT];

const SERVE_DIFFERENCES: &str = include_str!("../../../tests/data/conformance/serve-differences.tsv");

/// `netsplit serve` is almost idle, so the limit comes from starting the clients.
const PARALLEL_SERVED_CLUSTERS: usize = 6;

/// What to measure.
pub struct Selection<'a> {
    pub products: &'a [&'a str],
    /// Titles; all experiments if it is empty. The samples of the others stay in the output file.
    pub experiments: &'a [&'a str],
    pub runs: u32,
}

impl Selection<'_> {
    fn includes(&self, experiment: &str) -> bool {
        self.experiments.is_empty() || self.experiments.contains(&experiment)
    }
}

/// Writes `PRODUCT.tsv` to `output` for each selected product.
pub fn measure_real(output: &Path, selection: &Selection, scratch: &Path) -> Result {
    for (product, version) in installed(selection)? {
        let file = output.join(format!("{}.tsv", product.name));
        let kept = kept_samples(&file, &version, selection)?;
        write(&file, product, &version, &(kept + &measure(product, Target::Real, selection, scratch)?))?;
    }
    Ok(())
}

/// Writes `PRODUCT-serve.tsv` to `output` for each selected product, and compares it with `PRODUCT.tsv` in `real`.
pub fn measure_served(output: &Path, real: &Path, selection: &Selection, scratch: &Path) -> Result {
    served::check_installed()?;
    let mut differences = Vec::new();
    for (product, version) in installed(selection)? {
        if !product.can_be_served {
            return Err(format!("`netsplit serve` does not support {}", product.name).into());
        }
        let real = real.join(format!("{}.tsv", product.name));
        let real = fs::read_to_string(&real).map_err(|error| format!("{}: {error}", real.display()))?;
        let (file, version) = (output.join(format!("{}-serve.tsv", product.name)), format!("{version} (client)"));
        let kept = kept_samples(&file, &version, selection)?;
        let samples = measure(product, Target::Served, selection, scratch)?;
        write(&file, product, &version, &(kept + &samples))?;
        let (table, different) =
            compare_served(product.name, &real, &samples, SERVE_DIFFERENCES, |title| selection.includes(title));
        println!("\n{}", align_columns(&table));
        differences.extend(different);
    }
    if differences.is_empty() {
        return Ok(());
    }
    Err(format!("these measurements differ (measurement | real | served):\n{}", differences.join("\n")).into())
}

/// The selected products with their versions. A missing one is reported before minutes are spent on the others.
fn installed(selection: &Selection) -> Result<Vec<(&'static Product, String)>> {
    let find = |name: &&str| {
        let product = PRODUCTS.iter().find(|product| product.name == *name);
        let product = product.ok_or_else(|| format!("unknown product `{name}`"))?;
        let titles: Vec<&str> = product.experiments.iter().map(|(title, _)| *title).collect();
        if let Some(unknown) = selection.experiments.iter().find(|title| !titles.contains(title)) {
            return Err(format!("{name} has no experiment `{unknown}`; it has:\n{}", titles.join("\n")).into());
        }
        Ok((product, (product.version)()?))
    };
    selection.products.iter().map(find).collect()
}

fn experiment_of(line: &str) -> &str {
    line.split('\t').next().unwrap_or_default()
}

/// The lines of `file` that belong to experiments that are not selected. They must be from the same version.
fn kept_samples(file: &Path, version: &str, selection: &Selection) -> Result<String> {
    if selection.experiments.is_empty() || !file.exists() {
        return Ok(String::new());
    }
    let recording = fs::read_to_string(file).map_err(|error| format!("{}: {error}", file.display()))?;
    let recorded = comparison::version(&recording);
    if recorded != version {
        let file = file.display();
        return Err(format!("{file} is from version {recorded}, not {version}; measure all experiments again").into());
    }
    let kept = recording.lines().filter(|line| !line.starts_with('#') && !selection.includes(experiment_of(line)));
    Ok(kept.flat_map(|line| [line, "\n"]).collect())
}

/// Writes the samples in the order of the product's experiments.
fn write(file: &Path, product: &Product, version: &str, samples: &str) -> Result {
    let mut text = format!(
        "# Written by `cargo xtask conformance`. Do not edit.\n# version {version}\n\
         # experiment\tmeasurement\trun\toutcome\tseconds\n"
    );
    for (title, _) in product.experiments {
        text.extend(samples.lines().filter(|line| experiment_of(line) == *title).flat_map(|line| [line, "\n"]));
    }
    let written = file.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(file, text));
    Ok(written.map_err(|error| format!("{}: {error}", file.display()))?)
}

/// Runs the selected experiments, each time on a new cluster, and returns one line per sample.
///
/// No run is dropped or repeated: the first one that fails ends the measurement, and its logs are kept.
fn measure(product: &Product, target: Target, selection: &Selection, scratch: &Path) -> Result<String> {
    let runs = selection.runs;
    let experiments = (0..product.experiments.len()).filter(|index| {
        let (title, _) = product.experiments[*index];
        selection.includes(title) && (target == Target::Real || is_served(title))
    });
    let jobs = experiments.flat_map(|experiment| (1..=runs).map(move |number| (experiment, number)));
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
