//! An imported history and the status of its check.

use std::rc::Rc;

use text::Text;
use web_sys::File;
use worker_api::Diagnostic;
use worker_api::history::{CheckOptions, HistoryView};

use crate::model::panel::DrawerView;

/// An imported history file and the status of its check.
#[derive(Clone, Debug, PartialEq)]
pub struct ImportedHistory {
    pub file: File,
    pub options: CheckOptions,
    pub status: CheckStatus,
    /// The previous result for the same file, under other options.
    pub previous_result: Option<RecordingResult>,
    /// The drawer view to restore when the history is closed.
    pub previous_drawer: Option<DrawerView>,
}

impl ImportedHistory {
    /// Returns the result to show: the current one or, until there is one, the previous.
    pub fn result(&self) -> Option<&RecordingResult> {
        match &self.status {
            CheckStatus::Checked(result) => Some(result),
            _ => self.previous_result.as_ref(),
        }
    }

    /// Returns a copy that reports the check as stopped by the user.
    pub fn stopped(&self) -> ImportedHistory {
        let status = CheckStatus::Failed(Diagnostic::new(
            "stopped before a verdict was reached",
            "choose a model to check it again, or check a part of it with `netsplit check`",
        ));
        ImportedHistory { status, ..self.clone() }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct RecordingResult {
    pub history: Rc<HistoryView>,
    pub format: String,
    /// The initial value that the checker uses if none is given.
    pub initial: String,
    /// Remarks to show with the verdict.
    pub notes: Vec<Text>,
    pub micros: u64,
}

#[derive(Clone, Debug, PartialEq)]
pub enum CheckStatus {
    Reading,
    Checking { operations: u32, explored: u64, micros: u64 },
    Checked(RecordingResult),
    Failed(Diagnostic),
}
