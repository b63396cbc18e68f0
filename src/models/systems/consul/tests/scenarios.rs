//! Plays the scenarios and fuzzes the system. `UPDATE_EXPECT=1` rewrites the transcripts.

mod fuzz;

lab::system_tests!(consul::Consul);

#[test]
fn the_leader_refills_a_server_with_an_empty_or_older_disk() {
    for loss in ["wipe n3", "wipe n3 wal", "restore-disk n3"] {
        let script = format!(
            "system consul\nfire n1 election\nuntil elected\nrun 1s\nsave-disk n3\nc1 put x 1\nuntil c1 ok\nrun 1s\n\
             crash n3\n{loss}\nrestart n3\nrun 2s\nc2 use n3\nc2 get x --stale\nuntil c2 ok 1\n\
             c1 put x 2\nuntil c1 ok\nrun 1s\nexpect all_servers_catch_up holds\nexpect traffic_is_bounded holds\n"
        );
        lab::testing::play(SYSTEM, &script);
    }
}

/// Plays `steps` once n1 is the leader. c1 uses n1.
fn play_with_leader(steps: &str) {
    let script = format!("system consul; fire n1 election; until elected; run 1s; {steps}");
    lab::testing::play(SYSTEM, &script.replace("; ", "\n"));
}

/// Steps that expect the leader to list these peers.
fn expect_peers(peers: &str) -> String {
    format!("c1 operator raft list-peers; until c1 idle; expect c1 ok {peers}")
}

#[test]
fn a_server_with_a_new_node_id_rejoins_as_a_non_voter() {
    let (replaced, promoted) = (expect_peers("n1 n2, non-voters n3"), expect_peers("n1 n2 n3"));
    let replacement = format!("restart n3; run 3s; {replaced}; run 6s; {replaced}; run 15s; {promoted}");
    for wipe in ["wipe n3", "wipe n3 node-id"] {
        play_with_leader(&format!("crash n3; {wipe}; {replacement}; crash n3; {wipe}; {replacement}"));
    }
    // The older disk has the first ID.
    play_with_leader(&format!(
        "save-disk n3; crash n3; wipe n3; {replacement}; crash n3; restore-disk n3; {replacement}"
    ));
}

#[test]
fn a_server_that_keeps_its_node_id_stays_a_voter() {
    let voters = expect_peers("n1 n2 n3");
    let replaced = "c1 snapshot save; until c1 ok; crash n3; wipe n3; restart n3; until promoted to voter within 30s";
    for steps in ["crash n3; restart n3", "crash n3; wipe n3 wal; restart n3", "c1 snapshot restore"] {
        play_with_leader(&format!("{replaced}; run 1s; {steps}; run 5s; {voters}"));
    }
}

#[test]
fn one_of_two_voters_is_not_replaced() {
    let (two, three) = (expect_peers("n1 n2"), expect_peers("n1 n3, non-voters n2"));
    play_with_leader(&format!(
        "crash n3; until server removed within 60s; run 1s; crash n2; wipe n2 node-id; restart n2; run 5s; {two}; \
         restart n3; until promoted to voter within 60s; run 3s; {three}"
    ));
}
