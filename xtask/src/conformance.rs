//! `cargo xtask conformance`: the same faults on real servers, in the simulator and in `netsplit serve`, and other
//! projects' test suites. See docs/systems/conformance.md.

use std::{
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{anyhow, ensure};

use crate::{
    Args,
    program::{PROGRAM_VARIABLE, Program},
    root,
    run::{TaskResult, run},
    target, test,
};

const PRODUCTS: [&str; 4] = ["etcd", "zookeeper", "consul", "nginx"];
const SERVED_PRODUCTS: [&str; 2] = ["etcd", "zookeeper"];
const PARTS: [&str; 3] = ["model", "serve", "suites"];
const DEFAULT_RUNS: u32 = 8;

pub fn conformance(mut args: Args) -> TaskResult {
    let record = args.flag("--record");
    let runs = args.positive("--runs")?.unwrap_or(DEFAULT_RUNS);
    let experiment = args.value("--experiment")?;
    let (only, suite, product) = (args.value("--only")?, args.value("--suite")?, args.positional());
    args.finish()?;
    ensure!(experiment.is_none() || product.is_some(), "--experiment needs a product");
    let (parts, products) =
        (select("part", only.as_deref(), &PARTS)?, select("product", product.as_deref(), &PRODUCTS)?);
    ensure!(cfg!(target_os = "linux"), "the conformance experiments need Linux");
    if let Some(suite) = suite {
        return run_suites(&Program::find_or_build(None)?.path, &[&suite]);
    }

    let recorded = root().join("tests/data/conformance");
    let results = if record { recorded.clone() } else { target().join("conformance") };
    let served: Vec<&str> = products.iter().copied().filter(|product| SERVED_PRODUCTS.contains(product)).collect();
    let tests: Vec<String> = products.iter().map(|product| format!("conformance::{product}_")).collect();
    if parts.contains(&"model") {
        run(runner("dev").arg("real").arg(&results).arg(runs.to_string()).args(&products).arg("--").args(&experiment))?;
        run_tests(&tests, (!record).then_some(&results))?;
    }
    if served.is_empty() || parts == ["model"] {
        ensure!(parts.contains(&"model"), "`netsplit serve` supports only {}", SERVED_PRODUCTS.join(" and "));
        return Ok(());
    }
    let netsplit = Program::find_or_build(None)?.path;
    if parts.contains(&"serve") {
        let real = if parts.contains(&"model") { &results } else { &recorded };
        let mut serve = runner("dev");
        run(serve
            .env(PROGRAM_VARIABLE, &netsplit)
            .arg("serve")
            .args([&results, real])
            .arg(runs.to_string())
            .args(&served)
            .arg("--")
            .args(&experiment))?;
        if record {
            run_tests(&tests, None)?;
        }
    }
    if parts.contains(&"suites") && experiment.is_none() { run_suites(&netsplit, &served) } else { Ok(()) }
}

/// The one of `all` that was chosen, or else all of them.
fn select(what: &str, chosen: Option<&str>, all: &[&'static str]) -> TaskResult<Vec<&'static str>> {
    let Some(chosen) = chosen else { return Ok(all.to_vec()) };
    let found = all.iter().find(|name| **name == chosen);
    found
        .map(|name| vec![*name])
        .ok_or_else(|| anyhow!("unknown {what} `{chosen}`; expected one of {}", all.join(", ")))
}

fn run_suites(netsplit: &Path, names: &[&str]) -> TaskResult {
    run(runner("dev")
        .env(PROGRAM_VARIABLE, netsplit)
        .arg("suites")
        .arg(target().join("conformance/suites"))
        .args(names))
}

/// Runs tests of tests/it/conformance.rs on new results, or without them, rewrites the manual from the recorded ones.
fn run_tests(filters: &[String], new_results: Option<&PathBuf>) -> TaskResult {
    let mut tests = test::cargo_test();
    tests.args(["--test", "it", "--", "--nocapture", "--test-threads=1"]);
    match new_results {
        Some(results) => tests.env("NETSPLIT_CONFORMANCE_RESULTS", results),
        None => tests.env("UPDATE_EXPECT", "1").env_remove("NETSPLIT_CONFORMANCE_RESULTS"),
    };
    run(tests.args(filters))
}

/// Compares `netsplit serve etcd` with a real cluster.
pub fn bench(program: &Program) -> TaskResult {
    run(runner("release").env(PROGRAM_VARIABLE, &program.path).arg("bench"))
}

/// The program in baselines/conformance.
fn runner(profile: &str) -> Command {
    let mut cargo = Command::new("cargo");
    cargo.args(["run", "--manifest-path", test::BASELINES, "--package", "conformance", "--profile", profile, "--"]);
    cargo.current_dir(root());
    cargo
}
