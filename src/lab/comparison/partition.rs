//! The partition that every store goes through: five servers are cut into three and two, and whoever leads is among the two; on each
//! side are two clients, who go on asking. All is an ordinary script.

use std::fmt::Write as _;

use describe::{NodeId, NodeKind, StoreMode, Time};
use engine::Engine;
use engine::system::{self, RecordOptions, Settings, System};
use worker_api::Diagnostic;

/// Even servers that bear ten seconds of silence have a leader by then. A client connects, and is then timed.
const CONNECTS: u64 = 11_000;
pub const TIMED: u64 = 12_000;
/// No round time, at which what servers do every few seconds would come just in time.
pub const CUT: Time = Time(17_300_000);
/// An operator has noticed.
const FAILOVER: u64 = 20_300;
/// Silence was borne for as long as it is by default, and clients have turned elsewhere: what is asked from now on is measured.
pub const ASKED_FROM: u64 = 42_300;
const ROUNDS: u64 = 10;
const ROUND: u64 = 2_000;
pub const HEALED: Time = Time(67_300_000);
/// All copies should be the same long before.
const LOOKED_AFTER: u64 = 105_000;
const BETWEEN_LOOKS: u64 = 100;
pub const END: Time = Time(115_000_000);

const CLIENTS: [&str; 4] = ["a", "b", "c", "d"];

pub struct Partition {
    pub settings: Settings,
    pub script: String,
    /// Who is on the smaller side.
    pub smaller: Vec<NodeId>,
}

/// # Errors
/// An option that the store names does not exist.
pub fn partition(system: &'static dyn System, store: &StoreMode) -> Result<Partition, Diagnostic> {
    let mut settings = Settings::defaults(system.options());
    for (name, value) in store.options {
        system::set_option(system, &mut settings, name, value)?;
    }
    let mut engine = system.start(&settings, RecordOptions::default());
    while engine.next_event_time().is_some_and(|next| next <= CUT) && engine.step() {}
    let (smaller, larger) = sides(engine.as_ref());
    let names = |ids: &[NodeId]| ids.iter().map(|id| engine.node_name(*id)).collect::<Vec<_>>().join(" ");

    let manner = if store.description.is_empty() { String::new() } else { format!(", {}", store.description) };
    let mut text = format!("# {}{manner}: 3/2 network partition\n\nsystem {}\n", system.title(), system.name());
    for (name, value) in store.options {
        let _infallible = writeln!(text, "option {name} {value}");
    }
    let clients: Vec<String> = clients(engine.as_ref()).map(|id| engine.node_name(id)).collect();
    let mut lines = Vec::new();
    let mut say = |at: u64, line: String| lines.push((at, line));
    // What is only there or not must not be there yet, or no read of it could be old.
    let (first, key) = (&clients[0], if store.has_values() { "x" } else { "y" });
    say(CONNECTS, format!("{first} {}", store.write(key, "first")));
    say(TIMED, format!("{first} {}", store.write(key, "before")));
    say(TIMED + ROUND, format!("{first} {}", store.read(key, first)));
    say(CUT.0 / 1_000, format!("partition {} | {}", names(&smaller), names(&larger)));
    if !store.failover.is_empty() {
        say(FAILOVER, format!("{} {}", engine.node_name(larger[0]), store.failover));
    }
    // It is on the larger side, and so its writes are taken, if any are.
    let last = &clients[clients.len() - 1];
    // Each client writes to what all write to, reads that, and writes something that nobody else does.
    for round in 0..ROUNDS {
        for (place, (client, letter)) in clients.iter().zip(CLIENTS).enumerate() {
            let at = ASKED_FROM + round * ROUND + place as u64 * 150;
            let own = format!("{letter}{round}");
            say(at, format!("{client} {}", store.write("x", &own)));
            say(at + 700, format!("{client} {}", store.read("x", last)));
            say(at + 1_300, format!("{client} {}", store.write(&own, "1")));
        }
    }
    say(HEALED.0 / 1_000, "heal".to_owned());
    let mut at = LOOKED_AFTER;
    for (writer, letter) in clients.iter().zip(CLIENTS) {
        for round in 0..ROUNDS {
            say(at, format!("{last} {}", store.read(&format!("{letter}{round}"), writer)));
            at += BETWEEN_LOOKS;
        }
    }
    say(END.0 / 1_000, String::new());
    lines.sort_by_key(|(at, _)| *at);
    for (at, line) in lines {
        let _infallible = writeln!(text, "at {}.{:03}s\n{line}", at / 1_000, at % 1_000);
    }
    Ok(Partition { settings, script: text, smaller })
}

/// Whether one client alone writes under this key.
pub fn is_own(key: &str) -> bool {
    let number = CLIENTS.iter().find_map(|letter| key.strip_prefix(letter));
    number.is_some_and(|number| number.starts_with(|first: char| first.is_ascii_digit()))
}

fn clients(engine: &dyn Engine) -> impl Iterator<Item = NodeId> {
    let nodes = engine.frame().nodes;
    nodes.into_iter().filter(|node| node.kind == NodeKind::Client).map(|node| node.id)
}

/// Whoever leads, its neighbour in the ring and half of the clients; and the others.
fn sides(engine: &dyn Engine) -> (Vec<NodeId>, Vec<NodeId>) {
    let frame = engine.frame();
    let servers: Vec<NodeId> =
        frame.nodes.iter().filter(|node| node.kind == NodeKind::Server).map(|node| node.id).collect();
    let leader = frame.stats.leader.unwrap_or(servers[0]);
    let mut apart = vec![leader];
    apart.extend(servers.iter().cycle().skip_while(|id| **id != leader).skip(1).take(servers.len().div_ceil(2) - 2));
    let clients: Vec<NodeId> = clients(engine).collect();
    apart.extend(&clients[..clients.len() / 2]);
    let others = servers.into_iter().chain(clients).filter(|id| !apart.contains(id)).collect();
    (apart, others)
}
