//! A server: Zab replicating the tree, plus the state that is not replicated: connections, watches and session
//! deadlines.

mod read_only;
mod reads;

use std::cell::RefCell;
use std::collections::VecDeque;
use std::sync::Arc;

use litemap::LiteMap;
use sim::{Event, NodeId, Span, Time};
use text::Text;
use zab::message::{CLIENT_CHANNEL, Write};
use zab::{Call, Zab, Zxid};

pub use self::read_only::ReadOnlyMode;
use self::reads::{ServedRead, update_watches};
use super::client::registry;
use super::message::Message;
use super::tracker::SessionTracker;
use super::tree::{Change, DataTree, EventType, Request, Response, Txn};
use super::watches::WatchManager;
use super::{Config, Ctx, Input, Output, Timer, TreeZab, ZooKeeper, config};
use sim::Omissible;

/// A Zab server with the data tree as its state machine.
pub type Replica = zab::server::Server<DataTree>;

/// How often the leader deletes empty containers and expired TTL znodes (`znode.container.checkIntervalMs`).
const CONTAINER_CHECK_INTERVAL: Span = Span::seconds(60);

/// A running server (`QuorumPeer` with its `ZooKeeperServer`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    config: Config,
    pub zab: Replica,
    pub tracker: SessionTracker,
    pub watches: WatchManager,
    /// For each connected client, its session and whether it sent anything since the last report to the leader.
    clients: LiteMap<NodeId, (u64, bool)>,
    /// Pending reads that change the watches when they are answered, by client and xid.
    pending_watches: Vec<(NodeId, u64, Arc<Request>)>,
    /// Unanswered pings, each with the xid of the request that it waits behind.
    pings: Vec<(NodeId, Option<u64>)>,
    /// This server believes that it is the established leader.
    pub is_leader: bool,
    pub read_only: ReadOnlyMode,
    last_container_check: Time,
    /// External clients that await the leader's revalidation, in order, each with its session unless it has
    /// disconnected.
    revalidating: Omissible<VecDeque<(NodeId, Option<u64>)>>,
}

impl Server {
    /// Starts a server from its snapshot and log. Connections, watches and session deadlines start empty.
    pub fn boot(config: Config, stable: &zab::Stable<DataTree>, ctx: &mut Ctx<'_>) -> Server {
        let mut replica = None;
        ctx.embed::<Zab<DataTree>>(|ctx| replica = Some(Replica::boot(config.zab, stable, ctx)), |_, _| {});
        let Some(zab) = replica else { unreachable!("`embed` runs its closure") };
        ctx.set_timer(Timer::SessionCheck, config.half_tick());
        Server {
            config,
            zab,
            tracker: SessionTracker::default(),
            watches: WatchManager::default(),
            clients: LiteMap::new(),
            pending_watches: Vec::new(),
            pings: Vec::new(),
            is_leader: false,
            read_only: ReadOnlyMode::default(),
            last_container_check: Time::ZERO,
            revalidating: Omissible::default(),
        }
    }

