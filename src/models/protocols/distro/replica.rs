//! One server's copy of all clients, and the replication of those for which it is responsible.

use std::hash::{Hash, Hasher};

use litemap::LiteMap;
use sim::fingerprint::StableHasher;
use sim::{Event, NodeId, Time};

use super::config::{self, CLEAN_INTERVAL, UNHEALTHY_REPORT_INTERVAL};
use super::loading::SnapshotLoad;
use super::members::Members;
use super::message::SyncData;
use super::tasks::SyncTasks;
use super::{ClientData, ClientId, Config, Ctx, Distro, Message, Output, Timer};

/// One server's copy of a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client<D> {
    pub attachment: Attachment,
    pub revision: u64,
    pub data: D,
    /// The time of its last heartbeat, or of the last successful verification of this replica.
    pub renewed_at: Time,
}

/// How a client is attached, which determines its responsible server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Attachment {
    /// It is connected to this server.
    Local,
    /// It is connected to another server.
    Remote,
    /// It has no connection, and the responsible server is chosen by hash.
    Hashed,
}

impl<D> Client<D> {
    /// A client is not replicated until it has published something.
    pub fn has_published(&self) -> bool {
        self.revision > 0
    }
}

/// One server's Distro state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica<D> {
    pub me: NodeId,
    pub config: Config,
    pub clients: LiteMap<ClientId, Client<D>>,
    pub members: Members,
    pub tasks: SyncTasks,
    pub loading: SnapshotLoad,
}

impl<D: ClientData> Replica<D> {
    pub fn boot(config: Config, ctx: &mut Ctx<'_, D>) -> Replica<D> {
        let me = ctx.me();
        let mut replica = Replica {
            me,
            config,
            clients: LiteMap::new(),
            members: Members::new(me, config.servers),
            tasks: SyncTasks::starting_at(ctx.monotonic()),
            loading: SnapshotLoad::default(),
        };
        if config.servers > 1 {
            ctx.set_timer(Timer::Clean, CLEAN_INTERVAL);
            ctx.set_timer(Timer::Report, config.report_interval);
            ctx.set_timer(Timer::ReportUnhealthy, UNHEALTHY_REPORT_INTERVAL);
            if !config.bugs.no_verify {
                ctx.set_timer(Timer::Verify, config.verify_interval);
            }
        }
        replica.request_snapshot(ctx);
        replica
    }

