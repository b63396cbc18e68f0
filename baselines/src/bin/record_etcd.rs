//! Sends random requests to a real etcd and records its responses for the differential test in `src/models/systems/etcd`.
//! Needs `etcd` on the PATH. The server listens on loopback and is stopped at the end.
//!
//! The requests go to the JSON gateway, since `etcdctl` has no syntax for nested transactions or revision filters.

use std::fmt::Write as _;
use std::io::{Error, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use etcd::Input;
use etcd::store::{
    Alarm, Compare, Deletion, KeyValue, Keys, Operand, Operator, RangeEnd, RangeResult, Request, ResponseBody,
    SortOrder,
};
use machines::Bytes;
use serde_json::{Value, json};
use sim::rng::Rng;

const SEED: u64 = 1;
const PLAIN_REQUESTS: u64 = 599;
const REQUESTS_WITH_OPTIONS: u64 = 1_000;
/// A short lease would expire during the recording, so it comes last.
const LAST_REQUESTS: &[&str] = &[
    "alarm activate NOSPACE",
    "put a 1",
    "txn then put a 1",
    "lease grant 5000 --id=200",
    "del a --from-key",
    "alarm list",
    "alarm disarm NOSPACE",
    "alarm disarm NOSPACE",
    "put a 1",
    "lease grant 1",
];
const TABLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../src/models/systems/etcd/tests/recorded.txt");

struct Server {
    process: Child,
    address: String,
    folder: std::path::PathBuf,
    /// The number of leases without a chosen ID. They get the model's sequential IDs.
    leases: u64,
    revision: u64,
}

impl Drop for Server {
    fn drop(&mut self) {
        let _gone = self.process.kill().and_then(|()| self.process.wait());
        let _gone = std::fs::remove_dir_all(&self.folder);
    }
}

fn free_port() -> Result<u16, Error> {
    Ok(TcpListener::bind("127.0.0.1:0")?.local_addr()?.port())
}

impl Server {
    fn start() -> Result<Server, Error> {
        let folder = std::env::temp_dir().join(format!("netsplit-etcd-{}", std::process::id()));
        let [client, peer] = [free_port()?, free_port()?].map(|port| format!("http://127.0.0.1:{port}"));
        let process = Command::new("etcd")
            .arg("--data-dir")
            .arg(&folder)
            .args(["--listen-client-urls", &client, "--advertise-client-urls", &client])
            .args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer])
            .args(["--initial-cluster", &format!("default={peer}")])
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()?;
        let server = Server { process, address: client.replace("http://", ""), folder, leases: 0, revision: 1 };
        for _ in 0..100 {
            if server.post("kv/range", &json!({"key": "AA=="})).is_ok_and(|answer| answer["header"].is_object()) {
                return Ok(server);
            }
            sleep(Duration::from_millis(100));
        }
        Err(Error::other("the server does not answer"))
    }

    /// Returns the JSON messages that arrive before the server closes the connection or is silent for `timeout`.
    fn exchange(&self, path: &str, body: &Value, timeout: Duration) -> Result<Vec<Value>, Error> {
        let (mut stream, body, mut answer) = (TcpStream::connect(&self.address)?, body.to_string(), Vec::new());
        let head = format!("POST /v3/{path} HTTP/1.0\r\nHost: {}\r\nContent-Length: {}", self.address, body.len());
        stream.write_all(format!("{head}\r\n\r\n{body}").as_bytes())?;
        stream.set_read_timeout(Some(timeout))?;
        let _timed_out = stream.read_to_end(&mut answer);
        Ok(String::from_utf8_lossy(&answer).lines().filter_map(|line| serde_json::from_str(line).ok()).collect())
    }

    fn post(&self, path: &str, body: &Value) -> Result<Value, Error> {
        self.exchange(path, body, Duration::from_secs(10))?.pop().ok_or_else(|| Error::other("no response"))
    }

    fn send(&mut self, request: &Request) -> Result<String, Error> {
        let alarm = |action| ("maintenance/alarm", json!({"action": action, "alarm": "NOSPACE"}));
        let (path, body) = match *request {
            Request::Range(_) => ("kv/range", encode(request)),
            Request::Put(_) => ("kv/put", encode(request)),
            Request::Delete(_) => ("kv/deleterange", encode(request)),
            Request::Txn { .. } => ("kv/txn", encode(request)),
            Request::Compact { revision, .. } => ("kv/compaction", json!({"revision": revision})),
            Request::Grant { ttl, id } => {
                self.leases += u64::from(id.is_none());
                ("lease/grant", json!({"TTL": ttl, "ID": id.unwrap_or(self.leases)}))
            }
            Request::Revoke { lease } => ("lease/revoke", json!({"ID": lease})),
            Request::AlarmRaise(_) => alarm("ACTIVATE"),
            Request::AlarmClear(_) => alarm("DEACTIVATE"),
            Request::AlarmList => alarm("GET"),
            _ => return Err(Error::other(format!("cannot send `{request}`"))),
        };
        let answer = self.post(path, &body)?;
        self.revision = self.revision.max(number(&answer["header"]["revision"]));
        Ok(match answer["error"].as_str() {
            Some(error) => format!("{}: {}", self.revision, error.replace("etcdserver: ", "").replace("mvcc: ", "")),
            None => format!("{}: {}", self.revision, decode(request, &answer).to_record_line()),
        })
    }

    fn watch(&self, keys: &Keys, from: u64, prev_kv: bool) -> Result<String, Error> {
        let request = json!({"create_request": with_keys(keys, json!({"start_revision": from, "prev_kv": prev_kv}))});
        let answers = self.exchange("watch", &request, Duration::from_millis(300))?;
        if let Some(revision) =
            answers.iter().map(|answer| number(&answer["result"]["compact_revision"])).find(|n| *n > 0)
        {
            return Ok(format!("compacted to {revision}"));
        }
        let events = answers.iter().flat_map(|answer| items(&answer["result"]["events"])).map(|event| {
            let (kv, is_delete) = (pair(&event["kv"]), event["type"] == "DELETE");
            let KeyValue { key, value, mod_revision, .. } = &kv;
            let change = if is_delete { format!("del {key}") } else { format!("put {key} {value}") };
            let pairs: Vec<KeyValue> = [kv.clone()].into_iter().chain(event.get("prev_kv").map(pair)).collect();
            let details =
                ResponseBody::Range(RangeResult { count: pairs.len() as u64, pairs, ..RangeResult::default() });
            format!("{mod_revision} {change} {}", if prev_kv { details.to_record_line() } else { String::new() })
        });
        Ok(events.map(|event| event.trim_end().to_owned()).collect::<Vec<_>>().join(", "))
    }
}

