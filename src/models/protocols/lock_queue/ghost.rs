//! Ghost state: the history that properties need and that no single state contains.

use std::collections::VecDeque;

use litemap::LiteMap;
use machines::key_value::Word;
use machines::lock_table::{EndReason, RequestId};
use sim::{ChunkedMap, NodeId, Observation, Span, TraceEvent};
use text::{Text, text};

use super::LockQueue;

/// One lock as a restarted server finds it: the holder with its token, and the wait queue.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
#[inspect(name = "Found")]
pub struct RecoveredLock {
    pub resource: Word,
    pub grant: Option<(RequestId, u64)>,
    #[inspect(name = "line")]
    pub waiters: Vec<RequestId>,
}

/// Events that nodes report to the ghost state. The server reports a change only once it is durable and visible.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output {
    Enqueued {
        request: RequestId,
        resource: Word,
    },
    Dequeued {
        request: RequestId,
    },
    /// The table after a restart. It may contain changes that became durable but were never reported.
    Recovered {
        locks: Vec<RecoveredLock>,
    },
    Offered {
        request: RequestId,
        resource: Word,
        token: u64,
        in_order: bool,
    },
    Held {
        resource: Word,
        token: u64,
    },
    Ended {
        resource: Word,
        token: u64,
        how: EndReason,
        request_token: u64,
    },
    LeaseExpired {
        token: u64,
        lasted: Span,
        term: Span,
    },
    /// The client was notified that its request timed out or was cancelled.
    EndReported {
        request: RequestId,
    },
    /// A client sent a write, `overdue` after its local lease expired (zero if it had not).
    WriteSent {
        token: u64,
        overdue: Span,
    },
    /// The resource accepted a write.
    Accepted {
        client: NodeId,
        token: u64,
    },
    Refused {
        token: u64,
    },
}

const MAX_RECENT_REQUESTS: usize = 256;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct RequestRecord {
    request: RequestId,
    was_queued: bool,
    token: Option<u64>,
    was_ended: bool,
}

/// The ghost state of a run. The counters show whether each property has been exercised.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    requests: VecDeque<RequestRecord>,
    /// A duplicate can be delayed for any time, so no request is forgotten.
    earlier_requests: ChunkedMap<RequestId, RequestRecord>,
    /// The wait queue of each lock, in table order.
    wait_queues: LiteMap<Word, VecDeque<RequestId>>,
    /// Grants that have not ended.
    active_grants: LiteMap<Word, (RequestId, u64)>,
    newest_tokens: LiteMap<Word, u64>,
    highest_accepted: LiteMap<NodeId, (u64, NodeId)>,
    pub offers: u64,
    pub fifo_grants: u64,
    pub releases: u64,
    pub ended_requests: u64,
    pub expired_leases: u64,
    pub writes: u64,
    pub accepted: u64,
    pub refused: u64,
    pub stale_accepted: u64,
    /// The first violation of each kind, as a message.
    pub double_grant: Option<Text>,
    pub token_regression: Option<Text>,
    pub stale_release: Option<Text>,
    pub fifo_violation: Option<Text>,
    pub served_twice: Option<Text>,
    pub granted_after_end: Option<Text>,
    pub stale_write: Option<(Text, NodeId, NodeId)>,
    pub early_expiry: Option<Text>,
    pub write_after_expiry: Option<(Text, NodeId)>,
}

impl Ghost {
    pub fn observe(&mut self, observation: &Observation<'_, LockQueue>) {
        if let TraceEvent::Output { output } = observation.event {
            self.on_output(observation.node, output);
        }
    }

    /// Records an event reported by `node`.
    pub fn on_output(&mut self, node: NodeId, output: &Output) {
        match output {
            Output::Enqueued { request, resource } => self.on_enqueued(*request, resource),
            Output::Dequeued { request } => self.dequeue(*request),
            Output::Recovered { locks } => self.on_recovered(locks),
            Output::Offered { request, resource, token, in_order } => {
                self.on_offered(*request, resource, *token, *in_order);
            }
            Output::Held { .. } => {}
            Output::Ended { resource, token, how, request_token } => {
                self.on_ended(resource, *token, *how, *request_token)
            }
            Output::LeaseExpired { token, lasted, term } => {
                self.expired_leases += 1;
                if lasted < term && self.early_expiry.is_none() {
                    self.early_expiry = Some(text!("the {term} lease of token {token} expired after only {lasted}"));
                }
            }
            Output::EndReported { request } => {
                self.ended_requests += 1;
                self.requests(*request).was_ended = true;
            }
            Output::WriteSent { token, overdue } => {
                self.writes += 1;
                if *overdue > Span::ZERO && self.write_after_expiry.is_none() {
                    let message = text!(
                        "a write with token {token} was sent {overdue} after the lease ran out on the client's clock"
                    );
                    self.write_after_expiry = Some((message, node));
                }
            }
            Output::Accepted { client, token } => self.on_accepted(node, *client, *token),
            Output::Refused { .. } => self.refused += 1,
        }
    }

