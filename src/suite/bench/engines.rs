//! Throughput of whole protocols, Zab's failover time, and the model checker's speed.

use engine::model_check::Limits;
use engine::play::Playback;
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings};
use sim::Span;
use sim::random::{below, fold};

use super::{Clock, Measurement, Unit};

const LEADER_BASED: &str = "zab";

pub(super) fn measurements(clock: Clock<'_>) -> Vec<Measurement> {
    let mut measurements = Vec::new();
    measurements.extend(throughput(clock));
    measurements.extend(failover_times());
    measurements.extend(model_checking(clock));
    measurements
}

fn play(system: &str, lines: &str, seed: u64) -> Option<Playback> {
    let script = Script::parse(&format!("system {system}\nseed {seed}\n{lines}")).ok()?;
    catalogue::play(&script, RecordOptions::default()).ok().filter(Playback::ok)
}

/// Two clients that each write every 2 ms.
const WRITES: &str = "workload c1 writes every 2ms\nworkload c2 writes every 2ms\nrun 1s\n";

/// Events per second for Zab and Raft with five servers, 50 service instances on etcd, and 100 gossiping agents.
fn throughput(clock: Clock<'_>) -> Vec<Measurement> {
    const DURATION: Span = Span::seconds(20);
    const REAL_TIME_RATIO: &str = "… speed relative to real time";
    let systems = [
        (
            LEADER_BASED,
            format!("until synced x4\n{WRITES}"),
            ["Zab, 5 servers, 1,000 writes a second", REAL_TIME_RATIO],
        ),
        ("raft", format!("until committed\n{WRITES}"), ["Raft, 5 servers, 1,000 writes a second", REAL_TIME_RATIO]),
        (
            "etcd",
            "option clients 0\noption instances 50\noption callers 4\noption rate 250\nrun 5s\n".to_owned(),
            ["50 instances, 1,000 calls a second", REAL_TIME_RATIO],
        ),
        ("swim", "option agents 100\nrun 5s\ncrash n7\n".to_owned(), ["Gossip, 100 agents", REAL_TIME_RATIO]),
    ];
    let mut measurements = Vec::new();
    for (system, lines, [events_name, time_name]) in systems {
        let Some(Playback { mut engine, .. }) = play(system, &format!("option jitter on\n{lines}"), 1) else {
            continue;
        };
        let (end, events, started) = (engine.position().time + DURATION, engine.event_count(), clock());
        while engine.next_event_time().is_some_and(|next| next <= end) && engine.step() {}
        let elapsed = (clock() - started).max(1);
        let events = engine.event_count() - events;
        measurements.push(Measurement {
            name: events_name,
            value: events * 1_000_000 / elapsed,
            unit: Unit::PerSecond,
        });
        measurements.push(Measurement { name: time_name, value: DURATION.0 / elapsed, unit: Unit::Times });
    }
    measurements
}

/// Simulated time from a leader's crash until the next leader is established. Crash times are spread over one tick.
fn failover_times() -> Vec<Measurement> {
    const SEEDS: u64 = 200;
    let process_crash = [
        "process crash: min",
        "process crash: p10",
        "process crash: median",
        "process crash: p90",
        "process crash: max",
    ];
    let power_loss = ["power loss: min", "power loss: p10", "power loss: median", "power loss: p90", "power loss: max"];
    let Ok(system) = catalogue::find(LEADER_BASED) else { return Vec::new() };
    let defaults = Settings::defaults(system.options());
    let (finalize, tick) = (defaults.span("finalize_wait"), defaults.span("tick_time"));
    let sync_timeout = tick.times(defaults.number("sync_limit"));
    let mut measurements = failover_quantiles("crash leader", SEEDS, process_crash);
    measurements.push(Measurement {
        name: "… expected: finalize_wait + messages",
        value: finalize.0,
        unit: Unit::VirtualTime,
    });
    measurements.extend(failover_quantiles("crash leader power", SEEDS, power_loss));
    let expected = Span(sync_timeout.0 + finalize.0);
    measurements.push(Measurement {
        name: "… expected: syncLimit ticks + finalize_wait",
        value: expected.0,
        unit: Unit::VirtualTime,
    });
    measurements
}

fn failover_quantiles(crash: &str, seeds: u64, names: [&'static str; 5]) -> Vec<Measurement> {
    let failover = |seed: u64| {
        let moment = below(fold(&[seed, 17]), 2_000);
        let lines =
            format!("option jitter on\nuntil synced x4\nrun {}ms\n{crash}\nuntil established\n", 1_000 + moment);
        let playback = play(LEADER_BASED, &lines, seed)?;
        let crashed = playback.schedule.iter().next_back()?.at.time;
        Some(playback.end.time.since(crashed))
    };
    let mut failover: Vec<Span> = (1..=seeds).filter_map(failover).collect();
    failover.sort_unstable();
    let last = failover.len().saturating_sub(1);
    let quantile = |tenths: usize| failover.get(last * tenths / 10).copied().unwrap_or_default();
    let values = [0, 1, 5, 9, 10].map(quantile);
    names
        .into_iter()
        .zip(values)
        .map(|(name, value)| Measurement { name, value: value.0, unit: Unit::VirtualTime })
        .collect()
}

fn model_checking(clock: Clock<'_>) -> Vec<Measurement> {
    let projected = Limits { projection: Some("twophase"), ..Limits::default() };
    let bounded = Limits { timers: 3, ..Limits::default() };
    // The catalogue has no model checkers in wasm, so these two are instantiated here.
    let two_phase_commit: &'static dyn system::ModelCheck =
        const { &system::SystemAdapter::<catalogue::TwoPhaseCommit>::new() };
    let zab: &'static dyn system::ModelCheck = const { &system::SystemAdapter::<catalogue::Zab>::new() };
    let cases = [
        ("model checking 2PC: states", two_phase_commit, &[("participants", "4")][..], projected),
        (
            "model checking Zab, 3 voters: states",
            zab,
            &[("voters", "3"), ("clients", "1"), ("election", "oracle")],
            bounded,
        ),
    ];
    let measurements = cases.into_iter().filter_map(|(name, system, options, limits)| {
        let settings = system::model_check_settings(system, options).ok()?;
        let started = clock();
        let report = system.model_check(&settings, &limits, 1, &mut |_| {});
        let elapsed = (clock() - started).max(1);
        Some(Measurement { name, value: report.states * 1_000_000 / elapsed, unit: Unit::PerSecond })
    });
    measurements.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failover_takes_as_long_as_the_timeouts_imply() {
        let millis =
            |crash| failover_quantiles(crash, 10, [""; 5]).iter().map(|it| it.value / 1_000).collect::<Vec<_>>();
        let (process_crash, power_loss) = (millis("crash leader"), millis("crash leader power"));
        // A better vote that arrives late restarts `finalize_wait`.
        assert!(process_crash[0] > 200 && process_crash[2] < 300 && process_crash[4] < 500, "{process_crash:?}");
        // The leader's last message is at most half a tick old.
        assert!(power_loss[0] > 9_200 && power_loss[4] < 10_300, "{power_loss:?}");
    }
}
