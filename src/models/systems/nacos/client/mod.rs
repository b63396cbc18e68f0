//! The Java client: its API, and the state that it keeps across connections.
//!
//! [`calls`] has the request path with its timeouts and retries, and [`rpc`] the 2.x connection. [`registrations`],
//! [`subscriptions`], [`configurations`] and [`locks`] are the four parts of the API.

pub mod calls;
pub mod configurations;
pub mod locks;
pub mod registrations;
pub mod registry;
pub mod rpc;
pub mod subscriptions;

use machines::key_value::Word;
use raft::message::CLIENT_CHANNEL;
use services::{Application, ServiceHost};
use sim::{Completion, Event, NodeId, OperationId, Protocol, Time};
use text::Text;

use self::calls::{ApiRequest, Call};
use self::configurations::{Listener, is_valid_data_id};
use self::locks::Lock;
use self::registrations::Registration;
use self::rpc::RpcClient;
use self::subscriptions::Subscription;
use super::disk::Configurations;
use super::message::{Message, PROBE_CHANNEL, Reply};
use super::naming::{Instance, Weight};
use super::{Config, Ctx, Input, Nacos, Operation, Timer, config, errors};

/// Commands are dropped while this many calls are pending.
const MAX_CALLS: usize = 64;
/// The value of a registered instance in the history.
pub const REGISTERED: &str = "registered";

/// A client process with its SDK.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    config: Config,
    /// The address under which a script registers this client: its node name.
    address: Word,
    /// The server that it last connected to (2.x) or that last responded (1.x).
    pub server: NodeId,
    /// The servers to which a connection is ready for requests. A 2.x client has at most one.
    pub connections: Vec<NodeId>,
    pub rpc: RpcClient,
    pub calls: Vec<Call>,
    /// The last request number. It starts above those of earlier incarnations, whose responses may still arrive.
    last_number: u64,
    started_at: Time,
    is_beat_scheduled: bool,
    pub registrations: Vec<Registration>,
    pub subscriptions: Vec<Subscription>,
    pub listeners: Vec<Listener>,
    /// Whether the listeners' digests must be sent once the connection works again.
    is_listen_due: bool,
    /// The last value read of each configuration. It is also on disk (`LocalConfigInfoProcessor`).
    pub snapshot: Configurations,
    pub locks: Vec<Lock>,
    /// The instance, caller or scaler that uses this client.
    pub application: Option<Box<Application>>,
}

impl Client {
    /// Creates an unconnected client with the configuration `snapshot` from its disk. Clients are spread over the
    /// servers in order.
    pub fn boot(config: Config, snapshot: Configurations, ctx: &Ctx<'_>) -> Client {
        Client {
            config,
            address: Nacos::roster(&config).name(ctx.me()).into(),
            server: NodeId((ctx.me().0 - config.raft.server_count()) % config.raft.server_count()),
            connections: Vec::new(),
            rpc: RpcClient::default(),
            calls: Vec::new(),
            last_number: ctx.monotonic().0,
            started_at: ctx.monotonic(),
            is_beat_scheduled: false,
            registrations: Vec::new(),
            subscriptions: Vec::new(),
            listeners: Vec::new(),
            is_listen_due: false,
            snapshot,
            locks: Vec::new(),
            application: None,
        }
    }

    pub fn step(&mut self, event: Event<Nacos>, ctx: &mut Ctx<'_>) {
        let Some(event) = self.dispatch_to_application(event, ctx) else { return };
        match event {
            Event::Input(input) => self.on_input(input, ctx),
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Connected { channel: PROBE_CHANNEL, .. } | Event::Disconnected { channel: PROBE_CHANNEL, .. } => {}
            Event::Connected { peer, .. } if self.config.is_grpc => self.on_transport_ready(peer, ctx),
            Event::Disconnected { peer, reason, .. } if self.config.is_grpc => {
                self.on_transport_lost(peer, reason, ctx)
            }
            Event::Connected { peer, .. } => self.on_http_connected(peer, ctx),
            Event::Disconnected { peer, .. } => self.on_http_lost(peer, ctx),
            Event::Timer(Timer::Request(number)) => self.on_request_timer(number, ctx),
            Event::Timer(Timer::KeepAlive | Timer::Reconnect) => self.on_rpc_timer(ctx),
            Event::Timer(Timer::Redo) => self.redo(ctx),
            Event::Timer(Timer::Beat) => self.on_beat_timer(ctx),
            Event::Timer(Timer::Lock) => self.on_lock_timer(ctx),
            Event::Timer(Timer::Poll) => self.poll_subscriptions(ctx),
            Event::Timer(Timer::Compare) => self.batch_listen(ctx),
            Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, ctx: &mut Ctx<'_>) {
        match body {
            Message::Probe { address } => {
                let is_open = self.listens_at(&address);
                ctx.send(from, Message::ProbeAck { address, is_open });
            }
            Message::ServerCheckResponse => self.on_server_checked(from, ctx),
            // Left over from a connection that was closed while the process was paused.
            _ if self.config.is_grpc && !self.connections.contains(&from) => {}
            Message::HealthCheckResponse => self.on_health_checked(ctx),
            Message::Response { number, reply } => self.on_reply(number, reply, ctx),
            Message::Raft(raft::Message::ClientResponse { xid, reply }) => self.on_raft_reply(xid, reply, ctx),
            Message::BeatAck { number, error, .. } => {
                let reply = error.map_or(Reply::Done, |error| Reply::Failed(errors::Failure::rejected(error)));
                self.on_reply(number, reply, ctx);
            }
            request => self.on_server_request(from, request, ctx),
        }
    }

    /// Handles a request that a server initiates, such as a push (`RpcClient.handleServerRequest`).
    fn on_server_request(&mut self, from: NodeId, request: Message, ctx: &mut Ctx<'_>) {
        self.rpc.last_active = ctx.monotonic();
        match request {
            Message::ClientDetection => ctx.send(from, Message::ClientDetectionResponse),
            Message::Push { number, service, info, is_udp } => {
                ctx.send(from, Message::PushAck { number, is_udp });
                self.on_push(from, &service, &info, ctx);
            }
            Message::ConfigChanged { number, .. } => {
                ctx.send(from, Message::PushAck { number, is_udp: false });
                self.batch_listen(ctx);
            }
            Message::LockNotification { name } => self.on_lock_notification(&name, ctx),
            _ => ctx.expect(false, "a client received a message meant for servers"),
        }
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Stop => ctx.exit(),
            Input::Use(server) => self.use_server(server, ctx),
            Input::Service(input) => ctx.note(
                "{0} ignores `{1}`: it is neither a caller nor a service instance",
                [ctx.me().into(), Text::verbatim(&input).into()],
            ),
            _ if self.calls.len() >= MAX_CALLS => {
                ctx.note(
                    "{0} drops `{1}`: its request queue is full",
                    [ctx.me().into(), Text::verbatim(&input).into()],
                );
            }
            _ => {
                let operation =
                    ctx.invoke(Operation::Command { input: input.clone(), client_address: self.address.clone() });
                match self.check_arguments(&input) {
                    Ok(()) => self.execute(input, operation, ctx),
                    Err(error) => ctx.complete(operation, Completion::Failed(error)),
                }
            }
        }
    }

