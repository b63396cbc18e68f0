//! What an agent knows of another: small, since everybody has it of everybody.

use sim::{NodeId, Time};

/// How a member is, for one who cannot know.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, text::Inspect)]
pub enum Health {
    /// Never heard of, or forgotten.
    #[default]
    Unknown,
    Alive,
    Suspect,
    Dead,
    /// It said farewell.
    Left,
}

impl Health {
    pub fn is_gone(self) -> bool {
        matches!(self, Health::Dead | Health::Left)
    }
}

/// What is believed of a member, and by which of its words: only it can give itself a new incarnation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub struct Belief {
    pub health: Health,
    pub incarnation: u32,
}

/// The same as Serf has it for people, with what members intend.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, text::Inspect)]
pub enum Status {
    #[default]
    Unknown,
    /// Its farewell came before anything else.
    LeaveIntentBuffered,
    Alive,
    Leaving,
    Left,
    Failed,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Peer {
    pub belief: Belief,
    pub status: Status,
    /// The Lamport time of the newest intent that counted.
    pub time: u32,
    /// When its health changed, on the clock of whoever believes it.
    pub since: Time,
}

impl Peer {
    pub const ALIVE: Peer = Peer {
        belief: Belief { health: Health::Alive, incarnation: 1 },
        status: Status::Alive,
        time: 1,
        since: Time::ZERO,
    };

    /// Serf still lists it.
    pub fn is_listed(&self) -> bool {
        self.status >= Status::Alive
    }
}

/// Somebody is suspected, and has so long to say that it lives.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Suspicion {
    pub about: NodeId,
    pub since: Time,
    /// Who said so, the first being whose word began it.
    pub from: Vec<NodeId>,
    /// How many others are wanted.
    pub wanted: u32,
}

impl Suspicion {
    pub fn confirmed(&self) -> u32 {
        self.from.len() as u32 - 1
    }

    /// Whether this is news: an accuser who has not been counted, while some are wanted.
    pub fn confirm(&mut self, from: NodeId) -> bool {
        let is_news = self.confirmed() < self.wanted && !self.from.contains(&from);
        if is_news {
            self.from.push(from);
        }
        is_news
    }
}
