//! Histories from outside: a file is read, held to a model by an engine, and shown. Another file, or giving up, ends
//! that engine.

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

use super::engine::Engine;
use crate::browser::translation::Language;
use crate::state::DrawerView;

/// Larger files are refused, and said to be: they would not fit into a tab many times over.
const BYTES_AT_MOST: f64 = 128.0 * 1_048_576.0;

/// A file, and how far it has come.
#[derive(Clone, Debug, PartialEq)]
pub struct Exhibit {
    pub file: File,
    pub terms: CheckOptions,
    pub step: Step,
    /// What there was to see of the same file before.
    pub last: Option<Verdict>,
    /// What lay beside the stage before it was opened.
    pub before: Option<DrawerView>,
}

impl Exhibit {
    /// What there is to see: under other terms as well, until these came to something.
    pub fn verdict(&self) -> Option<&Verdict> {
        match &self.step {
            Step::Judged(verdict) => Some(verdict),
            _ => self.last.as_ref(),
        }
    }

    /// The same, judged no further.
    pub fn stopped(&self) -> Exhibit {
        let step = Step::Wrong(Diagnostic::new(
            "stopped before a verdict was reached",
            "choose a model to check it again, or check a part of it with `netsplit check`",
        ));
        Exhibit { step, ..self.clone() }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Verdict {
    pub hearing: Rc<HistoryView>,
    pub format: String,
    /// What there is at the start if nobody says so.
    pub initial: String,
    /// What is to be said beside it.
    pub notes: Vec<Text>,
    pub micros: u64,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Step {
    Reading,
    Judging { operations: u32, explored: u64, micros: u64 },
    Judged(Verdict),
    Wrong(Diagnostic),
}

impl Step {
    pub fn translate(&mut self, language: &Language) {
        match self {
            Step::Wrong(problem) => language.translate(problem),
            Step::Judged(verdict) => {
                language.translate(&mut verdict.notes);
                language.translate(Rc::make_mut(&mut verdict.hearing));
            }
            Step::Reading | Step::Judging { .. } => {}
        }
    }
}

pub async fn read(file: &File) -> Option<Vec<u8>> {
    let bytes = JsFuture::from(file.array_buffer()).await.ok()?;
    Some(Uint8Array::new(&bytes).to_vec())
}

pub async fn is_script(file: &File) -> bool {
    matches!(script_in(file).await, Some(Ok(_)))
}

/// Like [`script`]; also `None` if the file cannot be read.
pub async fn script_in(file: &File) -> Option<Result<String, Diagnostic>> {
    script(&read(file).await?)
}

/// The script that a file contains, or that is generated from it if it is a `zoo.cfg`. `None` for any other file.
fn script(bytes: &[u8]) -> Option<Result<String, Diagnostic>> {
    let text = decode(bytes);
    match ZooCfg::parse(&text) {
        Some(config) => Some(config.cluster(None).map(|cluster| cluster.script).map_err(|error| error.diagnostic)),
        None => names_system(&text).then_some(Ok(text)),
    }
}

/// Decodes UTF-8 or UTF-16 and turns every line end into LF. Of a long file, it keeps enough to exceed a script's limit.
fn decode(bytes: &[u8]) -> String {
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
        let Some(config) = read(file).await.and_then(|bytes| ZooCfg::parse(&decode(&bytes))) else { continue };
        let Some(name) = config.dynamic_file().map(|dynamic| dynamic.name()) else { continue };
        let Some(dynamic) = files.iter().find(|other| other.name() == name) else { return Some(file.clone()) };
        let dynamic_text = read(dynamic).await.map(|bytes| decode(&bytes));
        return match config.cluster(dynamic_text.as_deref()) {
            Ok(cluster) => File::new_with_str_sequence(&Array::of1(&cluster.script.into()), &file.name()).ok(),
            Err(error) => Some(if error.file == ConfigFile::Dynamic { dynamic } else { file }.clone()),
        };
    }
    files.first().cloned()
}

/// Its first line that is no prose names a system.
fn names_system(text: &str) -> bool {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.next().is_some_and(|line| line.starts_with("system "))
}

/// The program that judges them, whatever they were recorded of.
const JUDGE: &str = "recordings";

type Say = Rc<dyn Fn(Step)>;

/// Judges one recording at a time.
#[derive(Default)]
pub struct Judge {
    work: RefCell<Option<(Engine, Say)>>,
    /// Counts what was begun: an answer to something earlier is nobody's.
    turn: Cell<u32>,
}

impl Judge {
    pub fn stop(&self) {
        self.turn.set(self.turn.get() + 1);
        *self.work.borrow_mut() = None;
    }

    /// Called each animation frame: of an engine that died it is said so.
    pub fn look_after(&self, milliseconds: f64) {
        let is_dead = self.work.borrow_mut().as_mut().is_some_and(|(engine, _)| engine.is_dead(milliseconds));
        if is_dead && let Some((_, say)) = self.work.take() {
            say(Step::Wrong(Diagnostic::new("the checker crashed", "the history may be too large for a browser")));
        }
    }

    /// A file may be a script instead: then it is given to `run`.
    pub fn begin(
        self: &Rc<Self>,
        file: File,
        terms: CheckOptions,
        run: impl Fn(String) + 'static,
        say: impl Fn(Step) + 'static,
    ) {
        self.stop();
        let (me, turn, say) = (self.clone(), self.turn.get(), Rc::new(say));
        if file.size() > BYTES_AT_MOST {
            say(Step::Wrong(Diagnostic::new(
                "the file is too large to check in a browser",
                "check a part of it, or use `netsplit check`",
            )));
            return;
        }
        say(Step::Reading);
        spawn_local(async move {
            let bytes = read(&file).await;
            if me.turn.get() != turn {
                return;
            }
            match bytes {
                Some(bytes) => match script(&bytes) {
                    Some(Ok(text)) => run(text),
                    Some(Err(problem)) => say(Step::Wrong(problem)),
                    None => me.ask(Recording { bytes, options: terms }, say),
                },
                None => {
                    say(Step::Wrong(Diagnostic::new("the file cannot be read", "it may have been moved or deleted")))
                }
            }
        });
    }

    fn ask(self: &Rc<Self>, recording: Recording, say: Say) {
        let (me, turn, hear) = (Rc::downgrade(self), self.turn.get(), say.clone());
        let engine = Engine::start(JUDGE, move |bytes| {
            let Some(judge) = me.upgrade().filter(|judge| judge.turn.get() == turn) else { return };
            let reply = judge.work.borrow_mut().as_mut().and_then(|(engine, _)| engine.take(&bytes));
            let Some((_, reply)) = reply else { return };
            let is_last = reply.is_final();
            match reply {
                Reply::CheckProgress { operations, explored, micros } => {
                    hear(Step::Judging { operations, explored, micros })
                }
                Reply::CheckedRecording(judged) => {
                    let CheckedRecording { history: hearing, format, initial, notes, micros } = *judged;
                    hear(Step::Judged(Verdict { hearing: Rc::new(hearing), format, initial, notes, micros }));
                }
                Reply::Error(problem) => hear(Step::Wrong(problem)),
                _ => {}
            }
            if is_last {
                // Not from within its own voice.
                spawn_local(async move {
                    if judge.turn.get() == turn {
                        judge.stop();
                    }
                });
            }
        });
        match engine {
            Some(mut engine) => {
                engine.ask(Request::CheckRecording { recording });
                *self.work.borrow_mut() = Some((engine, say));
            }
            None => say(Step::Wrong(Diagnostic::new("the checker did not start", "reload the page"))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::script;

    #[test]
    fn a_dropped_file_is_a_script_a_configuration_or_a_history() {
        assert_eq!(script(b"# Title\rsystem any\rrun 1s\r"), Some(Ok("# Title\nsystem any\nrun 1s\n".to_owned())));
        let cluster = script(b"# Z\xfcrich\rserver.1=a:1:2\rserver.2=b:1:2\r");
        assert!(matches!(&cluster, Some(Ok(script)) if script.contains("option voters 2\n")), "{cluster:?}");
        let problem = script(b"dynamicConfigFile=/etc/zk/servers.cfg").and_then(Result::err).expect("it is missing");
        assert!(problem.message.contains("/etc/zk/servers.cfg") && problem.hint.contains("servers.cfg on the page"));
        assert_eq!(script(b"{:process 0, :type :invoke, :f :read}\r"), None);
    }
}
