//! A member: Raft over the store, and around it what is not in the log: who watches, when leases end, and how large its file is.

use std::cell::RefCell;
use std::collections::VecDeque;

use raft::Raft;
use raft::message::CLIENT;
use sim::{Event, NodeId, Span, Time};
use text::Text;

use super::lessor::{self, Lessor};
use super::message::Message;
use super::store::{Change, Request, Store};
use super::watches::{Watcher, Watches};
use super::{Config, Ctx, Etcd, Log, Output, Timer, config};

pub type Replica = raft::server::Server<Store>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    config: Config,
    pub raft: Replica,
    /// In whose term the leases are timed here, where this member leads.
    leader_term: Option<u32>,
    pub lessor: Lessor,
    pub watches: Watches,
    /// How often its store was restored.
    restored: u64,
    /// What its file takes: it never shrinks by itself.
    pub file: u64,
    /// Leases whose end it has proposed.
    ending: Vec<u64>,
}

impl Server {
    pub fn boot(config: Config, stable: &raft::Stable<Store>, ctx: &mut Ctx<'_>) -> Server {
        let mut replica = None;
        ctx.embed::<Raft<Store>>(
            |ctx| replica = Some(Replica::boot(config.raft, stable, ctx)),
            |output, ctx| tell(config, output, ctx),
        );
        let Some(mut raft) = replica else { unreachable!("a child that is embedded steps") };
        raft.machine.news.clear();
        ctx.set_timer(Timer::Look, lessor::EVERY);
        let (lessor, watches, restored) = (Lessor::default(), Watches::default(), raft.machine.restored);
        Server { config, file: 0, raft, leader_term: None, lessor, watches, restored, ending: Vec::new() }
    }

