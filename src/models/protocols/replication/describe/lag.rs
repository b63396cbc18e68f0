//! Replication lag: a server's progress relative to its primary's log.

use describe::LogProgress;
use sim::World;
use text::{Text, text};

use super::{is_primary, server};
use crate::Replication;
use crate::log::common_prefix_len;
use crate::message::BackupProgress;
use crate::node::{Server, ServerRole};

/// Returns the last log index of this backup's primary, or `None` if that server is down or no longer primary.
pub fn primary_last_index(world: &World<Replication>, backup: &Server) -> Option<u64> {
    Some(primary(world, backup)?.journal.log().last().index)
}

fn primary<'a>(world: &'a World<Replication>, backup: &Server) -> Option<&'a Server> {
    let primary = backup.promotion.primary.filter(|primary| *primary != backup.me)?;
    server(world, primary).filter(|server| is_primary(server))
}

/// Returns the server's progress in its primary's log. Entries after the point of divergence do not count.
fn shared_progress(world: &World<Replication>, server: &Server) -> BackupProgress {
    let progress = server.progress();
    let Some(primary) = primary(world, server) else { return progress };
    let shared = common_prefix_len(primary.journal.log().runs(), server.journal.log().runs());
    BackupProgress {
        written: progress.written.min(shared),
        flushed: progress.flushed.min(shared),
        applied: progress.applied.min(shared),
    }
}

/// Returns the lag caption for the stage; empty for a primary and for an empty log.
pub fn lag_text(world: &World<Replication>, server: &Server) -> Text {
    let BackupProgress { flushed, applied, written } = shared_progress(world, server);
    match (&server.role, primary_last_index(world, server)) {
        (ServerRole::Primary(_), _) | (_, Some(0)) => Text::default(),
        (_, None) if written == 0 => Text::default(),
        (_, None) => text!("flushed {flushed}, applied {applied}"),
        (_, Some(last_index)) => text!("flushed {flushed}, applied {applied} of {last_index}"),
    }
}

/// Returns the written, flushed and applied indexes, for conditions in scripts.
pub fn progress(world: &World<Replication>, server: &Server) -> Vec<LogProgress> {
    let BackupProgress { written, flushed, applied } = shared_progress(world, server);
    [("written", written), ("flushed", flushed), ("applied", applied)]
        .into_iter()
        .map(|(stage, upto)| LogProgress { stage: stage.to_owned(), upto })
        .collect()
}
