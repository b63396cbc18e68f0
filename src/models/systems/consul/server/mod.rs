//! A server agent: a Raft peer and gossip member that serves RPCs.

mod autopilot;
mod bootstrap;
mod endpoints;
mod forwarding;
mod leader;
mod leave;
mod node_id;
mod sessions;

use machines::Machine;
use machines::key_value::Word;
use services::Address;
use sim::{Event, NodeId, Time};
use swim::{Status, Swim};
use text::Text;

use self::forwarding::Call;
pub use self::forwarding::CallState;
pub use self::leader::LeaderState;
use self::leave::LeavePhase;
pub use self::sessions::LockDelays;
use crate::client::registry::SERVICE;
use crate::disk::{NODE_ID_FILE, Stable};
use crate::gossip::{self, Pool};
use crate::message::{Frame, Message};
use crate::rpc::{ConnPool, Datacenter, ServerList, dial_channel};
use crate::store::{ReplyBody, Request, Store};
use crate::{Config, Consul, Ctx, Input, Output, StoreRaft, Timer};

/// A Raft server with the state store as its state machine.
pub type Replica = raft::server::Server<Store>;
type RaftCtx<'a> = raft::server::Ctx<'a, Store>;

/// A running server agent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    config: Config,
    node_id: u64,
    pub raft: Replica,
    pub lan: swim::Agent,
    /// Present if there are two datacenters.
    pub wan: Option<swim::Agent>,
    /// The other datacenter's servers that are in the WAN pool, including failed ones.
    pub remote_servers: ServerList,
    pool: ConnPool,
    /// The RPCs that are in progress.
    calls: Vec<Call>,
    /// The last call id. Ids are also Raft request ids, so they start above those of earlier processes.
    last_id: u64,
    /// The leader that RPCs go to, as last reported to the ghost.
    known_leader: Option<NodeId>,
    /// Whether the server has known a leader since it started.
    has_known_leader: bool,
    /// Present while this server is the leader.
    pub leader: Option<LeaderState>,
    pub lock_delays: LockDelays,
    leave: Option<LeavePhase>,
    /// While this server may bootstrap: the servers that have yet to report that they are empty.
    unconfirmed_peers: Option<Vec<NodeId>>,
    /// The store's index when blocking queries and session timers were last updated.
    processed_index: u64,
    /// The healthy instances of the demo service, as last reported to the ghost.
    healthy_instances: Vec<Word>,
}