    /// The checks that precede a request: `ParamUtils.checkKeyParam`, `NamingUtils.checkInstanceIsLegal` and the
    /// console's.
    fn check_arguments(&self, input: &Input) -> Result<(), &'static str> {
        match input {
            Input::Publish { key, .. } | Input::Read(key) | Input::Listen(key) if !is_valid_data_id(key) => {
                Err(errors::INVALID_DATA_ID)
            }
            Input::Register { .. } if !self.config.is_beat_valid() => Err(errors::INVALID_BEAT),
            Input::SetWeight { weight, .. } if *weight > Weight::MAX => Err(errors::INVALID_WEIGHT),
            _ => Ok(()),
        }
    }

    fn execute(&mut self, input: Input, operation: OperationId, ctx: &mut Ctx<'_>) {
        let (address, operation) = (self.address.clone(), Some(operation));
        match input {
            Input::Register { service, is_persistent, weight } => {
                self.register(service, Instance::new(address, weight), is_persistent, operation, ctx);
            }
            Input::Deregister { service, is_persistent } => {
                self.deregister(service, Instance::new(address, Weight::DEFAULT), is_persistent, operation, ctx);
            }
            Input::Subscribe(service) => self.subscribe(service, operation, ctx),
            Input::Instances(service) => self.look_up(service, None, operation, ctx),
            Input::Instance { service, address } => self.look_up(service, Some(address), operation, ctx),
            Input::SetEnabled { service, address, is_enabled } => {
                let api = ApiRequest::UpdateInstance { service, address, is_enabled: Some(is_enabled), weight: None };
                self.call(api, operation, ctx);
            }
            Input::SetWeight { service, address, weight } => {
                let api = ApiRequest::UpdateInstance { service, address, is_enabled: None, weight: Some(weight) };
                self.call(api, operation, ctx);
            }
            Input::Publish { key, value } => self.call(ApiRequest::PublishConfig { key, value }, operation, ctx),
            Input::Read(key) => self.call(ApiRequest::GetConfig(key), operation, ctx),
            Input::Listen(key) => self.add_listener(key, operation, ctx),
            Input::Lock(name) => self.lock(&name, operation, ctx),
            Input::Unlock(name) => self.unlock(&name, operation, ctx),
            Input::Use(_) | Input::Service(_) | Input::Stop => {}
        }
    }

    /// Moves to `server` at once. Later requests wait for the new connection.
    fn use_server(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        if !self.config.raft.is_server(server) {
            return ctx.note("{0} ignores the command: unknown server", [ctx.me().into()]);
        }
        let previous = self.server;
        if server == previous {
            return;
        }
        self.set_server(server, ctx);
        if self.config.is_grpc {
            self.start_rpc(ctx);
            self.close_connection(previous, ctx);
        } else {
            ctx.close(previous, CLIENT_CHANNEL);
            self.on_http_lost(previous, ctx);
        }
    }

    fn set_server(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        if std::mem::replace(&mut self.server, server) != server {
            ctx.note("{0} switches to server {1}", [ctx.me().into(), server.into()]);
            ctx.mark_as(config::SERVER_SWITCHED, "switched to server {0}", [server.into()]);
        }
    }

    fn server_after(&self, server: NodeId) -> NodeId {
        NodeId((server.0 + 1) % self.config.raft.server_count())
    }

    /// Starts the periodic 1.x heartbeats, unless they are running.
    fn schedule_beat(&mut self, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.is_beat_scheduled, true) {
            ctx.set_timer(Timer::Beat, self.config.beat_interval);
        }
    }

    fn on_beat_timer(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::Beat, self.config.beat_interval);
        self.send_beats(ctx);
    }
}
