//! Acknowledged writes, and how many disks hold each.

use describe::{AckedWrite, AckedWrites};
use sim::ChunkedLog;
use sim::World;

use super::epoch;
use crate::ghost::Acknowledged;
use crate::replicated::{Replicated, members};

/// The number of recent writes that are listed individually.
const SHOWN: u64 = 400;

pub fn of<P: Replicated>(world: &World<P>, acknowledged: &ChunkedLog<Acknowledged>) -> AckedWrites {
    let members = members(world);
    let entry = |(_, write): (u64, &Acknowledged)| {
        let holds = |id| P::disk(world.host(id).disk.stable()).holds(write.zxid);
        AckedWrite {
            label: write.zxid.counter.to_string(),
            epoch: Some(epoch(write.zxid.epoch)),
            at: write.at,
            replicas: members.voters.keys().filter(|id| holds(**id)).count() as u32,
            is_lost: !members.has_quorum(&holds),
        }
    };
    let first = acknowledged.next_index().saturating_sub(SHOWN);
    let entries: Vec<AckedWrite> = acknowledged.iter_from(first).map(entry).collect();
    let lost = entries.iter().filter(|entry| entry.is_lost).count() as u32;
    AckedWrites { entries, kept: acknowledged.len() as u32 - lost, lost, voters: members.voters.len() as u32 }
}
