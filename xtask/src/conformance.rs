//! `cargo xtask conformance`: the same faults on real servers and in the simulator. See docs/conformance.md.

use std::process::Command;

use anyhow::{Context as _, anyhow};

use crate::{
    Args, root,
    run::{TaskResult, run},
    target, test,
};

const PRODUCTS: [&str; 3] = ["etcd", "zookeeper", "consul"];
const DEFAULT_RUNS: u32 = 8;

pub fn conformance(mut args: Args) -> TaskResult {
    let record = args.flag("--record");
    let runs = match args.value("--runs")? {
        Some(runs) => runs.parse().ok().filter(|runs| *runs > 0).context("--runs needs a positive integer")?,
        None => DEFAULT_RUNS,
    };
    let product = args.positional();
    args.finish()?;
    let products = match product.as_deref() {
        None => PRODUCTS.to_vec(),
        Some(product) if PRODUCTS.contains(&product) => vec![product],
        Some(other) => return Err(anyhow!("unknown product `{other}`; expected one of {}", PRODUCTS.join(", "))),
    };
    if !cfg!(target_os = "linux") {
        return Err(anyhow!("the conformance experiments need Linux"));
    }

    let results = if record { root().join("tests/data/conformance") } else { target().join("conformance") };
    let mut real = Command::new("cargo");
    real.args(["run", "--manifest-path", test::BASELINES, "--package", "conformance", "--"]);
    run(real.arg(&results).arg(runs.to_string()).args(&products).current_dir(root()))?;

    let mut simulated = Command::new("cargo");
    simulated.arg("test").args(test::TESTED_PACKAGES).args(["--test", "it", "--", "--nocapture", "--test-threads=1"]);
    simulated.args(products.iter().map(|product| format!("conformance::{product}_")));
    if record {
        simulated.env("UPDATE_EXPECT", "1").env_remove("NETSPLIT_CONFORMANCE_RESULTS");
    } else {
        simulated.env("NETSPLIT_CONFORMANCE_RESULTS", &results);
    }
    run(simulated.current_dir(root()))
}
