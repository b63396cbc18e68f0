//! The experiments on Consul. The clients are the HTTP API and `consul lock`.

use std::fs;
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use crate::cluster::{Peers, Run, STATUS_TIMEOUT, roles};
use crate::net::{RELAY_IP, SERVER_IP, between, free_ports, http};
use crate::probes::{Probes, Sample, wait_for};
use crate::process::{Process, program, version_output};
use crate::relay::Relays;
use crate::server::{Server, pids};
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
        ("Kill a lock holder and its agent; a waiter comes at 9 s", late_waiter),
        ("Kill a lock holder but not its agent", kill_holder_only),
        ("Cut off the leader", cut_off_leader),
        ("Leader loses power for 45 s", power_loss),
        ("Rolling restart", rolling_restart),
        ("Wipe a follower", wipe_follower),
        ("Wipe a follower's Raft data, but not its node ID", wipe_raft_data),
        ("Add a server, then kill a follower", replace_follower),
    ],
    parallel_clusters: 4,
    can_be_served: false,
};

/// Agents 0 to 2 are servers, and these are client agents.
const CLIENT: usize = 3;
const OTHER_CLIENT: usize = 4;
/// The number of agents that a cluster starts with.
const AGENTS: usize = 5;
/// A fourth server, which only one experiment starts.
const SPARE: usize = AGENTS;

/// A follower checks for heartbeats every 5 to 10 s.
const HEARTBEAT_TIMEOUT: f64 = 10.0;
/// A session of 15 s is renewed every half of its TTL.
const RENEWAL_PERIOD: f64 = 7.5;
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
    peers: Peers,
    agents: Vec<Server>,
    http_ports: [u16; AGENTS + 1],
    rpc_ports: [u16; AGENTS + 1],
    serf_ports: [u16; AGENTS + 1],
    relays: Relays,
}

impl<'a> Cluster<'a> {
    /// Starts three servers and two client agents, and writes the key `x`.
    fn start(run: &'a Run, peers: Peers) -> Result<Self> {
        let (http_ports, rpc_ports, serf_ports) = (free_ports()?, free_ports()?, free_ports()?);
        let mut cluster =
            Cluster { run, peers, agents: Vec::new(), http_ports, rpc_ports, serf_ports, relays: Relays::default() };
        if peers == Peers::Relayed {
            cluster.relays.forward_udp(&serf_ports[..AGENTS])?;
            for agent in 0..AGENTS {
                cluster.relays.forward_tcp(agent, serf_ports[agent])?;
                cluster.relays.forward_tcp(agent, rpc_ports[agent])?;
            }
        }
        cluster.agents = (0..AGENTS).map(|agent| cluster.start_agent(agent)).collect::<Result<_>>()?;
        for agent in 0..AGENTS {
            wait_for("a write", || cluster.put(agent).is_ok_and(|outcome| outcome == "ok"))?;
            wait_for("serfHealth", || cluster.has_health(agent, agent, "passing"))?;
        }
        wait_for("three voters", || cluster.count_servers(0, true) == Some(3))?;
        Ok(cluster)
    }

    fn start_agent(&self, agent: usize) -> Result<Server> {
        let (name, ip) = (format!("a{agent}"), self.peers.ip());
        let seeds = [0, 1, 2].map(|server| format!("\"{ip}:{}\"", self.serf_ports[server])).join(",");
        let role = if [CLIENT, OTHER_CLIENT].contains(&agent) { "" } else { "server = true\nbootstrap_expect = 3" };
        let config = format!(
            "{role}\nnode_name = \"{name}\"\ndata_dir = \"{name}\"\ndisable_update_check = true\n\
             bind_addr = \"{SERVER_IP}\"\nclient_addr = \"{SERVER_IP}\"\nadvertise_addr = \"{ip}\"\n\
             retry_join = [{seeds}]\nretry_interval = \"1s\"\n\
             ports {{ http = {}, server = {}, serf_lan = {}, serf_wan = -1, dns = -1, grpc = -1 }}\n",
            self.http_ports[agent], self.rpc_ports[agent], self.serf_ports[agent]
        );
        let file = self.run.folder.join(format!("{name}.hcl"));
        fs::write(&file, config)?;
        let mut command = consul();
        command.arg("agent").arg("-config-file").arg(file);
        Server::start(self.run, &name, command)
    }

    fn restart(&self, agent: usize) -> Result {
        self.agents[agent].restart(self.run, &[])
    }

