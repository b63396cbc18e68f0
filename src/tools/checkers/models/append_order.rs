//! Infers the order of appends from reads. A *word* is the argument of a put or append. If every read splits into words in
//! only one way, it reveals the neighbours of each word that was written once.

use std::collections::{BTreeMap, BTreeSet};
use std::iter;

use machines::key_value::Word;

/// An index into the sorted words.
pub(super) type WordId = usize;

/// The adjacency of the words of one key.
pub(super) struct AppendOrder {
    /// Sorted, and none is a prefix of another, so tokenizing is unambiguous.
    words: Vec<Word>,
    /// The words that were written more than once. Nothing is inferred about them.
    repeated: BTreeSet<WordId>,
    /// The word that follows each word in a read.
    next: BTreeMap<WordId, WordId>,
    /// The word that precedes each word in a read, or `None` if it is the first.
    previous: BTreeMap<WordId, Option<WordId>>,
    /// Whether all reads agree on these neighbours.
    is_consistent: bool,
}

impl AppendOrder {
    /// `written` includes the initial value. Returns `None` if a word is empty or a prefix of another.
    pub fn new<'a>(
        written: impl IntoIterator<Item = &'a Word>,
        reads: impl IntoIterator<Item = &'a Word>,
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
        let mut order = AppendOrder::empty(words, repeated);
        for text in reads {
            order.is_consistent &= order.learn(text);
        }
        Some(order)
    }

    fn empty(words: Vec<Word>, repeated: BTreeSet<WordId>) -> AppendOrder {
        AppendOrder { words, repeated, next: BTreeMap::new(), previous: BTreeMap::new(), is_consistent: true }
    }

    /// Records the adjacencies of a read. Returns false if it is not made of written words, has a unique word twice, or
    /// contradicts an earlier read.
    fn learn(&mut self, text: &str) -> bool {
        let Some(words) = self.tokenize(text) else { return false };
        let mut agrees = true;
        let mut present = BTreeSet::new();
        let mut last = None;
        for word in words {
            if !self.repeated.contains(&word) {
                agrees &= present.insert(word) && *self.previous.entry(word).or_insert(last) == last;
            }
            if let Some(last) = last.filter(|last| !self.repeated.contains(last)) {
                agrees &= *self.next.entry(last).or_insert(word) == word;
            }
            last = Some(word);
        }
        agrees
    }

    /// Returns the index of the first read that contradicts those before it.
    pub fn first_contradiction<'a>(&self, reads: impl IntoIterator<Item = &'a Word>) -> Option<usize> {
        let mut learned = AppendOrder::empty(self.words.clone(), self.repeated.clone());
        reads.into_iter().position(|text| !learned.learn(text))
    }

    /// Returns the maximal runs of adjacent unique words that were read, or `None` if the reads contradict each other.
    pub fn chains(&self) -> Option<Vec<Vec<WordId>>> {
        let is_once = |word: &WordId| !self.repeated.contains(word);
        let firsts = self.previous.iter().filter(|(_, previous)| !previous.as_ref().is_some_and(is_once));
        let next = |word: &WordId| self.next.get(word).copied().filter(is_once);
        self.is_consistent.then(|| firsts.map(|(first, _)| iter::successors(Some(*first), next).collect()).collect())
    }

    pub fn word_id(&self, word: &str) -> Option<WordId> {
        self.words.binary_search_by(|other| (**other).cmp(word)).ok()
    }

    pub fn tokenize(&self, text: &str) -> Option<Vec<WordId>> {
        let mut rest = text;
        let mut word_ids = Vec::new();
        while !rest.is_empty() {
            let end = self.words.partition_point(|word| **word <= *rest);
            let word = end.checked_sub(1)?;
            rest = rest.strip_prefix(&*self.words[word])?;
            word_ids.push(word);
        }
        Some(word_ids)
    }

    /// Whether the reads allow overwriting a value that ends with `last` (`None` if it is empty) with `word`.
    pub fn allows_put(&self, last: Option<&Word>, word: &str) -> bool {
        let has_predecessor = self.word_id(word).and_then(|word| self.previous.get(&word)).is_some_and(Option::is_some);
        !has_predecessor && self.successor(last).is_none()
    }

    /// Returns the word that must be appended directly after `last`, if a read shows one.
    fn successor(&self, last: Option<&Word>) -> Option<WordId> {
        last.and_then(|last| self.word_id(last)).and_then(|last| self.next.get(&last).copied())
    }

    /// Whether the reads allow appending `word` to a value that ends with `last` (`None` if it is empty).
    pub fn allows_append(&self, last: Option<&Word>, word: &str) -> bool {
        let Some(word) = self.word_id(word) else { return true };
        self.previous.get(&word).is_none_or(|previous| *previous == last.and_then(|last| self.word_id(last)))
            && self.successor(last).is_none_or(|successor| successor == word)
    }
}

#[cfg(test)]
mod tests {
    use machines::key_value::Word;

    use super::AppendOrder;

    fn words(texts: &[&str]) -> Vec<Word> {
        texts.iter().map(|text| (*text).into()).collect()
    }

    #[test]
    fn a_read_reveals_adjacent_appends() {
        let order = AppendOrder::new(&words(&["a1;", "a2;", "b;", "c;"]), &words(&["b;a2;", "a1;"]))
            .expect("the words are unambiguous");
        let allows = |last: &str, word| order.allows_append(Some(&last.into()), word);
        assert!(allows("b;", "a2;") && !allows("b;", "c;") && !allows("c;", "a2;"));
        assert!(!order.allows_append(None, "a2;") && order.allows_append(None, "a1;") && !allows("c;", "a1;"));
        assert!(allows("a1;", "c;") && order.allows_append(None, "c;"));
    }

    #[test]
    fn ambiguous_words_give_no_order() {
        for written in [&["a", "ab"][..], &["", "a"]] {
            assert!(AppendOrder::new(&words(written), &[]).is_none(), "{written:?}");
        }
    }

    #[test]
    fn repeated_words_do_not_hide_unique_ones() {
        let written = words(&["a;", "b;", "c;", "b;", "d;"]);
        let order = AppendOrder::new(&written, &words(&["a;b;c;", "b;b;", "a;b;"])).expect("the words are unambiguous");
        let allows = |last: &str, word| order.allows_append(Some(&last.into()), word);
        assert!(allows("a;", "b;") && allows("b;", "b;") && allows("b;", "c;") && allows("b;", "d;"));
        assert!(!allows("a;", "c;") && !allows("a;", "d;") && !order.allows_append(None, "c;"));
        assert_eq!(order.chains(), Some(vec![vec![0], vec![2]]));
        assert_eq!(order.first_contradiction(&words(&["a;b;", "c;b;", "b;c;b;c;"])), Some(2), "c is there twice");
        assert_eq!(order.first_contradiction(&words(&["a;b;", "b;b;", "a;d;"])), Some(2), "b follows a");
    }
}
