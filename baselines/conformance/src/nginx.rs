//! The experiments on nginx as a load balancer. Its three instances are nginx processes too.

use std::process::Command;
use std::time::Duration;
use std::{fs, thread};

use crate::cluster::{Run, STATUS_TIMEOUT};
use crate::comparison::failed_share;
use crate::net::{SERVER_IP, between, free_ports, http};
use crate::probes::{Sample, wait_for};
use crate::process::{Process, program};
use crate::{Product, Result};

pub const PRODUCT: Product = Product {
    name: "nginx",
    version,
    experiments: &[
        ("Kill an instance", |run| kill_instance(run, &DEFAULTS)),
        ("Kill an instance, with least_conn", |run| {
            kill_instance(run, &Settings { policy: "least_conn;", ..DEFAULTS })
        }),
        ("Kill an instance, with consistent hashing", |run| {
            kill_instance(run, &Settings { policy: "hash $uri consistent;", ..DEFAULTS })
        }),
        ("Kill an instance, without ejection", |run| {
            kill_instance(run, &Settings { server: "max_fails=0", ..DEFAULTS })
        }),
        ("Kill an instance, without retries", |run| {
            kill_instance(run, &Settings { location: "proxy_next_upstream off;", ..DEFAULTS })
        }),
        ("Kill an instance, without either", |run| {
            kill_instance(run, &Settings { server: "max_fails=0", location: "proxy_next_upstream off;", ..DEFAULTS })
        }),
    ],
    parallel_clusters: 4,
    can_be_served: false,
};

const REQUESTS: u64 = 300;
const REQUEST_INTERVAL: Duration = Duration::from_millis(10);

/// Additions to the balancer's `upstream` block, to each of its `server` lines, and to its `location` block.
struct Settings {
    policy: &'static str,
    server: &'static str,
    location: &'static str,
}

const DEFAULTS: Settings = Settings { policy: "", server: "", location: "" };

fn nginx() -> Command {
    program("nginx", "NETSPLIT_NGINX")
}

fn version() -> Result<String> {
    let hint = "Install it with `apt-get install nginx`, then put it on the PATH or set NETSPLIT_NGINX.";
    let output = nginx().arg("-v").output().map_err(|error| format!("cannot run nginx: {error}. {hint}"))?;
    let text = String::from_utf8_lossy(&output.stderr);
    Ok(between(&text, "nginx/", "\n").ok_or("nginx printed no version")?.to_owned())
}

fn succeeds(port: u16, path: &str) -> bool {
    matches!(http(port, "GET", path, "", STATUS_TIMEOUT), Ok((200, _)))
}

/// Starts a single process, which keeps all its files in the run's folder.
fn start(run: &Run, port: u16, upstream: &str, location: &str) -> Result<Process> {
    let paths =
        ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(|name| format!("{name}_temp_path temp;")).concat();
    let server = format!("server {{ listen {SERVER_IP}:{port}; location / {{ {location} }} }}");
    let process = format!("daemon off; master_process off; pid {port}.pid; events {{}}");
    let file = run.folder.join(format!("{port}.conf"));
    fs::write(&file, format!("{process} http {{ access_log off; {paths} {upstream} {server} }}"))?;

    let process = run.spawn("nginx", nginx().args(["-e", "stderr", "-p"]).arg(&run.folder).arg("-c").arg(file))?;
    wait_for("nginx", || succeeds(port, "/"))?;
    Ok(process)
}

fn kill_instance(run: &Run, Settings { policy, server, location }: &Settings) -> Result<Vec<Sample>> {
    let [balancer_port, ports @ ..] = free_ports::<4>()?;
    let instances = ports.iter().map(|port| start(run, *port, "", "return 200;")).collect::<Result<Vec<_>>>()?;
    let servers = ports.map(|port| format!("server {SERVER_IP}:{port} {server};")).concat();
    let upstream = format!("upstream app {{ {policy} {servers} }}");
    let _balancer = start(run, balancer_port, &upstream, &format!("proxy_pass http://app; {location}"))?;

    instances[1].kill();
    let mut failed = 0;
    for key in 0..REQUESTS {
        failed += u64::from(!succeeds(balancer_port, &format!("/{key}")));
        thread::sleep(REQUEST_INTERVAL);
    }
    Ok(vec![Sample { measurement: "Requests after the kill", outcome: failed_share(failed, REQUESTS), time: None }])
}
