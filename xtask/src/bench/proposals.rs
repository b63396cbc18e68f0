//! Proposals that five Raft servers commit per second, beside TiKV's `raft` crate (`baselines/tikv_raft`).

use std::{env, path::PathBuf, process::Command};

use anyhow::Context as _;

use super::{
    Options,
    turns::{spread, take_turns},
};
use crate::{
    program::{json_output, number},
    root,
    run::{TaskResult, run},
    target,
    test::BASELINES,
};

/// The measurements of `netsplit bench proposals`, in order.
const VARIANTS: [&str; 2] =
    ["Netsplit, with disks, network, client and invariants", "Netsplit, the same without display data"];

pub fn compare(options: &Options) -> TaskResult {
    let (program, tikv_program) = (options.program()?, build_tikv_raft()?);
    let rounds = take_turns(
        options.rounds,
        || json_output(&mut program.command(&["bench", "proposals", "--json"])),
        || json_output(&mut Command::new(&tikv_program)),
    )?;
    let tikv = rounds.iter().map(|(_, rate)| rate.as_f64().context("tikv_raft printed no rate"));
    let tikv: Vec<f64> = tikv.collect::<TaskResult<_>>()?;
    println!("Proposals per second on one core; median (minimum to maximum) of {} rounds.\n", options.rounds);
    println!("| Five servers | Proposals per second | Ratio |\n|---|--:|--:|");
    println!("| TiKV's raft, in memory | {} | 1 |", spread(tikv.iter().copied(), 0));
    for (index, variant) in VARIANTS.iter().enumerate() {
        let rates = rounds.iter().map(|(measurements, _)| number(&measurements[index], "value"));
        let rates: Vec<f64> = rates.collect::<TaskResult<_>>()?;
        let ratios = spread(rates.iter().zip(&tikv).map(|(netsplit, tikv)| netsplit / tikv), 2);
        println!("| {variant} | {} | {ratios} |", spread(rates, 0));
    }
    Ok(())
}

fn build_tikv_raft() -> TaskResult<PathBuf> {
    let folder = target().join("bench/tikv_raft");
    let mut cargo = Command::new("cargo");
    cargo.args(["build", "--release", "--manifest-path", BASELINES, "--package", "tikv_raft", "--target-dir"]);
    run(cargo.arg(&folder).current_dir(root()))?;
    Ok(folder.join(format!("release/tikv_raft{}", env::consts::EXE_SUFFIX)))
}
