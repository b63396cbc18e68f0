//! "Why?": an engine beside the one that runs makes the same run without each cause.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use worker_api::why::{Explanation, WhyRequest};
use worker_api::{Diagnostic, Reply, Request};

use super::engine::Engine;
use crate::browser::site::FULL_WORKER;

/// How far an inquiry has come.
#[derive(Clone, Debug, PartialEq)]
pub enum Found {
    /// More will follow.
    So(Box<Explanation>),
    All(Box<Explanation>),
    Nothing(Diagnostic),
}

type Hear = Rc<dyn Fn(Found)>;

struct Work {
    engine: Engine,
    hear: Hear,
}

/// Answers one inquiry at a time; its engine stays for the next.
pub struct Inquirer {
    me: Weak<Inquirer>,
    work: RefCell<Option<Work>>,
}

impl Inquirer {
    pub fn new() -> Rc<Inquirer> {
        Rc::new_cyclic(|me| Inquirer { me: me.clone(), work: RefCell::default() })
    }

    pub fn begin(&self, inquiry: WhyRequest, hear: impl Fn(Found) + 'static) {
        let hear: Hear = Rc::new(hear);
        let idle = self.work.take().filter(|work| work.engine.is_free());
        let engine = idle.map(|work| work.engine).or_else(|| {
            let me = self.me.clone();
            Engine::start(FULL_WORKER, move |bytes| me.upgrade().into_iter().for_each(|inquirer| inquirer.take(&bytes)))
        });
        let Some(mut engine) = engine else {
            return hear(Found::Nothing(Diagnostic::new("the simulator did not start", "reload the page")));
        };
        engine.ask(Request::Why { request: inquiry });
        *self.work.borrow_mut() = Some(Work { engine, hear });
    }

    /// What is known stays.
    pub fn stop(&self) {
        *self.work.borrow_mut() = None;
    }

    /// Called each animation frame: of an engine that died it is said so.
    pub fn look_after(&self, milliseconds: f64) {
        let is_dead = self.work.borrow_mut().as_mut().is_some_and(|work| work.engine.is_dead(milliseconds));
        if is_dead && let Some(work) = self.work.take().filter(|work| !work.engine.is_free()) {
            (work.hear)(Found::Nothing(Diagnostic::new("the simulator crashed", "ask about an earlier moment")));
        }
    }

    fn take(&self, bytes: &[u8]) {
        let heard =
            self.work.borrow_mut().as_mut().and_then(|work| Some((work.engine.take(bytes)?.1, work.hear.clone())));
        match heard {
            Some((Reply::WhyProgress(answer), hear)) => hear(Found::So(answer)),
            Some((Reply::Explanation(answer), hear)) => hear(Found::All(answer)),
            Some((Reply::Error(problem), hear)) => hear(Found::Nothing(problem)),
            _ => {}
        }
    }
}
