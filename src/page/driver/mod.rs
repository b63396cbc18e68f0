//! A run on the screen, outside the virtual DOM: with each animation frame its clock goes on and its picture is drawn. What is
//! rare goes to the chrome. A page may have several runs; what they share is on its `desk`.
//!
//! `conversation` is the engine that runs it, `replies` what comes of its answers, `entries` its place in the browser's history; `clock` is how time goes by, `playback` how
//! fast; `picture` is the stage and the instruments beside it, `reading` what is fetched while somebody looks, `album` pictures of some instants.

mod album;
pub mod clock;
mod conversation;
mod entries;
pub mod instruments;
mod picture;
pub mod playback;
mod reading;
mod replies;

use std::cell::{Cell, Ref, RefCell};
use std::rc::{Rc, Weak};

use gloo::timers::callback::Timeout;
use worker_api::frame::Position;
use worker_api::history::HistoryView;
use worker_api::why::WhatIf;
use worker_api::{Diagnostic, Request, SeedOutcomes, View};

use self::album::Album;
use self::clock::Clock;
use self::conversation::Conversation;
use self::entries::Entry;
use self::picture::Picture;
use self::reading::Reading;
use crate::desk::Desk;
use crate::incident::Plate;
use crate::stage::paint::Look;
use crate::state::Compared;
use crate::trail::Trail;

/// What the engine said of the last request, and whether that was an edit, which can be undone.
pub struct Said {
    pub words: String,
    pub of_edit: bool,
}

/// What the driver tells the chrome.
pub enum Report {
    /// An engine begins that has no run yet.
    Starting,
    /// A new instant, and a word about what a person did.
    View {
        view: Rc<View>,
        notice: Option<Said>,
    },
    Script(String),
    /// A script that somebody wrote runs.
    Ran,
    Link(String),
    Outcomes(Option<SeedOutcomes>),
    Compared(Rc<Compared>),
    Hearing(Box<HistoryView>),
    /// What the end of each fault would bring.
    Prospects(Vec<WhatIf>),
    Transcript(String),
    Refused {
        request: Box<Request>,
        problem: Diagnostic,
    },
    Playing(bool),
    /// A step was asked for, and nothing follows by itself.
    StoryOver,
    /// An entry of the trace, which was sought.
    Pointed(u32),
    /// The engine died and another took over.
    Restarted,
    /// What was photographed.
    Album(Vec<Plate>),
    /// An address carries a lecture.
    Lecture(String),
    /// Other conditions were set.
    Conditions,
    /// Another run took the place of the one on the screen, in which a person had done something, or not.
    Left {
        is_own: bool,
    },
    /// It died before there was a run that another could take over.
    Vacant,
    /// It died too often.
    Dead,
    /// It never came.
    Unreached,
    /// What engines say stays English: the tables of another language could not be fetched.
    Untranslated,
}

type Reporter = Box<dyn Fn(&Driver, Report)>;

impl PartialEq for Driver {
    fn eq(&self, other: &Driver) -> bool {
        std::ptr::eq(self, other)
    }
}

pub struct Driver {
    me: Weak<Driver>,
    pub desk: Rc<Desk>,
    conversation: Conversation,
    entry: Entry,
    album: Album,
    /// The instant on the screen.
    shown: RefCell<Option<Rc<View>>>,
    clock: Clock,
    pub picture: Picture,
    reading: Reading,
    chrome: Chrome,
}

/// Whom the driver reports to, and what it has not told yet.
struct Chrome {
    report: Reporter,
    last_published: Cell<f64>,
    unpublished: Cell<bool>,
}

/// While playing, the chrome is told at most every so many milliseconds.
const CHROME_EVERY: f64 = 125.0;

impl Driver {
    pub fn new(desk: Rc<Desk>, look: Look, report: impl Fn(&Driver, Report) + 'static) -> Rc<Driver> {
        Rc::new_cyclic(|me| Driver {
            me: me.clone(),
            desk,
            conversation: Conversation::default(),
            entry: Entry::default(),
            album: Album::default(),
            shown: RefCell::default(),
            clock: Clock::default(),
            picture: Picture::new(look),
            reading: Reading::default(),
            chrome: Chrome { report: Box::new(report), last_published: Cell::new(0.0), unpublished: Cell::new(false) },
        })
    }

    fn report(&self, report: Report) {
        (self.chrome.report)(self, report);
    }

    /// A line of script at the instant on the screen.
    pub fn act(&self, line: String) {
        self.ask(Request::Execute { at: self.position(), line });
    }

    pub fn view(&self) -> Option<Rc<View>> {
        self.shown.borrow().clone()
    }

    pub fn position(&self) -> Position {
        self.shown.borrow().as_ref().map(|view| view.frame.at).unwrap_or_default()
    }

    /// The branch on the screen, as its engine last wrote it.
    pub fn script(&self) -> String {
        self.conversation.script.borrow().clone()
    }

    /// The trace, as far as it was fetched.
    pub fn trail(&self) -> Ref<'_, Trail> {
        self.reading.trail.borrow()
    }

    /// Called each animation frame, with the time and how much of it passed.
    pub fn frame(&self, now: f64, passed: f64) {
        self.look_after_engine(passed);
        self.sharpen();
        self.move_clock(passed);
        self.listen();
        if self.picture.dirty.replace(false) {
            self.redraw(passed);
        }
        let chrome = &self.chrome;
        if chrome.unpublished.get() && (!self.is_playing() || now - chrome.last_published.get() >= CHROME_EVERY) {
            chrome.last_published.set(now);
            chrome.unpublished.set(false);
            // No picture waits until the chrome is rendered.
            let me = self.me.clone();
            let publish = move || me.upgrade().into_iter().for_each(|driver| driver.publish(None));
            Timeout::new(0, publish).forget();
        }
    }

    fn publish(&self, notice: Option<Said>) {
        self.chrome.unpublished.set(false);
        if let Some(view) = self.view() {
            self.report(Report::View { view, notice });
        }
    }
}
