//! A server: Zab over the tree, and around it what is not in the log: who is connected, who watches, and when sessions end.

mod read_only;

use std::cell::RefCell;
use std::collections::VecDeque;

use litemap::LiteMap;
use sim::{Event, NodeId, Span, Time};
use text::Text;
use zab::message::{CLIENT, Write};
use zab::{Call, Zab, Zxid};

pub use self::read_only::ReadOnly;
use super::client::serving;
use super::message::Message;
use super::tracker::Tracker;
use super::tree::{Body, Change, Request, Tree, Txn, What};
use super::watches::{Mode, Watches};
use super::{Config, Ctx, Log, Output, Timer, ZooKeeper, config};

pub type Replica = zab::server::Server<Tree>;

/// How often the leader looks for nodes that outlived their time (`znode.container.checkIntervalMs`).
const SWEEP: Span = Span::seconds(60);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    config: Config,
    pub zab: Replica,
    pub tracker: Tracker,
    pub watches: Watches,
    /// The sessions of those who are connected here, and whether each was heard from since the leader was told.
    clients: LiteMap<NodeId, (u64, bool)>,
    /// Reads that leave a watch once they are answered.
    wanted: Vec<(NodeId, u64, Request)>,
    /// It leads, by its own belief.
    pub leads: bool,
    pub read_only: ReadOnly,
    swept: Time,
}

impl Server {
    pub fn boot(config: Config, stable: &zab::Stable<Tree>, ctx: &mut Ctx<'_>) -> Server {
        let mut replica = None;
        ctx.embed::<Zab<Tree>>(|ctx| replica = Some(Replica::boot(config.zab, stable, ctx)), |_, _| {});
        let Some(zab) = replica else { unreachable!("a child that is embedded steps") };
        ctx.set_timer(Timer::Look, config.half_tick());
        Server {
            config,
            zab,
            tracker: Tracker::default(),
            watches: Watches::default(),
            clients: LiteMap::new(),
            wanted: Vec::new(),
            leads: false,
            read_only: ReadOnly::default(),
            swept: Time::ZERO,
        }
    }

