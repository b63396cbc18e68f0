//! Logs the requests of real clients, and decides when the faults of `netsplit test` are due.

use engine::Engine;
use fault_search::{Fault, Injection, Log, Request, Site, TriggerCounter};
use sim::{NodeId, Roster, Span, Time};

use crate::RequestSummary;

/// Later requests are not logged, so no fault is derived from them.
const MAX_LOGGED_REQUESTS: usize = 100_000;

pub(crate) struct Injector {
    faults: Vec<(Fault, TriggerCounter)>,
    /// The faults whose request has been sent.
    armed: Vec<Armed>,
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
    pub fn new(faults: Vec<Fault>) -> Injector {
        let faults = faults.into_iter().map(|fault| (fault, TriggerCounter::default())).collect();
        Injector { faults, armed: Vec::new(), log: Log::default() }
    }

    /// Notes a request that `relay` has just been given.
    pub fn observe(&mut self, relay: NodeId, summary: &RequestSummary, roster: &Roster<()>, now: Time) {
        let RequestSummary { application, member, reply, is_write, expires_after, .. } = *summary;
        let read = Request::new(roster.name(application), &summary.operation, &summary.key);
        let request = Request { is_write, expires_after, ..read };
        for (fault, counter) in &mut self.faults {
            if counter.is_due(&fault.trigger, &request) {
                self.armed.push(Armed { fault: fault.clone(), relay, member, reply, since: now });
            }
        }
        if self.log.requests.len() < MAX_LOGGED_REQUESTS {
            self.log.requests.push(request);
        }
    }

    /// Returns the script lines of a fault that is due now. Must be called after each request and each event.
    pub fn take_due(&mut self, engine: &dyn Engine, roster: &Roster<()>) -> Option<String> {
        let (index, reply_delay) =
            self.armed.iter().enumerate().find_map(|(index, armed)| Some((index, armed.due(engine)?)))?;
        let Armed { fault, relay, member, .. } = self.armed.remove(index);
        let leader = engine.leader().map(|leader| roster.name(leader));
        let site = Site { relay: roster.name(relay), member: roster.name(member), leader, reply_delay };
        let script = fault.script(&site)?;
        // This fault may destroy the replies that others wait for, and they would hit a later request instead.
        self.armed.clear();
        self.log.injections.push(Injection { fault, position: self.log.requests.len() });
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
