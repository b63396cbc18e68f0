//! The client, in two layers. `connection`, `session`, `queue` and `watches` model ZooKeeper's Java client
//! (`ClientCnxn`), which never retries a request. `recipe`, `barrier`, `retry`, `cache` and `registry` model Curator on
//! top of it.

pub mod barrier;
pub mod cache;
pub mod connection;
mod fencing;
mod put;
mod queue;
mod read_only;
pub mod recipe;
pub mod registry;
mod retry;
pub mod session;
pub mod watches;

use services::{Application, ServiceHost};
use sim::{DisconnectReason, Event, NodeId, OperationId};
use text::Text;
use zab::message::Reply;
use zab::{Call, Zxid};

use self::cache::Cache;
use self::connection::{Connection, State};
use self::queue::{Origin, Packet};
use self::read_only::ReadWriteSearch;
use self::recipe::Recipe;
use self::session::Session;
use self::watches::Watch;
use super::message::Message;
use super::{Config, Ctx, Input, Operation, Timer, ZooKeeper};

/// Commands are dropped while this many requests are pending.
const MAX_PENDING: usize = 64;

/// A client process: one `ZooKeeper` handle at a time, and the Curator recipes that use it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    config: Config,
    pub connection: Connection,
    pub session: Session,
    rw_search: ReadWriteSearch,
    /// The zxid of the latest reply (`ClientCnxn.lastZxid`). Watch events and ping replies do not advance it.
    pub last_zxid_seen: Zxid,
    /// Sent requests (`pendingQueue`), followed by unsent ones (`outgoingQueue`).
    pub queue: Vec<Packet>,
    /// Starts at the boot time, so that a reply to an earlier process never matches a request.
    last_xid: u64,
    pub watches: Vec<Watch>,
    /// The number of watch events that this process has received.
    pub notifications: u64,
    pub recipes: Vec<Recipe>,
    pub caches: Vec<Cache>,
    /// Set by the first recipe or cache. From then on Curator's session timer applies too.
    uses_curator: bool,
    /// The process exits once its session is closed.
    is_stopping: bool,
    /// Pending writes to the resource.
    pending_writes: Vec<(u64, OperationId)>,
    /// The service instance, caller or scaler that runs in this process.
    pub application: Option<Box<Application>>,
}

impl Client {
    /// Creates a client without a handle. Clients are spread over the servers in order.
    pub fn boot(config: Config, ctx: &Ctx<'_>) -> Client {
        let servers = ctx.presence().initial_count(config.zab.server_count());
        let server = NodeId((ctx.me().0 - config.zab.server_count()) % servers);
        Client {
            config,
            connection: Connection::closed(server),
            session: Session::default(),
            rw_search: ReadWriteSearch::starting_after(server),
            last_zxid_seen: Zxid::ZERO,
            queue: Vec::new(),
            last_xid: ctx.monotonic().0,
            watches: Vec::new(),
            notifications: 0,
            recipes: Vec::new(),
            caches: Vec::new(),
            uses_curator: false,
            is_stopping: false,
            pending_writes: Vec::new(),
            application: None,
        }
    }

