//! The error type for user input.

use serde::{Deserialize, Serialize};

use crate::Text;

/// An error in a script, link, configuration or history, with its position and a hint. It displays as its message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{message}")]
pub struct Diagnostic {
    /// Counted from 1; 0 if the input has no lines or the line is not known yet.
    pub line: u32,
    /// Counted in characters from 1; 0 if unknown.
    pub column: u32,
    pub message: Text,
    /// How to fix the input; may be empty.
    pub hint: Text,
}

impl Diagnostic {
    /// Creates a diagnostic without a position.
    pub fn new(message: impl Into<Text>, hint: impl Into<Text>) -> Diagnostic {
        Diagnostic { line: 0, column: 0, message: message.into(), hint: hint.into() }
    }

    /// Sets the position.
    #[must_use]
    pub fn at(self, line: u32, column: u32) -> Diagnostic {
        Diagnostic { line, column, ..self }
    }

    /// Sets the line and keeps the column.
    #[must_use]
    pub fn at_line(self, line: u32) -> Diagnostic {
        Diagnostic { line, ..self }
    }
}
