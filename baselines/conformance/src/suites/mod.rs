//! Runs other projects' test suites and programs, unmodified, against `netsplit serve`.

mod java;
mod kubernetes;
mod python;

use std::fs;
use std::path::{Path, PathBuf};

use crate::cluster::{Run, Target};
use crate::{Result, served};

struct Suite {
    name: &'static str,
    product: &'static str,
    run: fn(&Context) -> Result,
}

const SUITES: [Suite; 6] = [
    Suite { name: "python-etcd3", product: "etcd", run: python::etcd3 },
    Suite { name: "kubernetes", product: "etcd", run: kubernetes::run },
    Suite { name: "kazoo", product: "zookeeper", run: python::kazoo },
    Suite { name: "curator", product: "zookeeper", run: java::curator },
    Suite { name: "zkcli", product: "zookeeper", run: java::zkcli },
    Suite { name: "example", product: "zookeeper", run: python::example },
];

struct Context<'a> {
    run: Run,
    /// Keeps what pip installs and downloads from one invocation to the next.
    downloads: &'a Path,
    pytest_args: &'a [&'a str],
}

/// The folder with the adapters and the lists of expected failures.
fn adapters() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("suites")
}

/// Runs the suites that `names` selects by their own name or their product's. A failure does not stop the others.
pub fn run(names: &[&str], downloads: &Path, pytest_args: &[&str], scratch: &Path) -> Result {
    let selects = |name: &str, suite: &Suite| name == suite.name || name == suite.product;
    if let Some(name) = names.iter().find(|name| !SUITES.iter().any(|suite| selects(name, suite))) {
        let known = SUITES.map(|suite| suite.name).join(", ");
        return Err(format!("unknown suite `{name}`; expected one of {known}").into());
    }
    served::check_installed()?;
    let mut failed = Vec::new();
    for suite in SUITES.iter().filter(|suite| names.iter().any(|name| selects(name, suite))) {
        println!("\n== {}", suite.name);
        let context = Context { run: Run::new(Target::Served, 1, scratch.join(suite.name))?, downloads, pytest_args };
        match (suite.run)(&context) {
            Ok(()) => {
                println!("== {}: passed", suite.name);
                fs::remove_dir_all(&context.run.folder)?;
            }
            Err(error) => {
                println!("{error}\n== {}: FAILED (logs are in {})", suite.name, context.run.folder.display());
                failed.push(suite.name);
            }
        }
    }
    if failed.is_empty() { Ok(()) } else { Err(format!("these suites failed: {}", failed.join(", ")).into()) }
}
