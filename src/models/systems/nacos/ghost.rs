//! Ghost state for the invariants that one state cannot decide.

use litemap::LiteMap;
use raft::message::CLIENT_CHANNEL;
use services::Address;
use sim::{NodeId, Observation, PropertyChecks, Route, TraceEvent};
use text::{Inspect, text};

use super::state_machine::StateMachine;
use super::state_machine::locks::{Cause, Owner};
use super::{Input, Message, Nacos, Operation};

/// The events that nodes report to the ghost.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Output {
    Raft(raft::Output<StateMachine>),
    Distro(distro::Output),
    Service(services::Output),
    /// A server no longer lists this instance for callers.
    Dropped(Address),
    /// A server has removed a lock's holder.
    LockReleased {
        holder: Owner,
        cause: Cause,
    },
    /// A server handled or rejected a request about ephemeral instances.
    EphemeralRequest {
        is_answered: bool,
    },
    /// A client or a server gives up its open connection to `peer`, on which ephemeral instances are registered.
    AbandonsConnection {
        peer: NodeId,
    },
}

/// The invariants that are checked as events happen.
#[derive(Clone, Copy)]
pub enum Invariant {
    Availability,
    LockOwner,
    KeepsInstances,
}

/// The evidence that the two ends of a client connection cannot reach each other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Link {
    /// Messages that one end has sent and the other has not received.
    undelivered: u32,
    /// Whether an end has been paused since the last completed check of the connection.
    was_paused: bool,
}

/// The history that the properties need and that no node keeps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub raft: raft::Ghost,
    pub distro: distro::Ghost,
    pub services: services::Ghost,
    /// By server and client.
    links: LiteMap<(NodeId, NodeId), Link>,
    paused: Vec<NodeId>,
    pub checks: PropertyChecks,
    pub requests: RequestKinds,
}

/// The kinds of commands that clients have sent so far. Only views use this, so it is not part of the state's hash.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RequestKinds {
    /// A command that is always replicated with Raft.
    pub has_raft_write: bool,
    /// A configuration change, which is replicated with Raft unless the cluster uses MySQL.
    pub has_publication: bool,
}

impl std::hash::Hash for RequestKinds {
    fn hash<H: std::hash::Hasher>(&self, _state: &mut H) {}
}

impl RequestKinds {
    fn record(&mut self, input: &Input) {
        self.has_publication |= matches!(input, Input::Publish { .. });
        self.has_raft_write |= match input {
            Input::Register { is_persistent, .. } | Input::Deregister { is_persistent, .. } => *is_persistent,
            Input::SetEnabled { .. } | Input::SetWeight { .. } | Input::Lock(_) | Input::Unlock(_) => true,
            _ => false,
        };
    }
}

impl Ghost {
    /// Updates the history with one trace event, and checks the invariants that apply to it.
    pub fn observe(&mut self, observation: &Observation<'_, Nacos>) {
        self.raft.observe(observation);
        self.distro.observe(observation);
        self.services.observe(observation);
        let node = observation.node;
        let is_on_connection = |body: &Message| body.route() == Route::Stream(CLIENT_CHANNEL);
        match observation.event {
            TraceEvent::Output { output: Output::Dropped(address) } => {
                self.services.on_delisted(*address, observation.now)
            }
            TraceEvent::Output { output } => self.on_output(node, output),
            TraceEvent::Invoked { body: Operation::Command { input, .. }, .. } => self.requests.record(input),
            TraceEvent::Connected { peer, channel: CLIENT_CHANNEL } if *peer < node => {
                self.link_mut(node, *peer).undelivered = 0
            }
            TraceEvent::Sent { to, body, .. } | TraceEvent::Unsent { to, body } if is_on_connection(body) => {
                self.link_mut(node, *to).undelivered += 1;
            }
            TraceEvent::Delivered { from, body, .. } if is_on_connection(body) => {
                let is_paused = self.paused.contains(&node) || self.paused.contains(from);
                let link_mut = self.link_mut(node, *from);
                link_mut.undelivered = link_mut.undelivered.saturating_sub(1);
                if matches!(***body, Message::ServerCheckResponse | Message::HealthCheckResponse) {
                    link_mut.was_paused = is_paused;
                }
            }
            TraceEvent::Paused => {
                self.paused.push(node);
                for (&(server, client), link_mut) in self.links.iter_mut() {
                    link_mut.was_paused |= server == node || client == node;
                }
            }
            TraceEvent::Resumed | TraceEvent::Crashed { .. } => self.paused.retain(|other| *other != node),
            _ => {}
        }
    }

    /// Servers come first in the roster, so the lower id is the server's.
    fn link_mut(&mut self, a: NodeId, b: NodeId) -> &mut Link {
        self.links.entry((a.min(b), a.max(b))).or_default()
    }

    fn on_output(&mut self, node: NodeId, output: &Output) {
        match output {
            Output::EphemeralRequest { is_answered } => {
                self.checks.check(Invariant::Availability as u8, *is_answered, &[node], || {
                    text!("rejected a request about ephemeral instances")
                });
            }
            Output::AbandonsConnection { peer } => {
                let is_unreachable = *self.link_mut(node, *peer) != Link::default();
                self.checks.check(Invariant::KeepsInstances as u8, is_unreachable, &[node], || {
                    text!("gave up a working connection, and with it the client's ephemeral instances")
                });
            }
            Output::LockReleased { holder, cause } => {
                let holds = !matches!(cause, Cause::Unlock(by) if by != holder);
                self.checks.check(Invariant::LockOwner as u8, holds, &[node], || {
                    text!("let a client release a lock held by another client")
                });
            }
            _ => {}
        }
    }
}
