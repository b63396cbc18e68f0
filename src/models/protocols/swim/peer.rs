//! An agent's view of one member. It is kept small, because a run has n² of them.

use sim::{NodeId, Span, Time};

/// memberlist's node state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, text::Inspect)]
pub enum Health {
    /// Never seen, or reaped.
    #[default]
    Unknown,
    Alive,
    Suspect,
    Dead,
    /// Announced its own departure.
    Left,
}

impl Health {
    pub fn is_gone(self) -> bool {
        matches!(self, Health::Dead | Health::Left)
    }
}

/// A member's state and the incarnation that it applies to. Only the member increments its incarnation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub struct NodeState {
    pub health: Health,
    pub incarnation: u32,
}

/// Serf's member status, which also reflects intents.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, text::Inspect)]
pub enum Status {
    #[default]
    Unknown,
    /// A leave intent arrived before the member was known.
    LeaveIntentBuffered,
    Alive,
    Leaving,
    Left,
    Failed,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Peer {
    pub state: NodeState,
    pub status: Status,
    /// The Lamport time of the newest intent (`statusLTime`).
    pub status_ltime: u32,
    /// When its state last changed, on the observer's clock.
    pub state_changed_at: Time,
}

impl Peer {
    pub const ALIVE: Peer = Peer {
        state: NodeState { health: Health::Alive, incarnation: 1 },
        status: Status::Alive,
        status_ltime: 1,
        state_changed_at: Time::ZERO,
    };

    /// Whether the member is in Serf's member list.
    pub fn is_listed(&self) -> bool {
        self.status >= Status::Alive
    }
}

/// A running suspicion timer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Suspicion {
    pub about: NodeId,
    pub started_at: Time,
    /// The members that suspect it; the first one started the suspicion.
    pub suspecters: Vec<NodeId>,
    /// The number of confirmations that reduce the timeout to its minimum.
    pub expected_confirmations: u32,
    /// The minimum timeout for the cluster's size when the suspicion began (`newSuspicion`).
    pub min_timeout: Span,
}

impl Suspicion {
    pub fn confirmations(&self) -> u32 {
        self.suspecters.len() as u32 - 1
    }

    /// Counts a confirmation. Returns whether it is new and was still needed.
    pub fn confirm(&mut self, from: NodeId) -> bool {
        let is_new = self.confirmations() < self.expected_confirmations && !self.suspecters.contains(&from);
        if is_new {
            self.suspecters.push(from);
        }
        is_new
    }
}