    pub fn step(&mut self, event: Event<ZooKeeper>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(Timer::Look) => self.look(ctx),
            Event::Timer(Timer::ReadOnly) => self.on_no_leader(ctx),
            Event::Input(input) => {
                ctx.note("{0} is a server; `{1}` is a client command", [ctx.me().into(), Text::verbatim(input).into()]);
            }
            event => {
                if let Event::Lost { peer, channel: CLIENT, .. } = &event {
                    self.forget(*peer);
                }
                match super::zab_event(event) {
                    Some(event) => self.run(ctx, |zab, ctx| zab.step(event, ctx)),
                    None => ctx.expect(false, "a server received an event meant for another role"),
                }
            }
        }
        self.follow(ctx);
    }

    fn forget(&mut self, client: NodeId) {
        self.watches.forget(client);
        self.clients.remove(&client);
        self.wanted.retain(|(other, ..)| *other != client);
    }

    fn hang_up(&mut self, client: NodeId, ctx: &mut Ctx<'_>) {
        ctx.close(client, CLIENT);
        self.zab.sessions.remove(&client);
        self.forget(client);
    }

    fn on_message(&mut self, from: NodeId, body: Message, ctx: &mut Ctx<'_>) {
        if let Some((_, is_heard)) = self.clients.get_mut(&from) {
            *is_heard = true;
        }
        match body {
            Message::Zab(zab::Message::ClientRequest { xid, call, last_zxid_seen })
                if self.read_only == ReadOnly::Serves =>
            {
                self.on_ask_read_only(from, xid, call, last_zxid_seen, ctx);
            }
            Message::Zab(mut body) => {
                if let zab::Message::ClientRequest { xid, call: Call::Op(txn), .. } = &mut body {
                    self.look_at(from, *xid, txn, ctx);
                }
                if let Some((session, client)) = self.moved_away(from, &body, ctx.me()) {
                    ctx.note(
                        "{0} rejects a write: session {1} has moved to another server (SessionMoved)",
                        [ctx.me().into(), session.into()],
                    );
                    if client == from {
                        self.hang_up(client, ctx)
                    } else {
                        ctx.send(from, Message::SessionMoved { client })
                    }
                    return;
                }
                let event = Event::Message { from, body };
                self.run(ctx, |zab, ctx| zab.step(event, ctx));
            }
            Message::Resume { session, last_zxid_seen } => self.on_resume(from, session, last_zxid_seen, ctx),
            Message::SetWatches { last_zxid_seen, watches } => {
                for (path, mode) in watches {
                    let (tree, last_zxid_seen) = (&self.zab.machine, last_zxid_seen.number());
                    if self.config.flaws.watches_kept_blindly {
                        self.watches.add(from, path, mode);
                    } else if let Some(what) = self.watches.resume(from, &path, mode, last_zxid_seen, tree) {
                        ctx.send(from, Message::Event { path, event_type: what, zxid: self.zab.applied.zxid });
                    }
                }
            }
            Message::AddWatch { path, mode } => self.watches.add(from, path, mode),
            Message::Ping => ctx.send(from, Message::Pong),
            Message::IsReadOnly => ctx.send(from, Message::Mode { writes: self.zab.is_serving() }),
            Message::Touch { sessions } if self.leads => {
                for session in sessions {
                    self.touch(session, ctx);
                }
            }
            Message::Revalidate { session, client } if self.leads => {
                let timeout = self.touch(session, ctx);
                self.tracker.moves(session, from);
                ctx.send(from, Message::Revalidated { client, timeout });
            }
            // The leader may be wrong: word of an older connection may have come to it last. Then its client comes back.
            Message::SessionMoved { client } if self.clients.contains_key(&client) => self.hang_up(client, ctx),
            Message::SessionMoved { .. } => {}
            Message::Revalidated { client, timeout } => self.on_revalidated(client, timeout, ctx),
            // It does not lead any more, and the client tries another server.
            Message::Touch { .. } | Message::Revalidate { .. } => {}
            _ => ctx.expect(false, "a server received an event meant for another role"),
        }
    }

    /// The session, and the client, of a write that a leader was given too late: it has gone to another server since
    /// (`KeeperException.SessionMovedException`).
    fn moved_away(&mut self, from: NodeId, body: &zab::Message<Tree>, me: NodeId) -> Option<(u64, NodeId)> {
        let (session, client, server) = match body {
            zab::Message::Request(zab::message::Request { client, write: Write::Op(txn), .. }) => {
                (txn.session, *client, from)
            }
            zab::Message::ClientRequest { call: Call::Op(txn), .. } if !txn.request.is_read() => {
                (txn.session, from, me)
            }
            _ => return None,
        };
        (self.leads && session != 0 && !self.tracker.is_with(session, server)).then_some((session, client))
    }

    /// What a server does to a request before it goes on.
    fn look_at(&mut self, client: NodeId, xid: u64, txn: &mut Txn, ctx: &mut Ctx<'_>) {
        txn.at = (ctx.wall() / 1_000).unsigned_abs();
        txn.rules = self.config.rules;
        txn.session = self.clients.get(&client).map_or(0, |(session, _)| *session);
        if let Request::Open { timeout } = &mut txn.request {
            *timeout = self.granted(*timeout);
        }
        if txn.request.watched().is_some() {
            self.wanted.push((client, xid, txn.request.clone()));
        }
    }

    /// `ZooKeeperServer.processConnectRequest`: between two and twenty ticks.
    fn granted(&self, timeout: Span) -> Span {
        let tick = self.config.zab.tick_time;
        timeout.clamp(tick.times(2), tick.times(20))
    }

    fn on_resume(&mut self, client: NodeId, session: u64, last_zxid_seen: Zxid, ctx: &mut Ctx<'_>) {
        let at = self.zab.applied.zxid;
        if !self.zab.is_serving() {
            self.hang_up(client, ctx);
        } else if last_zxid_seen > at {
            ctx.note(
                "{2} rejects {0}: the client has seen zxid {1}, but the server is only at {3}",
                [client.into(), last_zxid_seen.to_string().into(), ctx.me().into(), at.to_string().into()],
            );
            ctx.mark_as(config::TOO_NEW, "rejected {0}, which has seen a higher zxid", [client.into()]);
            self.hang_up(client, ctx);
        } else {
            self.clients.insert(client, (session, true));
            if self.leads {
                let timeout = self.touch(session, ctx);
                self.tracker.moves(session, ctx.me());
                self.on_revalidated(client, timeout, ctx);
            } else if let Some(leader) = self.zab.known_leader() {
                ctx.send(leader, Message::Revalidate { session, client });
            }
        }
    }

    fn on_revalidated(&mut self, client: NodeId, timeout: Option<Span>, ctx: &mut Ctx<'_>) {
        if timeout.is_none() {
            self.clients.remove(&client);
        }
        ctx.send(client, Message::Resumed { timeout });
    }

    fn touch(&mut self, session: u64, ctx: &Ctx<'_>) -> Option<Span> {
        let (tree, tick) = (&self.zab.machine, self.config.zab.tick_time);
        let is_there = self.tracker.touch(session, tree, ctx.monotonic(), tick);
        tree.sessions.get(&session).copied().filter(|_| is_there)
    }

    fn run(&mut self, ctx: &mut Ctx<'_>, step: impl FnOnce(&mut Replica, &mut zab::server::Ctx<'_, Tree>)) {
        let Server { zab, watches, clients, wanted, .. } = self;
        let (news, mut opened) = (RefCell::new(VecDeque::new()), None);
        ctx.embed::<Log>(
            |ctx| {
                step(zab, ctx);
                news.replace(std::mem::take(&mut zab.machine.news).into());
            },
            |output, ctx| {
                let (zxid, answer) = match output {
                    zab::Output::Delivered { zxid, answer, .. } => (zxid, answer),
                    zab::Output::ReadServed { client, xid, answer } => {
                        // Its watch is there before anything else changes.
                        let place = wanted.iter().position(|(other, number, _)| (*other, *number) == (client, xid));
                        if let Some((_, _, request)) = place.map(|place| wanted.remove(place))
                            && let Some((path, mode)) = request.watched().zip(Mode::left_by(&request, &answer))
                        {
                            watches.add(client, path.clone(), mode);
                        }
                        return;
                    }
                    zab::Output::WriteAcknowledged { client, .. } => {
                        if let Some(session) = opened.take() {
                            clients.insert(client, (session, true));
                        }
                        return;
                    }
                    _ => return,
                };
                opened = if let Body::Session { id, .. } = answer { Some(id) } else { None };
                // Whoever watches is told where a change is performed, before anybody is answered from it.
                let mut news = news.borrow_mut();
                let is_here = |change: &mut Change| change.zxid <= zxid.number();
                let changes: Vec<Change> = std::iter::from_fn(|| news.pop_front_if(is_here)).collect();
                for change in &changes {
                    if let Some(address) = serving::address(&change.path).filter(|_| change.what == What::Deleted) {
                        ctx.output(Output::Dropped(address));
                    }
                    for client in watches.fire(change) {
                        let Change { path, what, .. } = change.clone();
                        ctx.send(client, Message::Event { path, event_type: what, zxid });
                    }
                }
                ctx.output(Output::Applied { zxid, answer, changes: changes.len() as u32 });
            },
        );
    }

    /// After each step: who is still here, and whose sessions are timed.
    fn follow(&mut self, ctx: &mut Ctx<'_>) {
        // Whoever leaves its leader leaves its clients as well.
        let gone = self.clients.keys().filter(|client| !self.zab.sessions.contains_key(*client)).copied();
        for client in gone.collect::<Vec<NodeId>>() {
            self.forget(client);
        }
        let tree = &self.zab.machine;
        let over = self.clients.iter().filter(|(_, (session, _))| !tree.sessions.contains_key(session));
        for client in over.map(|(client, _)| *client).collect::<Vec<NodeId>>() {
            self.hang_up(client, ctx);
        }
        self.follow_election(ctx);
        let leads = self.zab.known_leader() == Some(ctx.me());
        if leads != self.leads {
            self.leads = leads;
            self.tracker = Tracker::default();
            if leads && !self.zab.machine.sessions.is_empty() {
                ctx.mark(config::SESSIONS_ANEW);
            }
        }
        if leads && !self.config.flaws.sessions_forgotten {
            self.tracker.follow(&self.zab.machine, ctx.monotonic(), self.config.zab.tick_time);
        }
    }

    /// Every half tick: who was heard from, and whose time is over.
    fn look(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::Look, self.config.half_tick());
        let heard =
            self.clients.iter_mut().filter_map(|(_, (session, is_heard))| std::mem::take(is_heard).then_some(*session));
        let heard: Vec<u64> = heard.collect();
        if self.leads {
            for session in heard {
                self.touch(session, ctx);
            }
            self.end_what_is_over(ctx);
        } else if let Some(leader) = self.zab.known_leader().filter(|_| !heard.is_empty()) {
            ctx.send(leader, Message::Touch { sessions: heard });
        }
    }

    fn end_what_is_over(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        for session in self.tracker.over(now) {
            ctx.note("The leader expires session {0}: no heartbeat within the session timeout", [session.into()]);
            ctx.mark_as(config::SESSION_OVER, "session {0} ended (timed out)", [session.into()]);
            self.submit(Request::Close { session }, ctx);
        }
        if now.since(self.swept) >= SWEEP {
            self.swept = now;
            for path in self.zab.machine.outlived((ctx.wall() / 1_000).unsigned_abs()) {
                self.submit(Request::Delete { path, version: None }, ctx);
            }
        }
    }

    fn submit(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        let at = (ctx.wall() / 1_000).unsigned_abs();
        let txn = Txn { session: 0, at, rules: self.config.rules, request };
        self.run(ctx, |zab, ctx| zab.submit(txn, ctx));
    }
}
