//! The client of an instance, a caller or a scaler: an instance is an ephemeral node, and a caller knows those whose nodes it was shown
//! last.

use services::{Address, Carrier, Part, Role};

use super::session::Link;
use super::{Client, Purpose};
use crate::tree::{Body, Life, Refusal, Request};
use crate::{Ctx, ZooKeeper};

/// Where instances are registered.
const FOLDER: &str = "/app";

/// The instance that a node registers.
pub fn address(path: &str) -> Option<Address> {
    Address::parse(path.strip_prefix(FOLDER)?.strip_prefix('/')?)
}

impl Carrier for Client {
    type System = ZooKeeper;

    fn carried(&mut self) -> &mut Option<Box<Part>> {
        &mut self.part
    }

    fn register_instance(&mut self, address: Address, ctx: &mut Ctx<'_>) {
        if self.asked.iter().any(|asked| asked.purpose == Purpose::Instance) {
            return;
        }
        let config = self.config.services;
        let life = if config.flaws.registers_for_good { Life::Persistent } else { Life::Ephemeral };
        let weight = config.weight(address.instance).to_string();
        self.ask(Request::create(&format!("{FOLDER}/{address}"), &weight, life), Purpose::Instance, ctx);
    }

    fn deregister_instance(&mut self, address: Address, ctx: &mut Ctx<'_>) {
        self.asked.retain(|asked| asked.purpose != Purpose::Instance);
        let path = format!("{FOLDER}/{address}").into();
        self.ask(Request::Delete { path, version: None }, Purpose::Gone, ctx);
    }

    /// Its session goes with it: at once if it can still say so.
    fn end_process(&mut self, ctx: &mut Ctx<'_>) {
        if self.link == Link::Connected {
            self.close_session(ctx);
        } else {
            self.end_session("the process exited", ctx);
        }
    }
}

impl Client {
    pub fn take_part(&mut self, role: Role, ctx: &mut Ctx<'_>) {
        self.carry(role, self.config.services, ctx);
        self.serve_on(ctx);
    }

    /// What its part needs of a session, where the last one was closed by hand.
    pub(super) fn serve_on(&mut self, ctx: &mut Ctx<'_>) {
        if self.is_caller() {
            self.follow(FOLDER.into(), true, ctx);
        }
        self.register_again(ctx);
    }

    /// Also when it is connected again: whether its node is there it does not know.
    pub(super) fn register_again(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(address) = self.part.as_ref().and_then(|part| part.is_up()) {
            self.register_instance(address, ctx);
        }
    }

    pub(super) fn on_registered(&mut self, answer: &Body, ctx: &mut Ctx<'_>) {
        match answer {
            Body::Refused(Refusal::NoNode) => {
                self.ask(Request::create(FOLDER, "", Life::Persistent), Purpose::Folder, ctx);
            }
            // It may be that of the session before, and go with it: it is made anew, as Curator's registration does.
            Body::Refused(Refusal::NodeExists) if !self.session.has_instance => {
                if let Some(address) = self.part.as_ref().and_then(|part| part.is_up()) {
                    self.deregister_instance(address, ctx);
                    self.register_instance(address, ctx);
                }
            }
            Body::Refused(_) => {}
            _ => self.session.has_instance = true,
        }
    }

    /// A caller knows whoever it was shown last.
    pub(super) fn tell_of_nodes(&mut self, ctx: &mut Ctx<'_>) {
        if !self.is_caller() {
            return;
        }
        let copy = self.follows.iter().find(|follow| &*follow.path == FOLDER).and_then(|follow| follow.copy.as_ref());
        let known = copy.into_iter().flatten().filter_map(|name| Address::parse(name)).collect();
        self.tell_caller(known, ctx);
    }
}