fn base64(bytes: &[u8]) -> Value {
    BASE64_STANDARD.encode(bytes).into()
}

/// Adds the fields `key` and `range_end`.
fn with_keys(Keys { key, end }: &Keys, mut fields: Value) -> Value {
    fields["key"] = base64(key);
    fields["range_end"] = match (end, key.iter().rposition(|byte| *byte < 0xff)) {
        (RangeEnd::Exact, _) => base64(&[]),
        (RangeEnd::Prefix, Some(last)) => base64(&[&key[..last], &[key[last] + 1]].concat()),
        (RangeEnd::Prefix | RangeEnd::FromKey, _) => base64(&[0]),
        (RangeEnd::Before(end), _) => base64(end),
    };
    fields
}

fn encode_compare(Compare { keys, operator, operand }: &Compare) -> Value {
    let (target, field, value) = match operand {
        Operand::Create(number) => ("CREATE", "create_revision", json!(number)),
        Operand::Mod(number) => ("MOD", "mod_revision", json!(number)),
        Operand::Version(number) => ("VERSION", "version", json!(number)),
        Operand::Value(value) => ("VALUE", "value", base64(value)),
        Operand::Lease(lease) => ("LEASE", "lease", json!(lease)),
    };
    let result = match operator {
        Operator::Equal => "EQUAL",
        Operator::NotEqual => "NOT_EQUAL",
        Operator::Less => "LESS",
        Operator::Greater => "GREATER",
    };
    with_keys(keys, json!({"target": target, "result": result, field: value}))
}

