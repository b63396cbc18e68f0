//! Ghost state for the invariants that a single state cannot decide.

mod locks;
mod sessions;

use services::Address;
use sim::{NodeId, Observation, PropertyChecks, Time, TraceEvent};
use text::text;

use self::locks::LockChecker;
use self::sessions::SessionChecker;
pub use self::sessions::SessionEvent;
use crate::Consul;
use crate::store::{LockChange, Store};

/// Events that nodes report to the ghost.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output {
    Raft(raft::Output<Store>),
    Service(services::Output),
    /// A server no longer lists this instance as healthy.
    Dropped(Address),
    /// A server applied a change of a lock, at this time on its clock.
    LockChanged {
        change: LockChange,
        at: Time,
        leader_term: Option<u32>,
    },
    /// The resource began to persist a write of the holder that acquired the lock at this index.
    WriteAdmitted {
        acquired_at: u64,
    },
    /// The resource accepted or rejected a write of the holder that acquired the lock at this index.
    Written {
        acquired_at: u64,
        is_accepted: bool,
    },
    /// The leader to which a server sends RPCs has changed.
    KnownLeader(Option<NodeId>),
    /// A server serves a stale read from its own store.
    StaleRead,
    Session {
        session: u64,
        event: SessionEvent,
    },
}

/// The invariants that the ghost checks on events.
#[derive(Clone, Copy)]
pub enum Invariant {
    OneHolder,
    LockIndex,
    LockDelay,
    WriteAccepted,
    WriteRejected,
    SessionKept,
    StaleRead,
}

/// The history that the properties need and that no node keeps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub raft: raft::Ghost,
    pub services: services::Ghost,
    locks: LockChecker,
    sessions: SessionChecker,
    /// The servers that have known a leader since they last started.
    servers_with_leader_contact: Vec<NodeId>,
    /// Whether any leader has been elected. Until then, every store is empty.
    has_had_leader: bool,
    /// Whether the cluster was recovered from peers.json, after which indexes can be used again.
    pub is_recovered: bool,
    pub checks: PropertyChecks,
}

impl Ghost {
    /// Updates the history with one trace event, and checks the invariants that apply to it.
    pub fn observe(&mut self, observation: &Observation<'_, Consul>) {
        self.raft.observe(observation);
        self.services.observe(observation);
        self.sessions.observe(observation, &mut self.checks);
        let node = observation.node;
        match observation.event {
            TraceEvent::Crashed { .. } => {
                self.servers_with_leader_contact.retain(|server| *server != node);
            }
            TraceEvent::Output { output } => self.on_output(node, output, observation.now),
            _ => {}
        }
    }

    fn on_output(&mut self, node: NodeId, output: &Output, now: Time) {
        match output {
            Output::Raft(raft::Output::Recovered { .. }) => {
                self.is_recovered = true;
                self.locks.clear_changes();
            }
            Output::Dropped(address) => self.services.on_delisted(*address, now),
            Output::LockChanged { change, at, leader_term } => {
                if let Some(term) = leader_term {
                    self.locks.check_lock_delay(node, *term, change, *at, &mut self.checks);
                }
                self.locks.check_change(node, change, &mut self.checks);
            }
            Output::WriteAdmitted { acquired_at } => self.locks.on_write_admitted(*acquired_at),
            Output::Written { acquired_at, is_accepted } => {
                self.locks.check_write(node, *acquired_at, *is_accepted, &mut self.checks);
            }
            Output::KnownLeader(Some(_)) if !self.servers_with_leader_contact.contains(&node) => {
                self.servers_with_leader_contact.push(node);
                self.has_had_leader = true;
            }
            Output::StaleRead if self.has_had_leader => {
                self.checks.check(
                    Invariant::StaleRead as u8,
                    self.servers_with_leader_contact.contains(&node),
                    &[node],
                    || text!("served a stale read although it has not heard from a leader since it started"),
                );
            }
            _ => {}
        }
    }
}
