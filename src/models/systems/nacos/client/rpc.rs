//! The connection of a 2.x client (`RpcClient`): startup, health checks and reconnection.
//!
//! A connection that breaks is replaced at once. One that is idle, or on which a request has failed, is replaced only
//! after four health checks have timed out. It stays open until its replacement is ready.

use raft::message::CLIENT_CHANNEL;
use sim::{DisconnectReason, NodeId, Span, Time};

use super::Client;
use crate::{Ctx, Message, Output, Timer};

/// The attempts of a request (`retryTimes + 1`) and of a health check (`healthCheckRetryTimes + 1`).
pub const MAX_ATTEMPTS: u16 = 4;
/// The timeout of a health check (`healthCheckTimeOut`) and of a connection attempt (`serverCheckTimeOut`).
const CHECK_TIMEOUT: Span = Span::seconds(3);
/// The longest random delay before the first health check.
const HEALTH_CHECK_JITTER: Span = Span::millis(500);
/// The pause between two connection attempts grows by this much with each round through the server list, up to 5 s.
const BACKOFF_STEP: Span = Span::millis(100);
const MAX_BACKOFF_STEPS: u64 = 50;

/// The connection state of a 2.x client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct RpcClient {
    pub status: Status,
    pub task: Task,
    /// Whether `start` is making its first attempts, for which requests wait.
    pub is_blocking: bool,
    /// The time of the last successful response or server request.
    pub last_active: Time,
}

/// The status that determines whether requests are sent (`RpcClientStatus`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Status {
    #[default]
    Initialized,
    Starting,
    Running,
    Unhealthy,
}

impl Status {
    /// Returns the name of the Java constant, as in Nacos's logs.
    pub fn name(self) -> &'static str {
        match self {
            Status::Initialized => "INITIALIZED",
            Status::Starting => "STARTING",
            Status::Running => "RUNNING",
            Status::Unhealthy => "UNHEALTHY",
        }
    }
}

/// The current task of the client's worker thread. `failures` counts the failed connection attempts so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Task {
    #[default]
    Idle,
    HealthCheck {
        sent: u16,
    },
    Connect {
        server: NodeId,
        failures: u32,
    },
    Backoff {
        next: NodeId,
        failures: u32,
    },
}

impl Client {
    /// Starts the first connection attempts, for which requests wait (`RpcClient.start`).
    pub(super) fn start_rpc(&mut self, ctx: &mut Ctx<'_>) {
        if let Task::Connect { server, .. } = self.rpc.task {
            ctx.close(server, CLIENT_CHANNEL);
        }
        (self.rpc.status, self.rpc.is_blocking) = (Status::Starting, true);
        self.connect(self.server, 0, ctx);
    }

    pub(super) fn on_rpc_timer(&mut self, ctx: &mut Ctx<'_>) {
        match self.rpc.task {
            Task::Idle if self.rpc.status != Status::Running => {}
            Task::Idle if ctx.monotonic().since(self.rpc.last_active) >= self.config.beat_interval => {
                self.start_health_check(ctx)
            }
            Task::Idle => ctx.set_timer(Timer::KeepAlive, self.config.beat_interval),
            Task::HealthCheck { sent: MAX_ATTEMPTS } => {
                ctx.note("{0} gives up on {1} after four failed health checks", [ctx.me().into(), self.server.into()]);
                self.abandon_connection(ctx);
            }
            Task::HealthCheck { sent } => {
                self.rpc.task = Task::HealthCheck { sent: sent + 1 };
                ctx.send(self.server, Message::HealthCheck);
                ctx.set_timer(Timer::KeepAlive, CHECK_TIMEOUT);
            }
            Task::Connect { server, failures } => self.on_connect_failed(server, failures, ctx),
            Task::Backoff { next, failures } => self.connect(next, failures, ctx),
        }
    }

    /// `switchServerAsyncOnRequestFail`: other requests fail too until a health check succeeds.
    pub(super) fn on_request_failed(&mut self, ctx: &mut Ctx<'_>) {
        if self.rpc.status != Status::Running {
            return;
        }
        self.rpc.status = Status::Unhealthy;
        if self.config.bugs.switch_without_health_check {
            self.abandon_connection(ctx);
        } else if self.rpc.task == Task::Idle {
            self.start_health_check(ctx);
        }
    }

    fn start_health_check(&mut self, ctx: &mut Ctx<'_>) {
        self.rpc.task = Task::HealthCheck { sent: 0 };
        let delay = Span(ctx.random("health check", HEALTH_CHECK_JITTER.0));
        ctx.set_timer(Timer::KeepAlive, delay);
    }

