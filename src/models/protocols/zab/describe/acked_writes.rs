//! Acknowledged writes, and how many disks hold each.

use describe::{AckedWrite, AckedWrites};
use sim::ChunkedLog;
use sim::World;

use super::epoch;
use crate::embedding::{ZabSystem, active_members};
use crate::ghost::AcknowledgedWrite;

/// The number of recent writes that are listed individually.
const MAX_LISTED_WRITES: u64 = 400;

pub fn acked_writes<P: ZabSystem>(world: &World<P>, acknowledged: &ChunkedLog<AcknowledgedWrite>) -> AckedWrites {
    let members = active_members(world);
    let entry = |(_, write): (u64, &AcknowledgedWrite)| {
        let is_on_disk = |id| P::zab_stable(world.host(id).disk.stable()).contains(write.zxid);
        AckedWrite {
            label: write.zxid.counter.to_string(),
            epoch: Some(epoch(write.zxid.epoch)),
            at: write.at,
            replicas: members.voters.keys().filter(|id| is_on_disk(**id)).count() as u32,
            is_lost: !members.has_quorum(&is_on_disk),
        }
    };
    let first = acknowledged.next_index().saturating_sub(MAX_LISTED_WRITES);
    let entries: Vec<AckedWrite> = acknowledged.iter_from(first).map(entry).collect();
    let lost = entries.iter().filter(|entry| entry.is_lost).count() as u32;
    AckedWrites { entries, kept: acknowledged.len() as u32 - lost, lost, voters: members.voters.len() as u32 }
}
