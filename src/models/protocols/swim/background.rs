//! The background workload: the agents take turns to broadcast a user event.

use sim::Span;
use sim::background::{BackgroundRequests, BackgroundWorkload};

use super::Swim;

pub const WORKLOAD: BackgroundWorkload<Swim> = BackgroundWorkload {
    interval: Span::seconds(4),
    clients: |world| world.roster().ids().collect(),
    requests: BackgroundRequests::RoundRobin(|_, turn| {
        Some(format!("event v{}", turn.round * turn.client_count + turn.index + 1))
    }),
};
