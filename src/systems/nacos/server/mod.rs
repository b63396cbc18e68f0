//! A server: Distro for what lives, Raft for what stays, and around both who is told of it.

mod configurations;
mod health;
mod locks;
mod offline;
mod views;

use std::hash::{Hash, Hasher};

use distro::{Id, Link};
use litemap::LiteMap;
use machines::key_value::Word;
use raft::message::CLIENT;
use sim::fingerprint::Stable;
use sim::{Event, NodeId, Time};
use text::Text;

pub use self::configurations::HELD;
pub use self::views::Naming;
use super::directory::{self, Directory};
use super::message::{Message, Refusal, Reply, Request};
use super::naming::{Instance, Listing, Published};
use super::{Clients, Config, Ctx, Log, Nacos, Output, Timer};

pub type Replica = raft::server::Server<Directory>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    config: Config,
    pub raft: Replica,
    pub distro: distro::Replica<Published>,
    pub naming: Naming,
    pub connections: Vec<Connection>,
    /// Questions in a row that a persistent instance has not answered.
    probes: LiteMap<Word, u32>,
    /// What it says of each configuration.
    pub configurations: LiteMap<Word, Word>,
    /// Since it started; there is nothing to load before the log has told how far it is.
    has_loaded: bool,
    /// Those that clients have asked this server to publish.
    publishing: Vec<Word>,
    /// Under which token each lock was given last, as far as this server has told.
    given: LiteMap<Word, u64>,
    /// In whose term locks are timed here, where this server leads, and when each ends.
    leader_term: Option<u32>,
    pub deadlines: LiteMap<Word, (u64, Time)>,
    /// Instances that were taken offline and are gone, since when.
    missed: LiteMap<(Word, Word), Time>,
}

/// A client that is connected here.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Connection {
    pub id: Id,
    heard: Time,
    /// The services that it wants to know of.
    pub follows: Vec<Word>,
    /// The configurations that it listens to.
    pub listens: Vec<Word>,
    /// Its question whether any has changed, and until when that may wait for an answer.
    held: Option<(u64, Time)>,
}

/// An event as the replica of the log perceives it; none if it is for others.
fn raft_event(event: Event<Nacos>) -> Option<Event<Log>> {
    Some(match event {
        Event::Message { from, body: Message::Raft(body) } => Event::Message { from, body },
        Event::Timer(Timer::Raft(timer)) => Event::Timer(timer),
        Event::Durable { file, upto } => Event::Durable { file, upto },
        Event::Connected { peer, channel } => Event::Connected { peer, channel },
        Event::Lost { peer, channel, why } => Event::Lost { peer, channel, why },
        _ => return None,
    })
}

impl Server {
    pub fn boot(config: Config, stable: &raft::Stable<Directory>, ctx: &mut Ctx<'_>) -> Server {
        let (mut raft, mut distro) = (None, None);
        ctx.embed::<Log>(
            |ctx| raft = Some(Replica::boot(config.raft, stable, ctx)),
            |output, ctx| ctx.output(Output::Raft(output)),
        );
        ctx.embed::<Clients>(
            |ctx| distro = Some(distro::Replica::boot(config.distro, ctx)),
            |output, ctx| ctx.output(Output::Distro(output)),
        );
        let (Some(raft), Some(distro)) = (raft, distro) else { unreachable!("children that are embedded step") };
        ctx.set_timer(Timer::Look, health::LOOK);
        let mut server = Server {
            config,
            raft,
            distro,
            naming: Naming::default(),
            connections: Vec::new(),
            probes: LiteMap::new(),
            configurations: LiteMap::new(),
            has_loaded: false,
            publishing: Vec::new(),
            given: LiteMap::new(),
            leader_term: None,
            deadlines: LiteMap::new(),
            missed: LiteMap::new(),
        };
        server.load_all(ctx);
        server.look_at_views(ctx);
        server
    }

    /// A fingerprint of what it tells clients.
    pub fn copy(&self) -> u64 {
        let mut hasher = Stable::default();
        (&self.naming.views, &self.configurations).hash(&mut hasher);
        hasher.finish()
    }

