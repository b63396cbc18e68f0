//! The board: every server's transaction log.

use describe::CellState;
use describe::board::{ReplicaLog, Section};
use sim::{NodeId, World};
use text::text;

use super::committed_label;
use super::log::{cells, log_view};
use crate::ZabSystem;
use crate::server::Server;

/// Voters come first in the roster, so only observers and spares are left out.
pub(super) const MAX_LOGS: usize = 9;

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
