//! The requests that wait for the worker. One that only moves the clock replaces any other of that kind; user commands
//! are never dropped.

use std::collections::VecDeque;

use worker_api::Request;

#[derive(Debug, Default)]
pub struct RequestQueue(VecDeque<Request>);

impl RequestQueue {
    pub fn push(&mut self, request: Request) {
        if is_clock_move(&request) {
            self.0.retain(|other| !is_clock_move(other));
        }
        self.0.push_back(request);
    }

    pub fn pop(&mut self) -> Option<Request> {
        self.0.pop_front()
    }
}

fn is_clock_move(request: &Request) -> bool {
    matches!(request, Request::Advance { .. } | Request::Seek { .. } | Request::RunUntil { .. })
}

#[cfg(test)]
mod tests {
    use describe::Time;
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::frame::Position;

    use super::*;

    fn act(line: &str) -> Request {
        Request::Execute { at: Position::default(), line: line.into() }
    }

    #[wasm_bindgen_test]
    fn a_clock_move_replaces_the_queued_one() {
        let mut queue = RequestQueue::default();
        queue.push(Request::Advance { to: Time(1) });
        queue.push(act("crash n1"));
        queue.push(Request::Advance { to: Time(2) });
        assert_eq!(queue.pop(), Some(act("crash n1")));
        assert_eq!(queue.pop(), Some(Request::Advance { to: Time(2) }));
        assert_eq!(queue.pop(), None);
    }

    #[wasm_bindgen_test]
    fn commands_keep_their_order() {
        let mut queue = RequestQueue::default();
        queue.push(act("crash n1"));
        queue.push(act("crash n2"));
        assert_eq!([queue.pop(), queue.pop()], [Some(act("crash n1")), Some(act("crash n2"))]);
    }
}
