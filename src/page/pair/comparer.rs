//! Another program is asked what differs between two runs, again and again as their clock goes on.

use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;

use gloo::timers::callback::Interval;
use worker_api::comparison::{ComparisonReply, ComparisonRequest, RunDiff};
use worker_api::encode;
use yew::{UseStateSetter, hook, use_effect_with, use_state};

use super::half::Half;
use crate::animation::performance_now;
use crate::driver::Driver;
use crate::workers::beside::{self, Asked};

const LOOK_MS: u32 = 400;
/// Each answer plays both runs from their start. While they play on the screen, it rests so many times as long as that took.
const REST: f64 = 4.0;

#[derive(Clone, Copy)]
enum Work {
    Since(f64),
    RestsUntil(f64),
}

struct Comparer {
    runs: [Rc<Driver>; 2],
    program: OnceCell<Asked>,
    last: RefCell<Option<ComparisonRequest>>,
    work: Rc<Cell<Work>>,
    found: UseStateSetter<Option<RunDiff>>,
}

impl Comparer {
    fn look(&self) {
        let now = performance_now();
        let is_free = matches!(self.work.get(), Work::RestsUntil(until) if now >= until || !self.runs[0].is_playing());
        let scripts = self.runs.each_ref().map(|run| run.script().to_string());
        if !is_free || scripts.iter().any(String::is_empty) {
            return;
        }
        let question = ComparisonRequest::Diff { scripts, until: self.runs[0].position().time };
        if self.last.replace(Some(question.clone())).as_ref() != Some(&question) {
            self.work.set(Work::Since(now));
            self.ask(&encode(&question));
        }
    }

    fn ask(&self, question: &[u8]) {
        if let Some(program) = self.program.get() {
            return program.ask(question);
        }
        let (work, found) = (self.work.clone(), self.found.clone());
        let hear = move |finding| {
            if let Work::Since(began) = work.get() {
                let now = performance_now();
                work.set(Work::RestsUntil(now + REST * (now - began)));
            }
            found.set(if let ComparisonReply::Diff(difference) = finding { Some(*difference) } else { None });
        };
        self.program.get_or_init(|| beside::ask(question, hear));
    }
}

/// The last answer, in the engines' own words; it says up to when it is.
#[hook]
pub fn use_difference(halves: &[Half; 2]) -> Option<RunDiff> {
    let found = use_state(|| None);
    let (runs, setter) = (halves.each_ref().map(|half| half.driver.clone()), found.setter());
    use_effect_with((), move |()| {
        let work = Rc::new(Cell::new(Work::RestsUntil(0.0)));
        let comparer = Comparer { runs, program: OnceCell::new(), last: RefCell::default(), work, found: setter };
        let looking = Interval::new(LOOK_MS, move || comparer.look());
        move || drop(looking)
    });
    (*found).clone()
}
