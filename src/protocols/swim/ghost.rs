//! What one state cannot tell, remembered for the claims and the readout.

use sim::{Judgements, NodeId, Span, Time, What, Witness};
use text::{Text, text};

use super::Swim;
use super::input::Input;
use super::message::Body;
use super::peer::{Belief, Health, Status};

/// What agents tell the ghost, and whoever composes them with something else.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output {
    /// It has given itself an incarnation.
    Incarnation {
        incarnation: u32,
    },
    StateChanged {
        about: NodeId,
        was: Belief,
        is: Belief,
    },
    /// A probe has failed.
    ProbeFailed {
        about: NodeId,
        /// It was not suspected before.
        raises_suspicion: bool,
        waited: Span,
        /// As long as it would have waited if it had no doubt in itself.
        usual: Span,
        /// There is somebody else who could be asked.
        has_others: bool,
        /// Not even those whom it asked were heard.
        missed_all_nacks: bool,
    },
    /// Others heard one that did not answer the agent itself.
    IndirectAck {
        about: NodeId,
    },
    DeclaredDead {
        about: NodeId,
        after: Span,
        least: Span,
    },
    /// A rumour has been passed on for the last time, or once more than ever should be.
    Transmitted {
        times: u32,
        most: u32,
    },
    /// Serf's word on a member.
    Member {
        about: NodeId,
        is: Status,
    },
}

/// The claims that are judged here, as things happen.
#[derive(Clone, Copy)]
pub enum Judged {
    Incarnations,
    Worsens,
    Time,
    Deaf,
    Rumours,
}

/// Somebody was suspected whom everybody else could hear, perhaps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Accusation {
    pub at: Time,
    pub by: NodeId,
    pub about: NodeId,
    pub waited: Span,
}

/// An agent that went down, and when others noticed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Fall {
    pub who: NodeId,
    pub at: Time,
    pub accused: Option<Time>,
    pub condemned: Option<Time>,
    /// The last to have learned of it so far.
    pub heard: Option<Time>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Known {
    /// The newest incarnation that it ever gave itself.
    incarnation: u32,
    is_down: bool,
    /// It has heard no answer since its last probe failed.
    missed_all_nacks: bool,
    /// The incarnation in which it was last taken for dead while it ran.
    wronged: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    agents: Vec<Known>,
    /// When anything was last broken, mended, stopped or started.
    pub disturbed: Time,
    pub accusation: Option<Accusation>,
    pub has_spared: bool,
    pub fall: Option<Fall>,
    pub accused: u64,
    /// How often somebody was declared dead while it ran.
    pub wronged: u64,
    pub refuted: u64,
    pub judgements: Judgements,
}

impl Ghost {
    fn known(&mut self, id: NodeId) -> &mut Known {
        let place = usize::from(id.0);
        if self.agents.len() <= place {
            self.agents.resize(place + 1, Known { incarnation: 1, ..Known::default() });
        }
        &mut self.agents[place]
    }

    pub fn witness(&mut self, seen: &Witness<'_, Swim>) {
        let (now, node) = (seen.now, seen.node);
        match seen.what {
            What::Output { output } => self.on_output(now, node, output),
            What::Delivered { body, .. } => {
                if matches!(body.body, Body::Ack { .. } | Body::Nack { .. } | Body::TcpAck { .. }) {
                    self.known(node).missed_all_nacks = false;
                }
            }
            What::Offered { input: Input::Members | Input::Event(_) } => {}
            What::Faulted { .. } | What::Offered { .. } => self.disturbed = now,
            What::Booted | What::Resumed => {
                self.disturbed = now;
                let known = self.known(node);
                (known.is_down, known.missed_all_nacks) = (false, false);
            }
            What::Crashed { .. } | What::Paused => {
                self.disturbed = now;
                self.known(node).is_down = true;
                self.fall = Some(Fall { who: node, at: now, accused: None, condemned: None, heard: None });
            }
            _ => {}
        }
    }

    fn judge(&mut self, claim: Judged, holds: bool, nodes: &[NodeId], says: impl FnOnce() -> Text) {
        self.judgements.judge(claim as u8, holds, nodes, says);
    }

    fn on_output(&mut self, now: Time, node: NodeId, output: &Output) {
        match output {
            Output::Incarnation { incarnation } => {
                self.refuted += u64::from(*incarnation > 1);
                let known = self.known(node);
                known.incarnation = known.incarnation.max(*incarnation);
            }
            Output::StateChanged { about, was, is } => self.on_belief(now, node, *about, *was, *is),
            Output::ProbeFailed { about, raises_suspicion, waited, usual, has_others, missed_all_nacks } => {
                let missed_before = std::mem::replace(&mut self.known(node).missed_all_nacks, *missed_all_nacks);
                if *missed_all_nacks && missed_before {
                    self.judge(Judged::Deaf, waited > usual, &[node], || {
                        text!("receives neither acks nor nacks, but does not slow down its probes")
                    });
                }
                self.accused += u64::from(*raises_suspicion);
                if let Some(fall) = self.fall.as_mut().filter(|fall| fall.who == *about) {
                    fall.accused.get_or_insert(now);
                }
                let is_calm = now.since(self.disturbed) > *waited;
                if *raises_suspicion && *has_others && is_calm {
                    self.accusation = Some(Accusation { at: now, by: node, about: *about, waited: *waited });
                }
            }
            Output::DeclaredDead { about, after, least } => {
                self.judge(Judged::Time, after >= least, &[node], || {
                    text!("declared a member dead after {after}; the minimum suspicion timeout is {least}")
                });
                if let Some(fall) = self.fall.as_mut().filter(|fall| fall.who == *about) {
                    fall.condemned.get_or_insert(now);
                }
            }
            Output::Transmitted { times, most } => {
                self.judge(Judged::Rumours, times <= most, &[node], || {
                    text!("gossiped a broadcast {times} times; the retransmit limit is {most}")
                });
            }
            Output::IndirectAck { .. } => self.has_spared = true,
            Output::Member { .. } => {}
        }
    }

    fn on_belief(&mut self, now: Time, node: NodeId, about: NodeId, was: Belief, is: Belief) {
        let own = *self.known(about);
        if is.health == Health::Dead && !own.is_down && own.wronged < is.incarnation {
            self.known(about).wronged = is.incarnation;
            self.wronged += 1;
        }
        if let Some(fall) = self.fall.as_mut().filter(|fall| fall.who == about && is.health.is_gone()) {
            fall.heard = Some(now);
        }
        let member = || format!("n{}", about.0 + 1);
        let is_own = is.incarnation <= own.incarnation;
        self.judge(Judged::Incarnations, is_own && is.incarnation >= was.incarnation, &[node, about], || {
            let (from, to) = (was.incarnation, is.incarnation);
            text!(
                "the recorded incarnation of {member} changed from {from} to {to}; its real incarnation is {actual}",
                member = member(),
                actual = own.incarnation
            )
        });
        if was.incarnation == is.incarnation && was.health != Health::Unknown {
            self.judge(Judged::Worsens, is.health > was.health, &[node, about], || {
                text!("{member} was revived without a newer incarnation", member = member())
            });
        }
    }
}
