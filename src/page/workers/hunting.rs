//! "Find me a bug": several engines run seeds at once, and one of them makes small what was found. The page hears how far
//! they have come.

use std::cell::RefCell;
use std::ops::Range;
use std::rc::{Rc, Weak};

use text::Text;
use worker_api::fuzz::{Counterexample, FuzzTarget};
use worker_api::fuzz_stats::FuzzStats;
use worker_api::seed_queue::SeedQueue;
use worker_api::{Diagnostic, Reply, Request};

use super::engine::Engine;
use crate::animation::performance_now;
use crate::browser::site::FULL_WORKER;
use crate::browser::translation::Language;

/// Seeds after which a hunt ends by itself.
const SEEDS: u64 = 100_000;
/// Seeds that a hunter is given at once.
const PART: u64 = 16;
const MOST_HUNTERS: f64 = 8.0;
/// The chrome is told at most every so many milliseconds.
const TELL_EVERY: f64 = 125.0;

/// How far a hunt has come.
#[derive(Clone, Debug, PartialEq)]
pub struct Hunted {
    pub quarry: FuzzTarget,
    pub from: u64,
    /// All before this one were run.
    pub upto: u64,
    pub hunters: usize,
    pub seconds: f64,
    pub tally: FuzzStats,
    pub stand: Stand,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Stand {
    Seeking,
    /// A seed violates something, and its run is made small.
    Shrinking {
        seed: u64,
        attempts: u32,
        find: Option<Rc<Counterexample>>,
    },
    /// It was made as small as it goes, or enough of it.
    Found(Rc<Counterexample>),
    Nothing,
    Stopped,
    Refused(Diagnostic),
    Failed,
}

impl Hunted {
    pub fn translate(&mut self, language: &Language) {
        match &mut self.stand {
            Stand::Found(find) | Stand::Shrinking { find: Some(find), .. } => language.translate(Rc::make_mut(find)),
            Stand::Refused(problem) => language.translate(problem),
            _ => {}
        }
        let milestones = std::mem::take(&mut self.tally.milestones).into_iter().map(|(name, runs)| {
            let mut name = Text::key(name);
            language.translate(&mut name);
            (name.to_string(), runs)
        });
        self.tally.milestones = milestones.collect();
    }
}

impl Stand {
    pub fn is_over(&self) -> bool {
        !matches!(self, Stand::Seeking | Stand::Shrinking { .. })
    }
}

pub struct Hunting {
    me: Weak<Hunting>,
    hunt: RefCell<Option<Hunt>>,
    report: Box<dyn Fn(Hunted)>,
}

struct Hunt {
    quarry: FuzzTarget,
    from: u64,
    seeds: SeedQueue,
    posts: Vec<Post>,
    hunters: usize,
    /// When it began; when its last seed was run.
    began: f64,
    sought: Option<f64>,
    stand: Stand,
    told: f64,
    untold: bool,
}

/// An engine that hunts, and the seeds that it has yet to run.
struct Post {
    engine: Engine,
    part: Option<Range<u64>>,
}

impl Hunting {
    pub fn new(report: impl Fn(Hunted) + 'static) -> Rc<Hunting> {
        Rc::new_cyclic(|me| Hunting { me: me.clone(), hunt: RefCell::default(), report: Box::new(report) })
    }

    pub fn start(&self, quarry: FuzzTarget, from: u64) {
        let posts = (0..workers()).filter_map(|place| {
            let me = self.me.clone();
            let engine = Engine::start(FULL_WORKER, move |bytes| {
                if let Some(hunting) = me.upgrade() {
                    hunting.hear(place, &bytes);
                }
            });
            Some(Post { engine: engine?, part: None })
        });
        let posts: Vec<Post> = posts.collect();
        let mut hunt = Hunt {
            quarry,
            from,
            seeds: SeedQueue::new(from..from.saturating_add(SEEDS)),
            hunters: posts.len(),
            stand: if posts.is_empty() { Stand::Failed } else { Stand::Seeking },
            posts,
            began: performance_now(),
            sought: None,
            told: 0.0,
            untold: false,
        };
        hunt.send_out();
        (self.report)(hunt.told(performance_now()));
        *self.hunt.borrow_mut() = Some(hunt);
    }

    /// Ends it at once; what was found is kept as small as it is.
    pub fn stop(&self) {
        if let Some(hunt) = &mut *self.hunt.borrow_mut() {
            hunt.stand = match &hunt.stand {
                Stand::Shrinking { find: Some(find), .. } => Stand::Found(find.clone()),
                stand if stand.is_over() => return,
                _ => Stand::Stopped,
            };
            hunt.sought.get_or_insert(performance_now());
            hunt.untold = true;
        }
        self.look_after(0.0);
    }

