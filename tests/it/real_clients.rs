//! Unmodified `etcdctl` and kazoo against `netsplit serve` and `netsplit test`. `cargo xtask test` installs them and runs these tests.

use std::env;
use std::io::{BufRead as _, BufReader, Write as _};
use std::process::{Child, Command, Output, Stdio};

use crate::command_line::json;
use crate::live::served::Served;

/// A child process that is killed when it is dropped.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

struct Cluster {
    served: Served,
    /// Separated by commas.
    endpoints: String,
}

impl Cluster {
    fn start(system: &str) -> Cluster {
        let served = Served::with_default_timeouts(system, &[]);
        let endpoints = [0, 1, 2].map(|member| served.endpoint(member)).join(",");
        Cluster { served, endpoints }
    }

    /// The timeouts are long enough for a busy machine.
    fn etcdctl(&self, args: &str) -> Command {
        let mut command = Command::new(env::var_os("NETSPLIT_ETCDCTL").unwrap_or_else(|| "etcdctl".into()));
        for (name, _) in env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("ETCDCTL_")) {
            command.env_remove(name);
        }
        command.args(["--endpoints", &self.endpoints, "--dial-timeout=60s", "--command-timeout=60s"]);
        command.args(args.split(' '));
        command
    }

    /// Runs etcdctl with `input`, and returns what it printed, errors included.
    fn run_etcdctl(&self, args: &str, input: &str) -> String {
        let mut command = self.etcdctl(args);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().expect("cannot run etcdctl; put it on the PATH or name it in NETSPLIT_ETCDCTL");
        child.stdin.take().expect("piped").write_all(input.as_bytes()).unwrap();
        let Output { status, stdout, stderr } = child.wait_with_output().unwrap();
        String::from_utf8_lossy(&if status.success() { stdout } else { stderr }).into_owned()
    }
}

#[test]
#[ignore = "needs etcdctl; `cargo xtask test` installs it and runs this test"]
fn etcdctl_keeps_its_keys_leases_and_watch_through_a_leader_crash() {
    let cluster = Cluster::start("etcd");
    let etcdctl = |args: &str| cluster.run_etcdctl(args, "");
    assert_eq!(etcdctl("member list").matches(", started, ").count(), 3);
    assert_eq!(etcdctl("put /app/a 1"), "OK\n");
    let status = etcdctl("endpoint status --cluster");
    assert_eq!((status.lines().count(), status.matches(", true, ").count()), (3, 1), "one leader of three: {status}");
    let mut watch = Running(cluster.etcdctl("watch --prefix /app/ --rev=1").stdout(Stdio::piped()).spawn().unwrap());
    let mut lines = BufReader::new(watch.0.stdout.take().expect("piped")).lines().map(Result::unwrap);
    let mut next_event = || lines.by_ref().take(3).collect::<Vec<_>>().join(" ");
    assert_eq!(next_event(), "PUT /app/a 1");

    let granted = etcdctl("lease grant 600");
    let lease = granted.split(' ').nth(1).expect("a lease id");
    let txn = format!("value(\"/app/a\") = \"1\"\n\nput /app/b 2 --lease={lease}\n\nget /app/a\n\n");
    assert_eq!(cluster.run_etcdctl("txn", &txn), "SUCCESS\n\nOK\n");
    assert_eq!(next_event(), "PUT /app/b 2");

    cluster.served.run("crash leader\nuntil elected\nuntil committed");
    assert_eq!(etcdctl("get --prefix /app/ --order=DESCEND"), "/app/b\n2\n/app/a\n1\n");
    assert_eq!(etcdctl(&format!("lease revoke {lease}")), format!("lease {lease} revoked\n"));
    assert_eq!(next_event(), "DELETE /app/b ");
    assert_eq!(etcdctl("lock job echo locked"), "locked\n");
    let error = etcdctl("get /app/a --rev=1000");
    assert!(error.ends_with("Error: etcdserver: mvcc: required revision is a future revision\n"), "{error}");
}

#[test]
#[ignore = "needs kazoo; `cargo xtask test` installs it and runs this test"]
fn kazoo_keeps_its_session_through_a_leader_crash() {
    let cluster = Cluster::start("zookeeper");
    let mut python = Command::new(env::var_os("NETSPLIT_PYTHON").unwrap_or_else(|| "python3".into()));
    let control = format!("http://{}", cluster.served.control);
    python.args(["-c", include_str!("real_clients/kazoo_session.py"), &cluster.endpoints, &control]);
    let output = python.output().expect("cannot run Python; put python3 on the PATH or name it in NETSPLIT_PYTHON");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

/// The example with which docs/tasks/examples.md starts.
#[test]
#[ignore = "needs kazoo; `cargo xtask test` installs it and runs this test"]
fn netsplit_test_finds_that_kazoos_counter_adds_twice_after_a_lost_reply() {
    let python = env::var("NETSPLIT_PYTHON").unwrap_or_else(|_| "python3".to_owned());
    let example = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/faults/kazoo_counter.py");
    let folder = env::temp_dir().join(format!("netsplit-{}-kazoo-counter", std::process::id()));
    let flags =
        ["--json", "--jobs", "2", "--repeat", "2", "--only", "lose-reply", "--output", folder.to_str().unwrap()];
    // The limits are long enough for a busy machine.
    let limits = ["--runs", "20", "--timeout", "120", "--time-limit", "600"];
    let (report, code) = json(&[&["test", "zookeeper"], &flags[..], &limits[..], &["--", &python, example]].concat());
    let failure = &report["failure"];
    assert_eq!(failure["faults"][0]["fault"], "lose-reply c1 setData /counter #1", "{report}");
    assert_eq!((code, &failure["repeated_failures"]), (Some(1), &2.into()), "{report}");
    let output = std::fs::read_to_string(failure["output"].as_str().expect("a path")).unwrap();
    assert!(output.contains("the counter is 2"), "{output}");
}
