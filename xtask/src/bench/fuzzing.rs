//! The fuzzer's simulated events per second on one core, with every invariant on, beside an earlier release.

use std::process::Command;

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
/// The runs of the earlier release are independent, so fewer are representative. These take about a second.
const EARLIER_SEEDS_PER_SAMPLE: &str = "200";

pub fn compare(options: &Options) -> TaskResult {
    let (program, earlier_program) = (options.program()?, previous_release::fuzz_rate()?);
    println!("Thousands of events per second on one core; median (minimum to maximum) of {} rounds.\n", options.rounds);
    println!("| System | Now | {RELEASE} | Ratio |\n|---|--:|--:|--:|");
    for system in SYSTEMS {
        let earlier = || {
            let rate = json_output(Command::new(&earlier_program).args([system, EARLIER_SEEDS_PER_SAMPLE]))?;
            rate.as_f64().context("the earlier release printed no rate")
        };
        let rates = take_turns(options.rounds, || events_per_second(&program, system), earlier)?;
        println!(
            "| `{system}` | {} | {} | {} |",
            spread(rates.iter().map(|(now, _)| now / 1e3), 0),
            spread(rates.iter().map(|(_, earlier)| earlier / 1e3), 0),
            spread(rates.iter().map(|(now, earlier)| now / earlier), 2)
        );
    }
    Ok(())
}

fn events_per_second(program: &Program, system: &str) -> TaskResult<f64> {
    let mut fuzz = program.command(&["fuzz", system, "--jobs", "1", "--seeds", SEEDS_PER_SAMPLE, "--json"]);
    let report = json_output(&mut fuzz)?;
    if let Some(property) = report["violation"]["property"].as_str() {
        eprintln!("warning: a sample of {system} ended early, at a violation of {property}");
    }
    Ok(number(&report, "events")? / number(&report, "seconds")?)
}
