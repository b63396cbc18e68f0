//! The queue of requests to one worker. At most one is in flight. A request that only moves the clock replaces any
//! queued one of that kind; user commands are never dropped.

use std::collections::VecDeque;

use worker_api::Request;

#[derive(Debug, Default)]
pub struct RequestQueue {
    waiting: VecDeque<Request>,
    in_flight: Option<(u64, Request)>,
    last_number: u64,
}

impl RequestQueue {
    pub fn push(&mut self, request: Request) {
        if is_clock_move(&request) {
            self.waiting.retain(|other| !is_clock_move(other));
        }
        self.waiting.push_back(request);
    }

    pub fn is_idle(&self) -> bool {
        self.in_flight.is_none() && self.waiting.is_empty()
    }

    /// Returns the request that is waiting for its final reply.
    pub fn in_flight(&self) -> Option<&Request> {
        self.in_flight.as_ref().map(|(_, request)| request)
    }

    /// Numbers the next request and marks it as in flight. Returns `None` if one is already in flight.
    pub fn start_next(&mut self) -> Option<(u64, Request)> {
        if self.in_flight.is_some() {
            return None;
        }
        let request = self.waiting.pop_front()?;
        self.last_number += 1;
        self.in_flight = Some((self.last_number, request.clone()));
        Some((self.last_number, request))
    }

    /// Returns the in-flight request if it has this `number`. A final reply completes it.
    pub fn on_reply(&mut self, number: u64, is_last: bool) -> Option<Request> {
        self.in_flight.as_ref().filter(|(expected, _)| *expected == number)?;
        let entry = if is_last { self.in_flight.take() } else { self.in_flight.clone() };
        entry.map(|(_, request)| request)
    }
}

fn is_clock_move(request: &Request) -> bool {
    matches!(request, Request::Advance { .. } | Request::Seek { .. } | Request::RunUntil { .. })
}

#[cfg(test)]
mod tests {
    use describe::Time;
    use worker_api::frame::Position;

    use super::*;

    fn act(line: &str) -> Request {
        Request::Execute { at: Position::default(), line: line.into() }
    }

    #[test]
    fn a_clock_move_replaces_the_queued_one() {
        let mut queue = RequestQueue::default();
        queue.push(Request::Advance { to: Time(1) });
        queue.push(act("crash n1"));
        queue.push(Request::Advance { to: Time(2) });
        let (number, first) = queue.start_next().unwrap();
        assert_eq!(first, act("crash n1"));
        assert_eq!(queue.start_next(), None, "a request is in flight");
        assert_eq!(queue.on_reply(number, true), Some(act("crash n1")));
        assert_eq!(queue.start_next().unwrap().1, Request::Advance { to: Time(2) });
    }

    #[test]
    fn commands_keep_their_order() {
        let mut queue = RequestQueue::default();
        queue.push(act("crash n1"));
        queue.push(act("crash n2"));
        let (number, _) = queue.start_next().unwrap();
        queue.on_reply(number, true);
        assert_eq!(queue.start_next().unwrap().1, act("crash n2"));
    }

    #[test]
    fn replies_are_matched_by_number() {
        let mut queue = RequestQueue::default();
        queue.push(Request::Script);
        let (number, _) = queue.start_next().unwrap();
        assert_eq!(queue.on_reply(number + 1, true), None);
        assert_eq!(
            queue.on_reply(number, false),
            Some(Request::Script),
            "a progress reply does not complete the request"
        );
        assert!(!queue.is_idle());
        assert_eq!(queue.on_reply(number, true), Some(Request::Script));
        assert!(queue.is_idle());
    }
}