    pub fn step(&mut self, event: Event<Distro<D>>, ctx: &mut Ctx<'_, D>) {
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(Timer::Sync) => self.send_syncs(ctx),
            Event::Timer(Timer::Verify) => self.send_verify(ctx),
            Event::Timer(Timer::Clean) => self.expire_clients(ctx),
            Event::Timer(Timer::Load) => self.request_snapshot(ctx),
            Event::Timer(Timer::Report) => self.report_to_next_peer(ctx),
            Event::Timer(Timer::ReportUnhealthy) => self.report_to_unhealthy(ctx),
            _ => {}
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message<D>, ctx: &mut Ctx<'_, D>) {
        match body {
            // Revisions are not compared: the last sync to arrive wins (`handlerClientSyncData`).
            Message::Change { call, copy: sync_data } => {
                self.apply_sync(sync_data, ctx);
                ctx.send(from, Message::Ack { call });
            }
            Message::Delete { call, id } => {
                if self.clients.remove(&id).is_some() {
                    ctx.output(Output::Changed(id));
                }
                ctx.send(from, Message::Ack { call });
            }
            Message::Ack { call } => self.tasks.acknowledge(call),
            Message::Verify { revisions } => {
                let mut mismatched = Vec::new();
                for (id, revision) in revisions {
                    match self.clients.get_mut(&id) {
                        Some(client) if client.revision == revision => client.renewed_at = ctx.monotonic(),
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
                    ctx.mark_as(config::REPAIRED, "resyncing client {0} to {1}", [id.client.into(), from.into()]);
                    self.tasks.add(from, id, ctx.monotonic());
                }
                self.send_syncs(ctx);
            }
            Message::SnapshotRequest => ctx.send(from, Message::Snapshot { copies: self.all_sync_data() }),
            Message::Snapshot { copies: all_sync_data } => self.on_snapshot(from, all_sync_data, ctx),
            Message::Report => {
                self.members.on_success(from);
                ctx.send(from, Message::ReportAck);
            }
            Message::ReportAck => self.members.on_success(from),
        }
    }

    /// Whether this server is responsible for the client.
    pub fn is_responsible(&self, id: ClientId) -> bool {
        match self.clients.get(&id).map(|client| client.attachment) {
            Some(Attachment::Local) => true,
            Some(Attachment::Hashed) => self.members.responsible_server(&id.address()) == self.me,
            Some(Attachment::Remote) | None => false,
        }
    }

    /// Adds a client without data.
    pub fn add_client(&mut self, id: ClientId, attachment: Attachment, ctx: &Ctx<'_, D>) {
        let client = Client { attachment, revision: 0, data: D::default(), renewed_at: ctx.monotonic() };
        self.clients.insert(id, client);
    }

    /// Records a heartbeat.
    pub fn on_beat(&mut self, id: ClientId, now: Time) {
        if let Some(client) = self.clients.get_mut(&id) {
            client.renewed_at = now;
        }
    }

    /// Replaces the data of a client for which this server is responsible.
    pub fn publish(&mut self, id: ClientId, data: D, ctx: &mut Ctx<'_, D>) {
        let Some(client) = self.clients.get_mut(&id) else { return };
        if client.data == data {
            return;
        }
        client.revision = match client.attachment {
            // Responsibility may move at any time, so all servers must compute the same revision.
            Attachment::Hashed => digest(&data),
            Attachment::Local | Attachment::Remote => client.revision + 1,
        };
        client.data = data;
        ctx.output(Output::Published(id));
        ctx.output(Output::Changed(id));
        self.schedule_sync(id, ctx);
    }

    /// Removes a client for which this server is responsible.
    pub fn remove_client(&mut self, id: ClientId, ctx: &mut Ctx<'_, D>) {
        if self.clients.remove(&id).is_some_and(|client| client.has_published()) {
            ctx.output(Output::Changed(id));
            self.schedule_sync(id, ctx);
        }
    }

    /// Schedules a sync of the client to every peer, after the sync delay.
    pub fn schedule_sync(&mut self, id: ClientId, ctx: &mut Ctx<'_, D>) {
        let due = ctx.monotonic() + self.config.sync_delay;
        for other in self.members.peers() {
            self.tasks.add(other, id, due);
        }
        self.set_sync_timer(ctx);
    }

    fn set_sync_timer(&self, ctx: &mut Ctx<'_, D>) {
        match self.tasks.next_due() {
            Some(next) => ctx.set_timer(Timer::Sync, next.since(ctx.monotonic())),
            None => ctx.cancel_timer(Timer::Sync),
        }
    }

    /// Sends the due syncs, each with the client's current data.
    fn send_syncs(&mut self, ctx: &mut Ctx<'_, D>) {
        for task in self.tasks.take_due(ctx.monotonic(), &self.members) {
            let Some(call) = task.call else { continue };
            let sync_data = self.sync_data(task.id).map(|sync_data| Message::Change { call, copy: sync_data });
            ctx.send(task.to, sync_data.unwrap_or(Message::Delete { call, id: task.id }));
        }
        self.set_sync_timer(ctx);
    }

    fn sync_data(&self, id: ClientId) -> Option<SyncData<D>> {
        let client = self.clients.get(&id)?;
        let (revision, is_hashed) = (client.revision, client.attachment == Attachment::Hashed);
        Some(SyncData { id, revision, is_hashed, data: client.data.clone() })
    }

    fn all_sync_data(&self) -> Vec<SyncData<D>> {
        let published = self.clients.iter().filter(|(_, client)| client.has_published());
        published.filter_map(|(id, _)| self.sync_data(*id)).collect()
    }

    /// Stores a client's data from a peer, whatever its revision.
    pub fn apply_sync(&mut self, sync_data: SyncData<D>, ctx: &mut Ctx<'_, D>) {
        let SyncData { id, revision, is_hashed, data } = sync_data;
        if !self.clients.contains_key(&id) {
            self.add_client(id, if is_hashed { Attachment::Hashed } else { Attachment::Remote }, ctx);
        }
        let Some(client) = self.clients.get_mut(&id) else { return };
        client.revision = revision;
        if client.data != data {
            client.data = data;
            ctx.output(Output::Changed(id));
        }
    }

    fn send_verify(&mut self, ctx: &mut Ctx<'_, D>) {
        ctx.set_timer(Timer::Verify, self.config.verify_interval);
        let own = self.clients.iter().filter(|(id, client)| client.has_published() && self.is_responsible(**id));
        let revisions: Vec<(ClientId, u64)> = own.map(|(id, client)| (*id, client.revision)).collect();
        if self.loading.is_done && !revisions.is_empty() {
            let up = self.members.peers().filter(|peer| self.members.is_up(*peer));
            ctx.broadcast(up, Message::Verify { revisions });
        }
    }

    fn expire_clients(&mut self, ctx: &mut Ctx<'_, D>) {
        ctx.set_timer(Timer::Clean, CLEAN_INTERVAL);
        if self.config.bugs.no_expiry {
            return;
        }
        let now = ctx.monotonic();
        let is_expired = |client: &Client<D>| {
            client.attachment != Attachment::Local && now.since(client.renewed_at) > self.config.client_expiry
        };
        let expired: Vec<ClientId> =
            self.clients.iter().filter(|(_, client)| is_expired(client)).map(|(id, _)| *id).collect();
        for id in expired {
            self.clients.remove(&id);
            ctx.note(
                "{0} removes client {1}: it was not verified within the expiry time",
                [self.me.into(), id.client.into()],
            );
            ctx.mark_as(config::EXPIRED, "client {0} expired", [id.client.into()]);
            ctx.output(Output::Changed(id));
        }
    }

    fn report_to_next_peer(&mut self, ctx: &mut Ctx<'_, D>) {
        ctx.set_timer(Timer::Report, self.config.report_interval);
        if let Some(peer) = self.members.next_report_target() {
            self.send_report(peer, ctx);
        }
    }

    fn report_to_unhealthy(&mut self, ctx: &mut Ctx<'_, D>) {
        ctx.set_timer(Timer::ReportUnhealthy, UNHEALTHY_REPORT_INTERVAL);
        for peer in self.members.peers() {
            if !self.members.is_up(peer) {
                self.send_report(peer, ctx);
            }
        }
    }

    /// A report to a peer that is not UP fails at once, because its RPC client is not running (`reportByGrpc`). The
    /// message then stands for that client's attempt to reconnect.
    fn send_report(&mut self, peer: NodeId, ctx: &mut Ctx<'_, D>) {
        if !self.members.is_up(peer) && self.members.on_fail(peer) {
            ctx.note("{0} marks {1} as DOWN", [self.me.into(), peer.into()]);
            ctx.mark_as(config::DOWN, "server {0} marked down", [peer.into()]);
        }
        ctx.send(peer, Message::Report);
    }
}

fn digest<D: Hash>(data: &D) -> u64 {
    let mut hasher = StableHasher::default();
    data.hash(&mut hasher);
    hasher.finish()
}
