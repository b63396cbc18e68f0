//! The experiments on ZooKeeper. The client is ZooKeeper's own, driven by Client.java.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU32, Ordering};
use std::{env, fs};

use crate::cluster::{Peers, Run, STATUS_TIMEOUT, Servers, Target, roles};
use crate::net::{SERVER_IP, between, exchange, free_ports};
use crate::probes::{Probes, Sample, wait_for};
use crate::process::{Process, program, version_output};
use crate::relay::Relays;
use crate::served::Served;
use crate::server::Server;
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
        ("Pause a follower just after a request", pause_follower),
        ("Cut off the leader", cut_off_leader),
        ("Leader loses power for 15 s", power_loss),
        ("Rolling restart", rolling_restart),
        ("Wipe a follower", wipe_follower),
        ("Add a server, then remove the leader", replace_leader),
    ],
    parallel_clusters: 2,
    can_be_served: true,
};

/// An idle client pings every third of its session timeout of 10 s.
const PING_PERIOD: f64 = 3.4;

/// The server that a reconfig adds.
const SPARE: usize = 3;

fn class_path() -> OsString {
    env::var_os("NETSPLIT_ZOOKEEPER_CLASSPATH").unwrap_or_else(|| "/usr/share/java/zookeeper.jar".into())
}

/// A JVM with ZooKeeper on its class path.
pub fn java() -> Command {
    small_jvm(class_path())
}

/// A JVM with the class path in `variable`, or else `default`.
pub fn java_with(variable: &str, default: &str) -> Command {
    small_jvm(env::var_os(variable).unwrap_or_else(|| default.into()))
}

/// A JVM that starts quickly.
fn small_jvm(class_path: OsString) -> Command {
    let mut command = program("java", "NETSPLIT_JAVA");
    command.args(["-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"]);
    command.args(["-Djava.net.preferIPv4Stack=true", "-cp"]).arg(class_path);
    command
}

/// A JVM that runs Client.java. It is compiled once, beside the folders of the runs, because that takes seconds.
fn client_command(run: &Run) -> Result<Command> {
    static IS_COMPILED: Mutex<bool> = Mutex::new(false);
    let classes = run.folder.with_file_name("classes");
    let mut is_compiled = IS_COMPILED.lock().expect("no panic under the lock");
    if !*is_compiled {
        fs::write(run.folder.join("Client.java"), include_str!("Client.java"))?;
        let mut javac = java();
        run.spawn("javac", javac.args(["com.sun.tools.javac.Main", "Client.java", "-d"]).arg(&classes))?.finish()?;
        *is_compiled = true;
    }
    let mut command = small_jvm([class_path(), classes.into()].join(":".as_ref()));
    command.arg("Client");
    Ok(command)
}

pub fn version() -> Result<String> {
    let hint = "Install ZooKeeper and a JDK with `apt-get install zookeeper default-jdk-headless`, or set \
                NETSPLIT_ZOOKEEPER_CLASSPATH and NETSPLIT_JAVA";
    // Client.java needs the compiler.
    if !version_output(java().arg("--list-modules"), hint)?.contains("jdk.compiler") {
        return Err(format!("this Java has no compiler. {hint}").into());
    }
    let output = version_output(java().arg("org.apache.zookeeper.version.VersionInfoMain"), hint)?;
    let version = output.split_once("version ").and_then(|(_, rest)| rest.split([' ', '-', '\n']).next());
    Ok(version.ok_or("ZooKeeper printed no version")?.to_owned())
}

/// The ports of three real servers and a spare.
struct Ports {
    quorum: [u16; 4],
    election: [u16; 4],
    client: [u16; 4],
}

impl Ports {
    fn free() -> Result<Ports> {
        Ok(Ports { quorum: free_ports()?, election: free_ports()?, client: free_ports()? })
    }

    /// A server's line in the configuration.
    fn line(&self, id: usize) -> String {
        format!("server.{id}=m{id}:{}:{}", self.quorum[id], self.election[id])
    }
}

