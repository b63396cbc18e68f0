//! The relay: the node through which a real application takes part in a run.
//!
//! A front end turns the application's gRPC requests into [`Input`]s, and [`Output`]s into responses. The relay carries
//! all calls and streams to a member over one connection, which it opens on demand. It has no deadlines, never retries
//! and never fails over: those are the real client's decisions. Calls are recorded in the client history.

mod api;
mod connection;
mod script;

use litemap::LiteMap;
use raft::message::Reply;
use raft::{Machine, RequestError};
use sim::{Completion, Event, NodeId, OperationId};
use text::Text;

pub use self::api::{
    Body, Call, Header, Input, Output, StreamKind, StreamRequest, StreamResponse, WatchOptions, WatchRequest,
};
pub use self::connection::{Connection, ConnectionState};
pub use self::script::COMMANDS;
use crate::message::Message;
use crate::store::{self, Request, ResponseBody, Store};
use crate::{Config, Ctx, Etcd, Operation, Outcome, Timer, config, errors};

/// How many of its latest leases a relay remembers.
const MAX_LEASES: usize = 256;

/// A running relay.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Relay {
    config: Config,
    pub connections: LiteMap<NodeId, Connection>,
    /// The open calls and streams, by their ID on the connection.
    pub rpcs: LiteMap<u64, Rpc>,
    /// The last ID on a connection. It starts from the clock, so that IDs are not reused after a restart.
    last_xid: u64,
    /// The leases that it was granted or has renewed, the latest last.
    leases: Vec<u64>,
    /// How many calls and streams it has started.
    pub started: u64,
}

/// An open call or stream.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Rpc {
    /// The front end's ID.
    id: u64,
    pub member: NodeId,
    pub kind: RpcKind,
}

/// Whether an [`Rpc`] is a call or a stream.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum RpcKind {
    Call { call: raft::Call<Store>, operation: OperationId },
    Stream(StreamKind),
}

impl Relay {
    /// Creates a relay with no open connection.
    pub fn boot(config: Config, ctx: &Ctx<'_>) -> Relay {
        Relay {
            config,
            connections: LiteMap::new(),
            rpcs: LiteMap::new(),
            last_xid: ctx.monotonic().0,
            leases: Vec::new(),
            started: 0,
        }
    }

    /// Whether its application was recently granted this lease, or has renewed it.
    pub fn owns_lease(&self, lease: u64) -> bool {
        self.leases.contains(&lease)
    }

