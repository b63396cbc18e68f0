//! etcd's Lock, Election and Auth services and `/metrics`, through the JSON gateway.

use std::io::{BufRead as _, BufReader};
use std::net::TcpStream;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

use super::served::{Served, read_response, send};
use super::{is_silent, leader_index};

/// The name of the lock or election, "job".
const NAME: &str = "am9i";

fn encode(text: &str) -> String {
    BASE64_STANDARD.encode(text)
}

/// A cluster with the leases 10 to 13, whose keys are `job/a` to `job/d`, and the index of its leader.
fn start() -> (Served, usize) {
    // With the default election timeout, a busy machine causes no elections.
    let served = Served::with_default_timeouts("etcd", &[]);
    let leader = leader_index(&served.state());
    for lease in 10..=13 {
        served.call(leader, "/v3/lease/grant", &json!({"ID": lease, "TTL": 600}));
    }
    (served, leader)
}

fn begin(served: &Served, member: usize, path: &str, request: &Value) -> TcpStream {
    send(served.endpoint(member), &format!("POST /v3/{path}"), "", &request.to_string())
}

fn finish(call: TcpStream) -> Value {
    serde_json::from_str(&read_response(call).1).expect("JSON")
}

/// The messages of a stream.
fn results(stream: TcpStream) -> impl Iterator<Item = Value> {
    let lines = BufReader::new(stream).lines().map(|line| line.expect("a line"));
    lines.filter_map(|line| serde_json::from_str::<Value>(&line).ok()).map(|line| line["result"].clone())
}

/// The changes to the queue, such as "PUT job/a".
fn queue_events(served: &Served, member: usize) -> impl Iterator<Item = String> + use<> {
    let request = json!({"create_request": {"key": encode("job/"), "range_end": encode("job0"), "start_revision": 1}});
    let responses = results(begin(served, member, "watch", &request));
    responses.flat_map(|response| response["events"].as_array().cloned().unwrap_or_default()).map(|event| {
        let key = BASE64_STANDARD.decode(event["kv"]["key"].as_str().expect("a key")).expect("base64");
        format!("{} {}", event["type"].as_str().unwrap_or("PUT"), String::from_utf8_lossy(&key))
    })
}

fn assert_error(response: &Value, code: i32, message: &str) {
    assert_eq!((&response["code"], &response["message"]), (&json!(code), &json!(message)), "{response}");
}

#[test]
fn a_lock_passes_in_order_over_canceled_and_expired_waiters() {
    let (served, leader) = start();
    let mut events = queue_events(&served, leader);
    let mut expect = |event: &str| assert_eq!(events.next().as_deref(), Some(event));
    let follower = (leader + 1) % 3;
    let lock = |member, lease: i64| begin(&served, member, "lock/lock", &json!({"name": NAME, "lease": lease}));
    assert_error(&finish(lock(leader, 99)), 2, "etcdserver: requested lease not found");
    for _repeated in 0..2 {
        assert_eq!(finish(lock(leader, 10))["key"], encode("job/a"));
    }
    expect("PUT job/a");
    let [canceled, expired, last] =
        [(follower, 11, "b"), (leader, 12, "c"), (leader, 13, "d")].map(|(member, lease, key)| {
            let call = lock(member, lease);
            expect(&format!("PUT job/{key}"));
            call
        });
    // The follower has applied the first waiter's key, so that call is waiting. It is the port's only connection.
    served.call(follower, "/v3/kv/range", &json!({"key": NAME}));
    drop(canceled);
    expect("DELETE job/b");
    served.call(leader, "/v3/lease/revoke", &json!({"ID": 12}));
    assert!(is_silent(&expired) && is_silent(&last));
    served.call(leader, "/v3/lock/unlock", &json!({"key": encode("job/a")}));
    assert_error(&finish(expired), 2, "mutex: session is expired");
    assert_eq!(finish(last)["key"], encode("job/d"));

    let key = finish(begin(&served, leader, "lock/lock", &json!({"name": encode("other")})))["key"].clone();
    let lease = served.call(leader, "/v3/kv/range", &json!({"key": key}))["kvs"][0]["lease"].clone();
    assert_eq!(served.call(leader, "/v3/lease/timetolive", &json!({"ID": lease}))["grantedTTL"], "60");
}

