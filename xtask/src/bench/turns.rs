//! The method of every comparison: both sides are measured in turns, and each figure is a median with its spread.
//!
//! Other packages include this file by its path, so it uses only the standard library.

/// Measures both sides once per round, and returns each round's pair. The side that starts alternates, so that a
/// steady change in the machine's load favours neither.
pub fn take_turns<T, E>(
    rounds: u32,
    mut first: impl FnMut() -> Result<T, E>,
    mut second: impl FnMut() -> Result<T, E>,
) -> Result<Vec<(T, T)>, E> {
    let round = |number: u32| {
        if number.is_multiple_of(2) {
            Ok((first()?, second()?))
        } else {
            let second = second()?;
            Ok((first()?, second))
        }
    };
    (0..rounds).map(round).collect()
}

/// Formats values as `median (minimum to maximum)`.
///
/// # Panics
/// There are no values.
pub fn spread(values: impl IntoIterator<Item = f64>, decimals: usize) -> String {
    let mut values: Vec<f64> = values.into_iter().collect();
    values.sort_by(f64::total_cmp);
    let last = values.len().checked_sub(1).expect("at least one round was measured");
    let (median, min, max) = (values[last / 2].midpoint(values[last.div_ceil(2)]), values[0], values[last]);
    format!("{median:.decimals$} ({min:.decimals$} to {max:.decimals$})")
}
