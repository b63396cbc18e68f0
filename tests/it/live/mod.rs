//! Tests of `netsplit serve`: its arguments, the control endpoint, the gates on its sockets, and its recordings.

mod etcd_services;
pub mod served;
#[cfg(unix)]
mod test_command;
mod zookeeper;

use std::io::{BufRead as _, BufReader, ErrorKind, Read as _};
use std::net::TcpStream;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

use self::served::{Served, connect, read_response, send};
use super::command_line::{self, netsplit, write_script};

#[cfg(unix)]
fn put(served: &Served, member: usize, key: &[u8], value: &[u8]) {
    let request = json!({"key": BASE64_STANDARD.encode(key), "value": BASE64_STANDARD.encode(value)});
    served.call(member, "/v3/kv/put", &request);
}

fn get(served: &Served, member: usize, key: &[u8]) -> Vec<u8> {
    let response = served.call(member, "/v3/kv/range", &json!({"key": BASE64_STANDARD.encode(key)}));
    BASE64_STANDARD.decode(response["kvs"][0]["value"].as_str().expect("a value")).expect("base64")
}

/// The index of the member that an answer names as the leader.
fn leader_index(answer: &Value) -> usize {
    answer["leader"].as_str().and_then(|name| name[1..].parse::<usize>().ok()).expect("a leader") - 1
}

/// Whether the server has neither sent anything nor closed the connection.
fn is_silent(stream: &TcpStream) -> bool {
    stream.set_nonblocking(true).expect("the socket is open");
    let is_silent = stream.peek(&mut [0]).is_err_and(|error| error.kind() == ErrorKind::WouldBlock);
    stream.set_nonblocking(false).expect("the socket is open");
    is_silent
}

fn assert_closed(mut stream: TcpStream) {
    let read = stream.read(&mut [0]).map_err(|error| error.kind());
    assert!(matches!(read, Ok(0) | Err(ErrorKind::ConnectionReset)), "{read:?}");
}

#[test]
fn invalid_arguments_are_reported_with_a_hint() {
    let held = write_script("live-held", "system etcd\nrun 1s\nhold\n");
    let taken = std::net::TcpListener::bind("127.0.0.1:0").expect("a free port");
    let port = taken.local_addr().expect("an address").port().to_string();
    for (arguments, expected) in [
        (&["raft"][..], "raft cannot serve real clients"),
        (&["raft/opening"], "etcd and zookeeper"),
        (&["etdc"], "did you mean `etcd`?"),
        (&["etcd", "--clients", "5000"], "--clients 5000: error"),
        (&["etcd", "--record-budget", "1GiB"], "8KiB to 128MiB"),
        (&["etcd", "--connections", "5"], "no limit on connections"),
        (&["etcd", "--advertise", "http://netsplit"], "without a scheme"),
        (&["etcd", "--advertise", "0.0.0.0"], "--address sets where to listen"),
        (&["etcd", "--advertise", "netsplit:65535"], "above 65535"),
        (&["etcd", "--allow-host", "netsplit:80"], "expected a host name"),
        (&[&held, "--port", "0"], ":3:1: error: a live cluster cannot be held"),
        (&["etcd", "--port", &port], "--port 0 picks free ports"),
    ] {
        let output = netsplit(&[&["serve", "--no-browser"], arguments].concat());
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(2) && error.contains(expected), "{arguments:?}: {error}");
    }
}

#[test]
fn requests_run_script_lines_and_report_errors() {
    let served = Served::start("etcd", &["--option", "clients=1"]);
    // It waits to the end of the test, and blocks no other request.
    let waiting = send(&served.control, "POST /do", "", "run 1h");
    let old_leader = served.state()["leader"].clone();
    served.run("crash leader");
    let answer = served.run("until elected");
    assert!(answer["leader"].is_string() && answer["leader"] != old_leader, "{answer}");
    let state = served.state();
    assert_eq!(state["faults"], json!([format!("crash {}", old_leader.as_str().expect("a name"))]));
    assert_eq!(state["nodes"][leader_index(&json!({"leader": old_leader}))]["health"], "crashed");

    let answer = served.run("c1 put x 1\nuntil c1 ok\nc1 get x\nuntil c1 ok 1\nresume leader");
    assert_eq!(answer["results"][3]["result"], "c1 get x -> 1");
    assert!(answer["results"][4]["no_effect"].as_str().is_some_and(|reason| reason.contains("not paused")), "{answer}");

    for (lines, status, line, expected) in [
        ("pause leader\ncrsh n1", 400, 2, "did you mean `crash`?"),
        ("pause leader\ncrash n9", 400, 2, "unknown node `n9`"),
        ("hold", 400, 1, "cannot be held"),
        ("\noption members 5", 400, 2, "--option"),
        ("c2 put x 1", 400, 1, "external client"),
        ("external put x 1", 400, 1, "external client"),
        ("expect linearizable holds", 400, 1, "netsplit play"),
        ("", 400, 1, "no script line"),
        ("until c1 failed", 409, 1, "can no longer become true: c1 get x -> 1"),
        ("expect no leader\npause leader", 409, 1, "the leader is"),
        ("run 1ms\nuntil no leader within 10ms\npause leader", 409, 2, "timed out after 10ms"),
        (&"#".repeat(70_000), 413, 0, "64 KiB"),
    ] {
        let (actual, answer) = served.post(lines);
        assert_eq!(
            (actual, &answer["ok"], &answer["error"]["line"]),
            (status, &json!(false), &json!(line)),
            "{answer}"
        );
        assert!(answer["error"].to_string().contains(expected), "{answer}");
    }
    assert_eq!(served.state()["faults"], state["faults"], "no line of a refused request, or after a failure, ran");
    assert!(is_silent(&waiting));
}

