//! Plays the scenarios and fuzzes the system. `UPDATE_EXPECT=1` rewrites the transcripts.

mod fuzz;
mod lost_disks;

lab::system_tests!(etcd::Etcd);

#[test]
fn a_restarted_resource_rejects_a_lower_token() {
    let script = "\
system etcd
option clients 2
option members 1
c1 lock printer
until c1 ok
pause c1 before Write
c1 write printer old
c2 lock printer
until c2 ok
c2 write printer new
until c2 ok
crash r1
restart r1
resume c1
until write rejected
expect accepted_revisions_never_decrease holds
";
    lab::testing::play(SYSTEM, script);
}

/// i1's put under lease 3 waits in a cut connection, and is applied after its put under lease 4.
#[test]
fn a_delayed_put_under_an_old_lease_removes_a_live_instance() {
    let script = "\
system etcd
seed 3
option callers 1
option clients 0
option instances 1
option latency 10ms
option request_timeout 625ms
option ttl 2.5s
run 10s
pause n3
run 7.2s
pause n2
run 2.8s
crash n3
restart n3
run 3s
isolate n1
run 2s
heal n3 | n1 n2
run 3s
heal
resume n2
run 30s
expect known problem registration_undone
c1 call
until c1 failed
";
    let transcript = lab::testing::play(SYSTEM, script).transcript;
    assert!(transcript.contains("no instances available"), "{transcript}");
}
