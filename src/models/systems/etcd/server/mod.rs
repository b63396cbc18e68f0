//! A member: Raft over the store, and the state that is not replicated: watches, lease deadlines and the DB size.

pub mod bootstrap;
mod compactor;
mod forwarding;
mod keep_alive;
mod lessor;
mod membership;
mod quota;
mod requests;
mod shutdown;
mod streams;
mod watches;

use std::cell::RefCell;
use std::collections::VecDeque;

use raft::message::CLIENT_CHANNEL;
use sim::{Event, NodeId, Span, Time};
use text::Text;

use self::compactor::Compactor;
use self::forwarding::Forwarding;
use self::keep_alive::KeepAliveStream;
use self::lessor::Lessor;
use self::quota::Backend;
use self::requests::InternalRequest;
use self::shutdown::Shutdown;
use self::streams::Stream;
use self::watches::Watcher;
use super::disk::{DB_FILE, Stable};
use super::message::{Message, PEER_CHANNEL};
use super::relay::Header;
use super::store::{Change, Request, Store};
use super::{Config, Ctx, Etcd, Input, Output, StoreRaft, Timer, config, errors};

/// A Raft server with the store as its state machine.
pub type Replica = raft::server::Server<Store>;

/// Consecutive samples without a leader after which streams that require one are canceled (`maxNoLeaderCnt`).
const MAX_NO_LEADER_COUNT: u8 = 3;

/// A running member (`EtcdServer`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    config: Config,
    pub raft: Replica,
    pub lessor: Lessor,
    pub backend: Backend,
    pub watchers: Vec<Watcher>,
    keep_alives: Vec<KeepAliveStream>,
    pub streams: Vec<Stream>,
    /// The revision up to which the watchers of `streams` have been served.
    synced_revision: u64,
    compactor: Compactor,
    forwarding: Forwarding,
    internal_requests: Vec<(u64, InternalRequest)>,
    /// The connected clients.
    clients: Vec<NodeId>,
    pub shutdown: Option<Shutdown>,
    /// The member has learned of its removal and is about to exit.
    is_exiting: bool,
    /// Whether it was the leader after the previous step.
    was_leader: bool,
    /// The last request ID. It starts from the clock, so that IDs are not reused after a restart.
    last_id: u64,
    started_at: Time,
    last_step: Time,
    /// Consecutive samples without a leader; `None` while no sample is due.
    no_leader_count: Option<u8>,
    /// The store's restore count as of the last step.
    restores: u64,
    /// See [`Stable::was_wiped`].
    was_wiped: bool,
}

