//! Random fault schedules. Invariants must hold throughout, and liveness properties after healing.

use sim::rng::Rng;
use sim::{CrashKind, Fault, NodeId, PropertyResult, Span};

use super::Run;

fn options(rng: &mut Rng) -> Vec<(&'static str, &'static str)> {
    vec![
        ("voters", *rng.choose(&["3", "3", "4", "5", "5", "7"])),
        ("observers", *rng.choose(&["0", "0", "1"])),
        ("tick_time", *rng.choose(&["100ms", "200ms", "500ms"])),
        ("notification_max", "2s"),
        ("finalize_wait", *rng.choose(&["1ms", "20ms", "200ms"])),
        ("election", *rng.choose(&["fast", "fast", "fast", "fast", "fast", "oracle"])),
        ("bandwidth", *rng.choose(&["125000000", "125000000", "4000"])),
        ("commit_log", *rng.choose(&["1", "3", "500"])),
        ("snap_count", *rng.choose(&["4", "10", "100000"])),
        ("purge", *rng.choose(&["on", "off"])),
        ("retain", *rng.choose(&["1", "3"])),
        ("snapshot_chunk", *rng.choose(&["8", "64"])),
        ("session_timeout", "3s"),
        ("transport_timeout", *rng.choose(&["3s", "20s"])),
        ("outstanding_limit", *rng.choose(&["1", "3", "1000"])),
        ("jitter", *rng.choose(&["on", "on", "off"])),
        ("disk", *rng.choose(&["1ms", "5ms"])),
    ]
}

/// Options for runs with reconfiguration or weighted votes.
fn with_members(rng: &mut Rng) -> Vec<(&'static str, &'static str)> {
    let mut options = options(rng);
    options.push(("spares", *rng.choose(&["0", "1", "3"])));
    if rng.below(4) == 0 {
        options.push(("heavy", *rng.choose(&["0", "1", "2"])));
        options.push(("weightless", *rng.choose(&["0", "1", "2"])));
        options.push(("groups", *rng.choose(&["1", "1", "2", "3"])));
    }
    options
}

fn disturb(run: &mut Run, rng: &mut Rng, servers: u64) {
    let all = run.world.roster().len() as u64;
    let node = NodeId(rng.below(servers) as u16);
    let (from, to) = (NodeId(rng.below(all) as u16), NodeId(rng.below(all) as u16));
    match rng.below(24) {
        0 | 1 => run.fault(Fault::Crash { node, kind: CrashKind::Process }),
        2 | 3 => run.fault(Fault::Crash { node, kind: CrashKind::PowerLoss }),
        4 => run.fault(Fault::Crash { node, kind: CrashKind::TornWrite }),
        5..=9 => run.fault(Fault::Restart { node }),
        10 => run.fault(Fault::Pause { node }),
        11 | 12 => run.fault(Fault::Resume { node }),
        13 | 14 if from != to => run.fault(Fault::Cut { from, to }),
        15 | 16 if from != to => run.fault(Fault::Heal { from, to }),
        17 => run.fault(Fault::SlowDisk { node, by: Span::millis(rng.below(300)) }),
        18 if from != to => run.fault(Fault::Reset { a: from, b: to }),
        19 if from != to => run.fault(Fault::Delay { from, to, by: Span::millis(rng.below(50)) }),
        20 => {
            let rest: Vec<u16> = (0..all as u16).filter(|other| *other != node.0).collect();
            run.set_partitioned(&[node.0], &rest, true);
        }
        21 => {
            for node in (0..servers as u16).map(NodeId) {
                run.fault(Fault::Crash { node, kind: CrashKind::PowerLoss });
            }
            for node in (0..servers as u16).map(NodeId) {
                run.fault(Fault::Restart { node });
            }
        }
        _ => {
            let everyone: Vec<u16> = (0..all as u16).collect();
            run.set_partitioned(&everyone, &everyone, false);
        }
    }
}

fn write_something(run: &mut Run, rng: &mut Rng, servers: u64) {
    let client = (servers + rng.below(2)) as u16;
    let key = *rng.choose(&["x", "y", "z"]);
    match rng.below(9) {
        0 => run.input(client, &format!("use n{}", 1 + rng.below(servers))),
        1 | 2 => run.input(client, &format!("get {key}")),
        3 => run.input(client, "sync"),
        4 => run.input(client, &format!("append {key} a")),
        _ => run.input(client, &format!("put {key} v{}", rng.position())),
    }
}

