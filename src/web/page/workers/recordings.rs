//! Checks imported histories in a worker.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use text::Text;
use wasm_bindgen_futures::spawn_local;
use web_sys::File;
use worker_api::history::{CheckOptions, CheckedRecording, HistoryView, Recording};
use worker_api::{Diagnostic, Reply, Request};

use super::client::WorkerClient;
use crate::browser::translation::Translator;
use crate::recording::files::{as_script, read_file};
use crate::state::DrawerView;

/// Larger files are rejected, because checking needs several times the file's size in memory.
const MAX_FILE_BYTES: f64 = 128.0 * 1_048_576.0;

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

impl CheckStatus {
    pub fn translate(&mut self, translator: &Translator) {
        match self {
            CheckStatus::Failed(diagnostic) => translator.translate(diagnostic),
            CheckStatus::Checked(result) => {
                translator.translate(&mut result.notes);
                translator.translate(Rc::make_mut(&mut result.history));
            }
            CheckStatus::Reading | CheckStatus::Checking { .. } => {}
        }
    }
}

/// The worker that checks histories and imports configuration files, for any system.
pub const IMPORT_WORKER: &str = "recordings";

type OnStatus = Rc<dyn Fn(CheckStatus)>;

/// Checks one imported history at a time. Starting another check or stopping terminates the worker.
#[derive(Default)]
pub struct RecordingChecker {
    job: RefCell<Option<(WorkerClient, OnStatus)>>,
    /// Incremented by each start and stop. Callbacks of an earlier generation are ignored.
    generation: Cell<u32>,
}

impl RecordingChecker {
    pub fn stop(&self) {
        self.generation.set(self.generation.get() + 1);
        *self.job.borrow_mut() = None;
    }

    /// Called on each animation frame. Fails the current check if the worker has died.
    pub fn poll(&self, elapsed_ms: f64) {
        let is_dead = self.job.borrow_mut().as_mut().is_some_and(|(client, _)| client.poll_failed(elapsed_ms));
        if is_dead && let Some((_, on_status)) = self.job.take() {
            on_status(CheckStatus::Failed(Diagnostic::new(
                "the checker crashed",
                "the history may be too large for a browser",
            )));
        }
    }

    /// Reads and checks `file`, reporting to `on_status`. If it is a script, calls `on_script` instead.
    pub fn start(
        self: &Rc<Self>,
        file: File,
        options: CheckOptions,
        on_script: impl Fn(String) + 'static,
        on_status: impl Fn(CheckStatus) + 'static,
    ) {
        self.stop();
        let (this, generation, on_status) = (self.clone(), self.generation.get(), Rc::new(on_status));
        if file.size() > MAX_FILE_BYTES {
            on_status(CheckStatus::Failed(Diagnostic::new(
                "the file is too large to check in a browser",
                "check a part of it, or use `netsplit check`",
            )));
            return;
        }
        on_status(CheckStatus::Reading);
        spawn_local(async move {
            let bytes = read_file(&file).await;
            if this.generation.get() != generation {
                return;
            }
            match bytes {
                Some(bytes) => match as_script(&bytes) {
                    Some(text) => on_script(text),
                    None => this.send(Recording { bytes, options }, on_status),
                },
                None => on_status(CheckStatus::Failed(Diagnostic::new(
                    "the file cannot be read",
                    "it may have been moved or deleted",
                ))),
            }
        });
    }

    fn send(self: &Rc<Self>, recording: Recording, on_status: OnStatus) {
        let (this, generation, notify) = (Rc::downgrade(self), self.generation.get(), on_status.clone());
        let client = WorkerClient::start(IMPORT_WORKER, move |bytes| {
            let Some(checker) = this.upgrade().filter(|checker| checker.generation.get() == generation) else { return };
            let reply = checker.job.borrow_mut().as_mut().and_then(|(client, _)| client.receive(&bytes));
            let Some((_, reply)) = reply else { return };
            let is_last = reply.is_final();
            match reply {
                Reply::CheckProgress { operations, explored, micros } => {
                    notify(CheckStatus::Checking { operations, explored, micros })
                }
                Reply::CheckedRecording(checked) => {
                    let CheckedRecording { history, format, initial, notes, micros } = *checked;
                    notify(CheckStatus::Checked(RecordingResult {
                        history: Rc::new(history),
                        format,
                        initial,
                        notes,
                        micros,
                    }));
                }
                Reply::Error(diagnostic) => notify(CheckStatus::Failed(diagnostic)),
                _ => {}
            }
            if is_last {
                // Deferred, because the worker must not be dropped inside its own message handler.
                spawn_local(async move {
                    if checker.generation.get() == generation {
                        checker.stop();
                    }
                });
            }
        });
        match client {
            Some(mut client) => {
                client.send(Request::CheckRecording { recording });
                *self.job.borrow_mut() = Some((client, on_status));
            }
            None => on_status(CheckStatus::Failed(Diagnostic::new("the checker did not start", "reload the page"))),
        }
    }
}
