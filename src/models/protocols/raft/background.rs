//! The background workload: the clients write a counter to one key, and read it.

use sim::Span;
use sim::background::{BackgroundRequests, BackgroundWorkload};

use super::{Raft, Role};

pub const WORKLOAD: BackgroundWorkload<Raft> = BackgroundWorkload {
    interval: Span::seconds(2),
    clients: |world| world.roster().with_role(&Role::Client),
    requests: BackgroundRequests::RoundRobin(|_, turn| Some(turn.put_or_get())),
};