    fn requests(&mut self, request: RequestId) -> &mut RequestRecord {
        let index = self.requests.iter().position(|requests| requests.request == request).unwrap_or_else(|| {
            if self.requests.len() == MAX_RECENT_REQUESTS
                && let Some(oldest) = self.requests.pop_front()
            {
                self.earlier_requests.insert(oldest.request, oldest);
            }

            let new = RequestRecord { request, was_queued: false, token: None, was_ended: false };
            self.requests.push_back(self.earlier_requests.get(request).copied().unwrap_or(new));
            self.requests.len() - 1
        });
        &mut self.requests[index]
    }

    fn dequeue(&mut self, request: RequestId) {
        for (_, waiters) in self.wait_queues.iter_mut() {
            if let Some(index) = waiters.iter().position(|other| *other == request) {
                waiters.remove(index);
            }
        }
    }

    fn on_recovered(&mut self, locks: &[RecoveredLock]) {
        for RecoveredLock { resource, grant, waiters } in locks {
            self.wait_queues.insert(resource.clone(), waiters.iter().copied().collect());
            self.active_grants.remove(resource);
            for request in waiters {
                self.requests(*request).was_queued = true;
            }
            if let Some((request, token)) = *grant {
                self.active_grants.insert(resource.clone(), (request, token));
                self.requests(request).token = Some(token);
                let newest_tokens = self.newest_tokens.entry(resource.clone()).or_default();
                *newest_tokens = token.max(*newest_tokens);
            }
        }
    }

    fn on_enqueued(&mut self, request: RequestId, resource: &Word) {
        let requests = self.requests(request);
        let is_duplicate = std::mem::replace(&mut requests.was_queued, true) || requests.token.is_some();
        if is_duplicate && self.served_twice.is_none() {
            self.served_twice = Some(text!("request {request} was queued twice"));
        }
        self.wait_queues.entry(resource.clone()).or_default().push_back(request);
    }

    fn on_offered(&mut self, request: RequestId, resource: &Word, token: u64, in_order: bool) {
        self.offers += 1;
        let requests = self.requests(request);
        let (previous_token, was_ended) = (requests.token.replace(token), requests.was_ended);
        if let Some(previous_token) = previous_token.filter(|_| self.served_twice.is_none()) {
            self.served_twice =
                Some(text!("request {request} was granted twice, with tokens {previous_token} and {token}"));
        }
        if was_ended && self.granted_after_end.is_none() {
            self.granted_after_end =
                Some(text!("request {request} was granted token {token} after it had timed out or been cancelled"));
        }
        if in_order && let Some(first) = self.wait_queues.get(resource).and_then(VecDeque::front).copied() {
            self.fifo_grants += 1;
            if first != request && self.fifo_violation.is_none() {
                self.fifo_violation = Some(text!("request {request} was granted before the earlier request {first}"));
            }
        }
        self.dequeue(request);
        if let Some((holder, active_token)) = self.active_grants.insert(resource.clone(), (request, token))
            && self.double_grant.is_none()
        {
            self.double_grant = Some(text!(
                "lock \"{resource}\" was granted to request {request} (token {token}) while request {holder} held it (token {active_token})",
                resource = Text::verbatim(resource)
            ));
        }
        let newest_tokens = self.newest_tokens.entry(resource.clone()).or_default();
        if token <= *newest_tokens && self.token_regression.is_none() {
            self.token_regression = Some(text!(
                "lock \"{resource}\" was granted with token {token} after token {newest_tokens}",
                resource = Text::verbatim(resource)
            ));
        }
        *newest_tokens = token.max(*newest_tokens);
    }

    fn on_ended(&mut self, resource: &Word, token: u64, how: EndReason, request_token: u64) {
        if self.active_grants.get(resource).is_some_and(|(_, active_token)| *active_token == token) {
            self.active_grants.remove(resource);
        }
        if how != EndReason::Released {
            return;
        }
        self.releases += 1;
        if request_token != token && self.stale_release.is_none() {
            self.stale_release = Some(text!(
                "a release with token {request_token} freed lock \"{resource}\", which was held with token {token}",
                resource = Text::verbatim(resource)
            ));
        }
    }

    fn on_accepted(&mut self, resource: NodeId, client: NodeId, token: u64) {
        self.accepted += 1;
        let (highest_accepted, by) = self.highest_accepted.get(&resource).copied().unwrap_or((0, client));
        if token < highest_accepted {
            self.stale_accepted += 1;
            if self.stale_write.is_none() {
                let message = text!("a write with token {token} was accepted after one with token {highest_accepted}");
                self.stale_write = Some((message, client, by));
            }
        } else {
            self.highest_accepted.insert(resource, (token, client));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_duplicate_is_noticed_after_many_other_requests() {
        let mut ghost = Ghost::default();
        let request = |number| RequestId { client: 0, incarnation: 1, number };
        for number in 0..1_000 {
            ghost.on_enqueued(request(number), &"printer".into());
        }
        assert_eq!(ghost.served_twice, None);

        ghost.on_enqueued(request(0), &"printer".into());
        assert!(ghost.served_twice.is_some());
    }
}
