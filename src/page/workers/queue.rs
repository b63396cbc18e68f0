//! What waits to be asked of an engine. One request is out at a time; what only moves the clock is superseded by the
//! next of its kind, and what a person did never is.

use std::collections::VecDeque;

use worker_api::Request;

#[derive(Debug, Default)]
pub struct Queue {
    waiting: VecDeque<Request>,
    out: Option<(u64, Request)>,
    last_number: u64,
}

impl Queue {
    pub fn push(&mut self, request: Request) {
        if moves_the_clock(&request) {
            self.waiting.retain(|other| !moves_the_clock(other));
        }
        self.waiting.push_back(request);
    }

    pub fn is_idle(&self) -> bool {
        self.out.is_none() && self.waiting.is_empty()
    }

    /// What was asked and has no last answer yet.
    pub fn out(&self) -> Option<&Request> {
        self.out.as_ref().map(|(_, request)| request)
    }

    /// The next request to send, if none is out; it gets a number.
    pub fn next(&mut self) -> Option<(u64, Request)> {
        if self.out.is_some() {
            return None;
        }
        let request = self.waiting.pop_front()?;
        self.last_number += 1;
        self.out = Some((self.last_number, request.clone()));
        Some((self.last_number, request))
    }

    /// The request that an answer belongs to; none if nothing of that number is out.
    pub fn answered(&mut self, number: u64, is_last: bool) -> Option<Request> {
        self.out.as_ref().filter(|(expected, _)| *expected == number)?;
        let answered = if is_last { self.out.take() } else { self.out.clone() };
        answered.map(|(_, request)| request)
    }
}

fn moves_the_clock(request: &Request) -> bool {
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
    fn the_newest_move_of_the_clock_wins() {
        let mut queue = Queue::default();
        queue.push(Request::Advance { to: Time(1) });
        queue.push(act("crash n1"));
        queue.push(Request::Advance { to: Time(2) });
        let (number, first) = queue.next().unwrap();
        assert_eq!(first, act("crash n1"));
        assert_eq!(queue.next(), None, "one is out");
        assert_eq!(queue.answered(number, true), Some(act("crash n1")));
        assert_eq!(queue.next().unwrap().1, Request::Advance { to: Time(2) });
    }

    #[test]
    fn acts_keep_their_order() {
        let mut queue = Queue::default();
        queue.push(act("crash n1"));
        queue.push(act("crash n2"));
        let (number, _) = queue.next().unwrap();
        queue.answered(number, true);
        assert_eq!(queue.next().unwrap().1, act("crash n2"));
    }

    #[test]
    fn a_strange_answer_is_told_apart() {
        let mut queue = Queue::default();
        queue.push(Request::Script);
        let (number, _) = queue.next().unwrap();
        assert_eq!(queue.answered(number + 1, true), None);
        assert_eq!(queue.answered(number, false), Some(Request::Script), "it says how far it has come");
        assert!(!queue.is_idle());
        assert_eq!(queue.answered(number, true), Some(Request::Script));
        assert!(queue.is_idle());
    }
}