    pub fn step(&mut self, event: Event<Etcd>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body: Message::Watch { id, keys, from: next, needs_leader } } => {
                let next = if next == 0 { self.raft.machine.revision + 1 } else { next };
                self.watches.all.push(Watcher { client: from, id, keys, next, needs_leader });
            }
            Event::Message { from, body: Message::Unwatch { id } } => self.watches.remove(from, Some(id)),
            Event::Message { from, body: Message::KeepAlive { lease } } => self.on_keep_alive(from, lease, ctx),
            Event::Message { from, body: Message::Renew { lease, client } } if self.leader_term.is_some() => {
                let ttl = self.renew(lease, ctx.monotonic());
                ctx.send(from, Message::Renewed { lease, client, ttl });
            }
            Event::Message { body: Message::Renewed { lease, client, ttl }, .. } => {
                ctx.send(client, Message::KeepAliveResp { lease, ttl });
            }
            // It does not lead any more, and the client asks again.
            Event::Message { body: Message::Renew { .. }, .. } => {}
            Event::Timer(Timer::Look) => self.look(ctx),
            Event::Input(input) => {
                ctx.note(
                    "{0} is a server; `{1}` is a client command",
                    [ctx.me().into(), Text::verbatim(&input).into()],
                );
            }
            event => self.pass_on(event, ctx),
        }
        self.follow(ctx);
    }

    fn pass_on(&mut self, event: Event<Etcd>, ctx: &mut Ctx<'_>) {
        if let Event::Lost { peer, channel: CLIENT, .. } = &event {
            self.watches.remove(*peer, None);
        }
        let Some(mut event) = super::raft_event(event) else {
            ctx.expect(false, "a member received a message meant for another role");
            return;
        };
        if let Event::Message { body: raft::Message::ClientRequest { call, .. }, .. } = &mut event {
            self.look_at(call, ctx);
        }
        self.run(ctx, |raft, ctx| raft.step(event, ctx));
    }

    /// What a member does to a request before it is proposed.
    fn look_at(&mut self, call: &mut raft::Call<Store>, ctx: &mut Ctx<'_>) {
        let (raft::Call::Execute(request) | raft::Call::Local(request)) = call else { return };
        match request {
            Request::Defragment => self.file = self.raft.machine.bytes,
            Request::Compact { drops_tombstone, .. } => *drops_tombstone = self.config.flaws.tombstone_lost,
            request if request.needs_space() && !self.raft.machine.alarm && self.file >= self.config.quota => {
                ctx.note("the DB of {0} has reached its quota", [ctx.me().into()]);
                ctx.mark(config::NO_SPACE);
                self.propose(Request::Alarm { is_on: true }, ctx);
            }
            _ => {}
        }
    }

    fn run(&mut self, ctx: &mut Ctx<'_>, step: impl FnOnce(&mut Replica, &mut raft::server::Ctx<'_, Store>)) {
        let (raft, config, news) = (&mut self.raft, self.config, RefCell::new(VecDeque::new()));
        ctx.embed::<Log>(
            |ctx| {
                step(raft, ctx);
                news.replace(std::mem::take(&mut raft.machine.news).into());
            },
            |output, ctx| {
                // What an entry has changed is told where it is performed, before anybody is answered.
                if let raft::Output::Applies { answer: Some(answer), .. } = &output {
                    let mut news = news.borrow_mut();
                    let changes: Vec<Change> =
                        std::iter::from_fn(|| news.pop_front_if(|change| change.revision <= answer.revision)).collect();
                    if !changes.is_empty() && !config.raft.is_foreign(ctx.me()) {
                        ctx.output(Output::Changed(changes));
                    }
                }
                tell(config, output, ctx);
            },
        );
    }

    fn propose(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        self.run(ctx, |raft, ctx| raft.submit(request, ctx));
    }

    /// After each step: what has changed is told, and leases are timed by whoever leads.
    fn follow(&mut self, ctx: &mut Ctx<'_>) {
        let store = &self.raft.machine;
        self.file = self.file.max(store.bytes);
        let leader_term = self.raft.is_leader().then_some(self.raft.term);
        let now = ctx.monotonic();
        if leader_term != self.leader_term {
            self.leader_term = leader_term;
            self.lessor = Lessor::default();
            self.ending.clear();
            if leader_term.is_some() && !store.leases.is_empty() {
                ctx.mark(config::LEASES_ANEW);
                self.lessor.follow(store, now, self.config.raft.election_timeout);
            }
        } else if leader_term.is_some() {
            self.lessor.follow(store, now, Span::ZERO);
        }
        if self.restored != self.raft.machine.restored {
            // The members have started anew: every connection has ended.
            self.restored = self.raft.machine.restored;
            for watcher in std::mem::take(&mut self.watches.all) {
                ctx.send(watcher.client, Message::Cancelled { id: watcher.id, compacted: None });
            }
        }
        for (client, body) in self.watches.news(&self.raft.machine) {
            ctx.send(client, body);
        }
    }

    fn renew(&mut self, lease: u64, now: Time) -> u64 {
        if self.ending.contains(&lease) { 0 } else { self.lessor.renew(lease, &self.raft.machine, now) }
    }

    fn on_keep_alive(&mut self, client: NodeId, lease: u64, ctx: &mut Ctx<'_>) {
        match self.raft.lead {
            // Only to see whether this member is there.
            _ if lease == 0 => ctx.send(client, Message::KeepAliveResp { lease, ttl: 1 }),
            _ if self.leader_term.is_some() => {
                let ttl = self.renew(lease, ctx.monotonic());
                ctx.send(client, Message::KeepAliveResp { lease, ttl });
            }
            Some(leader) if leader != ctx.me() => ctx.send(leader, Message::Renew { lease, client }),
            _ => {}
        }
    }

    fn look(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::Look, lessor::EVERY);
        let now = ctx.monotonic();
        for (client, body) in
            self.watches.without_leader(self.raft.lead.is_some(), now, self.config.raft.election_timeout)
        {
            ctx.mark_as(config::NO_LEADER, "watch of {0} canceled: no leader", [client.into()]);
            ctx.send(client, body);
        }
        for lease in self.lessor.over(now) {
            if !self.ending.contains(&lease) {
                self.ending.push(lease);
                ctx.note("{1} revokes lease {0}, which was not renewed in time", [lease.into(), ctx.me().into()]);
                ctx.mark_as(config::LEASE_OVER, "lease {0} expired", [lease.into()]);
                self.propose(Request::Revoke { lease }, ctx);
            }
        }
    }
}

/// The promises are those of the first cluster.
fn tell(config: Config, output: raft::Output<Store>, ctx: &mut Ctx<'_>) {
    if !config.raft.is_foreign(ctx.me()) {
        ctx.output(Output::Raft(output));
    }
}
