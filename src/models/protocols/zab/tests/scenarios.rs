//! Plays the scenarios, and fuzzes.

use lab::testing::{continue_with, fuzz_with_commands, play};

lab::system_tests!(zab::Zab);

/// No workload switches servers or turns a voter into an observer, so the fuzzer alone does not cover these commands.
#[test]
fn the_ensemble_serves_clients_after_faults_and_reconfigs() {
    // An oracle may name different leaders forever, and packet loss may break any connection.
    let options = [("election", "fast"), ("loss", "0"), ("clients", "2"), ("session_timeout", "3s")];
    let commands = [
        "c1 use n1",
        "c1 use n3",
        "c2 use n2",
        "c1 reconfig observe n2",
        "c2 reconfig add n2 observe n4",
        "c2 reconfig add n4 add n5 remove n1",
        "c1 put x a",
        "c2 put x b",
        "c1 get x",
        "c2 get x",
    ];
    fuzz_with_commands(SYSTEM, &options, &commands, 1..100, |seed, engine| {
        // The first read may fail on a connection that is already dead.
        continue_with(engine, "c1 get x\nrun 4s");
        let before = engine.ok_count();
        continue_with(engine, "c1 put x last\nc1 get x\nrun 4s");
        assert_eq!(engine.ok_count(), before + 2, "seed {seed}");
    });
}

/// Found by the fuzzer: quorums of the old and of the new configuration accept epoch 4 from different leaders.
#[test]
fn only_one_of_two_leaders_of_an_epoch_is_established_after_a_reconfig() {
    play(SYSTEM, include_str!("epoch_accepted_twice.txt"));
}

#[test]
fn election_that_an_unfinished_reconfig_blocks_ends_with_a_restart() {
    let mut engine = play(SYSTEM, include_str!("../scenarios/election_blocked_by_reconfig.txt")).engine;
    assert_eq!(engine.violated_liveness(), None);
    let established = |engine: &dyn lab::testing::Engine| engine.milestone_counts().count("established");
    let before = established(engine.as_ref());
    assert_eq!(before, 3, "no leader is established after the restart of the voters");
    continue_with(engine.as_mut(), "crash n4\nrestart n4\nrun 120s");
    assert!(established(engine.as_ref()) > before);
}

#[test]
fn a_removed_server_with_a_vote_does_not_unblock_an_election() {
    let engine = play(SYSTEM, include_str!("removed_server_in_blocked_election.txt")).engine;
    assert_eq!(engine.leader(), None);
    assert_eq!(engine.violated_liveness(), None);
}

#[test]
fn endless_notifications_between_removed_servers_are_not_blamed_on_a_lost_disk() {
    let engine = play(SYSTEM, include_str!("removed_servers_answer_each_other.txt")).engine;
    assert_eq!(engine.violated_liveness(), None);
}
