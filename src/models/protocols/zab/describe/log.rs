//! The view of a server's transaction log.

use describe::{CellState, LogCell, LogView};
use text::Text;

use super::epoch;
use crate::log::{Log, Txn};
use crate::machine::Machine;
use crate::server::Server;
use crate::zxid::Zxid;

/// The log of a server that is up.
pub fn log_view<M: Machine>(server: &Server<M>) -> LogView {
    let (log, durable) = (server.journal.log(), server.journal.durable_index());
    cells(log, |index, zxid| {
        if zxid <= server.committed && index <= server.applied.index {
            CellState::Applied
        } else if zxid <= server.committed {
            CellState::Committed
        } else if index <= durable {
            CellState::Durable
        } else {
            CellState::Volatile
        }
    })
}

pub fn cells<M: Machine>(log: &Log<M>, state: impl Fn(u64, Zxid) -> CellState) -> LogView {
    let base = log.base();
    let cell = |(index, txn): (u64, &Txn<M>)| LogCell {
        summary: LogCell::summarize(&super::state::summary(txn)),
        label: txn.zxid.to_string(),
        title: Text::verbatim(format!("{} {}", txn.zxid, txn.command)),
        command: Some(txn.command.to_string()),
        epoch: Some(epoch(txn.zxid.epoch)),
        state: state(index, txn.zxid),
    };
    LogView::tail(log.last().index, base.index, base.zxid, |before| log.iter_from(before + 1).map(cell).collect())
}
