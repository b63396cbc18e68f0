//! Every host is a member of the gossip, whatever else it is: a server, an agent, or where a service runs.

use sim::{Event, NodeId};
use swim::{Agent, Swim};

use super::{Config, Consul, Ctx, Input, Message, Timer};

/// Its connections are numbered behind those of the log and of services.
pub const CHANNELS: u8 = services::message::CHANNEL + 1;

/// An event as gossip perceives it; one that is for others is given back.
#[expect(clippy::result_large_err, reason = "it is no error, but for others")]
pub fn heard(event: Event<Consul>, config: &Config) -> Result<Event<Swim>, Event<Consul>> {
    Ok(match event {
        // Whom nobody knows is beyond all members.
        Event::Input(Input::ForceLeave(name)) => {
            let everyone = (0..config.gossip.agents).map(NodeId);
            let about = everyone.clone().find(|id| config.name(*id) == name);
            Event::Input(swim::Input::ForceLeave(about.unwrap_or(NodeId(config.gossip.agents))))
        }
        Event::Message { from, body: Message::Gossip(body) } => Event::Message { from, body },
        Event::Timer(Timer::Gossip(timer)) => Event::Timer(timer),
        Event::Input(Input::Gossip(input)) => Event::Input(input),
        Event::Connected { peer, channel } if channel >= CHANNELS => {
            Event::Connected { peer, channel: channel - CHANNELS }
        }
        Event::Lost { peer, channel, why } if channel >= CHANNELS => {
            Event::Lost { peer, channel: channel - CHANNELS, why }
        }
        event => return Err(event),
    })
}

pub fn boot(config: swim::Config, ctx: &mut Ctx<'_>) -> Agent {
    let mut agent = None;
    ctx.embed::<Swim>(|ctx| agent = Some(Agent::boot(ctx.me(), config, ctx)), |_, _| {});
    let Some(agent) = agent else { unreachable!("a child that is embedded steps") };
    agent
}

/// Its process ends, after a farewell.
pub fn exit(ctx: &mut Ctx<'_>) {
    ctx.note("{0} has left the cluster and exits", [ctx.me().into()]);
    ctx.exit();
}

/// Lets the member have its event, and tells of whom there is news.
pub fn step(agent: &mut Agent, event: Event<Swim>, ctx: &mut Ctx<'_>) -> Vec<NodeId> {
    let mut news = Vec::new();
    ctx.embed::<Swim>(
        |ctx| agent.step(event, ctx),
        |output, _| {
            if let swim::Output::Member { about, .. } = output {
                news.push(about);
            }
        },
    );
    news
}
