//! Random fault schedules. Invariants must hold throughout, and liveness properties after healing.

use sim::rng::Rng;
use sim::{CrashKind, Fault, NodeId, PropertyResult, Span};

use super::Run;

fn options(rng: &mut Rng) -> Vec<(&'static str, &'static str)> {
    vec![
        ("rules", *rng.choose(&["etcd", "etcd", "hashicorp", "jraft"])),
        ("voters", *rng.choose(&["1", "2", "3", "3", "4", "5", "5"])),
        ("spares", *rng.choose(&["0", "0", "2"])),
        ("heartbeat", *rng.choose(&["20ms", "50ms"])),
        ("election_timeout", *rng.choose(&["100ms", "200ms", "500ms"])),
        ("pre_vote", *rng.choose(&["on", "on", "off"])),
        ("check_quorum", *rng.choose(&["on", "on", "off"])),
        ("snapshot_count", *rng.choose(&["3", "10", "10000"])),
        ("catch_up", *rng.choose(&["0", "2", "5000"])),
        ("batch", *rng.choose(&["1", "3", "64"])),
        ("inflight", *rng.choose(&["1", "4", "512"])),
        ("snapshot_chunk", *rng.choose(&["8", "64"])),
        ("request_timeout", "2s"),
        ("jitter", *rng.choose(&["on", "on", "off"])),
        ("loss", *rng.choose(&["0", "0", "10"])),
        ("disk", *rng.choose(&["1ms", "5ms", "20ms"])),
    ]
}

fn disturb(run: &mut Run, rng: &mut Rng, servers: u64) {
    let all = run.world.roster().len() as u64;
    let node = NodeId(rng.below(servers) as u16);
    let (from, to) = (NodeId(rng.below(all) as u16), NodeId(rng.below(all) as u16));
    match rng.below(22) {
        0 | 1 => run.fault(Fault::Crash { node, kind: CrashKind::Process }),
        2 | 3 => run.fault(Fault::Crash { node, kind: CrashKind::PowerLoss }),
        4 => run.fault(Fault::Crash { node, kind: CrashKind::TornWrite }),
        5..=9 => run.fault(Fault::Restart { node }),
        10 => run.fault(Fault::Pause { node }),
        11 | 12 => run.fault(Fault::Resume { node }),
        13 | 14 if from != to => run.fault(Fault::Cut { from, to }),
        15 | 16 if from != to => run.fault(Fault::Heal { from, to }),
        17 => run.fault(Fault::SlowDisk { node, by: Span::millis(rng.below(300)) }),
        18 if from != to => run.fault(Fault::Duplication { from, to, percent: 30 }),
        19 if from != to => run.fault(Fault::Delay { from, to, by: Span::millis(rng.below(50)) }),
        20 => {
            let rest: Vec<u16> = (0..all as u16).filter(|other| *other != node.0).collect();
            run.set_partitioned(&[node.0], &rest, true);
        }
        _ => {
            let everyone: Vec<u16> = (0..all as u16).collect();
            run.set_partitioned(&everyone, &everyone, false);
        }
    }
}

fn ask_something(run: &mut Run, rng: &mut Rng, servers: u64) {
    let client = (servers + rng.below(2)) as u16;
    let key = *rng.choose(&["x", "y", "z"]);
    let server = 1 + rng.below(servers);
    match rng.below(12) {
        0 => run.input(client, &format!("use n{server}")),
        1 | 2 => run.input(client, &format!("get {key}")),
        3 => run.input(client, &format!("local get {key}")),
        4 => run.input(client, &format!("transfer n{server}")),
        5 if servers > 5 || rng.below(3) == 0 => {
            let word = *rng.choose(&["add", "add", "learn"]);
            run.input(client, &format!("member {word} n{server}"));
        }
        _ => run.input(client, &format!("put {key} v{}", rng.position())),
    }
}

fn play(seed: u64) -> Run {
    let mut rng = Rng::new(seed);
    let chosen = options(&mut rng);
    let mut run = Run::new(seed, &chosen, &[]);
    let servers = u64::from(run.world.config().server_count());
    for _ in 0..60 {
        match rng.below(3) {
            0 => disturb(&mut run, &mut rng, servers),
            _ => ask_something(&mut run, &mut rng, servers),
        }
        run.run_for(Span::millis(rng.below(200)));
    }
    run.heal_all();
    run.run_for(Span::seconds(8));
    run
}

#[test]
fn nothing_goes_wrong_and_then_everything_comes_right() {
    for seed in 1..300 {
        let run = play(seed);
        run.assert_invariants();
        let verdict = run.check_property("everyone_catches_up");
        assert!(matches!(verdict, PropertyResult::Holds), "{verdict:?}\n{run}");
    }
}
