//! The heartbeats of 1.x clients (`ClientBeatCheckTaskV2`). Only the responsible server handles and checks them.

use distro::{Attachment, ClientId};
use sim::{NodeId, Span};

use super::Server;
use crate::message::{Beat, Message};
use crate::{Ctx, Timer, config, errors};

/// How often a server checks for missed heartbeats.
pub const CHECK_INTERVAL: Span = Span::seconds(5);
/// An HTTP connection that is idle for this long is closed, which also ends its subscriptions.
const IDLE_TIMEOUT: Span = Span::seconds(60);

impl Server {
    pub(super) fn on_beat(&mut self, from: NodeId, beat: Beat, ctx: &mut Ctx<'_>) {
        let responsible = self.distro.members.responsible_server(&beat.id.address());
        let (client, number, is_relayed) = (beat.id.client, beat.number, beat.is_relayed);
        let error = if responsible == ctx.me() {
            self.handle_beat(beat, ctx).err()
        } else if is_relayed {
            Some(errors::INVALID_REDIRECT)
        } else {
            return ctx.send(responsible, Message::Beat(Beat { is_relayed: true, ..beat }));
        };
        ctx.send(from, Message::BeatAck { client, number, error, is_relayed });
    }

    fn handle_beat(&mut self, beat: Beat, ctx: &mut Ctx<'_>) -> Result<(), &'static str> {
        let Beat { id, service, instance, is_deregistration, .. } = beat;
        if !self.distro.clients.contains_key(&id) {
            self.with_distro(|distro, ctx| distro.add_client(id, Attachment::Hashed, ctx), ctx);
        }
        self.distro.on_beat(id, ctx.monotonic());
        let mut result = Ok(());
        if is_deregistration {
            self.deregister(id, &service, &instance.address, ctx);
        } else {
            result = self.register(id, service, instance, ctx);
        }
        if self.distro.clients.get(&id).is_some_and(|client| client.data.is_empty()) {
            self.with_distro(|distro, ctx| distro.remove_client(id, ctx), ctx);
        }
        result
    }

    pub(super) fn check_beats(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::HealthCheck, CHECK_INTERVAL);
        let now = ctx.monotonic();
        self.close_connections(|connection| now.since(connection.last_active) > IDLE_TIMEOUT, ctx);
        for id in self.distro.clients.keys().copied().collect::<Vec<ClientId>>() {
            self.check_beat(id, ctx);
        }
    }

    fn check_beat(&mut self, id: ClientId, ctx: &mut Ctx<'_>) {
        let Some(client) = self.distro.clients.get(&id).filter(|_| self.distro.is_responsible(id)) else { return };
        let elapsed = ctx.monotonic().since(client.renewed_at);
        if elapsed > self.config.delete_timeout {
            ctx.note("{0} removes {1} after a heartbeat timeout", [ctx.me().into(), id.client.into()]);
            ctx.mark_as(config::INSTANCE_REMOVED, "instance {0} removed", [id.client.into()]);
            self.with_distro(|distro, ctx| distro.remove_client(id, ctx), ctx);
        } else if elapsed > self.config.beat_timeout && client.data.values().any(|instance| instance.is_healthy) {
            let mut data = client.data.clone();
            data.iter_mut().for_each(|(_, instance)| instance.is_healthy = false);
            ctx.note("{0} marks {1} unhealthy after missed heartbeats", [ctx.me().into(), id.client.into()]);
            ctx.mark_as(config::INSTANCE_UNHEALTHY, "instance {0} unhealthy", [id.client.into()]);
            self.with_distro(|distro, ctx| distro.publish(id, data, ctx), ctx);
        }
    }
}
