//! What a server says of each service, and whom it tells when that changes: half a second later, so that several changes become one.

use litemap::LiteMap;
use machines::key_value::Word;
use services::Address;
use sim::{Span, Time};
use text::Text;

use super::Server;
use crate::client::serving::SERVICE;
use crate::message::Message;
use crate::naming::{Instance, Listing};
use crate::{Ctx, Output, Timer, config};

/// How long a change waits for others (`nacos.naming.push.pushTaskDelay`).
const DELAY: Span = Span::millis(500);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Naming {
    /// Who offers each service, as far as this server knows.
    pub views: LiteMap<Word, Vec<Instance>>,
    /// Up to which entry of the log.
    pub upto: u64,
    /// Services that were registered for good while this server was up.
    registered: Vec<Word>,
    /// Services whose followers are told next, and when.
    due: Vec<(Word, Time)>,
}

impl Server {
    /// Something has changed: what, is seen by comparing.
    pub(super) fn look_at_views(&mut self, ctx: &mut Ctx<'_>) {
        self.naming.registered.append(&mut self.raft.machine.registered);
        let views = self.views();
        self.naming.upto = self.raft.applied;
        let before = std::mem::replace(&mut self.naming.views, views);
        let now = &self.naming.views;
        let changed = |service: &&Word| before.get(*service) != now.get(*service);
        let gone = before.keys().filter(|service| !now.contains_key(*service));
        let changed: Vec<Word> = now.keys().filter(changed).chain(gone).cloned().collect();
        for service in changed {
            if *service == *SERVICE {
                self.tell_who_is_dropped(before.get(&service), ctx);
            }
            let is_followed = self.connections.iter().any(|connection| connection.follows.contains(&service));
            if is_followed && !self.naming.due.iter().any(|(due, _)| *due == service) {
                self.naming.due.push((service, ctx.monotonic() + DELAY));
            }
        }
        self.await_push(ctx);
    }

    fn views(&self) -> LiteMap<Word, Vec<Instance>> {
        let mut views: LiteMap<Word, Vec<Instance>> = LiteMap::new();
        let living = self.distro.clients.values().flat_map(|client| client.data.iter());
        let is_listed = |service: &Word| !self.config.flaws.index_lost || self.naming.registered.contains(service);
        let lasting = self.raft.machine.instances.iter().map(|((service, _), instance)| (service, instance));
        let lasting = lasting.filter(|(service, _)| is_listed(service));
        for (service, instance) in living.chain(lasting) {
            let view = views.entry(service.clone()).or_default();
            // Two connections of one client are one instance; the healthier word counts.
            match view.iter_mut().find(|other| other.address == instance.address) {
                Some(other) => other.is_healthy |= instance.is_healthy,
                None => view.insert(view.partition_point(|other| other < instance), instance.clone()),
            }
        }
        for (service, address) in self.raft.machine.offline.keys() {
            let view = views.get_mut(service).into_iter().flatten();
            view.filter(|instance| instance.address == *address).for_each(|instance| instance.is_enabled = false);
        }
        views
    }

    fn tell_who_is_dropped(&self, before: Option<&Vec<Instance>>, ctx: &mut Ctx<'_>) {
        let is_called = |instance: &&Instance| instance.is_healthy && instance.is_enabled;
        let now = self.naming.views.get(SERVICE);
        let is_told = |address: &Word| {
            now.is_some_and(|view| view.iter().filter(is_called).any(|instance| instance.address == *address))
        };
        let called = before.into_iter().flatten().filter(is_called);
        for instance in called.filter(|instance| !is_told(&instance.address)) {
            if let Some(address) = Address::parse(&instance.address) {
                ctx.output(Output::Dropped(address));
            }
        }
    }

    fn await_push(&self, ctx: &mut Ctx<'_>) {
        if let Some(next) = self.naming.due.iter().map(|(_, at)| *at).min() {
            ctx.set_timer(Timer::Push, next.since(ctx.monotonic()));
        }
    }

    pub(super) fn push(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let (due, rest) = std::mem::take(&mut self.naming.due).into_iter().partition(|(_, at)| *at <= now);
        self.naming.due = rest;
        let due: Vec<(Word, Time)> = due;
        for (service, _) in due {
            let view = self.naming.views.get(&service).map_or(&[][..], |view| view);
            let listing = Listing::of(view, self.config.protect_threshold);
            if listing.is_protected {
                ctx.note(
                    "{0} reports all instances as healthy: the protection threshold is reached",
                    [ctx.me().into()],
                );
                ctx.mark_as(
                    config::PROTECTED,
                    "protection threshold reached for {0}",
                    [Text::verbatim(&service).into()],
                );
            }
            let followers = self.connections.iter().filter(|connection| connection.follows.contains(&service));
            let followers: Vec<_> = followers.map(|connection| connection.id.client).collect();
            if !followers.is_empty() {
                ctx.mark_as(config::PUSHED, "change of {0} pushed", [Text::verbatim(&service).into()]);
                let by_datagram = !self.config.by_connection;
                ctx.broadcast(followers, Message::Push { service, listing, by_datagram });
            }
        }
        self.await_push(ctx);
    }
}