impl Server {
    /// Starts a member from its snapshot and WAL. Watches, streams and lease deadlines start empty.
    pub fn boot(config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Server {
        let mut replica = None;
        ctx.embed::<StoreRaft>(
            |ctx| replica = Some(Replica::boot(config.raft, &stable.raft, ctx)),
            |output, ctx| report_to_ghost(&config, Output::Raft(output), ctx),
        );
        let Some(mut raft) = replica else { unreachable!("`embed` runs its closure") };
        raft.machine.new_changes.clear();
        raft.machine.last_cost = 0;
        ctx.set_timer(Timer::LeaseCheck, lessor::LEASE_CHECK_INTERVAL);
        let now = ctx.monotonic();
        let mut server = Server {
            config,
            lessor: Lessor::default(),
            backend: Backend::recover(stable.db_size),
            watchers: Vec::new(),
            keep_alives: Vec::new(),
            streams: Vec::new(),
            synced_revision: raft.machine.revision,
            compactor: Compactor::default(),
            forwarding: Forwarding::default(),
            internal_requests: Vec::new(),
            clients: Vec::new(),
            shutdown: None,
            is_exiting: false,
            was_leader: false,
            last_id: now.0,
            started_at: now,
            last_step: now,
            no_leader_count: None,
            restores: raft.machine.restores,
            was_wiped: stable.was_wiped,
            raft,
        };
        server.run_compactor(ctx);
        server.after_step(ctx);
        server
    }

    /// Handles one event, then updates the state that depends on Raft.
    pub fn step(&mut self, event: Event<Etcd>, ctx: &mut Ctx<'_>) {
        self.ensure_leadership(ctx);
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(Timer::Raft(timer)) => self.step_raft(Event::Timer(timer), ctx),
            Event::Timer(Timer::LeaseCheck) => {
                ctx.set_timer(Timer::LeaseCheck, lessor::LEASE_CHECK_INTERVAL);
                self.revoke_expired_leases(ctx);
                self.publish(ctx);
            }
            Event::Timer(Timer::MonitorLeader) => self.monitor_leader(ctx),
            Event::Timer(Timer::Shutdown) => self.on_shutdown_timer(ctx),
            Event::Timer(Timer::Forward) => self.on_forward_timer(),
            Event::Timer(Timer::Progress(client, id)) => self.notify_progress(client, id, ctx),
            Event::Timer(Timer::Compactor) => self.run_compactor(ctx),
            Event::Timer(_) | Event::Durable { file: DB_FILE, .. } => {}
            Event::Durable { file, upto } => self.step_raft(Event::Durable { file, upto }, ctx),
            Event::Connected { peer, channel: PEER_CHANNEL } => self.forwarding.on_connected(peer),
            Event::Disconnected { peer, channel: PEER_CHANNEL, .. } => self.forwarding.on_lost(peer, ctx.monotonic()),
            Event::Connected { peer, channel } => {
                if channel == CLIENT_CHANNEL {
                    self.clients.push(peer);
                    ctx.send(peer, if self.shutdown.is_some() { Message::GoAway } else { Message::Settings });
                }
                self.step_raft(Event::Connected { peer, channel }, ctx);
            }
            Event::Disconnected { peer, channel, reason } => {
                if channel == CLIENT_CHANNEL {
                    self.remove_client(peer, ctx);
                }
                self.step_raft(Event::Disconnected { peer, channel, reason }, ctx);
            }
            Event::Input(Input::Stop) => self.stop(ctx),
            Event::Input(Input::ForceNewCluster) => {
                self.with_raft(ctx, |raft, ctx| raft.recover(&raft::Recovery::ForceNewCluster, ctx));
            }
            // A member with a WAL ignores the flag.
            Event::Input(Input::JoinExisting) => {}
            Event::Input(input) => {
                ctx.note(
                    "{0} is a server; `{1}` is a client command",
                    [ctx.me().into(), Text::verbatim(&input).into()],
                );
            }
        }
        self.after_step(ctx);
    }

    fn on_message(&mut self, from: NodeId, body: Message, ctx: &mut Ctx<'_>) {
        match body {
            Message::Raft(raft::Message::ClientRequest { xid, call }) => self.on_request(from, xid, call, false, ctx),
            Message::RequireLeader { xid, call } => self.on_request(from, xid, call, true, ctx),
            Message::RstStream { xid } => self.cancel_request(from, xid, ctx),
            Message::Raft(body) => self.step_raft(Event::Message { from, body }, ctx),
            // A wiped member may have formed a new cluster, in which the sender has never run.
            Message::GetMembers if self.was_wiped => {}
            Message::GetMembers => {
                ctx.send(from, Message::Members { is_bootstrapped: bootstrap::is_bootstrapped(&self.raft, from) });
            }
            Message::Members { .. } => {}
            Message::Ping => ctx.send(from, Message::PingAck),
            Message::Watch { id, keys, from: next_revision, require_leader } => {
                self.create_watcher(Watcher { client: from, id, keys, next_revision, require_leader }, ctx);
            }
            Message::Unwatch { id } => self.watchers.retain(|watcher| (watcher.client, watcher.id) != (from, id)),
            Message::KeepAlive { stream, lease, opens } => self.on_keep_alive(from, stream, lease, opens, ctx),
            Message::OpenStream { id, kind, require_leader } => self.open_stream(from, id, kind, require_leader, ctx),
            Message::StreamRequest { id, request } => self.on_stream_request(from, id, request, ctx),
            body if body.is_between_members() => self.on_peer_message(from, body, ctx),
            _ => ctx.expect(false, "a member received a message meant for another role"),
        }
    }

    fn remove_client(&mut self, client: NodeId, ctx: &mut Ctx<'_>) {
        self.end_streams(&|stream| stream.client == client, None, ctx);
        self.clients.retain(|other| *other != client);
        self.watchers.retain(|watcher| watcher.client != client);
        self.keep_alives.retain(|stream| stream.client != client);
        self.forwarding.cancel(|origin| origin.client() == Some(client));
    }

    fn step_raft(&mut self, event: Event<StoreRaft>, ctx: &mut Ctx<'_>) {
        self.with_raft(ctx, |raft, ctx| raft.step(event, ctx));
    }

