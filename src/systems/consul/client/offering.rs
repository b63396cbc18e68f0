//! What a host offers. Its agent alone knows that for sure: it tells the catalog of each change, and compares all of it from time to
//! time. What the catalog has besides is taken out, whoever put it there.

use machines::key_value::Word;

use super::{Client, Purpose, What};
use crate::message::Query;
use crate::store::{Answer, Body, Registration, Request};
use crate::{Ctx, Timer, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Local {
    pub offer: Registration,
    /// Otherwise it is only there until the catalog has forgotten it.
    pub is_wanted: bool,
    /// The catalog has it so.
    pub is_known: bool,
}

impl Local {
    fn is_of(&self, service: &str) -> bool {
        *self.offer.service == *service
    }
}

impl Client {
    fn local(&mut self, service: &str) -> Option<&mut Local> {
        self.offers.iter_mut().find(|local| local.is_of(service))
    }

    pub(super) fn offer(&mut self, service: Word, address: Word, ctx: &mut Ctx<'_>) {
        self.offers.retain(|local| !local.is_of(&service));
        let offer = Registration { service, address, is_passing: true };
        self.offers.push(Local { offer, is_wanted: true, is_known: false });
        self.sync(ctx);
    }

    pub(super) fn withdraw(&mut self, service: &str, ctx: &mut Ctx<'_>) {
        if let Some(local) = self.local(service) {
            (local.is_wanted, local.is_known) = (false, false);
            self.sync(ctx);
        }
    }

    /// Whatever looks after the service has found that it works, or does not.
    pub(super) fn check(&mut self, service: &str, is_passing: bool, ctx: &mut Ctx<'_>) {
        match self.local(service).filter(|local| local.is_wanted) {
            Some(local) => {
                local.is_known &= local.offer.is_passing == is_passing;
                local.offer.is_passing = is_passing;
                self.sync(ctx);
            }
            None => ctx.note("{0} has no local service {1}", [ctx.me().into(), service.into()]),
        }
    }

    /// Tells the catalog what it does not have so, one thing at a time for each service.
    pub(super) fn sync(&mut self, ctx: &mut Ctx<'_>) {
        let host = &self.name;
        let mut requests = Vec::new();
        for Local { offer, is_wanted, .. } in self.offers.iter().filter(|local| !local.is_known) {
            let is_open = self.asked.iter().any(|asked| match (&asked.purpose, &asked.what) {
                (Purpose::Sync, What::Log(request)) => service_of(request) == Some(&offer.service),
                _ => false,
            });
            if !is_open {
                requests.push(if *is_wanted {
                    Request::Register { host: host.clone(), offer: offer.clone() }
                } else {
                    Request::Deregister { host: host.clone(), service: offer.service.clone() }
                });
            }
        }
        for request in requests {
            self.ask(What::Log(request), Purpose::Sync, ctx);
        }
    }

    /// It may offer something else by now.
    pub(super) fn on_synced(&mut self, request: &Request, ctx: &mut Ctx<'_>) {
        self.offers.retain_mut(|local| match request {
            Request::Register { offer, .. } if local.is_of(&offer.service) => {
                local.is_known = local.is_wanted && local.offer == *offer;
                true
            }
            Request::Deregister { service, .. } => local.is_wanted || !local.is_of(service),
            _ => true,
        });
        self.sync(ctx);
    }

    pub(super) fn compare(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::Compare, self.config.sync_interval);
        if !self.asked.iter().any(|asked| asked.purpose == Purpose::Comparison) {
            let question = Request::NodeServices(self.name.clone());
            let query = Query { question, is_stale: true, index: 0, wait: super::WAIT, is_far: None };
            self.ask(What::Query(query), Purpose::Comparison, ctx);
        }
    }

    pub(super) fn on_compared(&mut self, answer: Answer, ctx: &mut Ctx<'_>) {
        let Body::NodeServices(known) = answer.body else { return };
        let mut is_off = false;
        for local in &mut self.offers {
            let is_there = known.iter().any(|offer| local.is_of(&offer.service));
            let is_right = if local.is_wanted { known.contains(&local.offer) } else { !is_there };
            is_off |= local.is_known && !is_right;
            local.is_known = is_right;
        }
        self.offers.retain(|local| local.is_wanted || !local.is_known);
        for offer in known {
            if self.local(&offer.service).is_none() {
                is_off = true;
                self.offers.push(Local { offer, is_wanted: false, is_known: false });
            }
        }
        if is_off {
            ctx.note("anti-entropy on {0} corrects the catalog to match its local services", [ctx.me().into()]);
            ctx.mark(config::CORRECTED);
        }
        self.sync(ctx);
    }
}

fn service_of(request: &Request) -> Option<&Word> {
    match request {
        Request::Register { offer, .. } => Some(&offer.service),
        Request::Deregister { service, .. } => Some(service),
        _ => None,
    }
}
