//! The four-letter commands, in the formats of the package `org.apache.zookeeper.server.command`.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use sim::{NodeId, World};
use zab::server::Phase;
use zookeeper::server::{ReadOnlyMode, Server};
use zookeeper::{Node, ZooKeeper};

use crate::Member;

/// The release that the model follows. Clients choose features by it.
const VERSION: &str = "3.9.3-netsplit";
const NOT_SERVING: &str = "This ZooKeeper instance is not currently serving requests\n";

const IMPLEMENTED: [&str; 7] = ["conf", "envi", "isro", "mntr", "ruok", "srvr", "stat"];
const OTHERS: [&str; 11] = ["cons", "crst", "dirs", "dump", "gtmk", "hash", "srst", "stmk", "wchc", "wchp", "wchs"];

/// Returns the command with which a connection starts, if any.
pub fn parse(start: [u8; 4]) -> Option<&'static str> {
    IMPLEMENTED.into_iter().chain(OTHERS).find(|command| command.as_bytes() == start)
}

/// The traffic on one server's ports (`ServerStats`).
#[derive(Default)]
pub struct Statistics(Mutex<Counters>);

#[derive(Clone, Copy, Default)]
struct Counters {
    received: u64,
    sent: u64,
    answered: u32,
    min_latency: Option<Duration>,
    max_latency: Duration,
    total_latency: Duration,
}

impl Statistics {
    fn counters(&self) -> MutexGuard<'_, Counters> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn count_received(&self) {
        self.counters().received += 1;
    }

    pub fn count_sent(&self) {
        self.counters().sent += 1;
    }

    pub fn record_latency(&self, latency: Duration) {
        let counters = &mut *self.counters();
        counters.answered = counters.answered.saturating_add(1);
        counters.min_latency = Some(counters.min_latency.map_or(latency, |least| least.min(latency)));
        counters.max_latency = counters.max_latency.max(latency);
        counters.total_latency += latency;
    }
}

impl Counters {
    /// The minimum, average and maximum, in milliseconds.
    fn latencies(&self) -> [String; 3] {
        let average = self.total_latency / self.answered.max(1);
        [
            self.min_latency.unwrap_or_default().as_millis().to_string(),
            format!("{:.4}", average.as_secs_f64() * 1e3),
            self.max_latency.as_millis().to_string(),
        ]
    }
}

/// Returns the response of `server` to a command from [`parse`].
pub async fn respond(command: &str, server: NodeId, member: &Member) -> String {
    match command {
        "ruok" => return "imok".to_owned(),
        "envi" => return format!("Environment:\nzookeeper.version={VERSION}\n"),
        _ if OTHERS.contains(&command) => {
            return format!("{command} is not executed because it is not in the whitelist.\n");
        }
        _ => {}
    }
    let (command, counters) = (command.to_owned(), *member.statistics.counters());
    let (port, peers) = (member.port, member.pool.peers(server));
    let report = move |world: &World<ZooKeeper>| {
        let serving = match world.node(server) {
            Some(Node::Server(state)) => mode(world, state).map(|mode| (&**state, mode)),
            _ => None,
        };
        match (command.as_str(), serving) {
            ("isro", None) => "null".to_owned(),
            ("isro", Some((_, mode))) => if mode == "read-only" { "ro" } else { "rw" }.to_owned(),
            (_, None) => NOT_SERVING.to_owned(),
            ("conf", _) => conf(world, server, port),
            ("mntr", Some((state, mode))) => mntr(state, mode, &counters),
            ("stat", Some((state, mode))) => {
                let clients = peers.iter().fold("Clients:\n".to_owned(), |lines, peer| format!("{lines} /{peer}[1]\n"));
                srvr(state, mode, &counters, &(clients + "\n"))
            }
            (_, Some((state, mode))) => srvr(state, mode, &counters, ""),
        }
    };
    member.cluster.read(report).await.unwrap_or_default()
}

/// The server's state (`ZooKeeperServer.getState`), or `None` if it is not serving.
fn mode(world: &World<ZooKeeper>, server: &Server) -> Option<&'static str> {
    match &server.zab.phase {
        _ if server.read_only == ReadOnlyMode::Serving => Some("read-only"),
        _ if !server.zab.is_serving() => None,
        _ if world.config().zab.server_count() == 1 => Some("standalone"),
        Phase::Leading(_) => Some("leader"),
        Phase::Learning(learner) if learner.is_observer => Some("observer"),
        _ => Some("follower"),
    }
}

fn outstanding_requests(server: &Server) -> usize {
    server.zab.sessions.values().map(|queue| queue.len()).sum()
}

/// As upstream, the count includes the connection that asks.
fn connection_count(server: &Server) -> usize {
    server.zab.sessions.len() + 1
}

/// As upstream, the count includes the root twice.
fn znode_count(server: &Server) -> usize {
    server.zab.machine.nodes.len() + 1
}

fn srvr(server: &Server, mode: &str, counters: &Counters, clients: &str) -> String {
    let read_only = if mode == "read-only" { "READ-ONLY mode; serving only read-only clients\n" } else { "" };
    format!(
        "Zookeeper version: {VERSION}\n{read_only}{clients}Latency min/avg/max: {}\nReceived: {}\nSent: {}\n\
         Connections: {}\nOutstanding: {}\nZxid: {:#x}\nMode: {mode}\nNode count: {}\n",
        counters.latencies().join("/"),
        counters.received,
        counters.sent,
        connection_count(server),
        outstanding_requests(server),
        server.zab.last_processed_zxid.to_u64(),
        znode_count(server),
    )
}

fn mntr(server: &Server, mode: &str, counters: &Counters) -> String {
    let tree = &server.zab.machine;
    let [min_latency, avg_latency, max_latency] = counters.latencies();
    let mut text = format!(
        "zk_version\t{VERSION}\nzk_server_state\t{mode}\nzk_avg_latency\t{avg_latency}\nzk_max_latency\t{max_latency}\n\
         zk_min_latency\t{min_latency}\nzk_packets_received\t{}\nzk_packets_sent\t{}\n",
        counters.received, counters.sent
    );
    let mut gauges = vec![
        ("num_alive_connections", connection_count(server)),
        ("outstanding_requests", outstanding_requests(server)),
        ("znode_count", znode_count(server)),
        ("watch_count", server.watches.iter().count()),
        ("ephemerals_count", tree.ephemerals().count()),
        ("approximate_data_size", tree.nodes.iter().map(|(path, node)| path.len() + node.data.len()).sum()),
        ("global_sessions", tree.sessions.len()),
    ];
    if let (Phase::Leading(leader), "leader") = (&server.zab.phase, mode) {
        gauges.extend([
            ("learners", leader.learners.len()),
            ("synced_followers", leader.forwarding_learners(false).len()),
            ("synced_observers", leader.forwarding_learners(true).len()),
            ("pending_syncs", leader.outstanding.iter().map(|proposal| proposal.pending_syncs.len()).sum()),
        ]);
    }
    text.extend(gauges.into_iter().map(|(name, value)| format!("zk_{name}\t{value}\n")));
    text
}

fn conf(world: &World<ZooKeeper>, server: NodeId, port: u16) -> String {
    let config = &world.config().zab;
    let tick = config.tick_time.0 / 1_000;
    format!(
        "clientPort={port}\ntickTime={tick}\nminSessionTimeout={}\nmaxSessionTimeout={}\nserverId={}\ninitLimit={}\n\
         syncLimit={}\n",
        2 * tick,
        20 * tick,
        server.0 + 1,
        config.init_limit,
        config.sync_limit,
    )
}