    pub fn step(&mut self, event: Event<ZooKeeper>, ctx: &mut Ctx<'_>) {
        let Some(event) = self.dispatch_to_application(event, ctx) else { return };
        let Connection { server, state, .. } = self.connection;
        match event {
            Event::Input(input) => self.on_input(input, ctx),
            Event::Timer(timer) => self.on_timer(timer, ctx),
            Event::Message { body: Message::Written { number, is_accepted }, .. } => {
                self.on_written(number, is_accepted, ctx);
            }
            Event::Message { from, body: Message::Mode { writes: is_read_write } } => {
                self.on_isro_reply(from, is_read_write, ctx)
            }
            Event::Message { from, body } if from == server && matches!(state, State::Handshake | State::Connected) => {
                self.record_receive(ctx);
                self.on_message(body, ctx);
            }
            Event::Connected { peer, .. } if peer == server && state == State::Connecting => self.prime_connection(ctx),
            Event::Connected { peer, channel } => ctx.close(peer, channel),
            // The kernel keeps resending its SYN, so only the client's own connect timeout ends the attempt.
            Event::Disconnected { peer, channel, reason: DisconnectReason::TimedOut }
                if peer == server && state == State::Connecting =>
            {
                ctx.connect(peer, channel);
            }
            Event::Disconnected { peer, .. } if peer == server && state.has_socket() => self.close_socket(ctx),
            Event::Message { .. } | Event::Disconnected { .. } | Event::Durable { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_>) {
        match timer {
            Timer::Read => self.on_socket_timeout(ctx),
            Timer::Cleanup => self.clean_up(ctx),
            Timer::Retry => self.start_connect(ctx),
            Timer::Ping => self.send_ping(ctx),
            Timer::SessionLost => self.inject_session_expiration(ctx),
            Timer::Recipe(id) => self.resume_recipe(id, ctx),
            Timer::Isro => self.ping_rw_server(ctx),
            Timer::Write(number) => self.on_write_timeout(number, ctx),
            Timer::Zab(_) | Timer::Service(_) | Timer::SessionCheck | Timer::ReadOnly => {}
        }
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Stop => self.stop(ctx),
            _ if self.queue.len() >= MAX_PENDING => {
                ctx.note("{0} drops `{1}`: too many pending requests", [ctx.me().into(), Text::verbatim(input).into()]);
            }
            Input::Call(call) if !self.config.zab.knows_servers(&call) => {
                ctx.note("{0} ignores the command: no such server", [ctx.me().into()]);
            }
            Input::Call(call) => {
                let operation = ctx.invoke(Operation::Call(call.clone()));
                self.queue_packet(call, Origin::User(operation), ctx);
            }
            Input::Put { path, data } => self.put(path, data, ctx),
            Input::Cache { path, children } => self.start_cache(path, children, ctx),
            Input::Acquire(kind, name) => self.acquire(kind, name, ctx),
            Input::Release(name) => self.release(&name, Operation::Release(name.clone()), ctx),
            Input::Unlock(name) => self.release(&name, Operation::Unlock(name.clone()), ctx),
            Input::Write { lock, value } => self.write(lock, value, ctx),
            Input::Close => self.close_session(ctx),
            Input::Use(server) if !self.config.zab.is_server(server) => {
                ctx.note("{0} ignores the command: no such server", [ctx.me().into()]);
            }
            Input::Use(server) => self.switch_server(server, ctx),
            Input::Relay(_) => ctx.note("{0} ignores the command: it is not an external client", [ctx.me().into()]),
            Input::Service(input) => {
                ctx.note(
                    "{0} ignores `{1}`: it is not a service instance or caller",
                    [ctx.me().into(), Text::verbatim(input).into()],
                );
            }
        }
    }

    fn on_message(&mut self, body: Message, ctx: &mut Ctx<'_>) {
        match body {
            Message::Zab(zab::Message::Reply { xid, reply }) => match reply {
                Reply::Done { response, at } => self.on_reply(xid, response, at, ctx),
                Reply::Refused { error, at } => self.on_reconfig_rejected(xid, error.as_str(), at, ctx),
                // A real server closes the connection in both cases.
                Reply::NotServing | Reply::ServerBehind => self.close_socket(ctx),
            },
            Message::Resumed { timeout: Some(_) } => self.on_connected(ctx),
            Message::Resumed { timeout: None } => {
                ctx.note("{0} learns that its session has expired", [ctx.me().into()]);
                self.on_session_expired(ctx);
            }
            Message::Event { path, event_type, zxid } => self.on_watch_event(&path, event_type, zxid, ctx),
            Message::Pong { zxid } => self.on_pong(zxid, ctx),
            _ => ctx.expect(false, "a client received a message meant for a server"),
        }
    }

    fn next_xid(&mut self) -> u64 {
        self.last_xid += 1;
        self.last_xid
    }

    fn send(&mut self, message: Message, ctx: &mut Ctx<'_>) {
        ctx.send(self.connection.server, message);
        self.record_send(ctx);
    }

    fn send_request(&mut self, xid: u64, call: Call<crate::tree::DataTree>, ctx: &mut Ctx<'_>) {
        self.send(Message::Zab(zab::Message::ClientRequest { xid, call, last_zxid_seen: self.last_zxid_seen }), ctx);
    }
}
