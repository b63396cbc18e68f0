//! Plays the scenarios and fuzzes the system. `UPDATE_EXPECT=1` rewrites the transcripts.

mod fuzz;

lab::system_tests!(consul::Consul);

#[test]
fn the_leader_refills_a_server_with_an_empty_or_older_disk() {
    for loss in ["wipe", "restore-disk"] {
        let script = format!(
            "system consul\nfire n1 election\nuntil elected\nrun 1s\nsave-disk n3\nc1 put x 1\nuntil c1 ok\nrun 1s\n\
             crash n3\n{loss} n3\nrestart n3\nrun 2s\nc2 use n3\nc2 get x --stale\nuntil c2 ok 1\n\
             c1 put x 2\nuntil c1 ok\nrun 1s\nexpect all_servers_catch_up holds\nexpect traffic_is_bounded holds\n"
        );
        lab::testing::play(SYSTEM, &script);
    }
}
