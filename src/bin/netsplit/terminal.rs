//! Output, colour and progress bars. Colours respect `NO_COLOR`; a file or pipe gets neither colours nor bars.

use std::fmt::Display;
use std::io::Write as _;
use std::time::Duration;

use anstyle::{AnsiColor, Style};
use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};

pub const GOOD: Style = AnsiColor::Green.on_default().bold();
pub const BAD: Style = AnsiColor::Red.on_default().bold();
pub const UNDECIDED: Style = AnsiColor::Yellow.on_default().bold();
pub const HEADING: Style = Style::new().bold();

pub fn styled(style: Style, text: impl Display) -> String {
    format!("{style}{text}{style:#}")
}

/// Writes to standard output, without the styles where it is not a terminal.
pub fn print(text: &str) {
    let mut out = anstream::stdout().lock();
    // A closed pipe is not an error.
    let _closed = out.write_all(text.as_bytes()).and_then(|()| out.flush());
}

/// Formats rows as left-aligned columns.
pub fn columns(indent: &str, rows: &[Vec<String>]) -> String {
    let width = |column: usize| rows.iter().filter_map(|row| Some(row.get(column)?.chars().count())).max().unwrap_or(0);
    let line = |row: &Vec<String>| {
        let cells = row.iter().enumerate().map(|(column, cell)| format!("{cell:0$}", width(column)));
        format!("{indent}{}\n", cells.collect::<Vec<_>>().join("  ").trim_end())
    };
    rows.iter().map(line).collect()
}

/// A bar over `total` units, with an estimate of the remaining time. It is erased when dropped.
pub fn progress_bar(total: u64, units: &str) -> ProgressBar {
    bar(total, &format!("{{bar:24}} {{human_pos}}/{{human_len}} {units}, about {{eta}} left {{msg}}"))
}

/// A bar over a time limit, for a search that may end sooner. Its position is in milliseconds.
pub fn time_limit_bar(limit: Duration) -> ProgressBar {
    bar(u64::try_from(limit.as_millis()).unwrap_or(u64::MAX), "{bar:24} at most {eta} left {msg}")
}

/// A spinner for work of unknown size.
pub fn spinner(units: &str) -> ProgressBar {
    bar(0, &format!("{{spinner}} {{human_pos}} {units} in {{elapsed}} {{msg}}"))
}

fn bar(total: u64, template: &str) -> ProgressBar {
    let style = ProgressStyle::with_template(template).expect("the template is valid");
    ProgressBar::new(total).with_style(style).with_finish(ProgressFinish::AndClear)
}
