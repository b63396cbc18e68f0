//! An append-only string. A search keeps many that differ only in their last word, so copies share their chunks, and a
//! rolling hash makes most comparisons constant-time.

use std::hash::{Hash, Hasher};

use machines::key_value::Word;
use sim::ChunkedLog;

#[derive(Clone, Default)]
pub(super) struct Rope {
    digest: u64,
    length: u64,
    /// The chunks as they were written. Equal strings may have different chunks.
    words: ChunkedLog<Word>,
}

/// The odd multiplier of the polynomial hash.
const DIGEST_BASE: u64 = 0x9e37_79b9_7f4a_7c15;

impl Rope {
    pub fn append(&mut self, word: &Word) {
        for byte in word.bytes() {
            self.digest = self.digest.wrapping_mul(DIGEST_BASE).wrapping_add(u64::from(byte) + 1);
        }
        self.length += word.len() as u64;
        self.words.push(Word::clone(word));
    }

    pub fn equals(&self, text: &str) -> bool {
        let mut rest = Some(text).filter(|text| text.len() as u64 == self.length);
        for (_, word) in self.words.iter() {
            rest = rest.and_then(|rest| rest.strip_prefix(&**word));
        }
        rest == Some("")
    }

    pub fn to_word(&self) -> Word {
        self.words.iter().map(|(_, word)| &**word).collect::<String>().into()
    }

    /// Returns the most recently appended chunk.
    pub fn last(&self) -> Option<&Word> {
        self.words.last()
    }

    /// Returns the approximate memory that is not shared with the string that it was copied from.
    pub fn unshared_size_in_words(&self) -> usize {
        80 + self.words.len() as usize / 64
    }

    fn bytes(&self) -> impl Iterator<Item = u8> {
        self.words.iter().flat_map(|(_, word)| word.bytes())
    }
}

impl PartialEq for Rope {
    fn eq(&self, other: &Rope) -> bool {
        (self.digest, self.length) == (other.digest, other.length) && self.bytes().eq(other.bytes())
    }
}

impl Eq for Rope {}

impl Hash for Rope {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.digest, self.length).hash(state);
    }
}

#[cfg(test)]
mod tests {
    use super::Rope;

    fn text(words: &[&str]) -> Rope {
        let mut text = Rope::default();
        words.iter().for_each(|word| text.append(&(*word).into()));
        text
    }

    #[test]
    fn equality_ignores_chunk_boundaries() {
        let one = text(&["ab", "c"]);
        assert!(one == text(&["a", "bc"]) && one.equals("abc") && text(&[]).equals(""));
        assert!(
            one != text(&["ac", "b"])
                && one != text(&["ab"])
                && !one.equals("abd")
                && !one.equals("ab")
                && !one.equals("abcd")
        );
        assert_eq!(one.last().map(|word| &**word), Some("c"));
    }
}
