//! A client agent, together with the application on its node, which uses Consul's `api` library.

pub mod anti_entropy;
pub mod lock;
pub mod registry;
mod requests;
mod session;
pub mod watch;

use machines::key_value::Word;
use services::{Application, ServiceHost};
use sim::{Event, NodeId, OperationId};
use swim::{Lifecycle, Status, Swim};
use text::Text;

use self::anti_entropy::LocalState;
use self::lock::Lock;
use self::requests::{Call, Purpose};
use self::watch::Watch;
use crate::gossip::{self, Pool};
use crate::rpc::{ConnPool, ServerList};
use crate::store::Registration;
use crate::{Config, Consul, Ctx, Input, Message, Operation, Timer, config};

/// Commands are dropped while this many RPCs are in progress.
const MAX_CALLS: usize = 64;

/// A running client agent and its application.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    config: Config,
    /// The node's name in the catalog.
    name: Word,
    pub lan: swim::Agent,
    /// The servers that gossip lists as alive.
    pub servers: ServerList,
    /// The first of `servers`, or the last one that was, if none is left.
    pub server: NodeId,
    pub pool: ConnPool,
    calls: Vec<Call>,
    /// The last id of a call, watch or write. Ids start above those of earlier processes, whose responses may still
    /// arrive.
    last_id: u64,
    pub local: LocalState,
    pub watches: Vec<Watch>,
    pub locks: Vec<Lock>,
    /// Writes to the resource that await a response.
    pending_writes: Vec<(u64, OperationId)>,
    /// The service instance, caller or scaler on this node.
    pub application: Option<Box<Application>>,
}

impl Client {
    /// Starts an agent with the `services` from its data directory. It joins the LAN pool and starts a full sync.
    pub fn boot(config: Config, services: &[Registration], ctx: &mut Ctx<'_>) -> Client {
        let (name, server) = (config.node_name(ctx.me()), config.first_server(ctx.me()));
        let mut servers = ServerList(config.raft.initial_voters(server).collect());
        servers.prefer(server);
        let mut client = Client {
            config,
            local: LocalState::load(&name, services),
            name,
            lan: gossip::boot(Pool::Lan, config.lan, ctx),
            servers,
            server,
            pool: ConnPool::new(config.request_timeout),
            calls: Vec::new(),
            last_id: ctx.monotonic().0,
            watches: Vec::new(),
            locks: Vec::new(),
            pending_writes: Vec::new(),
            application: None,
        };
        client.sync_full(ctx);
        client
    }

    fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    pub fn step(&mut self, event: Event<Consul>, ctx: &mut Ctx<'_>) {
        let Some(event) = self.dispatch_to_application(event, ctx) else { return };
        let mut finished = Vec::new();
        match gossip::classify(event, &self.config) {
            Ok((_, event)) => self.step_gossip(event, ctx),
            Err(event) => {
                if let Some(event) = self.pool.step(event, &mut finished, ctx) {
                    self.on_event(event, ctx);
                }
            }
        }
        for attempt in finished {
            self.on_attempt_finished(attempt, ctx);
        }
        if let Some(server) = self.servers.find_server().filter(|server| *server != self.server) {
            self.server = server;
            ctx.note("{0} switches to server {1}", [ctx.me().into(), server.into()]);
            ctx.mark_as(config::SWITCHED_SERVER, "switched to server {0}", [server.into()]);
        }
    }

    /// Steps gossip and applies its events to the server list (`nodeJoin`, `nodeFail`, `localEvent`).
    fn step_gossip(&mut self, event: Event<Swim>, ctx: &mut Ctx<'_>) {
        let events = gossip::step(Pool::Lan, &mut self.lan, event, ctx);
        if self.lan.lifecycle == Lifecycle::Shutdown {
            return gossip::exit(ctx);
        }
        let is_alive = |id: NodeId| matches!(self.lan.peer(id).status, Status::Alive | Status::Leaving);
        if !events.members.is_empty() {
            self.config.raft.server_ids().for_each(|id| self.servers.set_listed(id, is_alive(id)));
        }
        if events.has_new_leader || events.members.iter().any(|id| self.config.raft.is_server(*id) && is_alive(*id)) {
            self.on_server_up(ctx);
        }
    }

    fn on_event(&mut self, event: Event<Consul>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Input(input) => self.on_input(input, ctx),
            Event::Message { body: Message::Written { id, is_accepted }, .. } => {
                self.finish_write(id, Some(is_accepted), ctx);
            }
            Event::Timer(Timer::Write(id)) => self.finish_write(id, None, ctx),
            Event::Timer(Timer::Retry(id)) => self.attempt(id, ctx),
            Event::Timer(Timer::AntiEntropy) => self.sync_full(ctx),
            Event::Timer(Timer::Watch(id)) => self.query_watch(id, ctx),
            Event::Timer(Timer::Lock(id)) => self.read_lock(id, ctx),
            Event::Timer(Timer::Renew(id)) => self.renew_session(id, ctx),
            Event::Timer(Timer::Watchdog(id)) => self.on_watchdog(id, ctx),
            _ => {}
        }
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let command_text = || Text::verbatim(input.to_string());
        match input {
            Input::Leave | Input::Stop if input == Input::Leave || self.config.clients_leave_on_terminate => {
                self.step_gossip(Event::Input(swim::Input::Leave), ctx);
            }
            Input::Stop => ctx.exit(),
            _ if self.calls.len() >= MAX_CALLS => {
                ctx.note("{0} drops `{1}`: too many pending requests", [ctx.me().into(), command_text().into()]);
            }
            Input::Rpc(rpc) => {
                let datacenter = rpc.datacenter.unwrap_or(self.config.datacenter(ctx.me()));
                let operation = ctx.invoke(Operation::Rpc(rpc.clone(), datacenter));
                self.call(rpc, Purpose::User(operation), ctx);
            }
            Input::Register { service, has_check } => self.register(service, has_check, ctx),
            Input::Deregister(service) => self.update_service(&service, None, ctx),
            Input::Check { service, is_passing } => self.update_service(&service, Some(is_passing), ctx),
            Input::Watch(request) => self.watch(request, ctx),
            Input::Lock(key) => self.lock(key, ctx),
            Input::Unlock(key) => self.unlock(&key, ctx),
            Input::Write { lock, value } => self.write(lock, value, ctx),
            Input::Use(server) => {
                if !self.servers.prefer(server) {
                    ctx.note("{0} does not know that server", [ctx.me().into()]);
                }
            }
            Input::Recover(_) => ctx.note("{0} is not a server and ignores peers.json", [ctx.me().into()]),
            Input::Service(_) => {
                ctx.note(
                    "{0} ignores `{1}`: it is not a service instance or a caller",
                    [ctx.me().into(), command_text().into()],
                );
            }
            Input::Leave | Input::Members | Input::ForceLeave(_) => {}
        }
    }
}
