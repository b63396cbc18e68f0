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
