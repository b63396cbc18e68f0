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
