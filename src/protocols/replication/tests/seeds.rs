//! Seeds: a phase of faults in which nothing may go wrong, then healing, then everything must come right.

use sim::rng::Rng;
use sim::{CrashKind, Fault, NodeId, PropertyResult, Span};

use super::Run;

fn options(dice: &mut Rng) -> Vec<(&'static str, &'static str)> {
    vec![
        ("backups", *dice.choose(&["1", "2", "2", "3", "4"])),
        ("mode", *dice.choose(&["asynchronous", "semi_synchronous", "synchronous"])),
        ("acknowledgements", *dice.choose(&["1", "2"])),
        ("reads", *dice.choose(&["primary", "anywhere"])),
        ("sessions", *dice.choose(&["on", "on", "off"])),
        ("keep_entries", *dice.choose(&["2", "5", "100"])),
        ("snapshot_chunk", *dice.choose(&["8", "32"])),
        ("data_durability", *dice.choose(&["required", "preferred"])),
        ("semi_sync_timeout", *dice.choose(&["100ms", "1s", "10s"])),
        ("wait_point", *dice.choose(&["after_sync", "after_commit"])),
        ("transport_timeout", *dice.choose(&["3s", "20s"])),
    ]
}

fn disturb(run: &mut Run, dice: &mut Rng, servers: u64) {
    let all = run.world.roster().len() as u64;
    let node = NodeId(dice.below(servers) as u16);
    let (from, to) = (NodeId(dice.below(all) as u16), NodeId(dice.below(all) as u16));
    match dice.below(24) {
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
        17 => run.fault(Fault::SlowDisk { node, by: Span::millis(dice.below(300)) }),
        18 if from != to => run.fault(Fault::Reset { a: from, b: to }),
        19 if from != to => run.fault(Fault::Delay { from, to, by: Span::millis(dice.below(50)) }),
        20 => {
            let rest: Vec<u16> = (0..all as u16).filter(|other| *other != node.0).collect();
            run.set_partitioned(&[node.0], &rest, true);
        }
        21 => run.input(node.0, "cancel"),
        22 => run.input((servers + dice.below(2)) as u16, "cancel"),
        _ => {
            let everyone: Vec<u16> = (0..all as u16).collect();
            run.set_partitioned(&everyone, &everyone, false);
        }
    }
}

fn write_something(run: &mut Run, dice: &mut Rng, servers: u64) {
    let client = (servers + dice.below(2)) as u16;
    let key = *dice.choose(&["x", "y", "z"]);
    match dice.below(8) {
        0 => run.input(client, &format!("use n{}", 1 + dice.below(servers))),
        1..=3 => run.input(client, &format!("get {key}")),
        4 => run.input(client, &format!("append {key} a")),
        _ => run.input(client, &format!("put {key} v{}", dice.position())),
    }
}

fn play(seed: u64) -> Run {
    let mut dice = Rng::new(seed);
    let chosen = options(&mut dice);
    let mut run = Run::new(seed, &chosen, &[]);
    let servers = u64::from(run.world.config().servers());
    run.run_for(Span::millis(300));
    for _ in 0..60 {
        if dice.below(3) == 0 {
            disturb(&mut run, &mut dice, servers);
        } else {
            write_something(&mut run, &mut dice, servers);
        }
        run.run_for(Span::millis(dice.below(400)));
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
        let servers = run.world.config().servers();
        // The first may meet a connection that died in the troubles.
        for command in ["put x last", "put x last", "get x"] {
            let primary = run.world.ghost().newest().map_or(0, |reign| reign.primary.0);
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
