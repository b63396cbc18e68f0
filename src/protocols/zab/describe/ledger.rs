//! Acknowledged writes, and how many disks hold each.

use describe::{Ledger, LedgerEntry};
use sim::ChunkedLog;
use sim::World;

use super::epoch;
use crate::ghost::Acknowledged;
use crate::replicated::{Replicated, members};

/// The number of recent writes that are listed individually.
const SHOWN: u64 = 400;

pub fn of<P: Replicated>(world: &World<P>, acknowledged: &ChunkedLog<Acknowledged>) -> Ledger {
    let members = members(world);
    let entry = |(_, write): (u64, &Acknowledged)| {
        let holds = |id| P::disk(world.host(id).disk.stable()).holds(write.zxid);
        LedgerEntry {
            label: write.zxid.counter.to_string(),
            epoch: Some(epoch(write.zxid.epoch)),
            at: write.at,
            holders: members.voters.keys().filter(|id| holds(**id)).count() as u32,
            lost: !members.has_quorum(&holds),
        }
    };
    let first = acknowledged.next_index().saturating_sub(SHOWN);
    let entries: Vec<LedgerEntry> = acknowledged.iter_from(first).map(entry).collect();
    let lost = entries.iter().filter(|entry| entry.lost).count() as u32;
    Ledger { entries, kept: acknowledged.len() as u32 - lost, lost, voters: members.voters.len() as u32 }
}
