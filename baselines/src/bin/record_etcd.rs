//! Sends random requests to a real etcd and records its responses for the differential test in `src/systems/etcd`.
//! Needs `etcd` and `etcdctl` on the PATH. The server listens on loopback and is stopped at the end.

use std::fmt::Write as _;
use std::io::{Error, Write as _};
use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use etcd::store::{Compare, CompareTarget, KeyValue, Request, ResponseBody, StoreError};
use serde_json::Value;
use sim::rng::Rng;

const SEED: u64 = 1;
const REQUESTS: u64 = 600;
const LAST: u64 = REQUESTS - 1;
const TABLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../src/systems/etcd/tests/recorded.txt");

struct Server {
    process: Child,
    address: String,
    folder: std::path::PathBuf,
    /// The ids of the granted leases, in order.
    leases: Vec<u64>,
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
        let mut server = Server { process, address: client, folder, leases: Vec::new() };
        for _ in 0..100 {
            if server.ctl(&["endpoint", "health"], "", None)?.0.contains("\"health\":true") {
                return Ok(server);
            }
            sleep(Duration::from_millis(100));
        }
        Err(Error::other("the server does not answer"))
    }

    /// Runs etcdctl and returns its standard output and standard error.
    fn ctl(&mut self, args: &[&str], input: &str, kill_after: Option<Duration>) -> Result<(String, String), Error> {
        let mut child = Command::new("etcdctl")
            .env("ETCDCTL_API", "3")
            .args(["--endpoints", &self.address, "--write-out", "json"])
            .args(args)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()?;
        if let Some(mut pipe) = child.stdin.take() {
            pipe.write_all(input.as_bytes())?;
        }
        if let Some(kill_after) = kill_after {
            sleep(kill_after);
            let _ended = child.kill();
        }
        let output = child.wait_with_output()?;
        let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
        Ok((text(&output.stdout), text(&output.stderr)))
    }

    /// Maps the model's lease number to the server's lease id.
    fn lease_id(&self, lease: u64) -> String {
        let known = usize::try_from(lease).ok().and_then(|lease| self.leases.get(lease.checked_sub(1)?));
        format!("{:x}", known.unwrap_or(&1))
    }

    fn pairs(&self, answer: &Value) -> Vec<KeyValue> {
        let number = |pair: &Value, field: &str| pair[field].as_u64().unwrap_or(0);
        let pair = |pair: &Value| KeyValue {
            key: word(&pair["key"]),
            value: word(&pair["value"]),
            create_revision: number(pair, "create_revision"),
            mod_revision: number(pair, "mod_revision"),
            version: number(pair, "version"),
            lease: self.leases.iter().position(|lease| *lease == number(pair, "lease")).map(|index| index as u64 + 1),
        };
        answer["kvs"].as_array().into_iter().flatten().map(pair).collect()
    }

    fn send(&mut self, request: &Request) -> Result<(Option<u64>, ResponseBody), Error> {
        let mut input = String::new();
        let line = match request {
            Request::Txn { when, then, otherwise } => {
                input = self.txn_input(when, then, otherwise);
                "txn".to_owned()
            }
            Request::Put { key, value, lease: Some(lease) } => {
                format!("put {key} {value} --lease={}", self.lease_id(*lease))
            }
            Request::Revoke { lease } => format!("lease revoke {}", self.lease_id(*lease)),
            other => other.to_string(),
        };
        let (stdout, stderr) = self.ctl(&line.split(' ').collect::<Vec<_>>(), &input, None)?;
        let errors = [
            StoreError::Compacted,
            StoreError::FutureRevision,
            StoreError::DuplicateKey,
            StoreError::LeaseNotFound,
            StoreError::NoSpace,
        ];
        if let Some(error) = errors.into_iter().find(|error| stderr.contains(error.short_message())) {
            return Ok((None, ResponseBody::Refused(error)));
        }
        let answer: Value = serde_json::from_str(&stdout).unwrap_or_default();
        let revision = answer["header"]["revision"].as_u64().or(answer["revision"].as_u64());
        let body = match request {
            Request::Range(_) => ResponseBody::Range(self.pairs(&answer)),
            Request::Delete(_) => ResponseBody::Deleted(answer["deleted"].as_u64().unwrap_or(0)),
            Request::Grant { .. } => {
                self.leases.push(answer["ID"].as_u64().unwrap_or(0));
                ResponseBody::Granted { lease: self.leases.len() as u64, ttl: answer["TTL"].as_u64().unwrap_or(0) }
            }
            Request::Txn { .. } => {
                let answers = answer["responses"].as_array().into_iter().flatten().map(|answer| {
                    let answer = &answer["Response"];
                    if answer["ResponseRange"].is_object() {
                        ResponseBody::Range(self.pairs(&answer["ResponseRange"]))
                    } else if answer["ResponseDeleteRange"].is_object() {
                        ResponseBody::Deleted(answer["ResponseDeleteRange"]["deleted"].as_u64().unwrap_or(0))
                    } else {
                        ResponseBody::Done
                    }
                });
                let answers = answers.collect();
                ResponseBody::Txn { succeeded: answer["succeeded"].as_bool().unwrap_or(false), responses: answers }
            }
            _ => ResponseBody::Done,
        };
        Ok((revision, body))
    }

    /// Formats a transaction for etcdctl: three sections, each followed by an empty line.
    fn txn_input(&self, when: &[Compare], then: &[Request], otherwise: &[Request]) -> String {
        let mut text = String::new();
        for Compare { target, key, number } in when {
            let target = match target {
                CompareTarget::Create => "create",
                CompareTarget::Mod => "mod",
                CompareTarget::Version => "ver",
            };
            let _ = writeln!(text, "{target}(\"{key}\") = \"{number}\"");
        }
        for part in [then, otherwise] {
            text.push('\n');
            part.iter().for_each(|request| {
                let _ = writeln!(text, "{request}");
            });
        }
        text + "\n"
    }

    fn watch(&mut self, line: &str) -> Result<String, Error> {
        let args: Vec<&str> = line.split(' ').collect();
        let (stdout, _) = self.ctl(&args, "", Some(Duration::from_millis(250)))?;
        let answer: Value = stdout.lines().next().and_then(|line| serde_json::from_str(line).ok()).unwrap_or_default();
        if let Some(revision) = answer["CompactRevision"].as_u64().filter(|revision| *revision > 0) {
            return Ok(format!("compacted to {revision}"));
        }
        let events = answer["Events"].as_array().into_iter().flatten().map(|event| {
            let (key, revision) = (word(&event["kv"]["key"]), &event["kv"]["mod_revision"]);
            if event["type"] == 1 {
                format!("{revision} del {key}")
            } else {
                format!("{revision} put {key} {}", word(&event["kv"]["value"]))
            }
        });
        Ok(events.collect::<Vec<_>>().join(", "))
    }
}