/// The suffix of the field that holds an operation of a transaction, or its response.
fn operation_name(request: &Request) -> &'static str {
    match request {
        Request::Range(_) => "range",
        Request::Put(_) => "put",
        Request::Delete(_) => "delete_range",
        _ => "txn",
    }
}

fn encode(request: &Request) -> Value {
    let branch = |requests: &[Request]| -> Vec<Value> {
        requests.iter().map(|inner| json!({format!("request_{}", operation_name(inner)): encode(inner)})).collect()
    };
    match request {
        Request::Range(range) => with_keys(
            &range.keys,
            json!({
                "revision": range.revision.unwrap_or(0), "limit": range.limit.unwrap_or(0),
                "sort_order": range.order.map_or(0, |order| if order == SortOrder::Ascend { 1 } else { 2 }),
                "sort_target": format!("{:?}", range.sort_by).to_uppercase(),
                "keys_only": range.keys_only, "count_only": range.count_only,
                "min_mod_revision": range.min_mod_revision, "max_mod_revision": range.max_mod_revision,
                "min_create_revision": range.min_create_revision, "max_create_revision": range.max_create_revision,
            }),
        ),
        Request::Put(put) => json!({
            "key": base64(&put.key), "value": base64(&put.value), "lease": put.lease.unwrap_or(0),
            "prev_kv": put.prev_kv, "ignore_value": put.ignore_value, "ignore_lease": put.ignore_lease,
        }),
        Request::Delete(delete) => with_keys(&delete.keys, json!({"prev_kv": delete.prev_kv})),
        Request::Txn { when, then, otherwise } => {
            let compare: Vec<Value> = when.iter().map(encode_compare).collect();
            json!({"compare": compare, "success": branch(then), "failure": branch(otherwise)})
        }
        _ => Value::Null,
    }
}

