//! Ghost state for the properties and the statistics.

use sim::{NodeId, Observation, PropertyChecks, Span, Time, TraceEvent};
use text::{Text, text};

use super::Swim;
use super::input::Input;
use super::message::Body;
use super::peer::{Health, NodeState, Status};

/// Events that agents report to the ghost, or to an embedding system.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output {
    /// The agent started a new incarnation.
    Incarnation {
        incarnation: u32,
    },
    StateChanged {
        about: NodeId,
        was: NodeState,
        is: NodeState,
    },
    /// A probe has failed.
    ProbeFailed {
        about: NodeId,
        /// The member was not suspect before.
        raises_suspicion: bool,
        waited: Span,
        /// The probe interval at a health score of 0.
        usual: Span,
        /// Other members were available for indirect probes.
        has_others: bool,
        /// None of the indirect probes returned a nack.
        missed_all_nacks: bool,
    },
    /// A member acknowledged only an indirect probe.
    IndirectAck {
        about: NodeId,
    },
    DeclaredDead {
        about: NodeId,
        after: Span,
        least: Span,
    },
    /// A broadcast was sent for the last time, or exceeded the retransmit limit.
    Transmitted {
        times: u32,
        most: u32,
    },
    /// A user event arrived for the first time.
    UserEvent,
    /// A member's Serf status changed.
    Member {
        about: NodeId,
        is: Status,
    },
}

/// The invariants that the ghost checks on events.
#[derive(Clone, Copy)]
pub enum Invariant {
    Incarnations,
    Monotonic,
    MinimumTimeout,
    Awareness,
    RetransmitLimit,
}

/// A suspicion that may be a false positive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct RaisedSuspicion {
    pub at: Time,
    pub by: NodeId,
    pub about: NodeId,
    pub waited: Span,
}

/// A failure, with the times at which it was detected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Failure {
    pub node: NodeId,
    pub at: Time,
    pub suspected_at: Option<Time>,
    pub declared_dead_at: Option<Time>,
    /// When the most recent agent learned of it.
    pub last_informed_at: Option<Time>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct AgentFacts {
    /// The highest incarnation that the agent has used.
    incarnation: u32,
    is_down: bool,
    /// It has received no ack or nack since its last probe failed.
    missed_all_nacks: bool,
    /// The last incarnation that was falsely declared dead.
    false_positive_incarnation: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    agents: Vec<AgentFacts>,
    /// The time of the last fault, heal, join or leave.
    pub last_disturbed_at: Time,
    pub last_suspicion: Option<RaisedSuspicion>,
    pub has_indirect_ack: bool,
    pub failure: Option<Failure>,
    pub suspicions: u64,
    /// How often a running or paused member was declared dead.
    pub false_positives: u64,
    pub refutations: u64,
    pub checks: PropertyChecks,
}

impl Ghost {
    fn agent(&mut self, id: NodeId) -> &mut AgentFacts {
        let index = usize::from(id.0);
        if self.agents.len() <= index {
            self.agents.resize(index + 1, AgentFacts { incarnation: 1, ..AgentFacts::default() });
        }
        &mut self.agents[index]
    }

    pub fn observe(&mut self, observation: &Observation<'_, Swim>) {
        let (now, node) = (observation.now, observation.node);
        match observation.event {
            TraceEvent::Output { output } => self.on_output(now, node, output),
            TraceEvent::Delivered { body, .. } => {
                if matches!(body.body, Body::Ack { .. } | Body::Nack { .. } | Body::TcpAck { .. }) {
                    self.agent(node).missed_all_nacks = false;
                }
            }
            TraceEvent::Input { input: Input::Members | Input::Event(_) } => {}
            TraceEvent::Fault { .. } | TraceEvent::Input { .. } => self.last_disturbed_at = now,
            TraceEvent::Booted | TraceEvent::Resumed => {
                self.last_disturbed_at = now;
                let facts = self.agent(node);
                (facts.is_down, facts.missed_all_nacks) = (false, false);
            }
            TraceEvent::Crashed { .. } | TraceEvent::Paused => {
                self.last_disturbed_at = now;
                // A paused member is slow, not dead.
                self.agent(node).is_down = !matches!(observation.event, TraceEvent::Paused);
                self.failure =
                    Some(Failure { node, at: now, suspected_at: None, declared_dead_at: None, last_informed_at: None });
            }
            _ => {}
        }
    }

