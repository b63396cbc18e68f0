//! Whether clients live: a connection that is silent is closed; and who has none is taken for sick after 15 seconds without a heartbeat,
//! and for gone after 30.

use distro::{Id, Link};
use machines::key_value::Word;
use raft::message::CLIENT;
use sim::{NodeId, Span, Time};

use super::Server;
use crate::directory::Request;
use crate::message::Message;
use crate::naming::{Instance, Published};
use crate::{Ctx, Timer, config};

/// How often a server looks.
pub const LOOK: Span = Span::seconds(3);
/// So many times the usual word of a client may be missing before its connection is closed.
const BORNE: u64 = 4;
/// So many questions in a row a persistent instance may leave without an answer.
const MISSED: u32 = 3;

impl Server {
    pub(super) fn hear(&mut self, client: NodeId, now: Time) {
        for connection in self.connections.iter_mut().filter(|connection| connection.id.client == client) {
            connection.heard = now;
        }
    }

    pub(super) fn look_at_clients(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::Look, LOOK);
        let now = ctx.monotonic();
        let patience = self.config.beat.times(BORNE);
        let silent = self.connections.iter().filter(|connection| now.since(connection.heard) > patience);
        for client in silent.map(|connection| connection.id.client).collect::<Vec<NodeId>>() {
            ctx.note("{0} closes the connection of {1} after a keepalive timeout", [ctx.me().into(), client.into()]);
            ctx.mark_as(config::REMOVED, "connection of {0} closed, its instances removed", [client.into()]);
            ctx.close(client, CLIENT);
            self.raft.desk.forget(client);
            self.on_lost(client, ctx);
        }
        for id in self.distro.clients.keys().copied().collect::<Vec<Id>>() {
            self.look_at_heart(id, now, ctx);
        }
        self.probe(ctx);
    }

    /// A persistent instance says nothing by itself. It is asked, by one server, and what that finds is for Raft to copy.
    fn probe(&mut self, ctx: &mut Ctx<'_>) {
        let is_own = |address: &Word| self.distro.members.responsible(address) == ctx.me();
        let checked =
            self.raft.machine.instances.iter().filter(|((_, address), one)| one.is_checked && is_own(address));
        let checked: Vec<(Word, Word, bool)> =
            checked.map(|((service, address), one)| (service.clone(), address.clone(), one.is_healthy)).collect();
        self.probes.retain(|address, _| checked.iter().any(|(_, other, _)| other == address));
        for (service, address, is_healthy) in checked {
            let missed = self.probes.get(&address).copied().unwrap_or_default();
            if missed >= MISSED && is_healthy {
                self.mark(service, address.clone(), false, ctx);
            }
            self.probes.insert(address.clone(), missed + 1);
            if let Some(node) = self.config.node(&address) {
                ctx.send(node, Message::Probe { address });
            }
        }
    }

    pub(super) fn on_alive(&mut self, address: &Word, ctx: &mut Ctx<'_>) {
        self.probes.insert(address.clone(), 0);
        let sick = self.raft.machine.instances.iter().filter(|((_, other), one)| other == address && !one.is_healthy);
        for service in sick.map(|((service, _), _)| service.clone()).collect::<Vec<Word>>() {
            self.mark(service, address.clone(), true, ctx);
        }
    }

    fn mark(&mut self, service: Word, address: Word, is_healthy: bool, ctx: &mut Ctx<'_>) {
        if self.raft.lead.is_none() {
            return;
        }
        if !is_healthy {
            ctx.note("{0} marks {1} unhealthy after failed health probes", [ctx.me().into(), address.clone().into()]);
            ctx.mark_as(config::UNHEALTHY, "instance {0} unhealthy", [address.clone().into()]);
        }
        let request = Request::SetHealth { service, address, is_healthy };
        self.let_raft(|raft, ctx| raft.submit(request, ctx), ctx);
    }

    /// Only the responsible server does so.
    fn look_at_heart(&mut self, id: Id, now: Time, ctx: &mut Ctx<'_>) {
        let Some(client) = self.distro.clients.get(&id).filter(|client| client.link == Link::Hashed) else { return };
        let silence = now.since(client.heard);
        if silence <= self.config.beat_timeout || !self.distro.answers_for(id) {
            return;
        }
        let client = &client.data;
        if silence > self.config.delete_timeout {
            ctx.note("{0} removes {1} after a heartbeat timeout", [ctx.me().into(), id.client.into()]);
            ctx.mark_as(config::REMOVED, "instance {0} removed", [id.client.into()]);
            self.let_distro(|distro, ctx| distro.forget(id, ctx), ctx);
        } else if client.values().any(|instance| instance.is_healthy) {
            let sick = |(service, instance): (&Word, &Instance)| {
                (service.clone(), Instance { is_healthy: false, ..instance.clone() })
            };
            let data: Published = client.iter().map(sick).collect();
            ctx.note("{0} marks {1} unhealthy after missed heartbeats", [ctx.me().into(), id.client.into()]);
            ctx.mark_as(config::UNHEALTHY, "instance {0} unhealthy", [id.client.into()]);
            self.let_distro(|distro, ctx| distro.publish(id, data, ctx), ctx);
        }
    }

    /// A heartbeat says all that there is to know, so that whoever had forgotten its instance knows it again.
    pub(super) fn on_beat(
        &mut self,
        number: u64,
        id: Id,
        service: Word,
        instance: Option<Instance>,
        is_relayed: bool,
        ctx: &mut Ctx<'_>,
    ) {
        let responsible = self.distro.members.responsible(&id.address());
        if responsible != ctx.me() && !is_relayed {
            ctx.send(responsible, Message::Beat { number, id, service, instance, is_relayed: true });
            return;
        }
        let now = ctx.monotonic();
        self.let_distro(
            |distro, ctx| {
                if !distro.clients.contains_key(&id) {
                    distro.welcome(id, Link::Hashed, ctx);
                }
                distro.hear(id, now);
            },
            ctx,
        );
        self.offer(id, &service, instance, ctx);
        if self.distro.clients.get(&id).is_some_and(|client| client.data.is_empty()) {
            self.let_distro(|distro, ctx| distro.forget(id, ctx), ctx);
        }
        ctx.send(id.client, Message::BeatAck { number });
    }
}
