//! Seeds: a phase of faults in which nothing may go wrong, then healing, then everything must come right.

use sim::rng::Rng;
use sim::{CrashKind, Fault, NodeId, PropertyResult, Span};

use super::Run;

fn options(rng: &mut Rng) -> Vec<(&'static str, &'static str)> {
    vec![
        ("backups", *rng.choose(&["1", "2", "2", "3", "4"])),
        ("mode", *rng.choose(&["asynchronous", "semi_synchronous", "synchronous"])),
        ("acknowledgements", *rng.choose(&["1", "2"])),
        ("reads", *rng.choose(&["primary", "anywhere"])),
        ("sessions", *rng.choose(&["on", "on", "off"])),
        ("keep_entries", *rng.choose(&["2", "5", "100"])),
        ("snapshot_chunk", *rng.choose(&["8", "32"])),
        ("data_durability", *rng.choose(&["required", "preferred"])),
        ("semi_sync_timeout", *rng.choose(&["100ms", "1s", "10s"])),
        ("wait_point", *rng.choose(&["after_sync", "after_commit"])),
        ("transport_timeout", *rng.choose(&["3s", "20s"])),
    ]
}

fn disturb(run: &mut Run, rng: &mut Rng, servers: u64) {
    let all = run.world.roster().len() as u64;
    let node = NodeId(rng.below(servers) as u16);
    let (from, to) = (NodeId(rng.below(all) as u16), NodeId(rng.below(all) as u16));
    match rng.below(24) {
        0 => run.fault(Fault::Crash { node, kind: CrashKind::Process }),
        1 | 2 => run.fault(Fault::Crash { node, kind: CrashKind::PowerLoss }),
        3 => run.fault(Fault::Crash { node, kind: CrashKind::TornWrite }),
        4..=7 => run.fault(Fault::Restart { node }),
        8 => run.fault(Fault::Pause { node }),
        9 | 10 => run.fault(Fault::Resume { node }),
        11 | 12 if from != to => run.fault(Fault::Cut { from, to }),
        13 | 14 if from != to => run.fault(Fault::Heal { from, to }),
        15 => run.input(node.0, "promote"),
        16 => run.input(node.0, "demote"),
        17 => run.fault(Fault::SlowDisk { node, by: Span::millis(rng.below(300)) }),
        18 if from != to => run.fault(Fault::Reset { a: from, b: to }),
        19 if from != to => run.fault(Fault::Delay { from, to, by: Span::millis(rng.below(50)) }),
        20 => {
            let rest: Vec<u16> = (0..all as u16).filter(|other| *other != node.0).collect();
            run.set_partitioned(&[node.0], &rest, true);
        }
        21 => run.input(node.0, "cancel"),
        22 => run.input((servers + rng.below(2)) as u16, "cancel"),
        _ => {
            let everyone: Vec<u16> = (0..all as u16).collect();
            run.set_partitioned(&everyone, &everyone, false);
        }
    }
}

fn write_something(run: &mut Run, rng: &mut Rng, servers: u64) {
    let client = (servers + rng.below(2)) as u16;
    let key = *rng.choose(&["x", "y", "z"]);
    match rng.below(8) {
        0 => run.input(client, &format!("use n{}", 1 + rng.below(servers))),
        1..=3 => run.input(client, &format!("get {key}")),
        4 => run.input(client, &format!("append {key} a")),
        _ => run.input(client, &format!("put {key} v{}", rng.position())),
    }
}

fn play(seed: u64) -> Run {
    let mut rng = Rng::new(seed);
    let chosen = options(&mut rng);
    let mut run = Run::new(seed, &chosen, &[]);
    let servers = u64::from(run.world.config().server_count());
    run.run_for(Span::millis(300));
    for _ in 0..60 {
        if rng.below(3) == 0 {
            disturb(&mut run, &mut rng, servers);
        } else {
            write_something(&mut run, &mut rng, servers);
        }
        run.run_for(Span::millis(rng.below(400)));
    }
    run.heal_all();
    // The operator's part: whoever was promoted last may since have been demoted, and only a higher number is heard.
    for _ in 0..6 {
        run.run_for(Span::seconds(10));
        if run.check_property("backups_catch_up") == PropertyResult::Holds {
            break;
        }
        run.input(0, "promote");
    }
    run
}

#[test]
fn no_schedule_breaks_a_claim_and_all_come_right() {
    let mut acknowledged = 0;
    for seed in 0..1_000 {
        let mut run = play(seed);
        run.assert_invariants();
        assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds, "{run}");
        let servers = run.world.config().server_count();
        // The first may meet a connection that died in the troubles.
        for command in ["put x last", "put x last", "get x"] {
            let primary = run.world.ghost().newest_epoch().map_or(0, |reign| reign.primary.0);
            run.input(servers, &format!("use n{}", primary + 1));
            run.input(servers, command);
            run.run_for(Span::seconds(2));
        }
        let answered = run.trace.lines.iter().rev().any(|line| line.contains("Done(Value(\"last\"))"));
        let forgotten = run.count("session lost in a failover") > 0;
        assert!(answered || forgotten, "{run}");
        acknowledged += run.world.ghost().acknowledged.len();
    }
    assert!(acknowledged > 1_000, "{acknowledged}");
}