#[test]
fn foreign_hosts_and_origins_are_refused() {
    let served = Served::start("etcd", &[]);
    let status = |request, headers: &str| read_response(send(&served.control, request, headers, "pause n1")).0;
    for headers in [
        "Host: example.com\r\n",
        "Origin: http://example.com\r\n",
        "Origin: null\r\n",
        "Origin: http://127.0.0.1:1\r\n",
    ] {
        for request in ["POST /do", "GET /state", "GET /script", "GET /events", "GET /"] {
            assert_eq!(status(request, headers), 403, "{request} {headers}");
        }
    }
    assert_eq!(status("GET /do", ""), 405);
    assert_eq!(served.state()["faults"], json!([]));
    assert_eq!(status("POST /do", &format!("Origin: http://{}\r\n", served.control)), 200);
}

#[test]
fn the_advertised_address_is_listed_and_allowed_hosts_are_accepted() {
    let served = Served::start("etcd", &["--clients", "2", "--advertise", "netsplit:7000", "--allow-host", "alias"]);
    assert_eq!(served.ready["clients"]["c2"], json!(["netsplit:7003", "netsplit:7004", "netsplit:7005"]));
    assert_eq!(served.state()["endpoints"][1]["address"], "netsplit:7001");
    for (host, status) in [("netsplit:1", 200), ("alias", 200), ("other", 403)] {
        assert_eq!(read_response(send(&served.control, "GET /state", &format!("Host: {host}\r\n"), "")).0, status);
    }

    let served = Served::start("etcd", &["--advertise", "netsplit"]);
    let local = served.endpoint(0).replace("netsplit", "127.0.0.1");
    let (_, members) = read_response(send(&local, "POST /v3/cluster/member/list", "", "{}"));
    assert!(members.contains(&format!("\"http://{}\"", served.endpoint(0))), "{members}");
}