    fn check(&mut self, property: Invariant, holds: bool, nodes: &[NodeId], description: impl FnOnce() -> Text) {
        self.checks.check(property as u8, holds, nodes, description);
    }

    fn on_output(&mut self, now: Time, node: NodeId, output: &Output) {
        match output {
            Output::Incarnation { incarnation } => {
                self.refutations += u64::from(*incarnation > 1);
                let facts = self.agent(node);
                facts.incarnation = facts.incarnation.max(*incarnation);
                // Incarnation 1 is a new agent, also on a `join` after `leave`. Its health score starts at 0.
                facts.missed_all_nacks &= *incarnation > 1;
            }
            Output::StateChanged { about, was, is } => self.on_state_changed(now, node, *about, *was, *is),
            Output::ProbeFailed { about, raises_suspicion, waited, usual, has_others, missed_all_nacks } => {
                let missed_before = std::mem::replace(&mut self.agent(node).missed_all_nacks, *missed_all_nacks);
                if *missed_all_nacks && missed_before {
                    self.check(Invariant::Awareness, waited > usual, &[node], || {
                        text!("receives neither acks nor nacks, but does not slow down its probes")
                    });
                }
                self.suspicions += u64::from(*raises_suspicion);
                if let Some(failure) = self.failure.as_mut().filter(|failure| failure.node == *about) {
                    failure.suspected_at.get_or_insert(now);
                }
                let is_undisturbed = now.since(self.last_disturbed_at) > *waited;
                if *raises_suspicion && *has_others && is_undisturbed {
                    self.last_suspicion = Some(RaisedSuspicion { at: now, by: node, about: *about, waited: *waited });
                }
            }
            Output::DeclaredDead { about, after, least } => {
                self.check(Invariant::MinimumTimeout, after >= least, &[node], || {
                    text!("declared a member dead after {after}; the minimum suspicion timeout is {least}")
                });
                if let Some(failure) = self.failure.as_mut().filter(|failure| failure.node == *about) {
                    failure.declared_dead_at.get_or_insert(now);
                }
            }
            Output::Transmitted { times, most } => {
                self.check(Invariant::RetransmitLimit, times <= most, &[node], || {
                    text!("gossiped a broadcast {times} times; the retransmit limit is {most}")
                });
            }
            Output::IndirectAck { .. } => self.has_indirect_ack = true,
            Output::Member { .. } | Output::UserEvent => {}
        }
    }

    fn on_state_changed(&mut self, now: Time, node: NodeId, about: NodeId, was: NodeState, is: NodeState) {
        let own = *self.agent(about);
        if is.health == Health::Dead && !own.is_down && own.false_positive_incarnation < is.incarnation {
            self.agent(about).false_positive_incarnation = is.incarnation;
            self.false_positives += 1;
        }
        if let Some(failure) = self.failure.as_mut().filter(|failure| failure.node == about && is.health.is_gone()) {
            failure.last_informed_at = Some(now);
        }
        let member = || format!("n{}", about.0 + 1);
        let is_own = is.incarnation <= own.incarnation;
        self.check(Invariant::Incarnations, is_own && is.incarnation >= was.incarnation, &[node, about], || {
            let (from, to) = (was.incarnation, is.incarnation);
            text!(
                "the recorded incarnation of {member} changed from {from} to {to}; its real incarnation is {actual}",
                member = member(),
                actual = own.incarnation
            )
        });
        if was.incarnation == is.incarnation && was.health != Health::Unknown {
            self.check(Invariant::Monotonic, is.health > was.health, &[node, about], || {
                text!("{member} was revived without a newer incarnation", member = member())
            });
        }
    }
}