    /// Handles one event, then updates the state that depends on Zab.
    pub fn step(&mut self, event: Event<ZooKeeper>, ctx: &mut Ctx<'_>) {
        // Most events are heartbeats, which change nothing that `reconcile` reads.
        let is_heartbeat = matches!(
            event,
            Event::Message { body: Message::Ping | Message::Touch { .. } | Message::Zab(zab::Message::Ping), .. }
        );
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(Timer::SessionCheck) => self.check_sessions(ctx),
            Event::Timer(Timer::ReadOnly) => self.enter_read_only(ctx),
            // ZooKeeper has no shutdown hook: it neither hands over leadership nor closes sessions.
            Event::Input(Input::Stop) => return ctx.exit(),
            Event::Input(input) => {
                ctx.note("{0} is a server; `{1}` is a client command", [ctx.me().into(), Text::verbatim(input).into()]);
            }
            event => {
                if let Event::Disconnected { peer, channel: CLIENT_CHANNEL, .. } = &event {
                    self.remove_client(*peer);
                }
                match super::zab_event(event) {
                    Some(event) => self.step_zab(ctx, |zab, ctx| zab.step(event, ctx)),
                    None => ctx.expect(false, "a server received an event meant for another role"),
                }
            }
        }
        if !is_heartbeat {
            self.reconcile(ctx);
        }
        self.reply_to_pings(ctx);
    }

    /// A ping waits behind its session's earlier requests, like a read (`CommitProcessor.run`).
    fn reply_to_pings(&mut self, ctx: &mut Ctx<'_>) {
        let zab = &self.zab;
        self.pings.retain(|(client, xid)| {
            let queue = zab.sessions.get(client);
            let is_blocked = queue.is_some_and(|queue| queue.iter().any(|pending| Some(pending.xid) == *xid));
            if !is_blocked {
                ctx.send(*client, Message::Pong { zxid: zab.applied.zxid });
            }
            is_blocked
        });
    }

    fn remove_client(&mut self, client: NodeId) {
        self.watches.remove_client(client);
        self.clients.remove(&client);
        self.pending_watches.retain(|(other, ..)| *other != client);
        self.pings.retain(|(other, _)| *other != client);
        for (_, session) in self.revalidating.0.iter_mut().filter(|(other, _)| *other == client) {
            *session = None;
        }
    }

    fn close_connection(&mut self, client: NodeId, ctx: &mut Ctx<'_>) {
        ctx.close(client, CLIENT_CHANNEL);
        self.zab.sessions.remove(&client);
        self.remove_client(client);
    }

    fn on_message(&mut self, from: NodeId, body: Message, ctx: &mut Ctx<'_>) {
        if let Some((_, is_touched)) = self.clients.get_mut(&from) {
            *is_touched = true;
        }
        match body {
            Message::Zab(zab::Message::ClientRequest { xid, call, last_zxid_seen })
                if self.read_only == ReadOnlyMode::Serving =>
            {
                self.on_read_only_request(from, xid, call, last_zxid_seen, ctx);
            }
            Message::Zab(mut body) => {
                if let zab::Message::ClientRequest { xid, call: Call::Op(txn), .. } = &mut body {
                    self.prepare_request(from, *xid, txn, ctx);
                }
                if let Some((session, client)) = self.moved_session(from, &body, ctx.me()) {
                    ctx.note(
                        "{0} rejects a write: session {1} has moved to another server (SessionMoved)",
                        [ctx.me().into(), session.into()],
                    );
                    if client == from {
                        self.close_connection(client, ctx)
                    } else {
                        ctx.send(from, Message::SessionMoved { client })
                    }
                    return;
                }
                let event = Event::Message { from, body };
                self.step_zab(ctx, |zab, ctx| zab.step(event, ctx));
            }
            Message::Resume { session, last_zxid_seen } => self.on_resume(from, session, last_zxid_seen, ctx),
            Message::SetWatches { last_zxid_seen, watches } => {
                // A client resets its zxid when it leaves a read-only server. All its data and child watches must then
                // fire, also on an unmodified root, whose zxid is 0 as well.
                let last_zxid_seen = Some(last_zxid_seen).filter(|zxid| *zxid != Zxid::ZERO);
                for (path, mode) in watches {
                    let missed = mode.missed_event(self.zab.machine.get(&path), last_zxid_seen);
                    match missed.filter(|_| !self.config.bugs.restores_watches_without_firing) {
                        Some(event_type) => {
                            ctx.send(from, Message::Event { path, event_type, zxid: self.zab.applied.zxid });
                        }
                        None => self.watches.add(from, path, mode),
                    }
                }
            }
            Message::Ping => {
                let pending = self.zab.sessions.get(&from).and_then(VecDeque::back).map(|pending| pending.xid);
                self.pings.push((from, pending.filter(|_| !self.config.bugs.pings_overtake)));
            }
            Message::IsReadOnly => ctx.send(from, Message::Mode { writes: self.zab.is_serving() }),
            Message::Touch { sessions } if self.is_leader => {
                for session in sessions {
                    self.touch(session, ctx);
                }
            }
            Message::Revalidate { session, client } if self.is_leader => {
                let timeout = self.touch(session, ctx);
                self.tracker.set_owner(session, from);
                ctx.send(from, Message::Revalidated { client, timeout });
            }
            // The leader may be wrong, if it revalidated an older connection last. The client then reconnects.
            Message::SessionMoved { client } if self.clients.contains_key(&client) => {
                self.close_connection(client, ctx)
            }
            Message::SessionMoved { .. } => {}
            Message::Revalidated { client, timeout } if self.config.is_external(client) => {
                if let Some((_, Some(session))) = self.revalidating.0.pop_front_if(|(other, _)| *other == client) {
                    self.clients.insert(client, (session, true));
                    self.on_revalidated(client, timeout, ctx);
                }
            }
            // The answer goes only to the connection that asked (`Learner.pendingRevalidations`), which has closed.
            Message::Revalidated { client, .. }
                if self.zab.sessions.contains_key(&client) && !self.clients.contains_key(&client) => {}
            Message::Revalidated { client, timeout } => self.on_revalidated(client, timeout, ctx),
            // This server is no longer the leader. The client will try another server.
            Message::Touch { .. } | Message::Revalidate { .. } => {}
            _ => ctx.expect(false, "a server received an event meant for another role"),
        }
    }

    /// Returns the session and client of a write whose session has since moved to another server
    /// (`SessionMovedException`). Only the leader checks this.
    fn moved_session(&mut self, from: NodeId, body: &zab::Message<DataTree>, me: NodeId) -> Option<(u64, NodeId)> {
        let (session, client, server) = match body {
            zab::Message::Request(zab::message::Request { client, write: Write::Op(txn), .. }) => {
                (txn.session, *client, from)
            }
            zab::Message::ClientRequest { call: Call::Op(txn), .. } if !txn.request.is_read() => {
                (txn.session, from, me)
            }
            _ => return None,
        };
        (self.is_leader && session != 0 && !self.tracker.is_owner(session, server)).then_some((session, client))
    }

    /// Adds the time and the session to a client's request, and records the watch that it sets, if any.
    fn prepare_request(&mut self, client: NodeId, xid: u64, txn: &mut Txn, ctx: &mut Ctx<'_>) {
        txn.at = (ctx.wall() / 1_000).unsigned_abs();
        txn.rules = self.config.rules;
        txn.session = self.clients.get(&client).map_or(0, |(session, _)| *session);
        if let Request::CreateSession { timeout } = *txn.request {
            txn.request = Arc::new(Request::CreateSession { timeout: self.config.negotiated_timeout(timeout) });
        }
        if txn.request.involves_watches() {
            self.pending_watches.push((client, xid, Arc::clone(&txn.request)));
        }
    }

    fn on_resume(&mut self, client: NodeId, session: u64, last_zxid_seen: Zxid, ctx: &mut Ctx<'_>) {
        let zxid = self.zab.applied.zxid;
        if !self.zab.is_serving() {
            self.close_connection(client, ctx);
        } else if last_zxid_seen > zxid {
            ctx.note(
                "{2} rejects {0}: the client has seen zxid {1}, but the server is only at {3}",
                [client.into(), ctx.arg(last_zxid_seen), ctx.me().into(), ctx.arg(zxid)],
            );
            ctx.mark_as(config::CLIENT_AHEAD, "rejected {0}, which has seen a higher zxid", [client.into()]);
            self.close_connection(client, ctx);
        } else if let Some(leader) =
            self.zab.known_leader().filter(|_| !self.is_leader && self.config.is_external(client))
        {
            // A real client may know only this server, so it must get the leader's answer even if its session is gone.
            self.revalidating.0.push_back((client, Some(session)));
            ctx.send(leader, Message::Revalidate { session, client });
        } else {
            self.clients.insert(client, (session, true));
            if self.is_leader {
                let timeout = self.touch(session, ctx);
                self.tracker.set_owner(session, ctx.me());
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
        let is_alive = self.tracker.touch(session, tree, ctx.monotonic(), tick);
        tree.sessions.get(&session).copied().filter(|_| is_alive)
    }

    fn step_zab(&mut self, ctx: &mut Ctx<'_>, step: impl FnOnce(&mut Replica, &mut zab::server::Ctx<'_, DataTree>)) {
        let Server { config, zab, watches, clients, pending_watches, .. } = self;
        let (pending_changes, mut opened_session) = (RefCell::new(VecDeque::new()), None);
        ctx.embed::<TreeZab>(
            |ctx| {
                step(zab, ctx);
                pending_changes.replace(std::mem::take(&mut zab.machine.pending_changes).into());
            },
            |output, ctx| {
                let (zxid, response) = match output {
                    zab::Output::Delivered { zxid, response, .. } => (zxid, response),
                    zab::Output::ReadServed { client, xid, response } => {
                        // The watch is registered before the next transaction is applied.
                        let index =
                            pending_watches.iter().position(|(other, number, _)| (*other, *number) == (client, xid));
                        if let Some((_, _, request)) = index.map(|index| pending_watches.remove(index)) {
                            let read = ServedRead { client, xid, request: &request, response: &response };
                            update_watches(&read, watches, config, ctx);
                        }
                        return;
                    }
                    zab::Output::WriteAcknowledged { client, .. } => {
                        if let Some(session) = opened_session.take() {
                            clients.insert(client, (session, true));
                        }
                        return;
                    }
                    _ => return,
                };
                opened_session = if let Response::Session { id, .. } = response { Some(id) } else { None };
                // Watch events are sent before any reply that reflects the change.
                let mut pending_changes = pending_changes.borrow_mut();
                let is_applied = |change: &mut Change| change.zxid <= zxid.to_u64();
                let changes: Vec<Change> = std::iter::from_fn(|| pending_changes.pop_front_if(is_applied)).collect();
                for change in &changes {
                    if let Some(address) =
                        registry::instance_address(&change.path).filter(|_| change.event_type == EventType::NodeDeleted)
                    {
                        ctx.output(Output::Dropped(address));
                    }
                    for client in watches.trigger(change) {
                        let Change { path, event_type, .. } = change.clone();
                        ctx.send(client, Message::Event { path, event_type, zxid });
                    }
                }
                ctx.output(Output::Applied { zxid, response, changes });
            },
        );
    }

    /// After each step: drops the state of closed connections and ended sessions, and updates the session tracker.
    fn reconcile(&mut self, ctx: &mut Ctx<'_>) {
        // A server that stops serving closes all client connections.
        let disconnected = self.clients.keys().filter(|client| !self.zab.sessions.contains_key(*client)).copied();
        for client in disconnected.collect::<Vec<NodeId>>() {
            self.remove_client(client);
        }
        let tree = &self.zab.machine;
        let ended = self.clients.iter().filter(|(_, (session, _))| !tree.sessions.contains_key(session));
        for client in ended.map(|(client, _)| *client).collect::<Vec<NodeId>>() {
            self.close_connection(client, ctx);
        }
        if !self.zab.is_serving() {
            self.revalidating.0.clear();
        }
        self.update_read_only(ctx);
        let is_leader = self.zab.known_leader() == Some(ctx.me());
        if is_leader != self.is_leader {
            self.is_leader = is_leader;
            self.tracker = SessionTracker::default();
            if is_leader && !self.zab.machine.sessions.is_empty() {
                ctx.mark(config::TIMEOUTS_RESET);
            }
        }
        if is_leader && !self.config.bugs.sessions_forgotten {
            self.tracker.track_sessions(&self.zab.machine, ctx.monotonic(), self.config.zab.tick_time);
        }
    }

    /// Every half tick: a learner reports heartbeats to the leader, and the leader expires sessions.
    fn check_sessions(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::SessionCheck, self.config.half_tick());
        let touched = self
            .clients
            .iter_mut()
            .filter_map(|(_, (session, is_touched))| std::mem::take(is_touched).then_some(*session));
        let touched: Vec<u64> = touched.collect();
        if self.is_leader {
            for session in touched {
                self.touch(session, ctx);
            }
            self.expire_sessions(ctx);
        } else if let Some(leader) = self.zab.known_leader().filter(|_| !touched.is_empty()) {
            ctx.send(leader, Message::Touch { sessions: touched });
        }
    }

    fn expire_sessions(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        for session in self.tracker.take_expired(now) {
            ctx.note("The leader expires session {0}: no heartbeat within the session timeout", [session.into()]);
            ctx.mark_as(config::SESSION_TIMED_OUT, "session {0} ended (timed out)", [session.into()]);
            ctx.output(Output::SessionExpired { session });
            self.submit(Request::CloseSession { session }, ctx);
        }
        if now.since(self.last_container_check) >= CONTAINER_CHECK_INTERVAL {
            self.last_container_check = now;
            for path in self.zab.machine.expired_znodes((ctx.wall() / 1_000).unsigned_abs()) {
                self.submit(Request::Delete { path, version: None }, ctx);
            }
        }
    }

    fn submit(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        let time = (ctx.wall() / 1_000).unsigned_abs();
        let txn = Txn { session: 0, at: time, rules: self.config.rules, request: Arc::new(request) };
        self.step_zab(ctx, |zab, ctx| zab.submit(txn, ctx));
    }
}
