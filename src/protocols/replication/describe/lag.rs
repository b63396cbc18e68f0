//! How far a server is with the log, beside how far its primary is.

use describe::LogProgress;
use sim::World;
use text::{Text, text};

use super::{is_primary, server};
use crate::Replication;
use crate::log::agreement;
use crate::message::BackupProgress;
use crate::node::{Duty, Server};

/// The last entry that the primary of this backup has; none where that one is not there to compare with.
pub fn goal(world: &World<Replication>, backup: &Server) -> Option<u64> {
    Some(primary(world, backup)?.journal.log().last().index)
}

fn primary<'a>(world: &'a World<Replication>, backup: &Server) -> Option<&'a Server> {
    let primary = backup.promotion.primary.filter(|primary| *primary != backup.me)?;
    server(world, primary).filter(|server| is_primary(server))
}

/// In positions of the primary's log: what a backup has beyond that is no part of it.
fn reach(world: &World<Replication>, server: &Server) -> BackupProgress {
    let reach = server.reach();
    let Some(primary) = primary(world, server) else { return reach };
    let shared = agreement(primary.journal.log().runs(), server.journal.log().runs());
    BackupProgress {
        written: reach.written.min(shared),
        flushed: reach.flushed.min(shared),
        applied: reach.applied.min(shared),
    }
}

/// For the stage; nothing of a primary, and nothing before there is a log.
pub fn words(world: &World<Replication>, server: &Server) -> Text {
    let BackupProgress { flushed, applied, written } = reach(world, server);
    match (&server.duty, goal(world, server)) {
        (Duty::Primary(_), _) | (_, Some(0)) => Text::default(),
        (_, None) if written == 0 => Text::default(),
        (_, None) => text!("flushed {flushed}, applied {applied}"),
        (_, Some(goal)) => text!("flushed {flushed}, applied {applied} of {goal}"),
    }
}

/// For scripts.
pub fn progress(world: &World<Replication>, server: &Server) -> Vec<LogProgress> {
    let BackupProgress { written, flushed, applied } = reach(world, server);
    [("written", written), ("flushed", flushed), ("applied", applied)]
        .into_iter()
        .map(|(word, upto)| LogProgress { stage: word.to_owned(), upto })
        .collect()
}
