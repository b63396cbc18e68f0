//! What engines say, in the page's language: a table for each system and one for what is common to all, which only those who
//! need them fetch.

use std::cell::{Cell, RefCell};

use worker_api::dictionary::Dictionary;
use worker_api::spoken;

use super::files;
use crate::words::Words;

pub struct Language {
    words: Cell<&'static Words>,
    /// The systems whose tables are in the dictionary.
    learnt: RefCell<Vec<String>>,
    dictionary: RefCell<Option<Dictionary>>,
}

impl Language {
    pub fn new(words: &'static Words) -> Language {
        Language { words: Cell::new(words), learnt: RefCell::default(), dictionary: RefCell::default() }
    }

    pub fn speak(&self, words: &'static Words) {
        self.words.set(words);
    }

    /// Whether what a system's engine says can be told in this language.
    pub fn knows(&self, system: &str) -> bool {
        !self.words.get().is_translated() || self.learnt.borrow().iter().any(|learnt| learnt == system)
    }

    /// False where a table cannot be had.
    pub async fn learn(&self, system: &str) -> bool {
        loop {
            let known = self.learnt.borrow().clone();
            let mut systems = known.clone();
            systems.push(system.to_owned());
            let Some(dictionary) = fetch(&systems).await else { return false };
            // Where another was learnt meanwhile, both are needed.
            if *self.learnt.borrow() == known {
                *self.dictionary.borrow_mut() = Some(dictionary);
                *self.learnt.borrow_mut() = systems;
                return true;
            }
        }
    }

    /// The one place where what engines say is put into the page's language.
    pub fn translate(&self, walk: impl FnOnce(spoken::Say)) {
        if let (Some(dictionary), true) = (&*self.dictionary.borrow(), self.words.get().is_translated()) {
            walk(&mut |text| dictionary.put(text));
        }
    }
}

async fn fetch(systems: &[String]) -> Option<Dictionary> {
    let mut tables = String::new();
    for name in std::iter::once("common").chain(systems.iter().map(String::as_str)) {
        tables += &files::text(&format!("chinese/{name}.txt")).await?;
        tables.push('\n');
    }
    Some(Dictionary::new(&tables))
}
