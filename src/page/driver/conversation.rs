//! The engine that runs what is on the screen. Each system has a program of its own, so that another system is another engine;
//! one that dies is followed by one that goes on from the script.

use std::cell::{Cell, RefCell};

use wasm_bindgen_futures::spawn_local;
use worker_api::{Reply, Request, RunSource};

use super::{Driver, Report};
use crate::browser::site;
use crate::words::Words;
use crate::workers::engine::Engine;

#[derive(Default)]
pub struct Conversation {
    pub engine: RefCell<Option<Engine>>,
    system: RefCell<String>,
    /// The script of the branch on screen, from which another engine can go on.
    pub script: RefCell<String>,
    /// An engine has no run yet: what is asked of the one that was on the screen has nothing to be done to.
    pub opening: Cell<bool>,
    /// Counts what was opened: only the newest is waited for.
    turn: Cell<u32>,
    deaths: Cell<u32>,
    /// Engines number their pasts, each from the beginning; here none has another's number.
    pasts_before: Cell<u32>,
}

const DEATHS_ALLOWED: u32 = 4;

impl Driver {
    /// Whose engine runs what is on the screen.
    pub fn system(&self) -> String {
        self.conversation.system.borrow().clone()
    }

    pub fn ask(&self, request: Request) {
        if !self.conversation.opening.get() {
            self.say(request);
        }
    }

    fn say(&self, request: Request) {
        if let Some(engine) = &mut *self.conversation.engine.borrow_mut() {
            engine.ask(request);
        }
    }

    /// Opens a run, with the engine that it needs.
    pub fn open(&self, source: RunSource) {
        let system = match site::system_for(&source) {
            Ok(Some(system)) => system,
            // What names no system is refused by any, with the place where a name should stand.
            Ok(None) if !self.system().is_empty() => self.system(),
            Ok(None) => site::system_for(&site::opening()).ok().flatten().unwrap_or_default(),
            Err(problem) => {
                return self.report(Report::Refused { request: Box::new(Request::Open { source }), problem });
            }
        };
        let conversation = &self.conversation;
        if conversation.engine.borrow().is_none() || *conversation.system.borrow() != system {
            self.start_engine(&system);
        }
        let turn = conversation.turn.get() + 1;
        conversation.turn.set(turn);
        if self.desk.language.knows(&system) {
            return self.say(Request::Open { source });
        }
        // What it says first is told in the page's language already.
        conversation.opening.set(true);
        let me = self.me.clone();
        spawn_local(async move {
            let Some(driver) = me.upgrade() else { return };
            let learnt = driver.desk.language.learn(&system).await;
            if driver.conversation.turn.get() == turn {
                if !learnt {
                    driver.report(Report::Untranslated);
                }
                driver.say(Request::Open { source });
            }
        });
    }

    /// What a newcomer sees first, playing.
    pub fn open_default(&self) {
        self.open(site::opening());
        self.play(true);
    }

    /// From now on everything is said in another language: what is on screen is asked for again.
    pub fn speak(&self, words: &'static Words) {
        self.look(|look| look.words = words);
        self.desk.language.speak(words);
        let (me, system) = (self.me.clone(), self.system());
        spawn_local(async move {
            let Some(driver) = me.upgrade() else { return };
            if !driver.desk.language.knows(&system) && !driver.desk.language.learn(&system).await {
                driver.report(Report::Untranslated);
            }
            if let Some(view) = driver.view() {
                driver.seek(view.frame.at);
                driver.read_again();
                driver.desk.hunting.tell_again();
            }
        });
    }

    fn start_engine(&self, system: &str) {
        let me = self.me.clone();
        let engine = Engine::start(system, move |bytes| {
            if let Some(driver) = me.upgrade() {
                driver.hear(&bytes);
            }
        });
        let conversation = &self.conversation;
        let found = engine.is_some();
        *conversation.engine.borrow_mut() = engine;
        system.clone_into(&mut conversation.system.borrow_mut());
        conversation.opening.set(true);
        conversation.pasts_before.set(self.view().map_or(0, |view| view.timeline.revision));
        self.forget_reading();
        self.report(if found { Report::Starting } else { Report::Dead });
    }

    pub(super) fn number_past(&self, reply: &mut Reply) {
        let revision = match reply {
            Reply::View(view) => &mut view.timeline.revision,
            Reply::Trace(part) => &mut part.revision,
            Reply::History { revision, .. } => revision,
            _ => return,
        };
        *revision += self.conversation.pasts_before.get();
    }

    /// Called each animation frame.
    pub(super) fn look_after_engine(&self, passed: f64) {
        let conversation = &self.conversation;
        let was_awake = {
            let mut engine = conversation.engine.borrow_mut();
            let Some(engine) = engine.as_mut() else { return };
            if !engine.is_dead(passed) {
                return;
            }
            engine.is_awake()
        };
        *conversation.engine.borrow_mut() = None;
        conversation.deaths.set(conversation.deaths.get() + 1);
        self.play(false);
        if conversation.deaths.get() > DEATHS_ALLOWED {
            return self.report(if was_awake { Report::Dead } else { Report::Unreached });
        }
        let text = conversation.script.borrow().clone();
        match self.view() {
            Some(view) if !text.is_empty() => {
                self.open(RunSource::Resume { text, at: view.frame.at });
                self.report(Report::Restarted);
            }
            _ => self.report(Report::Vacant),
        }
    }
}
