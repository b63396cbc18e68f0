//! Fuzzer runs and events per second, and the cost of a long Zab run with all properties checked.

use catalogue::SYSTEMS;
use engine::command::{Command, NodeSelector};
use engine::system::{RecordOptions, Settings, System};
use lab::fuzz::{Fuzzer, Search};
use sim::{Span, Time};
use worker_api::fuzz_stats::FuzzStats;

use super::{Clock, Measurement, Unit};

/// The number of seeds per system.
const SEEDS: u64 = 200;
/// The systems that `cargo xtask bench fuzzing` compares with an earlier release.
const COMPARED_SYSTEMS: [&str; 6] = ["raft", "etcd", "zab", "zookeeper", "consul", "nacos"];

pub fn measurements(clock: Clock<'_>) -> Vec<Measurement> {
    let mut measurements: Vec<Measurement> = SYSTEMS.iter().map(|system| runs_per_second(clock, *system)).collect();
    measurements.extend(long_zab_run(clock));
    measurements
}

/// Events per second on timed plans, which are sampled without feedback, as in the first release's fuzzer.
pub fn timed_plans(clock: Clock<'_>) -> Vec<Measurement> {
    let systems = COMPARED_SYSTEMS.iter().filter_map(|name| catalogue::find(name).ok());
    let measure = |system: &'static dyn System| {
        let fuzzer = Fuzzer { system, settings: Settings::defaults(system.options()), fixed_options: Vec::new() };
        let started = clock();
        let events: u64 = (1..=SEEDS).map(|seed| fuzzer.run(seed).events).sum();
        Measurement {
            name: system.name(),
            value: events * 1_000_000 / (clock() - started).max(1),
            unit: Unit::EventsPerSecond,
        }
    };
    systems.map(measure).collect()
}

fn runs_per_second(clock: Clock<'_>, system: &'static dyn System) -> Measurement {
    let fuzzer = Fuzzer { system, settings: Settings::defaults(system.options()), fixed_options: Vec::new() };
    let (mut search, mut stats) = (Search::new(fuzzer), FuzzStats::default());
    let started = clock();
    for seed in 1..=SEEDS {
        std::hint::black_box(search.run(seed, &mut stats));
    }
    let value = SEEDS * 1_000_000 / (clock() - started).max(1);
    Measurement { name: system.title(), value, unit: Unit::RunsPerSecond }
}

/// Five servers, ten virtual minutes, a thousand operations of two clients.
fn long_zab_run(clock: Clock<'_>) -> Option<Measurement> {
    let system = catalogue::find("zab").ok()?;
    let settings = Settings::defaults(system.options());
    let started = clock();
    let mut engine = system.start(&settings, RecordOptions::default());
    for client in ["c1", "c2"] {
        let node = NodeSelector(client.to_owned());
        let every = Span::millis(1_200);
        engine.execute(&Command::Workload { node, kind: "mixed".to_owned(), every, until: None }).ok()?;
    }
    let end = Time::ZERO + Span::seconds(600);
    while engine.next_event_time().is_some_and(|next| next <= end) && engine.step() {}
    std::hint::black_box(engine.ok_count());
    let value = (clock() - started) * 1_000;
    Some(Measurement { name: "ten minutes of Zab, 1,000 operations", value, unit: Unit::Nanoseconds })
}
