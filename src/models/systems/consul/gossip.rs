//! The gossip pools. Every agent is in its datacenter's LAN pool; with two datacenters, servers are also in the WAN
//! pool.

use sim::{Context, Event, NodeId, ProtocolTypes, Route};
use swim::{Agent, Swim};

use crate::{Config, Consul, Ctx, Input, Message, Operation, Outcome, Timer};

/// Each pool uses four channels, after those of Raft and of services.
pub const LAN_CHANNEL: u8 = services::message::CHANNEL + 1;
pub const WAN_CHANNEL: u8 = LAN_CHANNEL + 4;
/// The first channel after those of the pools.
pub const END_CHANNEL: u8 = WAN_CHANNEL + 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pool {
    Lan,
    Wan,
}

/// The Serf events of one step.
#[derive(Default)]
pub struct SerfEvents {
    /// The members whose status changed.
    pub members: Vec<NodeId>,
    /// A leader announced its election. This is the only user event that is sent.
    pub has_new_leader: bool,
}

/// Converts an event for a gossip pool, or returns it unchanged.
pub fn classify(event: Event<Consul>, config: &Config) -> Result<(Pool, Event<Swim>), Event<Consul>> {
    let split = |channel: u8| match channel.checked_sub(WAN_CHANNEL) {
        Some(channel) => (Pool::Wan, channel),
        None => (Pool::Lan, channel - LAN_CHANNEL),
    };
    Ok(match event {
        Event::Input(Input::ForceLeave(name)) => {
            let member = (0..config.lan.agents).find(|id| config.node_name(NodeId(*id)) == name);
            // An unknown name becomes an id that is out of range, which Serf reports.
            (Pool::Lan, Event::Input(swim::Input::ForceLeave(NodeId(member.unwrap_or(config.lan.agents)))))
        }
        Event::Input(Input::Members) => (Pool::Lan, Event::Input(swim::Input::Members)),
        Event::Message { from, body: Message::Gossip(body) } => (Pool::Lan, Event::Message { from, body }),
        Event::Message { from, body: Message::WanGossip(body) } => (Pool::Wan, Event::Message { from, body }),
        Event::Timer(Timer::Gossip(timer)) => (Pool::Lan, Event::Timer(timer)),
        Event::Timer(Timer::WanGossip(timer)) => (Pool::Wan, Event::Timer(timer)),
        Event::Connected { peer, channel: channel @ LAN_CHANNEL..END_CHANNEL } => {
            let (pool, channel) = split(channel);
            (pool, Event::Connected { peer, channel })
        }
        Event::Disconnected { peer, channel: channel @ LAN_CHANNEL..END_CHANNEL, reason } => {
            let (pool, channel) = split(channel);
            (pool, Event::Disconnected { peer, channel, reason })
        }
        event => return Err(event),
    })
}

/// Runs gossip code in a pool. It takes a trait object, so that the embedding is compiled only once per pool.
pub fn run(pool: Pool, step: &mut dyn FnMut(&mut Context<'_, Swim>), ctx: &mut Ctx<'_>) -> SerfEvents {
    let mut events = SerfEvents::default();
    let mut record = |output| match output {
        swim::Output::Member { about: member, .. } => events.members.push(member),
        swim::Output::UserEvent => events.has_new_leader = true,
        _ => {}
    };
    match pool {
        Pool::Lan => ctx.embed::<Swim>(step, |output, _| record(output)),
        Pool::Wan => ctx.embed::<Wan>(|ctx| ctx.embed::<Swim>(step, |output, _| record(output)), |_, _| {}),
    }
    events
}

/// Starts this node's member of a pool.
pub fn boot(pool: Pool, config: swim::Config, ctx: &mut Ctx<'_>) -> Agent {
    let mut agent = None;
    run(pool, &mut |ctx| agent = Some(Agent::boot(ctx.me(), config, ctx)), ctx);
    let Some(agent) = agent else { unreachable!("`run` calls its argument") };
    agent
}

/// Passes one event to this node's member of a pool.
pub fn step(pool: Pool, agent: &mut Agent, event: Event<Swim>, ctx: &mut Ctx<'_>) -> SerfEvents {
    let mut event = Some(event);
    run(pool, &mut |ctx| event.take().into_iter().for_each(|event| agent.step(event, ctx)), ctx)
}

/// Ends the process after a graceful leave.
pub fn exit(ctx: &mut Ctx<'_>) {
    ctx.note("{0} has left the cluster and exits", [ctx.me().into()]);
    ctx.exit();
}

/// An adapter with the same types as [`Swim`]. A protocol can be embedded only once directly, so the WAN pool goes
/// through it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Wan;

impl ProtocolTypes for Wan {
    type Message = swim::Message;
    type Timer = swim::Timer;
    type Record = ();
    type Input = swim::Input;
    type Output = swim::Output;
    type Operation = swim::Operation;
    type Response = swim::Response;

    const MESSAGES: &'static [&'static str] = Swim::MESSAGES;

    fn message_kind(message: &swim::Message) -> u8 {
        Swim::message_kind(message)
    }

    fn route(message: &swim::Message) -> Route {
        Swim::route(message)
    }

    fn timer_name(timer: &swim::Timer) -> String {
        format!("wan {}", Swim::timer_name(timer))
    }
}

sim::embed! {
    impl Embeds<Swim> for Wan {
        message: same,
        timer: same,
        record: same,
        operation: same,
        response: same,
    }
}

sim::embed! {
    impl Embeds<Swim> for Consul {
        channel_base: LAN_CHANNEL,
        message: Message::Gossip,
        timer: Timer::Gossip,
        record: unused,
        operation: Operation::Gossip,
        response: Outcome::Gossip,
    }
}

sim::embed! {
    impl Embeds<Wan> for Consul {
        channel_base: WAN_CHANNEL,
        message: Message::WanGossip,
        timer: Timer::WanGossip,
        record: unused,
        operation: Operation::Gossip,
        response: Outcome::Gossip,
    }
}
