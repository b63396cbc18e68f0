//! The board's section for a replicated key-value state machine.

use machines::key_value::KeyValue;
use sim::NodeId;
use text::text;

use crate::board::{Cell, Section, TableRow};

const MAX_KEY_ROWS: usize = 8;

/// Creates a table with one row per key and distinct value, so that a lagging replica stands out.
pub fn state_section(replicas: &[(NodeId, &KeyValue)]) -> Section {
    let mut values: Vec<(String, String, Vec<NodeId>)> = Vec::new();
    for (id, machine) in replicas {
        for (key, value) in machine.iter().take(MAX_KEY_ROWS) {
            let (key, value) = (key.to_string(), value.to_string());
            match values.iter_mut().find(|known| known.0 == key && known.1 == value) {
                Some((.., servers)) => servers.push(*id),
                None => values.insert(values.partition_point(|known| known.0 <= key), (key, value, vec![*id])),
            }
        }
    }
    let row = |(key, value, servers)| TableRow::new([Cell::Code(key), Cell::Code(value), Cell::Nodes(servers)]);
    Section::table(text!("State machine"), &["key", "value", "applied on"], values.into_iter().map(row).collect())
        .or_else(text!("no keys"))
        .truncated(MAX_KEY_ROWS)
}
