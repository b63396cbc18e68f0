//! A server: Raft over the store, a member of the gossip, and who waits for an answer.

mod autopilot;
mod locks;
mod queries;
mod reconciling;
mod relaying;

use machines::Machine;
use machines::key_value::Word;
use raft::Call;
use raft::log::Command;
use raft::message::CLIENT;
use services::Address;
use sim::{Event, NodeId, Span, Time};
use swim::Input as Gossip;
use text::Text;

use self::autopilot::Health;
pub use self::locks::Locks;
pub use self::queries::Queries;
use self::relaying::Relays;
use super::client::serving::SERVICE;
use super::message::{Message, Query};
use super::store::{Body, Request, Store};
use super::{Config, Consul, Ctx, Input, Log, Output, Timer, config, gossip};

pub type Replica = raft::server::Server<Store>;

/// How often the leader looks for sessions that are over.
const SESSIONS: Span = Span::seconds(1);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    config: Config,
    pub raft: Replica,
    pub member: swim::Agent,
    /// In whose term it writes what gossip knows, where it leads.
    leader_term: Option<u32>,
    pub queries: Queries,
    relays: Relays,
    pub locks: Locks,
    health: Health,
    /// When its farewell had gone round.
    parted: Option<Time>,
    /// Whom callers would be told of here, and the index of that.
    told: (u64, Vec<Word>),
}

/// What the claims are about is one datacenter: each keeps a log of its own.
fn tell(config: &Config, output: raft::Output<Store>, ctx: &mut Ctx<'_>) {
    if !config.is_far(ctx.me()) {
        ctx.output(Output::Raft(output));
    }
}

