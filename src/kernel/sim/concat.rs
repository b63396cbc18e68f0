//! Compile-time concatenation of tables, such as a system's options and those of its embedded protocols.

/// Concatenates constant arrays or slices into a `&'static [T]`. The first must not be empty.
#[macro_export]
macro_rules! concat_slices {
    ($($part:expr),+ $(,)?) => {
        const { &$crate::concat_all::<_, { 0 $(+ $part.len())+ }>(&[$($part.split_at(0).1),+]) }
    };
}

/// Concatenates two slices into an array. `COUNT` must be the sum of their lengths, and `first` must not be empty.
pub const fn concat<T: Copy, const COUNT: usize>(first: &[T], second: &[T]) -> [T; COUNT] {
    concat_all(&[first, second])
}

#[doc(hidden)]
pub const fn concat_all<T: Copy, const COUNT: usize>(parts: &[&[T]]) -> [T; COUNT] {
    let mut all = [parts[0][0]; COUNT];
    let (mut part, mut filled) = (0, 0);
    while part < parts.len() {
        let (target, _) = all.split_at_mut(filled).1.split_at_mut(parts[part].len());
        target.copy_from_slice(parts[part]);
        filled += target.len();
        part += 1;
    }
    assert!(filled == COUNT, "COUNT must be the total length");
    all
}

#[cfg(test)]
mod tests {
    #[test]
    fn arrays_and_slices_are_concatenated_in_order() {
        const ARRAY: [&str; 2] = ["a", "b"];
        const EMPTY: &[&str] = &[];
        const SLICE: &[&str] = &["c"];
        const ALL: &[&str] = concat_slices![ARRAY, EMPTY, SLICE, ["d"]];
        assert_eq!(ALL, ["a", "b", "c", "d"]);
    }
}
