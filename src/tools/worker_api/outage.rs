//! Outages, and the simulated effect of healing each fault.

use serde::{Deserialize, Serialize};
use sim::{NodeId, Span};
use text::Text;

use crate::frame::{Frame, Position};

/// Something that is missing because of a fault.
///
/// In a [`View`](crate::View), a look-ahead has confirmed that it does not end by itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outage {
    /// The unavailable thing, such as `leader`.
    pub missing: Text,
    /// The node that waits for it; `None` if the whole cluster is affected.
    pub waiter: Option<NodeId>,
    /// For example `n1 and n2 would be a quorum but cannot reach each other; n3 is down`.
    pub reason: Text,
    /// `missing` and `reason` as one sentence.
    pub description: Text,
}

impl Outage {
    /// The outage for which repairs are suggested: the frame's first one, or else its first blocked wait.
    pub fn to_repair(frame: &Frame) -> Option<Outage> {
        frame.outages.first().cloned().or_else(|| {
            frame.waits.iter().find_map(|wait| {
                let (waiter, reason) = (wait.waiter.node?, wait.blocked_reason.clone()?);
                Some(Outage {
                    missing: wait.description.clone(),
                    waiter: Some(waiter),
                    description: reason.clone(),
                    reason,
                })
            })
        })
    }
}

/// An active fault, or several that matter only together, and the simulated effect of healing it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WhatIf {
    /// For example `The link between n1 and n2 is cut`.
    pub fault: Text,
    /// The script line that heals it: `heal n1 n2`.
    pub heal_command: String,
    pub outcome: HealOutcome,
    /// The position at which the healing was simulated. The time to recover is exact only there.
    pub at: Position,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HealOutcome {
    /// The outage ends after this time.
    Recovers { restored: Text, after: Span },
    /// The outage continues, for this reason.
    StillUnavailable { reason: Text },
}
