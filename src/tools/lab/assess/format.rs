//! Numbers as a report shows them.

use sim::Span;

use super::Share;

/// Formats a duration with at most three significant digits: `2.14 ms`, `250 ms`, `1.5 s`.
pub fn duration(span: Span) -> String {
    let (value, unit) = if span.0 < 999_500 { (span.0 as f64 / 1e3, "ms") } else { (span.0 as f64 / 1e6, "s") };
    format!("{} {unit}", number(value))
}

/// Formats a number with at most two decimals, and fewer from 10 on.
pub fn number(value: f64) -> String {
    let scale = match value {
        ..10.0 => 100.0,
        ..100.0 => 10.0,
        _ => 1.0,
    };
    ((value * scale).round() / scale).to_string()
}

/// Formats a percentage. Only nothing is 0%, and only everything 100%.
pub fn percent(Share { count, total }: Share) -> String {
    let permille = (1_000 * count + total / 2) / total.max(1);
    match permille {
        0 if count > 0 => "<0.1%".to_owned(),
        1_000 if count < total => ">99.9%".to_owned(),
        _ => format!("{}%", permille as f64 / 10.0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounding_hides_neither_a_failure_nor_a_success() {
        let shares = [0, 1, 1_234, 9_999, 10_000].map(|count| percent(Share { count, total: 10_000 }));
        assert_eq!(shares, ["0%", "<0.1%", "12.3%", ">99.9%", "100%"]);
        let durations = [420, 2_144, 250_000, 999_800, 12_340_000].map(|micros| duration(Span(micros)));
        assert_eq!(durations, ["0.42 ms", "2.14 ms", "250 ms", "1 s", "12.3 s"]);
    }
}
