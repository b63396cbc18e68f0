//! Plays the scenarios and fuzzes a few seeds.

lab::system_tests!(swim::Swim);

/// n3 still suspects n2 when its direct ping to n1 times out, so it has no member to ask for an indirect probe.
#[test]
fn member_that_refutes_during_a_probe_is_not_a_relay() {
    let script = "system swim\nseed 4\noption agents 3\nisolate n2\nrun 2s\nisolate n1\nheal n2 | n1 n3\nrun 10s\n";
    let transcript = lab::testing::play(SYSTEM, script).transcript;
    assert!(transcript.contains("n3: suspects n1"), "{transcript}");
}
