//! The experiments on Consul. The clients are the HTTP API and `consul lock`.

use std::fs;
use std::process::Command;
use std::time::Duration;

use crate::cluster::{Peers, Run, STATUS_TIMEOUT, pids, roles};
use crate::net::{RELAY_IP, SERVER_IP, between, free_ports, http};
use crate::probes::{Probes, Sample, wait_for};
use crate::process::{Process, program, version_output};
use crate::relay::Relays;
use crate::{Product, Result};

pub const PRODUCT: Product = Product {
    name: "consul",
    version,
    experiments: &[
        ("Kill the leader", kill_leader),
        ("Pause the leader", pause_leader),
        ("Cut off a follower", cut_off_follower),
        ("Kill both followers", lose_quorum),
        ("Kill a lock holder and its agent", kill_holder),
    ],
    parallel_clusters: 8,
    can_be_served: false,
};

/// Agents 0 to 2 are servers, and these are client agents.
const CLIENT: usize = 3;
const OTHER_CLIENT: usize = 4;
const AGENTS: usize = 5;

/// A follower checks for heartbeats every 5 to 10 s.
const HEARTBEAT_TIMEOUT: f64 = 10.0;
/// Longer than any timeout in Consul's request path.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(120);

fn consul() -> Command {
    let mut command = program("consul", "NETSPLIT_CONSUL");
    command.env("CHECKPOINT_DISABLE", "1");
    command
}

fn version() -> Result<String> {
    let hint = "Install Consul with `micromamba create -n consul -c conda-forge consul`, then put it on the PATH or \
                set NETSPLIT_CONSUL";
    let output = version_output(consul().arg("version"), hint)?;
    Ok(between(&output, "Consul v", "\n").ok_or("Consul printed no version")?.to_owned())
}

struct Cluster<'a> {
    run: &'a Run,
    agents: Vec<Process>,
    http_ports: [u16; AGENTS],
    rpc_ports: [u16; AGENTS],
    relays: Relays,
}

impl<'a> Cluster<'a> {
    /// Starts three servers and two client agents, and writes the key `x`.
    fn start(run: &'a Run, peers: Peers) -> Result<Self> {
        let (http_ports, rpc_ports, serf_ports) = (free_ports()?, free_ports()?, free_ports::<AGENTS>()?);
        let mut cluster = Cluster { run, agents: Vec::new(), http_ports, rpc_ports, relays: Relays::default() };
        let ip = peers.ip();
        if peers == Peers::Relayed {
            cluster.relays.forward_udp(&serf_ports)?;
            for agent in 0..AGENTS {
                cluster.relays.forward_tcp(agent, serf_ports[agent])?;
                cluster.relays.forward_tcp(agent, rpc_ports[agent])?;
            }
        }
        let seeds = [0, 1, 2].map(|server| format!("\"{ip}:{}\"", serf_ports[server])).join(",");
        for agent in 0..AGENTS {
            let name = format!("a{agent}");
            let role = if agent < CLIENT { "server = true\nbootstrap_expect = 3" } else { "" };
            let config = format!(
                "{role}\nnode_name = \"{name}\"\ndata_dir = \"{name}\"\ndisable_update_check = true\n\
                 bind_addr = \"{SERVER_IP}\"\nclient_addr = \"{SERVER_IP}\"\nadvertise_addr = \"{ip}\"\n\
                 retry_join = [{seeds}]\nretry_interval = \"1s\"\n\
                 ports {{ http = {}, server = {}, serf_lan = {}, serf_wan = -1, dns = -1, grpc = -1 }}\n",
                http_ports[agent], rpc_ports[agent], serf_ports[agent]
            );
            let file = run.folder.join(format!("{name}.hcl"));
            fs::write(&file, config)?;
            cluster.agents.push(run.spawn(&name, consul().arg("agent").arg("-config-file").arg(file))?);
        }
        for agent in 0..AGENTS {
            wait_for("a write", || cluster.put(agent).is_ok_and(|outcome| outcome == "ok"))?;
            wait_for("serfHealth", || cluster.has_health(agent, agent, "passing"))?;
        }
        wait_for("three voters", || {
            let configuration = cluster.status(0, "/v1/operator/raft/configuration");
            configuration.is_some_and(|servers| servers.matches("\"Voter\":true").count() == 3)
        })?;
        Ok(cluster)
    }

    fn status(&self, agent: usize, path: &str) -> Option<String> {
        let (code, body) = http(self.http_ports[agent], "GET", path, "", STATUS_TIMEOUT).ok()?;
        (code == 200).then_some(body)
    }

    /// `None` if the server does not respond.
    fn is_leader(&self, server: usize) -> Option<bool> {
        Some(self.status(server, "/v1/status/leader")?.contains(&format!(":{}\"", self.rpc_ports[server])))
    }

    fn has_leader_among(&self, servers: [usize; 2]) -> bool {
        servers.into_iter().any(|server| self.is_leader(server) == Some(true))
    }

    fn roles(&self) -> Result<[usize; 3]> {
        roles(|server| self.is_leader(server) == Some(true))
    }

    fn has_health(&self, agent: usize, node: usize, status: &str) -> bool {
        let checks = self.status(agent, &format!("/v1/health/node/a{node}"));
        checks.is_some_and(|checks| checks.contains(&format!("\"Status\":\"{status}\"")))
    }

