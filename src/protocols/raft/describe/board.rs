//! The board: every server's log, and the keys that the servers have applied.

use describe::CellState;
use describe::board::{Cell, ReplicaLog, Section, TableRow};
use sim::{NodeId, World};
use text::text;

use super::nodes::{cells, log_with_pointers};
use crate::Raft;
use crate::embedding::{RaftSystem, server};

const MAX_KEY_ROWS: usize = 8;

/// Every server's log with its commit and applied index. A crashed server's is read from its disk.
pub fn log_section<P: RaftSystem>(world: &World<P>) -> Section {
    let replica_log = |node| match server(world, node) {
        Some(server) => ReplicaLog {
            node,
            log: log_with_pointers(server),
            positions: vec![
                (text!("commit"), server.committed.to_string()),
                (text!("applied"), server.applied.to_string()),
            ],
        },
        None => {
            let log = &P::raft_stable(world.host(node).disk.stable()).log;
            let positions = vec![(text!("on disk"), log.last().index.to_string())];
            ReplicaLog { node, log: cells(log, |_| CellState::Durable), positions }
        }
    };
    Section::logs(text!("Raft log"), P::raft_config(world.config()).server_ids().map(replica_log).collect())
}

/// One row per key and distinct value, so that a lagging state machine stands out.
pub fn state_section(world: &World<Raft>) -> Section {
    let mut values: Vec<(String, String, Vec<NodeId>)> = Vec::new();
    for server in world.config().server_ids().filter_map(|id| server(world, id)) {
        for (key, value) in server.machine.iter().take(MAX_KEY_ROWS) {
            let (key, value) = (key.to_string(), value.to_string());
            match values.iter_mut().find(|known| known.0 == key && known.1 == value) {
                Some((.., servers)) => servers.push(server.me),
                None => values.insert(values.partition_point(|known| known.0 <= key), (key, value, vec![server.me])),
            }
        }
    }
    let row = |(key, value, servers)| TableRow::new([Cell::Code(key), Cell::Code(value), Cell::Nodes(servers)]);
    Section::table(text!("State machine"), &["key", "value", "applied on"], values.into_iter().map(row).collect())
        .or_else(text!("no keys"))
        .truncated(MAX_KEY_ROWS)
}
