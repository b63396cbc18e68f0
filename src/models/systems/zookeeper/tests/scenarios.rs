//! Plays the scenarios and fuzzes the system. `UPDATE_EXPECT=1` rewrites the transcripts.

mod external;
mod fuzz;

lab::system_tests!(zookeeper::ZooKeeper);

/// The leader expires the session within the client's worst-case reconnect time, and the client gives up after that time.
#[test]
fn a_client_may_expire_a_session_that_the_leader_has_ended() {
    let script = "system zookeeper\nseed 18023329\noption clients 1\noption latency 10ms\noption session_timeout 2.5s\n\
                  option tick_time 500ms\nrun 2.72s\nc1 put /y d1\nrun 250ms\ncrash n3\nrun 10s\n\
                  expect healthy_clients_keep_their_session holds\n";
    let transcript = lab::testing::play(SYSTEM, script).transcript;
    assert!(transcript.contains("c1: session expired"), "{transcript}");
}

/// n2 misses the reconfig that adds it, and is a round ahead of n1, which needs its vote.
#[test]
fn a_reconfig_that_blocks_the_election_is_a_known_problem() {
    let script = "system zookeeper\noption callers 1\noption clients 5\noption disk 5ms\noption instances 1\n\
                  option latency 2ms\noption servers 1\noption spares 1\n\
                  run 10s\nc6 reconfig add n2\nrun 20ms\ncrash n1\ncrash n2\ncrash i1\nrestart n2\nrestart n1\n\
                  run 300ms\ncrash n1\nrestart n1\nrestart i1\nrun 60s\n\
                  expect known problem election_blocked_by_reconfig\n";
    let blocked = lab::testing::play(SYSTEM, script).engine;
    assert_eq!((blocked.leader(), blocked.violated_liveness()), (None, None));

    let unblocked = format!("{script}crash n2\nrestart n2\nrun 60s\nexpect instance_lists_converge holds\n");
    assert!(lab::testing::play(SYSTEM, &unblocked).engine.leader().is_some());
}
