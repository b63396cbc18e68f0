//! Instances that somebody has taken offline: Raft remembers them, whoever they are registered with, and for a minute after they are gone.

use machines::key_value::Word;
use sim::Span;

use super::Server;
use crate::Ctx;
use crate::directory::Request;

/// `nacos.naming.clean.expired-metadata.expired-time`
const REMEMBERED: Span = Span::seconds(60);

impl Server {
    pub(super) fn forget_the_offline(&mut self, ctx: &mut Ctx<'_>) {
        let (now, views) = (ctx.monotonic(), &self.naming.views);
        let is_there = |(service, address): &(Word, Word)| {
            views.get(service).is_some_and(|view| view.iter().any(|instance| instance.address == *address))
        };
        let offline = &self.raft.machine.offline;
        self.missed.retain(|one, _| offline.contains_key(one) && !is_there(one));
        for one in offline.keys().filter(|one| !is_there(one)) {
            self.missed.entry(one.clone()).or_insert(now);
        }
        if !self.raft.is_leader() {
            return;
        }
        let over = self.missed.iter().filter(|(_, since)| now.since(**since) > REMEMBERED);
        for (service, address) in over.map(|(one, _)| one.clone()).collect::<Vec<(Word, Word)>>() {
            let request = Request::SetEnabled { service, address, is_enabled: true };
            self.let_raft(|raft, ctx| raft.submit(request, ctx), ctx);
        }
    }
}
