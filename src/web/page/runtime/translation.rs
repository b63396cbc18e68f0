//! Translates the workers' texts into the page's language. A system's table is fetched when it is first needed.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use futures_util::future::join;
use serde::Serialize;
use serde::de::DeserializeOwned;
use text::{Catalog, Text};
use ui_strings::Strings;
use worker_api::{Reply, translated};

use crate::model::fuzzing::{FuzzProgress, FuzzStatus};
use crate::model::imported_history::CheckStatus;
use crate::runtime::site_files;

pub struct Translator {
    strings: Cell<&'static Strings>,
    /// The table that all systems share, once it is loaded.
    common: RefCell<Option<String>>,
    /// The loaded tables, by system name.
    systems: RefCell<BTreeMap<String, String>>,
    catalog: RefCell<Rc<Catalog>>,
}

impl Translator {
    pub fn new(strings: &'static Strings) -> Translator {
        Translator {
            strings: Cell::new(strings),
            common: RefCell::default(),
            systems: RefCell::default(),
            catalog: RefCell::default(),
        }
    }

    pub fn set_language(&self, strings: &'static Strings) {
        self.strings.set(strings);
    }

    pub fn is_translating(&self) -> bool {
        self.strings.get().is_translated()
    }

    /// Whether a system's texts can be shown in the current language without loading a table.
    pub fn is_loaded(&self, system: &str) -> bool {
        !self.strings.get().is_translated() || self.systems.borrow().contains_key(system)
    }

    /// Loads a system's table, and the common one if necessary. Returns false if either cannot be fetched.
    pub async fn load(&self, system: &str) -> bool {
        let loaded = self.common.borrow().clone();
        let common = async { if loaded.is_some() { loaded } else { fetch("common").await } };
        let (Some(common), Some(table)) = join(common, fetch(system)).await else { return false };
        let mut systems = self.systems.borrow_mut();
        systems.remove(system);
        // A later entry wins, so the newest system's wording of a shared template is used.
        let tables = [&common].into_iter().chain(systems.values()).chain([&table]).map(String::as_str);
        *self.catalog.borrow_mut() = Rc::new(Catalog::parse(&tables.collect::<Vec<_>>().join("\n")));
        systems.insert(system.to_owned(), table);
        *self.common.borrow_mut() = Some(common);
        true
    }

    /// Replaces every text in `value` with its translation.
    pub fn translate<T: Clone + Serialize + DeserializeOwned>(&self, value: &mut T) {
        if self.strings.get().is_translated() {
            *value = translated(value, &self.catalog.borrow());
        }
    }

    /// Like [`Self::translate`]. It also translates the nodes' roles, which the page looks up in the translated glossary.
    pub fn translate_reply(&self, reply: &mut Reply) {
        self.translate(reply);
        if let (Reply::View(view), true) = (reply, self.strings.get().is_translated()) {
            let catalog = self.catalog.borrow();
            for node in &mut view.frame.nodes {
                if let Some(term) = catalog.get(&node.view.role) {
                    node.view.role = term.to_owned();
                }
            }
        }
    }

    pub fn translate_fuzz_progress(&self, progress: &mut FuzzProgress) {
        match &mut progress.status {
            FuzzStatus::Found(counterexample) | FuzzStatus::Shrinking { counterexample: Some(counterexample), .. } => {
                self.translate(Rc::make_mut(counterexample))
            }
            FuzzStatus::Rejected(diagnostic) => self.translate(diagnostic),
            _ => {}
        }
        let milestones = std::mem::take(&mut progress.stats.milestones).into_iter().map(|(name, runs)| {
            let mut name = Text::key(name);
            self.translate(&mut name);
            (name.to_string(), runs)
        });
        progress.stats.milestones = milestones.collect();
    }

    pub fn translate_check_status(&self, status: &mut CheckStatus) {
        match status {
            CheckStatus::Failed(diagnostic) => self.translate(diagnostic),
            CheckStatus::Checked(result) => {
                self.translate(&mut result.notes);
                self.translate(Rc::make_mut(&mut result.history));
            }
            CheckStatus::Reading | CheckStatus::Checking { .. } => {}
        }
    }
}

async fn fetch(table: &str) -> Option<String> {
    site_files::load_text(&format!("chinese/{table}.txt")).await
}
