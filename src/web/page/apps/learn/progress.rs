//! The reader's progress, kept in local storage as text:
//!
//! ```text
//! netsplit-progress 1
//! chapter NAME reading 0 2
//! challenge NAME 3
//! ```
//!
//! A chapter is `reading` or `done`, and has the answer to each step so far. A challenge has its fewest moves.
//!
//! A value that is damaged, or is of a later version, is left as it is. Progress then goes under the next free key.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use web_sys::Storage;

const KEY: &str = "netsplit.progress";
const HEADER: &str = "netsplit-progress 1";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    chapters: BTreeMap<String, Reading>,
    challenges: BTreeMap<String, u32>,
    /// Whether storage has a value that this version cannot read.
    pub has_unreadable: bool,
    /// Whether the last update exists only in memory.
    pub is_unsaved: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reading {
    /// For each step that the reader has passed, the index of the chosen answer; 0 for a step without a question.
    pub answers: Vec<usize>,
    /// Stays set if the reader starts the chapter again.
    pub is_done: bool,
}

#[derive(Clone, Debug)]
pub enum Update {
    Read { chapter: String, reading: Reading },
    Solved { challenge: String, cost: u32 },
}

fn storage() -> Option<Storage> {
    gloo::utils::window().local_storage().ok()?
}

fn read_stored(key: &str) -> Option<String> {
    storage()?.get_item(key).ok()?
}

impl Progress {
    pub fn load() -> Progress {
        Progress::find(&read_stored).1
    }

    /// Saves an update, and returns the new progress.
    pub fn saved_with(&self, update: Update) -> Progress {
        let write = |key: &str, value: &str| storage().is_some_and(|storage| storage.set_item(key, value).is_ok());
        self.updated(update, &read_stored, &write)
    }

    pub fn reading(&self, chapter: &str) -> Option<&Reading> {
        self.chapters.get(chapter)
    }

    pub fn is_done(&self, chapter: &str) -> bool {
        self.reading(chapter).is_some_and(|reading| reading.is_done)
    }

    /// The fewest moves in which a challenge was solved.
    pub fn best_cost(&self, challenge: &str) -> Option<u32> {
        self.challenges.get(challenge).copied()
    }

    /// Returns the first key that is free or has a readable value, and that value.
    fn find(read: &dyn Fn(&str) -> Option<String>) -> (String, Progress) {
        let mut key = KEY.to_owned();
        let mut skipped = 0;
        loop {
            if let Some(progress) = read(&key).map_or(Some(Progress::default()), |text| Progress::parse(&text)) {
                return (key, Progress { has_unreadable: skipped > 0, ..progress });
            }
            skipped += 1;
            key = format!("{KEY}.{skipped}");
        }
    }

    /// Reads the stored value again, because another tab may have changed it.
    fn updated(
        &self,
        update: Update,
        read: &dyn Fn(&str) -> Option<String>,
        write: &dyn Fn(&str, &str) -> bool,
    ) -> Progress {
        let (key, mut progress) = Progress::find(read);
        if self.is_unsaved {
            progress.chapters.extend(self.chapters.clone());
            progress.challenges.extend(self.challenges.clone());
        }
        match update {
            Update::Read { chapter, reading } => {
                let is_done = reading.is_done || progress.is_done(&chapter);
                progress.chapters.insert(chapter, Reading { is_done, ..reading });
            }
            Update::Solved { challenge, cost } => {
                let best = progress.challenges.entry(challenge).or_insert(cost);
                *best = cost.min(*best);
            }
        }
        progress.is_unsaved = !write(&key, &progress.format());
        progress
    }

