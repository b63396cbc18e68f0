//! How much more a run costs when it is ten times as long.

use anyhow::Context as _;
use serde_json::Value;

use super::{Options, turns::spread};
use crate::{
    program::{json_output, number},
    run::TaskResult,
};

pub fn compare(options: &Options) -> TaskResult {
    let program = options.program()?;
    // A round measures each short run and then its long run, in nanoseconds.
    let rounds = (0..options.rounds).map(|_| json_output(&mut program.command(&["bench", "scaling", "--json"])));
    let rounds: Vec<Value> = rounds.collect::<TaskResult<_>>()?;
    let measurements = rounds[0].as_array().context("the program printed no list of measurements")?;
    println!("Milliseconds on one core; median (minimum to maximum) of {} rounds.\n", options.rounds);
    println!("| Run | Time | Ten times as long | Ratio |\n|---|--:|--:|--:|");
    for (index, measurement) in measurements.iter().enumerate().step_by(2) {
        let pair = |round: &Value| Ok((number(&round[index], "value")?, number(&round[index + 1], "value")?));
        let times: Vec<(f64, f64)> = rounds.iter().map(pair).collect::<TaskResult<_>>()?;
        println!(
            "| {} | {} | {} | {} |",
            measurement["name"].as_str().unwrap_or_default(),
            spread(times.iter().map(|(short, _)| short / 1e6), 1),
            spread(times.iter().map(|(_, long)| long / 1e6), 1),
            spread(times.iter().map(|(short, long)| long / short), 1)
        );
    }
    Ok(())
}
