//! A server: Distro for ephemeral instances, Raft for persistent data, and the handling of client requests.

mod beats;
mod configurations;
mod connections;
pub mod datasource;
mod dump;
mod locks;
mod metadata;
mod probes;
mod push;
mod registry;
mod service_types;

use std::hash::{Hash, Hasher};

use litemap::LiteMap;
use machines::key_value::Word;
use raft::RequestError;
use raft::message::CLIENT_CHANNEL;
use sim::fingerprint::StableHasher;
use sim::{Event, NodeId, Span, Time};
use text::Text;

pub use self::configurations::LONG_POLL_TIMEOUT;
use self::connections::Connection;
use self::datasource::DataSource;
use self::dump::Notification;
use self::probes::Probe;
use self::push::Topic;
use self::registry::Registry;
use self::service_types::ServiceTypes;
use super::disk::Configurations;
use super::errors::{self, Failure};
use super::message::{Message, PROBE_CHANNEL, Reply, Request, Sql};
use super::naming::PublishedInstances;
use super::state_machine::{self, StateMachine};
use super::{Config, Ctx, Input, Nacos, NacosDistro, NacosRaft, Output, Timer};

/// A Raft server with the state machine for persistent data.
pub type Replica = raft::server::Server<StateMachine>;

/// The interval at which instance metadata and empty services are checked for expiry.
const EXPIRY_INTERVAL: Span = Span::seconds(3);

/// A running server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    config: Config,
    pub raft: Replica,
    pub distro: distro::Replica<PublishedInstances>,
    pub registry: Registry,
    pub service_types: ServiceTypes,
    pub connections: Vec<Connection>,
    /// The last number given to a push or a notification. It starts above those of earlier incarnations.
    last_number: u64,
    /// The health checks of persistent instances, by address.
    probes: LiteMap<Word, Probe>,
    /// The configurations that it serves (`ConfigCacheService`).
    pub configurations: Configurations,
    /// Whether it has loaded the configurations from Raft since it started.
    has_dumped: bool,
    /// With the seeded bug `told_once`: the configurations being published through this server.
    publishing: Vec<Word>,
    pub datasource: Option<DataSource>,
    notifications: Vec<Notification>,
    is_lock_scan_scheduled: bool,
    /// Since when each instance that has metadata has been absent.
    orphaned_metadata: LiteMap<(Word, Word), Time>,
    /// Whether it is shutting down, and so accepts no clients.
    pub is_stopping: bool,
}

/// Converts an event for the Raft replica, or returns `None` if it is not one.
fn raft_event(event: Event<Nacos>) -> Option<Event<NacosRaft>> {
    Some(match event {
        Event::Message { from, body: Message::Raft(body) } => Event::Message { from, body },
        Event::Timer(Timer::Raft(timer)) => Event::Timer(timer),
        Event::Durable { file, upto } => Event::Durable { file, upto },
        Event::Connected { peer, channel } => Event::Connected { peer, channel },
        Event::Disconnected { peer, channel, reason } => Event::Disconnected { peer, channel, reason },
        _ => return None,
    })
}

/// Passes an output of the Raft replica to the ghost. With the seeded bug `clock_in_the_lock`, the digest of an applied
/// entry also covers its result, which for a lock depends on the server's clock.
fn report_raft_output(mut output: raft::Output<StateMachine>, config: &Config, ctx: &mut Ctx<'_>) {
    if let raft::Output::Applied { digest, response, .. } = &mut output
        && config.bugs.compares_lock_results
    {
        let mut hasher = StableHasher::default();
        (*digest, response).hash(&mut hasher);
        *digest = hasher.finish();
    }
    ctx.output(Output::Raft(output));
}