    pub fn step(&mut self, event: Event<Etcd>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Input(crate::Input::Relay(input)) => self.on_input(input, ctx),
            Event::Input(crate::Input::Stop) => ctx.exit(),
            Event::Input(input) => ctx.note(
                "{0} relays the requests of an external client and ignores `{1}`",
                [ctx.me().into(), Text::verbatim(&input).into()],
            ),
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Connected { peer, .. } => self.on_connected(peer, ctx),
            Event::Disconnected { peer, reason, .. } => self.on_disconnected(peer, reason, ctx),
            Event::Timer(Timer::Ping(member)) => self.ping(member, ctx),
            Event::Timer(_) | Event::Durable { .. } => {}
        }
        self.close_drained_connections(ctx);
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Call { id, .. } | Input::Open { id, .. } if self.xid_of(id).is_some() => {
                ctx.note("{0} ignores the command: ID {1} is in use", [ctx.me().into(), id.into()]);
            }
            Input::Call { id, member, require_leader, call } => {
                let call = call.into_raft();
                let operation = ctx.invoke(Operation::Call(call.clone()));
                let rpc = Rpc { id, member, kind: RpcKind::Call { call: call.clone(), operation } };
                if !self.knows_servers(&call) {
                    return rpc.fail(errors::MEMBER_NOT_FOUND, false, ctx);
                }
                let Some(xid) = self.start(rpc, ctx) else { return };
                self.send(member, xid, Message::request(xid, call, require_leader), ctx);
            }
            Input::Open { id, member, require_leader, kind } => {
                let Some(xid) = self.start(Rpc { id, member, kind: RpcKind::Stream(kind) }, ctx) else { return };
                self.send(member, xid, Message::OpenStream { id: xid, kind, require_leader }, ctx);
            }
            Input::Send { id, request } => {
                let stream = self.rpcs.iter().find(|(_, rpc)| rpc.id == id && matches!(rpc.kind, RpcKind::Stream(_)));
                let Some((xid, member)) = stream.map(|(xid, rpc)| (*xid, rpc.member)) else { return };
                self.send(member, xid, Message::StreamRequest { id: xid, request }, ctx);
            }
            Input::Cancel { id } => {
                let Some(xid) = self.xid_of(id) else { return };
                let Some(rpc) = self.rpcs.remove(&xid) else { return };
                let was_sent = self.reset_stream(rpc.member, xid, ctx);
                rpc.record_failure(errors::CANCELED, was_sent, ctx);
            }
            Input::Close { member } => {
                let was_sent = self.close(member, ctx);
                for rpc in self.take_rpcs(member) {
                    rpc.record_failure(errors::CANCELED, was_sent, ctx);
                }
            }
        }
    }

    fn xid_of(&self, id: u64) -> Option<u64> {
        self.rpcs.iter().find(|(_, rpc)| rpc.id == id).map(|(xid, _)| *xid)
    }

    /// Whether every server that a membership change names is in the roster.
    fn knows_servers(&self, call: &raft::Call<Store>) -> bool {
        match call {
            raft::Call::Execute(Request::MemberPromote(member)) => self.config.raft.is_server(*member),
            raft::Call::Change(_) => self.config.raft.knows_servers(call),
            _ => true,
        }
    }

    /// Registers a call or a stream and returns its ID on the connection, or fails it if the member takes no new ones.
    fn start(&mut self, rpc: Rpc, ctx: &mut Ctx<'_>) -> Option<u64> {
        self.started += 1;
        if !self.config.raft.is_server(rpc.member) || self.state(rpc.member) == Some(ConnectionState::Draining) {
            rpc.fail(errors::CONNECTION_REFUSED, false, ctx);
            return None;
        }
        self.last_xid += 1;
        self.rpcs.insert(self.last_xid, rpc);
        Some(self.last_xid)
    }

    fn take_rpcs(&mut self, member: NodeId) -> Vec<Rpc> {
        let taken = self.rpcs.values().filter(|rpc| rpc.member == member).cloned().collect();
        self.rpcs.retain(|_, rpc| rpc.member != member);
        taken
    }

    fn on_message(&mut self, member: NodeId, body: Message, ctx: &mut Ctx<'_>) {
        match body {
            Message::Raft(raft::Message::ClientResponse { xid, reply }) => {
                let Some(rpc) = self.rpcs.remove(&xid) else { return };
                self.on_reply(&rpc, reply, ctx);
            }
            Message::StreamResponse { id: xid, header, response } => {
                let Some(id) = self.rpcs.get(&xid).map(|rpc| rpc.id) else { return };
                match &response {
                    StreamResponse::Events { events, .. } => report_events(events, ctx),
                    StreamResponse::Compacted { revision, .. } => {
                        ctx.mark_as(
                            config::WATCH_COMPACTED,
                            "watch failed: compacted to revision {0}",
                            [(*revision).into()],
                        );
                    }
                    StreamResponse::KeepAlive { lease, ttl: 1.. } => self.remember_lease(*lease),
                    _ => {}
                }
                emit(Output::Rpc { id, body: Body::Stream(header, response) }, ctx);
            }
            Message::StreamError { id: xid, error } => {
                let Some(rpc) = self.rpcs.remove(&xid) else { return };
                ctx.report(
                    "{0}'s stream to {1} ends: {2}",
                    [ctx.me().into(), member.into(), Text::verbatim(error).into()],
                );
                rpc.fail(error, true, ctx);
            }
            Message::GoAway => self.on_go_away(member, ctx),
            Message::Settings | Message::PingAck => {}
            _ => ctx.expect(false, "a client received a message meant for servers"),
        }
    }

    fn on_reply(&mut self, rpc: &Rpc, reply: Reply<Store>, ctx: &mut Ctx<'_>) {
        let RpcKind::Call { call, operation } = &rpc.kind else { return };
        let (response, at) = match reply {
            Reply::Done { response, at } => (response, at),
            // A proposal that never found a leader ends with the error of the member's own context (`node.Propose`).
            Reply::Failed { error: RequestError::Timeout, may_apply: false } if call.is_write() => {
                return rpc.fail(errors::DEADLINE_EXCEEDED, false, ctx);
            }
            Reply::Failed { error, may_apply } => return rpc.fail(errors::from_raft(error), may_apply, ctx),
        };
        if matches!(call, raft::Call::Execute(_) | raft::Call::Change(_)) {
            ctx.output(crate::Output::Raft(raft::Output::ResponseObserved {
                at,
                operation: *operation,
                is_write: call.is_write() && !matches!(response.body, ResponseBody::Refused(_)),
                is_from_second_cluster: self.config.raft.is_in_second_cluster(rpc.member),
            }));
        }
        match response.body {
            ResponseBody::Refused(error) => return rpc.fail(error.message(), false, ctx),
            ResponseBody::Granted { lease, .. } => self.remember_lease(lease),
            _ => {}
        }
        let header = Header { member: rpc.member, revision: response.revision, term: at.term };
        let body = Body::Response(header, response.body.clone());
        ctx.complete(*operation, Completion::Ok(Outcome::Store(response)));
        emit(Output::Rpc { id: rpc.id, body }, ctx);
    }

    fn remember_lease(&mut self, lease: u64) {
        self.leases.retain(|other| *other != lease);
        if self.leases.len() == MAX_LEASES {
            self.leases.remove(0);
        }
        self.leases.push(lease);
    }
}

