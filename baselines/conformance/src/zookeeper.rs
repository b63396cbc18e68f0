//! The experiments on ZooKeeper. The client is ZooKeeper's own, driven by Client.java.

use std::path::PathBuf;
use std::process::Command;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};
use std::{env, fs};

use crate::cluster::{Peers, Run, STATUS_TIMEOUT, Servers, Target, roles};
use crate::net::{SERVER_IP, between, exchange, free_ports};
use crate::probes::{Probes, Sample, wait_for};
use crate::process::{Process, program, version_output};
use crate::relay::Relays;
use crate::served::Served;
use crate::{Product, Result};

pub const PRODUCT: Product = Product {
    name: "zookeeper",
    version,
    experiments: &[
        ("Kill the leader", kill_leader),
        ("Pause the leader for 15 s", pause_leader),
        ("Cut off a follower", cut_off_follower),
        ("Kill both followers, restart them at 20 s", lose_quorum),
        ("Kill a session holder", kill_holder),
    ],
    parallel_clusters: 4,
    can_be_served: true,
};

/// An idle client pings every third of its session timeout of 10 s.
const PING_PERIOD: f64 = 3.4;

/// A small JVM that starts quickly, with ZooKeeper on its class path.
pub fn java() -> Command {
    java_with("NETSPLIT_ZOOKEEPER_CLASSPATH", "/usr/share/java/zookeeper.jar")
}

/// The same JVM with the class path in `variable`, or else `default`.
pub fn java_with(variable: &str, default: &str) -> Command {
    let mut command = program("java", "NETSPLIT_JAVA");
    command.args(["-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"]);
    command.args(["-Djava.net.preferIPv4Stack=true", "-cp"]);
    command.arg(env::var_os(variable).unwrap_or_else(|| default.into()));
    command
}

pub fn version() -> Result<String> {
    let hint = "Install ZooKeeper and a JDK with `apt-get install zookeeper default-jdk-headless`, or set \
                NETSPLIT_ZOOKEEPER_CLASSPATH and NETSPLIT_JAVA";
    // Running Client.java from source needs the compiler.
    if !version_output(java().arg("--list-modules"), hint)?.contains("jdk.compiler") {
        return Err(format!("this Java has no compiler. {hint}").into());
    }
    let output = version_output(java().arg("org.apache.zookeeper.version.VersionInfoMain"), hint)?;
    let version = output.split_once("version ").and_then(|(_, rest)| rest.split([' ', '-', '\n']).next());
    Ok(version.ok_or("ZooKeeper printed no version")?.to_owned())
}

/// Starts three servers with the timeouts of zoo_sample.cfg, and returns their client ports.
fn start_servers(run: &Run, peers: Peers) -> Result<(Servers, [u16; 3])> {
    if run.target == Target::Served {
        let served = Served::start(run, "zookeeper", &[])?;
        let ports = served.ports;
        return Ok((Servers::Served(served), ports));
    }
    let (quorum_ports, election_ports) = (free_ports::<3>()?, free_ports::<3>()?);
    let (mut members, mut relays, client_ports) = (Vec::new(), Relays::default(), free_ports::<3>()?);
    let servers = [0, 1, 2].map(|id| format!("server.{id}=m{id}:{}:{}\n", quorum_ports[id], election_ports[id]));
    for member in 0..3 {
        if peers == Peers::Relayed {
            relays.forward_tcp(member, quorum_ports[member])?;
            relays.forward_election(member, election_ports[member])?;
        }
        let folder = data_folder(run, member);
        fs::create_dir(&folder)?;
        fs::write(folder.join("myid"), member.to_string())?;
        // A server listens on the address of its own name, and reaches the relays through the other names.
        let hosts = [0, 1, 2].map(|id| format!("{} m{id}\n", if id == member { SERVER_IP } else { peers.ip() }));
        fs::write(folder.join("hosts"), hosts.concat() + &format!("{SERVER_IP} localhost\n"))?;
        let config = format!(
            "tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir={}\nclientPortAddress={SERVER_IP}\nclientPort={}\n\
             admin.enableServer=false\n4lw.commands.whitelist=srvr\n{}",
            folder.display(),
            client_ports[member],
            servers.concat()
        );
        fs::write(folder.join("zoo.cfg"), config)?;
        members.push(spawn_server(run, member)?);
    }
    Ok((Servers::Real { members, relays }, client_ports))
}

