//! Histories from outside: a file is read, held to a model by an engine, and shown. Another file, or giving up, ends
//! that engine.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::string::FromUtf8Error;

use configurations::configured;
use js_sys::Uint8Array;
use text::Text;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::File;
use worker_api::decode_utf16;
use worker_api::hearing::{Hearing, Judged, Recording, Terms};
use worker_api::{Problem, Reply, Request};

use super::engine::Engine;
use crate::browser::translation::Language;
use crate::state::DrawerView;

/// Larger files are refused, and said to be: they would not fit into a tab many times over.
const BYTES_AT_MOST: f64 = 128.0 * 1_048_576.0;

/// A file, and how far it has come.
#[derive(Clone, Debug, PartialEq)]
pub struct Exhibit {
    pub file: File,
    pub terms: Terms,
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
        let step = Step::Wrong(Problem::new(
            "stopped before a verdict was reached",
            "choose a model to check it again, or check a part of it with `netsplit check`",
        ));
        Exhibit { step, ..self.clone() }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Verdict {
    pub hearing: Rc<Hearing>,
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
    Wrong(Problem),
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
    script_in(file).await.is_some()
}

/// None if it is a recording, or cannot be read.
pub async fn script_in(file: &File) -> Option<String> {
    script(read(file).await?).ok()
}

/// The script, if it is one or configures a cluster; else the bytes again.
fn script(bytes: Vec<u8>) -> Result<String, Vec<u8>> {
    let text = match decode_utf16(&bytes) {
        Some(text) => text,
        None => String::from_utf8(bytes).map_err(FromUtf8Error::into_bytes)?,
    };
    match configured(&text) {
        Some(cluster) => Ok(cluster.script),
        None if names_system(&text) => Ok(text),
        None => Err(text.into_bytes()),
    }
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
            say(Step::Wrong(Problem::new("the checker crashed", "the history may be too large for a browser")));
        }
    }

    /// A file may be a script instead: then it is given to `run`.
    pub fn begin(
        self: &Rc<Self>,
        file: File,
        terms: Terms,
        run: impl Fn(String) + 'static,
        say: impl Fn(Step) + 'static,
    ) {
        self.stop();
        let (me, turn, say) = (self.clone(), self.turn.get(), Rc::new(say));
        if file.size() > BYTES_AT_MOST {
            say(Step::Wrong(Problem::new(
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
                Some(bytes) => match script(bytes) {
                    Ok(text) => run(text),
                    Err(bytes) => me.ask(Recording { bytes, terms }, say),
                },
                None => say(Step::Wrong(Problem::new("the file cannot be read", "it may have been moved or deleted"))),
            }
        });
    }

    fn ask(self: &Rc<Self>, recording: Recording, say: Say) {
        let (me, turn, hear) = (Rc::downgrade(self), self.turn.get(), say.clone());
        let engine = Engine::start(JUDGE, move |bytes| {
            let Some(judge) = me.upgrade().filter(|judge| judge.turn.get() == turn) else { return };
            let reply = judge.work.borrow_mut().as_mut().and_then(|(engine, _)| engine.take(&bytes));
            let Some((_, reply)) = reply else { return };
            let is_last = reply.is_last();
            match reply {
                Reply::Judging { operations, explored, micros } => hear(Step::Judging { operations, explored, micros }),
                Reply::Judged(judged) => {
                    let Judged { hearing, format, initial, notes, micros } = *judged;
                    hear(Step::Judged(Verdict { hearing: Rc::new(hearing), format, initial, notes, micros }));
                }
                Reply::Refused(problem) => hear(Step::Wrong(problem)),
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
                engine.ask(Request::Judge { recording });
                *self.work.borrow_mut() = Some((engine, say));
            }
            None => say(Step::Wrong(Problem::new("the checker did not start", "reload the page"))),
        }
    }
}
