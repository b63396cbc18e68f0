//! A service keeps its type after its last instance has gone.

use lab::testing::play;

use super::SYSTEM;

/// The cleaner runs at 30 s, 90 s, 150 s and so on. Returns a script that empties `ledger` at `second`.
fn emptied_at(second: u32, flag: &str) -> String {
    format!("system nacos\nrun 15s\nc1 register ledger{flag}\nat {second}s\nc1 deregister ledger{flag}\n")
}

#[test]
fn an_empty_service_stays_ephemeral_for_60_to_120_seconds() {
    for (emptied, removed) in [(27, 90), (31, 150)] {
        let register = "c2 register ledger --persistent";
        let (start, before, after) = (emptied_at(emptied, ""), removed - 1, removed + 1);
        play(
            SYSTEM,
            &format!("{start}at {before}s\n{register}\nuntil c2 failed\nat {after}s\n{register}\nuntil c2 ok\n"),
        );
    }
}

#[test]
fn a_rejected_ephemeral_instance_is_redone_once_the_persistent_service_is_removed() {
    let lookup = |second| format!("at {second}s\nc3 instance ledger c2\nuntil c3 ok");
    let (start, before, after) = (emptied_at(27, " --persistent"), lookup(89), lookup(96));
    play(SYSTEM, &format!("{start}run 1s\nc2 register ledger\n{before} not found\n{after} registered\n"));
}