fn data_folder(run: &Run, member: usize) -> PathBuf {
    run.folder.join(format!("m{member}"))
}

fn spawn_server(run: &Run, member: usize) -> Result<Process> {
    let (mut command, folder) = (java(), data_folder(run, member));
    command.arg(format!("-Djdk.net.hosts.file={}", folder.join("hosts").display()));
    command.args(["-Dzookeeper.jmx.log4j.disable=true", "org.apache.zookeeper.server.quorum.QuorumPeerMain"]);
    run.spawn(&format!("m{member}"), command.arg(folder.join("zoo.cfg")))
}

struct Cluster<'a> {
    run: &'a Run,
    servers: Servers,
    client_ports: [u16; 3],
}

impl<'a> Cluster<'a> {
    fn start(run: &'a Run, peers: Peers) -> Result<Self> {
        let (servers, client_ports) = start_servers(run, peers)?;
        let cluster = Cluster { run, servers, client_ports };
        wait_for("all servers", || (0..3).all(|member| cluster.is_serving(member) == Some(true)))?;
        Ok(cluster)
    }

    /// Restarts a killed server. Returns the new process of a real one, which runs until it is dropped.
    fn restart(&self, member: usize) -> Result<Option<Process>> {
        match &self.servers {
            Servers::Real { .. } => spawn_server(self.run, member).map(Some),
            Servers::Served(served) => served.inject("restart", member).map(|()| None),
        }
    }

    fn status(&self, member: usize) -> Option<String> {
        exchange(self.client_ports[member], "srvr", STATUS_TIMEOUT).ok().filter(|status| !status.is_empty())
    }

    /// `None` if the server does not respond.
    fn is_serving(&self, member: usize) -> Option<bool> {
        Some(self.status(member)?.contains("Mode: "))
    }

    fn is_leader(&self, member: usize) -> bool {
        self.status(member).is_some_and(|status| status.contains("Mode: leader"))
    }

    fn roles(&self) -> Result<[usize; 3]> {
        roles(|member| self.is_leader(member))
    }

    /// Starts a JVM with a session at each of `members`. Every session knows all servers.
    fn client(&self, members: &[usize]) -> Result<Client> {
        let source = self.run.folder.join("Client.java");
        fs::write(&source, include_str!("Client.java"))?;
        let servers = self.client_ports.map(|port| format!("{SERVER_IP}:{port}")).join(",");
        let process = self.run.spawn("client", java().arg(source).arg(servers))?;
        let client = Client { process, requests: AtomicU32::new(0) };
        for (session, member) in members.iter().enumerate() {
            client.prepare(session, &format!("connect {}", self.client_ports[*member]))?;
        }
        Ok(client)
    }
}

struct Client {
    process: Process,
    requests: AtomicU32,
}

impl Client {
    /// Returns `ok` or the name of the `KeeperException`.
    fn request(&self, session: usize, operation: &str) -> Result<String> {
        let id = self.requests.fetch_add(1, Ordering::Relaxed);
        self.process.send_line(&format!("{id} {session} {operation}"))?;
        let reply = || between(&self.process.output(), &format!("reply {id} "), "\n").map(str::to_owned);
        wait_for(operation, || reply().is_some())?;
        Ok(reply().unwrap_or_default())
    }

    /// A request of the setup, which must succeed.
    fn prepare(&self, session: usize, operation: &str) -> Result {
        let outcome = self.request(session, operation)?;
        if outcome == "ok" { Ok(()) } else { Err(format!("{operation}: {outcome}").into()) }
    }

    fn has_reconnected(&self, session: usize) -> bool {
        self.process.output().contains(&format!("state {session} SyncConnected"))
    }
}

