//! Holds the shortcuts of the invariants and views to their plain definitions.

use sim::rng::Rng;
use sim::{CrashKind, PropertyResult, Span};

use super::{Run, elected_cluster, leader, millis_until, server};
use crate::embedding;
use crate::properties::{check_log_pairs, check_running_servers, committed_prefixes_agree};

/// Runs random writes, partitions and crashes, with frequent compaction, and calls `check` after every event.
/// Ends once `up_to_date_logs_are_complete` is violated, after which no run checks it any more.
fn run_with_faults(seed: u64, bugs: &[&str], mut check: impl FnMut(&Run)) {
    let options = [("voters", "3"), ("clients", "3"), ("snapshot_count", "8"), ("catch_up", "4")];
    let (mut run, mut rng) = (Run::new(seed, &options, bugs), Rng::new(seed));
    for round in 0..16 {
        let node = rng.below(3) as u16;
        run.heal_all();
        match rng.below(4) {
            0 => run.crash(node, CrashKind::PowerLoss),
            _ => run.set_partitioned(&[node], &[(node + 1) % 3, (node + 2) % 3], true),
        }
        for client in 3..6 {
            run.input(client, &format!("put x {round}"));
        }
        let end = run.world.now() + Span::seconds(3);
        while run.world.now() < end
            && let Some(action) = run.world.pop_event()
        {
            run.apply(action);
            check(&run);
            if run.violations.iter().any(|violation| violation.property == "up_to_date_logs_are_complete") {
                return;
            }
        }
    }
}

#[test]
fn the_fast_check_of_up_to_date_logs_equals_the_check_of_all_pairs() {
    let (mut shortcuts, mut full_checks, mut violations) = (0, 0, 0);
    for bugs in [&[][..], &["commit_without_quorum"], &["vote_without_log_check"], &["append_without_check"]] {
        for seed in 1..=4 {
            run_with_faults(seed, bugs, |run| {
                let result = check_log_pairs(&run.world, usize::MAX);
                assert_eq!(check_running_servers(&run.world), result, "{bugs:?}, seed {seed}");
                match result {
                    PropertyResult::Violated { .. } => violations += 1,
                    _ if committed_prefixes_agree(&run.world) => shortcuts += 1,
                    _ => full_checks += 1,
                }
            });
        }
    }
    assert!(shortcuts > 0 && full_checks > 0 && violations > 0, "{shortcuts}, {full_checks}, {violations}");
}

#[test]
fn without_a_ghost_the_leader_is_that_of_the_latest_term() {
    let mut run = elected_cluster(1, &[], &[("check_quorum", "off")]);
    run.world.disable_ghost();
    assert_eq!(leader(&run), 0);
    run.set_partitioned(&[0], &[1, 2], true);
    millis_until(&mut run, |run| leader(run) != 0);
    run.run_for(Span::millis(200));
    assert!(server(&run, 0).is_leader(), "n1 has not noticed");
    run.crash(leader(&run), CrashKind::Process);
    assert!(embedding::leader(&run.world).is_none(), "n1 was deposed");
}
