//! Generates the script of the partition experiment: five servers split 3/2 with the leader in the minority, and two
//! clients on each side that keep sending requests.

use std::fmt::Write as _;

use describe::{NodeId, NodeKind, StoreMode, Time};
use engine::Engine;
use engine::system::{self, RecordOptions, Settings, System};
use worker_api::Diagnostic;

/// By then even servers with a 10 s election timeout have a leader. The first write connects a client; the next is
/// timed.
const CONNECT_AT_MS: u64 = 11_000;
pub const LATENCY_PROBE_AT_MS: u64 = 12_000;
/// Not a round time, so that it does not coincide with the servers' periodic tasks.
pub const PARTITION_AT: Time = Time(17_300_000);
/// An operator triggers a manual failover, if the store has one.
const FAILOVER_AT_MS: u64 = 20_300;
/// By then the default timeouts have expired, and clients have switched servers.
pub const MEASURE_FROM_MS: u64 = 42_300;
const ROUNDS: u64 = 10;
const ROUND_MS: u64 = 2_000;
pub const HEAL_AT: Time = Time(67_300_000);
/// All replicas should have converged long before.
const FINAL_READS_AT_MS: u64 = 105_000;
const FINAL_READ_INTERVAL_MS: u64 = 100;
pub const END_AT: Time = Time(115_000_000);

const CLIENT_LETTERS: [&str; 4] = ["a", "b", "c", "d"];

pub struct PartitionExperiment {
    pub settings: Settings,
    pub script: String,
    /// The servers and clients on the smaller side.
    pub minority: Vec<NodeId>,
}

/// Generates the experiment for one store.
///
/// # Errors
/// The store names an option that its system does not have.
pub fn partition_experiment(system: &'static dyn System, store: &StoreMode) -> Result<PartitionExperiment, Diagnostic> {
    let mut settings = Settings::defaults(system.options());
    for (name, value) in store.options {
        system::set_option(system, &mut settings, name, value)?;
    }
    let mut engine = system.start(&settings, RecordOptions::default());
    while engine.next_event_time().is_some_and(|next| next <= PARTITION_AT) && engine.step() {}
    let (minority, majority) = sides(engine.as_ref());
    let names = |ids: &[NodeId]| ids.iter().map(|id| engine.node_name(*id)).collect::<Vec<_>>().join(" ");

    let mode = if store.description.is_empty() { String::new() } else { format!(", {}", store.description) };
    let mut text = format!("# {}{mode}: 3/2 network partition\n\nsystem {}\n", system.title(), system.name());
    for (name, value) in store.options {
        let _infallible = writeln!(text, "option {name} {value}");
    }
    let clients: Vec<String> = clients(engine.as_ref()).map(|id| engine.node_name(id)).collect();
    let mut lines = Vec::new();
    let mut add_line = |at: u64, line: String| lines.push((at, line));
    // In a store without values, `x` must not exist yet, or no read of it could be stale.
    let (first, key) = (&clients[0], if store.has_values() { "x" } else { "y" });
    add_line(CONNECT_AT_MS, format!("{first} {}", store.write(key, "first")));
    add_line(LATENCY_PROBE_AT_MS, format!("{first} {}", store.write(key, "before")));
    add_line(LATENCY_PROBE_AT_MS + ROUND_MS, format!("{first} {}", store.read(key, first)));
    add_line(PARTITION_AT.0 / 1_000, format!("partition {} | {}", names(&minority), names(&majority)));
    if !store.failover.is_empty() {
        add_line(FAILOVER_AT_MS, format!("{} {}", engine.node_name(majority[0]), store.failover));
    }
    // This client is on the majority side, so its writes succeed if any do.
    let last = &clients[clients.len() - 1];
    // In each round, a client writes the shared key, reads it, and writes a key of its own.
    for round in 0..ROUNDS {
        for (index, (client, letter)) in clients.iter().zip(CLIENT_LETTERS).enumerate() {
            let at = MEASURE_FROM_MS + round * ROUND_MS + index as u64 * 150;
            let private_key = format!("{letter}{round}");
            add_line(at, format!("{client} {}", store.write("x", &private_key)));
            add_line(at + 700, format!("{client} {}", store.read("x", last)));
            add_line(at + 1_300, format!("{client} {}", store.write(&private_key, "1")));
        }
    }
    add_line(HEAL_AT.0 / 1_000, "heal".to_owned());
    let mut at = FINAL_READS_AT_MS;
    for (writer, letter) in clients.iter().zip(CLIENT_LETTERS) {
        for round in 0..ROUNDS {
            add_line(at, format!("{last} {}", store.read(&format!("{letter}{round}"), writer)));
            at += FINAL_READ_INTERVAL_MS;
        }
    }
    add_line(END_AT.0 / 1_000, String::new());
    lines.sort_by_key(|(at, _)| *at);
    for (at, line) in lines {
        let _infallible = writeln!(text, "at {}.{:03}s\n{line}", at / 1_000, at % 1_000);
    }
    Ok(PartitionExperiment { settings, script: text, minority })
}

/// Whether only one client writes this key.
pub fn is_private_key(key: &str) -> bool {
    let number = CLIENT_LETTERS.iter().find_map(|letter| key.strip_prefix(letter));
    number.is_some_and(|number| number.starts_with(|first: char| first.is_ascii_digit()))
}

fn clients(engine: &dyn Engine) -> impl Iterator<Item = NodeId> {
    let nodes = engine.frame().nodes;
    nodes.into_iter().filter(|node| node.kind == NodeKind::Client).map(|node| node.id)
}

/// Returns the minority (the leader, its successor in the ring and half of the clients) and the majority.
fn sides(engine: &dyn Engine) -> (Vec<NodeId>, Vec<NodeId>) {
    let frame = engine.frame();
    let servers: Vec<NodeId> =
        frame.nodes.iter().filter(|node| node.kind == NodeKind::Server).map(|node| node.id).collect();
    let leader = frame.stats.leader.unwrap_or(servers[0]);
    let mut minority = vec![leader];
    minority.extend(servers.iter().cycle().skip_while(|id| **id != leader).skip(1).take(servers.len().div_ceil(2) - 2));
    let clients: Vec<NodeId> = clients(engine).collect();
    minority.extend(&clients[..clients.len() / 2]);
    let others = servers.into_iter().chain(clients).filter(|id| !minority.contains(id)).collect();
    (minority, others)
}