#[test]
fn a_waiter_keeps_its_place_when_its_member_crashes() {
    let (served, leader) = start();
    let (follower, mut events) = ((leader + 1) % 3, queue_events(&served, leader));
    let lock = |member, lease: i64| begin(&served, member, "lock/lock", &json!({"name": NAME, "lease": lease}));
    finish(lock(leader, 10));
    let interrupted = lock(follower, 11);
    assert_eq!(events.nth(1).as_deref(), Some("PUT job/b"));
    served.call(follower, "/v3/kv/range", &json!({"key": NAME}));
    served.run(&format!("crash n{0}\nrestart n{0}\nrun 300ms", follower + 1));
    super::assert_closed(interrupted);
    let retry = lock(leader, 11);
    served.call(leader, "/v3/lock/unlock", &json!({"key": encode("job/a")}));
    assert_eq!(finish(retry)["key"], encode("job/b"));
    assert_eq!(events.next().as_deref(), Some("DELETE job/a"));
}

#[test]
fn an_observer_sees_each_leader_and_its_values() {
    let (served, member) = start();
    let call = |method: &str, request: Value| begin(&served, member, &format!("election/{method}"), &request);
    let campaign = |lease: i64, value| call("campaign", json!({"name": NAME, "lease": lease, "value": encode(value)}));
    assert_error(&finish(call("leader", json!({"name": NAME}))), 2, "election: no leader");
    assert_error(&finish(call("resign", json!({}))), 2, "\"leader\" field must be provided");
    let mut observed = results(call("observe", json!({"name": NAME}))).map(|response| response["kv"]["value"].clone());
    let mut expect = |value: &str| assert_eq!(observed.next(), Some(json!(encode(value))));

    let first = finish(campaign(10, "one"))["leader"].clone();
    assert_eq!(first, json!({"name": NAME, "key": encode("job/a"), "rev": "2", "lease": "10"}));
    expect("one");
    let second = campaign(11, "two");
    finish(call("proclaim", json!({"leader": first, "value": encode("proclaimed")})));
    expect("proclaimed");
    assert_eq!(finish(campaign(10, "repeated"))["leader"], first);
    expect("repeated");
    assert!(is_silent(&second));
    finish(call("resign", json!({"leader": first})));
    expect("two");
    assert_eq!(finish(second)["leader"]["key"], encode("job/b"));
    assert_eq!(finish(call("leader", json!({"name": NAME})))["kv"]["value"], encode("two"));
    assert_error(&finish(call("proclaim", json!({"leader": first}))), 2, "election: not leader");
}

#[test]
fn the_gateway_ignores_data_after_the_request_and_authentication_is_off() {
    let (served, leader) = start();
    for rest in [" junk", "{}", "{"] {
        let body = format!(r#"{{"key":"{NAME}"}}{rest}"#);
        assert_eq!(read_response(send(served.endpoint(leader), "POST /v3/kv/put", "", &body)).0, 200, "{body}");
    }
    let response = finish(begin(&served, leader, "auth/authenticate", &json!({"name": "root", "password": "pw"})));
    assert_error(&response, 9, "etcdserver: authentication is not enabled");
}

#[test]
fn metrics_follow_the_leader_and_the_proposals() {
    let (served, leader) = start();
    let metric = |member, name: &str| {
        let text = read_response(send(served.endpoint(member), "GET /metrics", "", "")).1;
        let value = text.lines().find_map(|line| line.strip_prefix(&format!("etcd_server_{name} ")));
        value.and_then(|value| value.parse::<u64>().ok()).unwrap_or_else(|| panic!("{name}: {text}"))
    };
    let follower = (leader + 1) % 3;
    assert_eq!([leader, follower].map(|member| metric(member, "is_leader")), [1, 0]);
    assert_eq!(
        ["has_leader", "proposals_pending", "proposals_failed_total"].map(|name| metric(leader, name)),
        [1, 0, 0]
    );
    let [applied, changes] = ["proposals_applied_total", "leader_changes_seen_total"].map(|name| metric(leader, name));
    assert!(changes > 0);
    served.call(leader, "/v3/kv/put", &json!({"key": NAME}));
    assert_eq!(metric(leader, "proposals_committed_total"), applied + 1);

    served.call(leader, "/v3/maintenance/transfer-leadership", &json!({"targetID": follower + 1}));
    assert_eq!(["is_leader", "leader_changes_seen_total"].map(|name| metric(follower, name)), [1, changes + 1]);
    served.run(&format!("crash n{}\ncrash n{}", leader + 1, (leader + 2) % 3 + 1));
    let put = send(served.endpoint(follower), "POST /v3/kv/put", "grpc-timeout: 50m\r\n", r#"{"key":"eA=="}"#);
    assert_error(&finish(put), 4, "context deadline exceeded");
    assert_eq!(["proposals_pending", "proposals_failed_total"].map(|name| metric(follower, name)), [0, 1]);
}
