//! A member that restarts with an empty or older data directory. The outcomes are those of etcd 3.4.23.

use lab::testing::play;

use super::SYSTEM;

/// n1 leads. n3 is down, and its saved disk lacks the last write that it has acknowledged.
const CLUSTER: &str = "\
system etcd
fire n1 election
until committed
c1 use n1
c1 put x 1
until c1 ok
run 6s
save-disk n3
c1 put x 2
until c1 ok
run 200ms
crash n3
";

const READ_AT_N3: &str = "c2 use n3\nc2 get x --consistency=s\nuntil c2 ok 2\n";

#[test]
fn a_member_that_has_lost_entries_exits_and_says_how_to_replace_it() {
    for (restart, message) in [
        ("wipe n3\nrestart n3", "member n3 has already been bootstrapped"),
        ("wipe n3\nrestart n3 --initial-cluster-state=existing", "tocommit(3) is out of range [lastIndex(0)]"),
        ("restore-disk n3\nrestart n3", "tocommit(3) is out of range [lastIndex(2)]"),
    ] {
        let played =
            play(SYSTEM, &format!("{CLUSTER}{restart}\nrun 200ms\nexpect n3 is down\nc1 put x 3\nuntil c1 ok\n"));
        let steps = "`member remove n3` and `member add n3`";
        assert!(played.transcript.contains(message) && played.transcript.contains(steps), "{}", played.transcript);
        let rows = played.engine.node_frame(sim::NodeId(2)).view.rows;
        assert!(rows.iter().any(|row| row.value.contains(steps)), "{rows:?}");
    }
}

#[test]
fn a_member_that_is_removed_and_added_again_catches_up() {
    let replace = "c1 member remove n3\nuntil c1 ok\nc1 member add n3\nuntil c1 ok\nwipe n3";
    for restart in ["restart n3", "restart n3 --initial-cluster-state=existing"] {
        let checks = "expect n3 is following n1\nexpect all_servers_catch_up holds";
        play(SYSTEM, &format!("{CLUSTER}{replace}\n{restart}\nrun 5s\n{checks}\n{READ_AT_N3}"));
    }
}

#[test]
fn a_new_leader_refills_a_member_with_an_older_disk() {
    let election = "crash n1\nrestart n1\nuntil elected";
    play(SYSTEM, &format!("{CLUSTER}{election}\nrestore-disk n3\nrestart n3\nrun 1s\n{READ_AT_N3}"));
}

#[test]
fn members_that_are_all_wiped_form_a_new_cluster() {
    let wipe = "crash n1\ncrash n2\nwipe n1\nwipe n2\nwipe n3";
    let restart = "restart n1\nrestart n2\nrun 5s\nrestart n3\nrun 3s\nexpect n3 is following";
    play(SYSTEM, &format!("{CLUSTER}{wipe}\n{restart}\nc2 use n3\nc2 get x\nuntil c2 ok not found\n"));
}

#[test]
fn a_member_that_crashes_before_its_first_write_has_not_lost_its_disk() {
    play(SYSTEM, "system etcd\ncrash n3\nuntil committed\nrestart n3\nrun 1s\nexpect n3 is following\n");
}
