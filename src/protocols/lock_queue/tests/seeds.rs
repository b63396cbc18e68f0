//! Seeds: a phase of faults in which nothing may go wrong, then healing, then everybody must be served.

use sim::rng::Rng;
use sim::{CrashKind, Fault, Interrupt, NodeId, Span};

use super::Run;
use crate::trial::{ask, come_right};

fn options(rng: &mut Rng) -> Vec<(&'static str, &'static str)> {
    vec![
        ("clients", *rng.choose(&["2", "3", "5"])),
        ("resources", "2"),
        ("jitter", "on"),
        ("lease", *rng.choose(&["1s", "3s", "10s"])),
        ("wait", *rng.choose(&["2s", "30s"])),
        ("margin", *rng.choose(&["0s", "500ms"])),
        ("renewal", *rng.choose(&["on", "on", "off"])),
        ("grant_timeout", *rng.choose(&["500ms", "3s"])),
        ("notify", *rng.choose(&["next", "next", "all"])),
        ("loss", *rng.choose(&["0", "0", "5", "20"])),
        ("transport_timeout", *rng.choose(&["2s", "20s"])),
        ("heartbeat", *rng.choose(&["60s", "60s", "2s"])),
        ("consumer_timeout", *rng.choose(&["30min", "30min", "1s"])),
        ("delivery_limit", *rng.choose(&["20", "20", "1"])),
        ("publisher_confirms", *rng.choose(&["off", "on"])),
    ]
}

fn disturb(run: &mut Run, rng: &mut Rng) {
    let all = run.world.roster().len() as u64;
    let node = NodeId(rng.below(all) as u16);
    let (from, to) = (NodeId(rng.below(all) as u16), NodeId(rng.below(all) as u16));
    match rng.below(20) {
        0 => run.fault(Fault::Crash { node, kind: CrashKind::Process }),
        1 => run.fault(Fault::Crash { node, kind: CrashKind::PowerLoss }),
        2 => run.fault(Fault::Crash { node, kind: CrashKind::TornWrite }),
        3..=5 => run.fault(Fault::Restart { node }),
        6 => {
            let client = NodeId(rng.below(u64::from(run.world.config().clients)) as u16);
            run.fault(Fault::SetFailpoint { node: client, before: "WRITE", nth: 1, interrupt: Interrupt::Pause });
        }
        7 | 8 => run.fault(Fault::Pause { node }),
        9 | 10 => run.fault(Fault::Resume { node }),
        11 if from != to => run.fault(Fault::Cut { from, to }),
        12 | 13 if from != to => run.fault(Fault::Heal { from, to }),
        14 => run.fault(Fault::SlowDisk { node, by: Span::millis(rng.below(300)) }),
        15 => run.fault(Fault::Reset { a: run.world.config().broker(), b: run.world.config().server() }),
        16 if from != to => run.fault(Fault::Delay { from, to, by: Span::millis(rng.below(2_000)) }),
        17 if from != to => run.fault(Fault::Duplication { from, to, percent: 50 }),
        18 => run.fault(Fault::StepClock { node, by_micros: rng.below(120_000_000) as i64 - 60_000_000 }),
        _ => run.fault(Fault::SkewClock { node, ppm: rng.below(600_000) as i32 - 300_000 }),
    }
}

fn play(seed: u64) -> Run {
    let mut rng = Rng::new(seed);
    let chosen = options(&mut rng);
    let mut run = Run::new(seed, &chosen, &[]);
    run.run_for(Span::millis(100));
    let clients = run.world.config().clients;
    for _ in 0..80 {
        if rng.below(3) == 0 {
            disturb(&mut run, &mut rng);
        } else {
            ask(&mut run, clients, &mut rng);
        }
        run.run_for(Span::millis(rng.below(500)));
    }
    run.heal_all();
    run
}

fn check(seeds: std::ops::Range<u64>) {
    let (mut offers, mut refused, mut over) = (0, 0, 0);
    for seed in seeds {
        let mut run = play(seed);
        let clients = run.world.config().clients;
        come_right(&mut run, clients, "Granted");
        run.assert_invariants();
        let ghost = run.world.ghost();
        offers += ghost.offers;
        refused += ghost.refused;
        over += ghost.expired_leases;
    }
    assert!(offers > 100 && refused > 0 && over > 0, "{offers} offers, {refused} refused, {over} leases over");
}

#[test]
fn no_schedule_breaks_a_claim_and_all_come_right() {
    check(0..300);
}

#[test]
#[ignore = "ten thousand, by hand"]
fn ten_thousand_schedules() {
    check(300..10_300);
}