    fn hear(&self, place: usize, bytes: &[u8]) {
        if let Some(hunt) = &mut *self.hunt.borrow_mut() {
            hunt.hear(place, bytes);
        }
        self.tell();
    }

    /// What was told is told in another language.
    pub fn tell_again(&self) {
        if let Some(hunt) = &mut *self.hunt.borrow_mut() {
            hunt.untold = true;
        }
    }

    /// Called each animation frame.
    pub fn look_after(&self, milliseconds: f64) {
        if let Some(hunt) = &mut *self.hunt.borrow_mut() {
            let mut dead = false;
            for post in &mut hunt.posts {
                dead |= post.engine.is_dead(milliseconds);
            }
            if dead && !hunt.stand.is_over() {
                hunt.stand = Stand::Failed;
                hunt.untold = true;
            }
            if hunt.stand.is_over() {
                hunt.posts.clear();
            }
        }
        self.tell();
    }

    fn tell(&self) {
        let now = performance_now();
        let told = self.hunt.borrow_mut().as_mut().and_then(|hunt| {
            let due = hunt.untold && (hunt.stand.is_over() || now - hunt.told >= TELL_EVERY);
            due.then(|| {
                (hunt.told, hunt.untold) = (now, false);
                hunt.told(now)
            })
        });
        if let Some(told) = told {
            (self.report)(told);
        }
    }
}

/// One is left to the page, and one to its run.
fn workers() -> usize {
    let cores = web_sys::window().map_or(1.0, |window| window.navigator().hardware_concurrency());
    (cores - 1.0).clamp(1.0, MOST_HUNTERS) as usize
}

impl Hunt {
    fn told(&self, now: f64) -> Hunted {
        Hunted {
            quarry: self.quarry.clone(),
            from: self.from,
            upto: self.seeds.merged_until(),
            hunters: self.hunters,
            seconds: (self.sought.unwrap_or(now) - self.began) / 1_000.0,
            tally: self.seeds.stats().clone(),
            stand: self.stand.clone(),
        }
    }

    fn hear(&mut self, place: usize, bytes: &[u8]) {
        let Some(post) = self.posts.get_mut(place) else { return };
        let Some((_, reply)) = post.engine.take(bytes) else {
            // Fetching the hunters is no hunting.
            if self.seeds.merged_until() == self.from {
                self.began = performance_now();
            }
            return;
        };
        if self.stand.is_over() {
            return;
        }
        self.untold = true;
        match reply {
            Reply::FuzzBatch(tried) => {
                let given = post.part.take().unwrap_or_default();
                let upto = tried.seeds.end;
                self.seeds.record_batch(tried.seeds, tried.stats, tried.has_violation);
                post.part = self.seeds.remainder(upto..given.end);
                if self.stand == Stand::Seeking && self.seeds.is_finished() {
                    self.sought = Some(performance_now());
                    self.shrink(place);
                } else {
                    self.send_out();
                }
            }
            Reply::ShrinkProgress { attempts, counterexample: find } => {
                self.stand = Stand::Shrinking { seed: find.seed, attempts, find: Some(Rc::from(find)) };
            }
            Reply::Shrunk(Some(find)) => self.stand = Stand::Found(Rc::from(find)),
            // A run that violates something does so again.
            Reply::Shrunk(None) => self.stand = Stand::Failed,
            Reply::Error(problem) => self.stand = Stand::Refused(problem),
            // Nothing else was asked.
            _ => {}
        }
    }

    /// Gives whoever has nothing to do the next seeds.
    fn send_out(&mut self) {
        if self.stand != Stand::Seeking {
            return;
        }
        for post in self.posts.iter_mut().filter(|post| post.engine.is_free()) {
            post.part = post.part.take().or_else(|| self.seeds.take(PART));
            if let Some(seeds) = &post.part {
                post.engine.ask(Request::Fuzz { target: self.quarry.clone(), seeds: seeds.clone() });
            }
        }
    }

    /// All seeds that matter have been run: the smallest that violates something, if any, is made small.
    fn shrink(&mut self, place: usize) {
        self.stand = match self.seeds.failing_seed() {
            None => Stand::Nothing,
            Some(seed) => {
                self.posts[place].engine.ask(Request::Shrink { target: self.quarry.clone(), seed });
                Stand::Shrinking { seed, attempts: 0, find: None }
            }
        };
    }
}
