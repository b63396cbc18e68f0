//! Seeds: a phase of faults in which nothing may go wrong, then healing, then everything must come right.

use sim::dice::Dice;
use sim::{Crash, Fault, NodeId, Span, Verdict};

use super::Run;

fn options(dice: &mut Dice) -> Vec<(&'static str, &'static str)> {
    vec![
        ("rules", *dice.one_of(&["etcd", "etcd", "hashicorp", "jraft"])),
        ("voters", *dice.one_of(&["1", "2", "3", "3", "4", "5", "5"])),
        ("spares", *dice.one_of(&["0", "0", "2"])),
        ("heartbeat", *dice.one_of(&["20ms", "50ms"])),
        ("election_timeout", *dice.one_of(&["100ms", "200ms", "500ms"])),
        ("pre_vote", *dice.one_of(&["on", "on", "off"])),
        ("check_quorum", *dice.one_of(&["on", "on", "off"])),
        ("snapshot_count", *dice.one_of(&["3", "10", "10000"])),
        ("catch_up", *dice.one_of(&["0", "2", "5000"])),
        ("batch", *dice.one_of(&["1", "3", "64"])),
        ("inflight", *dice.one_of(&["1", "4", "512"])),
        ("snapshot_chunk", *dice.one_of(&["8", "64"])),
        ("request_timeout", "2s"),
        ("jitter", *dice.one_of(&["on", "on", "off"])),
        ("loss", *dice.one_of(&["0", "0", "10"])),
        ("disk", *dice.one_of(&["1ms", "5ms", "20ms"])),
    ]
}

fn disturb(run: &mut Run, dice: &mut Dice, servers: u64) {
    let all = run.world.roster().len() as u64;
    let node = NodeId(dice.below(servers) as u16);
    let (from, to) = (NodeId(dice.below(all) as u16), NodeId(dice.below(all) as u16));
    match dice.below(22) {
        0 | 1 => run.fault(Fault::Crash { node, how: Crash::Process }),
        2 | 3 => run.fault(Fault::Crash { node, how: Crash::Power }),
        4 => run.fault(Fault::Crash { node, how: Crash::Torn }),
        5..=9 => run.fault(Fault::Restart { node }),
        10 => run.fault(Fault::Pause { node }),
        11 | 12 => run.fault(Fault::Resume { node }),
        13 | 14 if from != to => run.fault(Fault::Cut { from, to }),
        15 | 16 if from != to => run.fault(Fault::Mend { from, to }),
        17 => run.fault(Fault::SlowDisk { node, by: Span::millis(dice.below(300)) }),
        18 if from != to => run.fault(Fault::Double { from, to, percent: 30 }),
        19 if from != to => run.fault(Fault::Slow { from, to, by: Span::millis(dice.below(50)) }),
        20 => {
            let rest: Vec<u16> = (0..all as u16).filter(|other| *other != node.0).collect();
            run.part(&[node.0], &rest, true);
        }
        _ => {
            let everyone: Vec<u16> = (0..all as u16).collect();
            run.part(&everyone, &everyone, false);
        }
    }
}

fn ask_something(run: &mut Run, dice: &mut Dice, servers: u64) {
    let client = (servers + dice.below(2)) as u16;
    let key = *dice.one_of(&["x", "y", "z"]);
    let server = 1 + dice.below(servers);
    match dice.below(12) {
        0 => run.say(client, &format!("use n{server}")),
        1 | 2 => run.say(client, &format!("get {key}")),
        3 => run.say(client, &format!("local get {key}")),
        4 => run.say(client, &format!("transfer n{server}")),
        5 if servers > 5 || dice.below(3) == 0 => {
            let word = *dice.one_of(&["add", "add", "learn"]);
            run.say(client, &format!("member {word} n{server}"));
        }
        _ => run.say(client, &format!("put {key} v{}", dice.turn())),
    }
}

fn play(seed: u64) -> Run {
    let mut dice = Dice::new(seed);
    let chosen = options(&mut dice);
    let mut run = Run::new(seed, &chosen, &[]);
    let servers = u64::from(run.world.config().servers());
    for _ in 0..60 {
        match dice.below(3) {
            0 => disturb(&mut run, &mut dice, servers),
            _ => ask_something(&mut run, &mut dice, servers),
        }
        run.run(Span::millis(dice.below(200)));
    }
    run.heal();
    run.run(Span::seconds(8));
    run
}

#[test]
fn nothing_goes_wrong_and_then_everything_comes_right() {
    for seed in 1..300 {
        let run = play(seed);
        run.holds();
        let verdict = run.claim("everyone_catches_up");
        assert!(matches!(verdict, Verdict::Holds), "{verdict:?}\n{run}");
    }
}