fn change_members(run: &mut Run, rng: &mut Rng, servers: u64) {
    let client = (servers + rng.below(2)) as u16;
    let mut words = vec!["reconfig".to_owned()];
    for _ in 0..1 + rng.below(3) {
        let step = *rng.choose(&["add", "add", "remove", "remove", "observe"]);
        words.push(format!("{step} n{}", 1 + rng.below(servers)));
    }
    run.input(client, &words.join(" "));
}

fn play(seed: u64, changes: bool) -> Run {
    let mut rng = Rng::new(seed);
    let chosen = if changes { with_members(&mut rng) } else { options(&mut rng) };
    let mut run = Run::new(seed, &chosen, &[]);
    let servers = u64::from(run.world.config().server_count());
    run.run_for(Span::millis(300));
    for _ in 0..80 {
        if rng.below(3) == 0 {
            disturb(&mut run, &mut rng, servers);
        } else if changes && rng.below(4) == 0 {
            change_members(&mut run, &mut rng, servers);
        } else {
            write_something(&mut run, &mut rng, servers);
        }
        run.run_for(Span::millis(rng.below(400)));
    }
    run.heal_all();
    run.run_for(Span::seconds(60));
    run
}

/// Events that some seed must reach.
const REQUIRED_EVENTS: &[&str] = &[
    "diff sent",
    "trunc sent",
    "snap sent",
    "snapshot discarded",
    "snapshot taken",
    "superseded",
    "abdicated",
    "too few followers",
    "but the server is only at",
];

/// Events that some seed with reconfiguration must reach.
const REQUIRED_RECONFIG_EVENTS: &[&str] = &[
    "members changed",
    "handed over",
    "takes over as leader of the new",
    "the configuration has changed",
    "NewConfigNoQuorum",
    "ReconfigInProgress",
    "BadArguments",
];

fn check(seed: u64, changes: bool, met: &mut [usize]) -> u64 {
    let mut run = play(seed, changes);
    let expected = if changes { REQUIRED_RECONFIG_EVENTS } else { REQUIRED_EVENTS };
    for (count, words) in met.iter_mut().zip(expected) {
        *count += run.count(words);
    }
    run.assert_invariants();
    if run.world.config().uses_oracle {
        // An oracle may name different leaders to different servers forever.
        return run.world.ghost().acknowledged.len();
    }
    for property in ["a_quorum_follows", "everyone_catches_up"] {
        let verdict = run.check_property(property);
        assert_eq!(verdict, PropertyResult::Holds, "{run}");
    }
    let client = run.world.config().server_count();
    // The first read may fail on a connection that is already dead.
    run.input(client, "get x");
    run.run_for(Span::seconds(4));
    run.input(client, "put x last");
    run.input(client, "get x");
    run.run_for(Span::seconds(4));
    let answered = run.trace.lines.iter().rev().any(|line| line.contains("Done(Value(\"last\"))"));
    assert!(answered, "{run}");
    run.world.ghost().acknowledged.len()
}

#[test]
fn random_faults_violate_no_property() {
    let mut met = [0; REQUIRED_EVENTS.len()];
    let acknowledged: u64 = (0..300).map(|seed| check(seed, false, &mut met)).sum();
    assert!(acknowledged > 1_500, "{acknowledged}");
    assert!(
        met.iter().filter(|count| **count == 0).count() <= 1,
        "{:?}",
        REQUIRED_EVENTS.iter().zip(met).collect::<Vec<_>>()
    );
}

#[test]
fn random_faults_with_reconfig_violate_no_property() {
    let mut met = [0; REQUIRED_RECONFIG_EVENTS.len()];
    // In the last seed an observer is proposed as a voter, and the next leader needs it.
    let acknowledged: u64 = (0..150).chain([1122]).map(|seed| check(seed, true, &mut met)).sum();
    assert!(acknowledged > 700 && !met.contains(&0), "{acknowledged} {met:?}");
}

/// Run with `cargo test --lib zab -- --ignored`.
#[test]
#[ignore = "takes minutes"]
fn ten_thousand_schedules() {
    let mut met = [0; REQUIRED_EVENTS.len()];
    let acknowledged: u64 = (0..10_000).map(|seed| check(seed, false, &mut met)).sum();
    assert!(
        acknowledged > 50_000 && !met.contains(&0),
        "{acknowledged} {:?}",
        REQUIRED_EVENTS.iter().zip(met).collect::<Vec<_>>()
    );
}
