//! Plays the scenarios, and checks that the cluster recovers after fuzzing.

use engine::MilestoneCounts;
use engine::script::Condition;
use lab::testing::{Engine, continue_with, fuzz_with_commands, play};

lab::system_tests!(replication::Replication);

/// Client commands that no workload sends.
const COMMANDS: &[&str] =
    &["c1 use n1", "c1 use n2", "c2 use n2", "c2 use n3", "c1 cancel", "c2 cancel", "c1 put x 1", "c2 get x"];

fn satisfies(engine: &dyn Engine, condition: &str) -> bool {
    engine.satisfies(&Condition::from_text(condition).expect("a valid condition"), &MilestoneCounts::default())
}

/// Acts as the operator until there is a primary that all backups have caught up with, and returns its name. The last
/// primary may have been demoted, and a promotion takes effect only with an epoch above that one's.
fn restore_primary(engine: &mut dyn Engine) -> Option<String> {
    for _ in 0..6 {
        continue_with(engine, "run 10s");
        match engine.frame().stats.leader {
            Some(primary) if satisfies(engine, "backups_catch_up holds") => return Some(engine.node_name(primary)),
            _ => continue_with(engine, "n1 promote"),
        }
    }
    None
}

#[test]
fn the_cluster_serves_requests_again_after_faults() {
    let mut committed = 0;
    // With packet loss or a shorter timeout, a request can time out even after healing.
    let options = [("loss", "0"), ("request_timeout", "1s")];
    fuzz_with_commands(SYSTEM, &options, COMMANDS, 1..1001, |seed, engine| {
        committed += engine.milestone_counts().count("write committed");
        let primary = restore_primary(engine).unwrap_or_else(|| panic!("seed {seed}: no primary with current backups"));
        // The first writes may still meet a dead connection or a lost session.
        for request in ["put x last", "put x last", "put x last", "get x"] {
            continue_with(engine, &format!("c1 use {primary}\nc1 {request}\nrun 2s"));
        }
        assert!(satisfies(engine, "c1 ok last"), "seed {seed}: the last write cannot be read");
    });
    assert!(committed > 1_000, "only {committed} writes were committed");
}

/// Found by the fuzzer: n1 crashes after its promotion is durable, but before the truncation of its log is.
#[test]
fn a_primary_may_restart_its_epoch_with_a_longer_log() {
    play(SYSTEM, include_str!("undone_truncation.txt"));
}

/// n2's acknowledgements are held until its flow control window is full and the primary has compacted the next entries.
#[test]
fn a_backup_behind_the_compacted_log_gets_a_snapshot_without_reconnecting() {
    let played = play(SYSTEM, include_str!("compacted_behind_window.txt"));
    assert_eq!(played.engine.milestone_counts().count("snapshot installed"), 1);
    assert_eq!(played.engine.milestone_counts().count("backup lost"), 0);
}

/// The wiped primary writes index 1 again. n2 truncates its log, but n3 returns later and takes its own entry for the new one.
#[test]
fn a_wiped_primary_loses_its_writes_and_can_leave_a_backup_with_other_data() {
    let script = "system replication\nrun 1s\nc1 put x old\nuntil c1 ok\nrun 1s\n\
                  crash n3\ncrash n1\nwipe n1\nrestart n1\nrun 3s\nc2 put x new\nuntil c2 ok\nrestart n3\nrun 5s\n\
                  expect lost 1\nexpect kept 1\nexpect backups_catch_up violated\nexpect traffic_is_bounded holds\n";
    play(SYSTEM, script);
}
