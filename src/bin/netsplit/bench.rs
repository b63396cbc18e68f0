//! `netsplit bench`: the speed of the simulator on this machine.

use std::process::ExitCode;
use std::time::Instant;

use bench::Measurement;
use clap::Args;
use clap::builder::PossibleValuesParser;
use serde_json::{Value, json};

use crate::terminal::print;

#[derive(Args)]
pub struct BenchArgs {
    /// Run only this benchmark
    #[arg(value_parser = PossibleValuesParser::new(bench::BENCHMARKS.iter().map(|benchmark| benchmark.name)))]
    name: Option<String>,
    /// Only simulate this many events, and report the checkpoints and peak memory
    #[arg(long, value_name = "EVENTS", conflicts_with_all = ["name", "json"])]
    run: Option<u64>,
    /// Print the measurements as JSON
    #[arg(long)]
    json: bool,
}

pub fn bench(args: &BenchArgs) -> ExitCode {
    let started = Instant::now();
    let clock = || started.elapsed().as_micros() as u64;
    let measurements = bench::measurements(args.name.as_deref(), &clock);
    if args.json {
        let to_json =
            |Measurement { name, value, unit }| json!({"name": name, "value": value, "unit": format!("{unit:?}")});
        print(&format!("{}\n", measurements.map(to_json).collect::<Value>()));
        return ExitCode::SUCCESS;
    }
    if let Some(events) = args.run {
        let timeline = bench::long_run(events);
        let (events, checkpoints, spacing) = (timeline.steps(), timeline.checkpoint_count(), timeline.spacing());
        print(&format!("{events} events, {checkpoints} checkpoints, {spacing} events between checkpoints\n"));
    } else {
        measurements.for_each(|measurement| print(&format!("{measurement}\n")));
    }
    if let Some(peak) = peak_memory_kb() {
        print(&format!("{:<44} {peak:>9} kB\n", "peak memory"));
    }
    ExitCode::SUCCESS
}

/// `None` on systems without `/proc`.
fn peak_memory_kb() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    line.split_whitespace().next()?.parse().ok()
}
