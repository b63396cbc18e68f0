//! The fuzzer's simulated events per second on one core, with every invariant on, beside an earlier release.
//!
//! Timed plans are sampled as in that release, so they compare like with like. The guided search is what `netsplit fuzz`
//! runs: it has fewer idle heartbeats, which are the cheapest events, and it also records coverage.

use std::{path::Path, process::Command};

use anyhow::Context as _;

use super::{
    Options,
    previous_release::{self, RELEASE},
    turns::{spread, take_turns},
};
use crate::{
    program::{Program, json_output, number},
    run::TaskResult,
};

const SYSTEMS: [&str; 6] = ["raft", "etcd", "zab", "zookeeper", "consul", "nacos"];
/// One whole campaign, since its later runs mutate the earlier ones.
const SEEDS_PER_SAMPLE: &str = "1..1000";
/// As many as in `netsplit bench timed_plans`.
const EARLIER_SEEDS_PER_SAMPLE: &str = "200";

pub fn compare(options: &Options) -> TaskResult {
    let (program, earlier_program) = (options.program()?, previous_release::fuzz_rate()?);
    let mut guided: Vec<Vec<f64>> = Vec::new();
    let now = || {
        guided.push(SYSTEMS.iter().map(|system| guided_search(&program, system)).collect::<TaskResult<_>>()?);
        timed_plans(&program)
    };
    let earlier = || SYSTEMS.iter().map(|system| earlier_release(&earlier_program, system)).collect();
    let (timed, earlier): (Vec<_>, Vec<_>) = take_turns(options.rounds, now, earlier)?.into_iter().unzip();

    println!("Thousands of events per second on one core; median (minimum to maximum) of {} rounds.\n", options.rounds);
    println!("| System | {RELEASE}, timed plans | Now, timed plans | Ratio | Now, guided search | Ratio |");
    println!("|---|--:|--:|--:|--:|--:|");
    for (index, system) in SYSTEMS.iter().enumerate() {
        let rate = |rounds: &[Vec<f64>]| spread(rounds.iter().map(|rates| rates[index] / 1e3), 0);
        let ratio =
            |rounds: &[Vec<f64>]| spread(rounds.iter().zip(&earlier).map(|(now, then)| now[index] / then[index]), 2);
        let cells = [rate(&earlier), rate(&timed), ratio(&timed), rate(&guided), ratio(&guided)];
        println!("| `{system}` | {} |", cells.join(" | "));
    }
    Ok(())
}

fn earlier_release(program: &Path, system: &str) -> TaskResult<f64> {
    let rate = json_output(Command::new(program).args([system, EARLIER_SEEDS_PER_SAMPLE]))?;
    rate.as_f64().context("the earlier release printed no rate")
}

/// Returns the rates in the order of [`SYSTEMS`].
fn timed_plans(program: &Program) -> TaskResult<Vec<f64>> {
    let measurements = json_output(&mut program.command(&["bench", "timed_plans", "--json"]))?;
    let rate = |system: &&str| {
        let measurement =
            measurements.as_array().into_iter().flatten().find(|measurement| measurement["name"] == *system);
        number(measurement.with_context(|| format!("the program did not measure {system}"))?, "value")
    };
    SYSTEMS.iter().map(rate).collect()
}

fn guided_search(program: &Program, system: &str) -> TaskResult<f64> {
    let mut fuzz = program.command(&["fuzz", system, "--jobs", "1", "--seeds", SEEDS_PER_SAMPLE, "--json"]);
    let report = json_output(&mut fuzz)?;
    if let Some(property) = report["violation"]["property"].as_str() {
        eprintln!("warning: a sample of {system} ended early, at a violation of {property}");
    }
    Ok(number(&report, "events")? / number(&report, "seconds")?)
}
