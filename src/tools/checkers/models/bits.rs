//! Iteration over bit sets.

use std::ops::Range;

/// Returns the indexes of the set bits in a range of 64-bit words.
pub(super) fn set_bits(words: Range<usize>, word: impl Fn(usize) -> u64) -> impl Iterator<Item = usize> {
    words.flat_map(move |position| {
        let mut word = word(position);
        std::iter::from_fn(move || {
            let bit = (word != 0).then(|| position * 64 + word.trailing_zeros() as usize);
            word &= word.wrapping_sub(1);
            bit
        })
    })
}