/// Starts a real server with the timeouts of zoo_sample.cfg and the lines of `settings`. The spare lists itself and
/// the other three, which list only each other.
fn start_server(run: &Run, member: usize, ports: &Ports, peers: Peers, settings: &str) -> Result<Server> {
    let folder = data_folder(run, member);
    fs::create_dir(&folder)?;
    fs::write(folder.join("myid"), member.to_string())?;
    // A server listens on the address of its own name, and reaches the relays through the other names.
    let hosts = [0, 1, 2, SPARE].map(|id| format!("{} m{id}\n", if id == member { SERVER_IP } else { peers.ip() }));
    fs::write(folder.join("hosts"), hosts.concat() + &format!("{SERVER_IP} localhost\n"))?;
    let servers: String = (0..=member.max(2)).map(|id| ports.line(id) + "\n").collect();
    let config = format!(
        "tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir={}\nclientPortAddress={SERVER_IP}\nclientPort={}\n\
         admin.enableServer=false\n4lw.commands.whitelist=srvr\n{settings}{servers}",
        folder.display(),
        ports.client[member],
    );
    fs::write(folder.join("zoo.cfg"), config)?;
    let mut command = java();
    command.arg(format!("-Djdk.net.hosts.file={}", folder.join("hosts").display()));
    command.args(["-Dzookeeper.jmx.log4j.disable=true", "org.apache.zookeeper.server.quorum.QuorumPeerMain"]);
    command.arg(folder.join("zoo.cfg"));
    Server::start(run, &format!("m{member}"), command)
}

fn data_folder(run: &Run, member: usize) -> PathBuf {
    run.folder.join(format!("m{member}"))
}

struct Cluster<'a> {
    run: &'a Run,
    servers: Servers,
    client_ports: Vec<u16>,
}

impl<'a> Cluster<'a> {
    /// Starts three servers.
    fn start(run: &'a Run, peers: Peers) -> Result<Self> {
        if run.target == Target::Real {
            return Cluster::start_real(run, 3, &Ports::free()?, peers, "");
        }
        let served = Served::start(run, "zookeeper", &[])?;
        Cluster { run, client_ports: served.ports.to_vec(), servers: Servers::Served(served) }.wait_until_serving()
    }

    fn start_real(run: &'a Run, count: usize, ports: &Ports, peers: Peers, settings: &str) -> Result<Self> {
        let (mut members, mut relays) = (Vec::new(), Relays::default());
        for member in 0..count {
            if peers == Peers::Relayed {
                relays.forward_tcp(member, ports.quorum[member])?;
                relays.forward_election(member, ports.election[member])?;
            }
            members.push(start_server(run, member, ports, peers, settings)?);
        }
        let (servers, client_ports) = (Servers::Real { members, relays }, ports.client[..count].to_vec());
        Cluster { run, servers, client_ports }.wait_until_serving()
    }

    fn wait_until_serving(self) -> Result<Self> {
        wait_for("all servers", || (0..self.client_ports.len()).all(|member| self.is_serving(member) == Some(true)))?;
        Ok(self)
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
        let servers: Vec<String> = self.client_ports.iter().map(|port| format!("{SERVER_IP}:{port}")).collect();
        let process = self.run.spawn("client", client_command(self.run)?.arg(servers.join(",")))?;
        let client = Client { process, requests: AtomicU32::new(0) };
        for (session, member) in members.iter().enumerate() {
            self.connect(&client, session, *member)?;
        }
        Ok(client)
    }

