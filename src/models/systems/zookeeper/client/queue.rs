//! The request queue of `ClientCnxn`. Requests are sent in order and never sent twice.

use sim::{Completion, OperationId, Time};
use zab::{Call, Zxid};

use super::Client;
use super::connection::State;
use crate::tree::{DataTree, Request, Response};
use crate::{Ctx, Outcome, Output};

/// A request that is queued or awaits its reply (`ClientCnxn.Packet`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Packet {
    pub(super) xid: u64,
    pub call: Call<DataTree>,
    pub(super) origin: Origin,
    pub is_sent: bool,
    pub queued_at: Time,
}

/// The part of the client that gets the reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Origin {
    User(OperationId),
    Put(OperationId),
    /// `createSession`.
    Session,
    /// `closeSession`.
    Close,
    Recipe(u64),
    Cache(u64),
    /// Creates the znode of a service instance.
    Register,
    /// Creates the parent of that znode.
    RegisterParent,
    /// Deletes the znode of a service instance. Curator repeats this until it succeeds (`guaranteed`).
    Deregister,
}

impl Packet {
    pub(super) fn is_close(&self) -> bool {
        self.origin == Origin::Close
    }

    /// Whether it carries a command of the script, and not a request of Curator.
    pub fn is_from_user(&self) -> bool {
        matches!(self.origin, Origin::User(_) | Origin::Put(_))
    }
}

impl Client {
    pub(super) fn submit(&mut self, request: Request, origin: Origin, ctx: &mut Ctx<'_>) {
        self.queue_packet(Call::Op(request.into()), origin, ctx);
    }

    /// Queues a request, and sends it at once if connected (`ClientCnxn.queuePacket`).
    pub(super) fn queue_packet(&mut self, call: Call<DataTree>, origin: Origin, ctx: &mut Ctx<'_>) {
        let xid = self.next_xid();
        self.queue.push(Packet { xid, call, origin, is_sent: false, queued_at: ctx.monotonic() });
        self.open_handle(ctx);
        self.flush(ctx);
    }

    pub(super) fn is_pending(&self, origin: Origin) -> bool {
        self.queue.iter().any(|packet| packet.origin == origin)
    }

    /// The number of queued requests that belong to the current handle.
    fn current_handle_len(&self) -> usize {
        self.queue.iter().position(Packet::is_close).map_or(self.queue.len(), |index| index + 1)
    }

    /// Sends the unsent requests, if connected.
    pub(super) fn flush(&mut self, ctx: &mut Ctx<'_>) {
        if self.connection.state != State::Connected {
            return;
        }
        for index in 0..self.current_handle_len() {
            let packet = &mut self.queue[index];
            if std::mem::replace(&mut packet.is_sent, true) {
                continue;
            }
            if packet.is_close() {
                packet.call = Call::Op(Request::CloseSession { session: self.session.id.unwrap_or_default() }.into());
            }
            let (xid, call) = (packet.xid, packet.call.clone());
            self.send_request(xid, call, ctx);
        }
    }

    pub(super) fn on_reply(&mut self, xid: u64, response: Response, zxid: Zxid, ctx: &mut Ctx<'_>) {
        let Some(index) = self.queue.iter().position(|packet| packet.xid == xid) else { return };
        if self.queue[index].is_close() {
            self.close_handle("ConnectionLoss", ctx);
            return;
        }
        let Packet { call, origin, .. } = self.queue.remove(index);
        if let Call::Op(txn) = &call {
            self.register_watch(&txn.request, &response, zxid, ctx);
        }
        // A `ConnectResponse` carries no zxid.
        self.observe_zxid(if origin == Origin::Session { Zxid::ZERO } else { zxid }, ctx);
        let is_applied = !matches!(response, Response::Refused(_) | Response::Aborted { .. });
        if is_applied && call.is_write() && matches!(origin, Origin::User(_) | Origin::Put(_)) {
            ctx.output(Output::WriteAcknowledged { zxid });
        }
        match origin {
            Origin::User(operation) => complete(operation, response, ctx),
            Origin::Put(operation) => self.on_put_reply(operation, call, response, ctx),
            Origin::Session => self.on_session_created(&response, ctx),
            Origin::Recipe(id) => self.on_recipe_reply(id, &call, response, zxid, ctx),
            Origin::Cache(id) => self.on_cache_reply(id, response, ctx),
            Origin::Register => self.on_registered(&response, ctx),
            // The parent exists now, even if another client created it.
            Origin::RegisterParent => self.reregister_instance(ctx),
            Origin::Close | Origin::Deregister => {}
        }
    }

    pub(super) fn on_reconfig_rejected(&mut self, xid: u64, error: &'static str, zxid: Zxid, ctx: &mut Ctx<'_>) {
        let Some(index) = self.queue.iter().position(|packet| packet.xid == xid) else { return };
        self.observe_zxid(zxid, ctx);
        if let Origin::User(operation) = self.queue.remove(index).origin {
            ctx.complete(operation, Completion::Failed(error));
        }
    }

    fn observe_zxid(&mut self, zxid: Zxid, ctx: &mut Ctx<'_>) {
        ctx.output(Output::ClientObserved { at: zxid });
        self.last_zxid_seen = self.last_zxid_seen.max(zxid);
    }

    /// Fails the requests of the current handle (`ClientCnxn.conLossPacket`). Only a write that was sent is
    /// indeterminate.
    pub(super) fn fail_requests(&mut self, error: &'static str, keep_unsent: bool, ctx: &mut Ctx<'_>) {
        let next_handle_packets = self.queue.split_off(self.current_handle_len());
        for packet in std::mem::take(&mut self.queue) {
            match packet.origin {
                _ if keep_unsent && !packet.is_sent => self.queue.push(packet),
                Origin::User(operation) | Origin::Put(operation) => {
                    let may_apply = packet.is_sent && packet.call.is_write();
                    ctx.complete(
                        operation,
                        if may_apply { Completion::Indeterminate(error) } else { Completion::Failed(error) },
                    );
                }
                Origin::Recipe(id) => self.on_recipe_error(id, error, ctx),
                Origin::Deregister => self.queue.push(Packet { is_sent: false, ..packet }),
                // Caches and registrations are rebuilt on reconnect.
                Origin::Session | Origin::Close | Origin::Cache(_) | Origin::Register | Origin::RegisterParent => {}
            }
        }
        self.queue.extend(next_handle_packets);
    }
}

/// Completes a user's operation with the server's reply.
pub(super) fn complete(operation: OperationId, response: Response, ctx: &mut Ctx<'_>) {
    let completion = match response {
        Response::Refused(error) | Response::Aborted { error, .. } => Completion::Failed(error.name()),
        response => Completion::Ok(Outcome::Tree(response)),
    };
    ctx.complete(operation, completion);
}