/// Runs Raft code. The properties cover dc1 only, so the outputs of dc2's servers are dropped.
fn embed_raft(config: &Config, step: &mut dyn FnMut(&mut RaftCtx<'_>), ctx: &mut Ctx<'_>) {
    ctx.embed::<StoreRaft>(step, |output, ctx| config.report_to_ghost(Output::Raft(output), ctx));
}

/// Converts an event for Raft; returns `None` for any other event.
fn raft_event(event: Event<Consul>) -> Option<Event<StoreRaft>> {
    Some(match event {
        Event::Message { from, body: Message::Raft(body) } => Event::Message { from, body },
        Event::Timer(Timer::Raft(timer)) => Event::Timer(timer),
        Event::Durable { file, upto } => Event::Durable { file, upto },
        Event::Connected { peer, channel } => Event::Connected { peer, channel },
        Event::Disconnected { peer, channel, reason } => Event::Disconnected { peer, channel, reason },
        _ => return None,
    })
}

impl Server {
    /// Starts a server from its data directory and joins the gossip pools. A spare exits again at its first start.
    pub fn boot(config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Server {
        let mut raft = None;
        embed_raft(&config, &mut |ctx| raft = Some(Replica::boot(config.raft, &stable.raft, ctx)), ctx);
        let Some(raft) = raft else { unreachable!("`embed_raft` calls its argument") };
        if config.is_spare(ctx.me()) && ctx.monotonic() == Time::ZERO {
            ctx.note("{0} is a spare and stays powered off", [ctx.me().into()]);
            ctx.exit();
        }
        config.report_to_ghost(Output::KnownLeader(None), ctx);
        let mut server = Server {
            config,
            node_id: stable.node_id.unwrap_or_else(|| node_id::generate(ctx)),
            raft,
            lan: gossip::boot(Pool::Lan, config.server_lan(ctx.monotonic() > Time::ZERO), ctx),
            wan: config.wan.map(|wan| gossip::boot(Pool::Wan, wan, ctx)),
            remote_servers: ServerList::default(),
            pool: ConnPool::new(config.request_timeout),
            calls: Vec::new(),
            last_id: ctx.monotonic().0,
            known_leader: None,
            has_known_leader: false,
            leader: None,
            lock_delays: LockDelays::default(),
            leave: None,
            unconfirmed_peers: None,
            processed_index: 0,
            healthy_instances: Vec::new(),
        };
        config.raft.server_ids().for_each(|id| server.update_route(id));
        if stable.has_lost_raft_data {
            server.start_bootstrap(ctx);
        }
        server
    }

    fn datacenter(&self) -> Datacenter {
        self.config.datacenter(self.raft.me)
    }

    /// Handles one event, then does the leader's pending work and delivers Raft's results.
    pub fn step(&mut self, event: Event<Consul>, ctx: &mut Ctx<'_>) {
        let mut finished = Vec::new();
        match gossip::classify(event, &self.config) {
            Ok((_, Event::Input(swim::Input::ForceLeave(member)))) => self.remove_failed_node(member, ctx),
            Ok((pool, event)) => self.step_gossip(pool, event, ctx),
            Err(event) => {
                if let Some(event) = self.pool.step(event, &mut finished, ctx) {
                    self.on_event(event, ctx);
                }
            }
        }
        for attempt in finished {
            self.on_forwarded(attempt, ctx);
        }
        self.advance_leave(ctx);
        self.track_leader(ctx);
        self.run_leader_loop(ctx);
        self.process_raft_results(ctx);
    }

    fn on_event(&mut self, event: Event<Consul>, ctx: &mut Ctx<'_>) {
        let me = ctx.me();
        match event {
            Event::Message { from, body: Message::Rpc { frame: Frame::Request { id, rpc }, .. } } => {
                self.accept(from, id, rpc, ctx);
            }
            Event::Message { from, body: Message::Rpc { channel, frame: Frame::Ping } } => {
                ctx.send(from, Message::Rpc { channel, frame: Frame::Pong });
            }
            Event::Message { from, body: Message::NodeId(node_id) } => self.on_node_id(from, node_id, ctx),
            Event::Message { from, body: Message::GetPeers } => {
                ctx.send(from, Message::Peers { has_configuration: self.raft.has_configuration() });
            }
            Event::Message { from, body: Message::Peers { has_configuration } } => {
                self.on_peers(from, has_configuration, ctx)
            }
            Event::Timer(Timer::Bootstrap) => self.try_bootstrap(ctx),
            Event::Durable { file: NODE_ID_FILE, .. } => {}
            Event::Connected { peer, channel } if channel == dial_channel(peer, me) => {}
            Event::Disconnected { peer, channel, .. } if channel == dial_channel(peer, me) => {
                self.drop_calls_of(peer, ctx)
            }
            Event::Timer(Timer::Retry(id)) => self.forward_rpc(id, ctx),
            Event::Timer(Timer::QueryDeadline(id)) => self.on_query_deadline(id, ctx),
            Event::Timer(Timer::SessionExpiry(session)) => self.invalidate_session(session, ctx),
            Event::Timer(Timer::Reconcile) => self.reconcile_all(ctx),
            Event::Timer(Timer::ServerHealth) => self.update_server_health(ctx),
            Event::Timer(Timer::Autopilot) => self.run_autopilot(ctx),
            Event::Timer(Timer::Shutdown) => self.on_leave_timer(ctx),
            Event::Input(Input::Stop) if !self.config.servers_leave_on_terminate => ctx.exit(),
            Event::Input(Input::Stop | Input::Leave) => self.start_leave(ctx),
            Event::Input(Input::Recover(peers)) => self.with_raft(&mut |raft, ctx| raft.recover(&peers, ctx), ctx),
            Event::Input(input) => {
                ctx.note(
                    "{0} is a server: send `{1}` to a client agent",
                    [me.into(), Text::verbatim(input.to_string()).into()],
                );
            }
            event => {
                if let Event::Message { from, body: Message::Raft(raft::Message::Heartbeat { .. }) } = event {
                    self.announce_node_id(from, ctx);
                }
                let mut event = raft_event(event);
                ctx.expect(event.is_some(), "a server received an event meant for another role");
                self.with_raft(&mut |raft, ctx| event.take().into_iter().for_each(|event| raft.step(event, ctx)), ctx);
            }
        }
    }

    fn step_gossip(&mut self, pool: Pool, event: Event<Swim>, ctx: &mut Ctx<'_>) {
        match (pool, &mut self.wan) {
            (Pool::Lan, _) => {
                let events = gossip::step(pool, &mut self.lan, event, ctx);
                if let Some(leader) = &mut self.leader {
                    leader.unreconciled.extend(events.members);
                }
            }
            (Pool::Wan, Some(wan)) => {
                gossip::step(pool, wan, event, ctx).members.into_iter().for_each(|id| self.update_route(id));
            }
            (Pool::Wan, None) => {}
        }
    }

    /// Force-leaves a member of the LAN pool and, if it is a local server, of the WAN pool (`RemoveFailedNode`).
    fn remove_failed_node(&mut self, member: NodeId, ctx: &mut Ctx<'_>) {
        self.step_gossip(Pool::Lan, Event::Input(swim::Input::ForceLeave(member)), ctx);
        if self.config.servers(self.datacenter()).any(|id| id == member) {
            self.step_gossip(Pool::Wan, Event::Input(swim::Input::ForceLeave(member)), ctx);
        }
    }

    /// Applies a server's status in the WAN pool to the router (`HandleSerfEvents`).
    fn update_route(&mut self, server: NodeId) {
        let is_remote = self.config.datacenter(server) != self.datacenter();
        let Some(wan) = self.wan.as_ref().filter(|_| is_remote) else { return };
        match wan.peer(server).status {
            Status::Failed => self.remote_servers.notify_failed(server),
            status => self.remote_servers.set_listed(server, matches!(status, Status::Alive | Status::Leaving)),
        }
    }

    /// Calls into Raft, and then handles the lock changes that the store has applied.
    fn with_raft(&mut self, step: &mut dyn FnMut(&mut Replica, &mut RaftCtx<'_>), ctx: &mut Ctx<'_>) {
        embed_raft(&self.config, &mut |ctx| step(&mut self.raft, ctx), ctx);
        let (now, leader_term) = (ctx.monotonic(), self.raft.is_leader().then_some(self.raft.term));
        for change in std::mem::take(&mut self.raft.machine.lock_changes) {
            self.lock_delays.record(&change, now);
            self.config.report_to_ghost(Output::LockChanged { change, at: now, leader_term }, ctx);
        }
    }

    /// Delivers Raft's replies, and updates everything that depends on the store.
    fn process_raft_results(&mut self, ctx: &mut Ctx<'_>) {
        loop {
            let replies = self.raft.take_replies();
            if replies.is_empty() && self.processed_index == self.raft.machine.index {
                return;
            }
            for (id, reply) in replies {
                self.on_raft_reply(id, reply, ctx);
            }
            if std::mem::replace(&mut self.processed_index, self.raft.machine.index) != self.processed_index {
                self.update_session_timers(ctx);
                self.wake_queries(ctx);
                self.report_dropped_instances(ctx);
            }
        }
    }

    /// Reports to the ghost the instances that this server no longer lists as healthy.
    /// The addresses of the service's instances whose checks pass.
    pub fn passing_instances(&self) -> Vec<Word> {
        let request = Request::Instances { service: SERVICE.into(), passing_only: true };
        let ReplyBody::Instances(instances) = self.raft.machine.read(&request).body else { return Vec::new() };
        instances.into_iter().map(|instance| instance.address).collect()
    }

    fn report_dropped_instances(&mut self, ctx: &mut Ctx<'_>) {
        let healthy = self.passing_instances();
        let mut dropped = std::mem::replace(&mut self.healthy_instances, healthy);
        dropped.retain(|address| !self.healthy_instances.contains(address));
        for address in dropped.iter().filter_map(|address| Address::parse(address)) {
            ctx.output(Output::Dropped(address));
        }
    }
}
