//! Fuzzing with explicit lock commands, followed by a liveness check. `lock_service` uses this file too.

use std::ops::Range;

use lab::testing::{Engine, FuzzStats, System, continue_with, fuzz_with_commands};
use lock_queue::config::{GAVE_UP, HELD, LEASE_EXPIRED, OFFER_EXPIRED, OFFERED, STALE_WRITE_REFUSED};

const CLIENTS: [&str; 3] = ["c1", "c2", "c3"];

/// Client commands that no workload sends.
const INPUTS: &[&str] = &[
    "lock printer",
    "lock scanner",
    "lock printer wait 500ms lease 800ms",
    "unlock printer",
    "unlock scanner",
    "cancel printer",
    "cancel scanner",
    "write printer x",
    "use printer for 100ms",
];

/// Fuzzes with three clients and two resources, and asserts that every client can lock again after each run.
///
/// The runs must also exercise offers, lease expiry and fencing; `options` need a short lease for that.
pub fn fuzz_and_recover(system: &'static dyn System, options: &[(&str, &str)], seeds: Range<u64>) -> FuzzStats {
    let inputs = CLIENTS.iter().flat_map(|client| INPUTS.iter().map(move |input| format!("{client} {input}")));
    let commands: Vec<String> = inputs.chain(["pause c1 before WRITE".to_owned()]).collect();
    let commands: Vec<&str> = commands.iter().map(String::as_str).collect();
    let options = [&[("clients", "3"), ("resources", "2")], options].concat();
    let mut offers = 0;
    let stats = fuzz_with_commands(system, &options, &commands, seeds, |seed, engine| {
        offers += engine.milestone_counts().count(OFFERED);
        release_all(engine);
        let mut holder = None;
        for client in CLIENTS {
            assert!(gets_lock(engine, client, holder), "seed {seed}: {client} does not get the lock after healing");
            holder = Some(client);
        }
    });
    assert!(offers > 100, "only {offers} offers");
    for milestone in [LEASE_EXPIRED, STALE_WRITE_REFUSED] {
        assert!(stats.milestones[milestone] > 0, "no run reached `{milestone}`");
    }
    stats
}

/// Unlocks repeatedly, because each release can grant the lock to another waiter.
fn release_all(engine: &mut dyn Engine) {
    let round = CLIENTS.map(|client| format!("{client} unlock printer\n{client} unlock scanner\n"));
    continue_with(engine, &format!("run 5s\n{}", round.concat()).repeat(20));
}

/// Whether a client that queues behind `holder` gets the lock within two minutes of its release.
///
/// The client sends one request, so a forgotten waiter never gets the lock. It sends another only if it got the offer
/// and then lost it: `heal` does not end the `loss` option, and an offer expires if its ACCEPT is delayed.
fn gets_lock(engine: &mut dyn Engine, client: &str, holder: Option<&str>) -> bool {
    let request = format!("{client} lock printer wait forever lease 10s\n");
    let release = holder.map(|holder| format!("{holder} unlock printer\n")).unwrap_or_default();
    let start = engine.milestone_counts();
    let mut give_ups = start.count(GAVE_UP);
    continue_with(engine, &format!("{request}run 1s\n{release}"));
    for _ in 0..120 {
        continue_with(engine, "run 1s");
        let now = engine.milestone_counts();
        if now.count(HELD) > start.count(HELD) {
            return true;
        }
        if now.count(OFFER_EXPIRED) > start.count(OFFER_EXPIRED) && now.count(GAVE_UP) > give_ups {
            give_ups = now.count(GAVE_UP);
            continue_with(engine, &request);
        }
    }
    false
}
