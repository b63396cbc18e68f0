//! What belongs to the page and to no run: its language, the knife in a person's hand, and engines that work beside.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use web_sys::Window;

use crate::browser::translation::Language;
use crate::knife::Knife;
use crate::words::Words;
use crate::workers::hunting::{Hunted, Hunting};
use crate::workers::inquirer::Inquirer;
use crate::workers::recordings::Judge;

pub struct Desk {
    pub language: Language,
    pub knife: Knife,
    pub hunting: Rc<Hunting>,
    pub judge: Rc<Judge>,
    pub inquirer: Rc<Inquirer>,
    /// The window with a speaker's notes, once it was opened.
    pub notes: RefCell<Option<Window>>,
}

impl Desk {
    pub fn new(words: &'static Words, report: impl Fn(Hunted) + 'static) -> Rc<Desk> {
        Rc::new_cyclic(|me: &Weak<Desk>| {
            let me = me.clone();
            let hunting = Hunting::new(move |mut hunted| {
                if let Some(desk) = me.upgrade() {
                    hunted.translate(&desk.language);
                    report(hunted);
                }
            });
            Desk {
                language: Language::new(words),
                knife: Knife::default(),
                hunting,
                judge: Rc::default(),
                inquirer: Inquirer::new(),
                notes: RefCell::default(),
            }
        })
    }

    /// Called each animation frame.
    pub fn look_after(&self, milliseconds: f64) {
        self.hunting.look_after(milliseconds);
        self.judge.look_after(milliseconds);
        self.inquirer.look_after(milliseconds);
    }
}