/// The gateway writes 64-bit numbers as strings, and leaves out zeros.
fn number(value: &Value) -> u64 {
    value.as_str().and_then(|text| text.parse().ok()).unwrap_or(0)
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn pair(pair: &Value) -> KeyValue {
    let bytes =
        |field: &str| Bytes::from(BASE64_STANDARD.decode(pair[field].as_str().unwrap_or("")).unwrap_or_default());
    KeyValue {
        key: bytes("key"),
        value: bytes("value"),
        create_revision: number(&pair["create_revision"]),
        mod_revision: number(&pair["mod_revision"]),
        version: number(&pair["version"]),
        lease: Some(number(&pair["lease"])).filter(|lease| *lease > 0),
    }
}

fn decode(request: &Request, answer: &Value) -> ResponseBody {
    let pairs = |field: &str| items(&answer[field]).map(pair).collect();
    match request {
        Request::Range(_) => {
            let (count, more) = (number(&answer["count"]), answer["more"] == true);
            ResponseBody::Range(RangeResult { pairs: pairs("kvs"), count, more, ..RangeResult::default() })
        }
        Request::Put(_) => {
            answer.get("prev_kv").map_or(ResponseBody::Done, |kv| ResponseBody::Replaced(pair(kv).into()))
        }
        Request::Delete(_) => {
            ResponseBody::Deleted(Deletion { count: number(&answer["deleted"]), previous: pairs("prev_kvs") })
        }
        Request::Txn { then, otherwise, .. } => {
            let succeeded = answer["succeeded"] == true;
            let branch = if succeeded { then } else { otherwise };
            let responses = branch.iter().zip(items(&answer["responses"]));
            let responses =
                responses.map(|(inner, answer)| decode(inner, &answer[format!("response_{}", operation_name(inner))]));
            ResponseBody::Txn { succeeded, responses: responses.collect() }
        }
        Request::Grant { .. } => ResponseBody::Granted { lease: number(&answer["ID"]), ttl: number(&answer["TTL"]) },
        Request::AlarmRaise(_) | Request::AlarmClear(_) | Request::AlarmList => {
            ResponseBody::Alarms(items(&answer["alarms"]).map(|_| Alarm::default()).collect())
        }
        _ => ResponseBody::Done,
    }
}

/// Samples a request; most are valid.
fn sample_request(rng: &mut Rng, revision: u64, leases: u64, ordinal: u64) -> String {
    let keys = ["a", "ab", "b", "c"];
    let (key, other) = (*rng.choose(&keys), *rng.choose(&keys));
    let prefix = if rng.chance(30) { " --prefix" } else { "" };
    let past = rng.below(revision + 2) + 1;
    let lease = rng.below(leases + 1) + 1;
    match rng.below(24) {
        0..=6 => format!("put {key} {ordinal}"),
        7 => format!("put {key} {ordinal} --lease={lease}"),
        8 | 9 => format!("get {key}{prefix}"),
        10..=12 => format!("get {key}{prefix} --rev={past}"),
        13 | 14 => format!("del {key}{prefix}"),
        15 => format!("compact {}", past.saturating_sub(rng.below(20)).max(1)),
        16 => format!("lease grant {}", rng.choose(&[1_000, 5_000])),
        17 => format!("lease revoke {lease}"),
        18 | 19 => format!("watch {key}{prefix} --rev={past}"),
        20 => format!("txn create {key} = 0 then put {key} {ordinal}, get {key} else get {key}{prefix}"),
        21 => format!(
            "txn mod {key} = {past}, version {other} = 1 then del {key} else put {key} {ordinal}, put {other} {ordinal}"
        ),
        22 => format!("txn version {key} = {} then put {key} {ordinal}, del {other} else get {other}", rng.below(4)),
        _ => format!("txn create {key} = {past} then get {key} else del {key}, get {other}"),
    }
}

/// Returns one of the texts `percent` times in a hundred, and otherwise nothing.
fn maybe(rng: &mut Rng, percent: u64, texts: &[&str]) -> String {
    if rng.chance(percent) { (*rng.choose(texts)).to_owned() } else { String::new() }
}

fn sample_key(rng: &mut Rng) -> &'static str {
    if rng.chance(1) { "$''" } else { rng.choose::<&str>(&["a", "ab", r"$'a\xff'", "b", "c", r"$'\xff'"]) }
}

fn sample_keys(rng: &mut Rng, range_percent: u64) -> String {
    let key = sample_key(rng);
    let end = maybe(rng, range_percent, &[" --prefix", " --from-key", " --from-key", " b", " z"]);
    if key == "$''" { key.to_owned() } else { format!("{key}{end}") }
}