fn word(text: &Value) -> std::sync::Arc<str> {
    let bytes = BASE64_STANDARD.decode(text.as_str().unwrap_or_default()).unwrap_or_default();
    String::from_utf8_lossy(&bytes).into()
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

fn main() -> Result<(), Error> {
    let mut server = Server::start()?;
    let version = server.ctl(&["version"], "", None)?.0;
    let mut table = format!("# What etcd answered to requests drawn from seed {SEED}, and at which revision.\n");
    let _ = writeln!(table, "# {}", version.lines().next().unwrap_or_default());
    let (mut rng, mut revision) = (Rng::new(SEED), 1);
    for ordinal in 0..REQUESTS {
        // A short lease would expire during the recording, so it comes last.
        let line = match ordinal {
            LAST => "lease grant 1".to_owned(),
            _ => sample_request(&mut rng, revision, server.leases.len() as u64, ordinal),
        };
        let answer = if line.starts_with("watch") {
            server.watch(&line)?
        } else {
            let request = Request::parse(&line).map_err(|error| Error::other(error.to_string()))?;
            let (now, body) = server.send(&request)?;
            revision = now.unwrap_or(revision);
            format!("{revision}: {}", body.to_record_line())
        };
        let _ = writeln!(table, "{line} -> {answer}");
    }
    std::fs::write(Path::new(TABLE), table)
}
