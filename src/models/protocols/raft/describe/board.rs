//! The board: every server's log.

use describe::CellState;
use describe::board::{ReplicaLog, Section};
use sim::World;
use text::text;

use super::nodes::{cells, log_with_pointers};
use crate::embedding::{RaftSystem, server};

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