    pub(super) fn on_health_checked(&mut self, ctx: &mut Ctx<'_>) {
        if matches!(self.rpc.task, Task::HealthCheck { sent: 1.. }) {
            self.set_running(ctx);
        }
    }

    fn set_running(&mut self, ctx: &mut Ctx<'_>) {
        let last_active = ctx.monotonic();
        self.rpc = RpcClient { status: Status::Running, task: Task::Idle, is_blocking: false, last_active };
        ctx.set_timer(Timer::KeepAlive, self.config.beat_interval);
        self.schedule_redo(ctx);
        if self.is_listen_due {
            self.batch_listen(ctx);
        }
    }

    fn abandon_connection(&mut self, ctx: &mut Ctx<'_>) {
        if self.registrations.iter().any(|registration| registration.is_registered && !registration.is_persistent) {
            ctx.output(Output::AbandonsConnection { peer: self.server });
        }
        self.reconnect(ctx);
    }

    /// `RpcClient.reconnect`: tries the servers in turn until one responds.
    fn reconnect(&mut self, ctx: &mut Ctx<'_>) {
        self.rpc.status = Status::Unhealthy;
        self.connect(self.server_after(self.server), 0, ctx);
    }

    /// Two nodes have one connection per channel, so an old one to `server` is closed first.
    fn connect(&mut self, server: NodeId, failures: u32, ctx: &mut Ctx<'_>) {
        self.rpc.task = Task::Connect { server, failures };
        self.close_connection(server, ctx);
        ctx.connect(server, CLIENT_CHANNEL);
        ctx.cancel_timer(Timer::KeepAlive);
        ctx.set_timer(Timer::Reconnect, CHECK_TIMEOUT);
    }

    /// Closes the connection to `server` and fails the attempts that were sent on it.
    pub(super) fn close_connection(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        ctx.close(server, CLIENT_CHANNEL);
        self.connections.retain(|other| *other != server);
        self.fail_attempts_at(server, ctx);
    }

    fn on_connect_failed(&mut self, server: NodeId, failures: u32, ctx: &mut Ctx<'_>) {
        ctx.close(server, CLIENT_CHANNEL);
        let next = self.server_after(server);
        if !self.rpc.is_blocking {
            let rounds = u64::from(failures / u32::from(self.config.raft.server_count()));
            self.rpc.task = Task::Backoff { next, failures: failures + 1 };
            ctx.set_timer(Timer::Reconnect, BACKOFF_STEP.times((rounds + 1).min(MAX_BACKOFF_STEPS)));
        } else if failures + 1 < u32::from(MAX_ATTEMPTS) {
            self.connect(next, failures + 1, ctx);
        } else {
            self.rpc.is_blocking = false;
            self.connect(next, 0, ctx);
            self.release_queued_calls(ctx);
        }
    }

    pub(super) fn on_transport_ready(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        match self.rpc.task {
            Task::Connect { server, .. } if server == peer => ctx.send(peer, Message::ServerCheck),
            _ if self.connections.contains(&peer) => {}
            _ => ctx.close(peer, CLIENT_CHANNEL),
        }
    }

    pub(super) fn on_transport_lost(&mut self, peer: NodeId, reason: DisconnectReason, ctx: &mut Ctx<'_>) {
        match self.rpc.task {
            // The attempt lasts for `serverCheckTimeOut`, whatever the transport's connect timeout.
            Task::Connect { server, .. } if server == peer && reason == DisconnectReason::TimedOut => {
                ctx.connect(peer, CLIENT_CHANNEL)
            }
            Task::Connect { server, failures } if server == peer => self.on_connect_failed(server, failures, ctx),
            _ if !self.connections.contains(&peer) => {}
            Task::Connect { .. } | Task::Backoff { .. } => self.close_connection(peer, ctx),
            Task::Idle | Task::HealthCheck { .. } => {
                self.rpc.status = Status::Unhealthy;
                self.close_connection(peer, ctx);
                self.reconnect(ctx);
            }
        }
    }

    /// Switches to the new connection. Its server has no state for this client, so everything is sent again.
    pub(super) fn on_server_checked(&mut self, from: NodeId, ctx: &mut Ctx<'_>) {
        if !matches!(self.rpc.task, Task::Connect { server, .. } if server == from) {
            return;
        }
        ctx.cancel_timer(Timer::Reconnect);
        let previous = std::mem::replace(&mut self.connections, vec![from]);
        self.set_server(from, ctx);
        self.mark_for_redo();
        self.is_listen_due = true;
        self.set_running(ctx);
        for server in previous {
            self.close_connection(server, ctx);
        }
        self.release_queued_calls(ctx);
    }
}
