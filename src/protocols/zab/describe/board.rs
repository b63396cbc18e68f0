//! The board: every server's transaction log, and the keys that the servers have applied.

use describe::CellState;
use describe::board::{Cell, ReplicaLog, Section, TableRow};
use sim::{NodeId, World};
use text::text;

use super::committed_label;
use super::log::{cells, log_view};
use crate::properties::server;
use crate::server::Server;
use crate::{Zab, ZabSystem};

/// Voters come first in the roster, so only observers and spares are left out.
const MAX_LOGS: usize = 9;
const MAX_KEY_ROWS: usize = 8;

/// Every server's log with its committed and applied zxid. `server` returns `None` for a crashed server, whose log is read
/// from its disk.
pub fn log_section<'a, P: ZabSystem>(
    world: &World<P>,
    server: impl Fn(NodeId) -> Option<&'a Server<P::Machine>>,
) -> Section {
    let replica_log = |node| match server(node) {
        Some(server) => ReplicaLog {
            node,
            log: log_view(server),
            positions: vec![
                (text!("commit"), committed_label(server).unwrap_or_else(|| "–".to_owned())),
                (text!("applied"), server.applied.zxid.to_string()),
            ],
        },
        None => {
            let stable = P::zab_stable(world.host(node).disk.stable());
            let positions = vec![(text!("on disk"), stable.last().zxid.to_string())];
            ReplicaLog { node, log: cells(&stable.log, |_, _| CellState::Durable), positions }
        }
    };
    let config = P::zab_config(world.config());
    let section =
        Section::logs(text!("Transaction log"), config.server_ids().take(MAX_LOGS).map(replica_log).collect());
    match usize::from(config.server_count()) {
        ..=MAX_LOGS => section.with_note(text!("zxid = epoch:counter")),
        all => section.with_note(text!("{shown} of {all} servers", shown = MAX_LOGS)),
    }
}

/// One row per key and distinct value, so that a server with stale reads stands out.
pub fn state_section(world: &World<Zab>) -> Section {
    let mut values: Vec<(String, String, Vec<NodeId>)> = Vec::new();
    for server in world.config().server_ids().take(MAX_LOGS).filter_map(|id| server(world, id)) {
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
