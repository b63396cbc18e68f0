//! Logs the requests and watch events of real clients, and decides when the faults of `netsplit test` are due.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use engine::Engine;
use fault_search::{Fault, Injection, Log, Request, Site, TriggerCounter, WATCH_EVENT};
use sim::{NodeId, Span, Time};

use crate::cluster::ClusterInfo;
use crate::{FrontEnd, RequestSummary};

/// Later requests are not logged, so no fault is derived from them.
const MAX_LOGGED_REQUESTS: usize = 100_000;

pub(crate) struct Injector {
    front_end: &'static dyn FrontEnd,
    info: Arc<ClusterInfo>,
    faults: Vec<(Fault, TriggerCounter)>,
    /// The faults whose request has been sent.
    armed: Vec<Armed>,
    /// The application that last sent a request on each link, by relay and member.
    applications: BTreeMap<(NodeId, NodeId), NodeId>,
    /// The ids of the logged watch events that are still in flight.
    events_in_flight: BTreeSet<u64>,
    pub log: Log,
}

struct Armed {
    fault: Fault,
    relay: NodeId,
    member: NodeId,
    /// The name of the reply's message.
    reply: &'static str,
    since: Time,
}

impl Injector {
    pub fn new(faults: Vec<Fault>, front_end: &'static dyn FrontEnd, info: Arc<ClusterInfo>) -> Injector {
        let faults = faults.into_iter().map(|fault| (fault, TriggerCounter::default())).collect();
        let log = Log { member_count: info.members.len(), ..Log::default() };
        Injector {
            front_end,
            info,
            faults,
            armed: Vec::new(),
            applications: BTreeMap::new(),
            events_in_flight: BTreeSet::new(),
            log,
        }
    }

    /// Notes a request that `relay` has just been given.
    pub fn observe(&mut self, relay: NodeId, summary: &RequestSummary, now: Time) {
        let RequestSummary { application, member, reply, is_write, expires_after, .. } = *summary;
        self.applications.insert((relay, member), application);

        let roster = &self.info.roster;
        let read = Request::new(roster.name(application), &summary.operation, &summary.key);
        let request = Request { member: roster.name(member).to_owned(), sent_at: now, is_write, expires_after, ..read };
        for (fault, counter) in &mut self.faults {
            if counter.is_due(&fault.trigger, &request) {
                self.armed.push(Armed { fault: fault.clone(), relay, member, reply, since: now });
            }
        }
        if self.log.requests.len() < MAX_LOGGED_REQUESTS {
            self.log.requests.push(request);
        }
    }

    /// Notes the watch events that members have just sent. Must be called after each step of the engine.
    pub fn observe_events(&mut self, engine: &dyn Engine) {
        let known = std::mem::take(&mut self.events_in_flight);
        for ((relay, member), application) in self.applications.clone() {
            for event in self.front_end.watch_events(engine.world(), member, relay) {
                self.events_in_flight.insert(event.id);
                if known.contains(&event.id) {
                    continue;
                }

                let summary = RequestSummary {
                    application,
                    member,
                    operation: WATCH_EVENT.to_owned(),
                    key: event.key,
                    is_write: false,
                    reply: "",
                    expires_after: None,
                };
                self.observe(relay, &summary, engine.position().time);
            }
        }
    }

    /// Returns the script lines of a fault that is due now. Must be called after each request and each event.
    pub fn take_due(&mut self, engine: &dyn Engine) -> Option<String> {
        let (index, reply_delay) =
            self.armed.iter().enumerate().find_map(|(index, armed)| Some((index, armed.due(engine)?)))?;
        let Armed { fault, relay, member, .. } = self.armed.remove(index);

        let roster = &self.info.roster;
        let members: Vec<&str> = self.info.members.iter().map(|member| roster.name(*member)).collect();
        let leader = engine.leader().map(|leader| roster.name(leader));
        let site =
            Site { relay: roster.name(relay), member: roster.name(member), members: &members, leader, reply_delay };
        let script = fault.script(&site)?;

        // This fault may destroy the replies that others wait for, and they would hit a later request instead.
        self.armed.clear();
        self.log.injections.push(Injection { fault, position: self.log.requests.len(), at: engine.position().time });
        Some(script)
    }
}

impl Armed {
    /// If the fault is due, returns the time until the reply arrives.
    ///
    /// The reply is the first one that the member sends to the relay after it has received the request. With concurrent
    /// requests on one connection, that may be the reply to another of them.
    fn due(&self, engine: &dyn Engine) -> Option<Span> {
        if !self.fault.kind.waits_for_reply() {
            return Some(Span::ZERO);
        }
        let (now, messages) = (engine.position().time, engine.in_flight_messages());
        let on_link = |from, to| messages.iter().filter(move |message| (message.from, message.to) == (from, to));
        if on_link(self.relay, self.member).any(|message| message.sent_at <= self.since) {
            return None;
        }
        let mut new_messages = on_link(self.member, self.relay).filter(|message| message.sent_at == now);
        let reply = new_messages.find(|message| message.script_name.split(' ').next() == Some(self.reply))?;
        Some(reply.arrives_at.map_or(Span::ZERO, |at| at.since(now)))
    }
}
