//! Sets as words of bits.

use std::ops::Range;

/// The places of the ones in some words.
pub(super) fn ones(words: Range<usize>, word: impl Fn(usize) -> u64) -> impl Iterator<Item = usize> {
    words.flat_map(move |place| {
        let mut word = word(place);
        std::iter::from_fn(move || {
            let one = (word != 0).then(|| place * 64 + word.trailing_zeros() as usize);
            word &= word.wrapping_sub(1);
            one
        })
    })
}