#[test]
fn a_member_crashes_before_its_answer_and_impossible_crash_points_are_refused() {
    let served = Served::start("etcd", &[]);
    for (line, expected) in [
        ("crash n1 before ClientRequest", "no member sends this message"),
        ("crash leader before Events", "only to simulated clients"),
        ("crash n1 before Write", "no member sends this message"),
        ("pause c1 before sync", "has no disk"),
        ("crash c1 before App", "is an external client"),
        ("crash n1 before nothing", "netsplit list etcd"),
    ] {
        let (status, answer) = served.post(line);
        assert!(status == 400 && answer["error"].to_string().contains(expected), "{line}: {answer}");
    }
    let leader =
        leader_index(&served.run("crash n1 before write\npause c1 before answer\nheal\ncrash leader before answer"));
    assert_closed(send(served.endpoint(leader), "POST /v3/kv/put", "", r#"{"key": "eA==", "value": "MQ=="}"#));
    assert_eq!(served.state()["nodes"][leader]["health"], "crashed");
    assert!(served.get("/script").contains(" before ClientResponse\n"));
    let leader = leader_index(&served.run("until elected\nrun 50ms"));
    assert_eq!(get(&served, leader, b"x"), b"1");
    assert!(command_line::json(&["list", "etcd", "--json"]).0[0]["messages"].to_string().contains("ClientResponse"));
}

#[test]
fn faults_reach_the_sockets() {
    let served = Served::start("etcd", &["--clients", "2"]);
    let address = served.endpoint(0);
    let version = |address| send(address, "GET /version", "", "");
    for (fault, repair) in [("pause n1", "resume n1"), ("cut c1 -> n1", "heal"), ("cut n1 -> c1", "heal")] {
        served.run(fault);
        let stalled = version(address);
        served.run("run 50ms");
        assert!(is_silent(&stalled), "{fault}");
        if fault.starts_with("cut") {
            let other_application = served.ready["clients"]["c2"][0].as_str().expect("an endpoint");
            assert_eq!(read_response(version(other_application)).0, 200);
        }
        served.run(repair);
        assert_eq!(read_response(stalled).0, 200, "{fault}");
    }

    // Connections are accepted in order, so the answer on a later one shows that this one has been accepted.
    let accepted = || {
        let idle = connect(address);
        assert_eq!(read_response(version(address)).0, 200);
        idle
    };
    let idle = accepted();
    served.run("crash n1");
    assert_closed(idle);
    assert_eq!(TcpStream::connect(address).map_err(|error| error.kind()).err(), Some(ErrorKind::ConnectionRefused));
    served.run("restart n1");

    for (fault, repair) in [("crash n1 power", "restart n1"), ("isolate n1\ncrash n1\nrestart n1", "heal")] {
        let idle = accepted();
        served.run(&format!("{fault}\nrun 50ms"));
        assert!(is_silent(&idle), "{fault}");
        served.run(repair);
        assert_closed(idle);
    }
}

#[test]
#[cfg(unix)]
fn a_recording_replays_to_the_same_trace_and_is_checked() {
    let file = write_script("live-recording", "");
    let mut served = Served::start("etcd", &["--record", &file]);
    let value = b"two \"words\"\n\xff\x00";
    put(&served, leader_index(&served.state()), b"key", value);
    let leader = leader_index(&served.run("crash leader\nuntil elected\nrun 50ms"));
    assert_eq!(get(&served, leader, b"key"), value);
    let so_far = write_script("live-so-far", &served.get("/script"));
    put(&served, leader, b"key", b"second");
    let output = served.stop("TERM");
    assert!(output.status.success() && output.stdout.is_empty(), "{output:?}");

    for path in [&so_far, &file] {
        let (report, code) = command_line::json(&["play", path, "--json"]);
        let hash_line = format!("\ntrace-hash {}\n", report["trace_hash"].as_str().expect("a hash"));
        assert!(code == Some(0) && std::fs::read_to_string(path).expect("a file").ends_with(&hash_line), "{report}");
    }
    let (report, code) = command_line::json(&["check", &file, "--json"]);
    assert_eq!((&report["verdict"], &report["operations"], code), (&json!("linearizable"), &json!(3), Some(0)));

    let edited = std::fs::read_to_string(&file).expect("a file").replace("second", "edited");
    let output = netsplit(&["play", &write_script("live-edited", &edited)]);
    assert!(
        output.status.code() == Some(1) && String::from_utf8_lossy(&output.stderr).contains("trace hash"),
        "{output:?}"
    );

    // Across releases, another hash is only a warning. The first releases did not name themselves.
    let own_line = format!("# Recorded by {}", String::from_utf8_lossy(&netsplit(&["--version"]).stdout));
    for (line, release) in [("# Recorded by netsplit 0.0.9 (01234567)\n", "0.0.9"), ("", "an earlier release")] {
        let output = netsplit(&["play", &write_script("live-other-release", &edited.replace(&own_line, line))]);
        let warns = String::from_utf8_lossy(&output.stderr).contains(&format!("as recorded by {release}"));
        assert!(output.status.success() && warns, "{output:?}");
    }
}

#[test]
#[cfg(unix)]
fn recording_stops_at_its_budget_and_the_cluster_goes_on() {
    let file = write_script("live-budget", "");
    let mut served = Served::start("etcd", &["--record", &file, "--record-budget", "8KiB"]);
    let leader = leader_index(&served.state());
    for byte in b'a'..=b'e' {
        put(&served, leader, b"key", &[byte; 3_000]);
    }
    assert_eq!(get(&served, leader, b"key"), [b'e'; 3_000]);
    assert_eq!(served.state()["recording"]["active"], false);
    assert!(served.get("/events").ends_with("event: end\ndata: budget\n\n"));
    let script = served.get("/script");
    let output = served.stop("INT");
    assert!(
        output.status.success() && String::from_utf8_lossy(&output.stderr).contains("budget of 8 KiB"),
        "{output:?}"
    );
    assert!(script.len() <= 8 << 10 && script == std::fs::read_to_string(&file).expect("a file"));
    let transcript = String::from_utf8(netsplit(&["play", &file]).stdout).expect("text");
    assert!(transcript.contains("as recorded\nlinearizable: no violation found in 2 "), "{transcript}");
}

#[test]
fn the_lines_of_a_script_run_at_their_times_and_are_streamed() {
    let script = "system etcd\noption members 5\nat 120ms\npause n5\nexpect linearizable holds\nrun 30ms\nresume n5\n";
    let served = Served::start(&write_script("live-script", script), &[]);
    assert_eq!(served.ready["endpoints"].as_array().map(Vec::len), Some(5));
    let events = BufReader::new(send(&served.control, "GET /events", "", "")).lines().map(|line| line.expect("a line"));
    let data = events.filter_map(|line| line.strip_prefix("data: ").map(str::to_owned));
    let before: Vec<String> = data.take_while(|line| line != "resume n5").collect();
    assert!(before.contains(&"option members 5".to_owned()), "{before:?}");
    assert!(before.windows(2).any(|pair| pair[0].starts_with("at 120ms") && pair[1] == "pause n5"), "{before:?}");
    assert!(before.last().is_some_and(|line| line.starts_with("at 150ms")), "{before:?}");
}

#[test]
fn only_a_recording_may_exceed_the_size_limit_of_scripts() {
    let padding = format!("# {}\n", "padding ".repeat(1_000)).repeat(1_100);
    assert!(netsplit::play(&format!("system etcd\n{padding}")).is_err_and(|error| error.message.contains("1 MiB")));
    let recording = write_script("live-large", &format!("system etcd\noption external_clients 1\n{padding}run 1ms\n"));
    assert_eq!(command_line::json(&["play", &recording, "--json"]).0["virtual_ms"], 1.0);
}