    /// The number of voters, or of non-voters, in the Raft configuration.
    fn count_servers(&self, agent: usize, is_voter: bool) -> Option<usize> {
        Some(self.status(agent, "/v1/operator/raft/configuration")?.matches(&format!("\"Voter\":{is_voter}")).count())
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

    /// Reads `x` from the server's own store, and returns `found`, `not found` or the error.
    fn find_stale(&self, server: usize) -> Result<String> {
        let outcome = self.get(server, "?stale")?;
        Ok(match outcome.trim() {
            "ok" => "found".to_owned(),
            "404" => "not found".to_owned(),
            _ => outcome,
        })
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
    cluster.agents[leader].process().kill();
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
    cluster.agents[leader].process().pause()?;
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
    cluster.agents[follower].process().kill();
    cluster.agents[other].process().kill();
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
    cluster.agents[OTHER_CLIENT].process().kill();
    Probes::default()
        .event("serfHealth is critical", 30.0, || cluster.has_health(leader, OTHER_CLIENT, "critical"))
        .event("Waiter acquires the lock", 60.0, || has_acquired(&waiter))
        .run()
}

/// `consul lock` tries every 5 s during the lock-delay, so a waiter that is there from the start cannot tell 11 s from
/// 15 s. This one tries about 13 s into the delay.
fn late_waiter(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let holder = cluster.lock(OTHER_CLIENT)?;
    wait_for("the lock", || has_acquired(&holder))?;
    run.settle(HEARTBEAT_TIMEOUT);
    holder.kill();
    cluster.agents[OTHER_CLIENT].process().kill();
    Probes::default()
        .request("Waiter's lock request", 9.0, || {
            let waiter = cluster.lock(CLIENT)?;
            wait_for("the waiter's lock", || has_acquired(&waiter)).map(|()| "ok".to_owned())
        })
        .run()
}

fn kill_holder_only(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let holder = cluster.lock(OTHER_CLIENT)?;
    wait_for("the lock", || has_acquired(&holder))?;
    run.settle(RENEWAL_PERIOD);
    let [leader, ..] = cluster.roles()?;
    holder.kill();
    let has_expired = || cluster.status(leader, "/v1/session/list").is_some_and(|list| !list.contains("\"ID\""));
    Probes::default().event("Session expires", 45.0, has_expired).run()
}

fn cut_off_leader(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Relayed)?;
    run.settle(HEARTBEAT_TIMEOUT);
    let [leader, follower, other] = cluster.roles()?;
    cluster.relays.cut(leader, pids(&cluster.agents))?;
    Probes::default()
        .event("New leader", 60.0, || cluster.has_leader_among([follower, other]))
        .event("Old leader steps down", 15.0, || cluster.is_leader(leader) == Some(false))
        .request("Put there, at 0.1 s", 0.1, || cluster.put(leader))
        .request("Get there, at 1 s", 1.0, || cluster.get(leader, ""))
        .request("Get there, at 5 s", 5.0, || cluster.get(leader, ""))
        .action(12.0, || cluster.relays.check_no_bypass())
        .run()
}

/// A paused server is as silent as a host without power. The restart kills it.
fn power_loss(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let [_, holder_server, _] = cluster.roles()?;
    let holder = cluster.lock(holder_server)?;
    wait_for("the lock", || has_acquired(&holder))?;
    run.settle(HEARTBEAT_TIMEOUT);
    let [leader, follower, other] = cluster.roles()?;
    cluster.agents[leader].process().pause()?;
    Probes::default()
        .event("New leader", 60.0, || cluster.has_leader_among([follower, other]))
        .event("Lock holder at a follower loses its lock", 70.0, || holder.output().contains("Lock lost"))
        .request("Put at a follower, at 0.1 s", 0.1, || cluster.put(other))
        .action(45.0, || cluster.restart(leader))
        .state("Put at the old leader, at 60 s", 60.0, || cluster.put(leader))
        .run()
}

fn rolling_restart(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    run.settle(HEARTBEAT_TIMEOUT);
    let [leader, follower, other] = cluster.roles()?;
    let stop = |server: usize| cluster.agents[server].process().terminate();
    let has_restarted = AtomicBool::new(false);
    let has_new_leader = || {
        cluster.has_leader_among([follower, other])
            || has_restarted.load(Ordering::Relaxed) && cluster.is_leader(leader) == Some(true)
    };
    stop(follower)?;
    Probes::default()
        .request("Put at the leader, at 1 s", 1.0, || cluster.put(leader))
        .action(2.0, || cluster.restart(follower))
        .action(12.0, || stop(other))
        .request("Put at the leader, at 13 s", 13.0, || cluster.put(leader))
        .action(14.0, || cluster.restart(other))
        .action(24.0, || stop(leader))
        .event_during("New leader after the leader's SIGTERM", 24.0..66.0, has_new_leader)
        .request("Put at a follower, 1 s after that signal", 25.0, || cluster.put(follower))
        .action(26.0, || cluster.restart(leader).map(|()| has_restarted.store(true, Ordering::Relaxed)))
        .run()
}

/// The server gets a new node ID, which is its ID in Raft.
fn wipe_follower(run: &Run) -> Result<Vec<Sample>> {
    wipe(run, "")
}

fn wipe_raft_data(run: &Run) -> Result<Vec<Sample>> {
    wipe(run, "raft")
}

/// Restarts a follower without `subfolder` of its data directory.
fn wipe(run: &Run, subfolder: &str) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    run.settle(HEARTBEAT_TIMEOUT);
    let [leader, follower, _] = cluster.roles()?;
    cluster.agents[follower].process().kill();
    fs::remove_dir_all(run.folder.join(format!("a{follower}")).join(subfolder))?;
    Probes::default()
        .action(2.0, || cluster.restart(follower))
        .event_during("It is added again as a non-voter", 2.0..16.0, || cluster.count_servers(leader, false) == Some(1))
        .request("Put at the leader, at 5 s", 5.0, || cluster.request(leader, "PUT", "/v1/kv/y", "1"))
        .state("Stale get there of a key from before the wipe, at 15 s", 15.0, || cluster.find_stale(follower))
        .run()
}

fn replace_follower(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    run.settle(HEARTBEAT_TIMEOUT);
    let [leader, follower, _] = cluster.roles()?;
    let _spare = cluster.start_agent(SPARE)?;
    Probes::default()
        .event("New server is a non-voter", 35.0, || cluster.count_servers(leader, false) == Some(1))
        .event("New server is a voter", 35.0, || cluster.count_servers(leader, true) == Some(4))
        .action(35.0, || {
            cluster.agents[follower].process().kill();
            Ok(())
        })
        .event_during("Killed follower is removed", 35.0..75.0, || cluster.count_servers(leader, true) == Some(3))
        .request("Put at the leader, at 36 s", 36.0, || cluster.put(leader))
        .run()
}