/// Samples a range, put, delete or transaction with random options.
fn sample_operation(rng: &mut Rng, revision: u64, depth: u64) -> String {
    let (recent, value) = (revision + 1 - rng.below(12), *rng.choose(&["1", "2", "$''", r"$'\x00\n'"]));
    match rng.below(if depth < 2 { 13 } else { 9 }) {
        0..=3 => {
            let bounds = ["rev", "rev", "min-mod-rev", "max-mod-rev", "min-create-rev", "max-create-rev"];
            let bound = format!(" --{}={recent}", rng.choose(&bounds));
            let flags = [
                maybe(rng, 40, &[&bound]),
                maybe(rng, 50, &[" --limit=1", " --limit=2"]),
                maybe(rng, 40, &[" --sort-by=VERSION", " --sort-by=CREATE", " --sort-by=MODIFY", " --sort-by=VALUE"]),
                maybe(rng, 40, &[" --order=ASCEND", " --order=DESCEND"]),
                maybe(rng, 25, &[" --keys-only", " --count-only"]),
            ];
            format!("get {}{}", sample_keys(rng, 85), flags.concat())
        }
        4..=7 => {
            let value = if rng.chance(12) { maybe(rng, 15, &["1"]) + " --ignore-value" } else { value.to_owned() };
            let flags = [
                maybe(rng, 25, &[" --lease=100", " --lease=101"]),
                maybe(rng, 12, &[" --ignore-lease"]),
                maybe(rng, 40, &[" --prev-kv"]),
            ];
            format!("put {} {}{}", sample_key(rng), value.trim(), flags.concat())
        }
        8 => format!("del {}{}", sample_keys(rng, 30), maybe(rng, 50, &[" --prev-kv"])),
        _ => {
            let compare = |rng: &mut Rng| {
                let (target, operand) = match rng.below(5) {
                    0 => ("create", rng.choose(&[0, recent]).to_string()),
                    1 => ("mod", rng.choose(&[0, recent]).to_string()),
                    2 => ("version", rng.choose(&[-1, 0, 1, 2]).to_string()),
                    3 => ("value", value.to_owned()),
                    _ => ("lease", rng.choose(&[0, 100]).to_string()),
                };
                format!("{target} {} {} {operand}", sample_keys(rng, 30), rng.choose(&["=", "!=", "<", ">"]))
            };
            let when: Vec<String> = (0..rng.below(3)).map(|_| compare(rng)).collect();
            let mut branch =
                || (0..rng.below(4)).map(|_| sample_operation(rng, revision, depth + 1)).collect::<Vec<_>>();
            let txn = format!("txn {} then {} else {}", when.join(", "), branch().join(", "), branch().join(", "));
            if depth == 0 { txn } else { format!("( {txn} )") }
        }
    }
}

fn sample_request_with_options(rng: &mut Rng, revision: u64) -> String {
    match rng.below(50) {
        0 | 1 => format!("lease grant 5000 --id={}", 100 + rng.below(2)),
        2 => format!("lease revoke {}", 100 + rng.below(2)),
        3 => format!("compact {}", revision - rng.below(12)),
        4 | 5 => format!("watch {} --rev={} --prev-kv", rng.choose(&["a --prefix", "b z"]), revision - rng.below(6)),
        _ => sample_operation(rng, revision, 0),
    }
}

fn main() -> Result<(), Error> {
    let mut server = Server::start()?;
    let version = server.post("maintenance/status", &json!({}))?;
    let mut table = format!("# What etcd answered to requests drawn from seed {SEED}, and at which revision.\n");
    let _ = writeln!(table, "# etcd version: {}", version["version"].as_str().unwrap_or_default());
    let (mut rng, mut last_requests) = (Rng::new(SEED), LAST_REQUESTS.iter());
    for ordinal in 0.. {
        let line = if ordinal < PLAIN_REQUESTS {
            sample_request(&mut rng, server.revision, server.leases, ordinal)
        } else if ordinal < PLAIN_REQUESTS + REQUESTS_WITH_OPTIONS {
            sample_request_with_options(&mut rng, server.revision).split_whitespace().collect::<Vec<_>>().join(" ")
        } else if let Some(line) = last_requests.next() {
            (*line).to_owned()
        } else {
            break;
        };
        let answer = match Input::parse(&line) {
            Ok(Input::Watch { keys, from, options, .. }) => server.watch(&keys, from, options.prev_kv)?,
            _ => server.send(&Request::parse(&line).map_err(|error| Error::other(format!("{line}: {error}")))?)?,
        };
        let _ = writeln!(table, "{line} -> {answer}");
    }
    std::fs::write(TABLE, table)
}