impl Rpc {
    /// Ends a call in the history. It is indeterminate if it is a write that `may_apply`.
    fn record_failure(&self, error: &'static str, may_apply: bool, ctx: &mut Ctx<'_>) {
        let RpcKind::Call { call, operation } = &self.kind else { return };
        let is_read =
            matches!(call, raft::Call::Execute(request) | raft::Call::Local(request) if Store::is_read(request));
        let completion =
            if may_apply && !is_read { Completion::Indeterminate(error) } else { Completion::Failed(error) };
        ctx.complete(*operation, completion);
    }

    /// Records the failure, and reports it to the front end.
    fn fail(&self, error: &'static str, may_apply: bool, ctx: &mut Ctx<'_>) {
        self.record_failure(error, may_apply, ctx);
        emit(Output::Rpc { id: self.id, body: Body::Failed(error) }, ctx);
    }
}

fn emit(output: Output, ctx: &mut Ctx<'_>) {
    ctx.output(crate::Output::External(output));
}

/// Adds one line for a watch response to the transcript.
fn report_events(events: &[store::Event], ctx: &mut Ctx<'_>) {
    let Some(store::Event { kv, is_delete, .. }) = events.last() else { return };
    let (me, revision) = (ctx.me().into(), kv.mod_revision.into());
    let brief = |bytes: &machines::Bytes| Text::data(bytes.brief()).into();
    match (events.len() as u64, is_delete) {
        (1, false) => ctx.report(
            "{0} receives watch event PUT {1} = {2} (revision {3})",
            [me, brief(&kv.key), brief(&kv.value), revision],
        ),
        (1, true) => ctx.report("{0} receives watch event DELETE {1} (revision {2})", [me, brief(&kv.key), revision]),
        (count, _) => ctx.report("{0} receives {1} watch events (up to revision {2})", [me, count.into(), revision]),
    }
}
