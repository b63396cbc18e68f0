//! Plays the scenarios and fuzzes the system. `UPDATE_EXPECT=1` rewrites the transcripts.

mod fuzz;
mod locks;
mod service_types;

lab::system_tests!(nacos::Nacos);

/// Each torn write leaves a snapshot file without a marker.
#[test]
fn unfinished_snapshots_do_not_displace_the_valid_one() {
    let script = "system nacos
        seed 11000470
        option clients 2
        option disk 200us
        option election_timeout 2.5s
        option latency 100us
        option loss 10
        option servers 4
        option snapshot_count 1
        run 100ms
        c2 lock printer
        run 3.202s
        crash n1 torn
        restart n1
        crash n1 torn
        restart n1
        crash n1 torn
        restart n1
        run 8s
        expect all_servers_catch_up holds";
    lab::testing::play(SYSTEM, script);
}