impl Server {
    /// Starts a server from Raft's files. With MySQL, `external` has the connection and the configurations that were
    /// loaded at startup.
    pub fn boot(
        config: Config,
        stable: &raft::Stable<StateMachine>,
        external: Option<(DataSource, Configurations)>,
        ctx: &mut Ctx<'_>,
    ) -> Server {
        let (mut raft, mut distro) = (None, None);
        ctx.embed::<NacosRaft>(
            |ctx| raft = Some(Replica::boot(config.raft, stable, ctx)),
            |output, ctx| report_raft_output(output, &config, ctx),
        );
        ctx.embed::<NacosDistro>(
            |ctx| distro = Some(distro::Replica::boot(config.distro, ctx)),
            |output, ctx| ctx.output(Output::Distro(output)),
        );
        let (Some(raft), Some(distro)) = (raft, distro) else { unreachable!("`embed` runs its step") };
        let (datasource, configurations) = external.unzip();
        let mut server = Server {
            config,
            raft,
            distro,
            registry: Registry::default(),
            service_types: ServiceTypes::new(ctx.monotonic()),
            connections: Vec::new(),
            last_number: ctx.monotonic().0,
            probes: LiteMap::new(),
            configurations: configurations.unwrap_or_default(),
            has_dumped: false,
            publishing: Vec::new(),
            datasource,
            notifications: Vec::new(),
            is_lock_scan_scheduled: false,
            orphaned_metadata: LiteMap::new(),
            is_stopping: false,
        };
        ctx.set_timer(Timer::Expire, EXPIRY_INTERVAL);
        ctx.set_timer(
            Timer::HealthCheck,
            if config.is_grpc { connections::FIRST_EJECT_DELAY } else { beats::CHECK_INTERVAL },
        );
        server.start_dump_tasks(ctx);
        server.refresh_registry(ctx);
        server.refresh_probes(ctx);
        server.replay_locks(ctx);
        server
    }

    /// A fingerprint of the instances and configurations that it serves.
    pub fn fingerprint(&self) -> u64 {
        let mut hasher = StableHasher::default();
        (&self.registry.services, &self.configurations).hash(&mut hasher);
        hasher.finish()
    }