/// An event as the replica of the log perceives it; none if it is for others.
fn raft_event(event: Event<Consul>) -> Option<Event<Log>> {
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
    pub fn boot(config: Config, stable: &raft::Stable<Store>, ctx: &mut Ctx<'_>) -> Server {
        let mut raft = None;
        ctx.embed::<Log>(
            |ctx| raft = Some(Replica::boot(config.raft, stable, ctx)),
            |output, ctx| tell(&config, output, ctx),
        );
        let Some(raft) = raft else { unreachable!("a child that is embedded steps") };
        if config.gossip.is_stranger(ctx.me()) && !config.is_far(ctx.me()) && ctx.monotonic() == Time::ZERO {
            ctx.note("{0} is a spare and stays powered off", [ctx.me().into()]);
            ctx.exit();
        }
        Server {
            config,
            raft,
            member: gossip::boot(config.gossip, ctx),
            leader_term: None,
            queries: Queries::default(),
            relays: Relays::default(),
            locks: Locks::default(),
            health: Health::default(),
            parted: None,
            told: (0, Vec::new()),
        }
    }

    fn is_far(&self) -> bool {
        self.config.is_far(self.raft.me)
    }

    pub fn step(&mut self, event: Event<Consul>, ctx: &mut Ctx<'_>) {
        let mut news = Vec::new();
        if matches!(event, Event::Input(Input::Gossip(Gossip::Leave))) {
            self.before_leaving(ctx);
        }
        match gossip::heard(event, &self.config) {
            Ok(event) => {
                news = gossip::step(&mut self.member, event, ctx);
                self.go_when_left(ctx);
            }
            Err(Event::Timer(Timer::Servers)) if self.leader_term.is_some() => {
                news = self.bury(ctx);
                self.look_after_servers(ctx);
            }
            Err(Event::Timer(Timer::Go)) => self.go_when_left(ctx),
            Err(event) => self.on_event(event, ctx),
        }
        self.follow(news, ctx);
    }

    fn on_event(&mut self, event: Event<Consul>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body: Message::Query { number, query } } => match query.in_dc2 {
                Some(in_dc2) if in_dc2 != self.is_far() => self.relay(from, number, query, ctx),
                _ => self.on_query(from, number, query, ctx),
            },
            Event::Message { from, body: Message::Relay { number, query } } => self.on_query(from, number, query, ctx),
            Event::Message { body: Message::RelayResp { number, answer }, .. } => self.on_relayed(number, answer, ctx),
            Event::Message { from, body: Message::AppliedIndex { number } } => {
                if self.raft.is_leader() {
                    ctx.send(from, Message::AppliedIndexResp { number, applied: self.raft.applied });
                }
            }
            Event::Message { body: Message::AppliedIndexResp { number, applied }, .. } => {
                self.queries.on_here(number, applied)
            }
            Event::Message { from, body: Message::Ping } => ctx.send(from, Message::Pong),
            Event::Message { from, body: Message::Renew { session, agent } } => self.renew(from, session, agent, ctx),
            Event::Message { body: Message::Renewed { session, agent, exists }, .. } => {
                ctx.send(agent, Message::Renewed { session, agent, exists });
            }
            Event::Timer(Timer::Sessions) => self.end_sessions(ctx),
            Event::Timer(Timer::Servers) => {}
            Event::Timer(Timer::Look) => self.look(ctx),
            Event::Timer(Timer::Reconcile) => {
                if self.leader_term.is_some() {
                    self.reconcile_all(ctx);
                }
            }
            Event::Input(input) => {
                ctx.note(
                    "{0} is a server: send `{1}` to a client agent",
                    [ctx.me().into(), Text::verbatim(input.to_string()).into()],
                );
            }
            event => {
                if let Event::Lost { peer, channel: CLIENT, .. } = &event {
                    self.queries.forget(*peer);
                }
                match raft_event(event) {
                    Some(mut event) => {
                        self.look_at(&mut event, ctx.monotonic());
                        self.let_raft(|raft, ctx| raft.step(event, ctx), ctx);
                    }
                    None => ctx.expect(false, "a server received an event meant for another role"),
                }
            }
        }
    }

    fn on_query(&mut self, from: NodeId, number: u64, query: Query, ctx: &mut Ctx<'_>) {
        if self.queries.open.is_empty() {
            ctx.set_timer(Timer::Look, queries::LOOK);
        }
        self.queries.add(from, number, query, ctx.monotonic());
        self.ask_leader(ctx);
    }

    fn let_raft(&mut self, step: impl FnOnce(&mut Replica, &mut raft::server::Ctx<'_, Store>), ctx: &mut Ctx<'_>) {
        let (raft, config) = (&mut self.raft, &self.config);
        ctx.embed::<Log>(|ctx| step(raft, ctx), |output, ctx| tell(config, output, ctx));
        let (at, in_dc2) = (ctx.monotonic(), self.is_far());
        for turn in std::mem::take(&mut self.raft.machine.turns) {
            self.locks.on_turn(&turn, at);
            if !in_dc2 {
                ctx.output(Output::LockChanged {
                    turn,
                    at,
                    leader_term: self.raft.is_leader().then_some(self.raft.term),
                });
            }
        }
    }

    /// Before a session gets a key: whether that was freed a moment ago, or may be by what is not performed yet.
    fn look_at(&mut self, event: &mut Event<Log>, now: Time) {
        if self.config.flaws.no_lock_delay {
            return;
        }
        let asked = match event {
            Event::Message { body: raft::Message::ClientRequest { call: Call::Execute(request), .. }, .. } => {
                Some(request)
            }
            Event::Message {
                body: raft::Message::Prop(raft::log::Request { command: Command::Execute(request), .. }),
                ..
            } => Some(request),
            _ => None,
        };
        let waiting = self.raft.desk.waiting.iter_mut().filter_map(|request| match &mut request.command {
            Command::Execute(request) => Some(request),
            Command::Change(_) => None,
        });
        for request in waiting.chain(asked) {
            if let Request::Acquire { key, is_in_lock_delay, .. } = request {
                let is_open = self.raft.log.iter_from(self.raft.applied + 1).any(|(_, entry)| locks::may_free(entry));
                *is_in_lock_delay |= is_open || self.locks.has_to_wait(key, now);
            }
        }
    }

    /// Only the leader's clock ends sessions.
    fn renew(&mut self, from: NodeId, session: u64, agent: NodeId, ctx: &mut Ctx<'_>) {
        match self.raft.lead {
            _ if self.raft.is_leader() => {
                let exists = self.locks.renew(session, &self.raft.machine, ctx.monotonic());
                ctx.send(from, Message::Renewed { session, agent, exists });
            }
            Some(leader) => ctx.send(leader, Message::Renew { session, agent }),
            None => {}
        }
    }

    fn end_sessions(&mut self, ctx: &mut Ctx<'_>) {
        if self.leader_term.is_none() {
            return;
        }
        ctx.set_timer(Timer::Sessions, SESSIONS);
        for session in self.locks.over(&self.raft.machine, ctx.monotonic()) {
            ctx.note("{1} invalidates session {0}: its TTL expired", [session.into(), ctx.me().into()]);
            ctx.mark_as(config::UNRENEWED, "session {0} expired", [session.into()]);
            self.let_raft(|raft, ctx| raft.submit(Request::DestroySession(session), ctx), ctx);
        }
    }

    /// Whoever leads knows by itself, and does not ask whether it still does.
    fn ask_leader(&mut self, ctx: &mut Ctx<'_>) {
        let Some(number) = self.queries.unsure() else { return };
        match self.raft.lead {
            _ if self.raft.is_leader() => self.queries.on_here(number, self.raft.applied),
            Some(leader) => ctx.send(leader, Message::AppliedIndex { number }),
            None => {}
        }
    }

    fn look(&mut self, ctx: &mut Ctx<'_>) {
        for (client, body) in self.queries.look(self.raft.lead.is_some(), ctx.monotonic()) {
            self.answer(client, body, ctx);
        }
        self.ask_leader(ctx);
        if !self.queries.open.is_empty() {
            ctx.set_timer(Timer::Look, queries::LOOK);
        }
    }

    /// After each step: what gossip has found is written by whoever leads, and who waits is answered.
    fn follow(&mut self, news: Vec<NodeId>, ctx: &mut Ctx<'_>) {
        let leader_term = self.raft.is_leader().then_some(self.raft.term);
        if leader_term != self.leader_term {
            self.leader_term = leader_term;
            self.locks.begin_anew();
            self.health = Health::default();
            if leader_term.is_some() {
                ctx.set_timer(Timer::Servers, autopilot::EVERY);
                ctx.set_timer(Timer::Sessions, SESSIONS);
                self.reconcile_all(ctx);
            }
        } else if leader_term.is_some() && !news.is_empty() {
            self.reconcile(news, ctx);
        }
        if leader_term.is_some() {
            self.locks.follow(&self.raft.machine, ctx.monotonic());
        }
        for (client, body) in self.queries.answers(&self.raft.machine, self.raft.applied, ctx.monotonic()) {
            self.answer(client, body, ctx);
        }
        self.tell_dropped(ctx);
    }

    /// Who is not among the healthy any more.
    fn tell_dropped(&mut self, ctx: &mut Ctx<'_>) {
        let changed = self.raft.machine.catalog.changed;
        if self.told.0 == changed {
            return;
        }
        let request = Request::Instances { service: SERVICE.into(), is_healthy: true };
        let Body::Instances(listed) = self.raft.machine.read(&request).body else { return };
        let listed: Vec<Word> = listed.into_iter().map(|one| one.address).collect();
        let (_, before) = std::mem::replace(&mut self.told, (changed, listed));
        for gone in before.iter().filter(|one| !self.told.1.contains(one)).filter_map(|one| Address::parse(one)) {
            ctx.output(Output::Dropped(gone));
        }
    }
}