fn kill_leader(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let [leader, follower, other] = cluster.roles()?;
    let client = cluster.client(&[leader, follower, other])?;
    client.prepare(0, "create /x")?;
    client.prepare(0, "ephemeral /held")?;
    run.settle(PING_PERIOD);
    cluster.servers.kill(leader)?;
    Probes::default()
        .event("New leader", 15.0, || cluster.is_leader(follower) || cluster.is_leader(other))
        .event("Client of the leader reconnects", 15.0, || client.has_reconnected(0))
        .request("Set by a follower's client, at 0.1 s", 0.1, || client.request(1, "set /x"))
        .request("Set by a follower's client, at 0.1 s", 0.1, || client.request(2, "set /x"))
        .state("Get of an ephemeral of the leader's client, at 15 s", 15.0, || client.request(1, "get /held"))
        .run()
}

fn pause_leader(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let [leader, follower, other] = cluster.roles()?;
    let client = cluster.client(&[leader, follower, other])?;
    client.prepare(2, "create /x")?;
    client.prepare(2, "ephemeral /held")?;
    run.settle(PING_PERIOD);
    cluster.servers.pause(leader)?;
    Probes::default()
        .event("New leader", 25.0, || cluster.is_leader(follower) || cluster.is_leader(other))
        .request("Set by the leader's client, at 0.1 s", 0.1, || client.request(0, "set /x"))
        .request("Set by a follower's client, at 0.1 s", 0.1, || client.request(1, "set /x"))
        .request("Get by a follower's client, at 0.1 s", 0.1, || client.request(2, "get /x"))
        .action(15.0, || cluster.servers.resume(leader))
        .state("Get of that client's ephemeral, at 25 s", 25.0, || client.request(2, "get /held"))
        .run()
}

fn cut_off_follower(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Relayed)?;
    let [leader, follower, _] = cluster.roles()?;
    let client = cluster.client(&[leader, follower, follower])?;
    client.prepare(0, "create /x")?;
    run.settle(PING_PERIOD);
    cluster.servers.cut_off(follower)?;
    Probes::default()
        .event("Follower stops serving", 20.0, || cluster.is_serving(follower) == Some(false))
        .request("Set there, at 0.1 s", 0.1, || client.request(1, "set /x"))
        .request("Create at the leader, at 1 s", 1.0, || client.request(0, "create /y"))
        .request("Get of that znode there, at 2 s", 2.0, || client.request(2, "get /y"))
        .action(14.0, || cluster.servers.check_no_bypass())
        .run()
}

fn lose_quorum(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let [leader, follower, other] = cluster.roles()?;
    let client = cluster.client(&[leader, leader, leader])?;
    client.prepare(0, "create /x")?;
    client.prepare(0, "ephemeral /held")?;
    run.settle(PING_PERIOD);
    cluster.servers.kill(follower)?;
    cluster.servers.kill(other)?;
    let restarted = OnceLock::new();
    Probes::default()
        .event("Leader stops serving", 15.0, || cluster.is_serving(leader) == Some(false))
        .request("Set, at 0.1 s", 0.1, || client.request(0, "set /x"))
        .request("Get, at 5 s", 5.0, || client.request(1, "get /x"))
        .request("Create, at 5 s", 5.0, || client.request(2, "create /y"))
        .action(20.0, || {
            let servers = [cluster.restart(follower)?, cluster.restart(other)?];
            restarted.get_or_init(|| servers);
            Ok(())
        })
        .state("Get of that znode, at 40 s", 40.0, || client.request(2, "get /y"))
        .state("Get of an ephemeral by its owner, at 40 s", 40.0, || client.request(0, "get /held"))
        .run()
}

fn kill_holder(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let [leader, follower, _] = cluster.roles()?;
    let (observer, holder) = (cluster.client(&[leader])?, cluster.client(&[follower])?);
    holder.prepare(0, "ephemeral /held")?;
    run.settle(PING_PERIOD);
    holder.process.kill();
    let is_deleted = || observer.request(0, "get /held").is_ok_and(|outcome| outcome == "NoNode");
    Probes::default().event("Ephemeral is deleted", 20.0, is_deleted).run()
}
