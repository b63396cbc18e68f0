//! Formats times, durations, sizes, speeds and errors.

use describe::{Span, Time};
use text::Diagnostic;

use super::{Strings, fill};

/// Returns the seconds with one decimal, and separately the next three decimals, which only a precise clock shows.
pub fn clock_parts(at: Time) -> (String, String) {
    (format!("{}.{}", at.0 / 1_000_000, at.0 / 100_000 % 10), format!("{:03}", at.0 / 100 % 1_000))
}

/// Formats seconds with three decimals, such as `25.501`.
pub fn seconds_millis(at: Time) -> String {
    format!("{}.{:03}", at.0 / 1_000_000, at.0 / 1_000 % 1_000)
}

/// Formats seconds as `25.5011`, or as `25.501` if the fourth decimal is zero.
pub fn timestamp(at: Time) -> String {
    match at.0 / 100 % 10 {
        0 => seconds_millis(at),
        tenth => format!("{}{tenth}", seconds_millis(at)),
    }
}

/// Returns a duration's number, with about three digits, and its unit: `40 µs`, `0.7 ms`, `62 ms`, `8.22 s`.
pub fn duration_parts(span: Span) -> (String, &'static str) {
    let micros = span.0;
    match micros {
        0..100 => (micros.to_string(), "µs"),
        100..10_000 => (trim_decimals(micros as f64 / 1e3, 1), "ms"),
        10_000..1_000_000 => ((micros / 1_000).to_string(), "ms"),
        1_000_000..100_000_000 => (format!("{:.2}", micros as f64 / 1e6), "s"),
        _ => (format!("{:.0}", micros as f64 / 1e6), "s"),
    }
}

/// Formats a duration with its unit.
pub fn duration(length: Span) -> String {
    let (number, unit) = duration_parts(length);
    format!("{number} {unit}")
}

/// `412 B`, `3.4 kB`, `12 MB`
pub fn bytes(count: u64) -> String {
    match count {
        0..1_000 => format!("{count} B"),
        1_000..1_000_000 => format!("{} kB", trim_decimals(count as f64 / 1e3, 1)),
        _ => format!("{} MB", trim_decimals(count as f64 / 1e6, 1)),
    }
}

/// Formats the playback speed relative to real time, with two significant digits: `1300 × slower`.
pub fn speed(micros_per_second: f64, strings: &Strings) -> String {
    let slower = 1e6 / micros_per_second.max(1e-3);
    let (times, template) = if slower >= 1.0 { (slower, strings.slower) } else { (1.0 / slower, strings.faster) };
    if times < 1.05 {
        return strings.real_time.to_owned();
    }
    let unit = 10_f64.powi(times.log10().floor() as i32 - 1);
    let rounded = (times / unit).round() * unit;
    fill(template, &[&trim_decimals(rounded, if rounded < 10.0 { 1 } else { 0 })])
}

/// Formats a worker's error as one paragraph: place, cause and hint.
pub fn diagnostic_text(error: &Diagnostic, strings: &Strings) -> String {
    let mut text = String::new();
    if error.line > 0 {
        text = fill(strings.line_column, &[&error.line, &error.column.max(1)]) + strings.colon;
    }
    text.push_str(&error.message);
    if !error.hint.is_empty() {
        text.push_str(&fill(strings.parenthesized, &[&error.hint]));
    }
    text
}

fn trim_decimals(value: f64, places: usize) -> String {
    let text = format!("{value:.places$}");
    if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.').into() } else { text }
}

/// Returns the smallest step of 1, 2 or 5 times a power of ten that divides `length` into at most `max_ticks` steps.
pub fn ruler_step(length: u64, max_ticks: u64) -> u64 {
    let mut step = 1;
    loop {
        for factor in [1, 2, 5] {
            let size = step * factor;
            if length / size <= max_ticks {
                return size;
            }
        }
        step *= 10;
    }
}

/// Rounds `end` up to a round time, in microseconds, so that the ruler's scale changes only occasionally as a run
/// grows.
pub fn horizon(end: u64) -> u64 {
    let mut decade = 1_000_000;
    loop {
        for factor in [1, 2, 3, 4, 5, 6, 8] {
            if end <= decade * factor {
                return decade * factor;
            }
        }
        decade *= 10;
    }
}

/// Formats a tick in seconds, with as many decimals as `step` needs. Both arguments are in microseconds.
pub fn tick_label(at: u64, step: u64) -> String {
    let seconds = at as f64 / 1e6;
    match step {
        1_000_000.. => format!("{seconds:.0}"),
        100_000.. => format!("{seconds:.1}"),
        10_000.. => format!("{seconds:.2}"),
        _ => format!("{seconds:.3}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::EN;

    #[test]
    fn a_clock_shows_tenths_of_a_millisecond() {
        assert_eq!(clock_parts(Time(25_501_100)), ("25.5".into(), "011".into()));
        assert_eq!(timestamp(Time(25_501_100)), "25.5011");
        assert_eq!(timestamp(Time(2_000_000)), "2.000");
    }

    #[test]
    fn durations_keep_three_digits() {
        let read = |micros| duration(Span(micros));
        assert_eq!([read(40), read(500), read(700), read(62_000)], ["40 µs", "0.5 ms", "0.7 ms", "62 ms"]);
        assert_eq!([read(8_220_000), read(120_000_000)], ["8.22 s", "120 s"]);
    }

    #[test]
    fn speeds_are_relative_to_real_time() {
        assert_eq!(speed(700.0, &EN), "1400 × slower");
        assert_eq!(speed(1e6, &EN), "real time");
        assert_eq!(speed(2.5 * 1e6, &EN), "2.5 × faster");
    }

    #[test]
    fn ruler_steps_and_ends_are_round() {
        assert_eq!(ruler_step(10_000_000, 10), 1_000_000);
        assert_eq!(ruler_step(1_000_000, 10), 100_000);
        assert_eq!(horizon(0), 1_000_000);
        assert_eq!(horizon(6_100_000), 8_000_000);
        assert_eq!(horizon(25_000_000), 30_000_000);
    }
}
