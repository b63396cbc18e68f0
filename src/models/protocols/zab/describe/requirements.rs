//! The quorum that the cluster needs, and the descriptions of timeouts.

use describe::{Requirement, TimerPurpose};
use sim::{NodeId, World};

use crate::Timer;
use crate::embedding::{ZabSystem, active_members};

/// A leader needs more than half of the weight. Returns nothing for hierarchical quorums, which no single threshold
/// describes.
pub fn leader_quorum<P: ZabSystem>(world: &World<P>, is_met: bool) -> Vec<Requirement> {
    let members = active_members(world);
    if members.voters.values().any(|share| share.group > 0) {
        return Vec::new();
    }
    let weights: Vec<(NodeId, u32)> = members.voters.iter().map(|(id, share)| (*id, share.weight.into())).collect();
    let threshold = weights.iter().map(|(_, weight)| weight).sum::<u32>() / 2 + 1;
    vec![Requirement { weights, threshold, ..Requirement::majority("leader", [], is_met) }]
}

pub fn timer_purpose(timer: &Timer) -> Option<TimerPurpose> {
    Some(match timer {
        Timer::Notify => TimerPurpose::new("the vote is resent", "notification_max"),
        Timer::Finalize => TimerPurpose::new("finalizeWait ends", "finalize_wait"),
        Timer::Read => TimerPurpose::new("the leader connection times out", "sync_limit"),
        Timer::Reconnect => TimerPurpose::fixed("the leader connection is retried"),
        Timer::Init => TimerPurpose::new("initLimit expires", "init_limit"),
        Timer::Request => TimerPurpose::new("the request times out", "session_timeout"),
        Timer::Retry => TimerPurpose::fixed("the next server is tried"),
        Timer::Elect(_) | Timer::Reply(_) | Timer::Tick => return None,
    })
}
