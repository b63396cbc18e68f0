//! What one server knows of all clients, and how it keeps the others informed of its own.

use std::hash::{Hash, Hasher};

use litemap::LiteMap;
use sim::fingerprint::Stable;
use sim::{Event, NodeId, Span, Time};

use super::config::{self, CLEAN};
use super::loading::Loading;
use super::members::Members;
use super::message::Copy;
use super::tasks::Tasks;
use super::{Config, Ctx, Datum, Distro, Id, Message, Output, Timer};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client<D> {
    pub link: Link,
    pub revision: u64,
    pub data: D,
    /// When it was last heard of: from itself, or from the server that answers for it.
    pub heard: Time,
}

/// How a client is known here, and so who answers for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Link {
    /// It is connected to this server.
    Here,
    /// It is connected to another.
    Elsewhere,
    /// To none: whoever the hash names.
    Hashed,
}

impl<D> Client<D> {
    /// Whoever has never published anything is nobody's business but its server's.
    pub fn has_published(&self) -> bool {
        self.revision > 0
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica<D> {
    pub me: NodeId,
    pub config: Config,
    pub clients: LiteMap<Id, Client<D>>,
    pub members: Members,
    pub tasks: Tasks,
    pub loading: Loading,
}

impl<D: Datum> Replica<D> {
    pub fn boot(config: Config, ctx: &mut Ctx<'_, D>) -> Replica<D> {
        let me = ctx.me();
        let mut replica = Replica {
            me,
            config,
            clients: LiteMap::new(),
            members: Members::new(me, config.servers),
            tasks: Tasks::starting_at(ctx.monotonic()),
            loading: Loading::default(),
        };
        if config.servers > 1 {
            ctx.set_timer(Timer::Clean, CLEAN);
            ctx.set_timer(Timer::Report, config.report);
            if !config.flaws.no_verify {
                ctx.set_timer(Timer::Verify, config.verify);
            }
        }
        replica.load(ctx);
        replica
    }

    pub fn step(&mut self, event: Event<Distro<D>>, ctx: &mut Ctx<'_, D>) {
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(Timer::Copy) => self.send_copies(ctx),
            Event::Timer(Timer::Verify) => self.verify(ctx),
            Event::Timer(Timer::Clean) => self.clean(ctx),
            Event::Timer(Timer::Load) => self.load(ctx),
            Event::Timer(Timer::Report) => self.report(ctx),
            _ => {}
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message<D>, ctx: &mut Ctx<'_, D>) {
        match body {
            // Whatever arrives last counts, however old it is.
            Message::Change { call, copy } => {
                self.take(copy, ctx);
                ctx.send(from, Message::Ack { call });
            }
            Message::Delete { call, id } => {
                if self.clients.remove(&id).is_some() {
                    ctx.output(Output::Changed(id));
                }
                ctx.send(from, Message::Ack { call });
            }
            Message::Ack { call } => self.tasks.confirm(call),
            Message::Verify { revisions } => {
                let mut mismatched = Vec::new();
                for (id, revision) in revisions {
                    match self.clients.get_mut(&id) {
                        Some(client) if client.revision == revision => client.heard = ctx.monotonic(),
                        _ => mismatched.push(id),
                    }
                }
                ctx.send(from, Message::Verified { mismatched });
            }
            Message::Verified { mismatched } => {
                for id in mismatched {
                    ctx.note(
                        "Verification fails: {0} has a stale or missing replica of client {2}, so {1} syncs it again",
                        [from.into(), self.me.into(), id.client.into()],
                    );
                    ctx.mark_as(config::CORRECTED, "resyncing client {0} to {1}", [id.client.into(), from.into()]);
                    self.tasks.add(from, id, ctx.monotonic());
                }
                self.send_copies(ctx);
            }
            Message::SnapshotRequest => ctx.send(from, Message::Snapshot { copies: self.copies() }),
            Message::Snapshot { copies } => self.on_loaded(from, copies, ctx),
            Message::Report => {
                self.members.hear(from);
                ctx.send(from, Message::ReportAck);
            }
            Message::ReportAck => self.members.hear(from),
        }
    }

    /// Whether this server is the one that may change what a client publishes.
    pub fn answers_for(&self, id: Id) -> bool {
        match self.clients.get(&id).map(|client| client.link) {
            Some(Link::Here) => true,
            Some(Link::Hashed) => self.members.responsible(&id.address()) == self.me,
            Some(Link::Elsewhere) | None => false,
        }
    }

    /// A client is there now.
    pub fn welcome(&mut self, id: Id, link: Link, ctx: &Ctx<'_, D>) {
        let client = Client { link, revision: 0, data: D::default(), heard: ctx.monotonic() };
        self.clients.insert(id, client);
    }

    /// Without a connection, that it says something is all there is to see of a client.
    pub fn hear(&mut self, id: Id, now: Time) {
        if let Some(client) = self.clients.get_mut(&id) {
            client.heard = now;
        }
    }

    /// A client for which this server answers publishes this from now on.
    pub fn publish(&mut self, id: Id, data: D, ctx: &mut Ctx<'_, D>) {
        let Some(client) = self.clients.get_mut(&id) else { return };
        if client.data == data {
            return;
        }
        client.revision = match client.link {
            // Another server may answer for it at any time, and has to come to the same.
            Link::Hashed => digest(&data),
            Link::Here | Link::Elsewhere => client.revision + 1,
        };
        client.data = data;
        ctx.output(Output::Published(id));
        ctx.output(Output::Changed(id));
        self.spread(id, ctx);
    }

    /// A client for which this server answers is gone.
    pub fn forget(&mut self, id: Id, ctx: &mut Ctx<'_, D>) {
        if self.clients.remove(&id).is_some_and(|client| client.has_published()) {
            ctx.output(Output::Changed(id));
            self.spread(id, ctx);
        }
    }

    pub fn spread(&mut self, id: Id, ctx: &mut Ctx<'_, D>) {
        let due = ctx.monotonic() + self.config.sync_delay;
        for other in self.members.others() {
            self.tasks.add(other, id, due);
        }
        self.await_copies(ctx);
    }

    fn await_copies(&self, ctx: &mut Ctx<'_, D>) {
        match self.tasks.next() {
            Some(next) => ctx.set_timer(Timer::Copy, next.since(ctx.monotonic())),
            None => ctx.cancel_timer(Timer::Copy),
        }
    }

    /// Each is as the client is now, however long ago it changed.
    fn send_copies(&mut self, ctx: &mut Ctx<'_, D>) {
        for task in self.tasks.take_due(ctx.monotonic()) {
            let Some(call) = task.call else { continue };
            let copy = self.copy(task.id).map(|copy| Message::Change { call, copy });
            ctx.send(task.to, copy.unwrap_or(Message::Delete { call, id: task.id }));
        }
        self.await_copies(ctx);
    }

    fn copy(&self, id: Id) -> Option<Copy<D>> {
        let client = self.clients.get(&id)?;
        let (revision, is_hashed) = (client.revision, client.link == Link::Hashed);
        Some(Copy { id, revision, is_hashed, data: client.data.clone() })
    }

    fn copies(&self) -> Vec<Copy<D>> {
        let published = self.clients.iter().filter(|(_, client)| client.has_published());
        published.filter_map(|(id, _)| self.copy(*id)).collect()
    }

    pub fn take(&mut self, copy: Copy<D>, ctx: &mut Ctx<'_, D>) {
        let Copy { id, revision, is_hashed, data } = copy;
        if !self.clients.contains_key(&id) {
            self.welcome(id, if is_hashed { Link::Hashed } else { Link::Elsewhere }, ctx);
        }
        let Some(client) = self.clients.get_mut(&id) else { return };
        client.revision = revision;
        if client.data != data {
            client.data = data;
            ctx.output(Output::Changed(id));
        }
    }

    fn verify(&mut self, ctx: &mut Ctx<'_, D>) {
        ctx.set_timer(Timer::Verify, self.config.verify);
        let own = self.clients.iter().filter(|(id, client)| client.has_published() && self.answers_for(**id));
        let revisions: Vec<(Id, u64)> = own.map(|(id, client)| (*id, client.revision)).collect();
        if self.loading.is_done && !revisions.is_empty() {
            ctx.broadcast(self.members.others(), Message::Verify { revisions });
        }
    }

    fn clean(&mut self, ctx: &mut Ctx<'_, D>) {
        ctx.set_timer(Timer::Clean, CLEAN);
        if self.config.flaws.no_expiry {
            return;
        }
        let now = ctx.monotonic();
        let is_old = |client: &Client<D>| client.link != Link::Here && now.since(client.heard) > self.config.expiry;
        let old: Vec<Id> = self.clients.iter().filter(|(_, client)| is_old(client)).map(|(id, _)| *id).collect();
        for id in old {
            self.clients.remove(&id);
            ctx.note(
                "{0} removes client {1}: it was not verified within the expiry time",
                [self.me.into(), id.client.into()],
            );
            ctx.mark_as(config::EXPIRED, "client {0} expired", [id.client.into()]);
            ctx.output(Output::Changed(id));
        }
    }

    fn report(&mut self, ctx: &mut Ctx<'_, D>) {
        ctx.set_timer(Timer::Report, self.config.report);
        let (next, lost) = self.members.turn();
        if let Some(lost) = lost {
            ctx.note("{0} marks {1} as DOWN", [self.me.into(), lost.into()]);
            ctx.mark_as(config::DOWN, "server {0} marked down", [lost.into()]);
        }
        next.into_iter().for_each(|next| ctx.send(next, Message::Report));
    }
}

fn digest<D: Hash>(data: &D) -> u64 {
    let mut hasher = Stable::default();
    data.hash(&mut hasher);
    hasher.finish()
}

/// How long ago a client was heard of.
pub fn silence<D>(client: &Client<D>, now: Time) -> Span {
    now.since(client.heard)
}
