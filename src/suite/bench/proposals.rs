//! Proposals that five Raft servers commit and apply per second, with simulated disks, network and client.
//! `cargo xtask bench raft` compares this with TiKV's `raft` crate.

use engine::play::Playback;
use engine::script::Script;
use engine::system::RecordOptions;

use super::{Clock, Measurement, Unit};

const PROPOSALS: u64 = 10_000;
/// The run is repeated for at least this long.
const MIN_MICROS: u64 = 500_000;

/// Measures with the recording that the page needs, and without it as in the fuzzer. Both check every invariant.
pub fn measurements(clock: Clock<'_>) -> Vec<Measurement> {
    let headless = RecordOptions { headless: true, ..RecordOptions::default() };
    let variants = [("Raft, 5 servers: proposals", RecordOptions::default()), ("… without display data", headless)];
    let measure = |(name, options)| Some(Measurement { name, value: rate(clock, options)?, unit: Unit::PerSecond });
    variants.into_iter().map_while(measure).collect()
}

/// Returns `None` if the proposals are not committed, or an invariant is violated.
fn rate(clock: Clock<'_>, options: RecordOptions) -> Option<u64> {
    let script = format!("system raft\nuntil committed\nworkload c1 writes every 1ms\nuntil committed x{PROPOSALS}\n");
    let script = Script::parse(&script).ok()?;
    let (started, mut committed) = (clock(), 0);
    while clock() - started < MIN_MICROS {
        catalogue::play(&script, options).ok().filter(Playback::ok)?;
        committed += PROPOSALS;
    }
    Some(committed * 1_000_000 / (clock() - started))
}
