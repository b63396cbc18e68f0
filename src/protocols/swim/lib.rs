//! SWIM, as memberlist runs it: hundreds of agents know who of them is there, and none of them is in charge.
//!
//! Nobody can tell a dead machine from a slow one. A heartbeat to one watcher makes that one's bad link everybody's problem, and
//! a heartbeat to all costs with the square of their number. Here each agent looks after one other at a time, and what it finds
//! goes round as a rumour.
//!
//! # A probe, step by step
//!
//! Once a second an agent pings the next in a shuffled list: everybody in turn, so nobody is forgotten for longer than two rounds.
//! If no answer comes in half a second, it asks three others to ping for it, and tries a connection besides. If the second ends
//! without an answer, the other is *suspected*, and that goes round. The first to notice a crash takes about a second and a half,
//! whether there are ten agents or ten thousand; only the rumour takes longer, and that with the logarithm.
//!
//! # Suspicion, and how the accused answer
//!
//! Whoever hears that it is suspected says that it lives, under a new *incarnation*. Only it can begin one, so its word is newer
//! than all that was said against the old. For one incarnation word only gets worse: alive, suspect, dead. The accused have time:
//! four seconds among ten agents, more among more.
//!
//! # Lifeguard: the accuser may be the sick one
//!
//! An agent that is starved of time or has a bad link misses answers, and accuses the healthy. Since 2016 it doubts itself:
//!
//! | it sees | it does |
//! |---|---|
//! | no answer, not even from those whom it asked to ping for it | its next probe lasts up to eight times as long |
//! | that it was itself suspected | the same |
//! | nobody else who suspects the one that it suspects | it waits six times as long before it declares that one dead |
//!
//! With `lifeguard off` one sick agent makes the healthy of a whole cluster flap.
//!
//! # Rumours
//!
//! Every ping and answer carries rumours, as many as fit into 1400 bytes, and five times a second each agent that has any tells three
//! others. It says each rumour four times the number of digits of the cluster's size, and then no more. What that misses comes right by
//! *push and pull*: every half minute two agents tell each other all that they know. So newcomers join, too, and so two sides find
//! each other again after a cut.
//!
//! # Serf: who leaves is not who fails
//!
//! A member that leaves says so first. Its intent has the time of a Lamport clock, so that an old one does not count against a member
//! that has come back. Gone with an intent is *left*, gone without one is *failed*: kept for a day, and sought again every half minute.
//! `force-leave` says it on another's behalf; one that still runs says no.
//!
//! `docs/systems/swim.md` lists the differences from memberlist and Serf, and how the model is validated.
//!
//! # Where to read on
//!
//! `formulas` has memberlist's numbers, `peer` what is known of a member, `message` what is said; `agent` is where all that happens to
//! an agent is dealt out: `probe`, `verdicts`, `rumours`, `exchange`, and Serf's `intents`. `invariants` are the promises above as
//! claims, with `ghost` for what one state cannot tell.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod agent;
pub mod config;
pub mod describe;
mod exchange;
pub mod formulas;
mod ghost;
mod input;
mod intents;
mod invariants;
mod message;
mod peer;
mod probe;
mod rumours;
#[cfg(test)]
mod tests;
mod verdicts;

use sim::{
    Claim, Context, Event, Flaw, Kind, Kinds, Milestone, NodeId, OptionSpec, Protocol, Roster, Route, Settings, Setup,
    Witness,
};
use text::Text;

pub use agent::{Agent, Life};
pub use config::Config;
pub use ghost::{Ghost, Output};
pub use input::{Answer, Input, Operation};
pub use message::Message;
pub use peer::{Health, Status};

/// The system, as a type.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Swim;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// This one has had time to say that it lives.
    Suspicion(NodeId),
    /// No answer within the interval.
    Verdict,
    /// No answer yet: time to have others ask.
    Ask,
    /// Time for the next probe.
    Probe,
    /// The one whom it asked for another has not answered.
    Relay(u32),
    Gossip,
    PushPull,
    /// Nobody has answered who could let it join.
    Join,
    Leave,
    Reap,
    Reconnect,
}

impl Kinds for Swim {
    type Message = Message;
    type Timer = Timer;
    type Record = ();
    type Input = Input;
    type Output = Output;
    type Operation = Operation;
    type Answer = Answer;

    const MESSAGES: &'static [&'static str] = message::MESSAGES;

    fn kind(message: &Message) -> u8 {
        message.body.kind()
    }

    fn route(message: &Message) -> Route {
        message.route()
    }

    fn size(message: &Message) -> u32 {
        message.size()
    }

    /// What is of interest is word of somebody who does not answer.
    fn routine(message: &Message) -> bool {
        !message.rumours.iter().any(message::Rumour::is_grave)
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Suspicion(about) => format!("suspicion n{}", about.0 + 1),
            Timer::Verdict => "probe deadline".to_owned(),
            Timer::Ask => "probe timeout".to_owned(),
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

    fn options() -> &'static [OptionSpec] {
        config::OPTIONS
    }

    fn flaws() -> &'static [Flaw] {
        config::FLAWS
    }

    fn milestones() -> &'static [Milestone] {
        config::MILESTONES
    }

    fn claims() -> &'static [Claim<Self>] {
        invariants::CLAIMS
    }

    fn configure(settings: &Settings) -> Config {
        Config::new(settings)
    }

    fn roster(config: &Config) -> Roster<()> {
        let mut roster = Roster::default();
        for _ in 0..config.agents {
            roster.add(Kind::Server, ());
        }
        roster
    }

    fn boot(setup: Setup<'_, Self>, _stable: &(), ctx: &mut Context<'_, Self>) -> Agent {
        Agent::boot(ctx.me(), *setup.config, ctx)
    }

    fn step(agent: &mut Agent, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        agent.step(event, ctx);
    }

    fn replay(_stable: &mut (), _record: &()) {}

    fn listens(agent: &Agent, _channel: u8) -> bool {
        agent.life < Life::Gone
    }

    fn parse_input(text: &str) -> Result<Input, Text> {
        Input::parse(text)
    }

    fn workload(kind: &str, _client: NodeId, _ordinal: u64, bits: u64) -> Option<Input> {
        input::workload(kind, bits)
    }

    const WORKLOADS: &'static [(&'static str, &'static str)] = input::WORKLOADS;

    fn witness(ghost: &mut Ghost, seen: Witness<'_, Self>) {
        ghost.witness(&seen);
    }
}