    /// Returns `ok`, or the error with `ADDRESS` in place of each address.
    fn request(&self, agent: usize, method: &str, path: &str, body: &str) -> Result<String> {
        let (code, mut error) = http(self.http_ports[agent], method, path, body, REQUEST_TIMEOUT)?;
        if code == 200 {
            return Ok("ok".to_owned());
        }
        for ip in [SERVER_IP, RELAY_IP] {
            while let Some((before, after)) = error.split_once(&format!("{ip}:")) {
                error = format!("{before}ADDRESS{}", after.trim_start_matches(|char: char| char.is_ascii_digit()));
            }
        }
        Ok(format!("{code} {error}"))
    }

    fn put(&self, agent: usize) -> Result<String> {
        self.request(agent, "PUT", "/v1/kv/x", "1")
    }

    fn get(&self, agent: usize, query: &str) -> Result<String> {
        self.request(agent, "GET", &format!("/v1/kv/x{query}"), "")
    }

    /// Starts `consul lock` with the client library's default of no monitor retries. Its child reads our pipe, and so
    /// exits when the handle is dropped.
    fn lock(&self, agent: usize) -> Result<Process> {
        let mut command = consul();
        command.args(["lock", &format!("-http-addr={SERVER_IP}:{}", self.http_ports[agent])]);
        command.args(["-verbose", "-monitor-retry=0", "-shell=false", "-pass-stdin", "printer", "cat"]);
        self.run.spawn("lock", &mut command)
    }
}

fn has_acquired(lock: &Process) -> bool {
    lock.output().contains("Starting handler")
}

fn kill_leader(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let holder = cluster.lock(OTHER_CLIENT)?;
    wait_for("the lock", || has_acquired(&holder))?;
    run.settle(HEARTBEAT_TIMEOUT);
    let [leader, follower, other] = cluster.roles()?;
    cluster.agents[leader].kill();
    Probes::default()
        .event("New leader", 60.0, || cluster.has_leader_among([follower, other]))
        .event("Lock holder loses its lock", 30.0, || holder.output().contains("Lock lost"))
        .request("Put through a client agent, at 0.1 s", 0.1, || cluster.put(CLIENT))
        .request("Get through a client agent, at 1 s", 1.0, || cluster.get(CLIENT, ""))
        .request("Stale get at a follower, at 1 s", 1.0, || cluster.get(follower, "?stale"))
        .run()
}

fn pause_leader(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    run.settle(HEARTBEAT_TIMEOUT);
    let [leader, follower, other] = cluster.roles()?;
    cluster.agents[leader].pause()?;
    Probes::default()
        .event("New leader", 60.0, || cluster.has_leader_among([follower, other]))
        .request("Put through a client agent, at 0.1 s", 0.1, || cluster.put(CLIENT))
        .request("Stale get at a follower, at 1 s", 1.0, || cluster.get(follower, "?stale"))
        .run()
}

fn cut_off_follower(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Relayed)?;
    run.settle(HEARTBEAT_TIMEOUT);
    let [leader, follower, _] = cluster.roles()?;
    cluster.relays.cut(follower, pids(&cluster.agents))?;
    Probes::default()
        .request("Put at the leader, at 1 s", 1.0, || cluster.put(leader))
        .request("Stale get there, at 16 s", 16.0, || cluster.get(follower, "?stale"))
        .request("Get there, at 17 s", 17.0, || cluster.get(follower, ""))
        .request("Put there, at 17 s", 17.0, || cluster.put(follower))
        .action(20.0, || cluster.relays.check_no_bypass())
        .run()
}

fn lose_quorum(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    run.settle(HEARTBEAT_TIMEOUT);
    let [leader, follower, other] = cluster.roles()?;
    cluster.agents[follower].kill();
    cluster.agents[other].kill();
    Probes::default()
        .event("Leader steps down", 15.0, || cluster.is_leader(leader) == Some(false))
        .request("Put at the leader, at 0.1 s", 0.1, || cluster.put(leader))
        .request("Consistent get at the leader, at 0.1 s", 0.1, || cluster.get(leader, "?consistent"))
        .request("Get at the leader, at 0.1 s", 0.1, || cluster.get(leader, ""))
        .request("Stale get through a client agent, at 15 s", 15.0, || cluster.get(CLIENT, "?stale"))
        .request("Get through a client agent, at 16 s", 16.0, || cluster.get(CLIENT, ""))
        .request("Put through a client agent, at 16 s", 16.0, || cluster.put(OTHER_CLIENT))
        .run()
}

fn kill_holder(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let holder = cluster.lock(OTHER_CLIENT)?;
    wait_for("the lock", || has_acquired(&holder))?;
    let waiter = cluster.lock(CLIENT)?;
    run.settle(HEARTBEAT_TIMEOUT);
    let [leader, ..] = cluster.roles()?;
    holder.kill();
    cluster.agents[OTHER_CLIENT].kill();
    Probes::default()
        .event("serfHealth is critical", 30.0, || cluster.has_health(leader, OTHER_CLIENT, "critical"))
        .event("Waiter acquires the lock", 60.0, || has_acquired(&waiter))
        .run()
}
