//! A server that restarts with an empty or older disk.

use lab::testing::play;

use super::SYSTEM;

const REFILLING_RULES: [&str; 2] = ["hashicorp", "jraft"];

/// n1 leads three servers. n3's saved disk has entry 2, and n3 has acknowledged entries 3 and 4 since.
fn cluster(rules: &str, options: &str) -> String {
    format!(
        "system raft\noption voters 3\noption rules {rules}\n{options}\n\
         fire n1 election\nuntil committed\nc1 put x 1\nuntil c1 ok\nrun 200ms\nsave-disk n3\n\
         c1 put x 2\nuntil c1 ok\nc1 put x 3\nuntil c1 ok\nrun 200ms\n"
    )
}

#[test]
fn the_leader_refills_a_follower_without_a_new_write() {
    for rules in REFILLING_RULES {
        for loss in ["wipe", "restore-disk"] {
            for (options, snapshots) in [("", 0), ("option snapshot_count 1\noption catch_up 0", 1)] {
                let script = cluster(rules, options)
                    + &format!(
                        "crash n3\n{loss} n3\nrestart n3\nrun 1s\nc2 use n3\nc2 local get x\nuntil c2 ok 3\n\
                         expect all_servers_catch_up holds\nexpect traffic_is_bounded holds\nexpect log_matching unchecked\n"
                    );
                let counts = play(SYSTEM, &script).engine.milestone_counts();
                assert_eq!((counts.count("elected"), counts.count("snapshot installed")), (1, snapshots), "{script}");
            }
        }
    }
}

/// n1's saved disk has entries 2 to 4 of term 1, which n2 has replaced. Its log is as long as the leader's.
#[test]
fn a_follower_does_not_commit_the_overwritten_entries_of_an_older_disk() {
    for rules in REFILLING_RULES {
        let script = format!(
            "system raft\noption voters 3\noption rules {rules}\nfire n1 election\nuntil committed\nrun 200ms\n\
             partition n1 c1 | n2 n3 c2\nc1 put x stale\nc1 put x stale\nc1 put x stale\nrun 200ms\nsave-disk n1\n\
             until elected\nrun 200ms\nc2 put x new\nuntil c2 ok\nheal\nrun 1s\n\
             crash n1\nrestore-disk n1\nrestart n1\nrun 1s\n\
             c2 use n1\nc2 local get x\nuntil c2 ok new\nexpect all_servers_catch_up holds\n"
        );
        assert_eq!(play(SYSTEM, &script).engine.milestone_counts().count("log truncated"), 2, "{rules}");
    }
}

/// n2 loses an entry that is not committed, so no heartbeat reveals the loss. The next append does.
fn loses_uncommitted_entry(rules: &str) -> String {
    format!(
        "system raft\noption rules {rules}\noption check_quorum off\nfire n1 election\nuntil committed\nrun 200ms\n\
         partition n1 n2 c1 | n3 n4 n5 c2\nsave-disk n2\nc1 put x 1\nrun 100ms\n\
         crash n2\nrestore-disk n2\nrestart n2\nc1 put x 2\nrun 200ms\n"
    )
}

#[test]
fn only_etcds_leader_keeps_probing_at_a_lost_uncommitted_entry() {
    for rules in REFILLING_RULES {
        play(SYSTEM, &(loses_uncommitted_entry(rules) + "expect traffic_is_bounded holds\n"));
    }
    let ending =
        "expect traffic_is_bounded violated\nheal\nuntil n2 is down within 1s\nexpect traffic_is_bounded holds\n";
    play(SYSTEM, &(loses_uncommitted_entry("etcd") + ending));
}

#[test]
fn etcds_follower_panics_at_a_commit_index_beyond_its_log() {
    for (loss, last_index) in [("wipe", 0), ("restore-disk", 2)] {
        let script = cluster("etcd", "") + &format!("crash n3\n{loss} n3\nrestart n3\nrun 200ms\nexpect n3 is down\n");
        let message = format!("n3 panics: tocommit(4) is out of range [lastIndex({last_index})]");
        let transcript = play(SYSTEM, &script).transcript;
        assert!(transcript.contains(&message), "{transcript}");
    }
}

#[test]
fn a_disk_is_restored_only_while_its_server_is_down_and_from_a_saved_copy() {
    let script = "system raft\nsave-disk n1\nrestore-disk n1\ncrash n2\nrestore-disk n2\nuntil elected\n\
                  expect one_leader_per_term holds\n";
    let transcript = play(SYSTEM, script).transcript;
    assert!(transcript.contains("no effect: n1 is running"), "{transcript}");
    assert!(transcript.contains("no effect: n2's disk has no saved copy"), "{transcript}");
}
