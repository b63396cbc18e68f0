//! All that a page asks of its engines: a person's run, and what takes long and needs none, hunts and causes. Several engines may
//! work at once; only who runs something keeps anything between requests.

use engine::play;
use engine::script::Script;
use engine::system::{RecordOptions, Systems};
use worker_api::why::WhyRequest;
use worker_api::{Diagnostic, Reply, Request};

use crate::hunting;
use crate::session::Session;
use crate::why::inquire;

/// Tells what is known so far about a cause, and then all.
fn why(systems: Systems, inquiry: &WhyRequest, tell: &mut dyn FnMut(Reply)) -> Result<Reply, Diagnostic> {
    let played = play::play(systems, &Script::parse(&inquiry.script)?, RecordOptions::default())?;
    let answer = inquire(played, inquiry.at, &inquiry.question, &mut |answer| {
        tell(Reply::WhyProgress(Box::new(answer.clone())));
        true
    });
    answer.map(|answer| Reply::Explanation(Box::new(answer)))
}

pub struct Worker {
    session: Session,
    systems: Systems,
    /// Microseconds since some beginning.
    clock: Box<dyn Fn() -> u64>,
}

impl Worker {
    pub fn new(systems: Systems, clock: impl Fn() -> u64 + 'static) -> Worker {
        Worker { session: Session::new(systems), systems, clock: Box::new(clock) }
    }

    /// The last of the replies to a request; what is told before it says how far the work has come.
    pub fn answer(&mut self, request: Request, tell: &mut dyn FnMut(Reply)) -> Reply {
        let answer = match request {
            Request::Fuzz { target: quarry, seeds } => hunting::attempt(self.systems, &quarry, seeds, &*self.clock),
            Request::Shrink { target: quarry, seed } => {
                hunting::shrink(self.systems, &quarry, seed, &*self.clock, tell)
            }
            Request::Why { request: inquiry } => why(self.systems, &inquiry, tell),
            request => return self.session.answer(request),
        };
        answer.unwrap_or_else(Reply::Error)
    }
}
