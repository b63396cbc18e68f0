//! What a host offers. Its agent alone knows that for sure: it tells the catalog of each change, and compares all of it from time to
//! time. What the catalog has besides is taken out, whoever put it there.

use machines::key_value::Word;

use super::{Client, Purpose, What};
use crate::message::Query;
use crate::store::{Answer, Body, Registration, Request};
use crate::{Ctx, Timer, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Local {
    pub registration: Registration,
    /// Otherwise it is only there until the catalog has forgotten it.
    pub is_wanted: bool,
    /// The catalog has it so.
    pub is_known: bool,
}

impl Local {
    fn is_of(&self, service: &str) -> bool {
        *self.registration.service == *service
    }
}

impl Client {
    fn local(&mut self, service: &str) -> Option<&mut Local> {
        self.registrations.iter_mut().find(|local| local.is_of(service))
    }

    pub(super) fn offer(&mut self, service: Word, address: Word, ctx: &mut Ctx<'_>) {
        self.registrations.retain(|local| !local.is_of(&service));
        let registration = Registration { service, address, is_passing: true };
        self.registrations.push(Local { registration, is_wanted: true, is_known: false });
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
                local.is_known &= local.registration.is_passing == is_passing;
                local.registration.is_passing = is_passing;
                self.sync(ctx);
            }
            None => ctx.note("{0} has no local service {1}", [ctx.me().into(), service.into()]),
        }
    }

    /// Tells the catalog what it does not have so, one thing at a time for each service.
    pub(super) fn sync(&mut self, ctx: &mut Ctx<'_>) {
        let host = &self.name;
        let mut requests = Vec::new();
        for Local { registration, is_wanted, .. } in self.registrations.iter().filter(|local| !local.is_known) {
            let is_open = self.asked.iter().any(|asked| match (&asked.purpose, &asked.what) {
                (Purpose::Sync, What::Log(request)) => service_of(request) == Some(&registration.service),
                _ => false,
            });
            if !is_open {
                requests.push(if *is_wanted {
                    Request::Register { host: host.clone(), registration: registration.clone() }
                } else {
                    Request::Deregister { host: host.clone(), service: registration.service.clone() }
                });
            }
        }
        for request in requests {
            self.ask(What::Log(request), Purpose::Sync, ctx);
        }
    }

    /// It may offer something else by now.
    pub(super) fn on_synced(&mut self, request: &Request, ctx: &mut Ctx<'_>) {
        self.registrations.retain_mut(|local| match request {
            Request::Register { registration, .. } if local.is_of(&registration.service) => {
                local.is_known = local.is_wanted && local.registration == *registration;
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
            let request = Request::NodeServices(self.name.clone());
            let query = Query { request, is_stale: true, index: 0, wait: super::WAIT, in_dc2: None };
            self.ask(What::Query(query), Purpose::Comparison, ctx);
        }
    }

    pub(super) fn on_compared(&mut self, answer: Answer, ctx: &mut Ctx<'_>) {
        let Body::NodeServices(known) = answer.body else { return };
        let mut is_off = false;
        for local in &mut self.registrations {
            let exists = known.iter().any(|registration| local.is_of(&registration.service));
            let is_right = if local.is_wanted { known.contains(&local.registration) } else { !exists };
            is_off |= local.is_known && !is_right;
            local.is_known = is_right;
        }
        self.registrations.retain(|local| local.is_wanted || !local.is_known);
        for registration in known {
            if self.local(&registration.service).is_none() {
                is_off = true;
                self.registrations.push(Local { registration, is_wanted: false, is_known: false });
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
        Request::Register { registration, .. } => Some(&registration.service),
        Request::Deregister { service, .. } => Some(service),
        _ => None,
    }
}
