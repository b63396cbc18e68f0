//! Generates the script of the partition experiment: five servers split 3/2 with the leader in the minority, and two
//! clients on each side that send requests from the cut until healing.

use std::fmt::Write as _;

use describe::{NodeId, NodeKind, Span, StoreMode, Time};
use engine::Engine;
use engine::system::{self, RecordOptions, Settings, System};
use worker_api::Diagnostic;

/// By then even servers with a 10 s election timeout have a leader. The first write connects a client; the next is
/// timed.
const CONNECT_AT_MS: u64 = 11_000;
pub const LATENCY_PROBE_AT_MS: u64 = 12_000;
/// The cut of seed 1. It is not a round time, so that it does not coincide with the servers' periodic tasks.
const FIRST_CUT_AT_MS: u64 = 17_300;
/// Each further seed moves the cut by this step, modulo the longest period of the servers' timers.
const CUT_STEP_MS: u64 = 11_467;
const CUT_PERIOD_MS: u64 = 30_000;
/// From the cut until an operator triggers a manual failover, if the store has one.
const FAILOVER_DELAY_MS: u64 = 3_000;
pub const ROUNDS: u64 = 25;
const ROUND_MS: u64 = 2_000;
/// Each client's offset within a round. They space each side's writes half a second apart.
const CLIENT_OFFSETS_MS: [u64; 4] = [350, 850, 100, 600];
/// From healing until the final reads. All replicas should have converged before.
const FINAL_READS_DELAY_MS: u64 = 45_000;
const FINAL_READ_INTERVAL_MS: u64 = 20;
/// From healing until the end of the run.
const RECOVERY_MS: u64 = 50_000;

const CLIENT_LETTERS: [&str; 4] = ["a", "b", "c", "d"];

pub struct PartitionExperiment {
    pub settings: Settings,
    pub script: String,
    /// The servers and clients on the smaller side.
    pub minority: Vec<NodeId>,
    pub cut_at: Time,
    pub heal_at: Time,
    pub end_at: Time,
}

/// Generates the experiment for one store. The seed, from 1, determines the random values and the time of the cut.
///
/// # Errors
/// The store names an option that its system does not have.
pub fn partition_experiment(
    system: &'static dyn System,
    store: &StoreMode,
    seed: u64,
) -> Result<PartitionExperiment, Diagnostic> {
    let cut_ms = FIRST_CUT_AT_MS + seed.saturating_sub(1) % CUT_PERIOD_MS * CUT_STEP_MS % CUT_PERIOD_MS;
    let heal_ms = cut_ms + ROUNDS * ROUND_MS;
    let end_ms = heal_ms + RECOVERY_MS;
    let [cut_at, heal_at, end_at] = [cut_ms, heal_ms, end_ms].map(|millis| Time::ZERO + Span::millis(millis));
    let mut settings = Settings::defaults(system.options());
    settings.seed = seed;
    for (name, value) in store.options {
        system::set_option(system, &mut settings, name, value)?;
    }
    let mut engine = system.start(&settings, RecordOptions::default());
    while engine.next_event_time().is_some_and(|next| next <= cut_at) && engine.step() {}
    let (minority, majority) = sides(engine.as_ref());
    let names = |ids: &[NodeId]| ids.iter().map(|id| engine.node_name(*id)).collect::<Vec<_>>().join(" ");

    let mode = if store.description.is_empty() { String::new() } else { format!(", {}", store.description) };
    let mut text =
        format!("# {}{mode}: 3/2 network partition\n\nsystem {}\nseed {seed}\n", system.title(), system.name());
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
    add_line(cut_ms, format!("partition {} | {}", names(&minority), names(&majority)));
    if !store.failover.is_empty() {
        add_line(cut_ms + FAILOVER_DELAY_MS, format!("{} {}", engine.node_name(majority[0]), store.failover));
    }
    // This client is on the majority side, so its writes succeed if any do.
    let last = &clients[clients.len() - 1];
    // In each round, a client writes the shared key, reads it, and writes a key of its own.
    for round in 0..ROUNDS {
        for ((client, letter), offset) in clients.iter().zip(CLIENT_LETTERS).zip(CLIENT_OFFSETS_MS) {
            let at = cut_ms + round * ROUND_MS + offset;
            let private_key = format!("{letter}{round}");
            add_line(at, format!("{client} {}", store.write("x", &private_key)));
            add_line(at + 700, format!("{client} {}", store.read("x", last)));
            add_line(at + 1_000, format!("{client} {}", store.write(&private_key, "1")));
        }
    }
    add_line(heal_ms, "heal".to_owned());
    let mut at = heal_ms + FINAL_READS_DELAY_MS;
    for (writer, letter) in clients.iter().zip(CLIENT_LETTERS) {
        for round in 0..ROUNDS {
            add_line(at, format!("{last} {}", store.read(&format!("{letter}{round}"), writer)));
            at += FINAL_READ_INTERVAL_MS;
        }
    }
    add_line(end_ms, String::new());
    lines.sort_by_key(|(at, _)| *at);
    for (at, line) in lines {
        let _infallible = writeln!(text, "at {}.{:03}s\n{line}", at / 1_000, at % 1_000);
    }
    Ok(PartitionExperiment { settings, script: text, minority, cut_at, heal_at, end_at })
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
