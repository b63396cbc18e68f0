//! The cost of a run and of one ten times as long, with recording, all invariants and the history check.

use engine::play::Playback;
use engine::script::Script;
use engine::system::RecordOptions;

use super::{Clock, Measurement, Unit};

/// The simulated length of the short run. Its client sends 50 requests a second.
const SHORT_SECONDS: u64 = 20;

/// Each system with its workload, and the names of its two measurements.
const RUNS: [(&str, &str, [&str; 2]); 6] = [
    ("raft", "mixed", ["Raft, 20 s of requests", "… Raft, ten times as long"]),
    ("etcd", "mixed", ["etcd, 20 s of requests", "… etcd, ten times as long"]),
    ("zab", "mixed", ["Zab, 20 s of requests", "… Zab, ten times as long"]),
    ("zookeeper", "mixed", ["ZooKeeper, 20 s of requests", "… ZooKeeper, ten times as long"]),
    ("consul", "writes", ["Consul, 20 s of requests", "… Consul, ten times as long"]),
    ("nacos", "ephemeral", ["Nacos, 20 s of requests", "… Nacos, ten times as long"]),
];

/// Returns a pair of measurements per system: the short run, then the long one.
pub fn measurements(clock: Clock<'_>) -> Vec<Measurement> {
    let pair = |(system, workload, [short_name, long_name]): (&str, &str, [&'static str; 2])| {
        let measure = |name, seconds, runs| {
            let value = mean_time_ns(clock, system, workload, seconds, runs)?;
            Some(Measurement { name, value, unit: Unit::Nanoseconds })
        };
        // Both take about equally long, so that other load on the machine affects them alike.
        Some([measure(short_name, SHORT_SECONDS, 10)?, measure(long_name, SHORT_SECONDS * 10, 1)?])
    };
    RUNS.into_iter().filter_map(pair).flatten().collect()
}

/// Returns `None` if the script is invalid or a property is violated.
fn mean_time_ns(clock: Clock<'_>, system: &str, workload: &str, seconds: u64, runs: u64) -> Option<u64> {
    let script = format!("system {system}\nworkload c1 {workload} every 20ms\nrun {seconds}s\n");
    let script = Script::parse(&script).ok()?;
    let started = clock();
    for _ in 0..runs {
        catalogue::play(&script, RecordOptions::default()).ok().filter(Playback::ok)?;
    }
    Some((clock() - started) * 1_000 / runs)
}