    /// Runs Raft, and reports each entry's changes to the ghost before the response to that entry is sent.
    fn with_raft(&mut self, ctx: &mut Ctx<'_>, step: impl FnOnce(&mut Replica, &mut raft::server::Ctx<'_, Store>)) {
        let (raft, config, applied) = (&mut self.raft, &self.config, RefCell::new(VecDeque::new()));
        ctx.embed::<StoreRaft>(
            |ctx| {
                step(raft, ctx);
                applied.replace(std::mem::take(&mut raft.machine.new_changes).into());
            },
            |output, ctx| {
                if let raft::Output::Applied { response: Some(response), .. } = &output {
                    let mut applied = applied.borrow_mut();
                    let changes: Vec<Change> =
                        std::iter::from_fn(|| applied.pop_front_if(|change| change.revision <= response.revision))
                            .collect();
                    if !changes.is_empty() {
                        report_to_ghost(config, Output::Changed(changes), ctx);
                    }
                }
                report_to_ghost(config, Output::Raft(output), ctx);
            },
        );
    }

    /// Proposes a request of the member itself, without waiting for the result.
    fn propose(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        self.with_raft(ctx, |raft, ctx| raft.submit(request, ctx));
    }

    fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    /// The last applied entry.
    fn last_applied(&self) -> raft::log::EntryId {
        let index = self.raft.applied;
        raft::log::EntryId { term: self.raft.log.term_at(index).unwrap_or_default(), index }
    }

    fn header(&self) -> Header {
        Header { member: self.raft.me, revision: self.raft.machine.revision, term: self.last_applied().term }
    }

    fn is_learner(&self) -> bool {
        self.raft.members.learners.contains(&self.raft.me)
    }

    /// Brings everything that depends on Raft's state up to date.
    fn after_step(&mut self, ctx: &mut Ctx<'_>) {
        self.finish_internal_requests(ctx);
        self.update_backend(ctx);
        self.update_lessor(ctx);
        self.poll_leader_calls(ctx);
        if self.restores != self.raft.machine.restores {
            // A real restore restarts the members, which ends every stream.
            self.restores = self.raft.machine.restores;
            report_to_ghost(&self.config, Output::Restored, ctx);
            self.cancel_watchers(|_| true, errors::STOPPED, ctx);
            self.end_streams(&|_| true, Some(errors::STOPPED), ctx);
        }
        self.send_events(ctx);
        self.sync_streams(ctx);
        if self.raft.lead.is_none() && self.no_leader_count.is_none() {
            self.no_leader_count = Some(0);
            let interval = self.config.raft.election_timeout.0;
            let elapsed = ctx.monotonic().since(self.started_at).0;
            ctx.set_timer(Timer::MonitorLeader, Span(interval - elapsed % interval));
        }
        self.advance_shutdown(ctx);
    }

    /// Samples the leader once per election timeout (`monitorLeader`). Samples that would find one are skipped.
    fn monitor_leader(&mut self, ctx: &mut Ctx<'_>) {
        let Some(count) = self.no_leader_count.take().filter(|_| self.raft.lead.is_none()) else { return };
        self.no_leader_count = Some(MAX_NO_LEADER_COUNT.min(count + 1));
        ctx.set_timer(Timer::MonitorLeader, self.config.raft.election_timeout);
        if count + 1 < MAX_NO_LEADER_COUNT {
            return;
        }
        for watcher in self.watchers.iter().filter(|watcher| watcher.require_leader) {
            ctx.mark_as(config::WATCH_CANCELED, "watch of {0} canceled: no leader", [watcher.client.into()]);
        }
        self.cancel_watchers(|watcher| watcher.require_leader, errors::NO_LEADER, ctx);
        self.end_streams(&|stream| stream.require_leader, Some(errors::NO_LEADER), ctx);
        while let Some(stream) = self.keep_alives.first() {
            self.end_keep_alive(stream.client, errors::NO_LEADER, ctx);
        }
    }

    /// The checks that precede a new stream (`newStreamInterceptor`).
    fn check_stream(&self, require_leader: bool) -> Result<(), &'static str> {
        if self.is_learner() {
            Err(errors::NOT_FOR_LEARNER)
        } else if require_leader && self.raft.lead.is_none() {
            Err(errors::NO_LEADER)
        } else {
            Ok(())
        }
    }
}

/// Reports to the ghost, unless this member belongs to a second cluster: the properties are about the first.
fn report_to_ghost(config: &Config, output: Output, ctx: &mut Ctx<'_>) {
    if !config.raft.is_in_second_cluster(ctx.me()) {
        ctx.output(output);
    }
}
