//! Checks imported histories in a worker.

use std::cell::Cell;
use std::rc::Rc;

use web_sys::File;
use worker_api::history::{CheckOptions, CheckedRecording, Recording};
use worker_api::{Diagnostic, Reply, Request};

use crate::model::imported_history::{CheckStatus, RecordingResult};
use crate::platform::file::read_file;
use crate::platform::site::IMPORT_WORKER;
use crate::platform::task::Task;
use crate::runtime::dropped_files::as_script;
use crate::runtime::workers::{WorkerClient, WorkerFailure};

/// Larger files are rejected, because checking needs several times the file's size in memory.
const MAX_FILE_BYTES: f64 = 128.0 * 1_048_576.0;

/// Checks one imported history at a time. Starting another check or stopping terminates the worker.
#[derive(Default)]
pub struct RecordingChecker(Cell<Option<Task>>);

impl RecordingChecker {
    pub fn stop(&self) {
        self.0.take();
    }

    /// Reads and checks `file`, reporting to `on_status`. If it is a script, calls `on_script` instead.
    pub fn start(
        &self,
        file: File,
        options: CheckOptions,
        on_script: impl Fn(String) + 'static,
        on_status: impl Fn(CheckStatus) + 'static,
    ) {
        self.stop();
        if file.size() > MAX_FILE_BYTES {
            return on_status(CheckStatus::Failed(Diagnostic::new(
                "the file is too large to check in a browser",
                "check a part of it, or use `netsplit check`",
            )));
        }
        on_status(CheckStatus::Reading);
        self.0.set(Some(Task::spawn(async move {
            let Some(bytes) = read_file(&file).await else {
                return on_status(CheckStatus::Failed(Diagnostic::new(
                    "the file cannot be read",
                    "it may have been moved or deleted",
                )));
            };
            match as_script(&bytes) {
                Some(text) => on_script(text),
                None => check(Recording { bytes, options }, &on_status).await,
            }
        })));
    }
}

async fn check(recording: Recording, on_status: &dyn Fn(CheckStatus)) {
    let mut on_reply = |reply| match reply {
        Reply::CheckProgress { operations, explored, micros } => {
            on_status(CheckStatus::Checking { operations, explored, micros });
        }
        Reply::CheckedRecording(checked) => {
            let CheckedRecording { history, format, initial, notes, micros } = *checked;
            let history = Rc::new(history);
            on_status(CheckStatus::Checked(RecordingResult { history, format, initial, notes, micros }));
        }
        Reply::Error(diagnostic) => on_status(CheckStatus::Failed(diagnostic)),
        _ => {}
    };
    let request = Request::CheckRecording { recording };
    let reply = WorkerClient::start(IMPORT_WORKER).request_with_progress(&request, &mut on_reply).await;
    on_reply(reply.unwrap_or_else(|failure| Reply::Error(explain_failure(failure))));
}

fn explain_failure(failure: WorkerFailure) -> Diagnostic {
    match failure {
        WorkerFailure::NotStarted => Diagnostic::new("the checker did not start", "reload the page"),
        WorkerFailure::Crashed => Diagnostic::new("the checker crashed", "the history may be too large for a browser"),
    }
}