    pub fn step(&mut self, event: Event<Nacos>, ctx: &mut Ctx<'_>) {
        if self.datasource.as_ref().is_some_and(|datasource| datasource.handles(&event)) {
            return self.step_datasource(event, ctx);
        }
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(timer) => self.on_timer(timer, ctx),
            Event::Input(Input::Stop) => self.stop(ctx),
            Event::Input(input) => {
                ctx.note(
                    "{0} is a server; `{1}` is a client command",
                    [ctx.me().into(), Text::verbatim(&input).into()],
                );
            }
            Event::Connected { peer, channel: PROBE_CHANNEL } => self.on_probe_connected(peer, ctx),
            Event::Disconnected { peer, channel: PROBE_CHANNEL, reason } => self.on_probe_lost(peer, reason, ctx),
            event => {
                match &event {
                    Event::Connected { peer, channel: CLIENT_CHANNEL } => self.on_connected(*peer, ctx),
                    Event::Disconnected { peer, channel: CLIENT_CHANNEL, .. } => self.on_disconnected(*peer, ctx),
                    _ => {}
                }
                self.step_raft(event, ctx);
            }
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, ctx: &mut Ctx<'_>) {
        self.refresh_active_time(from, ctx);
        match body {
            Message::Distro(body) => {
                self.with_distro(|distro, ctx| distro.step(Event::Message { from, body }, ctx), ctx)
            }
            Message::Request { number, request } => self.on_request(from, number, request, ctx),
            Message::Raft(raft::Message::ClientRequest { xid, call: raft::Call::Execute(request) }) => {
                self.on_write(from, xid, request, ctx);
            }
            Message::ServerCheck => ctx.send(from, Message::ServerCheckResponse),
            Message::HealthCheck => ctx.send(from, Message::HealthCheckResponse),
            Message::ClientDetectionResponse => {}
            Message::PushAck { number, .. } => self.on_push_ack(from, number, ctx),
            Message::Beat(beat) => self.on_beat(from, beat, ctx),
            Message::BeatAck { client, number, error, .. } => {
                ctx.send(client, Message::BeatAck { client, number, error, is_relayed: false });
            }
            Message::ProbeAck { address, is_open } => self.on_probe_ack(&address, is_open, ctx),
            Message::Dump { number, key } => {
                ctx.send(from, Message::DumpAck { number });
                self.dump(Some(key), ctx);
            }
            Message::DumpAck { number } => self.on_dump_ack(number, ctx),
            body => self.step_raft(Event::Message { from, body }, ctx),
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_>) {
        match timer {
            Timer::Distro(timer) => self.with_distro(|distro, ctx| distro.step(Event::Timer(timer), ctx), ctx),
            Timer::HealthCheck if self.config.is_grpc => self.eject_outdated_connections(ctx),
            Timer::HealthCheck => self.check_beats(ctx),
            Timer::Probe => self.run_probes(ctx),
            Timer::Expire => {
                ctx.set_timer(Timer::Expire, EXPIRY_INTERVAL);
                self.expire_metadata(ctx);
                self.service_types.clean_up(ctx.monotonic(), ctx.wall());
            }
            Timer::LockScan => self.scan_locks(ctx),
            Timer::Push => self.send_pushes(ctx),
            Timer::LongPoll => self.end_long_polls(ctx),
            Timer::DumpAll | Timer::DumpChange => self.on_dump_timer(timer, ctx),
            Timer::Notify => self.send_notifications(ctx),
            Timer::Exit => ctx.exit(),
            _ => self.step_raft(Event::Timer(timer), ctx),
        }
    }

    /// Orderly shutdown. The client connections close first (`BaseGrpcServer.shutdownServer`), and Distro replicates
    /// the removal of their instances while the rest shuts down. A Raft leader wakes a successor (`NodeImpl.shutdown`).
    fn stop(&mut self, ctx: &mut Ctx<'_>) {
        self.is_stopping = true;
        ctx.note("{0} starts shutting down and closes its client connections", [ctx.me().into()]);
        self.close_connections(|_| true, ctx);
        self.with_raft(|raft, ctx| _ = raft.transfer_leadership(ctx), ctx);
        ctx.set_timer(Timer::Exit, self.config.shutdown_time);
    }

    fn next_number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    fn with_distro(
        &mut self,
        step: impl FnOnce(&mut distro::Replica<PublishedInstances>, &mut distro::Ctx<'_, PublishedInstances>),
        ctx: &mut Ctx<'_>,
    ) {
        let (distro, mut has_changed) = (&mut self.distro, false);
        ctx.embed::<NacosDistro>(
            |ctx| step(distro, ctx),
            |output, ctx| {
                has_changed |= matches!(output, distro::Output::Changed(_));
                ctx.output(Output::Distro(output));
            },
        );
        if has_changed {
            self.refresh_registry(ctx);
        }
    }

    fn step_raft(&mut self, event: Event<Nacos>, ctx: &mut Ctx<'_>) {
        match raft_event(event) {
            Some(event) => self.with_raft(|raft, ctx| raft.step(event, ctx), ctx),
            None => ctx.expect(false, "a server received a message meant for another role"),
        }
    }

    /// Proposes a write of the server's own. It is lost if there is no leader.
    fn submit(&mut self, request: state_machine::Request, ctx: &mut Ctx<'_>) {
        self.with_raft(|raft, ctx| raft.submit(request, ctx), ctx);
    }

    fn with_raft(
        &mut self,
        step: impl FnOnce(&mut Replica, &mut raft::server::Ctx<'_, StateMachine>),
        ctx: &mut Ctx<'_>,
    ) {
        let (raft, config, mut has_changed) = (&mut self.raft, &self.config, false);
        raft.machine.clock = Some(ctx.wall());
        ctx.embed::<NacosRaft>(
            |ctx| step(raft, ctx),
            |output, ctx| {
                has_changed |= matches!(output, raft::Output::Applied { response: Some(_), .. });
                report_raft_output(output, config, ctx);
            },
        );
        self.raft.machine.clock = None;
        if has_changed || self.registry.applied != self.raft.applied {
            self.refresh_registry(ctx);
            self.refresh_probes(ctx);
            self.dump_applied(ctx);
            self.on_locks_changed(ctx);
        }
    }

    /// Handles a client's write that goes through Raft.
    fn on_write(&mut self, from: NodeId, xid: u64, mut request: state_machine::Request, ctx: &mut Ctx<'_>) {
        let message = match self.prepare_write(from, &mut request, ctx) {
            Ok(()) => raft::Message::ClientRequest { xid, call: raft::Call::Execute(request) },
            Err(error) => {
                return ctx.send(from, Message::Raft(raft::Message::rejection(xid, RequestError::Rejected(error))));
            }
        };
        self.step_raft(Event::Message { from, body: Message::Raft(message) }, ctx);
    }

    /// Validates a write and fills in the values that the server decides.
    fn prepare_write(
        &mut self,
        from: NodeId,
        request: &mut state_machine::Request,
        ctx: &Ctx<'_>,
    ) -> Result<(), &'static str> {
        match request {
            state_machine::Request::Register { service, .. } => {
                let is_persistent = self.service_types.get_or_create(service, true, ctx.wall());
                return if is_persistent { Ok(()) } else { Err(errors::SERVICE_IS_EPHEMERAL) };
            }
            state_machine::Request::UpdateMetadata { service, .. } if !self.service_types.contains(service) => {
                return Err(errors::SERVICE_NOT_FOUND);
            }
            // An edit stores both values, so the one that was not edited is pinned too.
            state_machine::Request::UpdateMetadata { service, address, is_enabled, weight } => {
                let current = self.instance(service, address);
                *is_enabled = is_enabled.or(current.map(|instance| instance.is_enabled));
                *weight = weight.or(current.map(|instance| instance.weight));
            }
            state_machine::Request::Publish { key, .. } if self.config.bugs.notifies_once => {
                self.publishing.push(key.clone())
            }
            state_machine::Request::Lock(request) => {
                let connection = self.connection_mut(from).ok_or(errors::UNAVAILABLE)?;
                connection.uses_locks = true;
                (request.connection, request.proposed_at) = (connection.id, ctx.wall());
            }
            _ => {}
        }
        Ok(())
    }

    fn on_request(&mut self, from: NodeId, number: u64, request: Request, ctx: &mut Ctx<'_>) {
        let is_answered = !self.config.bugs.rejects_until_loaded || self.distro.loading.is_done;
        let is_naming = !matches!(request, Request::Read { .. } | Request::Publish { .. } | Request::Listen { .. });
        if is_naming {
            ctx.output(Output::EphemeralRequest { is_answered });
        }
        let reply = if is_naming && !is_answered {
            Some(Reply::Failed(Failure::rejected(errors::SNAPSHOT_NOT_LOADED)))
        } else {
            self.handle_request(from, number, request, ctx)
        };
        if let Some(reply) = reply {
            ctx.send(from, Message::Response { number, reply });
        }
    }

    /// Returns the reply, or `None` if it is sent later or the connection is closed.
    fn handle_request(&mut self, from: NodeId, number: u64, request: Request, ctx: &mut Ctx<'_>) -> Option<Reply> {
        let connection = self.connection_mut(from)?;
        let id = connection.id;
        Some(match request {
            Request::Register { service, instance } => match self.register(id, service, instance, ctx) {
                Ok(()) => Reply::Done,
                Err(error) => Reply::Failed(Failure::rejected(error)),
            },
            Request::Deregister { service, address } => {
                self.deregister(id, &service, &address, ctx);
                Reply::Done
            }
            Request::Subscribe { service } => {
                if !connection.subscribed.contains(&service) {
                    connection.subscribed.push(service.clone());
                    connection.add_push(Topic::Service(service.clone()), false, ctx.monotonic());
                    self.set_push_timer(ctx);
                }
                Reply::Instances(self.service_info(&service))
            }
            Request::Query { service } => Reply::Instances(self.service_info(&service)),
            Request::Read { key } => Reply::Value(self.configurations.get(&key).cloned()),
            Request::Publish { key, value } => {
                self.datasource.as_mut()?.execute(Sql::Upsert { key, value }, Some((from, number)), ctx);
                return None;
            }
            Request::Listen { digests, is_long_poll } => {
                return self.on_listen(from, number, digests, is_long_poll, ctx);
            }
        })
    }
}