    pub fn step(&mut self, event: Event<Nacos>, ctx: &mut Ctx<'_>) {
        if let Event::Message { from, .. } = &event {
            self.hear(*from, ctx.monotonic());
        }
        match event {
            Event::Message { from, body: Message::Distro(body) } => {
                self.let_distro(|distro, ctx| distro.step(Event::Message { from, body }, ctx), ctx);
            }
            Event::Timer(Timer::Distro(timer)) => {
                self.let_distro(|distro, ctx| distro.step(Event::Timer(timer), ctx), ctx);
            }
            Event::Message { from, body: Message::Request { number, request } } => {
                self.on_ask(from, number, request, ctx)
            }
            Event::Message { from, body: Message::Raft(raft::Message::ClientRequest { xid, mut call }) } => {
                self.look_at(&mut call, ctx);
                match self.refuses(&call) {
                    Some(why) => ctx.send(from, Message::Response { number: xid, reply: Reply::Refused(why) }),
                    None => {
                        let ask = Event::Message { from, body: raft::Message::ClientRequest { xid, call } };
                        self.let_raft(|raft, ctx| raft.step(ask, ctx), ctx);
                    }
                }
            }
            Event::Message { from, body: Message::Ping } => ctx.send(from, Message::Pong),
            Event::Message { body: Message::ProbeAck { address }, .. } => self.on_alive(&address, ctx),
            Event::Message { body: Message::Beat { number, id, service, instance, is_relayed }, .. } => {
                self.on_beat(number, id, service, instance, is_relayed, ctx);
            }
            Event::Message { body: Message::Renew { client, name, token }, .. } => {
                self.on_renew(client, name, token, ctx);
            }
            Event::Message { body: Message::Dump { key }, .. } => self.load(&key, ctx),
            Event::Timer(Timer::LoadAll) => self.load_all(ctx),
            Event::Timer(Timer::Look) => {
                self.look_at_clients(ctx);
                self.end_locks(ctx);
                self.forget_the_offline(ctx);
            }
            Event::Timer(Timer::Push) => self.push(ctx),
            Event::Timer(Timer::Held) => self.end_held(ctx),
            Event::Input(input) => {
                ctx.note(
                    "{0} is a server; `{1}` is a client command",
                    [ctx.me().into(), Text::verbatim(&input).into()],
                );
            }
            event => {
                match &event {
                    Event::Connected { peer, channel: CLIENT } => self.on_connected(*peer, ctx),
                    Event::Lost { peer, channel: CLIENT, .. } => self.on_lost(*peer, ctx),
                    _ => {}
                }
                match raft_event(event) {
                    Some(event) => self.let_raft(|raft, ctx| raft.step(event, ctx), ctx),
                    None => ctx.expect(false, "a server received a message meant for another role"),
                }
            }
        }
    }

    fn let_distro(
        &mut self,
        step: impl FnOnce(&mut distro::Replica<Published>, &mut distro::Ctx<'_, Published>),
        ctx: &mut Ctx<'_>,
    ) {
        let (distro, mut has_changed) = (&mut self.distro, false);
        ctx.embed::<Clients>(
            |ctx| step(distro, ctx),
            |output, ctx| {
                has_changed |= matches!(output, distro::Output::Changed(_));
                ctx.output(Output::Distro(output));
            },
        );
        if has_changed {
            self.look_at_views(ctx);
        }
    }

    fn let_raft(&mut self, step: impl FnOnce(&mut Replica, &mut raft::server::Ctx<'_, Directory>), ctx: &mut Ctx<'_>) {
        let (raft, mut has_changed) = (&mut self.raft, false);
        raft.machine.clock = self.config.flaws.clock_in_the_lock.then(|| ctx.wall());
        ctx.embed::<Log>(
            |ctx| step(raft, ctx),
            |output, ctx| {
                has_changed |= matches!(output, raft::Output::Applies { answer: Some(_), .. });
                ctx.output(Output::Raft(output));
            },
        );
        if has_changed || self.naming.upto != self.raft.applied {
            self.look_at_views(ctx);
            self.look_at_configurations(ctx);
            self.look_at_locks(ctx);
        }
        self.time_locks(ctx.monotonic());
    }

    fn on_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        if self.config.raft.is_server(peer) {
            return;
        }
        self.on_lost(peer, ctx);
        let id = Id { client: peer, server: Some(ctx.me()), number: ctx.monotonic().0 };
        let (follows, listens) = (Vec::new(), Vec::new());
        self.connections.push(Connection { id, heard: ctx.monotonic(), follows, listens, held: None });
        if self.config.by_connection {
            self.let_distro(|distro, ctx| distro.welcome(id, Link::Here, ctx), ctx);
        }
    }

    /// What lives by a connection goes with it.
    fn on_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let Some(place) = self.connections.iter().position(|connection| connection.id.client == peer) else { return };
        let Connection { id, .. } = self.connections.remove(place);
        if self.config.by_connection {
            self.let_distro(|distro, ctx| distro.forget(id, ctx), ctx);
        }
        self.end_locks_of(peer, ctx);
    }

