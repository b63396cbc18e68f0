//! Errors in the user's input, reported with their position, the source line and a hint.

use std::io;
use std::ops::Range;
use std::process::ExitCode;

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};
use text::{Diagnostic, Text};

const EXIT_BAD_INPUT: u8 = 2;
/// A longer line is not shown, because rendering it takes seconds.
const MAX_QUOTED_BYTES: usize = 4096;

#[derive(Debug, thiserror::Error)]
#[error("{origin}: {diagnostic}")]
pub struct BadInput {
    /// The file or argument that has the error.
    pub origin: String,
    diagnostic: Box<Diagnostic>,
    /// The source line to display.
    line: Option<String>,
}

impl BadInput {
    pub fn new(origin: impl Into<String>, message: impl Into<Text>, hint: impl Into<Text>) -> BadInput {
        BadInput::of(origin, Diagnostic::new(message, hint))
    }

    pub fn of(origin: impl Into<String>, diagnostic: Diagnostic) -> BadInput {
        BadInput { origin: origin.into(), diagnostic: Box::new(diagnostic), line: None }
    }

    /// A diagnostic whose line and column refer to `content`.
    pub fn in_file(origin: impl Into<String>, content: &str, diagnostic: Diagnostic) -> BadInput {
        let content = worker_api::normalize_line_ends(content);
        let line = diagnostic.line.checked_sub(1).and_then(|index| content.lines().nth(index as usize));
        BadInput {
            line: line.filter(|line| line.len() <= MAX_QUOTED_BYTES).map(str::to_owned),
            ..BadInput::of(origin, diagnostic)
        }
    }

    /// `action` completes "cannot …".
    pub fn io(action: &str, path: &str, error: &io::Error) -> BadInput {
        BadInput::new(path, format!("cannot {action}: {error}"), "")
    }

    /// Prints the error to standard error. Its first line is `FILE:LINE:COLUMN: error: …`, as editors expect.
    pub fn report(&self) -> ExitCode {
        let Diagnostic { line, column, message, hint } = &*self.diagnostic;
        let place = if *line > 0 { format!("{}:{line}:{column}", self.origin) } else { self.origin.clone() };
        let level = Level::ERROR.with_name(format!("{place}: error"));
        let mut group = Group::with_title(level.primary_title(message.as_str()));
        if let Some(source) = &self.line {
            let caret = AnnotationKind::Primary.span(word_at(source, *column));
            group = group.element(Snippet::source(source).line_start(*line as usize).annotation(caret));
        }
        if !hint.is_empty() {
            group = group.element(Level::HELP.message(hint.as_str()));
        }
        anstream::eprintln!("{}", Renderer::styled().render(&[group]));
        ExitCode::from(EXIT_BAD_INPUT)
    }
}

/// The bytes of the word that starts at `column`, which counts characters from 1.
fn word_at(line: &str, column: u32) -> Range<usize> {
    let start = line.char_indices().nth(column.saturating_sub(1) as usize).map_or(line.len(), |(at, _)| at);
    start..line[start..].find(char::is_whitespace).map_or(line.len(), |length| start + length)
}
