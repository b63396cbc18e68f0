//! The `lock_queue` client with server failover: it follows redirects, and moves on when its server is silent.

use lock_queue::{self, LockQueue};
use sim::{Event, NodeId};

use super::{Config, Ctx, LockService, Message, Output, Timer, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    config: Config,
    pub inner: lock_queue::client::Client,
    /// A server has responded since the last retry or renewal.
    got_response: bool,
}

impl Client {
    pub fn boot(config: Config, last_incarnation: u32, ctx: &mut Ctx<'_>) -> Client {
        let endpoint = config.server(ctx.me().0);
        let mut inner = None;
        ctx.embed::<LockQueue>(
            |ctx| inner = Some(lock_queue::client::Client::boot(config.locks, endpoint, last_incarnation, ctx)),
            |output, ctx| ctx.output(Output::Lock { at: None, output }),
        );
        let Some(inner) = inner else { unreachable!("a child that is embedded steps") };
        Client { config, inner, got_response: true }
    }

    pub fn step(&mut self, event: Event<LockService>, ctx: &mut Ctx<'_>) {
        match &event {
            Event::Message { from, body: Message::Redirect { leader } } => {
                return self.on_redirect(*from, *leader, ctx);
            }
            Event::Message { from, body: Message::Lock(lock_queue::Message::News { .. }) } => {
                // Only the leader sends lock responses.
                self.got_response = true;
                self.switch_to(*from, ctx);
            }
            Event::Timer(Timer::Lock(lock_queue::Timer::Retry(_) | lock_queue::Timer::Renew(_))) => {
                if !self.got_response {
                    self.switch_to_next_server(ctx);
                }
                self.got_response = false;
            }
            _ => {}
        }
        if let Some(event) = super::lock_event(event) {
            self.step_inner(ctx, |inner, ctx| inner.step(event, ctx));
        }
    }

    fn step_inner(
        &mut self,
        ctx: &mut Ctx<'_>,
        step: impl FnOnce(&mut lock_queue::client::Client, &mut lock_queue::Ctx<'_>),
    ) {
        let inner = &mut self.inner;
        ctx.embed::<LockQueue>(|ctx| step(inner, ctx), |output, ctx| ctx.output(Output::Lock { at: None, output }));
    }

    /// Follows a redirect from the current server. Redirects from other servers are stale and ignored.
    fn on_redirect(&mut self, from: NodeId, leader: Option<NodeId>, ctx: &mut Ctx<'_>) {
        self.got_response = true;
        if from != self.inner.endpoint {
            return;
        }
        match leader {
            Some(leader) if leader != from => {
                self.switch_to(leader, ctx);
                self.step_inner(ctx, lock_queue::client::Client::resend_all);
            }
            // The server knows no leader. Another one may, so use it for the next retry.
            _ => self.switch_to_next_server(ctx),
        }
    }

    fn switch_to_next_server(&mut self, ctx: &mut Ctx<'_>) {
        let index = self.inner.endpoint.0 - self.config.zab.first_server + 1;
        self.switch_to(self.config.server(index), ctx);
    }

    fn switch_to(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        if self.inner.endpoint != server {
            self.inner.endpoint = server;
            ctx.mark_as(config::SWITCHED_SERVER, "switched to server {0}", [server.into()]);
        }
    }
}
