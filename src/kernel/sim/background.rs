//! The background workload: light, readable requests that keep a cluster busy after the script line `workload on`.
//!
//! It is closed-loop: a client gets a request only while it has none pending, so requests never pile up. Requests are
//! spelled as in a script, after the node's name.

use super::id::NodeId;
use super::protocol::Protocol;
use super::time::Span;
use super::world::World;

/// A system's background workload. Links contain `workload on`, so a released one must keep its requests.
pub struct BackgroundWorkload<P: Protocol> {
    /// The time between two turns.
    pub interval: Span,
    /// Returns the nodes that send requests.
    pub clients: fn(&World<P>) -> Vec<NodeId>,
    pub requests: BackgroundRequests<P>,
}

/// What the clients of a [`BackgroundWorkload`] send.
pub enum BackgroundRequests<P: Protocol> {
    /// The clients take turns. The function returns the request of one turn, or `None` to skip it.
    RoundRobin(fn(&World<P>, Turn) -> Option<String>),
    /// The clients queue for one lock. Its holder writes to the resource, and releases it on the third turn.
    ContendedLock(LockRequests<P>),
}

/// One turn of a running client that has no pending request.
#[derive(Clone, Copy, Debug)]
pub struct Turn {
    pub client: NodeId,
    /// The client's index among the workload's clients, and their number.
    pub index: u64,
    pub client_count: u64,
    /// How often every client has had its turn.
    pub round: u64,
    /// The next value of a counter, which is higher than the small numbers that earlier requests ended with.
    pub value: u64,
    /// Whether the user has sent a request to this process. The workload must not undo what that has set up.
    pub is_used_by_user: bool,
}

impl Turn {
    /// Writes the counter to the key `x` in two of three turns, and reads it in the third.
    pub fn put_or_get(self) -> String {
        if (self.round + self.index) % 3 == 2 { "get x".to_owned() } else { format!("put x {}", self.value) }
    }

    /// The request in a service registry. The first client stays registered and watches the service, the last only
    /// looks it up, and those in between register and deregister.
    pub fn registry_request(self, is_registered: bool, is_watching: bool) -> RegistryRequest {
        let (is_first, is_last) = (self.index == 0, self.index + 1 == self.client_count);
        match (is_first, is_registered) {
            _ if self.is_used_by_user || is_last && !is_first => RegistryRequest::LookUp,
            (_, false) => RegistryRequest::Register,
            (false, true) => RegistryRequest::Deregister,
            (true, true) if is_watching => RegistryRequest::LookUp,
            (true, true) => RegistryRequest::Watch,
        }
    }
}

/// See [`Turn::registry_request`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RegistryRequest {
    Register,
    Deregister,
    Watch,
    LookUp,
}

/// The requests for one lock.
pub struct LockRequests<P: Protocol> {
    pub acquire: &'static str,
    /// Leaves the queue.
    pub cancel: &'static str,
    pub release: &'static str,
    /// Writes to the resource; the value is appended.
    pub write: &'static str,
    /// Returns what a client believes about the lock. One that is down is idle.
    pub phase: fn(&World<P>, NodeId) -> LockPhase,
}

/// A client's progress in one use of a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LockPhase {
    Idle,
    Waiting,
    Holding,
    /// It is releasing the lock or leaving the queue.
    Leaving,
}
