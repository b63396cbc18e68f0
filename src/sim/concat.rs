//! Compile-time concatenation of tables.

/// Concatenates two slices. `COUNT` must be the sum of their lengths, and `first` must not be empty.
pub const fn concat<T: Copy, const COUNT: usize>(first: &[T], second: &[T]) -> [T; COUNT] {
    let mut all = [first[0]; COUNT];
    let mut index = 0;
    while index < COUNT {
        all[index] = if index < first.len() { first[index] } else { second[index - first.len()] };
        index += 1;
    }
    all
}
