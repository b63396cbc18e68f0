//! Fuzzing with explicit lock commands, followed by a liveness check. `lock_service` uses this file too.

use std::ops::Range;

use lab::testing::{Engine, FuzzStats, System, continue_with, fuzz_with_commands};
use lock_queue::config::{HELD, LEASE_EXPIRED, OFFERED, STALE_WRITE_REFUSED};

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
        for client in CLIENTS {
            assert!(can_lock(engine, client), "seed {seed}: {client} does not get the lock after healing");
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

/// Locks repeatedly, because a single attempt can fail legitimately: `heal` does not end the `loss` option, and if the
/// ACCEPT is lost, the offer expires and the server ends the request.
fn can_lock(engine: &mut dyn Engine, client: &str) -> bool {
    let before = engine.milestone_counts().count(HELD);
    let is_held = (0..60).any(|_| {
        continue_with(engine, &format!("{client} lock printer wait forever lease 10s\nrun 2s"));
        engine.milestone_counts().count(HELD) > before
    });
    continue_with(engine, &format!("{client} unlock printer\nrun 10s"));
    is_held
}
