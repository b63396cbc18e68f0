//! Imported files: decides whether a file is a script, a `zoo.cfg` or a history, and checks histories in a worker.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use configurations::{ConfigFile, ZooCfg};
use js_sys::{Array, Uint8Array};
use text::Text;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::File;
use worker_api::decode_utf16;
use worker_api::history::{CheckOptions, CheckedRecording, HistoryView, Recording};
use worker_api::{Diagnostic, MAX_SCRIPT_BYTES, Reply, Request};

use super::client::WorkerClient;
use crate::browser::translation::Translator;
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
    pub fn translate(&mut self, language: &Translator) {
        match self {
            CheckStatus::Failed(diagnostic) => language.translate(diagnostic),
            CheckStatus::Checked(result) => {
                language.translate(&mut result.notes);
                language.translate(Rc::make_mut(&mut result.history));
            }
            CheckStatus::Reading | CheckStatus::Checking { .. } => {}
        }
    }
}

pub async fn read_file(file: &File) -> Option<Vec<u8>> {
    let bytes = JsFuture::from(file.array_buffer()).await.ok()?;
    Some(Uint8Array::new(&bytes).to_vec())
}

pub async fn is_script(file: &File) -> bool {
    matches!(read_script(file).await, Some(Ok(_)))
}

/// Reads a file as a script, or converts it if it is a `zoo.cfg`. Returns `None` for any other or unreadable file.
pub async fn read_script(file: &File) -> Option<Result<String, Diagnostic>> {
    as_script(&read_file(file).await?)
}

/// The script that a file contains, or that is generated from it if it is a `zoo.cfg`. `None` for any other file.
fn as_script(bytes: &[u8]) -> Option<Result<String, Diagnostic>> {
    let text = decode_text(bytes);
    match ZooCfg::parse(&text) {
        Some(config) => Some(config.cluster(None).map(|cluster| cluster.script).map_err(|error| error.diagnostic)),
        None => starts_with_system(&text).then_some(Ok(text)),
    }
}

/// Decodes UTF-8 or UTF-16 and turns every line end into LF. Of a long file, it keeps enough to exceed a script's limit.
fn decode_text(bytes: &[u8]) -> String {
    let bytes = &bytes[..bytes.len().min(8 * MAX_SCRIPT_BYTES)];
    let text = decode_utf16(bytes).unwrap_or_else(|| String::from_utf8_lossy(bytes).into_owned());
    text.replace("\r\n", "\n").replace('\r', "\n")
}

/// Chooses the file to open from several that were dropped together.
///
/// A `zoo.cfg` and its dynamic file become one script; if they have an error, the file with the error is chosen. In any other
/// case it is the first file.
pub async fn file_to_open(files: &[File]) -> Option<File> {
    for file in files.iter().filter(|file| files.len() > 1 && file.size() <= MAX_SCRIPT_BYTES as f64) {
        let Some(config) = read_file(file).await.and_then(|bytes| ZooCfg::parse(&decode_text(&bytes))) else {
            continue;
        };
        let Some(name) = config.dynamic_file().map(|dynamic| dynamic.name()) else { continue };
        let Some(dynamic) = files.iter().find(|other| other.name() == name) else { return Some(file.clone()) };
        let dynamic_text = read_file(dynamic).await.map(|bytes| decode_text(&bytes));
        return match config.cluster(dynamic_text.as_deref()) {
            Ok(cluster) => File::new_with_str_sequence(&Array::of1(&cluster.script.into()), &file.name()).ok(),
            Err(error) => Some(if error.file == ConfigFile::Dynamic { dynamic } else { file }.clone()),
        };
    }
    files.first().cloned()
}

/// Returns whether the first line that is neither blank nor a comment is a `system` line.
fn starts_with_system(text: &str) -> bool {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.next().is_some_and(|line| line.starts_with("system "))
}

/// The worker that checks imported histories, for any system.
const CHECKER_WORKER: &str = "recordings";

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

    /// Reads and checks `file`, reporting to `on_status`. If it is a script or a `zoo.cfg`, calls `on_script` instead.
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
                    Some(Ok(text)) => on_script(text),
                    Some(Err(diagnostic)) => on_status(CheckStatus::Failed(diagnostic)),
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
        let client = WorkerClient::start(CHECKER_WORKER, move |bytes| {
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

#[cfg(test)]
mod tests {
    use super::as_script;

    #[test]
    fn a_dropped_file_is_a_script_a_configuration_or_a_history() {
        assert_eq!(as_script(b"# Title\rsystem any\rrun 1s\r"), Some(Ok("# Title\nsystem any\nrun 1s\n".to_owned())));
        let cluster = as_script(b"# Z\xfcrich\rserver.1=a:1:2\rserver.2=b:1:2\r");
        assert!(matches!(&cluster, Some(Ok(script)) if script.contains("option voters 2\n")), "{cluster:?}");
        let diagnostic =
            as_script(b"dynamicConfigFile=/etc/zk/servers.cfg").and_then(Result::err).expect("it is missing");
        assert!(
            diagnostic.message.contains("/etc/zk/servers.cfg") && diagnostic.hint.contains("servers.cfg on the page")
        );
        assert_eq!(as_script(b"{:process 0, :type :invoke, :f :read}\r"), None);
    }
}