    fn connect(&self, client: &Client, session: usize, member: usize) -> Result {
        client.prepare(session, &format!("connect {}", self.client_ports[member]))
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

    fn was_disconnected(&self, session: usize) -> bool {
        self.process.output().contains(&format!("state {session} Disconnected"))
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
    Probes::default()
        .event("Leader stops serving", 15.0, || cluster.is_serving(leader) == Some(false))
        .request("Set, at 0.1 s", 0.1, || client.request(0, "set /x"))
        .request("Get, at 5 s", 5.0, || client.request(1, "get /x"))
        .request("Create, at 5 s", 5.0, || client.request(2, "create /y"))
        .action(20.0, || cluster.servers.restart(run, follower))
        .action(20.0, || cluster.servers.restart(run, other))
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

/// The request restarts the client's timeout, so the result does not depend on the phase of its pings.
fn pause_follower(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let [_, follower, _] = cluster.roles()?;
    let client = cluster.client(&[follower])?;
    run.settle(PING_PERIOD);
    client.prepare(0, "get /")?;
    cluster.servers.pause(follower)?;
    Probes::default()
        .event("Its client is disconnected", 15.0, || client.was_disconnected(0))
        .event("Its client reconnects", 15.0, || client.has_reconnected(0))
        .run()
}

fn cut_off_leader(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Relayed)?;
    let [leader, follower, other] = cluster.roles()?;
    let client = cluster.client(&[leader, leader, follower])?;
    client.prepare(0, "create /x")?;
    run.settle(PING_PERIOD);
    cluster.servers.cut_off(leader)?;
    Probes::default()
        .event("New leader", 25.0, || cluster.is_leader(follower) || cluster.is_leader(other))
        .event("Old leader stops serving", 25.0, || cluster.is_serving(leader) == Some(false))
        .request("Set there, at 0.1 s", 0.1, || client.request(0, "set /x"))
        .request("Get there, at 2 s", 2.0, || client.request(1, "get /x"))
        .action(14.0, || cluster.servers.check_no_bypass())
        .state("Set by a follower's client, at 18 s", 18.0, || client.request(2, "set /x"))
        .run()
}

fn power_loss(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let [leader, follower, other] = cluster.roles()?;
    let client = cluster.client(&[leader, follower, other])?;
    client.prepare(0, "create /x")?;
    client.prepare(0, "ephemeral /held")?;
    run.settle(PING_PERIOD);
    cluster.servers.power_off(leader)?;
    Probes::default()
        .event("New leader", 25.0, || cluster.is_leader(follower) || cluster.is_leader(other))
        .event("Client of the leader is disconnected", 25.0, || client.was_disconnected(0))
        .action(15.0, || cluster.servers.restart(run, leader))
        .event_during("Old leader serves again after its restart", 15.0..27.0, || {
            cluster.is_serving(leader) == Some(true)
        })
        .state("Get of an ephemeral of the leader's client, at 27 s", 27.0, || client.request(1, "get /held"))
        .run()
}

fn rolling_restart(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let ([leader, follower, other], servers) = (cluster.roles()?, &cluster.servers);
    let client = cluster.client(&[follower, other, leader])?;
    client.prepare(0, "create /x")?;
    client.prepare(0, "ephemeral /held")?;
    run.settle(PING_PERIOD);
    servers.stop(follower)?;
    Probes::default()
        .event("Client of the first follower reconnects", 8.0, || client.has_reconnected(0))
        .request("Set by the leader's client, at 1 s", 1.0, || client.request(2, "set /x"))
        .action(2.0, || servers.restart(run, follower))
        .action(8.0, || servers.stop(other))
        .request("Set by the leader's client, at 9 s", 9.0, || client.request(2, "set /x"))
        .action(10.0, || servers.restart(run, other))
        .action(16.0, || servers.stop(leader))
        .event_during("New leader after the leader's SIGTERM", 16.0..24.0, || {
            cluster.is_leader(follower) || cluster.is_leader(other)
        })
        .action(18.0, || servers.restart(run, leader))
        .state("Get of an ephemeral by its owner, at 24 s", 24.0, || client.request(0, "get /held"))
        .run()
}

fn wipe_follower(run: &Run) -> Result<Vec<Sample>> {
    let cluster = Cluster::start(run, Peers::Direct)?;
    let [leader, follower, _] = cluster.roles()?;
    let client = cluster.client(&[leader])?;
    client.prepare(0, "create /x")?;
    run.settle(PING_PERIOD);
    cluster.servers.real(follower)?.process().kill();
    // The log, the snapshots and the epochs. `myid` is configuration, and stays.
    fs::remove_dir_all(data_folder(run, follower).join("version-2"))?;
    let get_there = |session, path| {
        cluster.connect(&client, session, follower)?;
        client.request(session, &format!("get {path}"))
    };
    Probes::default()
        .request("Create at the leader, at 1 s", 1.0, || client.request(0, "create /y"))
        .action(2.0, || cluster.servers.restart(run, follower))
        .event_during("It serves again after its restart", 2.0..14.0, || cluster.is_serving(follower) == Some(true))
        .state("Get there of a znode from before the wipe, at 10 s", 10.0, || get_there(1, "/x"))
        .state("Get there of the newer znode, at 11 s", 11.0, || get_there(2, "/y"))
        .run()
}

/// The spare follows the leader without a vote before it is added.
fn replace_leader(run: &Run) -> Result<Vec<Sample>> {
    let ports = Ports::free()?;
    let cluster = Cluster::start_real(run, 4, &ports, Peers::Direct, "reconfigEnabled=true\nskipACL=yes\n")?;
    let [leader, follower, other] = cluster.roles()?;
    let client = cluster.client(&[follower, other, SPARE])?;
    client.prepare(0, "create /x")?;
    let add = format!("add {};{SERVER_IP}:{}", ports.line(SPARE), ports.client[SPARE]);
    run.settle(PING_PERIOD);
    Probes::default()
        .request("Reconfig that adds it", 0.0, || client.request(0, &add))
        .request("Set at the new server, at 2 s", 2.0, || client.request(2, "set /x"))
        .request("Reconfig that removes the leader, at 5 s", 5.0, || client.request(0, &format!("remove {leader}")))
        .event_during("New leader", 5.0..16.0, || [follower, other, SPARE].iter().any(|id| cluster.is_leader(*id)))
        .event_during("Client of another follower is disconnected", 5.0..16.0, || client.was_disconnected(1))
        .state("Set by that client, at 15 s", 15.0, || client.request(1, "set /x"))
        .run()
}