    fn parse(text: &str) -> Option<Progress> {
        let mut lines = text.lines();
        lines.next().filter(|header| *header == HEADER)?;
        let mut progress = Progress::default();
        for line in lines {
            match line.split(' ').collect::<Vec<_>>().as_slice() {
                ["chapter", name, state @ ("reading" | "done"), answers @ ..] => {
                    let answers = answers.iter().map(|answer| answer.parse().ok()).collect::<Option<_>>()?;
                    progress.chapters.insert((*name).to_owned(), Reading { answers, is_done: *state == "done" });
                }
                ["challenge", name, cost] => {
                    progress.challenges.insert((*name).to_owned(), cost.parse().ok()?);
                }
                _ => return None,
            }
        }
        Some(progress)
    }

    fn format(&self) -> String {
        let mut text = HEADER.to_owned();
        for (name, Reading { answers, is_done }) in &self.chapters {
            let _infallible = write!(text, "\nchapter {name} {}", if *is_done { "done" } else { "reading" });
            text.extend(answers.iter().map(|answer| format!(" {answer}")));
        }
        text.extend(self.challenges.iter().map(|(name, cost)| format!("\nchallenge {name} {cost}")));
        text
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[derive(Default)]
    struct FakeStorage(RefCell<BTreeMap<String, String>>);

    impl FakeStorage {
        fn get(&self, key: &str) -> Option<String> {
            self.0.borrow().get(key).cloned()
        }

        fn set(&self, key: &str, value: &str) -> bool {
            self.0.borrow_mut().insert(key.to_owned(), value.to_owned());
            true
        }

        fn update(&self, progress: &Progress, update: Update) -> Progress {
            progress.updated(update, &|key| self.get(key), &|key, value| self.set(key, value))
        }

        fn load(&self) -> Progress {
            Progress::find(&|key| self.get(key)).1
        }
    }

    fn solved(challenge: &str, cost: u32) -> Update {
        Update::Solved { challenge: challenge.to_owned(), cost }
    }

    fn read(answers: &[usize], is_done: bool) -> Update {
        Update::Read { chapter: "locks".to_owned(), reading: Reading { answers: answers.to_vec(), is_done } }
    }

    #[wasm_bindgen_test]
    fn the_stored_format_is_stable_and_keeps_the_best_results() {
        let storage = FakeStorage::default();
        // Each update comes from a tab that has seen none of the others.
        for update in [read(&[0, 2], true), read(&[1], false), solved("a", 3), solved("a", 2), solved("a", 4)] {
            storage.update(&Progress::default(), update);
        }
        assert_eq!(storage.get(KEY).as_deref(), Some("netsplit-progress 1\nchapter locks done 1\nchallenge a 2"));
        let progress = storage.load();
        assert!(progress.is_done("locks") && !progress.has_unreadable);
        assert_eq!((progress.best_cost("a"), progress.best_cost("b")), (Some(2), None));
    }

    #[wasm_bindgen_test]
    fn an_unreadable_value_is_kept_and_progress_is_still_saved() {
        let later = "netsplit-progress 2\nchallenge a 1";
        for value in [later, "", "{}", "netsplit-progress 1\nchallenge a", "netsplit-progress 1\nchapter a done x"] {
            let storage = FakeStorage::default();
            storage.set(KEY, value);
            storage.set("netsplit.progress.1", "damaged");
            storage.update(&storage.load(), solved("b", 2));
            assert_eq!(storage.get(KEY).as_deref(), Some(value));
            assert_eq!(storage.get("netsplit.progress.1").as_deref(), Some("damaged"));
            let progress = storage.load();
            assert!(progress.has_unreadable);
            assert_eq!((progress.best_cost("a"), progress.best_cost("b")), (None, Some(2)));
        }
    }

    #[wasm_bindgen_test]
    fn without_storage_progress_stays_in_memory() {
        let update = |progress: Progress, update| progress.updated(update, &|_| None, &|_, _| false);
        let progress = [solved("a", 1), read(&[0], true)].into_iter().fold(Progress::default(), update);
        assert!(progress.is_unsaved && progress.is_done("locks") && progress.best_cost("a") == Some(1));
    }
}
