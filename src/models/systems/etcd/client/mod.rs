//! A client: the clientv3 library, and the application code that scripts drive.

pub mod balancer;
pub mod lock;
pub mod registry;
pub mod session;
pub mod unary;
pub mod watch;

use machines::Bytes;
use machines::key_value::Word;
use raft::Call;
use services::{Application, ServiceHost};
use sim::{Completion, Event, NodeId, OperationId, Protocol};
use text::Text;

use self::balancer::{Balancer, State};
use self::lock::{Lock, Phase};
use self::session::Session;
use self::unary::{Purpose, Rpc};
use self::watch::Watch;
use super::message::Message;
use super::store::Request;
use super::{Config, Ctx, Etcd, Input, Operation, Outcome, Timer, config, errors};

/// Commands are dropped while this many requests are pending.
const MAX_PENDING: usize = 64;

/// A client process, with its connections, pending requests, session, locks and watches.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    config: Config,
    pub balancer: Balancer,
    pub rpcs: Vec<Rpc>,
    /// The last ID of a request, watch or stream. It starts from the clock, so that IDs are not reused after a restart.
    last_id: u64,
    pub session: Session,
    pub locks: Vec<Lock>,
    pub watches: Vec<Watch>,
    /// The pending writes to the resource.
    pending_writes: Vec<(u64, OperationId)>,
    /// The service instance, caller or scaler that runs in this process.
    pub application: Option<Box<Application>>,
}

impl Client {
    /// Creates a client with no open connection.
    pub fn boot(config: Config, ctx: &Ctx<'_>) -> Client {
        Client {
            config,
            balancer: Balancer::new(&config, ctx.me()),
            rpcs: Vec::new(),
            last_id: ctx.monotonic().0,
            session: Session::default(),
            locks: Vec::new(),
            watches: Vec::new(),
            pending_writes: Vec::new(),
            application: None,
        }
    }

    /// Handles one event, then sends the requests that it made ready.
    pub fn step(&mut self, event: Event<Etcd>, ctx: &mut Ctx<'_>) {
        match self.dispatch_to_application(event, ctx) {
            Some(Event::Input(input)) => self.on_input(input, ctx),
            Some(Event::Message { from, body }) => self.on_message(from, body, ctx),
            Some(Event::Timer(timer)) => self.on_timer(timer, ctx),
            Some(Event::Disconnected { peer, reason, .. }) => {
                self.balancer.on_lost(peer, reason, ctx);
                self.on_connection_closed(peer, errors::from_loss(reason), ctx);
            }
            Some(Event::Connected { .. } | Event::Durable { .. }) | None => {}
        }
        self.send_pending(ctx);
    }

    /// Sends everything that waits for a ready endpoint, and closes draining connections that are no longer in use.
    fn send_pending(&mut self, ctx: &mut Ctx<'_>) {
        self.enqueue_locks(ctx);
        self.send_rpcs(ctx);
        self.open_keep_alive_stream(ctx);
        self.create_watches(ctx);
        for position in 0..self.balancer.endpoints.len() {
            let endpoint = &self.balancer.endpoints[position];
            if endpoint.state == State::Draining && !self.is_using(endpoint.member) {
                self.balancer.reconnect(endpoint.member, ctx);
            }
        }
    }

    fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    /// Whether a request or a stream is open on the connection to a member.
    fn is_using(&self, member: NodeId) -> bool {
        self.rpcs.iter().any(|rpc| rpc.member() == Some(member))
            || self.watches.iter().any(|watch| watch.member() == Some(member))
            || self.session.member() == Some(member)
    }

    fn on_connection_closed(&mut self, member: NodeId, error: &'static str, ctx: &mut Ctx<'_>) {
        if self.session.member() == Some(member) {
            self.on_keep_alive_failed(error, ctx);
        }
        self.resume_watches(member);
        self.fail_rpcs(member, error, ctx);
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let is_server = |id: &NodeId| self.config.raft.is_server(*id);
        let are_servers_known = match &input {
            Input::Call {
                call: Call::Execute(Request::MemberPromote(member) | Request::MemberUpdate(member)), ..
            } => is_server(member),
            Input::Call { call, .. } => self.config.raft.knows_servers(call),
            Input::Use(members) => members.iter().all(is_server),
            _ => true,
        };
        match input {
            Input::Stop => self.close_session_and_exit(ctx),
            _ if !are_servers_known => ctx.note("{0} ignores the command: unknown server", [ctx.me().into()]),
            _ if self.rpcs.len() >= MAX_PENDING => ctx.note(
                "{0} has too many pending requests and drops `{1}`",
                [ctx.me().into(), Text::verbatim(&input).into()],
            ),
            Input::Call { call, require_leader } => {
                let operation = ctx.invoke(Operation::Call(call.clone()));
                self.start_command(call, require_leader, operation, ctx);
            }
            Input::Register { key, value } if value.is_empty() => {
                let name = crate::Etcd::roster(&self.config).name(ctx.me()).to_owned();
                let purpose = Purpose::Command(ctx.invoke(Operation::Register(key.clone())));
                self.register([&key[..], name.as_bytes()].concat().into(), name.into(), purpose, ctx);
            }
            Input::Register { key, value } => self.register(key, value, Purpose::Registration, ctx),
            Input::Watch { keys, from, options, require_leader } => self.watch(keys, from, options, require_leader),
            Input::Cache(prefix) => self.cache(prefix, ctx),
            Input::Lock(name) => self.lock(name, false, ctx),
            Input::Campaign(name) => self.lock(name, true, ctx),
            Input::Unlock(name) => self.unlock(Operation::Unlock(name.clone()), &name, ctx),
            Input::Resign(name) => self.unlock(Operation::Resign(name.clone()), &name, ctx),
            Input::Write { lock, value } => self.write(lock, value, ctx),
            Input::Use(members) => self.set_endpoints(&members, ctx),
            Input::ForceNewCluster | Input::JoinExisting | Input::Relay(_) => {}
            Input::Service(_) => ctx.note(
                "{0} is not a caller or an instance and ignores `{1}`",
                [ctx.me().into(), Text::verbatim(&input).into()],
            ),
        }
    }

