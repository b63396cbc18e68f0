//! The cost of seeking on the timeline, and the size and serialization time of a frame.

use catalogue::SYSTEMS;
use engine::schedule::Schedule;
use engine::script::Script;
use engine::system::RecordOptions;
use lab::timeline::Timeline;
use sim::Time;
use sim::random::{below, fold};
use worker_api::frame::{Frame, Position};
use worker_api::{decode, encode};

use super::{Clock, Measurement, Unit, best_time_ns};

pub fn measurements(clock: Clock<'_>) -> Vec<Measurement> {
    let mut measurements = Vec::new();
    for (names, steps) in [
        (["a run of 100,000 steps: per step", "… slowest of 40 seeks", "… one step back from the end"], 100_000),
        (["a run of 1,000,000 steps: per step", "… slowest of 40 seeks", "… one step back from the end"], 1_000_000),
    ] {
        measurements.extend(seeks(clock, names, steps));
    }
    measurements.extend(frames(clock, ["a frame, 5 nodes and 50 in flight", "… serialized", "… deserialized"], 5, 50));
    measurements.extend(frames(
        clock,
        ["a frame, 50 nodes and 1,000 in flight", "… serialized", "… deserialized"],
        50,
        1_000,
    ));
    measurements
}

/// A run of the first system under steady load, with at least this many steps.
pub fn long_run(steps: u64) -> Timeline {
    let system = SYSTEMS[0];
    let (kind, _) = system.workloads()[0];
    let text = format!("system {}\nworkload c1 {kind} every 2ms\n", system.name());
    let script = Script::parse(&text).unwrap_or_default();
    let (start, schedule) = match catalogue::play(&script, RecordOptions::default()) {
        Ok(played) => (system.start(&played.settings, RecordOptions::default()), played.schedule),
        Err(_) => {
            (system.start(&sim::Settings::defaults(system.options()), RecordOptions::default()), Schedule::default())
        }
    };
    let mut timeline = Timeline::new(start, schedule);
    while timeline.steps() < steps {
        let next = Time(timeline.position().time.0 + 100_000);
        timeline.seek(Position { time: next, seq: u32::MAX }, u64::MAX);
    }
    timeline
}

fn seeks(clock: Clock<'_>, [run, worst, back]: [&'static str; 3], steps: u64) -> Vec<Measurement> {
    let started = clock();
    let mut timeline = long_run(steps);
    let each = (clock() - started) * 1_000 / timeline.steps();
    let end = timeline.steps();
    timeline.seek_step(end);
    let before = clock();
    timeline.seek_step(end - 1);
    let step_back = (clock() - before) * 1_000;
    let mut slowest = 0;
    for i in 0..40 {
        let to = below(fold(&[7, i]), end);
        let before = clock();
        timeline.seek_step(to);
        slowest = slowest.max((clock() - before) * 1_000);
    }
    let measurement = |name, value| Measurement { name, value, unit: Unit::Nanoseconds };
    vec![measurement(run, each), measurement(worst, slowest), measurement(back, step_back)]
}

/// A real frame, with its nodes and packets repeated up to these counts.
fn frame(nodes: usize, packets: usize) -> Frame {
    let mut timeline = long_run(1_000);
    for _ in 0..10_000 {
        if !timeline.engine().frame().in_flight.is_empty() {
            break;
        }
        timeline.seek_step(timeline.steps() + 1);
    }
    let mut frame = timeline.engine().frame();
    frame.nodes = frame.nodes.iter().cycle().take(nodes).cloned().collect();
    frame.in_flight = frame.in_flight.iter().cycle().take(packets).cloned().collect();
    frame
}

fn frames(
    clock: Clock<'_>,
    [size, written, read]: [&'static str; 3],
    nodes: usize,
    packets: usize,
) -> Vec<Measurement> {
    let frame = frame(nodes, packets);
    let bytes = encode(&frame);
    let out = best_time_ns(clock, 20, |times| (0..times).for_each(|_| drop(std::hint::black_box(encode(&frame)))));
    let back =
        best_time_ns(clock, 20, |times| (0..times).for_each(|_| drop(std::hint::black_box(decode::<Frame>(&bytes)))));
    vec![
        Measurement { name: size, value: bytes.len() as u64, unit: Unit::Bytes },
        Measurement { name: written, value: out, unit: Unit::Nanoseconds },
        Measurement { name: read, value: back, unit: Unit::Nanoseconds },
    ]
}
