//! Client connections (`ConnectionManager`), and the ejection of dead ones (`NacosRuntimeConnectionEjector`).
//!
//! A 2.x client's ephemeral instances live exactly as long as its connection.

use distro::{Attachment, ClientId};
use machines::key_value::Word;
use raft::message::CLIENT_CHANNEL;
use sim::{DisconnectReason, Event, NodeId, Span, Time};

use super::Server;
use super::push::PushTask;
use crate::{Ctx, Message, Output, Timer, config};

pub const FIRST_EJECT_DELAY: Span = Span::seconds(1);
/// The pause between two runs of the ejector.
const EJECT_DELAY: Span = Span::seconds(3);
/// A connection that has been idle for this long gets a `ClientDetection` (`KEEP_ALIVE_TIME`).
const KEEP_ALIVE_TIME: Span = Span::seconds(20);
const DETECTION_TIMEOUT: Span = Span::seconds(5);

/// A client's connection, with the state that ends with it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Connection {
    pub id: ClientId,
    pub(super) last_active: Time,
    /// Whether a `ClientDetection` is unanswered.
    pub is_detecting: bool,
    /// The services that the client has subscribed to.
    pub(super) subscribed: Vec<Word>,
    /// The configurations that it listens to.
    pub(super) listened: Vec<Word>,
    /// The request number and deadline of its held long poll.
    pub(super) long_poll: Option<(u64, Time)>,
    pub(super) pushes: Vec<PushTask>,
    /// Whether a lock request has arrived on it.
    pub(super) uses_locks: bool,
}

impl Server {
    pub(super) fn connection_mut(&mut self, client: NodeId) -> Option<&mut Connection> {
        self.connections.iter_mut().find(|connection_mut| connection_mut.id.client == client)
    }

    pub(super) fn on_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        if self.is_stopping {
            return ctx.close(peer, CLIENT_CHANNEL);
        }
        self.on_disconnected(peer, ctx);
        let id = ClientId { client: peer, server: Some(ctx.me()), number: ctx.monotonic().0 };
        self.connections.push(Connection {
            id,
            last_active: ctx.monotonic(),
            is_detecting: false,
            subscribed: Vec::new(),
            listened: Vec::new(),
            long_poll: None,
            pushes: Vec::new(),
            uses_locks: false,
        });
        if self.config.is_grpc {
            self.with_distro(|distro, ctx| distro.add_client(id, Attachment::Local, ctx), ctx);
        }
    }

    /// Removes the client's ephemeral instances, subscriptions and locks.
    pub(super) fn on_disconnected(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let Some(index) = self.connections.iter().position(|connection_mut| connection_mut.id.client == peer) else {
            return;
        };
        let Connection { id, uses_locks, .. } = self.connections.remove(index);
        if self.config.is_grpc {
            self.with_distro(|distro, ctx| distro.remove_client(id, ctx), ctx);
        }
        if uses_locks {
            self.clean_up_locks(id, ctx);
        }
    }

    pub(super) fn close_connections(&mut self, filter: impl Fn(&Connection) -> bool, ctx: &mut Ctx<'_>) {
        let clients = self
            .connections
            .iter()
            .filter(|connection_mut| filter(connection_mut))
            .map(|connection| connection.id.client);
        for peer in clients.collect::<Vec<NodeId>>() {
            ctx.close(peer, CLIENT_CHANNEL);
            self.on_disconnected(peer, ctx);
            self.step_raft(
                Event::Disconnected { peer, channel: CLIENT_CHANNEL, reason: DisconnectReason::Closed },
                ctx,
            );
        }
    }

    /// Records a message from a client, which also counts as the response to a detection. The ejector's run ends with
    /// the last response.
    pub(super) fn refresh_active_time(&mut self, client: NodeId, ctx: &mut Ctx<'_>) {
        let Some(connection_mut) = self.connection_mut(client) else { return };
        connection_mut.last_active = ctx.monotonic();
        if std::mem::take(&mut connection_mut.is_detecting) && !self.connections.iter().any(|other| other.is_detecting)
        {
            ctx.set_timer(Timer::HealthCheck, EJECT_DELAY);
        }
    }

    /// Ends a run of the ejector by closing the connections that have not responded, or starts a run.
    pub(super) fn eject_outdated_connections(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::HealthCheck, EJECT_DELAY);
        if self.connections.iter().any(|connection_mut| connection_mut.is_detecting) {
            for Connection { id, .. } in self.connections.iter().filter(|connection_mut| connection_mut.is_detecting) {
                let peer = id.client;
                ctx.note("{0} closes the connection of {1} after a keepalive timeout", [ctx.me().into(), peer.into()]);
                if self.distro.clients.get(id).is_some_and(|client| !client.data.is_empty()) {
                    ctx.mark_as(
                        config::INSTANCE_REMOVED,
                        "connection of {0} closed, its instances removed",
                        [peer.into()],
                    );
                    ctx.output(Output::AbandonsConnection { peer });
                }
            }
            return self.close_connections(|connection_mut| connection_mut.is_detecting, ctx);
        }
        let now = ctx.monotonic();
        for connection_mut in
            self.connections.iter_mut().filter(|connection| now.since(connection.last_active) >= KEEP_ALIVE_TIME)
        {
            connection_mut.is_detecting = true;
            ctx.send(connection_mut.id.client, Message::ClientDetection);
            ctx.set_timer(Timer::HealthCheck, DETECTION_TIMEOUT);
        }
    }
}
