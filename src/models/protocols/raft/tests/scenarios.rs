//! Plays the scenarios, and fuzzes.

lab::system_tests!(raft::Raft);

/// No workload sends these commands, so the fuzzer alone does not cover them.
#[test]
fn transfers_learners_and_server_switches_violate_no_property() {
    let commands = [
        "c1 transfer n1",
        "c1 transfer n2",
        "c2 transfer n3",
        "c1 use n1",
        "c1 use n3",
        "c2 use n2",
        "c1 member learn n2",
        "c1 member learn n4",
        "c2 member add n2",
        "c2 member add n4",
        "c1 put x a",
        "c2 put x b",
        "c1 get x",
        "c2 get x",
    ];
    lab::testing::fuzz_with_commands(SYSTEM, &[("clients", "2")], &commands, 1..100, |_, _| {});
}

/// n2 catches up one entry at a time, and learns that entry 2 of term 1 is committed. n5's log ends in term 2, so it is
/// more up to date than n2's. It still cannot win, because a majority has the later entry that committed entry 2.
#[test]
fn a_log_that_cannot_win_an_election_may_lack_the_committed_entries_of_a_lagging_follower() {
    let script = "\
system raft
option batch 1
option pre_vote off
option check_quorum off
fire n1 election
until committed
run 200ms
partition n1 c1 | n2 n3 n4 n5 c2
c1 put x 1
c1 put x 2
run 20ms
fire n5 election
until elected
partition n1 n3 n4 c1 c2 | n2 | n5
run 20ms
heal
partition n1 n3 n4 c1 c2 | n2 | n5
until stepped down
fire n1 election
until committed
run 200ms
heal
isolate n5
run 200ms
expect up_to_date_logs_are_complete holds
";
    lab::testing::play(SYSTEM, script);
}

/// The first half of Figure 8. n3 is down, but its disk has an entry with which it can win the next election.
#[test]
fn an_unsafe_commit_is_a_violation_before_the_entry_is_overwritten() {
    let script = "\
system raft
option voters 3
option pre_vote off
option check_quorum off
flaw commit_of_old_terms

fire n1 election
until elected
partition n1 c1 | n2 n3 c2
c1 use n1
c1 put x 1
run 20ms
crash n1 power
fire n3 election
until elected
partition n3 c2 | n1 n2 c1
c2 use n3
c2 put x 2
run 20ms
crash n3 power
restart n1
heal
fire n1 election
run 20ms
fire n1 election
until elected
until committed
expect up_to_date_logs_are_complete violated
";
    lab::testing::play(SYSTEM, script);
}

/// n3 receives a snapshot and is isolated before its response and the end of the connection reach the leader.
#[test]
fn the_leader_notices_a_half_open_snapshot_connection() {
    let script = "\
system raft
seed 101025
option catch_up 4
option latency 2ms
option members appended
option snapshot_count 2
option transport_timeout 1s
option voters 4
run 2s
c2 member remove n3
run 100ms
c1 member add n4
c2 put y f10
c1 put z e11
c1 member remove n2
run 1s
c1 member add n3
until snapshot sent
run 7ms
isolate n3
run 10s
heal
run 25s
expect all_servers_catch_up holds
";
    lab::testing::play(SYSTEM, script);
}

/// Only n1 has the entry that removes it, so it does not campaign, and it refuses n2 its vote.
#[test]
fn liveness_is_not_required_while_a_removed_server_blocks_every_election() {
    let script = "\
system raft
option members appended
option voters 2
fire n1 election
until committed
crash n2
c1 member remove n1
run 100ms
crash n1
restart n1
restart n2
run 10s
expect no leader
expect all_servers_catch_up holds
";
    lab::testing::play(SYSTEM, script);
}

/// Found by the fuzzer: a second snapshot arrives while n1 writes the first, and n1 then restarts.
#[test]
fn a_snapshot_that_replaces_another_gets_its_own_file() {
    lab::testing::play(SYSTEM, include_str!("second_snapshot.txt"));
}
