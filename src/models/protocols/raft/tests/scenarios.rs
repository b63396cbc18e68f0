//! Plays the scenarios, and fuzzes.

mod lost_disks;
mod traffic;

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
fn a_known_problem_is_reported_while_a_removed_server_blocks_every_election() {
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
expect known problem election_blocked_by_membership_change
";
    lab::testing::play(SYSTEM, script);
}

/// n2 has only the first entries, in which n1 is the only member. It refuses n3, which needs its vote.
#[test]
fn a_known_problem_is_reported_while_a_joining_server_refuses_the_only_candidate() {
    let script = "\
system raft
option rules hashicorp
option members appended
option voters 1
option spares 2
option batch 1
until committed
c1 member add n3
until c1 ok
c1 member remove n1
until elected
c1 use n3
run 200ms
pause n2 before AppResp #2
c1 member add n2
until stepped down
resume n2
run 30s
expect no leader
expect known problem election_blocked_by_membership_change
";
    lab::testing::play(SYSTEM, script);
}

/// Plays `lines` in a cluster of three servers that n1 leads.
fn play_with_leader(options: &str, lines: &str) {
    let start = "fire n1 election\nuntil committed\nrun 10ms";
    lab::testing::play(SYSTEM, &format!("system raft\noption voters 3\n{options}\n{start}\n{lines}\n"));
}

#[test]
fn etcd_checks_the_quorum_once_per_election_timeout() {
    play_with_leader(
        "option election_timeout 4s",
        "isolate n1\nrun 7900ms\nexpect n1 is stale\nuntil stepped down within 200ms",
    );
    play_with_leader("option election_timeout 20s\noption heartbeat 2s", "run 60s\nexpect leader n1");
}

#[test]
fn a_transfer_to_the_leader_aborts_the_pending_one_only_in_etcd() {
    let transfers = "c2 use n1\nisolate n3\nc1 transfer n3\nrun 20ms\nc2 transfer n1\nuntil c2 idle";
    play_with_leader("", &format!("{transfers}\nexpect c2 ok\nc2 put x 1\nuntil c2 ok within 20ms"));
    play_with_leader("option rules hashicorp", &format!("{transfers}\nexpect c2 failed"));
}

#[test]
fn hashicorps_leader_steps_down_when_its_demotion_commits() {
    play_with_leader(
        "option rules hashicorp\noption members appended",
        "c1 member learn n1\nuntil c1 ok\nexpect n1 is learner\nuntil elected\nrun 1s\nexpect all_servers_catch_up holds",
    );
}

#[test]
fn a_new_member_is_probed_before_the_next_heartbeat() {
    play_with_leader("option spares 1", "c1 member add n4\nuntil c1 ok\nrun 20ms\nexpect n4 is following n1");
}

/// Found by the fuzzer: a second snapshot arrives while n1 writes the first, and n1 then restarts.
#[test]
fn a_snapshot_that_replaces_another_gets_its_own_file() {
    lab::testing::play(SYSTEM, include_str!("second_snapshot.txt"));
}

/// The deposed n2 answers from an earlier index. Both reads find no key, so the history alone is linearizable.
#[test]
fn a_read_from_a_stale_index_violates_linearizable_whatever_it_returns() {
    let script = "system raft\noption voters 3\noption check_quorum off\nflaw read_without_quorum\n\
                  fire n2 election\nuntil committed\nrun 200ms\npartition n2 c1 | n1 n3 c2\nuntil elected\nrun 200ms\n\
                  c2 use n1\nc2 get x\nuntil c2 ok\nc1 use n2\nc1 get y\nuntil c1 ok\nexpect linearizable violated\n";
    lab::testing::play(SYSTEM, script);
}

/// n2 has missed that n3 was added, and campaigns to n1 alone. n3 needs n2's vote, but stays many terms behind.
#[test]
fn a_candidate_that_never_learns_a_later_term_is_a_known_problem() {
    let script = "system raft\noption members appended\noption pre_vote off\noption spares 2\noption voters 1\n\
                  run 10s\nc1 member add n2\nrun 20ms\ncrash n2\nc1 member add n3\nrun 10s\n\
                  c2 member remove n1\nisolate n2\nrestart n2\nrun 30s\nheal\nrun 60s\n";
    let engine = lab::testing::play(SYSTEM, script).engine;
    assert_eq!((engine.leader(), engine.violated_liveness()), (None, None));
    assert_eq!(engine.known_problems(), [("all_servers_catch_up", raft::known_problems::ELECTION_BLOCKED)]);
}

/// n2 needs the vote of the removed n1. n3 has missed its own removal, and its campaigns keep n1 many terms ahead of n2.
#[test]
fn a_candidate_that_a_removed_server_keeps_behind_in_terms_is_a_known_problem() {
    let script = "system raft\noption members appended\noption pre_vote off\noption spares 2\noption voters 1\n\
                  run 10s\nc1 member add n3\nrun 1s\nc2 member remove n3\nrun 10s\nc2 member add n2\nrun 2s\n\
                  c2 member remove n1\nrun 1s\ncrash n1\nrun 10s\nc1 member add n1\nrestart n1\nrun 60s\n";
    let engine = lab::testing::play(SYSTEM, script).engine;
    assert_eq!((engine.leader(), engine.violated_liveness()), (None, None));
    assert_eq!(engine.known_problems(), [("all_servers_catch_up", raft::known_problems::ELECTION_BLOCKED)]);
}

/// n3 has missed its removal, and its campaigns keep n1 many terms ahead of the leader n2, which has added n1 again.
#[test]
fn a_member_that_a_removed_server_keeps_ahead_of_the_leaders_term_is_a_known_problem() {
    let script = "system raft\noption check_quorum off\noption members appended\noption pre_vote off\n\
                  option spares 2\noption voters 1\n\
                  run 4.6s\nc1 member add n3\nrun 700ms\nc2 member remove n3\nrun 5s\nc2 member add n2\nrun 2s\n\
                  c2 member remove n1\nrun 1s\nhold n1 -> n2\ncrash n1\nrun 3s\nrestart n1\nc1 member add n1\n\
                  run 1s\nheal\nrun 60s\nexpect n2 is leader\nexpect known problem member_kept_in_later_term\n";
    assert_eq!(lab::testing::play(SYSTEM, script).engine.violated_liveness(), None);
}
