//! `netsplit bench`: the speed of the simulator on this machine.

use std::process::ExitCode;
use std::time::Instant;

use clap::builder::PossibleValuesParser;

/// The names of the benchmarks.
pub fn names() -> PossibleValuesParser {
    PossibleValuesParser::new(bench::BENCHMARKS.iter().map(|benchmark| benchmark.name))
}

pub fn bench(name: Option<&str>, events: Option<u64>) -> ExitCode {
    if let Some(events) = events {
        let timeline = bench::long_run(events);
        let (events, checkpoints, spacing) = (timeline.steps(), timeline.checkpoint_count(), timeline.spacing());
        println!("{events} events, {checkpoints} checkpoints, {spacing} events between checkpoints");
    } else {
        let began = Instant::now();
        for figure in bench::measurements(name, &|| began.elapsed().as_micros() as u64) {
            println!("{figure}");
        }
    }
    if let Some(peak) = peak_memory_kb() {
        println!("{:<44} {peak:>9} kB", "peak memory");
    }
    ExitCode::SUCCESS
}

/// `None` on systems without `/proc`.
fn peak_memory_kb() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    line.split_whitespace().next()?.parse().ok()
}