    /// What a server does to a request before it is proposed.
    fn look_at(&mut self, call: &mut raft::Call<Directory>, ctx: &Ctx<'_>) {
        let raft::Call::Execute(request) = call else { return };
        match request {
            directory::Request::Publish { key, .. } if self.config.flaws.told_once => self.publishing.push(key.clone()),
            directory::Request::Lock { ends, .. } => *ends = ctx.wall() + self.config.lock_ttl.0 as i64,
            directory::Request::Unlock { checks_owner, .. } => *checks_owner = !self.config.flaws.anyone_unlocks,
            _ => {}
        }
    }

    /// The kind is the service's, and without a leader nothing is written.
    fn refuses(&self, call: &raft::Call<Directory>) -> Option<Refusal> {
        let is_ephemeral = match call {
            raft::Call::Execute(directory::Request::Register { service, .. }) => {
                self.distro.clients.values().any(|client| client.data.contains_key(service))
            }
            _ => false,
        };
        match self.raft.lead {
            _ if is_ephemeral => Some(Refusal::IsEphemeral),
            None => Some(Refusal::NoLeader),
            Some(_) => None,
        }
    }

    fn on_ask(&mut self, from: NodeId, number: u64, request: Request, ctx: &mut Ctx<'_>) {
        let reply = if self.config.flaws.loads_before_it_serves && !self.distro.loading.is_done {
            Some(Reply::Refused(Refusal::NotLoaded))
        } else {
            self.answer(from, number, request, ctx)
        };
        let is_answered = reply != Some(Reply::Refused(Refusal::NotLoaded));
        ctx.output(Output::EphemeralRequest { is_answered });
        if let Some(reply) = reply {
            ctx.send(from, Message::Response { number, reply });
        }
    }

    /// Nobody else is asked.
    fn answer(&mut self, from: NodeId, number: u64, request: Request, ctx: &mut Ctx<'_>) -> Option<Reply> {
        let connection = self.connections.iter_mut().find(|connection| connection.id.client == from)?;
        let id = connection.id;
        Some(match request {
            Request::Register { service, .. } if self.raft.machine.has(&service) => {
                Reply::Refused(Refusal::IsPersistent)
            }
            Request::Register { service, instance } => {
                self.offer(id, &service, Some(instance), ctx);
                Reply::Done
            }
            Request::Deregister { service, address } => {
                let published = self.distro.clients.get(&id).and_then(|client| client.data.get(&service));
                if published.is_some_and(|instance| instance.address == address) {
                    self.offer(id, &service, None, ctx);
                }
                Reply::Done
            }
            Request::Subscribe { service } => {
                if !connection.follows.contains(&service) {
                    connection.follows.push(service.clone());
                }
                self.tell_of(service)
            }
            Request::Query { service } => self.tell_of(service),
            Request::Read { key } => Reply::Value { value: self.configurations.get(&key).cloned(), key },
            Request::Listen { known, waits } => return self.compare(from, number, known, waits, ctx),
        })
    }

    fn tell_of(&self, service: Word) -> Reply {
        let view = self.naming.views.get(&service).map_or(&[][..], |view| view);
        Reply::Instances { listing: Listing::of(view, self.config.protect_threshold), service }
    }

    /// A client for which this server answers offers a service now, or does not any more.
    fn offer(&mut self, id: Id, service: &Word, instance: Option<Instance>, ctx: &mut Ctx<'_>) {
        let Some(client) = self.distro.clients.get(&id) else { return };
        let mut data = client.data.clone();
        match instance {
            Some(instance) => _ = data.insert(service.clone(), instance),
            None => _ = data.remove(service),
        }
        self.let_distro(|distro, ctx| distro.publish(id, data, ctx), ctx);
    }
}
