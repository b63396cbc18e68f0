//! Plays the scenarios and fuzzes the system. `UPDATE_EXPECT=1` rewrites the transcripts.

mod fuzz;
mod lost_disks;

lab::system_tests!(etcd::Etcd);

/// The resource has no disk, so a crash erases the newer write together with its token.
#[test]
fn fencing_starts_over_when_the_resource_restarts() {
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
until write accepted
expect accepted_revisions_never_decrease holds
";
    lab::testing::play(SYSTEM, script);
}
