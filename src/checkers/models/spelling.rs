//! What answers give away of the order of appends: where every text that was put or appended can be told apart in an
//! answer, an answer says directly behind which other one was written that was written once.

use std::collections::{BTreeMap, BTreeSet};
use std::iter;

use machines::key_value::Word;

/// A word, by its place among all.
pub(super) type Place = usize;

/// For one key.
pub(super) struct Spelling {
    /// Sorted, none the beginning of another: so a text is made of them in one way.
    words: Vec<Word>,
    /// Written more than once. Of these nothing is known.
    repeated: BTreeSet<Place>,
    /// What stands behind a word in an answer.
    next: BTreeMap<Place, Place>,
    /// What stands before it, or that nothing does.
    before: BTreeMap<Place, Option<Place>>,
    /// No two answers differ in what stands before or behind a word.
    is_consistent: bool,
}

impl Spelling {
    /// Of all that was written under a key, and what there was at the start; none where answers could be read in two ways.
    pub fn new<'a>(
        written: impl IntoIterator<Item = &'a Word>,
        answers: impl IntoIterator<Item = &'a Word>,
    ) -> Option<Self> {
        let mut writes: Vec<&Word> = written.into_iter().collect();
        writes.sort();
        let mut words: Vec<Word> = Vec::new();
        let mut repeated = BTreeSet::new();
        for word in writes {
            match words.last() {
                Some(last) if last == word => drop(repeated.insert(words.len() - 1)),
                Some(last) if word.starts_with(&**last) => return None,
                _ => words.push(Word::clone(word)),
            }
        }
        if words.first().is_some_and(|word| word.is_empty()) {
            return None;
        }
        let mut spelling = Spelling::of(words, repeated);
        for answer in answers {
            spelling.is_consistent &= spelling.read(answer);
        }
        Some(spelling)
    }

    fn of(words: Vec<Word>, repeated: BTreeSet<Place>) -> Spelling {
        Spelling { words, repeated, next: BTreeMap::new(), before: BTreeMap::new(), is_consistent: true }
    }

    /// Takes in what an answer says; false if it is made of other words, which no order explains, or contradicts one before
    /// it: what was written once is there once.
    fn read(&mut self, answer: &str) -> bool {
        let Some(words) = self.spell(answer) else { return false };
        let mut agrees = true;
        let mut there = BTreeSet::new();
        let mut last = None;
        for word in words {
            if !self.repeated.contains(&word) {
                agrees &= there.insert(word) && *self.before.entry(word).or_insert(last) == last;
            }
            if let Some(last) = last.filter(|last| !self.repeated.contains(last)) {
                agrees &= *self.next.entry(last).or_insert(word) == word;
            }
            last = Some(word);
        }
        agrees
    }

    /// Which of these answers is the first that contradicts those before it.
    pub fn contradiction<'a>(&self, answers: impl IntoIterator<Item = &'a Word>) -> Option<usize> {
        let mut heard = Spelling::of(self.words.clone(), self.repeated.clone());
        answers.into_iter().position(|answer| !heard.read(answer))
    }

    /// The words that were seen and written once, each before what was written directly behind it, in chains; none where
    /// answers contradict each other.
    pub fn chains(&self) -> Option<Vec<Vec<Place>>> {
        let is_once = |word: &Place| !self.repeated.contains(word);
        let firsts = self.before.iter().filter(|(_, before)| !before.as_ref().is_some_and(is_once));
        let next = |word: &Place| self.next.get(word).copied().filter(is_once);
        self.is_consistent.then(|| firsts.map(|(first, _)| iter::successors(Some(*first), next).collect()).collect())
    }

    pub fn place(&self, word: &str) -> Option<Place> {
        self.words.binary_search_by(|other| (**other).cmp(word)).ok()
    }

    pub fn spell(&self, text: &str) -> Option<Vec<Place>> {
        let mut rest = text;
        let mut spelled = Vec::new();
        while !rest.is_empty() {
            let end = self.words.partition_point(|word| **word <= *rest);
            let word = end.checked_sub(1)?;
            rest = rest.strip_prefix(&*self.words[word])?;
            spelled.push(word);
        }
        Some(spelled)
    }

    /// Whether no answer speaks against putting this where a text ends with that word, or there is none.
    pub fn allows_put(&self, last: Option<&Word>, word: &str) -> bool {
        let is_seen_behind = self.place(word).and_then(|word| self.before.get(&word)).is_some_and(Option::is_some);
        !is_seen_behind && self.follower(last).is_none()
    }

    /// What was seen behind a word, which has to come there first.
    fn follower(&self, last: Option<&Word>) -> Option<Place> {
        last.and_then(|last| self.place(last)).and_then(|last| self.next.get(&last).copied())
    }

    /// Whether no answer speaks against appending this to a text that ends with that word, or to none.
    pub fn allows(&self, last: Option<&Word>, word: &str) -> bool {
        let Some(word) = self.place(word) else { return true };
        self.before.get(&word).is_none_or(|before| *before == last.and_then(|last| self.place(last)))
            && self.follower(last).is_none_or(|follower| follower == word)
    }
}

#[cfg(test)]
mod tests {
    use machines::key_value::Word;

    use super::Spelling;

    fn words(texts: &[&str]) -> Vec<Word> {
        texts.iter().map(|text| (*text).into()).collect()
    }

    #[test]
    fn an_answer_says_what_stands_behind_what() {
        let spelling =
            Spelling::new(&words(&["a1;", "a2;", "b;", "c;"]), &words(&["b;a2;", "a1;"])).expect("told apart");
        let allows = |last: &str, word| spelling.allows(Some(&last.into()), word);
        assert!(allows("b;", "a2;") && !allows("b;", "c;") && !allows("c;", "a2;"));
        assert!(!spelling.allows(None, "a2;") && spelling.allows(None, "a1;") && !allows("c;", "a1;"));
        assert!(allows("a1;", "c;") && spelling.allows(None, "c;"));
    }

    #[test]
    fn what_cannot_be_told_apart_says_nothing() {
        for written in [&["a", "ab"][..], &["", "a"]] {
            assert!(Spelling::new(&words(written), &[]).is_none(), "{written:?}");
        }
    }

    #[test]
    fn what_was_written_once_is_known_beside_what_was_written_twice() {
        let written = words(&["a;", "b;", "c;", "b;", "d;"]);
        let spelling = Spelling::new(&written, &words(&["a;b;c;", "b;b;", "a;b;"])).expect("told apart");
        let allows = |last: &str, word| spelling.allows(Some(&last.into()), word);
        assert!(allows("a;", "b;") && allows("b;", "b;") && allows("b;", "c;") && allows("b;", "d;"));
        assert!(!allows("a;", "c;") && !allows("a;", "d;") && !spelling.allows(None, "c;"));
        assert_eq!(spelling.chains(), Some(vec![vec![0], vec![2]]));
        assert_eq!(spelling.contradiction(&words(&["a;b;", "c;b;", "b;c;b;c;"])), Some(2), "c is there twice");
        assert_eq!(spelling.contradiction(&words(&["a;b;", "b;b;", "a;d;"])), Some(2), "b came behind a");
    }
}
