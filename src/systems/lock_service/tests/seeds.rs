//! Seeds: a phase of faults in which nothing may go wrong, then healing, then everybody must be served.

use lock_queue::trial::{ask, come_right};
use sim::rng::Rng;
use sim::{CrashKind, Fault, Interrupt, NodeId, Span};

use super::Run;

fn options(rng: &mut Rng) -> Vec<(&'static str, &'static str)> {
    let loss = *rng.choose(&["0", "0", "5", "20"]);
    // A lost packet of a connection comes 200 ms later, and holds up those behind it: limits must bear several of these.
    let tick = if loss == "0" { *rng.choose(&["100ms", "500ms"]) } else { "500ms" };
    vec![
        ("clients", *rng.choose(&["2", "3"])),
        ("servers", *rng.choose(&["3", "3", "4", "5"])),
        ("resources", "2"),
        ("jitter", "on"),
        ("lease", *rng.choose(&["1s", "3s", "10s"])),
        ("wait", *rng.choose(&["2s", "30s"])),
        ("margin", *rng.choose(&["0s", "500ms"])),
        ("renewal", *rng.choose(&["on", "on", "off"])),
        ("grant_timeout", *rng.choose(&["500ms", "3s"])),
        ("notify", *rng.choose(&["next", "next", "all"])),
        ("tick_time", tick),
        ("commit_log", *rng.choose(&["2", "500"])),
        ("loss", loss),
        ("transport_timeout", *rng.choose(&["2s", "20s"])),
    ]
}

fn disturb(run: &mut Run, rng: &mut Rng) {
    let all = run.world.roster().len() as u64;
    let (first, servers) = (run.world.config().zab.first_server, u64::from(run.world.config().zab.server_count()));
    let node = NodeId(rng.below(all) as u16);
    let server = NodeId(first + rng.below(servers) as u16);
    let (from, to) = (NodeId(rng.below(all) as u16), NodeId(rng.below(all) as u16));
    match rng.below(24) {
        0 => run.crash(node.0, CrashKind::Process),
        1 => run.crash(node.0, CrashKind::PowerLoss),
        2 => run.crash(node.0, CrashKind::TornWrite),
        3 => run.crash(server.0, CrashKind::Process),
        4 => run.crash(server.0, CrashKind::PowerLoss),
        5..=9 => run.restart(rng.below(all) as u16),
        10 => {
            let client = NodeId(rng.below(u64::from(first)) as u16);
            run.fault(Fault::SetFailpoint { node: client, before: "WRITE", nth: 1, interrupt: Interrupt::Pause });
        }
        11 => run.fault(Fault::Pause { node }),
        12..=14 => run.fault(Fault::Resume { node }),
        15 if from != to => run.fault(Fault::Cut { from, to }),
        16 => {
            let rest: Vec<u16> = (0..all as u16).filter(|id| *id != server.0).collect();
            run.set_partitioned(&[server.0], &rest, true);
        }
        17 | 18 => {
            let everyone: Vec<u16> = (0..all as u16).collect();
            run.set_partitioned(&everyone, &everyone, false);
        }
        19 => run.fault(Fault::SlowDisk { node: server, by: Span::millis(rng.below(300)) }),
        20 if from != to => run.fault(Fault::Delay { from, to, by: Span::millis(rng.below(1_000)) }),
        21 if from != to => run.fault(Fault::Duplication { from, to, percent: 50 }),
        22 => run.fault(Fault::StepClock { node, by_micros: rng.below(120_000_000) as i64 - 60_000_000 }),
        _ => run.fault(Fault::SkewClock { node, ppm: rng.below(400_000) as i32 - 200_000 }),
    }
}

fn play(seed: u64) -> Run {
    let mut rng = Rng::new(seed);
    let chosen = options(&mut rng);
    let mut run = Run::new(seed, &chosen, &[]);
    run.run_for(Span::seconds(2));
    let clients = run.world.config().locks.clients;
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
    let (mut offers, mut refused, mut over, mut anew) = (0, 0, 0, 0);
    for seed in seeds {
        let mut run = play(seed);
        let clients = run.world.config().locks.clients;
        come_right(&mut run, clients, "Lock(Granted");
        run.assert_invariants();
        let ghost = &run.world.ghost().locks;
        offers += ghost.offers;
        refused += ghost.refused;
        over += ghost.expired_leases;
        anew += run.count("leases restarted");
    }
    let counts = format!("{offers} offers, {refused} refused, {over} leases over, {anew} leaders");
    assert!(offers > 100 && refused > 0 && over > 0 && anew > 100, "{counts}");
}

#[test]
fn no_schedule_breaks_a_claim_and_all_come_right() {
    check(0..200);
}

/// By hand: `cargo test --release --lib lock_service -- --ignored`.
#[test]
#[ignore = "ten thousand, by hand"]
fn ten_thousand_schedules() {
    check(200..10_200);
}
