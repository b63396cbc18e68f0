//! SWIM with the Lifeguard extensions, as in HashiCorp's memberlist, and Serf's intents and user events on top of it.
//!
//! - `probe`: each agent pings one member per interval. Without an ack it tries indirect pings and a TCP ping, and then
//!   suspects the member.
//! - `state`: a suspect member is declared dead unless it refutes with a higher incarnation before the suspicion
//!   timeout.
//! - `rumours`: state changes are piggybacked on pings and acks and sent in gossip rounds, up to a retransmit limit.
//! - `push_pull`: agents exchange their full state to join, to repair missed updates and to merge after a partition.
//! - `intents`: Serf's join and leave intents distinguish members that left from members that failed.
//! - `formulas`: how timeouts and limits scale with the cluster size.
//!
//! Lifeguard reduces the false positives of an unhealthy agent. Missed nacks and refutations raise its health score,
//! which stretches its probes up to eightfold, and a suspicion that no other agent confirms lasts up to six times
//! longer.
//!
//! # Main types
//!
//! [`Swim`] is the protocol, [`Agent`] one member's state, and [`Message`] a packet with its piggybacked broadcasts.
//! [`Health`] is memberlist's view of a member, and [`Status`] is Serf's. Nothing is stored on disk.
//!
//! # Invariants
//!
//! Only a member increments its own incarnation. Within one incarnation its state only moves from alive to suspect to
//! dead, and it is declared dead no earlier than the minimum suspicion timeout (`properties`).
//!
//! # Sources
//!
//! - Das, Gupta and Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership Protocol"
//!   (DSN 2002). Section numbers refer to this paper.
//! - Dadgar, Phillips and Currey, "Lifeguard: Local Health Awareness for More Accurate Failure Detection" (2018).
//! - <https://github.com/hashicorp/memberlist> and <https://github.com/hashicorp/serf>.
//!
//! `docs/systems/swim.md` and the README list the differences from memberlist and Serf, and how the model is validated.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod agent;
mod background;
pub mod config;
pub mod describe;
pub mod formulas;
mod ghost;
mod input;
mod intents;
mod message;
mod peer;
mod probe;
mod properties;
mod push_pull;
mod rumours;
mod state;
#[cfg(test)]
mod tests;

use sim::background::BackgroundWorkload;
use sim::{
    BootInfo, Context, Event, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol, ProtocolTypes,
    Roster, Route, SeededBug, Settings,
};
use text::Text;

pub use agent::{Agent, Lifecycle};
pub use config::Config;
pub use ghost::{Ghost, Output};
pub use input::{Input, Operation, Response};
pub use message::{EventName, Message};
pub use peer::{Health, Status};

/// The SWIM protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Swim;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// The suspicion timeout of a member.
    Suspicion(NodeId),
    /// The probe interval ended without an ack.
    ProbeDeadline,
    /// `ProbeTimeout`: start the indirect probes.
    ProbeTimeout,
    /// Starts the next probe.
    Probe,
    /// The target of an indirect ping did not answer.
    Relay(u32),
    Gossip,
    PushPull,
    /// Retries the join.
    Join,
    Leave,
    Reap,
    Reconnect,
}

impl ProtocolTypes for Swim {
    type Message = Message;
    type Timer = Timer;
    type Record = ();
    type Input = Input;
    type Output = Output;
    type Operation = Operation;
    type Response = Response;

    const MESSAGES: &'static [&'static str] = message::MESSAGES;

    fn message_kind(message: &Message) -> u8 {
        message.body.kind()
    }

    fn route(message: &Message) -> Route {
        message.route()
    }

    fn size(message: &Message) -> u32 {
        message.size()
    }

    /// Only joins and suspect and dead messages are not routine.
    fn is_routine(message: &Message) -> bool {
        !message.body.is_join_request() && !message.rumours.iter().any(message::Rumour::is_failure)
    }

    fn carries_request(message: &Message) -> bool {
        message.rumours.iter().any(|rumour| matches!(rumour, message::Rumour::Event(_)))
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Suspicion(about) => format!("suspicion n{}", about.0 + 1),
            Timer::ProbeDeadline => "probe deadline".to_owned(),
            Timer::ProbeTimeout => "probe timeout".to_owned(),
            Timer::Probe => "probe".to_owned(),
            Timer::Relay(sequence) => format!("relay {sequence}"),
            Timer::Gossip => "gossip".to_owned(),
            Timer::PushPull => "pushpull".to_owned(),
            Timer::Join => "join".to_owned(),
            Timer::Leave => "leave".to_owned(),
            Timer::Reap => "reap".to_owned(),
            Timer::Reconnect => "reconnect".to_owned(),
        }
    }
}

impl Protocol for Swim {
    const NAME: &'static str = "swim";
    const TITLE: &'static str = "SWIM gossip membership";
    const SUMMARY: &'static str = "SWIM with Lifeguard, as used by memberlist, Serf and Consul: agents probe each other and gossip membership changes.";
    const SAMPLE_INPUT: &'static str = "members";

    type Role = ();
    type Config = Config;
    type Node = Agent;
    type Stable = ();
    type Ghost = Ghost;

    const OPTIONS: &'static [OptionSpec] = config::OPTIONS;
    const SEEDED_BUGS: &'static [SeededBug] = config::SEEDED_BUGS;
    const MILESTONES: &'static [Milestone] = config::MILESTONES;
    const PROPERTIES: &'static [Property<Self>] = properties::PROPERTIES;

    fn configure(settings: &Settings) -> Config {
        Config::new(settings)
    }

    fn roster(config: &Config) -> Roster<()> {
        let mut roster = Roster::default();
        for _ in 0..config.agents {
            roster.add(NodeKind::Server, ());
        }
        roster
    }

    fn boot(setup: BootInfo<'_, Self>, _stable: &(), ctx: &mut Context<'_, Self>) -> Agent {
        Agent::boot(ctx.me(), *setup.config, ctx)
    }

    fn step(agent: &mut Agent, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        agent.step(event, ctx);
    }

    fn replay(_stable: &mut (), _record: &()) {}

    fn is_listening(agent: &Agent, _channel: u8) -> bool {
        agent.lifecycle < Lifecycle::Shutdown
    }

    fn parse_input(text: &str) -> Result<Input, Text> {
        Input::parse(text)
    }

    fn workload(kind: &str, _client: NodeId, _ordinal: u64, bits: u64) -> Option<Input> {
        input::workload(kind, bits)
    }

    const WORKLOADS: &'static [(&'static str, &'static str)] = input::WORKLOADS;
    const BACKGROUND_WORKLOAD: Option<BackgroundWorkload<Self>> = Some(background::WORKLOAD);
    const RECOVERY_MILESTONES: &'static [&'static str] = &["declares dead", "refutes"];

    fn observe(ghost: &mut Ghost, seen: Observation<'_, Self>) {
        ghost.observe(&seen);
    }
}
