//! The checker's verdict on the history of external clients.

use lab::testing::play;

use super::SYSTEM;

const SESSIONS: &str = "
option clients 0
option external_clients 2
until established
run 1s
c1 connect n1 id 1 timeout 10s
c2 connect n3 id 2 timeout 10s
run 100ms
c2 request 1 multi create /x 1, create -s /x/n- 2
run 100ms
";

#[test]
fn a_stale_read_is_allowed() {
    let lines = "
cut n3 n1
c2 request 2 set /x 2
until c2 ok
c1 request 1 multiRead get /x, get /x/n-0000000000
until c1 ok
expect linearizable holds
";
    let playback = play(SYSTEM, &format!("system zookeeper{SESSIONS}{lines}"));
    assert!(playback.transcript.contains("get /x/n-0000000000 -> 1, 2"), "{}", playback.transcript);
}

#[test]
fn reading_the_write_of_a_failed_multi_is_a_violation() {
    let lines = "
c2 request 2 multi set /x 2, delete /missing
run 100ms
c1 request 1 get /x
until c1 ok
expect multi_is_atomic violated
expect linearizable violated
";
    play(SYSTEM, &format!("system zookeeper\nflaw keeps_halves{SESSIONS}{lines}"));
}