    fn set_endpoints(&mut self, members: &[NodeId], ctx: &mut Ctx<'_>) {
        let previous = self.balancer.current();
        for member in self.balancer.set_endpoints(members, ctx) {
            self.on_connection_closed(member, "client switched servers", ctx);
        }
        mark_switch(Some(previous), self.balancer.current(), ctx);
    }

    fn on_message(&mut self, from: NodeId, body: Message, ctx: &mut Ctx<'_>) {
        self.balancer.on_message(from, &body, ctx);
        match body {
            Message::Raft(raft::Message::ClientResponse { xid, reply }) => self.on_response(from, xid, reply, ctx),
            Message::KeepAliveResp { lease, ttl } => self.on_keep_alive_resp(lease, ttl, ctx),
            Message::StreamError { id, error } if self.session.stream_id() == Some(id) => {
                self.on_keep_alive_failed(error, ctx);
            }
            Message::StreamError { id, error } => self.on_watch_error(id, error, ctx),
            Message::Created { id, revision } => self.on_watch_created(id, revision, ctx),
            Message::Events { id, revision, changes } => self.on_events(id, revision, changes, ctx),
            Message::Cancelled { id, compacted } => self.on_compacted(id, compacted, ctx),
            Message::StreamResponse { id, header, response } => self.on_stream_response(id, header, response, ctx),
            Message::Written { number, refused } => {
                let completion = match refused {
                    Some(_) => Completion::Failed("stale fencing token"),
                    None => Completion::Ok(Outcome::Ok),
                };
                self.finish_write(number, completion, ctx);
            }
            Message::Settings | Message::PingAck | Message::GoAway => {}
            _ => ctx.expect(false, "a client received a message meant for servers"),
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_>) {
        match timer {
            Timer::Request(id) => {
                self.finish_write(id, Completion::Indeterminate("timed out"), ctx);
                self.on_deadline(id, ctx);
            }
            Timer::Retry(id) => {
                self.retry_rpc(id);
                self.retry_watch(id);
            }
            Timer::Reconnect(member) => self.balancer.on_reconnect_timer(member, ctx),
            Timer::Ping(member) => self.on_ping_timer(member, ctx),
            Timer::KeepAlive => self.on_keep_alive_timer(ctx),
            Timer::LeaseDeadline => self.on_lease_deadline(ctx),
            _ => {}
        }
    }

    fn on_ping_timer(&mut self, member: NodeId, ctx: &mut Ctx<'_>) {
        if !self.balancer.on_ping_timer(member, self.is_using(member), ctx) {
            ctx.note("{0} closes its connection to {1}: no ping response", [ctx.me().into(), member.into()]);
            self.balancer.reconnect(member, ctx);
            self.on_connection_closed(member, errors::PING_FAILED, ctx);
        }
    }

    fn write(&mut self, lock: Bytes, value: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Write { lock: lock.clone(), value: value.clone() });
        let held = self.locks.iter().find(|held| held.name == lock && held.phase == Phase::Held);
        let Some(token) = held.map(|held| held.create_revision) else {
            return ctx.complete(operation, Completion::Failed("lock not held"));
        };
        let number = self.next_id();
        self.pending_writes.push((number, operation));
        ctx.set_timer(Timer::Request(number), self.config.raft.request_timeout);
        ctx.send(self.config.resource(), Message::Write { number, token, value });
    }

    fn finish_write(&mut self, number: u64, completion: Completion<Outcome>, ctx: &mut Ctx<'_>) {
        let Some(position) = self.pending_writes.iter().position(|(pending, _)| *pending == number) else { return };
        ctx.cancel_timer(Timer::Request(number));
        ctx.complete(self.pending_writes.remove(position).1, completion);
    }
}

/// Marks that a stream, or the client as a whole, has moved to another member.
fn mark_switch(previous: Option<NodeId>, member: NodeId, ctx: &mut Ctx<'_>) {
    if previous.is_some_and(|previous| previous != member) {
        ctx.note("{0} switches to {1}", [ctx.me().into(), member.into()]);
        ctx.mark_as(config::ENDPOINT_SWITCHED, "endpoint switched to {0}", [member.into()]);
    }
}
