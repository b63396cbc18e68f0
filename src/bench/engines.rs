//! A whole protocol under load, how long a crashed leader is missed, and how many states a search visits.

use engine::model_check::Limits;
use engine::play::Playback;
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings};
use sim::Span;
use sim::random::{below, fold};

use super::{Clock, Figure, Unit};

const LEADER_BASED: &str = "zab";

pub(super) fn figures(clock: Clock<'_>) -> Vec<Figure> {
    let mut figures = Vec::new();
    figures.extend(load(clock));
    figures.extend(leaderless());
    figures.extend(searches(clock));
    figures
}

fn played(system: &str, lines: &str, seed: u64) -> Option<Playback> {
    let script = Script::parse(&format!("system {system}\nseed {seed}\n{lines}")).ok()?;
    catalogue::play(&script, RecordOptions::default()).ok().filter(Playback::ok)
}

/// Two clients who write every two milliseconds.
const WRITES: &str = "workload c1 writes every 2ms\nworkload c2 writes every 2ms\nrun 1s\n";

/// Five servers that follow a leader, fifty instances whose callers found them at three, and a hundred agents that gossip.
fn load(clock: Clock<'_>) -> Vec<Figure> {
    const SPAN: Span = Span::seconds(20);
    const AGAINST: &str = "… speed relative to real time";
    let systems = [
        (LEADER_BASED, format!("until synced x4\n{WRITES}"), ["Zab, 5 servers, 1,000 writes a second", AGAINST]),
        ("raft", format!("until committed\n{WRITES}"), ["Raft, 5 servers, 1,000 writes a second", AGAINST]),
        (
            "etcd",
            "option clients 0\noption instances 50\noption callers 4\noption rate 250\nrun 5s\n".to_owned(),
            ["50 instances, 1,000 calls a second", AGAINST],
        ),
        ("swim", "option agents 100\nrun 5s\ncrash n7\n".to_owned(), ["Gossip, 100 agents", AGAINST]),
    ];
    let mut figures = Vec::new();
    for (system, lines, [events_name, time_name]) in systems {
        let Some(Playback { mut engine, .. }) = played(system, &format!("option jitter on\n{lines}"), 1) else {
            continue;
        };
        let (end, events, began) = (engine.position().time + SPAN, engine.event_count(), clock());
        while engine.next_event_time().is_some_and(|next| next <= end) && engine.step() {}
        let took = (clock() - began).max(1);
        let events = engine.event_count() - events;
        figures.push(Figure { name: events_name, value: events * 1_000_000 / took, unit: Unit::PerSecond });
        figures.push(Figure { name: time_name, value: SPAN.0 / took, unit: Unit::Times });
    }
    figures
}

/// From a leader's death to the next establishment, over many seeds, at moments spread over a tick.
fn leaderless() -> Vec<Figure> {
    const SEEDS: u64 = 200;
    let dies = [
        "process crash: min",
        "process crash: p10",
        "process crash: median",
        "process crash: p90",
        "process crash: max",
    ];
    let goes = ["power loss: min", "power loss: p10", "power loss: median", "power loss: p90", "power loss: max"];
    let Ok(system) = catalogue::find(LEADER_BASED) else { return Vec::new() };
    let defaults = Settings::defaults(system.options());
    let (finalize, tick) = (defaults.span("finalize_wait"), defaults.span("tick_time"));
    let silence = tick.times(defaults.number("sync_limit"));
    let mut figures = leaderless_by("crash leader", SEEDS, dies);
    figures.push(Figure { name: "… expected: finalize_wait + messages", value: finalize.0, unit: Unit::VirtualTime });
    figures.extend(leaderless_by("crash leader power", SEEDS, goes));
    let implied = Span(silence.0 + finalize.0);
    figures.push(Figure {
        name: "… expected: syncLimit ticks + finalize_wait",
        value: implied.0,
        unit: Unit::VirtualTime,
    });
    figures
}

fn leaderless_by(crash: &str, seeds: u64, names: [&'static str; 5]) -> Vec<Figure> {
    let waited = |seed: u64| {
        let moment = below(fold(&[seed, 17]), 2_000);
        let lines =
            format!("option jitter on\nuntil synced x4\nrun {}ms\n{crash}\nuntil established\n", 1_000 + moment);
        let played = played(LEADER_BASED, &lines, seed)?;
        let crashed = played.schedule.iter().next_back()?.at.time;
        Some(played.end.time.since(crashed))
    };
    let mut waited: Vec<Span> = (1..=seeds).filter_map(waited).collect();
    waited.sort_unstable();
    let last = waited.len().saturating_sub(1);
    let quantile = |tenths: usize| waited.get(last * tenths / 10).copied().unwrap_or_default();
    let values = [0, 1, 5, 9, 10].map(quantile);
    names
        .into_iter()
        .zip(values)
        .map(|(name, value)| Figure { name, value: value.0, unit: Unit::VirtualTime })
        .collect()
}

fn searches(clock: Clock<'_>) -> Vec<Figure> {
    let counted = Limits { projection: Some("twophase"), ..Limits::default() };
    let led = Limits { timers: 3, ..Limits::default() };
    // The catalogue has no model checkers in wasm, so these two are instantiated here.
    let two_phase_commit: &'static dyn system::ModelCheck =
        const { &system::SystemAdapter::<catalogue::TwoPhaseCommit>::new() };
    let zab: &'static dyn system::ModelCheck = const { &system::SystemAdapter::<catalogue::Zab>::new() };
    let searched = [
        ("model checking 2PC: states", two_phase_commit, &[("participants", "4")][..], counted),
        (
            "model checking Zab, 3 voters: states",
            zab,
            &[("voters", "3"), ("clients", "1"), ("election", "oracle")],
            led,
        ),
    ];
    let figures = searched.into_iter().filter_map(|(name, system, options, limits)| {
        let settings = system::model_check_settings(system, options).ok()?;
        let began = clock();
        let report = system.model_check(&settings, &limits, 1, &mut |_| {});
        let took = (clock() - began).max(1);
        Some(Figure { name, value: report.states * 1_000_000 / took, unit: Unit::PerSecond })
    });
    figures.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dead_leader_is_missed_for_about_as_long_as_the_options_imply() {
        let millis = |crash| leaderless_by(crash, 10, [""; 5]).iter().map(|it| it.value / 1_000).collect::<Vec<_>>();
        let (dies, goes) = (millis("crash leader"), millis("crash leader power"));
        // A better vote that comes late begins the wait anew.
        assert!(dies[0] > 200 && dies[2] < 300 && dies[4] < 500, "{dies:?}");
        // The last word of the leader is at most half a tick old.
        assert!(goes[0] > 9_200 && goes[4] < 10_300, "{goes:?}");
    }
}
